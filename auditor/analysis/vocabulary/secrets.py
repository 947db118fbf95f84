"""Determine from the name of a secret, and of the variable or input that receives it, what the secret gives access to.

A name never shows that a secret is for production. `secrets.yaml` has the words.
"""

import re
from collections.abc import Collection
from pathlib import Path

import msgspec
from msgspec import Struct

from auditor.analysis.tools.loading import find_key, find_program
from auditor.analysis.vocabulary.stages import STAGE_WORDS, mentions_production, names_reader
from auditor.analysis.vocabulary.words import Condition, WordGroups, normalize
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
    groups: dict[str, list[str | Condition]]
    nouns: dict[str, frozenset[str]]
    settings: list[str]
    secret_urls: list[str]
    keys: list[str]
    platforms: dict[str, _Platform]


def _any_of(patterns: list[str]) -> str:
    return f"(?:{'|'.join(patterns) or '(?!)'})"


def _any_word(patterns: list[str]) -> str:
    return rf"(?:^|_){_any_of(patterns)}\d*(?:_|$)"


_TABLE = msgspec.convert(load_table(Path(__file__).with_suffix(".yaml")), _Table)
_GROUPS = WordGroups(_TABLE.groups)
_has = _GROUPS.occur_in
_PUBLISHING = ("image_registry", "package_registry", "app_store", "gpg", "signing")
_KEY = re.compile(_any_word(_TABLE.keys))
_SECRET_URL = re.compile(_any_word(_TABLE.secret_urls))
_SETTING = re.compile(rf"(?:^|_){_any_of(_TABLE.settings)}$")
_TOOLS: dict[str, re.Pattern[str]] = {}
_VARIABLES: dict[str, re.Pattern[str]] = {}
_WORDS: dict[str, re.Pattern[str]] = {}
_LOGINS: dict[str, re.Pattern[str]] = {}
for _name, _platform in _TABLE.platforms.items():
    _TOOLS[_name] = re.compile(_any_of(_platform.tools))
    _VARIABLES[_name] = re.compile(_any_of(_platform.variables))
    _WORDS[_name] = re.compile(_any_word(_platform.words))
    _LOGINS[_name] = re.compile(_any_of(_platform.logins))

_DATABASE_LOGIN = re.compile(
    r"(?:^|_)(?:DB|DATABASE|MARIADB|MONGO(?:DB)?|MSSQL|MYSQL|PG|POSTGRES(?:QL)?|SQL|TURSO)_?(?:[A-Z]+_){0,3}"
    r"(?:CONNECTION|DSN|STRING|PASS(?:WORD)?|PWD|TOKEN|UR[IL])(?:_|$)"
)
_PLAIN = re.compile(
    r"(?:^|_)(?:USER|USERNAME|USER_NAME|LOGIN|EMAILS?|HOST|HOSTNAME|PORT|REGION|ZONE|REGISTRY|REGISTRY_UR[IL]|NAMESPACE"
    r"|ENDPOINT|BUCKET|ORG|ORGANI[SZ]ATION|OWNER|CHANNEL|DOMAIN|DATABASE|POOL|SERVICENAME)$|_NAME$"
    r"|(?:^|_)E?MAIL_(?:B?CC|COPY|FROM|RECIPIENTS?|(?:REPLY_)?TO|SENDER)$"
    r"|(?:^|_)(?:DB|FTP|MYSQL|PG|REDIS|SFTP|SMTP|SQL|SSH)(?:DATABASE|HOST|NAME|PORT|USER)$"
    r"|(?:^|_)(?:(?:AWS|STORAGE)_ACCOUNT|(?:MIX|NODE|RACK|RAILS)_ENV|SSH_(?:ARGS|FLAGS|OPTIONS|OPTS))$"
    r"|^(?!.*(?:ACCOUNT|AUTH|CON[FN]|CRED|ENV|HOOK|KEY|PASS|PAT_|PROFILE|PWD|SAS|SECRET|TOKEN|UR[IL]))(?:.*_)?"
    r"(?:CONTAINER|LOCALE|MESSAGE|SCHEMA|SKU|TIMEZONE|TITLE)$",
    re.IGNORECASE,
)
_IDENTIFIER = re.compile(
    r"(?:CLIENT|TENANT|PROJECT|ACCOUNT|KEY|SUBSCRIPTION|APP|CHAT|TEAM|ORG|SITE|ZONE|ROOM)_?ID$"
    r"|^(?:REACT_APP|VITE)_|(?:^|_)PROJECT(?:_REF)?$|ROLE_ARN$"
    r"|^(?!.*SECRET).*ACCESS_KEY_ID_|(?:CAPTCHA|TURNSTILE)_(?:V\d_)?SITE_?KEY(?:_V\d)?$",
    re.IGNORECASE,
)
CREDENTIAL_WORD = re.compile(
    r"KEY|PASS|PWD|SECRET|TOKEN|CRED|CERT|CONFIG|CONN|JSON|HOOK|SIGN|PRIVATE|BASE64|AUTH(?!_?UR)"
    r"|(?<![A-Z])(?:B64|CODE|DSN|ENV|JWT|PAT|PEM|PW|SAS?|SSH)(?![A-Z])|(?:DB|DATABASE|MONGO|MQ|POSTGRES|REDIS|SQL).*UR[IL]"
)
_SWITCH = re.compile(
    r"^(?!.*(?:BYPASS|CAPTCHA|HEADER|OTP|PIN|SALT|SEED|UR[IL]))"
    r"(?:(?:.*_)?(?:USE|ENABLE|DISABLE|SKIP)_[A-Z0-9_]+|(?:.*_)?(?:DEBUG|DISABLED|DRY_RUN|ENABLED))$"
)
# Words that indicate a key anywhere in a name. A later noun only says what the key is for.
_KEY_WORD = re.compile(
    r"KEY(?!CLOAK)|PASS|PWD|PWORD|SECRET|TOKEN|CRED|CONF|CONN|JSON|HOOK|PROFILE|BASE64|SERVICE_ACCOUNT|SQL_SERVER_$"
    r"|_(B64|DSN|PAT|PEM|PW|SAS?)_|(DATA_?BASE|DB|DEPLOY|MONGO|MQ|POSTGRES|REDIS|SQL).*UR[IL]|NTFY_TOPIC"
    r"|_(CARD|DOTENV|GH|GITHUB|SESSION)_(APP|ID|NUMBER|PACKAGES?|PROJECT|REPO|SERVER)_"
)
# Endings of settings, even after a word such as `TOKEN`.
_PROPERTY_OF_KEY = re.compile(
    r"(?<!_NO)(?<!_NEVER)(?<!_LONG)_(ALGORITHM|FILE_?NAME|LENGTH"
    r"|(DURATION|EXPIRATION|EXPIRES?|EXPIRY|LIFETIME|TTL)(_IN)?(_DAYS|_HOURS|_MINUTES|_MS|_SECONDS|_TIME)?"
    r"|KEY_(ALIAS|LOCATION)|APP_UUID|SITE_VERIFICATION|REST_URL|TF_?STATE_KEY|(AUTHSERVER|LOGOUT|REDIRECT\w{0,7})_?UR[IL])_$"
)
_KEY_OF_RESOURCE = re.compile(
    r"ACCESS_KEY(?!_ID)|CREDENTIAL|PASSW|PRIVATE|SECRET|(?<![A-Z])PAT(?![A-Z])"
    r"|(?:DEPLOY|ECR|GH|HUB|NPM|REGISTRY|REPO)\w{0,20}_(?:KEY|TOKEN)"
)
# Names of resources, which commands take as arguments. Their keys are passed in files.
# A DSN of Sentry, the project key of PostHog and publishable keys are made for browsers.
_RESOURCE = re.compile(
    r"(?:^|_)(?:AUDIENCE|ISSUER|RESOURCE|RESOURCE_GROUP|ACCOUNT"
    r"|ARN|PATH|DIR|SENTRY_(?:LARAVEL_)?DSN|(?:SITE|BASE|APP)_URL|CF_API|KEY_?(?:STORE_?)?ALIAS"
    r"|CA_(?:BUNDLE|CERT(?:IFICATE)?|CRT)|(?<!SECRET_)(?<!SESSION_)(?<!HOOK_)(?<=_)ID)$"
    r"|(?:^POSTHOG|POSTHOG_PROJECT(?:_API)?|PUBLISHABLE)_KEY$"
    r"|(?:^|_)SENTRY_DSN_(?!.*(?:AUTH|DATABASE|DB|KEY|PASS|POSTGRES|PRIVATE|REDIS|SECRET|SQL|TOKEN))"
    r"|^(?!.*(?:KEY|PASS|PAT_|SECRET|TOKEN))(?:.*_)?(?:(?<=_)ENVIRONMENT|API_URL)$",
    re.IGNORECASE,
)
# Words for a setting, anywhere in a name, unless another word indicates a key or a URL with a password.
_ADDRESS = re.compile(
    r"(?<![A-Z])(?:BACKENDS|VERIFY|(?:ACCOUNT|GROUP)_SID|(?:API_GATEWAY|BUCKET|CLUSTER|DOMAIN|HOST)_UR[IL]"
    r"|(?:API|APP|AUTH|BACKEND|BASE|CALLBACK|CDN|ENDPOINT|FRONTEND|HEALTH|REDIRECT|SERVER|SITE|SUPABASE|TEST|WEB"
    r"|ARGOCD|GRAFANA|ISSUER|JIRA|SENTRY|SONAR|VAULT|WEBSITE)_?UR[IL])(?![A-Z])"
)


# Which system a secret belongs to


@cache_by_text
def platform_of_tool(tool: str) -> str:
    """Return the only platform that a tool changes, "" for tools such as Terraform."""
    if (described := find_program(tool)) is not None and described.description.key_platform:
        return described.description.key_platform
    return next((name for name, pattern in _TOOLS.items() if pattern.fullmatch(tool)), "")


@cache_by_text
def platform_of_variable(variable: str) -> str:
    """Return the platform whose tools read their key from a variable or input, "" if there is none."""
    variable = normalize(variable).removeprefix("TF_VAR_")
    if (tool := find_key(variable)) is not None:
        return tool.description.key_platform or OTHER
    return next((name for name, pattern in _VARIABLES.items() if pattern.fullmatch(variable)), "")


@cache_by_text
def platform_of_name(text: str) -> str:
    """Return the platform that the name of a secret or variable mentions, "" if there is none."""
    return next((name for name, pattern in _WORDS.items() if pattern.search(normalize(text))), "")


@cache_by_text  # each secret of a step has the same text
def platform_of_login(text: str) -> str:
    """Return the platform for which a command or action stores a key, "" if it shows none."""
    return next((name for name, pattern in _LOGINS.items() if pattern.search(text.lower())), "")


@cache_by_text
def mentions_infrastructure(secret: str) -> bool:
    """Return whether a secret is named after a server, cluster, cloud or hosting platform. It can still be a setting."""
    return _has(secret, "cloud", "cluster", "provisioning", "hosting", "other_infrastructure")


def is_for_infrastructure(secret: str) -> bool:
    """Return whether a secret is named after a server, cluster, cloud or hosting platform, and may give access to it."""
    return mentions_infrastructure(secret) and may_deploy_with(secret)


def is_for_cloud(secret: str) -> bool:
    """Return whether the client of a cloud, or a tool such as Terraform, may log in with a secret."""
    return _has(secret, "cloud", "any_cloud", "provisioning")


def is_for_cluster(secret: str) -> bool:
    """Return whether a secret is named after a cluster, or after a cloud that can issue its credentials."""
    return _has(secret, "cluster", "cloud")


def is_for_kubernetes(secret: str) -> bool:
    """Return whether a secret is named like a kubeconfig or a part of one."""
    return "KUBE" in secret.upper()


def is_for_hosting(secret: str) -> bool:
    """Return whether a secret is named after a hosting platform. Unlike the key of a cloud, it has few other uses."""
    return _has(secret, "hosting")


def is_ssh_key(secret: str) -> bool:
    """Return whether an SSH client may log in with a secret."""
    return _has(secret, "ssh_key") or "KEY" in secret.upper().partition("DEPLOY")[2]


def is_for_database(secret: str) -> bool:
    """Return whether a secret is named after a database or a tool for migrations."""
    return _has(secret, "database")


@cache_by_text
def is_for_image_registry(secret: str) -> bool:
    """Return whether a secret is named after a registry or signer of images."""
    return _has(secret, "image_registry")


def is_for_registry(secret: str) -> bool:
    """Return whether a secret is named after a registry of images or packages."""
    return _has(secret, "image_registry", "package_registry")


def is_signing_key(secret: str) -> bool:
    """Return whether a secret is named like a key that signs images, packages or commits."""
    return _has(secret, "signing", "gpg")


def is_for_git_host(secret: str) -> bool:
    """Return whether a secret is for GitHub. It can change another repository, but no server."""
    return _has(secret, "git_host") and not mentions_infrastructure(secret)


def names_chat_service(text: str) -> bool:
    """Return whether a name or an address mentions notifications, or a service such as Slack."""
    return _has(text, "chat_service")


def names_messages(text: str) -> bool:
    """Return whether a name mentions a chat service, or has a word such as `CHAT` that applications use too."""
    return _has(text, "chat_service", "messages")


def names_decryption_key(name: str) -> bool:
    """Return whether a name indicates the key of a file with other secrets."""
    return _has(normalize(name), "decryption_key")


def names_database_login(name: str) -> bool:
    """Return whether a name indicates the password of a database, or a URL that contains it."""
    return _DATABASE_LOGIN.search(normalize(name)) is not None


@cache_by_text
def names_secret_manager(text: str) -> bool:
    """Return whether the name of a secret, variable or action mentions a secret manager."""
    return _has(normalize(text), "secret_manager")


# Whether a secret can change production


@cache_by_text
def is_harmless(secret: str) -> bool:
    """Return whether a secret is a public value, or only for coverage, scanners, chat, error tracking or caches."""
    return is_public_name(secret) or (_has(secret, "reporting", "harmless_webhook") and not _is_for_server(secret))


def _is_for_server(secret: str) -> bool:
    return _has(secret, "server", "hosting") or (names_chat_service(secret) and _has(secret, "deployment_key"))


@cache_by_text
def may_deploy_with(secret: str) -> bool:
    """Return whether a secret may give access to a server, cluster or hosting platform."""
    is_for_other_use = _has(secret, *_PUBLISHING, "models_and_mail") or is_for_git_host(secret)
    if _has(secret, "social_network") and _has(secret, "social_login"):
        is_for_other_use |= not (mentions_infrastructure(secret) or mentions_production(secret))
    return not (is_harmless(secret) or _has(secret, "read_only")) and (not is_for_other_use or _is_for_server(secret))


def may_only_read(secret: str) -> bool:
    """Return whether a secret is named like a role that only reads. This justifies only a question, because a word such
    as `RO` can also stand for a country."""
    return names_reader(secret) and "WRITE" not in secret.upper()


def may_be_deploy_hook(secret: str) -> bool:
    """Return whether a secret is a webhook whose name shows no chat service."""
    return "HOOK" in secret.upper() and not names_messages(secret)


def is_chat_webhook(secret: str) -> bool:
    """Return whether a secret is the address for messages to a chat."""
    service, hook, rest = secret.upper().rpartition("HOOK")
    is_chat = names_chat_service(service.replace("NOTIF", "")) or "CHAT" in service
    return bool(hook) and is_chat and not any(word in rest for word in ("KEY", "SECRET", "TOKEN"))


def only_reports(secret: str, action: str) -> bool:
    """Return whether the secret of an action is harmless, and can neither start a deployment nor change a build."""
    rest = _GROUPS.remove_from(secret, "reporting").replace("SERVICE_ACCOUNT", "")
    has_other_use = mentions_infrastructure(rest) or _has(rest, *_PUBLISHING)
    if _has(secret, "login", "builds") or (has_other_use and not (is_public_name(secret) or "HOOK" in secret.upper())):
        return False
    is_hook = may_be_deploy_hook(secret) and not names_messages(action)
    return is_harmless(secret) and not (is_hook or is_for_git_host(secret.replace("BOT", "")))


def list_decryption_keys(secrets: Collection[str]) -> list[str]:
    """Return the GPG keys that may decrypt other credentials. Beside a token for a registry or for GitHub, they sign
    packages or commits."""
    others = [name for name in secrets if name != "GITHUB_TOKEN"]
    if any(is_for_registry(name) or _has(name, "app_store", "signing") or is_for_git_host(name) for name in others):
        return []
    return sorted(name for name in secrets if _has(name, "gpg") and not is_harmless(name))


@cache_by_text
def receives_deployment_key(variable: str) -> bool:
    """Return whether a variable or input is for the key of a platform, such as `FLY_API_TOKEN` or `vercel-token`."""
    is_named = names_key(variable) and platform_of_name(variable) not in {"", OTHER}
    return bool(platform_of_variable(variable)) or (is_named and may_deploy_with(normalize(variable)))


@cache_by_arguments
def gives_no_access(name: str, variable: str = "") -> bool:
    """Return whether a secret is only a setting, or belongs to a service that cannot change production. `variable`: the
    variable or input that receives it, which says more than the name of the secret."""
    if receives_deployment_key(variable):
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


# Whether a secret is a key or a setting


@cache_by_text
def names_key(name: str) -> bool:
    """Return whether a name indicates a token, password or key."""
    return _KEY.search(normalize(name)) is not None and not _names_setting(name)


def is_confidential(name: str) -> bool:
    """Return whether a secret must not be in arguments: its name suggests neither a public value nor a resource."""
    if not CREDENTIAL_WORD.search(name.upper().replace("SSH", "")):
        name = name if _remove_stage(name).endswith(("ACCOUNT", "DATABASE", "LOGIN")) else _remove_stage(name)
    words = normalize(name)
    stage, _, noun = words.partition("_")
    is_address = _ADDRESS.search(words) or (stage.lower() in STAGE_WORDS and noun.partition("_")[0] in {"URI", "URL"})
    is_setting = has_setting_noun(name) or names_switch(name) or (is_address and not CREDENTIAL_WORD.search(words))
    return not (is_public_name(name) or _RESOURCE.search(name) or is_setting)


def _remove_stage(name: str) -> str:
    """Return a name without a stage at its end: `HOST` for `HOST_STAGING`."""
    rest, _, last = name.rpartition("_")
    return rest if rest and last.lower() in STAGE_WORDS else name


def _names_setting(name: str) -> bool:
    """Return whether a name indicates a value that gives no access, such as a host or an ID."""
    name = _remove_stage(re.sub(r"_\d+$", "", normalize(name)))
    if _is_secret_url(name):
        return False
    return _SETTING.search(name) is not None or has_setting_noun(name) or is_public_name(name) or names_switch(name)


def _is_secret_url(name: str) -> bool:
    return normalize(name).endswith(("URL", "URI")) and _SECRET_URL.search(normalize(name)) is not None


@cache_by_text
def has_setting_noun(name: str) -> bool:
    """Return whether the last known noun of a name is that of a setting, and no word indicates a key."""
    words = [
        word for word in normalize(name).split("_") if word.strip("0123456789") and word.lower() not in STAGE_WORDS
    ]
    text = f"_{'_'.join(words)}_"
    if _PROPERTY_OF_KEY.search(text):
        return True
    if _KEY_WORD.search(text):
        return False
    for distance, word in enumerate(reversed(words)):
        singular = word.removesuffix("S")
        kinds = {kind for kind, nouns in _TABLE.nouns.items() if word in nouns or singular in nouns}
        is_credential = word.startswith(("AUTH", "CERT", "OAUTH", "SIGN")) or singular.endswith(("URI", "URL"))
        if "confidential" in kinds or is_credential:
            return False
        if "attributes" in kinds or (distance == 0 and ("resources" in kinds or singular.endswith("NAME"))):
            return True
    return False


@cache_by_text
def is_public_name(name: str) -> bool:
    """Return whether the name of a secret suggests a public value, such as a user name, an address or an ID."""
    identifier = _remove_stage(name) if _remove_stage(name).upper().endswith(("ID", "KEY", "_ARN", "_REF")) else name
    return bool(_PLAIN.search(name) or _IDENTIFIER.search(identifier) or names_public_value(name))


def names_switch(name: str) -> bool:
    """Return whether a secret is named like a Boolean, such as `USE_HTTPS`."""
    words = normalize(name)
    return _SWITCH.match(words) is not None and CREDENTIAL_WORD.search(words) is None


def names_public_value(name: str) -> bool:
    """Return whether `PUBLIC` in a name describes the value. In `PUBLIC_REPO_PAT`, it describes what the key opens."""
    name = normalize(name)
    return "PUBLIC" in name and (_has(name, "public_value") or not _KEY_OF_RESOURCE.search(name))


def is_browser_variable(name: str) -> bool:
    """Return whether a framework copies a variable into the files that every visitor downloads."""
    return name.isupper() and _has(name, "browser") and may_be_browser_value(name)


def may_be_browser_value(name: str) -> bool:
    """Return whether nothing in a name contradicts a public value."""
    return not _has(name, "private") and ("PUBLIC" not in name or names_public_value(name))
