"""Give the gaps of jobs their topics, so that one unknown step is one question, whatever it makes unknown."""

from collections.abc import Iterator, Mapping
from functools import lru_cache

from msgspec.structs import replace

from auditor.analysis.questions.identities import build_id, remove_variants
from auditor.analysis.questions.steps import build_step_topic, identify_step, is_workflow, name_action
from auditor.analysis.scope.declared import list_targets
from auditor.analysis.vocabulary.secrets import is_harmless
from auditor.model.facts.actions import UnknownCommand
from auditor.model.facts.pipelines import Job
from auditor.model.gap import JOB_QUESTIONS, Gap
from auditor.model.ids import branch_id, id_prefix, prefixes, repository_of
from auditor.model.place import At
from auditor.model.question import Answer, Topic
from auditor.model.record import group_by
from auditor.words import list_quoted

_IMAGES = frozenset({"job.builds", "job.builds.pushes", "job.publishes", "job.uploads"})
_PRODUCTION = "job.touches.production"


def add_job_topics(gaps: list[Gap], jobs: Mapping[str, Job], *, has_tools: bool) -> list[Gap]:
    """Return the gaps with topics for unknown steps, and for whether a job changes production. `has_tools`: whether
    auditor.yaml has the key `tools`."""
    list_steps = lru_cache(maxsize=1)(lambda name: jobs[name].unread)
    by_step: dict[tuple[str, UnknownCommand], list[Gap]] = {}
    topics: dict[Gap, Topic] = {}
    access: dict[Gap, str] = {}
    for gap in sorted((gap for gap in gaps if gap.kind.startswith("job.") and not gap.topic), key=lambda gap: gap.path):
        job = next((name for name in prefixes(gap.path) if name in jobs), None)
        step = _find_step(gap, list_steps(job)) if job is not None else None
        if step is not None:
            by_step.setdefault((identify_step(step, repository_of(gap.path)), step), []).append(gap)
        if gap.kind == _PRODUCTION:
            topics[gap] = _ask_about_production(gap, job, jobs)
        if gap.kind in JOB_QUESTIONS and job is not None:
            access[gap] = _describe_access(jobs[job])
    for identity, uses in group_by(by_step.items(), lambda item: item[0][0]).items():
        kinds = {gap.kind for _, same in uses for gap in same}
        effect = "build" if kinds & _IMAGES and kinds.isdisjoint(JOB_QUESTIONS) else "deploy"
        is_shared = len({remove_variants(gap.path) for _, same in uses for gap in same}) > 1
        for (_, step), same in uses:
            topic = build_step_topic(identity, step, effect, has_tools=has_tools, with_waits=kinds == {_PRODUCTION})
            if kinds != {_PRODUCTION}:
                topics |= dict.fromkeys(same, topic)
            elif topic.answers:
                topics |= {gap: _make_part(topics[gap], gap, topic, is_shared=is_shared) for gap in same}
    for gap, text in access.items():
        if text:
            topic = topics.get(gap, Topic(id=""))
            topics[gap] = replace(topic, known=f"{topic.known}\n{text}".strip())
    return [replace(gap, topic=topics[gap]) if gap in topics else gap for gap in gaps] if topics else gaps


def _ask_about_production(gap: Gap, job: str | None, jobs: Mapping[str, Job]) -> Topic:
    """Return the question whether a job changes production. Its fingerprint covers what the job does at the location of
    the gap, or else the code and the values of the gap."""
    actions = sorted(set(_list_actions(jobs[job], gap, jobs))) if job is not None else []
    return Topic(id=build_id(gap.path, "production"), known="\n".join(actions or [gap.code, *gap.values]))


def _make_part(topic: Topic, gap: Gap, step: Topic, *, is_shared: bool) -> Topic:
    """Return the question about a job as a part of that about its step. If several jobs run the step, its description
    is the best answer, because a declaration settles only one job."""
    answers = (*step.answers, Answer(type="declaration", text=gap.hint)) if is_shared else ()
    return replace(topic, part_of=step.id, answers=answers)


def _list_actions(job: Job, gap: Gap, jobs: Mapping[str, Job]) -> Iterator[str]:
    """Yield the names in each command, change, dispatch and push at the location of a gap."""

    def is_here(at: At) -> bool:
        return (at.source, at.line) == (gap.source, gap.line)

    yield from (step.known for step in job.unread if step.command and is_here(step.at))
    for touch in (each for each in job.touches or () if is_here(each.at)):
        commits = (branch_id(each.repository, each.branch) for each in touch.commits)
        yield " ".join([touch.verb, touch.tool, *list_targets(touch), touch.name, *commits])
    for dispatch in (each for each in job.dispatches if is_here(each.at)):
        yield f"{dispatch.repository} {dispatch.name} {dispatch.environment}"
        if "$" in dispatch.name:  # it can start each deploying workflow
            target = id_prefix(dispatch.repository or repository_of(gap.path)).lower()
            receivers = (jobs[name] for name in jobs if name.lower().startswith(target))
            yield from (remove_variants(each.pipeline) for each in receivers if each.touches != [])
    yield from (f"push {each.tag}" for each in job.publishes or () if is_here(each.at))


def _describe_access(job: Job) -> str:
    """Return the credentials of a job. A confirmation that it does not change production covers only these."""
    secrets = (secret.name for secret in job.secrets if not is_harmless(secret.name))
    names = {job.environment, *secrets, *(login.role for login in job.cloud_logins), "*" if job.all_secrets else ""}
    return " ".join(sorted(name for name in names if name))


def _find_step(gap: Gap, steps: list[UnknownCommand]) -> UnknownCommand | None:
    """Return the unknown step that the values of a gap name. If they name several, return the one at its location."""
    steps = [step for step in steps if step.command]
    if gap.kind == "job.authentication" and len(steps) == 1 and is_workflow(steps[0]):
        return steps[0]

    def is_named(name: str) -> bool:
        return set(list_quoted(f"`{name}`")) <= set(gap.values)  # a command with backticks gives several values

    named = (step for step in steps if is_named(step.command) or is_named(name_action(step)))
    return min(named, key=lambda step: (step.at.source, step.at.line) != (gap.source, gap.line), default=None)
