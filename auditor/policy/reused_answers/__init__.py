"""Reuse the engine's answers of the previous audit for the documents that did not change.

The key of an answer is the hash of everything that it depends on: build, engine, policies, parameters, the controls of
the query, and the document. The time of the audit is part of the key only for the controls that may read it, so their
answers are kept separately. Errors are not kept.
"""

from __future__ import annotations

import hashlib
from collections import deque
from collections.abc import Iterable, Iterator, Sequence
from contextlib import suppress

import msgspec
from msgspec import Struct

from auditor.evidence.reuse import RunCache
from auditor.policy.engine import Answers, Outcome, Policies, Value
from auditor.policy.library import Library
from auditor.policy.reused_answers.time_dependence import TIME_FIELDS, controls_reading_time
from auditor.readers import deflate

CACHE_NAME = "answers"

_decode_fields = msgspec.json.Decoder(dict[str, msgspec.Raw]).decode
_decode_values = msgspec.json.Decoder(dict[str, Value]).decode


class _Document(Struct):
    """A document whose answers were not returned yet."""

    name: str
    keys: tuple[bytes, bytes]
    """Keys for the controls that do not read the time, and for those that do."""
    answers: Answers | None = None
    """New answers of the engine."""
    is_waiting: bool = False


class ReusingPolicies(Policies):
    """Policies that pass only changed documents to the engine. Call `save` after the last query."""

    def __init__(self, policies: Policies, cache: RunCache, library: Library, identity: bytes) -> None:
        """`identity`: everything besides the query that answers depend on, including the library."""
        self._policies, self._cache, self._identity = policies, cache, hashlib.sha256(identity).digest()
        self._earlier: dict[bytes, bytes] = {}
        self._used: dict[bytes, bytes] = {}
        """Key -> compressed JSON of the answers, for the queries of this audit."""
        with suppress(msgspec.MsgspecError):
            self._earlier = msgspec.msgpack.decode(cache.load(CACHE_NAME) or b"", type=dict[bytes, bytes])
        names = self._earlier.get(self._identity) or " ".join(sorted(controls_reading_time(library))).encode()
        self._used[self._identity] = names  # finding them takes longer than reusing the answers of 100 repositories
        self._reading_time = set(names.decode().split())

    def save(self) -> None:
        """Replace the cache with the answers that this audit used."""
        if self._used != self._earlier:
            self._cache.save(CACHE_NAME, msgspec.msgpack.encode(self._used))

    def ask(self, controls: Sequence[str], document: bytes, *, timeout: float) -> Answers:
        """See `Policies.ask`."""
        return dict(self.ask_many(controls, [("", document)], timeout=timeout, jobs=1))[""]

    def ask_many(
        self, controls: Sequence[str], documents: Iterable[tuple[str, bytes]], *, timeout: float, jobs: int = 0
    ) -> Iterator[tuple[str, Answers]]:
        """See `Policies.ask_many`."""
        timeless = [control for control in controls if control not in self._reading_time]
        timed = [control for control in controls if control in self._reading_time]
        query = hashlib.sha256(msgspec.json.encode([self._identity, controls])).digest()
        pending: deque[_Document] = deque()
        asked: deque[_Document] = deque()
        outdated: list[tuple[_Document, bytes]] = []  # only the time changed; compressed, because these can be all

        def changed() -> Iterator[tuple[str, bytes]]:
            for name, data in documents:
                document = _Document(name, _keys(query, data))
                pending.append(document)
                if timeless and document.keys[0] not in self._earlier:
                    document.is_waiting = True
                    asked.append(document)
                    yield name, data
                elif timed and document.keys[1] not in self._earlier:
                    document.is_waiting = True
                    outdated.append((document, deflate.compress(data)))

        def finished() -> Iterator[tuple[str, Answers]]:
            while pending and not pending[0].is_waiting:
                document = pending.popleft()
                yield document.name, self._answers(document, (timeless, timed))

        for _, answers in self._policies.ask_many(controls, changed(), timeout=timeout, jobs=jobs):
            self._keep(asked.popleft(), answers, (timeless, timed))
            yield from finished()
        if outdated:
            again = ((document.name, deflate.decompress(data)) for document, data in outdated)
            for number, (_, answers) in enumerate(self._policies.ask_many(timed, again, timeout=timeout, jobs=jobs)):
                self._keep(outdated[number][0], answers, ((), timed))
                yield from finished()
        yield from finished()

    def evaluate(self, reference: str, document: bytes, *, timeout: float) -> Outcome:
        """See `Policies.evaluate`."""
        return self._policies.evaluate(reference, document, timeout=timeout)

    def close(self) -> None:
        """See `Policies.close`."""
        self._policies.close()

    def _keep(self, document: _Document, answers: Answers, parts: Iterable[Sequence[str]]) -> None:
        """Keep the new answers for a document. `parts`: the controls for each of its keys."""
        document.answers, document.is_waiting = answers, False
        for key, controls in zip(document.keys, parts, strict=True):
            values = {control: answers[control] for control in controls}
            if values and all(isinstance(value, Value) for value in values.values()):
                with suppress(UnicodeEncodeError):
                    self._used[key] = deflate.compress(msgspec.json.encode(values))

    def _answers(self, document: _Document, parts: Iterable[Sequence[str]]) -> Answers:
        """Return the new answers for a document, and the earlier ones for all other controls."""
        answers = dict(document.answers or {})
        document.answers = None
        for key, controls in zip(document.keys, parts, strict=True):
            if controls and controls[0] not in answers:
                self._used[key] = self._earlier[key]
                answers.update(_decode_values(deflate.decompress(self._earlier[key])))
        return answers


def _keys(query: bytes, document: bytes) -> tuple[bytes, bytes]:
    """Return the hashes of a query and a document, without and with the time of the audit."""
    time, rest = _split_time(document)
    digest = hashlib.sha256(query)
    digest.update(rest)
    timeless = digest.digest()
    digest.update(time)
    return timeless, digest.digest()


def _split_time(document: bytes) -> tuple[bytes, bytes]:
    """Return the time in a document, and all other fields. Those from `Shards` need not be decoded."""
    first, _, rest = document.partition(b"\n")
    with suppress(msgspec.DecodeError):
        if rest and tuple(_decode_fields(first.removesuffix(b",") + b"}")) == TIME_FIELDS:
            return first, rest
    fields = _decode_fields(document)
    time = {name: fields.pop(name, None) for name in TIME_FIELDS}
    return msgspec.json.encode(time), msgspec.json.encode(fields)
