"""Sources that can no longer be read, or can be read again."""

from collections import Counter
from functools import cached_property

from msgspec import Struct

from auditor.compare.causes.origins import Origin, Origins
from auditor.compare.facts import rename_id
from auditor.model.cause import Cause
from auditor.model.gap import Gap
from auditor.model.ids import container_of, prefixes
from auditor.model.record import ORGANIZATION
from auditor.model.report import AskedControl, Report, Result

RESOLVED = "This gap no longer exists: "


class ChangedGaps(Struct, frozen=True, dict=True):
    """The gaps that only one of the two audits has."""

    origins: Origins
    report: Report
    other: Report
    words: str = ""
    """Introduces the reason of a gap."""

    @cached_property
    def _by_path(self) -> dict[str, list[Gap]]:
        renamed = self.origins.audits.renamed
        same = set(self.other.gaps)
        known = {(gap.kind, gap.path, gap.reason) for gap in same}
        former = {(gap.kind, path) for gap in same if (path := rename_id(gap.path, renamed)) != gap.path}
        paths = {(gap.kind, gap.path) for gap in same}
        gaps: dict[str, list[Gap]] = {}
        for gap in self.report.gaps:
            path = rename_id(gap.path, renamed)
            is_renamed = (gap.kind, gap.path) in former or (path != gap.path and (gap.kind, path) in paths)
            if (gap.kind, gap.path, gap.reason) not in known and not is_renamed:
                gaps.setdefault(gap.path, []).append(gap)
        return gaps

    @cached_property
    def _counts(self) -> Counter[str]:
        """Reason -> number of changed gaps."""
        return Counter(gap.reason for gaps in self._by_path.values() for gap in gaps)

    @cached_property
    def _changed(self) -> set[Gap]:
        return {gap for gaps in self._by_path.values() for gap in gaps}

    def of_result(self, result: Result | None) -> list[Gap]:
        """Return the changed gaps that make a result of this audit unknown."""
        gaps = (self.report.gaps[reason.gap] for reason in (result.reasons if result else ()) if reason.gap is not None)
        return [gap for gap in gaps if gap in self._changed]

    def hiding(self, result: Result, control: AskedControl) -> list[Gap]:
        """Return the changed gaps that hide the resource of a result of the other audit."""
        kinds = {name.partition(".")[0] for name in control.reads.get("population", ())}
        paths = [*prefixes(result.subject), ORGANIZATION]
        return [gap for path in paths for gap in self._by_path.get(path, ()) if gap.kind in kinds and not gap.unapplied]

    def cause(self, gaps: list[Gap]) -> Cause | None:
        """Return the cause of the gap whose reason is the most frequent, with the edit that led to it."""
        if not gaps:
            return None
        gap = min(gaps, key=lambda gap: (-self._counts[gap.reason], gap.reason))
        container = container_of(gap.path, self.report.containers)
        is_in_both = not container or rename_id(container, self.origins.audits.renamed) in self.other.containers
        if self.words == RESOLVED and not is_in_both:
            return Cause(kind="source", text=f"`{container}` is no longer part of the audit")
        reason = next((root for root in self._roots if root in gap.reason), gap.reason)
        cause = Cause(kind="source", text=self.words + reason.removesuffix("."))
        origin = self._origin(gap)
        if origin is None:
            return cause
        checkouts = self.origins.audits.checkouts
        line, commit = checkouts.find_edit(origin.name, *self.origins.changed_files[origin.name], [gap.line])
        return checkouts.locate(cause, origin.name, line or gap.line, commit)

    @cached_property
    def _roots(self) -> list[str]:
        """The most frequent reasons, the shortest first. Other reasons may quote them."""
        return sorted((reason for reason, _ in self._counts.most_common(20)), key=len)

    @cached_property
    def _broken_files(self) -> dict[str, set[Origin]]:
        """Repository or cluster -> the changed files that have changed gaps."""
        files: dict[str, set[Origin]] = {}
        for gap in self._changed:
            if (origin := self.origins.of_source(self.report.sources.get(gap.source))) is not None:
                files.setdefault(container_of(gap.path, self.report.containers), set()).add(origin)
        return files

    def _origin(self, gap: Gap) -> Origin | None:
        """Return the changed file of a gap. Gaps of unchanged files follow from the only changed file beside them, if
        that file has a gap too."""
        if (origin := self.origins.of_source(self.report.sources.get(gap.source))) is not None:
            return origin
        container = container_of(gap.path, self.report.containers)
        files = self._broken_files.get(container, set())
        is_only_change = len(files) == len(self.origins.in_container(container)) == 1
        return next(iter(files)) if is_only_change and gap.origin == "file" else None
