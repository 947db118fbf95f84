"""Step 1 writes its files for ordinary setups, also if nothing proves that production runs the image."""

import os
import re
import shutil
import subprocess

import pytest
import yaml

from auditor.api import starter
from tests import real
from tests.helpers.repositories import git
from tests.journeys.starter import teams
from tests.journeys.starter.following import follow_step, run_auditor

WORKFLOW, POLICY, CHART = ".github/workflows/release.yml", "cluster/web-images.yaml", "chart/templates/web.yaml"
ACTION = ".github/actions/sign-and-attest/action.yml"
IMAGE, COMMIT = "ghcr.io/quillon/web", "${{ github.sha }}"
BUILD = r"      - uses: docker/build-push-action.*\n(?:        .*\n)+"
SUBJECT = "https://github.com/quillon/web/.github/workflows/{}@refs/heads/main"
CRON_JOB = f"""\
apiVersion: batch/v1
kind: CronJob
metadata: {{name: report, namespace: production}}
spec:
  schedule: "@daily"
  jobTemplate: {{spec: {{template: {{spec: {{containers: [{{name: report, image: "{IMAGE}:latest"}}]}}}}}}}}
"""
WATCHING = (*teams.METRICS, "--health-url=https://web.example.com")


@pytest.fixture
def team(tmp_path):
    real.needs_helm()
    return teams.start_quillon(tmp_path)


def load(team, path):
    return yaml.safe_load((team.folder / path).read_text())


def list_signing_inputs(team):
    return [
        each["with"] for each in load(team, WORKFLOW)["jobs"]["build"]["steps"] if "sign-and" in each.get("uses", "")
    ]


def list_names(team, path=POLICY):
    return [each["glob"] for each in load(team, path)["spec"]["matchImageReferences"] if "*" not in each["glob"]]


def lint(team):
    done = subprocess.run([real.tool("actionlint"), "-shellcheck="], cwd=team.folder, capture_output=True, check=False)
    assert done.returncode == 0, done.stdout


@pytest.mark.parametrize(
    ("written", "name"),
    [
        ("${{ steps.login.outputs.registry }}/web", "111122223333.dkr.ecr.eu-west-1.amazonaws.com/web"),
        ("europe-docker.pkg.dev/${{ secrets.PROJECT }}/apps/web", "europe-docker.pkg.dev/quillon/apps/web"),
        ("${{ vars.REGISTRY }}.azurecr.io/web", "quillon.azurecr.io/web"),
    ],
)
def test_the_row_of_the_service_names_an_image_whose_registry_is_a_variable(team, written, name):
    team.replace(WORKFLOW, IMAGE, written)
    team.replace("chart/values.yaml", IMAGE, name)
    team.follow(1)
    assert (list_names(team), list_signing_inputs(team)[0]["image"]) == ([name], written)
    assert "--set image.digest=" in (team.folder / WORKFLOW).read_text()


def test_a_name_that_no_file_shows_needs_the_option(team):
    team.replace(WORKFLOW, IMAGE, "${{ secrets.IMAGE }}")
    team.replace("chart/values.yaml", IMAGE, "nginx")
    output = run_auditor(team.folder, "init", "--starter", "1")
    assert (output.code, "`--image " in output, (team.folder / ACTION).exists()) == (2, True, False)
    team.follow(1, "--image", "quillon/web")
    assert list_names(team) == ["docker.io/quillon/web", "quillon/web"]  # Kyverno compares the name as it is written


def test_with_manifests_in_another_repository_the_tags_stay(team):
    """Nothing shows that production does not follow `latest`."""
    shutil.rmtree(team.folder / "chart")
    team.replace(WORKFLOW, r"(?s)  deploy:.*", "")
    team.replace(WORKFLOW, "tags: .*", f"tags: {IMAGE}:latest")
    team.follow(1)
    assert (list_names(team), f"tags: {IMAGE}:latest" in (team.folder / WORKFLOW).read_text()) == ([IMAGE], True)
    assert "Created" not in run_auditor(team.folder, "init", "--starter", "1")
    lint(team)


def test_the_steps_that_edit_workloads_are_not_offered_without_them(team):
    shutil.rmtree(team.folder / "chart")
    team.replace(WORKFLOW, r"\./chart", "oci://ghcr.io/quillon/charts/web")
    assert set(re.findall(r"--starter\s+(\d)", run_auditor(team.folder, "explain", "--edits").text)) == {"1"}
    assert "--starter" not in run_auditor(team.folder, "explain", "rollouts")
    team.follow(1)


def test_a_called_workflow_signs_and_its_caller_is_the_builder(team):
    team.replace(WORKFLOW, "push: {branches.*", "workflow_call:")
    call = f"    uses: ./{WORKFLOW}\n    permissions: {{contents: read, packages: write}}\n    secrets: inherit\n"
    team.write(".github/workflows/main.yml", f"on:\n  push: {{branches: [main]}}\njobs:\n  release:\n{call}")
    team.follow(1)
    policy = load(team, POLICY)["spec"]
    assert policy["attestors"][0]["cosign"]["keyless"]["identities"][0]["subject"] == SUBJECT.format("release.yml")
    assert f"'{SUBJECT.format('main.yml')}'" in policy["validations"][1]["expression"]
    assert load(team, ".github/workflows/main.yml")["jobs"]["release"]["permissions"]["id-token"] == "write"
    assert "--set image.digest=" in (team.folder / WORKFLOW).read_text()
    lint(team)


def test_a_workflow_of_another_repository_gets_a_job_after_it(team):
    team.replace(
        WORKFLOW,
        r"(?s)  build:.*?  deploy:",
        "  build:\n    uses: quillon/ci/.github/workflows/image.yml@v1\n  deploy:",
    )
    output, instructions = follow_step(team.folder, 1)
    assert any("After job `build`, add a job" in each for each in instructions)
    assert (f"image: {IMAGE}" in output, "commit: FILL_IN_COMMIT" in output, list_names(team)) == (True, True, [IMAGE])


def test_a_push_in_a_script_is_signed_after_the_step_that_runs_it(team):
    team.write("ci/push.sh", f'docker build -t "{IMAGE}:$GITHUB_SHA" .\ndocker push "{IMAGE}:$GITHUB_SHA"\n')
    team.replace(WORKFLOW, BUILD, "      - run: sh ci/push.sh\n      - run: echo done\n")
    team.follow(1)
    steps = load(team, WORKFLOW)["jobs"]["build"]["steps"]
    assert (steps[-4]["run"], steps[-2]["with"]["image"]) == ("sh ci/push.sh", IMAGE)
    lint(team)


def test_the_image_is_signed_after_its_push_and_not_after_its_build(team):
    steps = f"      - run: docker build -t {IMAGE}:{COMMIT} .\n      - run: docker push {IMAGE}:{COMMIT}\n"
    team.replace(WORKFLOW, BUILD, steps)
    team.follow(1)
    assert load(team, WORKFLOW)["jobs"]["build"]["steps"][-3]["run"].startswith("docker push")


def test_a_tag_that_another_workflow_deploys_stays(team):
    head, _, jobs = (
        (team.folder / WORKFLOW).read_text().replace(COMMIT, "latest").partition("  deploy:\n    needs: build")
    )
    team.write(WORKFLOW, head)
    team.write(".github/workflows/deploy.yml", f"on: workflow_dispatch\njobs:\n  deploy:{jobs}")
    _, [instruction] = follow_step(team.folder, 1)
    assert "Deploy the signed digest" in instruction
    assert f"tags: {IMAGE}:latest" in (team.folder / WORKFLOW).read_text()


def test_if_no_job_is_known_to_push_the_option_names_it(team):
    team.replace(WORKFLOW, BUILD, "      - run: echo\n")
    assert "`--build-job " in run_auditor(team.folder, "init", "--starter", "1")
    _, instructions = follow_step(team.folder, 1, "--build-job", "release.yml/build")
    assert any("In job `build`, add these steps" in each for each in instructions)


@pytest.mark.parametrize(("context", "commit"), [("", COMMIT), ("          context: .\n", None)])
def test_the_provenance_names_the_commit_that_the_step_builds(team, context, commit):
    """Without a context, the action ignores the checkout. The commit of the run must not tag another commit's image."""
    team.replace(WORKFLOW, r"(checkout@v4\n)(      - id: login)", r"\1        with: {ref: stable}\n\2")
    team.replace(WORKFLOW, "          push: true\n", rf"\g<0>{context}")
    team.follow(1)
    assert list_signing_inputs(team)[0].get("commit") == commit
    assert f"tags: {IMAGE}:run-" in (team.folder / WORKFLOW).read_text()


def test_a_job_without_a_checkout_gets_one(team):
    team.replace(WORKFLOW, r"      - uses: actions/checkout@v4\n(      - id: login)", r"\1")
    team.follow(1)
    assert load(team, WORKFLOW)["jobs"]["build"]["steps"][0]["uses"].startswith("actions/checkout@")


def test_images_that_share_a_tag_get_their_own_digests(team):
    """They also share the last part of their names."""
    names = ["ghcr.io/quillon/billing/api", "ghcr.io/quillon/orders/api"]
    template = (team.folder / CHART).read_text().replace("image.tag", "imageTag")
    (team.folder / CHART).unlink()
    for name in names:
        text = template.replace("{{ .Values.image.repository }}", name).replace("web", name.split("/")[2])
        team.write(f"chart/templates/{name.split('/')[2]}.yaml", text)
    team.write("chart/values.yaml", "imageTag: latest\n")
    team.replace(WORKFLOW, "image.tag", "imageTag")
    team.replace(WORKFLOW, BUILD, lambda match: "".join(match[0].replace(IMAGE, name) for name in names))
    assert "--set imageOf" not in run_auditor(team.folder, "init", "--starter", "1", "--stdout", "--image", names[0])
    team.follow(1)
    assert [each["artifact"] for each in list_signing_inputs(team)] == ["digest-billing-api", "digest-orders-api"]
    for name in ("billing", "orders"):
        team.write(f"digest-{name}-api/digest.txt", f"sha256:{name}")
    command = load(team, WORKFLOW)["jobs"]["deploy"]["steps"][-1]["run"].replace("upgrade --install", "template")
    variables = {"PATH": f"{real.tool('helm').parent}:{os.defpath}", "RUNNER_TEMP": str(team.folder)}
    rendered = subprocess.check_output(["sh", "-c", command], cwd=team.folder, env=variables, text=True)
    assert re.findall(r'image: "(.*)"', rendered) == [f"{name}@sha256:{name.split('/')[2]}" for name in names]
    assert run_auditor(team.folder, "audit", "--control", "digests.deploy_by_digest").code == 0


def test_two_workflows_with_an_image_named_api_get_two_policies(team):
    text = re.sub(r"(?s)  deploy:.*", "", (team.folder / WORKFLOW).read_text())
    (team.folder / WORKFLOW).unlink()
    names = [f"ghcr.io/quillon/{name}/api" for name in ("billing", "orders")]
    for name in names:
        team.write(f".github/workflows/{name.split('/')[2]}.yml", text.replace(IMAGE, name))
    team.follow(1, "--image", ",".join(names))
    assert [list_names(team, f"cluster/{name}-api-images.yaml") for name in ("billing", "orders")] == [
        names[:1],
        names[1:],
    ]


def test_the_same_command_finishes_after_an_interruption(team, monkeypatch):
    def interrupt(path, pieces, **options):
        def write_half():
            yield b"# half"
            raise KeyboardInterrupt

        write_file(path, write_half() if path.name == "web-images.yaml" else pieces, **options)

    write_file = starter.write_file
    with monkeypatch.context() as patch:
        patch.setattr(starter, "write_file", interrupt)
        assert run_auditor(team.folder, "init", "--starter", "1").code != 0
    assert list((team.folder / "cluster").iterdir()) == []
    team.follow(1)
    assert list_names(team) == [IMAGE]


def test_a_template_that_is_also_yaml_reaches_step_3_and_releases_do_not_overlap(team):
    team.replace(WORKFLOW, "jobs:", "concurrency:\n  group: ${{ github.ref }}\n  cancel-in-progress: true\njobs:")
    team.write("cluster/other.yaml", "apiVersion: v1\nkind: Namespace\nmetadata: {name: other}\n")
    team.follow(1)
    assert f"`kubectl apply -f {POLICY}`" in team.outputs[1]
    team.follow(2, *WATCHING)
    workflow = load(team, WORKFLOW)
    assert workflow["concurrency"]["cancel-in-progress"] is False
    assert workflow["jobs"]["deploy"]["concurrency"] == "release-web-production"
    *_, upgrade, watch = workflow["jobs"]["deploy"]["steps"]
    assert watch["if"] == f"!cancelled() && steps.{upgrade['id']}.outcome != 'skipped'"
    team.follow(3)
    assert f"`kubectl apply -f {POLICY} -f cluster/rollouts-only.yaml`" in team.outputs[3]
    assert "replicas: 0" in (team.folder / CHART).read_text()
    lint(team)


@pytest.mark.parametrize(
    ("group", "expected"), [("${{ github.ref_name }}", "release-web-production"), ("${{ vars.CLUSTER }}",) * 2]
)
def test_only_a_group_that_differs_between_releases_is_replaced(team, group, expected):
    keys = f"      group: {group}\n      queue: max\n      cancel-in-progress: ${{{{ vars.CANCEL }}}}\n"
    team.replace(WORKFLOW, "    environment: production\n", rf"\g<0>    concurrency:\n{keys}")
    team.follow(2, *WATCHING)
    concurrency = load(team, WORKFLOW)["jobs"]["deploy"]["concurrency"]
    assert concurrency == {"group": expected, "queue": "max", "cancel-in-progress": False}


def test_a_matrix_that_deploys_gets_the_watch_as_an_instruction(team):
    team.replace(WORKFLOW, "    environment: production\n", r"\g<0>    strategy: {matrix: {region: [eu, us]}}\n")
    output, _ = follow_step(team.folder, 2, *WATCHING)
    assert ("`id: deploy-2`" in output, "steps.deploy-2.outcome" in output) == (True, True)


def test_a_tag_that_another_workload_runs_stays(team):
    team.replace(WORKFLOW, "tags: .*", rf"\g<0>,{IMAGE}:latest")
    team.write("k8s/report.yaml", CRON_JOB)
    team.follow(1)
    assert f"{IMAGE}:latest" in (team.folder / WORKFLOW).read_text()


def test_a_chart_that_also_uses_the_tag_elsewhere_keeps_it(team):
    team.replace(CHART, r"\Z", '          env: [{name: VERSION, value: "{{ .Values.image.tag }}"}]\n')
    team.write("chart/values.schema.json", "{}")
    team.follow(1)
    assert f"--set image.tag={COMMIT},image.digest=" in (team.folder / WORKFLOW).read_text()
    assert "values.schema.json" in team.outputs[1]
    assert "Edit " not in run_auditor(team.folder, "init", "--starter", "1")


def test_steps_that_jobs_share_get_no_edits(team):
    team.replace(WORKFLOW, r"(packages: write\n    steps:)", r"\1 &steps")
    team.replace(WORKFLOW, r"\Z", "  other:\n    runs-on: ubuntu-latest\n    steps: *steps\n")
    output, instructions = follow_step(team.folder, 1)
    assert ("shares its steps" in instructions[0], "artifact:" in output) == (True, False)


def test_a_pipeline_that_only_sets_the_image_must_apply_and_wait_for_the_rollout(team):
    manifest = re.sub(r'"\{\{.*"', f"{IMAGE}:1", (team.folder / CHART).read_text())
    shutil.rmtree(team.folder / "chart")
    team.write("k8s/my web/web.yaml", manifest.replace("\n  name: web", "\n  name: web\n  namespace: production"))
    commands = (f"set image deployment/web web={IMAGE}:{COMMIT}", "rollout status deployment/web")
    team.replace(
        WORKFLOW, r"      - run: helm .*\n", "".join(f"      - run: kubectl -n production {it}\n" for it in commands)
    )
    output, _ = follow_step(team.folder, 2, *teams.METRICS)
    assert "kubectl argo rollouts status web -n production" in output
    assert "`kubectl apply -f 'k8s/my web/web-rollout.yaml'`" in output


def test_an_image_that_is_only_assumed_to_run_in_production_gets_a_note(team):
    assert "Nothing proves" not in run_auditor(team.folder, "init", "--starter", "1", "--stdout")
    shutil.rmtree(team.folder / "chart")
    team.replace(WORKFLOW, r"(?s)  deploy:.*", "")
    output = run_auditor(team.folder, "init", "--starter", "1")
    assert f"Nothing proves that production runs {IMAGE}. To select other images, use `--image`." in output
    assert f"Move `{POLICY}` to your manifests" in output


def test_a_remote_on_another_server_is_refused_with_a_command(team):
    git(team.folder, "remote", "set-url", "origin", "https://git.example.com/quillon/web")
    output = run_auditor(team.folder, "init", "--starter", "1")
    assert (output.code, "`git remote set-url origin " in output) == (2, True)
