"""Find the requests that GitHub refuses now, but answered for the same token in a stored run."""

from collections.abc import Collection, Iterator
from contextlib import suppress
from itertools import islice

from auditor.analysis.questions.doubts import MAX_DAYS_IF_HIDDEN
from auditor.api.runtime import Runtime
from auditor.api.store import lookup
from auditor.collect.outages import is_refusal
from auditor.config import Configuration
from auditor.errors import EvidenceError, StoreError
from auditor.model.evidence import Evidence
from auditor.readers.text.times import days_before
from auditor.runs.store import Store, origin

MAX_RUNS = 7
"""Runs to search for a request. An outage can have prevented it in the latest ones."""


def find_last_reads(
    uris: Collection[str], configuration: Configuration, runtime: Runtime, place: str
) -> dict[str, str]:
    """Return those of `uris` that the token could read, each with the time of the last such run. `place`: the option
    `--store`. A lost permission is forgotten once every confirmation that was written before the loss has expired."""
    if (settings := lookup.configured_store(configuration, place)) is None:
        return {}
    start, end = days_before(runtime.time(), MAX_DAYS_IF_HIDDEN), runtime.time()
    pending, times = set(uris), dict[str, str]()
    with suppress(EvidenceError, StoreError):  # the comparison with the previous run reports them
        store, own = Store(settings.place), origin.find_reader(runtime.responses)
        runs = (run for run in reversed(store.runs()) if start <= run.as_of <= end)
        for run in islice((run for run in runs if origin.is_same_reader(run.provenance, own)), MAX_RUNS):
            times |= dict(_list_last_reads(store.evidence(run), pending))
            pending -= times.keys()
            if not pending:
                break
    return {uri: time for uri, time in times.items() if time >= start}


def _list_last_reads(evidence: Evidence, uris: Collection[str]) -> Iterator[tuple[str, str]]:
    """Yield those of `uris` that a run has requested, with the last time of an answer. It is empty if there was none."""
    refused = {gap.source: gap.permitted_until or "" for gap in evidence.gaps if is_refusal(gap)}
    failed = {gap.source for gap in evidence.gaps if gap.transient} - refused.keys()
    for identity, source in evidence.sources.items():
        if source.uri in uris and identity not in failed:
            yield source.uri, refused.get(identity, evidence.as_of)
