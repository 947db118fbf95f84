"""Deployments to servers over SSH, and the results and messages of their audit."""

from tests import auditing
from tests.helpers.workflows import step

WATCHED, SMOKE = "rollouts.watched", "rollouts.smoke_and_rollback"


def results(root, control: str) -> dict[str, str]:
    found = auditing.audit_control(root, control)
    return {result.subject.rpartition("/")[2]: result.status for result in found if result.subject != "*"}


def messages(root, control: str) -> str:
    found = auditing.audit_control(root, control)
    return " ".join(finding.message for result in found for finding in result.findings)


def over_ssh(script: str) -> dict:
    return step(f"ssh app@shop.example <<'END'\n{script}\nEND", "SSH_KEY")
