"""Values with the origins of the parts that people can choose without a review."""

import itertools
import math
import re
from collections.abc import Iterable
from typing import Literal

from msgspec import UNSET, Struct
from msgspec.structs import replace

from auditor.model.facts.inputs import Input, InputOrigin, InputType
from auditor.model.place import At

MAX_TEXTS = 16
MAX_LENGTH = 2000
CHOSEN = "${{ ?"
"""Starts the mark of an origin in a text."""
OWN = "${{ own:"
"""Starts the mark of the run's own commit or ref. The name of the ref follows if it is known."""
FORK_ONLY = "fork"
"""`ValueOrigin.ref` of a value that is an input only if an outsider can choose it."""
STORED = re.compile(r"\$\{(SECRET|FILE)__(\w+)\}")
"""The mark of a secret, or of a file of another ref. They have no origin, because most commands only pass them on."""
_DERIVED = re.compile(r"(?:\$\{\{ \?[^{}]*\}\})+\$\{\}")
Form = Literal["lines", "line", "name", "word"]
_FORMS: tuple[Form, ...] = ("lines", "line", "name", "word")


class ValueOrigin(Struct, frozen=True):
    """Where a part of a value comes from. The fields are those of `Input`."""

    name: str
    origin: InputOrigin
    source: str
    at: At
    form: Form = "lines"
    """`lines`: any text; `line`: one without a line break; `name`: one without spaces, such as a branch; `word`: a number,
    commit ID or checked value, which can select code but cannot contain a command."""
    fixed: bool = True
    """Whether the value is determined when the run starts."""
    is_commit: bool = False
    ref: str = ""
    is_note: bool = False
    """Whether it is the quoted value of a description or annotation."""

    @property
    def mark(self) -> str:
        """The placeholder for the value in a text."""
        return f"{CHOSEN}{self.name} }}}}"

    def as_input(self, kind: InputType, at: At) -> Input:
        """Return the input of a job that uses the value at a location. A branch can move after the run has started."""
        return Input(
            type=kind,
            name=self.name,
            origin=self.origin,
            ref=self.ref,
            source=self.source,
            fixed=self.fixed and (kind != "code" or self.is_commit),
            entered=UNSET if (self.at.source, self.at.line) == (at.source, at.line) else self.at,
            at=at,
        )


class Traced(Struct, frozen=True):
    """The possible texts of a value. They contain the marks of its origins, and `$` for other unknown parts."""

    texts: tuple[str, ...]
    origins: tuple[ValueOrigin, ...] = ()

    @property
    def text(self) -> str:
        """The first possible text."""
        return self.texts[0]

    @property
    def free_texts(self) -> list[ValueOrigin]:
        """The origins that can contain a command."""
        return [origin for origin in self.origins if origin.form != "word"]

    def part(self, *texts: str) -> Traced:
        """Return parts of the texts, with their origins."""
        return Traced(texts, tuple(origin for origin in self.origins if any(origin.mark in text for text in texts)))

    def limit(self, form: Form) -> Traced:
        """Return the value after a check or filter that leaves one line or one word."""
        return Traced(self.texts, tuple(replace(o, form=max(form, o.form, key=_FORMS.index)) for o in self.origins))

    def doubt(self, reason: str) -> Traced:
        """Return the value if it is unknown whether it contains its origins."""
        return Traced(self.texts, tuple(replace(o, origin="unknown", source=reason) for o in self.origins))

    def only(self, *forms: Form) -> Traced:
        """Return the value with the origins of these forms."""
        return Traced(self.texts, tuple(origin for origin in self.origins if origin.form in forms))


EMPTY = Traced(("",))
OTHER = Traced(("${}",))
"""An unknown value that no person is known to choose."""


def plain(text: str) -> Traced:
    """Return a value without origins."""
    return Traced((text,))


def own_ref(name: str = "") -> Traced:
    """Return the commit or ref of the run."""
    return plain(f"{OWN}{name} }}}}")


def chosen(*origins: ValueOrigin) -> Traced:
    """Return a value that consists of one of these origins."""
    return Traced(tuple(dict.fromkeys(origin.mark for origin in origins)), origins) if origins else OTHER


def derive(values: Iterable[Traced]) -> Traced:
    """Return an unknown value that is computed from others."""
    origins = _unite_origins(values)
    return Traced(("".join(origin.mark for origin in origins) + OTHER.text,), origins) if origins else OTHER


def blend(values: Iterable[Traced]) -> Traced:
    """Return an unknown text that contains others, including their secrets and files."""
    values = list(values)
    marks = dict.fromkeys(match[0] for value in values for text in value.texts for match in STORED.finditer(text))
    derived = derive(values)
    return Traced((derived.text + "".join(marks),), derived.origins)


def is_derived(text: str) -> bool:
    """Return whether a text starts with the result of `derive`, in which the positions of the origins are unknown."""
    return _DERIVED.match(text) is not None


def has_data(value: Traced) -> bool:
    """Return whether someone may choose a part of a value."""
    return bool(value.origins) or any(map(STORED.search, value.texts))


def list_secrets(value: Traced) -> list[str]:
    """Return the names of the secrets in a value."""
    return [name for text in value.texts for kind, name in STORED.findall(text) if kind == "SECRET"]


def either(values: Iterable[Traced]) -> Traced:
    """Return a value that is one of several."""
    values = list(values)
    if len(values) < 2:
        return values[0] if values else EMPTY
    texts = tuple(dict.fromkeys(text for value in values for text in value.texts))
    return Traced(texts, _unite_origins(values)) if len(texts) <= MAX_TEXTS else blend(values)


def join(values: Iterable[Traced], separator: str = "") -> Traced:
    """Return the concatenation of values."""
    values = list(values)
    if len(values) < 2:
        return values[0] if values else EMPTY
    parts = [value.texts for value in values]
    if math.prod(map(len, parts)) > MAX_TEXTS:
        values = [blend([value]) if len(value.texts) > 1 else value for value in values]
        parts = [value.texts for value in values]
    texts = tuple(map(separator.join, itertools.product(*parts)))
    return Traced(texts, _unite_origins(values)) if max(map(len, texts)) <= MAX_LENGTH else blend(values)


def _unite_origins(values: Iterable[Traced]) -> tuple[ValueOrigin, ...]:
    origins = [origin for value in values for origin in value.origins]
    return tuple(dict.fromkeys(origins) if len(origins) > 1 else origins)
