"""Find the commands that run even if release-please creates no release, so that its pull request approves nothing."""

from __future__ import annotations

from collections.abc import Mapping

from auditor.collectors.github_actions.event_origins import list_conditions
from auditor.collectors.github_actions.expand import JobNode
from auditor.collectors.github_actions.lookup import Lookup, Path
from auditor.collectors.github_actions.workflow import Step
from auditor.model.place import At
from auditor.readers.github_expressions import (
    ANY_STATUS,
    ExpressionError,
    Values,
    evaluate_condition,
    known,
    parse_condition,
)
from auditor.readers.text.regex import compile_lazily

_OUTPUT = compile_lazily(r"\$\{\{ *(jobs|needs|steps)\.([\w-]+)\.(outputs)(?:\.|\[')([\w./-]+)(?:'\])? *\}\}")
_RUN_VALUE = compile_lazily(r"\b(?:outputs|inputs\.|matrix\.|github\.event\.(?!pull_request\.head|repository))")
_OTHER_TAGS = compile_lazily(r"steps\.[\w-]+\.outputs\.(?:annotations|labels|tags)\b|type=raw,(?!.*latest).*")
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
        texts += [_OTHER_TAGS.sub("", value.text) for value in step.inputs.values()]
        may_depend = may_depend or any(map(_RUN_VALUE.search, texts))  # a step can pass a value to later steps
        if step.condition is None or not _requires_release(step.condition.text, lookup, nodes):
            (possible if may_depend else certain).extend(effects.get(step.at, ()))
        else:  # the step may share a script with an earlier step for another stage
            possible += [at for at in certain if at.source != step.at.source]
            certain = [at for at in certain if at.source == step.at.source]
    return list(dict.fromkeys(certain)), list(dict.fromkeys(possible))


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
