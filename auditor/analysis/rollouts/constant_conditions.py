"""Determine from the text of a condition whether it has the same value for every measurement."""

import math
import re

MAX_LENGTH = 4000
MAX_DEPTH = 12
_COMPARISON = re.compile(r"^(.{1,500}?)\s*(==|!=|<=|>=|<|>)\s*(.{1,500})$", re.DOTALL)
_NUMBER = re.compile(r"^-?[0-9]{1,12}(?:\.[0-9]{1,12})?$")
_LENGTH = re.compile(r"^(?:len|count)\([^()]{0,200}\)$")
_VALUE = r"(?:result(?:\[[0-9]{1,4}\])?|as(?:Float|Int)\(result(?:\[[0-9]{1,4}\])?\))"
_RESULT = re.compile(f"^{_VALUE}$")
_DEFAULT = re.compile(rf"^default\({_VALUE}, ?(-?[0-9]{{1,12}}(?:\.[0-9]{{1,12}})?)\)$")
_EACH = re.compile(r"^(?:all|any)\(result, ?(.{1,500})\)$", re.DOTALL)
_HAS_RESULT = re.compile(
    rf"len\(result\)(?:>0|!=0|>=1)|0<len\(result\)|(?:!|not)is(?:NaN|Nil|Inf)\({_VALUE}\)|{_VALUE}!=nil"
)
_HAS_NO_RESULT = re.compile(
    rf"len\(result\)(?:<1|==0|<=0)|0==len\(result\)|is(?:NaN|Nil|Inf)\({_VALUE}\)|{_VALUE}==nil"
)
"""Conditions that only check whether there is a result."""
type Range = tuple[float, float]
ANY_NUMBER: Range = (-math.inf, math.inf)
_VALUE_IF_EQUAL = {"==": True, "<=": True, ">=": True, "!=": False, "<": False, ">": False}


def constant_value(text: str, depth: int = 0, *, result: Range = ANY_NUMBER) -> bool | None:
    """Return True or False if the condition always has this value, None if it depends on the measurement.

    `result`: the range of the measured value. If it is known, additional checks whether there is a result are ignored.
    """
    text = strip_brackets(text.strip())
    if len(text) > MAX_LENGTH or depth > MAX_DEPTH:
        return None
    for operators, absorbing in ((("||", " or "), True), (("&&", " and "), False)):
        parts = split_expression(text, operators)
        if len(parts) > 1:
            result_check = _HAS_NO_RESULT if absorbing else _HAS_RESULT
            if result != ANY_NUMBER:
                parts = [
                    part for part in parts if not result_check.fullmatch("".join(strip_brackets(part.strip()).split()))
                ] or parts
            values = [constant_value(part, depth + 1, result=result) for part in parts]
            if absorbing in values or _has_opposites(parts):
                return absorbing
            return (not absorbing) if all(value is (not absorbing) for value in values) else None
    for negation in ("!", "not "):
        if text.startswith(negation) and not text.startswith("!="):
            inner = constant_value(text[len(negation) :], depth + 1, result=result)
            return None if inner is None else not inner
    if text in {"true", "false"}:
        return text == "true"
    element_condition = _EACH.match(text) if result != ANY_NUMBER else None
    if element_condition is not None:
        return constant_value(
            element_condition[1].strip().removeprefix("{").removesuffix("}").replace("#", "result"),
            depth + 1,
            result=result,
        )
    return _constant_comparison(text, result=result)


def _constant_comparison(text: str, *, result: Range) -> bool | None:
    match = _COMPARISON.match(text)
    if match is None or split_expression(text, ("?",))[1:]:
        return None
    left, operator, right = strip_brackets(match[1].strip()), match[2], strip_brackets(match[3].strip())
    if left == right:
        return _VALUE_IF_EQUAL[operator]
    (low, high), (right_low, right_high) = (_operand_range(side, result) for side in (left, right))
    outcomes = {
        "<": (high < right_low, low >= right_high),
        "<=": (high <= right_low, low > right_high),
        ">": (low > right_high, high <= right_low),
        ">=": (low >= right_high, high < right_low),
        "==": (low == high == right_low == right_high, high < right_low or low > right_high),
        "!=": (high < right_low or low > right_high, low == high == right_low == right_high),
    }
    always, never = outcomes[operator]
    return True if always else False if never else None


def _operand_range(side: str, result: Range) -> Range:
    if _NUMBER.match(side):
        return float(side), float(side)
    default = _DEFAULT.match(side)
    if default is not None:
        return min(result[0], float(default[1])), max(result[1], float(default[1]))
    return (0.0, math.inf) if _LENGTH.match(side) else result if _RESULT.match(side) else ANY_NUMBER


def _has_opposites(parts: list[str]) -> bool:
    """Return whether two parts are opposites: `a || !a`, `a && !a`, `x < 1 || x >= 1`."""
    operands = {"".join(strip_brackets(part.strip()).split()) for part in parts}
    opposite = {"<": ">=", ">=": "<", ">": "<=", "<=": ">", "==": "!=", "!=": "=="}
    for part in operands:
        if f"!{part}" in operands or f"!({part})" in operands:
            return True
        match = _COMPARISON.match(part)
        if match is not None and f"{match[1]}{opposite[match[2]]}{match[3]}" in operands:
            return True
    return False


def strip_brackets(text: str) -> str:
    """Remove brackets around the whole expression."""
    while text.startswith("(") and text.endswith(")"):
        level = 0
        for index, char in enumerate(text):
            level += (char == "(") - (char == ")")
            if level == 0 and index < len(text) - 1:
                return text
        text = text[1:-1].strip()
    return text


def split_expression(text: str, operators: tuple[str, ...]) -> list[str]:
    """Split at operators outside of brackets and quotes."""
    if not any(operator in text for operator in operators):
        return [text]
    parts, level, quote, start, index = [], 0, "", 0, 0
    while index < len(text):
        char = text[index]
        if quote:
            quote = "" if char == quote else quote
        elif char in "\"'`":
            quote = char
        elif char in "([{":
            level += 1
        elif char in ")]}":
            level -= 1
        elif level == 0 and text.startswith(operators, index):
            operator = next(candidate for candidate in operators if text.startswith(candidate, index))
            parts.append(text[start:index])
            index += len(operator)
            start = index
            continue
        index += 1
    return [*parts, text[start:]]
