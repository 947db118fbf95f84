"""The evidence bundle: runs from the store and their reports, in one file that an assessor can verify.
`auditor/runs/bundle/__init__.py` describes the files in it."""

from __future__ import annotations

from typing import Any, Literal

from auditor.model.assessment import Sample
from auditor.model.record import Record
from auditor.model.register import RegisterSettings

BUNDLE_VERSION = "1"

State = Literal["proven", "not proven", "not checked", "wrong"]
"""`not proven`: the bundle or the verifier lacks the necessary information. `not checked`: this version does not
support the check."""


class Manifest(Record, frozen=True, kw_only=True):
    """`manifest.json`: the contents of the bundle, with the hash of each file."""

    format: str = BUNDLE_VERSION
    """Version of this format."""
    tool: dict[str, str]
    """`name` and `version` of the program that wrote the bundle."""
    organization: str
    """Name of the organization."""
    asked: dict[str, str] = {}
    """Options of the export: `framework` and `period`."""
    runs: list[int] = []
    """Runs whose evidence, report and policies are included. For earlier runs, the bundle contains only the records."""
    files: dict[str, str]
    """Path -> SHA-256. This file, SHA256SUMS, the signature and the timestamp are not listed."""


class RegisterInputs(Record, frozen=True, kw_only=True):
    """`register/inputs.json`: everything that the register of changes depends on, except for the readings."""

    build: str
    """Build of `auditor` that derived the register."""
    start: str
    """First date of the period. Empty for the first one that was read."""
    end: str
    """Last date of the period. Empty for the last one that was read."""
    sample: Sample | None
    settings: RegisterSettings


class Check(Record, frozen=True, kw_only=True):
    """The result of one check."""

    what: str
    """Subject of the check: `file`, `contents`, `signature`, `time`, `runs`, `judgement`, `answers` or `register`."""
    state: State
    """Result."""
    said: str
    """Explanation."""
    details: list[str] = []
    """Affected files or runs, if there are several."""
    hint: str = ""
    """What to do about it."""


class Verification(Record, frozen=True, kw_only=True):
    """The output of `auditor verify`."""

    file: str
    """Path of the bundle."""
    sha256: str
    """SHA-256 of the bundle."""
    manifest: dict[str, Any] = {}
    """Contents of the manifest, without the list of files."""
    checks: list[Check]
    """Results of all checks."""
    exit_code: int
    """0: verified; 1: a check failed; 2: this version does not support a part of the bundle."""
