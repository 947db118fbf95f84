"""Task runners start the same commands as the real tools, or unknown ones.

Each case in `runner_cases/` has a name, a command, files and the expected commands. `?` marks a possible command. The
cases were compared with GNU Make 4.3, just 1.48, Task 3.51 and npm, with a program `ship` that logs its arguments.
"""

import re
from pathlib import Path

import pytest

from auditor.model.place import At
from auditor.readers.shell.run import run
from auditor.readers.shell.state import Repository, Script, State

IDLE = {":", "[", "cd", "echo", "exit", "export", "true"}


def evaluate(command, files):
    """Return the commands that a command starts in a repository with these files."""

    def read(path):
        text = files.get(path.replace("/./", "/").removeprefix("./"))
        return None if text is None else Script(text, lambda line: At(source=path, line=line + 1))

    def list_folders(folder):
        paths = (path.removeprefix(folder).lstrip("/") for path in files if path.startswith(folder))
        return sorted({path.partition("/")[0] for path in paths if "/" in path})

    state = State(lambda line: At(source="ci", line=line + 1), read, str, repository=Repository(read, list_folders))
    run(command, state)
    return [each for each in state.commands if not each.is_expanded and each.name not in IDLE]


def describe(commands):
    return ["? " * each.conditional + " ".join(each.words) for each in commands]


def list_cases():
    for path in sorted(Path(__file__).with_name("runner_cases").glob("*.txt")):
        for case in path.read_text().split("=== ")[1:]:
            head, *parts = re.split(r"(?m)^--- (.*)\n", case)
            name, command = head.strip().split("\n$ ")
            files = dict(zip(parts[::2], parts[1::2], strict=True))
            expected = files.pop("expected").strip().splitlines()
            yield pytest.param(command, files, expected, id=f"{path.stem}: {name}")


@pytest.mark.parametrize(("command", "files", "expected"), list(list_cases()))
def test_no_command_is_missing_or_wrong(command, files, expected):
    assert describe(evaluate(command, files)) == expected


def test_a_command_in_an_unknown_branch_keeps_its_line_and_its_failure():
    text = "go:\nifdef A\n\ta\n\t-b\nelse\n\tc \\\n\t  x\n\td\nendif\n\te\n"
    found = [(each.name, each.at.line, each.fails, each.conditional) for each in evaluate("make", {"Makefile": text})]
    assert found == [
        ("a", 3, True, True),
        ("b", 4, False, True),
        ("c", 6, True, True),
        ("d", 8, True, True),
        ("e", 10, True, False),
    ]


def test_a_command_for_another_system_is_only_possible():
    text = "tasks: {go: [{cmd: a, platforms: [windows]}, {cmd: b, platforms: [linux/amd64]}]}"
    assert describe(evaluate("task go", {"Taskfile.yml": text})) == ["? a", "b"]


@pytest.mark.parametrize(
    "text",
    [
        "A = $(A)\n",
        "A := x\n" + "A := $(A)$(A)\n" * 60,
        "A0 =\n" + "".join(f"A{n + 1} = $(A{n})$(A{n})\n" for n in range(30)) + "A = $(A30)\n",
        "B = $(eval $(value B))$(eval C := $$(B))\nA := $(B)\n",
        "".join(f"ifdef X{n}\nV{n} = a\n" for n in range(5000)),
        "A = " + "$(" * 20_000 + "\n",
    ],
    ids=["cycle", "length", "references", "eval", "conditions", "brackets"],
)
def test_a_makefile_that_is_too_complex_stays_unknown(text):
    assert describe(evaluate("make go", {"Makefile": f"{text}go:\n\tship $(A)\n"})) == ["make go"]


def test_windows_line_breaks_are_ignored():
    assert describe(evaluate("make go", {"Makefile": "go:\r\n\tship a\r\n"})) == ["ship a"]


def test_a_line_of_one_megabyte_stays_unknown():
    assert describe(evaluate("make go", {"Makefile": "a" + ":" * 10**6 + "\ngo:\n\tship a\n"})) == ["make go"]


def test_a_quoted_command_with_quotes_starts_no_other_program():
    text = "V = $(shell list -f '{{if .A}}a{{end}}')\ngo:\n\tv='$(V)'; ship a\n"
    assert describe(evaluate("make go", {"Makefile": text})) == ["ship a"]


def test_a_target_that_calls_itself_with_other_arguments_ends_early():
    text = "go:\n" + "".join(f"\t$(MAKE) go A=$(A){n}\n" for n in range(12))
    assert 0 < len(evaluate("make go", {"Makefile": text})) < 1200
