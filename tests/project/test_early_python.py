"""Python 3.11.0 to 3.11.4, as in Debian 12, give the same results or name what they lack."""

import re
import tarfile
from pathlib import Path

import pytest

import auditor
from auditor.collectors.github.archives import unpack
from auditor.readers.text.files import Unreadable

# An escape, a class of characters, a group without content, or a parenthesis with the part that matters here.
TOKEN = re.compile(r"\\.|\[\^?\]?(?:\\.|[^\]])*\]|\(\)|\((?:\?>)?|\)(?:[*+?]\+)?")


def has_unsafe_group(line):
    starts = []
    for token in TOKEN.findall(line):
        if token in {"(", "(?>"}:
            starts.append(token)
        elif token[0] == ")" and (starts or ["("]).pop() == "(" and token != ")":
            return True
    return False


def test_each_group_with_a_possessive_quantifier_is_atomic():
    """Otherwise, these versions continue at a wrong position after the group, or never end."""
    assert has_unsafe_group("(?:a|b(?!c))*+")
    files = [path for suffix in ("py", "yaml") for path in Path(auditor.__file__).parent.rglob(f"*.{suffix}")]
    lines = (line for path in files for line in path.read_text(encoding="utf-8").splitlines() if "+" in line)
    assert list(filter(has_unsafe_group, lines)) == []


def test_an_archive_is_not_unpacked_without_the_filter_for_paths(tmp_path, monkeypatch):
    monkeypatch.delattr(tarfile, "data_filter", raising=False)
    with pytest.raises(Unreadable, match=r"Python 3\.11\.4"):
        unpack(b"", tmp_path)
