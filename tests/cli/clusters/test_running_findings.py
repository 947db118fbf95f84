"""How reports show that production does not run what was reviewed."""

import re

import pytest
from msgspec.structs import replace

from auditor.reports.common.problems import list_problems
from tests import auditing
from tests.cli.clusters.delivered_company import ACCOUNTED, CONTEXT, MATCHES, OTHER_DIGEST, Company, grant
from tests.cli.clusters.running_clusters import (
    clusters,  # noqa: F401 (fixture)
    report_of,
)
from tests.helpers.repositories import git

# ruff: noqa: F811

PEOPLE = "duties.two_people_at_least"


@pytest.fixture
def company(tmp_path):
    return Company(tmp_path)


@pytest.fixture
def run(auditor, clusters, company):
    """Return a function that runs a command for the cluster, and returns its output on one line."""

    def output(*arguments):
        clusters("prod-us", company.list_objects())
        return " ".join(auditor(*arguments, *CONTEXT).out.split())

    return output


@pytest.fixture
def problems(auditor, clusters, company):
    def find(control):
        clusters("prod-us", company.list_objects())
        return [each for each in report_of(auditor, *CONTEXT)["problems"] if control in each["controls"]]

    return find


def test_an_unmerged_commit_is_first_and_marked_for_its_service(run, company):
    git(company.folder, "checkout", "-qb", "hotfix")
    commit = company.commit()
    git(company.folder, "checkout", "-q", "main")
    company.pay["status"]["history"] = [{"revision": commit}]
    assert re.search(rf"exit code 1 1\. [^>]*{commit[:7]}", run("audit"))
    sentence = rf"[^✕?]*{commit[:7]}"
    assert re.search(rf"✕ {sentence}[^✕?]* Next: auditor explain [^✕?]*1 ", run("explain", "pay"))
    assert not re.search(f"✕ {sentence}", run("explain", "ledger"))
    assert re.search(
        rf'class="runs st fail" href="#[^"]+"><span[^>]*>✕</span> {sentence}', run("audit", "--format=html")
    )


def test_an_image_of_an_unmerged_commit_precedes_all_plans_that_stop_no_outsider():
    evidence = auditing.demo()
    built = {name: replace(each, branch="") for name, each in evidence.running_commit.items() if "/pay@" in name}
    report = auditing.judge(replace(evidence, running_commit={**evidence.running_commit, **built}))
    first, second, *others = list_problems(report)
    assert first.path.outsider
    assert second.controls == ["duties.running_code_merged"]
    assert any(each.steps for each in others)
    marked = {row.name: row.running_findings for row in report.readiness.services if row.running_findings}
    assert [name for name, found in marked.items() if any("not on" in each.sentence for each in found)] == [
        "my-org/pay"
    ]


@pytest.mark.parametrize("is_deleted", [True, False])
def test_a_service_lists_the_differences_of_its_workloads(run, problems, company, is_deleted):
    if is_deleted:
        del company.workloads["pay"]
    else:
        company.run(f"ghcr.io/my-org/pay{OTHER_DIGEST}")
    (problem,) = problems(MATCHES if is_deleted else ACCOUNTED)
    text = "Deployment `pay` is missing from the cluster" if is_deleted else "Container `pay` of Deployment `pay`"
    assert re.search(rf"✕ {text}.*? Next: auditor explain \D*{problem['number']} ", run("explain", "pay"))
    assert "Deployment `pay`" not in run("explain", "ledger")


def test_a_changed_delivery_is_one_problem_that_names_the_field(run, problems, company):
    company.pay["spec"]["source"]["targetRevision"] = "hotfix"
    (problem,) = problems(PEOPLE)
    assert (problem["number"], problem["controls"]) == (1, [MATCHES, PEOPLE])
    assert problem["title"].endswith(": `Application/pay`")
    assert "`spec.source.targetRevision` is hotfix in the cluster" in run("audit")
    assert "from Git: `spec.source.targetRevision` is `hotfix` in the cluster." in run("explain", "pay")


def test_the_command_for_a_delivery_needs_no_namespace(run, company):
    git(company.folder, "checkout", "-qb", "hotfix")
    company.pay["status"]["history"] = [{"revision": company.commit()}]
    git(company.folder, "checkout", "-q", "main")
    command = "kubectl get applications.argoproj.io -A --field-selector=metadata.name=pay"
    assert command in run("explain", "1")


def test_an_updater_of_the_cluster_is_not_in_the_manifests(run, company):
    company.pay["metadata"]["annotations"] = {"argocd-image-updater.argoproj.io/image-list": "pay=ghcr.io/my-org/pay"}
    assert "#argo-cd-image-updater` in the running cluster." in run("explain", "pay")


def test_a_binding_is_one_problem(run, problems, company):
    company.others += grant("applications")
    (problem,) = problems(PEOPLE)
    assert (problem["number"], problem["controls"]) == (1, ["credentials.no_direct_access", PEOPLE])
    assert "the code of some images" in run("audit")
    assert "allows the group to edit Application" in run("explain", "1")
    assert "Delete each binding that allows a member of the group `developers`" in run("explain", "pay")
