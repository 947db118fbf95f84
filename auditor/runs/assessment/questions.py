"""List the confirmations of the period, and the questions of the last run. Neither is a tested result."""

from collections.abc import Iterator, Sequence

from msgspec.structs import replace

from auditor.model.assessment import Assessment, ConfirmedPeriod, Unsettled
from auditor.model.question import Question
from auditor.model.report import ConfirmationLine, Report
from auditor.reports.common.shared import evidence_location
from auditor.reports.common.words import one_line
from auditor.runs.assessment.columns import CONFIRMATIONS, QUESTIONS
from auditor.runs.history.reading import RunEntry, load_member
from auditor.runs.history.timeline import run_reference
from auditor.runs.store import Store

Row = Sequence[str | int]


def find_confirmations(store: Store, runs: Sequence[RunEntry]) -> list[ConfirmedPeriod]:
    """Return each confirmation with the consecutive runs in which it confirmed its question. Raises StoreError."""
    periods: list[ConfirmedPeriod] = []
    current: dict[tuple[str, ...], int] = {}
    for entry, lines in load_member(store, runs, "confirmations", list[ConfirmationLine]):
        run, earlier, current = run_reference(entry), current, {}
        texts: dict[int, str] = {}
        for number, line in enumerate(lines or ()):
            if not line.is_valid:
                continue
            key = (line.question, line.fingerprint, line.reason, line.requested_by, line.approved_by, line.expires)
            current[key] = position = earlier.get(key, len(periods))
            if key in earlier:
                periods[position] = replace(periods[position], last=run)
                continue
            texts = texts or _load_texts(store, entry)
            periods.append(ConfirmedPeriod(confirmation=line, text=texts.get(number, ""), first=run, last=run))
    return periods


def _load_texts(store: Store, entry: RunEntry) -> dict[int, str]:
    """Return the texts of the questions that rest on each confirmation of a run, by its index."""
    [(_, questions)] = load_member(store, [entry], "questions", list[Question])
    texts: dict[int, str] = {}
    for question in questions or ():
        texts |= {number: f"{texts.get(number, '')} {question.text}".lstrip() for number in question.confirmations}
    return texts


def list_unsettled(report: Report) -> list[Unsettled]:
    """Return the open questions and the assumptions of a report."""
    return [
        Unsettled(
            id=each.id,
            is_open=each.state == "open",
            text=each.text,
            place=evidence_location(report, each.at) if each.at is not None else "",
            services=each.services,
            controls=sorted({report.results[index].control for index in each.results}),
        )
        for each in report.questions
        if each.state != "confirmed"
    ]


def list_tables(assessment: Assessment) -> dict[str, list[Row]]:
    """Return the rows of the tables that have any, by the names of their sheets."""
    tables = {CONFIRMATIONS: list(_confirmation_rows(assessment)), QUESTIONS: list(_question_rows(assessment))}
    return {name: rows for name, rows in tables.items() if rows}


def _confirmation_rows(assessment: Assessment) -> Iterator[Row]:
    for period in assessment.confirmations:
        line = period.confirmation
        texts = (line.question, period.text, line.reason, line.requested_by, line.approved_by, line.expires)
        yield (*map(one_line, texts), period.first.run, period.first.as_of, period.last.run, period.last.as_of)


def _question_rows(assessment: Assessment) -> Iterator[Row]:
    for each in assessment.questions:
        lists = ("\n".join(map(one_line, names)) for names in (each.services, each.controls))
        yield one_line(each.id), "open" if each.is_open else "assumed", one_line(each.text), each.place, *lists
