"""Workflows whose events can reach a credential."""

from tests.analysis.steps.credentials.jobs import FLY, PUSH, job, results
from tests.analysis.steps.credentials.jobs import workflow as flow

SCOPED, REQUESTS, GATED = "credentials.scoped", "pipelines.pr_never_publishes", "duties.production_gated"
SHIP = flow(PUSH, deploy=job(FLY))
SCHEDULE = {"schedule": [{"cron": "0 3 * * *"}], "workflow_dispatch": None}


def status(report, control: str, subject: str) -> str | None:
    found = {result.status for name, result in results(report, control).items() if name.startswith(subject)}
    return next((each for each in ("fail", "unknown", "pass") if each in found), None)
