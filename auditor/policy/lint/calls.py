"""Check function calls and their arguments: S5, S6, S8, S9, S10, S18."""

import re
from collections.abc import Iterator
from collections.abc import Set as AbstractSet
from typing import Any

from auditor.errors import LintError
from auditor.policy.engine.builtins import ALLOWED, explain_refusal
from auditor.policy.lint.tree import Module, Use, children, split, uses

PATTERN_ARGUMENT = {
    "regex.match": 0,
    "regex.find_n": 0,
    "regex.find_all_string_submatch_n": 0,
    "regex.split": 0,
    "regex.is_valid": 0,
    "regex.replace": 1,
    "regex.template_match": 0,
    "regex.globs_match": 0,
}
_VERB = re.compile(r"%(.?)", re.DOTALL)
_CONSTANTS = frozenset(
    {"String", "RawString", "Number", "Bool", "Null", "Array", "Object", "Set", "ArrayCompr", "ObjectCompr", "SetCompr"}
)
_ROUNDING = frozenset({"round", "floor", "ceil"})
MAX_REPEATS = 1000  # the limit of Go; Rust limits the compiled size
_FLAGS = re.compile(r"\(\?([A-Za-z-]+)[:)]")
_REPEATS = re.compile(r"\{([0-9]{1,9})(?:,([0-9]{0,9}))?\}")
_UNICODE = frozenset("wWdDsSbBpP")


def check_calls(module: Module, functions: AbstractSet[tuple[str, ...]]) -> Iterator[LintError]:
    """Yield the findings of one module. `functions` contains the paths of the functions in all modules."""
    for use in module.references:
        if use.arguments is None:
            continue
        yield from _check_call(module, use, functions)
        if use.name == "walk" and len(use.arguments) != 2:
            yield module.finding(use.start, "S5", "`walk` requires two arguments. Use `walk(x, [path, value])`")
        if use.name == "sprintf":
            yield from _sprintf(module, use)
        if use.name in PATTERN_ARGUMENT:
            yield from _pattern(module, use)
    if any(kind == "ArithExpr" for kind, _ in module.nodes):
        yield from _division(module, module.tree["rules"], rounded=False)


def patterns(module: Module) -> Iterator[tuple[str, int]]:
    """Yield each literal regular expression with its position."""
    for use in module.references:
        if (
            use.arguments is not None
            and use.name in PATTERN_ARGUMENT
            and len(use.arguments) > PATTERN_ARGUMENT[use.name]
        ):
            kind, fields = split(use.arguments[PATTERN_ARGUMENT[use.name]])
            if kind in {"String", "RawString"}:
                yield fields["value"], use.start


def _check_call(module: Module, use: Use, functions: AbstractSet[tuple[str, ...]]) -> Iterator[LintError]:
    path = tuple(step or "_" for step in use.path)
    if use.root == "data":
        if path not in functions:
            yield module.finding(
                use.start, "S18", f"there is no function `{use.name}`. Use the full path of an existing function"
            )
    elif (*module.package, use.root, *path) not in functions and use.name not in ALLOWED:
        yield module.finding(use.start, "S18", f"`{use.name}` is not allowed: {explain_refusal(use.name)}")


def _sprintf(module: Module, use: Use) -> Iterator[LintError]:
    arguments = use.arguments or []
    kinds = [split(argument) for argument in arguments]
    if len(kinds) != 2 or kinds[0][0] not in {"String", "RawString"} or kinds[1][0] != "Array":
        yield module.finding(use.start, "S10", "the arguments of `sprintf` must be a literal format and an array")
        return
    verbs = _VERB.findall(kinds[0][1]["value"])
    if unsupported := sorted({f"%{verb}" for verb in verbs if verb not in {"v", "s", "d", "%"}}):
        yield module.finding(
            use.start, "S10", f"unsupported format {', '.join(unsupported)}. Use %v, %s for text, %d for integers or %%"
        )
    verbs = [verb for verb in verbs if verb != "%"]
    items = [split(item)[0] for item in kinds[1][1]["items"]]
    if len(verbs) != len(items):
        yield module.finding(
            use.start, "S10", f"the format expects {len(verbs)} values, but the array contains {len(items)}"
        )
    for verb, kind in zip(verbs, items, strict=False):
        if (
            (verb, kind) not in {("s", "String"), ("s", "RawString"), ("d", "Number")}
            and verb in "sd"
            and kind in _CONSTANTS
        ):
            yield module.finding(use.start, "S10", f"%{verb} gives different results in the two engines. Use %v")


def _pattern(module: Module, use: Use) -> Iterator[LintError]:
    arguments, index = use.arguments or [], PATTERN_ARGUMENT[use.name]
    kind, fields = split(arguments[index]) if len(arguments) > index else ("", {})
    if kind not in {"String", "RawString"}:
        yield module.finding(use.start, "S8", "the pattern must be a literal")
        return
    pattern = fields["value"]
    if "\b" in pattern:
        yield module.finding(use.start, "S8", r"between quotes, \b is a backspace. Use a class such as [^0-9A-Za-z_]")
    elif kind == "String" and "\\" in module.text(fields["span"]):
        message = "write the pattern between backticks, where a backslash needs no escape"
        yield module.finding(use.start, "S8", message, is_style=True)
    for rule, message in incompatibilities(pattern):
        yield module.finding(use.start, rule, message)


def _division(module: Module, value: Any, *, rounded: bool) -> Iterator[LintError]:
    """Report divisions whose result is not rounded immediately."""
    for node in children(value):
        kind, fields = split(node)
        if kind == "ArithExpr" and fields["op"] == "Div" and not rounded:
            yield module.finding(
                fields["span"]["start"],
                "S6",
                "fractions differ between the two engines. Multiply instead, or round the quotient",
            )
        inside = kind == "Call" and next((use.name for use in uses(node)), "") in _ROUNDING
        yield from _division(module, fields, rounded=rounded or inside)


def incompatibilities(pattern: str) -> Iterator[tuple[str, str]]:
    """Yield the rule and a message for each part of a regular expression that the engines do not both support."""
    bare, classes = _split(pattern)
    escapes = set(re.findall(r"\\(.)", pattern, re.DOTALL))
    if unicode := sorted(f"\\{letter}" for letter in escapes & _UNICODE):
        yield "S8", f"{', '.join(unicode)} can match characters outside of ASCII. Use a class such as [0-9A-Za-z_]"
    if unsupported := sorted(
        f"\\{letter}"
        for letter in escapes - _UNICODE
        if (letter.isascii() and letter.isalnum() and letter not in "nrtfvAzx") or letter in "<>"
    ):
        yield "S9", f"only one engine supports {', '.join(unsupported)}"
    if "(?=" in bare or "(?!" in bare or "(?<=" in bare or "(?<!" in bare:
        yield "S9", "lookahead and lookbehind are not supported"
    if any(set(flags) - set("imsU-") for flags in _FLAGS.findall(bare)):
        yield "S9", "only the flags i, m, s and U are supported"
    if any(int(number or 0) > MAX_REPEATS for pair in _REPEATS.findall(bare) for number in pair):
        yield "S9", f"a pattern can have at most {MAX_REPEATS} repetitions"
    if any("[" in re.sub(r"\[:\^?[a-z]+:\]", "", inner) or re.search(r"&&|--|~~", inner) for inner in classes):
        yield "S9", r"nested and combined classes are not supported. Escape brackets as \[, and remove &&, -- and ~~"


def _split(pattern: str) -> tuple[str, list[str]]:
    """Return the regular expression without escapes and character classes, and the content of its character classes."""
    plain = re.sub(r"\\.", "", pattern, flags=re.DOTALL)
    bare: list[str] = []
    classes: list[str] = []
    position = 0
    while (start := plain.find("[", position)) >= 0:
        bare.append(plain[position:start])
        first = start + 1 + plain.startswith("^", start + 1)
        end = first + plain.startswith("]", first)  # `]` at the beginning is an ordinary character
        while end < len(plain) and plain[end] != "]":
            named_class = re.compile(r"\[:\^?[a-z]+:\]").match(plain, end)
            end = named_class.end() if named_class else end + 1
        classes.append(plain[first:end])
        position = end + 1
    return "".join([*bare, plain[position:]]), classes
