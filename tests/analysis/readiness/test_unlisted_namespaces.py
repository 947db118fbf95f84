"""A service cannot leave the audit because auditor.yaml omits its namespace."""

import pytest

from tests.analysis.readiness.companies import write, write_company
from tests.analysis.readiness.teams import service_signs
from tests.auditing import audit
from tests.helpers.repositories import git

QUESTION = "#unlisted-namespaces"
APPLICATION = """\
apiVersion: argoproj.io/v1alpha1
kind: Application
metadata: {{name: mail, namespace: argocd}}
spec:
  destination: {{server: "https://kubernetes.default.svc", namespace: {namespace}}}
  source: {{repoURL: "https://github.com/my-org/{repository}.git", targetRevision: main, path: cluster/mail}}
"""
DEPLOYMENT = """\
apiVersion: apps/v1
kind: Deployment
metadata: {{name: mail}}
spec: {{template: {{spec: {{containers: [{{name: mail, image: "{image}"}}]}}}}}}
"""


def add_mail(folder, namespace="mail-prod", image="ghcr.io/my-org/mail:latest", repository="platform"):
    write_company(folder, "repositories and gitops", {"pay": "none", "shop": "none"})
    application = APPLICATION.format(namespace=namespace, repository=repository)
    write(folder, "platform/cluster/mail.yaml", application)
    if repository == "platform":
        write(folder, "platform/cluster/mail/app.yaml", DEPLOYMENT.format(image=image))
    return folder


def list_open(report, part=QUESTION):
    return [each for each in report.questions if each.state == "open" and part in each.id]


def test_a_new_service_gives_a_question_and_its_siblings_keep_their_marks(tmp_path):
    report = audit(add_mail(tmp_path))
    (question,) = list_open(report)
    assert "`mail-prod`" in question.text and question.results
    assert report.sources[question.at.source].uri.endswith("mail/app.yaml")
    assumed = [row.name for row in report.readiness.services if row.assumed]
    assert [name for name, marks in service_signs(report).items() if marks != "✓✓✓✓✓"] == assumed != []
    assert report.readiness.overall["digests"] == "unknown"


def test_a_service_whose_image_runs_there_loses_its_pass(tmp_path):
    report = audit(add_mail(tmp_path, image="ghcr.io/my-org/pay:latest"))
    assert service_signs(report) == {"my-org/pay": "✓?✓?✓", "my-org/shop": "✓✓✓✓✓"}


@pytest.mark.parametrize(
    ("line", "mark"),
    [
        ("production: {namespaces: [prod, mail-prod], ", "fail"),
        ("stage: {namespaces: [mail-prod]}\n  production: {namespaces: [prod], ", "pass"),
    ],
)
def test_each_answer_settles_the_question(tmp_path, line, mark):
    configuration = add_mail(tmp_path) / "auditor.yaml"
    configuration.write_text(configuration.read_text().replace("production: {namespaces: [prod], ", line))
    report = audit(tmp_path)
    assert not list_open(report)
    assert report.readiness.overall["digests"] == mark


@pytest.mark.parametrize("change", [{"image": "docker.io/library/redis:7"}, {"namespace": "mail-staging"}])
def test_other_software_and_other_stages_give_no_question(tmp_path, change):
    assert not list_open(audit(add_mail(tmp_path, **change)))


def test_an_unread_repository_of_the_organization_gives_a_question(tmp_path):
    platform = add_mail(tmp_path, repository="mail-config") / "my-org/platform"
    git(platform, "init", "--quiet")
    git(platform, "remote", "add", "origin", "https://github.com/my-org/platform.git")
    assert list_open(audit(tmp_path), "mail-config")
