"""Recognize the passwords of databases and the tokens of secret managers by their names."""

from __future__ import annotations

from auditor.analysis.steps.credentials.setting_names import normalize
from auditor.readers.text.regex import compile_lazily
from auditor.readers.text.text_cache import cache_by_text

_DATABASE_LOGIN = compile_lazily(
    r"(?:^|_)(?:DB|DATABASE|MARIADB|MONGO(?:DB)?|MSSQL|MYSQL|PG|POSTGRES(?:QL)?|SQL|TURSO)_?(?:[A-Z]+_){0,3}"
    r"(?:CONNECTION|DSN|STRING|PASS(?:WORD)?|PWD|TOKEN|UR[IL])(?:_|$)"
)
_MANAGER = compile_lazily(
    r"(?:^|_)(?:1PASSWORD|AKEYLESS|BITWARDEN|BWS|CONJUR|DOPPLER|INFISICAL|KSM|ONEPASSWORD|OP_CONNECT|OP_SERVICE_ACCOUNT"
    r"|VAULT_(?:ACTION|SECRET_ID|TOKEN))(?:_|$)"
)
_DECRYPTION_KEY = compile_lazily(
    r"(?:^|_)(?:(?:DOTENV(?:_PRIVATE)?|ENV_ENCRYPTION|GIT_CRYPT|RAILS_MASTER|SOPS_AGE)_KEY|SYMFONY_DECRYPTION_SECRET"
    r"|VAULT_PASS(?:WORD)?)(?:_|$)"
)


def names_decryption_key(name: str) -> bool:
    """Return whether a name indicates the key of a file with other secrets."""
    return _DECRYPTION_KEY.search(normalize(name)) is not None


def names_database_login(name: str) -> bool:
    """Return whether a name indicates the password of a database, or a URL that contains it."""
    return _DATABASE_LOGIN.search(normalize(name)) is not None


@cache_by_text
def names_secret_manager(text: str) -> bool:
    """Return whether the name of a secret, variable or action mentions a secret manager."""
    return _MANAGER.search(normalize(text)) is not None
