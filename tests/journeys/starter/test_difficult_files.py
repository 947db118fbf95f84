"""`auditor init --starter` a second time, and with files that its usual edits would damage."""

import pytest
import yaml

from tests import real
from tests.helpers.repositories import git
from tests.journeys.starter import teams
from tests.journeys.starter.following import follow_step, run_auditor

WORKFLOW, OVERLAY = "shop/.github/workflows/release.yml", "deploy/apps/shop/overlays/production"
RELEASE, PRODUCTION = ".gocdnext/release.yaml", ".gocdnext/prod.yaml"
TEMPLATE = "charts/ledger/templates/deployment.yaml"
WATCHING = (*teams.METRICS, *(f"--health-url={name}=https://{name}.example/" for name in teams.SERVICES))


@pytest.fixture
def fernhill(tmp_path):
    return teams.start_fernhill(tmp_path)


@pytest.fixture
def billing(tmp_path):
    real.needs_helm()
    return teams.start_billing(tmp_path)


def refuse(team, number, *options, folder="."):
    """Return the message of a step that must exit with 2, and write nothing."""
    before = set(team.folder.rglob("*"))
    output = run_auditor(team.folder / folder, "init", "--starter", str(number), *options)
    assert (output.code, set(team.folder.rglob("*")) - before) == (2, set())
    return output


def list_instructions(team, *options):
    """Follow step 1, and return the edits that it leaves to the team as one text."""
    return " ".join(follow_step(team.folder, 1, *options)[1])


def load(team, path):
    return yaml.safe_load((team.folder / path).read_text())


def test_a_subfolder_is_refused(billing):
    assert "`cd ..`" in refuse(billing, 2, *WATCHING, folder="charts")


def test_a_second_run_prints_the_edits_of_a_workflow_that_were_left_out(fernhill):
    fernhill.follow(1)
    finished = load(fernhill, WORKFLOW)
    fernhill.replace(WORKFLOW, r" +(id-token: write|id: push)\n", "")
    fernhill.replace(WORKFLOW, r"@\$\(cat.*", ':$VERSION"')
    fernhill.follow(1)
    assert load(fernhill, WORKFLOW) == finished


def test_a_second_run_prints_the_edits_for_gocdnext_that_were_left_out(billing):
    billing.follow(1, *teams.SIGNING)
    finished = load(billing, PRODUCTION)
    git(billing.folder, "checkout", PRODUCTION)
    billing.follow(1)
    assert load(billing, PRODUCTION) == finished


def test_the_last_step_is_refused_while_an_autoscaler_scales_the_deployment(billing):
    """The Rollout would have one Pod."""
    billing.follow(1, *teams.SIGNING)
    billing.follow(2, *WATCHING)
    assert load(billing, PRODUCTION)["jobs"]["deploy-ledger"]["with"]["command"].startswith("upgrade --atomic ")
    git(billing.folder, "checkout", "charts/ledger/templates/hpa.yaml")
    assert "autoscaling of ledger" in refuse(billing, 3)


def test_a_script_that_runs_helm_must_roll_back_in_its_own_job(billing):
    command = "helm upgrade ledger charts/ledger -n prod -f charts/ledger/values-prod.yaml --atomic"
    script = f'    image: alpine/helm\n    script:\n      - printf %s "$PROD_KUBECONFIG" > ~/.kube/config\n      - {command}\n'
    billing.replace(PRODUCTION, r"    uses: .*\n(?:.*\n){3} +upgrade --install ledger.*\n(?: .*\n)+", script)
    output, _ = follow_step(billing.folder, 2, *WATCHING, "--tools-image", teams.TOOLS)
    assert "|| { sh ci/watch-rollout.sh ledger prod ledger https://ledger.example/; exit 1; }" in output


def test_additions_after_one_line_keep_the_configuration_valid(fernhill):
    fernhill.write("deploy/auditor.yaml", "scope:\n  production:\n    namespaces: [shop]\n")
    fernhill.follow(1)
    scope = load(fernhill, "deploy/auditor.yaml")["scope"]
    assert (list(scope), list(scope["production"])) == (["production", "signers", "builders"], ["namespaces", "images"])


def test_a_folder_that_the_sources_omit_needs_its_own_pull_request(fernhill):
    fernhill.write("deploy/auditor.yaml", "sources:\n  kubernetes:\n    manifests: [apps/, argocd/]\n")
    output, _ = follow_step(fernhill.folder, 1)
    assert "Merge its edits and `cluster/` first" in output


def test_a_value_that_an_alias_repeats_is_not_edited(billing):
    billing.replace(RELEASE, r"needs: \[scan-invoices\]", "needs: &scans\n      - scan-invoices\n      - scan-ledger")
    billing.replace(RELEASE, r"needs: \[scan-ledger\]", "needs: *scans")
    assert "`*scans`" in list_instructions(billing, *teams.SIGNING)


def test_an_edit_that_would_end_a_quoted_command_is_an_instruction(fernhill):
    command = 'run: "kustomize edit set image ghcr.io/fernhill/shop-api:$GITHUB_REF_NAME"\n      - uses: peter'
    fernhill.replace(WORKFLOW, r"run: \|\n(?:.*\n){4}      - uses: peter", command)
    assert "invalid YAML" in list_instructions(fernhill)
    assert load(fernhill, WORKFLOW)


def test_the_second_edit_of_a_line_is_an_instruction(billing):
    scans = "".join(f"      - trivy image ghcr.io/quaymark/{name}:${{TAG}}\n" for name in teams.SERVICES)
    job = f"  scan-all:\n    stage: scan\n    needs: [scan-invoices, scan-ledger]\n    image: aquasec/trivy\n    script:\n{scans}"
    billing.replace(RELEASE, r"\Z", job)
    assert "also changes this line" in list_instructions(billing, *teams.SIGNING)


def test_a_line_with_a_password_is_printed_with_a_warning(billing):
    billing.replace(PRODUCTION, "--set image.tag", "--set db.password=hunter2hunter2 --set image.tag")
    output, _ = follow_step(billing.folder, 1, *teams.SIGNING)
    assert ("hunter2" in output, "Keep your own value" in output) == (False, True)


@pytest.mark.parametrize(
    ("old", "new", "reason"),
    [
        ("password: .*", "password: hunter2hunter2", "REGISTRY_PASSWORD"),
        ("username: .*", "username: release-bot", "REGISTRY_PASSWORD"),
        (r"tags: \$\{TAG\}", "tags: ${{ TAG }}", "`${NAME}`"),
    ],
)
def test_an_input_that_a_script_cannot_take_over_is_explained(billing, old, new, reason):
    billing.replace(RELEASE, old, new)
    output, _ = follow_step(billing.folder, 1, *teams.SIGNING)
    assert (reason in output, "hunter2" in output) == (True, False)


def test_a_build_keeps_its_arguments_and_outputs(billing):
    inputs = "outputs: {size: SIZE}\n    with:\n      dockerfile: my file\n      build-args: A=1, B=${TAG}\n      image"
    billing.replace(RELEASE, r"with:\n      image", inputs)
    billing.follow(1, *teams.SIGNING)
    job = load(billing, RELEASE)["jobs"]["build-ledger"]
    assert job["script"][0].endswith("""--file 'my file' --build-arg A=1 --build-arg "B=${TAG}\"""")
    assert job["outputs"] == {"size": "SIZE", "digest": "IMAGE_DIGEST"}


def test_a_pipeline_without_variables_gets_both_digests(billing):
    billing.replace(PRODUCTION, r"variables:\n.*\n", "")
    billing.follow(1, *teams.SIGNING)
    assert list(load(billing, PRODUCTION)["variables"]) == ["RELEASED_DIGEST_INVOICES", "RELEASED_DIGEST_LEDGER"]


def test_the_digest_of_a_sidecar_does_not_count_for_the_service(billing):
    sidecar = '      containers:\n        - {name: proxy, image: "envoy@{{ .Values.digest }}"}\n'
    billing.replace(TEMPLATE, "      containers:\n", sidecar)
    billing.follow(1, *teams.SIGNING)
    assert ".Values.image.digest" in (billing.folder / TEMPLATE).read_text()


def test_a_second_run_edits_the_template_that_was_left_out(billing):
    worker, text = "charts/ledger/templates/worker.yaml", (billing.folder / TEMPLATE).read_text()
    billing.follow(1, *teams.SIGNING)
    billing.write(worker, text.replace('fullname" . }}', 'fullname" . }}-worker'))
    billing.follow(1)
    assert (billing.folder / worker).read_text().count(".Values.image.digest") == 1
    assert (billing.folder / TEMPLATE).read_text().count(".Values.image.digest") == 1


def test_a_template_with_four_spaces_gets_an_instruction_for_its_replicas(billing):
    pod = 'spec: {containers: [{name: a, image: "ghcr.io/quaymark/ledger:{{ .Values.image.tag }}"}]}'
    head = "apiVersion: apps/v1\nkind: Deployment\nmetadata:\n    name: ledger\n"
    billing.write(TEMPLATE, f"{head}spec:\n    replicas: 2\n    template:\n        {pod}\n")
    billing.follow(1, *teams.SIGNING)
    billing.follow(2, *WATCHING)
    _, [instruction] = follow_step(billing.folder, 3)
    assert "Set `replicas: 0` in production" in instruction


def test_a_test_of_a_tag_that_is_no_longer_pushed_gets_an_instruction(fernhill):
    image = "ghcr.io/fernhill/shop-${{ matrix.app }}"
    fernhill.replace(WORKFLOW, r"tags: \$.*", f"tags: {image}:${{{{ github.ref_name }}}},{image}:latest")
    test = "  test:\n    needs: build\n    runs-on: ubuntu-latest\n    steps:\n      - run: docker run ghcr.io/fernhill/shop-api:latest\n"
    fernhill.replace(WORKFLOW, r"\Z", test)
    _, [instruction] = follow_step(fernhill.folder, 1)
    assert "The tag `latest` is no longer pushed" in instruction


def test_a_step_that_also_pushes_to_a_mirror_keeps_its_tags(fernhill):
    fernhill.replace(WORKFLOW, r"    strategy:\n.*\n.*\n", "")
    fernhill.replace(WORKFLOW, r"\$\{\{ matrix.app }}", "api")
    fernhill.replace(WORKFLOW, r"tags: \$.*", "tags: ghcr.io/fernhill/shop-api:v3.5.0,docker.io/fernhill/api:v3.5.0")
    follow_step(fernhill.folder, 1)
    *_, build, signing = load(fernhill, WORKFLOW)["jobs"]["build"]["steps"]
    assert ("docker.io" in build["with"]["tags"], build["id"] in signing["with"]["digest"]) == (True, True)


def test_the_name_of_a_deployment_cannot_choose_the_folder_of_a_file(fernhill):
    fernhill.replace(
        "deploy/apps/shop/base/web.yaml", r"name: web(?=\nspec:\n  selector:\n    match)", "name: a/../../../x"
    )
    assert "not a plain name" in refuse(fernhill, 2, *teams.METRICS)


def test_a_production_deployment_of_an_unknown_image_gets_a_note(fernhill):
    """After step 1, the tag that this job deploys may no longer be pushed."""
    command = '      - run: kubectl set image deployment/mail "mail=$MAIL_IMAGE:$GITHUB_REF_NAME" -n shop\n'
    fernhill.replace(WORKFLOW, r"      - uses: peter", command + "      - uses: peter")
    output, _ = follow_step(fernhill.folder, 1)
    assert "but its image is unknown" in output
