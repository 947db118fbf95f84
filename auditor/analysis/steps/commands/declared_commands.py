"""Record a step with the description of a user.

The step is first evaluated like any other. The row of the description then replaces only its unknown effects, so that it
cannot hide what the files and the built-in descriptions show.
"""

from __future__ import annotations

import posixpath
from collections.abc import Callable, Iterator, Sequence

from msgspec import Struct
from msgspec.structs import replace

from auditor.analysis.steps.commands import described, launchers
from auditor.analysis.steps.context import JobContext
from auditor.analysis.steps.effects.unknown_effects import suggests_deployment
from auditor.analysis.tools.declared import CHANGES, Use, UserTool, skip_interpreter
from auditor.analysis.tools.matching import Call, find_tool, match_command
from auditor.analysis.tools.unread import find_target
from auditor.analysis.vocabulary.stages import names_production
from auditor.model.facts.actions import Touch, UnknownCommand
from auditor.readers.shell.runners import RUNNERS
from auditor.readers.shell.state import Command

MAX_DEPTH = 5
"""Levels of described commands that run each other."""
_UNKNOWN_TARGET = "$"
"""A namespace that `record_touch` records as unknown."""


class Match(Struct, frozen=True):
    """A command with the row that a user wrote for it."""

    name: str
    """The program with the listed subcommand."""
    location: str
    call: Call
    command: Command
    """The command without its launchers and interpreter."""


def find_match(command: Command, context: JobContext) -> Match | None:
    """Return the row for a command, also if a launcher or an interpreter starts it."""
    if not context.workspace.tools.names or len(context.actions.open_rows) >= MAX_DEPTH:
        return None
    for words in _list_started(command.words):
        for program, tool in context.workspace.tools.list_programs(posixpath.basename(words[0])):
            if "/" not in program[0] or _is_same_file(words[0], program[0], context):
                match = _match_program(program, tool, replace(command, words=words), context)
                if match is not None:
                    return match if match.name not in context.actions.open_rows else None
    return None


def _list_started(words: list[str]) -> Iterator[list[str]]:
    """Yield a command, and those that its launchers and its interpreter start."""
    while words:
        yield words
        words = launchers.list_started_words(words) or skip_interpreter(words)


def _is_same_file(word: str, path: str, context: JobContext) -> bool:
    """Return whether a word names a script. If the current folder has no such file, this folder may be wrong."""
    resolved, expected = context.resolve_path(word), posixpath.normpath(path)
    if expected in {resolved, context.find_own_path(resolved)}:
        return True
    return posixpath.normpath(word) == expected and context.workspace.path(resolved) is None


def _match_program(program: list[str], tool: UserTool, command: Command, context: JobContext) -> Match | None:
    arguments, prefix = command.words[1:], dict(command.prefix)
    if command.name in RUNNERS:  # as in `make deploy ENV=x` and `npm run deploy -- --env x`
        assignments = [word for word in arguments if "=" in word and word.partition("=")[0].isidentifier()]
        prefix |= dict(word.split("=", 1) for word in assignments)
        arguments = [word for word in arguments if word != "--" and word not in assignments]
    for subcommand in program[1:]:
        if next((word for word in arguments if not word.startswith("-")), "") != subcommand:
            return None
        arguments.remove(subcommand)
    own = replace(command, words=[program[0], *arguments], prefix=prefix, is_expanded=False, started_count=0)
    call = match_command(tool, own, context)
    if not call.rule.is_described or (call.rule.effect not in CHANGES and _may_do_more(call, own)):
        return None
    rule = replace(call.rule, tool=call.rule.tool or " ".join(program))
    if find_tool(command.words) is not None and (waits := find_target(own.name, command.words[1:]).waits):
        rule = rule if waits == "unknown" else replace(rule, waits=waits)
    name = " ".join([*program, call.key]).removesuffix(" *")
    return Match(name, tool.locate(call.key), replace(call, rule=rule), own)


def _may_do_more(call: Call, command: Command) -> bool:
    """Return whether an operand can be another target of `make`, or a subcommand that has its own row."""
    if RUNNERS.get(command.name) == "makefile" and call.key != "*":
        return bool(call.operands)
    listed = {phrase[0] for phrase, _ in call.tool.commands} - {"*"} if call.key == "*" else set()
    is_task = RUNNERS.get(command.name) == "makefile" and len(call.tool.description.programs[0].split()) > 1
    is_variable = bool(listed and call.operands and "$" in call.operands[0])
    return is_variable or not listed.isdisjoint(call.operands) or (is_task and bool(call.operands))


def record_command(match: Match, context: JobContext, read: Callable[[], None], interpret: described.Interpret) -> None:
    """Record a command. `read` evaluates it without the description."""
    step = DeclaredStep(match.name, match.location, context)
    with step:
        read()
    record_row(match, step, interpret)


def record_row(match: Match, step: DeclaredStep, interpret: described.Interpret) -> None:
    """Record the row of a command that has been evaluated."""
    context, command = step.context, match.command

    def record(call: Call) -> None:
        words = call.fill_words(call.rule.runs)
        if len(words) > 1 and call.rule.effect in {"", "none"}:  # the path of a script selects its description
            interpret(replace(command, words=words), context)
        else:
            described.record_call(call, command, context, interpret)

    is_built_in = (tool := find_tool(command.words)) is not None and tool.is_evaluated
    step.apply([match.call], record, may_add=not is_built_in)


class DeclaredStep:
    """A step with a description. Evaluate it in a `with` block, and then apply its rows."""

    def __init__(self, name: str, location: str, context: JobContext) -> None:
        self.name, self.location, self.context = name, location, context
        actions = context.actions
        self._earlier, self._unknown = actions.unknown_effects, list[UnknownCommand]()
        self._touches, self._builds, self._scans = len(actions.touches), len(actions.builds), len(actions.scans)
        self._checks = len(actions.checks)
        self._positions: dict[UnknownCommand, tuple[int, int]] = {}
        """Unknown command -> the number of changes and of requests up to it."""

    def __enter__(self) -> None:
        self.context.actions.unknown_effects = []
        self.context.actions.open_rows.append(self.name)

    def __exit__(self, *_: object) -> None:
        actions = self.context.actions
        self._unknown, actions.unknown_effects = actions.unknown_effects, self._earlier
        actions.open_rows.pop()

    def note_position(self) -> None:
        """Keep the position of the latest unknown command among the other effects."""
        actions = self.context.actions
        for effect in actions.unknown_effects[-1:]:
            self._positions.setdefault(effect, (len(actions.touches), len(actions.probes)))

    def apply(self, calls: Sequence[Call], record: Callable[[Call], None], *, may_add: bool) -> None:
        """Replace the unknown effects by rows, one for each variant of the step. `may_add`: whether a row can add a change
        to a step without unknown effects."""
        actions, rule = self.context.actions, calls[0].rule
        is_change = any(call.rule.effect in CHANGES for call in calls)
        kept = [each for each in self._unknown if _is_finding(each, is_change=is_change)]
        replaced = [each for each in self._unknown if each not in kept]
        actions.unknown_effects += [each for each in kept if each not in actions.unknown_effects]
        actions.declared_effects += replaced
        if replaced and rule.effect in {"migrate", "none", "observe"}:  # only their names suggest these migrations
            own = actions.touches[self._touches :]
            is_last = not self._positions and all(each.command is None for each in own)
            actions.touches[self._touches :] = [] if is_last else own
        shown = actions.touches[self._touches :]
        if not replaced:
            may_add = may_add and not kept and all(each.verb != rule.effect for each in shown)
            calls = [call for call in calls if may_add and call.rule.effect in CHANGES]
        first, probes = len(actions.touches), list(actions.probes)
        actions.open_rows.append(self.name)
        for call in [call for call in calls if not self._is_shown(call, shown)]:
            record(_complete_target(call))
        actions.open_rows.pop()
        has_change = any(each.verb != "observe" for each in actions.touches[first:])
        is_repeated = is_change and bool(calls) and not shown  # an equal change is recorded only once
        outcome = "recorded" if has_change or is_repeated else "assumed" if replaced else "ignored"
        actions.declared_uses.append(Use(self.name, self.location, rule, outcome))  # type: ignore[arg-type]
        candidates = [each for each in replaced if each in self._positions]
        if has_change and (named := [each for each in candidates if suggests_deployment(each.command)] or candidates):
            position, probe_count = self._positions[named[-1]]
            actions.moved_touches.append((position, first, len(actions.touches)))
            verbs = {each.verb for each in actions.touches[first:]}
            actions.probes[probe_count : len(probes)] = [
                replace(each, follows=sorted({*verbs, *each.follows})) for each in probes[probe_count:]
            ]

    def _is_shown(self, call: Call, touches: Sequence[Touch]) -> bool:
        """Return whether the files of the step show the effect of a row."""
        actions, rule = self.context.actions, call.rule
        if rule.effect == "deploy":
            targets = filter(None, map(call.fill, (rule.environment, rule.namespace, rule.cluster)))
            return any(_deploys_to(touches, target) for target in [*targets] or [self.context.environment])
        checks = [each for each in actions.checks[self._checks :] if each.of == (rule.check or "tests")]
        lists = {"build": actions.builds[self._builds :], "scan": actions.scans[self._scans :], "check": checks}
        return bool(lists.get(rule.effect)) or any(each.verb == rule.effect for each in touches)


def _is_finding(effect: UnknownCommand, *, is_change: bool) -> bool:
    """Return whether a built-in description shows that an unknown command pushes an image or deploys. Only a row with a
    change replaces such a deployment."""
    if effect.runs == "push" or is_change:
        return effect.runs == "push"
    program, *arguments = effect.command.split() or [""]
    target = find_target(program, arguments)
    return effect.runs == "deployment" or target.deploys or bool(target.waits and "deploy" in arguments)


def _deploys_to(touches: Sequence[Touch], target: str) -> bool:
    """Return whether one of the changes is a deployment to a target. All names of production are the same target."""
    return any(
        name == target or (names_production(name) and names_production(target))
        for touch in touches
        for name in (touch.namespace, touch.environment, touch.cluster)
        if name and touch.verb == "deploy"
    )


def _complete_target(call: Call) -> Call:
    """Mark the target of a change as unknown if its templates have no known value."""
    rule = call.rule
    values = [call.fill(template) for template in (rule.environment, rule.namespace, rule.cluster) if template]
    if rule.effect in CHANGES and values and all(not value or "$" in value for value in values):
        rule = replace(rule, namespace=_UNKNOWN_TARGET, cluster="")
    is_on_kubernetes = bool(call.rule.namespace) or rule.images == "?"
    return replace(call, rule=rule if is_on_kubernetes or rule.platform else replace(rule, platform="other"))


def restore_order(context: JobContext) -> None:
    """Move the changes of rows to the unknown commands that they replace. This invalidates the indexes of changes."""
    touches, moves = context.actions.touches, context.actions.moved_touches
    for position, first, end in moves:
        touches[position:end] = [*touches[first:end], *touches[position:first]]
    moves.clear()
