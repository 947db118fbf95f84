"""Read the attestations that GitHub stores for an image. The collector `registry` verifies them.

GitHub documents them in "List attestations" (REST). A list contains each bundle or a signed link to it (`bundle_url`).
Such a link is a credential, so it is recorded without its query.
"""

import contextlib
from collections.abc import Iterator
from functools import cached_property
from typing import Any
from urllib.parse import urljoin, urlsplit

import msgspec
from msgspec.structs import replace

from auditor.collectors.github import Config
from auditor.collectors.github.api import Api
from auditor.collectors.github.credentials.auth import Credentials, read_credentials
from auditor.collectors.github.repositories import ConfiguredRepository, group_by_owner, list_repositories
from auditor.evidence.context import CollectContext, HostedBundle
from auditor.readers.http import address
from auditor.readers.http.authentication import ANONYMOUS
from auditor.readers.http.client import MAX_PAGES, Client, Server, Transport
from auditor.readers.http.errors import RETRY_HINT, RequestError
from auditor.readers.http.pagination import next_page_url
from auditor.readers.http.response_store import StoredResponse
from auditor.readers.oci import snappy
from auditor.readers.oci.attachments import MAX_BLOB, MAX_REFERRERS
from auditor.readers.oci.strict_json import InvalidContent, get_text, parse_object
from auditor.readers.text import redact
from auditor.words import sentence

NEEDS = "Attestations: read"
_NOT_FOUND, _FORBIDDEN = 404, 403


class Attestations:
    """Reads the attestations of the configured owners."""

    def __init__(self, config: Config, context: CollectContext) -> None:
        self._config, self._context = config, context

    @cached_property
    def _owners(self) -> list[_Owner]:
        entries = group_by_owner(self._config.repositories)
        return [_Owner(name, patterns, self._config, self._context) for name, patterns in entries]

    def __call__(self, image: str, digest: str) -> Iterator[HostedBundle | RequestError]:
        """Yield the bundles for a digest of an image, and an error for everything that could not be read."""
        for owner in self._owners:
            try:
                yield from owner.read(image, digest)
            except RequestError as error:
                yield error


class _Owner:
    """An organization or user on GitHub."""

    def __init__(self, name: str, patterns: list[str], config: Config, context: CollectContext) -> None:
        self._name, self._patterns, self._config, self._context = name, patterns, config, context
        self._is_online = not (context.answers.replay or context.answers.offline)
        credentials = read_credentials(name) if self._is_online else Credentials()
        self._api = Api(config.api_url, credentials, context.separate())  # the repositories are sources already
        self._storage: dict[str, Client] = {}

    @cached_property
    def _repositories(self) -> list[Any]:
        """Return the configured repositories, and the errors of patterns."""
        return list(list_repositories(self._api, self._patterns, self._config.without))

    def read(self, image: str, digest: str) -> Iterator[HostedBundle | RequestError]:
        """Yield the bundles for a digest. Raises RequestError.

        The list of an owner omits what the token cannot read, without an error. If it is empty, the list of a repository
        shows whether a permission is missing.
        """
        names = [entry.name for entry in self._repositories if isinstance(entry, ConfiguredRepository)]
        if not names:
            errors = (entry[1] for entry in self._repositories if isinstance(entry, tuple))
            raise next(errors, RequestError(f"No repository of {self._name} is audited."))
        own = next((name for name in names if name.lower().partition("/")[2] in image.split("/")[1:]), "")
        repository = own or names[0]
        settings = self._api.get(f"/repos/{repository}", needs="Metadata: read").value
        owners = "users" if get_text(settings, "owner", "type") == "User" else "orgs"
        try:
            bundles = list(self._read_list(f"/{owners}/{self._name}", digest))
        except RequestError as error:
            if error.status != _FORBIDDEN or not own:
                raise
            bundles = []
        yield from bundles or self._read_list(f"/repos/{repository}", digest)

    def _read_list(self, start: str, digest: str) -> Iterator[HostedBundle | RequestError]:
        """Yield the bundles on all pages of a list. GitHub returns status 404 if there are none. Raises RequestError."""
        path, count = f"{start}/attestations/{digest}?per_page=100", 0
        for number in range(MAX_PAGES):
            answer, links = self._get_page(path)
            value = self._api.client.decode(answer)
            page = self._context.answered(answer, value, uri=self._api.client.address(answer))
            if answer.status == _NOT_FOUND and not number:
                return
            for index, entry in enumerate(self._list_entries(answer, value)):
                count += 1
                if count > MAX_REFERRERS:
                    raise RequestError(
                        f"The image has more than {MAX_REFERRERS} attestations, which exceeds the limit."
                    )
                try:
                    if isinstance(entry.get("bundle"), dict):
                        at = page.at("attestations", index, "bundle", "mediaType")
                        yield HostedBundle(msgspec.json.encode(entry["bundle"]), answer, at)
                    else:
                        bundle = self._download(links.get(index) or get_text(entry, "bundle_url"))
                        yield HostedBundle(bundle.body, bundle, page.at("attestations", index, "bundle_url"))
                except RequestError as error:
                    yield error
            if not (following := next_page_url(answer)):
                return
            path = address.path_on_server(urljoin(self._api.url + path, following), self._api.url)
            if not path:
                raise RequestError("The link to the next page of attestations leads to another server.")
        raise RequestError(f"The list of attestations has more than {MAX_PAGES} pages.")

    def _get_page(self, path: str) -> tuple[StoredResponse, dict[int, str]]:
        """Return a page without the signatures of its links, and the complete links by entry. Raises RequestError."""
        client = self._api.client
        if not self._is_online:
            return client.get(path), {}
        answer, links = client.send("GET", path), {}
        value = client.decode(answer)
        for index, entry in enumerate(self._list_entries(answer, value) if answer.status == 200 else ()):
            if link := get_text(entry, "bundle_url"):
                links[index], entry["bundle_url"] = link, link.partition("?")[0]
        if links:
            answer = replace(answer, body=msgspec.json.encode(value))
        client.store(path, answer)
        return answer, links

    def _list_entries(self, answer: StoredResponse, value: Any) -> list[dict[str, Any]]:
        """Return the entries of a page. Raises RequestError for an error or another response."""
        if answer.status != 200:
            message = redact.remove_secrets(get_text(value, "message")[:200])
            reason = sentence(f"GitHub returned status {answer.status}" + (f": {message}" if message else ""))
            raise RequestError(reason, self._api.permission_hint(NEEDS, message), status=answer.status)
        entries = value.get("attestations") if isinstance(value, dict) else None
        if not isinstance(entries, list) or not all(isinstance(entry, dict) for entry in entries):
            raise RequestError("The response is not a list of attestations.")
        return entries

    def _download(self, link: str) -> StoredResponse:
        """Return the bundle at a link as JSON. It never changes, so it is downloaded once. Raises RequestError."""
        if problem := self._find_link_problem(link):
            raise RequestError(f"The link to a bundle cannot be used: {problem}.")
        parts = urlsplit(link)
        client = self._open_storage(f"{parts.scheme}://{parts.netloc}")
        answer = client.get_stored(parts.path) if self._is_online else client.get(parts.path)
        if answer is None:
            received = client.send("GET", parts.path + (f"?{parts.query}" if parts.query else ""))
            if received.status != 200:
                raise RequestError(f"{parts.hostname} returned status {received.status} for a bundle.", RETRY_HINT)
            answer = StoredResponse(f"GET {parts.netloc}{parts.path}", 200, _decode_bundle(received.body))
            client.store(parts.path, answer)
        self._context.answered(answer, client.decode(answer), uri=client.address(answer))
        return answer

    def _find_link_problem(self, link: str) -> str:
        """Return why a link is not followed, or "". Only a server in an internal network may link to such a network."""
        server = urlsplit(self._api.url)
        if problem := address.find_url_problem(link, insecure=server.scheme == "http", secret=True):
            return problem
        is_internal = address.is_internal(urlsplit(link).hostname or "")
        return (
            "it leads to an internal address" if is_internal and not address.is_internal(server.hostname or "") else ""
        )

    def _open_storage(self, url: str) -> Client:
        """Return a client without credentials for a server that stores bundles."""

        def connect() -> Transport:
            from auditor.readers.http.transport import HttpTransport

            return HttpTransport(url, ANONYMOUS)

        if url not in self._storage:
            host = urlsplit(url).netloc
            server = Server(url, host, option="sources.github.api_url", has_secret_url=True, key_prefix=host)
            self._storage[url] = Client(server, ANONYMOUS, self._context.answers, connect)
        return self._storage[url]


def _decode_bundle(body: bytes) -> bytes:
    """Return the JSON of a downloaded bundle, which is usually compressed. Raises RequestError."""
    with contextlib.suppress(InvalidContent):
        parse_object(body)
        return body
    try:
        data = snappy.decompress(body, MAX_BLOB)
        parse_object(data)
    except InvalidContent as error:
        raise RequestError(f"A bundle could not be read: {error}.", RETRY_HINT) from None
    return data
