"""Match the pipelines of a workflow that got or lost an event: `deploy.yml` becomes `deploy.yml (push)`."""

from collections.abc import Callable, Mapping

from auditor.model.facts.pipelines import Pipeline, is_untrusted
from auditor.model.ids import group_by_workflow, parse_pipeline_id


def match_pipelines(
    old: Mapping[str, Pipeline], new: Mapping[str, Pipeline], named_now: Callable[[str], str]
) -> dict[str, str]:
    """Return the ID of each removed pipeline -> the new pipeline of its workflow with the most events in common.
    `named_now` returns the ID after files and repositories were renamed."""
    existing = {named_now(identity) for identity in old}
    workflows = group_by_workflow(new)
    pairs = [
        (-len(_events(old[identity]) & _events(new[candidate])), identity, candidate)
        for identity in old
        if named_now(identity) not in new and (parts := parse_pipeline_id(named_now(identity)))
        for candidate in workflows.get(parts.workflow, ())
        if candidate not in existing
    ]
    matches: dict[str, str] = {}
    for common, identity, candidate in sorted(pairs):
        if common and identity not in matches and candidate not in existing:
            matches[identity] = candidate
            existing.add(candidate)
    return matches


def find_siblings(
    old: Mapping[str, Pipeline], new: Mapping[str, Pipeline], named_now: Callable[[str], str]
) -> dict[str, list[str]]:
    """Return the ID of each added pipeline -> the current IDs of the earlier pipelines of its workflow.

    Two pipelines for pull requests or comments are left out: the same finding is more dangerous with
    `pull_request_target` than with `pull_request`.
    """
    earlier = {named_now(identity): old[identity] for identity in old}
    workflows = group_by_workflow(earlier)
    return {
        identity: [
            sibling
            for sibling in workflows.get(parts.workflow, ())
            if not (is_untrusted(new[identity]) and is_untrusted(earlier[sibling]))
        ]
        for identity in new
        if identity not in earlier and (parts := parse_pipeline_id(identity))
    }


def _events(pipeline: Pipeline) -> set[tuple[str, str | None]]:
    return {(start.event, start.cause) for start in pipeline.starts or ()}
