"""Answer questions with the text that `auditor` prints."""

import shutil
from textwrap import indent

from tests.journeys import nights, printed
from tests.journeys.company import steps as common
from tests.journeys.journey import Journey
from tests.journeys.terminal import Output


def confirm_bypass_lists(journey: Journey) -> None:
    """Run the first night, whose read-only App cannot read who bypasses a ruleset, and run its commands."""
    night = nights.run_night(journey, 3)
    run, folder = (
        night.find(r"auditor confirm --report (\d+)"),
        night.find(r"gh run download \d+ --name \S+ --dir (\S+)"),
    )
    shutil.copytree(
        journey.runner.artifacts / night.find(r"gh run download \d+ --name (\S+)"), journey.clone.folder / folder
    )
    requester, approver = journey.team.people[:2]
    common.confirm(journey, f"--report {run} --store {folder} --requested-by {requester} --approved-by {approver}")
    journey.merge("chore: confirm the bypass lists")
    nights.run_night(journey)


def confirm(journey: Journey, output: Output, reason: str = "") -> None:
    """Paste the printed confirmations into auditor.yaml, with the names of the first two people. The caller merges."""
    entries, (requester, approver) = printed.find_block(output, "- question:"), journey.team.people[:2]
    block = "confirmations:\n" + indent(entries, "  ")
    for key, value in {"reason": reason, "requested_by": requester, "approved_by": approver}.items():
        block = block.replace(f"{key}: TODO", f"{key}: {value}")
    key = "confirmations:\n"
    if f"\n{key}" in journey.clone.read("auditor.yaml"):
        journey.clone.edit({"auditor.yaml": (f"\n{key}", f"\n{block}")})
    else:
        journey.clone.append("auditor.yaml", block)
