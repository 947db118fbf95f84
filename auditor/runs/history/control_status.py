"""Compute the state of each control in each run, for reports. Results of single resources are not kept in memory."""

from collections import Counter, defaultdict
from collections.abc import Mapping, Sequence
from itertools import groupby

import msgspec
from msgspec import Struct

from auditor.evidence.chunks import hash_content
from auditor.model.control import Status
from auditor.model.facts.services import AcceptedBypass
from auditor.model.history import State
from auditor.runs.history.reading import SHOWN_STATUSES, RunEntry, show_status
from auditor.runs.store import Store

type StateChanges = list[tuple[int, State]]
"""Changes of the state of a control: index of the run, and new state. Runs without contents are not counted."""


class _Result(Struct, frozen=True, gc=False):
    control: str
    status: Status
    accepted_bypass: AcceptedBypass | None = None
    confirmed_by: tuple[str, ...] = ()


class _Piece(Struct, frozen=True):
    results: msgspec.Raw = msgspec.Raw(b"[]")


_RESULTS = msgspec.json.Decoder(list[_Result])


def control_states(
    store: Store, all_entries: Sequence[RunEntry], aliases: Mapping[str, str]
) -> dict[str, StateChanges]:
    """Return the state changes of each control. Raises StoreError."""

    def count(results: Sequence[_Result]) -> Counter[tuple[str, Status]]:
        return Counter([(aliases.get(result.control, result.control), show_status(result)) for result in results])

    changes: dict[str, StateChanges] = defaultdict(list)
    counts: dict[str, Counter[Status]] = defaultdict(Counter)
    pieces: dict[str, Counter[tuple[str, Status]]] = {}
    by_results: dict[str, Counter[tuple[str, Status]]] = {}  # many contents differ, but have the same results
    previous_names: set[str] = set()
    number = 0
    for month, entries in groupby(
        (entry for entry in all_entries if entry.pieces is not None), key=lambda entry: entry.run.month
    ):
        runs = [set((entry.pieces or {}).values()) for entry in entries]
        needed = set().union(*runs)
        pieces = {name: piece for name, piece in pieces.items() if name in needed or name in previous_names}
        missing = sorted(needed - pieces.keys())
        for name, data in zip(missing, store.contents(month, missing), strict=True):
            results = msgspec.json.decode(data, type=_Piece).results
            if (digest := hash_content(bytes(results))) not in by_results:
                by_results[digest] = count(_RESULTS.decode(results))
            pieces[name] = by_results[digest]
        for current_names in runs:
            changed_controls = set()
            for names, sign in ((previous_names - current_names, -1), (current_names - previous_names, 1)):
                for name in names:
                    for (control, status), amount in pieces[name].items():
                        counts[control][status] += sign * amount
                        changed_controls.add(control)
            for control in changed_controls:
                state: State = next((status for status in SHOWN_STATUSES if counts[control][status]), "not asked")
                if not changes[control] or changes[control][-1][1] != state:
                    changes[control].append((number, state))
            previous_names = current_names
            number += 1
    return changes
