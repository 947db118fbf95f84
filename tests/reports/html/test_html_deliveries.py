"""The paths of services that Argo CD deploys from one branch name the delivery of each service."""

import re
from pathlib import Path

import pytest
from msgspec import UNSET
from msgspec.structs import replace

from auditor.model.report import Report
from auditor.reports import html
from tests import auditing
from tests.helpers.repositories import git
from tests.reports.html.browsing import Page, browsers

SCOPE = 'scope: {production: {namespaces: [prod], images: ["ghcr.io/acme/*"]}}\n'
APPLICATION = """\
apiVersion: argoproj.io/v1alpha1
kind: Application
metadata: {name: NAME-prod, namespace: argocd}
spec:
  destination: {namespace: prod}
  source: {repoURL: "https://github.com/acme/fleet.git", targetRevision: main, path: ./prod/NAME/}
"""
WORKLOAD = """\
apiVersion: apps/v1
kind: KIND
metadata: {name: NAME, namespace: prod}
spec: {template: {spec: {containers: [{name: app, image: "ghcr.io/acme/NAME:v1"}]}}}
"""
FILES = {
    "auditor.yaml": SCOPE,
    "argocd/api.yaml": APPLICATION.replace("NAME", "api"),
    "argocd/mail.yaml": APPLICATION.replace("NAME", "mail"),
    "prod/api/kustomization.yaml": "resources: [../../base/api]\n",
    "base/api/kustomization.yaml": "resources: [api.yaml]\n",
    "base/api/api.yaml": WORKLOAD.replace("NAME", "api").replace("KIND", "Deployment"),
    "prod/mail/mail.yaml": WORKLOAD.replace("NAME", "mail").replace("KIND", "StatefulSet"),
}


@pytest.fixture(scope="module")
def report(tmp_path_factory: pytest.TempPathFactory) -> Report:
    folder = tmp_path_factory.mktemp("fleet")
    for name, text in FILES.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_text(text, "utf-8")
    git(folder, "init", "-q", "-b", "main")
    git(folder, "remote", "add", "origin", "https://github.com/acme/fleet.git")
    return auditing.audit(folder)


def without_deliveries(report: Report) -> Report:
    """Return the report as release 1.2.0 wrote it."""
    return replace(report, readiness=report.readiness.with_rows(lambda row: replace(row, deliveries=UNSET)))


def paths(report: Report) -> str:
    """Return the text of the section with the paths."""
    section = html.render(report).partition('<section id="services"')[2].partition("</section>")[0]
    return re.sub("<[^>]*>", "", section)


def test_shared_diagram_names_the_delivery_of_each_service(report: Report) -> None:
    assert "api through api-prod (Argo CD); mail through mail-prod (Argo CD)." in paths(report)


def test_unknown_delivery_is_not_replaced_by_that_of_another_service(report: Report) -> None:
    text = paths(without_deliveries(report))
    assert "api, mail through Argo CD." in text
    assert "api-prod" not in text


@pytest.mark.browser
def test_row_opens_the_path_through_its_own_delivery(report: Report, tmp_path: Path) -> None:
    (tmp_path / "report.html").write_text(html.render(report), encoding="utf-8")
    for browser in browsers():
        with Page(browser, tmp_path / "report.html") as page:
            for name in ("mail", "api"):
                page.page.locator(".opener", has_text=name).click()
                assert page.page.locator(".opened .job b").first.inner_text() == f"{name}-prod (Argo CD)"
