"""The files and folders that `auditor.yaml` refers to."""

import posixpath
from collections.abc import Iterator

from msgspec import Struct

from auditor.readers.text.yaml import Node, TextError, parse

PATH_KEYS = frozenset({"path", "paths", "manifests", "values", "rendered", "trusted_root", "public_key"})
"""Keys whose values are paths."""


class ConfiguredPath(Struct, frozen=True):
    """A path in `auditor.yaml`."""

    setting: str
    """Name of the setting, such as `sources.helm.charts.path`."""
    text: str
    """The path as it is written."""
    line: int

    @property
    def path(self) -> str:
        """Return the path as reports print it."""
        return posixpath.normpath(self.text)

    @property
    def is_chart(self) -> bool:
        return self.setting == "sources.helm.charts.path"

    def fix(self, file: str, new_path: str) -> str:
        """Return the instruction to use another path, which is "" if it is unknown. `file`: the name of
        `auditor.yaml`."""
        if not new_path:
            return f"In `{file}:{self.line}`, replace `{self.text}` with the new path, or remove it."
        return f"In `{file}:{self.line}`, replace `{self.text}` with `{new_path}`."


def parse_settings(text: str | bytes) -> Node | None:
    """Return the settings in the text of `auditor.yaml`. None if it is empty or invalid."""
    try:
        return next(iter(parse(text)), None)
    except TextError:
        return None


def configured_paths(settings: Node | None) -> list[ConfiguredPath]:
    """Return the paths of sources and public keys, without globs."""
    sections = (("sources",), ("scope", "signers"))
    nodes = ((".".join(keys), settings and settings.get(*keys)) for keys in sections)
    return [path for name, node in nodes if node is not None for path in _paths(node, name)]


def _paths(node: Node, setting: str) -> Iterator[ConfiguredPath]:
    for item in node.children():
        yield from _paths(item, setting)
    for key, value in node.pairs():
        if key != "set":
            yield from _paths(value, f"{setting}.{key}")
    if node.text and setting.rpartition(".")[2] in PATH_KEYS and not set(node.text) & set("*?[{"):
        yield ConfiguredPath(setting, node.text, node.line)
