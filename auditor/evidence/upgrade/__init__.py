"""Convert stored documents of an earlier format to the current one, in memory. Stored bytes never change.

All readers call `upgrade` before they build records, so the other modules know only the current format. The steps work
on plain JSON, and their texts are copies of what was stored: do not change them when you reword a message.

Format 1 is that of all releases up to 1.3.0, and format 2 that of 2.0.0. If you change a stored record, add a
step to one of these modules:

- `facts`: the facts in the evidence
- `questions`: gaps, assumptions and uncertain findings, in both the evidence and the report
- `quotations`: the source lines in both, which the current format does not have
- `reports`: the rest of the report
- `runs`: the causes and the register, which are read without the report
- `policies`: the METADATA of the policies that a run contains
- `removed_fields`: the fields that facts no longer have since format 3

The records of runs, stores and bundles need no step. They keep their `format`, which shows how to verify a run.
"""

import re
from typing import Any

import msgspec

from auditor import __version__
from auditor.errors import EvidenceError
from auditor.model.evidence import KINDS
from auditor.model.formats import FIRST_FORMAT, FIRST_RELEASE, FORMAT
from auditor.version import parse_version
from auditor.words import clip

_CHECK_FILE = "Check that `auditor` wrote this file, and that no one edited it."


class _Header(msgspec.Struct):
    """The fields that each format has, so that a release can name the one that it lacks."""

    schema_version: Any = None
    format: Any = None
    release: Any = None
    tool: Any = None


def read_format(data: bytes) -> str:
    """Return the format of a stored document or record. Raises EvidenceError if this version cannot read it, and the
    errors of msgspec if it is no JSON object."""
    try:
        return _check_format(msgspec.json.decode(data, type=_Header))
    except RecursionError:
        raise EvidenceError("it is nested too deeply", _CHECK_FILE) from None


def _check_format(header: _Header) -> str:
    version = header.schema_version or header.format
    if version in (FIRST_FORMAT, "2", FORMAT):
        return str(version)
    if not (isinstance(version, str) and version.isdecimal() and len(version) < 10 and int(version) > int(FORMAT)):
        problem = (
            f'its format is {repr(version)[:20]}, but must be a string such as "{FORMAT}"'
            if version
            else "it names no format"
        )
        raise EvidenceError(problem, _CHECK_FILE)
    writer = header.tool.get("version") if isinstance(header.tool, dict) else None
    needed = parse_version(str(header.release or writer or ""))
    hint = f"Install `auditor` {'.'.join(map(str, needed))} or later."
    if needed <= parse_version(__version__):
        hint = f"Install a later release of `auditor` than {__version__}."
    raise EvidenceError(
        f"it has format {version}, but this version of `auditor` reads formats up to {FORMAT}",
        hint,
    )


def upgrade(document: dict[str, Any]) -> dict[str, Any]:
    """Return evidence or a report in the current format. The argument does not change. Raises EvidenceError for a later
    format, and for a damaged document."""
    stored_format = _check_format(msgspec.convert(document, _Header))
    if stored_format == FORMAT or "schema_version" not in document:
        return document
    from auditor.evidence.upgrade import facts, questions, quotations, removed_fields, reports

    upgraded: dict[str, Any] = msgspec.to_builtins(document)  # a deep copy
    is_report = "controls" in document
    own_steps = (*reports.STEPS, *quotations.REPORT_STEPS) if is_report else (*facts.STEPS, *quotations.EVIDENCE_STEPS)
    try:
        if stored_format == FIRST_FORMAT:
            for step in (*questions.STEPS, *own_steps):
                step(upgraded)
        if not is_report:
            removed_fields.remove_fields(upgraded)
            upgraded["release"] = FIRST_RELEASE
    except (AttributeError, LookupError, TypeError, ValueError) as error:
        raise EvidenceError(
            f"it is not valid in format {stored_format} ({type(error).__name__}: {clip(str(error))})",
            "It may have been edited. Download or create it again.",
        ) from None
    return upgraded | {"schema_version": FORMAT}


def has_earlier_form(question: str) -> bool:
    """Return whether only format 1 had a question with this ID."""
    ambiguous = re.search(r"[#/](\w+)[\w.]*/[0-9a-f]{8}$", question)
    return "#assumed/" in question or (ambiguous is not None and ambiguous[1] in KINDS)


def upgrade_json(data: bytes) -> bytes:
    """Return the JSON of evidence or of a report in the current format. Raises the errors of `read_format` and
    `upgrade`."""
    return data if read_format(data) == FORMAT else msgspec.json.encode(upgrade(msgspec.json.decode(data)))
