"""Expressions are parsed with the grammar and limits of GitHub's runner."""

import contextlib
import time

import pytest

from auditor.readers.github_expressions import ExpressionError, find_expressions, parse, references, uses_status
from auditor.readers.github_expressions.parse import Access, Call, Comparison, Literal, Logical, Not


def show(node):
    """Return the tree as text with brackets around each operator."""
    match node:
        case Literal(value=value):
            return repr(value)
        case Access(root=root, keys=keys):
            start = root if isinstance(root, str) else show(root)
            return start + "".join(
                "[*]" if key is None else f"[{key if isinstance(key, str) else show(key)}]" for key in keys
            )
        case Not(operand=operand):
            return f"!{show(operand)}"
        case Comparison(operator=operator, left=left, right=right):
            return f"({show(left)} {operator} {show(right)})"
        case Logical(operator=operator, operands=operands):
            return f"({f' {operator} '.join(map(show, operands))})"
        case Call(name=name, arguments=arguments):
            return f"{name}({', '.join(map(show, arguments))})"


@pytest.mark.parametrize(
    ("text", "tree"),
    [
        ("a || b && c == d < !e", "(a || (b && (c == (d < !e))))"),
        ("a < b == c > d", "((a < b) == (c > d))"),
        ("a && b && (c && d) || e || f", "((a && b && c && d) || e || f)"),
        ("!a.b == c", "(!a[b] == c)"),
        ("!(a || b).c", "!(a || b)[c]"),
        ("a == b == c", "((a == b) == c)"),
        ("needs.*.result", "needs[*][result]"),
        ("a[ * ].b['c d'][0][d.e]", "a[*][b][c d][0][d[e]]"),
        ("a . b-c_1", "a[b-c_1]"),
        ("a.true.null", "a[true][null]"),
        ("fromJSON ( x ).y[z]", "fromjson(x)[y][z]"),
        ("Success()", "success()"),
        ("f(a, (b), !c)", "f(a, b, !c)"),
        ("'it''s'", '"it\'s"'),
        ("''", "''"),
        ("0xff", "255.0"), ("0o17", "15.0"), ("-1.5e3", "-1500.0"), (".5", "0.5"), ("+5.", "5.0"), ("1 == .5", "(1.0 == 0.5)"),
        ("true == null", "(True == None)"), ("TRUE", "TRUE"), ("-Infinity", "-inf"), ("NaN", "nan"),
        ("\n  a\t&&\r\n  b  \n", "(a && b)"),
        ("(" * 9000 + "a" + ")" * 9000, "a"),
    ],
)  # fmt: skip
def test_an_expression_is_parsed(text, tree):
    assert show(parse(text)) == tree


@pytest.mark.parametrize(
    ("text", "offset"),
    [
        ("", 0), ("  ", 2), ("a b", 2), ("a &&", 4), ("a && ", 5), ("a & b", 2), ("a = b", 2), ("a == = b", 5), ("a ? b : c", 2),
        ("(a", 0), ("a)", 1), ("()", 1), ("a[1", 1), ("a[]", 2), ("a[1)", 3), ("f(a]", 3), ("f(a,)", 4), ("f(,a)", 2), ("f(!)", 3),
        ("a, b", 1), ("(a, b)", 2), ("f((a, b))", 4), ("f(a)(b)", 4), ("a.b(c)", 3), ("a..b", 1), ("a.1", 1), ("a.b@c", 3), ("* a", 0),
        ("'open", 0), ('"double"', 0), ("a 'b'", 2), ("1a", 0), ("1.2.3", 0), ("-a", 0), ("-0xff", 0), ("a + b", 2), ("$a", 0), ("a[*", 2),
        ("contains(a)", 8),
    ],
)  # fmt: skip
def test_an_invalid_expression_is_refused_with_its_offset(text, offset):
    with pytest.raises(ExpressionError) as error:
        parse(text)
    assert (error.value.offset, bool(error.value.message)) == (offset, True)


@pytest.mark.parametrize(
    "text", ["!" * 50 + "a", "a" + ".b" * 50, "f(" * 51 + ")" * 51, "a[" * 50 + "b" + "]" * 50, "a" + " == a" * 50]
)
def test_deep_nesting_is_refused(text):
    """GitHub allows 50 levels."""
    with pytest.raises(ExpressionError, match="50 levels"):
        parse(text)


@pytest.mark.parametrize(
    "part",
    [
        "a && ",
        "a || b && ",
        "(",
        "'a' == ",
        "f(a) || ",
        "a.b.c['d'] || ",
        "f() && ",
        "0000",
        "aaaa",
        "''''",
        "- ",
        "   ",
        "a[*] ||",
    ],
)
def test_long_expressions_are_parsed_quickly(part):
    start = time.process_time()
    for text in (part * (20_999 // len(part)) + "a", part * (20_999 // len(part))):
        with contextlib.suppress(ExpressionError):
            parse(text)
    assert time.process_time() - start < 2
    with pytest.raises(ExpressionError, match="21,000"):
        parse("a" * 21_001)


def test_references_name_each_context_value():
    text = "a.b == 'x' && fromJSON(needs.build.outputs.list)[matrix.index].name || contains(needs.*.result, a.b) || c[d.e].f || toJSON(secrets)"
    assert references(parse(text)) == [
        ("a", "b"),
        ("needs", "build", "outputs", "list"),
        ("matrix", "index"),
        ("needs", "*", "result"),
        ("c", "*", "f"),
        ("d", "e"),
        ("secrets",),
    ]


@pytest.mark.parametrize(
    ("text", "expected"),
    [("a || !ALWAYS()", True), ("f(a[cancelled()])", True), ("'failure()'", False), ("needs.success", False)],
)
def test_status_functions_are_found(text, expected):
    assert uses_status(parse(text)) is expected


def test_expressions_are_found_in_text():
    text = "a ${{ b }}${{'}}'}} ${{ '${{' }}} ${{ '} }}"
    assert [body for _, _, body in find_expressions(text)] == [" b ", "'}}'", " '${{' "]
    assert [text[start:end] for start, end, _ in find_expressions(text)] == ["${{ b }}", "${{'}}'}}", "${{ '${{' }}"]


@pytest.mark.parametrize(
    "text", ["${{" * 100_000, "${{ a }" * 50_000, "${{ ' }}" * 50_000, "${{ a }}" * 50_000, "}" * 400_000]
)
def test_expressions_are_found_in_linear_time(text):
    start = time.process_time()
    find_expressions(text)
    assert time.process_time() - start < 2
