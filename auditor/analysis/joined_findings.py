"""Show a defect that both the files and a running cluster have as one finding.

A report has a result for each side, and their findings refer to each other (`policy/same_defects.py`). Formats show the
finding of the files, because its fix changes a file. `Report.joined` then keeps the result of the cluster.
"""

from collections.abc import Iterable, Iterator

from msgspec import UNSET
from msgspec.structs import replace

from auditor.model.comparison import Comparison
from auditor.model.control import Key
from auditor.model.regressions import Regressions
from auditor.model.report import Finding, OtherSide, Report, Result


def hide_repetitions(report: Report) -> Report:
    """Return the report without the findings of clusters that repeat the files. `restore_repetitions` reverses this."""
    linked = {result.key: result for result in report.results if any(each.same_as for each in result.findings)}

    def is_hidden(result: Result, finding: Finding) -> bool:
        # `auditor waive` changes the statuses in a saved report, and a waived finding must not hide one that fails.
        first = linked.get(finding.same_as[0].key) if finding.same_as and finding.is_repeated else None
        return first is not None and first.status == result.status

    remaining = {
        key: [each for each in result.findings if not is_hidden(result, each)] for key, result in linked.items()
    }
    joined = {key: result for key, result in linked.items() if remaining[key] != result.findings}
    if not joined:
        return report
    results = [replace(each, findings=remaining[each.key]) if each.key in joined else each for each in report.results]
    # The results without further findings are last, so the indexes of the others stay the same.
    results = [result for result in results if result.findings or result.key not in joined]
    return replace(report, results=results, joined=list(joined.values()))


def restore_repetitions(report: Report) -> Report:
    """Return the report with the complete result of each side."""
    if not report.joined:
        return report
    joined = {result.key: result for result in report.joined}
    results = [joined.pop(result.key, result) for result in report.results]
    return replace(report, results=[*results, *joined.values()], joined=[])


def join_sides(report: Report) -> Report:
    """Return the report for readers. Each finding of the files is followed by its locations in clusters, and a change
    of both sides is one difference and one regression."""
    if report.joined:
        return report
    shown = hide_repetitions(report)
    if shown.joined:
        shown = replace(shown, results=[_with_second_locations(result) for result in shown.results])
    if shown.joined and shown.regressions is not None:
        shown = replace(shown, regressions=_join_regressions(shown.regressions, shown.joined))
    if shown.comparison is not None and (shown.joined or any(each.repeated for each in shown.comparison.differences)):
        shown = replace(shown, comparison=_join_differences(shown.comparison, report, shown))
    return shown


def _with_second_locations(result: Result) -> Result:
    """Return a result whose findings have a copy for each location in a cluster. Formats print their message once."""
    if result.aspect != "design" or not any(each.same_as for each in result.findings):
        return result

    def locate(finding: Finding) -> Iterator[Finding]:
        yield finding
        first = OtherSide(control=result.control, aspect=result.aspect, subject=result.subject, at=finding.at)
        for side in finding.same_as or ():
            yield replace(finding, at=side.at, object_id=side.object_id, fix_at=UNSET, same_as=[first])

    return replace(result, findings=[each for finding in result.findings for each in locate(finding)])


def _join_differences(comparison: Comparison, report: Report, shown: Report) -> Comparison:
    """Return a comparison whose differences refer to the results and findings that are shown. If only a hidden result
    has changed, as when a release brings a defect to the cluster, the result of the files has its difference."""
    own = {result.key: result for result in report.results if result.findings}
    visible = {result.key: result for result in shown.results if result.findings}
    changed = {each.key for each in comparison.differences}
    moved: dict[Key, Key] = {}
    differences = []
    for difference in (each for each in comparison.differences if not each.repeated):
        key, result = difference.key, own.get(difference.key)
        if result is not None and result.repeats and result.repeats not in changed:
            key = moved[difference.key] = result.repeats
            changed.add(key)
        found = difference.found
        if result is not None and key in visible:
            found = _locate_findings([result.findings[index] for index in found], visible[key])
        differences.append(replace(difference, control=key[0], aspect=key[1], subject=key[2], found=found))
    causes = [replace(each, results=[moved.get(key, key) for key in each.results]) for each in comparison.causes]
    return replace(comparison, differences=differences, causes=causes)


def _locate_findings(findings: list[Finding], shown: Result) -> list[int]:
    """Return the indexes that findings of either side have in a result that is shown."""
    repeated = {each.at for each in findings if each.is_repeated}
    return [
        index
        for index, each in enumerate(shown.findings)
        if each in findings or (each.is_repeated and each.at in repeated)
    ]


def _join_regressions(regressions: Regressions, joined: Iterable[Result]) -> Regressions:
    """Return the regressions, of which those of hidden results belong to the results that are shown instead."""
    shown = {result.key: result.repeats for result in joined}
    entries = {entry.key: entry for entry in regressions.results if not shown.get(entry.key)}
    for entry in regressions.results:
        if key := shown.get(entry.key):
            entries.setdefault(key, replace(entry, control=key[0], aspect=key[1], subject=key[2]))
    return replace(regressions, results=list(entries.values()))


def list_both_sides(report: Report, shown: Iterable[Result]) -> list[Result]:
    """Return the complete results that a waiver or baseline entry needs to accept some results of `join_sides`. It then
    still accepts the cluster after the files are fixed."""
    keys: set[Key] = {result.key for result in shown}
    results = restore_repetitions(report).results
    return [result for result in results if result.key in keys or result.repeats in keys]


def list_under_other_controls(report: Report) -> list[Result]:
    """Return the hidden results that the results of another control show. Their own control must not seem to pass."""
    return [result for result in report.joined if result.repeats and result.repeats[0] != result.control]
