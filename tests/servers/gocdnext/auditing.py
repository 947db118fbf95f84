"""Audit a team with the controls that read the gocdnext server."""

import os
from dataclasses import dataclass
from pathlib import Path
from typing import Any
from unittest import mock

from auditor import collect, config
from auditor.evidence.consistency import inconsistencies
from auditor.model import Evidence
from auditor.model.report import Result
from auditor.readers.http.response_store import ResponseStore
from tests import auditing
from tests.servers.gocdnext.accounts import ADMIN
from tests.servers.gocdnext.team import TOKEN_VARIABLE, Team

CONTROLS = [
    "credentials.auth_enabled",
    "credentials.server_secrets_rotated",
    "duties.approvals_after_evidence",
    "duties.approvers_staffed",
    "duties.author_excluded",
    "duties.author_exclusion_in_force",
    "duties.deployments_approved",
    "duties.freezes_respected",
    "duties.no_gate_bypass",
    "pipelines.definition_drift",
    "pipelines.production_manual_only",
    "pipelines.reviewed_definition_only",
]


@dataclass
class Audit:
    """The results of CONTROLS. Methods name a control without its family, and a resource by the end of its ID."""

    evidence: Evidence
    results: list[Result]

    def having(self, status: str) -> list[str]:
        """Return `CONTROL RESOURCE` for each result with a status."""
        return sorted(_name(result) for result in self.results if result.status == status)

    def controls(self, status: str) -> set[str]:
        """Return the controls that have a result with a status."""
        return {name.partition(" ")[0] for name in self.having(status)}

    def text(self, control: str) -> str:
        """Return the findings of a control and the reasons of its unknown results."""
        results = [result for result in self.results if result.control.endswith(f".{control}")]
        findings = [finding.message for result in results for finding in result.findings]
        gaps = [reason.gap for result in results for reason in result.reasons if reason.gap is not None]
        return " ".join([*findings, *(self.evidence.gaps[number].reason for number in gaps)])


def _name(result: Result) -> str:
    return f"{result.control.partition('.')[2]} {result.subject.replace('#', '/').rpartition('/')[2]}"


def audit_file(path: Path, as_of: str, token: str, answers: ResponseStore) -> Audit:
    """Audit with an auditor.yaml. The evidence must be consistent, and no control may have an error."""
    with mock.patch.dict(os.environ, {TOKEN_VARIABLE: token}):
        evidence = collect.collect(config.load(path), auditing.library(), as_of=as_of, answers=answers)
    assert list(inconsistencies(evidence)) == []
    assert not [gap for gap in evidence.gaps if gap.reason.startswith("Internal error")]
    results = [result for result in auditing.judge(evidence).results if result.control in CONTROLS]
    assert not [result for result in results if result.status == "error"]
    return Audit(evidence, results)


def audit(
    team: Team, token: str = ADMIN, gocdnext: dict[str, Any] | None = None, process: str = "", **scope: Any
) -> Audit:
    """Audit a team at the end of its period. `scope`: additional keys of `scope`."""
    images = {"production": {"images": ["ghcr.io/my-org/my-app"]}}
    declared = {"process": process} if process else {}
    path = team.write_config(gocdnext, scope=images | scope, controls={"select": CONTROLS}, **declared)
    return audit_file(path, f"{team.now:%Y-%m-%dT%H:%M:%SZ}", token, ResponseStore(team.folder.parent / "responses"))
