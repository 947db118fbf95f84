"""The IDs of the `readiness` facts. Waivers and baselines contain them, so they must not depend on other services."""

from collections import Counter
from collections.abc import Container, Iterable
from itertools import product

from auditor.model.control import PREREQUISITE_FAMILIES
from auditor.model.facts.readiness import KIND
from auditor.model.ids import join_id
from auditor.model.readiness import Readiness
from auditor.model.report import Report


def identify_mark(home: str, image: str, family: str) -> str:
    """Return the ID for one prerequisite. `home`: the repository of the service, or `organization`. `image` is left
    out if it is empty, or if it has the name of the repository."""
    if image in {"", home.rpartition("/")[2]}:
        return join_id(home, f"{KIND}/{family}")
    return join_id(home, f"{KIND}/{image}/{family}")


def find_former_ids(table: Readiness | None, current: Container[str]) -> dict[str, list[str]]:
    """Return the ID without an image -> the current ID, for the only service of each repository. The former applies
    while the image is unknown. `current`: the IDs that exist now."""
    found: dict[str, list[str]] = {}
    services = table.services if table is not None and table.services else []
    counts = Counter(row.repository for row in services if not row.assumed)
    for row in services:
        if (
            not row.repository or counts[row.repository] > 1 or row.assumed
        ):  # with several services, the ID always has the image
            continue
        for family in row.prerequisites:
            former = identify_mark(row.repository, "", family)
            for image in row.images or ():
                identity = identify_mark(row.repository, image.rpartition("/")[2], family)
                if identity in current and former not in current:
                    found.setdefault(former, [identity])
    return found


def find_moved_ids(report: Report, stored: Iterable[str]) -> dict[str, list[str]]:
    """Return each ID that no longer exists -> the IDs of the services that took its place. A service gets a name in
    auditor.yaml, moves to the repository with its code, or is one part of a repository. `stored`: the IDs or globs in use."""
    current = {each.subject for each in report.results if f"#{KIND}/" in each.subject}
    homes = {each.partition("#")[0] for each in stored if f"#{KIND}/" in each}.intersection(report.containers)
    moved = find_former_ids(report.readiness, current)
    rows = [row for row in report.readiness.services if row.repository and row.entry] if report.readiness else []
    for row, family in product(rows, PREREQUISITE_FAMILIES.values()):
        names = [row.name.partition(":")[2], *(image.rpartition("/")[2] for image in row.images or ())]
        own = (identify_mark(row.repository or "", name, family) for name in names if name or not row.images)
        if identity := next((each for each in own if each in current), ""):
            former = [identify_mark(home, name, family) for home in homes for name in names if name]
            for each in {identify_mark(row.repository or "", "", family), *former} - current:
                moved[each] = sorted({*moved.get(each, ()), identity})
    return moved
