"""Help to set up the source `github`: its lines in auditor.yaml, and links to GitHub's forms for credentials."""

import json
from collections.abc import Collection, Iterator
from typing import Any
from urllib.parse import urlencode, urlsplit

from auditor.analysis.questions.commands import format_audit
from auditor.collectors.github import Config
from auditor.collectors.github.credentials.auth import APP, KEY, TOKENS
from auditor.collectors.github.credentials.granting import APPS_ONLY, MEMBERS, OF_ORGANIZATION, STATUSES
from auditor.collectors.github.repositories import find_error, group_by_owner
from auditor.readers import github_servers
from auditor.readers.http.response_store import ResponseStore
from auditor.readers.text.flow_style import flow_style

PARAMETERS = {
    "Actions: read": "actions",
    "Administration: read": "administration",
    "Attestations: read": "attestations",
    APPS_ONLY: "checks",
    STATUSES: "statuses",
    "Contents: read": "contents",
    "Deployments: read": "deployments",
    "Environments: read": "environments",
    "Metadata: read": "metadata",
    "Pull requests: read": "pull_requests",
    "Secrets: read": "secrets",
    "Variables: read": "actions_variables",
    "Administration: read (of the organization)": "organization_administration",
    MEMBERS: "members",
    "Plan: read (of the organization)": "organization_plan",
    "Self-hosted runners: read (of the organization)": "organization_self_hosted_runners",
}
"""Each read permission that a request needs -> its name in the URL of a form (GitHub Docs, "Managing your personal
access tokens" and "Registering a GitHub App using URL parameters")."""
_MAX_APP_NAME = 34
_DAYS = 360
"""The lifetime of a token. GitHub's default is 30 days, and organizations allow a year by default."""


def select_options(remotes: Collection[str], api_url: str = "") -> dict[str, Any] | None:
    """Return the options that read the remotes on github.com, or on the server that `api_url` or the environment
    names. None if there are no such remotes."""
    by_host = _group_by_host(remotes)
    url = api_url or github_servers.find_recipient().url
    names = by_host.get((urlsplit(url).hostname or "").removeprefix("api."))
    if api_url and not names:  # SSH can have its own host
        names = [name for names in by_host.values() for name in names]
    if names and (api_url or url != github_servers.PUBLIC_API):
        return {"repositories": names, "api_url": url}
    names = by_host.get(github_servers.PUBLIC_HOST)
    return {"repositories": names} if names else None


def format_sources(remotes: Collection[str], api_url: str = "") -> Iterator[str]:
    """Yield the source for remotes on github.com or at `api_url`. For another host, yield it as a comment, because its
    name does not prove that it is GitHub."""
    if options := select_options(remotes, api_url):
        yield f"  github: {flow_style(options)}"
        return
    for host, names in _group_by_host(remotes).items():
        options = {"repositories": names}
        if github_servers.is_enterprise(host):
            options["api_url"] = github_servers.build_api_url(host)
            yield f"  # If {host} is GitHub Enterprise, set GH_HOST to it, and remove the `#` in the next line."
        else:
            yield f"  # If {host} is an SSH alias for github.com, remove the `#` in the next line."
        yield f"  # github: {flow_style(options)}"


def _group_by_host(remotes: Collection[str]) -> dict[str, list[str]]:
    """Return the names of the repositories that can be on GitHub, by host."""
    by_host: dict[str, list[str]] = {}
    for host, _, name in (remote.partition("/") for remote in remotes):
        if not find_error(name) and github_servers.may_be_github(host):
            by_host.setdefault(host, []).append(name)
    return by_host


def describe_credentials(config: Config, responses: ResponseStore) -> Iterator[str]:
    """Yield the links for each owner. The forms of some servers ignore the parameters, so the permissions follow."""
    url = config.api_url.rstrip("/") or github_servers.PUBLIC_API
    site = github_servers.build_site(url)
    if step := github_servers.describe_missing_variable(url):
        yield f"GitHub: {step}"
    listed: dict[str, str] = {}
    for owner, _ in group_by_owner(config.repositories):
        is_personal = _is_personal(owner, responses)
        listed |= _select_permissions(is_personal=bool(is_personal))
        advice = (
            f"\n  For a personal account, remove `/organizations/{owner}`, and end both links before `&organization_`."
        )
        yield (
            f"GitHub: to create a read-only token for `{owner}`, open this link as its owner, choose the repositories, "
            f"and set {TOKENS[0]}:\n"
            f"  {link_token(site, owner, is_personal=bool(is_personal))}\n"
            f"  A token cannot read checks and past bypasses. For these, create and install a GitHub App, then set {APP} and {KEY}:\n"
            f"  {link_app(site, owner, is_personal=bool(is_personal))}{advice if is_personal is None else ''}"
        )
    names = ", ".join(permission.replace(": read", "") for permission in listed)
    yield f"GitHub: if a form shows no permissions, select read access to: {names}."
    yield f"GitHub: read access does not show who can bypass a ruleset. To confirm this, an owner runs `{format_audit(site)}`."


def link_token(site: str, owner: str, *, is_personal: bool) -> str:
    """Return the link to the form that creates a read-only token."""
    needed = _select_permissions(is_personal=is_personal)
    permissions = {name: "read" for permission, name in needed.items() if permission != APPS_ONLY}
    token = {"name": "auditor", "target_name": owner, "expires_in": _DAYS, **permissions}
    return f"{site}/settings/personal-access-tokens/new?{urlencode(token)}"


def link_app(site: str, owner: str, *, is_personal: bool) -> str:
    """Return the link to the form that creates a read-only App."""
    permissions = dict.fromkeys(_select_permissions(is_personal=is_personal).values(), "read")
    app = {"name": f"auditor-{owner}"[:_MAX_APP_NAME], "url": f"{site}/{owner}", "public": "false", **permissions}
    return f"{site}{'' if is_personal else f'/organizations/{owner}'}/settings/apps/new?{urlencode(app)}"


def _select_permissions(*, is_personal: bool) -> dict[str, str]:
    return {key: name for key, name in PARAMETERS.items() if not (is_personal and OF_ORGANIZATION in key)}


def _is_personal(owner: str, responses: ResponseStore) -> bool | None:
    """Return whether an owner is a user, from the response that the access check has stored. None without it."""
    stored = responses.find_with_audience(f"GET /users/{owner}")
    try:
        return bool(json.loads(stored[0].body)["type"] == "User") if stored else None
    except ValueError, LookupError, TypeError:
        return None
