"""Each image has its own name and marks, also if it shares a repository, a job or a chart with others."""

import pytest

from auditor.analysis.readiness import matches_results
from auditor.cli import run
from auditor.reports.common.readiness import name_rows
from tests.analysis.readiness.companies import write, write_company
from tests.analysis.readiness.teams import Team, service_signs
from tests.auditing import audit

TWO = {"api": "none", "cart": "none"}
RELEASE = "my-org/shop/.github/workflows/release.yml"
CHART_WORKLOAD = """\
apiVersion: apps/v1
kind: Deployment
metadata: {name: NAME}
spec:
  template:
    spec:
      containers:
        - {name: app, image: "ghcr.io/my-org/NAME:1"}
"""


def write_one_job(folder, edit_cart):
    """Write a repository whose only job builds, signs and attests `api` and `cart`."""
    write_company(folder, "monorepo and gitops", TWO)
    workflows = folder / "my-org/mono/.github/workflows"
    texts = {}
    for name in TWO:
        text = (workflows / f"{name}.yml").read_text().replace("steps.push", f"steps.{name}")
        text = text.replace("id: push", f"id: {name}").replace(".json", f"-{name}.json")
        text = text.replace(f"cyclonedx-{name}.json", "cyclonedx-json")
        texts[name] = text.replace("${{ env.IMAGE }}", "$IMAGE").replace("$IMAGE", f"ghcr.io/my-org/{name}")
    (workflows / "cart.yml").unlink()
    (workflows / "api.yml").write_text(texts["api"] + edit_cart(texts["cart"].partition("checkout@v4\n")[2]))
    return folder


def remove_line(part):
    return lambda text: "".join(line for line in text.splitlines(keepends=True) if part not in line)


@pytest.mark.parametrize(("removed", "expected"), [("cosign sign", "✕✓✓✓✓"), ("--type cyclonedx", "✓✓✓✓✕")])
def test_a_missing_proof_marks_only_its_image(tmp_path, removed, expected):
    report = audit(write_one_job(tmp_path, remove_line(removed)))

    assert service_signs(report) == {"my-org/mono:api": "✓✓✓✓✓", "my-org/mono:cart": expected}
    assert matches_results(report)


def test_a_finding_that_does_not_show_its_image_marks_all(tmp_path):
    unnamed = (
        '      - run: docker buildx build --push -t "${{ vars.OTHER }}" . && cosign sign --yes "${{ vars.OTHER }}:1"\n'
    )
    report = audit(write_one_job(tmp_path, lambda text: text + unnamed))

    assert [row.prerequisites["signatures"].mark for row in report.readiness.services if row.images] == ["fail", "fail"]


def test_a_finding_hides_no_doubt_about_another_image(tmp_path):
    """`api` is signed with a digest from an action that was not read."""
    write_one_job(tmp_path, lambda text: text.replace('KEY "ghcr.io/my-org/cart@$DIGEST"', "KEY ghcr.io/my-org/cart:1"))
    file = tmp_path / "my-org/mono/.github/workflows/api.yml"
    text = file.read_text().replace("      - id: api", "      - {id: find, uses: other/find@v1}\n      - id: api")
    file.write_text(
        text.replace('KEY "ghcr.io/my-org/api@$DIGEST"', 'KEY "ghcr.io/my-org/api@${{ steps.find.outputs.a }}"')
    )

    signatures = {name: marks[0] for name, marks in service_signs(audit(tmp_path)).items()}

    assert signatures == {"my-org/mono:api": "?", "my-org/mono:cart": "✕"}


@pytest.mark.parametrize(("version", "expected"), [("@$DIGEST", "✓"), (":latest", "✕")])
def test_a_deployment_by_tag_marks_only_its_image(tmp_path, version, expected):
    team = Team(tmp_path)
    team.add_service("cart")
    team.edit(RELEASE, '@$DIGEST" -n prod', f'{version}" -n prod')
    by_tag = "      - run: kubectl argo rollouts set image cart app=ghcr.io/my-org/cart:latest -n prod\n"
    team.write(RELEASE, (tmp_path / RELEASE).read_text() + by_tag)

    digests = {name: marks[1] for name, marks in service_signs(audit(tmp_path)).items()}

    assert digests == {"my-org/shop": expected, "my-org/cart": "✕"}


@pytest.mark.parametrize(
    ("command", "expected"),
    [
        ("set image deployment/cart", "✓"),
        ("argo rollouts set image shop", "✕"),
        ("set image deployment --all", "✕"),
        ("set image deployment -l tier=web", "✕"),
    ],
)
def test_a_tag_also_marks_the_services_whose_workloads_may_get_it(tmp_path, command, expected):
    team = Team(tmp_path)
    team.add_service("cart")
    by_tag = f"      - run: kubectl {command} app=ghcr.io/my-org/cart:latest -n prod\n"
    team.write(RELEASE, (tmp_path / RELEASE).read_text() + by_tag)

    digests = {name: marks[1] for name, marks in service_signs(audit(tmp_path)).items()}

    assert digests == {"my-org/shop": expected, "my-org/cart": "✕"}


def test_one_command_with_a_digest_and_a_tag_marks_only_the_service_with_the_tag(tmp_path):
    team = Team(tmp_path)
    team.add_service("cart")
    images = '"shop=$IMAGE@$DIGEST" cart=ghcr.io/my-org/cart:latest'
    command = f"      - run: kubectl set image deployment/shop deployment/cart {images} -n prod\n"
    team.write(RELEASE, (tmp_path / RELEASE).read_text() + command)

    digests = {name: marks[1] for name, marks in service_signs(audit(tmp_path)).items()}

    assert digests == {"my-org/shop": "✓", "my-org/cart": "✕"}


def test_a_plain_deployment_by_tag_in_a_chart_marks_only_its_service(tmp_path):
    team = Team(tmp_path)
    rollout = tmp_path / "my-org/gitops/cluster/shop.yaml"
    team.write("my-org/shop/chart/Chart.yaml", "{apiVersion: v2, name: shop, version: 1.0.0}")
    team.write("my-org/shop/chart/templates/shop.yaml", rollout.read_text())
    team.write("my-org/shop/chart/templates/cart.yaml", CHART_WORKLOAD.replace("NAME", "cart"))
    rollout.unlink()
    team.edit("auditor.yaml", "sources:\n", "sources:\n  helm: {charts: [{path: my-org/shop/chart}]}\n")
    team.write(RELEASE, (tmp_path / RELEASE).read_text().partition("kubectl")[0] + "helm upgrade shop chart -n prod\n")

    marks = service_signs(audit(tmp_path))

    assert (marks["my-org/shop:shop"][3], marks["my-org/shop:cart"][3]) == ("✓", "✕")


def add_third_party_rollout(folder, home):
    text = (folder / f"my-org/{home}").read_text().partition("      steps:")[0] + "      steps: [{setWeight: 100}]\n"
    text = text.replace("name: ", "name: proxy-", 1).replace("ghcr.io/my-org/", "docker.io/envoyproxy/")
    write(folder, f"{home.rpartition('/')[0]}/proxy.yaml", text)


def test_a_third_party_rollout_marks_its_repository_and_not_its_neighbors(tmp_path):
    add_third_party_rollout(write_company(tmp_path, "monorepo and gitops", TWO), "platform/cluster/api.yaml")

    report = audit(tmp_path)

    assert set(service_signs(report).values()) == {"✓✓✓✓✓"}
    assert report.readiness.overall["rollouts"] == "fail"


def test_a_service_keeps_a_rollout_whose_image_its_job_may_replace(tmp_path):
    Team(tmp_path)
    add_third_party_rollout(tmp_path, "gitops/cluster/shop.yaml")

    assert service_signs(audit(tmp_path))["my-org/shop"][3] == "✕"


def write_fleet(folder, image):
    """Write `api`, and the manifest of an image that no audited repository builds."""
    write_company(folder, "repositories and gitops", {"api": "none"})
    text = (folder / "my-org/platform/cluster/api.yaml").read_text()
    write(folder, "platform/cluster/other.yaml", text.replace("api\n", f"{image}\n").replace("org/api", f"org/{image}"))
    return folder


@pytest.mark.parametrize(
    ("image", "has_dockerfile", "name", "label"),
    [
        ("billing", False, "my-org/platform:billing", "billing"),
        ("platform", False, "my-org/platform", "platform"),
        ("billing", True, "my-org/platform:billing", "billing"),
    ],
)
def test_an_image_without_a_build_is_named_after_itself(tmp_path, image, has_dockerfile, name, label):
    write_fleet(tmp_path, image)
    if has_dockerfile:
        write(tmp_path, "platform/Dockerfile", "FROM scratch\n")

    report = audit(tmp_path)

    assert service_signs(report).keys() == {"my-org/api", name}
    assert name_rows(report.readiness)[name] == label


def test_the_only_image_beside_a_dockerfile_has_the_name_of_its_repository(tmp_path):
    write_company(tmp_path, "monorepo", {"api": "none"})
    (tmp_path / "my-org/mono/.github/workflows/api.yml").unlink()
    write(tmp_path, "mono/Dockerfile", "FROM scratch\n")

    assert service_signs(audit(tmp_path)).keys() == {"my-org/mono"}


@pytest.mark.parametrize("name", ["my-org/platform", "platform", "billing", "my-org/platform:billing"])
def test_explain_accepts_the_repository_and_the_image(tmp_path, monkeypatch, capfd, name):
    monkeypatch.chdir(write_fleet(tmp_path, "billing"))

    assert run(["explain", name, "--offline"]) == 0
    assert "billing" in capfd.readouterr().out


def test_an_entry_can_name_an_only_service_by_its_repository(tmp_path, monkeypatch):
    monkeypatch.chdir(write_fleet(tmp_path, "billing"))
    manifest = tmp_path / "my-org/platform/cluster/other.yaml"
    manifest.write_text(manifest.read_text().partition("      steps:")[0] + "      steps: [{setWeight: 100}]\n")
    required = "  parameters: {readiness.required: {services: [my-org/platform], prerequisites: [rollouts]}}\n"
    (tmp_path / "auditor.yaml").write_text((tmp_path / "auditor.yaml").read_text() + required)
    assert run(["baseline", "--offline"]) == 0
    baseline = tmp_path / "auditor-baseline.yaml"
    assert "platform#readiness/billing/rollouts" in baseline.read_text()
    baseline.write_text(baseline.read_text().replace("readiness/billing/", "readiness/").replace(":billing", ""))

    report = audit(tmp_path)

    assert [each.state for each in report.known if each.control == "readiness.required"] == ["known"]
