"""Load lists of words, such as options of programs, from YAML files beside the code that uses them."""

from __future__ import annotations

from pathlib import Path

import msgspec
import yaml

try:
    from yaml import CBaseLoader as _Loader
except ImportError:  # PyYAML without libyaml
    from yaml import BaseLoader as _Loader  # type: ignore[assignment]


def load_table(file: Path) -> object:
    """Return the content of a YAML file of this package, without locations. All scalars are strings."""
    return yaml.load(file.read_bytes(), _Loader)  # noqa: S506 - this loader creates only strings, lists and mappings


class WordLists:
    """The lists of one YAML file. All words are strings, also `true` and `1`."""

    def __init__(self, module: str, name: str) -> None:
        """`module`: the `__file__` of the code that uses the lists; `name`: the YAML file in the same folder."""
        lists = load_table(Path(module).with_name(name))
        self._lists = msgspec.convert(lists, dict[str, list[str] | dict[str, str]])

    def words(self, name: str) -> frozenset[str]:
        """Return the words of a list."""
        return frozenset(msgspec.convert(self._lists[name], list[str]))

    def mapping(self, name: str) -> dict[str, str]:
        """Return a list in which each word has a value."""
        return msgspec.convert(self._lists[name], dict[str, str])
