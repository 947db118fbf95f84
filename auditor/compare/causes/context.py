"""What the search for causes knows about the two audits."""

import json
from collections.abc import Callable, Collection, Mapping, Sequence
from functools import cached_property
from typing import Any

from msgspec import Struct
from msgspec.structs import replace

from auditor.compare.causes.checkouts import Checkouts
from auditor.compare.declarations import HiddenResults
from auditor.compare.facts import Changes
from auditor.config.paths import parse_settings
from auditor.evidence.written_settings import restore_settings
from auditor.model.cause import Cause, CauseKind
from auditor.model.control import PEOPLE_CONTROL
from auditor.model.evidence import Evidence
from auditor.model.ids import rsplit_id
from auditor.model.record import group_by
from auditor.model.report import Report, Result
from auditor.readers.text.encoding import decode_text
from auditor.readers.text.redact import remove_secrets
from auditor.readers.text.yaml import Node, TextError
from auditor.words import shorten, shorten_list

Policies = tuple[Mapping[str, str], Mapping[str, str]]
"""The older and the newer policies: path -> text."""
CheckCommits = Callable[[Evidence], Report | None]
"""Returns the result of `auditor check` for the commits between two audits, with the data of servers from this
evidence. None if it is not available."""
Setting = Sequence[str]
"""The keys that lead to a setting in `auditor.yaml`."""
MOST_NAMES = 5
MAX_VALUE = 120
"""Maximum number of characters of a value."""


class RuleChange(Struct, frozen=True):
    """A change of the rules, and the results that it can change."""

    cause: Cause
    evaluates: Collection[str] = ()
    """Controls that may give other results for the same facts."""
    selects: Collection[str] = ()
    """Controls that it switches on or off."""
    collects: bool = False
    """Whether the same files and systems may give other facts."""
    finds_files: bool = False
    """Whether other files or systems may be read."""
    source: str = ""
    """Name of the source whose options changed."""
    waivers: Collection[str] = ()
    """Names of the waivers and confirmations that it changes."""
    resources: Collection[str] = ()
    """The only resources whose results it changes."""
    repositories: Collection[str] | None = None
    """The repositories whose entry in `services` or whose process it changes. None for other rules."""
    may_hide: bool = False
    """Whether it weakens the rules if a finding or an open question no longer exists because of it."""
    detected: frozenset[str] | None = None
    """The names that differ, in lower case, if `auditor` detected them or has them as defaults. None if a setting
    changed."""


class Audits(Struct, frozen=True, dict=True):
    """Two audits."""

    old: Report
    new: Report
    renamed: Mapping[str, str]
    """Beginning of a former ID -> its new name."""
    changes: Changes | None
    policies: Policies | None
    checkouts: Checkouts
    is_upgrade: bool = False
    """Whether different versions or builds of `auditor` created them."""
    check_commits: CheckCommits = lambda _: None

    @cached_property
    def settings(self) -> tuple[Node | None, Node | None]:
        """The older and the newer `auditor.yaml`. None if it is not available."""
        if self.changes is None:
            return None, None
        old, new = self.changes.old, self.changes.new
        return restore_settings(old.written_settings), restore_settings(new.written_settings)

    @cached_property
    def configuration_file(self) -> str:
        """Name of `auditor.yaml`. Empty if neither audit has one."""
        sources = (source for report in (self.new, self.old) for source in report.sources.values())
        return next((source.uri for source in sources if source.kind == "configuration"), "")

    @cached_property
    def file_hashes(self) -> tuple[dict[str, str], dict[str, str]]:
        """Path -> SHA-256 of the files that the older and the newer audit read."""
        old, new = (
            {
                source.uri: source.sha256
                for source in report.sources.values()
                if source.kind in {"file", "rendered"} and source.sha256
            }
            for report in (self.old, self.new)
        )
        return old, new

    @cached_property
    def hidden(self) -> HiddenResults:
        """The findings and open questions that the newer audit no longer has."""
        return HiddenResults(self.old, self.new)

    @cached_property
    def shared_jobs(self) -> dict[str, list[tuple[str, str]]]:
        """Repository -> the older and the newer ID of each job that both audits have."""
        changes = self.changes
        if changes is None:
            return {}
        pairs = ((job, after) for job in changes.old.job if (after := changes.successor_id(job)) in changes.new.job)
        return group_by(pairs, lambda pair: rsplit_id(pair[1]).parent)

    @cached_property
    def numbers(self) -> list[dict[str, Result]]:
        """Service -> the result for its number of people, in the older and the newer audit."""
        reports = (self.old, self.new)
        return [{one.subject: one for one in report.results if one.control == PEOPLE_CONTROL} for report in reports]

    @cached_property
    def folders(self) -> dict[str, str]:
        """Repository -> its folder in the newer audit."""
        return _folders(self.changes.new) if self.changes is not None else {}

    @cached_property
    def former_folders(self) -> dict[str, str]:
        """Repository -> its folder in the older audit."""
        return _folders(self.changes.old) if self.changes is not None else {}

    @cached_property
    def has_same_settings(self) -> bool:
        """Whether `auditor.yaml` is the same. Its hash in a report also depends on the version."""
        if not self.is_upgrade:
            return self.old.configuration_sha256 == self.new.configuration_sha256
        old, new = (
            {source.sha256 for source in report.sources.values() if source.kind == "configuration"}
            for report in (self.old, self.new)
        )
        return old == new

    def is_unchanged(self, setting: Setting) -> bool:
        """Return whether it is certain that a setting in `auditor.yaml` is the same."""
        before, after = (value_of(node, setting) for node in self.settings)
        return self.has_same_settings or (any(self.settings) and before == after)

    @cached_property
    def _versions(self) -> dict[bytes, Node | None]:
        return {}

    def _parse(self, data: bytes) -> Node | None:
        """Return a version of `auditor.yaml` as the evidence would contain it, without secrets."""
        if data not in self._versions:
            self._versions[data] = parse_settings(remove_secrets(decode_text(data).text))
        return self._versions[data]

    def setting_cause(
        self,
        kind: CauseKind,
        text: str,
        setting: Setting,
        *,
        weakens: bool,
        controls: Collection[str] = (),
        line: int = 0,
        select: Callable[[Any], object] = lambda value: value,
    ) -> Cause:
        """Return the cause for a changed setting, with its line and commit. `select` returns the relevant part of the
        value."""
        cause = Cause(kind=kind, text=text, weakens=weakens, controls=sorted(controls))
        if kind in {"scope", "selection"}:
            cause = replace(cause, setting=".".join(setting))
        before, after = (select(value_of(node, setting)) for node in self.settings)
        if self.has_same_settings or (any(self.settings) and before == after):
            return cause  # a default, an option of the command line, or an assumption
        line = line or _line_of(self.settings[1], setting)
        is_collection = isinstance(before, (list, dict)) or isinstance(after, (list, dict))
        find = self.checkouts.find if is_collection else self.checkouts.find_last  # each entry can have its own commit
        commit = find(
            self.configuration_file,
            lambda data: select(value_of(self._parse(data), setting)),
            before,
            after,
        )
        return self.checkouts.locate(cause, self.configuration_file, line, commit)


def _folders(evidence: Evidence) -> dict[str, str]:
    return {name: repository.path or "." for name, repository in evidence.repository.items()}


def value_of(settings: Node | None, setting: Setting) -> Any:
    """Return the value of a setting as plain data, None if it is missing."""
    node = settings.get(*setting) if settings is not None else None
    try:
        return node.plain() if node is not None else None
    except TextError:
        return None


def _line_of(node: Node | None, setting: Setting) -> int:
    """Return the line of a setting. If it was removed, return the line of its nearest parent."""
    line = 0
    for key in setting:
        if node is None or key not in node.keys:
            break
        line, node = node.keys[key][0], node.get(key)
    return line


def format_value(value: object) -> str:
    """Return a value as it is written in YAML."""
    text = value if isinstance(value, str) and value else json.dumps(value, ensure_ascii=False, default=str)
    return shorten(text, MAX_VALUE, keep_space=True)


def format_names(names: Sequence[object]) -> str:
    """Return "`a`, `b` and 3 more"."""
    return shorten_list([f"`{format_value(name)}`" for name in names], MOST_NAMES)


def describe_entries(name: str, added: Sequence[object], removed: Sequence[object]) -> str:
    """Return "`a` was added to `scope.releasers`"."""
    if added and removed:
        return (
            f"{format_names(removed)} {'were' if removed[1:] else 'was'} replaced by {format_names(added)} in `{name}`"
        )
    if not added and not removed:
        return f"`{name}` changed"
    entries, verb = (added, "added to") if added else (removed, "removed from")
    return f"{format_names(entries)} {'were' if entries[1:] else 'was'} {verb} `{name}`"


def compare_lists(old: Sequence[Any], new: Sequence[Any]) -> tuple[list[Any], list[Any]]:
    """Return the added and the removed entries."""
    before, after = ({repr(entry): entry for entry in entries} for entries in (old, new))
    return [after[key] for key in after if key not in before], [before[key] for key in before if key not in after]
