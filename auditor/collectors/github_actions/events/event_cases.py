"""Divide an event into cases with one ref and one option of each choice, so that a script takes a single branch."""

from __future__ import annotations

import itertools
import math
from collections.abc import Container

from msgspec.structs import replace

from auditor.collectors.github_actions.events.events import Event
from auditor.readers.github_expressions import known

MAX_CASES = 12


def list_cases(event: Event, names: Container[str]) -> list[Event]:
    """Return an event for each ref and each option of the inputs in `names`, [] if there is only one or too many."""
    inputs = event.trigger.inputs
    choices = {name: declared.options for name, declared in inputs.items() if name in names and declared.options}
    if not 1 < len(event.refs.options) * math.prod(map(len, choices.values())) <= MAX_CASES:
        return []
    cases = []
    for options in itertools.product(*choices.values()):
        chosen = {name: replace(inputs[name], options=(option,)) for name, option in zip(choices, options, strict=True)}
        trigger = replace(event.trigger, inputs={**inputs, **chosen})
        cases += [replace(event, refs=known(ref), trigger=trigger) for ref in event.refs.options]
    return cases
