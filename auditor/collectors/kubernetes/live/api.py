"""Requests to the API server of a cluster, with all possible errors."""

import re
import time
from collections.abc import Iterator, Sequence
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from datetime import UTC
from email.utils import parsedate_to_datetime
from functools import cached_property
from typing import Any
from urllib.parse import quote

import msgspec
from msgspec import UNSET

from auditor.collectors.kubernetes import NAMESPACE_NAME
from auditor.collectors.kubernetes.live.delivery_fields import COMPARED
from auditor.collectors.kubernetes.live.inline_values import InlineValues
from auditor.collectors.kubernetes.live.login import Login, login
from auditor.collectors.kubernetes.live.projection import select_fields
from auditor.collectors.kubernetes.live.redact import RedactingTransport
from auditor.collectors.kubernetes.resources import RESOURCES, Resource
from auditor.evidence.context import CollectContext
from auditor.readers.http.authentication import FixedHeader, Recipient
from auditor.readers.http.client import Client, Server, Transport
from auditor.readers.http.errors import RETRY_HINT, RequestError
from auditor.readers.http.response_store import KEPT_HEADERS, StoredResponse
from auditor.readers.text import redact, times
from auditor.readers.text.json_locations import ResponseDocument
from auditor.words import sentence

PAGE = 500
MAX_PAGES = 200
PATIENCE = 30.0
"""Maximum number of seconds that the server can ask to wait before a retry."""
LONGEST = 300.0
"""Maximum number of seconds for reading a cluster."""
MAX_STUMBLES = 3
"""Maximum number of server errors, for example if a conversion webhook is unavailable."""
CONNECT_SECONDS, FIRST_ATTEMPTS = 5.0, 2
"""Limits for reaching a cluster, so that a user without the VPN does not wait for minutes."""
MAX_NAMESPACES = 50
"""Maximum number of namespaces that are read one by one."""
_NAMESPACES = "/auditor/namespaces"
"""Key under which these namespaces are stored, because a replay has no kubeconfig. It is never requested."""
_EXPIRED = frozenset({401, 410})
"""The statuses for credentials and for lists that have expired."""
_VERSION = re.compile(r"v(\d{1,3})\.(\d{1,3})\b")
LOG_IN = "Log in again, or use another context."
_CHECK_SERVER = "Check the `server` of cluster `{}` in the kubeconfig, and the network connection, such as a VPN."
ROLE = "Run `auditor init --kubernetes` to print the required role."
_READ_ORDER = sorted(RESOURCES, key=lambda each: (each.kind != "Namespace", (each.group, each.kind) not in COMPARED))
"""Deliveries precede workloads. Otherwise, a release between the two requests makes the old template look edited."""


@dataclass(frozen=True)
class ClusterIdentity(FixedHeader):
    """Sends the same credentials with each request."""

    acts_as: str = ""
    """The user and groups that the account impersonates. They decide what it can read."""

    @property
    def audience(self) -> str:
        return self.header + self.acts_as


class Api:
    """The API server of a cluster. `given`: source of a response -> time of the response. `kube_context`: the
    context of the kubeconfig. `namespace`: that of this context."""

    def __init__(
        self, client: Client, name: str, context: CollectContext, namespace: str = "", kube_context: str = ""
    ) -> None:
        self.client, self.name, self.context, self._namespace = client, name, context, namespace
        self.kube_context = kube_context
        self.inline_values = InlineValues(client)
        self.given: dict[str, str] = {}
        self._until = time.monotonic() + LONGEST
        self._stumbles = 0
        self._away: RequestError | None = None

    def lists(self) -> Iterator[tuple[Resource, str | RequestError]]:
        """Return each requested resource that the cluster has, with the path of its list or the reason why it cannot be
        read.

        Raises RequestError if the API groups cannot be read.
        """
        groups = self._get("/apis").value
        served = {group["name"]: [version["version"] for version in group["versions"]] for group in groups["groups"]}
        resources: dict[str, dict[str, list[str]] | RequestError] = {}
        for resource in _READ_ORDER:
            if not resource.group:
                yield resource, f"/api/v1/{resource.plural}"
                continue
            if resource.group not in served:
                continue
            if resource.group not in resources:
                resources[resource.group] = self._discover_resources(resource.group, served[resource.group])
            group_resources = resources[resource.group]
            if isinstance(group_resources, RequestError):
                yield resource, group_resources
                continue
            versions = group_resources.get(resource.plural, [])
            version = next((supported for supported in resource.versions if supported in versions), "")
            if version:
                yield resource, f"/apis/{resource.group}/{version}/{resource.plural}"
            elif versions:
                served_versions = ", ".join(versions)
                reason = (
                    f"The cluster serves {resource.qualified_name} only in the unsupported version {served_versions}."
                )
                yield resource, RequestError(reason)

    @cached_property
    def named_namespaces(self) -> list[str]:
        """Return the namespaces that the context and the scope name. An account may be limited to them."""
        if self.context.answers.replay:
            stored = self.client.get_stored(_NAMESPACES)
            names = self.client.decode(stored) if stored is not None else []
        else:
            scope = self.context.scope
            names = [self._namespace, *(scope.production.namespaces if "production.namespaces" in scope.places else ())]
            self.client.store(_NAMESPACES, StoredResponse("", 200, msgspec.json.encode(names)))
        return [name for name in dict.fromkeys(names) if NAMESPACE_NAME.fullmatch(name)][:MAX_NAMESPACES]

    def release(self) -> tuple[int, int] | None:
        """Return the version of Kubernetes, None if it cannot be read."""
        try:
            version = _VERSION.match(self._get("/version").value["gitVersion"])
        except RequestError, LookupError, TypeError:
            return None
        return (int(version[1]), int(version[2])) if version else None

    def read_pages(self, path: str, name: str = "", options: str = "") -> Iterator[ResponseDocument]:
        """Return all pages of a list, or only the objects with a name. Raises RequestError."""
        options += f"&fieldSelector={quote(f'metadata.name={name}')}" if name else ""
        try:
            yield from self._pages(path, options)
        except RequestError as error:
            if error.status != 410:
                raise
            yield from self._pages(path, options)  # the list has expired: read it again, once

    def access_problem(self, path: str, names: Sequence[str]) -> RequestError | None:
        """Return why a list cannot be read, None if it can. Requests only one object."""
        query = f"?limit=1&fieldSelector={quote(f'metadata.name={names[0]}')}" if names else "?limit=1"
        try:
            self._get(path + query)
        except RequestError as error:
            return error
        return None

    def _pages(self, path: str, options: str) -> Iterator[ResponseDocument]:
        """Return the pages of a list. If one is too large, it and the following ones have half as many objects."""
        pages: list[ResponseDocument] = []
        token, limit = "", PAGE
        # A page is stored under its number, so that a replay finds it without knowing its size.
        query = f"{path}?limit={PAGE}{options}"
        while (number := len(pages) + 1) <= MAX_PAGES:
            self.context.progress(f"cluster {self.name}: {path.rpartition('/')[2]}, page {number}")
            following = f"&continue={quote(token, safe='')}" if token else ""
            try:
                page = self._get(
                    f"{path}?limit={limit}{options}{following}", query if number == 1 else f"{query}#{number}"
                )
            except RequestError as error:
                if not error.too_large or limit == 1:
                    raise
                limit //= 2
                continue
            pages.append(page)
            token = page.value.pop("continue", "")
            if not token:
                return iter(pages)
        raise RequestError(f"The list {query} has more than {MAX_PAGES} pages.")

    def _discover_resources(self, group: str, versions: list[str]) -> dict[str, list[str]] | RequestError:
        """Return the versions of each resource in an API group."""
        resource_versions: dict[str, list[str]] = {}
        try:
            for version in versions:
                for resource in self._get(f"/apis/{group}/{version}").value["resources"]:
                    resource_versions.setdefault(resource["name"], []).append(version)
        except RequestError as error:
            return error
        return resource_versions

    def _get(self, path: str, key: str = "") -> ResponseDocument:
        response = self._answer(path, key or path)
        value = self._decode(response)
        uri = response.request.partition(" ")[2]
        if response.status != 200:
            source = self.context.answered(response, value, uri=uri).source
            raise self._build_request_error(response, value, path.partition("?")[0], source)
        try:
            recorded = self.context.answered(response, select_fields(value), uri=uri)
        except LookupError, TypeError, AttributeError, RecursionError:
            raise RequestError(f"The response to {path.partition('?')[0]} is not a list.") from None
        self.given[recorded.source] = _response_time(response) or self.context.as_of
        return recorded

    def _decode(self, response: StoredResponse) -> Any:
        """Return the JSON of a response. A proxy can reject an expired login with other content. Raises RequestError."""
        try:
            return self.client.decode(response)
        except RequestError as error:
            if response.status == 401:
                return None
            error.hint, error.hint_type = _CHECK_SERVER.format(self.name), UNSET
            raise

    def _answer(self, path: str, key: str) -> StoredResponse:
        """Return the response to a request. Raises RequestError, without a request if the server is unavailable or too
        slow."""
        if self._away is None and time.monotonic() > self._until:
            reason = f"Reading cluster `{self.name}` took longer than {LONGEST:.0f} seconds."
            self._away = self.client.record_failure(RequestError(reason, RETRY_HINT, is_temporary=True))
        if self._away is not None:
            raise self._away
        try:
            return self.client.get_current(path, key)
        except RequestError as error:
            if error.hint_type == "source":  # the context can also come from an option
                error.hint, error.hint_type = _CHECK_SERVER.format(self.name), UNSET
            self._stumbles += error.status >= 500
            if error.is_unreachable or self._stumbles == MAX_STUMBLES:
                self._away = error
            raise

    def _build_request_error(self, response: StoredResponse, value: Any, path: str, source: str) -> RequestError:
        message = redact.remove_secrets(str(value.get("message", ""))[:300]) if isinstance(value, dict) else ""
        status, permission = response.status, ""
        if status == 401:
            reason, hint = f"Cluster `{self.name}` rejects the credentials.", LOG_IN
        elif status == 403 and "cannot impersonate" in message:
            reason = sentence(f"Cluster `{self.name}` rejects the user that the kubeconfig sets with `as`: {message}")
            hint = "Remove `as` from the kubeconfig, or grant the permission to impersonate this user."
        elif status == 403:
            reason, hint, permission = f"The permission to list {path} is missing.", ROLE, "list"
        else:
            reason = sentence(
                f"Cluster `{self.name}` returned status {status} for {path}" + (f": {message}" if message else "")
            )
            hint = RETRY_HINT
        error = RequestError(
            reason,
            hint,
            status=status,
            message=message,
            source=source,
            is_temporary=status in _EXPIRED,
            permission=permission,
        )
        return self.client.record_failure(error)


def _response_time(response: StoredResponse) -> str:
    """Return the time of a response according to the server's clock. If the server sends none, return when the response
    was recorded."""
    with suppress(ValueError, OverflowError):
        return times.format_time(parsedate_to_datetime(response.headers.get("date", "")).astimezone(UTC))
    return response.given


@contextmanager
def open_connection(cluster: str, kube_context: str, context: CollectContext) -> Iterator[Api]:
    """Connect to the API server of a context. "" selects the cluster in which `auditor` runs.

    Recorded responses require no credentials. Raises RequestError.
    """
    recorded = context.answers
    credentials = Login("https://cluster.invalid") if recorded.replay or recorded.offline else login(kube_context)
    server = Server(
        credentials.server,
        f"cluster `{cluster}`",
        option="sources.kubernetes.context",
        headers={"Accept": "application/json"},
        max_wait=PATIENCE,
        first_attempts=FIRST_ATTEMPTS,
        key_prefix=f"kubernetes://{cluster}",
        kept_headers=KEPT_HEADERS | {"date"},
    )
    identity = ClusterIdentity(
        credentials.authorization, recipient=Recipient(credentials.server), acts_as=str(credentials.impersonation or "")
    )

    def connect() -> Transport:
        from auditor.readers.http.transport import HttpTransport, TlsSettings

        trust = TlsSettings(credentials.authority, credentials.certificate, credentials.key, credentials.named)
        proxy, headers = credentials.proxy, credentials.impersonation
        return RedactingTransport(
            HttpTransport(credentials.server, identity, trust, proxy, headers, CONNECT_SECONDS), inline_values.remember
        )

    api = Api(Client(server, identity, recorded, connect), cluster, context, credentials.namespace, kube_context)
    inline_values = api.inline_values
    yield api
