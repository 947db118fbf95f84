"""Labels that all formats share, and escaping of untrusted text."""

import os
import re
from collections.abc import Iterable, Sequence
from typing import cast

from auditor.model.control import STATUSES, Aspect, Status
from auditor.words import join_words, plural

KNOWN = cast("Status", "known")
"""Status of existing findings in reports (see `baseline`)."""
CONFIRMED = cast("Status", "confirmed")
"""Status in reports of results that are unknown only because of confirmed questions (see `baseline`)."""
ALL_STATUSES: tuple[Status, ...] = (*STATUSES[:2], KNOWN, *STATUSES[2:4], CONFIRMED, *STATUSES[4:])
"""All statuses in reports, worst first."""

SIGNS: dict[Status, str] = {
    "fail": "✕",
    "error": "!",
    "unknown": "?",
    KNOWN: "○",
    "waived": "◇",
    CONFIRMED: "✓",
    "pass": "✓",
    "not_applicable": "–",
}
"""Status -> sign."""
ORIGIN_SIGNS = {"observed": "■", "reconstructed": "□"}
"""How a value in the register of changes is known -> sign."""
STATUS_NAMES: dict[Status, str] = {
    "fail": "failed",
    "error": "error",
    "unknown": "unknown",
    KNOWN: "existing finding",
    "waived": "waived",
    CONFIRMED: "confirmed",
    "pass": "passed",
    "not_applicable": "not applicable",
}
"""Status -> name in texts."""
AFTER_NUMBER: dict[Status, str] = STATUS_NAMES | {"error": "in error", KNOWN: "existing"}
"""Status -> word after a number, as in `2 failed`."""

ASPECT_NAMES: dict[Aspect, str] = {
    "design": "configuration",
    "implementation": "live system",
    "operation": "activity",
}
"""Aspect -> type of evidence."""

COMMAND = re.compile(r"(##(?:vso|teamcity)?)\[")
"""The start of a command in the logs of CI systems. It can be anywhere in a line."""

_INVISIBLE = re.compile(
    "[\x00-\x08\x0b-\x1f\x7f-\x9f\xad\u061c\u180e\u200b\u200e\u200f\u2028-\u202e\u2060-\u206f"
    "\ufeff\ufff9-\ufffb\ufffe\uffff\ud800-\udfff\U000e0000-\U000e0fff]"
)
"""C0 and C1 control characters, soft hyphens, characters that reorder or hide text, line separators, lone surrogates,
tag characters, and characters that XML 1.0 does not allow."""
_SURROGATES = re.compile("[\ud800-\udc7f\udd00-\udfff]")
_WORKFLOW_COMMAND = re.compile(r"^([^\S\n]*)::", re.MULTILINE)
_CODE_SPAN = re.compile(r"(`[^`]+`)")
MOST_NAMES = 4
"""Maximum number of names in a joined message."""
_LIST_ENTRY = re.compile(r"^(?=- )", re.MULTILINE)
_TIME = re.compile(r"(\d{4}-\d\d-\d\d)T(\d\d:\d\d)(?::\d\d(?:\.\d+)?)?(?:Z|\+00:00)")


def worst_status(statuses: Iterable[Status]) -> Status | None:
    """Return the worst status, None if there is none."""
    present = set(statuses)
    return next((status for status in ALL_STATUSES if status in present), None)


def escape_controls(text: str) -> str:
    """Return `text` with control characters, such as terminal escapes and direction overrides, as escape sequences,
    and with a backslash in log commands (`##[group]`). Tabs and newlines are kept."""
    if not (text.isascii() and text.isprintable()):
        text = _INVISIBLE.sub(_escape, text)
    return COMMAND.sub(r"\1\\[", text) if "##" in text else text


def _escape(match: re.Match[str]) -> str:
    code = ord(match[0])
    return f"\\x{code:02x}" if code < 0x100 else f"\\u{code:04x}" if code < 0x10000 else f"\\U{code:08x}"


def one_line(text: str) -> str:
    """Return escaped text on one line, with single spaces instead of line breaks and tabs."""
    return " ".join(escape_controls(text).split())


def escape_line(text: str) -> str:
    """Return escaped text on one line. Spaces are kept, and line breaks and tabs become escape sequences."""
    return escape_controls(text).replace("\n", "\\n").replace("\t", "\\t")


def encode_text(text: str) -> bytes:
    """Return the text in UTF-8. Invalid bytes of file names are restored. Other lone surrogates become U+FFFD."""
    return _SURROGATES.sub("\ufffd", text).encode("utf-8", "surrogateescape")


def escape_workflow_commands(text: str) -> str:
    """Return the text with a backslash before each command for the GitHub runner (`::error::x`)."""
    return _WORKFLOW_COMMAND.sub(r"\1\\::", text) if "::" in text else text


def format_time(time: str) -> str:
    """Return an RFC 3339 time as `2026-11-24 14:30 UTC`. Other text is returned unchanged."""
    match = _TIME.fullmatch(time)
    return f"{match[1]} {match[2]} UTC" if match else one_line(time)


def sentences(texts: Iterable[str]) -> str:
    """Join sentences, each once. A missing full stop is added."""
    return " ".join(
        text if text.endswith((".", "!", "?", "…")) else f"{text}." for text in dict.fromkeys(texts) if text
    )


def join_similar(messages: Sequence[str]) -> list[str]:
    """Join messages that differ only in one name: `Job builds `a`.` and `Job builds `b`.` become `Job builds `a` and
    `b`.`"""
    joined, remaining = list[str](), list(dict.fromkeys(messages))
    while remaining:
        first = _CODE_SPAN.split(remaining[0])
        groups = [
            [parts for text in remaining if _differ_only_at(index, parts := _CODE_SPAN.split(text), first)]
            for index in range(1, len(first), 2)
        ]
        similar = max(groups, key=len, default=[first])
        if len(similar) > 1:
            index = next(index for index in range(1, len(first), 2) if similar[1][index] != first[index])
            names = [parts[index] for parts in similar]
            if len(names) > MOST_NAMES:
                names[MOST_NAMES - 1 :] = [f"{len(names) - MOST_NAMES + 1} more"]
            joined.append("".join([*first[:index], join_words(names), *first[index + 1 :]]))
        else:
            joined.append(remaining[0])
        texts = {"".join(parts) for parts in similar} | {remaining[0]}
        remaining = [text for text in remaining if text not in texts]
    return joined


def _differ_only_at(index: int, parts: list[str], others: list[str]) -> bool:
    return len(parts) == len(others) and parts[:index] == others[:index] and parts[index + 1 :] == others[index + 1 :]


def format_count(number: int, status: Status) -> str:
    """Return `2 failed`, `1 error`, `3 existing findings`."""
    name = STATUS_NAMES[status]
    return plural(number, name) if status in {"error", KNOWN} else f"{number:,} {name}"


def tally(counts: dict[str, int] | dict[Status, int], critical: int = 0) -> str:
    """Return `2 failed (1 critical), 1 unknown, 4 passed`, worst first, without zeros; `no results` if all are zero."""
    texts = {status: format_count(counts[status], status) for status in STATUS_NAMES if counts.get(status)}
    if critical and "fail" in texts:
        texts["fail"] += f" ({critical:,} critical)"
    return ", ".join(texts.values()) or "no results"


def split_code(text: str) -> list[tuple[str, str]]:
    """Split a text into prose and code: `("prose" | "code", text)`. Code is fenced, or indented after an empty line."""
    parts: list[tuple[str, list[str]]] = [("", [])]
    fenced = False
    for line in escape_controls(text).strip("\n").split("\n"):
        last_kind = parts[-1][0]
        if line.lstrip().startswith("```"):
            fenced = not fenced
            parts.append(("", []))
            continue
        indented = line.startswith("  ") and bool(line.strip()) and last_kind != "prose"
        kind = "code" if fenced or indented else "prose" if line.strip() else ""
        if last_kind == kind:
            parts[-1][1].append(line)
        else:
            parts.append((kind, [line]))
    return [
        ("code", _dedent(lines)) if kind == "code" else ("prose", " ".join(" ".join(lines).split()))
        for kind, lines in parts
        if kind
    ]


def split_entries(text: str) -> list[tuple[str, str]]:
    """Split a description like `blocks`. Each list entry becomes `("item", text)`."""
    parts: list[tuple[str, str]] = []
    for part in _LIST_ENTRY.split(text.strip("\n")):
        entry, _, rest = part.partition("\n\n") if part.startswith("- ") else ("", "", part)
        if entry:
            parts.append(("item", one_line(entry[2:])))
        parts += split_code(rest) if rest.strip() else []
    return parts


def _dedent(lines: list[str]) -> str:
    margin = min((len(line) - len(line.lstrip()) for line in lines if line.strip()), default=0)
    return "\n".join(line[margin:] for line in lines)


_ASCII_REPLACEMENTS = str.maketrans("✕○◇✓–▸│·…■□─┌▶", "x=o+->|-~#_-,>")
"""Replacements for signs in encodings that do not support them."""


def encoding_for(usual: str) -> str:
    """Return the encoding for a terminal. For the C locale, it is ASCII, which Python itself would replace with
    UTF-8."""
    return "ascii" if (os.environ.get("LC_ALL") or os.environ.get("LANG", "")) in ("C", "POSIX") else usual


def replace_unencodable(text: str, encoding: str) -> str:
    """Return the text with replacements for characters that the encoding does not support."""
    if encoding.lower().startswith("utf"):
        return text
    return text.translate(_ASCII_REPLACEMENTS).encode(encoding, "backslashreplace").decode(encoding)
