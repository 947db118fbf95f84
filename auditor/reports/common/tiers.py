"""How directly a finding lets somebody change production."""

from __future__ import annotations

from typing import Literal

from auditor.model.control import PEOPLE_CONTROL
from auditor.model.report import Report, Result
from auditor.reports.common import same_fix, services

Tier = Literal["outsider", "one_person", "credential", "prerequisite", "hygiene"]
TIERS: tuple[Tier, ...] = ("outsider", "one_person", "credential", "prerequisite", "hygiene")
"""The most important first."""

_PATH_CONTROLS = (
    "branches.pull_request_required",
    "branches.no_bypass",
    same_fix.GATED,
    "credentials.no_direct_access",
    "duties.environments_guarded",
    "duties.gate_quorum",
    "branches.approvals_required",
    "branches.last_push_approved",
    "branches.stale_approvals_dismissed",
    "duties.only_production_pipeline_deploys",
    "duties.author_excluded",
    "pipelines.definition_drift",
    "pipelines.reviewed_definition_only",
)
"""Controls whose findings can let one person change production, the most direct first."""
_CREDENTIAL_CONTROLS = frozenset({same_fix.UNREVIEWED_CODE, "signatures.key_custody"})
"""Controls about exposed credentials in other families than `credentials`."""


def tier_of(report: Report, result: Result) -> Tier:
    """Return the tier of a finding. Custom controls have that of their family or prerequisite."""
    control, service = report.controls[result.control], report.services.get(result.container)
    if result.control == PEOPLE_CONTROL:
        return "outsider" if service is not None and service.open_paths else "one_person"
    if result.control == "credentials.auth_enabled" or same_fix.is_open_to_outsiders(result):
        return "outsider"
    is_critical = control.severity == "critical"
    if result.control in _PATH_CONTROLS or (is_critical and control.family in ("branches", "duties")):
        is_protected = service is not None and service.least >= services.minimum(report)
        return "hygiene" if is_protected and not is_critical else "one_person"
    if control.severity == "low":
        return "hygiene"
    if result.control in _CREDENTIAL_CONTROLS or (
        control.family == "credentials" and (control.step < 3 or is_critical)
    ):
        return "credential"
    return "prerequisite" if control.prerequisite else "hygiene"


def directness(control: str) -> int:
    """Return a sort key for controls of the same tier and severity."""
    return _PATH_CONTROLS.index(control) if control in _PATH_CONTROLS else len(_PATH_CONTROLS)
