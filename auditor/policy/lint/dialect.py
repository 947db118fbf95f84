"""Check that Go and Rust read a regular expression in the same way (S8, S9)."""

import re
from collections.abc import Iterator

MAX_REPEATS = 1000  # the limit of Go; Rust limits the compiled size
_FLAGS = re.compile(r"\(\?([A-Za-z-]+)[:)]")
_REPEATS = re.compile(r"\{([0-9]{1,9})(?:,([0-9]{0,9}))?\}")
_UNICODE = frozenset("wWdDsSbBpP")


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
