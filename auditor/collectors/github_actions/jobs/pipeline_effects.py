"""Complete the effects of the jobs in a GitHub Actions pipeline with what only other jobs show.

Each job is first analyzed on its own. In this pipeline, only all three jobs together show that `test` is a smoke test of
the deployment, and that its failure restores the previous version:

    deploy: {steps: [{run: helm upgrade shop ./chart}]}
    test: {needs: deploy, steps: [{run: curl --fail https://shop.example.com}]}
    rollback: {needs: test, if: failure(), steps: [{run: helm rollback shop}]}

`connect_jobs` changes the `actions` of the analyzed jobs in place. It finds rollback jobs and release tags, connects pushed
images with their deployments, connects deployments with their tests, and connects tests with their rollbacks.

A *touch* is an action on an external system, such as a deployment. It is `unread` if its command is not understood.
`publishes` contains the pushed images, `smokes` the smoke tests, and `unknown_effects` the commands with unknown effects.
"""

import re

from msgspec.structs import replace

from auditor.analysis.steps import across_jobs
from auditor.analysis.steps.context import Actions, JobContext
from auditor.analysis.steps.images.implied_images import (
    add_output_tags,
    add_pushed_images,
    note_unread_pushes,
    select_output_images,
)
from auditor.analysis.steps.images.remaining_images import add_remaining_images
from auditor.analysis.steps.images.repository_images import PushedImages, add_repository_images
from auditor.analysis.steps.images.third_party_images import mark_third_party
from auditor.analysis.vocabulary.secrets import names_messages, only_reports
from auditor.collectors.github_actions.events.pipelines import Pipeline
from auditor.collectors.github_actions.jobs.analyzed import AnalyzedJob
from auditor.collectors.github_actions.jobs.earlier_jobs import EarlierJobs
from auditor.collectors.github_actions.parsing.workflow import Concurrency
from auditor.collectors.github_actions.values.lookup import Lookup
from auditor.collectors.github_actions.values.step_values import selects_git_tag
from auditor.model.configuration import Scope
from auditor.model.facts.actions import HOSTS, Touch, UnknownCommand
from auditor.model.ids import local_name

_ACTION_NAME = re.compile(r"[\w.-]+/([\w./-]*)@")
"""A reference to an action. Its group is the name without the owner."""
_RESTORES = re.compile(
    r"(?i)roll(?:ing)?[ _-]?back|revert|restore|previous(?:[ _-][a-z]+)?[ _-]?(?:commit|image|release|revision|sha|tag|version)"
    r"(?! (?:\w+ )?fail(?:ed|s))|deploy(?: the)?[ _-]?previous"
)
"""Words in a name that indicate a rollback."""
REASON = "`cancel-in-progress` stops it when the next run starts"
_UNIQUE = re.compile(r"github\.(?:run_id|run_number|sha)\b")
_REF = re.compile(r"github\.ref(?:_name)?\b")


def connect_jobs(
    jobs: list[AnalyzedJob], pipeline: Pipeline, identity: str, scope: Scope, pushed: PushedImages
) -> EarlierJobs:
    """Complete the effects of all jobs, and return the index of the jobs before each job.

    `identity`: the ID of the pipeline. `pushed`: the images that the workflows of the repository push.
    """
    causes = [event.cause for event in pipeline.events]
    for job in jobs:
        _convert_rollback_job(job, pipeline)
        _mark_git_tags(job)
    across_jobs.mark_released([job.actions for job in jobs], causes, scope)

    earlier_jobs = EarlierJobs(jobs, pipeline.graph)
    with_earlier = [(job, earlier_jobs.list_stopping_actions(job)) for job in jobs]
    for job, earlier in with_earlier:
        _add_earlier_images(job, earlier, pushed)
    _add_other_images(jobs, pipeline, identity, scope, pushed)
    across_jobs.mark_package_deployments([job.actions for job in jobs], scope)

    for job, earlier in with_earlier:
        _mark_cancelled_waiting(job.actions, job.lookup)
        mark_third_party(job.actions, earlier, identity.partition("/")[0], scope)
        across_jobs.note_pulled_branch(job.actions)
        across_jobs.add_smoke_tests(job.actions, earlier, scope)
        across_jobs.resolve_release_tags(job.actions, earlier, by_tag="tag" in causes)
    _mark_last_tests(jobs, pipeline)
    _connect_rollbacks(jobs, pipeline)
    return earlier_jobs


def _convert_rollback_job(job: AnalyzedJob, pipeline: Pipeline) -> None:
    """Turn the deployments of a job that runs only after a failure into rollbacks.

    The name of the job or step must indicate this, because such a job can also be a second attempt.
    """
    touches = job.actions.touches
    for index, touch in enumerate(touches):
        if touch.verb != "deploy":
            continue
        names = [*job.signs.names, *job.signs.clues(touch.at).titles]
        if any(map(_RESTORES.search, names)) and pipeline.graph.needs_failure(job.node.id):
            # An unknown command is not known to restore anything.
            touches[index] = replace(touch, verb="change" if touch.unread else "rollback", images=[])


def _mark_git_tags(job: AnalyzedJob) -> None:
    """Mark the image tags that contain a Git tag as release tags."""
    job.actions.publishes = [
        replace(publish, tag_kind="release") if selects_git_tag(publish.tag, job.lookup) else publish
        for publish in job.actions.publishes
    ]


def _add_earlier_images(job: AnalyzedJob, earlier: list[Actions], pushed: PushedImages) -> None:
    """Connect the deployments of a job with the images that it or an earlier job pushes."""
    actions, context = job.actions, job.signs.context
    note_unread_pushes(actions, earlier)
    add_pushed_images(actions, earlier)
    select_output_images(actions, context, earlier)
    add_output_tags(actions, context, earlier)
    if pushed.publishes and any(touch.tool == "doctl" for touch in actions.touches):
        from auditor.analysis.tools.hooks.clouds.app_specifications import add_specified_images

        add_specified_images(actions, context, pushed.publishes)


def _add_other_images(
    jobs: list[AnalyzedJob], pipeline: Pipeline, identity: str, scope: Scope, pushed: PushedImages
) -> None:
    """Connect the remaining deployments with the images that the repository pushes, also in other workflows."""
    upstream_files = []  # the workflows whose runs start this one
    for event in pipeline.events:
        upstream_files += [workflow.path.rpartition("/")[2] for workflow in event.earlier]
    add_repository_images([job.actions for job in jobs], pushed, local_name(identity), upstream_files)
    add_remaining_images([job.actions for job in jobs], pushed, identity.partition("/")[0], scope)


def _mark_last_tests(jobs: list[AnalyzedJob], pipeline: Pipeline) -> None:
    """Mark the smoke tests after whose failure nothing runs that could be the rollback of an unknown tool."""
    if not any(touch.unread for job in jobs for touch in job.actions.touches):
        return
    handled = _find_handled_tests(jobs, list(filter(_may_change_something, jobs)), pipeline)
    for job in jobs:
        if job.actions.smokes and job.node.id not in handled:
            across_jobs.mark_last_tests(job.actions)


def _may_change_something(job: AnalyzedJob) -> bool:
    """Return whether a job acts on an external system, or has unknown steps that may do more than send messages."""
    actions = job.actions
    if actions.touches:
        return True
    if not actions.unknown_effects:
        return False
    if actions.logins or actions.has_identity or not actions.has_temporary_machine:  # it may have access to a system
        return True
    return not all(_only_notifies(effect, job.signs.context) for effect in actions.unknown_effects)


def _only_notifies(effect: UnknownCommand, context: JobContext) -> bool:
    """Return whether an unknown step is an action that is named after messages, and the secrets can only send them."""
    action = _ACTION_NAME.match(effect.command)
    if action is None or not names_messages(action[1]) or _RESTORES.search(effect.command):
        return False
    return all(only_reports(secret, effect.command) for secret in context.secrets)


def _connect_rollbacks(jobs: list[AnalyzedJob], pipeline: Pipeline) -> None:
    """Mark the smoke tests whose failure starts a later job that restores the previous version."""
    handled = _find_handled_tests(jobs, list(filter(_rolls_back, jobs)), pipeline)
    for job in jobs:
        if job.node.id in handled:
            job.actions.smokes = [replace(smoke, rolls_back=True) for smoke in job.actions.smokes]
    if any(smoke.rolls_back for job in jobs for smoke in job.actions.smokes):
        from auditor.analysis.tools.hooks.ssh.server_rollbacks import mark_doubtful_rollbacks, mark_unsaved_rollbacks

        mark_unsaved_rollbacks([job.actions for job in jobs])
        mark_doubtful_rollbacks([job.actions for job in jobs])


def _rolls_back(job: AnalyzedJob) -> bool:
    """Return whether a job has a rollback, other than one that only a failure in its own composite action starts."""
    return any(touch.verb == "rollback" and touch.at not in job.reader.inner_rollbacks for touch in job.actions.touches)


def _find_handled_tests(jobs: list[AnalyzedJob], handlers: list[AnalyzedJob], pipeline: Pipeline) -> set[str]:
    """Return the IDs of the jobs with smoke tests whose failure can start one of the handlers."""
    graph = pipeline.graph
    tests = {job.node.id for job in jobs if job.actions.smokes}
    handled: set[str] = set()
    for handler in handlers:
        earlier_tests = tests & graph.preceding_jobs(handler.node.id)
        handled.update(test for test in earlier_tests if graph.starts_after(test, "failure", handler.node.id))
    return handled


def _mark_cancelled_waiting(actions: Actions, lookup: Lookup) -> None:
    """Mark deployments and commands that wait for a rollout as unable to fail the job if the next run can cancel them."""
    if actions.touches and _can_be_cancelled(lookup):
        actions.touches = [
            replace(touch, fails=False, why=touch.why or REASON, cause=touch.cause if touch.why else "cancelled")
            if (touch.verb == "observe" and touch.waits) or _starts_rollout(touch)
            else touch
            for touch in actions.touches
        ]


def _starts_rollout(touch: Touch) -> bool:
    """Return whether a deployment needs its job until the end. A hosting platform completes or discards it by itself."""
    is_hosted = touch.tool in HOSTS or touch.platform == "source"
    return touch.verb == "deploy" and not (is_hosted or touch.commits)


def _can_be_cancelled(lookup: Lookup) -> bool:
    """Return whether a concurrency group of a job, its workflow or their callers cancels it."""
    groups = (
        (group, node) for node in lookup.node.chain for group in (node.job.concurrency, node.workflow.concurrency)
    )
    return any(group is not None and _cancels(group, replace(lookup, node=node)) for group, node in groups)


def _cancels(concurrency: Concurrency, lookup: Lookup) -> bool:
    """Return whether a later run of the same group cancels the job. Other runs do not share a group with a unique
    name."""
    if concurrency.cancels is None or not lookup.value_of(concurrency.cancels).can_be(True):
        return False
    name, by_tag = concurrency.group.text, all(event.cause == "tag" for event in lookup.run.events)
    return _UNIQUE.search(name) is None and not (by_tag and _REF.search(name))
