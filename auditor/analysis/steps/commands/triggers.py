"""Record deployments that a platform runs when a job pushes to its Git remote or calls its deploy hook."""

from __future__ import annotations

from auditor.analysis.production.purposes import names_deployment, names_other_work
from auditor.analysis.steps.context import JobContext
from auditor.analysis.steps.deployments import record_touch
from auditor.readers.shell.state import Command
from auditor.readers.text.regex import compile_lazily

_PLATFORM = compile_lazily(r"(?i)heroku|dokku|scalingo|clever-?cloud|wpengine|azurewebsites|platform\.sh|pantheon|piku")
_WAITING = frozenset({"dokku", "heroku"})
"""Platforms that build and release the application before the push returns."""
_HOOK = compile_lazily(
    r"(?i)(?:DEPLOY|BUILD|RENDER|COOLIFY|PORTAINER|FORGE|DOKPLOY|EASYPANEL|CAPROVER)\w*(?:HOOK|TRIGGER)|HOOK\w*DEPLOY"
    r"|(?:^|_)(?:FORGE|ENVOYER|PLOI|WATCHTOWER)_\w*(?:URL|TOKEN)"
)
_DEPLOY_URL = compile_lazily(r"(?i)(?:^|_)(?:DEPLOY|REDEPLOY|RENDER)_\w{0,60}UR[IL]$")
_HOOK_URL = compile_lazily(
    r"/v1/webhooks/native$|/api/stacks/webhooks/|//api\.(?:render\.com/deploy|netlify\.com/build_hooks)/"
    r"|//api\.vercel\.com/v1/integrations/deploy/"
)
_CHAT = compile_lazily(r"(?i)SLACK|DISCORD|TEAMS|NOTIF")


def record_platform_push(command: Command, remote: str, context: JobContext) -> bool:
    """Record a push to a remote, given by its name or URL. Return whether the remote belongs to a platform."""
    url = context.actions.current.get(f"remote {remote}", remote)
    platform = _PLATFORM.search(url.partition("github.com")[0])
    if platform is not None:
        tool, credentials = platform[0].lower(), context.secrets_in(url)
        waits = "deployment" if tool in _WAITING else ""
        why = command.why if waits and not command.fails else ""
        record_touch(context, command.at, "deploy", tool, credentials=credentials, unread=True, waits=waits, why=why)
    return platform is not None


def record_hook(command: Command, context: JobContext) -> bool:
    """Record a request to a secret URL that starts a deployment and does not wait for it. Return whether the request has
    such a URL."""
    secrets = context.secrets_in(" ".join(command.words))
    hooks = [name for name in secrets if _is_hook(name, command, context) and not _CHAT.search(name)]
    hooks = hooks or (secrets if any(map(_HOOK_URL.search, command.words)) else [])
    if hooks:
        record_touch(context, command.at, "deploy", command.name, credentials=hooks, unread=True, platform="other")
    return bool(hooks)


def _is_hook(secret: str, command: Command, context: JobContext) -> bool:
    """Return whether a secret is a deploy hook. `DEPLOY_URL` can also be the address of the deployed site, so it is one
    only if no path follows it, and nothing before the request has deployed."""
    if _HOOK.search(secret):
        return True
    job, actions = context.identity.rpartition("/")[2], context.actions
    is_first = not (actions.unknown_effects or any(each.touches for each in (actions, *context.earlier_jobs.values())))
    has_path = any("/" in word and secret in context.secrets_in(word) for word in command.words)
    is_named = bool(_DEPLOY_URL.search(secret)) and names_deployment(job) and not names_other_work(job)
    return is_named and is_first and not has_path
