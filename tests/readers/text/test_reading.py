"""What collectors read through: sources with their hash, and the lines around what was pointed to."""

import hashlib
from pathlib import Path

import pytest

from auditor.evidence.context import CollectContext
from auditor.model.configuration import Scope
from auditor.readers.http.response_store import StoredResponse
from auditor.readers.text import files
from auditor.readers.text.yaml import parse


def quoted(root: Path, name: str, data: bytes, line: int = 0) -> dict[str, str]:
    """The lines that are kept of a file of which the value of `wanted`, or a line, is pointed to."""
    (root / name).write_bytes(data)
    context = CollectContext(root, "2026-11-24T14:30:00Z", Scope())
    document = context.document(root / name)
    context.ledger.quote([document.at(line=line) if line else document.at(parse(document.data)[0].get("wanted"))])
    return dict(context.ledger.excerpts())[document.source].lines


@pytest.mark.parametrize("end", ["\n", "\r\n", "\r", "\x85", "\u2028"])
def test_an_excerpt_shows_the_line_that_the_parser_counted(tmp_path, end):
    """Whatever the parser takes for a line break, and nothing else, ends a line of an excerpt."""
    lines = quoted(tmp_path, "x.yaml", end.join(["# first", "a: 1", "wanted: here", "b: 2", ""]).encode())
    assert lines == {"1": "# first", "2": "a: 1", "3": "wanted: here", "4": "b: 2"}


def test_a_file_of_lines_is_cut_at_line_feeds(tmp_path):
    """What other readers count by line feeds is quoted so: a form feed or a Unicode break inside a line does not shift it."""
    assert quoted(tmp_path, "CODEOWNERS", "# a\x0cb\u2028c\r\n* @o/a\n".encode(), 2) == {
        "1": "# a\x0cb\u2028c",
        "2": "* @o/a",
    }


def test_damaged_utf16_is_not_quoted(tmp_path):
    """With a NUL character after each letter, a password would not be recognized."""
    assert quoted(tmp_path, "x.sql", "DB_PASSWORD=Tr0ub4dor-3xK\n".encode("utf-16") + b"\n", 1) == {}


def test_sql_is_cut_as_servers_cut_it(tmp_path):
    """A lone carriage return ends a comment, and what follows is the next line."""
    assert quoted(tmp_path, "1.sql", b"-- tidy up\rDROP TABLE a;\r\n", 2) == {"1": "-- tidy up", "2": "DROP TABLE a;"}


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


def test_secrets_are_not_quoted(tmp_path):
    """A key of several lines is redacted and shifts nothing, whatever its line breaks."""
    key = "-----BEGIN EC PRIVATE KEY-----\rMHcCAQ\r-----END EC PRIVATE KEY-----"
    lines = quoted(tmp_path, "x.yaml", ("k: |\r  " + key.replace("\r", "\r  ") + "\rwanted: here\r").encode())
    assert lines["5"] == "wanted: here"
    assert "MHcCAQ" not in "".join(lines.values())


def test_an_answer_is_indented_as_a_person_would(tmp_path):
    """Each value on a line of its own, also where a text holds half a character."""
    context = CollectContext(tmp_path, "2026-11-24T14:30:00Z", Scope(organization="my-org"))
    for name in ("é", "\ud800"):
        recorded = context.answered(StoredResponse("GET /", 200, b"{}"), {"a": [], "b": {"c": name}}, uri="x")
        context.ledger.quote([recorded.at("b", "c")])
        [(_, source)] = context.ledger.excerpts()
        shown = name.encode("utf-8", "replace").decode()
        assert source.lines == {"2": '  "a": [],', "3": '  "b": {', "4": f'    "c": "{shown}"', "5": "  }", "6": "}"}
