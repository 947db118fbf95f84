"""Collector `schedule`: check whether the audit itself runs on schedule.

`store.every` in auditor.yaml defines the interval, and the run store contains the previous run. Without this option,
the control is not evaluated.
"""

import json
from collections.abc import Iterator

from auditor.evidence.context import CollectContext
from auditor.model.facts.organization import Schedule
from auditor.model.gap import Gap
from auditor.model.previous_run import PreviousRun as Config
from auditor.model.record import ORGANIZATION, Fact
from auditor.readers.http.response_store import StoredResponse
from auditor.readers.text.durations import count_overdue
from auditor.readers.text.times import seconds_between

KINDS = ("schedule",)
ASPECTS = ("operation",)
DECLARED = "store.every"
ELSEWHERE = {"operation": "`store` with `every` in auditor.yaml"}
IDENTITY = f"{ORGANIZATION}/schedule"
BROKEN = 2
"""The exit code of a run that could not evaluate the controls."""


def collect(config: Config, context: CollectContext) -> Iterator[tuple[str, Fact] | Gap]:
    """Yield one fact about the previous run; nothing in the first run."""
    run = config.run
    if run is None:
        return
    response = StoredResponse(request="", status=200, body=config.record)
    recorded = context.answered(response, json.loads(config.record), uri=config.uri)
    elapsed = seconds_between(run.as_of, context.as_of)
    if elapsed < 0:
        yield Gap(
            "schedule.missed",
            IDENTITY,
            f"Run {run.number} has a later date than this run: {run.as_of}.",
            "schedule.later-run",
            values=(str(run.number), run.as_of),
            hint="Correct the clock of the machine that runs the audit. If you use `--as-of`, also use `--no-store`.",
            source=recorded.source,
            line=recorded.at("as_of").line,
            origin="history",
        )
    yield (
        IDENTITY,
        Schedule(
            at=recorded.at("as_of"),
            origin="history",
            every=config.every,
            number=run.number,
            ran_at=run.as_of,
            missed=count_overdue(elapsed, config.every) if elapsed >= 0 else None,
            broken=run.exit_code == BROKEN,
            broken_at=recorded.at("exit_code"),
            lost=run.lost,
            lost_at=recorded.at("lost"),
        ),
    )
