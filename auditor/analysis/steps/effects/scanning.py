"""Record scans and the quality checks that they represent. Plugins and commands use this module."""

from __future__ import annotations

from msgspec import UNSET
from msgspec.structs import replace

from auditor.analysis.steps.context import JobContext
from auditor.analysis.steps.images.digest_origin import locate_file
from auditor.model.facts.actions import Check, Scan, ScanCause, Trace
from auditor.model.place import At
from auditor.readers.shell.state import Command
from auditor.readers.text.regex import compile_lazily

NO_EXIT = "no exit code is set for findings"
_REPORT_OPTION = compile_lazily(
    r" (?:--json|--sarif|(?:--audit-level|--exit-code|--format|--output|-o)[ =]\S+|-f (?:json|sarif|table))(?!\S)"
)
"""An option that does not change what a scanner reads."""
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


def record_command_scan(
    command: Command,
    context: JobContext,
    tool: str,
    subject: str,
    finds: str,
    severities: list[str],
    trace: Trace,
    why: str,
    *,
    ignores_unfixed: bool = False,
    cause: ScanCause = UNSET,
) -> None:
    """Record the scan of a command. `why`: the reason why its options ignore findings."""
    why = why or command.weakness
    record_scan(
        context, tool, subject, finds, severities, trace, why, command.at, ignores_unfixed=ignores_unfixed, cause=cause
    )
    _mark_reports(command, context)


def _mark_reports(command: Command, context: JobContext) -> None:
    """Mark the earlier runs of the last scan as reports, if only this one can fail the job."""
    scans, arguments = context.actions.scans, _REPORT_OPTION.sub("", " ".join(command.words))
    scope = (scans[-1].tool, locate_file(".", context), *context.actions.launchers, arguments, *command.prefix.values())
    runs = context.actions.scan_scopes.setdefault(scope, [])
    for index in runs if scans[-1].fails else ():
        if not scans[index].fails:
            scans[index] = replace(scans[index], cause="report_only")
    runs[:] = [len(scans) - 1] if scans[-1].fails else [*runs, len(scans) - 1]
