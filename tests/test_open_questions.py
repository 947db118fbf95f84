"""A job that is not understood does not change the results of other jobs."""

from __future__ import annotations

from tests import auditing
from tests.test_production_jobs import job, step, write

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
