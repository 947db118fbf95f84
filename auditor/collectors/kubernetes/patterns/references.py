"""All image references that a declared pattern can match, as an automaton with four tapes.

An image can be written in four ways, and each admission controller compares its patterns with another one:

COMPLETED, for Kyverno's ClusterPolicy: with the registry, without the tag if there is a digest, and with `latest` if
there is neither.

WRITTEN, for Kyverno's ImageValidatingPolicy: the reference as written.

RESOLVED, for policy-controller's ClusterImagePolicy: with the registry and always with the digest. Its mutating webhook
resolves tags, and its validating webhook rejects references without a digest.

NAMED, for Connaisseur: with the registry, tag and digest, and with `latest` if there is neither.

Only valid references count. `*` in a declared pattern stands for valid characters of a registry and repository.
"""

import string
from collections.abc import Iterator
from typing import Literal

from msgspec import Struct

from auditor.collectors.kubernetes.patterns.automata import Move, matches
from auditor.readers.text.images import DEFAULT_REGISTRY, split

Form = Literal["tag", "digest"]

_HUB = "index.docker.io/"

_ALNUM = string.ascii_lowercase + string.digits
_HEX = "0abcdef123456789"
_WORD = string.ascii_lowercase + string.digits + string.ascii_uppercase + "_"
_TAG = _WORD + ".-"
_DIGEST_LENGTH = 64
_LATEST = "latest"
_ALGORITHM = "sha256:"

COMPLETED, WRITTEN, RESOLVED, NAMED = range(4)
TAPES = 4
_TAGGED = 1 << COMPLETED | 1 << WRITTEN | 1 << NAMED
_ADDED = 1 << COMPLETED | 1 << NAMED
_KEPT = 1 << WRITTEN | 1 << NAMED
_PINNED = 1 << RESOLVED

State = tuple[str, int, str]
"""(phase, position, state of the grammar). The phases are `name` (position in the pattern), `latest`, `tag`, `ignored
tag`, `algorithm`, `hex` and `resolved` (number of characters read)."""
Spelling = tuple[str, str, tuple[str, str, str, str]]
"""(remaining pattern, state of the grammar, text that is already on each tape)."""

# grammar of registry and path: state -> [(characters, next state)]
_GRAMMAR: dict[str, list[tuple[str, str]]] = {
    "host": [(_ALNUM, "label")],
    "label": [(_ALNUM + "-", "label"), (".", "dot"), (":", "colon")],
    "dot": [(_ALNUM, "dotted")],
    "dotted": [(_ALNUM + "-", "dotted"), (".", "dot"), (":", "colon"), ("/", "component")],
    "colon": [(string.digits, "port")],
    "port": [(string.digits, "port"), ("/", "component")],
    "component": [(_ALNUM, "path")],
    "path": [(_ALNUM, "path"), (".", "component"), ("_", "underscore"), ("-", "dash"), ("/", "component")],
    "underscore": [(_ALNUM, "path"), ("_", "component")],
    "dash": [(_ALNUM, "path"), ("-", "dash")],
}


class Language(Struct, frozen=True):
    """The references that a pattern matches with a tag, or with a digest."""

    form: Form
    spellings: tuple[Spelling, ...]
    """The ways in which the reference can begin."""
    resolves: bool = True
    """Whether any patterns are compared with RESOLVED. If not, this tape is incomplete."""

    def starts(self) -> Iterator[tuple[tuple[int, State], tuple[str, str, str, str]]]:
        for index, (_, grammar, written) in enumerate(self.spellings):
            yield (index, ("name", 0, grammar)), written

    def is_accepting(self, state: tuple[int, State]) -> bool:
        phase, position, _ = state[1]
        return (phase, position) in {("latest", len(_LATEST)), ("hex", _DIGEST_LENGTH)} or (
            phase == "tag" and position > 0
        )

    def moves(self, state: tuple[int, State]) -> Iterator[tuple[Move, tuple[int, State]]]:
        index, (phase, position, grammar) = state
        if phase == "name":
            pattern = self.spellings[index][0]
            for move, following in _name(pattern, position, grammar):
                yield move, (index, following)
            if grammar == "path" and not pattern[position:].strip("*"):
                for move, following in (
                    _digest_transitions(0) if self.form == "tag" and self.resolves else _ends(self.form)
                ):
                    yield move, (index, following)
        else:
            for move, following in _suffix(phase, position):
                yield move, (index, following)


def _name(pattern: str, position: int, grammar: str) -> Iterator[tuple[Move, State]]:
    while True:
        if position >= len(pattern):
            return
        wild = pattern[position] == "*"
        for chars, following in _GRAMMAR[grammar]:
            if wild:
                yield Move(chars), ("name", position, following)
            elif pattern[position] == "?":
                yield Move(chars), ("name", position + 1, following)
            elif pattern[position] in chars or (
                grammar in {"host", "label", "dot", "dotted"} and pattern[position].lower() in chars
            ):
                yield Move(pattern[position]), ("name", position + 1, following)
        if not wild:
            return
        position += 1  # `*` matches no further characters


def _ends(form: Form) -> Iterator[tuple[Move, State]]:
    if form == "tag":
        yield Move(":", _TAGGED), ("tag", 0, "")
        yield Move(":", _ADDED), ("latest", 0, "")
    else:
        yield Move("@"), ("algorithm", 0, "")
        yield Move(":", _KEPT), ("ignored tag", 0, "")


def _digest_transitions(position: int) -> Iterator[tuple[Move, State]]:
    """Return the transitions for the digest of a tag. They write only to the RESOLVED tape."""
    marks = "@" + _ALGORITHM
    if position == len(marks) + _DIGEST_LENGTH:
        yield from _ends("tag")
    else:
        yield Move(marks[position] if position < len(marks) else _HEX, _PINNED), ("resolved", position + 1, "")


def _suffix(phase: str, position: int) -> Iterator[tuple[Move, State]]:
    if phase == "tag":
        yield Move(_TAG if position else _WORD, _TAGGED), ("tag", 1, "")
    elif phase == "resolved":
        yield from _digest_transitions(position)
    elif phase == "latest" and position < len(_LATEST):
        yield Move(_LATEST[position], _ADDED), ("latest", position + 1, "")
    elif phase == "ignored tag":
        yield Move(_TAG if position else _WORD, _KEPT), ("ignored tag", 1, "")
        if position:
            yield Move("@"), ("algorithm", 0, "")
    elif phase == "algorithm":
        yield (
            Move(_ALGORITHM[position]),
            ("hex", 0, "") if position == len(_ALGORITHM) - 1 else ("algorithm", position + 1, ""),
        )
    elif phase == "hex" and position < _DIGEST_LENGTH:
        yield Move(_HEX), ("hex", position + 1, "")


def language(
    pattern: str,
    form: Form,
    *,
    default_registry: str = DEFAULT_REGISTRY,
    adds_registry: bool = True,
    resolves: bool = True,
) -> Language:
    """Return the references that a declared pattern matches with a tag, or with a digest.

    Images of Docker Hub can be written without the registry, and official ones also without `library/`.
    `default_registry` and `adds_registry` are settings of Kyverno. The other admission controllers always use
    `index.docker.io/REPOSITORY`.
    """
    pattern = split(pattern)[0]
    added = default_registry + "/" if adds_registry else ""
    full = DEFAULT_REGISTRY + "/"
    head, slash, rest = pattern.partition("/")
    anywhere: Spelling = (pattern, "host", ("", "", "", ""))
    if "*" in head and matches(head, DEFAULT_REGISTRY):
        return Language(form, (anywhere, (rest if slash else pattern, "component", (added, "", _HUB, _HUB))), resolves)
    rest = pattern.removeprefix(full) if pattern.startswith(full) else "" if has_registry(pattern) else pattern
    if not rest:
        return Language(form, (anywhere,), resolves)
    names = [rest]
    if rest.startswith("library/"):
        names.append(rest.removeprefix("library/"))
    elif "/" not in rest and "*" not in rest:
        names.append("library/" + rest)
    spellings: list[Spelling] = []
    for name in names:
        hub = _HUB if "/" in name or "*" in name else _HUB + "library/"
        spellings += [(name, "component", (full, full, hub, hub)), (name, "component", (added, "", hub, hub))]
    return Language(form, tuple(spellings), resolves)


def has_registry(pattern: str) -> bool:
    """Return whether a declared pattern starts with a registry, according to Kyverno's rules. A first part with a
    wildcard can be one."""
    head, slash, _ = pattern.partition("/")
    return "*" in head or (bool(slash) and ("." in head or ":" in head or head == "localhost" or head != head.lower()))
