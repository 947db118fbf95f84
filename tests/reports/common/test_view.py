"""The data that all formats share."""

import msgspec
import pytest

from auditor.model.control import STATUSES
from auditor.model.report import Report
from auditor.reports.common import view
from tests.reports import catalogue, minimal, sample


def _only(*statuses: str) -> Report:
    """Return the sample report with only the results that have these statuses."""
    full = sample.report()
    controls = {name: msgspec.structs.replace(c, aspects=c.assessed) for name, c in full.controls.items() if c.assessed}
    results = [r for r in full.results if r.status in statuses and r.enforced]
    return sample.assemble(
        results, controls, containers=full.containers, sources=full.sources, gaps=full.gaps, waivers=full.waivers
    )


@pytest.mark.parametrize(
    ("statuses", "code", "word"),
    [
        (("fail", "pass"), 1, "Failed"), (("error", "pass"), 2, "Error"), (("unknown", "pass"), 3, "Unknown"),
        (("waived", "pass"), 0, "Passed"), (("fail",), 0, "Passed"), (("not_applicable",), 4, "Not evaluated"),
    ],
)  # fmt: skip
def test_verdict(statuses: tuple[str, ...], code: int, word: str) -> None:
    """It follows from the exit code, also if findings are below `--fail-on`."""
    assert view.verdict(minimal.changed(_only(*statuses), exit_code=code))[0] == word


def test_verdict_counts_evaluated_controls() -> None:
    """Controls that were not evaluated do not count as passed. Waived findings are mentioned."""
    full = sample.report()
    passed = msgspec.structs.replace(full, results=[r for r in full.results if r.status == "pass"], exit_code=0)
    evaluated = sum(bool(control.assessed) for control in full.controls.values())
    assert evaluated < len(full.controls)
    assert view.verdict(passed) == ("Passed", f"No new finding in {evaluated} evaluated controls.")
    assert view.verdict(_only("waived", "pass"))[1].endswith(" only waived findings.")


def test_sections() -> None:
    """The prerequisites come first, then the other control families. Every control is in one section."""
    report = sample.report()
    sections = view.sections(report)
    assert [s.key for s in sections] == ["1", "2", "3", "4", "5", "duties", "pipelines", "credentials", "audit"]
    assert sections[0].title == catalogue.TITLES["1"]
    assert sum(s.controls for s in sections) == len(report.controls)
    assert {s.key: s.status for s in sections}["credentials"] == "waived"


def test_controls_are_sorted() -> None:
    """Enforced controls come before advice, followed by status and severity. Each result belongs to one control."""
    report = sample.report()
    evaluated = view.evaluated_controls(report)
    order = [(not s.enforced, STATUSES.index(s.status)) for s in evaluated]
    assert order == sorted(order)
    assert evaluated[0].definition.severity == "critical"
    assert sum(len(s.results) for s in evaluated) == len(report.results)


def test_findings_are_grouped_by_location() -> None:
    """Findings at the same location differ only in their messages."""
    first, other = sample.finding("a", sample.PROD, 3), sample.finding("c", sample.PROD, 4)
    result = msgspec.structs.replace(
        sample.report().results[0], findings=[first, msgspec.structs.replace(first, message="b"), other]
    )
    assert [[f.message for f in group] for group in view.findings_by_location(result)] == [["a", "b"], ["c"]]


def test_frameworks_have_titles() -> None:
    """The title contains the edition. If the report does not describe the framework, the title is its ID."""
    report = sample.report()
    assert view.framework_title(report, "cis-sscs-1.0") == "CIS SSCS (1.0)"
    assert view.framework_title(report, "house-rules") == "house-rules"


def test_controls_without_results_are_grouped_by_reason() -> None:
    """The most frequent reason comes first."""
    report = sample.report()
    groups = view.group_not_evaluated(report)
    assert sum(len(g.controls) for g in groups) == sum(
        len(set(c.aspects) - set(c.assessed)) for c in report.controls.values()
    )
    assert "sources.kubernetes.context" in groups[0].reason


def test_user_families_are_last() -> None:
    """Each has its own section, with a title that is derived from its name."""
    controls = catalogue.controls()
    controls["house_rules.tea"] = msgspec.structs.replace(controls["pipelines.roles"], family="house_rules")
    report = sample.assemble([], controls, containers={})
    assert (view.sections(report)[-1].key, view.sections(report)[-1].title) == ("house_rules", "House rules")


def test_name_of_the_audit() -> None:
    """Without an organization in the configuration, it is the name of the only repository."""
    report = minimal.full()
    assert view.audited_name(report) == "my-org"
    assert view.audited_name(minimal.changed(report, organization="organization")) == minimal.REPOSITORY


def test_equal_results_for_manifests_and_cluster_are_merged() -> None:
    """The merged result has both locations. Different results stay separate."""
    app, web = "default/prod/Deployment/app", "default/prod/Deployment/web"
    live = {"aspect": "implementation"}
    results = [
        minimal.result("rollouts.a", "fail", app, findings=[minimal.finding("at once", "kyverno", 7)]),
        minimal.result("rollouts.a", "fail", web, findings=[minimal.finding("at once", "kyverno", 9)]),
        minimal.result("rollouts.a", "fail", app, findings=[minimal.finding("at once", "rules", 2)], **live),
        minimal.result("rollouts.a", "fail", web, findings=[minimal.finding("never", "rules", 3)], **live),
    ]
    merged = view.merge_duplicates(results)
    assert [(result.subject, [finding.at.source for finding in result.findings]) for result in merged] == [
        (app, ["kyverno", "rules"]),
        (web, ["kyverno"]),
        (web, ["rules"]),
    ]
