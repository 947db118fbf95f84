"""Keep GitHub's responses in the cache of the run store, because a CI job starts without the user's cache.

With them, the next run sends conditional requests, and continues a run that reached the rate limit. More people
can read a store than a repository, so files and responses with secrets are omitted, and requested again.
"""

import contextlib
import gzip
import io
import re
import zlib
from collections.abc import Iterable, Iterator
from typing import Protocol

import msgspec

from auditor.readers.http.response_store import ResponseStore, StoredResponse, has_files
from auditor.readers.text import redact

NAME = "github-responses"
MAX_BYTES = 256 * 1024 * 1024
"""The compressed size from which further responses are omitted."""
_GITHUB = re.compile(r"POST /graphql#|GET (?:credential-\d+:)?/(?:repos|repositories|orgs|users?)\b")
_CLONE_TOKEN = re.compile(rb'("temp_clone_token":\s*")[^"]+')
"""A token in the settings of each private repository, which no collector reads."""
_Record = tuple[StoredResponse, str]
"""A response and its audience."""


class RunCache(Protocol):
    """The objects that a run keeps for the next one. A name consists of lowercase letters, digits and hyphens.

    Neither method raises an error: without the cache, an audit only sends more requests.
    """

    def load(self, name: str) -> bytes | None:
        """Return the data that the previous run saved, or None if it is missing, changed or unreadable."""

    def save(self, name: str, data: bytes) -> None:
        """Keep an object for the next run."""


@contextlib.contextmanager
def kept(cache: RunCache, answers: ResponseStore) -> Iterator[None]:
    """Restore the responses of the previous run, and save those that the next run can use."""
    earlier = _restore(cache.load(NAME) or b"", answers)
    yield
    requests = {request for request in answers.used or () if _GITHUB.match(request)}
    requests |= answers.checkpoints.keys()
    if not answers.checkpoints or any(answers.checkpoints.values()):
        requests |= earlier  # this run did not reach all repositories
    cache.save(NAME, _pack(sorted(requests), answers))


def _restore(data: bytes, answers: ResponseStore) -> set[str]:
    """Store the responses that are newer than those in the folder. Return the requests of all."""
    requests: set[str] = set()
    errors = (OSError, EOFError, zlib.error, msgspec.MsgspecError)
    with contextlib.suppress(*errors), gzip.GzipFile(fileobj=io.BytesIO(data)) as stream:
        while size := int.from_bytes(stream.read(4)):
            answer, audience = msgspec.msgpack.decode(stream.read(size), type=_Record)
            requests.add(answer.request)
            local = answers.find_with_audience(answer.request)
            if local is None or local[0].given < answer.given:
                msgspec.structs.replace(answers, now=answer.given).save(answer, audience)
    return requests


def _pack(requests: Iterable[str], answers: ResponseStore) -> bytes:
    packed = io.BytesIO()
    with gzip.GzipFile(fileobj=packed, mode="wb", compresslevel=1, mtime=0) as stream:
        for request in requests:
            if packed.tell() < MAX_BYTES and (record := _find_without_secrets(request, answers)):
                data = msgspec.msgpack.encode(record)
                stream.write(len(data).to_bytes(4) + data)
    return packed.getvalue()


def _find_without_secrets(request: str, answers: ResponseStore) -> _Record | None:
    """Return a stored response, or None if it may contain a secret. A redacted response could give other facts."""
    record = None if has_files(request) else answers.find_with_audience(request)
    if record is None or not _GITHUB.match(request):  # a checkpoint contains only names and times
        return record
    answer, audience = record
    body = _CLONE_TOKEN.sub(rb"\1" + redact.MARK.encode(), answer.body)
    text = body.decode(errors="replace")
    return (msgspec.structs.replace(answer, body=body), audience) if redact.remove_secrets(text) == text else None
