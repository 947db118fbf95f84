"""Recognize the functions of an Elixir release that only apply the pending migrations of Ecto."""

from __future__ import annotations

from auditor.analysis.steps.files.workspace import Workspace
from auditor.readers.text.regex import compile_lazily

_MAX_SIZE = 16384
_CALL = compile_lazily(r"([A-Z][\w.]*)\.(\w+)(?:\(\))?")
_FUNCTION = compile_lazily(r"(?m)^[ \t]*defp? (\w+)")
_COMMENT = compile_lazily(r'(?ms)^[ \t]*#(?!\{)[^\n]*|@(?:module)?doc """.*?"""')
_WORD = compile_lazily(r"\w+")
_HIDES_CALLS = compile_lazily(r"(?m)^[ \t]*(?:defdelegate|defmacrop?|import|use)\b|\b(?:apply|spawn\w*)\b")
_FORWARD = compile_lazily(r"Ecto\.Migrator\.run\([&\w.]+,(?: \w+,)? :up,")
_NEUTRAL = compile_lazily(r"(?<![\w.])(?:(?:Application|Enum|IO|Logger)\.\w+|Ecto\.Migrator\.with_repo)")
_OTHER_CALL = compile_lazily(r"\.[a-z_(]")


def only_migrates_forward(expression: str, workspace: Workspace) -> bool:
    """Return whether a call such as `Shop.Release.migrate` migrates up, and calls no other module of the application.
    Raises Unreadable."""
    if (call := _CALL.fullmatch(expression)) is None:
        return False
    file = f"/{call[1].rpartition('.')[2].lower()}.ex"
    texts = (workspace.text(path, {}) or "" for path in workspace.all_files() if path.replace("_", "").endswith(file))
    modules = [text for text in texts if f"defmodule {call[1]} do" in text]
    if len(modules) != 1 or len(modules[0]) > _MAX_SIZE or _HIDES_CALLS.search(text := _COMMENT.sub("", modules[0])):
        return False
    parts, reached, code = _FUNCTION.split(text), [call[2]], ""
    for function in reached:
        body = "".join(each for name, each in zip(parts[1::2], parts[2::2], strict=True) if name == function)
        reached += sorted(set(_WORD.findall(body)).intersection(parts[1::2]).difference(reached))
        code += body
    return bool(_FORWARD.search(code)) and not _OTHER_CALL.search(_NEUTRAL.sub("", _FORWARD.sub("", code)))
