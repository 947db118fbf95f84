"""Determine from its URL whether a smoke test calls the deployed service."""

import re
from collections.abc import Iterable

from auditor.analysis.scope.declared import matches_any
from auditor.model.configuration import Scope
from auditor.model.facts.actions import Touch
from auditor.readers.text.word_lists import WordLists

_LISTS = WordLists(__file__, "smoke_targets.yaml")

_OTHERWISE = frozenset({"-x", "--proxy", "--resolve", "--connect-to", "--unix-socket", "--socks5", "--socks5-hostname"})
"""Options that send a request to another host than that of the URL."""
_URL = re.compile(
    r"^(?:[a-z]{2,5}://(?:[^/@\s]{1,200}@)?)?(\[[0-9a-f:]{2,40}\]|[a-z0-9.-]{1,253})(?::[0-9]{1,5})?(?:[/?#]|$)",
    re.IGNORECASE,
)
_SERVICE = re.compile(r"^[a-z0-9-]{1,63}\.([a-z0-9-]{1,63})\.svc(?:\.|$)")
_OWN = re.compile(r"^(?:localhost|127(?:\.[0-9]{1,3}){3}|\[::1\]|0\.0\.0\.0)$")
_HOST = re.compile(r"(?:https?://)?([\w-]{1,63}\.[\w.-]{1,200})(?:/|$)")
_GITHUB_API = re.compile(r"(?i)^\$[{ ]*github[._](?:api|graphql)_url\b[ }]*")
_THIRD_PARTIES = _LISTS.words("third_parties")
_TUNNELS = _LISTS.words("tunnels")


def requested_host(words: Iterable[str]) -> str:
    """Return the host of a request. Returns "" if there is no host, more than one, or one that is overridden."""
    words = list(words)
    if not _OTHERWISE.isdisjoint(words):
        return ""
    hosts = {
        match[1].lower()
        for word in words[1:]
        if ("://" in word or _OWN.match(word.split(":")[0].split("/")[0])) and (match := _URL.match(word))
    }
    return hosts.pop() if len(hosts) == 1 else ""


def is_own_host(host: str) -> bool:
    """Return whether a host is the machine that sends the request."""
    return _OWN.match(host) is not None


def is_third_party(words: Iterable[str]) -> bool:
    """Return whether a request goes to a public service that no pipeline deploys, such as a monitor for cron jobs."""
    urls = (_GITHUB_API.sub("api.github.com", word) for word in words)
    hosts = [f".{match[1].lower()}" for url in urls if (match := _HOST.match(url))]
    return any(host.endswith(f".{domain}") for host in hosts for domain in _THIRD_PARTIES)


def opens_tunnel(words: list[str]) -> bool:
    """Return whether a command may make a service available at a local address of the job."""
    return bool(words) and (words[0].rsplit("/", 1)[-1] in _TUNNELS or "port-forward" in words or "proxy" in words[1:3])


def explain_wrong_target(host: str, deployed: list[Touch], scope: Scope, *, tunnelled: bool) -> str | None:
    """Return why a smoke test does not call the deployed service, None if only the host name suggests this."""
    if _OWN.match(host):
        is_server = any(touch.unread and not touch.credential for touch in deployed)  # the runner deploys to itself
        return "" if tunnelled or is_server else f"{host} is the job itself, not the deployed service"
    namespaces = {touch.namespace for touch in deployed}
    if not namespaces or None in namespaces or "" in namespaces:
        return ""
    service = _SERVICE.match(host)
    if service is not None:
        deployed_in = ", ".join(sorted(map(str, namespaces)))
        reason = f"{host} is in namespace {service[1]}, but the deployment is in {deployed_in}"
        return "" if service[1] in namespaces else reason
    stage = [*scope.stage.namespaces, *scope.stage.environments]
    if any(matches_any(stage, namespace) for namespace in namespaces if namespace) or any(
        matches_any(stage, touch.environment) for touch in deployed
    ):
        return ""
    return None if any(matches_any(stage, word) for word in re.split(r"[.-]", host) if word) else ""
