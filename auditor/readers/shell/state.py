"""Define the state of the evaluation: variables, written files, functions, and the commands so far.

Unknown values are references in a text: `${NAME}`, `$(command)`, `${{ expression }}`. A variable has several values
if a branch may have set it.
"""

from collections.abc import Callable, Iterable, Mapping
from itertools import pairwise, takewhile
from typing import Literal

from msgspec import Struct, field
from msgspec.structs import replace

from auditor.model.place import At
from auditor.readers.shell.tree import Item, Word
from auditor.readers.text.recent_results import Memo
from auditor.readers.text.references import split_words

MAX_VALUE = 4096
MAX_VALUES = 8
MAX_COMMANDS = 4000
MAX_LEVEL = 20
"""Levels of scripts, functions and command substitutions."""
BACKGROUND = "it runs in the background"
IN_TRAP = "it runs in a trap"
UNCHECKED = "without `set -e`, only the last command can fail the script"
SOMETIMES = "it does not always run"

Options = tuple[str, ...]
"""All values that a text can have, with marks for their unknown parts (`constants.py`)."""
Saved = dict[str, tuple[tuple[str, ...] | None, Options | None]]
"""Variable -> its entries in `State.variables` and `State.certain`."""


class Values(Struct, frozen=True):
    """`State.variables` and `State.certain` at one point of a script."""

    variables: dict[str, tuple[str, ...]]
    certain: dict[str, Options]


class TaskShell(Struct, eq=False):
    """A shell that a task runner starts."""

    folder: str
    inserted: frozenset[str] = frozenset()
    """The environment variables whose values the runner inserts into the argument of the shell."""


class Command(Struct, eq=False):
    """A command with its arguments after expansion."""

    words: list[str]
    at: At
    fails: bool = True
    """Whether a failure of this command fails the job."""
    why: str = ""
    """The reason if it does not."""
    stops: bool = False
    """Whether the success of this command fails the job."""
    conditional: bool = False
    """Whether the command may not run."""
    variables: Mapping[str, tuple[str, ...]] = {}
    """Variables when the command runs, with all possible values."""
    files: Mapping[str, str] = {}
    """Files that the script has written when the command runs, with their text."""
    prefix: Mapping[str, str] = {}
    """Variables that are set only for this command (`NAME=value COMMAND`)."""
    stdin: str = ""
    output: str = ""
    """The known output, or a reference to the command."""
    writes: list[str] = []
    """The files to which the output is written."""
    nested: bool = False
    """Whether the command runs in a command substitution."""
    locate: Callable[[int], At] | None = None
    is_output_tested: bool = False
    """Whether the script fails unless its output has an expected content, as in `curl URL | grep OK`."""
    expected_output: str = ""
    """The arguments of the command that tests its output."""
    output_tests: tuple[Command, ...] = ()
    """For a command in a loop that sleeps, all commands that require a content of its output."""
    output_use: Literal["", "compared", "decisive"] = ""
    """Whether a condition reads its output. `decisive`: the result of the script or of a later one may depend on it."""
    is_test_conditional: bool = False
    """Whether the script can skip the test of its output."""
    sources: list[Command] = []
    """The commands whose output is in its arguments or its input."""
    is_output_installed: bool = False
    """Whether a shell runs its output or a program unpacks it, as in `curl URL | sh`."""
    is_polled: bool = False
    """Whether it runs in a loop that sleeps."""
    has_several_exits: bool = False
    """Whether this loop has more than one `exit` or `return` with success."""
    is_expanded: bool = False
    """Whether the commands that it runs are also recorded, as for `make`."""
    started_count: int = 0
    """The number of these commands. They follow this one."""
    is_script: bool = False
    """Whether it is the call of a script. Such a call is recorded only if a user describes a script with its name."""
    unread: tuple[int, ...] = ()
    """For a script or task that a user describes, the positions of its commands in `State.unread`."""
    shell: TaskShell | None = None
    """The innermost shell of a task runner that contains the command."""
    launcher_arguments: tuple[str, ...] = ()
    """The arguments before `--` of the launchers that have started its script or task."""
    on_failure: set[Command] = set()
    """The commands that run if this command fails."""
    on_success: tuple[Command, ...] = ()
    """The commands that run before the success of this command fails the job."""
    tested_commands: list[Command] = []
    """The commands whose result this command tests."""
    ends_loop: bool = False
    """Whether `break` runs if the command succeeds."""
    ends_function: bool = False
    """Whether success ends the function with success."""
    ends_script: bool = False
    """Whether success ends the script with success."""
    aborts: bool = False
    """Whether `set -e` ends its shell if it fails."""
    skips_test: bool = False
    """Whether its failure ends the shell before the test of its exit code or output."""
    follows_error: bool = False
    """Whether it runs only in an `ERR` trap of a shell with `set -e`."""
    position: float = 0
    """The number of commands before it in its script. In a trap, a fraction that sorts it where the trap is set."""
    exit_position: int = 0
    """The number of commands of the script at the end of the branch that it selects."""
    guards: tuple[object, ...] = ()
    """One identity for each branch or early exit that can skip the command."""
    test_guards: tuple[object, ...] | None = None
    """The `guards` of the command that tests its output, None if they are unknown."""
    precedes_failure: bool = True
    """Whether a later `exit`, a later test or an endless loop can keep the script from succeeding."""
    exported: frozenset[str] = frozenset()
    """For Docker and Podman, the variables in their environment."""
    jq_commands: tuple[Command, ...] = ()
    """The latest calls of `jq`, whose output can be in its arguments or files."""
    folder: str | None = ""
    """The folder in which it runs, as in `State`, but `.` for the repository. None if `cd` was not followed, and "" if no
    script contains the command."""
    name: str = ""
    """The program without its folder. To change it, create a command with other `words` with `replace`."""

    def __post_init__(self) -> None:
        self.name = str(self.words[0].rpartition("/")[2]) if self.words else ""

    def locate_argument(self, word: str) -> At:
        """Return the location of an argument, or that of the command if it is unknown."""
        line = getattr(word, "line", None)
        return self.at if line is None or self.locate is None else self.locate(line)

    @property
    def weakness(self) -> str:
        """Why the job can succeed although this command failed or did not run, "" if it cannot."""
        return "" if self.fails and not self.conditional else (self.why if not self.fails else SOMETIMES)

    def variable(self, name: str) -> str:
        """Return the value of a variable in the environment of the command, "" if it is not set. With several
        possible values, return a reference."""
        if name in self.prefix:
            return self.prefix[name]
        values = self.variables.get(name, ())
        return values[0] if len(values) == 1 else f"${{{name}}}" if values else ""


class Context(Struct, frozen=True):
    """What the exit code of a command means at its position in the script."""

    run_nested: Callable[[tuple[Item, ...], State, Context], str]
    """Evaluates a function or script that the command calls, and returns its output."""
    strict: bool = True
    """Whether `set -e` applies here."""
    status: bool = True
    """Whether the exit code of this command is that of the script."""
    why: str = ""
    """Why a failure has no effect, "" if it has one."""
    stops: bool = False
    """Whether success fails the job."""
    conditional: bool = False
    """Whether the command may not run."""
    nested: bool = False
    """Whether the command runs in a command substitution."""
    exits: bool = True
    """Whether `exit 1` fails the job. In subshells, this depends on the context."""
    guards: tuple[object, ...] = ()
    """As in `Command`."""

    def ignore_failures(self, why: str, *, stops: bool = False) -> Context:
        """Return a context in which a failure has no effect. `why` is the reason for users."""
        return replace(self, strict=False, status=False, why=why, stops=stops)

    def as_conditional(self) -> Context:
        """Return a context for commands that may not run."""
        return replace(self, conditional=True, guards=(*self.guards, object()))

    def fails_job(self, state: State) -> bool:
        """Return whether a failure fails the job."""
        return self.status or (self.strict and state.errexit)

    def in_subshell(self, state: State) -> Context:
        """Return the context for a subshell."""
        return replace(self, exits=self.exits and self.fails_job(state))


class Script(Struct, frozen=True):
    """A script of the repository. `locate` returns the location of a line, counted from 0."""

    text: str
    locate: Callable[[int], At]


class Repository(Struct, frozen=True):
    """The files that task runners read, and the launchers that start them."""

    read_file: Callable[[str], Script | None] = lambda _: None
    """Returns a file by its path, None if there is none. Raises Unreadable."""
    list_folders: Callable[[str], list[str] | None] = lambda _: None
    """Returns the names of the subfolders of a folder, None if it does not exist."""
    find_launched: Callable[[list[str]], list[str]] = lambda _: []
    """Returns the command that a launcher such as `uv run` starts, [] for other commands."""
    memo: Memo = field(default_factory=Memo)
    described: frozenset[str] = frozenset()
    """The file names of the scripts and task runners that a user describes."""


class Constants(Struct, frozen=True):
    """The values that the CI product provides to a script."""

    variables: Mapping[str, Options] = {}
    """The variables that describe the run, such as its event."""
    environment: Mapping[str, Options] = {}
    """The variables that the pipeline sets."""
    expressions: Mapping[str, Options] = {}
    """Expression that remains in the script -> its values."""
    guesses: frozenset[str] = frozenset()
    """Texts that replace expressions, but are not their only possible values."""
    event_variable: str = ""
    """The variable with the name of the event."""
    short_refs: Mapping[str, str] = {}
    """Reference to the Git ref of the run or to its name -> the variable with the name, without `refs/tags/`."""


class Arm(Struct):
    """One of several branches."""

    commands: list[Command]
    values: list[str]
    """The values that it assigns to variables."""
    occurs: bool
    """Whether it is known that some run takes this branch."""
    continues: bool
    """Whether the commands after the branches run."""


class Choice(Struct):
    """Branches between which a value selects that the files do not show. Branches that fail the script are left out."""

    at: At
    arms: list[Arm]


class State(Struct):
    """The state of the evaluation of a script."""

    locate: Callable[[int], At]
    """Returns the location of a line."""
    find_script: Callable[[str], Script | None]
    """Returns a script of the repository by its path, None if there is none."""
    resolve_expression: Callable[[str], str]
    """Returns the text that replaces an expression `${{ }}`."""
    repository: Repository = field(default_factory=Repository)
    constants: Constants = field(default_factory=Constants)
    note_variable: Callable[[str], object] = lambda _: None
    """Receives the name of each variable that the script reads."""
    has_left_folder: bool = False
    """Whether `cd` has changed to a folder that is not followed."""
    shell: TaskShell | None = None
    folder: str = ""
    """The current folder, relative to the repository. Empty for the repository itself."""
    variables: dict[str, tuple[str, ...]] = {}
    files: dict[str, str] = {}
    """File that the script wrote -> its text."""
    functions: dict[str, tuple[Item, ...]] = {}
    open_calls: list[list[str]] = []
    """The calls of functions that have not returned yet."""
    commands: list[Command] = []
    started_programs: list[tuple[list[str], At]] = []
    """The arguments of programs that start others, such as `env`, `sh -c` and `xargs`."""
    unread: list[tuple[str, At, str, bool]] = []
    """Commands that cannot be evaluated: a message for users, and the other arguments of `add_unread`."""
    unparsed_task: tuple[str, At] | None = None
    """Why the commands of a task cannot be parsed, and their location."""
    unread_code: list[tuple[int, list[str]]] = []
    """The arguments and input of each shell, `eval` and `source` whose code is unknown, after the number of commands."""
    sourced_files: list[str] = []
    """Files with variables that the script reads with `source`."""
    started_script: str = ""
    """The absolute path in `$0`, "" outside of the scripts of the repository."""
    current_script: str = ""
    """The absolute path in `$BASH_SOURCE`."""
    function_scripts: dict[str, tuple[str, Callable[[int], At], tuple[object, ...]]] = {}
    """Name of a function -> `current_script`, `locate` and `Context.guards` where it was defined."""
    is_sourced: bool = False
    """Whether `source` runs the current script."""
    background: dict[str, list[Command]] = {}
    """The value of `$!` -> the commands whose failure `wait` returns."""
    aliases: dict[str, str] = {}
    saved_statuses: dict[str, list[Command]] = {}
    """Variable that contains an exit code -> the commands that it is from."""
    failing_assignments: frozenset[int] = frozenset()
    """The `id` of the assignments in the current blocks after which the script ends with a failure."""
    pipe_statuses: dict[str, list[Command]] = {}
    """`PIPESTATUS[N]` -> the commands that it is from, directly after a pipe."""
    captured: dict[str, list[Command]] = {}
    """The output of commands in substitutions -> these commands."""
    sources: dict[str, list[Command]] = {}
    """Variable -> the commands whose output it contains."""
    flags: dict[str, set[Command]] = {}
    """Variable -> the commands on whose result it depends whether the variable is set."""
    trap_commands: list[Command] = []
    """Commands of a trap for failures."""
    traps: tuple[tuple[frozenset[str], Callable[[], None]], ...] = ()
    """The events of each trap of the current shell, and the function that evaluates it."""
    earlier_folders: tuple[tuple[str, bool], ...] = ()
    """`folder` and `has_left_folder` before each `pushd`."""
    previous_folder: tuple[str, bool] = ("", True)
    """The same for `cd -`."""
    assigned_variables: list[str] = []
    """Variables in the order in which they were set."""
    written_words: tuple[Word, ...] = ()
    """The arguments of the current command before expansion."""
    assigned_values: list[str] = []
    """The values of assignments, in order."""
    certain: dict[str, Options] = {}
    """Variable -> all values that it can have here. Other variables can have any value."""
    certain_outputs: dict[int, Options] = {}
    """The ID of a substitution in the current command -> all its possible outputs."""
    guesses: frozenset[str] = frozenset()
    """Texts that were inserted into the current script, and that can be different when it runs."""
    exported: set[str] = set()
    """The variables that other shells receive."""
    inherited: set[str] = set()
    """The variables without a text, such as secrets, that the pipeline sets and that a branch replaces."""
    local_variables: list[Saved] = []
    """For each running function: the variables that `local` hides."""
    left: list[tuple[str, Values]] = []
    """How branches have ended early, such as with `return`, and their variables."""
    choices: list[Choice] = []
    is_in_rounds: bool = False
    """Whether the innermost loop is evaluated once for each round."""
    status: str = ""
    """The argument of the last `exit`."""
    last_commands: list[Command] = []
    """The commands to which `$?` refers."""
    lookup_counts: dict[str, int] = {}
    """Command that reads a registry -> how often it ran."""
    errexit: bool = True
    inherit_errexit: bool = False
    """Whether `set -e` also applies inside `$( )`."""
    pipefail: bool = False
    lastpipe: bool = False
    """Whether the last command of a pipe runs in the current shell."""
    level: int = 0
    """The current number of nested scripts and substitutions."""
    in_files: list[str] = []
    """The text of the scripts that are being evaluated, to detect cycles."""
    ended: str = ""
    """`exit`, `return`, `break` or `continue` if it has ended the current commands, otherwise ""."""
    alternatives: list[list[list[Command]]] = []
    """For each `if` with an `else` that always runs, the commands that each of its branches always runs."""
    may_end: Literal["", "exit", "return"] = ""
    """How a branch may have ended the script or function with success, "" if none has."""
    early_exits: int = 0
    """The number of such branches so far."""
    last_failure: int = 0
    """The number of commands before the last `exit`, `return` or loop that can keep the script from succeeding."""
    attempts: dict[str, list[Command]] = {}
    """Comparison that holds if a loop has used all its rounds -> the commands whose success ends the loop earlier."""
    jq_commands: tuple[Command, ...] = ()
    """As in `Command`."""
    hides_failures: bool = False
    """Whether a trap always ends the script with success."""
    steps: int = 0
    """The number of evaluated commands."""
    _shared: bool = False

    def set(self, name: str, values: tuple[str, ...], certain: Options | None = None) -> None:
        """Set the possible texts of a variable. `certain`: all values that it can have, None if they are unknown."""
        self._copy_if_shared()
        self.certain.pop(name, None)
        if certain is not None:
            self.certain[name] = certain
        if len(values) == 1 and len(values[0]) <= MAX_VALUE:
            self.variables[name] = values
            return
        limited = tuple(dict.fromkeys(value if len(value) <= MAX_VALUE else f"${{{name}}}" for value in values))
        self.variables[name] = limited if len(limited) <= MAX_VALUES else _keep_starts(limited, f"${{{name}}}")

    def unset(self, name: str) -> None:
        self._copy_if_shared()
        self.variables.pop(name, None)
        self.certain.pop(name, None)

    def copy_values(self) -> Values:
        """Return the current variables. Later changes do not affect the result."""
        self.share()
        return Values(self.variables, dict(self.certain))

    def use_values(self, values: Values) -> None:
        """Continue with the variables of another point of the script."""
        self.variables, self.certain, self._shared = values.variables, dict(values.certain), True

    def save(self, names: Iterable[str]) -> Saved:
        """Return the values of variables for `restore`."""
        return {name: (self.variables.get(name), self.certain.get(name)) for name in names}

    def restore(self, saved: Saved) -> None:
        """Restore the earlier values of variables."""
        for name, (values, options) in saved.items():
            if values is None:
                self.unset(name)
            else:
                self.set(name, values)
            if options is not None:
                self.certain[name] = options

    def write(self, file: str, text: str, *, append: bool) -> None:
        self._copy_if_shared()
        before = self.files.get(file, "") if append else ""
        self.files[file] = (before + ("\n" if before and not before.endswith("\n") else "") + text)[: MAX_VALUE * 4]

    def _copy_if_shared(self) -> None:
        if self._shared:
            self.variables, self.files, self._shared = dict(self.variables), dict(self.files), False

    @property
    def has_failed(self) -> bool:
        """Whether `exit` has ended the script with an error."""
        return self.ended == "exit" and self.status.isdecimal() and int(self.status[-9:]) % 256 != 0

    def share(self) -> None:
        """Mark variables and files as used by a command, so that the next change copies them."""
        self._shared = True

    def estimate_bytes(self) -> int:
        """Return the approximate memory of the results. Commands share their variables and files until these change."""
        owners: list[Command | State] = [*self.commands, self]
        variables = {id(each.variables): each.variables for each in owners}.values()
        files = {id(each.files): each.files for each in owners}.values()
        texts = {id(text): text for each in files for text in each.values()}.values()
        size = 4000 + sum(200 + 30 * len(each) for each in (*variables, *files)) + sum(map(len, texts))
        size += sum(60 + len(value) for value in self.assigned_values)
        size += sum(300 + 8 * (len(arm.commands) + len(arm.values)) for each in self.choices for arm in each.arms)
        for command in self.commands:
            size += 1000 + 170 * len(command.words) + 2 * sum(map(len, command.words)) + len(command.output)
            size += len(command.stdin) + 50 * len(command.on_failure) + 8 * len(command.tested_commands)
            size += 8 * len(command.sources)
        return size

    def add_flags(self, names: Iterable[str], commands: list[Command]) -> None:
        """Record variables that are set depending on the result of commands."""
        for name in names:
            self.flags.setdefault(name, set()).update(commands)

    def add_unread(self, message: str, at: At, command: str, *, is_hidden: bool = True) -> None:
        """Record a command that is not evaluated. `is_hidden`: the text of the commands that it runs is unknown."""
        if len(self.unread) < 200:
            self.unread.append((message, at, command, is_hidden))


def _keep_starts(values: tuple[str, ...], reference: str) -> tuple[str, ...]:
    """Replace the arguments that many optional `NAME+=(...)` have added with a reference. Other texts that do not extend
    a few first ones become only the reference."""
    starts: tuple[str, ...] = ()
    for value in values:
        if not value.startswith(starts):
            starts += (value.removesuffix(f" {reference}") + " ",)
        if len(starts) > MAX_VALUES // 2:
            return (
                _join_arrays(values, reference) if any(hasattr(each, "elements") for each in values) else (reference,)
            )
    return tuple(start + reference for start in starts)


def _join_arrays(values: tuple[str, ...], reference: str) -> tuple[str, ...]:
    """Replace the most similar arrays with their common start and a reference, until few enough remain."""

    def join(first: list[str], second: list[str]) -> list[str]:
        return [
            word
            for word, _ in takewhile(lambda pair: pair[0] == pair[1] != reference, zip(first, second, strict=False))
        ]

    if len(values) > MAX_VALUES**2:
        return (reference,)
    arrays = sorted(map(split_words, values))
    while len(arrays) > MAX_VALUES:
        losses = [len(first) + len(second) - 2 * len(join(first, second)) for first, second in pairwise(arrays)]
        index = losses.index(min(losses))
        if not (start := join(*arrays[index : index + 2])):
            return (reference,)
        arrays[index : index + 2] = [[*start, reference]]
    return tuple(dict.fromkeys(map(" ".join, arrays)))
