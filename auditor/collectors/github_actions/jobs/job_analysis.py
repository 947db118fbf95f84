"""Work out what one job of a GitHub Actions pipeline does in one environment.

`analyze_job` takes the variants of a job and the outputs of the jobs before it. It evaluates the steps of each variant, and
returns an `AnalyzedJob` with their combined effects (`Actions`). The step `helm upgrade shop ./chart -n prod`, for example,
adds a deployment to `actions.touches`. `complete_changes` then decides what the unknown commands of the job may do.

Terms:

- A *variant* is the job with one combination of its matrix and inputs. Its `Lookup` has the values of expressions.
- A *touch* is an action on an external system, such as a deployment. A *change* is a touch that does more than observe.
- The *signs* of a job are the names, events and secrets that show whether it changes production.
- `node.problem` is set if the job calls a reusable workflow that could not be read.
"""

import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import Any

from msgspec.structs import replace

from auditor.analysis.production.signs import JobSigns
from auditor.analysis.production.unread_records import record_unread_steps
from auditor.analysis.production.unread_steps import find_unread_steps
from auditor.analysis.scope.declared import find_job_declaration, matches_any
from auditor.analysis.steps.context import Actions, JobContext
from auditor.analysis.steps.effects.deployment_repository import record_branch_push
from auditor.analysis.steps.inputs.checked_out_code import CheckedOutCode
from auditor.analysis.steps.job_fields import remove_duplicates
from auditor.analysis.steps.scripts.unread_scripts import note_possible_checks, note_possible_work
from auditor.analysis.vocabulary.secrets import is_for_infrastructure
from auditor.collectors.github_actions.calls.expand import JobNode
from auditor.collectors.github_actions.calls.unread_calls import apply_call_declaration, record_unread_call
from auditor.collectors.github_actions.credentials.job_secrets import (
    list_key_variables,
    list_secrets,
    mark_unused_secrets,
)
from auditor.collectors.github_actions.credentials.permissions import permissions_of
from auditor.collectors.github_actions.events.pipelines import Pipeline
from auditor.collectors.github_actions.events.upstream_runs import list_run_checks
from auditor.collectors.github_actions.inputs.guards import Guards, Visit
from auditor.collectors.github_actions.inputs.outsider_inputs import OutsiderInputs
from auditor.collectors.github_actions.inputs.value_inputs import (
    ValueInputs,
)
from auditor.collectors.github_actions.jobs.analyzed import AnalyzedJob, Repository
from auditor.collectors.github_actions.jobs.images import list_job_images
from auditor.collectors.github_actions.jobs.job_outputs import (
    Variant,
    finish_variant,
)
from auditor.collectors.github_actions.jobs.job_results import weaken_job
from auditor.collectors.github_actions.jobs.job_signs import describe_job
from auditor.collectors.github_actions.jobs.leg_effects import LegEffects, restore_effects, take_effects
from auditor.collectors.github_actions.jobs.legs import (
    EnvironmentLegs,
)
from auditor.collectors.github_actions.jobs.possible_releases import note_possible_tags, note_unexplained_login
from auditor.collectors.github_actions.jobs.runners import list_runners, runs_on_windows
from auditor.collectors.github_actions.jobs.selected_stages import note_selected_stage
from auditor.collectors.github_actions.jobs.selections import (
    describe_selection,
)
from auditor.collectors.github_actions.jobs.targets import name_target
from auditor.collectors.github_actions.steps.steps import StepReader
from auditor.collectors.github_actions.steps.time_limits import add_limit
from auditor.collectors.github_actions.steps.weakening import count_actions
from auditor.collectors.github_actions.values.conditions import list_side_pushes
from auditor.collectors.github_actions.values.lookup import Lookup
from auditor.collectors.github_actions.values.references import TAG_VARIABLES, reference_finder
from auditor.collectors.github_actions.values.step_values import StepValues
from auditor.model.facts.actions import Build, BuildMatrix, Secret

_STANDARD_RUNNER = re.compile(r"(?:macos|ubuntu|windows)-(?:latest|slim|\d[\d.]*)(?:-\w+)?")
"""The label of a machine that GitHub creates for one job."""
_NAME = re.compile(r"[\w.-]+")
"""A value that can be part of the name of an artifact."""
_REFERENCE = re.compile(r"\$\{\{\s*(matrix\.[\w.-]+)\s*\}\}")


def analyze_job(
    legs: EnvironmentLegs,
    lookup: Lookup,
    pipeline: Pipeline,
    identity: str,
    repository: Repository,
    earlier_jobs: Mapping[str, Actions],
    visits: list[Visit],
) -> AnalyzedJob:
    """Return a job with the effects of all its variants in `legs`.

    - `lookup`: the values for the job as a whole, without those of a variant
    - `identity`: the ID of the pipeline
    - `earlier_jobs`: the outputs and artifacts of the jobs before it
    - `visits`: the kinds of runs in which a person without write access takes part
    """
    node = lookup.node
    secrets = list_secrets(legs.lookups, repository.find_action)
    context = _create_context(legs, node, secrets, pipeline, identity, repository, earlier_jobs)
    secrets = _mark_platform_keys(secrets, context.key_variables)
    reader = _create_reader(legs, lookup, context, repository, visits)
    signs = _describe_signs(legs, node, pipeline, context, repository)
    if node.problem:
        reader.accounts.add_call(lookup, context)
        record_unread_call(lookup, signs, repository.scope)
        reader.notifications.add_call(lookup, frozenset(secret.name for secret in secrets), context.actions.unread_code)

    variants = _evaluate_variants(legs, reader, pipeline, earlier_jobs)
    actions = context.actions
    actions.run_checks += list_run_checks(node, pipeline.graph)
    remove_duplicates(actions)
    actions.builds = _add_matrix(actions.builds, lookup)
    return AnalyzedJob(
        id=f"{identity}/{node.id}",
        node=node,
        environment=legs.environment,
        lookup=legs.combine_inputs(),
        actions=actions,
        variants=variants,
        reader=reader,
        signs=signs,
        secrets=secrets,
        runners=list_runners(legs.lookups),
    )


def complete_changes(job: AnalyzedJob, repository: Repository) -> None:
    """Add the deployments of unknown commands to a job, the target to each change, and the uses of its secrets."""
    _note_declared_pushes(job, repository)
    _record_unread_deployments(job, repository)
    _note_possible_effects(job)
    actions = job.actions
    actions.touches = [name_target(touch, job.environment or "", job.lookup) for touch in actions.touches]
    job.secrets = mark_unused_secrets(job.secrets, job.lookup, actions, repository.find_action)
    if (job.secrets or actions.logins) and any(list_side_pushes(job.lookup)):
        # Pushes to further branches also start the job, and may get the same credentials.
        from auditor.collectors.github_actions.events.side_branches import mark_side_branches

        mark_side_branches(job, repository)


def _create_context(
    legs: EnvironmentLegs,
    node: JobNode,
    secrets: list[Secret],
    pipeline: Pipeline,
    identity: str,
    repository: Repository,
    earlier_jobs: Mapping[str, Actions],
) -> JobContext:
    """Return the context in which the steps of a job record their effects."""
    secret_names = frozenset(secret.name for secret in secrets)
    production_patterns = repository.scope.production.secrets
    context = JobContext(
        identity=f"{identity}/{node.id}",
        variables={},
        workspace=repository.workspace,
        secrets=secret_names,
        production_secrets=frozenset(name for name in secret_names if matches_any(production_patterns, name)),
        key_variables=list_key_variables(legs.lookups) if secret_names else {},
        environment=legs.environment or "",
        exports_secrets=False,
        earlier_jobs=earlier_jobs,
        tag_variables=_list_tag_variables(pipeline),
        read_values=repository.read_values,
    )
    context.references = reference_finder(identity, context)
    context.actions.has_services = any(role == "service" for role, _ in node.job.images)
    context.actions.has_identity = permissions_of(node).allows_write("id-token")
    context.actions.has_temporary_machine = all(_STANDARD_RUNNER.fullmatch(label.text) for label in node.job.runs_on)
    return context


def _list_tag_variables(pipeline: Pipeline) -> dict[str, Any]:
    """Return which kind of image tag each value of GitHub Actions produces."""
    # `github.ref_name` is a version if only tags start the pipeline. Otherwise, it can be the name of a branch.
    is_only_for_tags = all(event.cause == "tag" for event in pipeline.events)
    ref_names = ("GITHUB_REF_NAME", "github.ref_name", "github.ref", "GITHUB_REF")
    refs = dict.fromkeys(ref_names, "release" if is_only_for_tags else "moving")
    return TAG_VARIABLES | refs | {"github.event.release.tag_name": "release"}


def _mark_platform_keys(secrets: list[Secret], keys: Iterable[str]) -> list[Secret]:
    """Mark the secrets that their variables show to be the key of a platform, although their own names do not."""
    unnamed_keys = {name for name in keys if not is_for_infrastructure(name)}
    return [replace(secret, platform_key=True) if secret.name in unnamed_keys else secret for secret in secrets]


def _create_reader(
    legs: EnvironmentLegs, lookup: Lookup, context: JobContext, repository: Repository, visits: list[Visit]
) -> StepReader:
    """Return the reader for the steps of a job, and give the context access to the files of the job."""
    files = repository.create_files()
    context.find_script = files.find_script
    context.find_own_path = files.find_own_path
    return StepReader(
        context=context,
        values=StepValues(context),
        value_inputs=ValueInputs(CheckedOutCode(context)),
        outsiders=OutsiderInputs(Guards(visits, legs.environment)),
        files=files,
        locked=repository.locked_actions(lookup.node.workflow),
        images=list_job_images(lookup),
        windows=runs_on_windows(lookup),
    )


def _describe_signs(
    legs: EnvironmentLegs, node: JobNode, pipeline: Pipeline, context: JobContext, repository: Repository
) -> JobSigns:
    """Return the signs that a job has before its steps are evaluated."""
    signs = describe_job(legs.combine_inputs(), pipeline, context)
    signs.selection = describe_selection(legs.lookups, repository.find_action)
    signs.has_unknown_environment = legs.environment is None or bool(node.problem)
    note_selected_stage(signs, legs.lookups)
    if legs.stage:
        signs.names += [legs.stage]
    return signs


def _evaluate_variants(
    legs: EnvironmentLegs, reader: StepReader, pipeline: Pipeline, earlier_jobs: Mapping[str, Actions]
) -> list[Variant]:
    """Evaluate the steps of each variant, and add their effects to the context. Return what each variant passes on."""
    context = reader.context
    actions = context.actions
    call_effects = actions.unknown_effects  # those of a called workflow that was not read
    variants: list[Variant] = []
    effects: list[LegEffects] = []
    all_have_own_cluster = True
    for lookup in legs.lookups:
        # A variant sees neither the step outputs nor the unknown commands of the variants before it.
        context.earlier_jobs = earlier_jobs
        actions.unknown_effects = list(call_effects)
        counts_before = count_actions(actions)
        reader.run(lookup)
        context.variables = {**context.variables, **reader.values.written}  # the outputs follow the last step
        all_have_own_cluster = all_have_own_cluster and actions.has_own_cluster
        add_limit(actions, counts_before["touches"], lookup.node.job, lookup)
        weaken_job(actions, counts_before, lookup, pipeline.graph)
        variants.append(finish_variant(lookup, context))
        effects.append(take_effects(actions))
    restore_effects(actions, effects)
    actions.has_own_cluster = all_have_own_cluster
    return variants


def _note_declared_pushes(job: AnalyzedJob, repository: Repository) -> None:
    """Record the branches that a job in `scope.production.jobs` pushes, if no other step can be its deployment."""
    actions = job.actions
    if actions.touches or actions.unknown_effects or actions.publishes or actions.uploads or actions.tag_creations:
        return
    for use in job.reader.accounts.found:
        has_branch_name = bool(use.branch) and not use.branch.startswith("(")
        if use.action != "push" or use.repository or not has_branch_name:
            continue
        # `services` is left out, because `count_listed_jobs` records the change of a job that it lists.
        if find_job_declaration(job.id, replace(repository.scope, services={})) == "production":
            record_branch_push(job.signs.context, use.at, use.branch)


def _record_unread_deployments(job: AnalyzedJob, repository: Repository) -> None:
    """Record the unknown commands that deploy. If one only may deploy, the changes of the job become unknown."""
    context = job.signs.context
    steps = find_unread_steps(job.signs, repository.scope)
    job.known_touches = list(job.actions.touches)
    job.unread_steps = list(steps)
    if job.node.problem and not job.signs.is_unread_deployment:
        steps = []  # `record_unread_call` has evaluated the call
    steps = apply_call_declaration(steps, context, job.lookup)
    question = record_unread_steps(steps, job.signs)
    if question is not None:
        context.mark_unknown(("touches",), question.reason, question.at, question.hint)


def _note_possible_effects(job: AnalyzedJob) -> None:
    """Record what a job may do without showing it, such as a push or a scan in a script that was not read."""
    actions, context = job.actions, job.signs.context
    has_direct_login = any(not login.cloud for login in job.reader.credentials.registries)
    has_registry_login = has_direct_login or any(login.target == "registry" for login in actions.logins)
    effects_by_step = list(job.reader.effects.values())
    if actions.unknown_effects:
        has_cosign = any(image.name.endswith("/cosign-installer") for image in job.reader.images)
        note_possible_work(context, effects_by_step, has_cosign=has_cosign)
    note_possible_checks(context, effects_by_step, has_login=has_registry_login)
    note_possible_tags(job.signs, job.node)
    if has_registry_login:
        note_unexplained_login(job.signs, job.node)


def _add_matrix(builds: Sequence[Build], lookup: Lookup) -> list[Build]:
    """Return the builds of a job, with `matrix` if it runs for several jobs of its own matrix."""
    if not builds or lookup.node.job.matrix is None or len(legs := lookup.list_legs()) == 1:
        return list(builds)
    columns = {key: [leg[key].text for leg in legs if key in leg] for key in (legs[0] if legs else ())}
    keys = {
        f"matrix.{key}": values
        for key, values in columns.items()
        if len(set(values)) == len(legs) and all(map(_NAME.fullmatch, values))
    }
    found = []
    for build in builds:
        images = {each.image for each in builds if each.at == build.at}
        key = next(iter(keys or _REFERENCE.findall(build.image)), "")
        image = build.image if len(images) == 1 else next(_list_templates(build.image, images, keys), "")
        found.append(replace(build, matrix=BuildMatrix(key=key, image=image)))
    return found


def _list_templates(image: str, images: set[str], keys: dict[str, list[str]]) -> Iterator[str]:
    """Yield the names with a key of the matrix that stand for all `images`."""
    for key, values in keys.items():
        for start, _, end in map(image.rpartition, values):
            if images <= {f"{start}{value}{end}" for value in values}:
                yield f"{start}${{{{ {key} }}}}{end}"
