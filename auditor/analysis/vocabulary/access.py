"""Determine from the name of a secret what it cannot be used for. A name never shows that a secret is for production."""

from __future__ import annotations

from collections.abc import Collection

from auditor.analysis.steps.credentials.public_names import is_public_name
from auditor.readers.text.regex import compile_lazily
from auditor.readers.text.text_cache import cache_by_text

_REPORTING = compile_lazily(
    r"(?i)CODECOV|COVERALLS|COVERAGE|CODACY|CODE_?CLIMATE|CC_TEST|QLTY|DEEPSOURCE|CODSPEED|BENCHER|CHROMATIC|PERCY"
    r"|CYPRESS|BROWSERSTACK|SAUCE|LHCI|SONAR|SNYK|MONDOO|SEMGREP|FOSSA|GITGUARDIAN|GITLEAKS|NVD_|SCORECARD|LICENSE"
    r"|SLACK|TEAMS|DISCORD|TELEGRAM|MATTERMOST|ZULIP|SENTRY|BUGSNAG|ROLLBAR|HONEYBADGER|APPSIGNAL|DATADOG|^DD_|NEW_?RELIC"
    r"|ASANA|JIRA|^LINEAR_A|SERVICE_?NOW|TRELLO|LOG_ANALYTICS|TURBO_|NX_CLOUD|CACHIX|DEVELOCITY|GRADLE_E|GRADLE_CACHE"
    r"|BUILDBUDDY|DAGGER_CLOUD|CROWDIN|TRANSIFEX|LOKALISE|WEBLATE"
    r"|(?:^|_)PHRASE(?:APP)?_|POEDITOR|TOLGEE|LOCIZE|LOCALAZY"
    r"|GOTIFY|NTFY|PUSHOVER|SHOUTRRR|CHATWORK|WECOM|STATUSPAGE|INDEXNOW|CHECKLY|PACT_BROKER|POSTHOG_CLI|^README_"
    r"|AXIOM|HONEYCOMB|LOGTAIL|AIRBRAKE|PAGERDUTY|OPSGENIE|DINGTALK|FEISHU|INFRACOST|FONT_?AWESOME"
    r"|(?<![A-Z])GIST|GITBOOK|GOOGLE_SERVICES_|COMPOSER_AUTH|^BUNDLE_|^DEPOT_|^ARGOS_"
    r"|^(?!.*(?:DEPLOY|PORTAINER|COOLIFY|RENDER|DOKPLOY|EASYPANEL)).*WEBHOOK"
)
_PUBLISHING = compile_lazily(
    r"(?i)GHCR|DOCKER|REGISTRY|QUAY|HARBOR|COSIGN|NPM|NODE_AUTH|PYPI|TWINE|CARGO|CRATES|RUBYGEMS|GEM_HOST|NUGET|MAVEN|OSSRH"
    r"|CLOJARS|COCOAPODS|CONAN|PSGALLERY|^SVN_"
    r"|SONATYPE|ARTIFACTORY|NEXUS|HEX_|VSCE|OVSX|HOMEBREW|CHOCO|WINGET|SNAPCRAFT|GPG|PGP(?!ASS|ORT)|SIGNING|KEYSTORE|NOTARI|APPLE_"
    r"|^(?:ASC|CSC|FASTLANE|MATCH|TAURI)_|APP_?STORE"
)
_GPG = compile_lazily(r"(?i)GPG|PGP(?!ASS|ORT)")
_MODELS_AND_MAIL = compile_lazily(
    r"(?i)(?:ANTHROPIC|CLAUDE(?:_CODE)?|DEEPSEEK|GEMINI|GROQ|MISTRAL|OPEN_?AI|OPENROUTER|MAILGUN|POSTMARK|RESEND|SENDGRID)"
    r"_(?:API_KEY|BASE_URL|DEPLOYMENT(?:_ID|_NAME)?|ENDPOINT|KEY|OAUTH_TOKEN)$"
)
_SOCIAL_NETWORK = compile_lazily(
    r"(?i)(?:BLUESKY|BSKY|FACEBOOK|INSTAGRAM|LINKEDIN|MASTODON|REDDIT|TWITTER)_(?!.*(?:ADMIN|DB|HOOK|POSTGRES|PROD))"
    r"(?:\w+_)?(?:(?:API|CONSUMER)_KEY|APP_PASSWORD|HANDLE|INSTANCE|SECRET|SERVER|TOKEN)$"
)
_READ_ONLY = compile_lazily(r"(?i)^(?!.*WRITE)(?:.*_)?(?:READ_?ONLY|READ_(?:KEY|TOKEN)|(?:KEY|TOKEN)_READ)(?:_|$)")
_GIT_HOST = compile_lazily(
    r"(?i)(?:^|_)(?:GH|GITHUB|GIT(?!_CRYPT)|PAT|BOT|RENOVATE)(?:_|$)|PERSONAL_ACCESS|(?:^|_)APP_PRIVATE_KEY$"
)
_CHAT = compile_lazily(r"(?i)SLACK|TEAMS|DISCORD|TELEGRAM|MATTERMOST|ZULIP|DINGTALK|FEISHU|CHAT|NOTIF|ALERT")
_BUILDS = compile_lazily(r"(?i)CACH|TURBO_|NX_CLOUD|DEVELOCITY|GRADLE|BUILDBUDDY|DAGGER|DEPOT_|BUNDLE_|COMPOSER|GIST")
_LOGIN = compile_lazily(r"(?i)ADMIN|DATABASE|PASSW")
_HOSTING = (
    r"(?:^|_)(?:FLY|HEROKU|VERCEL|NETLIFY|RAILWAY|CLOUDFLARE|DIGITALOCEAN|CAPROVER|DOKKU"
    r"|BALENA|CLEVER|FASTLY|GIGALIXIR|KOYEB|SCALINGO|SHOPIFY_CLI|UPSUN|SURGE|S?FTP|RCLONE)_(?!.*HOOK)"
)
_HOSTING_KEY = compile_lazily(f"(?i){_HOSTING}")
_SERVER = compile_lazily(
    rf"(?i)SSH|KUBE|SERVER_|AWS_SECRET|{_HOSTING}|(?:SLACK|TEAMS|DISCORD|TELEGRAM)\w*_DEPLOY_(?:TOKEN|KEY|PASSWORD)"
)
"""Words that count more than those above, as in `DOCKER_HOST_SSH_KEY`."""
_INFRASTRUCTURE = compile_lazily(
    r"(?i)KUBE|OPENSHIFT|SSH|DEPLOY|CLUSTER|ARGO|HELM|AWS|GCP|GCLOUD|GOOGLE(?!\w*(?:API_KEY|CLIENT))"
    r"|AZURE|ARM_|TERRAFORM|TF_|PULUMI|VAULT|SERVICE_ACCOUNT"
    rf"|{_HOSTING}"
)


@cache_by_text
def is_harmless(secret: str) -> bool:
    """Return whether a secret is a public value, or only for coverage, scanners, chat, error tracking or caches."""
    return is_public_name(secret) or (_REPORTING.search(secret) is not None and _SERVER.search(secret) is None)


def may_be_deploy_hook(secret: str) -> bool:
    """Return whether a secret is a webhook whose name shows no chat service."""
    return "HOOK" in secret.upper() and _CHAT.search(secret) is None


def only_reports(secret: str, action: str) -> bool:
    """Return whether the secret of an action is harmless, and can neither start a deployment nor change a build."""
    rest = _REPORTING.sub("", secret).replace("SERVICE_ACCOUNT", "")
    has_other_use = _INFRASTRUCTURE.search(rest) or _PUBLISHING.search(rest)
    if _LOGIN.search(secret) or (has_other_use and not (is_public_name(secret) or "HOOK" in secret.upper())):
        return False
    is_hook = may_be_deploy_hook(secret) and _CHAT.search(action) is None
    return is_harmless(secret) and not (is_hook or _BUILDS.search(secret) or is_for_git_host(secret.replace("BOT", "")))


def is_for_git_host(secret: str) -> bool:
    """Return whether a secret is for GitHub. It can change another repository, but no server."""
    return _GIT_HOST.search(secret) is not None and _INFRASTRUCTURE.search(secret) is None


@cache_by_text
def may_deploy_with(secret: str) -> bool:
    """Return whether a secret may give access to a server, cluster or hosting platform."""
    is_for_other_use = bool(_PUBLISHING.search(secret) or _MODELS_AND_MAIL.search(secret)) or is_for_git_host(secret)
    is_for_other_use |= bool(_SOCIAL_NETWORK.match(secret)) and not _INFRASTRUCTURE.search(secret)
    is_limited = is_harmless(secret) or _READ_ONLY.match(secret) is not None
    return not is_limited and (not is_for_other_use or _SERVER.search(secret) is not None)


def list_decryption_keys(secrets: Collection[str]) -> list[str]:
    """Return the GPG keys that may decrypt other credentials. Beside a token for a registry or for GitHub, they sign
    packages or commits."""
    others = (_GPG.sub("", name) for name in secrets if name != "GITHUB_TOKEN")
    if any(_PUBLISHING.search(name) or is_for_git_host(name) for name in others):
        return []
    return sorted(name for name in secrets if _GPG.search(name) and not is_harmless(name))


def is_for_hosting(secret: str) -> bool:
    """Return whether a secret is named after a hosting platform. Unlike the key of a cloud, it has few other uses."""
    return _HOSTING_KEY.search(secret) is not None


@cache_by_text
def is_for_infrastructure(secret: str) -> bool:
    """Return whether a secret is named after a server, cluster or cloud."""
    return _INFRASTRUCTURE.search(secret) is not None and may_deploy_with(secret)
