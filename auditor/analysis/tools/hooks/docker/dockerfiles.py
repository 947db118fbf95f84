"""Record the linters and tests that a Dockerfile runs while its image is built."""

import re
from contextlib import suppress

from msgspec.structs import replace

from auditor.analysis.steps import options
from auditor.analysis.steps.commands import launchers
from auditor.analysis.steps.commands.checks import checks
from auditor.analysis.steps.commands.checks.ineffective_checks import list_added_words
from auditor.analysis.steps.context import JobContext
from auditor.analysis.steps.files.workspace import join_path
from auditor.analysis.tools.loading import find_options
from auditor.model.facts.actions import Check
from auditor.readers.shell.run import run
from auditor.readers.shell.state import Command, Repository, State
from auditor.readers.shell.tree import ShellError
from auditor.readers.text.dockerfile import Dockerfile, Instruction, Stage, parse_dockerfile
from auditor.readers.text.files import Unreadable
from auditor.readers.text.text_cache import cache_by_arguments

_MAX_ITEMS = 30
"""The number of stages, and that of instructions, that are evaluated."""
_SETTING = re.compile(
    r"(?i)^(?:ARG|ENV) .*(?:skip.?tests|test\.skip|failure\.ignore)|-D(?:skipTests|maven\.test\.skip)=\W?\$"
)
"""A variable that can turn off tests."""
_ASSIGNMENT = re.compile(r"""(\w+)(?:=("[^"]*"|'[^']*'|\S*)|[ \t]+([-$"'].*))?""")
_VARIABLE = re.compile(r"\$\{(\w+)[^${}]*\}|\$(\w+)")
_ANY_VALUE = "${BUILD_ARGUMENT}"
"""The value of a build argument that the files do not show."""
_CODE = re.compile(r"(?:\.|(?:\./)?src)/?\s")
_MAY_CHECK = re.compile(r"(?i)check|clippy|flake8|gradle|lint|mvn|mypy|rspec|rubocop|ruff|test|\bvet\b")
_FLY_OTHER_BUILD = re.compile(r"""(?m)^[ \t]*(?:build-target|builder|image|dockerfile(?! *= *["']Dockerfile["']))\b""")


def record_fly_checks(command: Command, context: JobContext) -> None:
    """Record the checks of `flyctl deploy --build-only`, unless a folder or setting can select another build."""
    arguments = options.parse(command.words[1:], find_options("fly", "deploy"))
    file = arguments.last("--config", "-c") or "fly.toml"
    with suppress(Unreadable):
        if not ("/" in file or arguments.positional[1:] or _FLY_OTHER_BUILD.search(context.read_text(file, {}) or "")):
            record_checks(command, context, ".", arguments.last("--dockerfile"), arguments.last("--build-target"))


def record_checks(command: Command, context: JobContext, folder: str, file: str, target: str) -> None:
    """Record the checks that can fail a build. `folder`: its context. `target`: its stage, "" for the last one."""
    if "$" in folder + file + target + context.folder or ":" in folder or folder == "-":
        return
    try:
        text = context.read_text(file or join_path(folder, "Dockerfile"), command.files) or ""
        dockerfile, scripts = parse_dockerfile(text), _find_check_scripts(text, str(target))
        values = _read_variables(dockerfile, command) if scripts else {}
        found = [each for script in scripts for each in _evaluate(script, folder, values, command, context)]
        found = [each for each in found if _ANY_VALUE not in (*each.words, *list_added_words(each, context))]
    except ShellError, Unreadable:
        return
    why = command.weakness
    kinds = dict.fromkeys(kind for each in found for kind in checks.list_effective_checks(each, context))
    if "tests" in kinds and any(_SETTING.search(f"{each.name} {each.arguments}") for each in dockerfile.instructions):
        del kinds["tests"]
    context.actions.checks += [Check(of=kind, blocks=not why, why=why, at=command.at) for kind in kinds]


@cache_by_arguments
def _find_check_scripts(text: str, target: str) -> tuple[str, ...]:
    """Return the scripts of a build that may run checks."""
    scripts = (script for stage in _list_stages(text, target) for script in _list_code_scripts(stage))
    return tuple(filter(_MAY_CHECK.search, scripts))[:_MAX_ITEMS]


def list_scripts(text: str, target: str) -> list[str]:
    """Return all scripts that the build of a Dockerfile runs. Each line of `RUN <<END` is a script."""
    scripts = list[str]()
    for instruction in (each for stage in _list_stages(text, target) for each in stage.instructions):
        if instruction.name == "RUN":
            script = instruction.arguments or "\n".join(instruction.documents).replace("\\\n", "")
            scripts += filter(str.strip, script.split("\n"))
    return scripts


def _list_stages(text: str, target: str) -> list[Stage]:
    """Return the stages that a build runs, and none if the Dockerfile has too many."""
    dockerfile = parse_dockerfile(text)
    return dockerfile.list_needed_stages(target) if len(dockerfile.stages) <= _MAX_ITEMS else []


def _list_code_scripts(stage: Stage) -> list[str]:
    """Return the `RUN` instructions that run in the copied context of a build."""
    scripts, has_folder, has_code = list[str](), False, False
    for instruction in stage.instructions:
        if instruction.name == "WORKDIR":
            if has_folder or not instruction.arguments.startswith("/"):  # other folders may not be the context
                break
            has_folder = True
        elif instruction.name == "RUN":
            scripts.append(instruction.arguments)
        elif not has_code and _copies_code(instruction):
            scripts, has_code = [], True  # earlier instructions only prepare dependencies, even with a test runner
    return scripts


def _copies_code(instruction: Instruction) -> bool:
    return instruction.name in {"ADD", "COPY"} and not instruction.sources and bool(_CODE.match(instruction.arguments))


def _read_variables(dockerfile: Dockerfile, command: Command) -> dict[str, str]:
    """Return the variables of `ARG` and `ENV` for a build. A variable with several values has the words of all."""
    arguments = options.parse(command.words[1:], frozenset({"--build-arg"})).all("--build-arg")
    parts = (argument.strip('"').partition("=") for argument in arguments)
    passed = {name: value if equals and "$" not in value else _ANY_VALUE for name, equals, value in parts}
    is_open = any("$" in name for name in passed) or any(word.startswith("--build-arg-file") for word in command.words)
    values = dict[str, str]()
    for instruction in (each for each in dockerfile.instructions if each.name in {"ARG", "ENV"}):
        for name, assigned, rest in _ASSIGNMENT.findall(instruction.arguments):
            value = _VARIABLE.sub(lambda it: values.get(it[1] or it[2], it[0]), (assigned or rest).strip("\"'"))
            if instruction.name == "ARG":
                value = _ANY_VALUE if is_open else passed.get(name, value)
            if value not in {"", values.get(name)}:
                value = f"{values.get(name, '')} {value}".strip()
                values[name] = value if len(value) < 1000 else _ANY_VALUE
    return values


def _evaluate(script: str, folder: str, values: dict[str, str], command: Command, context: JobContext) -> list[Command]:
    """Return the commands of an instruction, with the tasks that it starts in the context of the build."""
    state = State(lambda _: command.at, context.find_script, str, errexit=False)
    state.variables = {name: (value,) for name, value in values.items()}
    state.folder = context.resolve_path(folder).removesuffix(".")
    state.repository = Repository(read_file=context.workspace.task_file, find_launched=launchers.list_started_words)
    run(script, state)
    commands = (each for each in state.commands if not each.is_expanded)
    return [replace(launchers.started_program(each) or each, files=command.files) for each in commands]
