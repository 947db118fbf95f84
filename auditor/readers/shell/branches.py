"""Select the branches that can run, and keep the variables of each branch apart from those of the others."""

import re
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager

from msgspec import Struct

from auditor.model.place import At
from auditor.readers.shell import conditions, constants
from auditor.readers.shell.positional import PARAMETERS, clear_arguments
from auditor.readers.shell.state import Arm, Choice, State, Values
from auditor.readers.shell.tree import Case, If, Item, Pipe, SimpleCommand
from auditor.readers.shell.unread_output import tests_unread_program

_VARIABLE = re.compile(r'"?\$\{?([A-Za-z_]\w*+)(?::?-\}|\})?"?')
_OWN_FIELDS = (
    *("errexit", "inherit_errexit", "pipefail", "lastpipe"),
    *("ended", "may_end", "is_in_rounds", "functions", "function_scripts", "traps"),
    *("folder", "has_left_folder", "earlier_folders", "previous_folder"),
)
"""The fields of `State` that each shell has for itself. Their values are replaced and never modified."""


class Fork(Struct):
    """Branches of which one runs."""

    state: State
    at: At
    _ends: list[Values] = []
    """The variables after each branch that the script continues from."""
    _arms: list[Arm] = []

    def run(self, branch: Callable[[], str], *, occurs: bool = True) -> str:
        """Evaluate a branch and return its output. `occurs`: whether it is known that some run takes it."""
        state = self.state
        before, first, assigned = state.copy_values(), len(state.commands), len(state.assigned_values)
        printed = branch()
        fails = state.has_failed
        if not state.ended:
            self._ends.append(state.copy_values())
        elif not fails:
            state.left.append((state.ended, state.copy_values()))
        if not fails:
            arm = Arm(state.commands[first:], state.assigned_values[assigned:], occurs, continues=not state.ended)
            self._arms.append(arm)
        state.use_values(before)
        state.ended = ""
        return printed

    def finish(self) -> None:
        """Continue after the branches."""
        state = self.state
        if self._ends:
            had_count = constants.count_arguments(state) is not None
            merge(self._ends, state)
            if had_count and constants.count_arguments(state) is None:
                clear_arguments(state)
            _keep_inherited(state)
        if len(self._arms) > 1 and not all(arm.occurs for arm in self._arms):
            state.choices.append(Choice(self.at, self._arms))


def mark_filled(test: Item, state: State, *, result: bool) -> None:
    """Note that a variable is not empty if this follows from the result of a test such as `[ -z "$NAME" ]`."""
    pipe, node = test.pipes[0], test.pipes[0].parts[-1].node
    if test.operators or pipe.negated or not isinstance(node, SimpleCommand):
        return
    words = [word for word in node.words if word.raw != "]"]
    if len(words) != 3 or words[0].raw not in {"[", "[[", "test"} or words[1].raw != ("-n" if result else "-z"):
        return
    match = _VARIABLE.fullmatch(words[2].raw)
    is_one_word = words[0].raw == "[[" or words[2].raw.startswith('"')  # `[ -n ]` succeeds
    if match and (is_one_word or not result) and constants.evaluate_variable(match[1], state) == constants.UNKNOWN:
        state.certain[match[1]] = (constants.exclude(constants.ANY, [""]),)


def merge(paths: Sequence[Values], state: State) -> None:
    """Continue with the values that variables have after any of several paths."""
    before, first = state.variables, paths[0].variables
    state.use_values(paths[0])
    others = [path.variables for path in paths if path.variables is not first]
    for name in sorted({name for other in others for name, _ in other.items() ^ first.items()}):
        missing = (f"${{{name}}}",) if name in PARAMETERS else ()
        texts = dict.fromkeys(text for path in paths for text in path.variables.get(name, missing))
        state.set(name, (*(text for text in before.get(name, ()) if text in texts), *texts))
    state.certain = constants.merge([path.certain for path in paths])


def _keep_inherited(state: State) -> None:
    """Add the value from the pipeline to the variables that only some branches have replaced."""
    for name in sorted(state.inherited):
        if constants.ANY in state.certain.get(constants.REPLACED + name, ()):
            del state.certain[constants.REPLACED + name]
            options = state.certain.get(name, constants.UNKNOWN)
            state.set(name, (*state.variables.get(name, ()), f"${{{name}}}"), options)


@contextmanager
def separate_shell(state: State) -> Iterator[None]:
    """Undo what a subshell or another shell does to variables, functions, options and the current folder."""
    outer, left, state.left = state.copy_values(), state.left, []
    before = [getattr(state, name) for name in _OWN_FIELDS]
    state.traps = ()
    try:
        yield
        run_traps(state)
    finally:
        rejoin(state, "exit")
        certain = {name: options for name, options in outer.certain.items() if not name.startswith(constants.PRINTED)}
        state.use_values(Values(outer.variables, certain | constants.select_printed(state.certain)))
        state.left = left
        for name, value in zip(_OWN_FIELDS, before, strict=True):
            setattr(state, name, value)


def run_traps(state: State, replaced: frozenset[str] | None = None) -> None:
    """Evaluate the traps of a shell that ends, or only those whose events get another trap."""
    traps, state.traps = state.traps, ()
    for events, run in traps:
        if replaced is None or events <= replaced:
            run()
        else:
            state.traps += ((events, run),)


def rejoin(state: State, *endings: str, first: int = 0) -> None:
    """Add the variables of the branches that ended early, such as with `return`. `first`: the length of
    `state.left` when the function or loop began."""
    paths = [values for ending, values in state.left[first:] if ending in endings]
    state.left[first:] = [entry for entry in state.left[first:] if entry[0] not in endings]
    if paths:
        merge(paths if state.has_failed else [*paths, state.copy_values()], state)


def forget_variables(state: State, names: Callable[[str], bool] = str.isidentifier) -> None:
    """Mark variables as uncertain, by default all except `$1`, `$2`, ..."""
    state.certain = {name: options for name, options in state.certain.items() if not names(name)}


def forget_numbers(state: State) -> None:
    """Mark the variables with numbers as uncertain, because arithmetic can change them."""
    forget_variables(state, lambda name: name.isidentifier() and any(map(str.isdigit, state.certain[name])))


def forget_changes(names: set[str], state: State) -> None:
    """Mark the variables that a loop can change as uncertain. `names`: the variables and words in the loop."""
    forget_numbers(state)
    if names & {"eval", "source", "."}:
        forget_variables(state)
    changed = names | PARAMETERS if names & {"set", "shift"} else names
    forget_variables(state, changed.__contains__)


def select_arms(node: Case, state: State) -> list[tuple[tuple[Item, ...], bool]]:
    """Return the commands of each arm that can run, and whether some run is known to take it. If no pattern may match,
    the last arm is empty."""
    selected, is_reached = [], True
    for truth, body in [*zip(conditions.evaluate_patterns(node, state), node.arms, strict=True), (conditions.TRUE, ())]:
        if True in truth.possible:
            selected.append((body, is_reached and True in truth.occurring))
        if truth.result:
            break
        is_reached = is_reached and False in truth.occurring
    return selected


def select_branches(node: If, state: State) -> tuple[If, list[bool]]:
    """Return an `if` without the branches that cannot run. If no branch remains, `otherwise` always runs. Also return for
    each branch and `otherwise` whether some run is known to take it."""
    branches: list[tuple[tuple[Item, ...], tuple[Item, ...]]] = []
    occurs, is_reached = list[bool](), True
    for condition, body in node.branches:
        truth = conditions.evaluate_item(condition[0], state) if len(condition) == 1 else conditions.EITHER
        if truth.result is not None and shorten_chain(condition[0], state, is_condition=True) is None:
            if truth.result:
                return If(tuple(branches), body), [*occurs, is_reached]
            continue
        if truth.result is None and tests_unread_program(condition, state):
            truth = conditions.UNDECIDED
        branches.append((condition, () if truth.result is False else body))
        occurs.append(is_reached and True in truth.occurring)
        is_reached = is_reached and False in truth.occurring
    return If(tuple(branches), node.otherwise), [*occurs, is_reached]


def shorten_chain(item: Item, state: State, *, is_condition: bool = False) -> Item | None:
    """Return a chain without the tests at its beginning whose result is certain, and without the commands that they
    skip. Return None if nothing remains."""
    if not item.operators and not is_condition:
        return item
    pipes, operators = list(item.pipes), list(item.operators)
    while (operators or is_condition) and (result := conditions.evaluate_pipe(pipes[0], state).result) is not None:
        runs_next = "&&" if result else "||"
        if runs_next not in operators:
            return None
        count = operators.index(runs_next) + 1
        pipes, operators = pipes[count:], operators[count:]
    if len(pipes) == len(item.pipes):
        return item
    while operators[:1] == ["||"] and _always_succeeds(pipes[0]):  # `TEST && echo a || echo b`
        del pipes[1], operators[0]
    return Item(tuple(pipes), tuple(operators), item.background)


def _always_succeeds(pipe: Pipe) -> bool:
    node = pipe.parts[-1].node
    if not isinstance(node, SimpleCommand) or pipe.negated:
        return False
    if node.words:
        return node.words[0].raw in {"echo", "printf", "export"}
    return not any(piece.kind == "command" for _, word in node.assigns for piece in word.pieces)
