"""Record the work that a platform starts when a job pushes to its Git remote or calls a URL with a secret."""

import re
from itertools import pairwise
from typing import Any

from auditor.analysis.steps.commands.checks import smoke_targets, smoke_tests
from auditor.analysis.steps.context import Clues, JobContext
from auditor.analysis.steps.effects import messages
from auditor.analysis.steps.effects.deployments import record_touch
from auditor.analysis.tools.hooks.ssh import dokku
from auditor.analysis.vocabulary.purposes import names_deployment, names_other_work, names_start_of_deployment
from auditor.analysis.vocabulary.secrets import is_confidential, may_deploy_with, names_chat_service
from auditor.model.place import At
from auditor.readers.shell.state import Command
from auditor.readers.text.references import mask_references

_PLATFORM = re.compile(
    r"(?i)heroku|dokku|gigalixir|scalingo|clever-?cloud|wpengine|azurewebsites|platform\.sh|pantheon|piku"
    r"|huggingface(?=\.co/spaces/)|aptible"
)
_VALUE_OPTIONS = frozenset({"--data", "--header", "--json", "--user", "-F", "-H", "-d", "-u"})
_HOOK = re.compile(
    r"(?i)(?:DEPLOY|BUILD|RENDER|COOLIFY|PORTAINER|FORGE|DOKPLOY|EASYPANEL|CAPROVER)\w*(?:HOOK|TRIGGER)|HOOK\w*DEPLOY"
    r"|(?:^|_)(?:FORGE|ENVOYER|PLOI|WATCHTOWER)_\w*(?:URL|TOKEN)"
)
_STORED_VARIABLE = re.compile(r"\bvars\.(\w+)")
_DEPLOY_URL = re.compile(r"(?i)(?:^|_)(?:DEPLOY|REDEPLOY|RENDER)_\w{0,60}UR[IL]$")
_HOOK_URL = re.compile(
    r"/v1/webhooks/native$|(?:/api/stacks|(?i:portainer)[^/]{0,80}/api)/webhooks/|//api\.(?:render\.com/deploy|netlify\.com/build_hooks)/"
    r"|//api\.vercel\.com/v1/integrations/deploy/|//api\.render\.com/v1/services/.{1,100}/deploys$"
)
_NO_HOOK = re.compile(r"(?i)health|/(?:ping|ready|status|version)\b|github|gitlab|/api/v[34]/|bitbucket")
_AUTOMATIC = re.compile(r"(?i)\bauto(?:matic(?:ally)?)?\b")
_ADDRESS = re.compile(r"(?:https?://)?[^/?]*")
_GIT_HOST = re.compile(r"(?i)github|gitlab|bitbucket")


def record_platform_push(command: Command, remote: str, context: JobContext) -> bool:
    """Record a push to a remote, given by its name or URL. Return whether the remote belongs to a platform."""
    url = context.actions.current.get(f"remote {remote}", remote)
    platform = _PLATFORM.search(url.partition("github.com")[0])
    if platform is not None:
        tool, credentials = platform[0].lower(), context.secrets_in(url)
        waits = dokku.find_waiting(context) if tool == "dokku" else ""  # Heroku only builds and releases
        is_retried = any(
            each.words[:2] == ["git", "push"] and each.fails and remote in each.words for each in command.on_failure
        )
        why = command.why if waits == "deployment" and not (command.fails or is_retried) else ""
        details: dict[str, Any] = {"platform": "other"} if tool == "heroku" else {"waits": waits, "why": why}
        details |= {"builds_image": dokku.builds_image(context)} if tool == "dokku" else {}
        record_touch(context, command.at, "deploy", tool, credentials=credentials, unread=True, **details)
    return platform is not None


def record_hook(command: Command, context: JobContext) -> bool:
    """Record a request to a secret URL that starts a deployment and does not wait for it. Return whether the request has
    such a URL."""
    secrets = context.secrets_in(" ".join(command.words))
    hooks = [name for name in secrets if _is_hook(name, command, context) and not names_chat_service(name)]
    hooks = hooks or (secrets or [""] if any(map(_HOOK_URL.search, command.words)) else [])
    variables = sorted(_STORED_VARIABLE.findall(" ".join(command.words)), key=lambda name: "TOKEN" not in name)
    hooks = hooks or [name for name in variables if _HOOK.search(name) and not names_chat_service(name)]
    if hooks:
        record_hook_request(context, command.at, command.name, hooks)
    return bool(hooks)


def record_hook_request(context: JobContext, at: At, tool: str, secrets: list[str], program: str = "") -> None:
    record_touch(context, at, "deploy", tool, credentials=secrets, unread=True, platform="other", program=program)


def find_url_secrets(url: str, context: JobContext) -> list[str]:
    """Return the secrets in a URL that a step calls to start a deployment, according to the name of the step.
    The name of the job counts if nothing else can have deployed."""
    title = context.actions.current.get(smoke_tests.STEP_NAME, "")
    is_other = _NO_HOOK.search(mask_references(url)) or names_chat_service(url) or "HEALTH" in url
    is_named = names_start_of_deployment(title) or (
        names_start_of_deployment(context.identity.rpartition("/")[2])
        and all(map(names_chat_service, context.secrets - set(context.secrets_in(url))))
        and not (context.actions.unknown_effects or context.actions.logins)
        and not any(job.touches for job in context.earlier_jobs.values())
    )
    if not is_named or names_other_work(title) or is_other:
        return []
    has_changed = any(
        touch.verb not in {"migrate", "observe"} and touch.tool != "curl" for touch in context.actions.touches
    )
    may_be_site = url.startswith("$") or "$" in "".join(url.split("/")[2:3])  # the secret can be its address
    is_later = has_changed or (may_be_site and bool(context.actions.unknown_effects))
    return [] if is_later or smoke_targets.is_third_party(["curl", url]) else context.secrets_in(url)


def record_secret_url(command: Command, context: JobContext) -> bool:
    """Record such a request as a change, which is the deployment if the job makes no other. Return whether it is one."""
    if command.nested or command.output_use or smoke_tests.is_download(command) or messages.is_message(command.words):
        return False
    secrets = [name for url in list_urls(command) for name in find_url_secrets(url, context)]
    if secrets:
        record_touch(context, command.at, "change", "curl", credentials=secrets)
    return bool(secrets)


def list_urls(request: Command) -> list[str]:
    """Return the arguments of a request that are or may be URLs."""
    return [
        word
        for previous, word in pairwise(request.words)
        if word.startswith(("http://", "https://")) or (word.startswith("$") and previous not in _VALUE_OPTIONS)
    ]


def _is_hook(secret: str, command: Command, context: JobContext) -> bool:
    """Return whether a secret is a deploy hook. `DEPLOY_URL` can also be the address of the deployed site, so it is one
    only if no path follows it, and nothing before the request has deployed or its step starts a deployment."""
    if _HOOK.search(secret):
        return True
    job, actions = context.identity.rpartition("/")[2], context.actions
    is_first = not (actions.unknown_effects or any(each.touches for each in context.jobs))
    has_path = any("/" in word and secret in context.secrets_in(word) for word in command.words)
    is_named = bool(_DEPLOY_URL.search(secret)) and names_deployment(job) and not names_other_work(job)
    return is_named and not has_path and (is_first or _starts_deployment(command, context))


def _starts_deployment(command: Command, context: JobContext) -> bool:
    """Return whether a request is the first effect of a step such as "Deploy web", after only migrations and hooks."""
    actions = context.actions
    touches = [touch for each in context.jobs for touch in each.touches]
    steps = {each.at.pointer for each in actions.unknown_effects} | {each.at.pointer for each in actions.touches}
    return (
        names_start_of_deployment(_AUTOMATIC.sub("", actions.current.get(smoke_tests.STEP_NAME, "")))
        and command.at.pointer not in steps
        and all(touch.verb in {"migrate", "observe"} or touch.tool == command.name for touch in touches)
        and not any(names_deployment(effect.command) for effect in actions.unknown_effects)
    )


def record_possible_change(request: Command, context: JobContext) -> bool:
    """Record a request with a secret as a possible change, unless it saves the response. Return False for a request
    that can be a smoke test. Even without data, a request can change a service, as `GET /reload?key=SECRET` does."""
    urls = list_urls(request)
    addresses = {name for url in urls for name in context.secrets_in(_find_address(url))}
    secrets = [name for name in context.secrets_in(" ".join(request.words)) if name not in addresses]
    secrets = [name for name in secrets if is_confidential(name) and may_deploy_with(name)]
    paths = (mask_references(url)[len(_find_address(url)) :] for url in urls)
    if not secrets or all(map(smoke_tests.is_health_path, paths)):
        return False
    host = smoke_targets.requested_host(request.words)
    is_local = smoke_targets.is_own_host(host) and not context.actions.has_tunnel
    if is_local or _GIT_HOST.search(host) or smoke_targets.is_third_party(request.words):
        return False
    if messages.is_message(request.words) or smoke_tests.suggests_test(request, urls, context):
        return False
    if any(path != "/dev/null" for path in request.writes):  # a download is neither a change nor a smoke test
        return True
    record_touch(context, request.at, "change", "curl")  # no credentials: a production secret would make it certain
    context.actions.clues.setdefault(request.at, Clues()).is_possible = True
    if request.is_output_tested:
        smoke_tests.record_probe(request, context, request.name, host=host, is_possible=True)
    return True


def _find_address(url: str) -> str:
    """Return the part of a URL before its path."""
    match = _ADDRESS.match(mask_references(url))
    return url[: match.end()] if match is not None else ""
