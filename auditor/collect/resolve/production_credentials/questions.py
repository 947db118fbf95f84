"""Build the gap for a job that may receive a production credential, or only another value with the same name.

A *gap* records what is unknown, with a reason and a hint, such as "The job receives `TOKEN`, but environment `prod` may
have another value with this name." Gaps whose `Topic` has the same ID are one *question* in the report. A `Use` is a
secret or cloud role together with the production job that uses it. A job has an *open question* if the files do not show
whether it changes production.
"""

from collections.abc import Mapping
from typing import NamedTuple

from msgspec import UNSET
from msgspec.structs import replace

from auditor.analysis.questions.identities import build_id, build_secret_id, join_as_name, remove_variants
from auditor.collect.resolve.gaps import build_gap
from auditor.collect.resolve.production_credentials.uses import Use, UseIndex, find_login_key, normalize_name
from auditor.collect.resolve.production_credentials.values import are_calls_for_separate_stages, is_computed_role
from auditor.model.facts.actions import ProductionCredential
from auditor.model.facts.pipelines import Job
from auditor.model.gap import JOB_QUESTIONS, Gap, inherit_cause
from auditor.model.ids import local_name, repository_of
from auditor.model.question import Topic
from auditor.words import join_words, list_cited

_GAP_KIND = "job.production_credentials.same"
_JOB_QUESTION = "job.touches"
"""The last part of the ID of an open question about a job."""


class _Explanation(NamedTuple):
    """The texts of a gap."""

    reason: str
    """Why the value is unknown."""
    hint: str
    """What the user can do."""


def build_value_gap(
    job_id: str, uncertain: list[ProductionCredential], jobs: Mapping[str, Job], index: UseIndex
) -> Gap:
    """Return one gap for all credentials of a job whose value is uncertain. It explains the first, and names the others."""
    job = jobs[job_id]
    first, *others = uncertain
    uses = index.by_credential[first.kind, normalize_name(first.name, job)]
    reason, hint = _explain_uncertainty(first.name, job, jobs[first.used_by], uses)
    if others:
        names = [f"`{credential.name}`" for credential in others]
        reason += f" Production may also use {join_words(names)}."
    topic = _build_topic(job_id, job, uncertain, uses[0].question)
    return replace(
        build_gap(_GAP_KIND, job_id, first.at, reason, hint, "credential.uncertain-value", values=list_cited(reason)),
        topic=topic,
    )


def join_job_questions(gaps: list[Gap]) -> None:
    """Add the reason and hint of the open question about a job to the gaps about its keys, so that they are one question.
    This changes `gaps` in place."""
    topic_ids = {position: gap.topic.id for position, gap in enumerate(gaps) if gap.kind == _GAP_KIND and gap.topic}
    if not topic_ids:
        return
    job_questions = {build_id(gap.path, _JOB_QUESTION): gap for gap in gaps if gap.kind in JOB_QUESTIONS}
    for position, topic_id in topic_ids.items():
        if (cause := job_questions.get(topic_id)) is not None:
            reason = f"{gaps[position].reason.removesuffix('.')}: {cause.reason}"
            gaps[position] = replace(
                gaps[position], reason=reason, hint=cause.hint, topic=cause.topic, derived=True, **inherit_cause(cause)
            )


def _explain_uncertainty(name: str, job: Job, production_job: Job, uses: list[Use]) -> _Explanation:
    """Return why it is unknown whether a job receives the credential `name` of a production job, and what to do."""
    return (
        _explain_uncertain_effect(name, job, production_job, uses[0])
        or _explain_uncertain_login(name, production_job, uses)
        or _explain_uncertain_value(name, job, production_job, uses[0])
    )


def _explain_uncertain_effect(name: str, job: Job, production_job: Job, use: Use) -> _Explanation | None:
    """Return the explanation if it is unknown whether the credential can change production."""
    if use.request_to:
        return _Explanation(
            f"The job receives `{name}`, with which job `{production_job.name}` opens pull requests in {use.request_to}. "
            "It is unknown whether the branch rules keep this secret from changing production without a review.",
            f"Give this job a read-only secret, or add {use.request_to} to the source `github`.",
        )
    if any(touch.command == "upload" and find_login_key(touch) == name for touch in job.touches or ()):
        return _Explanation(
            f"`{name}` uploads versions of a Worker, which may be the Worker that job `{production_job.name}` deploys.",
            "Upload previews to a separate Worker, such as `--env preview`, with a token only for previews.",
        )
    if use.is_for_previews:
        return _Explanation(
            f"`{name}` can also deploy the live site of its project, which may be that of job `{production_job.name}`.",
            "Deploy previews to a separate project whose name shows this, such as `shop-preview`.",
        )
    if use.has_known_target:
        return None
    effect = "publishes an image that production may run" if use.indirect else "may change production"
    reason = f"The job receives `{name}`, with which job `{production_job.name}` {effect}."
    if use.kind == "role":
        return _Explanation(reason, "Give this job a separate role.")
    hint = f"Answer the question about job `{production_job.name}`, or give this job a separate secret."
    return _Explanation(reason, hint)


def _explain_uncertain_login(name: str, production_job: Job, uses: list[Use]) -> _Explanation | None:
    """Return the explanation if the production job may log in with an OIDC role instead of the secret."""
    if not any(use.job is production_job and not use.is_certain for use in uses):
        return None
    if production_job.unknown_environment:
        return _Explanation(
            f"The job receives `{name}`. Production job `{production_job.name}` passes it to a workflow that was not "
            "read, which may log in with this secret or with an OIDC role.",
            "Add the repository of the called workflow to the audit, or give this job a separate secret.",
        )
    return _Explanation(
        f"It is unknown whether production job `{production_job.name}` logs in with `{name}` or only with its role.",
        "Give this job a separate secret.",
    )


def _explain_uncertain_value(name: str, job: Job, production_job: Job, use: Use) -> _Explanation:
    """Return why the two jobs may have different values under the same name."""
    if use.kind == "role" and is_computed_role(name):
        return _Explanation(
            f"The job computes its role `{name}` like production job `{production_job.name}`, so it may be the same role.",
            "Write the name of each role into the workflow.",
        )
    if are_calls_for_separate_stages(job, production_job):
        return _Explanation(
            f"The job passes `{name}` to a workflow that was not read, whose environment may replace the value.",
            "Add the repository of the called workflow to the audit.",
        )
    if job.environment and not production_job.environment:
        return _Explanation(
            f"The job receives the production value of `{name}`, unless environment `{job.environment}` has its own.",
            f"Give the value in `{job.environment}` a name of its own.",
        )
    return _Explanation(
        f"The job receives `{name}`, but environment `{production_job.environment}` may have another value with this name.",
        "Give the value in the production environment a name of its own, or remove it from this job.",
    )


def _build_topic(job_id: str, job: Job, uncertain: list[ProductionCredential], open_job_id: str) -> Topic:
    """Return the question that all jobs with a credential share. `open_job_id`: the job whose open question decides
    whether this is a production credential, "" if there is none."""
    first = uncertain[0]
    # A confirmation of the question ends when `known` changes.
    job_names = [local_name(remove_variants(identity)) for identity in (job_id, first.used_by)]
    known = " ".join([*job_names, job.environment, *(credential.name for credential in uncertain)])
    if open_job_id:
        return Topic(id=build_id(open_job_id, _JOB_QUESTION), known=known, is_hidden=True)
    repository = repository_of(job_id)
    question_id = build_id(repository, f"{first.kind}/{join_as_name(first.name)}/same-as-production")
    secret_question_id = build_secret_id(repository, first.name) if first.kind == "secret" else UNSET
    return Topic(id=question_id, known=known, is_hidden=True, part_of=secret_question_id)
