"""Determine the type of a JSON document from its structure. The document can be literal text or the output of jq.
Values of variables are not needed."""

import re
from collections.abc import Callable, Mapping
from itertools import pairwise

from auditor.model.facts.actions import Body
from auditor.readers.text.text_cache import cache_by_text

MAX_DEPTH = 6
type Read = Callable[[str], str | None]
"""Returns the content of a file by its path, None if it is unknown."""

_OPENING = re.compile(r"(?<![$\\{])\{(?!\{)")
_PIPED = re.compile(r"^[\s'\"]*\|\s*\.([A-Za-z_][A-Za-z0-9_.]{0,100})\s*['\"]?\s*$")
_FILTER = re.compile(r"^\.(?:[A-Za-z_][A-Za-z0-9_.]{0,100})?$")
_TEXT = re.compile(r'^"([^"$\\]{1,300})"$')
_TOKEN = re.compile(r'"[^"\\]*(?:\\.?[^"\\]*)*"?|[][{}():,]', re.DOTALL)  # a string, a bracket or a separator
_PLAIN = re.compile(r"^[^|+*,{}]*$")


def classify_body(content: str, read: Read) -> Body | None:
    """Return the type of a document, None if it is unknown."""
    text = content.strip()
    if not text or text == "null":
        return "empty"
    json_object = _find_object(text, read, 0)
    if json_object is None:
        return None if "$" in text else "other"
    keys = parse_members(json_object)
    if {"_type", "predicateType"} & keys.keys():
        return "statement"
    if {"buildDefinition", "runDetails"} <= keys.keys():
        return "no builder" if _lacks(keys["runDetails"], "builder", "id") else "provenance v1"
    if "builder" in keys:
        return "no builder" if _lacks(json_object, "builder", "id") else "provenance v0.2"
    if not keys:
        return "empty"
    return "cyclonedx" if "bomFormat" in keys else "spdx" if "spdxVersion" in keys else "other"


def find_builder(content: str, read: Read) -> str:
    """Return the builder ID in provenance, "" if it is not literal text."""
    literal = _TEXT.match(_find_builder_text(content, read))
    return literal[1] if literal else ""


def is_built_by_workflow(content: str, read: Read) -> bool:
    """Return whether jq sets the builder ID to the running workflow of GitHub Actions."""
    return _find_builder_text(content, read) == r'"\(env.GITHUB_SERVER_URL)/\(env.GITHUB_WORKFLOW_REF)"'


def _find_builder_text(content: str, read: Read) -> str:
    keys = parse_members(_find_object(content.strip(), read, 0) or "{")
    builder = parse_members(keys.get("runDetails", "{")).get("builder") or keys.get("builder", "{")
    return parse_members(builder).get("id", "")


def _lacks(text: str, *path: str) -> bool:
    """Return whether a literal object on the path does not contain the next key."""
    for key in path:
        if not text.startswith("{"):
            return False
        keys = parse_members(text)
        if key not in keys:
            return True
        text = keys[key]
    return text in {'""', "null"}


def _find_object(text: str, read: Read, depth: int) -> str | None:
    """Return the text of the JSON object in a document, None if it is unknown."""
    if depth > MAX_DEPTH:
        return None
    if text.startswith("{") and not text.startswith("{{"):
        return text
    if not text.startswith("$("):
        return None
    inner = text[2:].removesuffix(")")
    program = inner.split(" ", 1)[0].rsplit("/", 1)[-1]
    opening = _OPENING.search(inner)
    if opening is not None and program in {"jq", "gojq", "jaq"}:
        return _constructed_object(inner, opening.start())
    words = inner.split()
    file_content = next((content for word in words if (content := read(word)) is not None), None)
    operands = (word.strip("'\"") for before, word in pairwise(["", *words]) if before not in {"--arg", "-f"})
    if file_content is None or not set(_find_programs(inner)) <= {"jq", "gojq", "jaq", "cat"}:
        return None
    json_object = _find_object(file_content.strip(), read, depth + 1)
    for path in filter(_FILTER.match, operands):
        json_object = _select_path(json_object, path.strip("."))
    return json_object


def _find_programs(inner: str) -> list[str]:
    """Return the names of the programs in a pipe."""
    names = (name for segment in inner.split(" | ") for name in segment.split()[:1])
    return [name.rpartition("/")[2] for name in names if not name.startswith(".")]


def _constructed_object(inner: str, start: int) -> str | None:
    """Return the object that a jq program constructs, after the filter that follows it."""
    before = inner[:start].split()
    if before and before[-1].strip("'\"") in {"+", "*", "=", "|=", "+=", "//"}:
        return None
    end = _find_mark(inner, start + 1, "}") + 1
    behind = inner[end:]
    piped = _PIPED.match(behind)
    if piped is not None:
        return _select_path(inner[start:end], piped[1])
    behind = re.sub(r"\s\|\s(?:jq|tee)\s+(?:-[a-zA-Z]\s+)*(?:\.\s*)?", " ", behind)
    return inner[start:end] if _PLAIN.match(behind) else None


def _select_path(text: str | None, path: str) -> str | None:
    """Return the object at a dotted path, None if there is none."""
    for key in [segment for segment in path.split(".") if segment]:
        if text is None:
            return None
        text = parse_members(text).get(key)
    return text if text is not None and text.startswith("{") else None


@cache_by_text
def parse_members(text: str) -> Mapping[str, str]:
    """Return the members of an object, with their values as text. Supports JSON and the syntax of jq. If the text is
    incomplete, returns the members up to its end."""
    result: dict[str, str] = {}
    position = 1
    while position < len(text):
        end = _find_mark(text, position, ":,}")
        key = text[position:end].strip().strip("\"'()")
        if text[end : end + 1] == ":":
            start, end = end + 1, _find_mark(text, end + 1, ",}")
            result[key] = text[start:end].strip()
        elif key:
            result[key.lstrip("$")] = ""
        if text[end : end + 1] != ",":
            break
        position = end + 1
    return result


def _find_mark(text: str, position: int, marks: str) -> int:
    """Return the position of the next of these characters outside of strings and brackets."""
    depth = 0
    for token in _TOKEN.finditer(text, position):
        char = text[token.start()]
        if depth == 0 and char in marks:
            return token.start()
        if char in "{[(":
            depth += 1
        elif char in "}])":
            depth -= 1
    return len(text)
