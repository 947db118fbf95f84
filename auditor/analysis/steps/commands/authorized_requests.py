"""Record requests that send a secret but no data. They can change a service, as `GET /reload?key=SECRET` does."""

from __future__ import annotations

from auditor.analysis.steps.commands import triggers
from auditor.analysis.steps.commands.checks import smoke_targets, smoke_tests
from auditor.analysis.steps.context import Clues, JobContext
from auditor.analysis.steps.effects import messages
from auditor.analysis.steps.effects.deployments import record_touch
from auditor.analysis.vocabulary.secrets import is_confidential, may_deploy_with
from auditor.readers.shell.state import Command
from auditor.readers.text.references import mask_references
from auditor.readers.text.regex import compile_lazily

_ADDRESS = compile_lazily(r"(?:https?://)?[^/?]*")
_GIT_HOST = compile_lazily(r"(?i)github|gitlab|bitbucket")


def record_possible_change(request: Command, context: JobContext) -> bool:
    """Record a request with a secret as a possible change, unless it saves the response. Return False for a request
    that can be a smoke test."""
    urls = triggers.list_urls(request)
    addresses = {name for url in urls for name in context.secrets_in(_find_address(url))}
    secrets = [name for name in context.secrets_in(" ".join(request.words)) if name not in addresses]
    secrets = [name for name in secrets if is_confidential(name) and may_deploy_with(name)]
    if not secrets or not any(map(_may_start_work, urls)):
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


def _may_start_work(url: str) -> bool:
    """Return whether a URL names more than the start page or the state of a service."""
    return not smoke_tests.is_health_path(mask_references(url)[len(_find_address(url)) :])
