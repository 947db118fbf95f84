"""A user of GitHub Actions follows the printed fixes: they contain the names of the repository, and work when pasted."""

import re
import subprocess
from copy import deepcopy
from pathlib import Path
from typing import Any

import pytest
import yaml

from auditor.cli.explain.release_guide import read_guide
from auditor.errors import UsageError
from auditor.evidence import placeholders
from auditor.model import Report
from auditor.model.report import Finding
from tests import auditing, real
from tests.collect.resolve.services import organization
from tests.collect.resolve.services.organization import LOGIN, PAY, environment, github, trust
from tests.helpers import github_settings
from tests.helpers.pasting import fill_in, paste

DEPLOY = "pay/.github/workflows/deploy.yml"
TRUST = "pay/infra/trust.tf"
IMAGE = "ghcr.io/my-org/pay:${{ github.sha }}"
SET_IMAGE = {"run": f"kubectl set image deployment/pay pay={IMAGE} -n prod"}
ACTION = {"uses": "docker/build-push-action@v6", "with": {"push": True, "tags": IMAGE}}
SCRIPT = {"run": f"docker build -t {IMAGE} . && docker push {IMAGE}"}
PROOFS = ("signatures.release_signs_digest", "attestations.sbom_attested", "attestations.provenance_attested")
TEAMS = {"sre": ["ana", "ben"]}


def service(build: dict[str, Any] = ACTION, **deploy: Any) -> dict[str, Any]:
    """Return a workflow that builds each push and deploys it by tag."""
    before = {"image": {"steps": [build]}}
    return organization.workflow(before=before, needs=["image"], **{"steps": [LOGIN, SET_IMAGE]} | deploy)


def audit(folder: Path, files: dict[str, Any], answers: dict[str, Any] | None = None) -> Report:
    """Return the report of these files, after actionlint has accepted the workflows."""
    report = auditing.judge(organization.collect(folder, files, answers))
    workflows = map(str, folder.glob("my-org/*/.github/workflows/*"))
    linted = subprocess.run([real.tool("actionlint"), *workflows], capture_output=True, text=True, check=False)
    assert linted.returncode == 0, linted.stdout
    return report


def finding(report: Report, control: str) -> Finding:
    return next(r.findings[0] for r in report.results if r.control == control and r.status == "fail")


def statuses(report: Report, control: str) -> set[str]:
    return {result.status for result in report.results if result.control == control}


def with_example(files: dict[str, Any], example: str) -> dict[str, Any]:
    """Return the files with the keys of an example in their jobs, and its steps after the existing ones."""
    files = deepcopy(files)
    for name, keys in yaml.safe_load(example)["jobs"].items():
        job = files[DEPLOY]["jobs"][name]
        job |= keys | {"steps": job["steps"] + keys.get("steps", [])}
    return files


def test_the_printed_fixes_lead_to_two_people_and_no_critical_finding(tmp_path):
    files, answers = service() | trust("*"), github(None, TEAMS)
    report = audit(tmp_path, files, answers)
    assert report.services[PAY].most == 1
    github_settings.run(finding(report, "branches.pull_request_required").example, answers)
    subjects = finding(report, "credentials.trust_condition").example
    files[TRUST] = files[TRUST].replace("StringLike", "StringEquals").replace('"repo:my-org/pay:*"', subjects)
    gate = finding(report, "duties.production_gated")
    assert "`my-org/pay/infra/trust.tf:" in gate.fix
    files = with_example(files, gate.example)
    name = files[DEPLOY]["jobs"]["deploy"]["environment"]
    protected = github(None, TEAMS, {name: environment(["sre"], self_review=False)})
    answers |= {request: body for request, body in protected.items() if "/environments" in request}
    assert "`auditor init --starter 1`" in finding(report, "digests.deploy_by_digest").fix
    files[DEPLOY]["jobs"]["image"]["outputs"] = {"digest": "${{ steps.push.outputs.digest }}"}
    files[DEPLOY]["jobs"]["image"]["steps"][0]["id"] = "push"

    report = audit(tmp_path, files, answers)
    rejected = finding(report, "credentials.trust_condition")
    assert "accepts none of its tokens" in rejected.message
    subject = re.findall("`(repo:.*?)`", rejected.fix)[0]
    assert f"`{subject}`" in gate.fix
    files[TRUST] = files[TRUST].replace(subjects, f'"{subject}"')
    step = files[DEPLOY]["jobs"]["deploy"]["steps"][1]
    step["run"] = step["run"].replace(IMAGE, "ghcr.io/my-org/pay@${{ needs.image.outputs.digest }}")
    files["pay/.github/CODEOWNERS"] = finding(report, "duties.code_owners_valid").example.replace("FILL_IN_TEAM", "sre")

    report = audit(tmp_path, files, answers)
    assert report.services[PAY].least == 2
    critical = [r for r in report.results if report.controls[r.control].severity == "critical"]
    assert [r.control for r in critical if r.status in {"fail", "unknown", "error"}] == []


def test_a_job_that_lacks_the_trusted_environment_gets_it_back(tmp_path):
    rejected = finding(audit(tmp_path, service() | trust("environment:production")), "credentials.trust_condition")
    assert rejected.fix.startswith("Set `environment: production` in job `deploy.yml/deploy`")
    answers = github(teams=TEAMS, environments={"production": environment(["sre"], self_review=False)})
    report = audit(tmp_path, service(environment="production") | trust("environment:production"), answers)
    assert statuses(report, "credentials.trust_condition") == {"pass"}


@pytest.mark.parametrize("control", PROOFS)
def test_only_a_service_outside_kubernetes_gets_the_general_example(control, tmp_path):
    on_kubernetes = finding(audit(tmp_path, service(SCRIPT)), control)
    assert ("`auditor init --starter 1`" in on_kubernetes.fix, on_kubernetes.example) == (True, "")
    files = service(ACTION | {"id": "push"}, steps=[LOGIN, {"run": f"flyctl deploy --app pay-prod --image {IMAGE}"}])
    example = finding(audit(tmp_path, files), control).example
    assert "my-org" not in example
    filled = fill_in(example, {"JOB": "image", "IMAGE_NAME": "ghcr.io/my-org/pay"})
    assert statuses(audit(tmp_path, with_example(files, filled)), control) == {"pass"}, filled


@pytest.mark.parametrize(
    "command", ["helm upgrade pay ./chart -n prod", "wrangler deploy --env prod", "flyctl deploy --app pay-prod"]
)
def test_a_smoke_test_passes_only_without_its_placeholders(command, tmp_path):
    control, files = "rollouts.smoke_and_rollback", service(steps=[LOGIN, {"run": command}])
    example = finding(audit(tmp_path, files), control).example
    assert statuses(audit(tmp_path, with_example(files, example)), control) == {"unknown"}
    filled = example.replace("FILL_IN_HOST", "pay.example.com").replace(
        "FILL_IN_OPTIONS", command.split(" deploy ")[-1]
    )
    assert statuses(audit(tmp_path, with_example(files, filled)), control) == {"pass"}


@pytest.mark.parametrize(
    ("file", "command"),
    [
        ("Cargo.toml", "cargo test"),
        ("api/go.mod", "go test ./...\n        working-directory: api"),
        ("pnpm-lock.yaml", "pnpm run test"),
        ("uv.lock", "uv run"),
        ("mvnw", "./mvnw"),
        ("Pay.sln", "dotnet test"),
    ],
)
def test_the_checks_for_pull_requests_use_the_package_manager(file, command, tmp_path):
    scan = organization.workflow([{"run": "gitleaks detect"}], on="pull_request", name="scan.yml")
    files = service() | scan | {f"pay/{file}": ""}
    example = finding(audit(tmp_path, files), "pipelines.pr_validates").example
    assert command in example
    assert "check-secrets" not in example
    paste(example, tmp_path / "my-org/pay" / example.splitlines()[0].removeprefix("# "))
    assert statuses(audit(tmp_path, files), "pipelines.pr_validates") == {"pass"}, example


@pytest.mark.parametrize(("push", "is_named"), [("git push", True), ("git push origin HEAD:gh-pages", False)])
def test_a_ruleset_names_the_jobs_and_people_that_it_blocks(push, is_named, tmp_path):
    steps = [{"uses": "actions/checkout@v4"}, {"run": f"git commit -am release && {push}"}]
    release = organization.workflow(steps, name="release.yml", permissions={"contents": "write"})
    report = audit(tmp_path, service() | release, github(None, {"write": ["root"]}))
    fix = finding(report, "branches.pull_request_required").fix
    assert ("`release.yml/deploy` must then open a pull request" in fix) == is_named
    assert "needs 2 people with write access, not 1" in fix


def test_the_fix_for_the_number_of_people_names_a_job_that_pushes(tmp_path):
    steps = [{"uses": "actions/checkout@v4"}, {"run": "git commit -am release && git push"}]
    release = organization.workflow(steps, name="release.yml", permissions={"contents": "write"})
    report = audit(tmp_path, service() | release | trust("ref:refs/heads/main"), github(None))
    assert "`release.yml/deploy` can then not push to `main`." in finding(report, "duties.two_people_at_least").fix


@pytest.mark.parametrize(
    ("subject", "job"),
    [
        ("environment:production", {"environment": "production"}),
        ("environment:${var.name}", {"environment": "production"}),
        ("environment:production", {"environment": "${{ vars.TARGET }}"}),
        ("ref:refs/heads/release", {}),
        (
            "environment:production",
            {"steps": [LOGIN | {"with": LOGIN["with"] | {"role-to-assume": "${{ vars.ROLE }}"}}, SET_IMAGE]},
        ),
    ],
)
def test_a_job_is_not_rejected_if_its_role_or_a_claim_may_match(subject, job, tmp_path):
    evidence = organization.collect(tmp_path, service(**job) | trust(subject))
    assert [bool(policy.rejected) for policy in evidence.federation_trust.values()] == [False]


def test_each_link_to_the_release_workflow_has_its_section_and_files():
    code = "\n".join(auditing.library().modules.values())
    links = re.findall(r'explain release-workflow ([a-z-]+)|guide\("(.+?)"\)', code)
    sections = set(map("".join, links))
    assert sections >= {"build", "sign", "approve", "migrate", "deploy", "gitops", "admission-policy"}
    for section in ("", *sections):
        files = read_guide(section).partition("Files to copy:\n")[2].splitlines()
        assert files
        assert all(Path(file.strip()).exists() for file in files)
    with pytest.raises(UsageError, match="no section"):
        read_guide("signs")


@pytest.mark.parametrize(("position", "status"), [(1, "pass"), (0, "fail")], ids=["after", "before"])
def test_a_smoke_test_counts_after_an_action_that_is_not_understood(position, status, tmp_path):
    action = {"uses": "someone/heroku-deploy@v3", "with": {"key": "${{ secrets.PROD_HEROKU_API_KEY }}"}}
    control, files = "rollouts.smoke_and_rollback", service(steps=[action])
    example = finding(audit(tmp_path, files), control).example
    filled = example.replace("FILL_IN_HOST", "pay.example.com").replace("FILL_IN_OPTIONS", "--app pay")
    files[DEPLOY]["jobs"]["deploy"]["steps"][position:position] = yaml.safe_load(filled)["jobs"]["deploy"]["steps"]
    assert statuses(audit(tmp_path, files), control) == {status}


def test_the_image_of_kamal_is_signed_before_it_is_deployed(tmp_path):
    control, folder = "signatures.release_signs_digest", {"run": {"working-directory": "api"}}
    files = organization.workflow([{"run": "kamal deploy"}], defaults=folder, environment="production")
    files["pay/api/config/deploy.yml"] = "image: my-org/pay\n"
    signing = finding(audit(tmp_path, files), control)
    push, deploy = re.findall("`(kamal .+?)`", signing.fix)
    lookup = 'echo "digest=$(crane digest my-org/pay:${{ github.sha }})" >> "$GITHUB_OUTPUT"'
    files[DEPLOY]["jobs"]["deploy"]["steps"] = [{"run": push}, {"id": "push", "run": lookup}]
    files = with_example(files, fill_in(signing.example, {"JOB": "deploy", "IMAGE_NAME": "my-org/pay"}))
    files[DEPLOY]["jobs"]["deploy"]["steps"].append({"run": deploy})
    assert statuses(audit(tmp_path, files), control) == {"pass"}


def test_each_placeholder_of_a_fix_is_recognized():
    code = "\n".join(auditing.library().modules.values())
    assert set(re.findall("FILL_IN_([A-Z_]+)", code)) <= set(placeholders.NAMES)


@pytest.mark.parametrize(
    ("command", "options"),
    [
        ("docker login -u ci -p {} ghcr.io", "-u ci ghcr.io"),
        ('curl -H "Authorization: Bearer {}" https://api.example.com', "https://api.example.com"),
    ],
)
def test_a_secret_is_passed_without_an_argument(command, options, tmp_path):
    control, files = "credentials.not_on_argv", service(steps=[{"run": command.format("${{ secrets.API_TOKEN }}")}])
    example = finding(audit(tmp_path, files), control).example.replace("FILL_IN_OPTIONS", options)
    assert statuses(audit(tmp_path, service(steps=[yaml.safe_load(example)])), control) == {"pass"}


@pytest.mark.parametrize(
    ("registry", "destination", "image"),
    [
        ("\n  username: a\n\n  server: r.example.com # ours", "", "r.example.com/pay"),
        (" {server: r.example.com, username: a}", "", "r.example.com/pay"),
        ("\n  server: r.example.com", "registry:\n  server: eu.example.com\n", "eu.example.com/pay"),
        ("\n  server: <%= ENV['REGISTRY'] %>", "", ""),
        ("\n  username: a\nother:\n  server: r.example.com", "", "pay"),
    ],
)
def test_the_image_of_kamal_includes_its_registry(tmp_path, registry, destination, image):
    files = organization.workflow([{"run": "kamal deploy -d production"}], environment="production")
    files["pay/config/deploy.yml"] = f"image: pay\nregistry:{registry}\n"
    files["pay/config/deploy.production.yml"] = destination
    message = finding(audit(tmp_path, files), "signatures.release_signs_digest").message
    assert f"`{image}`" in message if image else "`pay`" not in message
