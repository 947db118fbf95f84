"""State which jobs are not production only because an entry of `services` does not list them.

If one of them may deploy, this is an open question about the number of people. Otherwise, it is an assumption.
"""

from collections.abc import Iterable, Iterator, Mapping
from typing import Any

from auditor.analysis.questions.identities import UNLISTED
from auditor.analysis.scope.declared import find_job_declaration, remove_variants
from auditor.analysis.scope.entry_lines import list_scope_keys, propose_entry
from auditor.analysis.scope.services import find_service, is_non_production
from auditor.collect.resolve.services.audit import ask, doubt
from auditor.collect.resolve.services.packages import is_only_pinned, is_publisher
from auditor.collect.resolve.services.production_jobs import list_changes
from auditor.config.answers import place_exclusion
from auditor.evidence.compressed import with_entries
from auditor.model.configuration import Scope
from auditor.model.evidence import UNLISTED_JOBS, Assumed, declare_job
from auditor.model.facts.actions import UNLISTED_JOB
from auditor.model.facts.pipelines import Job
from auditor.model.gap import Gap
from auditor.model.ids import join_id, local_name, repository_of
from auditor.model.place import At
from auditor.model.question import Answer
from auditor.model.record import group_by
from auditor.words import inflect, join_quoted, join_words

type _Variants = dict[str, list[Job]]
"""Name of a job -> its variants, such as those for each event."""


def list_unlisted_jobs(facts: Mapping[str, Any], gaps: Iterable[Gap], scope: Scope) -> Iterator[Assumed]:
    """Yield one assumption for each repository with such jobs, unless it has the question. With `production: false`,
    they contradict the entry."""
    for repository, jobs in select_unlisted_jobs(facts, gaps, scope).items():
        if jobs and not is_non_production(scope, repository) and not _select_deployments(jobs):
            names = [_describe_job(name, _list_secrets(jobs[name])) for name in sorted(jobs)]
            value = f"{join_words(names)} {inflect(len(names), 'does', 'do')} not change production"
            line = f"to count a job, add it to `jobs` of {repository} under `services`"
            yield Assumed(
                what=f"unlisted jobs of {repository}",
                value=value,
                line=line,
                code=UNLISTED_JOBS,
                subject=repository,
                values=_describe_known(jobs),
                line_type="edit",
            )


def ask_about_unlisted_jobs(facts: Mapping[str, Any], gaps: Iterable[Gap], scope: Scope) -> Iterator[tuple[str, Gap]]:
    """Yield each repository with an unlisted job that may deploy, and its question. It has the ID and the fingerprint
    of the assumption, so one confirmation fits both."""
    for repository, jobs in select_unlisted_jobs(facts, gaps, scope).items():
        if (found := _select_deployments(jobs)) and not is_non_production(scope, repository):
            names, count = list(found), len(found)
            reason = (
                f"{inflect(count, 'Job', 'Jobs')} {join_quoted(names)} may deploy to production without being "
                f"evaluated, because `services` does not list {inflect(count, 'it', 'them')}."
            )
            answers = tuple(_list_answers(repository, names, scope))
            topic = ask(UNLISTED, of=repository, known="\n".join(_describe_known(jobs)), answers=answers)
            hint = "Add each job to `jobs` under `services`, or to `scope.production.excluded_jobs`."
            yield repository, doubt(reason, hint, found[names[0]], topic=topic)[0]


def _list_answers(repository: str, names: list[str], scope: Scope) -> Iterator[Answer]:
    """Yield the line that lists the jobs, and the line that excludes them."""
    if proposal := propose_entry(scope, repository, None, added=names):
        text = f"If {inflect(len(names), 'it changes', 'they change')} production, {proposal[0]}:"
        yield Answer(type="declaration", text=text, example=proposal[1])
    first, *others = (join_id(repository, name) for name in names)
    line, keys = declare_job(first, "excluded_jobs", *others), list_scope_keys(scope)
    action, line = place_exclusion(line, keys) if keys else ("add this line to auditor.yaml", line)
    yield Answer(type="declaration", text=f"If not, {action}, with a code owner's review:", example=line)


def _select_deployments(jobs: _Variants) -> dict[str, At]:
    """Return the names of the jobs that may deploy and name no other stage, each with the location of this step."""
    return {
        name: job.unlisted.at for name in sorted(jobs) for job in jobs[name] if job.unlisted and job.unlisted.may_deploy
    }


def _describe_known(jobs: _Variants) -> tuple[str, ...]:
    """Return one line for each job: its name, and then its secrets."""
    return tuple(" ".join([name, *_list_secrets(jobs[name])]) for name in sorted(jobs))


def _list_secrets(variants: list[Job]) -> list[str]:
    return sorted({secret.name for job in variants for secret in job.secrets})


def select_unlisted_jobs(facts: Mapping[str, Any], gaps: Iterable[Gap], scope: Scope) -> dict[str, _Variants]:
    """Return such jobs, by repository. Call this after the services were counted,
    because a job can still count through its commits or dispatches."""
    selected: dict[str, _Variants] = {}
    asked = {gap.path for gap in gaps if gap.kind in {"job.touches.namespace", "job.touches.production"}}
    found = (
        (identity, job)
        for identity, job in with_entries(facts["job"], "uploads", "publishes", single="unlisted")
        if identity not in asked
    )
    for repository, own in group_by(found, lambda item: repository_of(item[0])).items():
        if find_service(scope, repository) is None:
            continue
        service, jobs = facts["service"].get(repository), selected.setdefault(repository, {})
        publishers = {local_name(identity) for identity, job in own if is_publisher(job)}
        has_deployment = service is not None and not publishers.issuperset(service.bases or ())
        for identity, job in own:
            if _is_settled(identity, job, scope, has_deployment=has_deployment):
                jobs.setdefault(local_name(remove_variants(identity)), []).append(job)
    return selected


def _is_settled(identity: str, job: Job, scope: Scope, *, has_deployment: bool) -> bool:
    """Return whether the entry keeps a job from counting: as a deployment, as a question or as a publisher. A publisher
    would count only if no other job deploys."""
    has_key = any(each.same and each.indirect != "image" for each in job.production_credentials or ())
    if job.basis or has_key or list_changes(job, scope):
        return False
    if is_non_production(scope, repository_of(identity)) and any(it.is_release for it in job.production_images or ()):
        return True
    if is_only_pinned(job) and not job.unread and not job.touches:
        return False
    if job.unlisted:
        return job.unlisted.rule == UNLISTED_JOB
    return is_publisher(job) and not has_deployment and not find_job_declaration(identity, scope)


def _describe_job(name: str, secrets: list[str]) -> str:
    return f"`{name}` (with {', '.join(secrets)})" if secrets else f"`{name}`"
