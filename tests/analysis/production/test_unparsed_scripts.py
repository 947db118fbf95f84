"""A script that cannot be parsed gives a question, also without secrets."""

import pytest

from tests import auditing
from tests.analysis.steps.effects.surrounding_steps import CHECKOUT
from tests.helpers.workflows import job, step, write

BROKEN = "kubectl apply --namespace prod --filename deploy/\nif true; then echo finished"
DEPLOY = step("kubectl apply --namespace prod --filename deploy/", "KUBECONFIG")


def audit(folder, *steps, scope="{}", **keys):
    """Return the status of the job's approval, and the questions about scripts."""
    write(folder, {"go": job(CHECKOUT, *steps, **keys)})
    (folder / "auditor.yaml").write_text(f"scope: {{production: {scope}}}\n")
    report = auditing.audit(folder)
    statuses = {each.status for each in report.results if each.control == "duties.production_gated"}
    return statuses - {"not_applicable"}, [each for each in report.questions if "cannot be parsed" in each.text]


@pytest.mark.parametrize("command", [BROKEN, "bash go.sh", "make go"])
def test_a_job_without_secrets_may_change_production(tmp_path, command):
    (tmp_path / "go.sh").write_text(BROKEN)
    (tmp_path / "Makefile").write_text("go:\n\tif true; then echo finished\n")
    statuses, questions = audit(tmp_path, step(command, ""))
    assert (statuses, len(questions)) == ({"unknown"}, 1)


def test_excluding_the_job_ends_the_question(tmp_path):
    assert audit(tmp_path, step(BROKEN, ""), scope="{excluded_jobs: [main.yml/go]}") == (set(), [])


def test_a_known_deployment_keeps_its_finding(tmp_path):
    statuses, questions = audit(tmp_path, DEPLOY, step(BROKEN, ""))
    assert (statuses, len(questions)) == ({"fail"}, 1)
