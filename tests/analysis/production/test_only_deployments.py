"""If a repository deploys nothing else, a pushed image can count as production, and another handover is a question."""

import pytest

from auditor.model.configuration import Production, Scope
from tests import auditing
from tests.analysis.production.commits import audit, commit
from tests.collect.resolve.handovers.commits import CHECKOUT, DEPLOYMENT, PUSH
from tests.helpers.handovers import Audit, script, workflow
from tests.helpers.workflows import MAIN, job, statuses, step, write

TAGS = {"push": {"tags": ["v*"]}}
ECR = "123456789012.dkr.ecr.eu-west-1.amazonaws.com/shop"
AWS = step(
    "aws-actions/configure-aws-credentials@v4",
    "",
    **{"with": {"aws-access-key-id": "${{ secrets.AWS_ID }}", "aws-secret-access-key": "${{ secrets.AWS_KEY }}"}},
)


def push(image: str) -> list[dict]:
    registry = image.partition("/")[0] if "." in image.partition("/")[0] else ""
    login = step(f'echo "$REGISTRY_TOKEN" | docker login {registry} -u ci --password-stdin', "REGISTRY_TOKEN")
    return [login, step(f"docker build -t {image} .\ndocker push {image}", "")]


def dispatch(workflow: str, repository: str = "platform") -> dict:
    return step(f"gh workflow run {workflow} --repo acme/{repository} -f tag=$GITHUB_SHA", "GH_TOKEN")


IMAGE = push("ghcr.io/acme/shop:${{ github.sha }}")
FLUX = step("flux push artifact oci://ghcr.io/acme/manifests:main --path k8s", "REGISTRY_TOKEN")
HANDOVERS = [
    ("ci", job(*IMAGE, *commit("cluster")), MAIN),
    ("ci", job(*IMAGE, *commit("ops")), TAGS),
    ("ci", job(*IMAGE, *commit("apps", "yq -i '.image.tag = \"${{ github.sha }}\"' shop/values.yaml")), MAIN),
    ("deploy", job(*commit("site", "cp -r ../dist/* .")), MAIN),
    ("ci", job(AWS, *IMAGE, FLUX), MAIN),
    ("ci", job(*IMAGE, FLUX), TAGS),
    ("ci", job(*IMAGE, step("curl -X POST $DEPLOY_URL", "DEPLOY_URL")), MAIN),
]
PULLED_IMAGES = [
    ("ci", job(AWS, *push(f"{ECR}:latest")), MAIN),
    ("ci", job(AWS, *push(f"{ECR}:${{{{ github.sha }}}}")), MAIN),
    ("deploy", job(*push("shop.azurecr.io/web:${{ github.ref_name }}")), TAGS),
    ("ci", job(*push("europe-docker.pkg.dev/acme/apps/web:${{ github.sha }}")), MAIN),
]
PUBLICATIONS = [
    ("ci", job(*push("gcr.io/acme/tool:${{ github.ref_name }}")), TAGS),
    ("ci", job(*push("europe-docker.pkg.dev/acme/images/tool:latest")), MAIN),
    ("ci", job(AWS, *push("${{ steps.ecr.outputs.registry }}/acme/tool:latest")), TAGS),
    ("ci", job(AWS, *push("acme/tool:latest"), *push(f"{ECR}:latest")), MAIN),
    ("ci", job(AWS, step(f"docker pull redis:7\ndocker tag redis:7 {ECR}:7\ndocker push {ECR}:7", "")), MAIN),
    ("ci", job(*IMAGE, step("curl -X POST $ANNOUNCE_URL", "ANNOUNCE_URL")), TAGS),
    ("ci", job(*IMAGE, step("zork submit tool", "ZORK_TOKEN")), TAGS),
    ("ci", job(*IMAGE, step("acme/toot-action@v1", "MASTODON_TOKEN")), TAGS),
    ("ci", job(*IMAGE, *commit("tool-mirror", "cp -r ../src .")), MAIN),
    ("ci", job(*IMAGE, *commit("helm-charts", "cp -r ../chart charts/tool")), MAIN),
    ("ci", job(*IMAGE, *commit("community-operators", "cp -r ../bundle tool")), TAGS),
    ("deploy", job(*commit("tool-go", "cp -r ../generated/* .")), MAIN),
    ("ci", job(*push("acme/tool:latest")), MAIN),
    ("ci", job(*push("ghcr.io/acme/tool:${{ github.ref_name }}")), TAGS),
    ("ci", job(AWS, *push("public.ecr.aws/acme/tool:latest")), MAIN),
    ("ci", job(AWS, *push(f"{ECR}-base:latest")), MAIN),
    ("ci", job(step("zork prepare", "ZORK_TOKEN"), *IMAGE), MAIN),
    ("ci", job(*IMAGE, step("zork e2e", "ZORK_TOKEN", name="Run tests")), MAIN),
    ("staging", job(AWS, *push(f"{ECR}:latest")), MAIN),
    ("ci", job(AWS, *push(f"{ECR}:dev")), MAIN),
    ("ci", job(AWS, *push(f"{ECR}:latest")), {"push": {"branches": ["develop"]}}),
    ("ci", job(AWS, *push(f"{ECR}:latest")), "pull_request"),
    ("release", job(*commit("homebrew-tap")), TAGS),
    ("release", job(*IMAGE, *commit("homebrew-tap")), TAGS),
    ("release", job(*IMAGE, *commit("helm-charts")), TAGS),
    ("deploy-docs", job(*commit("acme.github.io", "cp -r ../site/* .")), MAIN),
    ("staging", job(*IMAGE, *commit("cluster")), MAIN),
    ("ci", job(*IMAGE, *commit("cluster")), "pull_request"),
]


@pytest.mark.parametrize(
    ("name", "content", "on", "expected"),
    [(*row, "unknown") for row in HANDOVERS] + [(*row, "assumed") for row in PULLED_IMAGES],
)
def test_only_handover_is_production_or_a_question(tmp_path, name, content, on, expected):
    write(tmp_path, {name: content}, on)
    assert statuses(tmp_path) == {name: expected}


def test_pulled_image_gets_its_gate_and_number(tmp_path):
    write(tmp_path, {"ci": PULLED_IMAGES[0][1]})
    found = audit(tmp_path)
    assert found["duties.production_gated"] == found["credentials.workload_identity"] == {"fail"}
    assert found["duties.two_people_at_least"] <= {"fail", "unknown"}


@pytest.mark.parametrize(("name", "content", "on"), PUBLICATIONS)
def test_publication_and_other_stage_are_no_production_deployment(tmp_path, name, content, on):
    write(tmp_path, {name: content}, on)
    assert statuses(tmp_path)[name] in {"no", "unknown"}


def test_script_that_is_named_like_the_deployment_of_a_production_job(tmp_path):
    script = step("bun run redeploy.ts --environment=production", "GPG_KEY")
    write(tmp_path, {"redeploy": job(script, environment="production")})
    assert statuses(tmp_path) == {"redeploy": "unknown"}
    write(tmp_path, {"check": job(step("make test", "GPG_KEY"))}, "pull_request", "check")
    assert not audit(tmp_path)["pipelines.pr_never_publishes"].isdisjoint({"fail", "unknown"})


def test_pushed_image_is_no_deployment_beside_another_one(tmp_path):
    write(tmp_path, {"image": job(AWS, *push(f"{ECR}:latest")), "ship": job(step("flyctl deploy"))})
    assert statuses(tmp_path) == {"image": "no", "ship": "assumed"}


@pytest.mark.parametrize(("folder", "status"), [("production", "assumed"), ("staging", "no")])
def test_flux_can_deploy_each_new_image(tmp_path, folder, status):
    write(tmp_path, {"ci": job(*IMAGE)})
    (tmp_path / folder).mkdir()
    (tmp_path / folder / "values.yaml").write_text('image: ghcr.io/acme/shop:1 # {"$imagepolicy": "flux:shop"}\n')
    assert statuses(tmp_path) == {"ci": status}


def test_manifests_for_staging_remove_the_assumption(tmp_path):
    edit = script('sed -i "s|image: .*|image: ghcr.io/my-org/pay@$DIGEST|" blue/pay.yaml\n' + PUSH)
    files, sources = (
        {"gitops/blue/pay.yaml": DEPLOYMENT.format("pay-dev")},
        {"kubernetes": {"manifests": ["my-org/gitops"]}},
    )
    report = Audit(tmp_path, workflow(CHECKOUT + edit), files, sources=sources).report
    assert not [each for each in report.assumed if each.what.startswith("production job")]


@pytest.mark.parametrize("handover", [dispatch("deploy.yml"), step('eval "$COMMAND"', "AWS_SECRET_ACCESS_KEY")])
def test_question_leaves_out_controls_without_a_resource(tmp_path, handover):
    write(tmp_path, {"go": job(handover)})
    unknown = {control for control, found in audit(tmp_path).items() if "unknown" in found}
    assert "duties.production_gated" in unknown
    assert not {name for name in unknown if name.startswith(("migrations.", "duties.gate_", "digests.deploy"))}


@pytest.mark.parametrize("has_migrations", [True, False])
@pytest.mark.parametrize("handover", [dispatch("deploy.yml"), step("bun run ops/redeploy.ts", "ZORK_KEY")])
def test_unread_deployment_may_run_the_migrations(tmp_path, handover, has_migrations):
    write(tmp_path, {"deploy-production": job(handover)})
    if has_migrations:
        (tmp_path / "db/migration").mkdir(parents=True)
        (tmp_path / "db/migration/V1__users.sql").write_text("CREATE TABLE users (id int);\n")
    found = audit(tmp_path)
    for control in ("migrations.before_deploy", "migrations.forward_only"):
        assert ("unknown" in found.get(control, ())) == has_migrations


def test_unread_script_may_deploy_the_image_of_an_unread_build(tmp_path):
    script = step("bun run redeploy.ts --environment=production", "ZORK_KEY")
    redeploy = job(script, environment="production", needs="image")
    write(tmp_path, {"image": job(step("bun run build.ts", "")), "redeploy": redeploy})
    found = audit(tmp_path)
    assert found["digests.deploy_by_digest"] == found["digests.preflight_match"] == {"unknown"}


def test_key_and_its_passphrase_have_one_finding(tmp_path):
    keys = {name: f"${{{{ secrets.{name} }}}}" for name in ("GPG_PRIVATE_KEY", "GPG_PASSPHRASE")}
    redeploy = job(step("bun run redeploy.ts --environment=production", "", env=keys), environment="production")
    write(tmp_path, {"redeploy": redeploy})
    (tmp_path / "auditor.yaml").write_text("scope: {production: {jobs: [main.yml/redeploy]}}")
    write(tmp_path, {"check": job(step("make test", "", env=keys))}, "pull_request", "check")
    results = (each for each in auditing.audit(tmp_path).results if each.control == "credentials.scoped")
    assert [each.subject.rpartition("#")[2] for each in results if each.status != "pass"] == ["GPG_PRIVATE_KEY"]


FLAGS = job(step("pipx run flagctl apply flags/", "FLAG_KEY"))
ECR_PUSH = job(AWS, *push(f"{ECR}:latest"))


@pytest.mark.parametrize(
    ("handover", "other", "before", "after"),
    [
        (ECR_PUSH, FLAGS, "assumed", "assumed"),
        (ECR_PUSH, job(step("flyctl deploy")), "no", "no"),
        (ECR_PUSH, job(step("zork deploy", "ZORK_TOKEN")), "no", "no"),
        (ECR_PUSH, job(*commit("cluster"), needs="ci"), "no", "no"),
        (ECR_PUSH, FLAGS | {"needs": "ci"}, "assumed", "no"),  # the job that waits for the image deploys it
    ],
)
def test_answer_about_another_job_keeps_the_handover(tmp_path, handover, other, before, after):
    write(tmp_path, {"ci": handover, "other": other})
    scope = Scope(production=Production(jobs=["main.yml/other"]))
    assert statuses(tmp_path)["ci"] == before
    assert statuses(tmp_path, scope) == {"ci": after, "other": "declared"}
