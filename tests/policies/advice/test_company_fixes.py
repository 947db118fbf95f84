"""A small company follows only the printed fixes, one audit after the other. The test needs AUDITOR_CORPUS."""

import re
from textwrap import indent

import pytest

from auditor.model import Report
from auditor.model.report import Finding
from tests import real
from tests.policies.advice.company import COMPANY, DEPLOY, NAMES, TERRAFORM, TRUST, Company
from tests.servers.github import shell
from tests.servers.github.compliant import ADMINISTRATOR
from tests.servers.github.environments import Environment
from tests.servers.github.server import GitHub

DIGEST = "sha256:" + "ab" * 32


def finding(report: Report, control: str, resource: str) -> Finding:
    failed = (r for r in report.results if r.control == control and r.status == "fail")
    return next(r.findings[0] for r in failed if resource in r.subject)


def protect_branches(company: Company, report: Report, github: GitHub) -> None:
    for name in company.world.repositories:
        command = finding(report, "branches.pull_request_required", name).example.replace(f"{github.url}/", "")
        assert not shell.run(command, github, ADMINISTRATOR).stderr
    for name in ("gitops", "infra"):
        owners = finding(report, "duties.code_owners_valid", name).example.replace("FILL_IN_TEAM", "backend")
        (company.folder / name / ".github").mkdir(exist_ok=True)
        (company.folder / name / ".github/CODEOWNERS").write_text(owners + "\n")
    assert "`developers`" in finding(report, "duties.two_people_at_least", "gitops").fix
    company.replace("gitops/envs/prod/web/rbac.yaml", "name: edit", "name: view")


def add_approval_gates(company: Company, report: Report) -> None:
    for name, workflow in (("acme/orders", DEPLOY), ("acme/infra", TERRAFORM)):
        gate = finding(report, "duties.production_gated", name)
        company.add_to_job(workflow, gate.example)
        environment = re.findall(f"Settings > Environments > (.+) of {name}", gate.fix)[0]
        assert all(words in gate.fix for words in ("self-review", "administrators", "only production branches"))
        protected = Environment(environment, 71, ["backend"], refs=["main"], administrators_bypass=False)
        company.world.repositories[name].environments.append(protected)
        for secret in re.findall("Store `(.+?)` only in this environment", gate.fix):
            company.orders.stored = {("secrets", environment): {secret: ""}}


def restrict_role(company: Company, report: Report) -> None:
    trust = finding(report, "credentials.trust_condition", "github_deploy")
    assert "`StringEquals`" in trust.fix
    company.replace(TRUST, "StringLike", "StringEquals")
    company.replace(TRUST, r'\["repo:acme/\*"]', trust.example)
    assert "`deploy.yml/staging` then needs a role of its own" in trust.fix
    company.replace(DEPLOY, "role/github-deploy", "role/github-staging")


def deploy_by_digest(company: Company, report: Report) -> None:
    """Make the edits of the starter's first step that concern the digest."""
    assert "`auditor init --starter 1`" in finding(report, "digests.deploy_by_digest", "production").fix
    template = report.controls["digests.chart_renders_digest"].remediation_examples["Helm template"]
    company.replace("orders/chart/templates/deployment.yaml", " +image: .*", indent(template.rstrip(), " " * 10))
    company.add_to_job(DEPLOY, "jobs:\n  build:\n    outputs:\n      digest: ${{ steps.push.outputs.digest }}")
    company.replace(DEPLOY, "build-push-action.*\n", "\\g<0>        id: push\n")
    for _ in ("staging", "production"):
        company.replace(DEPLOY, r"image.tag=\$\{\{.*?}}", "image.digest=${{ needs.build.outputs.digest }}")
    company.replace(DEPLOY, "needs: staging", "needs: [staging, build]")


def follow_hints(company: Company, report: Report) -> None:
    """Follow the instructions of the unknown results for the number of people."""
    results = (result for result in report.results if result.control == "duties.two_people_at_least")
    hints = {report.gaps[reason.gap].hint for result in results for reason in result.reasons if reason.gap is not None}
    image, action, role = sorted(hints, key=lambda hint: ("separate role" in hint, "Pin" in hint))
    assert "by the digest" in image
    pinned = finding(report, "digests.workloads_by_digest", "web").example
    company.replace("gitops/envs/prod/web/deployment.yaml", "image: .*", pinned.replace("FILL_IN_DIGEST", DIGEST))
    assert action.startswith("Pin `hashicorp/setup-terraform@v3` to a full commit SHA")
    company.replace(TERRAFORM, "setup-terraform@v3", "setup-terraform@" + "d" * 40)
    assert role == "Use a separate role for each repository."
    shared = (company.folder / TRUST).read_text().partition("\n\n")[2]
    own = re.sub(', "repo:acme/orders.*?"', "", shared).replace("deploy", "infra").replace('"admin"', '"infra"')
    (company.folder / "infra/aws/infra.tf").write_text(own)
    company.replace(TRUST, '"repo:acme/infra.*?", ', "")
    company.replace(TERRAFORM, "role/github-deploy", "role/github-infra")


@pytest.mark.skipif(not COMPANY.is_dir(), reason="AUDITOR_CORPUS is not set")
def test_the_printed_fixes_lead_to_two_people_and_no_critical_finding(tmp_path, monkeypatch):
    real.needs_helm()
    monkeypatch.setenv("GITHUB_TOKEN", ADMINISTRATOR)
    company = Company(tmp_path)
    with GitHub(company.world, checked=False) as github:
        company.initialize(github.url)
        report = company.audit()
        assert {service.most for service in report.services.values()} == {1}
        protect_branches(company, report, github)
        add_approval_gates(company, report)
        deploy_by_digest(company, report)

        restrict_role(company, company.audit())
        follow_hints(company, company.audit())

        report = company.audit()
    assert {name: service.least for name, service in report.services.items()} == {f"acme/{n}": 2 for n in NAMES}
    critical = [r for r in report.results if report.controls[r.control].severity == "critical"]
    assert [(r.control, r.subject) for r in critical if r.status in {"fail", "error"}] == []
