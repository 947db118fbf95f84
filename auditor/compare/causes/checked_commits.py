"""What the commits and settings between two audits change if the newer version of `auditor` evaluates both sides.

Of the files, this only covers the repository of `auditor.yaml`. It requires the older commit of that repository.
"""

from functools import cached_property

from msgspec import Struct

from auditor.compare.causes.origins import Origin, Origins
from auditor.model.comparison import Difference
from auditor.model.control import PEOPLE_CONTROL, Key, Status
from auditor.model.report import Report, Result
from auditor.policy.finding_changes import changed_findings
from auditor.reports.common.changes import results_by_key

_KNOWN = frozenset({"pass", "fail", "waived"})


class CheckedCommits(Struct, frozen=True, dict=True):
    """The result of `auditor check` for these commits. The check runs on first use."""

    origins: Origins

    def changes_result(self, difference: Difference, now: Result | None) -> bool | None:
        """Return whether the commits change a result. None if this is unknown, also if the check does not reproduce
        the newer result, as when it needs a server."""
        key, comparison = difference.key, self._report and self._report.comparison
        if not comparison or _outline(self._results.get(key)) != _outline(now):
            return None
        is_recounted = key[0] == PEOPLE_CONTROL and any(change.service == key[2] for change in comparison.services)
        own = self.differences.get(key)
        if own is not None and own.change == "fails otherwise":  # the finding existed before the commits
            return difference.change == own.change
        return is_recounted or own is not None

    def find_file(self, key: Key) -> Origin | None:
        """Return the file whose edit changes a result. None if it is unknown."""
        comparison = self._report and self._report.comparison
        origins = (Origin("file", one.file) for one in (comparison.causes if comparison else ()) if key in one.results)
        return next((origin for origin in origins if origin in self.files), None)

    def depends_on_servers(self, now: Result | None) -> bool | None:
        """Return whether a newer result is different with the data of servers from the older audit. None if either
        result is not known, as for data that the older version did not read."""
        earlier = self._with_older_servers.get(now.key) if now is not None and now.status in _KNOWN else None
        if now is None or earlier is None or earlier.status not in _KNOWN:
            return None
        if earlier.status != now.status:
            return True
        return None if any(changed_findings(earlier, now)) else False

    @cached_property
    def differences(self) -> dict[Key, Difference]:
        """The changed results."""
        comparison = self._report and self._report.comparison
        differences = comparison.differences if comparison else ()
        return {one.key: one for one in differences}

    @cached_property
    def files(self) -> set[Origin]:
        """The changed files of which the check compared the same two versions as the audits."""
        if self._report is None:
            return set()
        hashes = {source.uri: source.sha256 for source in self._report.sources.values()}
        return {
            Origin("file", uri)
            for uri, (before, after) in self.origins.changed_files.items()
            if hashes.get(uri, "") == after
            and (older := self.origins.audits.checkouts.older_hash(uri)) is not None
            and before in {"", older}
        }

    @cached_property
    def _report(self) -> Report | None:
        audits = self.origins.audits
        is_same = audits.old.checkout == audits.new.checkout and not self.origins.changed_files
        return None if is_same or audits.changes is None else audits.check_commits(audits.changes.new)

    @cached_property
    def _results(self) -> dict[Key, Result]:
        return results_by_key(self._report) if self._report else {}

    @cached_property
    def _with_older_servers(self) -> dict[Key, Result]:
        audits = self.origins.audits
        report = audits.check_commits(audits.changes.old) if audits.changes is not None else None
        return results_by_key(report) if report else {}


def _outline(result: Result | None) -> tuple[Status, int, int] | None:
    return (result.status, len(result.findings), len(result.reasons)) if result is not None else None
