"""Data for the last tables of the HTML report: clauses of frameworks and settings."""

import re
from typing import Any

from auditor.model.control import Status
from auditor.model.record import Record
from auditor.model.report import Report
from auditor.reports.common import view


class Criterion(Record, frozen=True, kw_only=True):
    """A clause of a framework."""

    id: str
    text: str
    controls: list[tuple[str, str, Status | None]]
    """Controls with relevant evidence: ID, relationship (empty if unknown) and worst status (None if not evaluated)."""


def criteria(report: Report) -> list[tuple[str, str, str, list[Criterion]]]:
    """Return the title, edition, URL and clauses of each framework that a control refers to."""
    statuses = {control.id: control.status for control in view.evaluated_controls(report)}
    controls_by_clause: dict[str, dict[str, list[str]]] = {}
    for name, control in report.controls.items():
        for key, clauses in control.frameworks.items():
            for clause in clauses:
                controls_by_clause.setdefault(key, {}).setdefault(clause, []).append(name)
    frameworks = []
    for key, by_clause in sorted(
        controls_by_clause.items(), key=lambda entry: (not entry[0].startswith("soc2"), entry[0])
    ):
        framework = report.frameworks.get(key)
        rows = []
        for clause, names in sorted(by_clause.items(), key=lambda entry: _numeric_order(entry[0])):
            description = framework.clauses.get(clause) if framework else None
            relations: dict[str, str] = dict(description.families) if description else {}
            controls = [
                (name, relations.get(report.controls[name].family, "").replace("_", " "), statuses.get(name))
                for name in names
            ]
            rows.append(Criterion(id=clause, text=description.text if description else "", controls=controls))
        title, edition, url = (framework.title, framework.edition, framework.url) if framework else (key, "", "")
        frameworks.append((title, edition, url, rows))
    return frameworks


def _numeric_order(clause: str) -> list[tuple[int, str]]:
    """Return a sort key that puts clause 2.3 before 2.10."""
    return [
        (int(part), "") if part.isdecimal() and part.isascii() else (0, part)
        for part in re.findall(r"[0-9]{1,9}|[^0-9]+", clause)
    ]


def flatten(value: dict[str, Any], path: str = "") -> list[tuple[str, str]]:
    """Return nested settings as dotted names with their values, without locations and empty values."""
    texts: list[tuple[str, str]] = []
    for key, inner in value.items():
        name = f"{path}.{key}" if path else key
        if isinstance(inner, dict) and key != "places":
            texts += flatten(inner, name)
        elif key == "has_leavers":
            texts.append(("leavers", "listed"))
        elif inner and key != "places":
            parts = inner if isinstance(inner, list) else [inner]
            values = (
                " ".join(map(str, filter(None, it.values()))) if isinstance(it, dict) else str(it) for it in parts
            )
            texts.append((name, ", ".join(values)))
    return texts


def format_size(count: int) -> str:
    """Return a size such as `1,234 B` or `12 kB`."""
    if count < 10_000:
        return f"{count:,} B"
    return f"{count / 1000:,.0f} kB" if count < 10_000_000 else f"{count / 1e6:,.0f} MB"
