"""Record the effects of a called workflow that was not read, or that runs unknown commands."""

import re
from collections.abc import Set as AbstractSet
from functools import reduce
from typing import NamedTuple

from msgspec.structs import replace

from auditor.analysis.production.other_stages import is_for_developer_branches
from auditor.analysis.production.signs import JobSigns, Question
from auditor.analysis.production.unread_ratings import UnreadStep
from auditor.analysis.production.unread_records import limit_question
from auditor.analysis.steps.context import Clues, JobContext
from auditor.analysis.steps.effects.deployments import record_touch
from auditor.analysis.steps.effects.unknown_effects import suggests_deployment
from auditor.analysis.steps.images.implied_images import NAMES_IMAGE_PUSH, disables_push
from auditor.analysis.tools.suggestions import suggest_action
from auditor.analysis.vocabulary.purposes import (
    names_database,
    names_deployment,
    names_documentation,
    names_documentation_site,
    names_free_text,
    names_maintenance,
    names_operation,
    names_other_work,
    remove_sentences,
    stages_of_arguments,
    stages_of_name,
    stages_of_title,
)
from auditor.analysis.vocabulary.secrets import (
    is_chat_webhook,
    is_confidential,
    is_for_image_registry,
    is_for_infrastructure,
    is_harmless,
)
from auditor.analysis.vocabulary.stages import resembles_production
from auditor.collectors.github_actions import known_actions
from auditor.collectors.github_actions.calls.declared_actions import SETTING, Declaration, find_declaration
from auditor.collectors.github_actions.calls.expand import JobNode
from auditor.collectors.github_actions.calls.other_actions import suggests_scan
from auditor.collectors.github_actions.calls.received_images import WHOLE_NAME
from auditor.collectors.github_actions.credentials.permissions import permissions_of
from auditor.collectors.github_actions.jobs.possible_releases import may_publish
from auditor.collectors.github_actions.known_actions.step import ActionStep
from auditor.collectors.github_actions.parsing.workflow import local_path
from auditor.collectors.github_actions.values.conditions import skips_target_requests
from auditor.collectors.github_actions.values.lookup import Lookup
from auditor.model.configuration import Scope
from auditor.model.evidence import Assumed
from auditor.model.facts.actions import ImageSetting, Trace
from auditor.model.place import At
from auditor.model.record import Remark
from auditor.readers.text.located import Text

# Names of called workflows that manage issues and pull requests, or send messages.
_HARMLESS_CALL = re.compile(
    r"label|issue|stale|triage|assign|comment|welcome|add-.*project|references|auto-?merge|dependabot"
    r"|asana|jira|slack|notif",
    re.IGNORECASE,
)
# Names of calls that publish a chart, or deploy it.
_CHART = re.compile(r"helm|chart", re.IGNORECASE)
_TASK = re.compile(r"migrat|restart|run[ _-]task", re.IGNORECASE)
_CONTAINERS = re.compile(
    r"(?i)image|digest|docker|container|registry|ghcr|helm|chart|kube|k8s|kustomize|argo|gitops|namespace|cluster|cloud.?run"
    r"|(?<![a-z])(?:acr|aks|ecr|ecs|eks|gke|tags?)(?![a-z])"
)
_BESIDE_DEPLOYMENT = re.compile(r"(?i)(?<![a-z])(?:pre|post|before|after)[ _-]deploy")
_PREFLIGHT = re.compile(r"(?i)pre[_-]?flight\.ya?ml$")
_TARGET_INPUT = re.compile(r"(?i)(?:app|application|cluster|namespace|service)(?:[_-]?name)?")
_LATEST = re.compile(r"(?<![\w-])latest(?![\w-])")
_IMAGE_NAME = re.compile(r"(?i)image[_-]?name")
_IMAGE_OR_DIGEST = re.compile(r"(?i)image|digest")
_TEXT_CHECK = re.compile(
    r"(?i)(?<![a-z])titles?(?![a-z])|changelog|commit[_-]?(?:lint|message)|(?:conventional|semantic)[_-](?:commit|pr|pull)"
    r"|(?<![a-z])(?:cla|dco|(?:all|existing|validate|verify)[_-]contributors?|spell(?:ing|check)?|branch[_-]name)(?![a-z])"
)
_SERVICE_TEST = re.compile(
    r"(?i)(?:(?:_|call|reusable|run|shared)[_-]?)?(?:(?:acceptance|cypress|e2e|end-to-end|lighthouse|playwright|smoke)"
    r"[_-]?){1,2}(?:test(?:s|ing)?)?\.ya?ml"
)
_LINTER = re.compile(
    r"(?i)(?:reusable.)?(?:(?:action|es|hado|yaml)lint|flake8|mypy|prettier|rubocop|ruff|shellcheck)\.ya?ml"
)
_CODE_CHECK = re.compile(r"(?i)test|scan|secur|(?<![a-z])(?:and|ci)(?![a-z])")
_WHOLE_PIPELINE = re.compile(r"(?i)audit|build|check|cicd|lint|pipeline|release|valid|verif")
_BUILDS = re.compile(r"build|publish|release", re.IGNORECASE)


class _Signs(NamedTuple):
    """What the names and credentials of a call indicate."""

    is_named: bool
    """Whether the workflow or the job is named after a deployment."""
    is_other_work: bool
    """Whether a name indicates other work, such as a test or documentation."""
    is_maintenance: bool
    may_deploy: bool
    """Whether it receives credentials, and is not clearly other work."""
    texts: list[str]
    """The names of the workflow, the job, the inputs and the secrets that give access."""


def record_unread_call(lookup: Lookup, job: JobSigns, scope: Scope) -> None:
    """Record the known or declared effects of a call. Otherwise, it can deploy if it receives secrets or an identity."""
    node, context = lookup.node, job.context
    assert node.job.uses is not None
    name, at = node.job.uses.text.partition("@")[0], node.job.uses.at
    if node.hint_type:
        context.actions.hint_types[node.hint] = node.hint_type
    declared = _find_declaration(lookup, context, node.job.at)
    call = _describe_call(lookup, context, node.job.at)
    if declared is not None:
        with declared.begin() as evaluated:
            if not (known_actions.has_handler(call.name) and known_actions.run_action(call)):
                context.add_unknown_effect(node.problem, at, name[:200])
        declared.record(evaluated)
        return
    if known_actions.run_action(call):
        return
    context.add_unknown_effect(node.problem, at, node.job.uses.text[:200])
    file_name = name.rpartition("/")[2]
    has_secrets = any(is_confidential(name) and not is_chat_webhook(name) for name in context.secrets)
    has_secrets = has_secrets or node.job.inherits_secrets
    if has_secrets:
        context.mark_unknown(("disclosures",), node.problem, at, node.hint)
    if _only_reports(file_name, node, job):
        return
    if _may_sign(file_name, node, job, has_secrets=has_secrets):
        context.mark_unknown(("signs", "attests"), node.problem, at, node.hint)
    if (has_secrets or not skips_target_requests(lookup)) and not _has_known_purpose(file_name, job):
        context.mark_unknown(("checks",), node.problem, at, node.hint)
    if _builds_side_branches(file_name, node, job) and not job.declaration(scope):
        value = f"`{file_name}` was not read, and is assumed only to build branches under development"
        values = (file_name,)
        what = f"build in {job.identity}"
        job.assumption = Assumed(
            code="job.build", subject=job.identity, values=values, what=what, value=value, line=job.setting("jobs")
        )
        return
    _record_possible_changes(name, node, job, scope, at)
    if (clues := job.clues(at)).images:
        from auditor.collectors.github_actions.calls.call_images import find_tagged_images

        follows_build = any(_BUILDS.search(need.text) for need in node.job.needs)
        clues.images = find_tagged_images(call, follows_build=follows_build) or clues.images
    if not disables_push(node.job.inputs):
        _record_possible_images(file_name, node, job, at)


def _record_possible_images(file_name: str, node: JobNode, job: JobSigns, at: At) -> None:
    """Record that a call may push an image, from the strongest sign to the weakest."""
    context = job.context
    if _may_release(file_name, node, job):
        message = f"the job calls `{file_name}`, which was not read and may push an image"
        context.actions.possible_release = Remark(message=message, at=at)
        context.actions.possible_images = [it.text for it in node.job.inputs.values() if WHOLE_NAME.fullmatch(it.text)]
    inputs = node.job.inputs if job.has_identity and job.is_releasing and "build" in file_name else ()
    names = [file_name, *(name for name in inputs if _IMAGE_NAME.fullmatch(name))]
    if NAMES_IMAGE_PUSH.search(" ".join(names)):  # the token of the job can be enough
        context.mark_unknown(("publishes",), node.problem, at, node.hint)
    elif (job.is_unread_deployment and not context.actions.touches) or _BUILDS.search(file_name):
        _record_possible_push(node, job, at)
    elif job.doubted and job.is_releasing and any(map(_BUILDS.search, job.names)) and _has_image(node, job):
        job.possible_push = Question(node.problem, node.hint, at)


def _may_sign(file_name: str, node: JobNode, job: JobSigns, *, has_secrets: bool) -> bool:
    """Return whether a call gets an identity or a secret, and an image or a digest. A deployment gets them too."""
    if not (has_secrets or permissions_of(node).allows_write("id-token")) or _is_for_deployment(file_name, node, job):
        return False
    texts = [f"{name} {text.text}" for name, text in node.job.inputs.items()]
    return any(_IMAGE_OR_DIGEST.search(text) or WHOLE_NAME.match(text.partition(" ")[2]) for text in texts)


def _builds_side_branches(file_name: str, node: JobNode, job: JobSigns) -> bool:
    """Return whether a call only builds the branches of developers, and no name or secret suggests a deployment or
    production."""
    if set(job.causes) != {"push"} or not is_for_developer_branches(job) or node.job.inherits_secrets:
        return False
    if job.context.production_secrets & job.context.secrets or any(map(is_for_infrastructure, job.context.secrets)):
        return False
    inputs = (remove_sentences(text.text) for name, text in node.job.inputs.items() if not names_free_text(name))
    words = [*job.branches, *job.choices, *job.context.secrets, *inputs]
    is_production = "production" in job.named_stages or any(map(resembles_production, words))
    is_production = is_production or any(_LATEST.search(word) for word in words)
    return "build" in file_name and not (is_production or _is_for_deployment(file_name, node, job))


def _may_release(file_name: str, node: JobNode, job: JobSigns) -> bool:
    """Return whether a call can reach a registry and may have an image. A Dockerfile alone does not show that a
    deployment to another environment builds one."""
    has_secrets = node.job.inherits_secrets or any(
        is_confidential(name) and not is_harmless(name) for name in job.context.secrets
    )
    has_access = has_secrets or job.has_identity or permissions_of(node).allows_write("packages")
    if not has_access or not may_publish(file_name) or _checks_text(file_name):
        return False
    may_build = job.named_stages != {"other"} or any(map(_BUILDS.search, [file_name, *job.names]))
    return _has_image(node, job) if may_build else _names_image(node, job)


def _has_known_purpose(file_name: str, job: JobSigns) -> bool:
    """Return whether a workflow only checks texts, tests a running service, or is named after an operation such as a
    deployment and not after a check. The controls still treat it as a possible linter or test."""
    names = " ".join([file_name, *job.names, *job.context.secrets])
    may_check = _CODE_CHECK.search(names) or _WHOLE_PIPELINE.search(names) or suggests_scan(names)
    tests_service = _SERVICE_TEST.fullmatch(file_name) and not suggests_scan(names)
    return bool((names_operation(file_name) and not may_check) or tests_service) or _checks_text(file_name)


def _checks_text(file_name: str) -> bool:
    """Return whether a workflow is named after one linter, documentation, titles, commit messages or the list of
    contributors, and not after other checks."""
    is_named = _TEXT_CHECK.search(file_name) or _LINTER.fullmatch(file_name) or names_documentation_site(file_name)
    return bool(is_named) and not _CODE_CHECK.search(file_name)


def _record_possible_push(node: JobNode, job: JobSigns, at: At) -> None:
    """Record that a call which builds or deploys may push an image, if it can reach a registry."""
    context = job.context
    has_registry = permissions_of(node).allows_write("packages") or any(map(is_for_image_registry, context.secrets))
    if has_registry and "pull_request" in job.causes:
        context.mark_unknown(("uploads",), node.problem, at, node.hint)
    may_log_in = job.is_unread_deployment or node.job.inherits_secrets
    may_push = has_registry or (may_log_in and context.workspace.has_dockerfile())
    if may_push and job.is_releasing and not job.is_elsewhere(at):
        job.possible_push = Question(node.problem, node.hint, at)


def _has_image(node: JobNode, job: JobSigns) -> bool:
    """Return whether a call, an earlier job or the repository shows any sign of an image."""
    return _names_image(node, job) or job.context.workspace.has_dockerfile()


def _names_image(node: JobNode, job: JobSigns) -> bool:
    context, uses = job.context, node.job.uses.text if node.job.uses else ""
    texts = [uses, *job.names, *context.secrets, *node.job.inputs, *(text.text for text in node.job.inputs.values())]
    is_built = any(each.builds or each.pushed_images or each.unknown_lists for each in context.earlier_jobs.values())
    has_registry = permissions_of(node).allows_write("packages")
    return is_built or has_registry or any(map(_CONTAINERS.search, texts))


def _list_purposes(file_name: str, job: JobSigns) -> list[str]:
    """Return the names that can show a deployment. A build or test only runs before or after one, as in `pre-deploy`."""
    is_beside = job.has_deploying_neighbor and names_other_work(file_name)
    return [file_name, *(name for name in job.purpose_names if not (is_beside and _BESIDE_DEPLOYMENT.search(name)))]


def _is_for_deployment(file_name: str, node: JobNode, job: JobSigns) -> bool:
    """Return whether the names of a call, or an environment together with a key, indicate a deployment."""
    names = _list_purposes(file_name, job)
    has_target = "environment" in node.job.inputs and any(map(is_for_infrastructure, job.context.secrets))
    return has_target or any(names_deployment(name) and not names_other_work(name) for name in names)


def _only_reports(file_name: str, node: JobNode, job: JobSigns) -> bool:
    """Return whether a call manages issues or sends messages. A message about a deployment needs no other secrets."""
    if not _HARMLESS_CALL.search(file_name) or _is_for_deployment(file_name, node, job):
        return False
    has_access = node.job.inherits_secrets or not all(map(is_harmless, job.context.secrets))
    return not suggests_deployment(file_name) or (names_other_work(file_name) and not has_access)


def _record_possible_changes(workflow: str, node: JobNode, job: JobSigns, scope: Scope, at: At) -> None:
    """Record a call as a deployment or as a question, if its credentials and names permit this."""
    context, file_name = job.context, workflow.rpartition("/")[2]
    signs = _read_signs(file_name, node, job)
    if signs.is_named and "pull_request" in job.causes:  # also for another environment, it can publish
        context.mark_unknown(("uploads",), node.problem, at, node.hint)
    hint = f"{node.hint} {suggest_action(workflow, node.job.inputs, (), context.workspace.tools)}".strip()
    context.actions.hint_types[hint] = node.hint_type or "declaration"

    if declaration := job.declaration(scope):  # it outranks every guess
        if declaration == "production":
            _record_deployment(workflow, node, job, at, hint)
        return
    is_other_stage = job.find_stage(at) == "other"
    if signs.may_deploy and not signs.is_named and _is_production_task(file_name, node, job, at):
        _record_task(workflow, job, at)
    elif signs.may_deploy and job.is_releasing and not is_other_stage and _is_release(file_name, node, job, signs):
        _record_deployment(workflow, node, job, at, hint)
    elif not (is_other_stage and _shows_its_stage(file_name, job, signs)):
        _record_question(workflow, node, job, signs, at=at, hint=hint)


def _read_signs(file_name: str, node: JobNode, job: JobSigns) -> _Signs:
    """Return what the names and credentials of a call indicate."""
    context, has_all_secrets = job.context, node.job.inherits_secrets
    is_named = any(map(names_deployment, _list_purposes(file_name, job)))

    secrets = [name for name in context.secrets.difference(job.git_tokens) if context.may_deploy_with(name)]
    if is_named:  # a deployment can use a key of any name
        secrets += [name for name in context.secrets if not is_harmless(name)]
    may_log_in = is_named or job.is_releasing or "schedule" in job.causes or suggests_deployment(file_name)
    has_access = has_all_secrets or bool(secrets) or (may_log_in and permissions_of(node).allows_write("id-token"))

    # A build can include the deployment, unless another job deploys.
    names = [name for name in (file_name, *job.names) if "build" not in name.lower() or job.has_deploying_neighbor]
    # A workflow for charts can deploy them if it receives a key for that.
    titles = [name for name in (file_name, *job.names) if not _CHART.search(name)]
    if not (has_all_secrets or any(map(is_for_infrastructure, secrets))):
        titles.append(file_name)
    is_other_work = any(map(names_other_work, names)) or any(map(names_documentation, titles))

    is_suggested = suggests_deployment(file_name) or (has_all_secrets and any(map(suggests_deployment, job.names)))
    return _Signs(
        is_named=is_named,
        is_other_work=is_other_work,
        is_maintenance=any(map(names_maintenance, names)),
        may_deploy=has_access and (is_named or is_suggested or not is_other_work),
        texts=[file_name, *job.names, *node.job.inputs, *secrets],
    )


def _list_titled_stages(file_name: str, job: JobSigns) -> AbstractSet[str]:
    """Return the environments in the names of a job, or else in the name of the called workflow."""
    return {stage for name in job.names for stage in stages_of_title(name)} or stages_of_title(file_name)


def _shows_its_stage(file_name: str, job: JobSigns, signs: _Signs) -> bool:
    """Return whether the call itself shows that it is for another environment, and not only its pipeline."""
    return (
        bool(job.choices) or signs.is_named or job.removes_previews or _list_titled_stages(file_name, job) == {"other"}
    )


def _is_release(file_name: str, node: JobNode, job: JobSigns, signs: _Signs) -> bool:
    """Return whether a call is named after a deployment, or its target is production."""
    if job.has_deploying_neighbor and not signs.is_named and _PREFLIGHT.search(file_name):
        return False  # it remains a question
    targets = (text.text for name, text in node.job.inputs.items() if _TARGET_INPUT.fullmatch(name))
    stages = (
        _list_titled_stages(file_name, job)
        or {stage for name in job.choices for stage in stages_of_name(name)}
        or stages_of_arguments(text for text in targets if "$" not in text)
    )
    is_for_production = stages == {"production"} and not (signs.is_other_work or any(map(names_database, signs.texts)))
    return is_for_production or _is_for_deployment(file_name, node, job)


def _record_deployment(workflow: str, node: JobNode, job: JobSigns, at: At, hint: str) -> None:
    """Record a call as a deployment, of which neither the image nor the checks are known."""
    image = ImageSetting(key="image", form="reference", trace=Trace(kind="unknown", text=workflow), at=at)
    job.context.actions.clues[at] = Clues(
        assignments=[f"{name}={value.text}" for name, value in node.job.inputs.items()],
        credentials=set(job.context.secrets),
        images=[image] if _has_image(node, job) else [],
        hint=hint,
    )
    job.is_unread_deployment = True
    job.context.mark_unknown(("digest_checks", "releases", "smokes"), node.problem, at, hint)


def _record_question(workflow: str, node: JobNode, job: JobSigns, signs: _Signs, *, at: At, hint: str) -> None:
    """Record the question whether a call changes production, if it has credentials or is named after a deployment."""
    actions = job.context.actions
    if signs.may_deploy:
        reason = "It receives credentials"
        if signs.is_named or signs.is_other_work or signs.is_maintenance:  # otherwise, the workflow can do anything
            has_all = node.job.inherits_secrets
            limit_question(actions, signs.texts, may_deploy=signs.is_named, is_call=True, has_all_secrets=has_all)
        if not local_path(workflow):
            job.doubted = [at]
    elif signs.is_named and job.is_releasing and not signs.is_other_work:
        reason = "It may deploy with its own runner or environment"
        limit_question(actions, signs.texts, may_deploy=True, is_call=True)
        job.doubted, job.has_credentials = [at], False
    else:
        return
    question = job.ask(f"{node.problem}. {reason}", at, hint)
    job.context.mark_unknown(("touches",), question.reason, at, question.hint)


def _is_production_task(file_name: str, node: JobNode, job: JobSigns, at: At) -> bool:
    """Return whether a call runs a command in production or migrates its database, according to its names or inputs."""
    commands = [text.text for name, text in node.job.inputs.items() if name.lower() == "command"]
    has_task = any(map(_TASK.search, [file_name, *job.names])) or any(map(_is_task_command, commands))
    return has_task and job.is_releasing and job.find_stage(at) == "production"


def _is_task_command(command: str) -> bool:
    """Return whether an input contains a whole command that suggests no deployment, and not only a subcommand."""
    return (
        " " in command and not command.startswith(("$", "apply", "install", "up")) and not suggests_deployment(command)
    )


def _record_task(workflow: str, job: JobSigns, at: At) -> None:
    """Record a call that runs a command in production or migrates its database."""
    context, job.is_unread_deployment = job.context, True
    context.actions.clues[at] = Clues(credentials=set(context.secrets))
    context.actions.migration_scripts.update(effect.command for effect in context.actions.unknown_effects)
    credentials = sorted(filter(context.may_deploy_with, context.secrets)) or [""]
    migrates = any("migrat" in name.lower() for name in (workflow, *job.names))
    verb, command = ("migrate", None) if migrates else ("change", "")
    record_touch(context, at, verb, workflow, credentials=credentials[:1], command=command, unread=True)


def apply_call_declaration(steps: list[UnreadStep], context: JobContext, lookup: Lookup) -> list[UnreadStep]:
    """Replace the unknown commands in a called workflow by the effect that a user describes for this workflow, and return
    the commands that remain. For a workflow of another repository, suggest a description."""
    calls, caller = list[JobNode](), lookup.node.caller
    while caller is not None and steps:
        calls, caller = [caller, *calls], caller.caller
    actions = context.actions
    for call in calls:
        at, unknown = steps[0].effect.at, list(actions.unknown_effects)
        if (declared := _find_declaration(replace(lookup, node=call, env=()), context, at)) is not None:
            declared.record(declared.begin(is_whole_job=True))
            remaining = [step for step in steps if step.effect in actions.unknown_effects]
            if declared.tool.name == SETTING:  # the facts keep the commands
                actions.unknown_effects = unknown
            return remaining
        if call.job.uses is not None and not local_path(call.job.uses.text):
            clues, name = actions.clues.setdefault(at, Clues()), call.job.uses.text.partition("@")[0]
            clues.hint = clues.hint or suggest_action(name, call.job.inputs, (), context.workspace.tools)
    return steps


def _find_declaration(lookup: Lookup, context: JobContext, at: At) -> Declaration | None:
    """Return the rows of a user for each value of the matrix of a call, None unless all of them have one."""
    job = lookup.node.job
    if not context.workspace.tools.tools:
        return None
    legs = job.matrix.legs if job.matrix is not None else ()
    variants = (replace(lookup, leg=leg, env=(job.secrets,)) for leg in legs or [{}])
    found = [find_declaration(_describe_call(each, context, at), job.inputs, each) for each in variants]
    return reduce(Declaration.join, filter(None, found)) if all(found) else None


def _describe_call(lookup: Lookup, context: JobContext, at: At) -> ActionStep:
    """Return a call in the form of a step that uses an action."""
    job = lookup.node.job
    name, _, reference = job.uses.text.partition("@") if job.uses is not None else ("", "", "")
    inputs = {key.lower(): Text(lookup.fill(text.text), text.at, text.literal) for key, text in job.inputs.items()}
    return ActionStep(name.lower(), reference, None, inputs, context, at)
