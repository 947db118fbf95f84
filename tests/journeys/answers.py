"""Answer questions with the text that `auditor` prints."""

from __future__ import annotations

from tests.journeys import printed
from tests.journeys.journey import Journey
from tests.journeys.terminal import Output


def confirm(journey: Journey, output: Output, reason: str = "") -> None:
    """Paste the printed confirmations into auditor.yaml, with the names of the first two people. The caller merges."""
    block, (requester, approver) = printed.find_block(output, "confirmations:"), journey.team.people[:2]
    for key, value in {"reason": reason, "requested_by": requester, "approved_by": approver}.items():
        block = block.replace(f"{key}: TODO", f"{key}: {value}")
    key = "confirmations:\n"
    if f"\n{key}" in journey.clone.read("auditor.yaml"):
        journey.clone.edit({"auditor.yaml": (f"\n{key}", f"\n{block}")})
    else:
        journey.clone.append("auditor.yaml", block)
