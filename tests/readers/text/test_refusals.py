import pytest

from auditor.readers.text.validation_rules import ValidationRule, find_violations
from auditor.readers.text.yaml import parse

(OBJECT,) = parse("""\
name: a
weight:
  5
steps:
- {waits: [1, 2]}
- {waits: [3]}
- {}
- null
nothing: null
""")


@pytest.mark.parametrize(
    ("field", "wrong", "expected"),
    [
        ("", lambda it, _: it.get("other") is None, [("0: a mapping", 1)]),
        ("name", lambda it, whole: whole.get(it.text) is None, [("0: a", 1)]),
        ("name", lambda it, _: it.text == "b", []),
        ("steps[].waits[]", lambda it, _: it.text > "1", [("0: 2", 5), ("1: 3", 6)]),
        ("steps[].waits", lambda it, _: it.get(1), [("0: 2", 5)]),
        ("nothing", lambda *_: True, []),
        ("name[]", lambda *_: True, []),
        ("name.of", lambda *_: True, []),
    ],
)
def test_a_row_says_what_it_refuses_wherever_that_is_written(field, wrong, expected):
    """Each place at the path that is not null, or what the test finds in it, with the number of the entry."""
    assert [
        (why, node.line) for why, node in find_violations([ValidationRule(field, "{n}: {it}", wrong)], OBJECT, OBJECT)
    ] == expected


def test_a_row_holds_from_a_version_on():
    """Without a version every row does."""
    table = [ValidationRule("", "old", lambda *_: True), ValidationRule("", "new", lambda *_: True, since=(1, 10))]
    said = {
        version: [why for why, _ in find_violations(table, OBJECT, OBJECT, version)]
        for version in (None, (1, 9), (1, 10))
    }
    assert said == {None: ["old", "new"], (1, 9): ["old"], (1, 10): ["old", "new"]}
