"""Determine the purpose of a secret from its name, and from the variable or input that receives it."""

from __future__ import annotations

import re
from functools import cache, lru_cache
from pathlib import Path

import msgspec
from msgspec import Struct

from auditor.analysis.production.access import may_deploy_with
from auditor.analysis.steps.leaked_secrets import is_public_name, names_switch
from auditor.analysis.steps.setting_names import has_setting_noun, normalize
from auditor.readers.text.regex import compile_lazily
from auditor.readers.text.word_lists import load_table

OTHER = "other"
"""The platform of deployment keys for which there is no specific fix."""
DATABASE = "database"
SECRET_MANAGER = "secret manager"  # noqa: S105
POSSIBLE_KEY = "possible key"
"""In place of a platform, for a secret that an unread workflow receives beside an OIDC token."""
_CACHED_NAMES = 4096
"""Each change of a job looks up the names of all secrets that reach it."""
_DATABASE_LOGIN = compile_lazily(
    r"(?:^|_)(?:DB|DATABASE|MARIADB|MONGO(?:DB)?|MSSQL|MYSQL|PG|POSTGRES(?:QL)?|SQL|TURSO)_?(?:[A-Z]+_){0,3}"
    r"(?:CONNECTION|DSN|STRING|PASS(?:WORD)?|PWD|TOKEN|UR[IL])(?:_|$)"
)
_MANAGER = compile_lazily(
    r"(?:^|_)(?:1PASSWORD|AKEYLESS|BITWARDEN|BWS|CONJUR|DOPPLER|INFISICAL|KSM|ONEPASSWORD|OP_CONNECT|OP_SERVICE_ACCOUNT"
    r"|VAULT_(?:ACTION|SECRET_ID|TOKEN))(?:_|$)"
)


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


@cache
def _table() -> _Table:
    return msgspec.convert(load_table(Path(__file__).with_suffix(".yaml")), _Table)


def _any_of(patterns: list[str]) -> str:
    return f"(?:{'|'.join(patterns) or '(?!)'})"


def _has_word(patterns: list[str], name: str) -> bool:
    return re.search(rf"(?:^|_){_any_of(patterns)}\d*(?:_|$)", normalize(name)) is not None


@lru_cache(maxsize=_CACHED_NAMES)
def names_key(name: str) -> bool:
    """Return whether a name indicates a token, password or key."""
    return _has_word(_table().keys, name) and not _names_setting(name)


def names_database_login(name: str) -> bool:
    """Return whether a name indicates the password of a database, or a URL that contains it."""
    return _DATABASE_LOGIN.search(normalize(name)) is not None


def names_secret_manager(text: str) -> bool:
    """Return whether the name of a secret, variable or action mentions a secret manager."""
    return _MANAGER.search(normalize(text)) is not None


def _names_setting(name: str) -> bool:
    """Return whether a name indicates a value that gives no access, such as a host or an ID."""
    name = re.sub(r"_(?:PROD|PRD|PRODUCTION|LIVE|\d+)$", "", normalize(name))
    if _is_secret_url(name):
        return False
    is_setting = re.search(rf"(?:^|_){_any_of(_table().settings)}$", name) is not None
    return is_setting or has_setting_noun(name) or is_public_name(name) or names_switch(name)


@lru_cache(maxsize=_CACHED_NAMES)
def gives_no_access(name: str, variable: str = "") -> bool:
    """Return whether a secret is only a setting, or belongs to a service that cannot change production. `variable`: the
    variable or input that receives it, which says more than the name of the secret."""
    if platform_of_variable(variable):
        return False
    if _is_for_other_service(name) or _is_for_other_service(normalize(variable)) or "PUBLIC" in name.upper():
        return True
    if "ACCESS_KEY_ID" in name.upper() and "SECRET" not in f"{name} {variable}".upper():
        return True
    names = (name, variable)
    return any(map(_names_setting, names)) and not any(names_key(text) or _is_secret_url(text) for text in names)


def _is_for_other_service(name: str) -> bool:
    is_for_platform = platform_of_name(name) not in {"", OTHER} or names_database_login(name)
    return not (may_deploy_with(name) or is_public_name(name) or is_for_platform)


def _is_secret_url(name: str) -> bool:
    return normalize(name).endswith(("URL", "URI")) and _has_word(_table().secret_urls, name)


@lru_cache(maxsize=_CACHED_NAMES)
def platform_of_tool(tool: str) -> str:
    """Return the only platform that a tool changes, "" for tools such as Terraform."""
    platforms = _table().platforms.items()
    return next((name for name, platform in platforms if re.fullmatch(_any_of(platform.tools), tool)), "")


@lru_cache(maxsize=_CACHED_NAMES)
def platform_of_variable(variable: str) -> str:
    """Return the platform whose tools read their key from a variable or input, "" if there is none."""
    platforms, variable = _table().platforms.items(), normalize(variable).removeprefix("TF_VAR_")
    return next((name for name, platform in platforms if re.fullmatch(_any_of(platform.variables), variable)), "")


@lru_cache(maxsize=_CACHED_NAMES)
def platform_of_name(text: str) -> str:
    """Return the platform that the name of a secret or variable mentions, "" if there is none."""
    return next((name for name, platform in _table().platforms.items() if _has_word(platform.words, text)), "")


@lru_cache(maxsize=64)  # each secret of a step has the same text
def platform_of_login(text: str) -> str:
    """Return the platform for which a command or action stores a key, "" if it shows none."""
    platforms = _table().platforms.items()
    return next((name for name, platform in platforms if re.search(_any_of(platform.logins), text.lower())), "")
