import pytest

from auditor.readers.text.hcl.cursor import HclError
from auditor.readers.text.hcl.parse import parse

SAMPLE = b"""\
locals { a = "x" } # one line
resource "kind" "name" {
  list = [1, "two", # comment
    true]
  text = "a${local.a}b$${c}"
  map  = { "google.subject" = "assertion.sub", (var.k) : 2 }
  call = jsonencode({ A = [for x in y : x if x != "" ], b = c ? d : -1 })
  long = <<-EOT
      first ${a}
    second
  EOT
  ref = a.b[0].c[*].d && !e /* inside */
  nested { x = 1 }
}
"""


def test_a_file_is_read_with_the_place_of_every_value():
    """Blocks, labels, arguments and here-documents, each where it stands."""
    body = parse(SAMPLE)
    block = body.blocks[1]
    assert (block.type, block.labels) == ("resource", ["kind", "name"])
    assert {name: (value.kind, value.line) for name, value in block.body.attributes.items()} == {
        "list": ("list", 3),
        "text": ("template", 5),
        "map": ("object", 6),
        "call": ("call", 7),
        "long": ("template", 9),
        "ref": ("operator", 12),
    }
    assert [part.value for part in block.body.attributes["text"].items if part.kind == "literal"] == ["a", "b${c}"]
    assert [part.value for part in block.body.attributes["long"].items if part.kind == "literal"] == [
        "  first ",
        "\nsecond\n",
    ]
    assert [inner.type for inner in block.body.blocks] == ["nested"]


@pytest.mark.parametrize(
    ("text", "line"),
    [
        (b"a = ", 1),
        (b"a", 1),
        (b"a = 1,", 1),
        (b"a = 1\na = 2", 2),
        (b'a = "x', 1),
        (b"a = [1", 1),
        (b"x {", 1),
        (b"}", 1),
        (b"a = /*", 1),
        (b"a = <<E\n", 2),
        (b"a = <<", 1),
        (b'a = "\\q"', 1),
        (b'a = "\\uZZZZ"', 1),
        (b"a = b.", 1),
        (b"a = [for x in y", 1),
        (b"a = [for 1", 1),
        (b"\n\xff", 2),
        (b"a = {b}", 1),
        (b"a = {b = 1", 1),
        (b'x "${y}" {}', 1),
        (b"a = %{", 1),
        (b'a = "%{ if', 1),
        (b"# a\rb = 1\r", 1),
        ("a = 1\n".encode("utf-16"), 1),
        (b"a = " + b"1" * 50, 1),
    ],
)
def test_what_is_no_hcl_is_refused_with_its_line(text, line):
    """Never another exception, always a line."""
    with pytest.raises(HclError) as error:
        parse(text)
    assert error.value.line == line


@pytest.mark.parametrize(
    "text",
    [
        b"a = " + b"[" * 200_000,
        b"a = " + b"(" * 200_000,
        b'a = "' + b"${" * 200_000,
        b"a = " + b"!" * 200_000,
        b"a = 1" + b" + 1" * 200_000,
        b"a = x" + b".b" * 200_000,
        b'x "y" {' * 50_000,
        b"a = " + b"x ? " * 100_000,
        b"a = {a" * 100_000,
        b"a = <<E\n" * 100_000,
        b'x "' * 200_000,
        b"#" * 2_000_000,
    ],
    ids=lambda text: text[:8].decode(),
)
def test_hostile_text_is_refused_at_once(text):
    """Depth, length and the number of operators are bounded."""
    with pytest.raises(HclError):
        parse(text)
