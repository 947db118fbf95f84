"""Recognize secrets that contain a setting by the last known noun of their name."""

from __future__ import annotations

from auditor.readers.text.regex import compile_lazily
from auditor.readers.text.text_cache import cache_by_text

# Words that indicate a key anywhere in a name. A later noun only says what the key is for.
_KEY = compile_lazily(
    r"KEY(?!CLOAK)|PASS|PWD|PWORD|SECRET|TOKEN|CRED|CONF|CONN|JSON|HOOK|PROFILE|BASE64|SERVICE_ACCOUNT|SQL_SERVER_$"
    r"|_(B64|DSN|PAT|PEM|PW|SAS?)_|(DATA_?BASE|DB|DEPLOY|MONGO|MQ|POSTGRES|REDIS|SQL).*UR[IL]|NTFY_TOPIC"
    r"|_(CARD|DOTENV|GH|GITHUB|SESSION)_(APP|ID|NUMBER|PACKAGES?|PROJECT|REPO|SERVER)_"
)
# Nouns of confidential values. Before the noun of a setting, they only describe it, as in `AUTH_DOMAIN`.
_CONFIDENTIAL = compile_lazily(
    r"ACCESS|ACCOUNT|ADMIN|O?AUTH\w*|BEARER|CERT\w*|CODE|COOKIE|(EC)?DSA|ED25519|(DOT)?ENV|FILE|GPG|HASH|HEADER|HMAC|IDENTITY"
    r"|JW[KT]|LICENSE|LINK|LOGIN|MNEMONIC|T?OTP|P12|PFX|PIN|PK|PRIVATE|RSA|SALT|SEED|SIGN\w*|SSH|\w*UR[IL]"
)
# Nouns of settings that other words can follow, as in `TABLE_NAME_ORDERS`.
_ATTRIBUTE = compile_lazily(
    r"ARN|BUCKET|COLLECTION|COUNT|DOMAIN|ENABLED|HOST|HOSTNAME|ID|INTERVAL|LEVEL|LIMIT|MAX|MODE|NAME|NAMESPACE|PORT"
    r"|PROPERTY|REGION|SIZE|TAG|TARGET|TIMEOUT|TOPIC|TTL|USERNAME|VERSION"
)
# Nouns that indicate a setting only at the end: `CLUSTER_ADMIN` can be a key.
_THING = compile_lazily(
    r"ADDRESS|APP|AUDIENCE|BRANCH|CLUSTER|CONTAINER|DATASET|DIR|DIRECTORY|DISTRIBUTION|EMAIL|FOLDER|GROUP"
    r"|IMAGE|INSTANCE|IP|ISSUER|LOCATION|MESSAGE|MODEL|NUMBER|PACKAGE|PATH|PREFIX|PROJECT|REPO|REPOSITORY"
    r"|SCHEMA|SERVER|SLUG|SPACE|STACK|SUBNET|TABLE|TEAM|TENANT|USER|VNET|VPC|(HOSTED)?ZONE"
    r"|ADDR|ALLOWEDIP|CIDR|IDENTIFIER|ORIGIN|REALM|REDIRECT|RG|UNAME|\w+NAME"
)
# Endings of settings, even after a word such as `TOKEN`.
_PROPERTY_OF_KEY = compile_lazily(
    r"(?<!_NO)(?<!_NEVER)(?<!_LONG)_(ALGORITHM|FILE_?NAME|LENGTH"
    r"|(DURATION|EXPIRATION|EXPIRES?|EXPIRY|LIFETIME|TTL)(_IN)?(_DAYS|_HOURS|_MINUTES|_MS|_SECONDS|_TIME)?"
    r"|KEY_(ALIAS|LOCATION)|APP_UUID|SITE_VERIFICATION|REST_URL|TF_?STATE_KEY|(AUTHSERVER|LOGOUT|REDIRECT\w{0,7})_?UR[IL])_$"
)
_STAGE = compile_lazily(r"DEV|LIVE|PRD|PROD|PRODUCTION|QA|STAGE|STAGING|STG|TEST|UAT|\d*")
_LOGIN_VALUE = compile_lazily(
    r"(?:--(?:(?:access-|api-|auth-)?token|api-key|password)|Bearer|(?:sshpass|\blogin\b[^\n;|&]{0,200}) -p)"
    r"[ =][\"']?(\$\{\{[^{}]*\}\}|\$\{?\w+)"
)
_WORD = compile_lazily(r"\w+")
_BOUNDARY = compile_lazily(r"(?<=[a-z])(?=[A-Z])|[^A-Za-z0-9]+")
_BROWSER_PREFIXES = (
    "EXPO_PUBLIC_",
    "GATSBY_",
    "NEXT_PUBLIC_",
    "NUXT_PUBLIC_",
    "PUBLIC_",
    "REACT_APP_",
    "VITE_",
    "VUE_APP_",
)
_PRIVATE = compile_lazily(r"(?i)ADMIN|CREDENTIAL|DATABASE|DEPLOY|KUBE|PASS|PRIVATE|SECRET|SERVICE|SSH|TOKEN")
_PUBLIC_VALUE = compile_lazily(r"(?:EXPO|NEXT|NUXT)_PUBLIC_(?!.*(?:PRIVATE_?KEY|SECRET))|PUBLIC_?(?:SSH_)?KEY")
_KEY_OF_RESOURCE = compile_lazily(
    r"ACCESS_KEY(?!_ID)|CREDENTIAL|PASSW|PRIVATE|SECRET|(?<![A-Z])PAT(?![A-Z])"
    r"|(?:DEPLOY|ECR|GH|HUB|NPM|REGISTRY|REPO)\w{0,20}_(?:KEY|TOKEN)"
)


@cache_by_text
def normalize(name: str) -> str:
    """Return a name such as `apiToken` or `api-token` as `API_TOKEN`."""
    return _BOUNDARY.sub("_", name).upper()


@cache_by_text
def has_setting_noun(name: str) -> bool:
    """Return whether the last known noun of a name is that of a setting, and no word indicates a key."""
    words = [word for word in normalize(name).split("_") if not _STAGE.fullmatch(word)]
    text = f"_{'_'.join(words)}_"
    if _PROPERTY_OF_KEY.search(text):
        return True
    if _KEY.search(text):
        return False
    for distance, word in enumerate(reversed(words)):
        forms = (word, word.removesuffix("S"))
        if any(map(_CONFIDENTIAL.fullmatch, forms)):
            return False
        if any(map(_ATTRIBUTE.fullmatch, forms)) or (distance == 0 and any(map(_THING.fullmatch, forms))):
            return True
    return False


@cache_by_text
def list_login_names(script: str) -> set[str]:
    """Return the names of the secrets and variables that a script passes as a token or password."""
    return set(_WORD.findall(" ".join(_LOGIN_VALUE.findall(script))))


def names_public_value(name: str) -> bool:
    """Return whether `PUBLIC` in a name describes the value. In `PUBLIC_REPO_PAT`, it describes what the key opens."""
    name = normalize(name)
    return "PUBLIC" in name and bool(_PUBLIC_VALUE.search(name) or not _KEY_OF_RESOURCE.search(name))


def is_browser_variable(name: str) -> bool:
    """Return whether a framework copies a variable into the files that every visitor downloads."""
    return name.startswith(_BROWSER_PREFIXES) and may_be_browser_value(name)


def may_be_browser_value(name: str) -> bool:
    """Return whether nothing in a name contradicts a public value."""
    return _PRIVATE.search(name) is None and ("PUBLIC" not in name or names_public_value(name))
