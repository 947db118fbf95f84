"""Evaluate whether a deployment waits."""

from tests import auditing
from tests.analysis.steps.effects.servers import SMOKE, WATCHED
from tests.helpers.workflows import step, write

DEPLOY = step("aws ecs update-service --service shop --force-new-deployment", "AWS_SECRET_ACCESS_KEY")


def evaluate(root, jobs: dict) -> tuple[str, str, str]:
    """Return the statuses of both controls for the job `deploy`, and the messages about smoke tests."""
    write(root, jobs)
    found = {result.control: result for result in auditing.audit(root).results if result.subject.endswith("/deploy")}
    return found[WATCHED].status, found[SMOKE].status, " ".join(each.message for each in found[SMOKE].findings)
