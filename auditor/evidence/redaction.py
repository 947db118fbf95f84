"""Mask recognized secrets in the values that facts and gaps keep, such as the password in the address of a repository.

Texts that are shortened first, or that also go to the register or the terminal, are redacted where they are read.
"""

from collections.abc import Callable
from itertools import compress
from typing import Any

from msgspec import Struct
from msgspec.structs import astuple, replace

from auditor.evidence.consistency import list_values
from auditor.model.evidence import Assumed
from auditor.model.gap import Gap
from auditor.model.place import At
from auditor.model.question import Answer
from auditor.model.record import Fact
from auditor.readers.text import redact
from auditor.readers.text.text_cache import cache_by_text

_remove_secrets = cache_by_text(redact.remove_secrets)


class Redactor:
    """Redacts the facts of one run of a collector."""

    def __init__(self) -> None:
        self._identities: dict[str, dict[str, int]] = {}
        """Redacted ID -> the IDs that it stands for, with a number."""

    def fact(self, identity: str, fact: Fact) -> tuple[str, Fact, list[At]]:
        """Return the ID and the fact without secrets, and its locations. IDs that differ only in a secret get a number."""
        values = list_values(fact)
        values.texts.append(identity)
        if _are_clean(values.texts) and (not values.others or without_secrets(values.others) is values.others):
            return identity, fact, values.places
        redacted = without_secrets(identity)
        if redacted != identity:
            numbers = self._identities.setdefault(redacted, {})
            number = numbers.setdefault(identity, len(numbers) + 1)
            redacted += f"~{number}" if number > 1 else ""
        return redacted, without_secrets(fact), values.places


def _are_clean(texts: list[str]) -> bool:
    """Return whether `redact` finds no secret in these texts."""
    return list(map(_remove_secrets, texts)) == texts


def without_secrets[T](record: T) -> T:
    """Return a record without the secrets that its own texts show."""
    redacted: T = map_texts(record, _remove_secrets)
    return redacted


def map_texts(value: Any, change: Callable[[str], str]) -> Any:
    """Return a value with all of its texts changed, or the same object if none changes."""
    if type(value) is str:
        text = change(value)
        return value if text == value else text
    if isinstance(value, list):
        items = [change(item) if type(item) is str else map_texts(item, change) for item in value]
        return value if items == value else items
    if type(value) is tuple:
        texts = tuple(map_texts(item, change) for item in value)
        return value if texts == value else texts
    if isinstance(value, dict):
        entries = {key: _map_entry(key, item, change) for key, item in value.items()}
        return value if entries == value else entries
    # In an answer, the command that sets a token would look like a secret.
    if type(value) in {At, Answer} or not isinstance(value, Struct):
        return value
    if isinstance(value, Gap | Assumed):
        value = _drop_changed_values(value, change)
    for name, old in compress(zip(value.__struct_fields__, values := astuple(value), strict=True), values):
        if type(old) is str:
            value = value if (new := change(old)) == old else replace(value, **{name: new})
        elif type(old) is not At and (new := map_texts(old, change)) is not old:
            value = replace(value, **{name: new})
    return value


def _drop_changed_values(record: Gap | Assumed, change: Callable[[str], str]) -> Any:
    """Return a record without the values that `change` removes from its sentence. Alone, they do not look like secrets."""
    sentence = record.reason if isinstance(record, Gap) else record.value
    if not record.values or (changed := change(sentence)) == sentence:
        return record
    return replace(record, values=tuple(each for each in record.values if each not in sentence or each in changed))


def _map_entry(key: str, value: Any, change: Callable[[str], str]) -> Any:
    changed = map_texts(value, change)
    return redact.MARK if type(changed) is str and redact.is_secret_entry(key, changed) else changed
