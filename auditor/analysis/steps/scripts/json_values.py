"""Return the values of a JSON document that a script writes, as text or with `jq --null-input`."""

import json
import re
from collections.abc import Iterator

from auditor.analysis.steps.files.path_patterns import find_references
from auditor.readers.text.references import split_words

MAX_VALUES = 200
_PLACEHOLDER = re.compile("\ue004([0-9]{1,6});")
_JQ_VARIABLE = re.compile(r"\$([A-Za-z_]\w*)")
_JQ_KEY = re.compile(r"(?<=[{,])\s*([A-Za-z_]\w*)\s*:")


def read_values(text: str) -> dict[str, str] | None:
    """Return the values by their dotted paths, with their references. Returns None for other texts."""
    text = text.strip()
    if text.startswith("$(jq ") and text.endswith(")"):
        return _read_jq(split_words(text[2:-1])[1:])
    return _read_json(text) if text.startswith(("{", "[")) else None


def _read_json(text: str) -> dict[str, str] | None:
    spans = find_references(text)
    references = {str(number): text[start:end] for number, (start, end) in enumerate(spans)}
    for number, (start, end) in reversed(list(enumerate(spans))):
        text = f"{text[:start]}\ue004{number};{text[end:]}"

    def restore(value: str) -> str:
        return _PLACEHOLDER.sub(lambda match: references.get(match[1], ""), value)

    try:
        values = list(_flatten(json.loads(text), ""))
    except ValueError, RecursionError:
        return None
    return {restore(path): restore(value) for path, value in values} if len(values) <= MAX_VALUES else None


def _flatten(value: object, path: str) -> Iterator[tuple[str, str]]:
    if isinstance(value, dict | list):
        for key, item in value.items() if isinstance(value, dict) else enumerate(value):
            yield from _flatten(item, f"{path}.{key}" if path else str(key))
    else:
        yield path, str(value)


def _read_jq(words: list[str]) -> dict[str, str] | None:
    """Return the values of a program that only builds a document, such as `--arg a VALUE {api: $a}`."""
    arguments: dict[str, str] = {}
    index = 0
    while index < len(words) and words[index].startswith("-"):
        if words[index] == "--arg" and index + 2 < len(words):
            arguments[words[index + 1]] = words[index + 2]
            index += 2
        index += 1
    program = _JQ_KEY.sub(r'"\1":', " ".join(words[index:]))
    program = _JQ_VARIABLE.sub(lambda match: f'"${{{match[1]}}}"', program)
    values = _read_json(program) if program.startswith(("{", "[")) else None
    if values is None:
        return None
    return {path: arguments.get(value[2:-1], value) if value[:2] == "${" else value for path, value in values.items()}
