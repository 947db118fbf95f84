"""Record scans and the quality checks that they represent. Plugins and commands use this module."""

import re
from typing import Any

from msgspec.structs import replace

from auditor.analysis.steps.context import JobContext
from auditor.analysis.steps.images.digest_origin import locate_file
from auditor.model.facts.actions import Scan
from auditor.model.place import At
from auditor.readers.shell.state import Command

NO_EXIT = "no exit code is set for findings"
_REPORT_OPTION = re.compile(
    r" (?:--json|--sarif|(?:--audit-level|--exit-code|--format|--output|-o)[ =]\S+|-f (?:json|sarif|table))(?!\S)"
)
"""An option that does not change what a scanner reads."""
_CHECKS = {"vulnerabilities": "vulnerabilities", "secrets": "secrets", "misconfigurations": "lint"}


def parse_severities(text: str) -> list[str]:
    """Parse severities that are separated by commas."""
    return [part.strip().upper() for part in text.split(",") if part.strip()]


def record_scan(context: JobContext, tool: str, subject: str, finds: str, why: str, at: At, **details: Any) -> None:
    """Record a scan. `why` is the reason why findings do not fail the job, "" if they do. `details`: further fields of
    `Scan`. By default, all findings count."""
    details = {"severities": [], "ignores_unfixed": False, **details}
    scan = Scan(tool=tool, subject=subject, finds=finds, fails=not why, why=why, at=at, **details)
    context.actions.scans.append(scan)
    context.add_check(_CHECKS[finds], why, at)  # type: ignore[arg-type]


def record_command_scan(
    command: Command, context: JobContext, tool: str, subject: str, finds: str, why: str, **details: Any
) -> None:
    """Record the scan of a command. `why`: the reason why its options ignore findings."""
    record_scan(context, tool, subject, finds, why or command.weakness, command.at, **details)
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
