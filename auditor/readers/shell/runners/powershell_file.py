"""Read the script that `pwsh FILE` runs."""

import posixpath
from itertools import dropwhile

from auditor.readers.shell.powershell import IN_PROCESS
from auditor.readers.shell.powershell_translation import translate
from auditor.readers.shell.runners.task import Call, Task

_OPTIONS = frozenset({"-executionpolicy", "-f", "-file", "-nologo", "-noninteractive", "-noprofile", "bypass"})


def read_tasks(call: Call) -> list[Task] | None:
    """Return the translated script, None if there is no translation."""
    path, *arguments = list(dropwhile(lambda word: word.lower() in _OPTIONS, call.arguments)) or [""]
    file = call.read(call.folder, [path]) if path.endswith(".ps1") else None
    script = file and translate(file, (), arguments, is_step=call.find_variable(IN_PROCESS) == ("1",))
    variables = {IN_PROCESS: "", "psscriptroot": posixpath.dirname(path) or "."}
    return [Task(script, call.folder, variables, arguments, pipefail=True)] if script else None
