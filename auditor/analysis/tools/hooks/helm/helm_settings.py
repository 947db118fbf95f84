"""Read the settings of Helm that decide whether a chart uses progressive delivery.

Only values that cannot be secrets are kept: true, false, small numbers, and names of deployment strategies.
"""

import re
from collections.abc import Collection, Iterator

from auditor.analysis.helm_values import PUBLIC_VALUES
from auditor.analysis.steps.context import JobContext
from auditor.analysis.steps.files.workspace import Workspace, join_path
from auditor.analysis.steps.options import Options
from auditor.readers.text.files import Unreadable
from auditor.readers.text.yaml import Node, TextError, parse

MAX_FILE = 256 * 1024

_NUMBER = re.compile(r"[0-9]{1,3}%?")
_DURATION = re.compile(r"[0-9]+|(?:[0-9.]+(?:h|ms?|s))+")
_KEY_PART = re.compile(r"[^.\[\]]+")
_LIKELY = re.compile(r"rollout|canary|progressive|argo|flagger|strategy|workload|controller", re.IGNORECASE)


def is_public_value(value: str) -> bool:
    """Return whether a value can be kept, because it cannot be a secret."""
    return value.lower() in PUBLIC_VALUES or _NUMBER.fullmatch(value) is not None


def read_values_file(name: str, workspace: Workspace) -> dict[str, str] | None:
    """Return the public values of a values file by their dotted keys, None if the file cannot be read."""
    if (documents := _parse_values(name, workspace)) is None:
        return None
    return dict(_find_public_values(documents[0], "", 0)) if documents else {}


def _parse_values(name: str, workspace: Workspace) -> list[Node] | None:
    relative = workspace.relative_path(name, "$*?\n\0:")
    for root in workspace.roots if relative else ():
        try:
            if not (root / relative).is_file():
                continue
            return parse(workspace.context.document(root / relative, within=root, limit=MAX_FILE).data)
        except OSError, Unreadable, TextError:
            return None
    return None


def _find_public_values(node: Node, prefix: str, depth: int) -> Iterator[tuple[str, str]]:
    for key, value in node.pairs() if depth < 8 else ():
        name = f"{prefix}.{key}" if prefix else key
        if value.entries is not None:
            yield from _find_public_values(value, name, depth + 1)
        elif value.items is None and is_public_value(value.text):
            yield name, value.text


def locate(name: str, context: JobContext, entry: str = "") -> str:
    """Return the path in the repository for a name in the current folder, or the name if it is not there. `entry`: a
    file that must exist below the path."""
    path = context.resolve_path(name) if name and context.folder != "." else name
    return path if path != name and context.workspace.path(join_path(path, entry)) else name


def list_files(arguments: Options) -> list[str]:
    """Return the values files of a command. One option can name several."""
    return [name for word in arguments.all("-f", "--values") for name in split_settings(word)]


def list_assignments(arguments: Options) -> list[str]:
    """Return each `KEY=VALUE` in `--set` and `--set-string`."""
    return [each.strip() for value in arguments.all("--set", "--set-string") for each in split_settings(value)]


def overrides_durations(chart: str, arguments: Options, images: Collection[str], context: JobContext) -> bool:
    """Return whether an unknown value replaces a number or duration, which can shorten a rollout. For an entry of a
    list, each value in the list counts. `images`: the keys that set images."""
    pairs = (assignment.partition("=") for assignment in list_assignments(arguments))
    keys = [key for key, _, value in pairs if "$" in value and key not in images]
    names = [join_path(chart, "values.yaml"), *arguments.all("-f", "--values")] if keys else []
    roots = (root for name in names for root in _parse_values(locate(name, context), context.workspace) or ())
    return any(_is_duration(root, _KEY_PART.findall(key)) for root in roots for key in keys)


def _is_duration(node: Node, path: list[str]) -> bool:
    if not path:
        return _DURATION.fullmatch(node.text) is not None
    children = node.items or [value for key, value in node.pairs() if key == path[0]]
    return any(_is_duration(child, path[1:]) for child in children)


def rollout_switches(arguments: Options, context: JobContext) -> list[str] | None:
    """Return the settings of a command and its values files as KEY=VALUE. Options take precedence over files.

    Returns None if an unreadable file or a post-renderer may change the relevant settings.
    """
    assignments = list_assignments(arguments)
    settings: dict[str, str] = {}
    is_incomplete = arguments.has("--reuse-values", "--reset-then-reuse-values", "--set-json", "--set-file")
    for path in list_files(arguments):
        file_settings = context.read_values(locate(path, context)) if "$" not in path else None
        if file_settings is None:
            is_incomplete = True
        else:
            settings.update(file_settings)
    for assignment in assignments:
        key, equals, value = assignment.partition("=")
        if equals and len(assignment) < 200 and is_public_value(value.strip().strip("'\"")):
            settings[key.strip()] = value.strip().strip("'\"")
    if arguments.has("--post-renderer"):
        return None
    if is_incomplete and not any(_LIKELY.search(assignment.partition("=")[0]) for assignment in assignments):
        return None
    return [f"{key}={value}" for key, value in settings.items()]


def split_settings(value: str) -> list[str]:
    """Split `a=b,c=d` at commas, except for escaped ones and those in braces or references."""
    if "," not in value:
        return [str(value)]
    settings, level, setting, previous = [], 0, "", ""
    for char in value:
        level += {"{": 1, "(": 1, "}": -1, ")": -1}.get(char, 0)
        if char == "," and level <= 0 and previous != "\\":
            settings.append(setting)
            setting = ""
        else:
            setting += char
        previous = char
    return [*settings, setting]
