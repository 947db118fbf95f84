"""Find out whether a finding is only missing, or smaller, because a run read less than the run before it.

Outages have transient gaps. This module covers the losses that look permanent: a repository or a server that is no
longer read, and a file that became unreadable.
"""

from collections import Counter
from collections.abc import Iterable
from functools import cached_property

from msgspec import Struct

from auditor.compare import Sides
from auditor.compare.facts import rename_id
from auditor.model.control import Key
from auditor.model.facts.services import DERIVED_KINDS
from auditor.model.gap import Gap
from auditor.model.ids import is_within
from auditor.model.record import ORGANIZATION
from auditor.model.regressions import Unread
from auditor.model.report import Report


class UnreadEvidence(Struct, frozen=True, dict=True):
    """The evidence that the newer of two runs lacks."""

    sides: Sides
    has_other_token: bool
    """Whether the runs have different credentials, and are not from the same job."""

    @cached_property
    def may_read_less(self) -> bool:
        """Whether the newer run may have access to less evidence."""
        old, new = self.sides.old, self.sides.new
        if self.has_other_token or self._lost_servers:
            return True
        lacking = (gap.source for gap in new.gaps if not gap.transient and gap.source in new.sources)
        refused = (name for name in lacking if new.sources[name].kind == "live" and new.sources[name].status != "read")
        return any(name in old.sources and old.sources[name].status == "read" for name in refused)

    def find_lost(self, key: Key) -> list[Unread]:
        """Return the evidence for a result that the older run has read, and the newer one has not."""
        control, _, subject = key
        # Any repository can matter. For example, only a manifest in another one shows that a job builds for production.
        repositories = self._lost_repositories
        reasons = {gap.reason for gap in self._new_gaps if self._may_hide(gap, control, subject)}
        return [*repositories, *self._lost_servers, *(Unread(type="file", name=reason) for reason in sorted(reasons))]

    def select_missing(self, lost: Iterable[Unread]) -> list[Unread]:
        """Return the part of the evidence that earlier runs have lost, and that the newer run still lacks."""
        return [each for each in lost if self._is_missing(each)]

    @cached_property
    def _lost_servers(self) -> list[Unread]:
        """The servers that only the older run has read."""
        return [Unread(type="server", name=name) for name in sorted(_list_servers(self.sides.old) - self._servers)]

    def _is_missing(self, evidence: Unread) -> bool:
        if evidence.type == "repository":
            return rename_id(evidence.name, self.sides.renamed) not in self.sides.new.containers
        if evidence.type == "server":
            return evidence.name not in self._servers
        return evidence.name in self._reasons

    def _may_hide(self, gap: Gap, control: str, subject: str) -> bool:
        """Return whether a control may have needed the facts that a gap stands for."""
        if gap.path != ORGANIZATION and not is_within(subject, gap.path) and not is_within(gap.path, subject):
            return False
        if (info := self.sides.new.controls.get(control)) is None:
            return False
        kinds = {name.partition(".")[0] for names in info.reads.values() for name in names}
        return gap.kind in kinds or info.reads_table or not kinds.isdisjoint(DERIVED_KINDS)

    @cached_property
    def _lost_repositories(self) -> list[Unread]:
        """The repositories that only the older run has read, by their current names."""
        containers = self.sides.old.containers.items()
        names = {rename_id(name, self.sides.renamed) for name, kind in containers if kind == "repository"}
        return self.select_missing(Unread(type="repository", name=name) for name in sorted(names))

    @cached_property
    def _servers(self) -> set[str]:
        return _list_servers(self.sides.new)

    @cached_property
    def _reasons(self) -> set[str]:
        return {gap.reason for gap in self.sides.new.gaps}

    @cached_property
    def _new_gaps(self) -> list[Gap]:
        """The new gaps for whole facts in files. A gap for a single field does not count: a fix often raises such a
        question, and the finding must then be a regression if it returns."""
        old, new = self.sides.old.gaps, self.sides.new.gaps
        # A reason can change with each commit, because it contains the path of a downloaded file. So also count the gaps.
        before = Counter((gap.kind, rename_id(gap.path, self.sides.all_renamed)) for gap in old)
        added = Counter((gap.kind, gap.path) for gap in new) - before
        known = {gap.reason for gap in old}
        return [
            gap
            for gap in new
            if (gap.kind, gap.path) in added and gap.reason not in known
            if gap.origin == "file" and "." not in gap.kind and not gap.unapplied
        ]


def _list_servers(report: Report) -> set[str]:
    """Return the collectors that have read from a server."""
    return {source.collector for source in report.sources.values() if source.kind == "live" and source.status == "read"}
