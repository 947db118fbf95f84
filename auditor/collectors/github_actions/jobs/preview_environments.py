"""Recognize environments that GitHub creates for a single pull request. They have no reviewers and no secrets."""

from collections.abc import Mapping

from msgspec.structs import replace

from auditor.analysis.vocabulary.stages import names_other_environment
from auditor.collectors.github_actions.values.lookup import Lookup
from auditor.readers.github_expressions import Prefix, Values, fill_values, find_expressions, known

_MARK = "\ue011"
"""Stands for the number of the pull request."""
_REQUEST = ("github.event.pull_request.number", "github.event.number")
_NUMBERS = {
    "pull_request": _REQUEST,
    "pull_request_target": _REQUEST,
    "issue_comment": ("github.event.issue.number",),
    "repository_dispatch": ("github.event.client_payload.pull_request.number",),
}
"""Event -> the values that contain the number."""
_OF_HEAD = ("github.head_ref", "github.event.pull_request.head.ref", "github.event.pull_request.head.sha")
_OWN_VALUES = {
    "pull_request": (*_REQUEST, *_OF_HEAD, "github.ref", "github.ref_name", "github.sha"),
    "pull_request_target": (*_REQUEST, *_OF_HEAD),
}
"""Event -> the values that differ for each pull request. Its author chooses some of them."""


def has_preview_environment(lookup: Lookup) -> bool:
    """Return whether the name of a job's environment contains the number of the pull request in every run, or
    always starts with another stage and is new for each pull request."""
    environment = lookup.node.job.environment
    if environment is None or "${{" not in environment.name.text:
        return False
    text = lookup.fill(environment.name.text)
    if _contains_value(text, lookup, _NUMBERS):
        return True
    names = (each.text if isinstance(each, Prefix) else each for each in fill_values(text, lookup).options)
    if not all(isinstance(name, str) and (names_other_environment(name) or name.startswith("pr-")) for name in names):
        return False
    requests = tuple(event for event in lookup.run.events if event.name in _OWN_VALUES and not event.merged)
    return bool(requests) and _contains_value(text, replace(lookup, run=lookup.run.select(*requests)), _OWN_VALUES)


def _contains_value(text: str, lookup: Lookup, values: Mapping[str, tuple[str, ...]]) -> bool:
    """Return whether a text contains, in every run, one of the values that are listed for its event."""

    def read_context(path: tuple[str, ...]) -> Values:
        name = ".".join(path).lower()
        return known(_MARK) if all(name in values.get(each.name, ()) for each in lookup.run.events) else lookup(path)

    parts = (fill_values(text[start:end], read_context).options for start, end, _ in find_expressions(text))
    return any(all(isinstance(option, str) and _MARK in option for option in options) for options in parts)
