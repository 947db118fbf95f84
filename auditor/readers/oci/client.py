"""Read manifests, blobs and referrers from a registry (OCI Distribution Specification).

Content is accepted only if it matches its digest. A status 404 means that the content does not exist. Every other error
means that this is unknown, for example without the permission to read.

Import this module only where a registry is read, because importing it is slow.
"""

from collections.abc import Iterator
from contextlib import contextmanager
from itertools import chain
from typing import Any

from auditor.readers.http import address
from auditor.readers.http.authentication import ANONYMOUS, Authentication
from auditor.readers.http.client import Client, Server, Transport
from auditor.readers.http.errors import RequestError
from auditor.readers.http.response_store import ResponseStore, StoredResponse
from auditor.readers.oci.accounts import NO_ACCOUNT, Account, name_login
from auditor.readers.oci.login import Host, Login
from auditor.readers.oci.models import INDEXES, Manifest
from auditor.readers.oci.strict_json import InvalidContent, get_list, get_text, is_digest, parse_object
from auditor.readers.text.images import DEFAULT_REGISTRY
from auditor.readers.text.redact import MARK

MAX_MANIFEST = 4 * 1024 * 1024
MAX_TAGS = 1000
"""Tags per page."""
MAX_CONCURRENT = 8
"""Requests that may run against one registry at the same time."""
MAX_FAILURES = 3
"""After this number of consecutive requests without a response, no more requests are sent to the registry."""
MAX_MISSING_LISTS = 3
"""After this number of responses for an unknown path, the referrers of an owner's images are not requested again."""
_IMAGES = (
    "application/vnd.oci.image.index.v1+json",
    "application/vnd.oci.image.manifest.v1+json",
    "application/vnd.docker.distribution.manifest.list.v2+json",
    "application/vnd.docker.distribution.manifest.v2+json",
)
_HEADERS = {"Accept": ", ".join(_IMAGES)}
_LIST_UNSUPPORTED = frozenset({303, 400, 404, 405, 406, 501})
"""Status codes of registries that do not support the list of referrers."""


class Registry:
    """A registry, for use by several threads. `name` is the host in image references, such as `ghcr.io`."""

    def __init__(
        self, name: str, answers: ResponseStore, account: Account = NO_ACCOUNT, host: Host | None = None
    ) -> None:
        host = host or Host()
        self.name, self._account = name, account
        url = find_url(name, host)
        server = Server(
            url,
            name,
            option="sources.registry.hosts",
            headers=_HEADERS,
            key_prefix=name,
            has_failed=_has_failed,
            max_concurrent=MAX_CONCURRENT,
            follows_redirects=True,
        )
        self._is_online = not (answers.replay or answers.offline)
        self._login = Login(url, account, host) if self._is_online else None
        login: Authentication = self._login or ANONYMOUS
        self._client = Client(server, login, answers, lambda: _create_transport(url, login))
        self._missing_lists: dict[str, int] = {}
        self._owners_with_lists: set[str] = set()
        self._failures = 0
        self._last_error: RequestError | None = None

    @property
    def requests(self) -> int:
        """The number of requests that were sent, except those for unchanged content."""
        return self._client.requests

    def repository(self, name: str) -> Repository:
        """Return a repository of the registry, such as `my-org/my-app`."""
        return Repository(self, name)

    def get(self, path: str) -> StoredResponse:
        """Return the response for a path. Raises RequestError."""
        with self._count_failures():
            return self._client.get(path)

    def get_content(self, path: str, digest: str) -> StoredResponse:
        """Return immutable content. The path must end in its digest. Raises RequestError."""
        with self._count_failures():
            return self._client.get_content(path, digest)

    def mismatch_error(self, answer: StoredResponse) -> RequestError:
        """Return the error for content that does not match its digest."""
        reason = f"{self.uri(answer)} does not match its digest."
        if MARK.encode() in answer.body:
            self._client.answers.redacted.add(reason)
        return RequestError(reason)

    def has_stored_content(self, path: str, digest: str, size: int) -> bool:
        """Return whether content with this digest is stored locally, and record it as used by this run."""
        return self._client.has_stored_content(path, digest, size)

    def pages(self, path: str) -> Iterator[StoredResponse]:
        """Yield every page of a list. Raises RequestError."""
        pages = self._client.pages(path)
        while True:
            with self._count_failures():
                answer = next(pages, None)
            if answer is None:
                return
            yield answer

    def get_stored(self, path: str) -> StoredResponse | None:
        """Return the stored response for a path without a request. None in a replay, where `get` sends no requests
        either."""
        return self._client.get_stored(path) if self._is_online else None

    def may_list_referrers(self, owner: str, path: str) -> bool:
        """Return whether the registry may support the list of referrers for images of this owner.

        Several products can answer behind one host name, but usually only one for each owner.
        """
        if self._is_online:
            return owner in self._owners_with_lists or self._missing_lists.get(owner, 0) < MAX_MISSING_LISTS
        return self._client.get_stored(path) is not None or self._client.get_stored(_referrers_key(owner)) is None

    def record_list_support(self, owner: str, answer: StoredResponse) -> None:
        """Record whether the registry supports the list of referrers, from its first response."""
        if answer.status == 200:
            self._owners_with_lists.add(owner)
        elif self._is_online and answer.status == 404 and not answer.body.lstrip().startswith(b"{"):
            # the registry does not support this path; otherwise, the error would be JSON
            self._missing_lists[owner] = number = self._missing_lists.get(owner, 0) + 1
            if number == MAX_MISSING_LISTS:
                self._client.store(_referrers_key(owner), answer)

    def stop(self) -> None:
        """End all waits."""
        self._client.stopped.set()

    @contextmanager
    def _count_failures(self) -> Iterator[None]:
        """Count consecutive requests without a response, and stop further ones, so that an unreachable registry is not
        requested for each image."""
        if self._last_error is not None:
            raise RequestError(self._last_error.reason, self._last_error.hint, hint_type=self._last_error.hint_type)
        try:
            yield
        except RequestError as error:
            self._failures += self._is_online and not error.status
            if error.is_unreachable or self._failures >= MAX_FAILURES:
                self._last_error = RequestError(error.reason, error.hint, hint_type=error.hint_type)
            raise
        self._failures = 0

    def uri(self, answer: StoredResponse) -> str:
        """Return the URL of a response, for use as the URI of a source."""
        return self._client.address(answer)

    def error_for(self, answer: StoredResponse) -> RequestError:
        """Return the error for a response that is neither the content nor a 404."""
        path = answer.request.partition(" ")[2].removeprefix(self.name)
        reason = f"{self.name} returned status {answer.status} for {path}."
        if answer.status not in {401, 403}:
            return RequestError(reason, status=answer.status)
        if self._login is not None and (unknown_server := self._login.unknown_token_server):
            hint = (
                f"The credentials were not sent to the unknown token server {unknown_server}. If it belongs to the registry, "
                f"set `tokens: {unknown_server}` in `sources.registry.hosts` for {self.name}."
            )
            return RequestError(reason, hint, hint_type="source", status=answer.status)
        if self._account.secret and not self._account.is_token:
            hint = f"Grant {self._account.user} permission to pull the image."
        else:
            hint = f"Run `docker login {name_login(self._client.server.url)}` with an account that can pull the image."
        return RequestError(reason, self._account.problem or hint, status=answer.status)


def _create_transport(url: str, login: Authentication) -> Transport:
    from auditor.readers.http.transport import HttpTransport  # slow to import, and not needed for a replay

    return HttpTransport(url, login)


def _has_failed(answer: StoredResponse) -> bool:
    """Return whether a proxy or the registry sent a web page, or an empty manifest, instead of the content. Some
    registries without a list of referrers always send a page for it."""
    if "/referrers/" in answer.request:
        return False
    start = answer.body[:100].lstrip().lower()
    is_empty = not answer.body and not answer.request.endswith(answer.sha256)
    return answer.status == 200 and (is_empty or start.startswith((b"<!doctype html", b"<html")))


def _referrers_key(owner: str) -> str:
    """Return the path under which it is stored that an owner's images have no list of referrers."""
    return f"/v2/{owner}/*/referrers/*"


def find_url(name: str, host: Host) -> str:
    """Return the URL of a registry. On this machine, the default is HTTP, as with Docker."""
    if host.url:
        return host.url.rstrip("/")
    if name == DEFAULT_REGISTRY:
        return "https://registry-1.docker.io"
    return f"https://{name}" if address.find_url_problem(f"http://{name}") else f"http://{name}"


class Repository:
    """A repository of a registry. Implements `attachments.Repository`."""

    def __init__(self, registry: Registry, name: str) -> None:
        self._registry, self._name = registry, name

    def get_manifest(self, reference: str) -> Manifest | None:
        """Return the manifest with this tag or digest, or None if it does not exist. Raises RequestError."""
        answer = self._registry.get(self._manifest_path(reference))
        if answer.status == 404:
            return None
        if answer.status != 200:
            raise self._registry.error_for(answer)
        return self._parse_manifest(answer, reference)

    def get_stored_manifest(self, digest: str) -> Manifest | None:
        """Return a manifest that was read earlier, or None, without checking whether the registry still has it."""
        answer = self._registry.get_stored(self._manifest_path(digest))
        if answer is None or answer.status != 200 or _digest(answer) != digest:
            return None
        return self._parse_manifest(answer, digest)

    def _manifest_path(self, reference: str) -> str:
        return f"/v2/{self._name}/manifests/{reference}"

    def _parse_manifest(self, answer: StoredResponse, reference: str) -> Manifest:
        uri = self._registry.uri(answer)
        digest = _digest(answer)
        # like other clients, ignore the header `Docker-Content-Digest`, because it is wrong in some registries
        if is_digest(reference) and digest != reference:
            raise self._registry.mismatch_error(answer)
        if len(answer.body) > MAX_MANIFEST:
            raise RequestError(f"{uri} has {len(answer.body)} bytes, more than the limit of {MAX_MANIFEST}.")
        try:
            value = parse_object(answer.body)
        except InvalidContent as error:
            raise RequestError(f"{uri} is not a valid manifest: {error}.") from None
        return Manifest(uri, digest, _read_media_type(answer, value, uri), value, answer)

    def get_blob(self, digest: str) -> bytes:
        """Return the content with this digest. Raises RequestError."""
        answer = self._registry.get_content(self._blob_path(digest), digest)
        if answer.status != 200:
            raise self._registry.error_for(answer)
        if _digest(answer) != digest:
            raise self._registry.mismatch_error(answer)
        return answer.body

    def has_stored_blob(self, digest: str, size: int) -> bool:
        """Return whether content with this digest and size is stored locally."""
        return self._registry.has_stored_content(self._blob_path(digest), digest, size)

    def _blob_path(self, digest: str) -> str:
        return f"/v2/{self._name}/blobs/{digest}"

    def list_referrers(self, digest: str) -> Iterator[Any]:
        """Yield the descriptors of the manifests that refer to a digest. There are none if the registry does not
        support this list.

        Raises RequestError.
        """
        owner, path = self._name.partition("/")[0], f"/v2/{self._name}/referrers/{digest}"
        if not self._registry.may_list_referrers(owner, path):
            return
        for number, answer in enumerate(self._registry.pages(path)):
            if not number:
                self._registry.record_list_support(owner, answer)
            if not number and answer.status in _LIST_UNSUPPORTED:
                return
            if answer.status != 200:
                raise self._registry.error_for(answer)
            try:
                value = parse_object(answer.body)
            except InvalidContent as error:
                if not number:
                    return  # an HTML page instead of a list
                raise RequestError(f"{self._registry.uri(answer)} is not a valid list: {error}.") from None
            if not number and _INDEX not in {get_text(value, "mediaType"), _content_type(answer)}:
                return
            yield from get_list(value, "manifests")

    def list_tags(self) -> list[str]:
        """Return all tags. Raises RequestError."""
        tags: list[str] = []
        for answer in self._list_tag_pages():
            if answer.status != 200:
                raise self._registry.error_for(answer)
            try:
                tags += [tag for tag in get_list(parse_object(answer.body), "tags") if isinstance(tag, str)]
            except InvalidContent as error:
                raise RequestError(f"{self._registry.uri(answer)} is not a valid list: {error}.") from None
        return tags

    def _list_tag_pages(self) -> Iterator[StoredResponse]:
        path = f"/v2/{self._name}/tags/list"
        pages = self._registry.pages(f"{path}?n={MAX_TAGS}")
        first = next(pages)
        if first.status == 400:  # the registry does not allow pages of this size
            return self._registry.pages(path)
        return chain([first], pages)


_INDEX = _IMAGES[0]


def _digest(answer: StoredResponse) -> str:
    return f"sha256:{answer.sha256}"


def _content_type(answer: StoredResponse) -> str:
    return answer.headers.get("content-type", "").partition(";")[0].strip().lower()


def _read_media_type(answer: StoredResponse, value: dict[str, Any], uri: str) -> str:
    """Return the type of a manifest. Raises RequestError if it can be read both as an image and as an index."""
    declared, sent = get_text(value, "mediaType"), _content_type(answer)
    has_manifests, has_layers = "manifests" in value, "layers" in value or "config" in value
    media_type = declared or (sent if sent in _IMAGES else _IMAGES[0 if has_manifests else 1])
    if (
        (declared and sent in _IMAGES and declared != sent)
        or (has_manifests and has_layers)
        or has_manifests is not (media_type in INDEXES)
    ):
        raise RequestError(f"{uri} is ambiguous: it can be an image or an image index.")
    return media_type
