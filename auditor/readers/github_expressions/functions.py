"""The functions of GitHub Actions for values that are partially known."""

import json
import re
from collections.abc import Callable, Iterable
from itertools import islice

from auditor.readers.github_expressions.conversions import equals, fold_case, get_known_text, get_options, overlap
from auditor.readers.github_expressions.values import (
    ANYTHING,
    EITHER,
    FALSE,
    TRUE,
    Anything,
    Member,
    Prefix,
    Truth,
    Value,
    Values,
    is_known,
    to_text,
)

MAX_TEXT = 100_000
"""Maximum length of a computed string. Of longer strings, only the beginning is kept."""
MAX_JSON_DEPTH = 64
_PLACEHOLDER = re.compile(r"\{\{|\}\}|\{([0-9]{1,3})\}|[{}]")


def concatenate(parts: Iterable[str | Prefix]) -> str | Prefix:
    """Join strings. The result ends at the first string that is not fully known."""
    texts: list[str] = []
    length = 0
    for part in parts:
        text = get_known_text(part)
        texts.append(text)
        length += len(text)
        if isinstance(part, Prefix) or length > MAX_TEXT:
            return Prefix("".join(texts)[:MAX_TEXT])
    return "".join(texts)


def contains(search: Value, item: Value) -> Truth:
    """Return whether a string contains another one, or a list contains a value."""
    if isinstance(search, list):
        results = [equals(item, option) for member in search for option in get_options(member)]
        if any(all(equals(item, option) == TRUE for option in get_options(member)) for member in search):
            return TRUE
        return EITHER if any(True in result for result in results) else FALSE
    if isinstance(search, Anything):
        return EITHER
    if isinstance(search, dict) or isinstance(item, (list, dict)):
        return FALSE
    text, part = to_text(search), to_text(item)
    if isinstance(part, Prefix):
        return EITHER if isinstance(text, Prefix) or fold_case(part.text) in fold_case(text) else FALSE
    if isinstance(text, Prefix):
        return TRUE if fold_case(part) in fold_case(text.text) else EITHER
    return TRUE if fold_case(part) in fold_case(text) else FALSE


def starts_with(text: Value, start: Value) -> Truth:
    """Return whether a string starts with another one."""
    if isinstance(text, (list, dict)) or isinstance(start, (list, dict)):
        return FALSE
    if isinstance(text, Anything) or isinstance(start, Anything):
        return EITHER
    whole, beginning = to_text(text), to_text(start)
    if isinstance(beginning, str) and fold_case(get_known_text(whole)).startswith(fold_case(beginning)):
        return TRUE
    return EITHER if isinstance(whole, Prefix) | isinstance(beginning, Prefix) and overlap(whole, beginning) else FALSE


def ends_with(text: Value, end: Value) -> Truth:
    """Return whether a string ends with another one."""
    if isinstance(text, (list, dict)) or isinstance(end, (list, dict)):
        return FALSE
    if isinstance(text, Anything) or isinstance(end, Anything):
        return EITHER
    whole, ending = to_text(text), to_text(end)
    if isinstance(ending, Prefix):
        return EITHER if isinstance(whole, Prefix) or fold_case(ending.text) in fold_case(whole) else FALSE
    if isinstance(whole, Prefix):
        tail = next((fold_case(part) for test, part, result in whole.tests if test == "endswith" and result), "")
        return TRUE if tail.endswith(fold_case(ending)) else EITHER if fold_case(ending).endswith(tail) else FALSE
    return TRUE if fold_case(whole).endswith(fold_case(ending)) else FALSE


def format_text(template: Value, *arguments: Value) -> Value:
    """Replace `{0}` and others in the template. An invalid template gives an unknown value."""
    text = to_text(template)
    if isinstance(text, Prefix):
        return Prefix("") if _PLACEHOLDER.search(text.text) else text
    parts: list[str | Prefix] = []
    end = 0
    for match in _PLACEHOLDER.finditer(text):
        parts.append(text[end : match.start()])
        end = match.end()
        if match[1]:
            if int(match[1]) >= len(arguments):
                return ANYTHING
            parts.append(to_text(arguments[int(match[1])]))
        elif len(match[0]) == 1:
            return ANYTHING
        else:
            parts.append(match[0][0])
    return concatenate([*parts, text[end:]])


def has_text(template: Value) -> bool:
    """Return whether the result of `format` is never empty, because the template contains text."""
    return isinstance(template, str) and bool(re.sub(r"\{[0-9]+\}", "", template))


def join(items: Value, separator: Value = ",") -> Value:
    """Join the elements of a list."""
    if isinstance(items, dict):
        return ""
    if not isinstance(items, list):
        return to_text(items)
    between = "," if isinstance(separator, (list, dict)) else to_text(separator)
    parts = (part for item in items for part in (between, _summarize(item)))
    return concatenate(islice(parts, 1, None))


def _summarize(member: Member) -> str | Prefix:
    options = get_options(member)
    return to_text(options[0]) if len(options) == 1 else Prefix("")


def to_json(value: Value) -> Value:
    """Convert a value to JSON."""
    return concatenate([_write_json(value, "\n")]) if is_known(value) else Prefix("")


def _write_json(value: Member, line_break: str) -> str:
    """Return the JSON of a known value with GitHub's indentation."""
    if isinstance(value, str):
        return json.dumps(value, ensure_ascii=False)
    inner = line_break + "  "
    if isinstance(value, list) and value:
        return f"[{inner}{f',{inner}'.join(_write_json(item, inner) for item in value)}{line_break}]"
    if isinstance(value, dict) and value:
        members = [f"{json.dumps(key, ensure_ascii=False)}: {_write_json(item, inner)}" for key, item in value.items()]
        return f"{{{inner}{f',{inner}'.join(members)}{line_break}}}"
    if isinstance(value, (list, dict)):
        return "[]" if isinstance(value, list) else "{}"
    assert not isinstance(value, Values)
    return "null" if value is None else str(to_text(value))


def from_json(text: Value) -> Value:
    """Parse JSON, in which GitHub also accepts single quotes. Invalid JSON gives an unknown value, because the step fails."""
    source = to_text(text)
    if isinstance(source, Prefix):
        return ANYTHING
    try:
        value: Value = json.loads(source if '"' in source else source.replace("'", '"'), parse_int=float)
    except ValueError, RecursionError:
        return ANYTHING
    return value if _fits(value, MAX_JSON_DEPTH) else ANYTHING


def _fits(value: Member, depth: int) -> bool:
    """Return whether lists and dictionaries are nested at most `depth` times."""
    if not isinstance(value, (list, dict)):
        return True
    return depth > 0 and all(_fits(item, depth - 1) for item in (value.values() if isinstance(value, dict) else value))


def hash_files(*patterns: Value) -> Value:
    """Return any string: the files are not known."""
    return Prefix("")


TESTS: dict[str, Callable[[Value, Value], Truth]] = {
    "contains": contains,
    "startswith": starts_with,
    "endswith": ends_with,
}
"""Functions that return a boolean."""
CONVERSIONS: dict[str, Callable[..., Value]] = {
    "format": format_text,
    "join": join,
    "tojson": to_json,
    "fromjson": from_json,
    "hashfiles": hash_files,
}
"""Functions that return another value."""
