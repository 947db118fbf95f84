"""Determine the purpose of a secret from its name, and from the variable or input that receives it."""

from __future__ import annotations

import re
from pathlib import Path

import msgspec
from msgspec import Struct

from auditor.analysis.steps.credentials.login_names import names_database_login
from auditor.analysis.steps.credentials.public_names import is_public_name, names_switch
from auditor.analysis.steps.credentials.setting_names import has_setting_noun, names_public_value, normalize
from auditor.analysis.vocabulary.access import may_deploy_with
from auditor.readers.text.regex import compile_lazily
from auditor.readers.text.text_cache import cache_by_arguments, cache_by_text
from auditor.readers.text.word_lists import load_table

OTHER = "other"
"""The platform of deployment keys for which there is no specific fix."""
DATABASE = "database"
SECRET_MANAGER = "secret manager"  # noqa: S105
POSSIBLE_KEY = "possible key"
"""In place of a platform, for a secret that an unread workflow or command receives beside an OIDC token."""
APPLICATION = "application"
"""In place of a platform, for an API key that a deployment only passes to the application."""
POSSIBLY_APPLICATION = "possibly application"
"""In place of a platform, for an API key that an unread command receives beside a role."""
HOSTS = frozenset({"cloudflare", "fly", "heroku", "netlify", "vercel"})
"""Platforms whose tools log in only with their own token, and not with the role of a cloud."""


class _Platform(Struct, frozen=True):
    tools: list[str] = []
    variables: list[str] = []
    words: list[str] = []
    logins: list[str] = []


class _Table(Struct, frozen=True):
    settings: list[str]
    secret_urls: list[str]
    keys: list[str]
    platforms: dict[str, _Platform]


def _any_of(patterns: list[str]) -> str:
    return f"(?:{'|'.join(patterns) or '(?!)'})"


def _any_word(patterns: list[str]) -> str:
    return rf"(?:^|_){_any_of(patterns)}\d*(?:_|$)"


_TABLE = msgspec.convert(load_table(Path(__file__).with_suffix(".yaml")), _Table)
_KEY = compile_lazily(_any_word(_TABLE.keys))
_SECRET_URL = compile_lazily(_any_word(_TABLE.secret_urls))
_SETTING = compile_lazily(rf"(?:^|_){_any_of(_TABLE.settings)}$")
_TOOLS: dict[str, re.Pattern[str]] = {}
_VARIABLES: dict[str, re.Pattern[str]] = {}
_WORDS: dict[str, re.Pattern[str]] = {}
_LOGINS: dict[str, re.Pattern[str]] = {}
for _name, _platform in _TABLE.platforms.items():  # the startup cache does not keep the patterns of a comprehension
    _TOOLS[_name] = compile_lazily(_any_of(_platform.tools))
    _VARIABLES[_name] = compile_lazily(_any_of(_platform.variables))
    _WORDS[_name] = compile_lazily(_any_word(_platform.words))
    _LOGINS[_name] = compile_lazily(_any_of(_platform.logins))


@cache_by_text
def names_key(name: str) -> bool:
    """Return whether a name indicates a token, password or key."""
    return _KEY.search(normalize(name)) is not None and not _names_setting(name)


def _names_setting(name: str) -> bool:
    """Return whether a name indicates a value that gives no access, such as a host or an ID."""
    name = re.sub(r"_(?:PROD|PRD|PRODUCTION|LIVE|\d+)$", "", normalize(name))
    if _is_secret_url(name):
        return False
    is_setting = _SETTING.search(name) is not None
    return is_setting or has_setting_noun(name) or is_public_name(name) or names_switch(name)


@cache_by_arguments
def gives_no_access(name: str, variable: str = "") -> bool:
    """Return whether a secret is only a setting, or belongs to a service that cannot change production. `variable`: the
    variable or input that receives it, which says more than the name of the secret."""
    if platform_of_variable(variable):
        return False
    if platform_of_variable(name):  # not only GitHub has personal access tokens
        variable = normalize(variable).removeprefix("PERSONAL_")
    if _is_for_other_service(name) or _is_for_other_service(normalize(variable)) or names_public_value(name):
        return True
    if "ACCESS_KEY_ID" in name.upper() and "SECRET" not in f"{name} {variable}".upper():
        return True
    names = (name, variable)
    return any(map(_names_setting, names)) and not any(names_key(text) or _is_secret_url(text) for text in names)


def _is_for_other_service(name: str) -> bool:
    is_for_platform = platform_of_name(name) not in {"", OTHER} or names_database_login(name)
    return not (may_deploy_with(name) or is_public_name(name) or is_for_platform)


def _is_secret_url(name: str) -> bool:
    return normalize(name).endswith(("URL", "URI")) and _SECRET_URL.search(normalize(name)) is not None


@cache_by_text
def platform_of_tool(tool: str) -> str:
    """Return the only platform that a tool changes, "" for tools such as Terraform."""
    return next((name for name, pattern in _TOOLS.items() if pattern.fullmatch(tool)), "")


@cache_by_text
def platform_of_variable(variable: str) -> str:
    """Return the platform whose tools read their key from a variable or input, "" if there is none."""
    variable = normalize(variable).removeprefix("TF_VAR_")
    return next((name for name, pattern in _VARIABLES.items() if pattern.fullmatch(variable)), "")


@cache_by_text
def platform_of_name(text: str) -> str:
    """Return the platform that the name of a secret or variable mentions, "" if there is none."""
    return next((name for name, pattern in _WORDS.items() if pattern.search(normalize(text))), "")


@cache_by_text  # each secret of a step has the same text
def platform_of_login(text: str) -> str:
    """Return the platform for which a command or action stores a key, "" if it shows none."""
    return next((name for name, pattern in _LOGINS.items() if pattern.search(text.lower())), "")
