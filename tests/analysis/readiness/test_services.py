"""A service is a first-party image that runs in production."""

import shutil

import pytest
from msgspec.structs import replace

from auditor import api
from auditor.cli import run
from auditor.compare.marks import find_mark_changes
from auditor.reports.common import readiness, view
from auditor.reports.common.problems import list_problems
from tests import auditing
from tests.analysis.readiness.companies import DIGEST, JOB, write, write_company
from tests.analysis.readiness.teams import Team, service_signs, signs
from tests.auditing import audit
from tests.collectors.kubernetes.gitops.fleet import commit

TERRAFORM = """\
on: {push: {branches: [main]}}
jobs:
  apply:
    runs-on: ubuntu-24.04
    environment: production
    steps:
      - uses: actions/checkout@v4
      - run: terraform apply -auto-approve
"""
SKIPPED = """\
on: push
jobs:
  lint: {if: "github.event_name == 'pull_request'", runs-on: ubuntu-24.04, steps: [{run: make lint}]}
  deploy: {needs: lint, runs-on: ubuntu-24.04, environment: production, steps: [{run: kubectl apply -n prod -f k8s}]}
"""
TWO = {"api": "none", "cart": "tag"}


def list_images(report):
    return {
        row.name: [name.rpartition("/")[2] for name in row.images] for row in report.readiness.services if row.images
    }


def print_output(folder, monkeypatch, capfd, *arguments):
    monkeypatch.chdir(folder)
    run([*arguments, "--offline"])
    return capfd.readouterr().out


def test_a_repository_has_the_worst_marks_of_its_services(tmp_path):
    report = audit(write_company(tmp_path, "monorepo and gitops", TWO))

    assert service_signs(report) == {"my-org/mono:api": "✓✓✓✓✓", "my-org/mono:cart": "✓✕✓✓✓"}
    assert signs(report) == {"my-org/mono": "✓✕✓✓✓", "my-org/platform": "✓✕✓✓✓"}
    assert readiness.name_rows(report.readiness) == {
        "my-org/mono:api": "api",
        "my-org/mono:cart": "cart",
        "my-org/platform": "platform",
    }


@pytest.mark.parametrize(
    ("users", "expected"),
    [
        (["api"], {"my-org/api": ["api", "proxy"], "my-org/cart": ["cart"]}),
        (TWO, {"my-org/api": ["api"], "my-org/cart": ["cart"]}),
    ],
)
def test_a_sidecar_joins_its_only_service_and_never_joins_two(tmp_path, users, expected):
    write_company(tmp_path, "repositories", TWO)
    for name in users:
        file = tmp_path / f"my-org/{name}/cluster/{name}.yaml"
        sidecar = f"        - {{name: proxy, image: ghcr.io/my-org/proxy{DIGEST}}}\n"
        file.write_text(file.read_text().replace("  strategy:", f"{sidecar}  strategy:"))
    report = audit(tmp_path)

    assert list_images(report) == expected
    assert [name for name in TWO if service_signs(report)[f"my-org/{name}"].startswith("?")] == list(users)


@pytest.mark.parametrize(
    ("home", "expected"),
    [
        ("api", {"my-org/api": ["api", "report"], "my-org/cart": ["cart"]}),
        ("platform", {"my-org/api": ["api"], "my-org/cart": ["cart"], "my-org/platform:report": ["report"]}),
    ],
)
def test_an_image_of_jobs_joins_the_only_other_service_of_its_repository(tmp_path, home, expected):
    write(write_company(tmp_path, "repositories", TWO), f"{home}/cluster/report.yaml", JOB)

    assert list_images(audit(tmp_path)) == expected


def test_unread_code_may_have_migrations_until_two_people_confirm(tmp_path):
    shutil.rmtree(write_company(tmp_path, "repositories and gitops", TWO) / "my-org/api")
    report = audit(tmp_path)
    (question,) = (each for each in report.questions if each.id == "organization#unread-code")
    assert (service_signs(report)["my-org/platform:api"], question.state) == ("?✓?✓?", "open")
    assert "that these images use no database" in question.answers[-1].text

    with (tmp_path / "auditor.yaml").open("a") as file:
        file.write(
            f"confirmations:\n  - {{question: '{question.id}', fingerprint: '{question.fingerprint}', expires: 2026-12-20,\n"
            "     reason: It keeps no data., requested_by: ada, approved_by: bob}\n"
        )
    assert service_signs(audit(tmp_path)) == {"my-org/platform:api": "?✓–✓?", "my-org/cart": "✓✕✓✓✓"}


def test_a_terraform_repository_keeps_its_people_and_lacks_nothing(tmp_path, monkeypatch, capfd):
    write(write_company(tmp_path, "monorepo", TWO), "infra/.github/workflows/apply.yml", TERRAFORM)
    write(tmp_path, "infra/main.tf", 'resource "google_pubsub_topic" "a" {\n  name = "a"\n}\n')
    screen = print_output(tmp_path, monkeypatch, capfd, "audit", "-v")

    assert screen.startswith("Services: 0 of 2 ready in my-org")
    table = screen.partition("Problems:")[0].splitlines()
    assert [line.split()[1:] for line in table if line.startswith("  infra ")] == [list("?–––––")]
    assert "changes production, but runs no service" in print_output(tmp_path, monkeypatch, capfd, "explain", "infra")


@pytest.mark.parametrize(
    ("workflow", "reason"),
    [
        (SKIPPED, "Its job `deploy` never runs, because `lint` is skipped."),
        (SKIPPED.replace("needs: lint", "needs: nothing"), "GitHub Actions rejects `deploy.yml`"),
    ],
)
def test_the_report_states_why_a_repository_has_no_row(tmp_path, monkeypatch, capfd, workflow, reason):
    write(write_company(tmp_path, "monorepo", TWO), "news/.github/workflows/deploy.yml", workflow)
    screen = " ".join(print_output(tmp_path, monkeypatch, capfd, "audit", "-v").split())

    assert f"- what `my-org/news` deploys. {reason}" in screen.partition("Not read:")[2].partition("Next:")[0]


@pytest.mark.parametrize(
    ("name", "text"),
    [
        ("api", "my-org/mono:api is not proven"),
        ("ghcr.io/my-org/cart", "my-org/mono:cart is not ready"),
        ("mono", "Its services: cart, api."),
        ("platform", "my-org/platform changes production, but runs no service."),
    ],
)
def test_explain_accepts_a_service_an_image_and_a_repository(tmp_path, monkeypatch, capfd, name, text):
    write_company(tmp_path, "monorepo and gitops", TWO)

    assert text in print_output(tmp_path, monkeypatch, capfd, "explain", name)


def test_a_table_of_many_services_keeps_the_screen_short(tmp_path, monkeypatch, capfd):
    write_company(tmp_path, "monorepo", {f"service{number}": "tag" for number in range(30)})
    screen = print_output(tmp_path, monkeypatch, capfd, "audit")

    assert screen.startswith("Services: 0 of 30 ready")
    assert len(screen.splitlines()) <= 33


def test_a_comparison_follows_the_image_if_a_second_service_changes_the_name(tmp_path):
    before = audit(write_company(tmp_path / "before", "monorepo", {"api": "none"}))
    added = audit(write_company(tmp_path / "added", "monorepo", TWO))
    broken = audit(write_company(tmp_path / "broken", "monorepo", TWO | {"api": "unsigned"}))

    assert find_mark_changes(before, added, {}) == []
    assert [(each.service, each.prerequisite, each.after) for each in find_mark_changes(before, broken, {})] == [
        ("my-org/mono:api", "signatures", "fail")
    ]
    of_repositories = replace(added, readiness=replace(added.readiness, services=added.readiness.rows))
    assert [each.after for each in find_mark_changes(of_repositories, broken, {}) if each.after == "fail"] == ["fail"]


def test_several_repositories_are_headed_by_their_owner(tmp_path):
    report = audit(write_company(tmp_path, "repositories", TWO))

    assert view.audited_name(replace(report, organization="organization")) == "my-org"


SHARED = """\
on: {push: {branches: [main]}}
jobs:
  release:
    uses: my-org/shared/.github/workflows/deploy.yml@v1
    with: {image: IMAGE, environment: production}
    secrets: inherit
"""


@pytest.mark.parametrize(("image", "others"), [("api", {}), ("api-v2", {"my-org/api:api-v2": ["api-v2"]})])
def test_an_image_that_an_unread_workflow_gets_is_a_service(tmp_path, image, others):
    write_company(tmp_path, "repositories and gitops", {"api": "tag"})
    write(tmp_path, "api/.github/workflows/api.yml", SHARED.replace("IMAGE", f"ghcr.io/my-org/{image}"))
    write(tmp_path, "api/Dockerfile", "FROM scratch\n")
    report = audit(tmp_path)

    assert list_images(report) == {"my-org/api": ["api"], **others}
    assert service_signs(report)["my-org/api"][:2] == "?✕"


def test_an_unread_source_of_one_delivery_changes_no_service(tmp_path):
    write_company(tmp_path, "repositories and gitops", TWO)
    application = (tmp_path / "my-org/platform/applications/platform.yaml").read_text()
    write(tmp_path, "platform/applications/news.yaml", application.replace("platform", "news"))
    for name in ("api", "cart", "platform"):
        commit(tmp_path / "my-org" / name, {}, f"https://github.com/my-org/{name}.git")
    report = audit(tmp_path)

    assert service_signs(report) == {"my-org/api": "✓✓✓✓✓", "my-org/cart": "✓✕✓✓✓"}
    assert signs(report)["my-org/platform"] == "✓✕??✓"
    assert [each.name for each in report.readiness.unlisted] == ["news"]


def add_sidecar(folder, *names):
    """Add the image `proxy` to some services, and a repository that builds it."""
    for name in names:
        file = folder / f"my-org/platform/cluster/{name}.yaml"
        sidecar = f"        - {{name: proxy, image: ghcr.io/my-org/proxy{DIGEST}}}\n"
        file.write_text(file.read_text().replace("  strategy:", f"{sidecar}  strategy:"))
    workflow = (folder / "my-org/cart/.github/workflows/cart.yml").read_text()
    write(folder, "proxy/.github/workflows/proxy.yml", workflow.replace("cart", "proxy"))


@pytest.mark.parametrize("other_code", ["sidecar", "Dockerfile"])
def test_other_code_does_not_stand_for_the_unread_code_of_a_service(tmp_path, other_code):
    shutil.rmtree(write_company(tmp_path, "repositories and gitops", TWO) / "my-org/api")
    if other_code == "sidecar":
        add_sidecar(tmp_path, "api")
    else:
        write(tmp_path, "platform/Dockerfile", "FROM scratch\n")

    assert service_signs(audit(tmp_path))["my-org/platform:api"] == "?✓?✓?"


def test_the_repository_of_a_shared_sidecar_is_no_service(tmp_path):
    add_sidecar(write_company(tmp_path, "repositories and gitops", TWO), *TWO)

    assert service_signs(audit(tmp_path)) == {"my-org/api": "✓✓✓✓✓", "my-org/cart": "✓✕✓✓✓"}


@pytest.mark.parametrize("has_own_job", [False, True])
def test_a_migration_job_counts_for_a_service_that_nothing_else_migrates(tmp_path, has_own_job):
    write_company(tmp_path, "monorepo", TWO)
    for name, direction in [("api", "down"), *[("cart", "up")] * has_own_job]:
        with (tmp_path / f"my-org/mono/.github/workflows/{name}.yml").open("a") as file:
            file.write(
                "  migrate: {needs: build, runs-on: ubuntu-24.04, environment: production,\n"
                f"    steps: [{{run: goose -dir migrations {direction}}}]}}\n"
            )

    assert (service_signs(audit(tmp_path))["my-org/mono:cart"][2] == "✕") != has_own_job


def test_a_policy_that_would_reject_a_release_follows_the_fix_of_the_pipeline(tmp_path):
    write_company(tmp_path, "monorepo", {"api": "no SBOM", "cart": "none"})
    (tmp_path / "my-org/platform/cluster/attested.yaml").unlink()
    controls = [problem.result.control for problem in list_problems(auditing.audit(tmp_path))]

    assert controls.index("attestations.sbom_attested") < controls.index("attestations.admission_requires")


def test_a_service_is_told_to_sign_before_it_adds_the_policy(tmp_path, monkeypatch, capfd):
    write_company(tmp_path, "monorepo", {"api": "unsigned", "cart": "none"})
    (tmp_path / "my-org/platform/cluster/attested.yaml").unlink()
    (tmp_path / "my-org/platform/cluster/signed.yaml").unlink()
    marks = print_output(tmp_path, monkeypatch, capfd, "explain", "api").partition("✕ signatures")[2]
    number = marks.partition("Next: ")[2].partition("  (")[0].split()[-1]

    assert "(then explain" in marks.partition("digests")[0]
    assert "no job signs it" in " ".join(print_output(tmp_path, monkeypatch, capfd, "explain", number).split())


def test_a_repository_that_hides_the_name_of_its_image_keeps_its_service(tmp_path):
    file = write_company(tmp_path, "repositories and gitops", TWO) / "my-org/api/.github/workflows/api.yml"
    file.write_text(file.read_text().replace("ghcr.io/my-org/api", '"${{ vars.IMAGE }}"'))

    assert service_signs(audit(tmp_path))["my-org/api"] == "?✓✓✓?"


UNKNOWN_TARGET = """\
on: workflow_dispatch
jobs:
  push:
    runs-on: ubuntu-24.04
    env: {KUBECONFIG: "${{ secrets.OTHER_KUBECONFIG }}"}
    steps:
      - run: kubectl set image deployment/shop app=ghcr.io/my-org/shop:latest
"""


@pytest.mark.parametrize(("image", "expected"), [("$IMAGE@$DIGEST", "??✓??"), ("$IMAGE:v1", "?✕✓??")])
def test_a_deployment_to_an_unknown_target_removes_the_passes_also_beside_a_finding(tmp_path, image, expected):
    team = Team(tmp_path)
    team.edit("my-org/shop/.github/workflows/release.yml", "app=$IMAGE@$DIGEST", f"app={image}")
    team.write("my-org/shop/.github/workflows/tools.yml", UNKNOWN_TARGET)

    assert service_signs(audit(tmp_path)) == {"my-org/shop": expected}


def test_a_confirmation_of_an_unknown_target_restores_the_passes_of_the_other_prerequisites(tmp_path):
    Team(tmp_path).write("my-org/shop/.github/workflows/tools.yml", UNKNOWN_TARGET)
    [question] = [each for each in audit(tmp_path).questions if each.state == "open" and "#tools.yml/push" in each.id]
    terms = {"reason": "It deploys to a test cluster.", "requested_by": "ada", "approved_by": "bo"}

    runtime = api.Runtime(offline=True, as_of=auditing.AS_OF)
    api.confirm([question.id], runtime, folder=tmp_path, accept=lambda _: True, **terms)

    assert service_signs(audit(tmp_path)) == {"my-org/shop": "✓!✓✓✓"}
