"""Run the generated nightly audit, and export its runs."""

from __future__ import annotations

import subprocess

from tests.journeys.journey import Journey
from tests.journeys.terminal import Output
from tests.servers.github.deployments import later


def run_night(journey: Journey, code: int | None = 0) -> Output:
    """Wait for the next time in the schedule of the workflow, and run it."""
    minute, hour = journey.clone.read(journey.nightly_workflow).partition('cron: "')[2].split()[:2]
    journey.clone.wait(days=1)
    journey.world.now = later(f"{journey.world.now[:10]}T{hour:0>2}:{minute:0>2}:00Z")
    output = journey.runner.run(journey.nightly_workflow)
    assert code in {None, output.code}, f"The nightly audit exits with {output.code}, not {code}"
    journey.clone.wait(hours=6)
    return output


def export_and_verify(journey: Journey) -> Output:
    """Export the uploaded runs as a signed bundle, and return the output of its verification."""
    [store] = journey.runner.artifacts.iterdir()
    for command in ("genpkey -algorithm ed25519 -out key.pem", "pkey -in key.pem -pubout -out key.pub"):
        subprocess.run(["openssl", *command.split()], cwd=journey.folder, check=True)
    journey.run(f"auditor export --store {store} --framework soc2 --sign-key ../key.pem -o ../evidence.zip", 0)
    return journey.run("auditor verify ../evidence.zip --key ../key.pub", 0)
