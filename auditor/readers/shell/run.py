"""Evaluate the syntax tree of a script once, in order, without running anything."""

import re
from collections.abc import Callable, Iterator
from contextlib import nullcontext
from functools import partial

from msgspec.structs import replace

from auditor.readers.shell import branches, conditions, constants, option_loops, outcome, polling, simple, tested_output
from auditor.readers.shell.assigning import assign, forget
from auditor.readers.shell.exit_flags import find_failing_assignments
from auditor.readers.shell.expand import (
    Substitute,
    certain_values,
    choose_values,
    create_field,
    expand_arguments,
    expand_array,
    expand_word,
)
from auditor.readers.shell.parse import parse
from auditor.readers.shell.state import (
    BACKGROUND,
    MAX_COMMANDS,
    MAX_LEVEL,
    MAX_VALUE,
    UNCHECKED,
    Command,
    Context,
    Options,
    State,
)
from auditor.readers.shell.tree import (
    Case,
    Function,
    Group,
    If,
    Item,
    Loop,
    Part,
    Piece,
    Pipe,
    Redirect,
    ShellError,
    SimpleCommand,
    Word,
)
from auditor.readers.shell.unread_output import ends_successfully, tests_unread_program
from auditor.readers.text.files import Unreadable
from auditor.readers.text.recent_results import Readers
from auditor.words import OMITTED

MAX_TESTS = 6
"""The number of commands at the beginning of a chain that can decide whether the next one runs."""
_CHANGES_NUMBER = re.compile(r"\+\+|--|=")
_UNPACKERS = frozenset({"apt-key", "gpg", "gunzip", "tar"})
PIPED = "only the last command of a pipe can fail the script"
_NO_OUTPUT = frozenset({"$(true)", "$(:)"})
"""References to commands that print nothing, so that `COMMAND || true` has the output of the command."""
SUBSTITUTED = "failures in a command substitution are ignored"
_NOT_INHERITED = "without `set -e` inside `$( )`, only its last command can fail the script"


def run(text: str, state: State) -> None:
    """Evaluate a script and add its commands to `state`. Raises ShellError."""
    tree = parse(text)
    state.certain, state.guesses = dict(state.constants.environment), state.constants.guesses
    state.exported |= set(state.certain)
    try:
        _run_items(tree, Context(run_nested), state)
        outcome.mark_early_successes(state, 0)
        branches.run_traps(state)
    except RecursionError:
        raise ShellError("the script is nested too deeply", 0) from None
    branches.rejoin(state, "exit")
    outcome.mark_script_end(state)
    installed = {text for _, texts in state.unread_code for text in texts}
    installed |= {command.stdin for command in state.commands if command.name in _UNPACKERS}
    for command in state.commands if installed else []:
        command.is_output_installed = bool(command.output) and command.output in installed
    for command in state.commands if state.hides_failures else []:
        command.fails = command.stops = command.is_output_tested = False
        command.why = command.why or "a trap always ends the script successfully"
    tested_output.mark_tested_outputs(state)


def run_once(
    text: str, start: State, *, needs_all_variables: bool, note_work: Callable[[int], None], may_repeat: bool = True
) -> tuple[State, ShellError | Unreadable | None]:
    """Return the state after a script, and the error that ended it. Do not modify the state, because later calls share
    it. `needs_all_variables`: whether `Command.variables` must also be correct for those that the script does not read.
    `note_work` receives the number of evaluated commands, which is 0 for an earlier result. `may_repeat`: whether
    the script can be evaluated again at the same location."""
    if not may_repeat:
        try:
            run(text, start)
        except (ShellError, Unreadable) as error:
            return start, error.with_traceback(None)
        finally:
            note_work(start.steps)
        return start, None
    given, variables, repository = start.constants, dict(start.variables), start.repository

    def evaluate(readers: Readers) -> tuple[tuple[State, ShellError | None], int]:
        start.find_script, start.resolve_expression = readers["script"], readers["expression"]
        start.repository = replace(repository, read_file=readers["file"], list_folders=readers["folders"])
        start.note_variable = readers["variable"]
        try:
            run(text, start)
        except ShellError as error:
            return (start, error.with_traceback(None)), len(text) + start.estimate_bytes()
        return (start, None), len(text) + start.estimate_bytes()

    def read_variable(name: str) -> tuple[Options | None, ...]:
        return variables.get(name), given.environment.get(name), given.variables[name] if name in of_run else None

    of_run = set(given.variables)
    sources: Readers = {
        "script": start.find_script,
        "expression": start.resolve_expression,
        "file": repository.read_file,
        "folders": repository.list_folders,
        "variable": read_variable,
    }
    values = (start.files, given.expressions, variables if needs_all_variables else {})
    settings = (start.folder, start.errexit, start.pipefail, given.guesses, needs_all_variables)
    key = (text, start.locate, *settings, *(tuple(each.items()) for each in values))
    try:
        return repository.memo.evaluate(key, sources, evaluate)
    except Unreadable as error:
        return start, error
    finally:
        note_work(start.steps)


def run_nested(tree: tuple[Item, ...], state: State, context: Context) -> str:
    """Evaluate a part of a script, or another script, and return its output. Raises ShellError if scripts are nested
    too deeply."""
    if state.level >= MAX_LEVEL:
        raise ShellError(f"more than {MAX_LEVEL} levels of scripts and functions", 0)
    state.level += 1
    try:
        return _run_items(tree, context, state)
    finally:
        state.level -= 1


def _run_items(items: tuple[Item, ...], context: Context, state: State) -> str:
    printed, guards, outer = [], [], state.failing_assignments
    if failing := find_failing_assignments(items, state.functions):
        state.failing_assignments |= failing
    inner = replace(context, status=False, stops=False) if len(items) > 1 else context
    left = len(state.left)
    for index, item in enumerate(items):
        if state.ended:
            break
        if state.is_in_rounds and any(ending in {"break", "continue"} for ending, _ in state.left[left:]):
            context, left = context.as_conditional(), len(state.left)
            inner = replace(context, status=False, stops=False)
        item_context = context if index == len(items) - 1 else inner
        count = len(state.choices)
        if (shortened := branches.shorten_chain(item, state)) is not None:
            printed.append(_run_item(shortened, item_context, state))
        if len(state.choices) > count:
            guards.append((state.choices[-1], len(state.commands)))
    state.failing_assignments = outer
    for choice, first in guards:  # after `|| exit 0`, the remaining commands belong to the other branches
        for arm in choice.arms if not all(arm.continues for arm in choice.arms) else ():
            arm.commands += state.commands[first:] if arm.continues else []
    return "\n".join(filter(None, printed))[: MAX_VALUE * 2]


def _run_item(item: Item, context: Context, state: State) -> str:
    if item.background:
        return _run_in_background(item, context, state)
    if len(item.pipes) == 1:
        return _run_pipe(item.pipes[0], context, state)
    printed = ""
    ranges: list[list[Command]] = []
    results: list[Command] = []
    for index, pipe in enumerate(item.pipes):
        first, assigned = len(state.commands), len(state.assigned_variables)
        pipe_context = _chain_context(item, index, context, state)
        skipped = index > 0 and not (context.status and set(item.operators[:index]) == {"&&"})
        run_pipe = partial(_run_pipe, pipe, pipe_context.as_conditional() if skipped else pipe_context, state)
        if index == 0:
            printed = run_pipe()
        elif not state.ended:
            runs = item.operators[index - 1] == "&&"
            earlier = Item(item.pipes[:index], item.operators[: index - 1])
            truth = conditions.evaluate_item(earlier, state) if index <= MAX_TESTS else conditions.EITHER
            if not runs and truth.result is None and tests_unread_program([earlier], state):  # `PROGRAM || exit 0`
                truth = conditions.UNDECIDED if ends_successfully(pipe) else truth
            fork = branches.Fork(state, state.locate(_find_line(item)))
            output = fork.run(run_pipe, occurs=runs in truth.occurring) if runs in truth.possible else printed
            if runs and runs in truth.possible and printed and [each.name for each in ranges[-1][-1:]] == ["echo"]:
                output = f"{printed}\n{output}".rstrip("\n")
            printed = printed if output in _NO_OUTPUT else output
            if len(state.assigned_variables) > assigned:
                branches.mark_filled(earlier, state, result=not runs)
            fork.run(str, occurs=(not runs) in truth.occurring)
            fork.finish()
        if ranges:
            state.add_flags(state.assigned_variables[assigned:], ranges[-1])
        ranges.append(state.commands[first:])
        results += state.last_commands if ranges[-1] else []
    if set(item.operators) == {"&&"}:  # `$?` is the exit code of the first command that fails
        state.last_commands = results
    outcome.mark_chain(item, ranges)
    return printed


def _run_in_background(item: Item, context: Context, state: State) -> str:
    """Evaluate `COMMAND &`. Its failure counts only if `wait` receives its process ID."""
    first = len(state.commands)
    own = replace(context, strict=True, status=True, why="", stops=False, exits=True)
    with branches.separate_shell(state):
        printed = _run_item(replace(item, background=False), own, state)
    process = f"${{process_{first}}}"
    state.background[process] = [command for command in state.commands[first:] if command.fails]
    for command in state.commands[first:]:
        command.fails, command.stops, command.why = False, False, command.why or BACKGROUND
    state.set("!", (process,))
    return printed


def _find_line(item: Item) -> int:
    node = item.pipes[0].parts[0].node
    return node.line if isinstance(node, SimpleCommand) else 0


def _chain_context(item: Item, index: int, context: Context, state: State) -> Context:
    """Return the context for one pipe of a chain such as `a && b || c`."""
    after = item.operators[index:]
    if not after:
        return context
    stops = after[0] == "&&" and _fails_job((Item((item.pipes[index + 1],)),), context, state)
    if "||" not in after:
        why = "a failure before `&&` does not stop the script"
        return replace(context, strict=False, why=context.why or why, stops=stops)
    handler = (Item((item.pipes[index + after.index("||") + 1],)),)
    if _fails_job(handler, context, state, failed=True):
        return replace(context, strict=False, status=True, stops=stops)
    why = context.why if find_failure(handler, state, failed=True) else ""
    return context.ignore_failures(why or f"`|| {_describe_pipe(handler[0].pipes[0])}` hides the failure", stops=stops)


def _fails_job(items: tuple[Item, ...], context: Context, state: State, *, failed: bool = False) -> bool:
    """Return whether these commands always fail the job."""
    failure = find_failure(items, state, failed=failed)
    return context.exits if failure == "exit" else bool(failure) and context.fails_job(state)


def _describe_pipe(pipe: Pipe) -> str:
    """Return the first program of a pipe for a message. Its arguments can be secrets, except for an exit code."""
    node = pipe.parts[0].node
    if not isinstance(node, SimpleCommand):
        return "{ ... }"
    program, *arguments = [word.raw for word in node.words] or [""]
    name, is_assignment, value = program.partition("=")
    if is_assignment and value != "$?" and not (value.isdecimal() and len(value) <= 3):
        return f"{name[:40]}={OMITTED}"
    is_exit = program in {"exit", "return"} and len(arguments) == 1
    return " ".join([program, *(arguments if is_exit or not arguments else [OMITTED])])[:40]


def find_failure(items: tuple[Item, ...], state: State, depth: int = 0, *, failed: bool = False) -> str:
    """Return how these commands always fail the script: `exit`, `status` (the effect depends on the position), or ""
    if they do not.

    `failed`: the command before them failed, so `exit` without an exit code also fails.
    """
    for index, item in enumerate(items):
        failed = failed and index == 0
        node = item.pipes[-1].parts[-1].node
        if "||" in item.operators or item.background or depth > 8:
            continue
        if isinstance(node, Group) and (failure := find_failure(node.body, state, depth + 1, failed=failed)):
            return "status" if node.subshell else failure
        if id(node) in state.failing_assignments and not item.operators:
            return "exit"
        if not isinstance(node, SimpleCommand) or not node.words:
            continue
        name = node.words[0].raw
        if name in {"exit", "return"}:
            return ("exit" if name == "exit" else "status") if _is_failure_status(node, state, failed=failed) else ""
        if name == "false":
            return "status"
        if name in state.functions and (
            failure := find_failure(state.functions[name], state, depth + 1, failed=failed)
        ):
            return failure
    return ""


def _is_failure_status(node: SimpleCommand, state: State, *, failed: bool) -> bool:
    """Return whether an `exit` or `return` reports a failure. Only the last eight bits of the exit code count. An
    unknown exit code counts as a saved failure."""
    text = expand_word(node.words[1], state, lambda piece: piece.text)[0].strip() if len(node.words) > 1 else "$?"
    if text in {"$?", "${?}"}:
        return failed
    return not text.isdigit() or int(text[-9:]) % 256 != 0


def _run_pipe(pipe: Pipe, context: Context, state: State) -> str:
    printed, start, statuses = "", len(state.commands), {}
    if len(pipe.parts) == 1 and not pipe.negated:
        printed = _run_part(pipe.parts[0], context, state, "")
        state.pipe_statuses = {} if len(state.commands) > start else state.pipe_statuses
        return printed
    for index, part in enumerate(pipe.parts):
        part_context, first = context, len(state.commands)
        if index < len(pipe.parts) - 1 and not state.pipefail:
            part_context = replace(context.ignore_failures(PIPED), exits=False)
        elif pipe.negated:
            fails_job = context.status or (context.strict and state.errexit)
            part_context = replace(
                context,
                strict=False,
                status=context.stops,
                stops=context.status,
                why="" if fails_job and context.stops else context.why or "`!` turns its failure into success",
            )
        is_current_shell = index == len(pipe.parts) - 1 and (state.lastpipe or not index)
        with nullcontext() if is_current_shell else branches.separate_shell(state):
            printed = _run_part(part, part_context, state, printed)
        if len(pipe.parts) > 1:
            statuses[f"PIPESTATUS[{index}]"] = _list_variants(part, state.commands[first:]) or state.last_commands
    if statuses or len(state.commands) > start:
        state.pipe_statuses = statuses
    if statuses and state.pipefail:
        state.last_commands = [command for commands in statuses.values() for command in commands]
    if len(pipe.parts) > 1 and len(state.commands) > start:
        state.commands[-1].sources += state.commands[start:-1]
    return printed


def _list_variants(part: Part, commands: list[Command]) -> list[Command]:
    """Return the commands if they are one command, evaluated for each possible value of its variables."""
    program = part.node.words[0].raw if isinstance(part.node, SimpleCommand) and part.node.words else ""
    return commands if all(each.words[:1] == [program] and not each.nested for each in commands) else []


def _run_part(part: Part, context: Context, state: State, stdin: str) -> str:
    state.steps += 1
    if state.steps > MAX_COMMANDS:
        raise ShellError(f"the script has more than {MAX_COMMANDS} commands", 0)
    node = part.node
    if isinstance(node, SimpleCommand):
        for redirect in part.redirects:
            if redirect.operator[0] == "<" and (texts := _read_input(redirect, state)):
                stdin = texts[-1]
                if len(texts) == 1 and redirect.operator == "<<<":
                    stdin = create_field(stdin, node.line, None, constants.evaluate_word(redirect.target, state))
        printed = _run_simple(node, part.redirects, context, state, stdin)
        state.certain_outputs = {}
        return "" if part.redirects and any(redirect.operator == ">&" for redirect in part.redirects) else printed
    for redirect in part.redirects:
        _read_input(redirect, state)
    first = len(state.commands)
    printed = _run_compound(node, context, state)
    for redirect in part.redirects:
        if redirect.operator in {">", ">>"}:
            for file in expand_word(redirect.target, state, _create_substitute(context, state)):
                state.write(file, printed, append=redirect.operator == ">>")
                for command in state.commands[first:]:
                    command.writes.append(file)
    return "" if any(redirect.operator[0] == ">" for redirect in part.redirects) else printed


def _read_input(redirect: Redirect, state: State) -> list[str]:
    """Return the text of an input redirection."""
    texts = expand_word(redirect.target, state, _create_lenient_substitute(Context(run_nested), state))
    if redirect.operator == "<":
        return [state.files.get(file, f"$(cat {file})") for file in texts]
    return list(texts) if redirect.operator in {"<<", "<<<"} else []


def _run_compound(node: If | Loop | Case | Group | Function, context: Context, state: State) -> str:
    if isinstance(node, Function):
        _define_function(node, context, state)
        return ""
    if isinstance(node, Group):
        with branches.separate_shell(state) if node.subshell else nullcontext():
            return _run_items(node.body, context.in_subshell(state) if node.subshell else context, state)
    if isinstance(node, If):
        return _run_if(node, context, state)
    if isinstance(node, Case):
        return _run_case(node, context, state)
    outer, first, start = state.is_in_rounds, len(state.left), len(state.commands)
    rounds = option_loops.list_rounds(node, state)
    state.is_in_rounds = True
    printed = _run_rounds(node, rounds, context, state) if rounds is not None else None
    if printed is None:
        state.is_in_rounds = False
        names = outcome.list_names((Item((Pipe((Part(node),)),)),), state)
        branches.forget_changes(names, state)
        forget(polling.list_counters(node, names, state), state)
        before = dict(state.certain)
        printed = _run_loop(node, context, state)
        branches.rejoin(state, "break", "continue", first=first)
        state.certain = constants.merge([before, state.certain])
        branches.forget_changes(names, state)
        if state.ended and (not node.variable or any("$" in word.raw for word in node.words)):  # the body may not run
            state.left += [] if state.has_failed else [(state.ended, state.copy_values())]
            state.ended = ""
    may_break = any(ending == "break" for ending, _ in state.left[first:])
    branches.rejoin(state, "break", first=first)
    state.ended = "" if may_break else state.ended
    outcome.mark_polling(state.commands[start:], node.body)
    state.is_in_rounds = outer
    return printed


def _run_rounds(node: Loop, rounds: Iterator[bool], context: Context, state: State) -> str | None:
    """Evaluate a loop once for each round. Return None if further rounds are unknown."""
    printed, first = [], len(state.left)
    for is_known in rounds:
        if not is_known:
            return None
        may_break = any(other == "break" for other, _ in state.left[first:])
        printed.append(_run_items(node.body, context.as_conditional() if may_break else context, state))
        ending, state.ended = state.ended, "" if state.ended in {"break", "continue"} else state.ended
        may_continue = any(other == "continue" for other, _ in state.left[first:])
        branches.rejoin(state, "continue", first=first)
        if ending not in {"", "continue"} and may_continue:
            state.left.append((ending, state.copy_values()))
            state.ended = ""
        elif ending not in {"", "continue"}:
            break
    return "\n".join(text for text in printed if text)


def _run_loop(node: Loop, context: Context, state: State) -> str:
    if node.variable:
        vectors = expand_arguments(node.words, state, _create_lenient_substitute(context, state))
        fields = [field for vector in vectors for field in vector]
        if fields:
            state.set(node.variable, tuple(dict.fromkeys(fields)))
        else:
            state.unset(node.variable)
    elif outcome.calls_any(node.body, {"shift"}):
        for name in [name for name in state.variables if name.isdigit() or name == "@"]:
            state.unset(name)
    first = len(state.commands)
    _run_items(node.condition, context.ignore_failures("its failure only ends a loop"), state)
    middle = len(state.commands)
    is_endless = not node.until and [command.words for command in state.commands[first:]] in ([["true"]], [[":"]])
    certain = any(word.raw for word in node.words) if node.variable else is_endless or polling.has_first_round(node)
    state.left += [] if certain else [("break", state.copy_values())]
    printed = _run_items(node.body, context if certain else context.as_conditional(), state)
    _mark_loop(node, state.commands[first:middle], state.commands[middle:], context, state, is_endless=is_endless)
    return printed


def _mark_loop(
    node: Loop, conditions: list[Command], body: list[Command], context: Context, state: State, *, is_endless: bool
) -> None:
    """Mark the commands without whose success a loop fails the job or never ends."""
    exits, limits = outcome.count_exits(node.body), polling.list_limits(node)
    blocks = context.fails_job(state) or (context.exits and not outcome.calls_any(node.body, {"return"}))
    attempts = polling.list_attempts(body) if exits == 1 else []
    if (is_endless and blocks) or any(_fails_job(each, context, state) for each in polling.list_last_rounds(node)):
        polling.mark_attempts(attempts, body)
    for item in node.condition[-1:]:
        is_only_exit = blocks and not exits and ("||" if node.until else "&&") not in item.operators
        if any(node.until is not pipe.negated for pipe in item.pipes):
            outcome.add_failure_handlers(conditions, body)
            attempts = attempts if exits else conditions
            polling.mark_attempts(conditions if is_only_exit else [], body)
        elif is_only_exit and conditions and conditions[-1].sources and outcome.calls_any(node.body, {"sleep"}):
            conditions[-1].stops, conditions[-1].on_success = True, tuple(body)
        if not any(" -g" in limit or " -l" in limit for limit in limits) or is_only_exit:
            state.last_failure = len(state.commands)
    state.attempts |= dict.fromkeys(limits, attempts)


def _run_case(node: Case, context: Context, state: State) -> str:
    """Evaluate a `case`. If one pattern succeeds and `*` fails, it is also a test such as `[ WORD = PATTERN ]`."""
    arms = branches.select_arms(node, state)
    if len(arms) == 1:
        return _run_items(arms[0][0], context, state)
    substitute = _create_lenient_substitute(context, state)
    first = len(state.commands)
    subject = expand_word(node.word, state, substitute)
    passing = [
        patterns for patterns, arm in zip(node.patterns, node.arms, strict=False) if not _fails_job(arm, context, state)
    ]
    failing = [patterns for patterns in node.patterns if patterns not in passing]
    is_test = any(word.raw == "*" for patterns in failing for word in patterns)
    sources = tested_output.list_sources([node.word], first, state)
    tested_output.mark_use(sources, is_decisive=bool(failing))
    if is_test and not tested_output.accepts_errors(word for patterns in passing for word in patterns):
        tested_output.mark_sources(sources, is_conditional=context.conditional or bool(state.may_end))
    if is_test and len(passing) == 1 and len(passing[0]) == 1 and passing[0][0].raw != "*":
        tested = replace(context, strict=False, status=True)
        for pattern in expand_word(passing[0][0], state, substitute):
            simple.run_command(["[", subject[0], "=", pattern, "]"], simple.Invocation(node.word.line), tested, state)
    elif sources:
        _record_leaving_arm(node, subject[0], sources, context, state)
    fork = branches.Fork(state, state.locate(node.word.line))
    printed = [
        fork.run(partial(_run_items, arm, context.as_conditional(), state), occurs=occurs) for arm, occurs in arms
    ]
    fork.finish()
    if node.falls_through:
        branches.forget_changes(outcome.list_names(sum(node.arms, ()), state), state)
    return "\n".join(text for text in printed if text)


def _record_leaving_arm(node: Case, subject: str, sources: list[Command], context: Context, state: State) -> None:
    """Record the only arm that leaves a loop or script with success like `[ WORD = PATTERN ] && break`."""
    arms = zip(node.patterns, node.arms, strict=False)
    leaving = [(word.raw_text(), arm) for patterns, arm in arms if outcome.count_exits(arm) for word in patterns]
    is_success = all(tested_output.SUCCESS.fullmatch(pattern) and arm is leaving[0][1] for pattern, arm in leaving)
    if (
        leaving
        and (is_success or (len(leaving) == 1 and leaving[0][0].isalnum()))
        and "[" not in state.functions | state.aliases
    ):
        (pattern, arm), state.written_words = leaving[0], ()
        inner = context.ignore_failures("it only selects a branch")
        simple.run_command(["[", subject, "=", pattern, "]"], simple.Invocation(node.word.line), inner, state)
        test = state.commands[-1]
        test.sources, test.ends_loop = sources, outcome.calls_any(arm, {"break"})
        test.ends_script = outcome.exits_with_success(arm)
        test.ends_function = outcome.exits_with_success(arm, "return")


def _define_function(node: Function, context: Context, state: State) -> None:
    """Define a function. If a branch replaces it, both definitions are possible."""
    name, body = node.name, node.body
    if state.functions.get(name, body) is not body:
        _, locate, guards = state.function_scripts[name]
        if locate is state.locate and not set(context.guards) <= set(guards):
            body = (Item((Pipe((Part(If((((), body),), state.functions[name])),)),)),)
    state.functions = state.functions | {name: body}
    state.function_scripts = state.function_scripts | {name: (state.current_script, state.locate, context.guards)}


def _run_if(node: If, context: Context, state: State) -> str:
    node, occurs = branches.select_branches(node, state)
    if not node.branches:
        return _run_items(node.otherwise, context, state)
    printed, evaluated = list[str](), list[outcome.Branch]()
    fork = branches.Fork(state, state.locate(_find_line(node.branches[0][0][0]) if node.branches[0][0] else 0))
    earlier = len(state.assigned_variables)
    for index in range(len(node.branches)):
        branch, branch_output = _run_branch(node, index, context, fork, occurs=occurs[index])
        evaluated.append(branch)
        printed.append(branch_output)
    start, assigned = len(state.commands), len(state.assigned_variables)
    for test in node.branches[-1][0][-1:] if assigned > earlier else ():
        branches.mark_filled(test, state, result=False)
    state.last_commands = evaluated[-1].conditions
    printed.append(fork.run(partial(_run_items, node.otherwise, context.as_conditional(), state), occurs=occurs[-1]))
    fork.finish()
    other_commands, other_flags = state.commands[start:], set(state.assigned_variables[assigned:])
    if node.otherwise and not (context.conditional or state.may_end):
        arms = [(body, branch.body) for (_, body), branch in zip(node.branches, evaluated, strict=True)]
        state.alternatives.append([_list_certain(*arm, state) for arm in (*arms, (node.otherwise, other_commands))])
    for branch in reversed(evaluated):
        outcome.mark_branch(branch, other_commands, other_flags, state)
        other_commands = [*branch.conditions, *branch.body, *other_commands]
    return "\n".join(text for text in printed if text)


def _list_certain(body: tuple[Item, ...], commands: list[Command], state: State) -> list[Command]:
    """Return the commands that are written in a branch, none if it contains further conditions."""
    if any(item.operators or not isinstance(item.pipes[0].parts[0].node, SimpleCommand) for item in body):
        return []
    places = {state.locate(_find_line(item)) for item in body}
    return [command for command in commands if command.at in places and not command.nested]


def _run_branch(
    node: If, index: int, context: Context, fork: branches.Fork, *, occurs: bool
) -> tuple[outcome.Branch, str]:
    """Evaluate the condition and the body of a branch. Returns the branch and the output of its body."""
    state, (condition, body) = fork.state, node.branches[index]
    is_last = index == len(node.branches) - 1
    on_failure = is_last and _fails_job(node.otherwise, context, state, failed=True)
    reason = "the script tests the command's exit code in a condition, but does not fail"
    condition_context = Context(
        run_nested,
        strict=False,
        status=on_failure,
        stops=_fails_job(body, context, state),
        why="" if on_failure else context.why or reason,
        conditional=context.conditional or index > 0,
        exits=context.exits,
        guards=(context.as_conditional() if index else context).guards,
    )
    _run_items(condition[:-1], context.ignore_failures(reason), state)
    first, negated, is_partial = len(state.commands), False, False
    for item in condition[-1:]:
        negated = item.pipes[-1].negated
        before, attempts = state.copy_values(), state.attempts
        state.attempts = {} if "&&" in item.operators else attempts  # the limit of a loop does not decide alone
        for pipe in item.pipes:
            _run_pipe(pipe, condition_context, state)
        state.attempts = attempts
        if ("&&" if condition_context.stops else "||") in item.operators:
            is_partial = tested_output.ignore_partial_tests(state.commands[first:])
        if index or len(item.pipes) > 1:  # these commands may not run
            branches.merge([before, state.copy_values()], state)
            state.ended = ""
    middle, assigned = len(state.commands), len(state.assigned_variables)
    state.last_commands = []  # `$?` is 0 at the beginning of the body
    printed = fork.run(partial(_run_items, body, context.as_conditional(), state), occurs=occurs)
    for command in state.commands[first:middle]:
        command.exit_position = len(state.commands)
    branch = outcome.Branch(
        conditions=state.commands[first:middle],
        body=state.commands[middle:],
        negated=negated,
        flags=set(state.assigned_variables[assigned:]),
        ends_script=outcome.exits_with_success(body),
        ends_function=outcome.exits_with_success(body, "return"),
        ends_loop=outcome.calls_any(body, {"break"}) and not is_partial,
    )
    return branch, printed


def _create_substitute(context: Context, state: State) -> Substitute:
    """Return a function that evaluates command substitutions, each only once."""
    outputs: dict[int, str] = {}

    def substitute(piece: Piece) -> str:
        if id(piece) not in outputs:
            outer, first = state.certain_outputs, len(state.commands)
            printed = _run_substitution(piece.body, context, state)
            commands = state.commands[first:]
            state.certain_outputs = outer | {id(piece): _find_certain_output(commands, printed)}
            alternatives = [command.conditional for command in commands if command.name in {"echo", "printf"}]
            is_one_of_several = len(alternatives) > 1 and all(alternatives) and not context.conditional
            outputs[id(piece)] = "$()" if is_one_of_several else printed.rstrip("\n") or "$()"
        return outputs[id(piece)]

    return substitute


def _run_substitution(body: tuple[Item, ...], context: Context, state: State) -> str:
    """Evaluate `$( )` and return its output. Bash turns off `set -e` inside, so only the last command sets its exit code."""
    first, aborts = len(state.commands), context.strict and state.errexit
    inner = replace(context.in_subshell(state), nested=True, status=context.fails_job(state))
    with branches.separate_shell(state):
        state.errexit &= state.inherit_errexit
        printed = run_nested(body, state, inner)
    for command in state.commands[first:] if aborts else ():
        command.aborts |= command.fails
        if command.why == UNCHECKED:
            command.why = _NOT_INHERITED
    return printed


def _create_lenient_substitute(context: Context, state: State) -> Substitute:
    """Return the same for the substitutions in arguments, whose failures have no effect."""
    return _create_substitute(context.ignore_failures(SUBSTITUTED), state)


def _find_certain_output(commands: list[Command], printed: str) -> Options:
    """Return all values of a substitution that only runs `echo WORD`."""
    words = commands[0].words if len(commands) == 1 and not commands[0].conditional else []
    return certain_values(words[1]) if words == ["echo", printed] else constants.UNKNOWN


def _expand_value(name: str, word: Word, context: Context, state: State) -> tuple[tuple[str, ...], Options]:
    """Return the texts and the certain values that an assignment gives a variable."""
    substitute = _create_substitute(context, state)
    if word.elements is None:
        return expand_word(word, state, substitute), constants.evaluate_word(word, state)
    arrays = [expand_array(name, word, chosen, state, substitute) for chosen in choose_values((word,), state)]
    return tuple(array for array, _ in arrays), constants.unite(each for _, options in arrays for each in options)


def _run_assignments(node: SimpleCommand, context: Context, state: State) -> None:
    state.assigned_variables += [name for name, _ in node.assigns]
    for name, word in node.assigns:
        status = word.raw.strip('"${}')
        if word.raw.strip('"') in {"$?", "${?}"} or status in state.pipe_statuses:
            state.saved_statuses[name] = list(state.pipe_statuses.get(status, state.last_commands))
            state.set(name, (f"${{{name}}}",))
            continue
        first = len(state.commands)
        values, certain = _expand_value(name, word, context, state)
        sources = tested_output.list_sources([word], first, state)
        tested_output.record_sources(name, sources, state, maybe=context.conditional)
        assign(name, values, certain, context, state)


def _run_simple(
    node: SimpleCommand, redirects: tuple[Redirect, ...], context: Context, state: State, stdin: str
) -> str:
    for word in (*node.words, *(value for _, value in node.assigns)) if node.assigns else node.words:
        if "$((" in word.raw and _CHANGES_NUMBER.search(word.raw):
            branches.forget_numbers(state)
    if not node.words:
        _run_assignments(node, context, state)
        return stdin if context.nested and not node.assigns else ""  # `$(<FILE)`
    substitute = _create_lenient_substitute(context, state)
    prefix, files, inputs = {}, [], []
    for name, word in node.assigns:
        text = expand_word(word, state, substitute)[0]
        prefix[name] = create_field(text, word.line, None, constants.evaluate_word(word, state))
    for redirect in redirects:
        if redirect.operator in {">", ">>"}:
            files += [(redirect.operator == ">>", file) for file in expand_word(redirect.target, state, substitute)]
        elif redirect.operator == "<<<":
            inputs.append(redirect.target)
    printed, call = "", simple.Invocation(node.line, prefix, [file for _, file in files], stdin)
    first = len(state.commands)
    vectors = expand_arguments(node.words, state, substitute)
    sources = tested_output.list_sources([*node.words, *inputs], first, state)
    for piece in (piece for word in node.words for piece in word.pieces if piece.operator in {":=", "="}):
        certain = constants.evaluate_piece(piece, state)
        if piece.index is None and (piece.text in state.variables or piece.text not in state.certain):
            state.set(piece.text, expand_word(Word((piece,), "", node.line), state, substitute))
        state.certain[piece.text] = certain
    before, ends, lines = state.copy_values() if len(vectors) > 1 else None, [], []
    endings: set[str] = set()
    for words in vectors:
        state.written_words = node.words
        if words:
            first = len(state.commands)
            printed = simple.run_command(words, call, context, state)
            lines.append(printed)
            if sources and len(state.commands) == first + 1:
                state.commands[first].sources += sources
        if before is not None:
            ends.append(state.copy_values())
            endings.add(state.ended)
            state.use_values(before)
            state.ended = ""
    if ends:
        branches.merge(ends, state)
        state.ended = min(endings)  # the script continues if it does so for one of the values
    name, _, value = printed.partition("=")
    if len(lines) > 1 and ":" in value and name.replace("-", "_").isidentifier():  # each possible `NAME=IMAGE:TAG`
        printed = "\n".join(dict.fromkeys(lines))
    elif context.nested and not files and len(set(lines)) > 1 and "$" not in printed:
        printed = "$()"
    for append, file in files:
        state.write(file, printed, append=append)
    return "" if files else printed
