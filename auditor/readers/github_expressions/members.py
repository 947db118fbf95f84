"""Read members of lists and dictionaries."""

import math
from collections.abc import Sequence

from auditor.readers.github_expressions.conversions import fold_case, get_options, overlap, to_number
from auditor.readers.github_expressions.values import ANYTHING, Anything, Member, Prefix, Value, Values, to_text


def read_members(value: Value, keys: Sequence[Values | None]) -> list[Value]:
    """Return the possible values of a member. None among the keys stands for the filter `.*`."""
    values = [value]
    for index, key in enumerate(keys):
        if key is None:
            return [_filter(value, keys[index:]) for value in values]
        values = [
            option
            for value in values
            for name in key.options
            for member in _find_members(value, name) or [None]
            for option in get_options(member)
        ]
    return values


def _find_members(value: Value, key: Value) -> list[Member]:
    """Return the members that a key can select. None is one of them if the key may select nothing."""
    if isinstance(value, Anything):
        return [ANYTHING]
    if isinstance(key, (Prefix, Anything)):
        if isinstance(value, dict):
            return [*(member for name, member in value.items() if overlap(to_text(key), name)), None]
        return [*value, None] if isinstance(value, list) else []
    if isinstance(value, dict) and not isinstance(key, (list, dict)):
        name = fold_case(str(to_text(key)))
        return [member for other, member in value.items() if fold_case(other) == name][-1:]
    index = to_number(key)
    return [value[math.floor(index)]] if isinstance(value, list) and 0 <= index < len(value) else []


def _filter(value: Value, keys: Sequence[Values | None]) -> Value:
    """Return the list that a filter selects. The keys after the filter apply to each element."""
    members: list[Member] = [value]
    for key in keys:
        selected: list[Member] = []
        for member in members:
            options = get_options(member)
            if len(options) != 1:
                if any(isinstance(option, (list, dict, Anything)) for option in options):
                    return ANYTHING
                continue
            if isinstance(options[0], Anything) or (key and len(key.options) != 1):
                return ANYTHING
            if key is None:
                selected += _list_members(options[0])
            elif isinstance(key.options[0], (Prefix, Anything)):
                return ANYTHING
            else:
                selected += _find_members(options[0], key.options[0])
        members = selected
    return members


def _list_members(value: Value) -> list[Member]:
    if isinstance(value, dict):
        return list(value.values())
    return value if isinstance(value, list) else []
