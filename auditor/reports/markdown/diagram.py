"""Paths to production as a Mermaid diagram, which GitHub and GitLab render."""

import re
from collections.abc import Sequence

from auditor.model.facts.services import ProductionPath, Service
from auditor.reports.common.stages import Stage, stages
from auditor.reports.common.words import one_line
from auditor.words import shorten

_LONGEST = 70
"""Maximum number of characters of a name."""
_SYNTAX = re.compile(r"[^A-Za-z0-9 ./,-]|(?<![A-Za-z])[.-]|(?<=www)\.|(?<=direction) ", re.IGNORECASE | re.ASCII)
"""Everything that Mermaid, or the Markdown in its labels, could interpret. `direction TB` is a statement even in
quotes."""
_SIGNS = {"person": "✓ ", "open": "✕ ", "unknown": "? ", "automatic": ""}
_CLASSES = {
    "person": "fill:#dafbe1,stroke:#1a7f37,color:#1f2328",
    "open": "fill:#ffebe9,stroke:#cf222e,stroke-width:2px,color:#1f2328",
    "unknown": "fill:#fff8c5,stroke:#9a6700,stroke-dasharray:4,color:#1f2328",
    "name": "fill:none,stroke:none,font-weight:bold",
}


def escape(text: str) -> str:
    """Return the text for a quoted label, with entity codes for everything that is not plain text. The label must
    not contain HTML, because Mermaid then decodes these codes before it searches for icons and formulas."""
    plain = shorten(one_line(text), _LONGEST).replace("\ufb02", "fl")  # Mermaid marks entity codes with this ligature
    return _SYNTAX.sub(lambda match: f"#{ord(match[0])};", plain)


def diagram(rows: Sequence[tuple[str, str, Service | None, ProductionPath | None]]) -> list[str]:
    """Return the lines of a code block with one row for each path: its name, its number of people, and its stages."""
    lines, states = ["```mermaid", "flowchart LR"], {"name"}
    for number, (name, people, service, path) in enumerate(rows):
        found = stages(path, service) if path is not None else []
        states.update(stage.state for stage in found if stage.type != "change" or stage.state != "person")
        arrow = " --> " if path is not None and path.most else " -.-> "
        nodes = arrow.join(_node(f"r{number}{stage.type}", stage) for stage in found)
        label = f'r{number}["{escape(name)}#58; {escape(people)}"]:::name'
        lines.append(f"  {label} ~~~ {nodes}" if nodes else f"  {label}")
    return [*lines, *(f"  classDef {state} {style}" for state, style in _CLASSES.items() if state in states), "```"]


def _node(identity: str, stage: Stage) -> str:
    """Return a stage. Its sign repeats the meaning of its color."""
    is_author = stage.type == "change" and stage.state == "person"
    is_job = (stage.type, stage.state) == ("job", "automatic") and stage.title == stage.label
    sign = "" if is_author else _SIGNS[stage.state]
    label = f'"{sign}{"Job " * is_job}{escape(stage.title)}"'
    shape = f"([{label}])" if stage.type in {"change", "production"} else f"[{label}]"
    return identity + shape + (f":::{stage.state}" if sign else "")
