"""Record requests that start a workflow of GitHub Actions: `repository_dispatch` and `workflow_dispatch`."""

import re
from collections.abc import Iterable
from urllib.parse import unquote

from auditor.analysis.steps.context import JobContext, remove_marks
from auditor.analysis.steps.effects.deployment_repository import repository_name
from auditor.analysis.steps.images.digest_origin import digest_origin
from auditor.analysis.steps.scripts.key_values import find_pairs
from auditor.analysis.vocabulary.stages import may_be_product_name, names_other_environment, names_production
from auditor.model.facts.actions import Dispatch, DispatchValue
from auditor.model.ids import pipeline_name, remove_label
from auditor.model.place import At
from auditor.readers.shell.state import Command
from auditor.readers.text.references import mask_references

UNKNOWN_NAME = "$"
"""Stands for a repository, workflow or event type that the files do not show."""
_ENDPOINT = re.compile(r"(?:^|/)repos/(.{1,200}?)(?:/actions/workflows/([^/]+))?/dispatches$")
_FIELD = re.compile(r"(?:--?[\w-]+=)?(?:\w+\[)?([\w-]+)\]?=")
TARGET_KEY = re.compile(r"(?i)env|target|stage|tier|cluster|namespace|destination|(?<![a-z])to$")
_MAX_VALUES = 50


def record_dispatch(
    context: JobContext,
    at: At,
    repository: str,
    values: Iterable[tuple[str, str]],
    *,
    workflow: str | None = None,
    event_type: str = "",
) -> None:
    """Record a `workflow_dispatch`, or a `repository_dispatch` if there is no `workflow`. `values`: inputs or payload."""
    if workflow in {"${{ github.workflow }}", "${GITHUB_WORKFLOW}"}:
        workflow = remove_label(pipeline_name(context.identity))
    pairs = list(values)[:_MAX_VALUES]
    name = remove_marks(event_type if workflow is None else workflow.removeprefix(".github/workflows/"))[:200]
    targets = [value for key, value in pairs if TARGET_KEY.search(key) and "$" not in value]
    traces = {key: digest_origin(value, context, context.actions.files) for key, value in pairs if "$" in value}
    dispatch = Dispatch(
        repository=repository_name(repository, context),
        event="repository_dispatch" if workflow is None else "workflow_dispatch",
        name=name or UNKNOWN_NAME,
        environment=(_find_environment(targets) or _find_environment([mask_references(name)]))[:100],
        values=[DispatchValue(name=key, trace=trace) for key, trace in traces.items()],
        at=at,
    )
    if dispatch not in context.actions.dispatches:
        context.actions.dispatches.append(dispatch)


def _find_environment(names: list[str]) -> str:
    """Return the name that indicates an environment. Production takes precedence."""
    others = (name for name in names if names_other_environment(name) and not may_be_product_name(name))
    return next(filter(names_production, names), "") or next(others, "")


def record_dispatch_request(command: Command, context: JobContext) -> bool:
    """Record a request of `gh api` or `curl` that starts a workflow. Return False for other requests."""
    for word in command.words[1:]:
        if (match := _ENDPOINT.search(mask_references(word))) is not None:
            values = find_arguments(command)
            record_dispatch(
                context,
                command.at,
                word[match.start(1) : match.end(1)],
                values,
                workflow=unquote(word[match.start(2) : match.end(2)]) if match[2] else None,
                event_type=dict(values).get("event_type", ""),
            )
            return True
    return False


def find_arguments(command: Command) -> list[tuple[str, str]]:
    """Return the values that a command sends: as `KEY=VALUE`, or as JSON in an argument, a file or standard input."""
    values = list(find_pairs(command.stdin))
    for word in command.words[1:]:
        text = command.files.get(word.removeprefix("@"), word)
        if (field := _FIELD.match(text)) is not None and not text[field.end() :].startswith("{"):
            values.append((field[1], text[field.end() :]))
        elif "{" in mask_references(text):
            values += find_pairs(text)
    return values
