"""Find stored runs that contain a secret, because the version that wrote them did not recognize it."""

import hashlib
import json
from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator
from typing import Any

import msgspec
from msgspec import Struct

from auditor.config import redact_configuration
from auditor.evidence.redaction import without_secrets
from auditor.evidence.upgrade.quotations import list_quoted_lines
from auditor.model.configuration import Scope
from auditor.model.evidence import KINDS, Evidence
from auditor.model.formats import FIRST_FORMAT
from auditor.model.run import Run
from auditor.readers.text import redact
from auditor.runs.register.storing import list_names, load_records
from auditor.runs.store import Store, references
from auditor.runs.store.contents import REGISTER


class SecretLocation(Struct, frozen=True):
    """Where a store contains a secret. It does not contain the secret."""

    location: str
    """A line of a file, a fact, a request, or the part of the store."""
    runs: list[int] = []
    readings: list[int] = []
    """Readings of the register of changes."""


def find_recognized(store: Store, progress: Callable[[str], None]) -> list[SecretLocation]:
    """Return the secrets that this version would have redacted. Raises StoreError."""
    runs: dict[str, list[int]] = defaultdict(list)
    has_secret: dict[bytes, bool] = {}
    for run in _remaining_runs(store, progress):
        evidence = store.evidence(run)
        found = [*_find_in_facts(evidence)]
        if run.format == FIRST_FORMAT:
            found += _find_in_quoted_lines(store.stored_evidence(run), evidence.scope)
        found += (
            name
            for name, text in store.configuration(run).items()
            if redact_configuration(text, evidence.scope) != text
        )
        for answer in store.answers(run):
            if (digest := hashlib.sha256(answer.body).digest()) not in has_secret:
                has_secret[digest] = bool(redact.find_secrets(answer.body.decode(errors="replace")))
            found += [answer.request] if has_secret[digest] else []
        for location in dict.fromkeys(map(redact.remove_secrets, found)):
            runs[location].append(run.number)
    return [SecretLocation(location, numbers) for location, numbers in sorted(runs.items(), key=_by_line)]


def _by_line(entry: tuple[str, list[int]]) -> tuple[str, int]:
    file, _, line = entry[0].rpartition(":")
    return (file, int(line)) if line.isdecimal() else (entry[0], 0)


def _find_in_quoted_lines(stored: dict[str, Any], scope: Scope) -> Iterator[str]:
    """Yield the location of each secret in the source lines that evidence of an earlier format contains."""
    for source, by_number in list_quoted_lines(stored):
        lines = [line.replace("\n", " ") for line in by_number.values()]
        text = "\n".join(lines)
        masked = redact_configuration(text, scope) if source["kind"] == "configuration" else redact.remove_secrets(text)
        versions = zip(by_number, lines, masked.split("\n"), strict=False)
        yield from (f"{source['uri']}:{number}" for number, old, new in versions if old != new)


def _find_in_facts(evidence: Evidence) -> Iterator[str]:
    for kind in KINDS:
        for facts in (getattr(evidence, kind), getattr(evidence.live, kind)):
            yield from (f"{kind} {identity}" for identity, fact in facts.items() if without_secrets(fact) is not fact)
    yield from (f"{gap.kind} {gap.path}" for gap in evidence.gaps if without_secrets(gap) is not gap)


def find_value(store: Store, value: str, progress: Callable[[str], None]) -> list[SecretLocation]:
    """Return the runs and readings that contain a value. Raises StoreError."""
    forms = {value, json.dumps(value)[1:-1], json.dumps(value, ensure_ascii=False)[1:-1]}
    spellings = [form.encode(errors="replace") for form in forms]
    searched: dict[tuple[str, str], bool] = {}

    def has_value(data: bytes) -> bool:
        return any(spelling in data for spelling in spellings)

    def contains(month: str, names: Iterable[str]) -> bool:
        keys = [(month, name) for name in names]
        new = [key for key in keys if key not in searched]
        searched.update(zip(new, map(has_value, store.contents(month, [name for _, name in new])), strict=True))
        return any(searched[key] for key in keys)

    runs = [
        run.number
        for run in _remaining_runs(store, progress)
        if has_value(msgspec.json.encode(run)) or contains(run.month, references.referenced_names(store, run))
    ]
    readings = [
        record.number
        for record in load_records(store)
        if contains(
            REGISTER,
            [*list_names(record), *references.response_names(store, REGISTER, [*filter(None, [record.answers])])],
        )
    ]
    found = [SecretLocation("evidence, report or responses", runs), SecretLocation("register of changes", [], readings)]
    return [location for location in found if location.runs or location.readings]


def _remaining_runs(store: Store, progress: Callable[[str], None]) -> Iterator[Run]:
    runs, pruned = store.runs(), set(store.pruned_months())
    for run in runs:
        if run.month not in pruned:
            progress(f"run {run.number} of {len(runs)}")
            yield run
