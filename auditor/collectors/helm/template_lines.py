"""Estimate which line of a template produced an image or another rendered line."""

import difflib

from auditor.readers.text.globs import matches_pieces

MAX_LINES = 1500
"""Longer texts are not compared."""


def map_lines(template: str, rendered: str) -> list[int]:
    """Return for each rendered line (from 0) the line of the template (from 1) that produced it. Lines without a match
    get the line of the previous match."""
    rendered_lines, template_lines = ([line.strip() for line in text.split("\n")] for text in (rendered, template))
    line_numbers = [1] * len(rendered_lines)
    if len(rendered_lines) > MAX_LINES or len(template_lines) > MAX_LINES:
        return line_numbers
    for block in difflib.SequenceMatcher(None, rendered_lines, template_lines, autojunk=False).get_matching_blocks():
        for offset in range(block.size):
            if rendered_lines[block.a + offset]:
                line_numbers[block.a + offset] = block.b + offset + 1
    for index in range(1, len(line_numbers)):
        line_numbers[index] = max(line_numbers[index], line_numbers[index - 1])
    return line_numbers


def find_image_line(template: str, image: str, occurrence: int) -> int:
    """Return the line with `image:` that produced this image, or 1. If several lines are possible, prefer those with
    the most literal text, and of these the one with index `occurrence`, or the last one."""
    candidates: list[tuple[int, int]] = []
    for number, line in enumerate(template.split("\n"), 1):
        body = line.strip().removeprefix("-").strip().replace('"image"', "image").replace("'image'", "image")
        if body.startswith("image:"):
            literal_characters = _count_literal_characters(body.removeprefix("image:"), image)
            if literal_characters >= 0:
                candidates.append((literal_characters, number))
    if not candidates:
        return 1
    best = max(literal_characters for literal_characters, _ in candidates)
    lines = [number for literal_characters, number in candidates if literal_characters == best]
    return lines[min(occurrence, len(lines) - 1)]


def _count_literal_characters(value: str, image: str) -> int:
    """Return how many characters of the image are literal text in the line, or -1 if the line cannot produce the
    image."""
    value = value.strip()
    pieces: list[str] = []
    while (start := value.find("{{")) >= 0:
        end = value.find("}}", start)
        pieces.append(value[:start])
        value = value[end + 2 :] if end >= 0 else ""
    pieces.append(value.partition(" #")[0])
    pieces = [piece.strip().strip("\"'") for piece in pieces]
    return sum(map(len, pieces)) if matches_pieces(pieces, image) else -1
