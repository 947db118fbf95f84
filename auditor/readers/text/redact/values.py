"""Decide whether a value is a literal secret, or only refers to one."""

import re
from collections.abc import Iterator

from auditor.readers.text.word_lists import WordLists

MARK = "[redacted]"
SHORTEST_DISTINCTIVE = 8
Span = tuple[int, int]
"""The start and the end of a part of a text."""

_SETTINGS = WordLists(__file__, "values.yaml").words("settings")
_REFERENCE = re.compile(
    r"\$?\{\{.{0,500}?(?:\}\}|$)|\$\{[^}]{0,500}\}?|\$\([^)]{0,500}\)?|\$[A-Z_][A-Z0-9_]*(?![a-z])|^\$env:\w+"
    r"|(?:^|(?<=:))\$(?:[A-Za-z_]+\d?|\d|[@*])(?![\w$!])|^%\w+%$|\[redacted\]?"
)
_NO_SECRET = re.compile(
    r"<[^>]*>|\{\w*\}?|[\[(]|\*+|\.{3}|…|\d{1,5}|%[sv]|\*[a-z_-]+|![A-Za-z]+ .*"  # placeholders, numbers, aliases and tags of YAML
    r"|(?:\.{0,2}|~)(?:/[\w.@-]+)+/?(?<![A-Za-z0-9+/]{30})|@-|@?[\w./-]+\.(?:pem|key|pub|crt|json|ya?ml|txt|env|p12|jks)"
    r"|(?:[a-z0-9+]+://|arn:|vault:|env:|file:|projects/|ENC\[).*"  # locations and encrypted values
    r"|[a-z0-9.-]+\.[a-z]{2,}(?::\d+)?/[\w./:@-]+|sha256:\w+|(?:ConvertTo|Get|Invoke|New|Read)-[A-Z][A-Za-z]+"  # images, cmdlets
    r"|(?:var|local|data|module|each|secrets|vars|env|inputs|github|steps|needs|matrix|os|process|settings|self|config"
    r"|[a-z]+_[a-z_]+)\.[\w.\[\]\"'*-]+|[A-Za-z_.]+(?:\(.*|\[[\"'].*)"  # expressions
    r"|(?:[A-Z0-9]+_)+(?:PASS|PASSWORD|TOKEN|SECRET|KEY|CREDENTIALS)(?:_[A-Z]+)*"  # names of variables
)
_NAME_PART = re.compile(r"[a-z]{0,15}|[A-Z]{0,15}|[A-Z][a-z]{1,14}|[a-zA-Z0-9]{1,4}")
_NUMBERED_NAME_PART = re.compile(r"[a-z]{1,15}\d{1,3}")
_NAME_SEPARATOR = re.compile(r"[-_./:@\s]")
_DIGIT = re.compile(r"\d")
_RANDOM = re.compile(r"(?![A-Z0-9]+_[A-Z0-9_]+$)(?=.*\d)(?=.*[A-Za-z])[^\s*]+")


def is_distinctive(value: str) -> bool:
    """Return whether a value is unlike ordinary words and names, such as `postgres` or `app-tls-2024`."""
    if len(value) < SHORTEST_DISTINCTIVE:
        return False
    parts = _NAME_SEPARATOR.split(value)
    is_name = len(parts) > 1
    return not all(_NAME_PART.fullmatch(part) or (is_name and _NUMBERED_NAME_PART.fullmatch(part)) for part in parts)


def looks_random(value: str) -> bool:
    """Return whether a value is one distinctive word with letters and digits, and unlike the name of a variable."""
    return is_distinctive(value) and _RANDOM.fullmatch(value) is not None


def literal_parts(text: str, start: int, end: int, *, is_certain: bool) -> Iterator[Span]:
    """Yield the secret parts of the value of a key or option. `is_certain`: its name always stands for a secret."""
    value = text[start:end]
    if not value or (not is_certain and (len(value) < SHORTEST_DISTINCTIVE or not _DIGIT.search(value))):
        return  # no part looks random
    if (first := _REFERENCE.match(value)) and first.end() == len(value):
        return
    references = list(_REFERENCE.finditer(value))
    if references:
        yield from _parts_between(value, references, start)
    elif (value if is_certain else looks_random(value)) and not (
        value.lower() in _SETTINGS or _NO_SECRET.fullmatch(value)
    ):
        yield start, end


def _parts_between(value: str, references: list[re.Match[str]], offset: int) -> Iterator[Span]:
    """Yield the random texts beside references, as in `pa55word$SUFFIX`."""
    starts = [0, *(reference.end() for reference in references)]
    ends = [*(reference.start() for reference in references), len(value)]
    for start, end in zip(starts, ends, strict=True):
        if looks_random(value[start:end]):
            yield offset + start, offset + end
