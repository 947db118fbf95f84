"""Keep the outputs of a step in a GitHub Actions job, so that later steps can trace their values.

If the step `build` outputs the digest of its image, a later `${{ steps.build.outputs.digest }}` resolves to this build.
The outputs of a step are stored like those of an earlier job: as an `Actions` record in `JobContext.earlier_jobs`. Each
output has a `Trace`, which is the origin of its value.
"""

from auditor.analysis.steps.context import Actions, JobContext
from auditor.analysis.steps.images.digest_origin import output_origin
from auditor.analysis.steps.images.tags import list_tag_kinds, list_tag_values
from auditor.collectors.github_actions.inputs.value_inputs import keep_outputs, step_outputs_key
from auditor.collectors.github_actions.parsing.workflow import (
    Action,
    Step,
)
from auditor.collectors.github_actions.values.lookup import Lookup
from auditor.collectors.github_actions.values.references import step_key
from auditor.collectors.github_actions.values.step_values import DIGEST_ORIGINS
from auditor.model.facts.actions import Trace


def set_outputs(
    step: Step, lookup: Lookup, context: JobContext, outputs: dict[str, Trace], *, has_unknown_outputs: bool = False
) -> Actions:
    """Keep the outputs of a step that has an ID. Return the record, to which the caller can add image tags."""
    record = Actions(outputs=outputs, has_unknown_outputs=has_unknown_outputs)
    if step.id:
        key = step_key(context.identity, lookup.step_prefix + step.id)
        context.earlier_jobs = {**context.earlier_jobs, key: record}  # a copy, because all variants share the original
    return record


def set_unknown_outputs(step: Step, lookup: Lookup, context: JobContext) -> None:
    """Record that a step whose code was not read can have any output."""
    set_outputs(step, lookup, context, {}, has_unknown_outputs=True)


def set_composite_outputs(step: Step, action: Action, lookup: Lookup, inner: Lookup, context: JobContext) -> None:
    """Keep the outputs of a composite action. `lookup` has the values outside of the action, and `inner` those inside."""
    keep_outputs(step_outputs_key(step, lookup), action.outputs, inner)
    values = {name: inner.fill(value.text) for name, value in action.outputs.items()}
    origins = {name: output_origin(text, context) for name, text in values.items()}
    record = set_outputs(step, lookup, context, origins)
    record.tag_kinds = list_tag_kinds(values, context)
    record.tag_values = {name: list_tag_values(text, context) for name, text in values.items()}
    record.tag_lists = {name: context.find_output_tags(text) for name, text in values.items()}
    for name, text in values.items():
        possible_texts = inner.list_output_texts(text)
        if not possible_texts and "${{ steps." not in text:
            possible_texts = (text,)
        # A digest remains a reference, so that it can be traced.
        if step.id and possible_texts and origins[name].kind not in DIGEST_ORIGINS:
            lookup.script_outputs[f"{lookup.step_prefix}{step.id}.{name}"] = possible_texts
