"""Decide how a GitHub Actions job authenticates when it changes other systems.

The controls use the result to tell short-lived credentials from stored ones:

    none        the job changes nothing
    secret      it uses a stored key, such as `secrets.KUBECONFIG`
    identity    it uses its OIDC token, for example with `aws-actions/configure-aws-credentials`
    token       it only publishes to GitHub Pages, with the token that GitHub creates for the job

If the workflow does not show the method, the result has none. It then has a reason and a hint, which become a gap.

A `Touch` is an action on an external system, and a *change* is a touch that does more than observe. Its field `access`
lists the credentials that reach its step: a `key` is a stored secret with which the step may log in, a `secret` is any
other secret, and a `role` is a cloud role for the OIDC token. A touch is `unread` if its command is not understood.
"""

from typing import Literal, NamedTuple

from auditor.analysis.steps.context import Actions
from auditor.analysis.vocabulary import secrets as secret_names
from auditor.collectors.github_actions.credentials.change_access import PAGES_TOOLS
from auditor.collectors.github_actions.credentials.runner_credentials import Runner
from auditor.collectors.github_actions.credentials.secret_purposes import LARGE_CLOUDS
from auditor.collectors.github_actions.credentials.step_keys import has_fetched_key, is_at_other_cloud
from auditor.model.facts.actions import Touch
from auditor.model.facts.machines import AccountUse

Authentication = Literal["none", "secret", "identity", "kubeconfig", "token", "in_cluster"]

_OIDC_TOOLS = frozenset({"deployctl", "nais"})
"""Tools that use the OIDC token of the job without a login step."""
_REPLACE_KEY_HINT = "Check whether the step logs in with a stored key. If it does, replace the key with an OIDC role."
_HOSTED_HINT = (
    "Log in with an OIDC role, for example with `aws-actions/configure-aws-credentials` and `id-token: write`."
)
_SELF_HOSTED_HINT = "Check how the self-hosted runner of the job authenticates."


class JobAuthentication(NamedTuple):
    """How a job authenticates, or why this is unknown."""

    method: Authentication | None
    """None if it is unknown."""
    reason: str = ""
    """Why the method is unknown."""
    hint: str = ""
    """What the user can do to make it known."""


def find_authentication(
    actions: Actions, touches: list[Touch] | None, runner: Runner, accounts: list[AccountUse]
) -> JobAuthentication:
    """Return how a job authenticates. The first rule that applies decides, so one stored key outranks all roles.

    `touches`: None if the effects of the job are unknown. `accounts`: what the job does on GitHub, with which secrets.
    """
    if touches is None:
        return JobAuthentication(None, "The actions of the job are unknown.")
    changes = [touch for touch in touches if touch.verb != "observe"]
    if not changes:
        return JobAuthentication("none")
    credentials = [credential for change in changes for credential in change.access or ()]
    if any(credential.kind == "key" for credential in credentials):
        return JobAuthentication("secret")

    names = [credential.name for credential in credentials]
    has_role = _has_role(actions, changes) or all(map(_requests_token, changes))
    if runner.has_identity and (has_role or all(change.tool in actions.identity_tools for change in changes)):
        return _confirm_identity(actions, changes, names, has_role=has_role)

    if possible_keys := [name for name in names if name in runner.possible_keys]:
        reason = f"It is unknown whether the called workflow logs in with an OIDC role or with `{possible_keys[0]}`."
        return JobAuthentication(None, reason, "Add the repository of the called workflow to the audit.")
    if _uses_named_key(changes, accounts):
        return JobAuthentication("secret")
    if all(change.tool in PAGES_TOOLS for change in changes):
        return JobAuthentication("token")
    hint = _HOSTED_HINT if runner.is_hosted else _SELF_HOSTED_HINT
    return JobAuthentication(None, "The workflow does not show which credentials the job uses.", hint)


def _has_role(actions: Actions, changes: list[Touch]) -> bool:
    """Return whether the job logs in with an OIDC token, or each step that makes a change does."""
    logins = [login for login in actions.logins if login.method == "identity" and login.target != "registry"]
    if not logins:
        return False
    if any(not login.is_for_step for login in logins):
        return True
    return all(any(credential.kind == "role" for credential in change.access or ()) for change in changes)


def _requests_token(change: Touch) -> bool:
    """Return whether the tool of a change requests an OIDC token itself, because it has no other credential."""
    return change.tool in _OIDC_TOOLS and not change.credential and not change.access


def _confirm_identity(actions: Actions, changes: list[Touch], names: list[str], *, has_role: bool) -> JobAuthentication:
    """Return `identity` for a job with an OIDC login, unless it may use a stored key too.

    `names`: the credentials that reach its changes. `has_role`: false if only single tools are logged in with OIDC.
    """
    if reason := _find_other_key(actions, changes):
        return JobAuthentication(None, reason, _REPLACE_KEY_HINT)
    if not has_role and (name := next(filter(secret_names.names_key, names), "")):
        reason = f"The job logs in with an OIDC token, but it is unknown whether it also logs in with `{name}`."
        return JobAuthentication(None, reason, _REPLACE_KEY_HINT)
    return JobAuthentication("identity")


def _find_other_key(actions: Actions, changes: list[Touch]) -> str:
    """Return why a job with an OIDC login may still change a system with a stored key, "" if nothing indicates it."""
    if any(map(has_fetched_key, actions.logins)):
        return "The job also logs in with a key from an earlier step, and it is unknown whether this key expires."
    logins = [login for login in actions.logins if login.platform]
    for change in changes:
        platform = secret_names.platform_of_tool(change.tool)
        if platform in secret_names.HOSTS:  # such as Vercel, whose tool accepts only its own token
            return f"`{change.tool}` cannot use the OIDC role of the job, and the workflow does not show its key."
        if platform in LARGE_CLOUDS and all(is_at_other_cloud(login, platform) for login in logins):
            return f"`{change.tool}` cannot use the role of another cloud, and the workflow does not show its key."
        if change.unread:
            secrets = (credential.name for credential in change.access or () if credential.kind == "secret")
            if name := next(filter(secret_names.names_key, secrets), ""):
                return f"It is unknown whether `{change.tool}` logs in with the OIDC role of the job or with `{name}`."
    return ""


def _uses_named_key(changes: list[Touch], accounts: list[AccountUse]) -> bool:
    """Return whether a known command or a commit uses a secret that gives access, although `access` shows no key."""
    names = [change.credential for change in changes if not change.unread]
    names += filter(secret_names.names_key, (change.credential for change in changes if change.tool == "curl"))
    names += _list_commit_keys(changes, accounts)
    return any(name and not secret_names.gives_no_access(name) for name in names)


def _list_commit_keys(changes: list[Touch], accounts: list[AccountUse]) -> list[str]:
    """Return the secrets with which a job pushes its changes to another repository, or opens a pull request there."""
    targets = {commit.repository.lower() for change in changes for commit in change.commits or ()}
    targets.discard("")
    return [use.secret for use in accounts if use.action in {"open", "push"} and use.repository.lower() in targets]
