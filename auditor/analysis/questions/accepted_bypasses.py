"""Decide whether a service needs enough people except for an accepted bypass. All formats show this decision.

A run that reads the bypass lists proves it with a second count (`service.declared_bypass`). A run that cannot read them
takes the actors from confirmations.
"""

from collections.abc import Iterable, Iterator, Mapping
from fnmatch import fnmatchcase

from msgspec import UNSET, UnsetType
from msgspec.structs import replace

from auditor.model.control import PEOPLE_CONTROL
from auditor.model.evidence import Evidence
from auditor.model.facts.hosting import ConfirmedWay, Reviews
from auditor.model.facts.services import AcceptedBypass
from auditor.model.ids import join_id, repository_of_branch, rsplit_id
from auditor.model.question import Question
from auditor.model.record import group_by
from auditor.model.report import Report, Result
from auditor.words import capitalize, join_words, plural

_TYPES_WITH_NAMES = frozenset({"role", "team", "user", "app"})
_WAYS: dict[ConfirmedWay, str] = {"always": "always", "pull requests": "in pull requests", "unseen": "without a record"}


def is_declared(patterns: Iterable[str], actor: str) -> bool:
    """Return whether `scope.bypass_actors` contains an actor, with or without its type."""
    actor_type, _, name = actor.partition(" ")
    names = (actor, name) if actor_type in _TYPES_WITH_NAMES else (actor,)
    return any(fnmatchcase(each, pattern) for pattern in patterns for each in names)


def find_waived(report: Report) -> set[str]:
    """Return the services in which a waiver covers the number, and every proven path with too few people is a declared
    bypass."""
    names = {name for name, service in report.services.items() if service.declared_bypass}
    results = (each for each in report.results if each.subject in names) if names else ()
    return {each.subject for each in results if (each.control, each.status) == (PEOPLE_CONTROL, "waived")}


def mark_results(report: Report, evidence: Evidence) -> Report:
    """Return the report with `accepted_bypass` or `confirmed_bypass` in the numbers of people, and with the confirmed
    actors in its questions. The confirmations must already be applied."""
    waived = find_waived(report)
    if not waived and not report.confirmations:
        return report

    stopped = _find_stopped_lists(report, evidence)

    def mark(result: Result) -> Result:
        if result.control != PEOPLE_CONTROL:
            return result
        questions = [each for each in _list_questions(report, result) if each.id not in stopped]
        if bypass := _find_bypass(report, result, questions, result.subject in waived):
            about = f"A change needs {describe_number(bypass)}. {result.about}".strip()
            return replace(result, accepted_bypass=bypass, about=about)
        if result.status == "unknown" and (actors := _list_confirmed_actors(report, questions)):
            about = f"{_describe_unknown('a change', actors)} {result.about}".strip()
            return replace(result, confirmed_bypass=tuple(sorted(actors)), about=about)
        return result

    def name_actors(question: Question) -> Question:
        if question.confirmation is UNSET or not (actors := report.confirmations[question.confirmation].bypass_actors):
            return question
        return replace(question, text=f"{capitalize(describe_list(actors))}. {question.text}")

    return replace(report, results=[*map(mark, report.results)], questions=[*map(name_actors, report.questions)])


def _find_bypass(report: Report, result: Result, own: list[Question], is_waived: bool) -> AcceptedBypass | UnsetType:
    if not (is_waived or result.confirmed_by) or (service := report.services.get(result.subject)) is None:
        return UNSET
    values = report.controls[PEOPLE_CONTROL].values
    required, count = int(values.get("minimum", 2)), service.declared_bypass or service
    states = {each.state for each in own}
    is_settled = "open" not in states and "confirmed" in states
    if not is_settled and (count.least < required or ("open" in states and values.get("confirm_assumptions"))):
        return UNSET
    actors = _list_confirmed_actors(report, own)
    actors.update(service.declared_bypass.actors if service.declared_bypass else ())
    actors = actors or _list_waived_actors(report, result.subject, own)
    people = count.least if count.least >= required else max(count.most, required)
    return AcceptedBypass(actors=tuple(sorted(actors)), people=people) if actors else UNSET


def _find_stopped_lists(report: Report, evidence: Evidence) -> set[str]:
    """Return the IDs of the confirmed bypass lists without effect: on each of their branches, another ruleset requires
    the same reviews, and two people have confirmed that no one can bypass it."""
    confirmed = [each for each in report.questions if each.state == "confirmed"]
    empty = {each.id for each in confirmed if not _list_confirmed_actors(report, [each])}
    rules_by_branch = group_by(evidence.branch_rule.items(), lambda pair: pair[1].branch)
    stopped, effective = set[str](), set[str]()
    for rules in rules_by_branch.values():
        reviews = {_identify_list(identity): rule.reviews for identity, rule in rules}
        needed = [review for same in reviews.values() for review in same]
        enforced = (review for question in empty.intersection(reviews) for review in reviews[question])
        is_stopped = any(all(_includes(review, other) for other in needed) for review in enforced)
        (stopped if is_stopped else effective).update(reviews)
    return stopped.intersection(each.id for each in confirmed) - effective - empty


def _identify_list(rule: str) -> str:
    """Return the ID of the question about the bypass list of a rule, such as `my-org/pay@main#ruleset 42`."""
    branch, name = rsplit_id(rule)
    return join_id(repository_of_branch(branch), f"{name.replace(' ', '/')}/bypass")


def _includes(review: Reviews, other: Reviews) -> bool:
    """Return whether a rule requires everything of another one that adds a person."""
    switches = ("last_push", "dismisses_stale", "code_owners")
    has_switches = all(getattr(review, name) >= getattr(other, name) for name in switches)
    return has_switches and review.approvals >= max(other.approvals, 1)


def _list_questions(report: Report, result: Result) -> list[Question]:
    confirmed = result.confirmed_by or ()
    return [each for each in report.questions if result.subject in each.services or each.id in confirmed]


def _list_confirmed_actors(report: Report, questions: Iterable[Question]) -> set[str]:
    numbers = (each.confirmation for each in questions if each.state == "confirmed")
    lines = (report.confirmations[number] for number in numbers if number is not UNSET)
    return {actor for line in lines for actor in line.bypass_actors or ()}


def _list_waived_actors(report: Report, service: str, questions: Iterable[Question]) -> set[str]:
    """Return the actors whose bypass a waiver accepts, if a confirmation without actors stands for a bypass list."""
    from auditor.analysis.path_items import list_bypass_actors

    if not any(each.state == "confirmed" and each.id.endswith("/bypass") for each in questions):
        return set()
    waivers = (each for each in report.waivers if each.control == PEOPLE_CONTROL and service in each.matched)
    return list_bypass_actors(item for each in waivers if each.is_valid for item in each.items or ())


def describe_exception(actors: Iterable[str]) -> str:
    """Return `except for the accepted bypass of organization owners`."""
    return f"except for the accepted bypass of {join_words(sorted(set(actors)))}"


def add_exception(text: str, actors: Iterable[str] | UnsetType) -> str:
    """Return a number that is not settled with the actors in `confirmed_bypass`, if there are any."""
    return f"{text}, {describe_exception(actors)}" if actors else text


def _describe_unknown(change: str, actors: Iterable[str]) -> str:
    return f"It is unknown how many people {change} needs, {describe_exception(actors)}."


def describe_number(bypass: AcceptedBypass) -> str:
    """Return `2 people, except for the accepted bypass of organization owners`."""
    return f"{plural(bypass.people, 'person', 'people')}, {describe_exception(bypass.actors)}"


def find_accepted(report: Report) -> dict[str, AcceptedBypass]:
    """Return the accepted bypass of each service that has one."""
    return {each.subject: each.accepted_bypass for each in report.results if each.accepted_bypass}


def find_unsettled(report: Report) -> dict[str, tuple[str, ...]]:
    """Return the actors of each service whose bypass is confirmed, but whose number is unknown."""
    return {each.subject: each.confirmed_bypass for each in report.results if each.confirmed_bypass}


def describe_services(report: Report, names: Iterable[str]) -> Iterator[str]:
    """Yield a sentence for each of these services that has an accepted bypass."""
    accepted, unsettled = find_accepted(report), find_unsettled(report)
    for name in names:
        if name in accepted:
            yield f"A change to {name} needs {describe_number(accepted[name])}."
        elif name in unsettled:
            yield _describe_unknown(f"a change to {name}", unsettled[name])


def is_upper_bound(actors: Mapping[str, ConfirmedWay] | UnsetType) -> bool:
    """Return whether the `bypass_actors` of a confirmation only exclude other actors, because the list was hidden."""
    return actors is not UNSET and set(actors.values()) == {"possibly"}


def describe_list(actors: Mapping[str, ConfirmedWay]) -> str:
    """Return what a confirmation with these `bypass_actors` states, as a clause."""
    if is_upper_bound(actors):
        return f'no actor other than {join_words(sorted(actors))} can bypass, and none has the mode "Exempt"'
    listed = join_words([f"{actor} ({_WAYS.get(way, way)})" for actor, way in sorted(actors.items())])
    return f"exactly these actors can bypass: {listed}"
