"""Recognize environments that GitHub creates for a single pull request. They have no reviewers and no secrets."""

from __future__ import annotations

from auditor.collectors.github_actions.lookup import Lookup
from auditor.readers.github_expressions import Values, fill_values, find_expressions, known

_MARK = "\ue011"
"""Stands for the number of the pull request."""
_REQUEST = ("github.event.pull_request.number", "github.event.number")
_NUMBERS = {"pull_request": _REQUEST, "pull_request_target": _REQUEST, "issue_comment": ("github.event.issue.number",)}
"""Event -> the values that contain the number."""


def has_preview_environment(lookup: Lookup) -> bool:
    """Return whether the name of a job's environment contains the number of the pull request in every run."""
    environment = lookup.node.job.environment
    if environment is None or "${{" not in environment.name.text:
        return False

    def read_context(path: tuple[str, ...]) -> Values:
        name = ".".join(path).lower()
        return known(_MARK) if all(name in _NUMBERS.get(each.name, ()) for each in lookup.run.events) else lookup(path)

    text = lookup.fill(environment.name.text)
    parts = (fill_values(text[start:end], read_context).options for start, end, _ in find_expressions(text))
    return any(all(isinstance(option, str) and _MARK in option for option in options) for options in parts)
