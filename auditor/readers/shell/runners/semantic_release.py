"""Read the commands that semantic-release runs with its plugin `exec`."""

import re
from collections.abc import Iterator

from auditor.readers.shell.runners.task import MAX_TASKS, Call, Task, excerpt
from auditor.readers.text.yaml import Node, TextError, parse

_FILES = (
    *(f".releaserc{suffix}" for suffix in ("", ".json", ".yaml", ".yml", ".js", ".cjs", ".mjs")),
    *(f"release.config.{suffix}" for suffix in ("js", "cjs", "mjs")),
    "package.json",
)
_PHASES = ("prepareCmd", "publishCmd", "successCmd")
_LITERAL = re.compile(r"""\b(\w{7}Cmd)["']?:\s*(["'`])((?>\\.|(?!\2)[^\\])*+)\2\s*[,}]""")
"""A setting in JavaScript whose value is a single string."""
_COMMENT = re.compile(r"(?ms)^[ \t]*//[^\n]*|(?<!\S)/\*.*?(?:\*/|\Z)")
_SCRIPT = re.compile(r"module\.exports|export default")
_TEMPLATE = re.compile(r"\$\{(\w+)\.(\w+)\}")
_ESCAPED_QUOTE = re.compile(r"""\\(["'`$])""")


def read_tasks(call: Call) -> list[Task] | None:
    """Return the commands of a release in the order of their phases, None if none is known."""
    file = call.read(call.folder, _FILES) if {"--dry-run", "--version", "-d"}.isdisjoint(call.arguments) else None
    if file is None or "Cmd" not in file.text:
        return None
    try:
        found = _read_script(file.text) if _SCRIPT.search(file.text) else _read_data(parse(file.text))
        commands = sorted((_PHASES.index(key), line, text) for key, line, text in found if key in _PHASES)
    except TextError:
        return None
    scripts = (excerpt(file, _TEMPLATE.sub(r"${\1_\2}", text), line) for _, line, text in commands[:MAX_TASKS])
    return [Task(script, call.folder) for script in scripts] or None


def _read_script(source: str) -> Iterator[tuple[str, int, str]]:
    """Yield the key, the line counted from 0, and the text of each command in JavaScript."""
    text = _COMMENT.sub(lambda comment: "\n" * comment[0].count("\n"), source)
    for match in _LITERAL.finditer(text):
        yield match[1], text.count("\n", 0, match.start()), _ESCAPED_QUOTE.sub(r"\1", match[3])


def _read_data(documents: list[Node]) -> Iterator[tuple[str, int, str]]:
    """Yield the same for YAML and JSON. A plugin is a mapping, or a list with its name and its settings."""
    for root in (document.get("release") or document for document in documents):
        plugins = list(root.children("plugins"))
        for settings in (root, *plugins, *(item for plugin in plugins for item in plugin.children())):
            yield from ((key, node.line - 1, settings.text_at(key)) for key, node in settings.pairs())
