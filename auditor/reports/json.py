"""The report as JSON: the interface for other programs, and the source of every other format.

The encoding is canonical: UTF-8, sorted keys, two spaces, one final line feed, and all fields except empty ones of
`OPTIONAL`. The same report gives the same bytes, and
`render(decode(render(report).encode()))` is `render(report)`.
"""

import re
from collections.abc import Iterator
from typing import Any

import msgspec

from auditor.analysis.joined_findings import hide_repetitions, restore_repetitions
from auditor.errors import EvidenceError
from auditor.evidence.chunks import hash_pieces
from auditor.evidence.upgrade import upgrade_json
from auditor.model.control import PREREQUISITE_FAMILIES
from auditor.model.record import ORGANIZATION
from auditor.model.report import Report
from auditor.reports.common.presentations import Presentation
from auditor.reports.common.problems import list_lines
from auditor.reports.common.unread import list_unread
from auditor.reports.common.words import COMMAND

presentation = Presentation("original", previous_run=True)

OPTIONAL = frozenset(
    {
        "access",
        "baseline_version",
        "comparison",
        "confirmations",
        "containers_running",
        "fail_for",
        "history",
        "imported",
        "joined",
        "known",
        "no_production",
        "notices",
        "proposed_confirmations",
        "questions",
        "readiness",
        "regressions",
        "saved_as",
        "services",
        "shown_step",
        "world",
    }
)
"""Fields that are left out if they are empty."""
MAX_BYTES = 2 * 1024**3
"""Maximum size of a report that can be read. A report of 10,000 services has about 500 MB."""
BATCH = 200
"""Number of entries of a long list that are encoded at a time."""

_WRITE_HINT = "To write a report, run `auditor audit --format json=report.json`."
_SURROGATES = re.compile("[\ud800-\udfff]")


def render(report: Report) -> str:
    """Return the report as JSON."""
    return "".join(pieces(report))


def sha256(report: Report) -> str:
    """Return the hash of the report as a file."""
    return hash_pieces(piece.encode() for piece in pieces(report))


def pieces(report: Report) -> Iterator[str]:
    """Yield the report as JSON in pieces, because the text of a large report needs much more memory than the report."""
    shown = hide_repetitions(report)
    derived = {"problems": list_lines, "unread": list_unread}
    names = [name for name in sorted(Report.__struct_fields__) if name not in OPTIONAL or getattr(shown, name)]
    for number, name in enumerate(names):
        value: Any = derived[name](report) if name in derived else getattr(shown, name)
        yield f'{"," if number else "{"}\n  "{name}": '
        if not isinstance(value, list | dict) or len(value) <= BATCH:
            yield _encode(value)
            continue
        opening, closing = "[]" if isinstance(value, list) else "{}"
        entries = value if isinstance(value, list) else sorted(value.items())
        for start in range(0, len(entries), BATCH):
            batch = entries[start : start + BATCH]
            body = _encode(batch if isinstance(value, list) else dict(batch))
            yield ("," if start else opening) + body[1:-4]  # without the brackets; the closing one is on its own line
        yield "\n  " + closing
    yield "\n}\n"


def _encode(value: Any) -> str:
    """Return a value as JSON, indented for the first level."""
    return encode_value([value])[4:-2]  # without the lines of the brackets


def encode_value(value: Any) -> str:
    """Return a value as JSON with sorted keys. Lone surrogates become U+FFFD, and the bracket of log commands becomes
    an equivalent escape sequence."""
    try:
        data = msgspec.json.encode(value, order="sorted")
    except UnicodeEncodeError:
        data = msgspec.json.encode(_replace_surrogates(msgspec.to_builtins(value, order="sorted")), order="sorted")
    text = msgspec.json.format(data, indent=2).decode()
    return COMMAND.sub(r"\1\\u005b", text) if data.rfind(b"##") >= 0 else text


def _replace_surrogates(value: Any) -> Any:
    """Return a value in which each lone surrogate is U+FFFD."""
    if isinstance(value, str):
        return _SURROGATES.sub("\ufffd", value)
    if isinstance(value, list):
        return [_replace_surrogates(item) for item in value]
    if isinstance(value, dict):
        return {_replace_surrogates(key): _replace_surrogates(item) for key, item in value.items()}
    return value


def decode(data: bytes) -> Report:
    """Read a report. Raises EvidenceError with the location for unknown fields, wrong types, invalid references and
    wrong counts."""
    if len(data) > MAX_BYTES:
        raise EvidenceError(f"the report has {len(data):,} bytes, more than the limit of {MAX_BYTES:,}")
    data = _upgrade(data)
    try:
        report = msgspec.json.decode(data, type=Report)
    except msgspec.ValidationError as error:
        raise EvidenceError(
            f"not a report of this version of `auditor`: {_with_path_first(str(error))}",
            "Use the version that wrote the report, or run the audit again.",
        ) from None
    report = msgspec.structs.replace(report, problems=[], unread=[])  # they are derived when it is written
    report = restore_repetitions(report)
    for failure in _inconsistencies(report):
        raise EvidenceError(f"the report is inconsistent: {failure}", "It may have been edited. Run the audit again.")
    return report


def _upgrade(data: bytes) -> bytes:
    """Return a report in the current format. Raises EvidenceError if it is no JSON object, or has a later format."""
    try:
        return upgrade_json(data)
    except EvidenceError as error:
        raise EvidenceError(str(error), f"{error.hint} {_WRITE_HINT}") from None
    except msgspec.ValidationError as error:
        raise EvidenceError(f"not a report: {_with_path_first(str(error))}") from None
    except (msgspec.DecodeError, UnicodeDecodeError, RecursionError) as error:
        raise EvidenceError(f"invalid JSON: {error}", _WRITE_HINT) from None


def _with_path_first(message: str) -> str:
    """Return the error message of msgspec with the path at the beginning."""
    problem, _, path = message.partition(" - at ")
    return f"{path.strip('`').removeprefix('$').removeprefix('.')}: {problem}" if path else problem


def _inconsistencies(report: Report) -> list[str]:
    """Return all invalid references, duplicate results and wrong counts in a report."""
    problems: list[str] = []
    keys: set[tuple[str, str, str]] = set()
    for number, result in enumerate(report.results):
        where = f"results[{number}]"
        if result.key in keys:
            problems.append(f"{where}: {result.control}, {result.aspect}, {result.subject} has a second status")
        keys.add(result.key)
        if result.control not in report.controls:
            problems.append(f"{where}.control: there is no control {result.control}")
        if result.container != ORGANIZATION and result.container not in report.containers:
            problems.append(f"{where}.container: there is no container {result.container}")
        if result.waiver is not None and not 0 <= result.waiver < len(report.waivers):
            problems.append(f"{where}.waiver: there is no waiver {result.waiver}")
        problems += [
            f"{where}.findings: there is no source {place.at.source}"
            for finding in result.findings
            for place in (finding, *(finding.same_as or ()))
            if place.at.source not in report.sources
        ]
        problems += [
            f"{where}.reasons: there is no gap {reason.gap}"
            for reason in result.reasons
            if reason.gap is not None and not 0 <= reason.gap < len(report.gaps)
        ]
    problems += [
        f"gaps[{number}].source: there is no source {gap.source}"
        for number, gap in enumerate(report.gaps)
        if gap.source and gap.source not in report.sources
    ]
    problems += [
        f"questions[{number}].results: there is no result {index}"
        for number, question in enumerate(report.questions)
        for index in question.results
        if not 0 <= index < len(report.results)
    ]
    problems += [
        f"questions[{number}].confirmation: there is no confirmation {index}"
        for number, question in enumerate(report.questions)
        for index in question.confirmations
        if not 0 <= index < len(report.confirmations)
    ]
    problems += _wrong_cells(report)
    for number, waiver in enumerate(report.waivers):
        if waiver.at is not None and waiver.at.source not in report.sources:
            problems.append(f"waivers[{number}].at: there is no source {waiver.at.source}")
    problems += [
        f"services: {name} refers to source {source}, which does not exist"
        for name, service in report.services.items()
        for source in sorted({step.at.source for path in service.paths for step in path.steps} - report.sources.keys())
    ]
    existing = [entry for entry in report.known if entry.state == "known"]
    failed = {result.key for result in report.results if result.status == "fail"}
    problems += [
        f"known: {entry.control}, {entry.aspect}, {entry.subject} did not fail"
        for entry in existing
        if entry.key not in failed
    ]
    repeated = {result.key for result in report.results if result.repeats}
    if report.summary.get("known", 0) != (count := sum(entry.key not in repeated for entry in existing)):
        problems.append(f"summary.known is {report.summary.get('known', 0)}, but {count} results are known")
    return problems + _wrong_counts(report)


def _wrong_cells(report: Report) -> Iterator[str]:
    """Yield the missing prerequisites and invalid references in the table of services."""
    if report.readiness is None:
        return
    families = set(PREREQUISITE_FAMILIES.values())
    if report.readiness.overall.keys() != families:
        yield "readiness.overall does not have the five prerequisites"
    for field, rows in (("rows", report.readiness.rows), ("services", report.readiness.services)):
        for number, row in enumerate(rows):
            if row.prerequisites.keys() != families:
                yield f"readiness.{field}[{number}] does not have the five prerequisites"
            for index in (index for cell in row.prerequisites.values() for index in cell.results):
                if not 0 <= index < len(report.results):
                    yield f"readiness.{field}[{number}]: there is no result {index}"


def _wrong_counts(report: Report) -> list[str]:
    """Return the counts of the summary that differ from the results."""
    problems = []
    for status in ("pass", "fail", "unknown", "not_applicable", "waived", "error"):
        count = sum(result.status == status and not result.repeats for result in report.results)
        if report.summary.get(status, 0) != count:
            problems.append(f"summary.{status} is {report.summary.get(status, 0)}, but {count} results are {status}")
    return problems
