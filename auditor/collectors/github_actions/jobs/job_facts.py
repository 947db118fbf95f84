"""Turn the analyzed jobs of a GitHub Actions pipeline into facts for the evidence.

A *fact* is a record that the controls evaluate, and a *gap* names a field whose value is unknown, with the reason. A job
that runs `helm upgrade` in the environment `production`, for example, gives a `Job` with this deployment, its credentials
and its approval gate. If the workflow does not show a credential, there is also a gap for `job.authentication`.

`job_facts` first connects the effects of all jobs (`pipeline_effects`). `_build_job` then does this for each job:

1. Add the credentials to its changes, and list its inputs.
2. Convert its effects to the lists of the fact. A list is None if it is unknown.
3. Determine how it authenticates, which approval gates precede it, and whether it runs the code of pull requests.
4. Build the fact.

Terms:

- A *touch* is an action on an external system, such as a deployment.
- An *input* is anything that determines what a job does, apart from the files of its own commit.
- An *outsider* is a person without write access, and a *request* is a pull request.
- The *scope* defines production. It is `UNDECLARED` in a pass that only serves to assume a scope, which needs fewer fields.
- `node.problem` is set if the job calls a reusable workflow that could not be read.
- `value or UNSET` leaves an empty or false field out of the evidence.
"""

from collections.abc import Iterable, Iterator
from itertools import chain
from typing import Any, NamedTuple

from msgspec import UNSET
from msgspec.structs import replace

from auditor.analysis.production.mentions import UNDECLARED
from auditor.analysis.production.other_stages import omit_other_stages
from auditor.analysis.steps.images.implied_images import (
    builds_for_tests,
    disables_push,
)
from auditor.analysis.steps.images.repository_images import PushedImages
from auditor.analysis.steps.job_fields import Publication, action_fields, job_gap, list_unread, without_literals
from auditor.collectors.github_actions import PRODUCT
from auditor.collectors.github_actions.calls.calls import UNUSED_FIELDS, call_facts, find_other_workflow
from auditor.collectors.github_actions.calls.received_images import list_received_images
from auditor.collectors.github_actions.credentials.application_keys import mark_application_keys
from auditor.collectors.github_actions.credentials.authentication import find_authentication
from auditor.collectors.github_actions.credentials.chained_roles import list_chained_roles
from auditor.collectors.github_actions.credentials.change_access import add_access
from auditor.collectors.github_actions.credentials.cloud_logins import list_cloud_logins
from auditor.collectors.github_actions.credentials.job_secrets import find_all_secrets
from auditor.collectors.github_actions.credentials.permissions import list_token_writes
from auditor.collectors.github_actions.credentials.registry_keys import add_push_key
from auditor.collectors.github_actions.credentials.runner_credentials import Runner, describe_runner
from auditor.collectors.github_actions.events import undecided_starts
from auditor.collectors.github_actions.events.pipelines import Pipeline, list_excluded_branches
from auditor.collectors.github_actions.events.selected_branches import list_selected_branches
from auditor.collectors.github_actions.inputs.caches import writes_cache
from auditor.collectors.github_actions.inputs.event_origins import list_source_branches, needs_new_release
from auditor.collectors.github_actions.inputs.guards import list_closed_events
from auditor.collectors.github_actions.inputs.job_inputs import list_job_inputs
from auditor.collectors.github_actions.inputs.outsider_context import Outsider
from auditor.collectors.github_actions.inputs.value_inputs import (
    has_dispatched_request,
    uses_request,
)
from auditor.collectors.github_actions.jobs.analyzed import AnalyzedJob, Repository
from auditor.collectors.github_actions.jobs.certain_checks import name_check
from auditor.collectors.github_actions.jobs.earlier_jobs import EarlierJobs
from auditor.collectors.github_actions.jobs.job_gates import find_gates, has_production_touch, is_preview_job
from auditor.collectors.github_actions.jobs.job_results import list_ignored_failures
from auditor.collectors.github_actions.jobs.legs import (
    find_stage_key,
    is_free_text,
)
from auditor.collectors.github_actions.jobs.pipeline_effects import connect_jobs
from auditor.collectors.github_actions.jobs.runners import has_own_runner
from auditor.collectors.github_actions.jobs.selections import (
    list_other_options,
    remove_other_secrets,
)
from auditor.collectors.github_actions.jobs.subjects import add_subjects
from auditor.collectors.github_actions.jobs.targets import find_target_input
from auditor.collectors.github_actions.values.lookup import Lookup
from auditor.model.facts import pipelines as facts
from auditor.model.facts.actions import Disclosure, IdentityToken, Touch
from auditor.model.gap import Gap, gap_at
from auditor.model.place import At
from auditor.model.record import Fact


class _ReleaseIndependence(NamedTuple):
    """The locations of the commands that run although release-please has not created a release."""

    certain: list[At]
    possible: list[At]


def job_facts(
    jobs: list[AnalyzedJob], pipeline: Pipeline, identity: str, repository: Repository, pushed: PushedImages
) -> Iterator[tuple[str, Fact] | Gap]:
    """Yield the ID and fact of each job, and the gaps for unknown values.

    `identity`: the ID of the pipeline. `pushed`: the images that the workflows of the repository push.
    """
    earlier_jobs = connect_jobs(jobs, pipeline, identity, repository.scope, pushed)
    has_production = any(has_production_touch(job.actions.touches, repository) for job in jobs)
    undecided = undecided_starts.find_undecided_jobs(pipeline.graph, repository.create_files())
    for job in jobs:
        job.has_undecided_start = job.node.id in undecided
        publication = _classify_publication(job, pipeline, has_production=has_production)
        records = _build_job(job, earlier_jobs, pipeline, identity, repository, publication)
        yield from without_literals(records, job.signs.context)
    yield from call_facts(pipeline.graph, identity)


def _classify_publication(job: AnalyzedJob, pipeline: Pipeline, *, has_production: bool) -> Publication:
    """Return what an image of a job can be: a release, a preview, or a build for another environment (`stage`).

    The first rule that applies decides. `has_production`: the pipeline has a production job.
    """
    if job.node.problem and disables_push(job.node.job.inputs):
        return "stage"
    if has_production:
        return "release"
    if all(event.name == "pull_request" and not event.merged for event in pipeline.events):
        return "preview"
    runs_for_releases = not {"tag", "release"}.isdisjoint(job.signs.causes)
    if builds_for_tests(job.node.job.inputs) and not runs_for_releases:
        return "preview"
    if all(event.cause == "call" for event in pipeline.events):  # only a caller can start a release
        return "stage"
    is_only_for_other_stages = job.signs.pipeline_stages == {"other"}
    if runs_for_releases or not is_only_for_other_stages:
        return "release"
    return "preview" if "pull_request" in job.signs.causes else "stage"


def _build_job(
    job: AnalyzedJob,
    earlier_jobs: EarlierJobs,
    pipeline: Pipeline,
    identity: str,
    repository: Repository,
    publication: Publication,
) -> Iterator[tuple[str, Fact] | Gap]:
    """Yield the gaps of a job, and then its fact."""
    node, actions, at = job.node, job.actions, job.node.job.at

    # Credentials and inputs
    runner = describe_runner(job.lookup, has_identity=actions.has_identity)
    _add_credentials(job, runner)
    without_release = _list_without_release(job, earlier_jobs, pipeline)
    yield from _complete_inputs(job, earlier_jobs, pipeline, repository)

    # The lists of effects
    effect_fields, gaps = _list_effect_fields(job, runner, publication)
    yield from gaps
    touches: list[Touch] | None = effect_fields["touches"]
    if job.signs.question is not None and touches is not None:
        yield job_gap(job.id, "touches.namespace", *job.signs.question)

    # Authentication
    relevant_touches = omit_other_stages(touches, repository.scope) if touches else touches
    authentication = find_authentication(actions, relevant_touches, runner, job.reader.accounts.found)
    if authentication.method is None:
        location = actions.unreadable_at or at
        yield job_gap(job.id, "authentication", authentication.reason, authentication.hint, location)
    lacks_login = authentication.method is None and bool(touches) and not actions.has_identity
    yield from _list_unread_actions(job, pipeline, repository)

    # Approval gates
    changes_production = has_production_touch(touches, repository)
    is_preview = not changes_production and is_preview_job(job)
    can_avoid_gate = (  # free text can be the name of an environment without reviewers
        authentication.method == "identity"
        and changes_production
        and is_free_text(Lookup(run=pipeline.graph.run, node=node))
    )
    has_own_gate = not is_preview and not can_avoid_gate
    gates = find_gates(job, touches or [], earlier_jobs.list_required_gates(job), repository, has_own_gate=has_own_gate)
    if changes_production:
        yield from _list_unrecorded_deployments(job)
    if isinstance(gates, Gap):
        yield gates

    # The code of pull requests
    fetches_request = uses_request(actions.inputs, job.lookup)
    runs_request: bool | None = fetches_request or any(event.runs_request_code for event in pipeline.events)
    if job.has_undecided_start and (runs_request or changes_production):
        runs_request = None
        yield job_gap(job.id, "runs_request_code", undecided_starts.REASON, undecided_starts.HINT, at)

    fact = facts.Job(
        at=at,
        product=PRODUCT,
        pipeline=identity,
        name=job.id.removeprefix(f"{identity}/"),
        runs_request_code=runs_request,
        fetches_request_code=fetches_request,
        without_release=without_release.certain or UNSET,
        possibly_without_release=without_release.possible or UNSET,
        needs=[f"{identity}/{name}" for name in node.needs if name in earlier_jobs.by_node],
        after=earlier_jobs.list_stopping_ids(job),
        gates=None if isinstance(gates, Gap) else gates,
        environment=job.environment or "",
        unknown_environment=job.environment is None or bool(node.problem),
        preview_environment=is_preview or UNSET,
        isolated=find_other_workflow(node, repository.name),
        images=job.reader.images,
        runner_access=(lacks_login and has_own_runner(job.lookup)) or UNSET,
        secrets=job.secrets,
        authentication=authentication.method,
        unread=list_unread(job.signs.context),
        possible_release=actions.possible_release or UNSET,
        possible_images=actions.possible_images or list_received_images(job.lookup, actions) or UNSET,
        **UNUSED_FIELDS,
        **effect_fields,
    )
    if repository.scope is not UNDECLARED:
        fact = _add_details(fact, job, earlier_jobs, pipeline, repository)
    yield job.id, fact


def _add_credentials(job: AnalyzedJob, runner: Runner) -> None:
    """Add the credentials to the changes and published images of a job."""
    actions, credentials = job.actions, job.reader.credentials
    touches = []
    for touch in actions.touches:
        with_access = add_access(touch, credentials, runner)
        marked = mark_application_keys(with_access, job.signs.context)
        touches.append(remove_other_secrets(marked, job.signs.selection))
    actions.touches = touches
    actions.publishes = [add_push_key(publish, credentials.registries) for publish in actions.publishes]
    deployment_keys = {touch.credential for touch in touches if touch.verb == "deploy"}
    actions.disclosures = [_convert_deploy_hook(disclosure, deployment_keys) for disclosure in actions.disclosures]


def _convert_deploy_hook(disclosure: Disclosure, deployment_keys: set[str]) -> Disclosure:
    """Treat the address of a webhook that deploys like any other key in a URL."""
    if disclosure.where == "webhook" and disclosure.secret in deployment_keys:
        return replace(disclosure, where="url")
    return disclosure


def _list_without_release(job: AnalyzedJob, earlier_jobs: EarlierJobs, pipeline: Pipeline) -> _ReleaseIndependence:
    """Return the commands that run without a release of release-please. Mark the image tags that require one."""
    if not job.reader.effects or not _follows_release_please(job, earlier_jobs):
        return _ReleaseIndependence([], [])
    from auditor.collectors.github_actions.steps.release_please import list_independent_effects, mark_release_tags

    job.actions.publishes = mark_release_tags(job.actions.publishes, job.lookup, pipeline.graph.nodes)
    return _ReleaseIndependence(*list_independent_effects(job.reader.effects, job.lookup, pipeline.graph.nodes))


def _follows_release_please(job: AnalyzedJob, earlier_jobs: EarlierJobs) -> bool:
    """Return whether release-please runs in a job, or in an earlier job whose failure stops it."""
    effects = (job.actions, *earlier_jobs.list_stopping_actions(job))
    return any(tag.tool.startswith("release-please") for actions in effects for tag in actions.tag_creations)


def _complete_inputs(
    job: AnalyzedJob, earlier_jobs: EarlierJobs, pipeline: Pipeline, repository: Repository
) -> list[Gap]:
    """Set the final inputs of a job. Return a gap if an outsider may choose one, and the job has something to misuse."""
    actions, outsiders = job.actions, job.reader.outsiders
    if repository.scope is not UNDECLARED:  # the scope is not assumed from inputs
        actions.inputs = list(list_job_inputs(job, earlier_jobs, pipeline, repository))
    has_upload = any(upload.what != "layers" for upload in actions.uploads)
    is_delivery = has_production_touch(actions.touches, repository) or has_upload
    actions.inputs = outsiders.complete(actions.inputs, changes_production=is_delivery)
    is_privileged = job.secrets or job.node.job.inherits_secrets or list_token_writes(job.node) or is_delivery
    if not is_privileged or not outsiders.uncertainties:
        return []
    first = outsiders.uncertainties[0]
    gap = job_gap(
        job.id, "inputs.outsiders", first.reason, first.hint, first.at, "job.outsider-input", hint_type=first.hint_type
    )
    return [gap]


def _list_effect_fields(job: AnalyzedJob, runner: Runner, publication: Publication) -> tuple[dict[str, Any], list[Gap]]:
    """Return the fields of the fact that list effects, such as `touches` and `publishes`, and their gaps."""
    node, actions = job.node, job.actions
    secrets = [secret.name for secret in job.secrets]
    may_have_access = secrets or actions.logins or node.problem or list_token_writes(node) or not runner.is_hosted
    if not may_have_access:  # without any credential, an unknown action cannot push an image
        actions = replace(actions, possible_pushes=[])
    return action_fields(actions, job.id, node.job.at, secrets, publication=publication)


def _list_unread_actions(job: AnalyzedJob, pipeline: Pipeline, repository: Repository) -> Iterator[Gap]:
    """Yield the gaps for actions and scanners that were not read."""
    if (uses := job.reader.unread_action) is not None:
        reason = f"`{uses.text[:120]}` could not be read, so the actions that it uses are unknown"
        hint = "Add the action to this repository, and make it readable."
        yield job_gap(job.id, "images", reason, hint, uses.at, "job.unread-action", values=(uses.text[:120],))
    uses = job.reader.unread_scan
    if uses and any(event.cause in {"pull_request", "push"} for event in pipeline.events):
        reason = f"what `{uses.text[:120]}` scans for, and whether it can fail the job, is unknown"
        hint = "Run the scanner directly in the workflow."
        values = (uses.text[:120],)
        yield job_gap(repository.name, "checks.of", reason, hint, uses.at, "job.unknown-scan", values=values)


def _list_unrecorded_deployments(job: AnalyzedJob) -> Iterator[Gap]:
    """Yield a gap if the environment of a job has `deployment: false`."""
    environment = job.node.job.environment
    if environment is not None and not environment.is_deployment:
        reason = "GitHub does not record the deployments of this job, because it has `deployment: false`."
        hint = "Remove `deployment: false` from its `environment`."
        yield gap_at(
            environment.name.at, "deployment", job.id, reason, "deployment.unrecorded", hint=hint, origin="history"
        )


def _add_details(
    fact: facts.Job, job: AnalyzedJob, earlier_jobs: EarlierJobs, pipeline: Pipeline, repository: Repository
) -> facts.Job:
    """Return the fact of a job with the fields that are not needed to assume the scope. `facts.Job` describes them."""
    node, actions, lookup, graph = job.node, job.actions, job.lookup, pipeline.graph
    has_environment = node.job.environment is not None
    may_have_touches = fact.touches != []  # None stands for unknown ones
    tolerated = graph.preceding_jobs(node.id) - graph.stopping_jobs(node.id)
    return replace(
        add_subjects(fact, node, pipeline.events),
        check=name_check(node),
        has_dispatched_request=has_dispatched_request(actions.inputs) or UNSET,
        has_upstream_files=job.reader.has_upstream_files or UNSET,
        excludes_forks=node.id not in graph.running_jobs(replace(graph.run, outsider=Outsider())),
        closed_events=list_closed_events(pipeline, node.id, job.reader.outsiders.guards.visits) or UNSET,
        excluded_branches=list_excluded_branches(pipeline, node.id),
        selected_branches=list_selected_branches(lookup) or UNSET,
        source_branches=list_source_branches(lookup) or UNSET,
        needs_release=(bool(actions.touches) and needs_new_release(lookup, graph.nodes)) or UNSET,
        token_writes=list_token_writes(node),
        tolerated_jobs=_list_job_ids(sorted(tolerated), earlier_jobs) or UNSET,
        ignored_failures=(
            [] if actions.unknown_effects else _list_job_ids(list_ignored_failures(node.id, graph), earlier_jobs)
        ),
        target_input="" if has_environment else find_target_input(lookup),
        target_key=UNSET if has_environment else (find_stage_key(node.job) or UNSET),
        other_options=(list_other_options(lookup) or UNSET) if may_have_touches else UNSET,
        runner=list(dict.fromkeys(chain.from_iterable(job.runners))) or UNSET,
        writes_cache=writes_cache(lookup) or UNSET,
        outsiders_write_cache=writes_cache(lookup, for_outsiders=True) or UNSET,
        all_secrets=find_all_secrets([lookup], repository.find_action),
        accounts=job.reader.accounts.found or UNSET,
        id_tokens=[IdentityToken(name="id-token", audiences=[], script_at=actions.token_script or UNSET, at=fact.at)]
        if actions.has_identity
        else [],
        cloud_logins=list_cloud_logins(actions, lookup, job.side_branches),
        chained_roles=list_chained_roles([*actions.logins, *job.reader.credentials.script_logins]) or UNSET,
        dispatch_targets=_list_dispatch_targets(job, repository) or UNSET,
    )


def _list_job_ids(node_ids: Iterable[str], earlier_jobs: EarlierJobs) -> list[str]:
    """Return the IDs of the facts for some jobs of the workflow. A job with several environments has several."""
    return [job.id for node_id in node_ids for job in earlier_jobs.by_node.get(node_id, [])]


def _list_dispatch_targets(job: AnalyzedJob, repository: Repository) -> list[Touch]:
    """Return the targets of the runs that a job starts elsewhere."""
    if not job.actions.dispatches:
        return []
    from auditor.collectors.github_actions.jobs.dispatch_targets import list_dispatch_targets

    return list(list_dispatch_targets(job.signs, repository.scope))
