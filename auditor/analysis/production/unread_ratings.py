"""Determine whether one unknown command or action deploys or may do so, from its credentials and its purpose.

A command has one of three ratings: it deploys, it may deploy (which becomes a question), or it is irrelevant (None).
"""

import re
from typing import NamedTuple

from auditor.analysis.production.signs import JobSigns
from auditor.analysis.production.unread_purposes import (
    ACTION,
    SERVES,
    builds_for_neighbor,
    find_purpose,
    is_deployment_job,
    is_named_deployment,
    is_production_deployment,
    is_titled_deployment,
    is_typed_command,
    may_promote_data,
    names_change,
    names_only_deployment,
    reaches_infrastructure,
    runs_other_work,
    targets_production,
    writes_file,
)
from auditor.analysis.steps.outlines import BRANCH_PUSH
from auditor.analysis.tools.hooks.ssh.inspections import reads_state
from auditor.analysis.tools.loading import is_deployment_tool
from auditor.analysis.tools.unread import find_target
from auditor.analysis.vocabulary.purposes import (
    find_action_tool,
    names_backup,
    names_cleanup,
    names_deployment,
    names_maintenance,
    names_other_work,
    names_start_of_deployment,
    names_test,
    stages_of_arguments,
    stages_of_copy,
    stages_of_name,
)
from auditor.analysis.vocabulary.secrets import (
    is_confidential,
    is_for_git_host,
    is_for_hosting,
    is_harmless,
    is_public_name,
    may_be_deploy_hook,
    may_only_read,
)
from auditor.model.facts.actions import UnknownCommand

_PAGES = re.compile(r"gh-deploy|gh-pages|github-pages")
_PAGES_TOOL = re.compile(r"(?:docusaurus deploy|gh-pages|mkdocs gh-deploy)(?: |$)")
_REQUEST = re.compile(r"(?i)^curl$|webhook|http-?request")
DEPLOY_ACTION = re.compile(r"\./\S+/deploy|[\w.-]+/[\w./-]*(?<![a-z])deploy@\S+")
"""An action whose name ends with the verb. Others only record a deployment on GitHub."""
_SELECTED_STAGE = re.compile(r"(?<!\S)--(?:env|environment|namespace|stack|stage)[ =]([\w./-]*)")
"""The literal start of the name that an option selects."""
RUNNER = "the access of its runner"
_GITHUB_TOKEN = "a token for GitHub"  # noqa: S105 - a description


class UnreadStep(NamedTuple):
    """An unknown command that has credentials."""

    effect: UnknownCommand
    credentials: list[str]
    """The secrets with which it may deploy, the most likely first. "" stands for access without a secret."""
    deploys: bool
    """Whether it deploys. Otherwise, this is an open question."""


class _Purpose(NamedTuple):
    """What a command and the names around it show."""

    is_named: bool
    """Whether it is named like a deployment."""
    is_in_deployment: bool
    """Whether its job is a deployment."""
    is_other_work: bool
    """Whether the command or a name around it suggests other work."""
    shows_other_work: bool
    """Whether the command itself shows other work, which is stronger evidence than a name."""


def _prepares_image(effect: UnknownCommand, job: JobSigns) -> bool:
    """Return whether a command runs before the job builds and pushes an image, which explains the credentials. In a job
    that is named like a deployment or has a production environment, it can still deploy."""
    actions = job.actions
    if names_deployment(job.names[0]) or stages_of_name(job.context.environment) == {"production"}:
        return False
    return bool(actions.publishes) and effect in actions.unknown_effects[: actions.effects_before_build]


def _removes_other_stage(effect: UnknownCommand, job: JobSigns) -> bool:
    """Return whether a command such as `TOOL remove --stage staging` selects another stage, and no name suggests
    production."""
    clues = job.clues(effect.at)
    if not any(map(names_cleanup, effect.command.split()[1:3])) or "production" in job.named_stages:
        return False
    stages = [_SELECTED_STAGE.findall(" ".join(words)) for words in clues.variants or [clues.arguments]]
    is_other = all(names and all(stages_of_name(name) == {"other"} for name in names) for names in stages)
    return is_other and stages_of_arguments(clues.arguments) == {"other"} and job.is_elsewhere(effect.at)


def rate_command(effect: UnknownCommand, job: JobSigns) -> UnreadStep | None:
    """Return an unknown command if it deploys or may do so."""
    if effect.runs == "push" or reads_state(effect.command):
        return None
    credentials, declared = _list_credentials(effect, job)
    is_named = is_named_deployment(effect, job)
    if _prepares_image(effect, job) and not (is_named or effect.runs or declared or targets_production(effect, job)):
        return None

    # The token of the workflow is enough to publish to GitHub Pages or to push a branch.
    if not credentials and _is_live_site(effect, job):
        tokens = [name for name in job.clues(effect.at).credentials if is_confidential(name) and is_for_git_host(name)]
        return UnreadStep(effect, sorted(tokens) or [""], True)
    if (_PAGES.search(effect.command) and not credentials) or effect.command.startswith(BRANCH_PUSH):
        return _rate_push(effect, job)

    purpose = _read_purpose(effect, job, is_named=is_named)
    if not credentials:
        return None if purpose.is_other_work else _rate_without_key(effect, job, purpose)
    if effect.runs == "deployment":  # another system deploys, and may have its own approval gate
        return None if job.is_elsewhere(effect.at) else UnreadStep(effect, credentials, False)
    if not purpose.is_other_work and (step := _rate_likely_deployment(effect, job, purpose, credentials, declared)):
        return step
    return UnreadStep(effect, credentials, False) if _may_deploy(effect, job, purpose, credentials, declared) else None


def _list_credentials(effect: UnknownCommand, job: JobSigns) -> tuple[list[str], list[str]]:
    """Return the most likely credentials of a command, and its secrets that are declared for production."""
    context = job.context
    secrets = list(filter(context.may_deploy_with, sorted(job.clues(effect.at).credentials - job.git_credentials)))
    declared = [name for name in secrets if name in context.production_secrets]
    likely = declared or context.login_credentials() or list(filter(context.is_for_infrastructure, secrets)) or secrets
    may_log_in = job.has_identity and bool(context.environment) and ACTION.fullmatch(effect.command) is not None
    return likely or ([""] if context.identity_tokens or may_log_in else []), declared


def _is_in_deployment(effect: UnknownCommand, job: JobSigns) -> bool:
    return is_deployment_job(job) or (job.has_own_runner and is_titled_deployment(effect, job))


def _read_purpose(effect: UnknownCommand, job: JobSigns, *, is_named: bool) -> _Purpose:
    clues = job.clues(effect.at)
    shows_other_work = runs_other_work(effect.command, is_named=is_named) or writes_file(clues)
    is_in_deployment = _is_in_deployment(effect, job)
    # A release that starts a server on a self-hosted runner deploys to this machine, whatever the step is called.
    if job.has_own_runner and job.is_releasing and SERVES.search(" ".join([effect.command, *clues.arguments])):
        return _Purpose(True, is_in_deployment or not job.is_for_other_work, False, shows_other_work)
    is_other_work = shows_other_work or (not is_named and _is_explained(effect, job))
    return _Purpose(is_named, is_in_deployment, is_other_work, shows_other_work)


def _rate_push(effect: UnknownCommand, job: JobSigns) -> UnreadStep | None:
    """Rate a push to a branch or to GitHub Pages, which another system may deploy."""
    if not job.is_releasing or job.is_for_documentation or job.is_elsewhere(effect.at):
        return None
    is_production = _is_in_deployment(effect, job) and job.find_stage(effect.at) == "production"
    if is_production and not _PAGES.search(effect.command):
        return UnreadStep(effect, [""], True)
    return UnreadStep(effect, [_GITHUB_TOKEN], False)


def _rate_likely_deployment(
    effect: UnknownCommand, job: JobSigns, purpose: _Purpose, credentials: list[str], declared: list[str]
) -> UnreadStep | None:
    """Rate a command whose name, job, arguments or verb suggests a deployment. Return None for other commands."""
    is_named, is_in_deployment = purpose.is_named, purpose.is_in_deployment
    names_production = targets_production(effect, job)
    is_typed = is_typed_command(effect) and any(map(job.context.is_for_infrastructure, credentials))
    is_change = is_typed or _changes_infrastructure(effect, credentials, job)
    if not (is_named or is_in_deployment or names_production or is_change):
        return None
    # Production in the arguments is not enough, because the command may only read from it.
    is_suggested = names_change(effect, job) and not all(map(may_only_read, credentials))
    is_shown = is_named or is_in_deployment or is_change or bool(declared) or is_suggested
    # Each of these other explanations leaves only a question.
    is_check = _may_check_request(job) and not (is_named or names_production or is_change)
    is_source = bool(names_production or declared) and not is_named and _may_only_read_production(effect, job)
    is_data = not (is_in_deployment or names_production or is_change) and may_promote_data(effect, job)
    is_doubtful = job.clues(effect.at).is_possible or is_check or is_source or is_data
    return UnreadStep(effect, credentials, is_shown and not is_doubtful)


def _may_deploy(
    effect: UnknownCommand, job: JobSigns, purpose: _Purpose, credentials: list[str], declared: list[str]
) -> bool:
    """Return whether the credentials of a command justify a question, although it does not look like a deployment."""
    context = job.context
    if _removes_other_stage(effect, job) and not any(map(context.is_for_infrastructure, declared)):
        return False
    if declared and "other" not in stages_of_name(context.environment) and not names_other_work(effect.command):
        return True
    if job.is_elsewhere(effect.at):
        return False
    return (
        _lacks_explanation(effect, job, purpose, credentials)
        or (not purpose.is_other_work and _is_for_production(effect, job))
        or (not purpose.shows_other_work and _has_production_access(effect, credentials, job))
    )


def _lacks_explanation(effect: UnknownCommand, job: JobSigns, purpose: _Purpose, credentials: list[str]) -> bool:
    """Return whether the names around a command do not explain why it has these credentials."""
    is_tool = is_deployment_tool(effect.command.partition(" ")[0]) and not any(map(names_test, job.names[:1]))
    if is_tool and any(map(job.context.is_for_infrastructure, credentials)):
        return True  # a name such as `build` does not explain an unknown subcommand
    if purpose.is_other_work:
        is_deployment = any(map(names_only_deployment, job.purpose_names))
        is_build = job.has_deploying_neighbor and names_other_work(job.names[0])
        return purpose.is_named or (is_deployment and not (job.context.actions.uploads or is_build))
    if effect.runs == "hidden":
        return True
    if reaches_infrastructure(credentials, job):
        return not any(map(names_other_work, job.explaining_names[:2]))
    return _is_unexplained(job)


def _is_explained(effect: UnknownCommand, job: JobSigns) -> bool:
    """Return whether the names around a command suggest other work than a deployment."""
    is_titled = any(map(names_other_work, job.clues(effect.at).titles[:1]))
    return is_titled or builds_for_neighbor(job) or names_backup(find_purpose(effect, job))


def _is_live_site(effect: UnknownCommand, job: JobSigns) -> bool:
    """Return whether a tool publishes to GitHub Pages in a job that is named after production, not documentation."""
    clues = job.clues(effect.at)
    if not _PAGES_TOOL.match(effect.command) or not {"--help", "--no-push", "-n"}.isdisjoint(clues.arguments):
        return False
    return job.is_for_production_site and job.is_releasing and not (clues.is_possible or job.is_elsewhere(effect.at))


def _may_only_read_production(effect: UnknownCommand, job: JobSigns) -> bool:
    """Return whether the names around a command describe a copy to another stage. Production can then be its source."""
    names = [*job.clues(effect.at).titles, *job.all_names]
    is_copy = {stage for name in names for stage in stages_of_copy(name)} == {"other"}
    return is_copy and not stages_of_name(job.context.environment) and not any(map(names_deployment, names))


def _may_check_request(job: JobSigns) -> bool:
    """Return whether a job for pull requests may use its environment only to read, because it runs a plan."""
    plans = any(touch.tool in {"pulumi", "terraform"} for touch in job.actions.touches)
    return plans and "pull_request" in job.causes and not any(map(names_deployment, job.names))


def _rate_without_key(effect: UnknownCommand, job: JobSigns, purpose: _Purpose) -> UnreadStep | None:
    """Return an unknown command that may deploy, although none of its secrets is named like a key for deployments."""
    context, clues = job.context, job.clues(effect.at)
    has_session = names_deployment(effect.command) and any(each.tool == "kubectl" for each in context.actions.touches)
    has_access = job.has_own_runner or job.has_identity or has_session
    if purpose.is_named and purpose.is_in_deployment and (has_access or (job.has_gate and clues.images)):
        return UnreadStep(effect, [""], True)
    if job.is_elsewhere(effect.at) and not is_production_deployment(job):
        return None

    # The URL of a deploy hook is a credential itself.
    hooks = sorted(filter(may_be_deploy_hook, clues.credentials)) if _REQUEST.search(effect.command) else []
    is_titled = any(map(names_start_of_deployment, clues.titles[:1]))
    if hooks and purpose.is_in_deployment and is_titled:
        return UnreadStep(effect, hooks, not clues.is_possible)
    secrets = _list_possible_keys(effect, job, purpose, hooks) or _list_access_without_secret(effect, job)
    if not secrets:
        return None

    is_release = (
        (purpose.is_named and bool(clues.images) and is_production_deployment(job))
        or (job.is_releasing and bool(context.actions.publishes) and is_titled and targets_production(effect, job))
        or (job.is_releasing and purpose.is_in_deployment and bool(DEPLOY_ACTION.fullmatch(effect.command)))
    )
    return UnreadStep(effect, secrets, is_release and not clues.is_possible and context.secrets.issuperset(secrets))


def _list_possible_keys(effect: UnknownCommand, job: JobSigns, purpose: _Purpose, hooks: list[str]) -> list[str]:
    """Return the secrets that a command may use as a key: its own, else those of its job, else its deploy hooks."""
    context, received = job.context, sorted(job.clues(effect.at).credentials)
    if misnamed := [name for name in received if purpose.is_named and _may_be_misnamed(name, effect, job)]:
        return misnamed
    names_production = job.named_stages == {"production"} and targets_production(effect, job)
    if job.is_releasing and ((purpose.is_named and purpose.is_in_deployment) or names_production):
        # An earlier step can leave its access to this one.
        if keys := sorted(filter(context.may_deploy_with, context.secrets - job.git_credentials)):
            return keys
        if job.has_all_secrets:
            return ["all secrets"]
    return hooks if purpose.is_in_deployment or (job.is_releasing and context.actions.publishes) else []


def _list_access_without_secret(effect: UnknownCommand, job: JobSigns) -> list[str]:
    """Return the runner or the token of a job that looks like a deployment, but has no known effect."""
    context = job.context
    if context.actions.touches or job.hands_over:
        return []
    is_server = job.has_own_runner and job.is_releasing
    has_login = bool(context.secrets or context.actions.logins)
    starts_deployment = job.is_releasing and effect.runs == "deployment" and has_login
    if (is_server and targets_production(effect, job)) or starts_deployment or is_production_deployment(job):
        return [RUNNER if is_server else _GITHUB_TOKEN]  # a platform can deploy what the token changes
    return []


def _changes_infrastructure(effect: UnknownCommand, credentials: list[str], job: JobSigns) -> bool:
    """Return whether the key of a server or cloud goes to `TOOL restart` in a job that is named after production, or to
    `TOOL apply`, an upload to a server or the action of a deployment tool in a job for releases."""
    if not reaches_infrastructure(credentials, job) or job.is_for_other_work:
        return False
    if job.named_stages == {"production"} and names_maintenance(effect.command) and not job.is_for_requests:
        return True
    if not job.is_releasing or job.actions.uploads or job.actions.tag_creations:
        return False
    if ACTION.fullmatch(effect.command):
        return find_target(find_action_tool(effect.command), []).action
    if job.clues(effect.at).copies_to_server and "schedule" not in job.causes:
        return True
    verbs = {"apply", "publish", "push", "up"} if any(map(is_for_hosting, credentials)) else {"apply"}
    return not verbs.isdisjoint(effect.command.split()[1:4])


def _may_be_misnamed(secret: str, effect: UnknownCommand, job: JobSigns) -> bool:
    """Return whether a step that is named like a deployment may deploy with a secret whose name suggests another use. A
    token for GitHub can hand the deployment over to another repository."""
    if is_for_git_host(secret) or secret in job.git_tokens:
        return not is_harmless(secret)
    service = secret.partition("_")[0].lower()
    if is_harmless(secret) and ACTION.fullmatch(effect.command) and f"/{service}-deploy" in effect.command.lower():
        return False  # the action reports a deployment to this service
    is_suggested = names_deployment(secret) or job.find_stage(effect.at) == "production"
    return is_suggested and names_deployment(effect.command) and not is_public_name(secret)


def _is_for_production(effect: UnknownCommand, job: JobSigns) -> bool:
    """Return whether the environment or the settings of a command name production, and its job names no other work."""
    stages = stages_of_name(job.context.environment) or stages_of_arguments(job.clues(effect.at).settings)
    name = job.names[0] if job.has_deploying_neighbor else job.names[0].lower().removeprefix("build")
    return "production" in stages and not job.is_for_requests and not names_other_work(name)


def _has_production_access(effect: UnknownCommand, credentials: list[str], job: JobSigns) -> bool:
    """Return whether a command for releases gets the key of a server or cloud, and its environment or arguments name
    production. The name of its step or job cannot exclude a deployment."""
    is_production = stages_of_name(job.context.environment) == {"production"} or targets_production(effect, job)
    return is_production and job.is_releasing and reaches_infrastructure(credentials, job)


def _is_unexplained(job: JobSigns) -> bool:
    """Return whether a job runs for releases, and neither its effects nor its names show what it is for."""
    has_effects = job.actions.uploads or job.actions.tag_creations
    is_routine = "schedule" in job.causes or "pull_request" in job.causes
    names = [*job.explaining_names, *(name for name in job.pipeline_names if name.lower() != "build")]
    return job.is_releasing and not (has_effects or is_routine or any(map(names_other_work, names)))
