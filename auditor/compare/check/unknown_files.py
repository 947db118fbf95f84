"""Find the changed files whose results are unknown before and after a change. A regression in them causes no
difference."""

from __future__ import annotations

import posixpath
from collections.abc import Iterator
from pathlib import Path

from msgspec import Struct

from auditor.analysis.kinds import ADMISSION_KINDS
from auditor.analysis.kubernetes.names import KUSTOMIZATIONS
from auditor.compare.check.renames import Moves
from auditor.compare.facts import Changes
from auditor.model.evidence import KINDS, Evidence
from auditor.model.gap import Gap
from auditor.model.record import is_within
from auditor.model.report import Report
from auditor.readers.git.missing import EMPTY_SUBMODULE
from auditor.readers.text import files
from auditor.readers.text.yaml import TextError, parse


class UnknownFiles(Struct, frozen=True):
    """Changed files with gaps. Paths are relative to the root of the repository."""

    paths: dict[str, int] = {}
    """File -> number of its first gap."""
    unevaluated: set[int] = set()
    """Numbers of the gaps because of which a changed file or chart could not be evaluated at all."""


def find(changes: Changes, report: Report, moves: Moves, subfolder: Path) -> UnknownFiles:
    """Return the changed files with gaps that make results unknown. `subfolder`: folder of the configuration."""
    evidence, old, new = changes.new, moves.old.files, moves.new.files
    changed = {path for path in old.keys() | new.keys() if old.get(path) != new.get(path)}
    reasons = (reason for result in report.results if result.status == "unknown" for reason in result.reasons)
    in_results = {reason.gap for reason in reasons}
    by_chart = dict(_changes_of_unrendered_charts(evidence, changed, subfolder))
    found, incomplete = UnknownFiles(), dict[str, int]()
    # A result names only one of the gaps that hide the workloads of a cluster.
    clusters = {gap.path for number, gap in enumerate(report.gaps) if number in in_results and gap.kind == "workload"}
    for number, gap in enumerate(report.gaps):
        source = report.sources.get(gap.source)
        hides_workloads = gap.kind == "workload" and gap.path in clusters
        matters = (number in in_results or hides_workloads) and not _needs_server(gap)
        if paths := by_chart.get(gap.path) or by_chart.get(gap.path.removesuffix("/templates")):
            if gap.path.removesuffix("/templates") in evidence.chart:  # not only dependencies are missing
                found.unevaluated.add(number)
            if gap.kind == "chart.containers":
                found.paths.update(dict.fromkeys(paths - found.paths.keys(), number))
        elif matters and source is not None and source.kind == "file":
            path = _join(subfolder, source.uri)
            if hides_workloads and _is_kustomization(path):
                incomplete.setdefault(path, number)
            if path in changed and path in new:
                if _hides_whole_file(gap, source.collector, moves.new.folder / path, evidence):
                    found.unevaluated.add(number)
                if path in old or number in found.unevaluated:
                    found.paths.setdefault(path, number)
    found.unevaluated.update(_find_hidden_policy_changes(changes, report))
    read = [_join(subfolder, source.uri) for source in evidence.sources.values() if source.sha256] if incomplete else []
    if edited := changed.intersection(read) - found.paths.keys():
        from auditor.compare.check.overlays import find_inputs

        inputs = find_inputs(incomplete, read, moves.new.folder)
        found.paths.update((path, inputs[path]) for path in edited & inputs.keys())
    return found


def _find_hidden_policy_changes(changes: Changes, report: Report) -> list[int]:
    """Return the gaps of kustomizations and empty submodules that hide the effect of a changed image verification."""
    gaps = [
        number
        for number, gap in enumerate(report.gaps)
        if gap.kind in ADMISSION_KINDS
        and (source := report.sources.get(gap.source)) is not None
        and (source.status == EMPTY_SUBMODULE or _is_kustomization(source.uri))
    ]
    changed = changes.compare(("verify_rule", "attestor", "required_attestation", "exemption")) if gaps else []
    return [number for number in gaps if any(is_within(change.id, report.gaps[number].path) for change in changed)]


def _is_kustomization(path: str) -> bool:
    return posixpath.basename(path) in KUSTOMIZATIONS


def _needs_server(gap: Gap) -> bool:
    """Return whether no file could contain the missing evidence, such as the members of an approver group."""
    return gap.unconfigured or gap.kind.startswith("gate.")


def _changes_of_unrendered_charts(
    evidence: Evidence, changed: set[str], subfolder: Path
) -> Iterator[tuple[str, set[str]]]:
    """Yield each chart of production that could not be rendered, with its changed files and values files. If only
    dependencies are missing, yield `CHART/charts` with the files that configure them."""
    partial = {gap.path for gap in evidence.gaps if gap.kind == "chart.containers"}
    for identity, chart in evidence.chart.items():
        is_outline = f"{identity}/templates" in partial  # only some containers are known
        is_unrendered = chart.containers is None or is_outline
        if (is_unrendered or f"{identity}/charts" in partial) and chart.production is not False:
            folder = posixpath.dirname(_join(subfolder, evidence.sources[chart.at.source].uri))
            values = {_join(subfolder, name) for name in chart.values}
            paths = {path for path in changed if path in values or _is_rendered(path, folder)}
            if is_unrendered:
                yield identity, paths
            else:
                templates = posixpath.join(folder, "templates/")
                yield f"{identity}/charts", {path for path in paths if not path.startswith(templates)}


def _is_rendered(path: str, chart: str) -> bool:
    """Return whether a file affects what the chart in a folder renders."""
    top = posixpath.relpath(f"/{path}", f"/{chart}").partition("/")[0]
    return top in {"Chart.yaml", "Chart.lock", "values.yaml", "templates", "charts"}


def _hides_whole_file(gap: Gap, collector: str, path: Path, evidence: Evidence) -> bool:
    """Return whether a gap is all that is known of a file. Valid manifests often have no facts of their own."""
    if "." in gap.kind or gap.unsupported or path.is_dir():
        return False
    if collector != "kubernetes":
        return not any(fact.at.source == gap.source for kind in KINDS for fact in getattr(evidence, kind).values())
    try:
        parse(files.read(path))
    except (files.Unreadable, TextError):
        return True
    return False


def _join(subfolder: Path, uri: str) -> str:
    return posixpath.normpath((subfolder / uri).as_posix())
