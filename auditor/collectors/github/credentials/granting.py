"""Describe how to give a token a missing permission. GitHub Apps and fine-grained tokens have permissions, and classic
tokens have scopes."""

import re
from typing import Any

from auditor.analysis.questions.commands import ENTERPRISE_OWNER
from auditor.readers.http.errors import RequestError
from auditor.words import inflect, sentence

APPS_ONLY = "Checks: read"
"""A permission that fine-grained tokens cannot have (GitHub Docs, "Permissions required for fine-grained personal
access tokens")."""
STATUSES = "Commit statuses: read"
ADMINISTRATION = "Administration: read"
OF_ORGANIZATION = "(of the organization)"
MEMBERS = "Members: read (of the organization)"
HINT_GITHUB_APP = "Use a GitHub App, or a classic token with the scope `repo`."
_WORKFLOW_PERMISSIONS = (
    "Actions",
    "Attestations",
    "Checks",
    "Commit statuses",
    "Contents",
    "Deployments",
    "Metadata",
    "Pull requests",
)
"""Permissions that the token of a workflow can have (GitHub Docs, "Workflow syntax", `permissions`)."""
_UPGRADE = "Upgrade to "
_HINTS_BY_MESSAGE = {
    "SAML enforcement": "Authorize the token for single sign-on of the organization (Settings, Developer settings, Configure SSO).",
    "forbids access via": "Use another type of token. The organization does not accept this type.",
    "IP allow list": "Run `auditor` from an address in the IP allow list of the organization.",
    "OAuth App access restrictions": "Ask an owner of the organization to approve the OAuth app, or use another token.",
    _UPGRADE: "Upgrade the plan of the owner on GitHub. It does not include this feature for private repositories.",
}
"""Errors that no additional permission resolves."""
_REFUSALS = ("FORBIDDEN", "INSUFFICIENT_SCOPES", "NOT_FOUND")
_FIELD_PERMISSIONS = {
    "pullRequests": "Pull requests: read",
    "checkSuites": APPS_ONLY,
    "status": STATUSES,
    "actor": MEMBERS,
}
"""GraphQL fields that need a permission of their own. An actor that a token cannot read is usually a team."""
_CHECK_PERMISSIONS = {"CheckRun": APPS_ONLY, "StatusContext": STATUSES}
"""The types in the list of a commit's checks. GitHub refuses each entry separately, without naming its type."""
_TYPE_NAME = re.compile(rb'"__typename":\s*"(\w+)"')
_CLASSIC = re.compile(r"gh[op]_|[0-9a-f]{40}$")


def permission_hint(needs: str, message: str = "", token: str = "") -> str:
    """Return how to get the permission `needs`, or "". The type of the token follows from GitHub's error message or its
    first characters."""
    if hint := next((hint for text, hint in _HINTS_BY_MESSAGE.items() if text in message), ""):
        return hint
    if not needs:
        return ""
    if needs == ENTERPRISE_OWNER:
        return f"Use a token of {ENTERPRISE_OWNER}."
    if is_fine_grained(message, token) and APPS_ONLY in needs:
        return f"Fine-grained tokens cannot read checks. {HINT_GITHUB_APP}"
    if _CLASSIC.match(token):
        return f"Use a classic token with the scope {_classic_scope(needs)} ({needs})."
    permission = f"the {inflect(needs.count(' and ') + 1, 'permission')} {needs}"
    if needs_own_app(needs, message):
        return (
            f"Grant {permission} to a GitHub App and use its token. The built-in token of a workflow is not sufficient."
        )
    return f"Grant the token {permission}."


def describe_status(status: int, message: str, needs: str) -> str:
    """Return the reason for a response with an error. `needs`: the permission of the request."""
    if status == 403 and needs and lacks_permission(message):
        return f"The token lacks `{needs}`."
    if status == 404 and message in ("", "Not Found"):
        return "The requested data does not exist on GitHub, or the token cannot read it (status 404)."
    return sentence(f"GitHub returned status {status}" + (f": {message}" if message else ""))


def names_cause(message: str) -> bool:
    """Return whether GitHub's error message names a cause that is neither a permission nor a role."""
    return any(text in message for text in _HINTS_BY_MESSAGE)


def lacks_permission(message: str) -> bool:
    """Return whether GitHub's error message is that for a missing permission."""
    return "Resource not accessible" in message


def is_app(message: str) -> bool:
    """Return whether GitHub's error message is that for the token of an App or a workflow."""
    return "integration" in message


def needs_own_app(needs: str, message: str) -> bool:
    """Return whether the token may be that of a workflow, which cannot have the permission."""
    return is_app(message) and not needs.startswith(_WORKFLOW_PERMISSIONS)


def is_permission_error(error: dict[str, Any]) -> bool:
    """Return whether an error in a GraphQL response is caused by a missing permission."""
    return error.get("type") in _REFUSALS or "accessible" in str(error.get("message"))


def find_missing_permissions(body: bytes, errors: list[dict[str, Any]]) -> str:
    """Return the permissions for the fields that a GraphQL response refuses, or "" if any field is not recognized."""
    needs: set[str] = set()
    for path in (error.get("path") or [""] for error in errors if is_permission_error(error)):
        if path[-3:-1] == ["contexts", "nodes"] or path[-1] in ("statusCheckRollup", "contexts"):
            readable = {name.decode() for name in _TYPE_NAME.findall(body)}
            needs |= {permission for name, permission in _CHECK_PERMISSIONS.items() if name not in readable} or {""}
        else:
            needs.add(_FIELD_PERMISSIONS.get(str(path[-1]), ""))
    return "" if "" in needs else " and ".join(sorted(needs))


def is_missing_in_plan(error: RequestError) -> bool:
    """Return whether the feature is not part of the owner's plan, so that there cannot be any such settings."""
    return error.status == 403 and error.message.startswith(_UPGRADE)


def is_fine_grained(message: str, token: str = "") -> bool:
    """Return whether the token is fine-grained. Classic tokens have no single permissions that could be missing."""
    return token.startswith("github_pat_") or "not accessible by personal access token" in message


def _classic_scope(needs: str) -> str:
    if OF_ORGANIZATION in needs:
        return "`read:org`" if needs.startswith("Members") else "`admin:org`, created by an owner of the organization"
    return "`repo`" + (", created by an administrator of the repository" if needs.startswith("Administration") else "")
