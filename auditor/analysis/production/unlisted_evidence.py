"""Compare the jobs that an entry of `services` does not list with those that it lists."""

from auditor.analysis.production.changes import Change, list_credentials
from auditor.analysis.production.comparison import Repository, find_application
from auditor.analysis.production.signs import JobSigns, Word, find_word
from auditor.analysis.scope.declared import is_production_environment, list_targets, matches_any
from auditor.analysis.vocabulary.purposes import stages_of_arguments, stages_of_secret
from auditor.analysis.vocabulary.secrets import is_public_name, names_key
from auditor.analysis.vocabulary.stages import names_other_environment, resembles_production
from auditor.model.facts.actions import PULLED_IMAGE


def find_production_environment(change: Change, repository: Repository) -> Word | bool:
    """Return the environment of a job if it is production, or if a listed job uses it. Return False otherwise."""
    job = change.job
    name = job.context.environment
    listed = {each.job.context.environment.lower() for each in repository.declared}
    listed = {each for each in listed if each and not names_other_environment(each)}
    if name.lower() in listed or is_production_environment(name, change.scope):
        return Word(name, "environment", job.locations.get("environment"))
    return False


def find_production_credential(change: Change, repository: Repository) -> Word | bool:
    """Return a credential of a job that is declared or named as production, or that a listed job has. Return False if
    there is none. Two environments can have different values with the same name."""
    job, patterns = change.job, change.scope.production.secrets
    own = _list_access(job)
    found = {name for name in own if matches_any(patterns, name) or stages_of_secret(name) == {"production"}}
    keys = job.context.secrets if "production.secrets" in change.scope.places else ()
    found.update(name for name in (change.touch.credential, *keys) if name and matches_any(patterns, name))
    for other in {each.job.identity: each.job for each in repository.declared}.values():
        shared = {name.upper() for name in _list_access(other)}
        are_apart = (
            _has_own_secrets(job, other) and job.context.environment.lower() != other.context.environment.lower()
        )
        found.update(name for name in own if name.upper() in shared and not (are_apart and name in job.context.secrets))
        if job.has_own_runner and other.has_own_runner and set(job.runner_labels) == set(other.runner_labels):
            found.update([", ".join(job.runner_labels)] if job.runner_labels and not shared else ())
    return bool(found) and Word(min(found, key=lambda name: (not names_key(name), name)), "credentials")


def _has_own_secrets(job: JobSigns, listed: JobSigns) -> bool:
    """Return whether two jobs have environments of GitHub, and that of the first one is known."""
    return bool(job.context.environment) and "environment" in job.locations and "environment" in listed.locations


def _list_access(job: JobSigns) -> set[str]:
    """Return the secrets and cloud roles of a job that may give access to a server or platform."""
    secrets = {name for name in job.context.secrets - job.git_credentials if job.context.may_deploy_with(name)}
    roles = {login.cloud.role for login in job.actions.logins if login.cloud is not None}
    used = {name for touch in job.actions.touches for name in list_credentials(touch, job)}
    return {name for name in secrets | roles | used if name and not is_public_name(name)}


def find_production_word(change: Change) -> Word | bool:
    """Return the word for production in the target or the arguments of a change, False if there is none. The names of
    its step, job and pipeline are neither."""
    touch, job, clues = change.touch, change.job, change.clues
    if name := next(filter(resembles_production, list_targets(touch)), ""):
        return Word(find_word(name, "production"), "target")
    files = [name for commit in touch.commits for name in (commit.repository, commit.branch, *commit.files)]
    tags = [image.trace.text for image in touch.images if touch.tool == PULLED_IMAGE]
    values = {"arguments": [*clues.arguments, *files, *tags], "variables": clues.settings, "inputs": [*job.choices]}
    for found_in, words in values.items():
        if "production" in stages_of_arguments(words):
            text = next((word for word in words if "production" in stages_of_arguments([word])), "")
            return Word(find_word(text, "production"), found_in)
    return job.environment_stage == "production" and Word(found_in="variables")


def shares_target(change: Change, repository: Repository) -> bool:
    """Return whether a change has a target of a listed job or of the inferred scope, or moves a tag that production
    pulls."""
    touch = change.touch
    listed = {name for each in repository.declared for name in _list_names(each)}
    is_moved_tag = (touch.verb, touch.tool) == ("change", PULLED_IMAGE)
    return change.is_in_scope or is_moved_tag or not listed.isdisjoint(_list_names(change))


def _list_names(change: Change) -> list[str]:
    """Return the literal targets of a change that name no other stage, with the application that it deploys."""
    names = [*list_targets(change.touch), find_application(change)]
    return [name for name in names if name and "$" not in name and not names_other_environment(name)]
