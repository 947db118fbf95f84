"""Find the stored runs that read the approvals of changes before an approver's account was deleted."""

from collections.abc import Collection, Iterator, Mapping
from contextlib import suppress

import msgspec
from msgspec import Struct
from msgspec.structs import replace

from auditor.api.store import lookup
from auditor.collect.access.stored_approvals import select_approved
from auditor.config import Configuration
from auditor.errors import EvidenceError, StoreError
from auditor.model.facts.hosting import Change
from auditor.model.ids import repository_of_branch
from auditor.model.run import Run, Tree
from auditor.runs.store import Store


class _Part(Struct):
    change: dict[str, Change] = {}


def find_stored_changes(
    wanted: Mapping[str, Change], configuration: Configuration, as_of: str, place: str
) -> dict[str, Change]:
    """Return each change from the latest run that has its approvals. `place`: the option `--store`."""
    pending, found = dict(wanted), dict[str, Change]()
    if (settings := lookup.configured_store(configuration, place)) is None:
        return found
    with suppress(EvidenceError, StoreError, msgspec.MsgspecError):  # the comparison with the previous run reports them
        store = Store(settings.place)
        pruned, seen = store.pruned_months(), set[str]()
        for run in reversed(store.runs()):
            names = {repository_of_branch(each.branch) for each in pending.values() if each.when <= run.as_of <= as_of}
            if names and run.answers and run.month not in pruned:
                for identity, change in select_approved(pending, _read_changes(store, run, names, seen)).items():
                    found[identity] = replace(change, approvals_from_run=change.approvals_from_run or run.number)
                    del pending[identity]
    return found


def _read_changes(store: Store, run: Run, repositories: Collection[str], seen: set[str]) -> Iterator[Change]:
    """Yield the changes of repositories in a run, or all changes if one of them had another name. `seen` collects the
    parts of the evidence that were searched, because runs share them."""
    parts = msgspec.json.decode(store.content(run.month, run.evidence.tree), type=Tree).pieces
    names = {parts[name] for name in (repositories if parts.keys() >= set(repositories) else parts)} - seen
    seen |= names
    for data in store.contents(run.month, sorted(names)):
        yield from msgspec.json.decode(data, type=_Part).change.values()
