"""Determine the provenance of a new run: who or what writes it, and whether its files are committed.

The files count as uncommitted if the audit read a new or changed file of the repository that contains
`auditor.yaml`. Deleted files are not detected.
"""

from __future__ import annotations

from pathlib import Path

from msgspec.structs import replace

from auditor.model.evidence import Evidence
from auditor.model.run import Provenance
from auditor.readers.ci_environment import find_provenance
from auditor.readers.git.uncommitted import has_uncommitted_files


def find_origin(evidence: Evidence, root: Path | None) -> Provenance:
    """Return the provenance of a run of this process. `root` is the folder of the configuration."""
    provenance = find_provenance()
    if root is None or evidence.checkout is None:
        return provenance
    read = (source for source in evidence.sources.values() if source.kind in {"file", "configuration"})
    paths = (root / source.uri for source in read if source.sha256)
    return replace(provenance, uncommitted=has_uncommitted_files(root, evidence.checkout.revision, paths))
