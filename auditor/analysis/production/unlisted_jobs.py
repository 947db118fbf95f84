"""Replace the guesses and questions about the jobs that an entry of `services` does not list."""

from collections.abc import Sequence

from msgspec import UNSET
from msgspec.structs import replace

from auditor.analysis.production.changes import Change, has_declared_targets, is_deployment
from auditor.analysis.production.comparison import Repository
from auditor.analysis.production.questions import record_possible_change
from auditor.analysis.production.rules import RULES, UNLISTED, Match, Rule
from auditor.analysis.production.same_commands import is_for_other_stage
from auditor.analysis.production.signs import JobSigns, Word
from auditor.analysis.scope.declared import on_production
from auditor.model.configuration import Scope
from auditor.model.facts.actions import PULLED_IMAGE, SAME_COMMAND, UNLISTED_JOB, ProductionReason, Touch
from auditor.model.place import At
from auditor.model.record import group_by

_OF_UNREAD_DEPLOYMENTS = ("digest_checks", "releases", "smokes")


def settle_changes(matches: list[Match], repository: Repository) -> tuple[list[Match], list[Match]]:
    """Return the rows that remain, and the rows that replace the others."""
    kept, settled = list[Match](), list[Match]()
    for match in matches:
        change, result = match.change, match.rule.result
        is_listed = change.job.declaration(change.scope, through_caller=True) == "production"
        is_declared = is_listed or (has_declared_targets(change.scope) and change.is_in_scope)
        if is_declared or result in {"declared", "no"} or change.touch.verb == "observe":
            kept.append(match)
            continue
        found, change.may_deploy = _find_row(change, repository), _may_deploy(match)
        if found.rule.result == "named":
            is_guess = result == "assumed" or (
                result == "question" and change.sign == "unnamed" and not match.rule.is_unlikely
            )
            kept.append(found if is_guess or found.rule.name == SAME_COMMAND else match)
        elif change.declaration == "excluded":
            settled.append(Match(change, RULES["excluded-job"], Word()))
        else:
            settled.append(Match(change, RULES[UNLISTED_JOB], Word()) if result == "assumed_no" else found)
    for change, rule, _ in (*kept, *settled):
        change.result = rule.result
    return kept, settled


def _may_deploy(match: Match) -> bool:
    """Return whether a change is a deployment, or would count or have a question without the entry."""
    change, rule, _ = match
    if change.sign == "other" or is_for_other_stage(change):
        return False
    if rule.result == "assumed_no" or rule.is_unlikely:
        return not change.touch.commits and is_deployment(change.touch, change.job)
    return True


def _find_row(change: Change, repository: Repository) -> Match:
    rows = ((rule, rule.applies(change, repository)) for rule in UNLISTED)
    return next(Match(change, rule, word if isinstance(word, Word) else Word()) for rule, word in rows if word)


def record_changes(settled: Sequence[Match]) -> None:
    """Store the changes without the targets that would make them production."""
    for change, rule, word in settled:
        touch, scope = change.touch, change.scope
        empty = replace(touch, namespace="", environment="", cluster="", credential="", production=UNSET)
        names = {part: getattr(touch, part) or "" for part in ("namespace", "environment", "cluster")}
        others = {
            part: name for part, name in names.items() if not on_production(replace(empty, **{part: name}), scope)
        }
        reason = _describe(rule, word, touch)
        change.job.actions.touches[change.number] = replace(
            empty, credential=touch.credential, production_reason=reason, **others
        )


def settle_jobs(jobs: Sequence[JobSigns], settled: Sequence[Match], repository: Repository, scope: Scope) -> None:
    """Record one result for each unlisted job that would count or have a question."""
    rows = group_by(settled, lambda match: match.change.job.identity)
    for job in jobs:
        own = rows.get(job.identity, [])
        _remove_guessed_changes(job, {match.change.touch.at for match in own})
        counts = any(touch.verb != "observe" and on_production(touch, scope) for touch in job.actions.touches)
        if counts or not (own or job.question_reasons or job.assumption) or job.declaration(scope, through_caller=True):
            continue
        doubts = [_find_row(change, repository) for change in _list_doubted_steps(job, scope)]
        if any(each.rule.result == "named" for each in doubts):
            continue
        if own or doubts:
            _record_result(job, min([*own, *doubts], key=_rank))
        elif job.assumption is not None:
            job.actions.unlisted = ProductionReason(rule=UNLISTED_JOB, at=job.locations["job name"])


def _rank(match: Match) -> tuple[bool, bool]:
    """Return a key that puts questions first, and then deployments."""
    return match.rule.result != "question", not match.change.may_deploy


def _remove_guessed_changes(job: JobSigns, places: set[At]) -> None:
    """Remove the changes at these locations that stand for an unknown step or for a platform that pulls an image."""
    touches = job.actions.touches
    touches[:] = [each for each in touches if each.at not in places or not (each.unread or each.tool == PULLED_IMAGE)]
    for name in _OF_UNREAD_DEPLOYMENTS if places and job.is_unread_deployment else ():
        job.actions.unknown_lists.pop(name, None)


def _list_doubted_steps(job: JobSigns, scope: Scope) -> list[Change]:
    """Return a change for each step about which a job has a question or an assumption."""
    places = [*(question.at for question in job.list_questions()), *(job.doubted if job.has_open_steps else ())]
    environment = job.context.environment
    touches = (
        Touch(verb="change", tool="", namespace="", environment=environment, cluster="", credential="", at=at)
        for at in dict.fromkeys(places)
    )
    changes = [Change(job, -1, touch, scope, stage=job.find_stage(touch.at)) for touch in touches]
    return [replace(each, may_deploy=not (job.is_for_requests or is_for_other_stage(each))) for each in changes]


def _record_result(job: JobSigns, match: Match) -> None:
    change, rule, word = match
    job.withdraw_questions()
    job.actions.unlisted = _describe(rule, word, change.touch)
    if rule.name == UNLISTED_JOB and change.may_deploy:
        job.actions.unlisted = replace(job.actions.unlisted, may_deploy=True)
    if rule.result == "question":
        record_possible_change(job, change.touch, rule.question)


def _describe(rule: Rule, word: Word, touch: Touch) -> ProductionReason:
    at = word.at or touch.at
    return ProductionReason(rule=rule.name, word=word.text or UNSET, found_in=word.found_in or UNSET, at=at)
