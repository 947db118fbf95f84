"""Evaluate a simple command: shell builtins, programs that start other commands, and all other programs."""

import posixpath
import re
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from contextlib import contextmanager, nullcontext

from msgspec import Struct
from msgspec.structs import replace

from auditor.model.place import At
from auditor.readers.shell import branches, constants, own_folder
from auditor.readers.shell.assigning import ASSIGN, declare, forget, read_file, read_line, set_from_text
from auditor.readers.shell.expand import certain_values, has_certain_count, remove_start
from auditor.readers.shell.outcome import (
    TESTS,
    find_tested_commands,
    mark_early_returns,
    mark_early_successes,
    read_comparison,
)
from auditor.readers.shell.parse import parse
from auditor.readers.shell.positional import clear_arguments, local_arguments, set_arguments, shift_arguments
from auditor.readers.shell.printed import find_output
from auditor.readers.shell.runners import RUNNERS, read_tasks
from auditor.readers.shell.runners.task import Call, Task
from auditor.readers.shell.state import (
    IN_TRAP,
    MAX_LEVEL,
    MAX_VALUES,
    UNCHECKED,
    Command,
    Context,
    Script,
    State,
    TaskShell,
)
from auditor.readers.shell.tree import ShellError
from auditor.readers.text.word_lists import WordLists
from auditor.words import clip

SHELLS = frozenset({"sh", "bash", "dash", "ash", "zsh", "ksh"})
_BUILD_WRAPPERS = frozenset({"gradlew", "mvnw"})
"""Generated scripts that download a build tool and pass their arguments to it. They count as this tool."""
_WRAPPER = re.compile(r"(?i)(?:gradle|maven)[ -]?wrapper")
_DEVELOPMENT_TOOLS = frozenset({"flox", "hatch", "npm", "npx", "pdm", "pixi", "pnpm", "poetry", "uv", "uvx", "yarn"})
"""Launchers whose arguments select packages, so that `dev` or `test` names no target."""
MAX_LAUNCHER_ARGUMENTS = 20
MAX_FILES = 5
MAX_STARTED = 1000
DECLARING = frozenset({"export", "local", "declare", "typeset", "readonly"})
_LISTS = WordLists(__file__, "simple.yaml")
WRAPPERS = {program: options.split() for program, options in _LISTS.mapping("wrappers").items()}
PRINTED_LINE = re.compile(r"([A-Za-z_][\w-]*)=")
_MAX_COMMANDS_FOR_INNER_RUNNER = 1000
"""After this number of commands, a runner that another one starts is unknown. This ends tasks that call themselves."""
_COUNTER = re.compile(r"\b(\w++) ?(?:\+\+|--|[-+*/]?=(?!=))")
_COMMAND_LINE = re.compile(r"(?m)^[ \t]*+(?!export )(?>\w+=[\w./:-]* +)*+[\w./-]++(?![=+])")
_SHELL_WRAPPERS = frozenset({"command", "exec", "builtin", "time"})
_XARGS = frozenset({"-n", "-I", "-P", "-L", "-d", "-a", "-E", "-s", "--max-args", "--replace", "--max-procs"})
_PIPED_FILE = re.compile(r"\$\((?:cat |git show (?=[^:|]+:))((?:[^:|]+:)?[\w./-]+)\)")
"""The output of a command that prints `PATH` or `COMMIT:PATH`."""
_ONE_WORD_FIRST = frozenset({"timeout", "flock"})


class Invocation(Struct, frozen=True):
    """What a command has in addition to its words."""

    line: int
    prefix: Mapping[str, str] = {}
    """Variables that are set for this command only."""
    files: Sequence[str] = ()
    """Files that receive its output."""
    stdin: str = ""
    has_environment: bool = True
    """Whether it receives the exported variables, which `sudo` removes."""


def run_command(words: list[str], call: Invocation, context: Context, state: State) -> str:
    """Evaluate a command and return its output."""
    if words[:1] == ["exec"] and len(words) > 1 and not words[1].startswith("-"):
        printed = run_command(["command", *words[1:]], call, replace(context, status=context.exits), state)
        if not all(word.startswith("$") for word in words[1:]):  # with empty variables, the script continues
            _record_exit(["exit", "0"], context, state)
        return printed
    at, stdin = state.locate(call.line), call.stdin
    _record_started_program(words, stdin, at, state)
    call = replace(call, has_environment=False) if words[:1] == ["sudo"] and "-E" not in words[:4] else call
    written, (words, prefix) = words, unwrap(words, dict(call.prefix))
    if len(words) != len(written):
        prefix = _list_removed_variables(written, words, call, state) | prefix
    if words and words[0] in state.aliases:
        words, prefix = unwrap([*state.aliases[words[0]].split(), *words[1:]], prefix)
    if not words:
        return ""
    if words[0] in SHELLS and "".join(words[1:2]).rsplit("/", 1)[-1] in _BUILD_WRAPPERS:
        words = words[1:]
    name, call = words[0].rsplit("/", 1)[-1], replace(call, prefix=prefix) if prefix or call.prefix else call
    _note_changes(name, words, state)
    is_function = words[0] in state.functions and (written[0] not in WRAPPERS or written[0] in state.functions)
    if not is_function:
        if (tasks := _find_tasks(name, words, call, state)) is not None:
            return _run_tasks(tasks, words, call, context, state)
        if (launched := state.repository.find_launched(words)) and _starts_commands(launched, call, state):
            return _run_launched(words, launched, call, context, state)
    if _run_builtin(name, words, call, context, state):
        return ""
    if name == "xargs":
        return _run_xargs(words, call, context, state)
    elif prefix and (is_function or name in SHELLS or "/" in words[0]) and not _is_unknown_program(words, state):
        with _with_variables(call.prefix, state):  # only the script can read them
            return run_command(words, replace(call, prefix={}), context, state)
    elif is_function and context.conditional and words in state.open_calls:  # a recursion that can end
        state.add_unread(f"the function `{clip(words[0])}` calls itself", at, clip(" ".join(words)))
    elif is_function:
        return _call_function(words, context, state)
    elif name in SHELLS:
        return _run_shell(words, call, at, context, state)
    elif words[0] in {".", "source"} and len(words) > 1:
        with (
            _record_script_call(words[1:], call, context, state),
            local_arguments(words[2:], state) if words[2:] else nullcontext(),
        ):
            _run_source(words[1], at, context, state)
    elif name == "eval":
        with _inserted(words[1:], state):
            return _run_eval(" ".join(words[1:]), at, context, state)
    elif "/" in words[0] and "$" not in words[0] and (script := _find_script(state, words[0])) is not None:
        with _record_script_call(words, call, context, state):
            return _run_script_file(script, words, at, context, state)
    else:
        return _record_command(words, call, at, context, state)
    return ""


def _run_builtin(name: str, words: list[str], call: Invocation, context: Context, state: State) -> bool:
    """Evaluate a command that only changes the state of the shell. Return False for other commands."""
    if name in DECLARING:
        declare(name, words[1:], context, state)
    elif name == "set":
        _set_options(words[1:], state)
        is_known = constants.count_arguments(state) is not None or "$" not in "".join(words)
        if words[1:2] == ["--"] and is_known and all(map(has_certain_count, words)):
            set_arguments(words[2:], state)
        elif _sets_arguments(words[1:]):
            clear_arguments(state)
    elif name == "printf" and words[1:2] == ["-v"]:
        state.set("".join(words[2:3]), (find_output(["printf", *words[3:]], call.stdin, state),))
    elif words[:2] == ["unset", "-f"] and not context.conditional:
        state.functions = {key: body for key, body in state.functions.items() if key not in words}
    elif name == "read":
        read_line(words[1:], call.stdin, call.prefix.get("IFS"), state)
    elif name in {"unset", "mapfile", "readarray"}:
        for word in words[1:] if name == "unset" and not context.conditional else ():
            state.unset(word)
        forget((word.partition("[")[0] for word in words[1:]), state)
    elif name in {"exit", "return"}:
        _record_exit(words, context, state)
    elif name == "shift":
        shift_arguments(words[1:2], state, conditional=context.conditional)
    elif name in {"break", "continue"} and state.is_in_rounds:
        state.ended = name
    elif name == "alias":
        state.aliases |= {assign[1]: assign[2] for assign in map(ASSIGN.fullmatch, words[1:]) if assign is not None}
    elif name == "trap":
        _record_trap(words[1:], state.locate(call.line), context, state)
    else:
        return False
    return True


def _list_removed_variables(written: list[str], words: list[str], call: Invocation, state: State) -> dict[str, str]:
    """Return the variables of the CI product that `sudo` or `env` can remove, each as a reference. `words`: the
    command in `written` that they start."""
    if not words or not (words[0] in SHELLS or words[0] in RUNNERS or "/" in words[0]):
        return {}
    wrapper = written[: -len(words)]
    removes = not call.has_environment or ("env" in wrapper and any(word.startswith("-") for word in wrapper))
    return {name: f"${{{name}}}" for name in state.constants.variables} if removes else {}


def _run_launched(words: list[str], launched: list[str], call: Invocation, context: Context, state: State) -> str:
    """Evaluate the script or task that a launcher starts, and keep the arguments with which it selects secrets."""
    first, own = len(state.commands), words[1 : -len(launched)]
    if len(state.started_programs) < MAX_STARTED:
        state.started_programs.append(([words[0], *own], state.locate(call.line)))
    printed = run_command(launched, call, context, state)
    for command in state.commands[first:] if own[-1:] == ["--"] and words[0] not in _DEVELOPMENT_TOOLS else ():
        command.launcher_arguments += tuple(own[:-1][:MAX_LAUNCHER_ARGUMENTS])
    return printed


def _note_changes(name: str, words: list[str], state: State) -> None:
    """Follow what a command does to the current folder and to the certain values."""
    if name in {"cd", "pushd", "popd"}:
        current = state.folder, state.has_left_folder
        if name == "popd" and state.earlier_folders:
            state.folder, state.has_left_folder = state.earlier_folders[-1]
            state.earlier_folders = state.earlier_folders[:-1]
        elif words[1:] == ["-"]:
            state.folder, state.has_left_folder = state.previous_folder
        else:
            _change_folder(words[1:], state)
        state.previous_folder = current
        state.earlier_folders += (current,) if name == "pushd" else ()
    elif name in {"break", "continue"} and not state.is_in_rounds:
        state.left.append((name, state.copy_values()))
    elif name == "shopt":
        _apply_shopt(words[1:], state)
    elif name == "getopts":
        branches.forget_variables(state, {*words, "OPTARG", "OPTIND"}.__contains__)
    elif name in {"read", "unset", *DECLARING} and any(word.startswith("$") for word in words):
        forget(state.constants.variables, state)
    elif name in {"((", "let"}:
        branches.forget_numbers(state)
        forget(_COUNTER.findall(" ".join(word.raw for word in state.written_words)), state)
    elif name == "echo" and len(words) == 2 and (line := PRINTED_LINE.match(words[1])) is not None:
        state.certain[constants.PRINTED + line[1]] = remove_start(words[1], line.end()).certain
        state.assigned_values.append(words[1][line.end() :])


def _find_tasks(name: str, words: list[str], call: Invocation, state: State) -> list[Task] | None:
    """Return what a task runner starts, None if this is unknown or the command is another program."""
    if name not in RUNNERS or (state.has_left_folder and RUNNERS[name] != "makefile") or "$" in state.folder:
        return None
    if state.level >= MAX_LEVEL - 2 or _describe_call(words, state) in state.in_files:
        return None
    if state.shell is not None and len(state.commands) > _MAX_COMMANDS_FOR_INNER_RUNNER:
        return None

    def find_variable(key: str) -> tuple[str, ...] | None:
        options = constants.evaluate_variable(key, state)
        is_given = key in state.constants.variables and constants.single(options) is not None
        return (call.prefix[key],) if key in call.prefix else state.variables.get(key, options if is_given else None)

    read_file = state.find_script if RUNNERS[name] == "makefile" else state.repository.read_file
    return read_tasks(Call(name, words[1:], state.folder, find_variable, state.repository, read_file))


def _describe_call(words: list[str], state: State) -> str:
    return f"{state.folder}: {' '.join(words)}"


def _starts_commands(words: list[str], call: Invocation, state: State) -> bool:
    """Return whether a command runs others that can be evaluated: as a shell, a script, a wrapper or a task runner."""
    name = words[0].rsplit("/", 1)[-1]
    if name in SHELLS or name in WRAPPERS or _find_tasks(name, words, call, state) is not None:
        return True
    return "/" in words[0] and "$" not in words[0] and _find_script(state, words[0]) is not None


def _run_tasks(tasks: list[Task], words: list[str], call: Invocation, context: Context, state: State) -> str:
    """Record a task runner, and evaluate each of its tasks in a shell of its own."""
    printed = _record_command(words, call, state.locate(call.line), context, state)
    runner, first, outer = state.commands[-1], len(state.commands), (state.shell, state.folder)
    state.in_files.append(_describe_call(words, state))
    unread = len(state.unread)
    for task in tasks:
        state.shell, state.folder = TaskShell(task.folder, task.inserted), task.folder
        inner = context.ignore_failures("the task ignores its failure") if task.ignores_failure else context
        inner = inner.as_conditional() if task.is_optional else inner
        with _with_variables({**call.prefix, **task.variables}, state), _inserted(words[1:], state):
            try:
                _run_in_new_shell(
                    task.script, task.arguments, inner, state, errexit=task.errexit, pipefail=task.pipefail
                )
            except ShellError as error:
                message = f"the commands that `{clip(' '.join(words))}` runs cannot be parsed: {error.reason}"
                state.unparsed_task = message, task.script.locate(error.line)
                state.add_unread(*state.unparsed_task, clip(" ".join(words)), is_hidden=False)
    state.in_files.pop()
    state.shell, state.folder = outer
    _close_call(runner, first, unread, state)
    return printed


def _close_call(call: Command, first: int, unread: int, state: State) -> None:
    """Assign the commands from the position `first`, and those in `State.unread` from `unread`, to a task or script."""
    call.is_expanded, call.started_count = True, len(state.commands) - first
    if call.name in state.repository.described:
        inner = {index for each in state.commands[first:] for index in each.unread}
        call.unread = tuple(index for index in range(unread, len(state.unread)) if index not in inner)


@contextmanager
def _record_script_call(words: list[str], call: Invocation, context: Context, state: State) -> Iterator[None]:
    """Record the call of a script that a user describes. Its description also applies if it cannot be parsed."""
    if not words or words[0].rpartition("/")[2] not in state.repository.described:
        yield
        return
    _record_command(words, replace(call, files=()), state.locate(call.line), context, state)
    script, first, unread, files = state.commands[-1], len(state.commands), len(state.unread), len(state.in_files)
    script.is_script, outer = True, (state.guesses, state.started_script, state.current_script)
    try:
        yield
    except ShellError as error:
        del state.in_files[files:]
        state.guesses, state.started_script, state.current_script = outer
        state.unparsed_task = f"the script {words[0]} cannot be parsed: {error.reason}", script.at
        state.add_unread(*state.unparsed_task, words[0], is_hidden=False)
    _close_call(script, first, unread, state)


@contextmanager
def _inserted(words: Iterable[str], state: State) -> Iterator[None]:
    """Note the uncertain parts of arguments that become the text of a script."""
    outer = state.guesses
    uncertain = (getattr(word, "dynamic", word) for word in words if constants.single(certain_values(word)) is None)
    state.guesses = outer | {part for text in uncertain for part in text.split()}
    try:
        yield
    finally:
        state.guesses = outer


@contextmanager
def _with_variables(variables: Mapping[str, str], state: State) -> Iterator[None]:
    """Set environment variables for one command."""
    before, exported = state.save(variables), set(state.exported)
    for name, value in variables.items():
        state.set(name, (value,))
        is_text = type(value) is str and "$" not in value
        state.certain[name] = constants.evaluate_text(value, state) if is_text else certain_values(value)
    state.exported.update(variables)
    try:
        yield
    finally:
        state.restore(before)
        state.exported = exported


def _record_started_program(words: list[str], stdin: str, at: At, state: State) -> None:
    """Record the arguments of a program that starts another one, such as `xargs`, `sudo` or `sh`. Shell builtins such
    as `exec` have no arguments that other users can see."""
    name = words[0].rsplit("/", 1)[-1] if words else ""
    is_starter = name in SHELLS or name == "xargs" or (name in WRAPPERS and name not in _SHELL_WRAPPERS)
    if (is_starter or (words and "/" in words[0])) and len(state.started_programs) < MAX_STARTED:
        state.started_programs.append(([*words, stdin] if name == "xargs" else words, at))


def _is_unknown_program(words: list[str], state: State) -> bool:
    """Return whether a command is neither a function, nor a shell, nor a script of the repository."""
    is_shell_code = words[0] in state.functions or words[0].rsplit("/", 1)[-1] in SHELLS
    return not is_shell_code and ("$" in words[0] or _find_script(state, words[0]) is None)


def unwrap(words: list[str], prefix: dict[str, str]) -> tuple[list[str], dict[str, str]]:
    """Remove programs such as `sudo`, `env A=b` and `timeout 5m` from the beginning. Returns the remaining arguments,
    and the variables."""
    for _ in range(8):
        name = words[0].rsplit("/", 1)[-1] if words else ""
        options = WRAPPERS.get(name)
        if options is None or (name in {"command", "exec"} and len(words) > 1 and words[1] in {"-v", "-V"}):
            return words, prefix
        remaining = words[1:]
        while remaining and (
            remaining[0].startswith("-") or (name in {"env", "sudo", "cross-env"} and ASSIGN.fullmatch(remaining[0]))
        ):
            assign = ASSIGN.fullmatch(remaining[0])
            if assign is not None and not remaining[0].startswith("-"):
                prefix[assign[1]] = remove_start(remaining[0], assign.start(2))
            remaining = remaining[2:] if remaining[0] in options else remaining[1:]
        words = remaining[1:] if name in _ONE_WORD_FIRST else remaining
    return words, prefix


def _set_options(words: list[str], state: State) -> None:
    for index, word in enumerate(words):
        if word[:1] not in {"-", "+"} or word == "--":
            continue
        on = word[0] == "-"
        name = "".join(words[index + 1 : index + 2]) if word.endswith("o") else ""
        if "e" in word[1:] or name == "errexit":
            state.errexit = on
        if name == "pipefail":
            state.pipefail = on
        if name == "posix":
            state.inherit_errexit = on


def _apply_shopt(words: list[str], state: State) -> None:
    """Follow `shopt -s` and `shopt -u`. With `-o`, they change the options of `set -o`."""
    flags = "".join(word for word in words if word.startswith("-"))
    if "s" not in flags and "u" not in flags:
        return
    on = "s" in flags
    for name in words:
        if "o" in flags and name.isidentifier():
            _set_options(["-o" if on else "+o", name], state)
        elif name == "lastpipe":
            state.lastpipe = on
        elif name == "inherit_errexit":
            state.inherit_errexit = on
        elif name == "nocasematch":  # no comparison is certain anymore
            state.guesses |= {""}


def _sets_arguments(words: list[str]) -> bool:
    """Return whether `set` replaces `$1`, `$2`, ..."""
    return any(
        word == "--" or (word[:1] not in {"-", "+"} and not (before[:1] in {"-", "+"} and before.endswith("o")))
        for before, word in zip(["", *words], words, strict=False)
    )


def _record_exit(words: list[str], context: Context, state: State) -> None:
    """Record that `exit` or `return` ends the script. If it uses a saved exit code, the commands with this exit code
    can fail the job."""
    status = words[1] if len(words) > 1 else "$?"
    state.status = status
    failed_commands = (
        state.last_commands if status in {"$?", "${?}"} else state.saved_statuses.get(status.strip("${}"), [])
    )
    written = "".join(word.raw for word in state.written_words[1:2]).strip('"${}')
    for command in state.pipe_statuses.get(written, failed_commands):
        command.fails, command.why = True, ""
    state.ended = words[0]
    if status != "0":
        state.last_failure = len(state.commands)
    elif context.conditional:
        state.early_exits += 1
        state.may_end = "return" if words[0] == "return" and state.may_end != "exit" else "exit"


def _record_trap(words: list[str], at: At, context: Context, state: State) -> None:
    """Record the commands of a trap for the end or a failure of the script. With `exit 0`, it hides all failures."""
    words = words[1:] if words[:1] == ["--"] else words
    events = frozenset(word.upper() for word in words[1:])
    if not context.conditional:
        branches.run_traps(state, events)
    if not events & {"EXIT", "ERR", "RETURN", "0"} or words[0] in {"-", "", "-p", "-l"}:
        return
    start, position = state.copy_values(), len(state.commands)

    def run() -> None:
        first, outer = len(state.commands), (state.status, state.last_failure, state.last_commands)
        paths = [start, *(values for _, values in state.left), state.copy_values()]
        with branches.separate_shell(state):
            state.ended, state.last_commands = "", []
            branches.merge(paths, state)
            branches.forget_variables(state)  # it can run after any command
            _run_eval(words[0], at, context.ignore_failures(IN_TRAP).as_conditional(), state)
        state.status, state.last_failure, state.last_commands = outer
        for index, command in enumerate(state.commands[first:], start=2):
            command.position = position - 1 / index
            command.follows_error = events == {"ERR"} and state.errexit
        if "ERR" in events or "$?" in words[0]:
            state.trap_commands += state.commands[first:]

    state.traps += ((events, run),)
    if not context.nested and re.search(r"(?:^|[;&|{\s])exit\s+0(?:$|[;&|}\s])", words[0]):
        state.hides_failures = True


def _run_eval(text: str, at: At, context: Context, state: State) -> str:
    """Evaluate a text as a script in the current shell."""
    if not text.startswith("$"):
        try:
            return _run_text(text, context, state, lambda _: at)
        except ShellError:
            pass
    branches.forget_variables(state)
    set_from_text(text, state)
    state.unread_code.append((len(state.commands), [text]))
    state.add_unread(f"the commands that `eval {clip(text)}` runs are unknown", at, f"eval {clip(text)}")
    return ""


def _run_xargs(words: list[str], call: Invocation, context: Context, state: State) -> str:
    """Evaluate `xargs COMMAND`: once for each known line of input, otherwise once with a reference."""
    placeholder, remaining, stdin = "", words[1:], call.stdin
    split: Callable[[str], list[str]] | None = None
    while remaining and remaining[0].startswith("-"):
        option, value = remaining[0], remaining[1] if len(remaining) > 1 else ""
        if option[:2] == "-I":
            placeholder = option[2:] or value
        elif option in {"-i", "--replace"} or option.startswith("--replace="):
            placeholder = option.partition("=")[2] or "{}"
        elif option[:2] in {"-n", "-L"} and (option[2:] or value) == "1":
            split = str.split if option[1] == "n" else str.splitlines
        remaining = remaining[2:] if option in _XARGS and "=" not in option else remaining[1:]
    if not remaining:  # it prints its input
        return ""
    items = stdin.splitlines() if placeholder else split(stdin) if split else [stdin]
    items = items if stdin and "$" not in stdin else ["${stdin}"]
    for item in items if len(items) <= MAX_VALUES else [*items[:MAX_VALUES], "${stdin}"]:
        arguments = (
            [word.replace(placeholder, item) if placeholder in word else word for word in remaining]
            if placeholder
            else [*remaining, *item.split()]
        )
        run_command(arguments, replace(call, stdin=""), context, state)
    return ""


def _call_function(words: list[str], context: Context, state: State) -> str:
    first, is_in_rounds, state.is_in_rounds = len(state.left), state.is_in_rounds, False
    state.local_variables.append({})
    with local_arguments(words[1:], state, is_complete=has_certain_count(words[0])):
        outer = state.current_script, state.locate
        state.current_script, state.locate, _ = state.function_scripts[words[0]]
        body, start, may_end = state.functions[words[0]], len(state.commands), state.may_end
        state.open_calls.append(words)
        try:
            printed = context.run_nested(body, state, context)
        finally:
            state.open_calls.pop()
        state.current_script, state.locate = outer
        state.may_end = "exit" if state.may_end == "exit" else may_end
        fails_job = context.exits if state.ended == "exit" else state.ended == "return" and context.fails_job(state)
        has_failed = state.status.isdigit() and state.status != "0"
        mark_early_returns(state.commands[start:], body, state.early_exits, fails_job=fails_job and has_failed)
        may_return = any(ending == "return" for ending, _ in state.left[first:])
        branches.rejoin(state, "return", first=first)
    state.restore(state.local_variables.pop())
    state.ended = "" if state.ended == "return" or may_return else state.ended
    state.is_in_rounds = is_in_rounds
    return printed


def _run_shell(words: list[str], call: Invocation, at: At, context: Context, state: State) -> str:
    """Evaluate `sh -c TEXT`, `bash FILE`, or a shell that reads a here-document."""
    flags, index, text, stdin = "", 1, "", call.stdin
    while index < len(words) and words[index][:1] in {"-", "+"} and words[index] not in {"-", "--"}:
        flags += "" if words[index].startswith("--") else words[index][1:]
        index += 2 if words[index][-1:] in {"o", "O"} and not words[index].startswith("--") else 1
    arguments = words[index + 1 :] if index < len(words) and words[index] in {"-", "--"} else words[index:]
    if words[1:2] == ["-n"]:  # it only checks the syntax
        return ""
    if "c" in flags:
        text = arguments[0] if arguments else ""
    elif arguments and "s" not in flags and (script := _find_script(state, arguments[0])) is not None:
        with _record_script_call(arguments, call, context, state):
            return _run_script_file(script, arguments, at, context, state)
        return ""
    elif (
        not (arguments or flags) and (file := _PIPED_FILE.fullmatch(stdin)) and (script := _find_script(state, file[1]))
    ):
        return _run_script_file(script, [file[1]], at, context, state)
    elif (not arguments or "s" in flags) and stdin and "$(" not in stdin:
        text = stdin
    if not text or text.startswith("$"):
        state.unread_code.append((len(state.commands), [*arguments[:1], stdin]))
        with _record_script_call([] if {"c", "s"} & set(flags) else arguments, call, context, state):
            state.add_unread(f"the commands that `{clip(' '.join(words))}` runs are unknown", at, clip(" ".join(words)))
        return ""
    with _inserted([text], state):
        given = (arguments[2:] if "c" in flags else arguments) if all(map(has_certain_count, words)) else None
        return _run_in_new_shell(Script(text, lambda _: at), given or None, context, state, errexit="e" in flags)


def _change_folder(words: list[str], state: State) -> None:
    """Follow `cd FOLDER`. Folders outside of the repository and unknown ones are not followed."""
    folder = next((word for word in words if not word.startswith("-")), "")
    if folder and "$" not in folder and not folder.startswith(("/", "~")):
        path = posixpath.normpath(posixpath.join(state.folder, folder))
        state.folder = path if path != "." else ""
    elif folder == "/workspace" or folder.startswith("/workspace/"):
        state.folder, state.has_left_folder = "", False
        _change_folder([folder.removeprefix("/workspace").strip("/") or "."], state)
    else:
        state.has_left_folder = True


def _find_script(state: State, path: str) -> Script | None:
    """Return a script in the current folder, otherwise in the repository, because the folder can be wrong."""
    script = state.find_script(posixpath.join(state.folder, path)) if state.folder else None
    script = script or state.find_script(path)
    is_generated = script and path.rsplit("/", 1)[-1] in _BUILD_WRAPPERS and _WRAPPER.search(script.text)
    return None if is_generated else script


def _run_script_file(script: Script, words: list[str], at: At, context: Context, state: State) -> str:
    if script.text in state.in_files or len(state.in_files) >= MAX_FILES:
        message = f"the script {words[0]} is not evaluated, because scripts call each other"
        state.add_unread(message, at, words[0], is_hidden=False)
        return ""
    state.in_files.append(script.text)
    strict = script.text.startswith("#!") and " -e" in script.text.split("\n", 1)[0]
    guesses, state.guesses = state.guesses, frozenset()
    outer = state.started_script, state.current_script
    state.started_script = state.current_script = own_folder.locate_script(words[0], state.folder)
    printed = _run_in_new_shell(
        script, words[1:], context, state, errexit=strict, is_complete=has_certain_count(words[0])
    )
    state.started_script, state.current_script = outer
    state.guesses = guesses
    state.in_files.pop()
    return printed


def _run_source(path: str, at: At, context: Context, state: State) -> None:
    name = path.removeprefix("./")
    written = state.files.get(name) or state.files.get(f"./{name}", "")
    if state.folder and "$" not in (inner := posixpath.join(state.folder, path)) and state.find_script(inner):
        path = path if path.endswith(".env") or state.has_left_folder else posixpath.normpath(inner)
    path = own_folder.resolve_current_folder(path, state)
    script = state.find_script(path) if "$" not in path else None
    if script is None or path.endswith(".env") or script.text in state.in_files or len(state.in_files) >= MAX_FILES:
        state.sourced_files.append(path)
        state.unread_code.append((len(state.commands), [path]))
        branches.forget_variables(state)
        set_from_text(read_file(path, state), state)
    else:
        _source_script(script, path, context, state)
    has_commands = not (written.startswith("$") or path.endswith(".env")) and _COMMAND_LINE.search(written)
    if has_commands and written not in state.in_files:
        with _inserted([written], state):
            _source_script(Script(written, lambda _: at), path, context, state)


def _source_script(script: Script, path: str, context: Context, state: State) -> None:
    state.in_files.append(script.text)
    first = len(state.left)
    was_sourced, state.is_sourced = state.is_sourced, True
    outer, state.current_script = state.current_script, own_folder.locate_script(path, "")
    _run_text(script.text, context, state, script.locate)
    state.is_sourced, state.current_script = was_sourced, outer
    branches.rejoin(state, "return", first=first)
    state.in_files.pop()
    state.ended = "" if state.ended == "return" else state.ended


def _run_in_new_shell(
    script: Script,
    arguments: Sequence[str] | None,
    context: Context,
    state: State,
    *,
    errexit: bool,
    pipefail: bool = False,
    is_complete: bool = True,
) -> str:
    """Evaluate a script in another shell. It has its own options, and its exit code is that of the command. `arguments`:
    None if they are unknown."""
    exported, fails_job = set(state.exported), context.fails_job(state)
    inner_context = replace(context, strict=fails_job, status=fails_job, exits=fails_job and context.exits)
    if not fails_job:
        inner_context = inner_context.ignore_failures(context.why or UNCHECKED)
    try:
        with branches.separate_shell(state):
            state.errexit, state.pipefail, state.is_in_rounds = errexit, pipefail, False
            state.inherit_errexit = state.lastpipe = False
            branches.forget_variables(state, lambda name: name.isidentifier() and name not in exported)
            set_arguments(arguments or (), state, is_complete=is_complete and arguments is not None)
            first = len(state.commands)
            printed = _run_text(script.text, inner_context, state, script.locate)
            if fails_job and not context.conditional:
                mark_early_successes(state, first)
            return printed
    finally:
        state.exported = exported


def _run_text(text: str, context: Context, state: State, locate: Callable[[int], At]) -> str:
    before, state.locate = state.locate, locate
    try:
        return context.run_nested(parse(text), state, context)
    finally:
        state.locate = before


def _record_command(words: list[str], call: Invocation, at: At, context: Context, state: State) -> str:
    """Add a program to the commands of the script. Returns its output."""
    fails = context.fails_job(state)
    why = context.why or (UNCHECKED if context.strict else "its failure does not fail the script")
    state.share()
    printed = find_output(words, call.stdin, state)
    recorded = Command(
        words=words,
        at=at,
        fails=fails,
        why="" if fails else why,
        stops=context.stops,
        conditional=context.conditional or bool(state.may_end),
        variables=state.variables,
        files=state.files,
        prefix=call.prefix,
        stdin=call.stdin,
        output=printed,
        writes=list(call.files),
        nested=context.nested,
        locate=state.locate,
        shell=state.shell,
        guards=(*context.guards, state.early_exits) if state.may_end else context.guards,
        aborts=context.strict and state.errexit,
        position=len(state.commands),
        jq_commands=state.jq_commands,
        folder=None if state.has_left_folder else state.folder or ".",
    )
    if words[0] == "jq":
        state.jq_commands = (recorded, *state.jq_commands[:MAX_VALUES])
    elif words[0] in {"docker", "docker-compose", "podman"} and call.has_environment:
        recorded.exported = frozenset(state.exported)
    is_flag = words == ["false"] and fails and any(word.raw.lstrip('"').startswith("$") for word in state.written_words)
    if words[0] in TESTS or is_flag:  # a flag can be the command, as in `$is_ready || exit 1`
        recorded.tested_commands = find_tested_commands(words, state)
        if context.stops and state.attempts:
            attempts = state.attempts.get(read_comparison(state.written_words), ())
            recorded.tested_commands += [each for each in attempts if set(context.guards) <= set(each.guards)]
        for tested in recorded.tested_commands if context.stops or fails else ():
            tested.fails, tested.why, tested.skips_test = True, "", tested.aborts
    _write_files(recorded, state)
    state.commands.append(recorded)
    if recorded.nested and len(printed) > 3:
        state.captured.setdefault(printed, []).append(recorded)
    state.last_commands = [recorded]
    return printed


def _write_files(command: Command, state: State) -> None:
    """Record the files that `cp`, `mv` and `tee` write."""
    if command.words[0] not in {"cp", "mv", "tee"}:
        return
    name, *arguments = command.words
    paths = [word for word in arguments if not word.startswith("-")]
    if name != "tee" and len(paths) == 2 and paths[0] in state.files:
        source, target = paths
        file = target + source.rsplit("/", 1)[-1] if target.endswith("/") else target
        state.write(file, state.files[source], append=False)
    if name == "tee":
        for file in paths:
            state.write(file, command.stdin, append="-a" in arguments)
            command.writes.append(file)
