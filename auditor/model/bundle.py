"""The evidence bundle: runs from the store and their reports, in one file that an assessor can verify.
`auditor/runs/bundle/__init__.py` describes the files in it."""

from collections.abc import Iterable
from typing import Annotated, Any, Literal, Self

from msgspec import UNSET, Meta, UnsetType

from auditor.model.assessment import Sample, Signature
from auditor.model.configuration import CompanyControl, ManagementResponse
from auditor.model.formats import FORMAT
from auditor.model.record import Record
from auditor.model.register import RegisterSettings

VERIFICATION_VERSION = "1"

State = Literal["proven", "not proven", "not checked", "wrong"]
"""`not proven`: the bundle or the verifier lacks the necessary information. `not checked`: this version does not
support the check."""


class Manifest(Record, frozen=True, kw_only=True):
    """`manifest.json`: the contents of the bundle, with the hash of each file."""

    format: str = FORMAT
    """Version of this format."""
    tool: dict[str, str]
    """`name` and `version` of the program that wrote the bundle."""
    organization: str
    """Name of the organization."""
    asked: dict[str, str] = {}
    """Options of the export: `framework`, and if they were given, `period`, `sample` and `pseudonyms`."""
    runs: list[int] = []
    """Runs whose evidence, report and policies are included. For other runs, the bundle contains only the records."""
    files: dict[str, str]
    """Path -> SHA-256. This file, SHA256SUMS, the signature and the timestamp are not listed."""


class ExportInputs(Record, frozen=True, kw_only=True):
    """`inputs.json`: everything that the pages, tables and workbooks depend on, except for the runs and the register.
    The signer controls these values, so the pages show each one that affects a result."""

    version: Annotated[str, Meta(pattern=r"^[0-9][0-9A-Za-z.+-]{0,63}$")]
    """Version of `auditor` that wrote the bundle."""
    build: Annotated[str, Meta(min_length=1)]
    """Its build. `auditor verify` uses an empty one for a bundle without this file."""
    framework: str
    """ID of the edition."""
    period: str = ""
    """Requested period, FROM..TO. Either date can be missing. Empty for all runs."""
    sample: Sample | None = None
    """Requested sample."""
    renamed: dict[str, str] = {}
    """Former name -> current name of repositories, clusters and namespaces."""
    renamed_controls: dict[str, str] = {}
    """Former ID -> current ID of controls in the runs."""
    pseudonyms: bool = False
    """Whether the runs are copies with pseudonyms instead of names."""
    pruned: list[int] = []
    """Runs in the period whose contents the store has removed."""
    register_omitted: bool = False
    """Whether the store has a register that the bundle does not contain, because it contains names."""
    responses: list[ManagementResponse] = []
    """Management's responses to deviations in the period, from `auditor.yaml` at the time of the export."""
    company_controls: list[CompanyControl] | UnsetType = UNSET
    """The company's own controls, from `auditor.yaml` at the time of the export. Missing if there are none."""
    signature: Signature | None = None
    """How the export signs the bundle. Releases before 2.0 do not record it."""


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
    """Subject of the check: `file`, `contents`, `signature`, `time`, `runs`, `period`, `origin`, `judgement`,
    `messages`, `answers`, `register` or `pages`. Later versions can add checks."""
    state: State
    """Result."""
    said: str
    """Explanation."""
    details: list[str] = []
    """Affected files or runs, if there are several."""
    hint: str = ""
    """What to do about it."""
    needs_command: bool | UnsetType = UNSET
    """`true` if `verify.html` cannot complete the check, but `auditor verify` can. Otherwise missing."""

    @classmethod
    def proven(cls, what: str, said: str, details: Iterable[str] = ()) -> Self:
        return cls(what=what, state="proven", said=said, details=list(details))

    @classmethod
    def not_proven(cls, what: str, said: str, details: Iterable[str] = (), hint: str = "") -> Self:
        return cls(what=what, state="not proven", said=said, details=list(details), hint=hint)


class Verification(Record, frozen=True, kw_only=True):
    """The output of `auditor verify`."""

    schema_version: str = VERIFICATION_VERSION
    """Version of this format."""
    file: str
    """Path of the bundle."""
    sha256: str
    """SHA-256 of the bundle."""
    manifest: dict[str, Any] = {}
    """Contents of the manifest, without the list of files."""
    checks: list[Check]
    """Results of all checks."""
    conclusion: str = ""
    """What is proven and what is not, as in the last line of the text output."""
    exit_code: int
    """0: `signature`, `judgement` and `pages` are proven, and no check is `wrong` or `not checked`; 1: a check is
    `wrong`; 3: otherwise."""
    next_step: str = ""
    """For exit code 3, what to do next. Otherwise empty."""
