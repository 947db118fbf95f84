"""Decide which jobs of a repository change production. The first rule that applies to a change counts:

1. `auditor.yaml` declares its target, its credential or its job.
2. Its environment, namespace, cluster, arguments, step, job or pipeline name production, or another environment.
3. It deploys for a production branch, a tag, a release, a schedule or a manual start, and no job is named production,
   or it shares a credential with such a job, or it has an approval gate, or it runs together with such a job or deploys
   with another tool. It is assumed to change production.
4. It hands a release over, and the repository deploys nothing else. It is assumed to change production.
5. Another job deploys, and the change has another stage or purpose. It is assumed not to change production.
6. It deploys, and nothing shows where. This is one question for its job.

`classification.py` applies the first two rules. `comparison.py`, `only_deployments.py`, `side_work.py` and
`questions.py` apply one of the others each.
`unread_records.py` adds the deployments of unknown commands before. The result is `Touch.production`.
"""

from __future__ import annotations

import re
from collections.abc import Sequence

from msgspec.structs import replace

from auditor.analysis.production.changes import (
    PAGES_TOOLS,
    Change,
    Status,
    has_declared_targets,
    has_production_credential,
    list_credentials,
)
from auditor.analysis.production.classification import classify_job
from auditor.analysis.production.comparison import (
    Repository,
    classify_main_site,
    compare_with_production,
    describe_repository,
    find_assumption,
)
from auditor.analysis.production.conflicts import ask_about_conflicts
from auditor.analysis.production.named_deployments import mark_deploying_restarts
from auditor.analysis.production.only_deployments import assume_only_deployments, is_for_users
from auditor.analysis.production.operations import mark_byproducts, mark_operations
from auditor.analysis.production.options import apply_selection, mark_other_options
from auditor.analysis.production.other_stages import (
    is_shared_staging,
    publishes_documentation,
    remove_inherited_environment,
    remove_shared_namespaces,
    remove_weak_signs,
)
from auditor.analysis.production.pushed_images import (
    add_committed_image,
    add_requested_images,
    add_swapped_images,
    record_moved_tags,
)
from auditor.analysis.production.questions import (
    ask_about_images,
    ask_about_named_jobs,
    ask_about_named_pipelines,
    ask_about_pulled_images,
    dismiss_side_jobs,
    limit_unknown_pushes,
    limit_unread_steps,
    record_possible_change,
)
from auditor.analysis.production.same_targets import list_same_targets
from auditor.analysis.production.side_work import is_side_work
from auditor.analysis.production.signs import TYPED_COMMAND, JobSigns
from auditor.analysis.production.stage_images import mark_stage_images
from auditor.analysis.scope.declared import list_targets, matches_any, on_production
from auditor.analysis.steps.context import Actions
from auditor.analysis.vocabulary.purposes import (
    names_cleanup,
    names_deployment,
    stages_of_arguments,
    stages_of_name,
    stages_of_title,
)
from auditor.analysis.vocabulary.stages import (
    DISTINCT_WORDS,
    ends_with_other_environment,
    is_platform_namespace,
    may_be_product_name,
    names_production,
    resembles_production,
    undeclared_reason,
)
from auditor.analysis.vocabulary.words import split_words
from auditor.model.configuration import Scope
from auditor.model.evidence import PRODUCTION_JOB, Assumed
from auditor.model.facts.actions import Touch
from auditor.readers.text.references import mask_references
from auditor.readers.text.regex import compile_lazily

_DOUBTFUL = frozenset({"unnamed", "question"})
_NAME = compile_lazily(r"\w[\w-]*")
_DOMAIN = compile_lazily(r"(://(?:[\w-]+\.){0,5})([\w-]+\.[a-z]+)(?![\w.-])")
"""A registered domain that can be named after its owner, such as `acme-dev.com`."""
_PHASE = compile_lazily(r"(?i)(?<! to)(?<! on) stage$")


def decide(jobs: Sequence[JobSigns], scope: Scope, *, is_complete: bool = True) -> list[Assumed]:
    """Mark the changes of production, set the question of each job with an unknown target, and return the
    assumptions. `is_complete`: these are all jobs of the repository."""
    changes = _classify_jobs(jobs, scope, is_complete=is_complete)
    assumptions = {item.what: item for item in mark_other_options(changes, scope)}
    changes = list(map(apply_selection, changes))
    others = describe_repository(changes, scope, is_complete=is_complete)
    changes = [change._replace(status=compare_with_production(change, others, scope)) for change in changes]
    reasons = _list_assumptions(changes, others, scope, jobs)
    is_answered = others.has_named or any(reasons)
    production = [
        each for each, why in zip(changes, reasons, strict=True) if why or each.status in {"declared", "named"}
    ]
    used = {(each.job.identity, each.touch.tool) for each in production}
    production_jobs = {each.job.identity for each in production}
    keys = _list_production_keys(production) if is_complete else None
    for change, assumed in zip(changes, reasons, strict=True):
        job, touch, status = change.job, change.touch, change.status
        if status == "other" and (site := job.clues(touch.at).main_site) and not job.declaration(scope):
            status = classify_main_site(site, others)
        if keys is not None and not assumed and _is_side_change(change, keys, scope):
            is_uncertain = touch.commits and job.is_for_requests  # nothing else reports the key of such a job
            status = "other" if job.identity in production_jobs else "unlikely" if is_uncertain else "apart"
        if status == "apart":
            status, apart = "other", _assume_apart(job)
            assumptions.setdefault(apart.what, apart)
        reason = "it is the only deployment, and its settings name production" if status == "assumed" else assumed
        if reason and not on_production(touch, scope):
            what = PRODUCTION_JOB + job.identity
            assumptions.setdefault(what, Assumed(what=what, value=reason, line=job.setting("excluded_jobs")))
        status = "assumed" if reason else status
        if status in _DOUBTFUL and (job.identity, touch.tool) in used and touch.verb == "change" and not touch.commits:
            status = "other"  # no control depends on the answer, because the tool already changes production
        is_open = is_complete and status in _DOUBTFUL
        if status == "unlikely" or (is_open and _is_one_question(change, scope, is_answered=is_answered)):
            status = "other"
            record_possible_change(job, touch, _describe_doubt(touch, job))
        job.context.actions.touches[change.number] = _apply(status, touch, job, scope)
        if touch.unread and on_production(change.touch, scope) and not job.declaration(scope):
            what = f"deployment in {job.identity}"
            program = _name_program(touch.program or touch.tool)
            value = f"{program} is assumed to deploy. {job.clues(touch.at).hint}".strip(". ")
            assumptions.setdefault(what, Assumed(what=what, value=value, line=job.setting("excluded_jobs")))
    if is_complete:
        side_jobs = dismiss_side_jobs(jobs, keys) if keys is not None else []
        assumptions |= {item.what: item for item in map(_assume_apart, side_jobs)}
        assumptions |= {item.what: item for item in map(_assume_moved_tag, record_moved_tags(jobs, production, scope))}
        _complete_jobs(jobs, changes, scope)
    return [*assumptions.values(), *(job.assumption for job in jobs if job.assumption is not None)]


def _name_program(name: str) -> str:
    """Return a program or action for a message. Only a name from the files is code."""
    if name.startswith("${{"):
        return "a command from an expression"
    return name if name == TYPED_COMMAND else f"`{name}`"


def _classify_jobs(jobs: Sequence[JobSigns], scope: Scope, *, is_complete: bool) -> list[Change]:
    """Return the changes of all jobs, before they are compared with the production jobs."""
    undeclared = [job for job in jobs if job.declaration(scope) != "production"]
    for job in undeclared:
        mark_byproducts(job, scope)
        remove_inherited_environment(job)
    side_sites = remove_weak_signs(undeclared, has_declared_targets=has_declared_targets(scope))
    if not has_declared_targets(scope):
        remove_shared_namespaces([job for job in jobs if not job.declaration(scope)])
    changes = [
        change._replace(status="apart")
        if change.status != "declared" and (job.identity, change.touch.at) in side_sites
        else change
        for job in jobs
        for change in classify_job(job, scope)
    ]
    if is_complete and not has_declared_targets(scope) and all(change.status == "other" for change in changes):
        changes = [change for job in jobs for change in _classify_as_phase(job, scope)]
        changes = [change._replace(status=_reconsider(change, scope)) for change in changes]
    if not has_declared_targets(scope):
        changes = _prefer_pipeline_names(changes, scope)
    if is_complete and not has_declared_targets(scope):
        changes = assume_only_deployments(jobs, changes, scope)
    return changes


def _assume_apart(job: JobSigns) -> Assumed:
    value = "it is assumed not to change production, because other jobs deploy there"
    return Assumed(what=f"other stage in {job.identity}", value=value, line=job.setting("jobs"))


def _assume_moved_tag(job: JobSigns) -> Assumed:
    value = "it moves the image tag that production pulls"
    return Assumed(what=PRODUCTION_JOB + job.identity, value=value, line=job.setting("excluded_jobs"))


def _list_production_keys(production: list[Change]) -> set[str] | None:
    """Return the credentials that change production. None if no job deploys there."""
    if not any(each.touch.verb == "deploy" or each.status == "handover" for each in production):
        return None
    return {name for each in production for name in list_credentials(each.touch, each.job)}


def _is_side_change(change: Change, keys: set[str], scope: Scope) -> bool:
    """Return whether a change with an unknown target is assumed not to be production, because another job deploys."""
    touch, job = change.touch, change.job
    if change.status not in {*_DOUBTFUL, "unlikely"} or on_production(touch, scope) or has_declared_targets(scope):
        return False
    if touch.commits:
        is_manifest = touch.images or (change.status == "unnamed" and not job.is_for_requests)
        is_aside = not job.is_releasing or job.is_elsewhere(touch.at) or publishes_documentation(job)
        if is_manifest or job.has_gate or any(map(names_deployment, job.names)):
            return False
        return is_aside or all(not each.repository or is_for_users(each.repository) for each in touch.commits)
    return (touch.verb == "change" or job.is_for_requests) and is_side_work(job, touch.at, keys)


def _list_assumptions(changes: list[Change], others: Repository, scope: Scope, jobs: Sequence[JobSigns]) -> list[str]:
    """Return why each change is assumed to be production, "" if it is not. A deployment without a literal target shares
    the assumption of its job."""
    reasons = [
        find_assumption(change.touch, change.job, scope, others) if change.status == "unnamed" else ""
        for change in changes
    ]
    by_job = {change.job.identity: reason for change, reason in zip(changes, reasons, strict=True) if reason}
    gated = {job.identity for job in jobs if _is_production_environment(job.context.environment, scope)}
    for index, change in enumerate(changes):
        if change.status == "handover":
            reasons[index] = "it hands a release over to another system, and no other job deploys this release"
        is_commit = change.status == "unnamed" and change.touch.commits and change.touch.images
        if is_commit and not (reasons[index] or gated.isdisjoint(change.job.context.earlier_jobs)):
            reasons[index] = "it commits an image after a job with a production environment"
        is_open = change.status == "unnamed" and all("$" in name for name in list_targets(change.touch))
        if is_open and change.touch.verb == "deploy" and not change.touch.commits:
            reasons[index] = reasons[index] or by_job.get(change.job.identity, "")
    doubtful = {index: each for index, each in enumerate(changes) if each.status in _DOUBTFUL and not reasons[index]}
    known = (each for each, why in zip(changes, reasons, strict=True) if why or each.status in {"declared", "named"})
    for index in list_same_targets(doubtful, known):
        reasons[index] = "it has the same key and target as a production job"
    return reasons


def _is_production_environment(name: str, scope: Scope) -> bool:
    if "production.environments" in scope.places:
        return bool(name) and matches_any(scope.production.environments, name)
    return names_production(name)


def _complete_jobs(jobs: Sequence[JobSigns], changes: list[Change], scope: Scope) -> None:
    """Correct the questions and images of all jobs of a repository, after its production jobs are known."""
    _settle_pushed_branches(jobs, changes, scope)
    mark_operations([change for change in changes if on_production(change.touch, scope)])
    deployments = (change.touch for change in changes if change.touch.verb == "deploy")
    has_deployment = any(on_production(touch, scope) for touch in deployments)
    limit_unread_steps(jobs, scope, has_deployment=has_deployment)
    for job in jobs if has_deployment else ():  # the code in their modules is usually a helper
        job.context.actions.package_deployments.clear()
    if not has_deployment:
        mark_deploying_restarts(jobs)
    ask_about_images(jobs)
    production = {job.pipeline for job in jobs if _may_change_production(job, scope)}
    if not has_declared_targets(scope):
        ask_about_pulled_images(jobs, scope, production)
    ask_about_named_jobs(jobs, scope, production)
    if not has_declared_targets(scope):
        ask_about_named_pipelines(jobs, scope, production)
        limit_unknown_pushes(jobs, scope)
    ask_about_conflicts(jobs, scope)
    add_swapped_images(jobs)
    mark_stage_images(jobs, production)
    add_requested_images(jobs)


def _is_one_question(change: Change, scope: Scope, *, is_answered: bool) -> bool:
    """Return whether a change with an unknown target gives only one question. `is_answered`: other jobs change
    production. Otherwise, the controls for deployments would have no result at all."""
    touch, job = change.touch, change.job
    if on_production(touch, scope) or has_declared_targets(scope) or _commits_manifests(job):
        return False
    if job.context.identity_tokens:  # a gocdnext server does not show them, so its results depend on this change
        return False
    is_likely = bool(touch.images and job.is_releasing) or job.find_stage(touch.at) == "production"
    if touch.namespace is None and is_likely:  # only an unknown value separates it from a production deployment
        return False
    return is_answered or (touch.verb == "change" and not job.runs_for_pushes and any(map(names_cleanup, job.names)))


def _commits_manifests(job: JobSigns) -> bool:
    """Return whether a job may commit to a GitOps repository, whose manifests can show the target."""
    touches = job.context.actions.touches
    return any(touch.images or commit.repository.count("/") < 2 for touch in touches for commit in touch.commits)


def _may_change_production(job: JobSigns, scope: Scope) -> bool:
    actions = job.context.actions
    changes = (touch for touch in actions.touches if touch.verb != "observe")
    is_unknown = "touches" in actions.unknown_lists
    return is_unknown or any(touch.namespace is None or on_production(touch, scope) for touch in changes)


def _settle_pushed_branches(jobs: Sequence[JobSigns], changes: list[Change], scope: Scope) -> None:
    """Remove the question whether a hosting platform deploys a pushed branch, if a production job does so."""
    production = [change.job for change in changes if on_production(change.touch, scope)]
    deployed = {name for job in production for name in job.branches}
    deployed.update(
        each.branch
        for job in production
        for each in job.context.actions.checkouts.values()
        if each.branch and not each.repository
    )
    for job in jobs:
        if job.pushed_branch in deployed:
            job.context.actions.unknown_lists.pop("touches", None)


def _classify_as_phase(job: JobSigns, scope: Scope) -> list[Change]:
    """Return the changes of a job if a title such as "Deploy Stage" names a phase of the pipeline, and not staging."""
    renamed = replace(job, names=[_PHASE.sub("", name) for name in job.names])
    return [change._replace(job=job) for change in classify_job(renamed, scope)]


def _reconsider(change: Change, scope: Scope) -> Status:
    """Return the status of a change in a repository without production. The name of a target, such as `demo`, can also
    be that of a product, and the only environment can be named after the default branch."""
    touch, job = change.touch, change.job
    if change.status != "other" or touch.verb != "deploy" or not job.is_releasing or job.declaration(scope):
        return change.status
    if touch.environment == job.default_branch and stages_of_arguments(job.clues(touch.at).settings) == {"production"}:
        return "assumed"
    names = list(filter(stages_of_name, list_targets(touch)))
    if not names and _has_stage_only_in_domain(touch, job):
        return "unnamed"
    is_product = bool(names) and all(map(may_be_product_name, names))
    if not names and "other" not in {stage for name in job.pipeline_names for stage in stages_of_title(name)}:
        words = [word for word in job.clues(touch.at).arguments if stages_of_arguments([word])]
        is_product = bool(words) and all(
            _NAME.fullmatch(word) and not ends_with_other_environment(word) for word in words
        )
    if touch.environment or not is_product:
        return "other"
    return "unnamed" if names or job.named_stages == {"production"} else "question"


def _remove_domain(url: re.Match[str]) -> str:
    """Return the start of a URL without its registered domain, unless the domain has a word such as `staging`."""
    return url[1] if DISTINCT_WORDS.isdisjoint(split_words(url[2])) else url[0]


def _has_stage_only_in_domain(touch: Touch, job: JobSigns) -> bool:
    """Return whether only the registered domain in a URL names another stage. It can be the name of the owner."""
    clues = job.clues(touch.at)
    renamed = replace(clues, arguments=[_DOMAIN.sub(_remove_domain, word) for word in clues.arguments])
    context = replace(job.context, actions=Actions(clues={touch.at: renamed}))
    return renamed != clues and replace(job, context=context).find_stage(touch.at) is None


def _contradicts_production(touch: Touch, job: JobSigns) -> bool:
    """Return whether a title names another stage, or a literal name ends with one. The names of variables are often
    copied, and a word within a name can belong to the product."""
    clues = job.clues(touch.at)
    words = [word for word in (*clues.arguments, *clues.settings) if stages_of_arguments([word]) == {"other"}]
    names = [*list_targets(touch), *_NAME.findall(" ".join(map(mask_references, words)))]
    titles = map(stages_of_title, [*clues.titles, *job.names])
    return any(stages == {"other"} for stages in titles) or any(map(ends_with_other_environment, names))


def _prefer_pipeline_names(changes: list[Change], scope: Scope) -> list[Change]:
    """Prefer the name of a production pipeline if all of its targets suggest another environment. A clear contradiction
    is a question, unless a credential or branch is named after production, or a promotion names its source."""
    settled = {change.job.pipeline_names[0] for change in changes if change.status != "other"}

    def correct(change: Change) -> Change:
        touch, job = change.touch, change.job
        stages = {stage for name in job.pipeline_names for stage in stages_of_title(name)}
        is_release = touch.verb == "deploy" and job.is_releasing and not job.declaration(scope)
        if job.pipeline_names[0] in settled or stages != {"production"} or not is_release:
            return change
        has_branch = all(map(names_production, job.branches or [job.default_branch])) and not list_targets(touch)
        is_named = has_production_credential(touch, job) or has_branch or not _contradicts_production(touch, job)
        is_promotion = any(
            title.lower().startswith("promote ") and " to " not in title.lower() for title in job.clues(touch.at).titles
        )
        return change._replace(status="named" if is_named or is_promotion else "question")

    return list(map(correct, changes))


def _apply(status: Status, touch: Touch, job: JobSigns, scope: Scope) -> Touch:
    """Return a change with its status. The namespace of a change with an unknown target is None."""
    if status in {"declared", "named", "assumed", "other"}:
        touch = replace(touch, namespace=touch.namespace or "")
        if status == "other" and is_shared_staging(touch, job):
            return replace(touch, environment="staging")
        touch = touch if status == "other" else add_committed_image(touch, job)
        return touch if status == "other" or on_production(touch, scope) else replace(touch, production=status)
    if touch.namespace is not None and (on_production(touch, scope) or is_platform_namespace(touch.namespace)):
        return touch
    job.question = job.question or job.ask(_describe_doubt(touch, job), touch.at)
    return replace(touch, namespace=None)


def _describe_doubt(touch: Touch, job: JobSigns) -> str:
    """Return why the target of a change is unknown."""
    targets = list_targets(touch)
    if touch.namespace is None and job.clues(touch.at).is_possible and touch.tool != "curl":
        return f"A condition with an unknown result decides whether `{touch.tool}` changes production."
    if touch.namespace is None:
        return "The namespace is set by a value that the files do not contain."
    if touch.commits and touch.commits[0].repository:
        return f"It is unknown whether the commit to {touch.commits[0].repository} changes production."
    if touch.tool in PAGES_TOOLS:
        return "It is unknown whether the site on GitHub Pages is production or only documentation."
    if name := next(filter(resembles_production, targets), ""):
        return undeclared_reason(name)
    if touch.tool == "curl" and not targets:
        return "It is unknown whether the request with `curl` changes production."
    if targets:
        return f"It is unknown whether `{targets[0]}`, which `{touch.tool}` changes, is production."
    return f"It is unknown whether `{touch.tool}` changes production, because no name shows its target."
