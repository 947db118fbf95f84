"""Mask recognized secrets in the values that facts and gaps keep, such as the password in the address of a repository.

Texts that are shortened first, or that also go to the register or the terminal, are redacted where they are read.
"""

import re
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
from auditor.words import OMITTED

_remove_secrets = cache_by_text(redact.remove_secrets)
_URL_WITH_DATA = re.compile(r"(\b(?:https?|git|ssh|oci|s3|gs)://[^\s?#`'\"<>]{1,2000})([?#][^\s`'\"<>]*)")
_QUERY_VALUE = re.compile(r"([?&](?!(?:ref|version)=)[\w.%-]+=)(?![$…{]|\[redacted\])[^&#]*[^&#.,:;)]")
"""`ref` and `version` show whether an address is pinned. References such as `$TOKEN` stay readable."""
_FILE = re.compile(r"\.(?:bash|gz|json|ps1|py|sh|tgz|ya?ml|zip)$")
_FRAGMENT = re.compile(r"#(?!L\d+\b)[^#]*[^#.,:;)]")


def remove_url_data(text: str) -> str:
    """Return a text without the query values of its URLs, and without the fragments of URLs of files. Other fragments
    have a meaning, such as the branch of a repository or the user of an OIDC issuer."""

    def remove(url: re.Match[str]) -> str:
        data = _QUERY_VALUE.sub(rf"\1{OMITTED}", url[2])
        return url[1] + (_FRAGMENT.sub(f"#{OMITTED}", data, count=1) if _FILE.search(url[1]) else data)

    return _URL_WITH_DATA.sub(remove, text) if "://" in text else text


@cache_by_text
def _remove_secrets_and_url_data(text: str) -> str:
    return remove_url_data(redact.remove_secrets(text))


class Redactor:
    """Redacts the facts and gaps of one run of a collector. `keeps_links`: its URLs are links to pages and requests, and
    do not come from audited files."""

    def __init__(self, *, keeps_links: bool) -> None:
        self._clean = _remove_secrets if keeps_links else _remove_secrets_and_url_data
        self._identities: dict[str, dict[str, int]] = {}
        """Redacted ID -> the IDs that it stands for, with a number."""
        self._previous: set[str] = set()
        """The texts of the last fact without secrets. The next fact usually repeats most of them."""

    def fact(self, identity: str, fact: Fact) -> tuple[str, Fact, list[At]]:
        """Return the ID and the fact without secrets, and its locations. IDs that differ only in a secret get a number."""
        values = list_values(fact)
        texts = {identity, *values.texts}
        are_texts_clean = all(self._clean(text) == text for text in texts - self._previous)
        if are_texts_clean and (not values.others or self.redact(values.others) is values.others):
            self._previous = texts
            return identity, fact, values.places
        redacted = self.redact(identity)
        if redacted != identity:
            numbers = self._identities.setdefault(redacted, {})
            number = numbers.setdefault(identity, len(numbers) + 1)
            redacted += f"~{number}" if number > 1 else ""
        return redacted, self.redact(fact), values.places

    def redact[T](self, record: T) -> T:
        redacted: T = map_texts(record, self._clean)
        return redacted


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
