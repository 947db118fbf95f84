"""Mark the effects of a branch as unknown if a value that the files do not show decides whether it runs.

In `if [ "$TARGET" = production ]`, a deployment is only possible if `TARGET` is a setting of the repository. A branch that
depends on an ordinary check, such as whether a file exists, keeps its effects.
"""

from collections.abc import Mapping, Sequence
from operator import attrgetter

from msgspec.structs import replace

from auditor.analysis.scope.declared import list_targets
from auditor.analysis.steps.commands.interpreting import HARMLESS
from auditor.analysis.steps.context import Actions, Clues, JobContext
from auditor.analysis.vocabulary.stages import names_other_environment, names_production
from auditor.model.facts.actions import Touch
from auditor.model.place import At
from auditor.readers.shell.state import SOMETIMES, Arm, Choice, Command

LISTS = ("touches", "publishes", "uploads", "tag_creations")
_get_lists = attrgetter(*LISTS)
type Added = Mapping[Command, Mapping[str, Sequence[int]]]
"""Command -> list of actions -> the indexes of the items that the command added."""
NO_EFFECTS: Mapping[str, Sequence[int]] = dict.fromkeys(LISTS, ())
_REASON = "a value that the files do not contain selects the branch of the script that runs"
_HINT = "Select the branch by the event or by a value in the pipeline file."


def count_effects(actions: Actions) -> list[int]:
    """Return the length of each list of actions that a branch can make unknown."""
    return list(map(len, _get_lists(actions)))


def list_added(command: Command, counts: list[int], actions: Actions) -> Mapping[str, Sequence[int]]:
    """Return the indexes of the effects of a command. `counts`: the lengths before it. If a function runs twice, its
    effects are recorded only once."""
    if not actions.touches and count_effects(actions) == counts:
        return NO_EFFECTS
    added: dict[str, Sequence[int]] = dict(zip(LISTS, map(range, counts, count_effects(actions)), strict=True))
    added["touches"] = added["touches"] or [
        index
        for index, touch in enumerate(actions.touches)
        if touch.tool == command.name and touch.at == command.at and (touch.namespace or "") in " ".join(command.words)
    ]
    return added


def mark_possible_effects(choices: Sequence[Choice], added: Added, context: JobContext) -> None:
    """Mark the effects that only some branches have, unless a run is known to take one of them."""
    actions = context.actions
    in_arms = {index for choice in choices for arm in choice.arms for index in _list_indexes(arm, "publishes", added)}
    pushed = {each.image for index, each in enumerate(actions.publishes) if index not in in_arms}
    for choice in choices:
        _mark_touches(choice, added, context)
        for name in LISTS[1:]:
            arms = [arm for arm in choice.arms if _list_indexes(arm, name, added)]
            if arms and len(arms) < len(choice.arms) and not all(arm.occurs for arm in arms):
                indexes = [index for arm in arms for index in _list_indexes(arm, name, added)]
                images = [actions.publishes[index] for index in indexes] if name == "publishes" else []
                if images and all(each.image in pushed and each.by == "build" for each in images):
                    actions.possible_tags.update((each.at, each.tag) for each in images)
                else:
                    context.mark_unknown((name,), _REASON, choice.at, _HINT)
    for command, lists in added.items() if actions.possible_targets else ():
        written = " ".join(word for word in command.words if getattr(word, "dynamic", None) == "")
        inserted = " ".join(getattr(word, "dynamic", "") for word in command.words).split()
        if not context.environment and actions.possible_targets.intersection(inserted):
            actions.clues.setdefault(command.at, Clues()).is_possible = True
        for index in lists["touches"]:
            targets = list_targets(actions.touches[index])
            names = [name for name in targets if name not in written] if targets else inserted
            if any(value in name for name in names for value in actions.possible_targets):
                _clear_target(actions, index, context.environment)


def mark_certain_checks(alternatives: Sequence[Sequence[Sequence[Command]]], actions: Actions) -> None:
    """Let a kind of check block the job if each branch of an `if` runs it."""
    by_place: dict[At, list[int]] = {}
    checks = actions.checks
    for index, check in enumerate(checks if alternatives else ()):
        if check.why == SOMETIMES and check.of in {"build", "lint", "tests"}:
            by_place.setdefault(check.at, []).append(index)
    for arms in alternatives:
        found = [{index for command in arm for index in by_place.get(command.at, ())} for arm in arms]
        indexes = set[int]().union(*found)
        kinds = [{checks[index].of for index in arm} for arm in found]
        is_separate = len(indexes) == sum(map(len, found))  # branches can share a line
        for index in indexes if is_separate or _are_variants(arms, [checks[each].of for each in indexes]) else ():
            if all(checks[index].of in each for each in kinds):
                checks[index] = replace(checks[index], blocks=True, why="")


def _are_variants(arms: Sequence[Sequence[Command]], kinds: Sequence[str]) -> bool:
    """Return whether each branch runs one program from the same line, with the same checks. `kinds`: of all checks."""
    programs = {(command.at, command.name) for arm in arms for command in arm}
    is_same = len(programs) == 1 and all(len(arm) == 1 for arm in arms)
    return is_same and all(kinds.count(kind) == len(arms) for kind in kinds)


def _mark_touches(choice: Choice, added: Added, context: JobContext) -> None:
    actions = context.actions
    unknown = {effect.at for effect in actions.unknown_effects}

    def list_changes(arm: Arm) -> list[Command]:
        return [
            command
            for command in arm.commands
            if command in added and not _is_elsewhere(command.words[1:])
            if (command.at in unknown and command.name not in HARMLESS)
            or any(_may_change_production(actions.touches[index]) for index in added[command]["touches"])
        ]

    arms = [arm for arm in choice.arms if list_changes(arm) or any(map(names_production, arm.values))]
    if len(arms) == len(choice.arms) or any(arm.occurs for arm in arms):
        return
    inside = {command for arm in choice.arms for command in arm.commands}
    certain = [command for command in added if command not in inside and not command.conditional]
    indexes = {index for command in certain for index in added[command]["touches"]}
    for arm in arms:
        actions.possible_targets |= set(filter(names_production, arm.values))
        for command in list_changes(arm):
            if (
                not any((other.at, other.name) == (command.at, command.name) for other in certain)
                and not context.environment
            ):
                actions.clues.setdefault(command.at, Clues()).is_possible = True
            for index in set(added[command]["touches"]) - indexes:
                _clear_target(actions, index, context.environment)


def _may_change_production(touch: Touch) -> bool:
    return touch.verb != "observe" and not _is_elsewhere(list_targets(touch))


def _list_indexes(arm: Arm, name: str, added: Added) -> list[int]:
    return [index for command in arm.commands if command in added for index in added[command][name]]


def _is_elsewhere(names: Sequence[str]) -> bool:
    return any(map(names_other_environment, names)) and not any(map(names_production, names))


def _clear_target(actions: Actions, index: int, environment: str) -> None:
    """Make the target of a change unknown. `environment`: that of the job, which no branch can change."""
    actions.clues.setdefault(actions.touches[index].at, Clues()).is_possible = True
    actions.clues[actions.touches[index].at].arguments += filter(names_production, list_targets(actions.touches[index]))
    actions.touches[index] = replace(actions.touches[index], namespace=None, cluster="", environment=environment)
