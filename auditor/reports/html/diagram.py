"""The diagram of the paths to production: the symbol and the line of each stage, and the number of people."""

from typing import NamedTuple

from msgspec.structs import replace

from auditor.model.control import Status
from auditor.model.facts.services import DELIVERY_TOOLS, ProductionPath, Service
from auditor.model.place import At
from auditor.model.report import Report
from auditor.reports.common import shared
from auditor.reports.common.stages import Stage, stages

STAGES = {
    "change": "Change",
    "review": "Code review",
    "job": "Job",
    "approval": "Approval",
    "production": "Production",
}
"""Type of stage -> its caption."""


class Node(NamedTuple):
    """A stage with the names of its shapes in services.html.j2."""

    stage: Stage
    symbol: str
    line: str


def nodes(path: ProductionPath, service: Service) -> list[Node]:
    """Return the stages of a path. The line leads around a protection that is missing or bypassed."""
    first, review, job, approval, last = stages(path, service)
    if f" ({path.name})" in DELIVERY_TOOLS:  # the tool stands for deliveries in several files
        job = replace(job, at=None)
    between = review, job, approval
    return [
        Node(first, "outsider" if path.actor in ("outsider", "third_party") else "person", "start"),
        *(Node(stage, stage.state, "around" if stage.state == "open" else "line") for stage in between),
        Node(last, "production", "end"),
    ]


def figure(least: int, most: int) -> str:
    """Return a number of people as `2`, as the interval `1–2`, or as `1+` if no path is proven."""
    return str(least) if least == most else f"{least}–{most}" if most else f"{least}+"


def short_location(report: Report, at: At) -> str:
    """Return the end of a location, which fits below a symbol: `deploy.yml:27` or `settings/branches`."""
    location = shared.evidence_location(report, at)
    if not shared.is_live(report, at):
        return location.rpartition("/")[2] or location
    page = shared.page_url(report, at).partition("?")[0]
    return "/".join(page.split("/")[5:][-2:]) or "recorded response"  # without the host and the repository


def path_status(path: ProductionPath, required: int) -> Status:
    """Return whether a path needs enough people."""
    if path.least >= required:
        return "pass"
    return "fail" if 0 < path.most < required else "unknown"
