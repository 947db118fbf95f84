"""Give all gaps that result from one missing path in `auditor.yaml` the same reason and fix."""

import os
from collections.abc import Mapping

from msgspec.structs import replace

from auditor.config import Configuration
from auditor.config.moved_paths import NewPaths, absent_paths, paths_of_gap
from auditor.config.paths import ConfiguredPath, configured_paths
from auditor.model.facts.repository import Repository
from auditor.model.facts.services import DERIVED_KINDS
from auditor.model.gap import Gap
from auditor.model.ids import prefixes


def explain_missing_paths(
    gaps: list[Gap], configuration: Configuration, repositories: Mapping[str, Repository]
) -> list[Gap]:
    """Return the gaps. Those of a missing path point to its line, and name its new location if it can be found."""
    absent = absent_paths(gaps)
    if not absent or configuration.source is None:
        return gaps
    identity, source = configuration.source
    configured = configured_paths(configuration.document)
    missing = [
        entry for entry in configured if entry.path in absent and not os.path.lexists(configuration.root / entry.path)
    ]
    if not missing:
        return gaps
    new_paths = NewPaths(configuration.root, configured)
    found = {entry.path: (entry, new_paths.find(entry, {})) for entry in missing}
    folders = {name: repository.path or "." for name, repository in repositories.items()}
    by_path = found | {new_path: (entry, new_path) for entry, new_path in found.values() if new_path}
    explained = []
    by_reason: dict[str, Gap] = {}
    for gap in gaps:
        paths = (prefix for path in paths_of_gap(gap, folders) for prefix in prefixes(path))
        moved = next((by_path[path] for path in paths if path in by_path), None)
        if moved is None or gap.unapplied or gap.unconfigured or gap.unsupported:
            explained.append(gap)
            continue
        entry, new_path = moved
        hint = entry.fix(source.uri, new_path)
        gap_of_path = replace(
            gap, code="configuration.missing-path", values=(entry.path,), source=identity, line=entry.line
        )
        explained.append(replace(gap_of_path, reason=_reason(entry, new_path), hint=hint, hint_type="declaration"))
        by_reason[gap.reason] = explained[-1]
    return list(dict.fromkeys(_update_copy(gap, by_reason) for gap in explained))


def _update_copy(gap: Gap, by_reason: Mapping[str, Gap]) -> Gap:
    """Return a gap. That of a service is a copy of another gap, and gets the same explanation."""
    original = by_reason.get(gap.reason) if gap.kind.partition(".")[0] in DERIVED_KINDS else None
    return gap if original is None else replace(original, kind=gap.kind, path=gap.path, origin=gap.origin)


def _reason(entry: ConfiguredPath, new_path: str) -> str:
    moved = f" It was probably moved to {new_path}." if new_path else ""
    return f"{entry.text} does not exist.{moved}"
