"""Decide whether a job receives the same value of a credential as a production job.

A `Use` is a secret or cloud role together with the production job that uses it. Another job can receive a secret of the
same name and still get another value, because each environment of GitHub can have its own secrets and variables. These
replace the ones of the repository and of the organization.

`is_same_value()` returns True, False, or None if the evidence does not show the answer. As a rule, the same name means
the same value if neither job has an environment or both have the same one, and another value if their environments
differ. If the lists of secrets were read from GitHub, they decide. A role that is written out is the same everywhere.

`job.unknown_environment` means that the job may have an environment that the files do not show. `job.runs_request_code`
means that it can run the code of an unreviewed pull request. `job.touches` lists its actions on external systems.
"""

import re
from collections.abc import Mapping

from msgspec import Struct
from msgspec.structs import replace

from auditor.analysis.production.mentions import stages_of_job
from auditor.analysis.scope.declared import matches_any, on_production
from auditor.analysis.vocabulary.secrets import names_key
from auditor.analysis.vocabulary.stages import names_other_environment, names_production
from auditor.collect.resolve.production_credentials.uses import (
    GITHUB_ACTIONS,
    Use,
    list_keys_of_same_site,
    list_push_keys,
    normalize_name,
)
from auditor.collect.resolve.production_roles import STORED_VALUE, list_assumed_roles, list_stored_parts
from auditor.model.configuration import Scope
from auditor.model.facts.actions import ProductionCredential
from auditor.model.facts.pipelines import Job
from auditor.model.facts.settings import StoredNames, StoreLevel, StoreType, names_id
from auditor.model.ids import repository_of

_OF_ONE_RESOURCE = re.compile(r"(?i)_(?=[A-F]*\d)(?=\d*[A-F])[0-9A-F]{8,}\b|STATIC_WEB_APPS_API_TOKEN_\w+_\d{8,}\b")
"""A name that ends with the ID of a resource, as the setup of a platform generates it."""


class Repository(Struct, frozen=True):
    """What is known about the credentials of one repository in one CI system."""

    jobs: Mapping[str, Job]
    """The jobs that receive credentials, by their ID."""
    scope: Scope
    """What counts as production."""
    stored: Mapping[str, StoredNames]
    """The lists of secrets and variables that were read from GitHub. They contain only names."""


def find_received(job: Job, use: Use) -> ProductionCredential | None:
    """Return where and how a job receives a credential with the name of `use`, whatever its value is."""
    name = normalize_name(use.name, job)
    credential = ProductionCredential(kind=use.kind, name=use.name, used_by=use.job_id, at=job.at)
    if use.kind == "role":
        for login in list_assumed_roles(job):
            if normalize_name(login.role, job) == name:
                return replace(credential, at=login.at)
        return None
    for secret in job.secrets:
        if normalize_name(secret.name, job) == name:
            is_only_in_workflow = job.product == GITHUB_ACTIONS and not secret.named
            return replace(
                credential, name=secret.name, through="workflow" if is_only_in_workflow else "job", at=secret.at
            )
    if not job.all_secrets or _is_computed_secret(name):
        return None
    # The job receives every secret, with `secrets: inherit` or `toJSON(secrets)`.
    is_inherited = "inherit" in job.all_secrets.name
    return replace(credential, through="inherit" if is_inherited else "context", at=job.all_secrets.at)


def has_value_per_stage(uses: list[Use], jobs: Mapping[str, Job]) -> bool:
    """Return whether a credential can have a value for each stage: an environment other than those of production uses
    it too, and its name does not contain the only resource for which it is valid."""
    if _OF_ONE_RESOURCE.search(uses[0].name):
        return False
    production_environments = {use.job.environment.lower() for use in uses}
    jobs_in_other_environments = (
        job for job in jobs.values() if job.environment and job.environment.lower() not in production_environments
    )
    return any(find_received(job, uses[0]) for job in jobs_in_other_environments)


def is_same_value(
    job: Job, use: Use, received: ProductionCredential, repository: Repository, *, is_per_stage: bool
) -> bool | None:
    """Return whether a job receives the same value as the production job `use.job`, None if this is unknown.

    `received` is the result of `find_received()`, and `is_per_stage` that of `has_value_per_stage()`.
    """
    if _pushes_to_same_branch(job, received.name, use, repository.scope):
        return True  # another value has the same access
    if (listed_answer := _compare_in_github_lists(job, use, repository.stored)) is not None:
        return listed_answer

    is_literal_role = use.kind == "role" and "$" not in use.name
    if job.product != GITHUB_ACTIONS or is_literal_role:
        return True
    production_environment = use.job.environment.lower()
    if use.kind == "role" and is_computed_role(use.name):
        has_no_other_environment = job.environment.lower() in {"", production_environment}
        return None if job.runs_request_code and has_no_other_environment else False

    if job.environment.lower() == production_environment and not _skips_selected_environment(job, use.job, repository):
        is_replaceable = use.kind == "role" and "/secrets/" in received.at.pointer  # by a secret of the environment
        return None if is_replaceable and are_calls_for_separate_stages(job, use.job) else True

    # From here on, the two jobs have different environments, or only one of them has one.
    if _gets_shared_value(job, use) and _is_renamed_by_caller(use.job, use):
        return True
    if received.through in {"context", "inherit"}:  # nothing shows that the repository has this secret
        return not production_environment
    if use.kind == "secret" and matches_any(repository.scope.production.secrets, use.name):
        return True
    if job.environment:
        return _is_same_in_other_environment(job, use, received, repository)
    return None if _may_have_hidden_environment(job) or is_per_stage else True


def is_computed_role(role: str) -> bool:
    """Return whether each job computes a role itself: it has a variable part other than a stored secret or variable."""
    return "$" in STORED_VALUE.sub("", role)


def are_calls_for_separate_stages(job: Job, production_job: Job) -> bool:
    """Return whether two jobs have unread environments, and the first runs reviewed code for another stage."""
    are_unread = all(caller.unknown_environment and not caller.environment for caller in (job, production_job))
    return are_unread and not job.runs_request_code and stages_of_job(job) == {"other"}


def _is_computed_secret(name: str) -> bool:
    """Return whether an expression selects the secret, as in `secrets[matrix.key]`."""
    return "[" in name


def _pushes_to_same_branch(job: Job, key: str, use: Use, scope: Scope) -> bool:
    """Return whether a job pushes with a key to a branch through which `use.job` changes production."""
    return bool(_list_pushed_branches(job, key) & _list_pushed_branches(use.job, use.name, scope))


def _list_pushed_branches(job: Job, key: str, scope: Scope | None = None) -> set[tuple[str, str]]:
    """Return (repository, branch) of each push with a key, if the job names its target. With `scope`, return only the
    pushes that change production."""
    targets = set()
    for touch in job.touches or ():
        if key not in list_push_keys(touch) or (scope is not None and not on_production(touch, scope)):
            continue
        commit = touch.commits[0]
        written_target = commit.repository + commit.branch  # empty for the default branch of the job's repository
        if written_target and "$" not in written_target and not commit.new_branch:
            targets.add((commit.repository.lower(), commit.branch))
    return targets


def _compare_in_github_lists(job: Job, use: Use, stored: Mapping[str, StoredNames]) -> bool | None:
    """Return whether GitHub's lists show that both jobs get the same credential, None if they do not settle it."""
    if use.kind == "secret":
        is_same_secret = _is_same_entry(job, use, stored, "secrets", use.name)
        if is_same_secret is not None:
            return is_same_secret
    # A role such as `${{ vars.ROLE }}` is the same if all secrets and variables in it are.
    answers = [_is_same_entry(job, use, stored, store, key) for store, key in list_stored_parts(use.name)]
    return True if answers and all(answers) else None


def _is_same_entry(job: Job, use: Use, stored: Mapping[str, StoredNames], store: StoreType, key: str) -> bool | None:
    """Return whether GitHub's lists show that a job gets the same secret or variable as the production job, None if
    they do not settle it."""
    production_environment, repository = use.job.environment.lower(), repository_of(use.job_id)
    if job.product != GITHUB_ACTIONS or _is_computed_secret(key) or job.environment.lower() == production_environment:
        return None

    def has_entry(level: StoreLevel, environment: str = "") -> bool | None:
        """Return whether a list contains the key, None if the list was not read."""
        names = stored.get(names_id(repository, store, level, environment))
        return None if names is None else any(entry.name == key.upper() for entry in names.names)

    in_repository, in_organization = has_entry("repository"), has_entry("organization")
    if _may_have_hidden_environment(job) or use.job.unknown_environment:
        return None
    if in_repository is False and in_organization is False:
        may_have_copy = job.environment and has_entry("environment", job.environment) is not False
        return None if may_have_copy else False
    in_environments = [has_entry("environment", name) for name in (production_environment, job.environment) if name]
    is_never_replaced = all(is_listed is False for is_listed in in_environments)
    return True if (in_repository or in_organization) and is_never_replaced else None


def _may_have_hidden_environment(job: Job) -> bool:
    """Return whether a job can get secrets from an environment that the files do not name."""
    return job.unknown_environment and not job.preview_environment


def _selects_environment(job: Job) -> bool:
    """Return whether an expression selects the environment of a job. The environment of a call to an unread workflow
    is unknown too, but a call has no runner."""
    return job.unknown_environment and bool(job.runner)


def _skips_selected_environment(job: Job, production_job: Job, repository: Repository) -> bool:
    """Return whether a job runs reviewed code without an environment, although the same job selects one in the pipeline
    of the production job, which runs for another event."""
    if not _selects_environment(production_job):
        return False
    twin = repository.jobs.get(f"{production_job.pipeline}/{job.name}")
    has_selecting_twin = twin is not None and twin.at == job.at and twin.unknown_environment
    return has_selecting_twin and not (_may_have_environment(job) or job.runs_request_code)


def _may_have_environment(job: Job) -> bool:
    return bool(job.environment) or job.unknown_environment


def _gets_shared_value(job: Job, use: Use) -> bool:
    """Return whether a job gets a credential from the repository or organization, and not from an environment."""
    return _is_renamed_by_caller(job, use) or not (job.environment or _may_have_hidden_environment(job))


def _is_renamed_by_caller(job: Job, use: Use) -> bool:
    """Return whether a calling job passes a secret under another name. A calling job has no environment, so the value is
    that of the repository or organization."""
    name = normalize_name(use.name, job).removeprefix("${{SECRETS.").removesuffix("}}")
    return any(secret.renamed is True and secret.name.upper() == name for secret in job.secrets)


def _is_same_in_other_environment(
    job: Job, use: Use, received: ProductionCredential, repository: Repository
) -> bool | None:
    """Return whether a job in an environment gets the value of a production job that is not in this environment."""
    production_job = use.job
    if use.kind == "secret" and names_other_environment(use.name):
        return True  # a name that contains a stage is not reused for the values of other environments

    if not _may_have_environment(production_job):
        if _OF_ONE_RESOURCE.search(use.name):
            return True
        if use.authenticates and use.is_certain:
            return None  # the value of the repository applies, unless the environment replaces it

    is_key = use.authenticates or (
        use.is_certain and not production_job.environment and not use.indirect and names_key(use.name)
    )
    if is_key and names_production(use.name) and names_other_environment(job.environment):
        return None  # the secret is empty if only the production environment has it

    # Otherwise, the environment counts as having its own value, unless a pull request could misuse the login.
    can_run_pull_request = job.runs_request_code or job.has_dispatched_request
    if not (can_run_pull_request and use.authenticates):
        return False
    if received.name in list_keys_of_same_site(job, production_job, repository.scope):
        return None  # another value may have the same access
    are_environments_separate = bool(production_job.environment) or (
        _selects_environment(production_job) and names_other_environment(job.environment)
    )
    if are_environments_separate and not _has_shared_value(use, repository.jobs):
        return False
    return None


def _has_shared_value(use: Use, jobs: Mapping[str, Job]) -> bool:
    """Return whether a job without an environment names a credential. Environments get this value by default."""
    credentials = (find_received(job, use) for job in jobs.values() if not _may_have_environment(job))
    return any(credential is not None and credential.through == "job" for credential in credentials)
