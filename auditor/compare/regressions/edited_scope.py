"""Decide whether an edit of the scope explains a new or worse result, or whether the audited systems got worse.

The edit explains a result only if the earlier evidence gives this result under the new scope. There are two proofs:

1. The policies evaluate the earlier evidence again, with the new scope.
2. Nothing that can reach the result has changed, so the earlier evidence for it is the current one. This covers what
   collectors derive from the scope, such as production jobs and the number of people, which the first proof cannot repeat.

Without a proof, the result is a regression.
"""

from collections.abc import Callable
from functools import cached_property

from msgspec import Struct

from auditor.compare import Sides
from auditor.compare.causes import Audits
from auditor.compare.causes.changed_inputs import ChangedInputs
from auditor.compare.causes.checkouts import Checkouts
from auditor.compare.causes.origins import Origin, Origins
from auditor.compare.causes.scope import scope_changes
from auditor.compare.facts import rename_id
from auditor.errors import AuditorError
from auditor.model.control import Key
from auditor.model.ids import container_of
from auditor.model.report import Report, Result
from auditor.policy.finding_changes import changed_findings, compare_failures

EvaluateEarlier = Callable[[], Report]
"""Evaluates the evidence of the older run with the scope of the newer one. Raises AuditorError."""


class EditedScope(Struct, frozen=True, dict=True):
    """The older run under the scope of the newer one."""

    sides: Sides
    evaluate_earlier: EvaluateEarlier

    def shows_earlier(self, was: Result | None, now: Result) -> bool:
        """Return whether the new scope changes the older result, so that the newer one is no worse."""
        report = self._earlier_report
        earlier = self._earlier_results.get(now.key)
        if report is None or earlier is None or earlier.status != now.status:
            return False
        if now.status == "unknown":
            is_changed = was is None or was.status != "unknown"
            return is_changed and _list_gaps(now, self.sides.new) <= _list_gaps(earlier, report)
        is_changed = was is None or was.status != "fail" or _is_worse(was, earlier)
        return is_changed and not _is_worse(earlier, now)

    def has_same_inputs(self, was: Result | None, now: Result) -> bool:
        """Return whether no changed file, setting or event can reach a result. Evidence that only the new scope lets the
        audit read is no change."""
        if self._is_in_added_repository(now.subject):
            return True
        return all(self._is_first_read(origin) for origin in self._inputs.reaching(now.control, (was, now)))

    def _is_first_read(self, origin: Origin) -> bool:
        origins = self._inputs.origins
        if origin.kind != "file":
            return origin.name in self._facts_of_new_requests or self._is_in_added_repository(origin.name)
        earlier_hash, _ = origins.changed_files[origin.name]
        if earlier_hash:
            return False
        # Any other new file may have been written since the older run, whatever else the edit lets the audit read.
        return origins.repository_of(origin.name) in self._added_repositories or self._reads_other_files

    def _is_in_added_repository(self, identity: str) -> bool:
        return container_of(identity, self.sides.new.containers) in self._added_repositories

    @cached_property
    def _added_repositories(self) -> set[str]:
        earlier = {rename_id(name, self.sides.renamed) for name in self.sides.old.containers}
        return {name for name, kind in self.sides.new.containers.items() if kind == "repository"} - earlier

    @cached_property
    def _reads_other_files(self) -> bool:
        """Whether an edit of `sources` changes which files are read."""
        return any(rule.source and rule.finds_files for rule in scope_changes(self._inputs.origins.audits))

    @cached_property
    def _facts_of_new_requests(self) -> set[str]:
        """The IDs of the added facts whose source the older run did not request."""
        changes = self.sides.changes.all_changes if self.sides.changes is not None else []
        added = (change for change in changes if not change.field)
        return {change.id for change in added if change.at and change.at.source not in self.sides.old.sources}

    @cached_property
    def _inputs(self) -> ChangedInputs:
        sides = self.sides
        checkouts = Checkouts(None, sides.old, sides.new, current=False)  # no commit is needed, so none is opened
        audits = Audits(sides.old, sides.new, sides.all_renamed, sides.changes, sides.policies, checkouts)
        return ChangedInputs(Origins(audits))

    @cached_property
    def _earlier_report(self) -> Report | None:
        """The results of the older evidence under the newer scope. None if they cannot be determined."""
        try:
            return self.evaluate_earlier()
        except AuditorError:
            return None

    @cached_property
    def _earlier_results(self) -> dict[Key, Result]:
        results = self._earlier_report.results if self._earlier_report is not None else []
        return {(each.control, each.aspect, rename_id(each.subject, self.sides.all_renamed)): each for each in results}


def _is_worse(was: Result, now: Result) -> bool:
    return compare_failures(was, now, *changed_findings(was, now)) == "worse"


def _list_gaps(result: Result, report: Report) -> set[tuple[str, str]]:
    """Return the type and the path of each gap of an unknown result."""
    gaps = (report.gaps[reason.gap] for reason in result.reasons if reason.gap is not None)
    return {(gap.kind, gap.path) for gap in gaps}
