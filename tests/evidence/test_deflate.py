"""Data that one library compresses can be read with the other."""

import sys
import zlib

import pytest

from auditor.readers import deflate

DATA = b'{"name": "deploy"}' * 1000


@pytest.fixture(params=["isal", "zlib"], autouse=True)
def library(request, monkeypatch):
    if request.param == "zlib":
        monkeypatch.setitem(sys.modules, "isal", None)
    deflate._load_library.cache_clear()
    yield
    deflate._load_library.cache_clear()


def test_the_format_is_that_of_zlib():
    assert len(deflate.compress(DATA)) < len(DATA) / 10
    assert zlib.decompress(deflate.compress(DATA)) == DATA
    assert deflate.decompress(zlib.compress(DATA)) == DATA


@pytest.mark.parametrize("damage", [lambda data: data[:-6], lambda data: data[:-1] + b"?", lambda data: b"text"])
def test_damaged_data_raises_the_error_of_zlib(damage):
    with pytest.raises(zlib.error):
        deflate.decompress(damage(deflate.compress(DATA)))
