"""Limit the doubt about a job that may change production to one question.

The question is a gap of the kind `job.touches.production`. Only the controls that name this field become unknown for
the job. The other controls have no result for it if another job deploys.
"""

import re
from collections.abc import Container, Sequence

from auditor.analysis.production.changes import PAGES_TOOLS, Change, has_declared_targets
from auditor.analysis.production.comparison import Repository
from auditor.analysis.production.pushed_images import list_jobs_without_handover
from auditor.analysis.production.signs import JobSigns, Question
from auditor.analysis.production.unread_purposes import is_production_deployment
from auditor.analysis.scope.declared import list_targets, on_production
from auditor.analysis.scope.first_party import is_well_known
from auditor.analysis.steps.context import UnknownList
from auditor.analysis.steps.effects.clues import list_settings
from auditor.analysis.steps.job_fields import find_unknown_publication
from auditor.analysis.vocabulary.purposes import (
    names_backup,
    names_cleanup,
    names_deployment,
    names_other_work,
    names_start_of_deployment,
    names_test,
    stages_of_arguments,
    stages_of_name,
    stages_of_secret,
    stages_of_title,
)
from auditor.analysis.vocabulary.secrets import is_for_image_registry, may_deploy_with, names_database_login
from auditor.analysis.vocabulary.stages import (
    names_other_environment,
    names_production,
    resembles_production,
    undeclared_reason,
)
from auditor.model.configuration import Scope
from auditor.model.facts.actions import PossibleChange, Touch, UnknownCommand
from auditor.model.place import At
from auditor.readers.text.files import Unreadable
from auditor.readers.text.images import split

PULLED_TAG = "It is unknown whether production pulls the mutable tag that the job pushes."
_POSSIBLE_CHANGES: dict[str, PossibleChange] = {"deploy": "deploy", "migrate": "migrate"}
_SCRIPT = re.compile(r"\.(?:[cm]?[jt]s|php|py|rb|sh)(?: |$)")
_CONFIGURATIONS = (".hcl", ".json", ".toml", ".yaml", ".yml")
_IMAGE_BUILD = re.compile(r"(?im)^[^#\n]{0,500}?(?:(?:container|docker)file|\bdocker\b(?![./-]))")


def _points_to_production(job: JobSigns, places: list[At]) -> bool:
    """Return whether a job has a declared production secret, or the names around its commands indicate production."""
    return bool(job.context.production_secrets & job.context.secrets) or "production" in map(job.find_stage, places)


def _is_likely_change(job: JobSigns) -> bool:
    """Return whether names connect the unknown commands of a job with production, a deployment or a migration. Pull
    requests deploy previews, so only a name of production counts for them."""
    effects, places = job.actions.unknown_effects, job.doubted
    names = [*job.purpose_names, *(title for at in places for title in job.clues(at).titles)]
    names += [effect.command.rpartition("/")[2] for effect in effects if effect.at in places]
    is_named = any(
        (names_deployment(name) or "migrat" in name.lower()) and not names_other_work(name) for name in names
    )
    if is_named and not job.is_for_requests and job.has_credentials:
        return True
    is_task = job.actions.possible_changes == ["change"]
    is_explained = (is_task or job.is_for_other_work) and not job.context.production_secrets
    return _points_to_production(job, places) and not is_explained


def record_question(job: JobSigns, question: Question) -> None:
    """Record the only question about a job."""
    unknown = UnknownList(question.reason, question.at, question.hint)
    job.actions.unknown_lists.setdefault("touches.production", unknown)


def record_possible_change(job: JobSigns, touch: Touch, reason: str) -> None:
    """Record the only question about a job whose change has an unknown target. Its credential may be for production."""
    actions = job.actions
    record_question(job, job.ask(reason, touch.at))
    verb = _POSSIBLE_CHANGES.get(touch.verb, "change")
    if verb not in actions.possible_changes and "touches" not in actions.unknown_lists:
        actions.possible_changes = [*actions.possible_changes, verb]


def limit_unread_steps(jobs: Sequence[JobSigns], scope: Scope, *, has_deployment: bool) -> None:
    """Replace the unknown changes of each job by one question. If no job deploys to production, the most likely one keeps
    them, because the controls for deployments would have no result. In a declared scope, all likely jobs keep them."""
    doubted = [job for job in jobs if (each := job.actions.unknown_lists.get("touches")) and each.at in job.doubted]
    is_declared = has_declared_targets(scope) or "production.secrets" in scope.places
    kept = {job.identity for job in doubted if job.has_commits or (is_declared and _is_likely_change(job))}
    if doubted and not has_deployment:
        kept.add(max(doubted, key=lambda job: (_can_deploy(job), _is_likely_change(job), job.is_releasing)).identity)
    for job in doubted:
        if job.identity not in kept:
            unknown = job.actions.unknown_lists
            unknown["touches.production"] = unknown.pop("touches")


def ask_about_images(jobs: Sequence[JobSigns]) -> None:
    """Record that one job may push the only images, so that the controls for images apply. A deployment command gets only
    those for signatures and attestations, like a known tool that builds its own image."""
    releases = (job.actions for job in jobs if not job.is_for_requests)
    if any(actions.publishes or "publishes" in actions.unknown_lists for actions in releases):
        return
    releases_first = sorted(jobs, key=lambda job: not job.actions.tag_creations)
    for job in sorted(releases_first, key=lambda job: (job.possible_push is None, not job.is_unread_deployment)):
        if (push := job.possible_push or _find_building_deployment(job)) is not None:
            job.context.mark_unknown(
                ("publishes" if job.possible_push else "builds.pushes",), push.reason, push.at, push.hint
            )
            return


def limit_unknown_pushes(jobs: Sequence[JobSigns], scope: Scope) -> None:
    """Replace the unknown images of a job by one question, if another job pushes the images for releases and only a word
    in an unknown command suggests a push."""
    releases = (job for job in jobs if job.is_releasing and job.named_stages != {"other"})
    for job in jobs if any(job.actions.publishes for job in releases) else ():
        actions = job.actions
        is_likely = actions.possible_pushes or any(each.runs == "push" for each in actions.unknown_effects)
        is_explained = actions.touches or actions.builds or actions.publishes or actions.unknown_lists.get("publishes")
        if is_likely or is_explained:
            continue
        if (push := find_unknown_publication(actions, job.context.secrets)) is not None:
            actions.has_unlikely_push = True
            if not (job.is_for_requests or job.declaration(scope) or job.is_elsewhere(push.at)):
                record_question(job, job.ask(f"{push.message}, and it may push an image", push.at))


def _find_building_deployment(job: JobSigns) -> Question | None:
    """Return a deployment that may run the image of the repository's Dockerfile: it sets an image, or an unknown tool or
    workflow has access to a registry, or its configuration refers to Docker."""
    actions, hint = job.actions, "Build and push the image in an earlier step."
    if not job.is_releasing or actions.builds:
        return None
    has_login = any(login.target == "registry" for login in actions.logins)
    has_login = has_login or any(map(is_for_image_registry, job.context.secrets))
    found = []
    if (release := actions.possible_release) and release.at in job.doubted:
        found.append(Question(release.message, "Add the repository of the workflow to the audit.", release.at))
    for touch in actions.touches:
        if touch.verb != "deploy" or touch.builds_image:
            continue
        if any(each.form == "tag" or not is_well_known(split(each.trace.text)[0]) for each in touch.images):
            found.append(Question(f"`{touch.tool}` deploys an image, and no job is known to build it", hint, touch.at))
        elif touch.unread and not (touch.platform or touch.images) and (has_login or _may_configure_build(touch, job)):
            found.append(Question(f"`{touch.tool}` was not evaluated, and may build and push an image", hint, touch.at))
    found = [each for each in found if not job.is_elsewhere(each.at)]
    return found[0] if found and job.context.workspace.has_dockerfile() else None


def _may_configure_build(touch: Touch, job: JobSigns) -> bool:
    """Return whether a file in the arguments of an unknown tool, or with its name, refers to Docker or is unreadable."""
    names = [word.rpartition("=")[2] for word in job.clues(touch.at).arguments if word.endswith(_CONFIGURATIONS)]
    names = names or [touch.tool + suffix for suffix in _CONFIGURATIONS]
    try:
        return any(_IMAGE_BUILD.search(job.context.read_text(name, {}) or "") for name in names)
    except Unreadable:
        return True


def ask_about_pulled_images(jobs: Sequence[JobSigns], scope: Scope, production: Container[str]) -> None:
    """Record a question for each job that may deploy by moving a tag, because no command deploys its image.
    `production`: the pipelines that change production or may do so."""
    deployments = [job for job in jobs if any(touch.verb != "observe" for touch in job.actions.touches)]
    followed = {name for job in deployments for name in (job.plain_id, *job.context.earlier_jobs)}
    pipelines = {job.pipeline for job in deployments}
    tags = {each.trace.text for job in deployments for touch in job.actions.touches for each in touch.images}
    for job in list_jobs_without_handover(jobs):
        actions = job.actions
        if {job.identity, job.plain_id} & followed or "touches" in actions.unknown_lists or job.declaration(scope):
            continue
        names = [*job.purpose_names, *(() if pipelines else job.pipeline_names)]
        is_named, is_alone = any(map(names_deployment, names)), job.pipeline not in pipelines
        for image in actions.publishes if job.is_releasing and not actions.dispatches else ():
            if image.by == "promotion" and job.pipeline in production:  # it marks what the pipeline deploys
                continue
            is_pulled = not names_other_environment(image.tag) if is_named else is_alone and names_production(image.tag)
            if is_pulled and image.tag_kind == "moving" and image.tag not in tags and not job.is_elsewhere(image.at):
                record_question(job, job.ask(PULLED_TAG, image.at))


def ask_about_named_jobs(jobs: Sequence[JobSigns], scope: Scope, production: Container[str]) -> None:
    """Record a question for each job that is named like a production deployment and runs an unknown command, if its
    pipeline has no known or possible change of production."""
    for job in (job for job in jobs if job.actions.unknown_effects and job.pipeline not in production):
        actions = job.actions
        is_explained = (
            actions.touches or actions.dispatches or actions.tag_creations or actions.uploads or job.declaration(scope)
        )
        effects = [each for each in actions.unknown_effects if _is_titled_release(each.at, job)]
        effects = effects or (actions.unknown_effects if is_production_deployment(job) else [])
        for effect in effects[-1:] if not is_explained else ():
            record_question(job, job.ask(f"{effect.message}, and the job is named like a deployment", effect.at))


def ask_about_unparsed_scripts(jobs: Sequence[JobSigns], scope: Scope) -> None:
    """Record a question for each job with a script that cannot be parsed. Bash runs the commands before a syntax error,
    and nothing shows whether they need a secret."""
    for job in jobs:
        actions, script = job.actions, job.actions.unparsed_script
        if script is None or "touches" in actions.unknown_lists or actions.unreadable_reason:
            continue
        declaration = job.declaration(scope)
        if declaration == "excluded":
            continue
        hint = script.hint  # listing the job under `jobs` answers nothing
        if not (declaration or any(each.verb != "observe" and on_production(each, scope) for each in actions.touches)):
            job.question_reasons.add(script.message)
            hint += " If the job does not change production, you can list it in `scope.production.excluded_jobs`."
        record_question(job, Question(script.message, hint, script.at))


def ask_about_named_pipelines(jobs: Sequence[JobSigns], scope: Scope, production: Container[str]) -> None:
    """Record one question for each pipeline that is named like a deployment and after no stage, if only a setting or an
    unknown command on its own runner keeps it from being production."""
    asked = {job.pipeline for job in jobs if "touches.production" in job.actions.unknown_lists}
    for job in reversed(jobs):
        if job.pipeline in production or job.pipeline in asked or job.declaration(scope) or not job.is_releasing:
            continue
        if any(map(names_deployment, job.pipeline_names)) and (at := _find_unexplained_work(job)) is not None:
            asked.add(job.pipeline)
            record_question(job, job.ask("The pipeline is named like a deployment, and its target is unclear.", at))


def _find_unexplained_work(job: JobSigns) -> At | None:
    """Return the location of the last command that may deploy, unless a name in the pipeline file shows another purpose."""
    actions = job.actions
    has_target = job.context.environment or job.choices or set(job.branches) - {"main", "master"}
    if job.named_stages or has_target or job.is_for_documentation:
        return None
    if job.has_own_runner and not actions.touches and not job.is_for_other_work:
        return next((each.at for each in reversed(actions.unknown_effects) if not job.is_elsewhere(each.at)), None)
    for touch in reversed(actions.touches):
        clues = job.clues(touch.at)
        is_named = (
            list_targets(touch) or stages_of_arguments(clues.arguments) or any(map(stages_of_title, clues.titles))
        )
        is_assigned = stages_of_arguments(list_settings(job.context.variables))
        if touch.verb == "deploy" and stages_of_arguments(clues.settings) and not (is_named or is_assigned):
            return touch.at  # only the configuration file of the tool names a stage
    return None


def _is_titled_release(at: At, job: JobSigns) -> bool:
    """Return whether the step at a location is named like a deployment to production, and runs for releases."""
    titles = job.clues(at).titles[:1] if job.is_releasing else ()
    is_titled = any(names_start_of_deployment(title) and stages_of_title(title) == {"production"} for title in titles)
    return is_titled and not job.is_elsewhere(at)


def _can_deploy(job: JobSigns) -> bool:
    changes = job.actions.possible_changes
    return not changes or "deploy" in changes


def ask_about_databases(jobs: Sequence[JobSigns], scope: Scope) -> None:
    """Record a question for each job that only runs a task with the credential of a production database. Declared targets
    do not show which database a secret belongs to."""
    for job in (job for job in jobs if job.actions.unknown_effects):
        actions = job.actions
        is_explained = actions.has_services or any(touch.verb != "observe" for touch in actions.touches)
        if is_explained or job.question or "touches" in actions.unknown_lists or job.declaration(scope):
            continue
        is_task = {"manual", "schedule"} >= set(job.causes) or _is_for_other_events(job)
        if is_task and stages_of_name(job.context.environment) != {"other"}:
            _ask_about_database(job)


def _is_for_other_events(job: JobSigns) -> bool:
    """Return whether only events such as a comment or a label on an issue start a job."""
    return not job.is_releasing and {"call", "pull_request", "schedule"}.isdisjoint(job.causes)


def _ask_about_database(job: JobSigns) -> None:
    for effect in reversed(job.actions.unknown_effects):
        for secret in sorted(job.clues(effect.at).credentials):
            is_for_database = names_database_login(secret) or "SERVICE_ROLE" in secret.upper()
            if is_for_database and may_deploy_with(secret) and _may_write(effect, secret, job):
                record_question(job, job.ask(f"{effect.message}, and the job receives {secret}", effect.at))
                return


def _may_write(effect: UnknownCommand, secret: str, job: JobSigns) -> bool:
    """Return whether a command may change the production database. A script such as `fetch.py` can store its results.
    A secret without a stage counts only for scheduled tasks and those for issues, if their names show no other work."""
    names = [effect.command, *job.clues(effect.at).titles, *job.telling_names]
    if "@" in effect.command.partition(" ")[0] or any(names_test(name) or names_backup(name) for name in names):
        return False
    if stages := stages_of_secret(secret):
        is_task = _SCRIPT.search(effect.command) is not None or not names_other_work(effect.command)
        return stages == {"production"} and is_task
    is_task = "schedule" in job.causes or _is_for_other_events(job)
    return is_task and not (job.is_elsewhere(effect.at) or any(map(names_other_work, names)))


def is_one_question(change: Change, repository: Repository) -> bool:
    """Return whether a change with an unknown target gives only one question. Unless other jobs change production, the
    controls for deployments would then have no result at all."""
    touch, job = change.touch, change.job
    if change.is_in_scope or has_declared_targets(change.scope) or _commits_manifests(job):
        return False
    if job.context.identity_tokens:  # a gocdnext server does not show them, so its results depend on this change
        return False
    is_likely = bool(touch.images and job.is_releasing) or job.find_stage(touch.at) == "production"
    if touch.namespace is None and is_likely:  # only an unknown value separates it from a production deployment
        return False
    if _may_deploy_component(change, repository):
        return False
    is_cleanup = touch.verb == "change" and not job.runs_for_pushes and any(map(names_cleanup, job.names))
    return repository.is_complete and (repository.has_named or bool(repository.assumed) or is_cleanup)


def _may_deploy_component(change: Change, repository: Repository) -> bool:
    """Return whether a release deploys, and no target separates it from production. It can deploy a part of the same
    service, so the results of the other jobs must not be the only ones."""
    touch, job = change.touch, change.job
    if change.sign != "unnamed" or touch.verb != "deploy" or touch.tool in PAGES_TOOLS or not job.is_releasing:
        return False
    return job.context.environment in repository.counterparts or all("$" in name for name in list_targets(touch))


def _commits_manifests(job: JobSigns) -> bool:
    """Return whether a job may commit to a GitOps repository, whose manifests can show the target."""
    touches = job.actions.touches
    return any(touch.images or commit.repository.count("/") < 2 for touch in touches for commit in touch.commits)


def describe_doubt(touch: Touch, job: JobSigns) -> str:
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
