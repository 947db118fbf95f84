"""Requests to gocdnext's REST API. Responses are recorded as sources, and errors name the role that is required."""

import re
from collections import Counter
from collections.abc import Iterator
from email.utils import parsedate_to_datetime
from typing import Any
from urllib.parse import quote, urlencode, urlsplit

import msgspec
from msgspec import UNSET, UnsetType

from auditor.collectors.gocdnext import SERVER_VARIABLES, TOKEN
from auditor.collectors.gocdnext.server.missing import Missing
from auditor.collectors.gocdnext.server.records import Entry
from auditor.evidence.context import CollectContext
from auditor.model.question import AnswerType
from auditor.model.titles import outline_titles
from auditor.readers.http import authentication
from auditor.readers.http.client import MAX_PAGES, Client, Server, Transport
from auditor.readers.http.errors import RETRY_HINT, RequestError
from auditor.readers.http.json_bodies import JsonObject, edit_objects
from auditor.readers.http.response_store import StoredResponse
from auditor.readers.text.json_locations import ResponseDocument
from auditor.readers.text.times import now, parse_time

ROOT = "/api/v1"
SET_TOKEN = f"Set {TOKEN} to the token of a service account with the role `viewer`, and {SERVER_VARIABLES[TOKEN]} to its server."
ADMIN_HINT = "Set `sources.gocdnext.admin_file` or `admin_url`, or use a token with the role `admin`."
MAX_FAILURES = 2
"""Server errors after which requests of the same type are no longer sent, because each is retried for seconds."""
_NEEDS_MAINTAINER = ("/crons", "/pr-head-config", "/deploy-targets")
_ID = re.compile(r"[0-9a-f-]{36}")


def path_of(*parts: str, **parameters: str | int) -> str:
    """Return a path below the root of the API. The parts can contain any text."""
    path = "".join(f"/{quote(part, safe='').replace('..', '%2E%2E')}" for part in parts)
    return f"{path}?{urlencode(parameters)}" if parameters else path


class Responses:
    """Decodes the responses of a server, wherever they come from. All methods raise Missing."""

    def fetch(self, path: str, page: str = "") -> ResponseDocument:
        """Return the response for a path below the root of the API. `page`: the path of the web page with this data."""
        raise NotImplementedError

    def get[T](self, path: str, record: type[T], page: str = "") -> tuple[T, ResponseDocument]:
        """Return a response as a record."""
        document = self.fetch(path, page)
        return _convert(document.value, record, path, document), document

    def entries[E: Entry](self, path: str, key: str, record: type[E], show: str = "name", page: str = "") -> list[E]:
        """Return a list that has no pages. `show`: the field that reports quote."""
        return entries_of(self.fetch(path, page), path, key, record, show)

    def paged[E: Entry](self, path: str, key: str, record: type[E], show: str = "name", page: str = "") -> Iterator[E]:
        """Yield the entries of a list with pages. `path` contains `limit`. Pages are requested as they are needed."""
        offset = 0
        for _ in range(MAX_PAGES):
            document = self.fetch(f"{path}&offset={offset}" if offset else path, page)
            entries = entries_of(document, path, key, record, show)
            yield from entries
            offset += len(entries)
            total, limit = document.value.get("total"), document.value.get("limit")
            if isinstance(total, int) and offset < total and not entries:
                reason = f"{_name(path)} has {total} entries, but gocdnext returned only {offset}."
                raise Missing(reason, RETRY_HINT, document.source, values=(_name(path),))
            if offset >= total if isinstance(total, int) else len(entries) < (limit if isinstance(limit, int) else 1):
                return
        raise too_many_pages(path)


def too_many_pages(path: str) -> Missing:
    """Return the error for a list that exceeds the limit."""
    reason = f"{_name(path)} has more than {MAX_PAGES} pages."
    hint = "Set a shorter `sources.gocdnext.since`."
    return Missing(reason, hint, code="gocdnext.too-many-pages", values=(_name(path),), hint_type="source")


def entries_of[E: Entry](
    document: ResponseDocument, path: str, key: str, record: type[E], show: str = "name"
) -> list[E]:
    """Return the list under `key` of a response, each entry with its location. Raises Missing."""
    values = document.value.get(key, False) if isinstance(document.value, dict) else False
    if values is None:  # an empty list in Go
        return []
    if not isinstance(values, list):
        raise _unexpected(path, f"it has no list `{key}`", document)
    entries = []
    for at, value in document.each(key, show=show):
        entry = _convert(value, record, path, document)
        entry.location = at
        entries.append(entry)
    return entries


def _convert[T](value: Any, record: type[T], path: str, document: ResponseDocument) -> T:
    try:
        return msgspec.convert(value, record)
    except msgspec.ValidationError as error:
        raise _unexpected(path, str(error)[:120], document) from None


def _unexpected(path: str, problem: str, document: ResponseDocument) -> Missing:
    hint = "Check that `sources.gocdnext.url` is the URL of gocdnext 0.93 or later."
    reason = f"The response to {_name(path)} has an unexpected format: {problem}."
    values = (_name(path),)
    return Missing(reason, hint, document.source, code="gocdnext.unexpected-format", values=values, hint_type="source")


def _name(path: str) -> str:
    return ROOT + path.partition("?")[0]


class Api(Responses):
    """A server, with the token in the environment variable `variable`. "" sends no credentials."""

    def __init__(self, url: str, variable: str, context: CollectContext, option: str = "url") -> None:
        self.url, self.context = url.rstrip("/").removesuffix(ROOT), context
        self.host = urlsplit(self.url).netloc + urlsplit(self.url).path
        self.skew = 0
        """Seconds by which the clock of the server is ahead, according to its last response."""
        uses_network = not (context.answers.replay or context.answers.offline)
        self._login = authentication.ANONYMOUS
        if variable and uses_network:
            self._login = authentication.read_token(variable, SERVER_VARIABLES[variable])
        self._suffix = "" if variable else "#anonymous"
        server = Server(
            self.url,
            "gocdnext",
            option=f"sources.gocdnext.{option}",
            headers={"Accept": "application/json"},
            key_prefix=self.host if variable else f"anonymous@{self.host}",
            kept_headers=frozenset({"content-type", "date"}),
            reduce=_without_titles,
        )
        self.client = Client(server, self._login, context.answers, self._connect)
        self.temporary_errors: list[Missing] = []
        """The errors of requests that may succeed later."""
        self._failures: Counter[str] = Counter()
        self._errors: dict[str, RequestError] = {}

    def _connect(self) -> Transport:
        from auditor.readers.http.transport import HttpTransport

        return HttpTransport(self.url, self._login)

    def request(self, path: str) -> StoredResponse:
        """Return the response for a path, whatever its status. Raises Missing, and UsageError for a rejected token."""
        kind = _ID.sub("ID", path.partition("?")[0])
        error = self._errors.get("") or self._errors.get(kind)
        if error is None:
            try:
                answer = self.client.get(ROOT + path)
            except RequestError as failure:
                error = failure
            else:
                self.skew = self._measure_skew(answer)
                return answer
            self._failures[kind] += error.status >= 500
            if error.is_unreachable or self._failures[kind] >= MAX_FAILURES:
                self._errors["" if error.is_unreachable else kind] = error
        reason = error.reason.replace(self.client.server.key_prefix + ROOT, ROOT)
        request = "" if error.is_unreachable or error.is_stopped else path
        missing = Missing(reason, error.hint, values=error.values, hint_type=error.hint_type, request=request)
        if error.unrecorded:
            self.client.answers.unrecorded.add(missing.reason)
        if error.is_transient:
            self.client.answers.outages.reasons.add(reason)
        self.temporary_errors.append(missing)
        raise missing

    def record(self, answer: StoredResponse, value: Any, page: str = "") -> ResponseDocument:
        """Record a response as a source."""
        uri = self.client.address(answer) + self._suffix
        return self.context.answered(answer, value, uri=uri, page=self.url + page if page else "")

    def fetch(self, path: str, page: str = "") -> ResponseDocument:
        return self.decode(self.request(path), path, page)

    def decode(self, answer: StoredResponse, path: str, page: str = "") -> ResponseDocument:
        """Return the JSON of a successful response. Raises Missing."""
        if answer.status != 200:
            source = self.record(answer, {"status": answer.status}).source
            needs_admin = answer.status in {401, 403} and path.startswith("/admin/")
            reason, hint = _explain_status(answer.status, path)
            is_setting = needs_admin or (path == "/projects" and answer.status != 401)
            values = () if needs_admin or answer.status == 401 else (str(answer.status), _name(path))
            hint_type: AnswerType | UnsetType = "source" if is_setting else UNSET
            raise Missing(reason, hint, source, values=values, hint_type=hint_type, needs_admin=needs_admin)
        try:
            return self.record(answer, self.client.decode(answer), page)
        except RequestError:
            hint = f"Check `{self.client.server.option}`, and that no login page is in front of the API."
            source = self.record(answer, {"status": answer.status}).source
            reason = f"The response to {_name(path)} is not JSON."
            missing = Missing(reason, hint, source, values=(_name(path),), hint_type="source", request=path)
            self.client.answers.outages.reasons.add(missing.reason)
            self.temporary_errors.append(missing)
            raise missing from None

    def _measure_skew(self, answer: StoredResponse) -> int:
        """Compare the header `Date` with the time of the response and with the time of the audit. The smaller difference
        counts, because `--as-of` can name an earlier time."""
        try:
            clock = parsedate_to_datetime(answer.headers.get("date", ""))
            own = [parse_time(time) for time in (answer.given or self.context.answers.now or now(), self.context.as_of)]
            return min((int((clock - time).total_seconds()) for time in own), key=abs)
        except ValueError, TypeError:
            return 0


def _explain_status(status: int, path: str) -> tuple[str, str]:
    """Return the reason and the hint for a response with an error status."""
    name = _name(path)
    if status == 401:
        return "gocdnext requires a token.", ADMIN_HINT if path.startswith("/admin/") else SET_TOKEN
    if status == 403 and path.startswith("/admin/"):
        return "Only an administrator of gocdnext can read its users, groups and audit log.", ADMIN_HINT
    if status == 403 and name.endswith(_NEEDS_MAINTAINER):
        return f"Only a maintainer of gocdnext can read {name}.", "Use a token with the role `maintainer`."
    if status == 404 and path.startswith("/projects/"):
        return f"gocdnext did not find {name}. The project may have been renamed or deleted.", RETRY_HINT
    hint = "Check `sources.gocdnext.url`." if path == "/projects" else ""
    return f"gocdnext returned status {status} for {name}.", hint


def _without_titles(_request: str, body: bytes) -> bytes:
    """Return a response without the titles of the commits and pull requests of its runs. No fact contains them."""

    def reduce(objects: list[JsonObject]) -> None:
        for each in objects:
            if isinstance(commit := each.get("latest_run_meta"), dict):
                outline_titles(commit, "message")
            if isinstance(cause := each.get("cause_detail"), dict):
                outline_titles(cause, *(name for name in cause if name.endswith(("title", "message"))))

    return edit_objects(body, reduce) if b'"latest_run_meta"' in body or b'"cause_detail"' in body else body
