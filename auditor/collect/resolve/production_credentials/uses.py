"""List the credentials with which the jobs of a repository change production, or may change it.

The input is the jobs of one repository. A *touch* is an action of a job on an external system, such as a deployment or
a migration. `job.touches` is None if they are unknown. The output is a `UseIndex`. For example, a job that runs
`helm upgrade` in production with the secret `KUBECONFIG` gives one `Use`, indexed by the kind and name of this secret.

A job has an *open question* if the files do not show whether it changes production. Its credentials are *possible* uses.
"""

import re
from collections.abc import Iterator, Mapping
from typing import Literal

from msgspec import UNSET, Struct, UnsetType
from msgspec.structs import replace

from auditor.analysis.production.mentions import stages_of_job
from auditor.analysis.scope.declared import on_production
from auditor.analysis.vocabulary.purposes import stages_of_name
from auditor.analysis.vocabulary.secrets import (
    APPLICATION,
    POSSIBLE_KEY,
    SECRET_MANAGER,
    is_for_infrastructure,
    is_public_name,
    list_decryption_keys,
    may_deploy_with,
)
from auditor.analysis.vocabulary.stages import names_other_environment, names_production, names_reader
from auditor.collect.resolve.image_keys import list_image_keys, list_possible_image_keys
from auditor.collect.resolve.production_roles import is_deployment_role, list_assumed_roles, list_session_roles
from auditor.model.configuration import Scope
from auditor.model.facts.actions import PULLED_IMAGE, Credential, Touch
from auditor.model.facts.pipelines import Job
from auditor.model.ids import repository_of

GITHUB_ACTIONS = "GitHub Actions"
CredentialKind = Literal["secret", "role"]
CredentialKey = tuple[CredentialKind, str]
"""The type of a credential and its normalized name."""

_DATABASE_ADDRESS = re.compile(r"(?:(?<=MONGO)|(?<=MONGODB)|(?<=POSTGRES)|(?<=REDIS)|(?<=SQL))_UR[IL](?![A-Z])")
"""Matches `_URI` in `MONGO_URI`."""
_PRIVATE_KEY = re.compile(r"(?:_PRIVATE)?_KEY$")
_PASSPHRASE = re.compile(r"(?:(?:_PRIVATE)?_KEY)?_PASSPHRASE$")


class Use(Struct, frozen=True):
    """A credential with which a job changes production, or may change it."""

    kind: CredentialKind
    name: str
    """Name of the secret, or the role as written."""
    job_id: str
    job: Job
    """The job that uses the credential."""
    authenticates: bool = True
    """Whether the job may log in with it. False for the secrets of the application."""
    indirect: Literal["image", "secrets"] | UnsetType = UNSET
    """`image`: the job only publishes an image for production with it; `secrets`: it is the token of a secret manager."""
    is_certain: bool = True
    """False if the job may change production with an OIDC role instead, or if its target is unknown."""
    has_known_target: bool = True
    """False if it is an open question whether the job changes production."""
    question: str = ""
    """The ID of the job whose open question decides whether this is a production credential."""
    is_for_application: bool = False
    """Whether it is an API key that the deployment only passes to the application."""
    is_for_previews: bool = False
    """Whether another job deploys previews with it, possibly in the project of this job."""
    request_to: str = ""
    """The repository in which the job opens a pull request with it, if the rules of the branch are unknown."""


class UseIndex(Struct, frozen=True):
    """The uses in one repository."""

    by_credential: dict[CredentialKey, list[Use]]
    """The uses of each credential. A possible use is listed only if it is the first use of its credential."""
    image_pushes: dict[CredentialKey, list[Use]]
    """The pushes of production images with a credential that also logs in to production. `by_credential` omits them."""
    open_jobs: list[str]
    """The IDs of the jobs with an open question."""


def index_uses(jobs: Mapping[str, Job], scope: Scope) -> UseIndex:
    """Return the uses in the jobs of one repository. The certain uses are added first, so they outrank possible ones."""
    acting_jobs = {job_id: job for job_id, job in jobs.items() if job.touches != [] or job.possible_changes}
    open_jobs = [job_id for job_id, job in acting_jobs.items() if _has_open_question(job, scope)]
    index = UseIndex(by_credential={}, image_pushes={}, open_jobs=open_jobs)

    for job_id, job in acting_jobs.items():
        for use in _list_uses(job_id, job, scope):
            index.by_credential.setdefault(_build_key(use), []).append(use)
    _add_image_pushes(index, jobs, scope)

    for job_id, job in acting_jobs.items():
        for use in (*_list_possible_uses(job_id, job, scope), *_list_preview_uses(job_id, jobs, scope)):
            index.by_credential.setdefault(_build_key(use), [use])
    for use in _list_possible_image_pushes(open_jobs, jobs, scope):
        index.by_credential.setdefault(_build_key(use), [use])
    return index


def normalize_name(name: str, job: Job) -> str:
    """Return the name of a credential as the CI system of the job compares it."""
    return "".join(name.split()).upper() if job.product == GITHUB_ACTIONS else name


def _build_key(use: Use) -> CredentialKey:
    return use.kind, normalize_name(use.name, use.job)


def _has_open_question(job: Job, scope: Scope) -> bool:
    """Return whether it is unknown if a job changes production."""
    changes = [touch for touch in job.touches or () if touch.verb != "observe"]
    is_open = job.touches is None or bool(job.possible_changes) or any(touch.namespace is None for touch in changes)
    return is_open and not any(on_production(touch, scope) for touch in changes)


# The credentials of jobs that change production


def _list_uses(job_id: str, job: Job, scope: Scope) -> Iterator[Use]:
    """Yield the credentials that reach the steps with which a job changes production."""
    names = [secret.name for secret in job.secrets]
    ignored = _list_other_stage_twins(names) | _list_database_names(names) | _list_passphrases(job)
    unused = {secret.name for secret in job.secrets if not secret.named or (secret.setting and job.cloud_logins)}
    for touch in job.touches or ():
        if touch.verb == "observe" or not on_production(touch, scope):
            continue
        if touch.verb == "change" and touch.tool == PULLED_IMAGE:
            continue  # `list_image_keys` yields the password of the registry, which the build needs too
        if touch.commits:
            # The token of a pull request counts only if its branch is known to need no review.
            is_unreviewed_request = touch.commits[0].needs_review is False
            for name in _list_request_keys(job, touch) if is_unreviewed_request else list_push_keys(touch):
                yield Use("secret", name, job_id, job, authenticates=False)
        elif isinstance(touch.access, list):
            for role in list_session_roles(job, touch):
                if is_deployment_role(role, touch):
                    yield Use("role", role, job_id, job)
            skipped = ignored | _list_other_stage_roles(touch.access)
            for credential in touch.access:
                is_unused = credential.kind == "secret" and credential.name in unused
                if credential.name not in skipped and not is_unused:
                    yield _describe_access(credential, touch, job_id, job)
        elif touch.credential and not is_public_name(touch.credential):
            yield Use("secret", touch.credential, job_id, job)


def _describe_access(credential: Credential, touch: Touch, job_id: str, job: Job) -> Use:
    """Return the use of a credential that reaches the step of an action."""
    name = credential.name
    if credential.platform == POSSIBLE_KEY:
        return Use("secret", name, job_id, job, is_certain=False)
    is_database_login = touch.verb == "migrate" and name == touch.credential
    if credential.kind != "secret" or is_database_login:  # the other types, `key` and `role`, are always logins
        return Use(_find_kind(credential), name, job_id, job)
    if credential.platform == SECRET_MANAGER:
        return Use("secret", name, job_id, job, indirect="secrets")
    if credential.platform == APPLICATION:
        return Use("secret", name, job_id, job, authenticates=False, is_for_application=True)
    is_vpn_key = any(key.name == name for key in touch.vpn_keys or ())
    return Use("secret", name, job_id, job, authenticates=is_vpn_key)


def _find_kind(credential: Credential) -> CredentialKind:
    """Return the type of a credential. A key is stored as a secret."""
    return "role" if credential.kind == "role" else "secret"


def _list_other_stage_twins(secrets: list[str]) -> set[str]:
    """Return the secrets for other stages that a job receives beside their production twin: `QA_KEY` beside `PROD_KEY`."""

    def remove_stage(name: str) -> tuple[str, ...]:
        return tuple(word for word in name.upper().split("_") if not stages_of_name(word))

    for_other_stages = [name for name in secrets if names_other_environment(name)]
    if not for_other_stages:
        return set()
    production_stems = {remove_stage(name) for name in secrets if names_production(name)}
    return {name for name in for_other_stages if remove_stage(name) in production_stems}


def _list_database_names(secrets: list[str]) -> set[str]:
    """Return the names of databases, such as `MONGO_DB` beside `MONGO_URI`. Alone, it can be a connection string."""
    return {_DATABASE_ADDRESS.sub("_DB", name) for name in secrets if _DATABASE_ADDRESS.search(name)}


def _list_passphrases(job: Job) -> set[str]:
    """Return the passphrases of the private keys that a job uses. The result for the key covers both."""
    names: set[str] = set()
    for touch in job.touches or ():
        names.update(credential.name for credential in touch.access or () if credential.kind == "key")
    stems = {_PRIVATE_KEY.sub("", name) for name in names if _PRIVATE_KEY.search(name)}
    return {name for name in names if _PASSPHRASE.search(name) and _PASSPHRASE.sub("", name) in stems}


def _list_other_stage_roles(access: list[Credential]) -> set[str]:
    """Return the roles for other stages that a login selects instead of the production role, such as by an input."""
    roles = [credential for credential in access if credential.kind == "role"]
    production_logins = {role.at for role in roles if not names_other_environment(role.name)}
    return {role.name for role in roles if role.at in production_logins and names_other_environment(role.name)}


def _add_image_pushes(index: UseIndex, jobs: Mapping[str, Job], scope: Scope) -> None:
    """Add the credentials with which jobs publish an image for production."""
    logins = {
        key for key, uses in index.by_credential.items() if any(use.is_certain and use.authenticates for use in uses)
    }
    for job_id, kind, name in list_image_keys(jobs, scope):
        use = Use(kind, name, job_id, jobs[job_id], authenticates=False, indirect="image")
        key = _build_key(use)
        table = index.image_pushes if key in logins else index.by_credential
        table.setdefault(key, []).append(use)


# The credentials that may change production


def _list_possible_uses(job_id: str, job: Job, scope: Scope) -> Iterator[Use]:
    """Yield the credentials with which a job may change production."""
    has_only_unknown_changes = job.touches is None or (
        job.possible_changes and all(touch.verb == "observe" for touch in job.touches)
    )
    if has_only_unknown_changes and not job.runs_request_code and stages_of_job(job) != {"other"}:
        yield from _guess_uses(job_id, job)
    for touch in job.touches or ():
        yield from _list_possible_uses_of_action(touch, job_id, job, scope)


def _guess_uses(job_id: str, job: Job) -> Iterator[Use]:
    """Yield the credentials of a job with unknown actions, as far as their names suggest a deployment to production."""
    used_secrets = [secret for secret in job.secrets if secret.named]
    names = [secret.name for secret in used_secrets if not secret.setting and may_deploy_with(secret.name)]
    if not names:
        names = list_decryption_keys([secret.name for secret in used_secrets])
    roles = [login.role for login in list_assumed_roles(job) if login.role]

    # The keys of platforms and infrastructure always count. The other secrets count only without such a key or a role.
    keys = [secret.name for secret in used_secrets if secret.platform_key and not secret.setting]
    keys += [name for name in names if is_for_infrastructure(name) and name not in keys]
    if not keys and not roles:
        keys = names

    for name in keys:
        if not names_other_environment(name):
            yield _build_possible_use("secret", name, job_id, job)
    for role in roles:
        if not (names_other_environment(role) or names_reader(role)):
            yield _build_possible_use("role", role, job_id, job)


def _list_possible_uses_of_action(touch: Touch, job_id: str, job: Job, scope: Scope) -> Iterator[Use]:
    """Yield the credentials with which one action may change production."""
    is_on_production = on_production(touch, scope)
    has_unknown_target = touch.namespace is None
    if is_on_production:  # the action has its own key, but may also use the roles that are in effect
        for role in list_session_roles(job, touch):
            yield Use("role", role, job_id, job, is_certain=False, has_known_target=False)

    if touch.commits:
        commit = touch.commits[0]
        if has_unknown_target:
            for name in list_push_keys(touch):
                yield _build_possible_use("secret", name, job_id, job)
        if is_on_production and commit.needs_review is UNSET:  # the rules of the branch were not read
            target = commit.repository or repository_of(job_id)
            for name in _list_request_keys(job, touch):
                yield Use("secret", name, job_id, job, is_certain=False, has_known_target=False, request_to=target)
        return

    is_open = has_unknown_target or touch.verb in (job.possible_changes or ())
    if is_open and touch.verb != "observe" and not is_on_production:
        if touch.credential and not is_public_name(touch.credential):
            yield _build_possible_use("secret", touch.credential, job_id, job)
        for credential in touch.access or ():
            if credential.kind != "secret":
                yield _build_possible_use(_find_kind(credential), credential.name, job_id, job)


def _build_possible_use(kind: CredentialKind, name: str, job_id: str, job: Job) -> Use:
    """Return a credential of a job with an open question."""
    return Use(kind, name, job_id, job, is_certain=False, has_known_target=False, question=job_id)


def _list_preview_uses(job_id: str, jobs: Mapping[str, Job], scope: Scope) -> Iterator[Use]:
    """Yield the keys for previews that may also deploy the site of a production job. Firebase has no permission that is
    limited to previews, and a preview of a Cloudflare Worker is a version of this Worker."""
    job = jobs[job_id]
    if not any(touch.tool in {"firebase", "wrangler"} for touch in job.touches or ()):
        return
    for preview_job in jobs.values():
        for name in list_keys_of_same_site(preview_job, job, scope):
            yield Use("secret", name, job_id, job, is_certain=False, has_known_target=False, is_for_previews=True)


def _list_possible_image_pushes(open_jobs: list[str], jobs: Mapping[str, Job], scope: Scope) -> Iterator[Use]:
    """Yield the credentials that publish an image for production if a job with an open question changes production."""
    if not any(job.publishes for job in jobs.values()):
        return
    for open_job_id in open_jobs:
        for job_id, kind, name in list_possible_image_keys(open_job_id, jobs, scope):
            use = _build_possible_use(kind, name, job_id, jobs[job_id])
            yield replace(use, question=open_job_id, authenticates=False, indirect="image")


# The names of the stored keys of an action


def list_keys_of_same_site(job: Job, production_job: Job, scope: Scope) -> Iterator[str]:
    """Yield the keys with which a job deploys previews, possibly in the project of a production job."""
    for touch in job.touches or ():
        is_firebase_preview = touch.tool == "firebase" and touch.environment == "preview"
        is_worker_preview = touch.command == "upload"
        if not (is_firebase_preview or is_worker_preview):
            continue
        key = find_login_key(touch)
        project = touch.name if touch.name and "$" not in touch.name else key
        production_tools = {action.tool for action in production_job.touches or () if on_production(action, scope)}
        if touch.tool in production_tools and not names_other_environment(project):
            yield key


def find_login_key(touch: Touch) -> str:
    """Return the stored key with which an action logs in, "" if there is none."""
    keys = (credential.name for credential in touch.access or () if credential.kind == "key")
    return touch.credential or next(keys, "")


def list_push_keys(touch: Touch) -> list[str]:
    """Return the stored keys with which an action pushes a commit to a branch."""
    if not touch.commits or touch.commits[0].way != "push":
        return []
    names = [touch.credential] if touch.credential else [credential.name for credential in touch.access or ()]
    return [name for name in names if name.upper() != "GITHUB_TOKEN"]


def _list_request_keys(job: Job, touch: Touch) -> list[str]:
    """Return the stored keys with which an action pushes the branch of a pull request, opens it or merges it."""
    commit = touch.commits[0]
    if commit.way != "pull request":
        return []
    accounts = (account for account in job.accounts or () if account.repository.lower() == commit.repository.lower())
    names = [account.secret for account in accounts if account.action in {"push", "open", "merge", "auto-merge"}]
    names += [touch.credential, *(credential.name for credential in touch.access or ())]
    return [name for name in dict.fromkeys(names) if name.upper() not in {"", "GITHUB_TOKEN"}]
