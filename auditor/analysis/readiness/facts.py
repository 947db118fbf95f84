"""Turn the table of services into facts for the controls that read it, and give their unknown results a question."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping
from typing import NamedTuple, get_args

from msgspec.structs import replace

from auditor.analysis.questions.doubts import hash_texts
from auditor.analysis.readiness.cells import Cells
from auditor.model.control import PREREQUISITE_FAMILIES
from auditor.model.evidence import Evidence
from auditor.model.facts.readiness import KIND, MISSING_MARK, KnownMark, ServiceMark
from auditor.model.gap import Gap, gap_at
from auditor.model.place import At
from auditor.model.question import UNREAD_CODE, Answer, Topic
from auditor.model.readiness import Readiness, ReadinessCell, ReadinessRow, Unlisted
from auditor.model.record import ORGANIZATION
from auditor.model.report import Report

_KNOWN: dict[str, KnownMark] = {each: each for each in get_args(KnownMark)}
_QUESTIONS = f"{ORGANIZATION}#{KIND}/"
_SELECT = "Select the controls of the prerequisite, and remove them from `controls.ignore`."
_LIST = "Remove this cause, so that the table of services lists the service."
_EXCLUDE = Answer(
    type="declaration",
    text="If the service does not need this prerequisite, remove it from the parameters of the control that requires it.",
)


class TableFacts(NamedTuple):
    """The cells of the table by their IDs, and a gap for each one without a mark."""

    facts: dict[str, ServiceMark]
    gaps: list[Gap]


def list_facts(report: Report, table: Readiness, evidence: Evidence) -> TableFacts:
    """Return a fact for each prerequisite of each service, and of everything that may be a service."""
    found = TableFacts({}, [])
    limiting = {index for index, mark in Cells(report).not_passed.items() if mark != "pass"}
    for identity, row, family, cell in _list_cells(table):
        home = row.repository or row.name
        results = [report.results[index] for index in cell.results if index in limiting]
        places = (finding.at for result in results for finding in result.findings)
        causes = {result.control for result in results if result.findings or result.confirmed_by}
        causes.update(part for part, state in cell.parts.items() if state == "unavailable")
        fact = found.facts[identity] = ServiceMark(
            at=next(places, None) or _locate(home, evidence),
            service=row.name,
            repository=home,
            names=_list_names(row.name, home, *(row.images or ())),
            prerequisite=family,
            mark=_KNOWN.get(cell.mark),
            reason=cell.reason,
            causes=sorted(causes),
        )
        if fact.mark is None:
            reason = f"`{row.name}` was not evaluated. {cell.reason}" if cell.mark == "not_evaluated" else cell.reason
            step = cell.next_step or _SELECT * ("excluded" in cell.parts.values())
            found.gaps.append(_build_gap(identity, _locate(home, evidence), reason, step))
    for unlisted in table.unlisted or ():
        for identity, fact in _list_unlisted(unlisted, evidence):
            if found.facts.setdefault(identity, fact) is fact:
                found.gaps.append(_build_gap(identity, fact.at, fact.reason, _LIST))
    return found


def _list_cells(table: Readiness) -> Iterator[tuple[str, ReadinessRow, str, ReadinessCell]]:
    for row in (each for each in table.shown if each.kind == "service"):
        home = row.repository or row.name
        image = row.name.removeprefix(home).removeprefix(":")
        for family, cell in row.prerequisites.items():
            yield "/".join(filter(None, [f"{home}#{KIND}", image, family])), row, family, cell


def _list_unlisted(unlisted: Unlisted, evidence: Evidence) -> Iterator[tuple[str, ServiceMark]]:
    home = unlisted.name if unlisted.name in evidence.containers else ""
    start = f"{home}#{KIND}" if home else f"{ORGANIZATION}#{KIND}/{unlisted.name}"
    for family in PREREQUISITE_FAMILIES.values():
        fact = ServiceMark(
            at=unlisted.at or _locate(home, evidence),
            service=unlisted.name,
            repository=home,
            names=_list_names(unlisted.name),
            prerequisite=family,
            mark=None,
            reason=f"`{unlisted.name}` seems to deploy, but is not listed as a service. {unlisted.reason}",
        )
        yield f"{start}/{family}", fact


def _list_names(*names: str) -> list[str]:
    return sorted({each for name in names for each in (name, name.rpartition("/")[2])})


def _locate(home: str, evidence: Evidence) -> At:
    fact = evidence.service.get(home) or evidence.repository.get(home) or evidence.cluster.get(home)
    return fact.at if fact is not None else At(source="")


def _build_gap(identity: str, at: At, reason: str, next_step: str) -> Gap:
    """Return the gap of a cell. Cells with the same reason and next step share a question, which only evidence settles."""
    answers = (Answer(type="source", text=next_step), _EXCLUDE) if next_step else (_EXCLUDE,)
    question = _QUESTIONS + hash_texts([reason, next_step])
    topic = Topic(id=question, known=reason, can_confirm=False, answers=answers)
    return gap_at(at, MISSING_MARK, identity, reason, hint=answers[0].text, origin="any", topic=topic)


def join_questions(report: Report, table: Readiness, unread_code: Collection[str]) -> Report:
    """Return the report in which a result for a `?` belongs to the open questions that cause this mark. It keeps its
    own question only if there are none. `unread_code`: the services whose code was not read."""
    own = {each.id: each for each in report.questions if each.id.startswith(_QUESTIONS)}
    if not own:
        return report
    causes = _find_questions(report, table, unread_code)
    results = {each.id: set(each.results) for each in report.questions}
    for identity, question in own.items():
        for index in question.results:
            gaps = (report.gaps[each.gap] for each in report.results[index].reasons if each.gap is not None)
            found = [causes.get(gap.path, ()) for gap in gaps if gap.topic and gap.topic.id == identity]
            if all(found):
                results[identity].remove(index)
                for other in (name for names in found for name in names):
                    results[other].add(index)
    kept = (each for each in report.questions if results[each.id] or each.id not in own)
    return replace(report, questions=[replace(each, results=sorted(results[each.id])) for each in kept])


def _find_questions(report: Report, table: Readiness, unread_code: Collection[str]) -> Mapping[str, Collection[str]]:
    """Return the IDs of the open questions behind each `?`."""
    opened = [each for each in report.questions if each.state == "open"]
    of_result: dict[int, list[str]] = {}
    for question in opened:
        for index in question.results:
            of_result.setdefault(index, []).append(question.id)
    limits, asks_for_code = Cells(report).not_passed, any(each.id == UNREAD_CODE for each in opened)
    found = {}
    for identity, row, family, cell in _list_cells(table):
        names = {name for index in cell.results if limits.get(index) == "unknown" for name in of_result.get(index, ())}
        is_unread = asks_for_code and family == "migrations" and row.name in unread_code
        found[identity] = names | {UNREAD_CODE} if is_unread else names
    return found
