"""What collectors read through: sources with their hash."""

import hashlib

import pytest

from auditor.evidence.context import CollectContext
from auditor.model.configuration import Scope
from auditor.readers.text import files


def test_a_file_that_cannot_be_read_is_a_source_with_its_reason(tmp_path):
    """The ledger names it, without a hash; one that was read has size and hash."""
    context = CollectContext(tmp_path, "2026-11-24T14:30:00Z", Scope())
    with pytest.raises(files.Unreadable):
        context.document(tmp_path / "none")
    (tmp_path / "some").write_bytes(b"x")
    context.document(tmp_path / "some")
    assert {(source.uri, source.status, source.sha256) for source in context.sources.values()} == {
        ("none", "no such file or directory", ""),
        ("some", "read", hashlib.sha256(b"x").hexdigest()),
    }
