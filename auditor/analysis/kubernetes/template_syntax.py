"""Parses Go templates into texts, actions and blocks."""

import re

from msgspec import Struct

_ACTION = re.compile(
    r'(?s)\{\{(-\s)?\s*+(/\*.*?\*/|(?>"(?>[^"\\\n]|\\.)*+"|`[^`]*+`|(?!\s-\}\}|\}\})[^"`])*+)\s*?(\s-)?\}\}'
)
_KEYWORD = re.compile(r"(?s)(?:(if|with|range|define|block|else|end)\b)?\s*(?:(\$[\w$, ]*+)(:?=))?(.*)")
_BLOCKS = frozenset({"if", "with", "range", "define", "block"})


class Text(Struct):
    text: str
    line: int


class Action(Struct):
    """An expression, or a block with its branches."""

    text: str
    line: int
    before: str
    after: str
    """The white space that `{{-` and `-}}` remove."""
    is_alone: bool = False
    """Whether its line contains only actions."""
    body: list[Text | Action] = []
    otherwise: list[Text | Action] = []


def parse_template(text: str, first_line: int = 1) -> list[Text | Action]:
    """Return the texts and actions of a template, with the items of each block in its branches."""
    return _build_tree(_split(text, first_line))


def _split(text: str, line: int) -> list[Text | Action]:
    """Return the texts and actions of a template. An action without an end counts as text."""
    items: list[Text | Action] = []
    position, lines_with_text = 0, set[int]()
    previous: Action | None = None
    trims_start = False
    while True:
        start = text.find("{{", position)
        match = _ACTION.match(text, start) if start >= 0 else None
        between = text[position : start if match else len(text)]
        lines_with_text.update(line + number for number, part in enumerate(between.split("\n")) if part.strip())
        rest = between.lstrip() if trims_start else between
        kept = rest.rstrip() if match and match[1] else rest
        skipped = between[: len(between) - len(rest)]
        if previous is not None:
            previous.after = skipped
        items.append(Text(kept, line + skipped.count("\n")))
        line += between.count("\n")
        if match is None:
            break
        previous = Action(match[2].strip(), line, rest[len(kept) :], "")
        items.append(previous)
        line, position, trims_start = line + match[0].count("\n"), match.end(), bool(match[3])
    for item in items:
        if isinstance(item, Action):
            item.is_alone = item.line not in lines_with_text
    return items


def split_action(action: Action) -> tuple[str, list[str], str, str]:
    """Return keyword, variables, assignment operator and expression of an action."""
    match = _KEYWORD.fullmatch(action.text)
    assert match is not None
    return match[1] or "", re.findall(r"\$\w*", match[2] or ""), match[3] or "", match[4]


def _build_tree(items: list[Text | Action]) -> list[Text | Action]:
    """Move the items of each block into its branches. Raises TextError."""
    top: list[Text | Action] = []
    blocks: list[tuple[Action, list[Text | Action]]] = []  # each with the list that contains its beginning
    current = top
    for item in items:
        keyword = split_action(item)[0] if isinstance(item, Action) else ""
        if isinstance(item, Text) or not keyword:
            current.append(item)
        elif keyword in _BLOCKS:
            current.append(item)
            blocks.append((item, current))
            current = item.body
        elif not blocks:
            continue
        elif keyword == "end":
            current = blocks.pop()[1]
        else:
            block, outer = blocks[-1]
            current = block.otherwise
            item.text = item.text.removeprefix("else").strip()
            if item.text:  # `else if` shares its `end`
                current.append(item)
                blocks[-1], current = (item, outer), item.body
    return top
