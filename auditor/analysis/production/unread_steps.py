"""Determine whether a command or action that is not understood deploys, from its credentials and the names around it."""

from __future__ import annotations

from typing import Any, NamedTuple

from auditor.analysis.production.access import (
    is_for_git_host,
    is_for_hosting,
    is_for_infrastructure,
    is_harmless,
    may_be_deploy_hook,
    may_deploy_with,
)
from auditor.analysis.production.changes import list_credentials
from auditor.analysis.production.declared import on_production
from auditor.analysis.production.named_deployments import mark_named_deployment
from auditor.analysis.production.operations import is_byproduct
from auditor.analysis.production.purposes import (
    find_action_tool,
    find_program,
    names_backup,
    names_cleanup,
    names_database,
    names_deployment,
    names_dns,
    names_maintenance,
    names_other_work,
    names_publication,
    names_secret_reading,
    names_start_of_deployment,
    names_test,
    stages_of_arguments,
    stages_of_copy,
    stages_of_name,
    stages_of_title,
)
from auditor.analysis.production.signs import TYPED_COMMAND, JobSigns, Question
from auditor.analysis.steps.clues import MAX_ARGUMENTS
from auditor.analysis.steps.commands import DEPLOYMENT_TOOLS, dokku
from auditor.analysis.steps.commands.containers import RESTART_POLICY
from auditor.analysis.steps.commands.inspections import reads_state
from auditor.analysis.steps.commands.migration_names import requests_migration
from auditor.analysis.steps.commands.platforms import builds_image, find_action_target, find_target
from auditor.analysis.steps.commands.server_effects import SERVICE_MANAGERS
from auditor.analysis.steps.commands.servers import find_waiting
from auditor.analysis.steps.commands.smoke_tests import mark_later_probes
from auditor.analysis.steps.context import Actions, Clues
from auditor.analysis.steps.deployment_repository import BRANCH_PUSH
from auditor.analysis.steps.deployments import record_touch
from auditor.analysis.steps.leaked_secrets import is_public_name
from auditor.analysis.steps.terraform_modules import read_module
from auditor.model.configuration import Scope
from auditor.model.facts.actions import ImageSetting, Touch, Trace, UnknownCommand
from auditor.model.place import At
from auditor.readers.text.regex import compile_lazily

_PAGES = compile_lazily(r"gh-deploy|gh-pages|github-pages")
_REQUEST = compile_lazily(r"(?i)^curl$|webhook|http-?request")
_ACTION = compile_lazily(r"[\w.-]+/[\w./-]+@\S+")
_DEPLOY_ACTION = compile_lazily(r"\./\S+/deploy|[\w.-]+/[\w./-]*(?<![a-z])deploy@\S+")
"""An action whose name ends with the verb. Others only record a deployment on GitHub."""
_APPLIES_TERRAFORM = compile_lazily(r"(?:terraform|tofu)[-/]apply(?:-action)?/?$")
_SERVES = compile_lazily(
    r"(?i)inetpub|^iisreset|^(?:Stop|Start|Restart)-(?:WebAppPool|Website|IISSite)"
    rf"|^(?:{'|'.join(sorted(SERVICE_MANAGERS))})(?!.* (?:containerd|docker|mysql|postgres|redis)).* (?:re)?(?:start|load)"
)
"""Commands that change what a server runs, except for the services that a build needs."""
_WEB_ROOT = compile_lazily(r"(?i)inetpub|^/(?:usr/share/nginx|var/www)/")
_SETS_UP = compile_lazily(
    r"\S+/set-(?:kubeconfig|kubectl|kubelogin|up)[\w-]*|(?:npx )?[\w-]+ (?:link|login|logout)(?: -.*)?"
)
_COMPARES = compile_lazily(
    r"(?:\w+ )?\S*/\S+ (?:diff|lint|plan|status|validate)(?!\S|.*\b(?:apply|deploy|publish|push|release|up)\b)"
)
"""A subcommand that only reads. It counts more than the path of its script, such as `deploy/cli.ts`."""
_APPLIES_OBJECT = compile_lazily(r"(?:npx )?[\w-]+ [a-z]+ (?:apply|reload)(?!\S|.*dry-run)")
"""A command such as `TOOL metadata apply`, in which the verb counts more than its object."""
_LOOPBACK = compile_lazily(r"\b(?:localhost|127\.0\.0\.1|0\.0\.0\.0)\b")
_TYPED = compile_lazily(r"\$\{\{ *(?:github\.event\.)?inputs\.")
_OPTION_VALUE = compile_lazily(r"(--(?:app|name|project|service))[ =]\S+")
_SELECTED_STAGE = compile_lazily(r"(?<!\S)--(?:env|environment|namespace|stack|stage)[ =]([\w./-]*)")
"""The literal start of the name that an option selects."""
_FOR_KUBERNETES = compile_lazily(r"(?:gke|k8s|kube)[\w-]*$")
_SCRIPT = compile_lazily(r"\.(?:[cm]?[jt]s|py|rb|php)(?: |$)")
_OUTPUT_FILE = compile_lazily(r" --out(?:put)?(?:-?file)?[ =][\w/-]*\.[\w./-]+(?!\S)")
_FOLDER = compile_lazily(r"(?i)(?<![\w-])deploy\w{0,5}/")
_WORKFLOWS = "/.github/workflows/"
"""What precedes this in a call is the name of a repository, such as `ci-cd`, which shows no purpose."""
_MAX_CREDENTIALS = 3
_RUNNER = "the access of its runner"
_IDENTITY = "an OIDC token"


class UnreadStep(NamedTuple):
    """An unknown command that has credentials."""

    effect: UnknownCommand
    credentials: list[str]
    """The secrets with which it may deploy, the most likely first. "" stands for access without a secret."""
    deploys: bool
    """Whether it deploys. Otherwise, this is an open question."""


def find_unread_steps(job: JobSigns, scope: Scope) -> list[UnreadStep]:
    """Return the unknown commands that deploy, or else those that may do so, the most likely first."""
    actions, declaration = job.context.actions, job.declaration(scope)
    if not actions.unknown_effects and not job.has_own_runner:
        return []
    changes = [touch for touch in actions.touches if touch.verb != "observe" and not is_byproduct(touch, job)]
    changes = [touch for touch in changes if touch.tool != "curl" or not job.clues(touch.at).is_possible]
    effects = [effect for effect in actions.unknown_effects if not job.clues(effect.at).handles_failure]
    steps = [step for effect in _skip_secret_reading(effects, job) if (step := _rate(effect, job)) is not None]
    if (
        (declaration == "production" or job.is_unread_deployment)
        and not changes
        and not any(step.deploys for step in steps)
    ):
        candidates = steps or [UnreadStep(effect, [""], False) for effect in actions.unknown_effects]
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
    return deploying or sorted(steps, key=lambda step: not _is_named_deployment(step.effect, job))


def has_unread_deployment(job: JobSigns) -> bool:
    """Return whether an unknown command of a job deploys, even if `auditor.yaml` does not list the job."""
    steps = [step for effect in job.context.actions.unknown_effects if (step := _rate(effect, job)) is not None]
    steps += _find_local_deployments(job, has_deployment=False) if job.has_own_runner else []
    return any(step.deploys for step in steps)


def _find_local_deployments(job: JobSigns, *, has_deployment: bool) -> list[UnreadStep]:
    """Return the commands that start containers on a self-hosted runner, which may be the server, or else the last one
    that changes it. A container that Docker restarts outlives the job."""
    actions, is_named = job.context.actions, _is_deployment_job(job)
    containers = [each for each in actions.local_changes if each.command == "docker"]
    if started := [each for each in containers if is_named or _restarts(job.clues(each.at))]:
        return [UnreadStep(effect, [""], True) for effect in started]
    if has_deployment or not job.is_releasing or (not is_named and any(map(names_other_work, job.telling_names))):
        return []
    may_pull = not actions.uploads and (is_named or not actions.checkouts)  # other jobs update only their checkout
    changes = [each for each in actions.local_changes if each not in containers and (may_pull or each.command != "git")]
    served = [
        each for each in changes if any(_WEB_ROOT.search(words[-1]) for words in job.clues(each.at).variants if words)
    ]
    if served and not (is_named or job.is_for_documentation):
        return [UnreadStep(served[-1], [""], True)]
    return [UnreadStep(effect, ["" if is_named else _RUNNER], is_named) for effect in changes[-1:]]


def _accompanies_start(effect: UnknownCommand, starts: set[tuple[str, ...]], job: JobSigns) -> bool:
    """Return whether a command only prepares or exposes containers. `starts`: the titles of the steps that start them."""
    is_start = any(each.at == effect.at for each in job.context.actions.local_changes)
    has_own_purpose = names_deployment(effect.command) or _names_production(effect, job)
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


def _restarts(clues: Clues) -> bool:
    return RESTART_POLICY.search(" ".join(clues.arguments)) is not None


def _is_typed(effect: UnknownCommand) -> bool:
    """Return whether the person who starts the job types the whole command."""
    return _TYPED.match(effect.command) is not None


def _select_deployments(steps: list[UnreadStep], job: JobSigns) -> list[UnreadStep]:
    """Return the commands that are named like deployments, or else the last change and the last deployment with each
    credential. No choice leaves out production."""
    stages = {step.effect: job.find_stage(step.effect.at) for step in steps}
    named = [step for step in steps if names_deployment(step.effect.command)]
    named = named or [step for step in steps if _is_named_deployment(step.effect, job)]
    selected = named or list(
        {(step.credentials[0], _is_maintenance(step.effect, job)): step for step in steps}.values()
    )
    if all(stages[step.effect] != "production" for step in selected):
        unnamed = {find_program(step.effect.command) for step in selected if stages[step.effect] is None}
        others = [step for step in steps if find_program(step.effect.command) not in unnamed]
        selected += [step for step in others if stages[step.effect] == "production"][-1:]
    return [step for step in steps if step in selected]


def record_unread_steps(steps: list[UnreadStep], job: JobSigns) -> Question | None:
    """Record the deployments of unknown commands. Return the question about a command that may deploy."""
    context = job.context
    if not any(step.deploys for step in steps):
        mark_named_deployment(job)
    for effect, credentials, deploys in steps:
        if not deploys:
            names = [name for step in steps for name in (*_list_names(step.effect, job), *step.credentials)]
            may_deploy = any(step.effect.runs in {"hidden", "deployment"} for step in steps) or not all(
                _is_maintenance(step.effect, job) or _is_scheduled_task(step, job) for step in steps
            )
            limit_question(context.actions, names, may_deploy=may_deploy)
            if len(steps) == 1 and effect.command.startswith(BRANCH_PUSH) and not context.actions.unknown_lists:
                job.pushed_branch = effect.command.removeprefix(BRANCH_PUSH)
            if all(step.effect.runs != "deployment" for step in steps) and not effect.command.startswith(BRANCH_PUSH):
                job.doubted = [step.effect.at for step in steps]
            reason = f"{effect.message}, and the job receives {credentials[0] or _IDENTITY}"
            return job.ask(reason, effect.at, job.clues(effect.at).hint)
        is_change = _is_maintenance(effect, job) or _is_typed(effect) or _is_task(effect, credentials, job)
        verb = "change" if is_change else "deploy"
        tool = TYPED_COMMAND if _is_typed(effect) else find_program(effect.command)
        details = _describe_platform(tool, effect, job) if verb == "deploy" else {}
        if verb == "deploy":
            clues = job.clues(effect.at)
            is_cut = len(clues.variants) > 1 and len(clues.arguments) >= MAX_ARGUMENTS
            words = [word for each in _list_own_calls(effect, clues) for word in each]
            words = words or (effect.command.split() if is_cut else clues.arguments)
            is_built = not clues.images and (clues.has_dockerfile or builds_image(tool, words, effect.at, context))
            if not clues.images and effect.at in context.actions.building_scripts:
                is_built = True
                context.actions.possible_pushes = [at for at in context.actions.possible_pushes if at != effect.at]
            trace = Trace(kind="unknown", text=tool)
            manifests = ImageSetting(key="image", form="reference", trace=trace, at=effect.at)
            images = clues.images or ([manifests] if _FOR_KUBERNETES.match(tool) else [])
            details |= {"images": images, "builds_image": is_built}
        count = len(context.actions.touches)
        record_touch(context, effect.at, verb, tool, credentials=credentials[:_MAX_CREDENTIALS], unread=True, **details)
        if verb == "deploy":
            mark_later_probes(effect.at, context.actions)
        if verb == "deploy" and _is_named_deployment(effect, job):
            _restore_order(context.actions.touches, count, effect.at)
    return None


def _restore_order(touches: list[Touch], first: int, at: At) -> None:
    """Move the changes from the position `first` before the migrations and waiting commands that follow `at` in its file."""
    for index, touch in enumerate(touches[:first]):
        is_later = touch.at.source == at.source and touch.at.line > at.line
        if (
            touch.verb in {"migrate", "observe"}
            and is_later
            and touch.at.pointer.split("/")[:3] == at.pointer.split("/")[:3] != [""]
        ):
            touches[index:] = [*touches[first:], *touches[index:first]]
            return


def _list_own_calls(effect: UnknownCommand, clues: Clues) -> list[list[str]]:
    """Return the commands that start like an unknown one. All calls of a shell function have the same location."""
    return [each for each in clues.variants if each[:2] == effect.command.split()[:2]]


def _describe_platform(tool: str, effect: UnknownCommand, job: JobSigns) -> dict[str, Any]:
    """Return what a tool deploys and waits for, as arguments of `record_touch`. Return none if this is unknown."""
    clues = job.clues(effect.at)
    words = clues.arguments or effect.command.split()
    if _ACTION.fullmatch(effect.command):
        target = find_action_target(tool)
        if (
            _APPLIES_TERRAFORM.search(tool)
            and read_module("${folder}", job.context.workspace).find_waiting() == "deployment"
        ):
            return {"waits": "deployment", "why": clues.why}
    else:
        own = _list_own_calls(effect, clues)
        words = [word for each in own for word in each] or words
        target = find_target(tool, words[words.index(tool) + 1 :] if tool in words else effect.command.split()[1:])
        if not own and (named := find_target(tool, effect.command.split()[1:])).waits == "never":
            target = named  # the clues have a limit, and the shortened command suffices without options
        deployments = (each[each.index(tool) + 1 :] for each in clues.variants if tool in each and "deploy" in each)
        if target.waits == "always" and not all(find_target(tool, each).waits for each in deployments):
            return {}
    if clues.waits is None and not target.waits:
        return {}
    waits = target.waiting(words) if clues.waits is None else clues.waits
    if waits == "deployment" and "dokku" in tool:
        waits = dokku.find_waiting(job.context)
    scripts = [touch.at for touch in job.context.actions.touches if touch.verb == "change" and touch.tool == "ssh"]
    later = [at for at in scripts if at.source != effect.at.source or at.line >= effect.at.line]
    if waits == "deployment" and later:  # a script on a server may start the uploaded version
        waits = find_waiting([command for at in later for command in job.clues(at).server_commands])
    return {"platform": target.platform, "waits": waits, "why": clues.why if waits == "deployment" else ""}


def _list_names(effect: UnknownCommand, job: JobSigns) -> list[str]:
    """Return a command and the names around it, the nearest first."""
    return [effect.command.rpartition(_WORKFLOWS)[2], *job.clues(effect.at).titles, *job.names]


def _is_maintenance(effect: UnknownCommand, job: JobSigns) -> bool:
    """Return whether a command makes a change that is no deployment."""
    if _ACTION.fullmatch(effect.command) and names_dns(effect.command) and not job.clues(effect.at).images:
        return True
    purpose = _find_purpose(effect, job)
    is_migration = effect.command == "curl" and requests_migration(job.clues(effect.at).arguments)
    return names_maintenance(purpose) or (is_migration and not _is_named_deployment(effect, job))


def _is_task(effect: UnknownCommand, credentials: list[str], job: JobSigns) -> bool:
    """Return whether a script of the application runs with its secrets, and no name suggests a deployment."""
    names = [*_list_names(effect, job), *job.unexplained_pipeline_names]
    is_script = _SCRIPT.search(effect.command) is not None or "schedule" in job.causes
    has_access = job.has_own_runner or any(not name or is_for_infrastructure(name) for name in credentials)
    return is_script and not has_access and not any(names_deployment(name) or names_publication(name) for name in names)


def _is_scheduled_task(step: UnreadStep, job: JobSigns) -> bool:
    return "schedule" in job.causes and _is_task(step.effect, step.credentials, job)


def _find_purpose(effect: UnknownCommand, job: JobSigns) -> str:
    """Return the nearest name of a command that indicates a deployment or maintenance, "" if there is none."""
    names = _list_names(effect, job)[1 if _SERVES.search(effect.command) else 0 :]  # a restart starts the new version
    if effect.command == "docker" and any(map(names_deployment, job.unexplained_pipeline_names)):
        names = [name for name in names if not name.lower().startswith("restart")]
    return next((name for name in names if names_deployment(name) or names_maintenance(name)), "")


def _prepares_image(effect: UnknownCommand, job: JobSigns) -> bool:
    """Return whether a command runs before the job builds and pushes an image, which explains the credentials. In a job
    that is named like a deployment or has a production environment, it can still deploy."""
    actions = job.context.actions
    if names_deployment(job.names[0]) or stages_of_name(job.context.environment) == {"production"}:
        return False
    return bool(actions.publishes) and effect in actions.unknown_effects[: actions.effects_before_build]


def limit_question(
    actions: Actions, names: list[str], *, may_deploy: bool, is_call: bool = False, has_all_secrets: bool = False
) -> None:
    """Record what a job can do if it changes production, so that other controls do not become unknown. `is_call`: it
    calls a workflow that was not read."""
    if actions.touches or "touches" in actions.unknown_lists:
        return
    actions.possible_changes = ["change"]
    actions.possible_changes += ["deploy"] if may_deploy else []
    actions.possible_changes += ["images"] if may_deploy and is_call else []
    actions.possible_changes += ["unread"] if is_call else []
    actions.possible_changes += (
        ["migrate"] if (may_deploy and has_all_secrets) or any(map(names_database, names)) else []
    )


def _is_named_deployment(effect: UnknownCommand, job: JobSigns) -> bool:
    """Return whether a command or its step is named like a deployment. The folder `deploy/` can also contain
    the scripts of a build, while another job deploys."""
    titles = job.clues(effect.at).titles
    is_explained = any(map(names_other_work, titles if job.has_deploying_neighbor else ()))
    is_explained = is_explained or (job.is_for_requests and any(map(names_test, [*job.names, *job.pipeline_names])))
    is_explained = is_explained and not any(map(names_publication, titles))
    texts = [_FOLDER.sub("", effect.command) if is_explained else effect.command, *titles]
    is_known = effect.runs == "deployment" or _is_listed_deployment(effect.command)
    return is_known or any(names_deployment(text) and not names_other_work(text) for text in texts)


def _is_listed_deployment(command: str) -> bool:
    """Return whether platforms.yaml lists a command as a deployment, although its verb does not indicate one."""
    program, _, arguments = command.partition(" ")
    return find_target(program, arguments.split()).deploys and "--dry-run" not in arguments


def _removes_other_stage(effect: UnknownCommand, job: JobSigns) -> bool:
    """Return whether a command such as `TOOL remove --stage staging` selects another stage, and no name suggests
    production."""
    clues = job.clues(effect.at)
    if not any(map(names_cleanup, effect.command.split()[1:3])) or "production" in job.named_stages:
        return False
    stages = [_SELECTED_STAGE.findall(" ".join(words)) for words in clues.variants or [clues.arguments]]
    is_other = all(names and all(stages_of_name(name) == {"other"} for name in names) for names in stages)
    return is_other and stages_of_arguments(clues.arguments) == {"other"} and job.is_elsewhere(effect.at)


def _rate(effect: UnknownCommand, job: JobSigns) -> UnreadStep | None:
    """Return an unknown command if it deploys or may do so."""
    context, clues = job.context, job.clues(effect.at)
    secrets = [name for name in sorted(clues.credentials - job.git_credentials) if may_deploy_with(name)]
    declared = [name for name in secrets if name in context.production_secrets]
    credentials = declared or context.login_credentials() or list(filter(is_for_infrastructure, secrets)) or secrets
    may_log_in = job.has_identity and bool(context.environment) and _ACTION.fullmatch(effect.command) is not None
    credentials = credentials or ([""] if context.identity_tokens or may_log_in else [])
    if effect.runs == "push" or reads_state(effect.command):
        return None
    is_named = _is_named_deployment(effect, job)
    names_production = _names_production(effect, job)
    if _prepares_image(effect, job) and not (is_named or names_production or effect.runs or declared):
        return None
    is_explained = any(map(names_other_work, clues.titles[:1])) or _builds_for_neighbor(job)
    is_explained = is_explained or names_backup(_find_purpose(effect, job))
    is_other_work = _runs_other_work(effect.command, is_named=is_named) or (is_explained and not is_named)
    is_other_work = is_other_work or _writes_file(clues)
    is_in_deployment = _is_deployment_job(job)
    is_pages = _PAGES.search(effect.command) is not None
    if (is_pages and not credentials) or effect.command.startswith(BRANCH_PUSH):  # the workflow's token is enough
        is_possible = job.is_releasing and not job.is_for_documentation and not job.is_elsewhere(effect.at)
        is_certain = is_in_deployment and not is_pages and job.find_stage(effect.at) == "production"
        return UnreadStep(effect, ["" if is_certain else "a token for GitHub"], is_certain) if is_possible else None
    if job.has_own_runner and job.is_releasing and _SERVES.search(" ".join([effect.command, *clues.arguments])):
        is_named, is_other_work = True, False
        is_in_deployment = is_in_deployment or not any(map(names_other_work, job.telling_names))
    if not credentials:
        return (
            None
            if is_other_work
            else _rate_without_key(effect, job, is_named=is_named, is_in_deployment=is_in_deployment)
        )
    if effect.runs == "deployment":  # another system deploys, and may have its own approval gate
        return None if job.is_elsewhere(effect.at) else UnreadStep(effect, credentials, False)
    is_typed = _is_typed(effect) and any(map(is_for_infrastructure, credentials))
    is_change = is_typed or _applies(effect, credentials, job) or _maintains_production(effect, credentials, job)
    if not is_other_work and (is_named or is_in_deployment or names_production or is_change):
        is_check = _may_check_request(job) and not (is_named or names_production or is_change)
        is_source = bool(names_production or declared) and not is_named and _may_only_read_production(effect, job)
        return UnreadStep(effect, credentials, not (clues.is_possible or is_check or is_source))
    if _removes_other_stage(effect, job) and not any(map(is_for_infrastructure, declared)):
        return None
    if declared and "other" not in stages_of_name(context.environment) and not names_other_work(effect.command):
        return UnreadStep(effect, credentials, False)
    if job.is_elsewhere(effect.at):
        return None
    may_deploy = effect.command.partition(" ")[0] in DEPLOYMENT_TOOLS and not any(map(names_test, job.names[:1]))
    if may_deploy and any(map(is_for_infrastructure, credentials)):
        is_possible = True  # a name such as `build` does not explain an unknown subcommand
    elif is_other_work:
        is_deployment = any(names_deployment(name) and not names_other_work(name) for name in job.purpose_names)
        is_build = job.has_deploying_neighbor and names_other_work(job.names[0])
        is_possible = is_named or (is_deployment and not (context.actions.uploads or is_build))
    elif credentials == [""] or any(map(is_for_infrastructure, credentials)) or effect.runs == "hidden":
        is_possible = not any(map(names_other_work, job.telling_names[:2])) or effect.runs == "hidden"
    else:
        is_possible = _is_unexplained(job)
    is_possible = is_possible or (not is_other_work and _is_for_production(effect, job))
    return UnreadStep(effect, credentials, False) if is_possible else None


def _may_only_read_production(effect: UnknownCommand, job: JobSigns) -> bool:
    """Return whether the names around a command describe a copy to another stage. Production can then be its source."""
    names = [*job.clues(effect.at).titles, *job.names, *job.pipeline_names]
    is_copy = {stage for name in names for stage in stages_of_copy(name)} == {"other"}
    return is_copy and not stages_of_name(job.context.environment) and not any(map(names_deployment, names))


def _may_check_request(job: JobSigns) -> bool:
    """Return whether a job for pull requests may use its environment only to read, because it runs a plan."""
    plans = any(touch.tool in {"pulumi", "terraform"} for touch in job.context.actions.touches)
    return plans and "pull_request" in job.causes and not any(map(names_deployment, job.names))


def _rate_without_key(
    effect: UnknownCommand, job: JobSigns, *, is_named: bool, is_in_deployment: bool
) -> UnreadStep | None:
    """Return an unknown command that may deploy, although none of its secrets is named like a key for deployments."""
    context, clues = job.context, job.clues(effect.at)
    has_session = names_deployment(effect.command) and any(each.tool == "kubectl" for each in context.actions.touches)
    has_access = job.has_own_runner or job.has_identity or has_session
    if is_named and is_in_deployment and (has_access or (job.has_gate and clues.images)):
        return UnreadStep(effect, [""], True)
    if job.is_elsewhere(effect.at) and not is_production_deployment(job):
        return None
    hooks = sorted(filter(may_be_deploy_hook, clues.credentials)) if _REQUEST.search(effect.command) else []
    if hooks and is_in_deployment and any(map(names_start_of_deployment, clues.titles[:1])):
        return UnreadStep(effect, hooks, not clues.is_possible)
    secrets = [name for name in sorted(clues.credentials) if is_named and _may_be_misnamed(name, effect, job)]
    is_aimed = (is_named and is_in_deployment) or (
        job.named_stages == {"production"} and _names_production(effect, job)
    )
    if is_aimed and job.is_releasing:  # an earlier step can leave its access to this one
        secrets = secrets or sorted(filter(may_deploy_with, context.secrets - job.git_credentials))
        secrets = secrets or (["all secrets"] if job.has_all_secrets else [])
    if is_in_deployment or (job.is_releasing and context.actions.publishes):
        secrets = secrets or hooks
    is_server = job.has_own_runner and job.is_releasing
    is_suggested = (is_server and _names_production(effect, job)) or (
        job.is_releasing and effect.runs == "deployment" and bool(context.secrets or context.actions.logins)
    )
    if not (secrets or context.actions.touches or job.hands_over) and (is_suggested or is_production_deployment(job)):
        secrets = [_RUNNER if is_server else "a token for GitHub"]  # a platform can deploy what the token changes
    is_release = is_named and bool(clues.images) and is_production_deployment(job)
    if job.is_releasing and context.actions.publishes and any(map(names_start_of_deployment, clues.titles[:1])):
        is_release = is_release or _names_production(effect, job)
    is_release = is_release or (
        job.is_releasing and is_in_deployment and bool(_DEPLOY_ACTION.fullmatch(effect.command))
    )
    is_release = is_release and not clues.is_possible
    return UnreadStep(effect, secrets, is_release and context.secrets.issuperset(secrets)) if secrets else None


def _names_production(effect: UnknownCommand, job: JobSigns) -> bool:
    """Return whether the arguments of a command name production, and it does not address the runner itself."""
    arguments = job.clues(effect.at).arguments
    is_local = not job.context.actions.has_tunnel and any(map(_LOOPBACK.search, arguments))
    return "production" in stages_of_arguments(arguments) and not is_local


def _applies(effect: UnknownCommand, credentials: list[str], job: JobSigns) -> bool:
    """Return whether a job for releases gives the key of a server or cloud to a command such as `TOOL apply`, or to an
    action that is named after a deployment tool."""
    actions = job.context.actions
    is_explained = actions.uploads or actions.tag_creations or any(map(names_other_work, job.telling_names))
    if not job.is_releasing or is_explained or not any(not name or is_for_infrastructure(name) for name in credentials):
        return False
    if _ACTION.fullmatch(effect.command):
        return find_target(find_action_tool(effect.command), []).action
    verbs = {"apply", "publish", "push", "up"} if any(map(is_for_hosting, credentials)) else {"apply"}
    return not verbs.isdisjoint(effect.command.split()[1:4])


def _maintains_production(effect: UnknownCommand, credentials: list[str], job: JobSigns) -> bool:
    """Return whether a job that is named after production gives the key of a server or cloud to a command such as
    `TOOL restart`."""
    has_access = any(not name or is_for_infrastructure(name) for name in credentials)
    is_named = job.named_stages == {"production"} and not any(map(names_other_work, job.telling_names))
    return has_access and is_named and names_maintenance(effect.command) and not job.is_for_requests


def _runs_other_work(command: str, *, is_named: bool) -> bool:
    """Return whether a command names other work. In a step that is named like a deployment, the values of its options
    do not count, because they name the service."""
    if _is_listed_deployment(command) or _APPLIES_OBJECT.match(command):
        return False
    command = command.partition("@")[0] if _ACTION.fullmatch(command) else command  # its version shows no purpose
    return bool(_SETS_UP.fullmatch(command) or _COMPARES.match(command)) or names_other_work(
        _OPTION_VALUE.sub(r"\1", command) if is_named else command
    )


def _writes_file(clues: Clues) -> bool:
    """Return whether a program and its step name other work, and the result is a local file. The names of its files
    then show no purpose."""
    text = " ".join(clues.arguments)
    if " --out" not in text or not _OUTPUT_FILE.search(text) or len({tuple(each[:2]) for each in clues.variants}) > 1:
        return False
    program, _, options = text.partition(" -")
    is_requested = any(names_deployment(word) for word in options.split() if "." not in word)
    return not is_requested and all(map(names_other_work, [program, *clues.titles[:1]]))


def _may_be_misnamed(secret: str, effect: UnknownCommand, job: JobSigns) -> bool:
    """Return whether a step that is named like a deployment may deploy with a secret whose name suggests another use. A
    token for GitHub can hand the deployment over to another repository."""
    if is_for_git_host(secret) or secret in job.git_tokens:
        return not is_harmless(secret)
    service = secret.partition("_")[0].lower()
    if is_harmless(secret) and _ACTION.fullmatch(effect.command) and f"/{service}-deploy" in effect.command.lower():
        return False  # the action reports a deployment to this service
    is_suggested = names_deployment(secret) or job.find_stage(effect.at) == "production"
    return is_suggested and names_deployment(effect.command) and not is_public_name(secret)


def _builds_for_neighbor(job: JobSigns) -> bool:
    """Return whether a job builds an image, and only another job of its pipeline is named like a deployment."""
    is_building = bool(job.context.actions.builds) and not job.context.environment
    return is_building and job.has_deploying_neighbor and not any(map(names_deployment, job.names))


def _is_deployment_job(job: JobSigns) -> bool:
    """Return whether a job has an environment, or it or its pipeline is named like a deployment. Another job can explain
    the name of the pipeline, unless this job has access to a server or cloud, or a name shows its stage."""
    if any(names_deployment(name) and not names_other_work(name) for name in job.purpose_names):
        return True
    if any(map(names_other_work, job.telling_names)):
        return False
    environment = job.context.environment
    is_publication = names_publication(environment) or bool(job.context.actions.uploads)
    has_access = job.has_own_runner or job.has_identity or any(map(is_for_infrastructure, job.context.secrets))
    names = job.pipeline_names if has_access or job.named_stages or not job.has_deploying_neighbor else []
    return (bool(environment) and not is_publication) or any(map(names_deployment, names))


def is_production_deployment(job: JobSigns) -> bool:
    """Return whether a job runs for releases and is named like a deployment, and a name or its environment indicates
    production."""
    names = (name for name in job.purpose_names if names_deployment(name) and not names_other_work(name))
    environment = stages_of_name(job.context.environment) or job.named_stages
    return job.is_releasing and any((stages_of_title(name) or environment) == {"production"} for name in names)


def _is_for_production(effect: UnknownCommand, job: JobSigns) -> bool:
    """Return whether the environment or the settings of a command name production, and its job names no other work."""
    stages = stages_of_name(job.context.environment) or stages_of_arguments(job.clues(effect.at).settings)
    name = job.names[0] if job.has_deploying_neighbor else job.names[0].lower().removeprefix("build")
    return "production" in stages and not job.is_for_requests and not names_other_work(name)


def _is_unexplained(job: JobSigns) -> bool:
    """Return whether a job runs for releases, and neither its effects nor its names show what it is for."""
    actions = job.context.actions
    has_effects = actions.uploads or actions.tag_creations
    is_routine = "schedule" in job.causes or "pull_request" in job.causes
    names = [*job.telling_names, *(name for name in job.pipeline_names if name.lower() != "build")]
    return job.is_releasing and not (has_effects or is_routine or any(map(names_other_work, names)))


def _deploys_with_own_key(step: UnreadStep, changes: list[Touch], job: JobSigns) -> bool:
    """Return whether an unknown command deploys with a secret that no known change of its job gets. An action needs
    the key of a server or platform, because many actions only report a deployment."""
    used = {name for touch in changes for name in list_credentials(touch, job)}
    command, clues = step.effect.command, job.clues(step.effect.at)
    keys = list(filter(may_deploy_with, clues.credentials - used - job.git_credentials))
    if not _ACTION.fullmatch(command):
        return bool(keys) and "deploy" in command.split()[1:3]
    is_titled = any(map(names_start_of_deployment, clues.titles[:1]))
    is_named = is_titled or _DEPLOY_ACTION.fullmatch(command) is not None
    is_published = names_publication(command.partition("@")[0]) and any(map(is_for_hosting, keys))
    return is_published or (is_named and any(map(is_for_infrastructure, keys)))


def _adds_to(changes: list[Touch], step: UnreadStep, job: JobSigns, scope: Scope) -> bool:
    """Return whether the known changes of a job do not explain an unknown command."""
    stage = job.find_stage(step.effect.at)
    deployments = [touch for touch in changes if touch.verb == "deploy" and not touch.commits]
    title = job.clues(step.effect.at).titles[:1]
    has_own_step = _ACTION.fullmatch(step.effect.command) or (
        any(map(names_start_of_deployment, title))
        and all(title[0] not in job.clues(each.at).titles for each in changes)
    )
    is_named_step = has_own_step and _is_named_deployment(step.effect, job)
    if step.deploys and (is_named_step or names_deployment(step.effect.command)) and not deployments:
        return True
    if step.deploys and _deploys_with_own_key(step, changes, job):
        return True
    if any(on_production(touch, scope) or job.find_stage(touch.at) == "production" for touch in changes):
        return False
    declared = job.context.production_secrets.intersection(step.credentials)
    is_declared = any(map(is_for_infrastructure, declared)) if deployments else bool(declared)
    are_elsewhere = all(job.is_elsewhere(touch.at, touch.namespace or touch.environment) for touch in changes)
    if are_elsewhere and step.deploys and stage == "production":
        return True
    return is_declared or (step.deploys and not deployments and _is_named_deployment(step.effect, job))
