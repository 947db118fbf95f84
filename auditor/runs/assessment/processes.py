"""State the process of each service, and since when it is declared. The records of the runs are enough for this, so
pruning does not change the dates."""

from collections.abc import Iterator, Mapping, Sequence
from itertools import groupby

from msgspec import UNSET

from auditor.analysis.scope.services import find_declared_process
from auditor.compare.facts import rename_id
from auditor.model.configuration import Scope, ServiceEntry
from auditor.model.control import Process
from auditor.model.record import group_by
from auditor.model.run import DeclaredProcesses, Run
from auditor.words import plural, shorten_list

MAX_NAMES = 3
"""Maximum number of services that one statement names."""
_APPROVERS: Mapping[Process, str] = {
    "gated": "each deployment by a pipeline needs an approval after the merge",
    "reviewed": "the review of the pull request is the approval for production",
}
type _History = tuple[tuple[Process | None, str], ...]
"""Each process that was declared in the period, with the date of its first run. None stands for the default."""


def describe(
    all_runs: Sequence[Run], runs: Sequence[Run], services: Sequence[str], renamed: Mapping[str, str]
) -> list[str]:
    """Return a statement for each group of services with the same process. `runs` are those of the period. Empty if
    the last one does not record its process."""
    if not runs or runs[-1].processes is UNSET:
        return []
    earlier = [run for run in all_runs if run.number <= runs[-1].number]
    scopes = [
        (next(group), _build_scope(declared or DeclaredProcesses(), renamed))
        for declared, group in groupby(earlier, lambda run: run.processes)
    ]
    groups = group_by(services or [""], lambda service: _find_history(scopes, service, runs[0]))
    return [_describe_group(history, names, is_all=len(groups) == 1) for history, names in groups.items()]


def _build_scope(declared: DeclaredProcesses, renamed: Mapping[str, str]) -> Scope:
    entries = {
        rename_id(name, renamed): ServiceEntry(process=process or UNSET) for name, process in declared.services.items()
    }
    return Scope(process=declared.default or UNSET, services=entries)


def _find_history(scopes: Sequence[tuple[Run, Scope]], service: str, first: Run) -> _History:
    groups = groupby(scopes, lambda entry: find_declared_process(entry[1], service))
    changes = [(process, next(entries)[0]) for process, entries in groups]
    # a change in the first run of the period is shown with the process before it
    start = max(sum(run.number < first.number for _, run in changes) - 1, 0)
    return tuple((process, run.as_of[:10]) for process, run in changes[start:])


def _describe_group(history: _History, services: Sequence[str], *, is_all: bool) -> str:
    process, since = history[-1]
    names = f" for {shorten_list(services, MAX_NAMES)}" if services[0] else ""
    if is_all and len(services) > MAX_NAMES:
        names = f" for all {plural(len(services), 'service')}"
    how = f"declared since {since}" if process else f"the default since {since}" if history[1:] else "the default"
    text = f"`{process or 'gated'}`{names}, {how}: {_APPROVERS[process or 'gated']}."
    return f"{text} Before: {shorten_list(list(_describe_earlier(history)), MAX_NAMES, '; ')}." if history[1:] else text


def _describe_earlier(history: _History) -> Iterator[str]:
    for process, since in reversed(history[:-1]):
        yield f"`{process}` from {since}" if process else f"`gated` by default from {since}"
