"""Remove literal secrets from everything that a collector yields, before it enters the evidence.

Texts that are shortened first, or that also go to the register or the terminal, are redacted where they are read.
"""

from collections.abc import Callable, Iterable
from fnmatch import fnmatchcase
from itertools import compress
from operator import attrgetter
from typing import Any

from msgspec import Struct
from msgspec.structs import astuple, replace

from auditor.evidence.consistency import list_values
from auditor.evidence.context import CollectContext
from auditor.model.evidence import Assumed
from auditor.model.gap import Gap
from auditor.model.place import At
from auditor.model.record import Fact
from auditor.readers.text import redact
from auditor.readers.text.text_cache import cache_by_text

_SOURCE = attrgetter("source")
_remove_secrets = cache_by_text(redact.remove_secrets)


class Redactor:
    """Redacts the output of one run of a collector.

    A secret in a file is also removed where a fact repeats it without its key. This applies to all files
    of a repository that the collector has read so far.
    """

    def __init__(self, context: CollectContext) -> None:
        self._context = context
        self._by_repository: dict[str, redact.KnownValues] = {}
        self._identities: dict[str, dict[str, int]] = {}
        """Redacted ID -> the IDs that it stands for, with a number."""
        self._repositories: dict[str, str] = {}
        """The URI of a source -> its repository."""
        context.ledger.take_secrets()

    def record[T](self, record: T, sources: Iterable[str] = ()) -> T:
        """Return a record without secrets. `sources`: the IDs of the sources that it refers to."""
        record, known = without_secrets(record), self._known_values(sources)
        return _map_texts(record, lambda text: self._remove_known(text, known)) if known else record

    def fact(self, identity: str, fact: Fact) -> tuple[str, Fact, list[At]]:
        """Return the ID and the fact without secrets, and its locations. IDs that differ only in a secret get a number."""
        values = list_values(fact)
        values.texts.append(identity)
        is_clean = _are_clean(values.texts) and (not values.others or without_secrets(values.others) is values.others)
        if is_clean and not self._known_values(map(_SOURCE, values.places)):
            return identity, fact, values.places
        sources = set(map(_SOURCE, values.places))
        redacted, fact = self.record(identity, sources), self.record(fact, sources)
        if redacted != identity:
            numbers = self._identities.setdefault(redacted, {})
            number = numbers.setdefault(identity, len(numbers) + 1)
            redacted += f"~{number}" if number > 1 else ""
        return redacted, fact, values.places

    def _remove_known(self, text: str, known: list[redact.KnownValues]) -> str:
        """Return a text without these secrets. A name in `scope.production` stays, because a change could otherwise hide
        a production namespace or image from the policies by declaring it as a password."""
        redacted = redact.remove_values(text, known)
        if redacted == text or " " in text:
            return redacted
        patterns = (pattern for patterns in astuple(self._context.scope.production) for pattern in patterns or ())
        return text if any(fnmatchcase(text, p) and not fnmatchcase(redacted, p) for p in patterns) else redacted

    def _known_values(self, sources: Iterable[str]) -> list[redact.KnownValues]:
        """Return the secrets of the repositories of these sources."""
        ledger = self._context.ledger
        for source, values in ledger.take_secrets():
            repository, scope = self._repository(source), self._context.scope
            names = f"{repository} {ledger.sources[source].uri} {scope.organization} {scope.production}"
            known = self._by_repository.setdefault(repository, redact.KnownValues(public=repository))
            known.add(value for value in values if value not in names)  # IDs consist of these names
        if not self._by_repository:
            return []
        sources = {source for source in sources if source in ledger.sources}
        repositories = self._by_repository.keys() & set(map(self._repository, sources))
        return [self._by_repository[repository] for repository in repositories]

    def _repository(self, source: str) -> str:
        uri = self._context.sources[source].uri
        if uri not in self._repositories:
            self._repositories[uri] = self._context.place_of(self._context.root / uri).name
        return self._repositories[uri]


def _are_clean(texts: list[str]) -> bool:
    """Return whether `redact` finds no secret in these texts."""
    return list(map(_remove_secrets, texts)) == texts


def without_secrets[T](record: T) -> T:
    """Return a record without the secrets that its own texts show."""
    redacted: T = _map_texts(record, _remove_secrets)
    return redacted


def _map_texts(value: Any, change: Callable[[str], str]) -> Any:
    """Return a value with all of its texts changed, or the same object if none changes."""
    if type(value) is str:
        text = change(value)
        return value if text == value else text
    if isinstance(value, list):
        items = [change(item) if type(item) is str else _map_texts(item, change) for item in value]
        return value if items == value else items
    if type(value) is tuple:
        texts = tuple(_map_texts(item, change) for item in value)
        return value if texts == value else texts
    if isinstance(value, dict):
        entries = {key: _map_entry(key, item, change) for key, item in value.items()}
        return value if entries == value else entries
    if type(value) is At or not isinstance(value, Struct):
        return value
    if isinstance(value, Gap | Assumed):
        value = _drop_changed_values(value, change)
    for name, old in compress(zip(value.__struct_fields__, values := astuple(value), strict=True), values):
        if type(old) is str:
            value = value if (new := change(old)) == old else replace(value, **{name: new})
        elif type(old) is not At and (new := _map_texts(old, change)) is not old:
            value = replace(value, **{name: new})
    return value


def _drop_changed_values(record: Gap | Assumed, change: Callable[[str], str]) -> Any:
    """Return a record without the values that `change` removes from its sentence. Alone, they do not look like secrets."""
    sentence = record.reason if isinstance(record, Gap) else record.value
    if not record.values or (changed := change(sentence)) == sentence:
        return record
    return replace(record, values=tuple(each for each in record.values if each not in sentence or each in changed))


def _map_entry(key: str, value: Any, change: Callable[[str], str]) -> Any:
    changed = _map_texts(value, change)
    return redact.MARK if type(changed) is str and redact.is_secret_entry(key, changed) else changed
