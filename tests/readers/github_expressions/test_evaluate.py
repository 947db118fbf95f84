"""Expressions have the values that GitHub's runner computes, also for contexts that are partially known."""

import json
import math
import random
import time

import pytest

from auditor.readers.github_expressions import ANYTHING, UNKNOWN, Prefix, Status, Values, evaluate, known, parse
from auditor.readers.github_expressions.evaluate import read_members
from auditor.readers.github_expressions.values import is_known

CONTEXTS = {
    "github.event_name": known("push"),
    "github.ref": known(Prefix("refs/heads/")),
    "github.event.labels": known([{"name": "Bug"}, {"name": "docs"}, "text"]),
    "inputs.where": known("stage", "prod"),
    "inputs.flag": known(True, False),
    "needs": known({"build": {"result": known("success", "skipped")}, "test": {"result": "success"}}),
    "needs.build.result": known("success", "skipped"),
    "list": known([1.0, "a", None]),
    "empty": known([]),
    "object": known({"Name": "x", "Inner": {"n": 1.0}}),
    "other": known({"Name": "x"}),
}


def read(values, keys):
    """Return the possible values of a member."""
    return known(*(member for value in values.options for member in read_members(value, [known(key) for key in keys])))


def look_up(path):
    """Return the value of the longest path that is in CONTEXTS, or its member."""
    for length in range(len(path), 0, -1):
        if values := CONTEXTS.get(".".join(path[:length])):
            return read(values, path[length:])
    return UNKNOWN


def options(text, lookup=look_up):
    return list(evaluate(parse(text), lookup).options)


@pytest.mark.parametrize(
    ("text", "value"),
    [
        # Strings are compared without case, and other types as numbers.
        ("'Main' == 'mAIN'", True), ("'ß' == 'SS'", False), ("'É' == 'é'", True), ("'ı' == 'I'", False), ("'a' < 'B'", True),
        ("'1' == 1", True), ("' 0x10 ' == 16", True), ("'' == 0", True), ("null == false", True), ("'' == null", True), ("'false' == false", False),
        ("'true' == true", False), ("'1e2' >= 100", True), ("'a' == NaN", False), ("NaN == NaN", False), ("NaN != NaN", True), ("'1_0' == 10", False),
        ("'0xffffffff' == -1", True), ("'0x100000000' == 0", False), ("'0o17' == 15", True), ("'Infinity' > 1", True), ("true > false", True),
        ("'a' > 1", False), ("'a' <= 1", False), ("null >= 0", True), ("1 < '2'", True),
        # Lists and objects are equal only to themselves.
        ("object == object", True), ("object == other", False), ("object == 'Object'", False), ("object >= object", True), ("list == 0", False),
        # `&&` and `||` return an operand.
        ("'a' && 'b'", "b"), ("'' && 'b'", ""), ("null || 0 || 'c'", "c"), ("0 || null", None), ("'x' && '' || 'y'", "y"), ("'false' && 1", 1.0),
        ("!'false'", False), ("!empty", False), ("!0 && !null && !'' && !NaN", True),
        # Members
        ("object.NAME", "x"), ("object['name']", "x"), ("object.inner.N", 1.0), ("object.name.x", None), ("object.missing.x", None),
        ("list[1]", "a"), ("list['1']", "a"), ("list[1.9]", "a"), ("list[3]", None), ("list[-1]", None), ("list[true]", "a"), ("object[null]", None), ("github.event.labels[0].name", "Bug"), ("list.a", None),
        ("join(github.event.labels.*.name)", "Bug,docs"), ("join(object.*.n)", "1"), ("join(fromJSON('1').*)", ""), ("join(list.*.*)", ""),
        # Functions
        ("contains('Hello', 'ELL')", True), ("contains(list, 'A')", True), ("contains(list, 0)", True), ("contains(list, '2')", False),
        ("contains(object, 'x')", False), ("contains('x', object)", False), ("contains(github.event.labels.*.name, 'bug')", True),
        ("contains(empty, null)", False), ("contains(123, 2)", True), ("contains(list, list)", False),
        ("startsWith('Refs/x', 'refs/')", True), ("startsWith('x', '')", True), ("endsWith('a.YML', '.yml')", True), ("endsWith(list, '')", False),
        ("format('{0}{{{1}}}-{0}', 'a', 1.50)", "a{1.5}-a"), ("format('{1}', 1, object)", "Object"), ("format('{0}{0}', list)", "ArrayArray"),
        ("format('{0} {1} {2} {3}', true, null, 1e21, 0.1)", "true  1E+21 0.1"), ("format('{0}', -0)", "0"), ("format('{0}', 0.00001)", "1E-05"),
        ("format('{0}', 0.3333333333333333)", "0.333333333333333"), ("format('{0}', 123456789012345)", "123456789012345"),
        ("format('{0}{1}{2}', NaN, Infinity, -Infinity)", "NaNInfinity-Infinity"), ("format(null, 1)", ""),
        ("join(list, '-')", "1-a-"), ("join(list, list)", "1,a,"), ("join('a', '-')", "a"), ("join(object)", ""), ("join(empty)", ""),
        ("fromJSON('{\"a\": [1, true]}').A[1]", True), ("fromJSON('12') == 12", True), ("fromJSON('\"x\"')", "x"),
        ("toJSON(fromJSON('[]'))", "[]"), ("toJSON('ä\"')", '"ä\\""'), ("toJSON(null)", "null"), ("toJSON(1.0)", "1"), ("toJSON(false)", "false"),
        ("case(1 == 2, 'a', true, 'b', 'c')", "b"), ("case(false, 'a', 'c')", "c"), ("CASE(true, 'a', unknown)", "a"),
        ("always()", True), ("Contains('a', 'A')", True),
    ],
)  # fmt: skip
def test_a_known_value_is_computed(text, value):
    got = options(text)
    assert got == [value]
    assert type(got[0]) is type(value)


def test_json_is_indented_as_on_github():
    source = {"a": [1, {"b": None}], "c": {}, "d": "x"}
    assert options(f"toJSON(fromJSON('{json.dumps(source)}'))") == [json.dumps(source, indent=2)]


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("startsWith(github.ref, 'refs/tags/')", [False]),
        ("startsWith(github.ref, 'REFS/')", [True]),
        ("startsWith(github.ref, 'refs/heads/v')", [True, False]),
        ("startsWith('refs/heads/x', github.ref)", [True, False]),
        ("startsWith('refs/tags/x', github.ref)", [False]),
        ("startsWith(unknown, 'a')", [True, False]),
        ("endsWith(github.ref, 'x')", [True, False]),
        ("endsWith(github.ref, '')", [True]),
        ("endsWith('a', github.ref)", [False]),
        ("contains(github.ref, 'heads')", [True]),
        ("contains(github.ref, 'main')", [True, False]),
        ("contains('main', github.ref)", [False]),
        ("contains(unknown, 'a')", [True, False]),
        ("contains(list, unknown)", [True, False]),
        ("contains(empty, unknown)", [False]),
        ("contains('', unknown)", [True, False]),
        ("github.ref == 'refs/tags/v1'", [False]),
        ("github.ref != 'refs/tags/v1'", [True]),
        ("github.ref == 'refs/heads/main'", [True, False]),
        ("'refs/heads/main' == github.ref", [True, False]),
        ("github.ref == github.ref", [True, False]),
        ("github.ref == null", [False]),
        ("github.ref < 'a'", [True, False]),
        ("hashFiles('x') == 0", [True, False]),
        ("!github.ref", [False]),
        ("!(unknown && false)", [True]),
        ("!(true || unknown)", [False]),
        ("!(unknown || true)", [False]),
        ("!(unknown.*)", [False]),
        ("!format('{0} x', unknown)", [False]),
        ("!toJSON(unknown)", [False]),
        ("false && unknown", [False]),
        ("true && unknown", [ANYTHING]),
        ("unknown && 'a' || 'b'", ["a", "b"]),
        ("github.ref && 'a' || 'b'", ["a"]),
        ("hashFiles('x') && 'a'", ["", "a"]),
        ("inputs.where == 'prod' && 'production' || 'staging'", ["production", "staging"]),
        ("inputs.where == 'prod' && 'P' || inputs.where == 'stage' && 'S'", ["S", "P"]),
        ("inputs.where == INPUTS.WHERE", [True]),
        ("format('{0}-{1}', inputs.where, inputs.flag)", ["stage-true", "stage-false", "prod-true", "prod-false"]),
        ("format('a{0}b', unknown)", [Prefix("a")]),
        ("format('{0}b', github.ref)", [Prefix("refs/heads/")]),
        ("join(needs.*.result)", [Prefix("")]),
        ("contains(needs.*.result, 'failure')", [False]),
        ("contains(needs.*.result, 'success')", [True]),
        ("contains(needs.*.result, 'skipped')", [True, False]),
        ("needs[unknown].result", ["success", "skipped", None]),
        ('fromJSON(\'{"prod": 1, "stage": 2}\')[inputs.where]', [2.0, 1.0]),
        ('fromJSON(\'{"prod": 1, "stage": 2}\')[unknown]', [1.0, 2.0, None]),
        ('fromJSON(\'{"refs/heads/a": 1, "b": 2}\')[github.ref]', [1.0, None]),
        ("github[inputs.where]", [ANYTHING]),
        ("needs['build'].result", ["success", "skipped"]),
        ("unknown.*.name", [ANYTHING]),
        ("case(unknown == 1, 'a', 'b')", ["a", "b"]),
        ("case(inputs.flag, inputs.where, 'b')", ["stage", "prod", "b"]),
        ("success() && !failure()", [False, True]),
        # The step fails, or a later version of GitHub may define it.
        ("case('x', 'a', 'b')", [ANYTHING]),
        ("format('{0}')", [ANYTHING]),
        ("format('{0', 1)", [ANYTHING]),
        ("format('}', 1)", [ANYTHING]),
        ("format('{0:x}', 1)", [ANYTHING]),
        ("fromJSON('{')", [ANYTHING]),
        ("fromJSON('')", [ANYTHING]),
        ("toUpper('a')", [ANYTHING]),
    ],
)
def test_partially_known_values_are_used(text, expected):
    assert options(text) == expected


@pytest.mark.parametrize(
    "text", ["contains(needs.*.result, 'failure')", "secrets[unknown] == 'x'", "needs[unknown].result == 'x'"]
)
def test_members_of_an_unknown_text_are_unknown(text):
    """A lookup may return any text for whole contexts. The condition must not become false."""
    assert set(options(text, lambda _: known(Prefix("")))) == {True, False}


def test_status_functions_have_the_given_results():
    status = Status(success=known(False), failure=known(True), cancelled=known(False))
    assert evaluate(parse("success()"), look_up, status).options == (False,)
    assert evaluate(parse("failure() && !cancelled()"), look_up, status).options == (True,)
    assert evaluate(parse("failure() || !failure()"), look_up).options == (True,)


def test_values():
    assert known(1.0, 1.0, True, "a", "A", float("nan"), float("nan")).options[:4] == (1.0, True, "a", "A")
    assert len(known(float("nan"), float("nan")).options) == 1
    assert known(*map(str, range(64))) != UNKNOWN
    assert known(*map(str, range(65))) == known("a", ANYTHING) == known() == UNKNOWN
    assert known(None, True, 1.0, "x").texts == ("", "true", "1", "x")
    assert known("a", Prefix("b")).texts is known([]).texts is UNKNOWN.texts is None
    assert [(values.can_be(True), values.can_be(False)) for values in (known(""), known("false"), known("", "a"), UNKNOWN)] == [
        (False, True), (True, False), (True, True), (True, True),
    ]  # fmt: skip


@pytest.mark.parametrize(
    "text",
    [
        "format('{0}{0}{0}{0}{0}{0}{0}{0}', " * 40 + "'aaaaaaaaaa'" + ")" * 40,
        "join(fromJSON('[" + "1," * 5000 + "1]'), '" + "x" * 9000 + "')",
        "toJSON(" * 45 + '\'""""\'' + ")" * 45,
        "fromJSON('" + "[" * 10_000 + "]" * 10_000 + "')",
        "toJSON(fromJSON('" + "[" * 60 + "1," * 9000 + "1" + "]" * 60 + "'))",
        "fromJSON('" + "9" * 20_000 + "')",
        "many == many2 || " * 1200 + "true",
        "format('" + "{0}" * 200 + "'" + ", many" * 200 + ")",
        "inputs.where == 'x' || inputs.flag == 'y' || " * 400 + "x",
        "many == many2 && many || " * 800 + "x",
    ],
)
def test_evaluation_is_bounded(text):
    """Results stay short, and 21,000 characters take little time."""
    many = {name: known(*(f"{name}-{number}" for number in range(64))) for name in ("many", "many2")}
    start = time.process_time()
    result = options(text, lambda path: many.get(path[0]) or look_up(path))
    assert time.process_time() - start < 5
    assert all(len(option) <= 100_000 for option in result if isinstance(option, str))


SAMPLES = [
    None,
    True,
    False,
    0.0,
    1.0,
    math.nan,
    "",
    "a",
    "A",
    "1",
    "abc",
    "refs/heads/a",
    [],
    [1.0, "a"],
    ["abc"],
    {},
    {"a": "abc", "b": [1.0]},
]


def draw(random_numbers, depth=4):
    """Return a random expression with the contexts x, y and z."""
    if depth == 0 or random_numbers.random() < 0.15:
        return random_numbers.choice(
            ["x", "y", "z", "x.a", "y.*", "z[0]", "x[y]", "'a'", "''", "'1'", "1", "true", "null", "'refs/heads/'"]
        )
    template = random_numbers.choice(
        [
            "({} && {})", "({} || {})", "!{}", "({} == {})", "({} != {})", "({} < {})", "({} >= {})", "contains({}, {})", "startsWith({}, {})",
            "endsWith({}, {})", "format('{{0}}-{{1}}', {}, {})", "format('{{0}}', {})", "join({}, {})", "toJSON({})", "fromJSON(toJSON({}))",
            "case({} == {}, {}, {})", "({}).a", "({})[{}]", "({}).*.a", "join(({}).*)",
        ]
    )  # fmt: skip
    return template.format(*(draw(random_numbers, depth - 1) for _ in range(template.replace("{{", "").count("{}"))))


def includes(values: Values, value) -> bool:
    """Return whether a known value is one of the possible values."""
    for option in values.options:
        if option == ANYTHING or repr(option) == repr(value):
            return True
        if isinstance(option, Prefix) and isinstance(value, str) and value.startswith(option.text):
            return True
        if isinstance(option, (list, dict)) and not is_known(option) and type(option) is type(value):
            return True
    return False


def generalize(random_numbers, value):
    """Return a set that contains the value."""
    kind = random_numbers.randrange(4)
    if kind == 0 and isinstance(value, str):
        return known(Prefix(value[: random_numbers.randrange(len(value) + 1)]))
    if kind == 1:
        return UNKNOWN
    return known(value, *random_numbers.sample(SAMPLES, kind))


@pytest.mark.parametrize("seed", range(4))
def test_the_result_for_a_set_contains_the_result_for_each_member(seed):
    random_numbers = random.Random(seed)
    compared = 0
    for _ in range(300):
        text = draw(random_numbers)
        member = {name: random_numbers.choice(SAMPLES) for name in "xyz"}
        sets = {name: generalize(random_numbers, value) for name, value in member.items()}

        expression = parse(text)
        exact = evaluate(expression, lambda path, member=member: read(known(member[path[0]]), path[1:]))
        if exact == UNKNOWN:
            continue  # The step fails.
        assert len(exact.options) == 1
        result = evaluate(expression, lambda path, sets=sets: read(sets[path[0]], path[1:]))
        assert includes(result, exact.options[0]), (text, member, sets, exact, result)
        compared += 1
    assert compared > 200
