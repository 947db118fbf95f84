"""Apply the compliance mapping of this version to a stored report.

A run contains the mapping of the version that wrote it, which can lack a framework or name clauses that were corrected
since. The mapping never changes a result, so an export can replace it.
"""

from functools import cache

from msgspec.structs import replace

from auditor.model.report import AskedControl, Report
from auditor.policy import library
from auditor.policy.frameworks import cited_frameworks, normalize


def with_current_mapping(report: Report) -> Report:
    """Return the report with the current clauses of the built-in controls. Other controls keep their clauses.

    The result does not depend on `auditor.yaml` or on the user's policy folders, so that `auditor verify` gets it too.
    """
    controls = {name: replace(control, frameworks=_clauses(name, control)) for name, control in report.controls.items()}
    cited = cited_frameworks(control.frameworks for control in controls.values())
    return replace(report, controls=controls, frameworks=cited)


def _clauses(name: str, control: AskedControl) -> dict[str, list[str]]:
    built_in = _built_in_mapping() if control.file.startswith("policies/controls/") else {}
    return normalize(built_in.get(name, control.frameworks))


@cache
def _built_in_mapping() -> dict[str, dict[str, list[str]]]:
    """Return the `frameworks` of each built-in control, also by its former IDs."""
    controls = library.load().controls.values()
    return {name: control.frameworks for control in controls for name in (control.id, *control.aliases)}
