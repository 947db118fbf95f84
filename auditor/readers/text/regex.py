"""Compile regular expressions on first use, because few files need them."""

from __future__ import annotations

import re
import sys
from collections.abc import Iterable, Iterator
from contextlib import contextmanager
from functools import cached_property
from typing import Any, AnyStr, Generic, cast

from auditor.readers.text import prepared

_KNOWS_COMPILER = sys.implementation.name == "cpython" and sys.version_info < (3, 14)
"""Python has no public way to store a compiled pattern. Run tests/package/test_startup_cache.py before you add a version."""

_IS_FUNCTION = 1
"""`inspect.CO_OPTIMIZED`, which the code of modules and classes lacks."""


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


class _LazyPattern(Generic[AnyStr]):
    """A regular expression that is compiled on first use."""

    match, fullmatch, search, findall, finditer, scanner = (_CopiedAttribute() for _ in range(6))
    split, sub, subn, flags, groups, groupindex = (_CopiedAttribute() for _ in range(6))

    def __init__(self, text: AnyStr, flags: int, *, is_constant: bool) -> None:
        self.pattern: AnyStr = text
        self._flags, self._is_constant = flags, is_constant

    @cached_property
    def _compiled(self) -> re.Pattern[AnyStr]:
        if self._is_constant and prepared.values.stored is not None and _KNOWS_COMPILER:
            *code, names = prepared.prepare(__file__, (repr(self.pattern), int(self._flags)), self._translate)
            return cast("re.Pattern[AnyStr]", sys.modules["_sre"].compile(self.pattern, *code, tuple(names)))
        return re.compile(self.pattern, self._flags)

    def _translate(self) -> list[Any]:
        """Return the arguments from which `re.compile` creates the pattern. Computing them takes nearly all its time."""
        flags = int(self._flags)
        tree = sys.modules["re._parser"].parse(self.pattern, flags)
        code: list[int] = sys.modules["re._compiler"]._code(tree, flags)  # noqa: SLF001
        state: Any = tree.state
        names: dict[int, str] = {number: name for name, number in state.groupdict.items()}
        return [
            flags | state.flags,
            [*map(int, code)],
            state.groups - 1,
            state.groupdict,
            [*map(names.get, range(state.groups))],
        ]


@contextmanager
def prepare_imported_patterns() -> Iterator[None]:
    """Use the startup cache also for the patterns that libraries compile while they are imported."""
    original = re.compile

    def compile_pattern(pattern: Any, flags: int = 0) -> re.Pattern[Any]:
        if sys._getframe(1).f_code.co_flags & _IS_FUNCTION or type(pattern) not in {str, bytes}:  # noqa: SLF001
            return original(pattern, flags)
        return _LazyPattern(pattern, flags, is_constant=True)._compiled  # noqa: SLF001

    re.compile = compile_pattern
    try:
        yield
    finally:
        re.compile = original


def join_alternatives(words: Iterable[str]) -> str:
    """Return a pattern for one of these words. They are grouped by their initial, which makes a search twice as fast."""
    endings: dict[str, list[str]] = {}
    for word in words:
        endings.setdefault(re.escape(word[0]), []).append(re.escape(word[1:]))
    return "(?:" + "|".join(f"{initial}(?:{'|'.join(rest)})" for initial, rest in endings.items()) + ")"


def compile_lazily(text: AnyStr, flags: int = 0) -> re.Pattern[AnyStr]:
    """Like re.compile, but compile the pattern on first use. Call its methods: the functions of `re` do not accept
    it. The startup cache keeps only the constants of modules, because other patterns can contain audited text."""
    is_constant = sys._getframe(1).f_code.co_name == "<module>"  # noqa: SLF001
    return cast("re.Pattern[AnyStr]", _LazyPattern(text, flags, is_constant=is_constant))
