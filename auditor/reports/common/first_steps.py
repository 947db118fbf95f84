"""The first report of a repository that contains workflows, but no `auditor.yaml`.

Such a repository usually fails many controls. The HTML report therefore folds the less urgent ones.
"""

from msgspec.structs import replace

from auditor.model.control import PEOPLE_CONTROL
from auditor.model.report import AskedControl, Report
from auditor.reports.common import view

LAST_STEP = 3
_COLLECTORS = frozenset({"github", "github_actions", "helm", "repository"})
"""Sources that such a repository can have. Charts are allowed if none of them is deployed to production."""


def shorten(report: Report) -> Report:
    """Return the report with the step up to which controls are shown in full: the first one with a finding. Reports of
    other repositories are not changed."""
    if not _is_first_report(report):
        return report
    steps = [
        report.controls[result.control].step
        for result in report.results
        if result.status in ("fail", "error") and result.enforced
    ]
    step = min(steps, default=1)
    return replace(report, shown_step=step) if step < LAST_STEP else report


def _is_first_report(report: Report) -> bool:
    """Return whether the report covers only workflows, and neither an `auditor.yaml` nor options select controls."""
    names = {source.collector for source in report.sources.values()}
    deploys_charts = any(
        control.population.count
        and any(kind.partition(".")[0] == "chart" for kind in control.reads.get("population", ()))
        for control in report.controls.values()
    )
    return (
        "github_actions" in names
        and names <= _COLLECTORS
        and "cluster" not in report.containers.values()
        and not deploys_charts
        and not report.only
        and not view.configuration_path(report)
    )


def is_later(report: Report, control: AskedControl) -> bool:
    """Return whether the report only counts the findings and unknown results of a control. Critical controls and the
    number of people are always shown."""
    is_essential = control.severity == "critical" or control is report.controls.get(PEOPLE_CONTROL)
    return 0 < report.shown_step < control.step and not is_essential
