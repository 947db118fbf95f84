"""A defect that both the files and the running cluster have is one finding."""

import csv
import io
import json
from pathlib import Path
from types import SimpleNamespace

import msgspec
import pytest
import yaml
from msgspec.structs import replace

from auditor import api
from auditor.analysis.joined_findings import join_sides
from auditor.api import publish
from auditor.compare import Sides, compare
from auditor.model.configuration import WaiverSpec
from auditor.policy.baseline import record_findings
from auditor.reports import json as json_format
from auditor.reports import sarif_github
from auditor.reports.common import view
from tests import auditing, real
from tests.cli.clusters.running_clusters import clusters, deployment, namespace, report_of  # noqa: F401 (fixture)

# ruff: noqa: F811

IN_FILES, IN_CHART = "digests.workloads_by_digest", "digests.chart_renders_digest"
RUNNING, ROLLOUTS = "digests.running_by_digest", "rollouts.production_uses_rollouts"
TAGGED, PINNED = "ghcr.io/my-org/pages:1.4.0", f"ghcr.io/my-org/pages@sha256:{'a' * 64}"
PAGES = "default/prod/Deployment/pages"
APPROVAL = {"reason": "Until the next release", "requested_by": "ana", "approved_by": "ben"}


def pages(image=TAGGED, sidecar=""):
    found = deployment("prod/pages", image)
    found["spec"]["template"]["spec"]["containers"] += [{"name": "proxy", "image": sidecar}] if sidecar else []
    return found


def save(files):
    for name, content in files.items():
        Path(name).parent.mkdir(parents=True, exist_ok=True)
        Path(name).write_text(yaml.safe_dump(content))


@pytest.fixture
def lay(auditor, clusters):
    """Return a function that writes the manifest of a workload, and starts a cluster with another version of it."""

    def write(written, running, sources=None):
        clusters("live", [namespace("prod"), running])
        scope = {"production": {"namespaces": ["prod"], "images": ["ghcr.io/my-org/*"]}}
        sources = sources or {"kubernetes": {"manifests": ["apps"], "context": "live"}}
        controls = {"select": [IN_FILES, IN_CHART, RUNNING, ROLLOUTS]}
        settings = {"organization": "my-org", "scope": scope, "sources": sources, "controls": controls}
        save({"auditor.yaml": settings, **({"apps/pages.yaml": written} if written else {})})
        with api.Runtime(jobs=1) as runtime:
            return api.collect(Path.cwd(), runtime)

    return write


@pytest.fixture
def lay_chart(lay):
    """Return a function like `lay`, for a chart that renders the workload in a namespace."""
    real.needs_helm()

    def write(running, space="prod", image=TAGGED):
        written = pages(image)
        written["metadata"]["namespace"] = space
        chart = {"apiVersion": "v2", "name": "pages", "version": "1.0.0"}
        save({"chart/Chart.yaml": chart, "chart/templates/pages.yaml": written})
        charts = [{"path": "chart", "namespace": space}]
        return lay(None, running, {"kubernetes": {"context": "live"}, "helm": {"charts": charts}})

    return write


def list_shown(report, status="fail"):
    """Return the control of each result in the JSON, with the number of sides of each of its findings."""
    results = (each for each in json.loads(api.render(report, "json"))["results"] if each["status"] == status)
    return [(each["control"], [1 + len(it.get("same_as", ())) for it in each["findings"]]) for each in results]


def select(report, control):
    return next(each for each in report.results if each.control == control and each.findings)


def with_waiver(evidence, result):
    items = [item for finding in result.findings for item in finding.items]
    waiver = WaiverSpec(control=result.control, subject=result.subject, items=items, **APPROVAL)
    waivers = [replace(waiver, expires=evidence.as_of[:10])]
    return replace(evidence, configuration=replace(evidence.configuration, waivers=waivers))


def with_entry(evidence, report, result):
    return replace(evidence, known=[record_findings(report)[result.key]])


def test_each_format_has_one_finding_with_both_locations(lay):
    report = auditing.judge(lay(pages(), pages()))
    assert list_shown(report) == [(IN_FILES, [2]), (ROLLOUTS, [2])]
    assert (report.summary["fail"], report.prerequisites["2"].counts["fail"]) == (2, 1)
    texts = {name: api.render(report, name).decode() for name in ("csv", "junit", "sarif", "ocsf", "html", "markdown")}
    rows = [row for row in csv.DictReader(io.StringIO(texts["csv"])) if row["status"] == "fail"]
    assert [(row["control"], row["findings"]) for row in rows] == [(IN_FILES, "1"), (ROLLOUTS, "1")]
    assert texts["junit"].count("<failure") == 2
    assert sum(each["kind"] == "fail" for each in json.loads(texts["sarif"])["runs"][0]["results"]) == 2
    for name, text in texts.items():
        assert "It runs" not in text, name
        assert "apps/pages.yaml" in text, name
        assert "kubectl get deployment pages -n prod" in text or "/deployments" in text, name


def test_code_scanning_receives_the_same_alerts_as_the_file_has(lay, monkeypatch):
    report = auditing.judge(lay(pages(), pages()))
    monkeypatch.setattr(publish, "find_target", lambda *_: SimpleNamespace(owner="my-org"))
    monkeypatch.setattr(publish.github, "sender", lambda _: SimpleNamespace(app=False))
    monkeypatch.setattr(publish.uploads, "send", lambda _server, _target, sent: sarif_github.render(sent))
    [outcome] = publish.publish(report, ["github"], 1)
    assert outcome.text == api.render(report, "sarif-github").decode()


def test_explain_shows_a_defect_of_both_sides_once(auditor, lay):
    lay(pages(), pages())
    for arguments in ([ROLLOUTS, "pages"], ["apps/pages.yaml:1"]):
        text = auditor("explain", *arguments).out
        assert text.count("No Rollout or Canary manages") == 1
        assert "apps/pages.yaml:1" in text
        assert "kubectl get deployment pages -n prod" in text
    assert "without a digest" in auditor("explain", RUNNING, "pages").out


def test_the_json_keeps_the_result_of_each_side(lay):
    report = auditing.judge(lay(pages(), pages(sidecar="ghcr.io/my-org/proxy:2")))
    assert json_format.decode(api.render(report, "json")) == report


def test_the_control_for_clusters_does_not_seem_to_pass(lay):
    report = auditing.judge(lay(pages(), pages()))
    assert {each.id: each.status for each in view.evaluated_controls(join_sides(report))}[RUNNING] == "fail"
    findings = json.loads(api.render(report, "oscal"))["assessment-results"]["results"][0]["findings"]
    assert [each["target"]["status"]["state"] for each in findings] == ["not-satisfied"] * 4


def test_a_further_defect_of_the_cluster_is_its_own_finding(lay):
    report = auditing.judge(lay(pages(), pages(sidecar="ghcr.io/my-org/proxy:2")))
    assert list_shown(report) == [(RUNNING, [1]), (IN_FILES, [2]), (ROLLOUTS, [2])]
    assert "`proxy`" in select(join_sides(report), RUNNING).findings[0].message


@pytest.mark.parametrize(
    ("written", "running", "control", "about"),
    [
        (PINNED, TAGGED, RUNNING, "Manifests: passed. Cluster: failed"),
        (TAGGED, PINNED, IN_FILES, "Manifests: failed. Cluster: passed"),
    ],
)
def test_a_defect_on_one_side_names_this_side(lay, written, running, control, about):
    report = auditing.judge(lay(pages(written), pages(running)))
    assert list_shown(report) == [(control, [1]), (ROLLOUTS, [2])]
    assert select(report, control).about.startswith(about)


def test_another_image_in_the_same_container_is_another_defect(lay):
    report = auditing.judge(lay(pages(), pages("ghcr.io/my-org/other:1")))
    assert list_shown(report)[:2] == [(RUNNING, [1]), (IN_FILES, [1])]


@pytest.mark.parametrize("control", [IN_FILES, RUNNING])
def test_a_waiver_or_an_entry_for_either_control_accepts_both_sides(lay, control):
    evidence = lay(pages(), pages())
    report = auditing.judge(evidence)
    waived = auditing.judge(with_waiver(evidence, select(report, control)))
    assert (list_shown(waived, "waived"), list_shown(waived)) == ([(IN_FILES, [2])], [(ROLLOUTS, [2])])
    known = auditing.judge(with_entry(evidence, report, select(report, control)))
    assert {line.control: line.state for line in known.known} == {IN_FILES: "known", RUNNING: "known"}
    assert [line.control for line in known.baseline_entries] == [control]
    assert json_format.decode(api.render(known, "json")).summary["known"] == 1


def test_an_exception_for_the_files_accepts_no_further_defect_of_the_cluster(lay):
    evidence = lay(pages(), pages(sidecar="ghcr.io/my-org/proxy:2"))
    report = auditing.judge(evidence)
    assert (RUNNING, [1, 1]) in list_shown(auditing.judge(with_waiver(evidence, select(report, IN_FILES))))
    known = auditing.judge(with_entry(evidence, report, select(report, IN_FILES)))
    assert [line.control for line in known.known] == [IN_FILES]
    assert (RUNNING, [1, 1]) in list_shown(known)


def test_a_chart_and_its_running_workload_are_joined_and_share_waivers(lay_chart):
    evidence = lay_chart(pages())
    report = auditing.judge(evidence)
    assert list_shown(report) == [(IN_CHART, [2]), (ROLLOUTS, [2])]
    for result in (each for each in report.results if each.findings):
        assert auditing.judge(with_waiver(evidence, result)).summary["waived"] == 1, result.key
        assert auditing.judge(with_waiver(evidence, result)).summary["fail"] == 1, result.key


def test_another_image_than_that_of_the_chart_is_shown_and_not_waived(lay_chart):
    evidence = lay_chart(pages("ghcr.io/my-org/other:latest"))
    report = auditing.judge(evidence)
    assert sorted(list_shown(report)) == [(IN_CHART, [1]), (RUNNING, [1]), (ROLLOUTS, [2])]
    assert (RUNNING, [1]) in list_shown(auditing.judge(with_waiver(evidence, select(report, IN_CHART))))


def test_a_chart_for_another_namespace_is_another_workload(lay_chart):
    report = auditing.judge(lay_chart(pages(), "prod-eu"))
    assert not any(finding.same_as for result in report.results for finding in result.findings)


def test_a_running_workload_with_another_image_still_belongs_to_the_service_of_its_chart(lay_chart):
    report = auditing.judge(lay_chart(pages("ghcr.io/my-org/other:1"), image=PINNED))
    assert [row.prerequisites["digests"].mark for row in report.readiness.services] == ["fail", "fail"]


def test_manifests_without_a_cluster_are_joined_with_each_production_cluster(auditor, clusters):
    for context in ("prod-eu", "prod-us"):
        clusters(context, [namespace("prod"), pages()])
    scope = {"production": {"namespaces": ["prod"], "images": ["ghcr.io/my-org/*"]}}
    save(
        {
            "apps/pages.yaml": pages(),
            "auditor.yaml": {"scope": scope, "sources": {"kubernetes": {"manifests": ["apps"]}}},
        }
    )
    report = report_of(auditor, "--context", "prod-eu", "--context", "prod-us", "--control", "digests.*")
    [result] = [each for each in report["results"] if each["status"] == "fail"]
    assert [side["subject"].partition("/")[0] for side in result["findings"][0]["same_as"]] == ["prod-eu", "prod-us"]


def test_the_join_itself_is_no_regression_and_no_fix(lay):
    report = auditing.judge(lay(pages(), pages()))
    separate = [
        replace(result, findings=[replace(each, same_as=msgspec.UNSET) for each in result.findings])
        for result in report.results
    ]
    assert compare(Sides(replace(report, results=separate), report, "yesterday")).differences == []


def test_a_change_of_both_sides_or_of_one_is_one_difference(lay):
    fixed, merged, released = (
        auditing.judge(lay(pages(written), pages(running)))
        for written, running in ((PINNED, PINNED), (TAGGED, PINNED), (TAGGED, TAGGED))
    )
    for old, new, change in (
        (fixed, released, "newly failing"),
        (merged, released, "newly failing"),
        (released, fixed, "fixed"),
    ):
        shown = join_sides(replace(new, comparison=compare(Sides(old, new, "yesterday"))))
        assert [(each.control, each.change) for each in shown.comparison.differences] == [(IN_FILES, change)]


def test_different_new_defects_of_both_sides_are_two_differences(lay):
    old = auditing.judge(lay(pages(), pages()))
    new = auditing.judge(lay(pages(sidecar="ghcr.io/my-org/proxy:2"), pages(sidecar="ghcr.io/my-org/other:2")))
    shown = join_sides(replace(new, comparison=compare(Sides(old, new, "yesterday"))))
    assert [each.control for each in shown.comparison.differences] == [RUNNING, IN_FILES]


def test_each_failed_mark_refers_to_a_finding_that_is_shown(lay):
    report = json.loads(api.render(auditing.judge(lay(pages(), pages())), "json"))
    [row] = report["readiness"]["services"]
    for family, control in (("digests", IN_FILES), ("rollouts", ROLLOUTS)):
        cell = row["prerequisites"][family]
        assert (cell["mark"], [report["results"][index]["control"] for index in cell["results"]]) == ("fail", [control])


@pytest.mark.parametrize(
    "command", [["waive", "--reason=Until May", "--requested-by=ana", "--approved-by=ben"], ["baseline", "--problem"]]
)
def test_an_accepted_problem_stays_accepted_until_the_fix_is_released(auditor, lay, command):
    lay(pages(), pages())
    for problem in report_of(auditor)["problems"]:
        assert auditor(*command, problem["id"]).code == 0
    save({"apps/pages.yaml": pages(PINNED)})
    assert report_of(auditor)["exit_code"] == 0


@pytest.mark.parametrize(
    "command", [["waive", "--reason=Until May", "--requested-by=ana", "--approved-by=ben"], ["baseline", "--problem"]]
)
def test_accepting_a_problem_of_the_cluster_leaves_the_problem_of_both_sides(auditor, lay, command):
    lay(pages(), pages(sidecar="ghcr.io/my-org/proxy:2"))
    problems = {each["controls"][0]: each["id"] for each in report_of(auditor)["problems"]}
    assert auditor(*command, problems[ROLLOUTS]).code == 0
    assert auditor(*command, problems[RUNNING]).code == 0
    report = report_of(auditor)
    assert (report["exit_code"], report["problems"][0]["id"]) == (1, problems[IN_FILES])
    assert auditor(*command, problems[IN_FILES]).code == 0
    assert report_of(auditor)["exit_code"] == 0


def test_an_update_of_the_baseline_adds_no_entry_for_the_other_side(auditor, lay):
    lay(pages(), pages())
    assert auditor("baseline").code == 0
    file = Path("auditor-baseline.yaml")
    content = yaml.safe_load(file.read_text())
    content["known"] = [each for each in content["known"] if "aspect" not in each]
    save({file.name: content})
    assert (report_of(auditor)["exit_code"], auditor("baseline", "--update").code) == (0, 0)
    assert yaml.safe_load(file.read_text())["known"] == content["known"]
