"""Write the names in a message as people know them.

A policy quotes a name as the files write it, such as `ghcr.io/${{ github.repository }}:${{ github.sha }}`. Items and
fingerprints depend on this spelling, so only the text that a report shows is changed.
"""

import re

_CODE = re.compile(r"`([^`]+)`")
_VARIABLE = re.compile(r"\$\([^()]*\)|\$\{\{.*?\}\}|\{\{\w+\}\}|\$\{[^{}]*\}|\$[A-Za-z_]\w*")
_ONE_EXPRESSION = re.compile(r"\$\{\{ *((?:(?!\}\}).)+?) *\}\}")
_PATH = re.compile(r"[\w.*-]+(?:[/:@][\w.*-]+)+")
"""An image or a file, with `*` for its variables."""
_VARIABLE_VERSION = re.compile(r"(?::\*|@\*|@sha256:\*)+$")
_EVENTS = re.compile(r"(?<=\.yml) \([a-z_, ]+\)|(?<=\.yaml) \([a-z_, ]+\)")
"""The part of an ID that distinguishes the runs of a workflow for different events."""


def show_names(message: str, repository: str) -> str:
    """Return a message about a resource in `repository`, with `show_name` applied to its quoted code."""
    return _CODE.sub(lambda code: f"`{show_name(code[1], repository)}`", message)


def show_name(name: str, repository: str) -> str:
    """Return a name without the syntax of variables: `*/shop` for `${{ vars.REGISTRY }}/shop:${{ github.sha }}`.
    Commands and settings stay as they are."""
    if "$" not in name and "{{" not in name:
        return _EVENTS.sub("", name)
    if expression := _ONE_EXPRESSION.fullmatch(name):
        return expression[1]
    pattern = _VARIABLE.sub(lambda variable: _find_value(variable[0], repository), name)
    pattern = re.sub(r"\*+", "*", pattern)
    if not _PATH.fullmatch(pattern):
        return name
    shown = _VARIABLE_VERSION.sub("", pattern)
    if re.search(r"\w", shown.partition(":")[0]):
        return shown
    # Only the variable identifies such an image.
    return _ONE_EXPRESSION.sub(r"\1", name)


def _find_value(variable: str, repository: str) -> str:
    """Return the value of a variable in the name of an image, `*` if it is unknown."""
    owner, _, name = repository.lower().partition("/")
    values = {"github_repository": f"{owner}/{name}", "github_repository_owner": owner} if name else {}
    return values.get(variable.strip("${} ").lower().replace(".", "_"), "*")
