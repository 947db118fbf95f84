"""Findings of other tools as runs of their own."""

import re

import sarif_om

from auditor.model.report import ImportedFinding, ImportedRun
from auditor.reports.common.sarif_model import locations


def imported_run(imported: ImportedRun) -> sarif_om.Run:
    """Return the run of another tool."""
    rules = list(dict.fromkeys(finding.rule for finding in imported.findings if finding.rule))
    indices = {rule: number for number, rule in enumerate(rules)}
    return sarif_om.Run(
        tool=sarif_om.Tool(
            driver=sarif_om.ToolComponent(
                name=imported.tool,
                version=imported.version or None,
                rules=[sarif_om.ReportingDescriptor(id=rule) for rule in rules],
            )
        ),
        results=[_result(finding, indices) for finding in imported.findings],
        column_kind="unicodeCodePoints",
        original_uri_base_ids=locations.base_uris(),
    )


def _result(finding: ImportedFinding, indices: dict[str, int]) -> sarif_om.Result:
    return sarif_om.Result(
        rule_id=finding.rule or None,
        rule_index=indices.get(finding.rule, -1),
        level=finding.level,
        message=sarif_om.Message(text=finding.message or finding.rule or "No message."),
        locations=[sarif_om.Location(physical_location=_location(finding))] if finding.file else None,
    )


def _location(finding: ImportedFinding) -> sarif_om.PhysicalLocation:
    uri = locations.relative_uri(finding.file)
    is_relative = not re.match(r"/|[A-Za-z][A-Za-z0-9+.-]*:", finding.file)
    return sarif_om.PhysicalLocation(
        artifact_location=sarif_om.ArtifactLocation(uri=uri, uri_base_id=locations.ROOT if is_relative else None),
        region=sarif_om.Region(start_line=finding.line) if finding.line else None,
    )
