"""A summary of the register for the terminal."""

import shlex
from collections.abc import Iterator, Sequence

from rich.text import Text

from auditor.analysis.questions.commands import TERMS
from auditor.model.register import Register
from auditor.reports.common.register import marks, programs, summary, wording
from auditor.reports.common.words import ORIGIN_SIGNS, encode_text, one_line
from auditor.reports.text.lines import EMPTY, Line, lay_out, unbroken
from auditor.words import more_lines, plural, shorten_list

WIDTH = 100
MAX_ENTRIES = 12
"""Maximum number of entries in a section. The other formats contain all."""
_LABEL_WIDTH = 17


def render(register: Register) -> bytes:
    """Return the summary in UTF-8."""
    return encode_text("".join(f"{line.plain}\n" for line in lay_out(_lines(register), WIDTH)))


def _lines(register: Register) -> Iterator[Line]:
    yield Line(Text(wording.TITLE))
    yield EMPTY
    unknowns = summary.unknowns(register)
    main_gap = _find_main_gap(register, unknowns)
    for label, statement in summary.facts(register):
        yield _state(label, statement)
        if label == "Results" and main_gap is not None:
            yield _state("Missing evidence", next(_describe_unknowns([main_gap])).removeprefix("? "))
    yield from _section(
        "Deviations",
        [
            f"{wording.STATUS_SIGNS[result.status]} {row.id} ({row.merged_at[:10]}) {test.failure}: "
            f"{wording.explain_result(result)}"
            for row, test, result in sorted(summary.deviations(register), key=lambda entry: entry.result.status)
        ],
    )
    yield from _section(
        "Contradictions",
        [f"{wording.STATUS_SIGNS['fail']} {entry.row} {entry.message}" for entry in register.contradictions],
    )
    yield from _section(
        marks.TITLE, [f"{mark.row} ({marks.label(mark)}): {marks.describe(mark)}" for mark in register.marked or ()]
    )
    approved_first = sorted(filter(programs.list_programs, register.rows), key=lambda row: not row.program_approvers)
    yield from _section(
        programs.TITLE, [f"{row.id} ({row.merged_at[:10]}): {programs.describe(row)}" for row in approved_first]
    )
    yield from _section("Sources that do not match or could not be compared", list(_mismatches(register)))
    yield from _section("Unknown", list(_describe_unknowns([each for each in unknowns if each is not main_gap])))
    if register.sample is not None:
        sampled = shorten_list([row.id for row in register.rows if row.sampled], 40)
        yield from _section("Sample", [summary.describe_sample(register), sampled])
    yield EMPTY
    for how, meaning in wording.ORIGIN_MEANINGS.items():
        yield Line(Text(f"{ORIGIN_SIGNS[how]} {how}: {meaning}"), hang=2)
    if name := next((row.id for row, _, result in summary.deviations(register) if result.status == "fail"), ""):
        yield Line(Text("To accept the deviations of a change, run:"))
        yield unbroken(f"auditor waive {shlex.quote(one_line(name))} {TERMS}", 2)
    yield Line(Text("To list every change, add `--format html=register.html` or `--format xlsx=register.xlsx`."))


def _state(label: str, statement: str) -> Line:
    return Line(Text(label.ljust(_LABEL_WIDTH) + one_line(statement)), hang=_LABEL_WIDTH)


def _find_main_gap(register: Register, unknowns: list[summary.Unknown]) -> summary.Unknown | None:
    """Return the reason that all unknown changes share, if they are the majority."""
    rows = {row.id for row in register.rows if row.status == "unknown"}
    if len(rows) * 2 <= len(register.rows):
        return None
    return next((each for each in unknowns if rows <= {row.id for row in each.rows}), None)


def _describe_unknowns(unknowns: list[summary.Unknown]) -> Iterator[str]:
    """Yield each reason once, with all topics that it makes unknown for the same changes."""
    topics: dict[tuple[str, tuple[str, ...]], list[str]] = {}
    for unknown in unknowns:
        topics.setdefault((unknown.reason, tuple(row.id for row in unknown.rows)), []).append(unknown.topic)
    for (reason, rows), (first, *others) in topics.items():
        names = ", ".join([first, *(topic.removeprefix("Unknown ") for topic in others)])
        yield f"? {names}, {plural(len(rows), 'change')}: {reason}"


def _mismatches(register: Register) -> Iterator[str]:
    for branch in register.completeness:
        if not summary.sources_agree(branch) and (branch.changes or branch.mismatches or branch.unread):
            yield summary.describe_counts(branch)
            for mismatch in branch.mismatches:
                yield f"{wording.STATUS_SIGNS['fail']} {mismatch.when[:10]} {mismatch.message}"
            yield from (f"? {reason}" for reason in branch.unread)


def _section(title: str, entries: Sequence[str]) -> Iterator[Line]:
    if not entries:
        return
    yield EMPTY
    yield Line(Text(title))
    for entry in entries[:MAX_ENTRIES]:
        yield Line(Text(one_line(entry)), indent=2, hang=2)
    yield from (Line(Text(line), indent=2) for line in more_lines(len(entries) - MAX_ENTRIES))
