"""Determine which account a credential belongs to, and what this account can do in a repository."""

from collections.abc import Iterator
from typing import NamedTuple

from auditor.analysis.people.permissions import Right, Unread
from auditor.collect.resolve.services.audit import Audit, ask, doubt
from auditor.collect.resolve.services.merges.app_rights import is_public_app
from auditor.collect.resolve.services.repository import Repository
from auditor.collect.resolve.services.settings import APPS_NOT_RECORDED, App
from auditor.model.configuration import DEPLOY_KEY
from auditor.model.facts.machines import AccountUse
from auditor.model.ids import join_id

_STORE_HINT = "Store the key only in an environment that only production branches can use."
_GRANTS: dict[str, tuple[Right, ...]] = {"contents": ("push", "merge", "account"), "actions": ("start",)}
"""Permission of an App -> its rights."""
_ALL: frozenset[Right] = frozenset({"push", "approve", "merge", "start", "any account"})


class Identity(NamedTuple):
    """What is known about the account of a credential. Equal identities are one account in all repositories."""

    type: str
    """A `CredentialType`, or `user` for a declared login."""
    name: str = ""
    """Login, ID or name of the App, or title of the deploy key. Empty if it is unknown."""
    secret: str = ""
    """For an account without a name, its secret."""
    repository: str = ""
    """The only repository in which it is known to act. Empty if it can act in each one."""
    writes: bool = False
    """Whether a step changes something with it."""


class Grant(NamedTuple):
    """Rights of an account in one repository."""

    account: str
    """A login, or `key:REPOSITORY/TITLE`."""
    name: str
    rights: frozenset[Right]
    unread: Unread = ()


def find_declared(secret: str, audit: Audit) -> str:
    """Return the account that `scope.credentials` declares for a secret, "" if there is none."""
    declared = audit.scope.credentials or {}
    return next((account.lower() for name, account in declared.items() if name.upper() == secret.upper()), "")


def identify(use: AccountUse, own: Repository, target: Repository) -> Identity | None:
    """Return the account of a credential, None if it cannot matter. `target`: the repository in which it is used."""
    name, writes, hosted = find_declared(use.secret, own.audit), bool(use.action), target.branches.repository
    if name.startswith(DEPLOY_KEY):
        return Identity("deploy key", name.removeprefix(DEPLOY_KEY), repository=hosted, writes=writes)
    if name:
        return Identity("app key", name[:-5], writes=True) if name.endswith("[bot]") else Identity("user", name)
    if use.type == "app key":
        apps = target.settings.list_apps()
        private = [app for app in apps.installed if not is_public_app(app.slug)]
        only = str(private[0].number) if len(private) == 1 and not apps.unread else ""  # the step needs an installation
        if app := use.app.lower() or only:
            return Identity(use.type, app, writes=writes)
        return Identity(use.type, secret=use.secret, repository=hosted if writes else "", writes=writes)
    if use.type == "token" and not writes:
        return None
    return Identity(use.type, use.app, use.secret, hosted, writes)


def list_grants(
    identity: Identity, repository: Repository, limits: set[str], *, is_used: bool = True
) -> Iterator[Grant]:
    """Yield what an account can do in a repository. `limits` receives what is not evaluated. `is_used`: whether a step
    uses the account in this repository, which shows that an App is installed there."""
    if identity.type == "user":
        yield Grant(identity.name, f"the account `{identity.name}`", frozenset({"account"}))
    elif identity.type == "workflow token":
        yield Grant("github-actions[bot]", "`github-actions[bot]`", frozenset({"push"}))
    elif identity.type == "deploy key":
        yield from _list_key_grants(identity, repository)
    elif identity.type == "token":
        yield Grant(f"?{identity.secret}[bot]", "its account", _ALL, _explain_unidentified(identity, "LOGIN"))
    else:
        yield from _list_app_grants(identity, repository, limits, is_used)


def _explain_unidentified(identity: Identity, form: str) -> Unread:
    reason = f"It is unknown which account on GitHub the secret `{identity.secret}` belongs to."
    return doubt(
        reason,
        f'Add `{identity.secret}: "{form}"` to `scope.credentials` in auditor.yaml.',
        topic=ask("secret", identity.secret, "account", of=identity.repository, hidden=True),
        by="declaration",
        example=f'scope: {{credentials: {{{identity.secret}: "{form}"}}}}',
    )


def _list_key_grants(identity: Identity, repository: Repository) -> Iterator[Grant]:
    """Yield the rights of an SSH key. All deploy keys with write access have the same rights."""
    name = repository.branches.repository
    access = repository.audit.facts["repository_access"].get(join_id(name, "access"))
    keys, unread = repository.settings.list_deploy_keys()
    titles = [key.title.lower() for key in (access and access.deploy_keys) or keys or ()]
    title = next((title for title in titles if identity.name in {"", title}), "")
    account = f"key:{name.lower()}/{title or 'ssh-key'}"
    if title:
        unknown = () if identity.writes or identity.name else _explain_unidentified(identity, f"{DEPLOY_KEY}TITLE")
        yield Grant(account, "a deploy key", frozenset({"account"}), unknown)
    if identity.writes and keys == [] and not identity.name:  # the SSH key of a user
        yield from list_grants(identity._replace(type="token"), repository, set())
    elif identity.writes and (title or keys is None):
        reason = "GitHub does not document who can approve a pull request after a deploy key has pushed to it."
        topic = ask("deploy-keys", "last-push", of=name, known=identity.secret)
        unread = unread or doubt(reason, _STORE_HINT, topic=topic, needs="environments")
        yield Grant(account, "a deploy key", frozenset({"push"}), unread)


def _list_app_grants(identity: Identity, repository: Repository, limits: set[str], is_used: bool) -> Iterator[Grant]:
    apps = repository.settings.list_apps()
    if identity.name:
        found = [app for app in apps.installed if identity.name in {app.slug, str(app.number), app.client_id.lower()}]
        unread: Unread = ()
    else:
        found = [app for app in apps.installed if not is_public_app(app.slug) and "contents" in app.writes]
        found = [app for app in found if identity.writes or "pull_requests" in app.writes or _bypasses(app, repository)]
        unread = _explain_unidentified(identity, "APP[bot]")
    for app in found:
        is_installed = is_used or not app.unread or _bypasses(app, repository)
        yield from _grant_permissions(app, unread if is_installed else (*unread, *app.unread))
    if (found and identity.name) or (apps.is_recorded and not apps.unread):
        return
    login = f"{identity.name or '?' + identity.secret}[bot]"
    name = f"the App `{identity.name}`" if identity.name else "its App"
    if identity.name:  # a bypass list contains only Apps that can push
        yield Grant(login, name, frozenset({"account"}))
    if identity.writes and apps.unread:
        rights = frozenset[Right]({"push", "approve", "merge", "start", "account"}) if identity.name else _ALL
        yield Grant(login, name, rights, apps.unread)
    else:
        limits.add(APPS_NOT_RECORDED)


def _bypasses(app: App, repository: Repository) -> bool:
    facts = repository.audit.select("bypass", f"{repository.branches.repository}@")
    return any(fact.actor in {f"app {app.slug}", f"app {app.number}"} for _, fact in facts)


def _grant_permissions(app: App, unread: Unread) -> Iterator[Grant]:
    login, name = f"{app.slug}[bot]", f"the App `{app.slug}`"
    rights = {right for permission in app.writes for right in _GRANTS.get(permission, ())}
    if {"contents", "pull_requests"} <= app.writes:
        rights.add("approve")
    elif "pull_requests" in app.writes:
        reason = f"GitHub does not document whether approvals of {name} count, because it cannot write contents."
        topic = ask("app", app.slug, "approvals", known=" ".join(sorted(app.writes)))
        undocumented = doubt(reason, _STORE_HINT, app.at, needs="environments", topic=topic)
        yield Grant(login, name, frozenset({"approve"}), (*unread, *undocumented))
    yield Grant(login, name, frozenset(rights), unread)
