"""Convert error messages of the embedded engine to errors with a location.

A message contains `--> FILE:LINE:COLUMN`, an excerpt and `error: TEXT`. Other locations or a backtrace can follow. Some
messages have no location.
"""

import re
from collections.abc import Mapping
from typing import Any

from auditor.errors import AuditorError, EngineError, PolicyError

_ARROW = re.compile(r"^--> (.+):(\d+):(\d+)$", re.MULTILINE)
_ERROR = re.compile(r"^error: (.+)$", re.MULTILINE)
_TAB = 4  # columns that the engine counts for a tab


def engine_error(reply: Mapping[str, Any], modules: Mapping[str, str], kind: type[PolicyError]) -> AuditorError:
    """Return the error in a response of the worker process. Its path is empty if the message contains no module."""
    if reply["failed"] == "memory":
        return EngineError("The embedded Rego engine exceeded its memory limit.")
    text = str(reply.get("text", "")).split("Stack backtrace:")[0]
    if reply["failed"] == "panic":
        return EngineError(
            f"The embedded Rego engine crashed ({one_line(text)}).",
            hint="Run the command again with --engine opa.",
        )
    error = _ERROR.search(text)
    message = one_line(error[1] if error else text)
    arrow = _ARROW.search(text)
    if arrow is None or arrow[1] not in modules:
        return kind("", 0, 0, "", message)
    line = int(arrow[2])
    return kind(arrow[1], line, column(modules[arrow[1]], line, int(arrow[3])), "", message)


def column(source: str, line: int, counted: int) -> int:
    """Return the column as a number of characters. The engine counts bytes, and four for a tab."""
    lines = source.split("\n")
    if not 0 < line <= len(lines):
        return 0
    position = 1
    for index, character in enumerate(lines[line - 1], 1):
        if position >= counted:
            return index
        position += _TAB if character == "\t" else len(character.encode("utf-8", "replace"))
    return len(lines[line - 1]) + 1


def one_line(text: str) -> str:
    """Return the text of an engine for use in a message: in one line, without control characters, and shortened."""
    return " ".join("".join(character if character.isprintable() else " " for character in text).split())[:300]
