"""Prepare a `uses` step of a GitHub Actions job for the modules that know what its action does.

`describe_action` returns an `ActionStep`. It has the name and major version of the action, the events of the run, and the
inputs with the values of their expressions. For `docker/build-push-action@v6` with `tags: app:${{ matrix.tag }}`, the
version is 6 and the input `tags` can be `app:edge`.
"""

import re

from msgspec.structs import replace

from auditor.analysis.steps.context import JobContext
from auditor.collectors.github_actions.jobs.images import COMMIT
from auditor.collectors.github_actions.jobs.selected_stages import fill_other_stages
from auditor.collectors.github_actions.known_actions.image_tags import (
    expand_format_calls,
    find_passed_tags,
    move_conditions_to_tags,
)
from auditor.collectors.github_actions.known_actions.step import ActionStep, Start
from auditor.collectors.github_actions.parsing.workflow import (
    Step,
)
from auditor.collectors.github_actions.values.lookup import Lookup
from auditor.collectors.github_actions.values.step_values import StepValues
from auditor.readers.github_expressions import Prefix
from auditor.readers.text.located import Text

_VERSION = re.compile(r"v?(\d+)(?:\.|$)")
_SITE_INPUTS = frozenset({"app-name", "projectname"})
"""Inputs with the name of the deployed site."""


def describe_action(
    step: Step, name: str, reference: str, lookup: Lookup, context: JobContext, values: StepValues, why: str
) -> ActionStep:
    """Return a step with the values of its inputs.

    - `name`, `reference`: the parts of `uses` before and after `@`
    - `values`: the variables that earlier steps have written
    - `why`: the reason why a failure of the step does not fail the job, "" if it does
    """
    inputs = {
        key.lower(): Text(_fill_input(key, value, lookup, values), value.at, value.literal)
        for key, value in step.inputs.items()
    }
    tags = inputs["tags"].text if "tags" in inputs else ""
    expanded_tags = _expand_tags(tags, lookup, context, values)
    if expanded_tags != tags:
        inputs["tags"] = replace(inputs["tags"], text=expanded_tags)
    version, starts = _find_major_version(reference), _list_starts(lookup)
    return ActionStep(name.lower(), reference, version, inputs, context, step.at, why, starts, step.env)


def _fill_input(key: str, value: Text, lookup: Lookup, values: StepValues) -> str:
    """Return an input with the values of its expressions."""
    text = values.fill_written(lookup.fill_input(value))
    if key.lower() in _SITE_INPUTS and not values.may_be_replaced:
        return fill_other_stages(text, lookup)  # picks one of several values if none of them is production
    return text


def _expand_tags(tags: str, lookup: Lookup, context: JobContext, values: StepValues) -> str:
    """Return the input `tags` with all image tags that its conditions, outputs and variables can produce."""
    if "format(" in tags or "&&" in tags:
        tags = lookup.fill(expand_format_calls(move_conditions_to_tags(tags)))
    if tags and (alternatives := lookup.list_output_texts(tags) or values.list_written(tags)):
        return ",".join(alternatives)  # each of them can be published
    return find_passed_tags(tags, context) or tags


def _find_major_version(reference: str) -> int | None:
    """Return 4 for `v4` or `4.1.0`, and None for a branch or commit."""
    if COMMIT.fullmatch(reference):
        return None
    match = _VERSION.match(reference)
    return int(match[1]) if match is not None else None


def _list_starts(lookup: Lookup) -> tuple[Start, ...]:
    """Return each event of the run with each of its refs. Of a ref whose end is unknown, only its type is kept."""
    starts = []
    for event in lookup.run.events:
        for ref in event.refs.options:
            if isinstance(ref, str):
                starts.append(Start(event.name, ref))
            elif isinstance(ref, Prefix):
                starts.append(Start(event.name, _find_ref_folder(ref.text)))
    return tuple(starts)


def _find_ref_folder(prefix: str) -> str:
    """Return the folder of a ref of which only the beginning is known. If nothing is known, the run is for a branch."""
    for folder in ("refs/tags/", "refs/pull/"):
        if prefix.startswith(folder):
            return folder
    return "refs/heads/"
