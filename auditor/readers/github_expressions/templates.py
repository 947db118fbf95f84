"""Texts that contain expressions, and the conditions of `if`."""

import re

from msgspec import Struct

from auditor.readers.github_expressions.evaluate import ANY_STATUS, ReadContext, Status, evaluate, get_result
from auditor.readers.github_expressions.parse import (
    Call,
    Expression,
    ExpressionError,
    Literal,
    Logical,
    parse,
    uses_status,
)
from auditor.readers.github_expressions.values import UNKNOWN, Prefix, Values, known, to_text
from auditor.readers.text.text_cache import cache_by_text, cache_syntax_trees

OPEN = "${{"
_BODY = re.compile(r"((?>[^'}]++|'[^']*+'|\}(?!\}))*+)\}\}")
"""An expression and its closing braces. Braces in strings do not count."""
_QUOTE = "'"
_BLANK = re.compile(r"'[^']*+'|\s+")
_LINE_END = re.compile(r"(?<!\\)\n")
"""A line break that does not continue a shell command."""
_SUCCESS = Call("success")


@cache_by_text
def find_expressions(text: str) -> list[tuple[int, int, str]]:
    """Return the start, end and body of each `${{ }}` in a text. An expression that is not closed is ignored."""
    expressions = []
    start = text.find(OPEN)
    while start >= 0 and (match := _BODY.match(text, start + len(OPEN))):
        expressions.append((start, match.end(), match[1]))
        start = text.find(OPEN, match.end())
    return expressions


class Condition(Struct, frozen=True):
    """The condition of an `if`."""

    expression: Expression
    """What GitHub evaluates, with `success() &&` if it adds that."""
    uses_status: bool
    """Whether the condition calls a status function. If not, it is false after a failure."""
    is_text: bool = False
    """Whether there is text outside of `${{ }}`, as in `${{ a }} == 'b'`. The text is true, whatever the expressions are."""


@cache_syntax_trees  # like `parse`
def parse_condition(text: str) -> Condition:
    """Parse the text of an `if`, with or without `${{ }}`. Raises ExpressionError."""
    if OPEN not in text:
        return _parse_plain(text)
    expression = _parse_template(text)
    if isinstance(expression, Literal) and isinstance(expression.value, str):
        return _parse_plain(expression.value)  # GitHub removes the quotes of `${{ 'false' }}`
    return _add_status_check(expression, is_text=find_expressions(text)[0][:2] != (0, len(text)))


def _parse_plain(text: str) -> Condition:
    return _add_status_check(parse(text)) if text.strip() else Condition(_SUCCESS, uses_status=False)


def _add_status_check(expression: Expression, *, is_text: bool = False) -> Condition:
    if uses_status(expression):
        return Condition(expression, uses_status=True, is_text=is_text)
    return Condition(Logical("&&", (_SUCCESS, expression)), uses_status=False, is_text=is_text)


def evaluate_condition(condition: Condition, read_context: ReadContext, status: Status = ANY_STATUS) -> Values:
    """Return whether the condition can be true and false, as a set of booleans."""
    return known(*sorted(get_result(condition.expression, read_context, status).truth, reverse=True))


@cache_syntax_trees
def _parse_template(text: str) -> Expression:
    """Return an expression for the whole text. Like GitHub, use `format` if there is text outside of `${{ }}`."""
    template: list[str] = []
    arguments: list[Expression] = []
    end = 0
    for start, stop, body in find_expressions(text):
        try:
            arguments.append(parse(body))
        except ExpressionError as error:
            raise ExpressionError(error.message, start + len(OPEN) + error.offset) from None
        template += [_escape(text[end:start]), f"{{{len(template) // 2}}}"]
        end = stop
    if OPEN in text[end:]:
        raise ExpressionError("The expression is not closed with `}}`", text.index(OPEN, end))
    template.append(_escape(text[end:]))
    if len(arguments) == 1 and not template[0] and not template[2]:
        return arguments[0]
    return Call("format", (Literal("".join(template)), *arguments))


def _escape(text: str) -> str:
    return text.replace("{", "{{").replace("}", "}}")


def fill(text: str, read_context: ReadContext) -> str:
    """Replace each `${{ }}` that has only one possible value.

    Lines keep their numbers: a value with line breaks is not inserted, and if an expression has several lines, empty
    lines follow. The other expressions are written with single spaces, such as `${{ secrets.TOKEN }}`.
    """
    parts: list[str] = []
    end = 0
    missing_lines = 0
    for start, stop, body in [*find_expressions(text), (len(text), len(text), "")]:
        between = text[end:start]
        if missing_lines and (line_end := _LINE_END.search(between)):
            between = between[: line_end.start()] + "\n" * missing_lines + between[line_end.start() :]
            missing_lines = 0
        parts.append(between)
        if body:
            value = _fill_expression(body, read_context)
            missing_lines += text.count("\n", start, stop) - value.count("\n")
            parts.append(value)
        end = stop
    return "".join(parts) + "\n" * missing_lines


def _fill_expression(body: str, read_context: ReadContext) -> str:
    try:
        texts = evaluate(parse(body), read_context).texts
    except ExpressionError:
        texts = None
    if texts and len(texts) == 1 and "\n" not in texts[0]:
        return texts[0]
    return _format_expression(body)


@cache_by_text
def _format_expression(body: str) -> str:
    """Return an expression with its braces, and with single spaces outside of strings."""
    return f"${{{{ {_BLANK.sub(lambda match: match[0] if match[0][0] == _QUOTE else ' ', body.strip())} }}}}"


def fill_values(text: str, read_context: ReadContext) -> Values:
    """Return all strings that the text can be. Of some, only the beginning may be known, as in `prod-${{ inputs.name }}`."""
    if OPEN not in text:
        return known(text)
    try:
        values = evaluate(_parse_template(text), read_context)
    except ExpressionError:
        return UNKNOWN
    texts = [to_text(option) for option in values.options]
    return UNKNOWN if Prefix("") in texts else known(*texts)
