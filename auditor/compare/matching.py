"""Find the result of the older report that belongs to each result of the newer report.

The *key* of a result consists of its control, its aspect (configuration, live system or activity) and the ID of its
resource (`subject`). Results with the same key match. However, an ID contains names that can change. If you rename
`ci.yml` to `build.yml`, the findings of its jobs must not count as fixed under one name and as new under the other.

`match_results` therefore gives each older result the key that it has in the newer report. It tries these in order:

1. The renames that are known, such as that of a file.
2. The variants of a Helm chart, if the older report lists them separately.
3. The same findings at the same keys, or the same gaps (evidence that could not be read).
4. The same lines of an unchanged file.
5. The fact that replaces the resource.
6. The same job in another pipeline of the same workflow. A workflow has several pipelines if it has several events.

In this module, `before` and `after` map keys to the older and the newer results. Steps 2 to 5 change `before` in place.
"""

from collections.abc import Callable, Mapping
from itertools import compress
from typing import NamedTuple

from msgspec.structs import replace

from auditor.compare.facts import Changes, rename_id
from auditor.compare.sides import Sides
from auditor.model.control import Aspect, Key, Status, is_built_in, worst_status
from auditor.model.ids import rename_in_message, resource_id
from auditor.model.report import Finding, Report, Result
from auditor.policy.finding_changes import changed_findings

type Results = dict[Key, Result]
_Texts = tuple[tuple[str, ...], ...]
type _Describe = Callable[[Finding, Result, Report], tuple[str, ...]]
"""Returns what must be equal in two findings. It contains no name of their resource."""


class _Cause(NamedTuple):
    """Why a result fails or is unknown, without the name of its resource."""

    control: str
    aspect: Aspect
    status: Status
    texts: _Texts
    """The message and position of each finding, or the fact type, path and reason of each gap."""


class _Location(NamedTuple):
    """Where a result fails, without the name of its resource."""

    control: str
    aspect: Aspect
    lines: tuple[tuple[str, str, int], ...]
    """The URI of the file, the hash of its content, and the line of each finding."""


def match_results(sides: Sides) -> tuple[Results, Results]:
    """Return the older and the newer results by their current keys, without the passed results that both share."""
    before, after = _index_results(sides.old, sides.new, sides.all_renamed)
    _combine_variants(before, after)
    # A report has no source text, so two findings are the same if they have the same message, and either the same line
    # of an unchanged file or the same key in one repository.
    _match_equal_causes(before, after, sides, _describe_by_content)
    _match_equal_causes(before, after, sides, _describe_by_key)
    _match_by_location(before, after, sides)
    if sides.changes is not None:
        _match_by_successor(before, after, sides.changes)
        before |= _find_repeated_findings(before, after, sides.changes)
    return before, after


def with_pipeline_of(subject: str, result: Result) -> Result:
    """Return an earlier result whose messages name the pipeline and job of another resource."""
    if subject == result.subject:
        return result
    has_events = not is_built_in(result.control)
    findings = [
        replace(finding, message=rename_in_message(finding.message, result.subject, subject, has_events=has_events))
        for finding in result.findings
    ]
    return replace(result, findings=findings)


def _index_results(old: Report, new: Report, renamed: Mapping[str, str]) -> tuple[Results, Results]:
    """Return the results of both reports by their keys after the known renames.

    A passed result is left out if both reports contain the very same object. This applies to nearly all results, so
    the filter compares the identities of objects instead of their fields.
    """
    moved = _find_moved_subjects(old, renamed)  # their results lose or gain an earlier result, so they must stay
    old_objects, new_objects = list(map(id, old.results)), list(map(id, new.results))
    can_be_left_out = [result.status == "pass" and result.subject not in moved for result in new.results]
    shared = set(old_objects).intersection(compress(new_objects, can_be_left_out))
    before = {
        (result.control, result.aspect, rename_id(result.subject, renamed)): result
        for result, identity in zip(old.results, old_objects, strict=True)
        if identity not in shared
    }
    after = {
        result.key: result for result, identity in zip(new.results, new_objects, strict=True) if identity not in shared
    }
    return before, after


def _find_moved_subjects(old: Report, renamed: Mapping[str, str]) -> set[str]:
    """Return the former and the current ID of each renamed resource."""
    moved: set[str] = set()
    if not renamed:
        return moved
    for old_id in {result.subject for result in old.results}:
        new_id = rename_id(old_id, renamed)
        if new_id != old_id:
            moved.update((old_id, new_id))
    return moved


def _list_unmatched(results: Results, others: Results) -> list[Key]:
    """Return the keys of the results that the other side lacks."""
    return [key for key in results if key not in others]


def _combine_variants(before: Results, after: Results) -> None:
    """Combine the older results for the variants of a resource, if the newer report has one result for all of them."""
    for key in _list_unmatched(before, after):
        control, aspect, subject = key
        combined_key = (control, aspect, resource_id(subject))
        if combined_key == key or combined_key not in after:
            continue
        variant = before.pop(key)
        combined = before.get(combined_key)
        before[combined_key] = variant if combined is None else _add_variant(combined, variant)


def _add_variant(combined: Result, variant: Result) -> Result:
    """Return the result with the worse status. If the statuses are equal, it has the findings of both."""
    if combined.status != variant.status:
        is_worse = worst_status([combined.status, variant.status]) == variant.status
        return variant if is_worse else combined
    listed = {(finding.message, finding.at) for finding in combined.findings}
    additional = [finding for finding in variant.findings if (finding.message, finding.at) not in listed]
    return replace(combined, findings=[*combined.findings, *additional])


def _match_equal_causes(before: Results, after: Results, sides: Sides, describe: _Describe) -> None:
    """Match results that have the same findings according to `describe`, or are unknown because of the same gaps. If
    several have the same cause, they match in their order."""
    keys_by_cause: dict[_Cause, list[Key]] = {}
    for key in _list_unmatched(before, after):
        if cause := _find_cause(before[key], sides.old, describe):
            keys_by_cause.setdefault(cause, []).append(key)
    for key in _list_unmatched(after, before):
        cause = _find_cause(after[key], sides.new, describe)
        if cause and keys_by_cause.get(cause):
            former_key = keys_by_cause[cause].pop(0)
            before[key] = before.pop(former_key)


def _find_cause(result: Result, report: Report, describe: _Describe) -> _Cause | None:
    """Return the findings of a failed result, or the gaps of a result that only gaps make unknown. None otherwise."""
    texts: _Texts = ()
    if result.status == "fail":
        texts = tuple(sorted(describe(finding, result, report) for finding in result.findings))
    elif result.status == "unknown" and all(reason.gap is not None for reason in result.reasons):
        gaps = (report.gaps[reason.gap] for reason in result.reasons if reason.gap is not None)
        texts = tuple(sorted((gap.kind, gap.path, gap.reason) for gap in gaps))
    return _Cause(result.control, result.aspect, result.status, texts) if texts else None


def _describe_by_content(finding: Finding, _: Result, report: Report) -> tuple[str, ...]:
    """Return what a finding keeps if its file is moved without an edit, also to another repository."""
    source = report.sources.get(finding.at.source)
    return finding.message, source.sha256 if source is not None else "", str(finding.at.line)


def _describe_by_key(finding: Finding, result: Result, _: Report) -> tuple[str, ...]:
    """Return what a finding keeps if its resource is renamed or moved within a repository or cluster."""
    return finding.message, result.container, _last_key(finding)


def _list_keys(result: Result) -> _Texts:
    """Return the message and the key of each finding."""
    return tuple(sorted((finding.message, _last_key(finding)) for finding in result.findings))


def _last_key(finding: Finding) -> str:
    """Return the innermost key of the location of a finding, such as `run`. Other keys can be the name of the resource."""
    return next((step for step in reversed(finding.at.pointer.split("/")) if not step.isdecimal()), "")


def _match_by_location(before: Results, after: Results, sides: Sides) -> None:
    """Match failed results at the same lines of an unchanged chart, whose objects are named after the release. After an
    upgrade, which can change both IDs and messages, this applies to all unchanged files."""
    key_by_location: dict[_Location, Key] = {}
    for key in _list_unmatched(before, after):
        if location := _find_location(before[key], sides.old, is_upgrade=sides.is_upgrade):
            key_by_location[location] = key
    if not key_by_location:
        return
    for key in _list_unmatched(after, before):
        location = _find_location(after[key], sides.new, is_upgrade=sides.is_upgrade)
        if location and location in key_by_location:
            before[key] = before.pop(key_by_location.pop(location))


def _find_location(result: Result, report: Report, *, is_upgrade: bool) -> _Location | None:
    """Return the lines of a failed result. None unless each finding is in a chart, or in any file after an upgrade."""
    if result.status != "fail" or not result.findings:
        return None
    lines = []
    for finding in result.findings:
        source = report.sources.get(finding.at.source)
        if source is None:
            return None
        if source.collector != "helm" and not (is_upgrade and source.kind == "file"):
            return None
        lines.append((source.uri, source.sha256, finding.at.line))
    return _Location(result.control, result.aspect, tuple(lines))


def _match_by_successor(before: Results, after: Results, changes: Changes) -> None:
    """Match an earlier result with the result for the fact that replaces its resource."""
    if before.keys() <= after.keys() or after.keys() <= before.keys():
        return  # one side has no result left to match
    for key in _list_unmatched(before, after):
        control, aspect, _ = key
        successor = changes.successor_id(before[key].subject)
        new_key = (control, aspect, successor)
        if new_key not in after or new_key in before:
            continue
        old_result, new_result = with_pipeline_of(successor, before[key]), after[new_key]
        if old_result.status == new_result.status == "fail":
            new_findings, _ = changed_findings(old_result, new_result)
            if new_findings:  # the successor fails for another reason, so its result is new
                continue
        before[new_key] = before.pop(key)


def _find_repeated_findings(before: Results, after: Results, changes: Changes) -> Results:
    """Return the earlier result for each failed result of an added pipeline that only repeats it: the same job had the
    same findings at the same keys for another event."""
    repeated: Results = {}
    for key, result in after.items():
        if result.status != "fail" or key in before:
            continue
        for sibling in changes.sibling_ids(result.subject):
            earlier = before.get((result.control, result.aspect, sibling))
            if earlier is None or earlier.status != "fail":
                continue
            if _list_keys(with_pipeline_of(result.subject, earlier)) == _list_keys(result):
                repeated[key] = earlier
    return repeated
