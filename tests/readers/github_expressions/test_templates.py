"""Conditions and texts with expressions are read as GitHub reads them."""

import time

import pytest

from auditor.readers.github_expressions import (
    UNKNOWN,
    ExpressionError,
    Prefix,
    Status,
    evaluate_condition,
    fill,
    fill_values,
    known,
    parse_condition,
    references,
)

VALUES = {
    "env.name": known("shop"),
    "env.lines": known("a\nb"),
    "env.quoted": known("${{ env.name }}"),
    "inputs.where": known("prod", "stage"),
    "inputs.flag": known(True),
    "inputs.count": known(3.0),
    "inputs.null": known(None),
    "inputs.list": known([1.0]),
    "github.ref": known(Prefix("refs/heads/")),
}
SUCCESS = Status(success=known(True), failure=known(False), cancelled=known(False))
FAILURE = Status(success=known(False), failure=known(True), cancelled=known(False))
CANCELLED = Status(success=known(False), failure=known(False), cancelled=known(True))


def look_up(path):
    return VALUES.get(".".join(path), UNKNOWN)


@pytest.mark.parametrize(
    ("text", "results"),
    [
        # The possible results after success, failure and cancellation.
        ("", ["true", "false", "false"]),
        ("  ", ["true", "false", "false"]),
        ("true", ["true", "false", "false"]),
        ("false", ["false", "false", "false"]),
        ("inputs.flag", ["true", "false", "false"]),
        ("${{ inputs.flag }}", ["true", "false", "false"]),
        ("${{inputs.flag == 'x'}}", ["false", "false", "false"]),
        ("secrets.x", ["either", "false", "false"]),
        ("success()", ["true", "false", "false"]),
        ("failure()", ["false", "true", "false"]),
        ("always()", ["true", "true", "true"]),
        ("!cancelled()", ["true", "true", "false"]),
        ("always() && !failure() && !cancelled()", ["true", "false", "false"]),
        ("!failure() && secrets.x", ["either", "false", "either"]),
        ("inputs.flag || always()", ["true", "true", "true"]),
        ("env.name == 'failure()'", ["false", "false", "false"]),
        # Text outside of the braces makes a string that is not empty.
        ("${{ false }}\n", ["true", "false", "false"]),
        (" ${{ false }}", ["true", "false", "false"]),
        ("${{ secrets.x }} == 'true'", ["true", "false", "false"]),
        ("!${{ inputs.flag }}", ["true", "false", "false"]),
        ("${{ false }} && ${{ false }}", ["true", "false", "false"]),
        ("${{ false }}${{ false }}", ["true", "false", "false"]),
        ("${{ inputs.null }}${{ inputs.null }}", ["false", "false", "false"]),
        ("${{ failure() }} {x}", ["true", "true", "true"]),
        # Without braces, blanks do not matter.
        ("\n  env.name == 'x'\n", ["false", "false", "false"]),
        # GitHub removes the quotes and evaluates the text.
        ("${{ 'false' }}", ["false", "false", "false"]),
        ("${{ 'always()' }}", ["true", "true", "true"]),
        ("${{ '' }}", ["true", "false", "false"]),
    ],
)
def test_a_condition_is_evaluated(text, results):
    condition = parse_condition(text)
    names = {(True,): "true", (False,): "false", (True, False): "either"}
    assert [
        names[evaluate_condition(condition, look_up, status).options] for status in (SUCCESS, FAILURE, CANCELLED)
    ] == results


def test_a_condition_names_its_peculiarities():
    texts = ["a", "always() || a", "${{ a }}", "${{ a }}\n", "${{ always() }} x", "", "success()"]
    got = [(parse_condition(text).uses_status, parse_condition(text).is_text) for text in texts]
    assert got == [
        (False, False),
        (True, False),
        (False, False),
        (False, True),
        (True, True),
        (False, False),
        (True, False),
    ]
    assert references(parse_condition("${{ a.b }} && ${{ c }}").expression) == [("a", "b"), ("c",)]


@pytest.mark.parametrize(
    ("text", "offset"),
    [("a b", 2), ("x ${{ a b }}", 8), ("${{ }}", 4), ("${{ a", 0), ("${{ a }} ${{ b", 9), ("a == '${{'", 6)],
)
def test_an_invalid_condition_is_refused(text, offset):
    with pytest.raises(ExpressionError) as error:
        parse_condition(text)
    assert error.value.offset == offset


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("plain", "plain"),
        ("a ${{ env.name }}:${{inputs.count}}-${{ inputs.flag }}${{ inputs.null }}", "a shop:3-true"),
        ("${{ inputs.flag && 'x' || 'y' }}", "x"),
        ("${{secrets.TOKEN}} ${{  a   ==  'x  y'}}", "${{ secrets.TOKEN }} ${{ a == 'x  y' }}"),
        (
            "${{ inputs.where }} ${{ github.ref }} ${{ inputs.list }}",
            "${{ inputs.where }} ${{ github.ref }} ${{ inputs.list }}",
        ),
        ("${{ a b }} ${{ env.name }} ${{ open", "${{ a b }} shop ${{ open"),
        ("${{ env.quoted }}", "${{ env.name }}"),
        ("${{ env.lines }}", "${{ env.lines }}"),
        ("echo ${{ env.name\n|| 'x' }} a\nb", "echo shop a\n\nb"),
        ("echo ${{ x &&\n  y }} \\\n  a\nb", "echo ${{ x && y }} \\\n  a\n\nb"),
        ("${{\nenv.name\n}}", "shop\n\n"),
    ],
)
def test_known_expressions_are_replaced(text, expected):
    """The result has as many lines, so that locations stay correct."""
    assert fill(text, look_up) == expected
    assert expected.count("\n") == text.count("\n")


@pytest.mark.parametrize(
    ("text", "values"),
    [
        ("production", known("production")),
        ("${{ inputs.where }}", known("prod", "stage")),
        ("eu-${{ inputs.where }}-{${{ inputs.count }}}", known("eu-prod-{3}", "eu-stage-{3}")),
        ("${{ inputs.where == 'prod' && 'production' || '' }}", known("production", "")),
        ("${{ inputs.where }}/${{ inputs.where }}", known("prod/prod", "stage/stage")),
        ("${{ inputs.flag }}", known("true")),
        ("${{ inputs.null }}", known("")),
        ("prod-${{ secrets.x }}", known(Prefix("prod-"))),
        ("${{ secrets.x }}", UNKNOWN),
        ("${{ secrets.x }}-prod", UNKNOWN),
        ("${{ a b }}", UNKNOWN),
        ("a ${{ b", UNKNOWN),
    ],
)
def test_all_values_of_a_text_are_listed(text, values):
    assert fill_values(text, look_up) == values


@pytest.mark.parametrize("part", ["${{ a }}", "${{ env.name\n}}\n", "${{", "{}", "${{ env.name }}\\\n", "${{ 'a' }} "])
def test_long_texts_are_filled_quickly(part):
    start = time.process_time()
    text = part * (50_000 // len(part))
    assert fill(text, look_up).count("\n") == text.count("\n")
    fill_values(text, look_up)
    assert time.process_time() - start < 8
