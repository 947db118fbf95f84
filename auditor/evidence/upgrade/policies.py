"""Translate the METADATA keys that the policies in a run of format 1 can have, such as `requires` for `reads`."""

import re
from typing import Any

import yaml

from auditor.model.control import ABSENT

_KEYS = {
    "population": ("subjects", ""),
    "requires": ("reads", ""),
    "finds": ("reads", ABSENT),
    "consults": ("looks_up", ""),
    "seeks": ("looks_up", ABSENT),
    "population_how": ("subjects_description", ""),
}
"""Key below `custom` -> the current key, and the mark that its fact types get there."""
_METADATA = re.compile(r"(?m)^# METADATA\s*\n((?:#.*\n)+)(?=package )")
_MAY_HAVE_KEY = re.compile(rf"[ {{](?:{'|'.join(_KEYS)}):")


def upgrade_metadata(source: str) -> str:
    """Return a policy with the current keys. An invalid block stays as it is, so that its reader reports the line."""
    block = _METADATA.search(source)
    if block is None or not _MAY_HAVE_KEY.search(block[1]):
        return source
    try:
        root: Any = yaml.compose(re.sub(r"(?m)^# ?", "", block[1]), yaml.SafeLoader)
        custom = next(value for key, value in root.value if key.value == "custom")
        custom.value = _translate(custom.value)
    except yaml.YAMLError, StopIteration, AttributeError, TypeError, ValueError:
        return source
    lines = "".join(f"# {line}\n" for line in yaml.serialize(root, allow_unicode=True).splitlines())
    return source[: block.start(1)] + lines + source[block.end(1) :]


def _translate(entries: list[tuple[yaml.Node, yaml.Node]]) -> list[tuple[yaml.Node, yaml.Node]]:
    """Return the entries of a mapping with their current keys. Two lists with the same key become one."""
    translated: dict[str, tuple[yaml.Node, yaml.Node]] = {}
    for key, value in entries:
        key.value, mark = _KEYS.get(key.value, (key.value, ""))
        for item in value.value if mark else ():
            item.value = mark + item.value
        if key.value in translated and translated[key.value][1].value:
            translated[key.value][1].value += value.value or []
        else:
            translated[key.value] = key, value
    return list(translated.values())
