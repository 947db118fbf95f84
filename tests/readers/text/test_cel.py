import pytest

from auditor.readers.text.cel import VARIES, CelError, Term, evaluate, list_names, parse


def shown(term):
    """The tree in brackets: what `parse` says, without lines."""
    said = "" if term.value is None and term.kind != "literal" else f":{term.value!r}"
    return f"{term.kind}{said}" + (f"({', '.join(shown(part) for part in term.parts)})" if term.parts else "")


@pytest.mark.parametrize(
    ("text", "tree"),
    [
        ("a && b && c || d", "||(&&(name:'a', name:'b', name:'c'), name:'d')"),
        ("a - b - c * d", "-(-(name:'a', name:'b'), *(name:'c', name:'d'))"),
        ("a + b - c + d", "+(-(+(name:'a', name:'b'), name:'c'), name:'d')"),
        ("a == b in c", "in(==(name:'a', name:'b'), name:'c')"),
        ("a ? b : c ? d : e", "choice(name:'a', name:'b', choice(name:'c', name:'d', name:'e'))"),
        ("!!a && !!!b && -1 < --c", "&&(name:'a', !(name:'b'), <(negative(literal:1), name:'c'))"),
        ("inner in in_", "in(name:'inner', name:'in_')"),
        ("a.b['c'][?0].?d", "member:'d'(index(member:'c'(member:'b'(name:'a')), literal:0))"),
        ("f(a,).g(b)", "method:'g'(call:'f'(name:'a'), name:'b')"),
        (
            "[] == [1,] || {} == {'a': b, 2: c}",
            "||(==(list, list(literal:1)), ==(map, map(pair(literal:'a', name:'b'), pair(literal:2, name:'c'))))",
        ),
        ("true // || false", "literal:True"),
        ("// first\n(null)", "literal:None"),
    ],
)
def test_an_expression_is_read_as_a_tree(text, tree):
    """Operators bind as the specification says; `&&`, `||` and `+` take all their parts at once."""
    assert shown(parse(text)) == tree


@pytest.mark.parametrize(
    ("text", "meant"),
    [
        ("12", 12),
        ("12u", 12),
        ("0x1F", 31),
        ("0xFU", 15),
        ("1.50", 1.5),
        (".5", 0.5),
        ("1e3", 1000.0),
        ("2.5E-1", 0.25),
        (r"'a\'b'", "a'b"),
        (r'"\a\b\f\n\r\t\v\\\"\`\?"', '\a\b\f\n\r\t\v\\"`?'),
        (r"'\x41\X42\103\u0044\U00000045'", "ABCDE"),
        (r"'\u00e9é'", "éé"),
        (r"'\ud83d\ude00'", "😀"),
        (r"'\ud83d'", "\ufffd"),
        (r"r'a\d'", r"a\d"),
        ("R'\\'", "\\"),
        ("'''a'b\n\"c\\n'''", "a'b\n\"c\n"),
        ('"""a""b"""', 'a""b'),
        ("r'''\\n\n'''", "\\n\n"),
        ("''", ""),
        ('""""""', ""),
    ],
)
def test_literals_mean_what_the_specification_says(text, meant):
    """Numbers, and strings in every notation with every escape."""
    found = parse(text)
    assert (found.kind, found.value, type(found.value)) == ("literal", meant, type(meant))


@pytest.mark.parametrize(
    ("text", "message", "line"),
    [
        ("", "unexpected end of the expression", 0),
        ("a ==\n", "unexpected end of the expression", 1),
        ("\n(a", "missing `)`", 1),
        ("a\nb", "`b` after the end", 1),
        ("a.1", "`.1` after the end", 0),
        ("'x", "`'x` is not valid CEL", 0),
        ("'a\nb'", "is not valid CEL", 0),
        ("[1,", "unexpected end of the expression", 0),
        ("{1}", "missing `:`", 0),
        ("a ? b", "missing `:`", 0),
        ("@", "`@` is not valid CEL", 0),
        ("&& a", "expected a value, not `&&`", 0),
        ("!-a", "a value, not `-`", 0),
        ("a.in", "missing name after `.`", 0),
        ("'''\n''' + '\\d'", r"escape sequence `\d`", 1),
        (r"'\400'", r"escape sequence `\4`", 0),
        (r"'\U00110000'", "invalid escape sequence", 0),
        ("1" * 5000, "out of range", 0),
        ("a.?b(c)", "`(` after the end", 0),
    ],
)
def test_what_is_no_cel_is_refused_with_its_line(text, message, line):
    """Each with its own reason."""
    with pytest.raises(CelError) as error:
        parse(text)
    assert message in error.value.message
    assert error.value.line == line


@pytest.mark.parametrize(
    "text",
    [
        "(" * 500,
        "a[" * 300,
        "a" + ".b" * 500,
        "a" + " - a" * 500,
        "a ? b : " * 500,
        "f(" * 500,
        "x" * 20_001,
        "!" * 30_000,
        "'" * 19_999,
        "'''" + "\\'''" * 4000,
    ],
    ids=lambda text: text[:6],
)
def test_hostile_text_is_refused(text):
    """Never another exception; depth and length are bounded."""
    with pytest.raises(CelError):
        parse(text)


def test_terms_know_their_line_and_are_equal_without_it():
    """An operator stands where its sign does."""
    found = parse("a.b ==\n'x'\n|| a.b\n== 'x'")
    assert [(term.kind, term.line) for term in found.walk()] == [
        ("||", 2),
        ("==", 0),
        ("member", 0),
        ("name", 0),
        ("literal", 1),
        ("==", 3),
        ("member", 2),
        ("name", 2),
        ("literal", 3),
    ]
    assert found.parts[0] == found.parts[1]
    assert (found.parts[0].parts[0].path, found.path, parse("a['b'].c").path, parse("f().a").path) == (
        "a.b",
        "",
        "a.b.c",
        "",
    )


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("known == 'k'", True),
        ("other == 'k'", VARIES),
        ("other || true", True),
        ("other && false", False),
        ("other || false", VARIES),
        ("!(known != 'k')", True),
        ("known in ['k', other]", True),
        ("known in ['x', other]", VARIES),
        ("known in ['x']", False),
        ("other in []", False),
        ("[other] == ['k']", VARIES),
        ("[known] == ['k']", True),
        ("[other] in [[other]]", VARIES),
        ("other ? known : 'k'", "k"),
        ("known == 'k' ? 1 : other", 1),
        ("known.startsWith('k')", True),
        ("known.size()", VARIES),
    ],
)
def test_what_is_known_of_a_value(text, expected):
    """What does not depend on anything unknown, and what comes out the same whatever that is."""
    assert evaluate(parse(text), lambda term: "k" if term == Term("name", (), "known") else VARIES) == expected


@pytest.mark.parametrize(
    ("text", "calls", "members"),
    [
        ("f(attestors.a, attestors['b-c'], attestors.a)", ["f"], [("attestors", "a"), ("attestors", "b-c")]),
        ("'attestors.a' // attestors.b", [], []),
        ("x.attestors.a.all(i, g(i))", ["all", "g"], [("x", "attestors")]),
        ("a.?b.orValue(1)", ["orValue"], [("a", "b")]),
        ("a.b && ` c.d", [], [("a", "b")]),
        ("a[", [], []),
        (r"a['\xz'].b", [], []),
        ("a.b " * 9000, [], [("a", "b")]),
        ("", [], []),
    ],
)
def test_names_are_found_in_any_shape(text, calls, members):
    """Of what is no CEL, those before it; a text in quotes and a comment name nothing."""
    assert (list_names(text).calls, list_names(text).members) == (calls, members)
