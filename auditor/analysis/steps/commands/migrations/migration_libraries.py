"""Recognize code in Python, JavaScript, TypeScript or Elixir that only applies the pending migrations with a library."""

import re

from auditor.analysis.steps.commands.script_summaries import Summary, read_script
from auditor.analysis.steps.context import JobContext
from auditor.analysis.steps.files.workspace import Workspace
from auditor.readers.shell.state import Command
from auditor.readers.text.word_lists import WordLists

_LISTS = WordLists(__file__, "migrations.yaml")
_FORWARD_CALLS = _LISTS.mapping("forward_calls")
_NEUTRAL_CALLS = _LISTS.words("neutral_calls")
_CONNECTS = re.compile(r"(?i)(?:create|get|make|open)?_?(?:client|connection|database|db|engine|pool)+")
_OTHER_CHANGE = re.compile(
    r"argv|down(?:grade)?|drop(?:[A-Z_]\w*)?|execute|migrateDown|query|raw|(?:revert|rollback|undo)\w*|runAsCLI"
    r"|del|delete(?:From|Many)?|sync(?:hronize)?|truncate|unsafe"
)
_DESTRUCTIVE_SQL = re.compile(r"(?i)\s*(?:alter|drop|truncate) ")
_KNOWN_PACKAGES = _LISTS.words("known_packages")
_MAY_REMOVE = re.compile(
    r"(?:clean|clear|exec|force|purge|reapply|redo|remove|rename|reset|rm|stamp|unlink|unmark|wipe|write)\w*"
    r"|alter\w*|batch|copyFile\w*|cp(?:Sync)?|delete|f?truncate\w*|file|mark_\w+|migrateTo|prepare|run|table|update\w*"
)
_REMOVING_SQL = re.compile(r"(?i)\b(?:alter|delete\s+from|drop|truncate|update)\s|\.sql$|^downgrade$")
_MAX_SIZE = 16384
_CALL = re.compile(r"([A-Z][\w.]*)\.(\w+)(?:\(\))?")
_ELIXIR_FUNCTION = re.compile(r"(?m)^[ \t]*defp? (\w+)")
_ELIXIR_COMMENT = re.compile(r'(?ms)^[ \t]*#(?!\{)[^\n]*|@(?:module)?doc """.*?"""')
_WORD = re.compile(r"\w+")
_HIDES_CALLS = re.compile(r"(?m)^[ \t]*(?:defdelegate|defmacrop?|import|use)\b|\b(?:apply|spawn\w*)\b")
_ECTO_FORWARD = re.compile(r"Ecto\.Migrator\.run\([&\w.]+,(?: \w+,)? :up,")
_ELIXIR_NEUTRAL = re.compile(r"(?<![\w.])(?:(?:Application|Enum|IO|Logger)\.\w+|Ecto\.Migrator\.with_repo)")
_OTHER_CALL = re.compile(r"\.[a-z_(]")


def only_migrates_forward(path: str, command: Command, context: JobContext) -> bool:
    """Return whether a script calls the forward function of a library, and removes nothing. With unknown
    packages, it must otherwise only connect and report."""
    files = read_script(path, command, context)
    if not files or any(
        any(map(_OTHER_CHANGE.fullmatch, file.names)) or any(map(_DESTRUCTIVE_SQL.match, file.texts)) for file in files
    ):
        return False
    forward = {_FORWARD_CALLS[name] for file in files for name in file.imports if name in _FORWARD_CALLS}
    calls = files[0].calls - files[0].functions
    for file in files[1:]:
        if not calls.isdisjoint(name for name in file.functions if not _CONNECTS.fullmatch(name)):
            calls = (calls | file.calls) - file.functions
    only_connects = all(map(_CONNECTS.fullmatch, calls - forward - _NEUTRAL_CALLS))
    return not calls.isdisjoint(forward) and (only_connects or all(map(_removes_nothing, files)))


def _removes_nothing(file: Summary) -> bool:
    """Return whether a file uses only known packages, and none of their functions that can remove data."""
    return (
        _KNOWN_PACKAGES.union(_FORWARD_CALLS).issuperset(file.imports)
        and not any(map(_MAY_REMOVE.fullmatch, file.calls | file.renamed))
        and not any(map(_REMOVING_SQL.search, file.texts))
    )


def is_forward_release_call(expression: str, workspace: Workspace) -> bool:
    """Return whether a call such as `Shop.Release.migrate` migrates up, and calls no other module of the application.
    Raises Unreadable."""
    if (call := _CALL.fullmatch(expression)) is None:
        return False
    file = f"/{call[1].rpartition('.')[2].lower()}.ex"
    texts = (workspace.text(path, {}) or "" for path in workspace.all_files() if path.replace("_", "").endswith(file))
    modules = [text for text in texts if f"defmodule {call[1]} do" in text]
    if (
        len(modules) != 1
        or len(modules[0]) > _MAX_SIZE
        or _HIDES_CALLS.search(text := _ELIXIR_COMMENT.sub("", modules[0]))
    ):
        return False
    parts, reached, code = _ELIXIR_FUNCTION.split(text), [call[2]], ""
    for function in reached:
        body = "".join(each for name, each in zip(parts[1::2], parts[2::2], strict=True) if name == function)
        reached += sorted(set(_WORD.findall(body)).intersection(parts[1::2]).difference(reached))
        code += body
    return bool(_ECTO_FORWARD.search(code)) and not _OTHER_CALL.search(
        _ELIXIR_NEUTRAL.sub("", _ECTO_FORWARD.sub("", code))
    )
