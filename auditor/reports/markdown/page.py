"""Parts of Markdown pages: sections of limited length, locations with links, and fixes."""

from collections.abc import Iterable
from dataclasses import dataclass, field, replace

from auditor.model.control import Status
from auditor.model.place import At
from auditor.model.report import Report
from auditor.reports.common.shared import evidence_location, page_url
from auditor.reports.common.words import CONFIRMED, KNOWN, split_code
from auditor.reports.markdown.escaping import code, code_block, link, text
from auditor.words import plural, shorten

MOST_BYTES = 65_000
"""Maximum size of a page in UTF-8. GitHub limits comments to 65,536 characters and summaries of check runs to 65,535
bytes."""
MOST_LINES = 38
"""Maximum number of lines before the folded details. With the marker of a comment and an empty line, there are 40."""
LONGEST = 1_000
"""Maximum number of characters of one text."""
MOST_NAMES = 20
"""Maximum number of resources on one line."""
SIGNS: dict[Status, str] = {
    "fail": "❌",
    "error": "💥",
    "unknown": "❓",
    KNOWN: "📌",
    "waived": "🔶",
    CONFIRMED: "✅",
    "pass": "✅",
    "not_applicable": "➖",
}
_LONGEST_VISIBLE, _LONGEST_QUOTE = 600, 120
"""Maximum number of characters of a text, and of a name or source line, before the folded details."""
_MOST_EXAMPLE_LINES = 8
_SPARE = 300
"""Number of bytes reserved in each section for its title and the number of entries that are left out."""

type Shown = set[tuple[int, str]]
"""The texts that the visible part has in full, each after the number of its problem."""


@dataclass
class Section:
    """A folded section of a page."""

    title: str
    entries: list[str] = field(default_factory=list)
    """Markdown with one or more lines each."""
    count: int = 0
    """Number of results, if it differs from the number of entries."""
    shorter: list[str] = field(default_factory=list)
    """Entries with fewer details, which replace `entries` if these do not fit."""


def fit_sections(head: str, sections: list[Section]) -> str:
    """Return the page with at most `MOST_BYTES` bytes. The head gets at most half of them. A section leaves a third
    of the remaining space to later ones that need it, so that findings do not displace unknown results. Every section has at least its
    title."""
    head = _cut_bytes(head, MOST_BYTES // 2)
    blocks, room, missing = [head], MOST_BYTES - _count_bytes(head) - _SPARE, 0
    sizes = [_SPARE + sum(_count_bytes(entry) + 1 for entry in section.entries) for section in sections]
    for number, section in enumerate(sections):
        following = len(sections) - number - 1
        share = max(room * 2 // 3, room - sum(sizes[number + 1 :]))
        share = min(room - following * _SPARE, share)
        chosen = replace(section, entries=section.shorter) if section.shorter and sizes[number] > share else section
        block, shown = _section(chosen, share)
        missing += len(chosen.entries) - shown
        blocks.append(block)
        room -= _count_bytes(block) + 2
    if missing:
        blocks.append(
            f"**Left out because of the size limit: {plural(missing, 'entry', 'entries')}.** The formats `html` "
            "and `json` have all entries."
        )
    return "\n\n".join(blocks) + "\n"


def _section(section: Section, room: int) -> tuple[str, int]:
    """Return the section in at most `room` bytes (at least 300), and the number of entries that it contains."""
    title = f"{section.title} ({section.count or len(section.entries)})"
    lines = [f"<details><summary>{title}</summary>\n"]
    room -= _count_bytes(lines[0]) + 100  # for the number of entries that are left out, and the closing tag
    count = 0
    for entry in section.entries:
        room -= _count_bytes(entry) + 1
        if room < 0:
            break
        lines.append(entry)
        count += 1
    remaining = len(section.entries) - count
    lines += [f"- … {remaining} more"] if remaining else []
    return "\n".join([*lines, "\n</details>"]), count


def _count_bytes(text: str) -> int:
    return len(text.encode("utf-8", "replace"))


def _cut_bytes(text: str, limit: int) -> str:
    """Return at most `limit` bytes, with an ellipsis if the text is longer."""
    if _count_bytes(text) <= limit:
        return text
    return text.encode("utf-8", "replace")[: limit - 3].decode("utf-8", "ignore").rstrip() + "…"


def linked_location(report: Report, at: At, object_id: str = "") -> str:
    """Return a location, with a link if it has a page."""
    return link(code(evidence_location(report, at, object_id)), page_url(report, at))


def how_to_fix(fix: str) -> str:
    """Return a fix as text, with its examples as code blocks."""
    parts = [
        text(shorten(part, LONGEST)) if kind == "prose" else code_block(part)
        for kind, part in split_code(shorten(fix, 2 * LONGEST))
    ]
    return "How to fix it:" + ("\n\n" if parts and parts[0].startswith("```") else " ") + "\n\n".join(parts)


def prose(source: str) -> str:
    """Return an escaped text for the visible part of a page."""
    return text(shorten(source, _LONGEST_VISIBLE))


def is_whole(source: str) -> bool:
    """Return whether `prose` does not shorten a text."""
    return len(source) <= _LONGEST_VISIBLE


def quote(source: str) -> str:
    """Return a name or a source line for the visible part of a page."""
    return code(shorten(source, _LONGEST_QUOTE))


def paragraphs(blocks: Iterable[list[str]]) -> list[str]:
    """Return the lines of the blocks that have any, with an empty line between them."""
    return [line for block in blocks if block for line in ("", *block)][1:]


def fix_lines(fix: str, example: str) -> tuple[str, list[str]]:
    """Return the line of a fix, and the code block with its text to paste. A long text is left to the details."""
    lines = example.strip("\n").split("\n")
    is_short = bool(example.strip()) and len(lines) <= _MOST_EXAMPLE_LINES and len(example) <= _LONGEST_VISIBLE
    block = code_block("\n".join(lines)).split("\n") if is_short else []
    return (f"**Fix:** {prose(fix)}" if fix.strip() else ""), block


def with_breaks(lines: Iterable[str]) -> list[str]:
    """Return the lines that are not empty as one paragraph with line breaks."""
    return "  \n".join(filter(None, lines)).splitlines()


def list_item(number: int, lines: Iterable[str], block: list[str]) -> list[str]:
    """Return an item of a numbered list, with its lines and a code block."""
    first, *others = with_breaks(lines)
    return [f"{number}. {first}", *(f"   {line}" for line in (*others, *block))]
