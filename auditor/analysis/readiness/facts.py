"""Turn the table of services into facts for the controls that read it."""

from collections.abc import Collection, Iterable, Mapping
from typing import get_args

from msgspec import UNSET
from msgspec.structs import replace

from auditor.analysis.questions.doubts import hash_texts
from auditor.analysis.readiness.cells import Cells
from auditor.analysis.readiness.identities import identify_mark
from auditor.analysis.readiness.reasons import describe_entries
from auditor.model.control import PEOPLE_CONTROL, PREREQUISITE_FAMILIES
from auditor.model.evidence import Evidence
from auditor.model.facts.readiness import KIND, MISSING_MARK, KnownMark, ServiceMark
from auditor.model.gap import Gap, gap_at
from auditor.model.ids import join_id
from auditor.model.place import At
from auditor.model.question import UNLISTED_NAMESPACES, UNREAD_CODE, Answer, Question, Topic
from auditor.model.readiness import Readiness, ReadinessCell, ReadinessRow, Unlisted
from auditor.model.record import ORGANIZATION
from auditor.model.report import Report, Result
from auditor.words import sentence

_KNOWN: dict[str, KnownMark] = {each: each for each in get_args(KnownMark)}
_NO_SERVICE = "_unlisted"
"""Stands for the image in the ID of a possible service. No image has this name."""
_SELECT = "Select the controls of the prerequisite, and remove them from `controls.ignore`."
_LIST = "Remove this cause, so that the table of services lists the service."
_EXCLUDE = Answer(
    type="declaration",
    text="If the service does not need this prerequisite, remove it from the parameters of the control that requires it.",
)


class TableFacts:
    """A fact for each prerequisite of each service, and one without a mark for everything that may be a service.
    `unread_code`: the services whose code was not read. `main_images`: service -> the image that identifies it.
    `deploying`: the repositories that certainly deploy a service."""

    def __init__(
        self,
        report: Report,
        table: Readiness,
        evidence: Evidence,
        unread_code: Collection[str],
        main_images: Mapping[str, str],
        deploying: Collection[str] = (),
    ) -> None:
        self._report, self._evidence, self._unread_code = report, evidence, unread_code
        self._main_images = main_images
        self._limits = Cells(report).not_passed
        self._opened = {each.id: each for each in report.questions if each.state == "open"}
        self._asked: dict[int, list[Question]] = {}
        for question in self._opened.values():
            for index in question.results:
                self._asked.setdefault(index, []).append(question)
        self.facts: dict[str, ServiceMark] = {}
        self.gaps: list[Gap] = []
        """One gap for each fact without a mark."""
        self._first_facts: dict[tuple[str, str], str] = {}
        """Reason and next step -> the first fact with them, which gives their question its ID."""
        self.questions: dict[str, list[str]] = {}
        """ID of a fact without a mark -> the IDs of the open questions that cause this."""
        self._with_proof = {it.repository or it.name for it in table.shown if it.kind == "service" and not it.assumed}
        # If it is unknown which of its assumed rows a repository deploys, it is required as a whole.
        whole = {row.name: row for row in table.rows if row.name in deploying and row.name not in self._with_proof}
        self._with_proof.update(whole)
        for row in (*(replace(each, assumed=UNSET) for each in whole.values()), *table.shown):
            for family, cell in row.prerequisites.items():
                if row.kind == "service" or cell.mark == "unknown":
                    self._add_cell(row, family, cell)
        for unlisted in table.unlisted or ():
            is_namespace = bool(evidence.scope.running and unlisted.name in evidence.scope.running.unlisted)
            asked = [self._opened[UNLISTED_NAMESPACES]] if is_namespace and UNLISTED_NAMESPACES in self._opened else []
            self._add_unlisted(unlisted, _LIST, asked)
        self._add_unread({row.repository or row.name for row in table.shown if row.kind == "service"})

    def _add_cell(self, row: ReadinessRow, family: str, cell: ReadinessCell) -> None:
        home = ORGANIZATION if row.is_only_running else row.repository or row.name
        identity = identify_mark(home, self._name_image(row), family)
        if row.assumed and identity in self.facts:
            return
        limiting = [index for index in cell.results if self._limits.get(index, "pass") != "pass"]
        results = [self._report.results[index] for index in limiting]
        causes = {result.control for result in results if result.findings or result.confirmed_by}
        causes.update(part for part, state in cell.parts.items() if state == "unavailable")
        mark, reason, step = _KNOWN.get(cell.mark), cell.reason, cell.next_step or _advise(cell, results)
        names = [row.name, *(row.images or ())]
        if not (row.assumed and home in self._with_proof):
            names.append(row.repository or row.name)
        if row.assumed and cell.mark not in ("pass", "not_applicable"):  # a guess never fails the audit
            mark, reason, step = None, f"`{row.name}` is only assumed to run in production.", describe_entries(row)
            limiting = []
        elif cell.mark == "not_evaluated":
            reason = f"`{row.name}` was not evaluated. {reason}"
        places = (finding.at for result in results if mark for finding in result.findings)
        self.facts[identity] = ServiceMark(
            at=next(places, None) or self._locate(home),
            service=row.name,
            repository="" if row.is_only_running else home,
            names=_list_names(*names),
            prerequisite=family,
            mark=mark,
            reason=reason,
            causes=sorted(causes),
        )
        if mark is None:
            asked = [each for index in limiting if self._limits[index] == "unknown" for each in self._ask(index)]
            if family == "migrations" and row.name in self._unread_code and UNREAD_CODE in self._opened:
                asked.append(self._opened[UNREAD_CODE])
            self._add_gap(identity, step, asked)

    def _name_image(self, row: ReadinessRow) -> str:
        """Return the part of an ID that distinguishes a row from others, also if there are no others yet."""
        if row.kind != "service":
            return _NO_SERVICE
        if row.is_only_running:
            return row.name
        in_name = row.name.removeprefix(row.repository or row.name).removeprefix(":")
        return in_name or self._main_images.get(row.name, "").rpartition("/")[2]

    def _add_unlisted(self, unlisted: Unlisted, next_step: str, asked: Iterable[Question] = ()) -> None:
        home = unlisted.name if unlisted.name in self._evidence.containers else ""
        for family in PREREQUISITE_FAMILIES.values():
            image = _NO_SERVICE if home else f"{_NO_SERVICE}/{unlisted.name}"
            if (identity := identify_mark(home or ORGANIZATION, image, family)) not in self.facts:
                self.facts[identity] = ServiceMark(
                    at=unlisted.at or self._locate(home),
                    service=unlisted.name,
                    repository=home,
                    names=_list_names(unlisted.name),
                    prerequisite=family,
                    mark=None,
                    reason=f"`{unlisted.name}` may be a service, but the table does not list it. {unlisted.reason}",
                )
                self._add_gap(identity, next_step, asked)

    def _add_unread(self, homes: Collection[str]) -> None:
        """Add the repositories that may deploy with something unread, unless two people have confirmed otherwise."""
        results = self._report.results
        counts = {each.subject: index for index, each in enumerate(results) if each.control == PEOPLE_CONTROL}
        for gap in (each for each in self._evidence.gaps if each.kind == "service" and each.path not in homes):
            index = counts.get(gap.path)
            if index is None or not results[index].confirmed_by:
                unlisted = Unlisted(name=gap.path, reason=sentence(gap.reason))
                self._add_unlisted(unlisted, gap.hint or _LIST, self._ask(index))

    def _add_gap(self, identity: str, next_step: str, asked: Iterable[Question]) -> None:
        """Add the gap of a fact. Those with the same reason and next step share a question, which no one can confirm."""
        fact, questions = self.facts[identity], {each.id: each for each in asked}
        next_step = next_step or next((answer.text for each in questions.values() for answer in each.answers), "")
        answers = (Answer(type="source", text=next_step), _EXCLUDE) if next_step else (_EXCLUDE,)
        first = self._first_facts.setdefault((fact.reason, next_step), identity)
        topic = Topic(id=join_id(ORGANIZATION, f"{KIND}/{hash_texts([first])}"), can_confirm=False, answers=answers)
        gap = gap_at(
            fact.at,
            MISSING_MARK,
            identity,
            fact.reason,
            "readiness.missing-mark",
            hint=answers[0].text,
            origin="any",
            topic=topic,
        )
        self.gaps.append(gap)
        self.questions[identity] = list(questions)

    def _ask(self, index: int | None) -> list[Question]:
        return [] if index is None else self._asked.get(index, [])

    def _locate(self, home: str) -> At:
        evidence = self._evidence
        fact = evidence.service.get(home) or evidence.repository.get(home) or evidence.cluster.get(home)
        return fact.at if fact is not None else At(source="")


def _list_names(*names: str) -> list[str]:
    return sorted({each for name in names for each in (name, name.rpartition("/")[2])})


def _advise(cell: ReadinessCell, results: Iterable[Result]) -> str:
    """Return the next step for a missing mark whose cause is in the audit itself, "" for other causes."""
    broken = next((each.control for each in results if each.status == "error"), "")
    return (
        f"Correct the error in the policy of `{broken}`." if broken else _SELECT * ("excluded" in cell.parts.values())
    )
