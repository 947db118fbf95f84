"""Find the commands of an alias in `mix.exs`."""

import re

from auditor.readers.shell.runners.task import MAX_TASKS, Call, Task, excerpt, quote


def read_tasks(call: Call) -> list[Task] | None:
    """Return the commands of an alias that is a list of strings. Tests and builds of assets count by their names."""
    name, *arguments = call.arguments or [""]
    if name == "test" or name.startswith("assets.") or (file := call.read(call.folder, ["mix.exs"])) is None:
        return None
    head, _, text = re.sub(r"(?m)^[ \t]*#.*", "", file.text).rpartition(" aliases")
    alias = re.search(rf'(?<![\w."])"?{re.escape(name)}"?: \[((?:\s*+"[^"#\\\n]+",?){{1,{MAX_TASKS}}})\s*\]', text)
    if alias is None or "cmd -" in alias[1]:
        return None
    lines = [f"mix {item}".removeprefix("mix cmd ") for item in alias[1].split('"')[1::2]]
    lines[-1] += f" {quote(arguments)}"
    number = (head + text[: alias.start()]).count("\n")
    return [Task(excerpt(file, line, number), call.folder) for line in lines]
