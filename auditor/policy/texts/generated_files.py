"""Direct the fix of a finding in a generated workflow to the file from which it is generated."""

from collections.abc import Mapping

from msgspec.structs import replace

from auditor.model.evidence import Evidence
from auditor.model.report import AskedControl, Finding, Result


def with_original_files(
    results: list[Result], evidence: Evidence, controls: Mapping[str, AskedControl]
) -> list[Result]:
    """Return the results. The fix of each finding in a generated file starts with the file to change."""
    notes = {
        file.at.source: f"Make the change in `{file.generated_from}` and run `gh aw compile`, because "
        f"`{identity.rpartition('/')[2]}` is generated."
        for identity, file in evidence.pipeline_file.items()
        if file.generated_from
    }
    if not notes:
        return results

    def add_note(finding: Finding, control: AskedControl) -> Finding:
        note = notes.get(finding.at.source)
        return replace(finding, fix=f"{note} {finding.fix or control.fix}") if note else finding

    return [
        replace(result, findings=[add_note(finding, controls[result.control]) for finding in result.findings])
        if result.findings
        else result
        for result in results
    ]
