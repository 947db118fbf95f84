"""The IDs of the `readiness` facts. Waivers and baselines contain them, so they must not depend on other services."""

from collections import Counter
from collections.abc import Container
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
        # With several services, the ID always has the image.
        if not row.repository or counts[row.repository] > 1 or row.assumed:
            continue
        for family in row.prerequisites:
            former = identify_mark(row.repository, "", family)
            for image in row.images or ():
                identity = identify_mark(row.repository, image.rpartition("/")[2], family)
                if identity in current and former not in current:
                    found.setdefault(former, [identity])
    return found


def find_moved_ids(report: Report) -> dict[str, list[str]]:
    """Return each ID that no longer exists -> the IDs of the services that took its place. A service gets a name in
    auditor.yaml, moves to the repository with its code, or is one part of a repository."""
    current = {each.subject for each in report.results if f"#{KIND}/" in each.subject}
    moved = find_former_ids(report.readiness, current)
    rows = report.readiness.services if report.readiness and current else []
    for row, family in product((row for row in rows if row.entry and not row.assumed), PREREQUISITE_FAMILIES.values()):
        home = row.repository or ""
        names = [*filter(None, [row.name.partition(":")[2]]), *(image.rpartition("/")[2] for image in row.images or ())]
        identity = identify_mark(home, next(iter(names), ""), family)
        former = {
            identify_mark(each, name, family) for each in (home, *(row.other_repositories or ())) for name in names
        }
        for each in {identify_mark(home, "", family), *former} - current if identity in current else ():
            moved[each] = sorted({*moved.get(each, ()), identity})
    return moved
