"""The IDs of the `readiness` facts. Waivers and baselines contain them, so they must not depend on other services."""

from collections import Counter
from collections.abc import Container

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


def find_former_ids(table: Readiness | None, current: Container[str]) -> dict[str, str]:
    """Return the ID without an image -> the current ID, for the only service of each repository. The former applies
    while the image is unknown. `current`: the IDs that exist now."""
    found: dict[str, str] = {}
    services = table.services if table is not None and table.services else []
    counts = Counter(row.repository for row in services)
    for row in services:
        if not row.repository or counts[row.repository] > 1:  # with several services, the ID always has the image
            continue
        for family in row.prerequisites:
            former = identify_mark(row.repository, "", family)
            for image in row.images or ():
                identity = identify_mark(row.repository, image.rpartition("/")[2], family)
                if identity in current and former not in current:
                    found.setdefault(former, identity)
    return found


def find_renamed_marks(old: Report, new: Report) -> dict[str, str]:
    """Return the former IDs that the older report has -> their IDs in the newer one."""
    before, after = ({each.subject for each in it.results if f"#{KIND}/" in each.subject} for it in (old, new))
    found = find_former_ids(old.readiness, after) if before - after else {}
    return {former: current for former, current in found.items() if former in before}
