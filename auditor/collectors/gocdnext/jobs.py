"""Build the facts of jobs: their effects, images, secrets and order."""

import itertools
from collections.abc import Callable, Iterator, Mapping

from msgspec import UNSET
from msgspec.structs import replace

from auditor.analysis.production.signs import JobSigns
from auditor.analysis.production.unread_records import record_unread_steps
from auditor.analysis.production.unread_steps import find_unread_steps
from auditor.analysis.steps import across_jobs
from auditor.analysis.steps.context import Actions, Clues, JobContext
from auditor.analysis.steps.effects.attesting import note_cosign_image
from auditor.analysis.steps.effects.deployments import record_touch
from auditor.analysis.steps.effects.unknown_effects import may_deploy
from auditor.analysis.steps.images.implied_images import add_pushed_images
from auditor.analysis.steps.images.remaining_images import add_remaining_images
from auditor.analysis.steps.images.repository_images import find_pushed_images
from auditor.analysis.steps.inputs.downloads import finish_downloads
from auditor.analysis.steps.job_fields import action_fields, job_gap, list_unread, remove_duplicates, without_literals
from auditor.analysis.steps.scripts.scripts import note_missing_outputs, run_script
from auditor.analysis.vocabulary.purposes import names_deployment, names_free_text
from auditor.analysis.vocabulary.stages import names_other_environment
from auditor.collectors.gocdnext import plugin_steps
from auditor.collectors.gocdnext.context import PipelineContext, job_context, script_constants
from auditor.collectors.gocdnext.credentials import find_authentication, is_secret_used, record_leaked_inputs
from auditor.collectors.gocdnext.graph import sort_by_needs
from auditor.collectors.gocdnext.job_inputs import list_job_inputs
from auditor.collectors.gocdnext.pipeline import Job, Pipeline, Plugin, text_of
from auditor.collectors.gocdnext.plugins import NOTIFICATION_STAGE, notification_jobs
from auditor.collectors.gocdnext.value_inputs import record_value_inputs
from auditor.model.facts import pipelines as facts
from auditor.model.facts.actions import IdentityToken, JobImage, Secret, Touch
from auditor.model.gap import Gap
from auditor.model.place import At
from auditor.model.record import Fact
from auditor.readers.text.images import split
from auditor.readers.text.located import Text

MAX_MATRIX_CELLS = 32
TOOL = "gocdnext"


def analyze_jobs(pipeline_context: PipelineContext) -> dict[str, JobSigns]:
    """Return the jobs of a pipeline with their effects, by name. Approval gates and notifications are jobs too."""
    pipeline, order = pipeline_context.pipeline, pipeline_context.order
    gates = [name for name, job in pipeline.jobs.items() if job.is_gate]
    analyzed: dict[str, JobSigns] = {}
    done: dict[str, Actions] = {}  # by job ID
    needs = {name: _referenced_jobs(job, pipeline) for name, job in pipeline.jobs.items()}
    deploying = set(filter(names_deployment, pipeline.jobs))
    contexts = {name: job_context(pipeline.jobs[name], pipeline_context, done) for name in sort_by_needs(needs)}
    for name, context in contexts.items():
        signs = analyzed[name] = _analyze_job(pipeline.jobs[name], context, pipeline_context, deploying)
        signs.has_gate = bool(gates) and any(order.precedes(gate, name) for gate in gates)
        done[signs.identity] = signs.context.actions
    for job in notification_jobs(pipeline, pipeline_context.version):
        context = job_context(job, pipeline_context, {})
        analyzed[f"{NOTIFICATION_STAGE}/{job.name}"] = _analyze_job(job, context, pipeline_context, deploying)
    return analyzed


def job_facts(pipeline_context: PipelineContext, analyzed: Mapping[str, JobSigns]) -> Iterator[tuple[str, Fact] | Gap]:
    """Yield the facts of the jobs that `analyze_jobs` returned, with the gaps of unknown values."""
    pipeline, order = pipeline_context.pipeline, pipeline_context.order
    by_name = {name: analyzed[name].context.actions for name in pipeline.jobs}
    across_jobs.mark_released(by_name.values(), [start.cause for start in pipeline.starts], pipeline_context.scope)
    first_executable = next((name for name, job in pipeline.jobs.items() if job.is_executable), "")
    gate_ids = [analyzed[name].identity for name, job in pipeline.jobs.items() if job.is_gate]
    by_tag = any(pipeline.find_starts("tag"))
    for name, job in pipeline.jobs.items():
        signs, before = analyzed[name], [analyzed[other.name] for other in order.jobs_before(name)]
        earlier = {other.identity: other.context for other in before}
        actions, earlier_actions = by_name[name], [other.actions for other in earlier.values()]
        gates = [identity for identity in gate_ids if identity in earlier]
        add_pushed_images(actions, earlier_actions)
        if actions.services and actions.follows_push:
            pushed = find_pushed_images([("", [*earlier_actions, actions])])
            add_remaining_images([actions], pushed, "", pipeline_context.scope)
        across_jobs.add_smoke_tests(actions, earlier_actions, pipeline_context.scope)
        across_jobs.resolve_release_tags(actions, earlier_actions, by_tag=by_tag)
        actions.inputs = list(list_job_inputs(job, earlier | {signs.identity: signs.context}, pipeline_context))
        records = _build_job(
            job, signs, pipeline_context, after=list(earlier), gates=gates, services=name == first_executable
        )
        yield from without_literals(records, signs.context)
    for job in notification_jobs(pipeline, pipeline_context.version):
        signs = analyzed[f"{NOTIFICATION_STAGE}/{job.name}"]
        yield from _build_job(job, signs, pipeline_context, after=[], gates=[], services=False)


def _referenced_jobs(job: Job, pipeline: Pipeline) -> list[str]:
    """Return the jobs whose outputs or artifacts this job may use."""
    names = [need.text for need in job.needs]
    names += [needed.from_job.text for needed in job.needs_artifacts if needed.from_job is not None]
    for text in job.texts:
        if "needs." in text.text:
            names += [part.split(".", 1)[0].split(" ", 1)[0] for part in text.text.split("needs.")[1:]]
    return [name for name in dict.fromkeys(names) if name in pipeline.jobs and name != job.name]


def _analyze_job(job: Job, context: JobContext, pipeline_context: PipelineContext, deploying: set[str]) -> JobSigns:
    """Return a job with its actions. `deploying`: the jobs of the pipeline that are named like a deployment."""
    # If the server deploys by itself (`deploy.target`), it does not run the script or plugin.
    # upstream: klinux/gocdnext docs/src/content/docs/concepts/native-deploy.md, up to 0.93
    if not job.is_gate and (job.deploy is None or job.deploy.target is None):
        programs = _analyze_steps(job, context, pipeline_context)
        record_value_inputs(job, context, pipeline_context, programs)
    if not job.is_gate:
        _record_markers(job, context, pipeline_context.locate)
    signs, actions = _describe_job(job, context, pipeline_context, deploying), context.actions
    if not actions.unreadable_reason and not any(touch.tool == TOOL for touch in actions.touches):
        question = record_unread_steps(find_unread_steps(signs, pipeline_context.scope), signs)
        if question is not None and not (
            context.production_credentials() or any(map(may_deploy, actions.unknown_effects))
        ):
            context.mark_unknown(("touches",), question.reason, question.at, question.hint)
        elif question is not None:  # the command may also build, publish or sign
            actions.unreadable_reason, actions.unreadable_hint, actions.unreadable_at = question
    return signs


def _describe_job(job: Job, context: JobContext, pipeline_context: PipelineContext, deploying: set[str]) -> JobSigns:
    """Return what shows whether a job changes production. Each of its commands can use all of its secrets."""
    actions = context.actions
    for at in {touch.at for touch in actions.touches} | {effect.at for effect in actions.unknown_effects}:
        clues = actions.clues.setdefault(at, Clues())
        clues.credentials |= context.secrets
        inputs = (context.fill(text.text) for name, text in job.inputs.items() if not names_free_text(name))
        clues.arguments = clues.arguments or list(inputs)
    return JobSigns(
        identity=context.identity,
        context=context,
        names=[job.name],
        pipeline_names=[pipeline_context.pipeline.name],
        locations={
            "job name": pipeline_context.locate(job.at),
            "pipeline name": pipeline_context.locate(pipeline_context.pipeline.at),
        },
        is_passive=job.is_gate or text_of(job.stage) == NOTIFICATION_STAGE,
        causes=pipeline_context.causes,
        branches=pipeline_context.branches,
        has_deploying_neighbor=bool(deploying - {job.name}),
        has_own_runner=not job.secrets and not job.id_tokens and (job.profile is not None or job.cluster is not None),
    )


def _analyze_steps(job: Job, context: JobContext, pipeline_context: PipelineContext) -> list[str]:
    """Record the actions of the job's plugin or script. Return the programs of the script and of the files it calls."""
    plugin = job.plugin
    if plugin is not None:
        _analyze_plugin(plugin, context, pipeline_context)
        record_leaked_inputs(plugin, context, pipeline_context.locate)
    elif job.script:
        note_cosign_image(text_of(job.image), context)
        state = run_script(
            *pipeline_context.join_script(job.script), context, constants=script_constants(context), may_repeat=False
        )
        note_missing_outputs(context)
        finish_downloads(context)
        return [command.name for command in state.commands]
    return []


def _analyze_plugin(plugin: Plugin, context: JobContext, pipeline_context: PipelineContext) -> None:
    """Record the actions of a plugin for each cell of the matrix. With more than MAX_MATRIX_CELLS cells, values that
    depend on the matrix stay unknown."""
    variables = context.variables
    matrix_values = {name: values for name, values in variables.items() if len(values) > 1}
    cells = list(itertools.islice(itertools.product(*matrix_values.values()), MAX_MATRIX_CELLS + 1))
    for cell in cells if len(cells) <= MAX_MATRIX_CELLS else [()]:
        context.variables = variables | {name: (value,) for name, value in zip(matrix_values, cell, strict=False)}
        plugin_steps.run_plugin(plugin, context, pipeline_context)
    remove_duplicates(context.actions)


def _build_job(
    job: Job, signs: JobSigns, pipeline_context: PipelineContext, *, after: list[str], gates: list[str], services: bool
) -> Iterator[tuple[str, Fact] | Gap]:
    """Yield the fact of a job, with the gaps of unknown values. `after`, `gates`: the IDs of the earlier jobs and gates."""
    identity, locate, actions = signs.identity, pipeline_context.locate, signs.context.actions
    at, pipeline = locate(job.at), pipeline_context.pipeline
    if actions.checks:
        actions.checks = across_jobs.limit_to_paths(actions.checks, _trigger_paths(pipeline))
    lists, gaps = action_fields(actions, identity, at, [secret.text for secret in job.secrets])
    yield from gaps
    if signs.question is not None and lists["touches"] is not None:
        yield job_gap(identity, "touches.namespace", *signs.question)
    authentication, (reason, hint) = find_authentication(job, lists["touches"], actions.used_tokens)
    if authentication is None:
        reason, hint = actions.unreadable_reason or reason, actions.unreadable_hint or hint
        yield job_gap(identity, "authentication", reason, hint, actions.unreadable_at or at)
    plugin = job.plugin
    yield (
        identity,
        facts.Job(
            at=at,
            pipeline=pipeline_context.identity,
            name=job.name,
            stage=text_of(job.stage),
            needs=[pipeline_context.job_id(need.text) for need in job.needs if need.text in pipeline.jobs],
            after=after,
            gates=gates,
            notification=text_of(job.stage) == NOTIFICATION_STAGE and job.name.startswith("_notify_"),
            plugin=plugin.name if plugin is not None else "",
            environment=job.marked_environment,
            cluster=text_of(job.cluster),
            docker=job.docker,
            isolated=text_of(job.profile),
            images=_job_images(job, pipeline_context, services=services),
            writes_cache=bool(job.cache) or UNSET,
            secrets=[
                Secret(name=secret.text, named=is_secret_used(job, pipeline, secret.text), at=locate(secret.at))
                for secret in job.secrets
            ],
            id_tokens=_build_id_tokens(job, locate),
            authentication=authentication,
            unread=list_unread(signs.context),
            **lists,
        ),
    )


def _trigger_paths(pipeline: Pipeline) -> tuple[str, ...]:
    """Return the paths to which pull requests (or pushes) must make changes to start the pipeline; () for all."""
    starts = list(pipeline.find_starts("pull_request")) or list(pipeline.find_starts("push"))
    return starts[0].paths if starts and all(start.paths for start in starts) else ()


def _build_id_tokens(job: Job, locate: Callable[[At], At]) -> list[IdentityToken]:
    return [
        IdentityToken(name=token.name, audiences=[audience.text for audience in token.audiences], at=locate(token.at))
        for token in job.id_tokens
        if token.honoured
    ]


def _job_images(job: Job, pipeline_context: PipelineContext, *, services: bool) -> list[JobImage]:
    images = []
    if job.plugin is not None:
        image, identity = _build_image(job.plugin.reference, "plugin", pipeline_context), job.plugin.identity
        images.append(replace(image, name=identity.name, tag=identity.tag, digest=identity.digest))
    elif job.image is not None and job.image.text and not job.is_gate:
        images.append(_build_image(job.image, "image", pipeline_context))
    for service in pipeline_context.pipeline.services if services else ():
        if service.image is not None and service.image.text:
            images.append(_build_image(service.image, "service", pipeline_context))
    return images


def _build_image(text: Text, role: str, pipeline_context: PipelineContext) -> JobImage:
    name, tag, digest = split(text.text)
    return JobImage(
        reference=text.text, name=name, tag=tag, digest=digest, role=role, at=pipeline_context.locate(text.at)
    )


def _record_markers(job: Job, context: JobContext, locate: Callable[[At], At]) -> None:
    """Record the deployment that the keys of the job declare, unless a command of the job already has an effect."""
    actions = context.actions
    if not job.is_executable:
        return
    has_changes = any(effect.verb != "observe" for effect in actions.touches)
    deploy = job.deploy
    if deploy is not None and deploy.target is not None:
        target = {name: value.text for name, value in deploy.target.items()}
        verb = "observe" if target.get("sync_mode", "").strip() == "observe" else "deploy"
        namespace, cluster = target.get("namespace", ""), target.get("cluster", "")
        record_touch(context, locate(deploy.at), verb, "argocd", namespace=namespace, cluster=cluster)
    elif deploy is not None and not has_changes:
        record_touch(context, locate(deploy.at), "deploy", TOOL)
    elif deploy is not None or (has_changes and not all(map(_is_incidental, actions.touches))):
        return
    elif job.environment is not None and job.environment.text.strip():
        only_observes = bool(actions.touches) and not actions.unknown_effects
        secrets = [name for name in context.production_credentials() if name in context.secrets]
        verb, credentials = "observe" if only_observes else "change", secrets if actions.unknown_effects else []
        record_touch(context, locate(job.environment.at), verb, TOOL, credentials=credentials)
    elif job.cluster is not None and actions.unknown_effects:
        record_touch(context, locate(job.cluster.at), "change", TOOL)


def _is_incidental(touch: Touch) -> bool:
    """Return whether an effect only reads, or commits to another environment in the job's own repository. Such an
    effect does not explain why the job has credentials."""
    is_own_commit = any(not commit.repository for commit in touch.commits)
    return touch.verb == "observe" or (is_own_commit and names_other_environment(touch.environment))
