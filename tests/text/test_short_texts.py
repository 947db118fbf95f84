"""Test the cache for functions of short texts."""

from auditor.readers.shell.expand import create_field
from auditor.readers.text.short_texts import cache_short_texts


def test_the_number_and_length_of_kept_texts_are_limited() -> None:
    calls: list[str] = []
    cached = cache_short_texts(calls.append, entries=2, length=3)
    for text in ("a", "a", "long", "long", "a", "b", "c", "a"):
        cached(text)
    assert calls == ["a", "long", "long", "b", "c", "a"]


def test_a_result_does_not_contain_the_line_of_an_earlier_argument() -> None:
    cached = cache_short_texts(lambda text: text, entries=2, length=3)
    cached(create_field("a", 7))
    assert type(cached("a")) is str
