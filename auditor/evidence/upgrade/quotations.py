"""Remove the source lines that evidence and reports of format 1 quote. They remain in the stored bytes."""

from collections.abc import Iterator

import msgspec

from auditor.evidence.upgrade.facts import Json
from auditor.evidence.written_settings import record_settings


def list_quoted_lines(evidence: Json) -> Iterator[tuple[Json, dict[int, str]]]:
    """Yield each source of stored evidence that has quoted lines, and these lines by their numbers, in order."""
    for source in evidence["sources"].values():
        if lines := source.get("lines"):
            yield source, dict(sorted((int(number), line) for number, line in lines.items()))


def _keep_settings(evidence: Json) -> None:
    """Set `written_settings` from the lines of `auditor.yaml`, which format 1 quotes completely."""
    for source, lines in list_quoted_lines(evidence):
        if source["kind"] == "configuration" and (settings := record_settings("\n".join(lines.values()))):
            evidence.setdefault("written_settings", msgspec.to_builtins(settings))


def _remove_source_lines(evidence: Json) -> None:
    for source in evidence["sources"].values():
        source.pop("lines", None)


def _remove_excerpts(report: Json) -> None:
    for result in report.get("results", ()):
        for finding in result.get("findings", ()):
            finding.pop("excerpt", None)
            finding.pop("excerpt_start", None)


def _remove_edited_lines(report: Json) -> None:
    comparison = report.get("comparison") or {}
    opened = (path for service in comparison.get("services", ()) for path in service.get("opened", ()))
    for entry in (*comparison.get("differences", ()), *opened):
        for version in ("before", "after"):
            entry.get("edit", {}).pop(version, None)


EVIDENCE_STEPS = (_keep_settings, _remove_source_lines)
REPORT_STEPS = (_remove_excerpts, _remove_edited_lines)
