"""Load the editions of compliance frameworks from `frameworks.yaml`, and find the clauses that controls refer to."""

from collections.abc import Iterable, Mapping
from functools import cache
from pathlib import Path

import msgspec

from auditor.errors import UsageError
from auditor.model.framework import Clause, Framework, Relationship
from auditor.model.record import Record
from auditor.readers.text.decode import did_you_mean
from auditor.readers.text.word_lists import load_table

FILE = Path(__file__).with_name("frameworks.yaml")
_RESERVED_PREFIXES = dict.fromkeys(("n", "ni", "nis"), "nist-800-53-r5")
"""Beginnings of several IDs that commands and METADATA already use for one edition."""


class _Clause(Record, frozen=True, kw_only=True):
    text: str
    supports: list[str] = []
    partially_supports: list[str] = []
    evidence_for: list[str] = []


class _Framework(Record, frozen=True, kw_only=True):
    title: str
    short: str
    edition: str
    url: str
    clauses: dict[str, _Clause]


@cache
def frameworks(file: Path = FILE) -> dict[str, Framework]:
    """Return all editions by their ID, such as `soc2-tsc-2017-2022`, in the order of the file."""
    raw = msgspec.convert(load_table(file), dict[str, _Framework])
    return {key: _framework(value) for key, value in raw.items()}


def _framework(raw: _Framework) -> Framework:
    clauses = {name: Clause(text=clause.text, families=_families(clause)) for name, clause in raw.clauses.items()}
    return Framework(title=raw.title, short=raw.short, edition=raw.edition, url=raw.url, clauses=clauses)


def _families(clause: _Clause) -> dict[str, Relationship]:
    """Return the relationship of the clause to each control family. If a family is listed more than once, the strongest
    one counts."""
    relationships: dict[str, Relationship] = {}
    relationships.update(dict.fromkeys(clause.evidence_for, "evidence_for"))
    relationships.update(dict.fromkeys(clause.partially_supports, "partially_supports"))
    relationships.update(dict.fromkeys(clause.supports, "supports"))
    return dict(sorted(relationships.items()))


def edition(name: str) -> str:
    """Return the ID of the edition that begins with `name`: `soc2` stands for `soc2-tsc-2017-2022`. Raises UsageError
    if none or several do."""
    editions = frameworks()
    if name in editions:
        return name
    if name in _RESERVED_PREFIXES:
        return _RESERVED_PREFIXES[name]
    candidates = [key for key in editions if name and key.startswith(name)]
    if len(candidates) == 1:
        return candidates[0]
    if candidates:
        raise UsageError(f"Several frameworks begin with `{name}`.", f"Use one of: {', '.join(candidates)}.")
    raise UsageError(
        f"There is no framework `{name}`.", did_you_mean(name, editions) or f"Use one of: {', '.join(editions)}."
    )


def normalize(references: Mapping[str, Iterable[str]]) -> dict[str, list[str]]:
    """Return `frameworks` of METADATA with complete edition IDs, and each clause once. Frameworks that only the user's
    policies define are unchanged."""
    normalized: dict[str, list[str]] = {}
    for name, clauses in references.items():
        try:
            key = edition(name)
        except UsageError:
            key = name
        normalized[key] = list(dict.fromkeys([*normalized.get(key, []), *clauses]))
    return normalized


def unknown_references(references: Mapping[str, Iterable[str]]) -> list[str]:
    """Return a message for each edition and clause that `frameworks` of METADATA refers to and that does not exist."""
    editions, messages = frameworks(), []
    for name, clauses in references.items():
        try:
            key = edition(name)
        except UsageError as error:
            messages.append(f"{error} ({error.hint})")
            continue
        for clause in clauses:
            if clause not in editions[key].clauses:
                messages.append(
                    f"{key} has no clause `{clause}` here ({did_you_mean(clause, editions[key].clauses) or f'see {editions[key].url}'})"
                )
    return messages


def cited_frameworks(references: Iterable[Mapping[str, Iterable[str]]], file: Path = FILE) -> dict[str, Framework]:
    """Return the editions that controls refer to, with only those clauses. `references` are the normalized `frameworks`
    of each control."""
    clauses_by_edition: dict[str, set[str]] = {}
    for control_references in references:
        for key, clauses in control_references.items():
            clauses_by_edition.setdefault(key, set()).update(clauses)
    return {
        key: msgspec.structs.replace(
            framework,
            clauses={name: clause for name, clause in framework.clauses.items() if name in clauses_by_edition[key]},
        )
        for key, framework in frameworks(file).items()
        if key in clauses_by_edition
    }
