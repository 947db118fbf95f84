"""Record scans and the quality checks that they represent. Plugins and commands use this module."""

from __future__ import annotations

from msgspec import UNSET

from auditor.analysis.steps.context import JobContext
from auditor.model.facts.actions import Check, Scan, ScanCause, Trace
from auditor.model.place import At

_CHECKS = {"vulnerabilities": "vulnerabilities", "secrets": "secrets", "misconfigurations": "lint"}


def parse_severities(text: str) -> list[str]:
    """Parse severities that are separated by commas."""
    return [part.strip().upper() for part in text.split(",") if part.strip()]


def record_scan(
    context: JobContext,
    tool: str,
    subject: str,
    finds: str,
    severities: list[str],
    trace: Trace,
    why: str,
    at: At,
    *,
    ignores_unfixed: bool = False,
    cause: ScanCause = UNSET,
) -> None:
    """Record a scan. `why` is the reason why findings do not fail the job, "" if they do."""
    context.actions.scans.append(
        Scan(
            tool=tool,
            subject=subject,
            finds=finds,
            severities=severities,
            fails=not why,
            ignores_unfixed=ignores_unfixed,
            target=trace,
            why=why,
            cause=cause,
            at=at,
        )
    )
    context.actions.checks.append(Check(of=_CHECKS[finds], blocks=not why, why=why, at=at))  # type: ignore[arg-type]
