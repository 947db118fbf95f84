"""Statements that only the bundles of earlier releases have. `auditor verify` derives them to prove their values."""

from collections.abc import Iterable, Sequence
from contextlib import suppress

import msgspec

from auditor.model.facts.services import Service
from auditor.model.report import Report
from auditor.reports.common import services
from auditor.reports.common.readiness.counts import list_services
from auditor.reports.common.words import one_line
from auditor.words import shorten_list

_MOST_LIMITS = 12


def count_repositories(report: Report, rows: Sequence[services.Row], affected: Sequence[services.Row]) -> str:
    """Return ` in 1 of 3 repositories`, or "" if there is only one."""
    listed = {row.name for row in list_services(report.readiness)} if report.readiness else set()
    noun = "repositories" if listed and listed != report.services.keys() else "services"
    if len(affected) < len(rows):
        return f" in {len(affected):,} of {len(rows):,} {noun}"
    return {1: "", 2: f" in both {noun}"}.get(len(rows), f" in all {len(rows):,} {noun}")


def list_assumed(report: Report) -> list[str]:
    """Return what a run excluded or assumed."""
    lines = []
    for what, value in {assumption.what: assumption.value for assumption in report.assumed}.items():
        details = value
        with suppress(msgspec.MsgspecError):
            details = ", ".join(map(str, msgspec.json.decode(value, type=list[object])))
        lines.append(one_line(f"{what}: {details}" if details else what))
    return lines


def describe_limits(counted: Iterable[Service]) -> str:
    """Return the paths that the numbers of people do not cover, as sentences."""
    paths = list(dict.fromkeys(one_line(text) for service in counted for text in service.not_evaluated))
    if not paths:
        return services.NOT_MODELED
    return f"Not evaluated: {shorten_list(paths, _MOST_LIMITS, '; ')}. {services.NOT_MODELED}"
