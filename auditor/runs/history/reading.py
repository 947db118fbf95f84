"""Read the results of stored runs for a history.

Consecutive runs mostly consist of the same contents. Each content is read once, and removed from memory when no later
run refers to it.
"""

from collections.abc import Iterable, Iterator, Mapping
from itertools import groupby
from typing import Protocol

import msgspec
from msgspec import UNSET, Struct, UnsetType

from auditor.compare.facts import rename_id
from auditor.errors import StoreError
from auditor.evidence.chunks import hash_content, hash_gap
from auditor.evidence.upgrade.runs import combine_variants, upgrade_member
from auditor.model.control import Aspect, Key, Severity, Status
from auditor.model.facts.services import AcceptedBypass
from auditor.model.formats import FIRST_FORMAT
from auditor.model.run import Run
from auditor.reports.common.words import CONFIRMED
from auditor.runs.store import CONTENTS, Store

SHOWN_STATUSES: tuple[Status, ...] = ("fail", "error", "unknown", CONFIRMED, "waived", "pass", "not_applicable")
"""The values of `show_status`. The first one among the results of a control is its state."""


class Finding(Struct, frozen=True, gc=False):
    """A finding. The records in this module contain the fields of `auditor.model.report` that a history needs."""

    message: str
    items: list[str] | UnsetType = UNSET
    amount: float | UnsetType = UNSET


class Reason(Struct, frozen=True, gc=False):
    """A reason for an unknown result."""

    gap: str | int | None = None
    """Name of the gap in the stored contents, or its number if two gaps are equal."""
    text: str = ""


class StoredResult(Struct, frozen=True, gc=False):
    """A result."""

    control: str
    aspect: Aspect
    subject: str
    status: Status
    findings: list[Finding] = []
    reasons: list[Reason] = []
    waiver: int | None = None
    confirmed_by: tuple[str, ...] = ()
    accepted_bypass: AcceptedBypass | None = None
    confirmed_bypass: tuple[str, ...] = ()


class _Outcome(Protocol):
    @property
    def status(self) -> Status: ...
    @property
    def accepted_bypass(self) -> object: ...
    @property
    def confirmed_by(self) -> object: ...


def show_status(result: _Outcome) -> Status:
    """Return the status of a result in a history. As in reports, an accepted bypass is waived with every token, and
    another result that rests on confirmations is `confirmed`."""
    return "waived" if result.accepted_bypass else CONFIRMED if result.confirmed_by else result.status


def record_state[T](state: T) -> T | Status:
    """Return a state as JSON has it. A confirmation is no evidence, so `confirmed` is `unknown` there."""
    return "unknown" if state == CONFIRMED else state


class StoredControl(Struct, frozen=True):
    """A control with its settings in a run."""

    title: str
    severity: Severity
    file: str
    assessed: list[str] = []
    enforced: bool = True
    values: dict[str, msgspec.Raw] = {}


class Waiver(Struct, frozen=True):
    """A waiver."""

    reason: str = ""
    approved_by: str = ""
    expires: str = ""


class _Gap(Struct, frozen=True, gc=False):
    reason: str


class _Piece(Struct, frozen=True):
    results: msgspec.Raw = msgspec.Raw(b"[]")
    gaps: list[msgspec.Raw] = []


_DECODER = msgspec.json.Decoder(list[StoredResult])


class _Tree(Struct, frozen=True):
    pieces: dict[str, str]
    members: dict[str, str]


MEMBERS = ("containers", "controls", "known", "allow_unknown", "scope", "waivers")
"""Members of a report, besides its results, that a history needs."""


class RunEntry(Struct, frozen=True):
    """A run with the hashes of its contents."""

    run: Run
    pieces: Mapping[str, str] | None = None
    """Repository, cluster or `organization` -> hash of its results. None if the contents were removed."""
    members: Mapping[str, str] = {}
    """Member of the report -> hash of its content."""

    @property
    def day(self) -> str:
        """Return the date in UTC."""
        return self.run.as_of[:10]


def load_runs(store: Store, runs: Iterable[Run]) -> list[RunEntry]:
    """Return the runs, sorted by the time of the audit. Raises StoreError."""
    entries: dict[int, RunEntry] = {}
    for month, runs_of_month in groupby(sorted(runs, key=lambda run: run.month), key=lambda run: run.month):
        month_runs = list(runs_of_month)
        try:
            trees = list(store.contents(month, [run.report.tree for run in month_runs]))
        except StoreError:
            if not _is_pruned(store, month):
                raise
            entries |= {run.number: RunEntry(run) for run in month_runs}
            continue
        for run, data in zip(month_runs, trees, strict=True):
            tree = msgspec.json.decode(data, type=_Tree)
            entries[run.number] = RunEntry(run, tree.pieces, tree.members)
    return sorted(entries.values(), key=lambda entry: (entry.run.as_of, entry.run.number))


def _is_pruned(store: Store, month: str) -> bool:
    """Return whether the contents of a month were removed by `auditor store prune`."""
    return month in store.pruned_months() or not any(True for _ in store.objects.names(f"{CONTENTS}/{month}"))


def controls_in(store: Store, entry: RunEntry) -> set[str]:
    """Return the controls in a run. Raises StoreError."""
    is_separate = "controls" in entry.members
    [content] = store.contents(entry.run.month, [entry.members["controls" if is_separate else ""]])
    members = msgspec.json.decode(content, type=dict[str, msgspec.Raw])
    return set(members if is_separate else msgspec.json.decode(members["controls"], type=dict[str, msgspec.Raw]))


def load_member[T](
    store: Store, runs: Iterable[RunEntry], name: str, kind: type[T]
) -> Iterator[tuple[RunEntry, T | None]]:
    """Yield each run with a member of its report, or with None if the report lacks it. Raises StoreError."""
    loaded = ""
    found: T | None = None
    for entry in runs:
        content = entry.members.get(name) or entry.members[""]
        if content != loaded:
            loaded, data = content, store.content(entry.run.month, content)
            raw = data if name in entry.members else msgspec.json.decode(data, type=dict[str, msgspec.Raw]).get(name)
            if raw is not None and entry.run.format == FIRST_FORMAT:
                raw = upgrade_member(name, bytes(raw))
            found = None if raw is None else msgspec.json.decode(raw, type=kind)
        yield entry, found


class Reader:
    """Reads the results of runs in their order."""

    def __init__(self, store: Store, names: Mapping[str, str], aliases: Mapping[str, str]) -> None:
        """Create a reader for a store. `names` and `aliases` map the former names of resources and controls to the
        current ones."""
        self.store, self.names, self.aliases = store, names, aliases
        self.gaps: dict[str, str] = {}
        """Name of a gap -> why the evidence could not be read."""
        self._pieces: dict[str, str] = {}
        """Hash of a content -> hash of the results in it. Contents with the same results share them."""
        self._results: dict[str, bytes] = {}
        self._members: dict[str, bytes] = {}
        self._small_members: dict[str, dict[str, msgspec.Raw]] = {}
        self._by_key: dict[tuple[str, frozenset[str]], dict[Key, StoredResult]] = {}

    def load(self, entries: list[RunEntry]) -> None:
        """Read the contents of these runs, which must be of the same month, and remove the others from memory. Raises
        StoreError."""
        formats = {name: entry.run.format for entry in entries for name in (entry.pieces or {}).values()}
        members = {entry.members[name]: None for entry in entries for name in ("", *MEMBERS) if name in entry.members}
        self._pieces = {name: results for name, results in self._pieces.items() if name in formats}
        needed = set(self._pieces.values())
        self._results = {name: data for name, data in self._results.items() if name in needed}
        self._by_key = {key: results for key, results in self._by_key.items() if key[0] in needed}
        self._members = {name: data for name, data in self._members.items() if name in members}
        self._small_members.clear()
        missing = [name for name in formats if name not in self._pieces]
        others = [name for name in members if name not in self._members]
        contents = self.store.contents(entries[0].run.month, [*missing, *others])
        decoder = msgspec.json.Decoder(_Piece)
        for name in missing:
            piece = decoder.decode(next(contents))
            results = combine_variants(bytes(piece.results)) if formats[name] == FIRST_FORMAT else bytes(piece.results)
            self._pieces[name] = hash_content(results)
            self._results[self._pieces[name]] = results
            self.gaps |= {hash_gap(gap): msgspec.json.decode(gap, type=_Gap).reason for gap in piece.gaps}
        self._members |= zip(others, contents, strict=True)

    def member(self, entry: RunEntry, name: str) -> bytes:
        """Return a member of the report as JSON."""
        if name in entry.members:
            return self._members[entry.members[name]]
        content = entry.members[""]
        if content not in self._small_members:
            self._small_members[content] = msgspec.json.decode(self._members[content], type=dict[str, msgspec.Raw])
        return bytes(self._small_members[content].get(name, b"null"))

    def current_names(self, entry: RunEntry) -> dict[str, str]:
        """Return the renamed resources for a run. If a run contains both names, the former one belongs to another
        resource."""
        return {old: new for old, new in self.names.items() if new not in (entry.pieces or {})}

    def messages(self, result: StoredResult) -> list[str]:
        """Return the messages of the findings, or the reasons why the result is unknown."""
        if result.findings:
            return list(dict.fromkeys(finding.message for finding in result.findings))
        reasons = [
            reason.text if reason.gap is None else self.gaps.get(str(reason.gap), "some evidence could not be read")
            for reason in result.reasons
        ]
        return list(dict.fromkeys(reasons))

    def result_names(self, entry: RunEntry) -> set[str]:
        """Return the hashes of the results of a run, for `results`."""
        return {self._pieces[piece] for piece in (entry.pieces or {}).values()}

    def results(self, digest: str, names: Mapping[str, str]) -> dict[Key, StoredResult]:
        """Return results by control, aspect and resource, with their current names."""
        key = (digest, frozenset(names))
        if key not in self._by_key:
            by_key: dict[Key, StoredResult] = {}
            renamed: list[tuple[Key, StoredResult]] = []
            for result in _DECODER.decode(self._results[digest]):
                control = self.aliases.get(result.control, result.control)
                if (subject := rename_id(result.subject, names)) == result.subject:
                    by_key[control, result.aspect, subject] = result
                else:
                    renamed.append(((control, result.aspect, subject), result))
            for name, result in renamed:
                by_key[name if name not in by_key else (*name[:2], result.subject)] = result
            self._by_key[key] = by_key
        return self._by_key[key]
