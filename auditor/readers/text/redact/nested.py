"""Find secrets that are not on the line of their name: in nested keys, in texts of several lines, and in Secrets."""

import re
from collections.abc import Iterator

from auditor.readers.text.redact import keys
from auditor.readers.text.redact.scalars import read_scalar, read_word
from auditor.readers.text.redact.values import Span, literal_parts

_FOLLOWS = re.compile(
    r"(?:&[\w-]+ *)?(?P<text>[|>][-+\d]{0,2})?[ \t]*(?:#[^\n]{0,500})?\r?\n|(?P<flow>\{(?!\{))|(?P<list>\[)"
)
_LINE = re.compile(r"(?P<indent>[ \t]*)(?P<item>- +)?(?P<content>[^\r\n]*)\r?\n?")
_WITH_NESTED_LINES = re.compile(r"( ++)(?!\t)[^\r\n]*+\r?\n(?>\1 [^\r\n]*+\r?\n)++")
_KEY = re.compile(r"[\"']?(?P<key>[\w./-]{1,253})[\"']?:(?:[ \t]+|(?=[\"'\r\n])|$)")
_FLOW_MAPPING = re.compile(r"\{(?:\$?\{\{[^{}]{0,500}\}\}|\$\{[^{}]{0,500}\}|[^{}]){0,8192}")
_FLOW_LIST = re.compile(r"\[[^\[\]{}]{0,8192}")
_LIST_OF_NAMES = re.compile(r"\[[A-Za-z_, -]{0,1000}+\]")
"""A list without a digit, so that no item looks random."""
_FLOW_ITEM = re.compile(r"[\[,]\s*")
_FLOW_KEY = re.compile(r"[{,\n]\s{0,200}[\"']?(?P<key>[\w./-]{1,253})[\"']?(?::(?:[ \t]+|(?=[\"'\r\n])|$)| += +)")
_VALUE_KEYS = frozenset({"value", "default"})
_NAMES = frozenset(
    {
        "container",
        "description",
        "environment",
        "name",
        "needs",
        "project",
        "runs-on",
        "server",
        "stage",
        "type",
        "uses",
    }
)
"""Keys that have no secret value, also in a job such as `scan-secrets` and in the Secrets that define clusters."""
_VALUE_AFTER = re.compile(
    r"[\"']?(?:[ \t]*\{[^{}]{0,1000}?\b(?=default\b)|,?\s{0,200}[\"']?)(?:value|default)[\"']?[ \t]*(?P<sign>[:=])[ \t]*",
    re.IGNORECASE,
)
_VALUE_BEFORE = re.compile(r"(?:- |\{)\s*[\"']?value[\"']?:[ \t]*(?=[^\n]*(?:\n[ \t]*)?$)")
_SECRET_KIND = re.compile(r"kind[\"']?: *[\"']?Secret\b")
_SECRET_DATA = re.compile(r"(?<![\w-])(?:data|stringData)[\"']?:[ \t]*")
_DOCUMENT = re.compile(r"\n---|\Z")
_GENERATORS = re.compile(r"secretGenerator:.*(?>\n(?![A-Za-z]|---).*)*+")
_LITERAL = re.compile(r"(?:- |[\[,]) *[\"']?[\w.-]+=")
_HERE_DOCUMENT = re.compile(r"<<-?(?P<end>\w+)\r?\n(?P<text>(?:(?!<<)[\s\S]){0,8192}?)\n[ \t]*(?P=end)\b")
_CONTINUATION = re.compile(r"\\?\r?\n(?P<indent> ++)(?!#|- |\S+:\s)(?P<text>[^\r\n]*[^\s\"'\\])")
_NEARBY = 400
"""How far the value of a variable can be from its name, and a key from the start of its line."""


def follows(text: str, position: int) -> bool:
    """Return whether the value after `KEY:` is a mapping, is a list, or starts on the next line."""
    return _FOLLOWS.match(text, position) is not None


def find_below(
    text: str, key: int, position: int, *, is_certain: bool, is_data: bool = False
) -> tuple[list[Span], int]:
    """Return the secrets in a value that `follows`, and the end of the value.

    `key`: the start of its key. `is_data`: all nested keys have secret values.
    """
    start = _FOLLOWS.match(text, position)
    if start is None or (not is_data and _LIST_OF_NAMES.match(text, position)):
        return [], position
    if start["list"]:
        items = _FLOW_LIST.match(text, position)
        end = items.end() if items else position
        entries = [("-", read_scalar(text, item.end(), ",")) for item in _FLOW_ITEM.finditer(text, position, end)]
    elif start["flow"]:
        mapping = _FLOW_MAPPING.match(text, position)
        end = mapping.end() if mapping else position
        entries = [
            (entry["key"], read_scalar(text, entry.end(), ",")) for entry in _FLOW_KEY.finditer(text, position, end)
        ]
    else:
        column = key - text.rfind("\n", max(0, key - _NEARBY), key) - 1
        column -= text[key - 1 : key] in {'"', "'"}
        entries, end = _read_block(text, start.end(), column, is_text=bool(start["text"]))
    spans = [
        span
        for name, value in entries
        if not (name in _NAMES or (not is_data and (name == "key" or keys.is_descriptive(name))))
        for span in literal_parts(text, *value, is_certain=is_data or (is_certain and name in {"", *_VALUE_KEYS}))
    ]
    return spans, end if start["text"] or is_data else position


def _read_block(text: str, position: int, column: int, *, is_text: bool) -> tuple[list[tuple[str, Span]], int]:
    """Return the key and the value of the lines that are indented by more than `column`, and their end. A line of a
    text has no key. Values that are nested more deeply are omitted."""
    entries: list[tuple[str, Span]] = []
    first = text_column = -1
    while position < len(text) and (line := _LINE.match(text, position)):
        indent, content = len(line["indent"]), line["content"].rstrip()
        if content and (indent <= column or line["indent"].startswith("\t")):  # a tab starts a recipe of a Makefile
            break
        position, start = line.end(), line.start("content")
        if is_text or 0 <= text_column < indent:
            entries.append(("" if is_text else entries[-1][0], (start, start + len(content))))
        elif content and not content.startswith("#") and indent == (first := indent if first < 0 else first):
            key = _KEY.match(text, start)
            has_text = key is not None and text.startswith(("|", ">"), key.end())
            text_column = indent if has_text else -1
            name = key["key"] if key else "-" if line["item"] else ""
            entries.append((name, (start, start) if has_text else read_scalar(text, key.end() if key else start)))
            if not has_text and (block := _WITH_NESTED_LINES.match(text, line.start())):
                position = block.end()
    return entries, position


def find_continuation(text: str, key: int, position: int) -> Iterator[Span]:
    """Yield the further lines of a value that starts on the line of its key. `position`: the end of its first line."""
    while (line := _CONTINUATION.match(text, position)) and len(line["indent"]) > _column(text, key):
        yield line.span("text")
        position = line.end()


def find_in_here_document(text: str, position: int) -> Iterator[Span]:
    """Yield the secret in `<<END`, if such a text starts at the position."""
    if document := _HERE_DOCUMENT.match(text, position):
        start = document.end("text") - len(document["text"].lstrip())
        yield from literal_parts(text, start, start + len(document["text"].strip()), is_certain=True)


def find_in_secret_generators(text: str) -> Iterator[Span]:
    """Yield the random `literals` in the `secretGenerator` of a kustomization."""
    for generators in _GENERATORS.finditer(text):
        for literal in _LITERAL.finditer(text, *generators.span()):
            yield from literal_parts(text, *read_word(text, literal.end()), is_certain=False)


def find_declared_value(text: str, start: int, end: int, *, is_certain: bool) -> Iterator[Span]:
    """Yield the secret in `{name: NAME, value: VALUE}` or `variable "NAME" { default = VALUE }`, for the name between
    `start` and `end`."""
    if after := _VALUE_AFTER.match(text, end):
        if after["sign"] == ":" and follows(text, after.end()):
            key = text.rindex("\n", 0, after.end()) if "\n" in after[0] else after.start()
            yield from find_below(text, key + _indent(text, key + 1) + 1, after.end(), is_certain=is_certain)[0]
            return
        is_flow = "\n" not in after[0]
        value = read_scalar(text, after.end(), "," * is_flow) if after["sign"] == ":" else read_word(text, after.end())
        yield from literal_parts(text, *value, is_certain=is_certain)
    elif before := _VALUE_BEFORE.search(text, max(0, start - _NEARBY), text.rfind("name", 0, start) if start else 0):
        yield from literal_parts(text, *read_scalar(text, before.end(), before[0][0]), is_certain=is_certain)


def _indent(text: str, position: int) -> int:
    line = _LINE.match(text, position)
    return len(line["indent"]) if line else 0


def find_in_kubernetes_secrets(text: str) -> Iterator[Span]:
    """Yield the values of `data` and `stringData` in the documents with `kind: Secret`."""
    start = 0
    for separator in _DOCUMENT.finditer(text) if _SECRET_KIND.search(text) else ():
        end = separator.start()
        if kind := _SECRET_KIND.search(text, start, end):
            column = _column(text, kind.start())
            while data := _SECRET_DATA.search(text, start, end):
                start = data.end()
                if "\n" not in text[min(kind.start(), start) : max(kind.start(), start)] or (
                    _column(text, data.start()) == column
                ):
                    spans, start = find_below(text, data.start(), data.end(), is_certain=True, is_data=True)
                    yield from spans
        start = separator.end()


def _column(text: str, position: int) -> int:
    return position - text.rfind("\n", max(0, position - _NEARBY), position) - 1
