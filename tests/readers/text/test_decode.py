"""From YAML to records: what does not fit has its place, and the next step where it can be guessed."""

from typing import Literal

import msgspec
import pytest

from auditor.model.record import Record
from auditor.readers.text.decode import Mismatch, decode_node, did_you_mean
from auditor.readers.text.yaml import parse


class Inner(Record, frozen=True, kw_only=True):
    name: str
    count: int = 1


class Outer(Record, frozen=True, kw_only=True):
    inner: Inner | None = None
    several: list[Inner] = []
    by_name: dict[str, str] = {}
    choice: Literal["one", "two"] = "one"
    paths: str | list[str] = "."
    share: float = 0.5
    flag: bool = False


def test_what_fits_is_decoded():
    """Records, lists, mappings, unions and scalars; text takes the raw text of any scalar; an empty optional value is its default."""
    text = "inner: {name: 012}\nseveral: [{name: x, count: 2}]\nby_name: {a: yes}\nchoice: two\npaths: [a]\nshare: 1\nflag: on\n"
    assert decode_node(Outer, parse(text)[0]) == Outer(
        inner=Inner(name="012"),
        several=[Inner(name="x", count=2)],
        by_name={"a": "yes"},
        choice="two",
        paths=["a"],
        share=1,
        flag=True,
    )
    assert decode_node(Outer, parse("inner:\nseveral: ~\n")[0]) == Outer()


@pytest.mark.parametrize(
    ("text", "line", "message", "hint"),
    [
        ("inner:\n  nmae: x\n", 2, "unknown key `nmae` in inner", "Did you mean `name`?"),
        ("inner:\n  zzz: x\n", 2, "unknown key `zzz` in inner", "Known keys: name, count."),
        ("inner: {count: 1}\n", 1, "missing key `name` in inner", ""),
        ("inner: {name: x, count: many}\n", 1, "inner.count must be an integer, not `many`", ""),
        ("inner: {name: [x]}\n", 1, "inner.name must be text, not a list", ""),
        ("\nseveral: x\n", 2, "several must be a list, not `x`", "Write `[x]`."),
        ("by_name: [x]\n", 1, "by_name must be a mapping, not a list", ""),
        ("by_name: {a: 1,\n a: 2}\n", 2, "duplicate key `a` in by_name", "Combine both values under one key."),
        ("choice: tow\n", 1, "choice must be one of one, two", "Did you mean `two`?"),
        ("paths: {a: b}\n", 1, "paths must be text, not a mapping", "Put quotes around a text that contains `: `."),
        ("flag: perhaps\n", 1, "flag must be true or false, not `perhaps`", ""),
        ("- x\n", 1, "the document must be a mapping, not a list", ""),
    ],
)
def test_what_does_not_fit_says_where(text, line, message, hint):
    """The line, what was expected and found, and what was probably meant."""
    with pytest.raises(Mismatch) as caught:
        decode_node(Outer, parse(text)[0])
    assert (caught.value.line, caught.value.message, caught.value.hint) == (line, message, hint)


def test_a_word_far_from_all_is_not_guessed():
    """A wrong guess is worse than none."""
    assert did_you_mean("gate", ["quorum"]) == ""
    assert did_you_mean("qorum", ["quorum"]) == "Did you mean `quorum`?"


def test_records_stay_frozen():
    """What was decoded is not changed by who reads it."""
    with pytest.raises(AttributeError):
        decode_node(Inner, parse("name: x")[0]).name = "y"
    assert msgspec.structs.asdict(Inner(name="x")) == {"name": "x", "count": 1}
