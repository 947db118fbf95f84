"""Decide whether an audit may change its run store. Only official runs change the team's store."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path

from auditor.api.store import lookup
from auditor.api.store.first_run import absolute_location
from auditor.config import Configuration, list_rule_files
from auditor.errors import StoreError, UsageError
from auditor.model.evidence import Evidence
from auditor.model.run import READINGS_FILE
from auditor.readers import ci_environment
from auditor.runs.store import Store
from auditor.runs.store.origin import select_official


def is_team_store(store: Store, configuration: Configuration) -> bool:
    """Return whether a store is that of `store.place` or of the generated workflow, or has official runs. Any other
    store is personal. Raises StoreError."""
    place, configured = store.objects.name, lookup.configured_store(configuration, None)
    if configured is not None and absolute_location(configured.place).rstrip("/") == absolute_location(place):
        return True
    if ci_environment.is_runs_artifact(place):
        return True
    try:
        runs = store.runs()
    except StoreError:  # the comparison with the earlier runs reports the damaged record
        runs = list(filter(None, [store.latest_run()]))
    return bool(select_official(runs))


def list_audited_files(configuration: Configuration, evidence: Evidence | None = None) -> Iterator[Path]:
    """Yield the files that decide the results. Before there is evidence, these are only the rules of the audit."""
    for path in (*list_rule_files(configuration), configuration.root / READINGS_FILE):
        yield from path.rglob("*.rego") if path.is_dir() else [path]
    for source in evidence.sources.values() if evidence is not None else ():
        if source.kind in {"file", "configuration"} and source.sha256:
            yield configuration.root / source.uri


def refuse_public_workflow() -> None:
    """Raise UsageError in a workflow of a public repository, which would publish what its token can read."""
    if ci_environment.is_public_workflow():
        raise UsageError(
            "The scheduled audit did not start, because anyone can read the logs and artifacts of this public repository.",
            "Move the workflow and auditor.yaml to a private repository.",
        )
