"""Recognize secrets that contain a setting by their name."""

from __future__ import annotations

from functools import lru_cache
from typing import Literal

from auditor.readers.text.regex import compile_lazily

NameKind = Literal["public", "setting", "account", "address", "key"]
"""An `account` is a name in arguments, but can be a key file elsewhere. An `address` is no login, but can contain a token."""

_KEY = (
    r"KEY|PASS|PWD|PWORD|SECRET|TOKEN|CRED|CONF|CONN|JSON|HOOK|PROFILE|BASE64|SERVICE_ACCOUNT|SQL_SERVER_$"
    r"|_(B64|DSN|PAT|PEM|PW|SAS?)_|_(CARD|DOTENV|GH|GITHUB|SESSION)_(APP|ID|NUMBER|PACKAGES?|PROJECT|REPO|SERVER)_"
)
# Nouns of confidential values. Before the noun of a setting, they only describe it, as in `AUTH_DOMAIN`.
_CONFIDENTIAL = (
    r"_(ACCESS|ACCOUNT|ADMIN|O?AUTH[^_]*|BEARER|CERT[^_]*|CODE|COOKIE|(EC)?DSA|ED25519|(DOT)?ENV|FILE|GPG|HASH|HEADER|HMAC|IDENTITY"
    r"|JW[KT]|LICENSE|LINK|LOGIN|MNEMONIC|T?OTP|P12|PFX|PIN|PK|PRIVATE|RSA|SALT|SEED|SIGN[^_]*|SSH|[^_]*UR[IL])S?_"
)
_NO_KEY = rf"^(?!.*({_KEY})).*"
# The first match decides. Names have the form `_API_URL_`, without stages such as `PROD`.
_RULES: tuple[tuple[NameKind, str], ...] = (
    ("key", r"(DATA_?BASE|DB|HOOK|MONGO|MQ|_NEON|_PG|POSTGRES|REDIS|SQL).*UR[IL]_$|SUPABASE.*_ROLE_$|(ROLE|VAULT)_SECRET_ID_$"),
    ("public", (r"^_((EXPO|NEXT|NUXT)_PUBLIC|REACT_APP|VITE)_|_PUBLIC(KEY)?(?!.*(DEPLOY_KEY|CRED|PASS|_PAT_|PRIVATE|SECRET|TOKEN))_"
     r"|_(ANON|BROWSER|PUB|PUBLISHABLE)_?KEY_$|_PUBLIC_(STOREFRONT_API_)?TOKEN_$|(CAPTCHA|TURNSTILE)_(V\d_)?SITE_?KEY_(V\d_)?$"
     r"|(ACCOUNT|APP|CHAT|CLIENT|KEY|ORG|PROJECT|ROOM|SITE|SUBSCRIPTION|TEAM|TENANT|ZONE)_?ID_$|^(?!.*SECRET).*ACCESS_KEY_ID_"
     r"|_(BUCKET|CHANNEL|DOMAIN|EMAILS?|ENDPOINT|(HOST|SERVICE|USER)NAME|LOGIN|NAMESPACE|ORG|ORGANI[SZ]ATION|OWNER|POOL|PROJECT"
     r"|REGION|REGISTRY(_UR[IL])?|ROLE_ARN|ZONE|(DB|S?FTP|MYSQL|PG|REDIS|SMTP|SQL|SSH)?(DATABASE|HOST|NAME|PORT|USER)"
     r"|E?MAIL_(B?CC|COPY|FROM|RECIPIENTS?|(REPLY_)?TO|SENDER)|(AWS|STORAGE)_ACCOUNT|(MIX|NODE|RACK|RAILS)_ENV"
     rf"|SSH_(ARGS|FLAGS|OPTIONS|OPTS))_$|^(?!.*({_KEY}|{_CONFIDENTIAL})).*_(CONTAINER|LOCALE|MESSAGE|SCHEMA|SKU|TIMEZONE|TITLE)_$")),
    # Last words that also name an attribute of a key.
    ("setting", (r"_(ARN|AUDIENCE|CA(_BUNDLE|_CERT|_CERTIFICATE|_CRT)?|CF_API|DAYS|DIR|FINGERPRINT|ISSUER|KEY_?(STORE_?)?ALIAS|KID|MINUTES"
     r"|PATH|RESOURCE(_GROUP)?|ROLE_TO_ASSUME|SECONDS|(APP|BASE|SITE)_URL|(?<!SECRET_)(?<!SESSION_)(?<!HOOK_)ID)_$"
     rf"|_SENTRY_DSN(?!.*({_KEY}|AUTH|DATABASE|DB|POSTGRES|PRIVATE|REDIS|SQL))_")),
    # Nouns that count only at the end: `CLUSTER_ADMIN` can be a key.
    ("setting", (rf"{_NO_KEY}_(ADDRESS|APP|BRANCH|BUDGET|CLUSTER|CONTAINER|DATASET|DEBUG|DIRECTORY|DISABLED|DISTRIBUTION|DRY_RUN"
     r"|(?<=._)ENVIRONMENT|FOLDER|GROUP|GUID|IDENTIFIER|IMAGE|INDEX|INSTANCE|IP|LOCATION|MESSAGE|MODEL|NUMBER|ORIGIN|PACKAGE|PATH|POSTGRES_DB"
     r"|PREFIX|PROJECT|(IDENTITY|WIF)_PROVIDER|RECIPIENT|REPO|REPOSITORY|(?<!SERVICE_)ROLE|SCHEMA|SENDER|SERVER|SERVICE(?!S)|(ACCOUNT|GROUP)_SID|SLUG|SPACE"
     r"|STACK|SUBNET|TABLE|TARGET|TEAM|TENANT|USER(_AGENT)?|(HOSTED)?ZONE)S?_$")),
    # Words that others can follow, as in `TABLE_NAME_ORDERS`.
    ("setting", (rf"{_NO_KEY}_((ARN|BUCKET|COUNT|DOMAIN|ENABLED|HOST|HOSTNAME|ID|INTERVAL|LEVEL|LIMIT|MAX|MODE|NAME|NAMESPACE|PORT|PROPERTY"
     rf"|REGION|SIZE|TAG|TIMEOUT|TTL|USERNAME|VERSION)S?|BACKENDS|DISABLE|ENABLE|SKIP|USE|VERIFY)(?!.*({_CONFIDENTIAL}|CAPTCHA))_")),
    ("setting", (rf"^_UR[IL]_$|_KV_URI_$|^(?!.*({_KEY}|CERT|PRIVATE|SIGN|_(CODE|ENV|JWT|SSH)_)).*_(API|APP|ARGOCD|AUTH|BACKEND|BASE|BUCKET|CALLBACK|CDN|CLUSTER"
     r"|DOMAIN|ENDPOINT|ENTRYPOINT|FRONTEND|GRAFANA|HEALTH|HOST|ISSUER|JIRA|PROJECT|REDIRECT|SENTRY|SERVER|SITE|SONAR|SUPABASE|TEST|VAULT"
     r"|WEB|WEBSITE|WORKER)_?UR[IL]_")),
    ("account", r"_ACCOUNT_$"),
    ("address", r"_(CERT|CERTIFICATE|ENVIRONMENT|HOST_KEY|IDS?|PROVIDER|ROLE|SCOPE|SUBSCRIPTION|UR[IL]|VERSION)_$"),
)  # fmt: skip
_PATTERNS = [(kind, compile_lazily(pattern)) for kind, pattern in _RULES]
_MAX_NAME = 200
_STAGE = compile_lazily(
    r"(?<!ACCOUNT)(?<!DATABASE)(?<!LOGIN)_(?:DEV|LIVE|PRD|PROD|PRODUCTION|QA|STAGE|STAGING|STG|TEST(?!_UR)|UAT|\d*)(?=_)"
)
_LOGIN_VALUE = compile_lazily(
    r"(?:--(?:(?:access-|api-|auth-)?token|api-key|password)|Bearer|(?:sshpass|\blogin\b[^\n;|&]{0,200}) -p)"
    r"[ =][\"']?(\$\{\{[^{}]*\}\}|\$\{?\w+)"
)
_WORD = compile_lazily(r"\w+")
_BOUNDARY = compile_lazily(r"(?<=[a-z])(?=[A-Z])|[^A-Za-z0-9]+")


def normalize(name: str) -> str:
    """Return a name such as `apiToken` or `api-token` as `API_TOKEN`."""
    return _BOUNDARY.sub("_", name).upper()


@lru_cache(maxsize=4096)
def classify_name(name: str) -> NameKind:
    """Return the kind of value that the name of a secret indicates, `key` if it indicates nothing else."""
    if "[" in name or len(name) > _MAX_NAME:  # `secrets[vars.KEY_NAME]` is no name
        return "key"
    words = _STAGE.sub("", f"_{normalize(name)}_")
    return next((kind for kind, pattern in _PATTERNS if pattern.search(words)), "key")


def has_setting_noun(name: str) -> bool:
    """Return whether the name of a secret indicates a value that is not confidential in any use."""
    return classify_name(name) in {"public", "setting"}


def list_login_names(script: str) -> set[str]:
    """Return the names of the secrets and variables that a script passes as a token or password."""
    return set(_WORD.findall(" ".join(_LOGIN_VALUE.findall(script))))
