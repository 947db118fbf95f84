"""Copy runs to a new store, with pseudonyms instead of names.

The evidence is evaluated again, so that each result matches the evidence beside it. With access to the original store,
the records can be compared by their hashes (`ORIGINALS`). The copies keep the time of writing, but not the timestamps,
which apply only to the original records.
"""

import hashlib
from collections.abc import Callable, Iterable, Sequence
from itertools import groupby

from msgspec.structs import replace

from auditor import evidence as documents
from auditor.evidence.chunks import hash_pieces
from auditor.model.run import Provenance, Run
from auditor.policy import evaluation
from auditor.policy import library as policies
from auditor.reports import json
from auditor.runs.anonymize import anonymize_run
from auditor.runs.provenance import find_timing
from auditor.runs.store import NewRun, Store, record_path

ORIGINALS = "original-records.txt"
"""File with the hashes of the original records, for `sha256sum -c`, in the order of the new runs."""


def replace_names(
    store: Store,
    runs: Sequence[Run],
    folder: str,
    progress: Callable[[str], None] = lambda _: None,
    people: dict[str, str] | None = None,
) -> Store:
    """Return a store in an empty folder with these runs, numbered from 1. Raises AuditorError.

    Each person has the same pseudonym in all runs: `person-1` for the first name that is found, and so on. The
    pseudonyms are added to `people`.
    """
    people = {} if people is None else people
    copy, numbers = Store(folder), dict[int, int]()
    for _, group in groupby(runs, key=lambda run: run.policies):
        group_runs = list(group)
        library = policies.load_stored(store.policies(group_runs[0]))
        with evaluation.LoadedPolicies() as loaded:
            for run in group_runs:
                progress(f"run {run.number}")
                evidence, provenance, causes = anonymize_run(
                    store.evidence(run), run.provenance or Provenance(), store.causes(run), people, numbers
                )
                report = replace(evaluation.evaluate(evidence, library, loaded=loaded), tool=run.tool)
                copy.add(
                    NewRun(
                        evidence=evidence,
                        report=report,
                        evidence_sha256=hash_pieces(documents.pieces(evidence)),
                        report_sha256=json.sha256(report),
                        policies=library.modules,
                        build=run.build,
                        every=run.every,
                        lost=run.lost,
                        changes=run.changes,
                        causes=causes,
                        provenance=None if find_timing(run) == "not recorded" else provenance,
                        written_at=run.written_at,
                    )
                )
    return copy


def list_original_records(store: Store, runs: Iterable[Run]) -> bytes:
    """Return the content of the file `ORIGINALS`. Raises StoreError."""
    paths = [record_path(run.number) for run in runs]
    return "".join(
        f"{hashlib.sha256(data or b'').hexdigest()}  {path}\n"
        for path, data in zip(paths, store.objects.read_all(paths), strict=True)
    ).encode()
