"""Connect jobs that dispatch an event with the workflows that it starts.

The receiving workflow is evaluated in its own repository. It gets a trigger that names the sender, and the origins of
the values that it receives. If it was not read, the names around the dispatch decide, or its effect is unknown.
"""

import re
from collections.abc import Iterable, Iterator, Mapping
from fnmatch import fnmatchcase
from functools import partial
from typing import Any

from msgspec import UNSET, Struct
from msgspec.structs import replace

from auditor.analysis.production.rules import RULES
from auditor.analysis.production.signs import describe_answer
from auditor.analysis.scope.declared import (
    find_job_declaration,
    is_excluded,
    is_in_entry,
    is_production_environment,
    is_unlisted,
    matches_any,
    on_production,
)
from auditor.analysis.steps.effects.unknown_effects import suggests_deployment
from auditor.analysis.vocabulary.purposes import (
    Stage,
    names_deployment,
    names_documentation_site,
    names_test_suite,
    stages_of_arguments,
    stages_of_title,
)
from auditor.analysis.vocabulary.secrets import is_harmless
from auditor.analysis.vocabulary.stages import names_other_environment, names_production
from auditor.collect.resolve.audited import AuditedRepositories
from auditor.collect.resolve.commit_targets import UNKNOWN_TARGET
from auditor.collect.resolve.gaps import GapIndex, build_gap
from auditor.collect.resolve.hosting import PULL_REQUEST
from auditor.collect.resolve.services.production_jobs import list_changes
from auditor.evidence.compressed import candidates
from auditor.model.configuration import Scope
from auditor.model.facts.actions import (
    UNLISTED_JOB,
    Dispatch,
    ImageSetting,
    ProductionReason,
    Touch,
    Trace,
    UnknownCommand,
)
from auditor.model.facts.inputs import Input
from auditor.model.facts.pipelines import Job, Pipeline, Start
from auditor.model.gap import Gap, inherit_cause
from auditor.model.ids import container_of, local_name, prefixes, repository_of

_RECEIVED = re.compile(r"\b(?:inputs|client_payload)(?:\.[\w-]+)*\.([\w-]+)")
_TRACED = frozenset({"build", "check", "promotion"})


class _Link(Struct, frozen=True):
    """A dispatch that starts a pipeline."""

    sender: str
    job: Job
    dispatch: Dispatch


def resolve_dispatches(
    senders: list[str], facts: Mapping[str, Any], gaps: list[Gap], repositories: AuditedRepositories
) -> Iterator[tuple[str, Job | Pipeline] | Gap]:
    """Yield the receiving pipelines and their jobs, and the senders whose dispatch cannot be followed."""
    workflows, scope = _Workflows(facts, gaps, repositories), repositories.scope
    deploying = _list_deploying_repositories(senders, facts["job"], workflows, scope)
    for identity in senders:
        has_deployment = repository_of(identity) in deploying
        yield from _resolve_sender(identity, facts["job"][identity], workflows, scope, has_deployment=has_deployment)
    # A receiver can have several senders, so it is updated only after all of them were followed.
    for receiver, links in workflows.links.items():
        yield from workflows.add_starts(receiver)
        yield from _trace_received_images(workflows.jobs.get(receiver, ()), links, facts)


def _list_deploying_repositories(
    senders: list[str], jobs: Mapping[str, Job], workflows: _Workflows, scope: Scope
) -> set[str]:
    """Return the repositories that deploy to production: with a job, or with an unread workflow named after it."""
    deploying = {
        repository_of(identity)
        for identity, job in candidates(jobs, "verb", "deploy")
        if any(touch.verb == "deploy" and on_production(touch, scope) for touch in job.touches or ())
    }
    for identity in senders:
        job = jobs[identity]
        is_for_production = any(touch.production for touch in job.dispatch_targets or ())
        if is_for_production and not any(workflows.has_receivers(identity, each) for each in job.dispatches):
            deploying.add(repository_of(identity))
    return deploying


def _resolve_sender(
    identity: str, job: Job, workflows: _Workflows, scope: Scope, *, has_deployment: bool
) -> Iterator[tuple[str, Job] | Gap]:
    """Follow the dispatches of a job, and yield what those with an unknown effect mean for it.

    `has_deployment`: whether its repository is known to deploy to production. A further dispatch is then less likely to
    be a deployment, so it gets a question instead of making the changes of the job unknown.
    """
    unknown = [problem for dispatch in job.dispatches if (problem := workflows.follow(identity, job, dispatch))]
    if not unknown and _lacks_effect(identity, job, workflows, scope):
        reason = "`services` lists the job, but the workflow that it starts shows no change of production."
        touch = _declare_dispatch(job.dispatches[-1])
        cause = build_gap("", identity, touch.at, reason, "List the job that makes the change.", "dispatch.no-effect")
        yield from _assume_deployment(identity, job, touch, cause)
        return

    targets = {touch.at: touch for touch in job.dispatch_targets or () if touch.production}
    if has_deployment and not targets:
        unknown = [(dispatch, cause) for dispatch, cause in unknown if not _starts_side_work(job, dispatch)]
    # A further gap adds nothing if the changes of the job are unknown, or already contain a dispatch.
    if not unknown or job.touches is None or any(touch.tool.endswith("_dispatch") for touch in job.touches):
        return
    dispatches = [dispatch for dispatch, _ in unknown]
    dispatch, cause = min(unknown, key=lambda problem: problem[0].at not in targets)  # one for production comes first

    # Without the receiving workflow, `services` decides, and then the names around the dispatch.
    if not workflows.has_receivers(identity, dispatch):
        if is_unlisted(identity, scope) and not _has_production_access(
            job, workflows.list_listed_jobs(identity), scope
        ):
            yield from _settle_dispatches(identity, job, dispatches, scope)
            return
        if has_deployment and not (targets or job.touches) and job.product == "GitHub Actions":
            hint = f"{cause.hint} {describe_answer(identity)}"
            cause = replace(cause, hint=hint, hint_type=cause.hint_type or "declaration")
        deployment = targets.get(dispatch.at)
        if is_in_entry(identity, scope) and not list_changes(job, scope):  # the entry can only mean this dispatch
            deployment = replace(deployment or _declare_dispatch(dispatch), production="declared")
        if deployment is not None:
            yield from _assume_deployment(identity, job, deployment, cause)
            return

    if has_deployment and not any(_suggests_deployment(job, each) for each in dispatches):
        yield replace(cause, kind="job.touches.production")
    else:
        is_evaluated = any(each.namespace is None or on_production(each, scope) for each in job.touches)
        yield from _mark_unknown(identity, job, dispatch, cause, is_question=has_deployment and not is_evaluated)


class _Workflows:
    """The pipelines of GitHub Actions, and the dispatches that start them."""

    def __init__(self, facts: Mapping[str, Any], gaps: list[Gap], repositories: AuditedRepositories) -> None:
        self._facts, self._gaps, self._repositories = facts, GapIndex(gaps), repositories
        self._unread: dict[str, Gap] = {}
        """Repository or folder -> the gap of a workflow in it that could not be read."""
        for gap in gaps:
            for prefix in prefixes(gap.path) if gap.kind == "pipeline" and not gap.unapplied else ():
                self._unread.setdefault(prefix, gap)
        self._pipelines: dict[str, dict[str, Pipeline]] = {}
        self._starts: dict[str, list[Start]] = {}
        """Pipeline of any CI system -> its triggers, without those that dispatches add."""
        for identity, pipeline in facts["pipeline"].items():
            self._starts[identity] = pipeline.starts or []
            if pipeline.product == "GitHub Actions":
                self._pipelines.setdefault(repository_of(identity), {})[identity] = pipeline
        self.jobs: dict[str, list[str]] = {}
        """Pipeline -> its jobs."""
        for identity in facts["job"]:  # the ID of a job starts with that of its pipeline
            pipelines = self._pipelines.get(repository_of(identity), {})
            if pipeline_id := container_of(identity, pipelines):
                self.jobs.setdefault(pipeline_id, []).append(identity)
        self.links: dict[str, list[_Link]] = {}
        """Pipeline -> the dispatches that start it."""

    def follow(self, sender: str, job: Job, dispatch: Dispatch) -> tuple[Dispatch, Gap] | None:
        """Link a dispatch with its receivers. If its effect is unknown, return it with a gap without a kind."""
        target = self._repositories.find(dispatch.repository, sender)
        matches = {name: receives(pipeline, dispatch) for name, pipeline in self._pipelines.get(target, {}).items()}
        for name in [name for name, match in matches.items() if match]:
            self.links.setdefault(name, []).append(_Link(sender, job, dispatch))
        if names_other_environment(dispatch.environment or job.environment):
            return None
        targets = [touch for touch in job.dispatch_targets or () if touch.at == dispatch.at]
        if not matches and targets and all(touch.production is UNSET for touch in targets):
            return None  # the workflow was not read, but the names or `auditor.yaml` show another stage
        cause = self._explain_unknown(sender, dispatch, target, matches)
        return None if cause is None else (dispatch, cause)

    def _explain_unknown(
        self, sender: str, dispatch: Dispatch, target: str, matches: Mapping[str, bool | None]
    ) -> Gap | None:
        """Return why it is unknown what a dispatch starts, None if it is known. `matches`: the result of `receives` for
        each pipeline of the repository `target`."""
        selected = self._repositories.scope.production.repositories
        explain = partial(build_gap, "", sender, dispatch.at, values=(target,))
        if "$" in target:
            reason = "The job starts a workflow in a repository that a variable names."
            return explain(reason, "Write the name of the repository into the pipeline.", "dispatch.variable")
        reason = f"The job starts a workflow in {target}, which may deploy"
        if not matches:
            hint = (
                f"Add the workflows of {target} to the audit: `github: {{repositories: [{target}], files: true}}` "
                "below `sources` in auditor.yaml."
            )
            reason += ", but the workflows of that repository were not read."
            return explain(reason, hint, "dispatch.unread-repository", hint_type="source")
        if selected and not matches_any(selected, target):
            hint = f"Add {target} to `scope.production.repositories`."
            return explain(f"{reason}, but is not evaluated.", hint, "dispatch.out-of-scope")
        if (unread := self._unread.get(target)) is not None:
            reason += f": {unread.reason}"
            return explain(reason, unread.hint, derived=True, **inherit_cause(unread, target))
        possible = [name for name, match in matches.items() if match is None and self._deploying_jobs(name)]
        if possible and True not in matches.values():
            reason = f"It is unknown whether the job starts `{possible[0]}`, which may change production."
            hint = "Write the event type or the file name of the workflow into the step."
            return explain(reason, hint, "dispatch.unknown-receiver", values=(possible[0],))
        return None

    def has_receivers(self, sender: str, dispatch: Dispatch) -> bool:
        """Return whether the workflows of the receiving repository were read."""
        return self._repositories.find(dispatch.repository, sender) in self._pipelines

    def list_listed_jobs(self, sender: str) -> Iterator[Job]:
        """Yield the jobs in the repository of a job that `auditor.yaml` lists as production."""
        for pipeline in self._pipelines.get(repository_of(sender), ()):
            for name in self.jobs.get(pipeline, ()):
                if find_job_declaration(name, self._repositories.scope) == "production":
                    yield self._facts["job"][name]

    def starts_deployment(self, sender: str) -> bool:
        """Return whether a job that was followed starts a job that may change production."""
        receivers = (name for name, links in self.links.items() if any(link.sender == sender for link in links))
        return any(map(self._deploying_jobs, receivers))

    def _jobs_of(self, pipeline: str) -> list[Job]:
        return [self._facts["job"][identity] for identity in self.jobs.get(pipeline, ())]

    def _deploying_jobs(self, pipeline: str) -> list[Job]:
        return [
            job
            for job in self._jobs_of(pipeline)
            if job.touches is None
            or job.dispatches
            or any(touch.namespace is None or on_production(touch, self._repositories.scope) for touch in job.touches)
        ]

    def add_starts(self, receiver: str) -> Iterator[tuple[str, Pipeline] | Gap]:
        """Yield a pipeline with a trigger for each sender."""
        pipeline = self._pipelines[repository_of(receiver)][receiver]
        starts, unknown = dict[tuple[object, ...], Start](), list[Gap]()
        for link in self._production_links(receiver):
            causes = self._find_causes(link, {receiver})
            gap = self._find_start_gap(receiver, link) if set(causes) - {"manual"} else None
            # If trusted code sends it, such a dispatch changes only who can start the pipeline.
            is_known = gap is None or set(causes) <= {"manual", "push", "schedule", "tag"}
            if gap is not None:
                unknown.append(replace(gap, kind="pipeline.starts.sender") if is_known else gap)
            for cause in causes:
                start = Start(
                    cause="manual" if cause == "manual" else "dispatch" if is_known else None,
                    event=link.dispatch.event,
                    sender=link.sender,
                    sender_cause=cause,
                    at=link.dispatch.at,
                )
                starts.setdefault((start.cause, start.event, link.sender, cause, start.at.source, start.at.line), start)
        # The known senders replace the trigger that stands for any sender of this event.
        named = {start.event for start in starts.values() if start.cause == "dispatch"}
        kept = [start for start in pipeline.starts or () if start.cause != "dispatch" or start.event not in named]
        yield from {gap.kind: gap for gap in reversed(unknown)}.values()  # the first gap of each kind
        yield receiver, replace(pipeline, starts=[*kept, *(start for start in starts.values() if start not in kept)])

    def _production_links(self, receiver: str) -> list[_Link]:
        """Return the dispatches that start a pipeline without an approval, except those that select one of its other
        environments."""
        targets: set[str | None] = set()
        for job in self._jobs_of(receiver):
            targets.add(job.environment)
            targets.update(name for touch in job.touches or () for name in (touch.environment, touch.namespace))
        # An option of a manual run avoids production only if it does so for each deploying job.
        options = [set(job.other_options or ()) for job in self._deploying_jobs(receiver)]
        other_options = set.intersection(*options) if options else set()

        def selects_other_environment(dispatch: Dispatch) -> bool:
            selected = dispatch.environment
            if dispatch.event == "workflow_dispatch" and selected in other_options:
                return True
            return names_other_environment(selected) and any(selected in name for name in targets if name)

        def has_gate(job: Job) -> bool:
            return not all(gate.endswith(PULL_REQUEST) for gate in job.gates or ())

        links = self.links.get(receiver, ())
        return [link for link in links if not selects_other_environment(link.dispatch) and not has_gate(link.job)]

    def _find_causes(self, link: _Link, seen: set[str]) -> list[str]:
        """Return the events that start a sender, also through other dispatches. Adds the visited pipelines to `seen`."""
        pipeline = link.job.pipeline
        starts = self._starts.get(pipeline, ())
        causes = [str(start.cause) for start in starts if start.cause not in {None, "call"} and not start.sender]
        if pipeline not in seen:
            seen.add(pipeline)
            causes += [
                cause for earlier in self._production_links(pipeline) for cause in self._find_causes(earlier, seen)
            ]
        return list(dict.fromkeys(causes))

    def _find_start_gap(self, receiver: str, link: _Link) -> Gap | None:
        """Return a gap if it is unknown whether a sender starts the production jobs of a pipeline without an approval."""
        kind, at = "pipeline.starts.cause", link.dispatch.at
        for gap in self._gaps.at(link.sender) if link.job.gates is None or link.job.approved is None else ():
            if gap.kind in {"job.gates", "job.approved"}:
                reason = f"Job `{link.sender}` starts this workflow. {gap.reason}"
                cause = inherit_cause(gap, link.sender)
                return build_gap(kind, receiver, at, reason, gap.hint, unconfigured=gap.unconfigured, **cause)
        has_choice = any(job.name.endswith(f" ({job.environment})") for job in self._jobs_of(receiver))
        if has_choice and not names_production(link.dispatch.environment):
            reason = f"It is unknown for which environment job `{link.sender}` starts this workflow."
            hint = "Write the environment into the inputs of the dispatch."
            return build_gap(kind, receiver, at, reason, hint, "dispatch.unknown-environment", values=(link.sender,))
        return None


def receives(pipeline: Pipeline, dispatch: Dispatch) -> bool | None:
    """Return whether a dispatch starts a pipeline, None if this is unknown."""
    starts = [start for start in pipeline.starts or () if start.event == dispatch.event]
    if not starts:
        return False
    if dispatch.event == "repository_dispatch":
        types = [name for start in starts for name in start.types]
        if "*" in types or dispatch.name in types:
            return True
        return None if "$" in dispatch.name or not types else any(fnmatchcase(dispatch.name, name) for name in types)
    if dispatch.name.lower() in {pipeline.name.lower(), pipeline.title.lower()}:
        return True
    is_other = "$" not in dispatch.name and not dispatch.name.isdigit()
    return False if is_other and (pipeline.title or dispatch.name.endswith((".yml", ".yaml"))) else None


def _lacks_effect(identity: str, job: Job, workflows: _Workflows, scope: Scope) -> bool:
    """Return whether an entry of `services` lists a job, but neither it nor a job that it starts changes production."""
    if job.touches is None or list_changes(job, scope) or not is_in_entry(identity, scope):
        return False
    return not workflows.starts_deployment(identity)


def _declare_dispatch(dispatch: Dispatch) -> Touch:
    """Return the deployment of a listed job that starts another workflow."""
    return Touch(
        verb="deploy",
        tool=dispatch.event,
        namespace="",
        environment="",
        cluster="",
        credential="",
        production="declared",
        production_reason=ProductionReason(rule="listed-job", at=dispatch.at),
        unread=True,
        at=dispatch.at,
    )


def _has_production_access(job: Job, listed: Iterable[Job], scope: Scope) -> bool:
    """Return whether a job changes production, uses a production environment or secret, or has the token with which a
    listed job starts a workflow."""
    secrets = {secret.name for secret in job.secrets if not is_harmless(secret.name)}
    shared = (secret.name for other in listed if other.dispatches for secret in other.secrets)
    has_secret = any(matches_any(scope.production.secrets, name) for name in secrets) or not secrets.isdisjoint(shared)
    return has_secret or is_production_environment(job.environment, scope) or bool(list_changes(job, scope))


def _settle_dispatches(
    identity: str, job: Job, dispatches: list[Dispatch], scope: Scope
) -> Iterator[tuple[str, Job] | Gap]:
    """Yield the result for a job that an entry of `services` does not list, and whose receivers were not read."""
    if is_excluded(identity, scope) or (job.unlisted and job.unlisted.rule != UNLISTED_JOB):
        return
    for dispatch in dispatches:
        if "production" in _list_stages(dispatch):
            rule = RULES["unlisted-production-word"]
            yield identity, replace(job, unlisted=ProductionReason(rule=rule.name, at=dispatch.at))
            kind, hint = "job.touches.production", describe_answer(identity)
            yield build_gap(
                kind, identity, dispatch.at, rule.question, hint, "dispatch.unlisted-job", hint_type="declaration"
            )
            return
    likely = [each for each in dispatches if _suggests_deployment(job, each) and not _list_stages(each)]
    reason = ProductionReason(rule=UNLISTED_JOB, may_deploy=bool(likely) or UNSET, at=(likely or dispatches)[0].at)
    yield identity, replace(job, unlisted=job.unlisted if job.unlisted and job.unlisted.may_deploy else reason)


def _list_stages(dispatch: Dispatch) -> set[Stage]:
    """Return the stages in the receiver and the values of a dispatch."""
    names = [dispatch.environment, dispatch.repository, dispatch.name, *(it.trace.text for it in dispatch.values)]
    return stages_of_arguments(names)


def _starts_side_work(job: Job, dispatch: Dispatch) -> bool:
    """Return whether a dispatch is for documentation or Renovate, and nothing suggests production or an image."""
    receivers = (dispatch.repository.rpartition("/")[2], dispatch.name.partition(".")[0])
    purposes = [name.lower().replace("_", "-").rpartition("-")[2] for name in receivers if "$" not in name]
    has_image = any(word in value.name.lower() for value in dispatch.values for word in ("digest", "image"))
    if has_image or dispatch.environment or job.environment or any(map(names_production, (*receivers, job.name))):
        return False
    is_named = any(word == "renovate" or names_documentation_site(word) for word in purposes)
    return is_named and not any(map(names_deployment, receivers))


def _suggests_deployment(job: Job, dispatch: Dispatch) -> bool:
    """Return whether a dispatch passes a value or an environment, or a name around it suggests a deployment."""
    names = (dispatch.name, dispatch.repository, job.name, local_name(job.pipeline))
    if {stage for name in names for stage in stages_of_title(name)} == {"other"} and not dispatch.environment:
        return False
    if names_test_suite(dispatch.name):
        return False
    has_payload = bool(dispatch.values or dispatch.environment or job.environment) or "$" in dispatch.name
    return has_payload or any(suggests_deployment(name) or names_deployment(name) for name in names)


def _assume_deployment(identity: str, job: Job, touch: Touch, cause: Gap) -> Iterator[tuple[str, Job] | Gap]:
    """Yield a sender that deploys to production. The receiving workflow may have an approval gate and checks."""
    unknown: dict[str, Any] = dict.fromkeys(("gates", "digest_checks", "releases", "smokes"))
    job = replace(job, authentication="secret") if job.secrets else job
    unread = [*job.unread, UnknownCommand(message=cause.reason, at=touch.at, command=touch.tool, runs="deployment")]
    yield identity, replace(job, touches=[*(job.touches or ()), touch], unread=unread, **unknown)
    yield from (replace(cause, kind=f"job.{name}") for name in unknown)


def _mark_unknown(
    identity: str, job: Job, dispatch: Dispatch, cause: Gap, *, is_question: bool
) -> Iterator[tuple[str, Job] | Gap]:
    """Yield a sender with a change of an unknown target. `is_question`: it gets only one open question instead."""
    touch = Touch(
        verb="change",
        tool=dispatch.event,
        namespace=None,
        environment="",
        cluster="",
        credential="",
        at=dispatch.at,
        production_reason=ProductionReason(rule="unknown-step", at=dispatch.at),
    )
    unread = [
        *job.unread,
        UnknownCommand(message=cause.reason, at=dispatch.at, command=dispatch.event, runs="deployment"),
    ]
    if job.gates == [identity + PULL_REQUEST] and job.approved is not None:  # the review does not cover the dispatch
        job = replace(job, gates=None)
        yield replace(cause, kind="job.gates")
    yield identity, replace(job, touches=job.touches if is_question else [*(job.touches or ()), touch], unread=unread)
    yield replace(cause, kind="job.touches.production" if is_question else UNKNOWN_TARGET)


def _trace_received_images(
    jobs: Iterable[str], links: list[_Link], facts: Mapping[str, Any]
) -> Iterator[tuple[str, Job]]:
    """Yield the jobs of a receiver that deploy an image from a dispatch, with the origin that it has in the senders."""
    for identity in jobs:
        job = facts["job"][identity]
        touches = [
            replace(touch, images=[_trace_image(image, links, facts) for image in touch.images])
            for touch in job.touches or ()
        ]
        if touches != (job.touches or []):
            inputs = [traced for each in job.inputs or () for traced in _trace_input(each, touches, links)]
            yield identity, replace(job, touches=touches, inputs=inputs or job.inputs)


def _trace_image(image: ImageSetting, links: list[_Link], facts: Mapping[str, Any]) -> ImageSetting:
    """Return an image setting with the origin that its value has in the senders. The least reliable origin counts."""
    names = _RECEIVED.findall(image.trace.text.rpartition("@")[2])
    if image.trace.kind not in {"input", "unresolved"} or not names:
        return image
    traces = [
        next((_sent_trace(value.trace, facts) for value in link.dispatch.values if value.name in names), image.trace)
        for link in links
    ]
    trace = min(traces, key=lambda trace: trace.kind in _TRACED)
    return replace(image, trace=replace(trace, text=image.trace.text))


def _trace_input(received: Input, touches: list[Touch], links: list[_Link]) -> list[Input]:
    """Add the senders to a digest in `client_payload` that all of them have built. Every writer can send another one."""
    is_traced = any(
        image.at == received.at and image.trace.kind in _TRACED for touch in touches for image in touch.images
    )
    if not (is_traced and received.type == "image" and received.source == "repository_dispatch"):
        return [received]
    senders = dict.fromkeys(link.sender for link in links)
    return [received, *(replace(received, origin="job", source=sender) for sender in senders)]


def _sent_trace(trace: Trace, facts: Mapping[str, Any]) -> Trace:
    """Return an origin that does not depend on other jobs, because controls only read those of one repository."""
    job = facts["job"].get(trace.job) if trace.kind == "artifact" else None
    return replace(trace, kind="build") if job is not None and (job.builds or job.publishes) else trace
