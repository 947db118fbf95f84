"""Select the unknown commands and actions of a job that deploy or may do so, unless its known changes explain them."""

import re

from auditor.analysis.production.changes import is_byproduct, list_credentials
from auditor.analysis.production.signs import JobSigns
from auditor.analysis.production.unread_purposes import (
    ACTION,
    is_deployment_job,
    is_maintenance,
    is_named_deployment,
    targets_production,
)
from auditor.analysis.production.unread_ratings import DEPLOY_ACTION, RUNNER, UnreadStep, rate_command
from auditor.analysis.scope.declared import is_in_entry, on_production
from auditor.analysis.tools.hooks.docker.containers import RESTART_POLICY
from auditor.analysis.vocabulary.purposes import (
    find_program,
    names_deployment,
    names_publication,
    names_secret_reading,
    names_start_of_deployment,
)
from auditor.analysis.vocabulary.secrets import is_for_hosting
from auditor.model.configuration import Scope
from auditor.model.facts.actions import Touch, UnknownCommand
from auditor.model.record import group_by

_WEB_ROOT = re.compile(r"(?i)inetpub|^/(?:usr/share/nginx|var/www)/")


def find_unread_steps(job: JobSigns, scope: Scope) -> list[UnreadStep]:
    """Return the unknown commands that deploy, or else those that may do so, the most likely first."""
    actions, declaration = job.actions, job.declaration(scope)
    if not actions.unknown_effects and not job.has_own_runner:
        return []
    changes = [touch for touch in actions.touches if touch.verb != "observe" and not is_byproduct(touch, job)]
    changes = [touch for touch in changes if touch.tool != "curl" or not job.clues(touch.at).is_possible]
    effects = [effect for effect in actions.unknown_effects if not job.clues(effect.at).handles_failure]
    steps = [step for effect in _skip_secret_reading(effects, job) if (step := rate_command(effect, job)) is not None]
    must_deploy = declaration == "production" or job.is_unread_deployment
    if must_deploy and not changes and not any(step.deploys for step in steps):
        candidates = steps or [UnreadStep(effect, [""], False) for effect in actions.unknown_effects]
        if is_in_entry(job.identity, scope) and (holders := _select_key_holders(actions.unknown_effects, job)):
            return holders
        secrets = [name for step in candidates[-1:] for name in step.credentials if name in job.context.secrets]
        return [UnreadStep(step.effect, secrets or [""], True) for step in candidates[-1:]]
    if declaration == "excluded":
        return []
    local = list[UnreadStep]()
    if job.has_own_runner and all(touch.verb == "migrate" for touch in changes):
        local = _find_local_deployments(job, has_deployment=any(step.deploys for step in steps))
        if changes:  # a single container can be the database of the migration
            local = [step for step in local if "run" not in job.clues(step.effect.at).arguments[:3]]
        starts = {tuple(job.clues(step.effect.at).titles) for step in local if step.effect.command == "docker"}
        steps = [step for step in steps if not _accompanies_start(step.effect, starts, job)] + local
    if changes:  # a migration script that was not read explains only its own command
        known = [touch for touch in changes if touch.command is not None]
        steps = [step for step in steps if step.effect.command not in actions.migration_scripts]
        steps = [
            step for step in steps if not known or (step.deploys and step in local) or _adds_to(known, step, job, scope)
        ]
    deploying = _select_deployments([step for step in steps if step.deploys], job)
    return deploying or sorted(steps, key=lambda step: not is_named_deployment(step.effect, job))


def _select_key_holders(effects: list[UnknownCommand], job: JobSigns) -> list[UnreadStep]:
    """Return the last unknown command with each secret that may deploy. Any of them can make the change."""
    last = {name: effect for effect in effects for name in job.clues(effect.at).credentials - job.git_credentials}
    keys = group_by(sorted(filter(job.context.may_deploy_with, last)), last.__getitem__)
    return [UnreadStep(effect, keys[effect], True) for effect in dict.fromkeys(effects) if effect in keys]


def has_unread_deployment(job: JobSigns) -> bool:
    """Return whether an unknown command of a job deploys, even if `auditor.yaml` does not list the job."""
    steps = [step for effect in job.actions.unknown_effects if (step := rate_command(effect, job)) is not None]
    steps += _find_local_deployments(job, has_deployment=False) if job.has_own_runner else []
    return any(step.deploys for step in steps)


def _find_local_deployments(job: JobSigns, *, has_deployment: bool) -> list[UnreadStep]:
    """Return the commands that start containers on a self-hosted runner, which may be the server, or else the last one
    that changes it. A container that Docker restarts outlives the job."""
    actions, is_named = job.actions, is_deployment_job(job)
    containers = [each for each in actions.local_changes if each.command == "docker"]
    restarted = (each for each in containers if RESTART_POLICY.search(" ".join(job.clues(each.at).arguments)))
    if started := containers if is_named else list(restarted):
        return [UnreadStep(effect, [""], True) for effect in started]
    if has_deployment or not job.is_releasing or (not is_named and job.is_for_other_work):
        return []
    may_pull = not actions.uploads and (is_named or not actions.checkouts)  # other jobs update only their checkout
    changes = [each for each in actions.local_changes if each not in containers and (may_pull or each.command != "git")]
    served = [
        each for each in changes if any(_WEB_ROOT.search(words[-1]) for words in job.clues(each.at).variants if words)
    ]
    if served and not (is_named or job.is_for_documentation):
        return [UnreadStep(served[-1], [""], True)]
    return [UnreadStep(effect, ["" if is_named else RUNNER], is_named) for effect in changes[-1:]]


def _accompanies_start(effect: UnknownCommand, starts: set[tuple[str, ...]], job: JobSigns) -> bool:
    """Return whether a command only prepares or exposes containers. `starts`: the titles of the steps that start them."""
    is_start = any(each.at == effect.at for each in job.actions.local_changes)
    has_own_purpose = names_deployment(effect.command) or targets_production(effect, job)
    return tuple(job.clues(effect.at).titles) in starts and (is_start or not has_own_purpose)


def _skip_secret_reading(effects: list[UnknownCommand], job: JobSigns) -> list[UnknownCommand]:
    """Return the commands that neither read from a secret manager nor are the shell that exports its output."""
    readers = {effect for effect in effects if names_secret_reading(effect.command)}
    scripts = {(effect.at.source, effect.at.pointer) for effect in readers}
    shells = {
        each for each in effects if each.command in {"bash", "sh"} and (each.at.source, each.at.pointer) in scripts
    }
    shells = {each for each in shells if not any("://" in word for word in job.clues(each.at).arguments)}  # a download
    return [effect for effect in effects if effect not in readers and effect not in shells]


def _select_deployments(steps: list[UnreadStep], job: JobSigns) -> list[UnreadStep]:
    """Return the commands that are named like deployments, or else the last change and the last deployment with each
    credential. No choice leaves out production."""
    stages = {step.effect: job.find_stage(step.effect.at) for step in steps}
    named = [step for step in steps if names_deployment(step.effect.command)]
    named = named or [step for step in steps if is_named_deployment(step.effect, job)]
    selected = named or list({(step.credentials[0], is_maintenance(step.effect, job)): step for step in steps}.values())
    if all(stages[step.effect] != "production" for step in selected):
        unnamed = {find_program(step.effect.command) for step in selected if stages[step.effect] is None}
        others = [step for step in steps if find_program(step.effect.command) not in unnamed]
        selected += [step for step in others if stages[step.effect] == "production"][-1:]
    return [step for step in steps if step in selected]


def _deploys_with_own_key(step: UnreadStep, changes: list[Touch], job: JobSigns) -> bool:
    """Return whether an unknown command deploys with a secret that no known change of its job gets. An action needs
    the key of a server or platform, because many actions only report a deployment."""
    used = {name for touch in changes for name in list_credentials(touch, job)}
    command, clues = step.effect.command, job.clues(step.effect.at)
    keys = list(filter(job.context.may_deploy_with, clues.credentials - used - job.git_credentials))
    if not ACTION.fullmatch(command):
        return bool(keys) and "deploy" in command.split()[1:3]
    is_titled = any(map(names_start_of_deployment, clues.titles[:1]))
    is_named = is_titled or DEPLOY_ACTION.fullmatch(command) is not None
    is_published = names_publication(command.partition("@")[0]) and any(map(is_for_hosting, keys))
    return is_published or (is_named and any(map(job.context.is_for_infrastructure, keys)))


def _adds_to(changes: list[Touch], step: UnreadStep, job: JobSigns, scope: Scope) -> bool:
    """Return whether the known changes of a job do not explain an unknown command."""
    stage = job.find_stage(step.effect.at)
    deployments = [touch for touch in changes if touch.verb == "deploy" and not touch.commits]
    title = job.clues(step.effect.at).titles[:1]
    has_own_step = ACTION.fullmatch(step.effect.command) or (
        any(map(names_start_of_deployment, title))
        and all(title[0] not in job.clues(each.at).titles for each in changes)
    )
    is_named_step = has_own_step and is_named_deployment(step.effect, job)
    if step.deploys and (is_named_step or names_deployment(step.effect.command)) and not deployments:
        return True
    if step.deploys and _deploys_with_own_key(step, changes, job):
        return True
    if any(on_production(touch, scope) or job.find_stage(touch.at) == "production" for touch in changes):
        return False
    declared = job.context.production_secrets.intersection(step.credentials)
    is_declared = any(map(job.context.is_for_infrastructure, declared)) if deployments else bool(declared)
    are_elsewhere = all(job.is_elsewhere(touch.at, touch.namespace or touch.environment) for touch in changes)
    if are_elsewhere and step.deploys and stage == "production":
        return True
    return is_declared or (step.deploys and not deployments and is_named_deployment(step.effect, job))
