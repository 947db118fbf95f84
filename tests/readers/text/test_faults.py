"""Mistakes in a text are named, with what to do and their place."""

import pytest

from auditor.readers.text.decode import Mismatch, decode_node
from auditor.readers.text.yaml import TextError, parse

TEXT = "a: 1\nb:\n  c: [x]\n  d: y\n"


@pytest.mark.parametrize(
    ("text", "line", "column", "said"),
    [
        (TEXT.replace("  c", "\tc"), 3, 1, "this line is indented with a tab; use spaces"),
        (TEXT.replace("  c", "\u00a0 c"), 3, 1, "a no-break space (U+00A0) is used here"),
        (TEXT.replace("d: y", "d:\u00a0y"), 4, 5, "a no-break space (U+00A0) is used here"),
        (TEXT.replace("a: 1\n", "a:\u00a01\n\n"), 1, 3, "a no-break space (U+00A0) is used here"),
        ("```yaml\n" + TEXT + "```\n", 1, 1, "unexpected Markdown code fence; remove it"),
        ('{\n  // why\n  "a": 1\n}\n', 2, 3, "invalid comment; YAML comments begin with `#`"),
        (TEXT + "```\n", 5, 1, "unexpected Markdown code fence; remove it"),
        (
            TEXT + "<<<<<<< HEAD\ne: 1\n=======\ne: 2\n>>>>>>> branch\n",
            5,
            1,
            "unresolved merge conflict (`<<<<<<<`)",
        ),
        (TEXT.replace("y", "{{ .Values.d }}"), 4, 6, "unquoted `{{`"),
        (
            TEXT.replace("y", "\u201cy: z\u201d"),
            4,
            6,
            "a curly quote (U+201C) does not quote text in YAML; use a straight quote",
        ),
        (TEXT.replace("b:", "\ufeffb:"), 2, 1, "a byte order mark (U+FEFF) is used here"),
        (TEXT.replace("y", "\u00e9\x1b"), 4, 7, "a control character (U+001B) is not allowed in YAML"),
        (TEXT.replace("y", '"y'), 4, 6, "this quote is not closed"),
        (
            TEXT.replace("y", "[a, renovate[bot]]"),
            4,
            18,
            '`[` starts a list here; quote the whole value: "renovate[bot]"',
        ),
        (TEXT.encode("utf-16-le"), 1, 1, "the file seems to be UTF-16 without a byte order mark; save it as UTF-8"),
        (b"\xef\xbb\xbf\xef\xbb\xbf" + TEXT.encode(), 1, 1, "unexpected second byte order mark (U+FEFF); remove it"),
        (TEXT.replace("y", "\u00e9").encode("latin-1"), 4, 6, "not UTF-8 (byte 0xE9); save the file as UTF-8"),
    ],
)
def test_a_mistake_is_named_with_its_place(text, line, column, said):
    """Not the parser's words but the character, its line and column, and what to do."""
    with pytest.raises(TextError) as caught:
        parse(text)
    assert (caught.value.line, caught.value.column) == (line, column)
    assert caught.value.message.startswith(said)


@pytest.mark.parametrize(
    "text",
    [
        '{\n\t"a": 1\n\t"b": 2\n}',
        "a: it\u2019s\nb: [1\n",
        "a: |\n  ```\n  {{ x }}\nb: c: d\n",
        "a: {b: 1\nc: x[0]\n",
    ],
)
def test_what_may_stand_there_is_not_blamed(text):
    """Tabs in JSON, quotes within words and what a block of text holds are sound: the parser's own words stand."""
    with pytest.raises(TextError) as caught:
        parse(text)
    assert not any(word in caught.value.message for word in ("tab", "curly", "fence", "{{", "bracket"))


@pytest.mark.parametrize(
    "encoded",
    [
        b"\xef\xbb\xbf" + TEXT.encode(),
        TEXT.encode("utf-16"),
        TEXT.replace("\n", "\r\n").encode(),
        TEXT.replace("\n", "\r").encode(),
    ],
)
def test_what_windows_saves_is_read(encoded):
    """A byte order mark, UTF-16 with one, and other ends of line change nothing."""
    assert parse(encoded)[0].plain() == {"a": 1, "b": {"c": ["x"], "d": "y"}}


def test_values_are_not_what_they_only_seem():
    """A value in curly quotes, or with an unseen character at its end, is refused where values are read strictly; a
    quotation in prose is text."""
    for wrong in ("\u201cprod\u201d", "prod\u00a0", "\u200bprod"):
        with pytest.raises(Mismatch, match="begins or ends with"):
            decode_node(str, parse(f"x: {wrong}")[0].get("x"), "x")
    prose = "\u201cBlue\u201d is late"
    assert decode_node(str, parse(f"x: {prose}")[0].get("x"), "x") == prose
