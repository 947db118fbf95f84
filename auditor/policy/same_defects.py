"""Make one finding of a defect that both the files and a running cluster have.

Each side keeps its result, because the next release can fix one side before the other, and because an assessor needs
both the design and the implementation of a control. The keys of results therefore never depend on the other side.
Instead, a waiver or baseline entry for one side also accepts the other, and `link_findings` marks the finding of the
cluster as a repetition. No total counts it, and `analysis/joined_findings.py` shows it as a second location.
"""

from collections import defaultdict
from collections.abc import Container, Iterable, Iterator, Sequence

from msgspec import UNSET
from msgspec.structs import asdict, replace

from auditor.analysis.questions import with_results
from auditor.model.control import Key
from auditor.model.evidence import Evidence
from auditor.model.report import BOTH_SIDES, Finding, KnownLine, OtherSide, Report, Result
from auditor.policy import verdict
from auditor.policy.counterparts import Counterparts, find_counterparts


def share_waivers(results: list[Result], evidence: Evidence) -> list[Result]:
    """Return the results, in which a failed one is waived if the other side has a waiver for all its defects."""
    waived = {result.key for result in results if result.status == "waived"}
    if not waived:
        return results
    waivers = {result.key: accepted.waiver for result, accepted in _list_accepted_too(results, evidence, waived)}
    return [
        replace(each, status="waived", waiver=waivers[each.key], findings=_as_accepted(each.findings))
        if each.key in waivers
        else each
        for each in results
    ]


def share_baseline(report: Report, evidence: Evidence) -> Report:
    """Return the report in which a result without an entry is an existing finding if all its defects are existing
    findings of the other side."""
    from auditor.policy.baseline import record_findings

    lines = {line.key: line for line in report.known}
    existing = {key for key, line in lines.items() if line.state == "known"}
    inherited = []
    for result, accepted in _list_accepted_too(report.results, evidence, existing):
        if result.key not in lines:
            entry, own = lines[accepted.key], record_findings(replace(report, results=[result]))[result.key]
            own = replace(own, since=entry.since, line=entry.line)
            inherited.append(KnownLine(**asdict(own), state="known", inherited=True))
    if not inherited:
        return report
    summary = report.summary | {"known": report.summary["known"] + len(inherited)}
    report = replace(report, known=[*report.known, *inherited], summary=summary)
    return replace(report, exit_code=verdict.decide_run(report))


def _list_accepted_too(
    results: Sequence[Result], evidence: Evidence, accepted: Container[Key]
) -> Iterator[tuple[Result, Result]]:
    """Yield each failed result whose defects all are in accepted results, with the first of these."""
    covered: dict[Key, dict[int, Result]] = defaultdict(dict)
    for pair in find_counterparts(results, evidence):
        matches = list(pair.match_findings())
        # A further defect of the cluster is another problem. Its exception must list the whole result, and would
        # otherwise accept the problem of the files too.
        is_repetition = len({other for _, other in matches}) == len(pair.running.findings)
        for index, other in matches:
            written, running = pair.written.findings[index], pair.running.findings[other]
            if pair.written.key in accepted and pair.includes(written, running):
                covered[pair.running.key].setdefault(other, pair.written)
            if is_repetition and pair.running.key in accepted and pair.includes(running, written):
                covered[pair.written.key].setdefault(index, pair.running)
    for result in results if covered else ():
        if result.status == "fail" and (own := covered.get(result.key)) and len(own) == len(result.findings):
            yield result, own[0]


def _as_accepted(findings: Iterable[Finding]) -> list[Finding]:
    """Return findings without the statement that they exceed another waiver."""
    return [replace(each, unaccepted=UNSET) for each in findings]


def link_findings(report: Report, evidence: Evidence) -> Report:
    """Return a finished report in which the findings for one defect refer to each other, and count once."""
    existing = {line.key for line in report.known if line.state == "known"}
    links: dict[Key, dict[int, list[OtherSide]]] = defaultdict(lambda: defaultdict(list))
    for pair in find_counterparts(report.results, evidence):
        for index, other in pair.match_findings() if _has_same_effect(pair, report, existing) else ():
            written, running = pair.written.findings[index], pair.running.findings[other]
            is_linked = other in links[pair.running.key]  # a message can have several locations
            if not is_linked and running.unaccepted in (UNSET, written.unaccepted):
                links[pair.written.key][index].append(_refer_to(pair.running, running))
                links[pair.running.key][other].append(_refer_to(pair.written, written))
    if not any(links.values()):
        return report
    results = [_with_links(each, links[each.key]) if links.get(each.key) else each for each in report.results]
    report = _move_repetitions_to_end(replace(report, results=results))
    summary = report.summary | verdict.counts(results)
    if existing:
        summary["known"] = sum(each.key in existing and not each.repeats for each in results)
    prerequisites = {
        number: replace(report.prerequisites[number], counts=dict(sorted(each.counts.items())))
        for number, each in verdict.prerequisites(results, report.controls).items()
    }
    return replace(report, summary=summary, prerequisites=prerequisites)


def _has_same_effect(pair: Counterparts, report: Report, existing: Container[Key]) -> bool:
    """Return whether two results count in the same way. Otherwise, an accepted finding could hide one that fails."""
    written, running = (
        (each.status, each.key in existing, each.enforced, report.controls[each.control].severity)
        for each in (pair.written, pair.running)
    )
    return written == running


def _refer_to(result: Result, finding: Finding) -> OtherSide:
    control, aspect, subject = result.key
    return OtherSide(control=control, aspect=aspect, subject=subject, at=finding.at, object_id=finding.object_id)


def _with_links(result: Result, links: dict[int, list[OtherSide]]) -> Result:
    findings = [replace(each, same_as=links.get(index) or UNSET) for index, each in enumerate(result.findings)]
    about = BOTH_SIDES if len(links) == len(findings) else ""
    return replace(result, findings=findings, about=result.about or about)


def _move_repetitions_to_end(report: Report) -> Report:
    """Return the report in which no index refers to a repeated result, or to a result after it. Formats can then leave
    these results out."""
    results = report.results
    indexes = {result.key: index for index, result in enumerate(results)}
    repeated = {index: indexes[each.repeats] for index, each in enumerate(results) if each.repeats}

    def redirect(former: list[int]) -> list[int]:
        return list(dict.fromkeys(repeated.get(index, index) for index in former))

    questions = [replace(each, results=redirect(each.results)) for each in report.questions]
    table = report.readiness and report.readiness.with_cells(lambda cell: replace(cell, results=redirect(cell.results)))
    report = replace(report, questions=questions, readiness=table)
    return with_results(report, sorted(results, key=lambda result: result.repeats is not None))
