"""Find the controls whose results can depend on the time of the audit: on `input.as_of` or `input.period`."""

from __future__ import annotations

import re
from collections.abc import Iterable

from auditor.policy.dependencies import Rules
from auditor.policy.library import Library
from auditor.readers.text.regex import compile_lazily

TIME_FIELDS = ("as_of", "period")

_TEXT = compile_lazily(r'#[^\n]*|"(?:[^"\\\n]|\\.)*"|`[^`]*`')
"""A comment or a string."""
_TIME = compile_lazily(rf"(?<![.\w])input\b(?!\.(?!(?:{'|'.join(TIME_FIELDS)})\b)\w)|\$")
"""Any use of `input` except for another field, or a template string, which can contain code."""
_DATA = compile_lazily(r"(?<![.\w])data\b((?:\.\w+)*)")
_PACKAGE = compile_lazily(r"(?<![.\w])package\s+([\w.]*)")


def controls_reading_time(library: Library) -> set[str]:
    """Return the IDs of the controls that may read the time, directly or through other rules.

    Built-in controls are checked rule by rule. The layout of users' policies is unknown, so all controls of users are
    returned if one of their modules may read the time.
    """
    code = {path: _TEXT.sub(_blank, source) for path, source in library.modules.items()}
    built_in = {path: text for path, text in code.items() if path in library.ours}
    of_users = "\n".join(text for path, text in code.items() if path not in built_in)
    if _overlap(_PACKAGE.findall(of_users), _PACKAGE.findall("\n".join(built_in.values()))):
        return set(library.controls)  # users' rules can be part of built-in controls
    rules = Rules(built_in)
    users_read_time = _reads_time([of_users, *rules.texts_at(path[1:] for path in _DATA.findall(of_users))])
    return {
        control.id
        for control in library.controls.values()
        if (_reads_time(rules.texts_at([f"controls.{control.id}"])) if control.path in built_in else users_read_time)
    }


def _blank(match: re.Match[str]) -> str:
    return "" if match[0].startswith("#") else '""'


def _reads_time(code: Iterable[str]) -> bool:
    return any(("input" in text or "$" in text) and _TIME.search(text) for text in code)


def _overlap(packages: list[str], others: list[str]) -> bool:
    """Return whether a package is the same as one of the others, contains it, or is part of it."""
    return any(f"{a}.".startswith(f"{b}.") or f"{b}.".startswith(f"{a}.") for a in packages for b in others)
