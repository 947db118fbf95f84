"""Adapt suggested settings to an `auditor.yaml` that has `scope`, where a second `scope` would be a duplicate key."""

import re
from collections.abc import Container

from msgspec.structs import replace

from auditor.model.gap import Gap

_LINE = re.compile(r"scope: \{(\w+): (?:\{(\w+): )?\[(.+)\]\}\}?")
_IN_HINT = re.compile(r"`(scope: \{[^`]+)` to auditor\.yaml|them to auditor\.yaml: `(scope: \{[^`]+)`")


def nest_line(line: str, keys: Container[str]) -> tuple[str, str]:
    """Return the part of a line for `scope` that auditor.yaml lacks, and the key that it belongs to. `keys`: the paths
    of the settings below `scope`."""
    match = _LINE.fullmatch(line)
    if match is None:
        return line, ""
    if match[2] and match[1] in keys:
        return f"{match[2]}: [{match[3]}]", f"scope.{match[1]}"
    return line.removeprefix("scope: {").removesuffix("}"), "scope"


def place_exclusion(line: str, keys: Container[str]) -> tuple[str, str]:
    """Return what to do with a line for `excluded_jobs` in a file that has `scope`, and the part that the file lacks."""
    setting, parent = nest_line(line, keys)
    if "production.excluded_jobs" in keys:
        entry = setting.removeprefix("excluded_jobs: [").removesuffix("]")
        return "add this entry to `scope.production.excluded_jobs`", entry
    return f"add this line under `{parent}`", setting


def describe_entry(line: str, keys: Container[str]) -> str:
    """Return what to add where for a line that sets a list in `scope`: the line, or only its entry if the list exists.
    Return "" for any other text."""
    match = _LINE.fullmatch(line)
    if match is None:
        return ""
    key = ".".join(filter(None, [match[1], match[2]]))
    if key in keys or (key == "production.jobs" and "production.excluded_jobs" in keys):  # hints offer both lists
        return f"`{match[3]}` to the list `scope.{key}` in auditor.yaml"
    return "`{}` under `{}` in auditor.yaml".format(*nest_line(line, keys))


def adapt_hint(hint: str, keys: Container[str]) -> str:
    """Return a hint that names only what auditor.yaml lacks."""
    return _IN_HINT.sub(lambda match: describe_entry(match[1] or match[2], keys) or match[0], hint)


def adapt_gap(gap: Gap, keys: Container[str]) -> Gap:
    """Return a gap with an adapted hint."""
    return replace(gap, hint=adapt_hint(gap.hint, keys)) if "`scope: {" in gap.hint else gap
