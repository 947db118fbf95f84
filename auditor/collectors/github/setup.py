"""Help to set up the source `github`: its lines in auditor.yaml, and links to GitHub's forms for credentials."""

from __future__ import annotations

from collections.abc import Collection, Iterator
from urllib.parse import urlencode

from auditor.collectors.github import Config
from auditor.collectors.github.credentials.auth import APP, KEY, TOKENS
from auditor.collectors.github.credentials.granting import APPS_ONLY, MEMBERS, STATUSES
from auditor.collectors.github.repositories import find_error, group_by_owner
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
    "Self-hosted runners: read (of the organization)": "organization_self_hosted_runners",
}
"""Each read permission that a request needs -> its name in the URL of a form (GitHub Docs, "Managing your personal
access tokens" and "Registering a GitHub App using URL parameters")."""
_OTHER_SERVERS = ("gitlab", "bitbucket", "codeberg", "gitea", "azure")
_MAX_APP_NAME = 34


def format_sources(remotes: Collection[str]) -> Iterator[str]:
    """Yield the source for remotes on github.com. For another host, yield it as a comment, because the host would get
    the token, and its name does not prove that it is GitHub."""
    by_host: dict[str, list[str]] = {}
    for host, _, name in (remote.partition("/") for remote in remotes):
        if not find_error(name) and not any(word in host for word in _OTHER_SERVERS):
            by_host.setdefault(host, []).append(name)
    if names := by_host.get("github.com"):
        yield f"  github: {flow_style({'repositories': names})}"
        return
    for host, names in by_host.items():
        url = f"https://api.{host}" if host.endswith(".ghe.com") else f"https://{host}/api/v3"
        yield f"  # If {host} is GitHub Enterprise, remove the `#` in the next line. The server then gets {TOKENS[0]}."
        yield f"  # github: {flow_style({'repositories': names, 'api_url': url})}"


def describe_credentials(config: Config) -> Iterator[str]:
    """Yield the links for each owner. The forms of some servers ignore the parameters, so the permissions follow."""
    url = config.api_url.rstrip("/")
    site = url.removesuffix("/api/v3") if url.endswith("/api/v3") else url.replace("://api.", "://", 1)
    for_app = dict.fromkeys(PARAMETERS.values(), "read")
    for_token = {name: "read" for permission, name in PARAMETERS.items() if permission != APPS_ONLY}
    for owner, _ in group_by_owner(config.repositories):
        token = {"name": "auditor", "target_name": owner, **for_token}
        app = {"name": f"auditor-{owner}"[:_MAX_APP_NAME], "url": f"{site}/{owner}", "public": "false", **for_app}
        yield (
            f"GitHub: to create a read-only token for `{owner}`, open this link, choose the repositories, and set {TOKENS[0]}:\n"
            f"  {site}/settings/personal-access-tokens/new?{urlencode(token)}\n"
            f"  A token cannot read checks and bypasses. For these, create and install a GitHub App, then set {APP} and {KEY}:\n"
            f"  {site}/organizations/{owner}/settings/apps/new?{urlencode(app)}\n"
            f"  For a personal account, remove `/organizations/{owner}` from this link."
        )
    names = ", ".join(permission.replace(": read", "") for permission in PARAMETERS)
    yield f"GitHub: if a form shows no permissions, select read access to: {names}."
