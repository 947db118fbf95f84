"""Compare the settings of a delivery or workload with the closed lists in this folder.

A path has no list indexes, but the `kind` of an item is a part of it. A listed pattern matches a path with everything
below it, or `PATH=VALUE`.
"""

import re
from collections.abc import Callable, Iterator

from auditor.analysis.reconciliation.exemptions import hash_content
from auditor.readers.text.word_lists import WordLists
from auditor.readers.text.yaml import Node

DELIVERIES = WordLists(__file__, "deliveries.yaml")
DIGESTS = WordLists(__file__, "digests.yaml")
KYVERNO = WordLists(__file__, "kyverno.yaml")
ROLLOUTS = WordLists(__file__, "rollouts.yaml")
_FILES = (DELIVERIES, DIGESTS, KYVERNO, ROLLOUTS)
CLOSED = {part: lists for lists in _FILES for part in lists.mapping("closed")}
"""Part in which each value must be listed -> the file that closes it."""
_LISTED = "|".join(f"(?:{each})" for lists in _FILES for each in sorted(lists.words("listed")))
_MAX_LENGTH = 2000
_NAMING_KEYS = ("jqPathExpressions", "jsonPointers", "kinds", "managedFieldsManagers", "syncOptions")
"""Keys whose values name a field, kind or option. Any other value can be a secret."""
_NAME = re.compile(r"[\w./*\[\]~-]{0,100}(?:=[\w./*\[\]~-]{1,100})?")


def list_unlisted_settings(root: Node, fill: Callable[[str], str] = str) -> Iterator[tuple[str, Node, str]]:
    """Yield each closed part that has unlisted values, with the first of them and a hash of all. The name of this
    setting follows the part after a space."""
    found: dict[str, list[tuple[str, Node]]] = {}
    pending, seen = [("", root)], set[tuple[str, int]]()
    while pending:
        path, node = pending.pop()
        part = next((each for each in CLOSED if f"{path}.".startswith((f"{each}.", f"{each}/"))), "")
        is_relevant = not _is_below_listed(path) if part else any(each.startswith(path) for each in CLOSED)
        if node.is_null or not is_relevant or (path, id(node.entries or node.items or node)) in seen:
            continue
        seen.add((path, id(node.entries or node.items or node)))  # YAML aliases repeat nodes
        children = list(node.pairs())
        children += [(item.text_at("kind"), item) for item in node.children()]
        pending += [(f"{path}.{key}".strip("."), child) for key, child in reversed(children)]
        if part and node.kind == "scalar" and not _is_listed(setting := f"{path}={fill(node.text)}"):
            found.setdefault(part, []).append((setting, node))
    for part, settings in found.items():
        yield (
            f"{part} {_name_setting(settings[0][0], part)}".strip(),
            settings[0][1],
            hash_content("\n".join(text for text, _ in settings)),
        )


def _name_setting(setting: str, part: str) -> str:
    path = setting.partition("=")[0]
    name = (setting if path.endswith(_NAMING_KEYS) else path)[len(part) + 1 :]
    return next(_NAME.finditer(name))[0]


def _is_below_listed(path: str) -> bool:
    """A key can have dots, such as `timeout.reconciliation`, so no node may exist for the listed part of its path."""
    return any(_is_listed(path[: end.start()]) for end in re.finditer(r"\.|$", path[: _MAX_LENGTH + 1]))


def _is_listed(text: str) -> bool:
    return len(text) <= _MAX_LENGTH and re.fullmatch(_LISTED, text, re.DOTALL) is not None
