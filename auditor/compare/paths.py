"""Find the dangerous paths to production that were opened or closed: those of outsiders, and those that too few people
can take, or may be able to take."""

from collections.abc import Callable, Hashable, Iterable, Mapping

from msgspec import UNSET
from msgspec.structs import replace

from auditor.analysis.questions.accepted_bypasses import find_accepted
from auditor.compare.facts import Changes, rename_id
from auditor.model.comparison import OpenedPath, ServiceChange
from auditor.model.control import PEOPLE_CONTROL
from auditor.model.facts.services import UNREAD_FILES, ProductionPath, Service
from auditor.model.ids import join_id, parse_pipeline_id
from auditor.model.record import group_by
from auditor.model.report import Report
from auditor.reports.common import services

type _Jobs = dict[tuple[str, object], list[tuple[int, ProductionPath]]]
"""Job and actor -> their paths with the indexes."""
_WRITERS = (UNSET, "machine")


def find_service_changes(
    old: Report, new: Report, renamed: Mapping[str, str], changes: Changes | None
) -> list[ServiceChange]:
    """Return the services with another number or other dangerous paths."""
    if PEOPLE_CONTROL not in old.controls:  # its policies did not search for paths
        return []
    former = {rename_id(name, renamed): name for name in old.services}
    required = services.minimum(new)
    entries, confirmed, accepted = [], services.find_confirmed(old), find_accepted(old)
    deliveries = _find_renamed_deliveries(changes) if changes else {}
    for name in sorted(former.keys() | new.services.keys()):
        was, now = old.services.get(former.get(name, "")), new.services.get(name)
        if was == now or name not in new.containers:
            continue
        current_id = changes.successor_id if changes else lambda job: rename_id(job, renamed)
        before = _by_job(was, former.get(name, ""), current_id, deliveries)
        after = _by_job(now, name, str, {})
        if changes is None:
            _match_renamed(before, after)
        opened, closed = _missing(after, before, required), _missing(before, after, required, surely=True)
        if opened and was is not None:  # a possible path is no longer listed if a cheaper one replaces it
            closed = [number for number in closed if was.paths[number].most]
        if opened or closed or _has_other_number(was, now):
            paths = [OpenedPath(path=number) for number in opened]
            people = confirmed.get(former.get(name, ""), UNSET)
            entry = ServiceChange(service=name, before=was, confirmed_before=people, opened=paths, closed=closed)
            entries.append(replace(entry, accepted_before=accepted.get(former.get(name, ""), UNSET)))
    return entries


def without_unproven_fixes(entries: Iterable[ServiceChange], new: Report, obscured: set[str]) -> list[ServiceChange]:
    """Return the services without the closed paths of the `obscured` repositories. Less is known of these than before,
    so a missing path proves nothing."""
    kept = (replace(entry, closed=[]) if entry.service in obscured else entry for entry in entries)
    return [
        one for one in kept if one.opened or one.closed or _has_other_number(one.before, new.services.get(one.service))
    ]


def find_opened_to_outsiders(entries: Iterable[ServiceChange], new: Report) -> dict[str, ProductionPath]:
    """Return the first new proven path of outsiders of each service that has one."""
    found: dict[str, ProductionPath] = {}
    for entry in entries:
        for opened in entry.opened:
            if (path := new.services[entry.service].paths[opened.path]).actor == "outsider" and path.most == 1:
                found.setdefault(entry.service, path)
    return found


def _has_other_number(was: Service | None, now: Service | None) -> bool:
    return was is None or now is None or (was.least, was.most) != (now.least, now.most)


def _find_renamed_deliveries(changes: Changes) -> dict[str, str]:
    """Return the former name of the paths through a deployed branch -> their current name. It is that of the first
    delivery, so it can change with each service that comes or goes."""
    old, new = changes.old.deployed_branch, changes.new.deployed_branch
    names = ((old[identity].job_name, new[identity].job_name) for identity in old if identity in new)
    return {former: current for former, current in names if former != current}


def _by_job(
    service: Service | None, name: str, current_id: Callable[[str], str], deliveries: Mapping[str, str]
) -> _Jobs:
    """Return the paths of a service by job and actor. The events of a workflow are no part of the name of a job.
    `deliveries`: new names of paths."""

    def job(path: ProductionPath) -> str:
        identity = current_id(join_id(name, deliveries.get(path.name, path.name)))
        return parts.workflow + parts.rest if (parts := parse_pipeline_id(identity)) else identity

    paths = enumerate(service.paths if service is not None else ())
    return group_by(paths, lambda entry: (job(entry[1]), entry[1].actor))


def _match_renamed(before: _Jobs, after: _Jobs) -> None:
    """Give a removed job the name of a new job with the same paths."""

    def shape(jobs: _Jobs, key: tuple[str, object]) -> Hashable:
        return key[1], tuple((path.type, path.trigger, path.input, path.least, path.most) for _, path in jobs[key])

    added = group_by((key for key in after if key not in before), lambda key: shape(after, key))
    for key in [key for key in before if key not in after]:
        if names := added.get(shape(before, key)):
            before[names.pop()] = before.pop(key)


def _missing(jobs: _Jobs, others: _Jobs, required: int, *, surely: bool = False) -> list[int]:
    """Return the indexes of the dangerous paths for which the other side has no path that is as dangerous. With
    `surely`, a path of the other side also counts if it may still need too few people."""
    numbers: list[int] = []
    for key, paths in jobs.items():
        candidates = [path for _, path in others.get(key, ())]
        if surely and key[1] in _WRITERS:  # a path that only starts or stops using a machine account stays open
            added = ((key[0], actor) for actor in _WRITERS if (key[0], actor) not in jobs)
            candidates += [path for other in added for _, path in others.get(other, ())]
        dangerous = [entry for entry in paths if _is_dangerous(entry[1], required)]
        unmatched = [
            (number, path)
            for number, path in dangerous
            if not any(_way(path) == _way(other) and _covers(other, path, required, surely) for other in candidates)
        ]
        # An input or an entry point that replaces another one, such as a newer version of an action, is the same path.
        # For outsiders, another input is a new path, but the old one does not count as closed.
        own = {_way(path) for _, path in paths}
        spare = {_way(other): other for other in candidates if _way(other) not in own}
        for way, same in group_by(unmatched, lambda entry: _way(entry[1])).items():
            path = same[0][1]
            size = 2 if path.actor == "outsider" and not surely else 1
            similar = (one for one in spare if one[:size] == way[:size])
            replaced = (one for one in similar if _covers(spare[one], path, required, surely))
            if spare.pop(next(replaced, way), None) is None:
                numbers.append(same[0][0])
    return sorted(numbers)


def _is_dangerous(path: ProductionPath, required: int) -> bool:
    return path.name != UNREAD_FILES and (path.least < required or path.actor == "outsider")


def _way(path: ProductionPath) -> tuple[str, object, str]:
    """Return what distinguishes the paths through one job, apart from its events."""
    entry_point = path.steps[0].text if path.actor == "outsider" and path.steps else ""
    return "job" if path.type == "job file" else path.type, path.input, entry_point


def _covers(other: ProductionPath, path: ProductionPath, required: int, surely: bool) -> bool:
    """Return whether `other` is at least as dangerous as `path`."""
    if surely:
        return other.least < required or other.least <= path.least
    if (other.type, path.type) == ("job file", "job"):
        return False  # the path no longer needs an edit of the pipeline
    if path.most == 1 or 0 < path.most < required:
        return 0 < other.most <= path.most
    return other.least <= path.least
