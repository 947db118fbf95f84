"""Find the changed files whose results are unknown before and after a change. A regression in them causes no
difference."""

import posixpath
from collections.abc import Iterator
from functools import cache
from pathlib import Path

from msgspec import Struct

from auditor.analysis.kubernetes.names import KUSTOMIZATIONS
from auditor.analysis.postponed import find_omitted_controls
from auditor.analysis.questions import list_questions
from auditor.analysis.questions.unknown_results import find_topics
from auditor.compare.check.lines import read_lines
from auditor.compare.check.overlays import Overlays
from auditor.compare.check.renames import Moves, join_path
from auditor.compare.still_unknown import is_unevaluated
from auditor.model.evidence import KINDS, Evidence
from auditor.model.gap import Gap
from auditor.model.report import Report
from auditor.readers.text import files
from auditor.readers.text.yaml import TextError, parse

_KUSTOMIZE_FILES = (".yaml", ".yml", ".json", *KUSTOMIZATIONS)


class UnknownFiles(Struct, frozen=True):
    """Changed files with gaps. Paths are relative to the root of the repository."""

    paths: dict[str, int] = {}
    """File -> number of its first gap."""
    without_base: set[str] = set()
    """Files of production overlays that were not read, because their base is not in the repository."""
    unevaluated: set[int] = set()
    """Numbers of the gaps because of which a changed file or chart could not be evaluated at all."""


def find(before: Evidence, evidence: Evidence, report: Report, moves: Moves, subfolder: Path) -> UnknownFiles:
    """Return the changed files that cannot be evaluated at all, or that have a new gap which makes results unknown.
    `before`: the evidence before the change. `subfolder`: folder of the configuration."""
    old, new = moves.old.files, moves.new.files
    changed = moves.changed
    reasons = (reason for result in report.results if result.status == "unknown" for reason in result.reasons)
    in_results = {reason.gap for reason in reasons}
    inputs: dict[str, set[str]] = {}
    for gap_path, used in _find_changed_inputs(evidence, moves, changed, subfolder):
        inputs.setdefault(gap_path, set()).update(used)
    inputs = _without_postponed(inputs, report)
    found, confirmed = UnknownFiles(), list_confirmed_gaps(report)
    old_root, new_root, read = moves.old.folder / subfolder, moves.new.folder / subfolder, cache(read_lines)

    def identify(gap: Gap, side: Evidence, root: Path) -> tuple[str, ...]:
        """Return what is the same for a gap before and after an edit of other lines."""
        source = side.sources.get(gap.source)
        lines = read(root / source.uri) if source is not None and source.kind == "file" and gap.line else []
        line = "".join(lines[gap.line - 1 : gap.line]).strip()
        return gap.kind, gap.path, gap.code, *gap.values, gap.topic.known if gap.topic else "", line

    list_earlier = cache(lambda: {identify(gap, before, old_root) for gap in before.gaps})
    for number, gap in enumerate(report.gaps):
        source = report.sources.get(gap.source)
        if paths := inputs.get(gap.path):
            found.unevaluated.add(number)
            found.paths.update(dict.fromkeys(paths - found.paths.keys(), number))
        elif number in in_results and not _needs_server(gap) and source is not None and source.kind == "file":
            path = join_path(subfolder, source.uri)
            if path in changed and path in new:
                if _hides_whole_file(gap, source.collector, moves.new.folder / path, evidence):
                    found.unevaluated.add(number)
                is_open = path in old and number not in confirmed
                if number in found.unevaluated or (is_open and identify(gap, evidence, new_root) not in list_earlier()):
                    found.paths.setdefault(path, number)
    _add_deliveries(found, changed, before, evidence, report, subfolder)
    _add_overlays(found, changed - found.paths.keys(), evidence, report, moves, subfolder)
    return found


def list_confirmed_gaps(report: Report) -> set[int]:
    """Return the numbers of the gaps whose questions are confirmed."""
    confirmed = {each.id for each in report.questions if each.state == "confirmed"}
    return {number for number, topic in enumerate(find_topics(report) if confirmed else ()) if topic.id in confirmed}


def _without_postponed(inputs: dict[str, set[str]], report: Report) -> dict[str, set[str]]:
    """Return the changed inputs by gap path, without those of charts if these affect only postponed controls."""
    charts = {number: gap.path for number, gap in enumerate(report.gaps) if gap.kind.startswith("chart")}
    charts = {number: path for number, path in charts.items() if inputs.get(path)}
    if not (charts and (postponed := find_omitted_controls(report))):
        return inputs
    if any(is_unevaluated(each, report, charts) for each in report.results if each.control not in postponed):
        return inputs
    return {path: used for path, used in inputs.items() if path not in charts.values()}


def _find_changed_inputs(
    evidence: Evidence, moves: Moves, changed: set[str], subfolder: Path
) -> Iterator[tuple[str, set[str]]]:
    """Yield the gap path of each unevaluated pipeline file or production chart, with the changed files that it refers
    to. These cannot be evaluated either."""
    gaps = [gap for gap in evidence.gaps if gap.kind in {"pipeline", "chart", "chart.containers"}]
    if not gaps:
        return
    from auditor.compare.check.changed_files import ChangedFiles
    from auditor.compare.check.chart_inputs import find_chart_inputs
    from auditor.compare.check.pipeline_inputs import PipelineInputs

    change = ChangedFiles(moves.old, moves.new, changed)
    pipelines = PipelineInputs(change)
    for gap in gaps:
        if gap.kind == "chart.containers":
            identity = gap.path if gap.path in evidence.chart else posixpath.dirname(gap.path)
            if (chart := evidence.chart.get(identity)) is not None and chart.production is not False:
                folder = posixpath.dirname(join_path(subfolder, evidence.sources[chart.at.source].uri))
                values = [join_path(subfolder, name) for name in chart.values]
                paths = find_chart_inputs(change, folder, values, only_dependencies=gap.path == f"{identity}/charts")
                yield from ((name, paths) for name in (gap.path, identity, f"{identity}/templates"))
        elif (source := evidence.sources.get(gap.source)) and source.kind == "file" and not gap.unsupported:
            path = join_path(subfolder, source.uri)
            if gap.kind == "chart":
                values = [name for name in changed if name.startswith(posixpath.normpath(f"{path}/values"))]
                yield gap.path, find_chart_inputs(change, path.removesuffix("."), values, only_dependencies=False)
            elif posixpath.basename(gap.path) == posixpath.basename(path):
                yield gap.path, pipelines.find(path)


def _add_deliveries(
    found: UnknownFiles, changed: set[str], before: Evidence, evidence: Evidence, report: Report, subfolder: Path
) -> None:
    """Add the files that change the version or the values of a delivery whose chart or folder was not read."""
    known = {each.other_source.fingerprint for each in before.delivery.values() if each.other_source}
    sources = [each.other_source for each in evidence.delivery.values() if each.other_source]
    for source in (each for each in sources if each and each.fingerprint not in known):
        if any(each.id == source.question and each.state == "confirmed" for each in list_questions(report)):
            continue
        paths = {join_path(subfolder, evidence.sources[name].uri) for name in source.files if name in evidence.sources}
        for number, gap in enumerate(report.gaps):
            if gap.kind == "workload" and gap.topic and gap.topic.id == source.question:
                found.paths.update(dict.fromkeys((paths & changed or paths) - found.paths.keys(), number))
                found.unevaluated.update(  # a result names only one such gap
                    index for index, other in enumerate(report.gaps) if (other.kind, other.path) == (gap.kind, gap.path)
                )


def _add_overlays(
    found: UnknownFiles, changed: set[str], evidence: Evidence, report: Report, moves: Moves, subfolder: Path
) -> None:
    """Add the changed overlays and patches whose base was not read."""
    changed = {path for path in changed if path.endswith(_KUSTOMIZE_FILES) and not path.startswith(".github/")}
    if not changed:
        return
    read = {join_path(subfolder, source.uri) for source in evidence.sources.values() if source.sha256}
    reasons = {reason.gap for result in report.results if result.status == "unknown" for reason in result.reasons}
    gaps = {number: gap for number, gap in enumerate(report.gaps) if gap.kind == "workload" and not _needs_server(gap)}
    clusters = {gap.path for number, gap in gaps.items() if number in reasons}  # a result names only one such gap
    incomplete = {
        join_path(subfolder, source.uri): number
        for number, gap in reversed(gaps.items())
        if gap.path in clusters and (source := report.sources.get(gap.source)) and source.uri.endswith(KUSTOMIZATIONS)
    }
    unread = {path for path in changed - read if Path(path).is_relative_to(subfolder)}
    if incomplete or unread:
        overlays = Overlays(moves.new, read)
        inputs = overlays.find_inputs(incomplete)
        found.paths.update((path, inputs[path]) for path in changed & read & inputs.keys())
        found.without_base.update(unread & overlays.find_undiscovered())


def _needs_server(gap: Gap) -> bool:
    """Return whether no file could contain the missing evidence, such as the members of an approver group."""
    return gap.unconfigured or gap.kind.startswith("gate.")


def _hides_whole_file(gap: Gap, collector: str, path: Path, evidence: Evidence) -> bool:
    """Return whether a gap is all that is known of a file. Valid manifests often have no facts of their own."""
    if "." in gap.kind or gap.unsupported:
        return False
    if collector != "kubernetes":
        return not any(fact.at.source == gap.source for kind in KINDS for fact in getattr(evidence, kind).values())
    try:
        parse(files.read(path))
    except files.Unreadable, TextError:
        return True
    return False
