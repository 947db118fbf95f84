"""The paths of services that Argo CD deploys from one branch name the delivery of each service."""

import re

import pytest
from msgspec import UNSET
from msgspec.structs import replace

from auditor.model.report import Report
from auditor.reports import html
from tests import auditing
from tests.helpers.repositories import git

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


def list_views(report: Report) -> list[str]:
    """Return the text of the view of each service."""
    section = html.render(report).partition('<section id="services"')[2].partition("</section>")[0]
    return [re.sub("<[^>]*>", " ", view) for view in section.split('<li class="view"')[1:]]


def test_view_names_the_delivery_of_its_own_service(report: Report) -> None:
    named = [set(re.findall(r"(\w+)-prod \(Argo CD\)", view)) for view in list_views(report)]
    assert named == [{row.name.rpartition(":")[2]} for row in report.readiness.shown]
    assert len(named) == 2


def test_unknown_delivery_is_not_replaced_by_that_of_another_service(report: Report) -> None:
    for view in list_views(without_deliveries(report)):
        assert "Argo CD" in view
        assert "-prod (Argo CD)" not in view


def test_only_the_first_service_of_a_repository_lists_all_paths(report: Report) -> None:
    assert ["For all paths of this repository, see " in view for view in list_views(report)] == [False, True]
