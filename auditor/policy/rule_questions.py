"""Decide which branch and tag rules an administrator's run can vouch for, for runs whose token cannot read them."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from auditor.analysis.questions.doubts import Doubt, combine
from auditor.model.control import PEOPLE_CONTROL, SEVERITIES
from auditor.model.evidence import Evidence
from auditor.model.facts.hosting import Branch
from auditor.model.facts.refs import RefRules
from auditor.model.question import Question, Topic
from auditor.model.report import Report

_BYPASS_CONTROLS = ("branches.no_bypass", "branches.tags_restricted")


class RuleQuestions:
    """The questions about the rules in the evidence, whether or not the report has them."""

    def __init__(self, evidence: Evidence, report: Report) -> None:
        facts: list[Branch | RefRules] = [*evidence.branch.values(), *evidence.ref_rules.values()]
        self._questions = {each.id: each for fact in facts for each in fact.questions or ()}
        # a classic rule can prevent a bypass of a ruleset, but its changes do not end that confirmation
        self._beside_classic = {
            each.id
            for fact in facts
            for each in fact.questions or ()
            if any("#branch/" in other.id for other in fact.questions or ()) and "#ruleset/" in each.id
        }
        evaluated = {each.control for each in report.results} if self._questions else set()
        may_have_services = bool(evidence.service) or any(gap.kind == "service" for gap in evidence.gaps)
        is_counted = PEOPLE_CONTROL in evaluated or not may_have_services
        self._is_complete = not report.only and is_counted and _BYPASS_CONTROLS[0] in evaluated
        self._services = report.services.keys()
        failed = [each for each in report.results if each.status in {"fail", "waived"}] if self._questions else []
        self._with_path = {each.subject for each in failed if each.control == PEOPLE_CONTROL}
        self._with_bypass = {each.container for each in failed if each.control in _BYPASS_CONTROLS}
        serious = SEVERITIES[SEVERITIES.index("high") :]
        self._failing = {each.subject for each in failed if report.controls[each.control].severity in serious}

    def __contains__(self, identity: str) -> bool:
        return identity in self._questions

    def is_contradicted(self, identity: str) -> bool:
        """Return whether the rule was read, and can be the cause of a path that needs too few people."""
        question = self._questions[identity]
        return bool(question.known) and not question.is_safe and identity.partition("#")[0] in self._with_path

    def list_safe(self, asked: Sequence[Question]) -> Iterator[Question]:
        """Yield the questions whose confirmation hides no path, bypass or serious finding of this run, each with its
        answer as text. `asked`: the questions of the report."""
        unsettled = self._with_path.union(*(each.services for each in asked if each.state == "open"))
        for identity, question in sorted(self._questions.items()):
            if question.answer and (question.is_safe or self._has_no_findings(identity, unsettled)):
                yield combine([Doubt(Topic(id=identity, known=question.known, is_hidden=True), question.answer)])

    def _has_no_findings(self, identity: str, unsettled: set[str]) -> bool:
        if identity in self._beside_classic:
            return False
        repository, _, name = identity.partition("#")
        branch = f"{repository}@{name.removeprefix('branch/').removesuffix('/protection')}"
        # a repository that is no service can be the input of any service
        has_path = repository in unsettled if repository in self._services else bool(unsettled)
        return self._is_complete and not (has_path or repository in self._with_bypass or branch in self._failing)
