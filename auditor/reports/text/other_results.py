"""What the summary contains besides findings: unknown results, and what was not evaluated, waived or assumed."""

from __future__ import annotations

from collections.abc import Iterator

from rich.text import Text

from auditor.model.evidence import PRODUCTION_JOB
from auditor.model.report import MissingProduction, Report, Result, needs_unconfigured_source
from auditor.reports.common import first_steps, repeated, shared, unverified, view
from auditor.reports.common.words import one_line
from auditor.reports.text import heading
from auditor.reports.text.lines import EMPTY, Line
from auditor.words import inflect, plural, shorten_list

REASONS = 5
"""Maximum number of reasons for unknown results."""


def lines(report: Report) -> Iterator[Line]:
    """Yield unknown results by reason, then a line for everything that has no result."""
    all_lines = [*_unknown_lines(report), *_count_lines(report)]
    yield from [EMPTY, *all_lines] if all_lines else []


def unverified_gates(report: Report) -> Iterator[Line]:
    """Yield the production jobs whose approval gate was not read, with the reason and the next step for the first."""
    if results := unverified.jobs(report):
        names = shorten_list([one_line(result.subject) for result in results], 2)
        yield EMPTY
        yield Line(Text.assemble(("NOT VERIFIED: ", "bold yellow"), f"{names} may run without an approval."), 0, 2)
        yield Line(Text(_reason(report, results[0]) + _step(report, results[:1])), 2, 0)


def _count_lines(report: Report) -> Iterator[Line]:
    """Yield the number of advisory findings, existing findings, controls that were not evaluated, and assumptions."""
    advised, results = heading.count_controls(report, "fail", enforced=False)
    if advised:
        summary = f"{plural(advised, 'control fails', 'controls fail')} ({plural(results, 'finding')})"
        yield _row("ADVICE", f"{summary}. They do not affect the exit code.")
    existing = [entry for entry in report.known if entry.state == "known"]
    if existing:
        since = min(entry.since for entry in existing)
        summary = plural(len(existing), "existing finding")
        yield _row("BASELINE", f"{summary}, the oldest from {since}. They do not affect the exit code.")
    evaluated, total = shared.count_evaluated(report)
    missing = [
        name for name in (report.no_production or MissingProduction()).controls if not report.controls[name].assessed
    ]
    if missing:
        yield _row("NOT EVALUATED", f"{plural(len(missing), 'control')}: no production environment was found.")
    if evaluated + len(missing) < total and not report.shown_step:
        summary = plural(total - evaluated - len(missing), "control")
        reason = "not selected." if report.only else "no data source. Run auditor doctor to see what is missing."
        yield _row("NOT EVALUATED", f"{summary}: {reason}")
    yield from (_row("PERIOD", one_line(sentence)) for sentence in view.shorter_periods(report))
    yield from _assumption_lines(report)


def _row(name: str, text: str) -> Line:
    return Line(Text.assemble((f"{name}: ", "bold"), text), 0, 2)


def _unknown_lines(report: Report) -> Iterator[Line]:
    """Yield the unknown results by reason, each with what to do. The most frequent reason comes first."""
    results = [
        result
        for result in report.results
        if result.status == "unknown"
        and result.enforced
        and not first_steps.is_later(report, report.controls[result.control])
    ]
    if not results:
        return
    patterns = repeated.Patterns(report)
    groups: dict[str, list[Result]] = {}
    examples: dict[str, list[Result]] = {}
    for same in repeated.group_by(
        report, results, lambda r: patterns.of_reason(r, r.reasons[0]) if r.reasons else None
    ):
        reason = _reason(report, same[0])
        groups.setdefault(reason, []).extend(same)
        examples.setdefault(reason, []).append(same[0])
    controls = len({result.control for result in results})
    summary = f"{plural(len(results), 'result')} of {plural(controls, 'control')}"
    if report.exit_code != 4 and all(needs_unconfigured_source(result, report.gaps) for result in results):
        summary += ", without effect on the exit code"
    yield Line(Text.assemble(("UNKNOWN: ", "bold yellow"), summary))
    ordered = sorted(groups.items(), key=lambda group: (-len(group[1]), group[0]))
    shown = [_reason(report, result) for result in unverified.jobs(report)[:1]]
    for reason, grouped in ordered[:REASONS]:
        names = sorted({result.control for result in grouped})
        name = f"{names[0]}: " if len(names) == 1 else ""
        text = f"{name}{reason.removesuffix('.')}.{_step(report, examples[reason])}{_others(report, grouped)}"
        text = f"{name}See NOT VERIFIED above.{_others(report, grouped)}" if reason in shown else text
        yield Line(Text(f"{len(grouped):>5,}  {text}"), 0, 7)
    if len(ordered) > REASONS:
        others = ordered[REASONS:]
        number = sum(len(grouped) for _, grouped in others)
        yield Line(Text(f"{number:>5,}  for {plural(len(others), 'other reason')}", "dim"), 0, 7)


def _reason(report: Report, result: Result) -> str:
    """Return the first reason why a result is unknown, without the name of the resource."""
    first_reason = next(iter(result.reasons), None)
    if first_reason is None:
        return shared.NO_REASON
    return one_line(first_reason.text if first_reason.gap is None else report.gaps[first_reason.gap].reason)


def _others(report: Report, results: list[Result]) -> str:
    """Return the other resources, if the reason names only the first one. Otherwise, return an empty string."""
    reason = _reason(report, results[0])
    if all(_reason(report, result) == reason for result in results):
        return ""
    return f" The same applies to {repeated.examples(list(dict.fromkeys(r.subject for r in results))[1:])}."


def _step(report: Report, results: list[Result]) -> str:
    """Return what to do, if it is the same for all these results. Otherwise, return an empty string."""
    gaps = {result.reasons[0].gap if result.reasons else None for result in results}
    hints = {"" if gap is None else one_line(report.gaps[gap].hint) for gap in gaps}
    hint = hints.pop()
    return f" {hint}" if hint and not hints else ""


def _assumption_lines(report: Report) -> Iterator[Line]:
    """Yield what was skipped because it is older than the audit period, and the number of other assumptions."""
    if older := sum(assumption.older for assumption in report.assumed):
        verb = inflect(older, "was", "were")
        migrations = f"{plural(older, 'migration')} that {verb} released before the audit period"
        yield _row("SKIPPED", f"{migrations}. To include {inflect(older, 'it', 'them')}, see -v.")
    jobs = [assumption for assumption in report.assumed if assumption.what.startswith(PRODUCTION_JOB)]
    if jobs:
        name, more = jobs[0].what.partition("#")[2], f" So do {len(jobs) - 1} more (-v)." if len(jobs) > 2 else ""
        more = f" So does `{jobs[1].what.partition('#')[2]}`." if len(jobs) == 2 else more
        text = f"`{name}` changes production: {jobs[0].value}.{more} If not, add to auditor.yaml: {jobs[0].line}"
        yield _row("ASSUMED", one_line(text))
    others = [assumption for assumption in report.assumed if not assumption.older and assumption not in jobs]
    if len(others) == 1:
        yield _row("ASSUMED", f"{one_line(others[0].what)}: {one_line(others[0].value)}")
    elif others:
        init = "" if view.configuration_path(report) else " To declare them, run auditor init."
        yield _row("ASSUMED", f"{len(others)} settings that auditor.yaml does not declare. To list them, add -v.{init}")
