"""Plurals, lists and shortened texts."""

import re
from pathlib import Path

import pytest

from auditor import words

INLINE_FORMS = re.compile(
    r"""\[:80\]|and \{[^{}]+\} more|['"]s['"] \* \(|['"]s['"] if len\(|['"], ['"]\.join\(\w+\[:-1\]\)"""
)


def test_words_match_their_number():
    """Only 1 has the singular. Commas can be left out."""
    assert [words.plural(count, "run") for count in (0, 1, 1000)] == ["0 runs", "1 run", "1,000 runs"]
    assert words.plural(1000, "entry", "entries", commas=False) == "1000 entries"
    assert [words.inflect(count, "is", "are") for count in (0, 1, 2)] == ["are", "is", "are"]


def test_only_the_last_word_follows_the_conjunction():
    assert [words.join_words(list("abc"[:count])) for count in range(4)] == ["", "a", "a and b", "a, b and c"]
    assert words.join_words(["a", "b", "c"], "or") == "a, b or c"
    assert words.join_quoted(["a", "b"]) == "`a`, `b`"


def test_long_lists_count_the_omitted_entries():
    """A list that fits has no count."""
    assert [words.shorten_list(["a", "b", "c"], most) for most in (2, 3, 4)] == ["a, b and 1 more", *["a, b, c"] * 2]
    assert words.shorten_lines(["a", "b"], 2) == ["a", "b"]
    assert words.shorten_lines(["a", "b"], 1, total=1001) == ["a", "and 1,000 more"]
    assert words.more_lines(1000, "- ", commas=False) == ["- and 1000 more"]


def test_shortened_texts_keep_their_limit():
    """The ellipsis counts as a character."""
    assert [words.shorten("ab cd", limit) for limit in (5, 4)] == ["ab cd", "ab…"]
    assert words.shorten("ab cd", 4, keep_space=True) == "ab …"
    assert words.clip("x" * 81) == "x" * 80


@pytest.mark.parametrize(
    ("clause", "expected"),
    [
        ("the policy has no name", "The policy has no name."),
        ("a.yaml could not be read: permission denied", "a.yaml could not be read: permission denied."),
        ("policy-controller rejects it", "policy-controller rejects it."),
        ("`match` is empty", "`match` is empty."),
        ("It is complete.", "It is complete."),
        ("", ""),
    ],
)
def test_a_clause_becomes_a_sentence(clause, expected):
    """Names of files, tools and fields keep their spelling, and a full stop is not doubled."""
    assert words.sentence(clause) == expected


def test_no_module_has_its_own_form():
    """Use the functions of `auditor/words.py` instead."""
    module = Path(words.__file__)
    files = sorted(set(module.parent.rglob("*.py")) - {module})
    assert [(file, form) for file in files for form in INLINE_FORMS.findall(file.read_text(encoding="utf-8"))] == []
