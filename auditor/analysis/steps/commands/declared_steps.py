"""Record a step with the description of a user.

The step is first evaluated like any other. The row of the description then replaces only its unknown effects, so that it
cannot hide what the files and the built-in descriptions show.
"""

from collections.abc import Callable, Sequence
from typing import Self

from msgspec.structs import replace

from auditor.analysis.steps.context import Actions, JobContext
from auditor.analysis.steps.effects.unknown_effects import suggests_deployment
from auditor.analysis.tools.declared import CHANGES, Use
from auditor.analysis.tools.loading import find_action
from auditor.analysis.tools.matching import Call
from auditor.analysis.tools.unread import find_target
from auditor.analysis.vocabulary.stages import names_other_environment, names_production
from auditor.model.facts.actions import Touch, UnknownCommand
from auditor.readers.shell.state import Command

_UNKNOWN_TARGET = "$"
"""A namespace that `record_touch` records as unknown."""


class DeclaredStep:
    """A step with a description. Evaluate it in a `with` block, and then apply its rows."""

    def __init__(self, name: str, location: str, context: JobContext, *, is_whole_job: bool = False) -> None:
        self.name, self.location, self.context = name, location, context
        actions = Actions() if is_whole_job else context.actions
        self._touches, self._builds, self._scans = len(actions.touches), len(actions.builds), len(actions.scans)
        self._checks, self._unknown = len(actions.checks), len(actions.unknown_effects)
        self._unparsed_script = actions.unparsed_script
        self._positions: dict[UnknownCommand, tuple[int, int, bool]] = {}
        """Unknown command -> the number of changes and of requests up to it, and whether its failure fails the job."""

    def __enter__(self) -> Self:
        self.context.actions.open_rows.append(self.name)
        return self

    def __exit__(self, *_: object) -> None:
        self.context.actions.open_rows.pop()

    def note_position(self, command: Command) -> None:
        """Keep the position of an unknown command in the script or task of the step."""
        actions = self.context.actions
        for effect in actions.unknown_effects[-1:]:
            self._positions.setdefault(effect, (len(actions.touches), len(actions.probes), command.fails))

    def list_changes(self) -> list[Touch]:
        return self.context.actions.touches[self._touches :]

    def list_unknown(self) -> list[UnknownCommand]:
        """Return the unknown effects of the step."""
        return self.context.actions.unknown_effects[self._unknown :]

    def apply(
        self, calls: Sequence[Call], record: Callable[[Call], None], *, may_add: bool, keeps_findings: bool = True
    ) -> None:
        """Replace the unknown effects by rows, one for each variant of the step. `may_add`: whether a row can add a change
        to a step without unknown effects. `keeps_findings`: see `_is_finding`."""
        actions, rule = self.context.actions, calls[0].rule
        unknown = self.list_unknown()
        kept = [each for each in unknown if keeps_findings and _is_finding(each, calls)]
        replaced = [each for each in unknown if each not in kept]
        actions.unknown_effects[self._unknown :] = kept
        actions.declared_effects += replaced
        if replaced and not kept:  # the rows also describe a script that could not be parsed
            actions.unparsed_script = self._unparsed_script
        shown = self.list_changes()
        is_guess = not self._positions and any(each.command in actions.migration_scripts for each in replaced)
        if is_guess and rule.effect in {"migrate", "none", "observe"}:  # only its name suggests the migration
            actions.touches[self._touches :] = shown = [each for each in shown if each.command is not None]
        if not replaced:
            may_add = may_add and not kept and all(each.verb != rule.effect for each in shown)
            calls = [call for call in calls if may_add and call.rule.effect in CHANGES]
        calls = [call for call in calls if not self._is_shown(call, shown)]
        inner = [each for each in replaced if each in self._positions]
        inner = [each for each in inner if suggests_deployment(each.command)] or inner
        may_fail = not inner or any(self._positions[each][2] for each in inner)
        first, probes = len(actions.touches), list(actions.probes)
        with self:
            for call in calls:
                record(_complete_row(call, may_fail=may_fail))
        verbs = {each.verb for each in actions.touches[first:]} - {"observe"}
        use = Use(self.name, self.location, rule, "recorded")
        if verbs and replaced and not self.context.environment and (target := _find_assumed_target(calls, replaced)):
            use = replace(use, outcome="assumed", note=f"Its target is `{target}`, not production", target=target)
        elif not verbs and not (calls and use in actions.declared_uses):  # a repeated change is recorded once
            note = "These arguments change nothing" if calls else "Only the change that its files show is evaluated"
            use = replace(use, outcome="assumed" if replaced else "ignored", note=note * (rule.effect in CHANGES))
        actions.declared_uses.append(use)
        if verbs and inner:
            position, count, _ = self._positions[inner[-1]]  # the last such command is assumed to make the change
            actions.moved_touches.append((position, first, len(actions.touches)))
            later = [replace(each, follows=sorted({*verbs, *each.follows})) for each in probes[count:]]
            actions.probes[count : len(probes)] = later

    def _is_shown(self, call: Call, touches: Sequence[Touch]) -> bool:
        """Return whether the files of the step show the effect of a row."""
        actions, rule = self.context.actions, call.rule
        if rule.effect == "deploy":
            targets = filter(None, call.list_targets())
            return any(_deploys_to(touches, target) for target in [*targets] or [self.context.environment])
        checks = [each for each in actions.checks[self._checks :] if each.of == (rule.check or "tests")]
        lists = {"build": actions.builds[self._builds :], "scan": actions.scans[self._scans :], "check": checks}
        return bool(lists.get(rule.effect)) or any(each.verb == rule.effect for each in touches)


def _is_finding(effect: UnknownCommand, calls: Sequence[Call]) -> bool:
    """Return whether a built-in description shows that an unknown command pushes an image or deploys. Only a row with a
    deployment or rollback replaces such a deployment, unless it moves the deployment from production to another stage."""
    is_moved = names_production(effect.command) and _find_assumed_target(calls, [effect])
    if effect.runs == "push" or (not is_moved and any(call.rule.effect in {"deploy", "rollback"} for call in calls)):
        return effect.runs == "push"
    program, *arguments = effect.command.split() or [""]
    if (found := find_action(program.partition("@")[0].lower())) is not None:
        return any(rule.platform or rule.waits for rule in found[0].actions[found[1]])
    target = find_target(program, arguments)
    return effect.runs == "deployment" or target.deploys or bool(target.waits and "deploy" in arguments)


def _find_assumed_target(calls: Sequence[Call], replaced: Sequence[UnknownCommand]) -> str:
    """Return a target in another stage if only the rows name it, or if the commands also name an unknown target or
    production."""
    targets = [target for call in calls for target in call.list_targets()]
    if not any(names_production(each.command) for each in replaced):
        fixed = {target for call in calls for target in replace(call, read=lambda _: "").list_targets()}
        return next(filter(names_other_environment, (each for each in targets if each in fixed or " $" in each)), "")
    return "" if any(map(names_production, targets)) else next(filter(names_other_environment, targets), "")


def _deploys_to(touches: Sequence[Touch], target: str) -> bool:
    """Return whether one of the changes is a deployment to a target. All names of production are the same target."""
    return any(
        name == target or (names_production(name) and names_production(target))
        for touch in touches
        for name in (touch.namespace, touch.environment, touch.cluster)
        if name and touch.verb == "deploy"
    )


def _complete_row(call: Call, *, may_fail: bool) -> Call:
    """Mark the target of a change as unknown if its templates have no known value. Without `platform` and `namespace`, a
    deployment can run anything. `may_fail`: False if the script ignores the failures of its unknown commands."""
    rule, values = call.rule if may_fail else replace(call.rule, waits="", blocks="unknown"), call.list_targets()
    if rule.effect in CHANGES and values and all(not value or "$" in value for value in values):
        rule = replace(rule, namespace=_UNKNOWN_TARGET, cluster="")
    return replace(call, rule=rule if call.rule.namespace or rule.platform else replace(rule, platform="other"))


def restore_order(context: JobContext) -> None:
    """Move the changes of rows to the unknown commands that they replace. This invalidates the indexes of changes."""
    touches, moves = context.actions.touches, context.actions.moved_touches
    for position, first, end in moves:
        touches[position:end] = [*touches[first:end], *touches[position:first]]
    moves.clear()
