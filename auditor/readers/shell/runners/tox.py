"""Find the commands of environments in `tox.ini`."""

import configparser
import re

from auditor.readers.shell.runners.task import MAX_TASKS, Call, Task, excerpt, quote, split_all_options, values_of

_SPACES = re.compile(r"[^\S\n]{80,}")
_REFERENCE = re.compile(r"\{\[([\w:.-]+)\](\w+)\}")
_ARGUMENTS = re.compile(r"\{posargs(?::([^{}]*))?\}")
_UNREAD = re.compile(r"(?m)(?<![${])\{|^[\w,!.-]+: |^!")
"""Another substitution, a condition, or an inverted exit code."""
_UNREAD_KEYS = {"base", "change_dir", "changedir", "ignore_outcome", "platform", "set_env", "setenv"}


def read_tasks(call: Call) -> list[Task] | None:
    """Return the commands of `tox -e NAMES`, None if they are unknown."""
    options, words, arguments = split_all_options(call.arguments, {"-e"})
    file, parser = call.read(call.folder, ["tox.ini"]), configparser.RawConfigParser(default_section="testenv")
    if not file or len(file.text) > 20_000 or {*options, *words} - {"-e", "-q", "-r", "-v", "-vv", "r", "run"}:
        return None
    tasks = []
    try:
        parser.read_string(_SPACES.sub(" ", file.text))  # the parser needs quadratic time for these
        for name in ",".join(values_of(options, "-e")).split(","):
            section = parser[f"testenv:{name}" if f"testenv:{name}" in parser else "testenv"]
            text = "\n".join(section.get(key, "") for key in ("commands_pre", "commands", "commands_post"))
            text = _REFERENCE.sub(lambda match: parser.get(match[1], match[2]), text, count=10).replace("\\\n", " ")
            text = _ARGUMENTS.sub(lambda match: quote(arguments) or match[1] or "", text, count=10)
            if not name or "$" in name or "env:{" in file.text or _UNREAD_KEYS & {*section} or _UNREAD.search(text):
                return None
            number = file.text.partition(f"[{section.name}]")[0].count("\n")
            for line in filter(None, text.split("\n")):
                script = excerpt(file, line.lstrip("- "), number)
                tasks.append(Task(script, call.folder, ignores_failure=line[0] == "-"))
    except configparser.Error:
        return None
    return tasks if 0 < len(tasks) <= MAX_TASKS else None
