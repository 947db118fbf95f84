"""The diagram of the paths to production: the symbol and the line of each stage, and the number of people."""

from __future__ import annotations

from typing import NamedTuple

from auditor.model.control import Status
from auditor.model.facts.services import ProductionPath, Service
from auditor.reports.common.stages import Stage, stages

STAGES = {
    "change": "Change",
    "review": "Code review",
    "job": "Job",
    "approval": "Approval",
    "production": "Production",
}
"""Type of stage -> title of its column."""


class Node(NamedTuple):
    """A stage with the names of its shapes in services.html.j2."""

    stage: Stage
    symbol: str
    line: str


def nodes(path: ProductionPath) -> list[Node]:
    """Return the stages of a path. The line leads around a protection that is missing or bypassed."""
    first, *between, last = stages(path)
    return [
        Node(first, "outsider" if path.actor in ("outsider", "third_party") else "person", "start"),
        *(Node(stage, stage.state, "around" if stage.state == "open" else "line") for stage in between),
        Node(last, "production", "end"),
    ]


def figure(service: Service) -> str:
    """Return the number of people as `2`, as the interval `1–2`, or as `1+` if no path is proven."""
    if service.least == service.most:
        return str(service.least)
    return f"{service.least}–{service.most}" if service.most else f"{service.least}+"


def path_status(path: ProductionPath, required: int) -> Status:
    """Return whether a path needs enough people."""
    if path.least >= required:
        return "pass"
    return "fail" if 0 < path.most < required else "unknown"
