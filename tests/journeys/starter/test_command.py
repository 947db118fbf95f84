"""`auditor init --starter` with existing files, missing values, unusual names and setups without a starter."""

import io
import re
import sys

import pytest
import yaml

from auditor.cli.init import dialog
from tests import real
from tests.helpers.repositories import git
from tests.journeys.starter import teams
from tests.journeys.starter.following import follow_step, run_auditor

WORKFLOW, OVERLAY = "shop/.github/workflows/release.yml", "deploy/apps/shop/overlays/production"
POLICY = "deploy/cluster/shop-images.yaml"


@pytest.fixture
def team(tmp_path):
    return teams.start_fernhill(tmp_path)


def start(team, number, *options):
    return run_auditor(team.folder, "init", "--starter", str(number), *options)


def list_changes(team):
    return [line for clone in team.clones for line in git(clone, "status", "--porcelain").splitlines()]


def read_identity(team):
    [attestor] = yaml.safe_load((team.folder / POLICY).read_text())["spec"]["attestors"]
    [identity] = attestor["cosign"]["keyless"]["identities"]
    return identity.get("subjectRegExp") or re.escape(identity["subject"])


def test_a_file_with_other_content_stops_the_command_before_it_writes(team):
    team.write(POLICY, "# mine\n")
    output = start(team, 1)
    assert (output.code, "shop-images.yaml: the file already exists" in output) == (2, True)
    assert ((team.folder / POLICY).read_text(), list_changes(team)) == ("# mine\n", ["?? cluster/"])


def test_stdout_prints_the_files_and_writes_none(team):
    output = start(team, 1, "--stdout")
    assert (output.code, f"==> {POLICY} <==" in output, "[Audit, Warn]" in output) == (0, True, True)
    assert (list_changes(team), (team.folder / "auditor.yaml").exists()) == ([], False)


def test_a_step_that_is_done_changes_nothing(team):
    team.follow(1)
    output = start(team, 1)
    assert (output.code, "Created" in output, "Edit " in output) == (0, False, False)


def test_without_a_terminal_the_message_names_each_missing_option(team):
    output = start(team, 2)
    assert (output.code, "--prometheus" in output, "--counter" in output, list_changes(team)) == (2, True, True, [])


def test_a_terminal_asks_until_the_answer_is_valid(team, monkeypatch):
    monkeypatch.setattr(dialog, "is_possible", lambda: True)
    monkeypatch.setattr(sys, "stdin", io.TextIOWrapper(io.BytesIO(b"no address\nhttp://metrics:9090\n")))
    assert start(team, 2, "--counter", "calls_total").code == 0
    text = (team.folder / OVERLAY / "rollouts/api.yaml").read_text()
    assert ("address: http://metrics:9090" in text, "rate(calls_total{" in text) == (True, True)


def test_the_last_step_refuses_to_run_first(team):
    output = start(team, 3)
    assert (output.code, "auditor init --starter 1" in output) == (2, True)
    team.follow(1)
    output = start(team, 3)
    assert (output.code, "would remove all Pods" in output) == (2, True)


@pytest.mark.parametrize(
    ("trigger", "trusted", "other"),
    [
        ('tags: ["v*"]', ["tags/v1.0"], "heads/main"),
        ("branches: [main]", ["heads/main"], "heads/main2"),
        ('branches: [main]\n    tags: ["v[0-9]+.*"]', ["heads/main", "tags/v12.1"], "tags/x1"),
    ],
)
def test_the_policy_trusts_only_the_refs_of_the_trigger(team, trigger, trusted, other):
    team.replace(WORKFLOW, r'tags: \["v\*"\]', trigger)
    team.replace(WORKFLOW, "type=semver.*", "type=sha")
    assert start(team, 1).code == 0
    subjects = [
        f"https://github.com/fernhill/shop/.github/workflows/release.yml@refs/{ref}" for ref in (*trusted, other)
    ]
    assert [bool(re.fullmatch(read_identity(team), each)) for each in subjects] == [True] * len(trusted) + [False]


def test_a_name_that_could_be_code_is_not_written(team):
    git(team.folder / "shop", "mv", ".github/workflows/release.yml", ".github/workflows/a') || true || ('.yml")
    output = start(team, 1)
    assert (output.code, "special characters" in output, (team.folder / POLICY).exists()) == (2, True, False)


def test_an_existing_configuration_gets_edits(team):
    team.write("auditor.yaml", 'organization: fernhill\nscope:\n  production:\n    images: ["ghcr.io/fernhill/*"]\n')
    team.follow(1)
    scope = yaml.safe_load((team.folder / "auditor.yaml").read_text())["scope"]
    assert scope["production"]["images"] == [f"ghcr.io/fernhill/shop-{app}" for app in ("api", "web", "worker")]
    assert (scope["signers"][0]["identity"], len(scope["builders"])) == (read_identity(team), 1)


def test_a_step_that_pushes_only_sometimes_signs_only_then(team):
    team.replace(WORKFLOW, "push: true", "push: ${{ github.event_name != 'pull_request' }}")
    team.follow(1)
    steps = yaml.safe_load((team.folder / WORKFLOW).read_text())["jobs"]["build"]["steps"]
    assert steps[-1]["if"] == "github.event_name != 'pull_request'"


def test_one_image_is_downloaded_by_name(team):
    """For a pattern with one match, the action creates no folder."""
    team.replace(WORKFLOW, r"app: \[api, worker, web\]", "app: [api]")
    team.replace(WORKFLOW, "in api worker web", "in api")
    team.follow(1)
    steps = yaml.safe_load((team.folder / WORKFLOW).read_text())["jobs"]["staging"]["steps"]
    assert steps[1]["with"] == {"name": "digest-shop-api", "path": "${{ runner.temp }}/digest-shop-api"}


def test_files_from_windows_get_the_same_edits(team):
    expected = start(team, 1, "--stdout").text
    path = team.folder / WORKFLOW
    path.write_bytes(b"\xef\xbb\xbf" + path.read_bytes().replace(b"\n", b"\r\n"))
    assert start(team, 1, "--stdout").text == expected


def test_an_overlay_that_renames_its_objects_is_not_supported(team):
    team.replace(f"{OVERLAY}/kustomization.yaml", "namespace: shop", "namespace: shop\nnamePrefix: eu-")
    output = start(team, 2, *teams.METRICS)
    assert (output.code, "renames its objects" in output, "release-workflow other-setups" in output) == (2, True, True)
    assert "Other setups" in run_auditor(team.folder, "explain", "release-workflow", "other-setups")


def test_a_patch_of_the_overlay_cannot_bring_the_pods_back(team):
    patch = "apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: api}\nspec:\n  replicas: 6\n"
    team.write(f"{OVERLAY}/size.yaml", patch)
    team.replace(
        f"{OVERLAY}/kustomization.yaml",
        "replicas:\n  - name: api\n    count: 4",
        "patches: [{path: size.yaml}]\nreplicas:",
    )
    for number, options in (1, ()), (2, teams.METRICS), (3, ()):
        follow_step(team.folder, number, *options)
    assert "replicas: 6" in (team.folder / OVERLAY / "rollouts/api.yaml").read_text()
    assert "replicas: 0" in (team.folder / OVERLAY / "size.yaml").read_text()


def test_a_private_key_is_neither_copied_nor_printed(tmp_path):
    real.needs_helm()
    team, key = teams.start_billing(tmp_path), tmp_path / "cosign.key"
    key.write_text(
        "-----BEGIN ENCRYPTED SIGSTORE PRIVATE KEY-----\nc2VjcmV0\n-----END ENCRYPTED SIGSTORE PRIVATE KEY-----\n"
    )
    output = start(team, 1, *teams.SIGNING[:-1], str(key))
    assert (output.code, "c2VjcmV0" in output, list_changes(team)) == (2, False, [])


@pytest.mark.parametrize("options", [("--starter", "4"), ("--starter", "1", "--force"), ("--counter", "a")])
def test_a_wrong_option_is_named(team, options):
    output = run_auditor(team.folder, "init", *options)
    assert (output.code, options[-2] in output or options[-1] in output, list_changes(team)) == (2, True, [])


def test_a_branch_filter_that_begins_with_a_pattern_is_not_trusted(team):
    team.replace(WORKFLOW, r'tags: \["v\*"\]', 'branches: ["*-stable"]')
    team.replace(WORKFLOW, "type=semver.*", "type=sha")
    assert "would trust every branch" in start(team, 1)
    assert read_identity(team).endswith("@refs/heads/main")


def test_the_action_is_called_in_the_folder_of_the_checkout(team):
    team.replace(WORKFLOW, r"checkout@v4\n(      - uses: docker)", r"checkout@v4\n        with: {path: src}\n\1")
    assert "- uses: ./src/.github/actions/sign-and-attest" in start(team, 1)


def test_a_port_for_metrics_gets_no_analysis_of_requests(team):
    team.replace(
        "deploy/apps/shop/base/worker.yaml", r"\Z", "          ports: [{name: metrics, containerPort: 9090}]\n"
    )
    assert "The analysis of worker counts restarts" in start(team, 2, *teams.METRICS)


def test_releases_that_share_a_chart_get_their_own_digests(tmp_path):
    real.needs_helm()
    team = teams.start_billing(tmp_path)
    for stage in ("prod", "stage"):
        team.replace(f"charts/ledger/values-{stage}.yaml", r"\Z", "image: {repository: ghcr.io/quaymark/ledger}\n")
    for pipeline in ("prod", "release"):
        team.replace(f".gocdnext/{pipeline}.yaml", "install ledger charts/ledger", "install ledger charts/invoices")
    team.replace(".gocdnext/prod.yaml", "variables:\n.*\n", "")
    team.follow(1, *teams.SIGNING)
    release, production = ((team.folder / f".gocdnext/{name}.yaml").read_text() for name in ("release", "prod"))
    assert "needs.build-ledger.outputs" in yaml.safe_load(release)["jobs"]["deploy-ledger"]["with"]["command"]
    assert list(yaml.safe_load(production)["variables"]) == ["RELEASED_DIGEST_INVOICES", "RELEASED_DIGEST_LEDGER"]
