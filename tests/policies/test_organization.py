"""Six repositories are evaluated as a whole: fixtures/organization/README.md describes them and their two gaps."""

import shutil

import pytest

from auditor import collect, config
from auditor.analysis.scope.declared import on_production
from auditor.evidence.consistency import inconsistencies
from auditor.readers.http.response_store import ResponseStore
from tests import auditing
from tests.helpers.repositories import git
from tests.servers.github import compliant, history
from tests.servers.github.environments import Environment
from tests.servers.github.server import GitHub

FOLDER = auditing.FIXTURES / "organization"
PATH_CONTROLS = {"duties.production_gated", "digests.deploy_by_digest", "credentials.trust_condition"}
"""The controls that evaluate a whole path to production."""
PAY, WEB = "my-org/pay#release.yml/deploy/upgrade", "my-org/web#release.yml/deploy"
HOTFIX, MAIL = "my-org/web#hotfix.yml/deploy", "my-org/infra#mail.yml/apply"
ROLE = "my-org/infra/roles/main.tf#aws_iam_role.pay"


def create_world():
    """Return GitHub with the six repositories. All have branch rules, and each environment has reviewers."""
    world = compliant.world()
    world.repositories.clear()
    for folder in sorted((FOLDER / "my-org").iterdir()):
        files = {path.relative_to(folder).as_posix(): path.read_bytes() for path in folder.rglob("*") if path.is_file()}
        repository = history.repository(world, f"my-org/{folder.name}", files, private=False)
        repository.teams = {"sre-team": "write"}
        repository.protections, repository.rulesets = [compliant.classic()], [compliant.ruleset()]
        if folder.name in {"pay", "infra"}:
            repository.environments = [
                Environment("production", 70, ["sre-team"], refs=["main"], administrators_bypass=False)
            ]
    return world


@pytest.fixture(scope="module", params=["checkouts", "archives"])
def audit(request, tmp_path_factory):
    """Return the evidence and the report, with the files from checkouts or from GitHub."""
    folder = tmp_path_factory.mktemp("organization")
    text = (FOLDER / config.NAME).read_text()
    if request.param == "checkouts":
        shutil.copytree(FOLDER / "my-org", folder / "my-org")
        for clone in (folder / "my-org").iterdir():
            git(clone, "init", "-q", "-b", "main")
            git(clone, "remote", "add", "origin", f"https://github.com/my-org/{clone.name}")
            git(clone, "add", ".")
            git(clone, "commit", "-qm", "First version")
    else:
        text = text.partition("sources:")[0] + "sources:\n"
    with GitHub(create_world(), checked=False) as github, pytest.MonkeyPatch.context() as patch:
        patch.setenv("GITHUB_TOKEN", compliant.ADMINISTRATOR)
        files = str(request.param == "archives").lower()
        (folder / config.NAME).write_text(
            f'{text}  github: {{repositories: ["my-org/*"], api_url: "{github.url}", files: {files}}}\n'
        )
        evidence = collect.collect(
            config.load(folder / config.NAME),
            auditing.library(),
            as_of=auditing.AS_OF,
            answers=ResponseStore(folder / "responses"),
        )
    assert not list(inconsistencies(evidence))
    return evidence, auditing.judge(evidence)


def results(report, status):
    return {
        (result.control, result.subject): result
        for result in report.results
        if result.control in PATH_CONTROLS and result.status == status
    }


@pytest.mark.parametrize(
    ("job", "build", "gate"),
    [
        (PAY, "my-org/pay#release.yml/image/build", "my-org/pay#environments/production"),
        (WEB, "my-org/web#release.yml/image/build", "my-org/gitops"),
        (MAIL, "my-org/mail#release.yml/image/build", "my-org/infra#environments/production"),
    ],
)
def test_each_path_leads_from_a_build_through_a_gate_to_production(audit, job, build, gate):
    evidence, report = audit
    fact = evidence.job[job]
    (deployment,) = (touch for touch in fact.touches if touch.verb == "deploy")
    assert on_production(deployment, evidence.scope)
    assert [(image.trace.kind, image.trace.job) for image in deployment.images] == [("build", build)]
    assert [gate in name or gate in evidence.gate[name].name for name in fact.gates] == [True]
    assert {("duties.production_gated", job), ("digests.deploy_by_digest", job)} <= results(report, "pass").keys()


def test_the_two_gaps_are_found_with_their_lines(audit):
    _, report = audit
    failed = results(report, "fail")
    assert failed.keys() == {("duties.production_gated", HOTFIX), ("credentials.trust_condition", ROLE)}
    finding = failed["credentials.trust_condition", ROLE].findings[0]
    assert finding.message == (
        "Any branch of `my-org/pay` can assume role `pay-production`, which job `deploy/upgrade` uses to deploy to "
        "production."
    )
    assert report.sources[finding.at.source].uri.endswith("/.github/workflows/helm.yml")
    assert finding.at.pointer.endswith("/with/role-to-assume")


def test_nothing_about_a_pipeline_is_unknown(audit):
    """Except whether Terraform waits, and Helm for a chart that is not in the files."""
    _, report = audit
    unknown = [result for result in report.results if result.status == "unknown" and ".yml" in result.subject]
    assert [result.control for result in unknown] == ["rollouts.watched"] * 2


def test_the_shared_repository_needs_no_pipelines_of_gocdnext(audit):
    _, report = audit
    (result,) = (
        found for found in report.results if (found.control, found.subject) == ("pipelines.roles", "my-org/ci")
    )
    assert [finding.message for finding in result.findings] == [
        "No workflow runs a recognized test, linter or build for pull requests."
    ]
