"""The answer to the main question, with who can change a service."""

from collections.abc import Iterator, Sequence

from rich.cells import cell_len
from rich.text import Text

from auditor.model.report import Report
from auditor.reports.common import services, who
from auditor.reports.common.answer import Answer, answer
from auditor.reports.common.words import SIGNS, one_line
from auditor.reports.text import unread_settings
from auditor.reports.text.fitting import Need, Part, always
from auditor.reports.text.lines import COLORS, Line


def parts(report: Report, width: int) -> Iterator[Part]:
    """Yield the answer, and who can change the service if there is only one. A guessed job is never the headline."""
    if unread_settings.are_decisive(report):
        yield from unread_settings.parts(report)
        return
    found = answer(report, is_brief=True)
    if found.is_guess:
        yield always(
            unread_settings.UNCERTAIN_JOBS,
            *(line._replace(indent=line.indent + 2) for line in _headline(found, width - 2)),
        )
    else:
        yield always(*_headline(found, width))
    rows = services.rows(report)
    if len(rows) == 1 and (people := describe_who(report, rows[0])):
        yield [(Need.CONTEXT, [Line(Text(f"Who: {people}."), 2, 2)])]


def _headline(found: Answer, width: int) -> list[Line]:
    """Return the answer in one sentence. What follows it starts a new row, unless both fit in one."""
    color = COLORS.get(found.status or "", "yellow")
    sentence = Text(one_line(found.headline).removesuffix(".") + ".", "bold")
    sentence.highlight_words([one_line(found.emphasis)] if found.emphasis else [], color)
    sign = SIGNS[found.status or "not_applicable"]
    first, detail = Text.assemble((f"{sign} ", f"bold {color}"), sentence), one_line(found.detail)
    if found.exceptions:
        opening, separator, rest = first.plain.partition(f" {found.exceptions}")
        named = Line(Text(f"{separator}{rest}".lstrip(), "bold"), 2)
        return [Line(first[: len(opening)], 0, 2), named, *[Line(Text(detail), 2)] * bool(detail)]
    if detail and first.cell_len + 1 + cell_len(detail) > width:
        return [Line(first, 0, 2), Line(Text(detail), 2)]
    return [Line(first.append(f" {detail}".rstrip()), 0, 2)]


def name_services(rows: Sequence[services.Row]) -> list[str]:
    """Return the names of the services, without their owner if all have the same."""
    owners = {row.name.rpartition("/")[0] for row in rows}
    return [one_line(row.name.rpartition("/")[2] if len(owners) == 1 else row.name) for row in rows]


def describe_who(report: Report, row: services.Row) -> str:
    """Return who can change a service and how, "" if no path with too few people is proven."""
    path = services.proof(report, row.result)
    return "" if path is None else who.describe(path) or row.number
