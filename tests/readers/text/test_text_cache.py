"""Test the cache for functions of texts."""

import tracemalloc

import pytest

from auditor.collectors.repository.patterns import tree_pattern
from auditor.readers.folders import shared_path
from auditor.readers.shell.expand import create_field
from auditor.readers.shell.parse import parse
from auditor.readers.text import redact, text_cache
from auditor.readers.text.ref_patterns import compile_pattern
from auditor.readers.text.text_cache import cache_by_arguments, cache_by_text


def test_all_functions_share_the_limit(monkeypatch):
    monkeypatch.setattr(text_cache, "shared", text_cache.SharedLimit(100_000))
    calls = []
    one = cache_by_text(calls.append)
    several = cache_by_arguments(lambda text, texts: calls.append(text))
    for _ in range(2):
        one("a")
        several("b", texts=("x" * 60_000,))
    assert calls == ["a", "b"]
    several("c", ("x" * 60_000,))
    one("a")
    several("b", texts=("x" * 60_000,))
    assert calls == ["a", "b", "c", "a", "b"]


@pytest.mark.parametrize("function", [parse, redact.keys.classify, compile_pattern, shared_path, tree_pattern])
def test_the_counted_size_is_near_the_kept_memory(function):
    script = 'if [ "$TARGET" = s%d ]; then helm upgrade --install app ./chart --set "tag=${TAG}"; fi\n'
    function(script)
    text_cache.shared.clear()
    tracemalloc.start()
    try:
        for number in range(200):
            function(script % number * 5)
        kept = tracemalloc.get_traced_memory()[0]
    finally:
        tracemalloc.stop()
    assert 0 < kept < 2 * text_cache.shared.size


def test_a_result_does_not_contain_the_line_of_an_earlier_argument():
    cached = cache_by_text(lambda text: text)
    cached(create_field("a", 7))
    assert type(cached("a")) is str


@pytest.mark.parametrize(("key_size", "result_size"), [(400_000, 1), (1, 200_000)])
def test_a_separate_cache_counts_arguments_and_results(key_size, result_size):
    calls = []
    cached = text_cache.cache_separately(lambda key: calls.append(key[0]) or {"text": "x" * result_size}, mebibytes=1)
    for name in "ababccac":
        cached((name, "x" * key_size))
    assert "".join(calls) == "abca"
