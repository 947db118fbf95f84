"""YAML with places, and what hostile input gets."""

import json

import pytest
import yaml as reference
from hypothesis import given
from hypothesis import strategies as st

from auditor.readers.text import yaml
from auditor.readers.text.yaml import MAX_DEPTH, TextError, is_template, parse


def test_each_value_has_its_line_and_pointer():
    """Lines and columns count from 1; pointers are RFC 6901."""
    node = parse(b"a:\n  b/c: [x, {d~: y}]\n")[0].get("a", "b/c", 1, "d~")
    assert (node.line, node.column, node.pointer) == (2, 17, "/a/b~1c/1/d~0")


def test_scalars_keep_their_text_beside_their_type():
    """Products differ in what they make of `yes` and `012`: both views are there."""
    root = parse("a: yes\nb: 012\nc: 1_000\nd: ~\ne: '1'\nf: 2026-01-01\n")[0]
    assert [node.text for _, node in root.pairs()] == ["yes", "012", "1_000", "~", "1", "2026-01-01"]
    assert root.plain() == {"a": True, "b": 10, "c": 1000, "d": None, "e": "1", "f": "2026-01-01"}


def test_merge_keys_are_resolved_and_own_keys_win():
    """`<<` takes over what the mapping does not say itself, first source first."""
    root = parse("x: &x {a: 1, b: 1}\ny: &y {b: 2, c: 2}\nz: {<<: [*x, *y], a: 0}\n")[0]
    assert root.get("z").plain() == {"a": 0, "b": 1, "c": 2}


def test_duplicate_keys_are_remembered():
    """The last wins, as in most readers, and the place of the repetition is known."""
    root = parse("a: 1\nb: 2\na: 3\n")[0]
    assert root.plain() == {"a": 3, "b": 2}
    assert root.duplicates == [("a", 3, 1)]


BOMB = "a: &a0 [x, x, x, x, x, x, x, x, x, x]\n" + "".join(
    f"b{i}: &a{i + 1} [{', '.join([f'*a{i}'] * 10)}]\n" for i in range(12)
)


@pytest.mark.parametrize(
    ("text", "line"),
    [
        (BOMB, 6),
        ("[" * 10_000, 1),
        ("a:\n" + "".join("  " * i + "- \n" for i in range(1, MAX_DEPTH + 5)), None),
        ("a: &a [*a]", 1),
        ("a: *b", 1),
        ("a: b: c", 1),
        ("a: [1\nb: 2", 2),
        (b"a: 1\nb: \xff\n", 2),
        ("a: \x00", 1),
        ("? [a]\n: b", 1),
        ("keys: { publicKeys: |-\n  x\n}", 1),
    ],
    ids=[
        "bomb",
        "deep flow",
        "deep block",
        "itself",
        "unknown alias",
        "syntax",
        "open",
        "not utf-8",
        "control character",
        "list as key",
        "block in flow",
    ],
)
def test_what_cannot_be_read_says_where(text, line):
    """Bombs, depth, loops, bad encodings and bad syntax are errors with a line, at once."""
    with pytest.raises(TextError) as caught:
        parse(text)
    assert line is None or caught.value.line == line


def schema(depth, properties):
    """The schema of a kind whose fields hold fields, as those of workflow engines do."""
    node = {"description": "What it is.", "type": "string"}
    for _ in range(depth):
        node = {"type": "object", "properties": {"inner": node} | {f"field{n}": {"type": "string"} for n in properties}}
    return node


@pytest.mark.parametrize("depth", [2, 10, 25])
def test_a_definition_of_real_size_is_read(depth):
    """30,000 lines, however deep they lie."""
    versions = [{"name": f"v{n}", "schema": schema(depth, range(40))} for n in range(750 // depth)]
    definition = {"kind": "CustomResourceDefinition", "spec": {"versions": versions}}
    text = json.dumps(definition, indent=1)
    assert text.count("\n") > 90_000
    assert parse(text)[0].get("spec", "versions", 1, "name").text == "v1"


@pytest.mark.parametrize(
    ("text", "limit"),
    [
        ("- 1\n" * 99, 100),
        ("- [[[[1, 2, 3, 4]]]]\n" * 11, 89),
        ("a: &a [1, 2]\nb: [" + "*a, " * 31 + "]", 100),
    ],
)
def test_each_value_counts_once(text, limit, monkeypatch):
    """However deep it lies, and each time that an alias repeats it."""
    monkeypatch.setattr(yaml, "MAX_NODES", limit)
    parse(text)
    monkeypatch.setattr(yaml, "MAX_NODES", limit - 1)
    with pytest.raises(TextError, match=f"more than {limit - 1} values") as caught:
        parse(text)
    assert caught.value.limit


def test_aliases_repeat_no_more_than_the_text_justifies():
    """A stream of small documents that each unfold to the limit would keep whoever reads it busy for hours."""
    lists = "".join(f"b{n}: &a{n + 1} [{', '.join([f'*a{n}'] * 10)}]\n" for n in range(4))
    with pytest.raises(TextError, match="its aliases repeat more than 99 values for each value in the text"):
        parse(f"a: &a0 [{', '.join('x' * 10)}]\n{lists}")
    shared = f"x: &x {{{', '.join(f'k{n}: 1' for n in range(50))}}}\n"
    assert len(parse(shared + "".join(f"job{n}: {{<<: *x, name: {n}}}\n" for n in range(500)))[0].entries) == 501


def test_pointers_below_long_keys_stay_short():
    """Each value repeats the keys above it: they must not fill the memory."""
    text = "".join("  " * n + "k" * 900 + ":\n" for n in range(50)) + "  " * 50 + "- 1\n" * 1
    node, longest = parse(text)[0], 0
    while node.kind != "scalar":
        node = next(iter(node.entries.values())) if node.entries else node.items[0]
        longest = max(longest, len(node.pointer))
    assert longest < 1_000


@pytest.mark.parametrize(
    ("text", "value"),
    [
        (json.dumps({"a": "\U0001f680 up"}), "\U0001f680 up"),
        (json.dumps({"a": "\\\U0001f680"}), "\\\U0001f680"),
        (json.dumps({"a": "\\ud83d\\ude80"}), "\\ud83d\\ude80"),
        (json.dumps({"\U0001f680": 1, "a": "\u00e9"}, indent="\t"), "\u00e9"),
        ('{"a": "half \\ud83d"}', "half \ufffd"),
        ("\ufeff" + json.dumps({"a": "\U0010ffff"}), "\U0010ffff"),
    ],
)
def test_json_is_read_as_programs_write_it(text, value):
    """Characters beyond the first 65,536 are two escapes there, which YAML does not know."""
    assert parse(text.encode())[0].get("a").text == value


def test_escapes_of_json_are_none_in_yaml():
    """As `kubectl` sees it."""
    with pytest.raises(TextError, match="escape"):
        parse('a: "\\ud83d\\ude80"\n')


def test_tags_run_nothing():
    """A tag that other loaders would act on is only a tag."""
    root = parse("a: !!python/object/apply:os.system [echo]\n")[0]
    assert root.get("a").plain() == ["echo"]


def test_only_the_first_documents_if_asked():
    """What follows the documents asked for is not even parsed."""
    assert len(parse("a: 1\n---\nb: 2\n---\n[", documents=2)) == 2


json_like = st.recursive(
    st.none()
    | st.booleans()
    | st.integers(-1000, 1000)
    | st.text(
        st.characters(
            codec="utf-8", exclude_categories=["Cs", "Cc"], exclude_characters="\x85\u2028\u2029\ufeff\ufffe\uffff"
        ),
        max_size=8,
    ),
    lambda inner: (
        st.lists(inner, max_size=3) | st.dictionaries(st.text("abc", min_size=1, max_size=3), inner, max_size=3)
    ),
    max_leaves=12,
)


@given(json_like)
def test_it_reads_what_the_reference_reads(value):
    """Plain data survives the way through YAML as PyYAML's own loader reads it."""
    text = reference.safe_dump(value, allow_unicode=True)
    assert parse(text)[0].plain() == reference.safe_load(text)


def test_a_template_is_told_by_where_its_actions_stand():
    """An action at the start of a line or of a value makes a template; in quotes, or in a comment, it is text."""
    assert all(
        is_template(text)
        for text in (
            b"a: 1\n{{- if .x }}\n",
            b"  image: {{ .x }}",
            b"- {{ .x }}",
            b"- - name: {{ .x }}\n",
            b"a:\n{% if private %}\n",
        )
    )
    assert not any(
        is_template(text)
        for text in (b'key: "{{ runDetails.builder.id }}"\nx: {y: |- ... }', b"# {{ .x }}", b"a: b {{ c }}")
    )


def test_an_alias_repeats_the_latest_value_with_its_anchor():
    [document] = parse("outer: &a {inner: &a [1]}\n&key name: *a\n*key : 2\n")
    assert document.duplicates == [("name", 2, 1)]
    assert parse("outer: &a {inner: &a [1]}\ncopy: *a\n")[0].get("copy").plain() == [1]


def test_values_at_a_path() -> None:
    """Missing values and values of another type are empty. Only `text_at` hides how null is written."""
    [node] = parse("a: {text: x, none: ~, list: [b, null, {c: d}], flag: Off, quoted: 'true'}")
    keys = ("text", "none", "list", "missing")
    assert [node.text_at("a", key) for key in keys] == ["x", "", "", ""]
    assert [node.raw_text_at("a", key) for key in keys] == ["x", "~", "", ""]
    assert [node.texts_at("a", key) for key in keys] == [[], [], ["b", "null"], []]
    assert [len(list(node.children("a", key))) for key in keys] == [0, 0, 3, 0]
    assert [len(dict(node.pairs(*path))) for path in ((), ("a",), ("a", "list"), ("missing",))] == [1, 5, 0, 0]
    assert [node.boolean_at("a", key) for key in ("flag", "quoted", "missing")] == [False, None, None]
