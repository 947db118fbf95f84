"""The first report of a repository with workflows."""

from typing import Any

from auditor.model.report import Report
from auditor.reports.common import first_steps
from tests.reports import minimal
from tests.reports.minimal import control, finding, result, source

CONTROLS = {
    "duties.production_gated": control("duties.production_gated", "critical", step=1),
    "digests.plugins_pinned": control("digests.plugins_pinned", "low", step=2),
    "rollouts.watched": control("rollouts.watched", "high", step=3),
    "duties.gate_quorum": control("duties.gate_quorum", "high", step=3),
    "digests.deploy_by_digest": control("digests.deploy_by_digest", "critical", step=3),
}
WORKFLOW = {"deploy": source(".github/workflows/deploy.yml", collector="github_actions")}
FIRST = result("duties.production_gated", "fail", findings=[finding("nobody approves", "deploy")])
THIRD = result("rollouts.watched", "fail", findings=[finding("nothing watches", "deploy")])


def first_report(*results: Any, **fields: Any) -> Report:
    """Return the report of a repository with one workflow and without auditor.yaml."""
    values = {"controls": CONTROLS, "sources": WORKFLOW, "gaps": [], "waivers": [], "assumed": []}
    values["containers"] = {minimal.REPOSITORY: "repository"}
    return first_steps.shorten(minimal.make([*results], **(values | fields)))
