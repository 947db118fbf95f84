"""Load lists of words, such as options of programs, from YAML files beside the code that uses them."""

from pathlib import Path

import msgspec
import yaml

try:
    from yaml import CBaseLoader as _Loader
except ImportError:  # PyYAML without libyaml
    from yaml import BaseLoader as _Loader  # type: ignore[assignment]


def load_table(file: Path) -> object:
    """Return the content of a YAML file of this package, without locations. All scalars are strings."""
    return parse_table(file.read_bytes())


def parse_table(data: bytes) -> object:
    """Parse a table in half the time of `yaml.load`."""
    anchors: dict[str | None, object] = {}
    levels: list[tuple[str | None, list[object]]] = [(None, [])]
    value: object
    for event in iter(_Loader(data).get_event, None):
        if isinstance(event, yaml.ScalarEvent):
            anchor, value = event.anchor, event.value
        elif isinstance(event, yaml.CollectionEndEvent):
            anchor, items = levels.pop()
            is_mapping = isinstance(event, yaml.MappingEndEvent)
            value = dict(zip(items[::2], items[1::2], strict=True)) if is_mapping else items
        elif isinstance(event, yaml.AliasEvent):
            anchor, value = None, anchors[event.anchor]
        else:
            if isinstance(event, yaml.CollectionStartEvent):
                levels.append((event.anchor, []))
            continue
        anchors[anchor] = value
        levels[-1][1].append(value)
    return levels[0][1][0]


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
