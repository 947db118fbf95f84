"""Find the services whose changes need fewer people than before, and describe why."""

from collections.abc import Iterable, Mapping

from msgspec.structs import replace

from auditor.analysis.extents import PART, measure
from auditor.compare.facts import rename_id
from auditor.model.comparison import FAILING, Difference, FewerPeople, ServiceChange
from auditor.model.control import PEOPLE_CONTROL
from auditor.model.facts.services import ProductionPath, Service
from auditor.model.place import At
from auditor.model.report import Report, Result
from auditor.reports.common import services
from auditor.words import plural


def find_fewer_people(
    old: Report,
    new: Report,
    renamed: Mapping[str, str],
    differences: Iterable[Difference],
    exposed: Mapping[str, ProductionPath],
) -> list[FewerPeople]:
    """Return the services with a lower number or another path for outsiders, the regressions first. `exposed`: the
    new path for outsiders of each service that has one."""
    before = {rename_id(name, renamed): service for name, service in old.services.items()}
    failing = {entry.subject for entry in differences if entry.control == PEOPLE_CONTROL and entry.change in FAILING}
    required = services.minimum(new)
    entries = []
    for name, now in new.services.items():
        was = before.get(name)
        if was is None or not now.paths:
            continue
        if name in exposed or len(now.open_paths) > len(was.open_paths):
            known = {path.summary for path in was.open_paths}
            path = exposed.get(name) or min(now.open_paths, key=lambda path: path.summary in known)
            text, at = f"open to outsiders: {path.summary.removesuffix('.')}", path.steps[0].at
        elif _is_lower(was, now, required):
            reason, at = _explain(was, now)
            text = f"from {_describe_before(was)} to {_describe_after(now)}: {reason}"
        else:
            continue
        entries.append(
            FewerPeople(service=name, before=was.most, after=now.most, text=text, at=at, regression=name in failing)
        )
    return sorted(entries, key=lambda entry: (not entry.regression, entry.after, entry.service))


def with_renamed_paths(was: Result | None, now: Result | None, changes: Iterable[ServiceChange]) -> Result | None:
    """Return an earlier result. If it counts the people of a service without a new path, it gets today's items for
    other targets, because these are only new names, such as that of a renamed workflow."""
    if not was or not now or now.control != PEOPLE_CONTROL:
        return was
    if any(change.opened and change.service == now.subject for change in changes):
        return was
    items = measure(was.findings).items
    targets = {item.partition(PART)[0] for item in items}
    renamed = [item for item in measure(now.findings).items if item.partition(PART)[0] not in targets]
    if not items or not renamed:
        return was
    return replace(was, findings=[replace(finding, items=sorted([*items, *renamed])) for finding in was.findings])


def _is_lower(was: Service, now: Service, required: int) -> bool:
    """Return whether fewer people are proven to be enough. An interval that only became narrower counts if it is now
    below the minimum."""
    if not now.most or 0 < was.most <= now.most:
        return False
    return now.least < was.least or now.most < required


def _describe_before(was: Service) -> str:
    if was.most:
        return services.describe_interval(was.least, was.most)
    return f"at least {services.describe_people(was.least)}" if was.least > 1 else "an unknown number of people"


def _describe_after(now: Service) -> str:
    return str(now.most) if now.least == now.most else f"at most {now.most}"


def cheapest_paths(service: Service) -> list[ProductionPath]:
    """Return the paths that prove the number of a service. Those that need no edit of a pipeline file are first."""
    return sorted((path for path in service.paths if path.most == service.most), key=lambda path: path.type != "job")


def _explain(was: Service, now: Service) -> tuple[str, At]:
    """Return what changed on one of the cheapest paths, as a clause, and its location."""
    paths = cheapest_paths(now) or now.paths
    for path in paths:
        earlier = [other for other in was.paths if (other.type, other.name) == (path.type, path.name)]
        if path.type == "job" and (reason := _explain_job(path, earlier)):
            return reason, path.at
    path = paths[0]
    known = {step.text for other in was.paths if other.name == path.name for step in other.steps}
    step = next((step for step in path.steps if step.text not in known), None)
    summary = path.summary.removesuffix(".")
    return summary[:1].lower() + summary[1:], path.at if step is None else step.at


def _explain_job(path: ProductionPath, earlier: list[ProductionPath]) -> str:
    """Return how the trigger or the approval gates of a job changed. Empty if they are the same, or if the reason
    is a bypass or another entry to the branch."""
    bypasses_gates = not path.approvals and any(step.type == "gate" for step in path.steps)
    if bypasses_gates or (earlier and all(other.entry != path.entry for other in earlier)):
        return ""
    gate = f"with {plural(path.approvals, 'approval')}" if path.approvals else "without a gate"
    approvals = [other.approvals for other in earlier if other.trigger == path.trigger]
    if not approvals:
        return f"`{path.name}` now starts {path.trigger}, {gate}" if path.trigger else ""
    if path.approvals >= min(approvals):
        return ""
    return f"`{path.name}` now starts {path.trigger}, {gate}" + (
        f" instead of {min(approvals)}" if path.approvals else ""
    )
