"""Recognize the API keys that a deployment only passes to the application."""

import re

from msgspec.structs import replace

from auditor.analysis.steps.context import JobContext
from auditor.analysis.vocabulary import secrets as secret_names
from auditor.analysis.vocabulary.secrets import is_for_infrastructure, names_database_login
from auditor.analysis.vocabulary.stages import mentions_production, resembles_production
from auditor.model.facts.actions import Credential, Touch

_API_KEY = re.compile(r"(?i)(?:\w+_)?API_?(?:KEY|TOKEN)|TOKEN")
_PRIVILEGED = re.compile(
    r"(?i)ADMIN|MANAGE|MASTER|ROOT|SECRET|SERVICE|WRITE|DATABASE|(?<![A-Z])DB|NEON|SUPABASE|TURSO|UPSTASH"
    r"|COCKROACH|CONVEX|HASURA|PLANETSCALE|PRISMA|XATA"
)
"""Words for keys that can change the application or its data."""


def mark_application_keys(touch: Touch, context: JobContext) -> Touch:
    """Return a deployment or migration with the platform `APPLICATION` for each API key that its tool does not use."""
    if touch.verb not in {"deploy", "migrate"} or not isinstance(touch.access, list):
        return touch
    names = {item.name for item in touch.access if _is_api_key(item)}
    if not names or all(item.kind == "secret" for item in touch.access):
        return touch
    platform = secret_names.APPLICATION
    if touch.verb == "migrate":
        if touch.unread or all(item.platform != secret_names.DATABASE for item in touch.access):
            return touch
    elif touch.tool == "sst":
        from auditor.analysis.tools.hooks import sst

        names = sst.select_passed_variables(names, context)
    elif touch.unread and all(item.kind != "key" for item in touch.access):
        platform = secret_names.POSSIBLY_APPLICATION
    elif (host := secret_names.platform_of_tool(touch.tool)) not in secret_names.HOSTS:
        return touch  # providers, plugins and scripts on servers can log in with any key
    elif all(item.platform != host for item in touch.access):
        return touch  # one of the API keys can be the token of the host
    marked = [replace(item, platform=platform) if item.name in names else item for item in touch.access]
    return replace(touch, access=marked)


def _is_api_key(credential: Credential) -> bool:
    """Return whether a secret is named like the key of an API, and after no platform or privilege."""
    name = credential.name
    if credential.kind != "secret" or credential.platform or not _API_KEY.fullmatch(name) or _PRIVILEGED.search(name):
        return False
    if mentions_production(name) or resembles_production(name):
        return False
    return not (is_for_infrastructure(name) or secret_names.platform_of_name(name) or names_database_login(name))
