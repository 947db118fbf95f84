"""Explain what GitHub hides because of the role of a token's account. No permission of the token changes this, so the
answer is a command for a person who has the role."""

from collections.abc import Callable
from typing import Any, NamedTuple

from msgspec.structs import replace

from auditor.analysis.questions.commands import ask_administrator, describe_owner_audit, format_audit
from auditor.analysis.questions.identities import MISSING_PERMISSION, join_as_name
from auditor.collectors.github.credentials import granting
from auditor.collectors.github.credentials.granting import ADMINISTRATION, MEMBERS
from auditor.model.question import Answer, Topic
from auditor.readers.http.errors import RequestError


class Role(NamedTuple):
    """A role that a request needs."""

    question: str
    """The last part of the ID of its question."""
    reason: str
    hint: Callable[[str], str]
    """Returns the hint for the host of a server."""


FOR_ADMINISTRATOR = f"{MISSING_PERMISSION}administration-read"
"""ID of the question that an audit by an administrator of the repository answers."""
ROLES = {
    "administrator": Role(
        "administration-read",
        "GitHub hides some settings, because the token's account is not an administrator of the repository.",
        ask_administrator,
    ),
    "owner": Role(
        "owner",
        "GitHub shows some settings only to an owner of the organization, with the scope `admin:org`.",
        lambda host: f"Ask an owner of the organization to run {describe_owner_audit(host)}.",
    ),
    "member": Role(
        join_as_name(MEMBERS.lower()),
        "GitHub shows teams and members only to a member of the organization, with the scope `read:org`.",
        lambda host: f"Ask a member of the organization to run `{format_audit(host)}`.",
    ),
}
_NAMES = {"admin": "admin", "maintain": "maintain", "push": "write", "triage": "triage", "pull": "read"}
_FOR_WRITERS = ("Secrets", "Variables", "Environments")
"""Permissions that also need "collaborator access" (GitHub Docs, REST, "Actions")."""


def advise_app(host: str) -> str:
    """Return the answer for a permission that the token of a workflow cannot have."""
    return (
        "Use a GitHub App with the permissions that `auditor doctor` lists, or ask an administrator of the repository to "
        f"run `{format_audit(host)}`. The built-in token of a workflow is not sufficient."
    )


def find_own(settings: dict[str, Any]) -> str:
    """Return the role of the token's account from the response about a repository. Apps have none."""
    permissions = settings.get("permissions")
    held = permissions if isinstance(permissions, dict) else {}
    return next((name for key, name in _NAMES.items() if held.get(key) is True), "")


def is_too_low(role: str, needs: str) -> bool:
    """Return whether a role in a repository cannot use the permission `needs`."""
    if needs in (ADMINISTRATION, "Administration: write"):
        return role not in ("", "admin")
    return role in ("read", "triage") and needs.startswith(_FOR_WRITERS)


def find_in_organization(path: str, needs: str) -> str:
    """Return the role in the organization that a request needs besides its permission, or ""."""
    if needs != MEMBERS:
        return "owner" if needs.endswith(granting.OF_ORGANIZATION) else ""
    return {"outside_collaborators": "owner", "teams": "member"}.get(path.partition("?")[0].rpartition("/")[2], "")


def can_be_cause(error: RequestError) -> bool:
    """Return whether a missing role can explain an error."""
    is_refused = bool(error.permission) or error.status == 404
    return is_refused and not granting.names_cause(error.message) and not granting.is_app(error.message)


def build_topic(error: RequestError, repository: str) -> Topic:
    """Return the question of a refused request. There is one for each role, and otherwise one for each permission. The
    permissions that a workflow's token cannot have are one question."""
    needs = error.permission
    if role := ROLES.get(error.role):
        # A confirmation must not cover another type of setting that becomes relevant later.
        known = repository if join_as_name(needs.lower()) == role.question else f"{repository} {needs}"
        answers = (Answer(type="permission", text=role.hint(error.host)),)
        topic = Topic(id=_build_id(role.question), known=known, is_hidden=True, text=role.reason, answers=answers)
        if topic.id == FOR_ADMINISTRATOR and needs != ADMINISTRATION:  # readers share the confirmations of other tokens
            return replace(topic, id=_build_id(needs), known=repository, part_of=topic.id)
        return topic
    text = f"The token lacks `{needs}`, so some settings on GitHub were not read." * granting.lacks_permission(
        error.message or error.reason
    )
    fields: dict[str, Any] = {}
    if granting.needs_own_app(needs, error.message):
        answers = (Answer(type="permission", text=advise_app(error.host)),)
        fields = {"answers": answers} if needs == ADMINISTRATION else {"part_of": FOR_ADMINISTRATOR}
    return Topic(id=_build_id(needs), known=repository, is_hidden=True, text=text, **fields)


def _build_id(name: str) -> str:
    return MISSING_PERMISSION + join_as_name(name.lower())
