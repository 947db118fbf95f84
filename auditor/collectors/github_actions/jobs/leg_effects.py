"""Keep the effects of the variants of a job apart. Each runs on its own machine, so a command of one variant neither
waits for the deployment of another, nor tests it, nor uses its login."""

from collections.abc import Sequence
from typing import NamedTuple

from msgspec import UNSET
from msgspec.structs import replace

from auditor.analysis.steps.context import Actions, Clues, Login
from auditor.analysis.steps.effects.clues import MAX_ARGUMENTS
from auditor.analysis.vocabulary.purposes import stages_of_arguments
from auditor.model.facts.actions import Smoke, Touch, UnknownCommand
from auditor.model.place import At


class LegEffects(NamedTuple):
    """The effects of one variant whose order matters."""

    touches: list[Touch]
    probes: list[Smoke]
    logins: list[Login]
    unknown_effects: list[UnknownCommand]
    """A command that an earlier variant also runs can have another target and other secrets."""
    clues: dict[At, Clues]
    """The arguments, titles and settings of its commands."""


def take_effects(actions: Actions) -> LegEffects:
    """Remove the effects of the variant that has just been evaluated, and return them."""
    effects = LegEffects(actions.touches, actions.probes, actions.logins, actions.unknown_effects, {})
    for at, clues in actions.clues.items():
        if clues.arguments or clues.titles or clues.settings:
            effects.clues[at] = replace(clues)
            clues.arguments, clues.titles, clues.settings = [], [], []
    actions.touches, actions.probes, actions.logins, actions.unknown_effects = [], [], [], []
    return effects


def restore_effects(actions: Actions, legs: Sequence[LegEffects]) -> None:
    """Add the effects of all variants. They get the number of their variant if something follows a deployment."""
    distinct = [leg for index, leg in enumerate(legs) if leg[:2] not in (other[:2] for other in legs[:index])]
    deploying = [leg for leg in distinct if any(touch.verb == "deploy" for touch in leg.touches)]
    are_numbered = len(distinct) > 1 and bool(deploying) and any(map(_has_checks, distinct))
    for number, leg in enumerate(distinct, start=1):
        actions.touches += [replace(touch, leg=number if are_numbered else UNSET) for touch in leg.touches]
        actions.probes += [replace(probe, leg=number if are_numbered else UNSET) for probe in leg.probes]
    actions.logins = [login for leg in legs for login in leg.logins]
    actions.unknown_effects = list(dict.fromkeys(effect for leg in legs for effect in leg.unknown_effects))
    for at, clues in actions.clues.items():
        variants = [leg.clues[at] for leg in legs if at in leg.clues]
        # Production is often the default, so that only the other variants name their target.
        unnamed = [each for each in variants if len(variants) == 1 or stages_of_arguments(each.arguments) != {"other"}]
        for words in dict.fromkeys(tuple(variant.arguments) for variant in unnamed or variants):
            clues.arguments += words if len(clues.arguments) < MAX_ARGUMENTS else ()
        for variant in unnamed or variants:
            clues.titles += variant.titles
            clues.settings += variant.settings


def _has_checks(leg: LegEffects) -> bool:
    """Return whether a variant has a command that must run before or after a deployment."""
    return bool(leg.probes) or any(
        touch.verb in {"rollback", "migrate"} or (touch.verb == "observe" and touch.waits) for touch in leg.touches
    )
