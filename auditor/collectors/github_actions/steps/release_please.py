"""Find the commands that run even if release-please creates no release, so that its pull request approves nothing."""

import re
from collections.abc import Mapping

from msgspec.structs import replace

from auditor.collectors.github_actions.calls.expand import JobNode
from auditor.collectors.github_actions.inputs.event_origins import list_conditions
from auditor.collectors.github_actions.known_actions.image_tags import list_branch_tags
from auditor.collectors.github_actions.parsing.workflow import Step
from auditor.collectors.github_actions.values.lookup import Lookup, Path
from auditor.model.facts.actions import Publish
from auditor.model.place import At
from auditor.readers.github_expressions import (
    ANY_STATUS,
    ExpressionError,
    Values,
    evaluate_condition,
    known,
    parse_condition,
)

_OUTPUT = re.compile(r"\$\{\{ *(jobs|needs|steps)\.([\w-]+)\.(outputs)(?:\.|\[')([\w./-]+)(?:'\])? *\}\}")
_RUN_VALUE = re.compile(r"\b(?:outputs|inputs\.|matrix\.|github\.event\.(?!pull_request\.head|repository))")
_IMAGE_NAMES = re.compile(r"steps\.[\w-]+\.outputs\.(?:annotations|labels|registry|tags)\b")
_EXPRESSION = re.compile(r"\$\{\{([^{}]{1,500})\}\}")
_WITHOUT_RELEASE = {"paths_released": known("[]"), "releases_created": known("", "false")}
"""Output -> its values without a release. Since version 4, the action sets the text `false`, which counts as true."""
_MAX_DEPTH = 8


def list_independent_effects(
    effects: Mapping[At, list[At]], lookup: Lookup, nodes: Mapping[str, JobNode]
) -> tuple[list[At], list[At]]:
    """Return the effects of a job's steps that occur without a release, and those that may do so."""
    conditions = list(list_conditions(lookup.node, lookup))
    if any(_requires_release(text, position, nodes) for text, position in conditions):
        return [], []
    texts = [text for text, _ in conditions] + [each.text for each in lookup.node.job.env.values()]
    may_depend = any(map(_RUN_VALUE.search, texts))
    certain, possible = list[At](), list[At]()
    for step in lookup.node.job.steps:
        if _is_release_please(step):
            continue
        texts = [part.text for part in (step.condition, step.run, *step.env.values()) if part is not None]
        texts += _list_independent_inputs(step, lookup, nodes).values()
        # A step can pass a value to later steps.
        may_depend = may_depend or any(_RUN_VALUE.search(_IMAGE_NAMES.sub("", text)) for text in texts)
        if step.condition is None or not _requires_release(step.condition.text, lookup, nodes):
            (possible if may_depend else certain).extend(effects.get(step.at, ()))
        else:  # the step may share a script with an earlier step for another stage
            possible += [at for at in certain if at.source != step.at.source]
            certain = [at for at in certain if at.source == step.at.source]
    return list(dict.fromkeys(certain)), list(dict.fromkeys(possible))


def mark_release_tags(publishes: list[Publish], lookup: Lookup, nodes: Mapping[str, JobNode]) -> list[Publish]:
    """Return the images of a job, with `needs_release` for the tags that exist only after a release."""
    optional, independent, texts = set[str](), set[str](), list[str]()
    for step in lookup.node.job.steps:
        inputs = {name: value.text for name, value in step.inputs.items()}
        texts += [*inputs.values(), step.run.text if step.run else ""]
        if _names_images(step):
            for tags, values in ((optional, inputs), (independent, _list_independent_inputs(step, lookup, nodes))):
                tags.update(list_branch_tags(values.get("tags", ""), values.get("flavor", "")))
    optional = {tag for tag in optional - independent if not any(f":{tag}" in text for text in texts)}
    return [
        replace(each, needs_release=True) if each.tag in optional or _is_of_release(each.tag, lookup, nodes) else each
        for each in publishes
    ]


def _list_independent_inputs(step: Step, lookup: Lookup, nodes: Mapping[str, JobNode]) -> dict[str, str]:
    """Return the inputs of a step, without the rules for image tags that apply only to a release."""
    inputs = {name: value.text for name, value in step.inputs.items()}
    for name in inputs.keys() & {"flavor", "tags"} if _names_images(step) else ():
        inputs[name] = "\n".join(line for line in inputs[name].split("\n") if not _is_of_release(line, lookup, nodes))
    return inputs


def _is_of_release(text: str, lookup: Lookup, nodes: Mapping[str, JobNode]) -> bool:
    """Return whether a text has expressions, and all of them are empty or `false` without a release. The `enable` of a
    rule does not count after another expression."""
    if "${{" in (value := text.partition(",enable=")[0]):
        text = value
    conditions = (f"({each}) && ({each}) != 'false'" for each in _EXPRESSION.findall(text))
    return {_requires_release(condition, lookup, nodes) for condition in conditions} == {True}


def _names_images(step: Step) -> bool:
    return step.uses is not None and step.uses.text.startswith("docker/metadata-action@")


def _is_release_please(step: Step) -> bool:
    return step.uses is not None and "/release-please" in step.uses.text


def _requires_release(condition: str, lookup: Lookup, nodes: Mapping[str, JobNode]) -> bool:
    """Return whether a condition is false if release-please creates no release."""

    def read(path: Path) -> Values:
        output = _find_release_output(path, lookup.node, nodes)
        return _WITHOUT_RELEASE.get(output, known("")) if output else lookup(path)

    try:
        return "outputs" in condition and not evaluate_condition(parse_condition(condition), read, ANY_STATUS).can_be(
            True
        )
    except ExpressionError:
        return False


def _find_release_output(path: Path, node: JobNode, nodes: Mapping[str, JobNode], depth: int = 0) -> str:
    """Return the output of release-please that a reference leads to, "" for none or for one about its pull requests."""
    if len(path) != 4 or path[2] != "outputs" or depth > _MAX_DEPTH:
        return ""
    context, name, _, output = path
    if context == "steps":
        steps = (step for step in node.job.steps if step.id.lower() == name.lower())
        return output if output not in {"pr", "prs", "prs_created"} and any(map(_is_release_please, steps)) else ""
    caller = node if context == "jobs" else node.caller
    other = nodes.get(f"{caller.id}/{name}" if caller else name)
    if other is None:
        return ""
    trigger = nodes[other.called[0]].workflow.trigger("workflow_call") if other.called else None
    value = (trigger or other.job).outputs.get(output)
    match = _OUTPUT.fullmatch(value.text) if value is not None else None
    return _find_release_output(match.groups(), other, nodes, depth + 1) if match else ""
