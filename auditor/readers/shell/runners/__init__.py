"""Find the shell commands that a task runner starts, as in `make deploy`, `npm run lint` or `just release`.

Each module reads the files of one kind of runner, and returns `Task`s. The evaluation of tasks is the same for all.
"""

from importlib import import_module

from auditor.readers.shell.runners.task import Call, Task

RUNNERS = {
    **dict.fromkeys(("make", "gmake"), "makefile"),
    **dict.fromkeys(("npm", "pnpm", "yarn", "bun", "node", "turbo", "lerna"), "package_json"),
    **dict.fromkeys(("npm-run-all", "run-s", "run-p", "concurrently"), "package_json"),
    **dict.fromkeys(("composer", "deno", "hatch", "mise", "pdm", "pipenv", "pixi", "poe", "rye"), "script_tables"),
    "gcloud": "cloud_build",
    "just": "justfile",
    **{name: name for name in ("mix", "nx", "tox")},
    **dict.fromkeys(("powershell", "pwsh"), "powershell_file"),
    "semantic-release": "semantic_release",
    **dict.fromkeys(("task", "go-task"), "taskfile"),
}
"""Program -> the module that reads its files."""


def read_tasks(call: Call) -> list[Task] | None:
    """Return the tasks that a runner starts, in order. Return None if they are unknown, or if the command does something
    else. Raises Unreadable."""
    tasks: list[Task] | None = import_module(f"{__name__}.{RUNNERS[call.program]}").read_tasks(call)
    return tasks
