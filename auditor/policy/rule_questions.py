"""Decide which branch and tag rules an administrator's run can vouch for, for runs whose token cannot read them."""

from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from glob import has_magic

from msgspec import UNSET

from auditor.analysis.questions.accepted_bypasses import describe_list, find_waived, is_declared, is_upper_bound
from auditor.analysis.questions.doubts import Doubt, combine
from auditor.model.configuration import ConfirmationSpec
from auditor.model.control import PEOPLE_CONTROL, SEVERITIES
from auditor.model.evidence import Evidence
from auditor.model.facts.hosting import Branch, ConfirmedWay, RuleQuestion
from auditor.model.facts.refs import RefRules
from auditor.model.ids import branch_id, repository_of, repository_of_branch, split_id
from auditor.model.question import Question, Topic
from auditor.model.record import group_by
from auditor.model.report import Report
from auditor.policy.waivers import SOUND
from auditor.words import capitalize

_BYPASS_CONTROLS = ("branches.no_bypass", "branches.tags_restricted")


class RuleQuestions:
    """The questions about the rules in the evidence, whether or not the report has them."""

    def __init__(self, evidence: Evidence, report: Report) -> None:
        facts: list[Branch | RefRules] = [*evidence.ref_rules.values(), *evidence.branch.values()]
        self._questions = {each.id: each for fact in facts for each in fact.questions or ()}
        self._declared, self._waived = evidence.scope.bypass_actors, find_waived(report)
        self._of_production = {each.id for fact in evidence.branch.values() for each in fact.questions or ()}
        self._possible = {
            f"{name.replace('@', '#branch/', 1)}/bypass": [each.actor for each in fact.possible_bypasses]
            for name, fact in evidence.branch.items()
            if fact.possible_bypasses
        }
        self._waivers = [each for each in report.waivers if each.control == PEOPLE_CONTROL and each.state in SOUND]
        rules = group_by(evidence.branch_rule.values(), lambda rule: rule.branch)
        self._only_reviews = {
            (repository_of_branch(name), each.id)
            for name, fact in evidence.branch.items()
            if [bool(rule.reviews) for rule in rules.get(name, ())] == [True]
            for each in fact.questions or ()
        }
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
        self._with_path = {each.subject for each in failed if each.control == PEOPLE_CONTROL} - self._waived
        self._with_bypass = {each.container for each in failed if each.control in _BYPASS_CONTROLS}
        serious = SEVERITIES[SEVERITIES.index("high") :]
        self._failing = {each.subject for each in failed if report.controls[each.control].severity in serious}

    def __contains__(self, identity: str) -> bool:
        return identity in self._questions

    def is_contradicted(self, identity: str, entry: ConfirmationSpec) -> bool:
        """Return whether the rule was read, and has actors that the confirmation does not name, or can be the cause of a
        path that needs too few people."""
        question = self._questions[identity]
        if not question.known or question.is_safe:
            return False
        if entry.bypass_actors and is_upper_bound(entry.bypass_actors):
            return bool(question.answer) and not _is_within(question, entry.bypass_actors)
        if entry.bypass_actors or self._is_accepted(identity):
            return bool(question.answer) and (entry.bypass_actors or {}) != question.declared_actors
        return repository_of(identity) in self._with_path

    def needs_administrator(self, identity: str) -> bool:
        """Return whether a hidden rule can have declared actors, and this run cannot offer a statement that names them."""
        if not self._declared or identity not in self._of_production:
            return False
        question = self._questions[identity]
        excludes_no_one = "*" in self._declared
        return question.hidden_actors is UNSET or excludes_no_one or _has_more_actors(question, self._declared)

    def accepts_actors(self, entry: ConfirmationSpec, question: Question) -> bool:
        """Return whether the actors of a confirmation are declared. Those of a hidden rule are a proven path for other
        tokens, so its services also need a waiver that accepts them. An upper bound proves no path, so a run has no
        finding to waive, and the two people accept the actors with the confirmation."""
        if not entry.bypass_actors:
            return True
        if not all(is_declared(self._declared, actor) for actor in entry.bypass_actors):
            return False
        if question.id not in self._questions:
            return True
        if is_upper_bound(entry.bypass_actors):
            return not _has_more_actors(self._questions[question.id], entry.bypass_actors)
        return all(self._is_waived(name, question.id, entry.bypass_actors) for name in question.services)

    def _is_waived(self, service: str, identity: str, actors: Mapping[str, ConfirmedWay]) -> bool:
        """Return whether a waiver of a service accepts these actors. They are compared only for the single rule of one
        of its own branches: items omit an actor that another rule stops, or that bypasses no review."""
        from auditor.analysis.path_items import accepts_bypass

        is_named = (service, identity) in self._only_reviews
        # `possibly` states no mode, so a waiver that accepts only bypasses in pull requests is not enough.
        ways = {actor: "always" if way == "possibly" else way for actor, way in actors.items()}
        return any(
            not is_named or all(accepts_bypass(each.items or (), actor, way) for actor, way in ways.items())
            for each in self._waivers
            if service in each.matched
        )

    def list_actors(self, identity: str) -> dict[str, ConfirmedWay]:
        """Return the actors that the confirmation of a question must name."""
        if identity in self._of_production and self._questions[identity].hidden_actors:
            return dict.fromkeys(sorted(self._declared), "possibly")
        if self._is_accepted(identity):
            return {**(self._questions[identity].declared_actors or {})}
        return {actor: "always" for actor in self._possible.get(identity, ()) if is_declared(self._declared, actor)}

    def _is_accepted(self, identity: str) -> bool:
        """Return whether a rule belongs to a production branch with a waived bypass."""
        repository = repository_of(identity)
        is_waived = repository in self._waived if repository in self._services else bool(self._waived)
        return is_waived and identity in self._of_production

    def list_safe(self, asked: Sequence[Question]) -> Iterator[Question]:
        """Yield the questions whose confirmation hides no path, bypass or serious finding of this run, each with its
        answer as text. `asked`: the questions of the report."""
        unsettled = self._with_path.union(*(each.services for each in asked if each.state == "open"))
        for identity, question in sorted(self._questions.items()):
            if not question.answer:  # this token has not read the rule
                continue
            text, actors = question.answer, self.list_actors(identity)
            if actors:  # a ruleset hides nothing else, but a classic rule also hides its reviews
                text = capitalize(f"{describe_list(actors)}.")
                is_safe = "#ruleset/" in identity or self._has_no_findings(identity, unsettled)
            elif self._is_accepted(identity) and question.declared_actors is UNSET:
                is_safe = question.is_safe
            else:
                is_safe = question.is_safe or self._has_no_findings(identity, unsettled)
            if is_safe:
                yield combine([Doubt(Topic(id=identity, known=question.known, is_hidden=True), text)])

    def list_beside_classic(self) -> list[str]:
        """Return the IDs of the bypass lists that cause no finding, but cannot be confirmed because of a classic rule."""
        return [
            identity
            for identity in sorted(self._beside_classic)
            if self._questions[identity].answer and not self._questions[identity].is_safe
            if not self.list_actors(identity) and repository_of(identity) not in self._with_path | self._with_bypass
        ]

    def _has_no_findings(self, identity: str, unsettled: set[str]) -> bool:
        if identity in self._beside_classic:
            return False
        repository, name = split_id(identity)
        branch = branch_id(repository, name.removeprefix("branch/").removesuffix("/protection"))
        # a repository that is no service can be the input of any service
        has_path = repository in unsettled if repository in self._services else bool(unsettled)
        return self._is_complete and not (has_path or repository in self._with_bypass or branch in self._failing)


def _has_more_actors(question: RuleQuestion, names: Collection[str]) -> bool:
    """Return whether the length of a hidden list proves that it has further actors. A pattern can match several."""
    return (question.hidden_actors or 0) > len(names) and not any(map(has_magic, names))


def _is_within(question: RuleQuestion, patterns: Iterable[str]) -> bool:
    """Return whether a list that was read has only actors that match these patterns, and whose bypasses are recorded."""
    actors = question.declared_actors
    if actors is UNSET:
        return False
    return "unseen" not in actors.values() and all(is_declared(patterns, actor) for actor in actors)
