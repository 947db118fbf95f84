"""Decide which results count for the exit code. The verdict and the next step of a report share this rule."""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from fnmatch import fnmatchcase

from auditor.model.control import SEVERITIES
from auditor.model.gap import Gap
from auditor.model.report import AskedControl, Result, needs_unconfigured_source


def select_decisive(
    results: Iterable[Result],
    controls: Mapping[str, AskedControl],
    fail_on: str,
    allow_unknown: Sequence[str],
    gaps: Sequence[Gap],
) -> Iterator[Result]:
    """Yield the enforced results with at least the severity `fail_on`. Unknown results do not count if `allow_unknown`
    accepts them, if they are confirmed, or if they only need a source that is not configured."""
    limit = SEVERITIES.index(fail_on)
    for result in results:
        if not result.enforced or SEVERITIES.index(controls[result.control].severity) < limit:
            continue
        is_accepted = result.status == "unknown" and (
            result.confirmed_by or any(fnmatchcase(result.control, pattern) for pattern in allow_unknown)
        )
        if not is_accepted and not needs_unconfigured_source(result, gaps):
            yield result
