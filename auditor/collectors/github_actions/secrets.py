"""List the secrets that a job receives."""

from __future__ import annotations

from collections.abc import Callable, Iterator

from auditor.collectors.github_actions.lookup import Lookup
from auditor.collectors.github_actions.parsing.actions import MAX_LEVELS
from auditor.collectors.github_actions.workflow import Action, Step, local_path
from auditor.model.facts.actions import Secret
from auditor.readers.github_expressions import ExpressionError, find_expressions, parse, references
from auditor.readers.text.located import Text

AUTOMATIC = "GITHUB_TOKEN"
"""The token that GitHub creates for each job. It is not a stored secret."""


def list_secrets(lookup: Lookup, find_action: Callable[[str], Action | None]) -> list[Secret]:
    """Return the secrets that the texts of a job, its workflow's `env` and its composite actions refer to."""
    secrets: dict[str, Secret] = {}
    for text in _texts(lookup, find_action):
        for name in secret_names(text.text):
            known_name = lookup.secret_name(name)
            if known_name.upper() != AUTOMATIC:
                secrets.setdefault(known_name, Secret(name=known_name, at=text.at))
    return list(secrets.values())


def secret_names(text: str) -> Iterator[str]:
    """Yield the names of the secrets in the expressions of a text."""
    if "secrets" not in text.lower():
        return
    for _, _, body in find_expressions(text):
        try:
            paths = references(parse(body))
        except ExpressionError:
            continue
        yield from (path[1] for path in paths if path[0].lower() == "secrets" and len(path) > 1 and path[1] != "*")


def _texts(lookup: Lookup, find_action: Callable[[str], Action | None]) -> Iterator[Text]:
    job, workflow = lookup.node.job, lookup.node.workflow
    yield from workflow.env.values()
    yield from job.env.values()
    yield from job.secrets.values()
    yield from job.inputs.values()
    yield from _step_texts(job.steps, find_action, set(), 0)


def _step_texts(
    steps: tuple[Step, ...], find_action: Callable[[str], Action | None], seen: set[str], level: int
) -> Iterator[Text]:
    """Yield the texts of steps and their composite actions. Adds the folders of these actions to `seen`."""
    for step in steps:
        yield from step.env.values()
        yield from step.inputs.values()
        if step.run is not None:
            yield Text(step.run.text, step.run.at)
        folder = local_path(step.uses.text) if step.uses is not None else ""
        action = find_action(folder) if folder and folder not in seen and level < MAX_LEVELS else None
        if action is not None:
            seen.add(folder)
            yield from _step_texts(action.steps, find_action, seen, level + 1)
