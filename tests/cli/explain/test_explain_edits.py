"""`auditor explain --edits` prints each edit of a file once, and the jobs still work after them."""

import re
import shlex
import subprocess

import msgspec
import pytest

from auditor.cli import run
from auditor.model.report import Report
from tests import auditing
from tests.helpers import screen, workflows
from tests.helpers.edits import find_contradictions
from tests.helpers.workflows import write_file

CONFIGURATION = """\
organization: acme
sources:
  repository: {path: .}
  github_actions: {path: .github/workflows}
  terraform: {paths: [infra]}
controls: {select: [credentials.trust_condition, duties.code_owners_cover_risk]}
"""
JOB = """\
  {name}:
    runs-on: ubuntu-24.04
    {environment}
    permissions: {{contents: read, id-token: write}}
    steps:
      - uses: google-github-actions/auth@v2
        with:
          workload_identity_provider: projects/1/locations/global/workloadIdentityPools/ci/providers/ci
          service_account: {account}@acme.iam.gserviceaccount.com
      - run: make {name}
"""
PROVIDER = """\
resource "google_iam_workload_identity_pool_provider" "ci" {
  workload_identity_pool_id          = "ci"
  workload_identity_pool_provider_id = "ci"
  attribute_mapping = {
    "google.subject"       = "assertion.sub"
    "attribute.repository" = "assertion.repository"
  }
  attribute_condition = "assertion.repository_owner == 'acme'"
  oidc { issuer_uri = "https://token.actions.githubusercontent.com" }
}
"""
POOL = "iam.googleapis.com/projects/1/locations/global/workloadIdentityPools/ci"
MEMBER = f'"principalSet://{POOL}/attribute.repository/acme/shop"'
ACCOUNT = f"""\
resource "google_service_account" "NAME" {{
  project    = "acme"
  account_id = "NAME"
}}
resource "google_service_account_iam_member" "NAME" {{
  service_account_id = google_service_account.NAME.name
  role               = "roles/iam.workloadIdentityUser"
  member             = {MEMBER}
}}
"""
USERS = {"shipper": ["ship"], "builder": ["build", "stage"], "planner": ["plan"]}


@pytest.fixture
def shop(tmp_path, monkeypatch):
    for arguments in (["init", "-qb", "main"], ["remote", "add", "origin", "https://github.com/acme/shop.git"]):
        subprocess.run(["git", *arguments], cwd=tmp_path, check=True)

    def job(name, environment=""):
        account = next(key for key, jobs in USERS.items() if name in jobs)
        return JOB.format(name=name, account=account, environment=environment and f"environment: {environment}")

    jobs = job("build") + job("stage", "staging") + job("ship", "production")
    write_file(tmp_path, "auditor.yaml", CONFIGURATION)
    write_file(tmp_path, ".github/workflows/main.yml", "on: {push: {branches: [main]}}\njobs:\n" + jobs)
    write_file(tmp_path, ".github/workflows/plan.yml", "on: pull_request\njobs:\n" + job("plan"))
    write_file(tmp_path, ".github/CODEOWNERS", "/docs/ @acme/writers\n")
    write_file(tmp_path, "infra/ci.tf", PROVIDER + "".join(ACCOUNT.replace("NAME", name) for name in USERS))
    monkeypatch.chdir(tmp_path)
    return tmp_path


def print_output(capfd, *arguments):
    capfd.readouterr()
    run([*arguments, "--offline", "--no-progress"])
    output, errors = capfd.readouterr()
    assert output, errors
    return output


def read_report(capfd):
    return msgspec.json.decode(print_output(capfd, "audit", "--format", "json"), type=Report)


def test_each_job_keeps_its_account_after_the_edits_of_a_shared_provider(shop, capfd):
    assert not find_contradictions(read_report(capfd))
    output, file = print_output(capfd, "explain", "--edits"), shop / "infra/ci.tf"
    lines = file.read_text().splitlines()
    edits = re.findall(r"(?s)Line (\d+): In `google.*?\n((?: {5}[^\n]*\n)+)", output)
    assert len(edits) == len(USERS)
    for number, example in edits:
        assert MEMBER in lines[int(number) - 1]
        lines[int(number) - 1] = example
    file.write_text("\n".join(lines))

    trusts = msgspec.json.decode(print_output(capfd, "collect"))["federation_trust"].values()
    users = {(each["roles"][0]["name"], user["job"].rpartition("/")[2]) for each in trusts for user in each["used_by"]}
    assert users == {(account, job) for account, jobs in USERS.items() for job in jobs}
    failed = [each for each in read_report(capfd).results if each.status == "fail" and "ci.tf#" in each.subject]
    assert [each.subject.rpartition(".")[2] for each in failed] == ["planner"]
    assert all("add a waiver" in each.fix and not each.example for each in failed[0].findings)


@pytest.mark.parametrize(
    ("old", "new", "expected"),
    [
        ('= "assertion.sub"', '= "assertion.actor"', f'"principalSet://{POOL}/attribute.sub/repo:acme/shop:'),
        (f"member             = {MEMBER}", f"members = [{MEMBER}]", ':environment:production",'),
        ("  role  ", "  count = 1\n  role  ", "with one binding for each of these members"),
    ],
)
def test_the_edit_fits_the_form_of_the_binding(shop, capfd, old, new, expected):
    file = shop / "infra/ci.tf"
    file.write_text(file.read_text().replace(old, new))
    assert expected in " ".join(print_output(capfd, "explain", "--edits").split())


def test_the_provider_of_one_account_gets_a_condition(shop, capfd):
    write_file(shop, "infra/ci.tf", PROVIDER + ACCOUNT.replace("NAME", "shipper"))
    assert print_output(capfd, "explain", "--edits").count('attribute_condition = "assertion.sub in') == 1


def test_new_code_owners_are_one_edit_and_postponed_controls_have_none(shop, capfd):
    write_file(shop, "auditor.yaml", CONFIGURATION.replace("{select", "{advise: ['credentials.*'], select"))
    output = print_output(capfd, "explain", "--edits")
    assert "for your team: 1 edit." in output
    assert len(re.findall(r"(?m)^ {5}/\S+ +@", output)) > 1


def select_notifications(shop, *others):
    """Let a production job fail `pipelines.failure_notified`, which is not urgent."""
    workflows.write(shop, {"ship": workflows.job({"run": "kubectl apply -n prod -f k8s"})}, {"push": {"tags": ["v*"]}})
    controls = ", ".join(["pipelines.failure_notified", *others])
    write_file(shop, "auditor.yaml", re.sub(r"select: \[.*]", f"select: [{controls}]", CONFIGURATION))


def test_the_short_list_has_the_urgent_edits_and_counts_the_others(shop, capfd):
    select_notifications(shop, "credentials.trust_condition", "duties.code_owners_cover_risk")
    short, whole = (print_output(capfd, "explain", "--edits", *options) for options in ([], ["-v"]))
    assert ("infra/ci.tf" in short, "CODEOWNERS" in short) == (True, True)
    assert ("notifies" in short, "notifies" in whole) == (False, True)
    assert "This list leaves out 1 less urgent edit. For the whole list, add `-v`." in short.splitlines()
    assert "leaves out" not in whole


def test_a_short_list_without_edits_does_not_claim_that_there_are_none(shop, capfd):
    select_notifications(shop)
    assert "no urgent edit was found" in print_output(capfd, "explain", "--edits")


def test_an_edit_names_the_problem_to_waive_and_repeats_no_notes(shop, capfd):
    words = " ".join(print_output(capfd, "explain", "--edits").split())
    named = set(re.findall(r"P-[0-9a-f]{10}", words))
    assert named == {each.id for each in read_report(capfd).problems}
    assert re.search(r"The notes of edit \d also apply", words), words


def test_a_problem_leads_to_the_list(capfd):
    command = "auditor explain --report " + shlex.quote(str(auditing.ROOT / "reports/demo/report.json"))
    run([*shlex.split(command)[1:], "2"])
    run(shlex.split(screen.read_part(capfd.readouterr().out, "Next"))[1:])
    assert f"Edits of files for all services: {command} --edits" in capfd.readouterr().out


def test_an_edit_that_needs_an_environment_follows_the_settings(capfd):
    run(["explain", "--demo", "--edits"])
    _, _, late = " ".join(capfd.readouterr().out.split()).partition("explain --demo --settings")
    assert "Part 3: After the owner has prepared" in late
    assert "environment: robot-token" in late


@pytest.mark.parametrize(
    ("others", "expected"),
    [
        (["pay"], "Use one of signatures, digests, migrations, rollouts, sbom,"),
        (["rollout"], "`rollouts`"),
        (["rollouts", "pay"], "Name only a prerequisite"),
        (["--settings"], "cannot be combined"),
        (["--waiver"], "cannot be combined"),
    ],
)
def test_the_list_takes_only_a_prerequisite(others, expected, capfd):
    assert run(["explain", "--edits", *others]) == 2
    assert expected in " ".join(capfd.readouterr().err.split())


def test_a_prerequisite_leaves_out_other_edits(shop, capfd):
    assert "no edit was found" in print_output(capfd, "explain", "SBOM", "--edits")


AWS_ROLE = """\
resource "aws_iam_role" "ship" {
  name = "ship"
  assume_role_policy = jsonencode({ Statement = [{
    Effect    = "Allow"
    Action    = "sts:AssumeRoleWithWebIdentity"
    Principal = { Federated = "arn:aws:iam::1:oidc-provider/token.actions.githubusercontent.com" }
    Condition = { StringLike = { "token.actions.githubusercontent.com:sub" = "repo:acme/shop:*" } }
  }] })
}
"""


@pytest.mark.parametrize(
    ("on", "keys", "role", "expected"),
    [
        ({"push": {"tags": ["v[0-9]+.*"]}}, {}, "arn:aws:iam::1:role/ship", "repo:acme/shop:ref:refs/tags/v*"),
        (
            {"push": {"tags": ["v*"]}},
            {"environment": "production"},
            "arn:aws:iam::1:role/ship",
            ":environment:production",
        ),
        (
            {"push": {"branches": ["main"]}},
            {"environment": "production"},
            "${{ vars.ROLE }}",
            ":environment:production",
        ),
        ({"push": {"branches": ["release"]}}, {}, "${{ vars.ROLE }}", ":ref:refs/heads/release"),
    ],
)
def test_the_subject_follows_the_trigger_of_the_job(shop, capfd, on, keys, role, expected):
    (shop / ".github/workflows/plan.yml").unlink()
    login = {"uses": "aws-actions/configure-aws-credentials@v4", "with": {"role-to-assume": role}}
    ship = workflows.job(login, {"run": "kubectl apply -n prod -f k8s"}, permissions={"id-token": "write"}, **keys)
    workflows.write(shop, {"ship": ship}, on)
    write_file(shop, "infra/ci.tf", AWS_ROLE)
    output = print_output(capfd, "explain", "--edits")
    assert expected in output
    assert "refs/heads/main" not in output
    assert "only its branch" not in " ".join(output.split())
