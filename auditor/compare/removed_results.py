"""Explain why a result no longer exists. If its resource still exists, the finding was not fixed."""

from collections.abc import Callable, Collection, Mapping
from functools import cached_property

from msgspec import Struct

from auditor.compare.facts import Changes, rename_id
from auditor.model.comparison import Change, Difference
from auditor.model.control import Key
from auditor.model.ids import parse_pipeline_id
from auditor.model.place import Source
from auditor.model.report import Report, Result

ExplainSource = Callable[[Source], str]
"""Returns why a source is no longer evaluated although it still exists. Empty if it was removed or changed."""

LOSSES = frozenset({"newly unknown", "no longer judged"})
"""Types of change after which less is known than before."""
_KNOWN = frozenset({"pass", "fail", "waived"})


def count_losses(differences: Collection[Difference], old: Report, new: Report, renames: Mapping[str, str]) -> int:
    """Return the number of results that are unknown or missing since the older report.

    A new unknown result counts only if a known result of the same control disappeared. A file that can no longer be
    read, for example, has one unknown result in place of many. A new question about an unchanged result is no loss.
    """
    existing = {result.key for result in new.results}
    dropped = {
        (result.control, result.aspect)
        for result in old.results
        if result.status in _KNOWN
        and (result.control, result.aspect, rename_id(result.subject, renames)) not in existing
    }
    return sum(
        result.change in LOSSES and (result.before is not None or (result.control, result.aspect) in dropped)
        for result in differences
        if result.control not in new.controls or not new.controls[result.control].of_the_audit
        if not (result.is_question and result.before == result.after)
    )


class RemovedResults(Struct, frozen=True, dict=True):
    """Explains results that exist only in the older report."""

    old: Report
    new: Report
    changes: Changes | None
    """Facts that changed. None if only the reports are available."""
    explain_source: ExplainSource | None

    def explain(self, result: Result) -> tuple[Change | None, str]:
        """Return the type of change and its reason. The type is None if the change is not relevant."""
        if result.status == "not_applicable" or result.subject == "*":
            return None, ""
        control = self.old.controls[result.control]
        fact = self.changes.remaining_fact(control, result.subject) if self.changes else None
        if fact is not None:
            if fact.recent is False:
                return "out of period", "it was released before the audit period"
            if fact.only_renamed and (result.control, result.aspect, fact.name) not in self._keys:
                name = "it still exists" if fact.name == result.subject else f"it was renamed to {fact.name}"
                return "no longer judged", f"{name}, but is no longer evaluated"
        elif "|" not in result.subject and (sources := self._sources(result)):
            reasons = [self._reason_not_evaluated(source) for source in sources]
            if all(reasons):
                return "no longer judged", reasons[0]
        return ("gone" if result.status in {"fail", "unknown", "error"} else None), ""

    def _sources(self, result: Result) -> list[Source]:
        """Return the sources of a result."""
        control = self.old.controls[result.control]
        fact = self.changes.fact_source(control, result.subject) if self.changes else None
        if fact is not None:
            return [fact]
        gaps = [self.old.gaps[reason.gap].source for reason in result.reasons if reason.gap is not None]
        names = dict.fromkeys([*(finding.at.source for finding in result.findings), *gaps])
        sources = [self.old.sources[name] for name in names if name in self.old.sources]
        # the chart that a job deploys remains if the job is removed
        is_in_pipeline = parse_pipeline_id(result.subject) is not None
        return [source for source in sources if not (is_in_pipeline and source.collector == "helm")]

    @cached_property
    def _keys(self) -> set[Key]:
        return {result.key for result in self.new.results}

    @cached_property
    def _read(self) -> set[tuple[str, str]]:
        """URI and hash of the sources of the newer report."""
        return {(source.uri, source.sha256) for source in self.new.sources.values()}

    def _reason_not_evaluated(self, source: Source) -> str:
        if self.explain_source is not None:
            return self.explain_source(source)
        is_unchanged = (source.uri, source.sha256) in self._read
        return (
            f"{source.uri} did not change, but is no longer evaluated"
            if source.kind == "file" and source.sha256 and is_unchanged
            else ""
        )
