"""Requests to GitHub's REST and GraphQL API. Responses are recorded as sources, and errors name the missing
permission."""
# ruff: noqa: SLF001 - an API passes requests to the API of other credentials

import re
import threading
from collections.abc import Callable, Iterator
from dataclasses import dataclass, field
from functools import partial
from typing import Any
from urllib.parse import quote, urlencode, urlsplit

import msgspec

from auditor.collectors.github import attempts
from auditor.collectors.github.credentials import limits, roles
from auditor.collectors.github.credentials.auth import Credentials
from auditor.collectors.github.credentials.granting import (
    describe_status,
    find_missing_permissions,
    is_fine_grained,
    is_permission_error,
    permission_hint,
)
from auditor.collectors.github.credentials.quota import Quota
from auditor.collectors.github.response_texts import without_texts, without_values
from auditor.errors import UsageError
from auditor.evidence.context import CollectContext
from auditor.model.record import ORGANIZATION
from auditor.readers.git.repository import git_info, git_root
from auditor.readers.github_servers import PUBLIC_API, build_api_url, find_other_host, find_recipient
from auditor.readers.http.client import Client, Server, Transport
from auditor.readers.http.errors import RETRY_HINT, RequestError
from auditor.readers.http.response_store import Response, StoredResponse
from auditor.readers.text import redact
from auditor.readers.text.json_locations import ResponseDocument
from auditor.words import sentence

_REPOSITORIES = "/repos/"
_PAGE_SIZE = 100
_REPOSITORY = re.compile(r"/repos/([^/?]+)/([^/?]+)")
_VARIABLES = re.compile(r'"owner":"([^"]+)".*"repository":"([^"]+)"')


@dataclass
class Organization:
    """What the APIs of all credentials for one owner share."""

    send: Callable[[Callable[[Api], Any]], Any] | None = None
    """Calls a function with the API that reads everything outside of repositories. None: each API reads it itself."""
    lists: dict[str, list[ResponseDocument] | RequestError] = field(default_factory=dict)
    lock: threading.Lock = field(default_factory=threading.Lock)
    used_permissions: set[str] = field(default_factory=set)
    access_hints: set[str] = field(default_factory=set)
    """Hints of errors that are caused by missing access. Other credentials may be able to read this data."""


class Api:
    """A server, which several threads can use. `url` is the root of its REST API.

    - `quota`: what GitHub still allows.
    - `can_read_members`: False if only other credentials can read the members of the organization.
    - `listed`: the entries in the list of repositories by name. `takes_shortcuts`: see `shortcuts.py`.
    - `used_permissions`: the permissions that the requests so far required.
    - `key_prefix`: separates the stored responses from those that other credentials get for the same requests.
    """

    def __init__(
        self,
        url: str,
        credentials: Credentials,
        context: CollectContext,
        organization: Organization | None = None,
        *,
        key_prefix: str = "",
    ) -> None:
        self.url = url.rstrip("/") or _default_url(context)
        self.context = context
        self.credentials = credentials
        self.quota = Quota()
        self.can_read_members = True
        self.listed: dict[str, dict[str, Any]] = {}
        self.takes_shortcuts = False
        self._organization = organization or Organization()
        self.used_permissions = self._organization.used_permissions
        headers = {"Accept": "application/vnd.github+json"}
        server = Server(
            self.url,
            "GitHub",
            option="api_url",
            headers=headers,
            delay=self._delay,
            key_prefix=key_prefix,
            has_failed=limits.has_failed,
            locate=_locate,
            reduce=partial(without_texts, ticket_pattern=context.ticket_pattern, omits_titles=context.omits_titles),
        )
        self.client = Client(server, credentials, context.answers, self._connect, attempts.current)
        if not context.answers.replay:
            context.answers.audiences.add(self.client.audience)

    @property
    def host(self) -> str:
        """Return the host of the web pages, such as `github.com`."""
        return urlsplit(self.url).netloc.removeprefix("api.")

    @property
    def request_count(self) -> int:
        """Return the number of requests, except those for unchanged data."""
        return self.client.requests

    def get(self, path: str, *, needs: str = "", page: str = "", **parameters: str | int) -> ResponseDocument:
        """Return the response for `path`. `needs` is the required permission, and `page` the web page with the same
        data. Raises RequestError."""
        target = f"{path}?{urlencode(parameters)}" if parameters else path
        return self._send(path, lambda api: api._record_response(api.client.get(target), needs, page))

    def pages(
        self, path: str, *, needs: str = "", page: str = "", max_pages: int = 0, **parameters: str | int
    ) -> Iterator[ResponseDocument]:
        """Yield every page of a list. Its value is a list, or a mapping with `total_count` and a list. `max_pages`
        replaces the default limit. Raises RequestError."""
        if self._organization.send is None or path.startswith(_REPOSITORIES):
            yield from self._pages(path, needs, page, max_pages, parameters)
        else:
            yield from self._send(path, lambda api: list(api._pages(path, needs, page, max_pages, parameters)))

    def _send[T](self, path: str, request: Callable[[Api], T]) -> T:
        send = self._organization.send
        return request(self) if send is None or path.startswith(_REPOSITORIES) else send(request)

    def _pages(
        self, path: str, needs: str, page: str, max_pages: int, parameters: dict[str, str | int]
    ) -> Iterator[ResponseDocument]:
        total, seen = 0, 0
        recorded = None
        size = int(parameters.get("per_page", _PAGE_SIZE))
        target = f"{path}?{urlencode({**parameters, 'per_page': size})}"
        for answer in self.client.pages(target, max_pages=max_pages, page_size=size):
            recorded = self._record_response(answer, needs, page)
            if not isinstance(recorded.value, list):
                if "total_count" not in recorded.value:
                    raise RequestError(f"The response to {path} is not a list.", source=recorded.source)
                total = recorded.value["total_count"]
                seen += sum(len(value) for value in recorded.value.values() if isinstance(value, list))
            yield recorded
        if recorded is not None and seen < total:
            raise RequestError(f"{path} has {total} entries, but GitHub returned only {seen}.", source=recorded.source)

    def shared_pages(self, path: str, *, needs: str = "", **parameters: str) -> list[ResponseDocument]:
        """Return every page of a list that several repositories use. It is requested only once. Raises RequestError."""
        key = f"{path}?{urlencode(parameters)}"
        return self._share(key, lambda: list(self.pages(path, needs=needs, max_pages=0, **parameters)))

    def get_organization(self, owner: str) -> ResponseDocument:
        """Return an organization, which is requested only once. GitHub omits its plan for most credentials, so the
        others are tried as after a refusal. Raises RequestError."""
        path, responses = f"/orgs/{owner}", list[ResponseDocument]()
        hidden = RequestError("GitHub did not return the plan.", status=403)

        def request(api: Api) -> None:
            responses[:] = [api._record_response(api.client.get(path), "", "")]
            if "plan" not in responses[0].value:
                raise hidden

        def read() -> list[ResponseDocument]:
            try:
                self._send(path, request)
            except RequestError as error:
                if error is not hidden:
                    raise
            return responses

        return self._share(path, read)[0]

    def _share(self, key: str, request: Callable[[], list[ResponseDocument]]) -> list[ResponseDocument]:
        lists = self._organization.lists
        with self._organization.lock:
            if key not in lists:
                try:
                    lists[key] = request()
                except RequestError as error:
                    if error.is_stopped:  # the list can be read after the rate limit has ended
                        raise
                    lists[key] = error
            pages = lists[key]
        if isinstance(pages, RequestError):
            raise pages
        return pages

    def query(
        self, name: str, text: str, *, needs: str = "", page: str = "", follows: str = "", **variables: Any
    ) -> ResponseDocument:
        """Return the `data` of a GraphQL query. Raises RequestError, also for an incomplete response.

        GraphQL has no conditional requests. Instead, the recorded response is reused as long as the response with the
        SHA-256 `follows` has not changed.
        """
        key = query_key(name, **variables)
        if follows and "body" in text.lower():  # a stored description has only the tickets of one pattern
            follows += self.context.ticket_pattern
        answer = self.client.query("/graphql", {"query": text, "variables": variables}, key, follows=follows)
        recorded = self._record_response(answer, needs, page)
        value = recorded.value if isinstance(recorded.value, dict) else {}
        if value.get("errors") or not isinstance(value.get("data"), dict):
            errors = limits.errors(value)
            message = redact.remove_secrets(str(errors[0].get("message", ""))[:200]) if errors else ""
            is_refused = any(map(is_permission_error, errors))
            needs = find_missing_permissions(answer.body, errors) or needs
            error = RequestError(
                sentence(f"GitHub returned incomplete data for the query `{name}`: {message or 'no reason given'}"),
                self.permission_hint(needs, message) if is_refused else RETRY_HINT,
                source=recorded.source,
                message=message if is_refused else "",
                is_temporary=not is_refused and all(map(limits.is_server_error, errors)),
                permission=needs if is_refused else "",
                host=self.host,
                too_large=limits.is_query_too_large(errors),
            )
            raise self.client.record_failure(error, answer.request)
        if answer.follows != follows and not self.context.answers.replay:
            self.context.answers.save(msgspec.structs.replace(answer, follows=follows), self.client.audience)
        return recorded

    def archive(self, repository: str, commit: str) -> bytes:
        """Return the files of a repository at a commit as a tar.gz archive. It is downloaded only once, and only the
        last archive of a repository is kept. Raises RequestError."""
        answer = self.client.download(f"/repos/{repository}/tarball", commit)
        if answer.status != 200:
            raise RequestError(
                f"GitHub returned status {answer.status} for the files of the repository.",
                self.permission_hint("Contents: read"),
                status=answer.status,
            )
        return answer.body

    def permission_hint(self, needs: str, message: str = "") -> str:
        """Return how to get a missing permission, for the type of token in use. `message` is GitHub's error message."""
        return self.mark_access_hint(permission_hint(needs, message, self.credentials.token))

    def require_role(self, role: str, needs: str, error: RequestError) -> RequestError:
        """Return the error with the cause that the token's account lacks a role in `roles.ROLES`."""
        return RequestError(
            roles.ROLES[role].reason,
            self.mark_access_hint(roles.ROLES[role].hint(self.host)),
            status=error.status,
            message=error.message,
            source=error.source,
            permission=needs,
            role=role,
            host=self.host,
        )

    def mark_access_hint(self, hint: str) -> str:
        """Return the hint, and record that gaps with it are caused by the access of the credentials."""
        if hint:
            self._organization.access_hints.add(hint)
        return hint

    def _record_response(self, answer: StoredResponse, needs: str, page: str) -> ResponseDocument:
        self.used_permissions.add(needs)
        body = without_values(answer.request, answer.body)  # other programs can write recordings too
        answer = answer if body is answer.body else msgspec.structs.replace(answer, body=body)
        value = self.client.decode(answer)
        context, attempt = self.context, attempts.current()
        if attempt is not None and answer.request in attempt.reused:
            context = msgspec.structs.replace(context, as_of=min(context.as_of, answer.given))
        recorded = context.answered(answer, value, uri=self.client.address(answer), page=page)
        if answer.status == 200:
            return recorded
        message = redact.remove_secrets(str(value.get("message", ""))[:200]) if isinstance(value, dict) else ""
        error = RequestError(
            describe_status(answer.status, message, needs),
            self.permission_hint(needs, message),
            status=answer.status,
            message=message,
            source=recorded.source,
            permission=needs if answer.status == 403 else "",
            host=self.host,
        )
        role = roles.find_in_organization(answer.request, needs) if roles.can_be_cause(error) else ""
        if role and not is_fine_grained(message):
            raise self.require_role(role, needs, error)
        if role == "owner":  # the response does not show whether the role is missing as well
            error.hint = self.mark_access_hint(f"{error.hint} Its account must be an owner of the organization.")
        raise self.client.record_failure(error, answer.request)

    def _delay(self, response: Response) -> float:
        seconds = limits.delay(response)
        cost = self.quota.record(response)
        if not seconds and (attempt := attempts.current()):
            attempt.cost += cost
        return seconds

    def _connect(self) -> Transport:
        from auditor.collectors.github.transport import GithubTransport

        return GithubTransport(self.url, self.credentials)


def require_default_server() -> None:
    """Raise UsageError if the environment names another server than github.com."""
    named, variable = find_recipient()
    if named != PUBLIC_API:
        raise UsageError(
            "Nothing was sent to github.com, because the environment names another GitHub server, and "
            "`sources.github.api_url` is not set.",
            f"To read that server, add `api_url: {named or 'URL'}` to `sources.github` in auditor.yaml. To read "
            f"github.com, set {variable} to {PUBLIC_API}.",
        )


def _default_url(context: CollectContext) -> str:
    """Return the API for a source without `api_url`. Raises UsageError if requests could go to the wrong server."""
    if context.answers.replay or context.answers.offline:
        return PUBLIC_API
    require_default_server()
    top = git_root(context.root.absolute())
    own = git_info(top) if top else None
    remotes = [place.remote for place in context.places if not place.has_alias]
    remotes += [own.remote] if own and own.remote and not own.has_alias else []
    if host := find_other_host(remote.partition("/")[0] for remote in remotes):
        raise UsageError(
            f"Nothing was sent to github.com, because the Git remote names {host} and `sources.github.api_url` is not "
            "set.",
            f"If this is your GitHub server, set GH_HOST to {host}, and add `api_url: {build_api_url(host)}` to "
            f"`sources.github` in auditor.yaml. For github.com, add `api_url: {PUBLIC_API}`.",
        )
    return PUBLIC_API


def _locate(path: str) -> str:
    """Return the repository that a request is about, or the organization."""
    found = _REPOSITORY.match(path) or _VARIABLES.search(path)
    return f"{found[1]}/{found[2]}" if found else ORGANIZATION


def query_key(name: str, **variables: Any) -> str:
    """Return the path under which the response to a query is stored."""
    return f"/graphql#{name} {msgspec.json.encode(variables, order='sorted').decode()}"


def encode_path(name: str) -> str:
    """Encode a branch or file name as one part of a path."""
    return quote(name, safe="")
