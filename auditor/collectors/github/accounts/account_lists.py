"""Read the accounts, second factors and Apps of an organization, and the deploy keys and invitations of a repository
(GitHub Docs, REST, "Organizations", "Deploy keys" and "Repository invitations")."""

from collections.abc import Callable, Iterator
from contextlib import suppress
from functools import partial

from msgspec.structs import replace

from auditor.collectors.github import shortcuts
from auditor.collectors.github.accounts.members import Members
from auditor.collectors.github.credentials.granting import MEMBERS, names_cause
from auditor.collectors.github.repository import GithubRepository
from auditor.model.facts import account_lists as facts
from auditor.model.facts.settings import InstalledApps
from auditor.model.ids import join_id
from auditor.model.record import Fact
from auditor.readers.http.errors import RequestError
from auditor.readers.text.json_locations import ResponseDocument

_WRITES = frozenset({"contents", "administration", "organization_administration"})
_MANAGED = "The identity provider of the enterprise decides whether managed users need a second factor."


def select(
    repository: GithubRepository, read_apps: Callable[[], InstalledApps], *, with_organization: bool
) -> Iterator[tuple[str, str, Callable[[], Fact]]]:
    """Yield the type and ID of each fact, and the function that reads it or raises RequestError."""
    yield "writing_keys", join_id(repository.name, "access"), partial(_read_keys, repository)
    yield "invitations", join_id(repository.name, "access"), partial(_read_invitations, repository)
    if with_organization:
        identity, members = facts.accounts_id(repository.name), Members(repository)
        yield "second_factors", identity, partial(_read_second_factors, members)
        yield "writing_apps", identity, partial(_select_apps, read_apps)
        if not repository.is_personal:
            yield "organization_accounts", identity, partial(_read_accounts, members)


def _read_keys(repository: GithubRepository) -> facts.WritingKeys:
    if overview := shortcuts.find_read_only_keys(repository.api, repository.name, repository.page("/settings")):
        with suppress(RequestError):
            _list_invitations(repository)  # proves the permission, without which GraphQL may omit keys
            return facts.WritingKeys(at=overview.at("data", "repository", "deployKeys"), origin="live", keys=[])
    keys = [
        facts.WritingKey(
            title=str(key.get("title") or key["id"]),
            added_by=str(key.get("added_by") or ""),
            last_used=str(key.get("last_used") or "")[:10],
            at=at,
        )
        for at, key in repository.writing_keys()
    ]
    return facts.WritingKeys(at=repository.key_pages[0].at(), origin="live", keys=keys)


def _list_invitations(repository: GithubRepository) -> list[ResponseDocument]:
    pages = repository.pages("/invitations", needs="Administration: read", page="/settings/access")
    return repository.once("invitations", lambda: list(pages))


def _read_invitations(repository: GithubRepository) -> facts.Invitations:
    pages = _list_invitations(repository)
    entries = [entry for page in pages for entry in page.value if entry["invitee"] and not entry.get("expired")]
    roles = sorted((str(entry["invitee"]["login"]), entry["permissions"]) for entry in entries)
    return facts.Invitations(
        at=pages[0].at(),
        origin="live",
        writers=[login for login, role in roles if role not in {"read", "triage"}],
        administrators=[login for login, role in roles if role == "admin"],
    )


def _select_apps(read_apps: Callable[[], InstalledApps]) -> facts.WritingApps:
    installed = read_apps()
    apps = [replace(app, writes=writes) for app in installed.apps if (writes := sorted(_WRITES & {*app.writes}))]
    return facts.WritingApps(at=installed.at, origin="live", apps=apps)


def _list_accounts(members: Members, **parameters: str) -> list[ResponseDocument]:
    api, path = members.repository.api, f"/orgs/{members.owner}"
    lists = ("members", "outside_collaborators")
    return [page for name in lists for page in api.shared_pages(f"{path}/{name}", needs=MEMBERS, **parameters)]


def _read_accounts(members: Members) -> facts.OrganizationAccounts:
    pages = _list_accounts(members)
    numbers = {str(user["login"]).lower(): int(user["id"]) for page in pages for user in page.value}
    return facts.OrganizationAccounts(at=pages[0].at(), origin="live", numbers=numbers)


def _read_second_factors(members: Members) -> facts.SecondFactors:
    """Return the accounts without a second factor."""
    if members.repository.is_personal:
        hint = "Transfer the repository to an organization, or check with each collaborator and add a confirmation."
        reason = "GitHub shows second factors only for the accounts of an organization."
        raise RequestError(reason, hint, code="github.personal-account")
    api, key = members.repository.api, "two_factor_requirement_enabled"
    organization = api.get_organization(members.owner)
    if api.host.endswith(".ghe.com"):
        raise RequestError(_MANAGED, code="github.managed-accounts", source=organization.source)
    if organization.value.get(key) is True:
        return facts.SecondFactors(at=organization.at(key), origin="live", required=True)
    if error := members.explain_hidden():
        raise error
    if any("_" in user["login"] for user in members.owner_pages()[0].value):  # as in `ana_my-org`
        raise RequestError(_MANAGED, code="github.managed-accounts", source=organization.source)
    try:
        pages = _list_accounts(members, filter="2fa_disabled")
    except RequestError as error:
        is_refused = error.status == 422 or (
            error.status == 403 and not error.is_stopped and not names_cause(error.message)
        )
        raise (api.require_role("owner", MEMBERS, error) if is_refused else error) from None
    logins = sorted({str(user["login"]).lower() for page in pages for user in page.value})
    at = organization.at(key)
    return facts.SecondFactors(at=at, origin="live", required=False, disabled=len(logins), logins=logins)
