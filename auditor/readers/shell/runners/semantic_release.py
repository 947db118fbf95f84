"""Read the commands that semantic-release runs with its plugin `exec`."""

from __future__ import annotations

from auditor.readers.shell.runners.task import MAX_TASKS, Call, Task, excerpt
from auditor.readers.text.regex import compile_lazily

_FILES = (
    *(f".releaserc{suffix}" for suffix in ("", ".json", ".yaml", ".yml", ".js", ".cjs", ".mjs")),
    *(f"release.config.{suffix}" for suffix in ("js", "cjs", "mjs")),
    "package.json",
)
_PHASES = ("prepare", "publish", "success")
_COMMAND = compile_lazily(
    r"""\b(prepare|publish|success)Cmd["']?:\s*(?:(["'`])((?:\\.|(?!\2)[^\\])*+)\2|(?![|>])(\S.*))"""
)
_COMMENT = compile_lazily(r"(?m)^[ \t]*(?:#|//).*")
_TEMPLATE = compile_lazily(r"\$\{(\w+)\.(\w+)\}")
_ESCAPED_QUOTE = compile_lazily(r"""\\(["'`$])""")


def read_tasks(call: Call) -> list[Task] | None:
    """Return the commands of a release in the order of their phases, None if there are none."""
    file = call.read(call.folder, _FILES) if {"--dry-run", "--version", "-d"}.isdisjoint(call.arguments) else None
    if file is None:
        return None
    text, tasks = _COMMENT.sub("", file.text), []
    for match in sorted(_COMMAND.finditer(text), key=lambda each: _PHASES.index(each[1]))[:MAX_TASKS]:
        script = _TEMPLATE.sub(r"${\1_\2}", _ESCAPED_QUOTE.sub(r"\1", match[3] or match[4] or ""))
        tasks.append(Task(excerpt(file, script, text.count("\n", 0, match.start())), call.folder))
    return tasks or None
