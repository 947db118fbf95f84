"""Labels and escaping."""

from hypothesis import given
from hypothesis import strategies as st

from auditor.reports.common import words


@given(st.text())
def test_escaped_text_is_safe(text: str) -> None:
    """No text results in control characters, direction overrides or lone surrogates, and every text can be encoded."""
    out = words.escape_controls(text)
    assert all(c in "\t\n" or (ord(c) >= 0x20 and not 0x7F <= ord(c) < 0xA0) for c in out)
    assert not set(out) & set(
        "\u200b\u200e\u200f\u202a\u202b\u202c\u202d\u202e\u2066\u2067\u2068\u2069\u2028\u2029\ufeff\xad"
    )
    out.encode()


def test_escape_sequences_are_visible() -> None:
    """Readers can see the manipulation. Other scripts are unchanged."""
    assert words.escape_controls("a\x1b[31m\u202e\udc80é世") == "a\\x1b[31m\\u202e\\udc80é世"
    assert words.one_line(" a\r\n\tb ") == "a\\x0d b"


def test_log_commands_are_escaped() -> None:
    """GitHub, Azure Pipelines and TeamCity recognize some commands anywhere in a line. `::` is one only at the
    beginning."""
    assert (
        words.escape_controls("a ##[group]b ##vso[x]c ##teamcity[y] ## [d]")
        == r"a ##\[group]b ##vso\[x]c ##teamcity\[y] ## [d]"
    )
    assert words.escape_workflow_commands("a ::b\n  ::error::c\n\n::d") == "a ::b\n  \\::error::c\n\n\\::d"


def test_escape_line_keeps_spaces() -> None:
    """Names that differ only in spaces stay different, and each is on one line."""
    assert words.escape_line("a  b") == "a  b"
    assert words.escape_line("a\tb\nc") == r"a\tb\nc"


def test_counts() -> None:
    """They are sorted by severity and have no zeros. Nouns match their number."""
    assert words.tally({"pass": 4, "fail": 2, "unknown": 0, "assessed": 9}) == "2 failed, 4 passed"
    assert words.tally({}) == "no results"
    assert words.tally({"error": 1, "known": 2}) == "1 error, 2 existing findings"


def test_times() -> None:
    """An RFC 3339 time in UTC is shown without seconds. Other texts are unchanged."""
    assert words.format_time("2026-11-24T14:30:59.5Z") == "2026-11-24 14:30 UTC"
    assert words.format_time("2026-11-24T14:30:59+02:00") == "2026-11-24T14:30:59+02:00"


def test_code_and_prose() -> None:
    """Code is fenced, or indented after an empty line. It keeps its indentation, while lines of prose are joined."""
    assert words.split_code("Do\nthis:\n\n```yaml\na:\n  b: 1\n```\nor\n  so\n\n  c\n    d") == [
        ("prose", "Do this:"),
        ("code", "a:\n  b: 1"),
        ("prose", "or so"),
        ("code", "c\n  d"),
    ]


def test_join_similar() -> None:
    """Messages that differ in one name become one, with a limited number of names."""
    messages = [
        f"`build` publishes `{name}` before the image is {state}."
        for name in "abcde"
        for state in ("signed", "scanned")
    ]
    assert words.join_similar([*messages, "No `scan`."]) == [
        "`build` publishes `a`, `b`, `c` and 2 more before the image is signed.",
        "`build` publishes `a`, `b`, `c` and 2 more before the image is scanned.",
        "No `scan`.",
    ]
