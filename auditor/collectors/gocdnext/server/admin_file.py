"""The file in which an administrator saves the administrative responses, so that audits need no token of theirs."""

from contextlib import suppress
from datetime import UTC
from pathlib import Path
from typing import Any, Literal

import msgspec
from msgspec import Struct

from auditor.collectors.gocdnext.server.admin import COLLECT_AGAIN, Admin, AdminSource
from auditor.collectors.gocdnext.server.api import ROOT, Responses
from auditor.collectors.gocdnext.server.missing import Missing
from auditor.collectors.gocdnext.server.records import Time
from auditor.evidence.context import CollectContext
from auditor.readers.text.encoding import decode_text
from auditor.readers.text.files import Unreadable
from auditor.readers.text.json_locations import ResponseDocument
from auditor.words import sentence

MAX_BYTES = 128 * 1024 * 1024


class AdminFile(Struct, frozen=True):
    """The content of the file."""

    format: Literal[1]
    url: str
    """URL of the server."""
    start: Time
    """Time from which the audit log was read."""
    collected: Time
    responses: dict[str, Any]
    """Path below the root of the API -> its response."""


class _Recorder(Responses):
    """Keeps the responses of a server."""

    def __init__(self, server: Responses) -> None:
        self.server = server
        self.responses: dict[str, Any] = {}

    def fetch(self, path: str, page: str = "") -> ResponseDocument:
        document = self.server.fetch(path, page)
        self.responses[path] = document.value
        return document


def write(source: AdminSource, url: str) -> bytes:
    """Return the file with the users, groups, compliance policies and audit log of a server. Raises Missing."""
    recorder = _Recorder(source.responses)
    admin = Admin(lambda: AdminSource(recorder, source.start, source.end))
    admin.users()
    for group in admin.groups().values():
        admin.members(group)
    for read in (admin.service_accounts, admin.policies):
        with suppress(Missing):  # a proxy may not forward these paths, and most controls do not need them
            read()
    admin.additions()
    admin.log(source.start, source.end)
    return _indent(AdminFile(1, url, source.start, source.end, recorder.responses)) + b"\n"


class _SavedResponses(Responses):
    """The responses in a file. Each becomes a source of its own."""

    def __init__(self, name: str, file: AdminFile, context: CollectContext) -> None:
        self.name, self.file, self.context = name, file, context

    def fetch(self, path: str, page: str = "") -> ResponseDocument:
        if path not in self.file.responses:
            reason = f"{self.name} does not contain {ROOT}{path}."
            raise Missing(reason, COLLECT_AGAIN, code="gocdnext.incomplete-admin-file", values=(path,))
        value = self.file.responses[path]
        document = self.context.rendered(f"{self.name}#{path}", _indent(value), query=f"GET {ROOT}{path}")
        return ResponseDocument(document.source, value)


def read(path: Path, url: str, context: CollectContext) -> AdminSource:
    """Return the responses in a file, which must be from the server at `url`. Raises Missing."""
    name = context.uri(path)
    try:
        document = context.document(path, within=path.resolve().parent, limit=MAX_BYTES)
    except Unreadable as error:
        hint = "Correct `sources.gocdnext.admin_file`."
        reason = sentence(f"{name} could not be read: {error.reason}")
        raise Missing(
            reason, hint, context.mention(path).source, code="file.unreadable", values=(name,), hint_type="source"
        ) from None
    try:
        file = msgspec.json.decode(decode_text(document.data).text, type=AdminFile)
    except (msgspec.MsgspecError, RecursionError) as error:
        reason = f"{name} is not a file of `auditor collect --admin-only`: {str(error)[:120]}."
        raise Missing(
            reason, COLLECT_AGAIN, document.source, code="gocdnext.invalid-admin-file", values=(name,)
        ) from None
    if file.url.lower() != url.lower():
        reason = f"{name} is from another server than {url}."
        raise Missing(reason, COLLECT_AGAIN, document.source, code="gocdnext.foreign-admin-file", values=(name, url))
    start, end = file.start.astimezone(UTC), file.collected.astimezone(UTC)
    return AdminSource(_SavedResponses(name, file, context), start, end, name)


def _indent(value: Any) -> bytes:
    return msgspec.json.format(msgspec.json.encode(value), indent=2)
