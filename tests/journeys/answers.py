"""Answer questions with the text that `auditor` prints."""

from textwrap import indent

from tests.journeys import nights, printed
from tests.journeys.company import steps as common
from tests.journeys.journey import Journey
from tests.journeys.terminal import Output


def confirm_bypass_lists(journey: Journey) -> None:
    """Run the first night, whose read-only App cannot read who bypasses a ruleset, and run its commands."""
    question = nights.explain(journey, nights.run_night(journey, 3))
    options = question.find(r"auditor confirm .*?(--report \d+ --store [^ `]+)")
    requester, approver = journey.team.people[:2]
    common.confirm(journey, f"{options} --requested-by {requester} --approved-by {approver}")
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
