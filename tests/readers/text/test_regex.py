"""Patterns that are compiled when they are first used."""

import gc
import importlib
import pickle
import re

import pytest

from auditor.readers.text.regex import compile_lazily
from tests import auditing


def test_a_lazy_pattern_is_compiled_when_it_is_used(monkeypatch):
    """Not before, once, and with its flags."""
    compiled = []
    monkeypatch.setattr(re, "compile", lambda *given, real=re.compile: compiled.append(given) or real(*given))
    pattern = compile_lazily("a(b)", re.IGNORECASE)
    assert compiled == []
    assert pattern.search("xAB")[1] == "B"
    assert pattern.sub(r"<\1>", "ab ab") == "<b> <b>"
    assert pattern.search("ba") is None
    assert compiled == [("a(b)", re.IGNORECASE)]


def test_a_lazy_pattern_reads_bytes_too():
    """A pattern of bytes matches bytes."""
    assert compile_lazily(rb"\d+").findall(b"1 22") == [b"1", b"22"]


def test_a_lazy_pattern_can_be_copied_and_combined_without_compiling_it():
    """Other patterns are built from its text, and other processes receive it with `pickle`."""
    pattern = compile_lazily("a(b)", re.IGNORECASE)
    assert pattern.pattern == "a(b)"
    assert "_compiled" not in vars(pattern)
    assert pickle.loads(pickle.dumps(pattern)).search("xAB")[1] == "B"


@pytest.mark.slow
def test_all_lazy_patterns_are_valid():
    """An invalid pattern is found here, and not by the first audit that uses it."""
    for path in (auditing.ROOT / "auditor").rglob("*.py"):
        if "compile_lazily(" in path.read_text(encoding="utf-8"):
            module = ".".join(path.relative_to(auditing.ROOT).with_suffix("").parts)
            importlib.import_module(module.removesuffix(".__init__"))
    patterns = [each for each in gc.get_objects() if type(each) is type(compile_lazily(""))]
    assert len([pattern.groups for pattern in patterns]) > 400
