"""Add to each change of a GitHub Actions job the credentials with which it is made.

A `Touch` is an action on an external system, and a *change* is a touch that does more than observe. `add_access` takes a
change, and returns it with these fields:

- `access`: the credentials of its step. For `aws s3 sync` with `AWS_SECRET_ACCESS_KEY` in `env`, this is that secret
  as a `key` of the platform `aws`. Other kinds are `role` (OIDC) and `secret` (not used for the login).
- `vpn_keys`: further stored keys with which the job logs in, connects or decrypts for this step.

A `Reach` contains the secrets and logins that are available to a step in one variant of the job, such as one combination
of its matrix. `step_keys` selects the credentials in each reach. This module combines them, and handles pushes to GitHub
and `unread` changes, whose command or workflow is not understood. `Touch.credential` is the name of the secret that the
evaluation of the command itself has found.
"""

from collections.abc import Iterable
from itertools import groupby

from msgspec import UNSET
from msgspec.structs import replace

from auditor.analysis.vocabulary import secrets as secret_names
from auditor.collectors.github_actions.credentials.key_uses import Received
from auditor.collectors.github_actions.credentials.runner_credentials import GITOPS_NAME, Runner
from auditor.collectors.github_actions.credentials.secret_purposes import (
    as_key,
    is_for_container,
    is_git_input,
    opens_secrets,
)
from auditor.collectors.github_actions.credentials.step_credentials import Reach, StepCredentials
from auditor.collectors.github_actions.credentials.step_keys import list_credentials
from auditor.model.facts.actions import PULLED_IMAGE, Credential, Touch

PAGES_TOOLS = frozenset({"github-pages", "gh-pages"})
"""The tools that publish to GitHub Pages."""


def add_access(touch: Touch, steps: StepCredentials, runner: Runner) -> Touch:
    """Return a change with the credentials that reach its step."""
    if touch.verb == "observe":
        return touch
    if push_keys := _list_push_keys(touch, steps):
        return replace(touch, access=push_keys)
    if touch.commits:
        return touch

    reaches = [reach for reach, _ in groupby(steps.find(touch))]  # skips repetitions: most variants have the same one
    access = _index_by_name(_list_all_credentials(touch, reaches, runner), runner)
    if _has_container_credential(touch, reaches):
        touch = replace(touch, credential="")
    return replace(touch, access=list(access.values()), vpn_keys=_list_login_keys(reaches, access) or UNSET)


def _list_push_keys(touch: Touch, steps: StepCredentials) -> list[Credential]:
    """Return the stored tokens and keys with which a step pushes to a deployed branch on GitHub."""
    names: list[str] = []
    if touch.tool in PAGES_TOOLS:
        for secret in _list_secrets(steps.find(touch)):
            if secret.origin == "step" and secret.is_input and secret_names.names_key(secret.variable):
                names.append(secret.name)
    elif touch.tool == "git" and all(commit.way == "push" and not commit.new_branch for commit in touch.commits):
        names = [use.secret for use in steps.accounts if use.action == "push" and use.at == touch.at]
        if not names and touch.commits:
            names = [touch.credential]
    elif any(commit.way == "pull request" for commit in touch.commits):
        names = steps.merge_keys
    return [Credential(kind="key", name=name, platform="github", at=touch.at) for name in dict.fromkeys(names) if name]


def _list_all_credentials(touch: Touch, reaches: list[Reach], runner: Runner) -> list[Credential]:
    """Return the credentials of a change in all variants of the job, with duplicates."""
    credentials = []
    for reach in reaches:
        credentials += list_credentials(touch, reach, runner)

    # If an unread command has no credentials so far, examine all secrets that it receives.
    unexplained = [secret.name for secret in _list_secrets(reaches)] if touch.unread and not credentials else []
    decrypts = touch.credential in secret_names.list_decryption_keys(unexplained)
    if decrypts or (not reaches and _has_key_without_step(touch)):
        credentials = [as_key(Received(name=touch.credential, variable="", origin="job", usage="", at=touch.at))]

    # An unread workflow or action can make its change with a commit to another repository.
    credentials += [Credential(kind="key", name=name, platform="github", at=touch.at) for name in runner.gitops_keys]
    if touch.unread and (touch.credential in unexplained or GITOPS_NAME.search(touch.tool.rpartition("/")[2])):
        git_inputs = filter(is_git_input, _list_secrets(reaches))
        credentials += [replace(as_key(secret), platform="github") for secret in git_inputs]
    return credentials


def _has_key_without_step(touch: Touch) -> bool:
    """Return whether `credential` is the key of a change that has no step, such as that of an unread workflow."""
    if not touch.credential:
        return False
    if touch.tool == PULLED_IMAGE:
        return True
    return bool(touch.unread) and not secret_names.gives_no_access(touch.credential)


def _index_by_name(credentials: list[Credential], runner: Runner) -> dict[str, Credential]:
    """Return one credential for each name. Keys come first, and outrank other credentials with the same name."""
    access: dict[str, Credential] = {}
    for credential in sorted(credentials, key=lambda credential: credential.kind != "key"):
        if credential.name in runner.possible_keys:  # the unread workflow may log in with OIDC instead
            access[credential.name] = replace(credential, kind="secret", platform=secret_names.POSSIBLE_KEY)
        else:
            access.setdefault(credential.name, credential)
    return access


def _has_container_credential(touch: Touch, reaches: list[Reach]) -> bool:
    """Return whether the step passes the secret in `credential` only to a container, so that it is not its login."""
    uses = [secret for secret in _list_secrets(reaches) if secret.name == touch.credential]
    return bool(uses) and all(is_for_container(secret, touch) for secret in uses)


def _list_login_keys(reaches: list[Reach], access: dict[str, Credential]) -> list[Credential]:
    """Return the stored keys with which a job logs in, connects or decrypts for a step, beside the keys of the step."""
    keys = {}
    for reach in reaches:
        opening_keys = [secret for secret in reach.secrets if secret.name in access and opens_secrets(secret)]
        for secret in (*reach.login_keys, *opening_keys):
            is_key_of_step = secret.name in access and access[secret.name].kind == "key"
            if not is_key_of_step:
                keys[secret.name] = Credential(kind="key", name=secret.name, at=secret.at)
    return list(keys.values())


def _list_secrets(reaches: Iterable[Reach]) -> list[Received]:
    return [secret for reach in reaches for secret in reach.secrets]
