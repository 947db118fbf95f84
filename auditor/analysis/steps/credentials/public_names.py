"""Recognize secrets whose name suggests a public value or a Boolean."""

from __future__ import annotations

import re

from auditor.analysis.steps.credentials.setting_names import names_public_value, normalize
from auditor.readers.text.regex import compile_lazily
from auditor.readers.text.text_cache import cache_by_text

_PLAIN = compile_lazily(
    r"(?:^|_)(?:USER|USERNAME|USER_NAME|LOGIN|EMAILS?|HOST|HOSTNAME|PORT|REGION|ZONE|REGISTRY|REGISTRY_UR[IL]|NAMESPACE"
    r"|ENDPOINT|BUCKET|ORG|ORGANI[SZ]ATION|OWNER|CHANNEL|DOMAIN|DATABASE|POOL|SERVICENAME)$|_NAME$"
    r"|(?:^|_)E?MAIL_(?:B?CC|COPY|FROM|RECIPIENTS?|(?:REPLY_)?TO|SENDER)$"
    r"|(?:^|_)(?:DB|FTP|MYSQL|PG|REDIS|SFTP|SMTP|SQL|SSH)(?:DATABASE|HOST|NAME|PORT|USER)$"
    r"|(?:^|_)(?:(?:AWS|STORAGE)_ACCOUNT|(?:MIX|NODE|RACK|RAILS)_ENV|SSH_(?:ARGS|FLAGS|OPTIONS|OPTS))$"
    r"|^(?!.*(?:ACCOUNT|AUTH|CON[FN]|CRED|ENV|HOOK|KEY|PASS|PAT_|PROFILE|PWD|SAS|SECRET|TOKEN|UR[IL]))(?:.*_)?"
    r"(?:CONTAINER|LOCALE|MESSAGE|SCHEMA|SKU|TIMEZONE|TITLE)$",
    re.IGNORECASE,
)
_IDENTIFIER = compile_lazily(
    r"(?:CLIENT|TENANT|PROJECT|ACCOUNT|KEY|SUBSCRIPTION|APP|CHAT|TEAM|ORG|SITE|ZONE|ROOM)_?ID$"
    r"|^(?:REACT_APP|VITE)_|(?:^|_)PROJECT(?:_REF)?$|ROLE_ARN$"
    r"|^(?!.*SECRET).*ACCESS_KEY_ID_|(?:CAPTCHA|TURNSTILE)_(?:V\d_)?SITE_?KEY(?:_V\d)?$",
    re.IGNORECASE,
)
_STAGE_OF_IDENTIFIER = compile_lazily(
    r"(?i)(?:(?<=ID)|(?<=_REF)|(?<=_ARN)|(?<=KEY))_(?:DEV|PRD|PROD|PRODUCTION|QA|STAGE|STAGING|STG|TEST)$"
)
CREDENTIAL_WORD = compile_lazily(
    r"KEY|PASS|PWD|SECRET|TOKEN|CRED|CERT|CONFIG|CONN|JSON|HOOK|SIGN|PRIVATE|BASE64|AUTH(?!_?UR)"
    r"|(?<![A-Z])(?:B64|CODE|DSN|ENV|JWT|PAT|PEM|PW|SAS?|SSH)(?![A-Z])|(?:DB|DATABASE|MONGO|MQ|POSTGRES|REDIS|SQL).*UR[IL]"
)
_SWITCH = compile_lazily(
    r"^(?!.*(?:BYPASS|CAPTCHA|HEADER|OTP|PIN|SALT|SEED|UR[IL]))"
    r"(?:(?:.*_)?(?:USE|ENABLE|DISABLE|SKIP)_[A-Z0-9_]+|(?:.*_)?(?:DEBUG|DISABLED|DRY_RUN|ENABLED))$"
)


@cache_by_text
def is_public_name(name: str) -> bool:
    """Return whether the name of a secret suggests a public value, such as a user name, an address or an ID."""
    return bool(
        _PLAIN.search(name) or _IDENTIFIER.search(_STAGE_OF_IDENTIFIER.sub("", name)) or names_public_value(name)
    )


def names_switch(name: str) -> bool:
    """Return whether a secret is named like a Boolean, such as `USE_HTTPS`."""
    words = normalize(name)
    return _SWITCH.match(words) is not None and CREDENTIAL_WORD.search(words) is None
