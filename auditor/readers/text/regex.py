"""Compile regular expressions on first use, because few files need them."""

import re
from collections.abc import Iterable
from functools import cached_property
from typing import Any, AnyStr, cast


class _CopiedAttribute:
    """Copies an attribute from the compiled pattern on first use. `__getattr__` would slow down every later use."""

    def __set_name__(self, owner: type, name: str) -> None:
        self._name = name

    def __get__(self, pattern: _LazyPattern[Any] | None, owner: type) -> Any:
        if pattern is None:
            return self
        attribute = getattr(pattern._compiled, self._name)  # noqa: SLF001
        setattr(pattern, self._name, attribute)
        return attribute


class _LazyPattern[AnyStr: (bytes, str)]:
    """A regular expression that is compiled on first use."""

    match, fullmatch, search, findall, finditer, scanner = (_CopiedAttribute() for _ in range(6))
    split, sub, subn, flags, groups, groupindex = (_CopiedAttribute() for _ in range(6))

    def __init__(self, text: AnyStr, flags: int) -> None:
        self.pattern: AnyStr = text
        self._flags = flags

    @cached_property
    def _compiled(self) -> re.Pattern[AnyStr]:
        return re.compile(self.pattern, self._flags)


def join_alternatives(words: Iterable[str]) -> str:
    """Return a pattern for one of these words. They are grouped by their initial, which makes a search twice as fast."""
    endings: dict[str, list[str]] = {}
    for word in words:
        endings.setdefault(re.escape(word[0]), []).append(re.escape(word[1:]))
    return "(?:" + "|".join(f"{initial}(?:{'|'.join(rest)})" for initial, rest in endings.items()) + ")"


def compile_lazily[AnyStr: (bytes, str)](text: AnyStr, flags: int = 0) -> re.Pattern[AnyStr]:
    """Like re.compile, but compile the pattern on first use. Call its methods: the functions of `re` do not accept
    it."""
    return cast("re.Pattern[AnyStr]", _LazyPattern(text, flags))
