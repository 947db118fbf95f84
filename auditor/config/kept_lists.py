"""Copy the waivers and confirmations of an `auditor.yaml` to the file that replaces it."""

import contextlib
import re
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import yaml

from auditor.config.editing import load_values
from auditor.errors import ConfigurationError
from auditor.readers.text.encoding import decode_text, mixes_encodings

KEYS = ("waivers", "confirmations")


def keep_lists(path: Path, old: bytes, new: str) -> tuple[str, list[str]]:
    """Return the text `new` with the lists of the file `old` and their comments, and the keys of these lists. The rest
    of `old` can be invalid. `new` ends with a comment and an empty `waivers`, which stays the last key.

    Raises ConfigurationError unless the lists keep their values.
    """
    if mixes_encodings(old):
        raise ConfigurationError(f"{path}: the file mixes two encodings, so it was not changed", "Save it as UTF-8.")
    text = re.sub(r"\r\n?", "\n", decode_text(old).text)
    values, blocks = _load_mapping(text), dict(_find_blocks(text))
    if values is None and not re.search(rf"^[^#\n]*\b(?:{'|'.join(KEYS)})[\"' ]*:", text, re.MULTILINE):
        return new, []
    found = values or _load_mapping("".join(block for _, block in _find_blocks(text))) or {}
    expected = {key: found[key] for key in KEYS if found.get(key)}
    if not expected and (values is not None or found):
        return new, []
    with contextlib.suppress(yaml.YAMLError, ValueError):
        if not blocks:  # the file is in flow style
            typed = yaml.safe_load(text)
            blocks = {key: yaml.safe_dump({key: typed[key]}, sort_keys=False, allow_unicode=True) for key in expected}
        kept = {key: _without_comments_of(new, blocks.get(key, "")) for key in expected}
        head, hint, empty = re.split(r"^(#.*\n)(waivers:\n)\Z", new, flags=re.MULTILINE)[:3]
        joined = head + kept.get("confirmations", "") + hint + kept.get("waivers", empty)
        if expected and load_values(joined) == load_values(new) | expected:
            return joined, list(expected)
    raise ConfigurationError(
        f"{path}: cannot copy `waivers` and `confirmations` to a new file, so the file was not changed",
        "Rename the file, run this command again, and then copy both lists to the new file.",
    )


def _without_comments_of(new: str, block: str) -> str:
    """Return a list without the comments that the new file has itself."""
    comments = {line for line in new.split("\n") if line.startswith("#")}
    return "\n".join(line for line in block.split("\n") if line not in comments)


def _load_mapping(text: str) -> dict[str, Any] | None:
    """Return the top-level keys of a text with their values. None if it is invalid."""
    with contextlib.suppress(yaml.YAMLError, ValueError):
        return values if isinstance(values := load_values(text), dict) else None
    return None


def _find_blocks(text: str) -> Iterator[tuple[str, str]]:
    """Yield the key and the lines of each list, without the indentation of the key. They include the comments around
    the list, except for those directly above another key."""
    first = re.search(r"^( *)[\w\"']", text, re.MULTILINE)
    lines = [line.removeprefix(first[1] if first else "") for line in text.split("\n")]
    keys = {
        number: line.partition(":")[0].strip("\"' ")
        for number, line in enumerate(lines)
        if re.match(r"[^\s#-]|---", line)
    }
    starts = []
    for number, key in keys.items():
        start = number
        while start and (lines[start - 1].startswith("#") or (key in KEYS and not lines[start - 1])):
            start -= 1
        starts.append(start)
    for key, start, end in zip(keys.values(), starts, [*starts[1:], len(lines)], strict=False):
        if key in KEYS:
            yield key, "\n".join(lines[start:end]).rstrip("\n") + "\n"
