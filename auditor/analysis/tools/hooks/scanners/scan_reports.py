"""Recognize a search that fails the job for the findings in the report of a scan."""

from msgspec import UNSET
from msgspec.structs import replace

from auditor.analysis.steps.context import JobContext
from auditor.analysis.steps.images.digest_origin import locate_file
from auditor.readers.shell.state import Command

_SEVERITIES = ("UNKNOWN", "LOW", "MEDIUM", "HIGH", "CRITICAL")
_READERS = frozenset({"cat", "echo", "exit", "grep", "jq", "printf", "true"})


def drop_changed_reports(commands: list[Command], context: JobContext) -> None:
    """Forget the reports if a command after the last scan can remove them. `grep` finds nothing in a missing file."""
    if [each.name for each in commands if each.name not in _READERS][-1:] not in ([], ["trivy"]):
        context.actions.storage.scan_reports.clear()


def record_searches(commands: list[Command], context: JobContext) -> None:
    """Record `grep` for severities as a blocking scan, if its script only reads and the job has delivered nothing."""
    actions, reports = context.actions, context.actions.storage.scan_reports
    if actions.publishes or actions.touches or any(each.name not in _READERS for each in commands):
        reports.clear()
    for command in commands:
        for name in command.writes:
            reports.pop(locate_file(name, context), None)
    searches = [each for each in commands if each.name == "grep"]
    if not searches or (search := searches[0]).conditional or not search.stops:
        return
    flags = {letter for word in search.words if word.startswith("-") for letter in word[1:]}
    operands = [word for word in search.words[1:] if not word.startswith("-")]
    is_alone = all(each.at != search.at for each in commands if each is not search and each.name in {"grep", "jq"})
    if len(operands) != 2 or not flags <= set("Eiqw") or not is_alone:
        return
    if (scan := reports.get(locate_file(operands[1], context))) and scan in actions.scans:
        names = operands[0].split("|" if "E" in flags else "\\|")
        if severities := [name for name in scan.severities or _SEVERITIES if name in names]:
            actions.scans.append(replace(scan, severities=severities, fails=True, why="", cause=UNSET))
