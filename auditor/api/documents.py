"""Read and write evidence files, reports and the findings of other tools."""

import sys
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from pathlib import Path

import msgspec

from auditor import evidence as documents
from auditor.api.files import write_file
from auditor.errors import EvidenceError
from auditor.evidence.upgrade import read_format
from auditor.model.control import SEVERITIES
from auditor.model.evidence import Evidence
from auditor.model.formats import FORMAT
from auditor.model.report import ImportedRun, Prerequisite, Report
from auditor.readers.text import files
from auditor.readers.text.encoding import as_utf8, mixes_encodings
lazy import auditor.reports.json as json_format
lazy from auditor.analysis.readiness import matches_results
lazy from auditor.policy import verdict
lazy from auditor.readers import sarif

MAX_DOCUMENT = 2 * 1024**3
"""Maximum size in bytes. The evidence of 10,000 services has about 850 MB."""
MAX_IMPORT = 100 * 1024 * 1024
"""Maximum size of a SARIF file in bytes."""


def read_evidence(path: str | Path) -> Evidence:
    """Read an evidence file, or stdin for `-`. Raises EvidenceError."""
    with naming(path):
        data = read_document(Path(path))
        refuse_other(data, "report", f"To convert a report, run `auditor report {path}`.")
        return documents.decode(data)


def write_evidence(evidence: Evidence, path: str | Path) -> None:
    """Write an evidence file completely or not at all. Raises AuditorError."""
    write_file(Path(path), documents.pieces(evidence))


def read_report(path: str | Path) -> Report:
    """Read a JSON report, or stdin for `-`. Raises EvidenceError."""
    with naming(path):
        if Path(path).is_dir():
            hint = "Pass the JSON report in it. If it is a run store, pass `latest`, and the folder to --store."
            raise EvidenceError("this is a directory, not a report", hint)
        data = read_document(Path(path))
        refuse_other(data, "evidence", f"To evaluate it, run `auditor evaluate {path}`.")
        return decode_report(data)


def read_imports(paths: Sequence[str | Path], folder: Path) -> list[ImportedRun]:
    """Return the findings in SARIF files. Locations in `folder` become relative. Raises EvidenceError."""
    runs: list[ImportedRun] = []
    for path in dict.fromkeys(map(Path, paths)):
        with naming(f"--import {path}"):
            runs += sarif.parse(read_document(path, limit=MAX_IMPORT), folder)
    return runs


@contextmanager
def naming(name: str | Path, hint: str = "") -> Iterator[None]:
    """Add the name of a file to each EvidenceError. `hint` is the next step for errors that have none."""
    try:
        yield
    except EvidenceError as error:
        raise EvidenceError(f"{name}: {error}", error.hint or hint) from None


def decode_report(data: bytes) -> Report:
    """Decode a JSON report and check its verdicts. Raises EvidenceError without the name of the file."""
    document = json_format.decode(data)
    if read_format(data) == FORMAT:  # an upgraded report keeps the verdicts that the rules of its time gave
        _check_verdicts(document)
    elif document.fail_on not in SEVERITIES:
        raise EvidenceError("the report is inconsistent: `fail_on` is no severity", "Create the report again.")
    return document


def _check_verdicts(report: Report) -> None:
    """Raise EvidenceError if the exit code or the prerequisites do not match the results."""
    hint = "The file was edited or damaged. Create the report again."
    expected = verdict.prerequisites(report.results, report.controls, report.no_production)
    if _without_titles(report.prerequisites) != _without_titles(expected):
        raise EvidenceError("the report is inconsistent: `prerequisites` does not match its results", hint)
    if not matches_results(report):
        raise EvidenceError("the report is inconsistent: `readiness` does not match its results", hint)
    if report.fail_on not in SEVERITIES or report.exit_code != verdict.decide_run(report):
        raise EvidenceError("the report is inconsistent: `exit_code` does not match its results", hint)


def _without_titles(prerequisites: dict[str, Prerequisite]) -> dict[str, Prerequisite]:
    """Titles can be reworded, and a stored report must still open."""
    return {name: msgspec.structs.replace(each, title="") for name, each in prerequisites.items()}


def read_document(path: Path, limit: int = MAX_DOCUMENT) -> bytes:
    """Return the content of a file, or of stdin for `-`, as UTF-8. Raises EvidenceError without the name of the file,
    also for more than `limit` bytes."""
    if str(path) == "-":
        data = sys.stdin.buffer.read(limit + 1)
        if len(data) > limit:
            raise EvidenceError(f"the input is larger than {limit // 1024**2} MiB")
    else:
        try:
            data = files.read(path, limit=limit)
        except files.Unreadable as error:
            raise EvidenceError(error.reason, error.hint or "Check the path.") from None
    if data.startswith(b"{") and mixes_encodings(data):
        raise EvidenceError("the file mixes two encodings", "Download or create it again.")
    data = as_utf8(data)
    if data.startswith(b"{") and not data[-1024:].rstrip().endswith(b"}"):
        raise EvidenceError("the file is incomplete: its end is missing", "Download or create it again.")
    return data


_TYPICAL_KEYS = {"report": {"results", "prerequisites"}, "evidence": {"containers", "readable"}}
"""Type of document -> keys that only this type has."""


def refuse_other(data: bytes, unexpected: str, hint: str) -> None:
    """Raise EvidenceError if the document has the type `unexpected`, `report` or `evidence`. `hint` is the command to
    use instead."""
    try:
        keys = msgspec.json.decode(data, type=dict[str, msgspec.Raw]).keys()
    except msgspec.DecodeError, RecursionError:
        return
    if _TYPICAL_KEYS[unexpected] <= keys:
        raise EvidenceError("this is a report" if unexpected == "report" else "this is an evidence file", hint)
