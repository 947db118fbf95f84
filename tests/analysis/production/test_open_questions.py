"""A job that is not understood does not change the results of other jobs."""

import re

import pytest

from tests import auditing
from tests.analysis.production.neighbors import WORKLOAD
from tests.helpers import production_jobs
from tests.helpers.workflows import MAIN, job, statuses, step, write

UNREAD = {"uses": "other/shared/.github/workflows/go.yml@v1", "secrets": {"KEY": "${{ secrets.OTHER_KEY }}"}}


def results(root):
    report = auditing.audit(root)
    return {(result.control, result.subject.partition("#")[2]): result.status for result in report.results}


def test_an_open_question_changes_no_result_of_another_workflow(tmp_path):
    migrate, deploy = step("alembic upgrade head", "DATABASE_URL"), step("kubectl apply -n prod -f .", "KUBECONFIG")
    write(tmp_path, {"deploy": job(migrate, deploy)})
    write(tmp_path, {"test": job(step("pytest", ""))}, on="pull_request", file="checks")
    before = {key: status for key, status in results(tmp_path).items() if key[1].startswith(("main.", "checks."))}
    write(tmp_path, {"go": UNREAD}, file="other")
    after = results(tmp_path)
    assert before["rollouts.watched", "main.yml/deploy"] == "fail"
    assert {key: after[key] for key in before} == before
    assert after["duties.production_gated", "other.yml/go"] == "unknown"
    assert after["pipelines.pr_validates", ""] == "fail"


def test_an_open_question_after_the_deployment_may_wait_for_it(tmp_path):
    deploy = job(step("kubectl apply -n prod -f .", "KUBECONFIG"))
    write(tmp_path, {"deploy": deploy, "go": {**UNREAD, "needs": "deploy"}})
    assert results(tmp_path)["rollouts.watched", "main.yml/deploy"] == "unknown"


def test_an_unknown_environment_outside_of_production_has_no_approval_results(tmp_path):
    preview = job(step("flyctl deploy --config fly.staging.toml"), environment="staging-${{ github.run_id }}")
    write(tmp_path, {"preview": preview})
    assert [key for key in results(tmp_path) if key[0].startswith("duties.") and key[1]] == []


def test_a_request_with_an_unknown_target_is_no_deployment(tmp_path):
    write(tmp_path, {"sync": job(step('curl -X POST -H "Key: $API_TOKEN" https://shop.example/sync'))})
    unknown = {control for (control, name), status in results(tmp_path).items() if name and status == "unknown"}
    assert "duties.production_gated" in unknown
    assert not [control for control in unknown if control.startswith(("digests.d", "migrations.b", "rollouts.w"))]


def test_an_answer_keeps_the_assumptions_about_other_jobs(tmp_path):
    write(tmp_path, {"ship": job(step("flyctl deploy")), "odd": job(step("zork frob", "ZORK_TOKEN"))})
    (tmp_path / "auditor.yaml").write_text("scope: {production: {jobs: [main.yml/odd]}}")
    found = results(tmp_path)
    assert (
        found["duties.production_gated", "main.yml/ship"] == found["duties.production_gated", "main.yml/odd"] == "fail"
    )


def dispatch(file):
    return step(f"gh workflow run {file} -R acme/delivery -f version=$VERSION", "GH_TOKEN")


@pytest.mark.parametrize("has_production", [True, False])
def test_a_dispatch_beside_the_dispatch_for_production_is_one_question(tmp_path, has_production):
    write(tmp_path, {"go": job(dispatch("remove.yml"))}, {"pull_request": {"types": ["closed"]}}, "other")
    if has_production:
        write(tmp_path, {"deploy": job(dispatch("production.yml"), environment="production")})
    found = results(tmp_path)
    assert found["duties.production_gated", "other.yml/go"] == "unknown"
    assert (("rollouts.watched", "other.yml/go") in found) != has_production
    assert len(production_jobs.list_doubtful(auditing.audit(tmp_path))) == has_production


def test_a_job_with_several_triggers_has_one_question_that_its_answers_settle(tmp_path):
    write(tmp_path, {"ship": job(step("flyctl deploy --app shop-prod", "FLY_API_TOKEN"))})
    jobs = {"go": job(step("zork", "SSH_KEY")), "hi": job(step("echo", ""), **{"if": "github.event_name == 'push'"})}
    write(tmp_path, jobs, {**MAIN, "workflow_dispatch": {}}, "other")
    [question] = [each for each in auditing.audit(tmp_path).questions if "other.yml/go" in each.id]
    answers = " ".join(answer.text for answer in question.answers)
    triggers = re.findall(r'excluded_jobs: \[("[^"]+")\]', answers)
    assert len(triggers) == 2
    for key in ("jobs", "excluded_jobs"):
        (tmp_path / "auditor.yaml").write_text(f"scope: {{production: {{{key}: [{', '.join(triggers)}]}}}}")
        assert production_jobs.list_doubtful(auditing.audit(tmp_path)) == []


@pytest.mark.parametrize(
    ("secret", "status"),
    [
        ("MASTODON_TOKEN", "no"),
        ("BLUESKY_APP_PASSWORD", "no"),
        ("TWITTER_API_SECRET", "no"),
        ("MASTODON_SSH_KEY", "unknown"),
        ("MASTODON_DEPLOY_TOKEN", "unknown"),
        ("MASTODON_DB_PASSWORD", "unknown"),
        ("TWITTER_CLONE_GCP_KEY", "unknown"),
    ],
)
def test_the_key_of_a_social_network_causes_no_question(tmp_path, secret, status):
    write(tmp_path, {"go": job(step("zork", secret))})
    assert statuses(tmp_path) == {"go": status}


APPLY = "kubectl apply -n prod -f k8s/web.yaml"
ARGO = """apiVersion: argoproj.io/v1alpha1
kind: Application
metadata: {name: web}
spec:
  source: {repoURL: "https://github.com/acme/shop", path: k8s}
  destination: {namespace: prod, server: "https://kubernetes.default.svc"}
"""


@pytest.mark.parametrize(
    ("command", "keys", "other_file", "status"),
    [
        (APPLY, {}, "", None),
        (APPLY, {"environment": "production"}, "", "unknown"),
        (APPLY, {}, ARGO, "fail"),
        (f"{APPLY}\nargocd app wait web", {}, "", "fail"),
        (f"{APPLY}\nflux reconcile kustomization web", {}, "", "fail"),
        (APPLY, {"needs": []}, "", "fail"),
        ("kubectl set image -n prod deploy/db db=registry.example/db:1", {}, "", "fail"),
        ("kubectl rollout status -n prod deploy/web", {}, "", "fail"),
    ],
)
def test_a_commit_is_no_deployment_if_a_later_job_applies_it(tmp_path, command, keys, other_file, status):
    (tmp_path / "k8s").mkdir()
    (tmp_path / "k8s/web.yaml").write_text(WORKLOAD.replace("{name: web}", "{name: web, namespace: prod}"))
    (tmp_path / "argo.yaml").write_text(other_file)
    edit = 'sed -i "s|image: .*|image: registry.example/shop:$GITHUB_SHA|" k8s/web.yaml\ngit commit -am x\ngit push'
    checkout = step("actions/checkout@v4", "")
    deploy = job(checkout, step(command, "KUBECONFIG"), **{"needs": "note", **keys})
    write(tmp_path, {"note": job(checkout, step(edit, "")), "deploy": deploy})
    assert results(tmp_path).get(("duties.production_gated", "main.yml/note")) == status
