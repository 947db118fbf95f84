"""The record of a run in the store. It refers to the contents of the run and to the previous record by their hashes."""

from typing import Any, Literal, Self

from msgspec import UNSET, UnsetType

from auditor.model.configuration import Scope
from auditor.model.control import Process
from auditor.model.formats import FIRST_RELEASE, FORMAT
from auditor.model.record import Record
from auditor.model.regressions import Completeness

READINGS_FILE = "auditor-readings.jsonl"
"""The file next to `auditor.yaml` from which an audit imports readings for the register of changes."""
RUNS_ARTIFACT = "audit-runs"
"""The artifact in which the generated workflow keeps a run store that is no bucket."""
UNNAMED_CI = "another CI system"
"""The `system` of a process that has only the variable `CI`. A terminal can have it too, so it is no job."""
SAVE_HINT = "To save a run, start the scheduled job, or run `auditor audit --store` with a new folder."

Timing = Literal["on time", "late", "early", "not recorded"]
"""When a run was written, compared with its date. `late` and `early`: more than 6 hours after or before it. `not
recorded`: an export created the run, such as from an evidence file."""


class StoreFile(Record, frozen=True, kw_only=True):
    """The file that identifies a folder or bucket as a run store."""

    format: str = FORMAT
    """Format in which the store was created. Each run has its own."""
    release: str = FIRST_RELEASE
    """First release of `auditor` that reads this format."""
    organization: str
    """Name of the organization."""


class Tree(Record, frozen=True, kw_only=True):
    """How a document is assembled from its parts. Each part is identified by the SHA-256 of its content."""

    pieces: dict[str, str]
    """Repository, cluster or `organization` -> its part of the document."""
    members: dict[str, str]
    """Other members of the document. Small ones are stored together under an empty name."""
    order: dict[str, list[tuple[int, int]]] = {}
    """For each list: which repository or cluster the next entries belong to, as its index in the sorted names and the
    number of entries."""


class Document(Record, frozen=True, kw_only=True):
    """The evidence or the report of a run."""

    sha256: str
    """SHA-256 of the document as written by `auditor collect` or `--format json`. Empty if unknown."""
    tree: str
    """SHA-256 of the `Tree`."""
    head: dict[str, Any]
    """Members that are different in each run: times, commit and hash."""


class Provenance(Record, frozen=True, kw_only=True):
    """Who or what wrote a run, according to the environment of the process."""

    system: str = ""
    """CI system or scheduler, such as `GitHub Actions`. Empty if a person ran the command."""
    job: str = ""
    """Name and number of the job. Empty if a person ran the command."""
    url: str = ""
    """URL of the job. Empty if there is none."""
    person: str = ""
    """Account that ran the command or started the job. Empty if unknown."""
    account: str | UnsetType = UNSET
    """Account of a job that `AUDITOR_JOB_NAME` names. Missing for other writers, and if it was not recorded."""
    uncommitted: bool = False
    """Whether an audited file was changed, added or deleted since the commit of its repository. False if unknown."""
    official: bool | UnsetType = UNSET
    """Whether a job audited the committed files of the default branch, outside a pull request. Missing if this was not
    recorded."""
    commits: list[str] | UnsetType = UNSET
    """For an official run in a checkout: its commit, and then the ancestors that no earlier run has recorded. With them, a
    later audit recognizes an outdated clone, which lacks the later commits."""
    credentials: str | UnsetType = UNSET
    """Short hash that is the same for runs with the same credentials for GitHub. Missing if GitHub was not read."""


class DeclaredProcesses(Record, frozen=True, kw_only=True):
    """The processes in `auditor.yaml`. Without a declaration, the process is `gated`."""

    default: Process | None = None
    """The top-level `process`. null if it is not set."""
    services: dict[str, Process | None] = {}
    """Name of each entry of `services` -> its own `process`. Empty if no entry has one."""

    @classmethod
    def of_scope(cls, scope: Scope) -> Self:
        """Return the processes that a scope declares."""
        own = {name: entry.process or None for name, entry in (scope.services or {}).items()}
        return cls(default=scope.process or None, services=own if any(own.values()) else {})


class Run(Record, frozen=True, kw_only=True):
    """A run. Its record is never changed or removed."""

    format: str = FORMAT
    """Format of the record and of its documents."""
    number: int
    """Number of the run."""
    previous: str
    """SHA-256 of the previous record. Empty for the first run."""
    organization: str
    """Name of the organization."""
    as_of: str
    """Time of the audit (RFC 3339)."""
    written_at: str
    """Time when the run was stored, according to the clock of the machine."""
    provenance: Provenance | None = None
    """Who or what wrote the run. null if it was not recorded."""
    every: int = 0
    """Seconds after which the next run is due. 0 if there is no schedule."""
    tool: dict[str, str]
    """Name and version of the program."""
    build: str = ""
    """Hash of the code and the policies of `tool`, because two builds can have the same version."""
    exit_code: int
    """Exit code of the run."""
    regressions: Completeness | UnsetType = UNSET
    """Present if only regressions could fail the run. Later runs are compared with the last `complete` one."""
    summary: dict[str, int]
    """Status -> number of results."""
    lost: int = 0
    """Number of results of the previous run that are unknown or missing in this one."""
    changes: dict[str, int] = {}
    """Type of change since the previous run, as in `auditor diff` -> number of results. Results that differ only
    because of the version of `auditor` are counted under `changed by the version`."""
    size: int = 0
    """Number of bytes that the run added to the store, without its record."""
    writer: str = ""
    """Random value by which a writer recognizes its own record."""
    month: str
    """Folder of the contents (YYYY-MM). Runs of the same month share contents, which are removed together."""
    evidence: Document
    """Evidence of the run."""
    report: Document
    """Report of the run."""
    policies: str
    """SHA-256 of the policies: a JSON object, path -> text."""
    configuration: str = ""
    """SHA-256 of `auditor.yaml` and the keys and certificates that it refers to: a JSON object, path -> text. Empty if
    they are not kept."""
    causes: str = ""
    """SHA-256 of the causes of the differences from the previous run: a JSON list of `Cause`. Empty if there are
    none, or if they were not recorded."""
    answers: str = ""
    """SHA-256 of the API responses: a JSON object, beginning of the request -> SHA-256 of the responses. Empty if no
    server was accessed."""
    left_out: int = 0
    """Number of responses that are not kept: archives and binary files."""
    proving_runs: list[int] | UnsetType = UNSET
    """Earlier runs whose responses prove the approvals by deleted accounts in this run. Missing if there are none."""
    processes: DeclaredProcesses | UnsetType = UNSET
    """The declared processes. Missing if the release that wrote the run did not support them."""


class SavedAs(Record, frozen=True, kw_only=True):
    """Where people find a saved audit."""

    report: str
    """Value for `--report`, such as the number of the run."""
    store: str = ""
    """Folder or bucket of the run store. Empty if `--store` is not needed."""
    workflow_run: str = ""
    """ID of the run of GitHub Actions whose artifact `audit-runs` contains the store. Empty for other stores."""


class RunOrigin(Record, frozen=True, kw_only=True):
    """When, by whom and from what a run was written. Except for `timestamp`, the writer supplied all values."""

    number: int
    """Number of the run."""
    as_of: str
    """Time of the audit (RFC 3339)."""
    written_at: str
    """Time when the run was stored, according to the clock of the machine. Empty if it was not recorded."""
    written_by: str
    """Job or person, such as `GitHub Actions, audit #12, started by ana`, or `not recorded`."""
    writer: str
    """The same without the job, which is different in each run: `GitHub Actions, started by ana`."""
    url: str
    """URL of the job. Empty if there is none."""
    commit: str
    """Commit of the repository that contains `auditor.yaml`. Empty if unknown."""
    uncommitted: bool
    """Whether evaluated files differed from this commit."""
    version: str
    """Version of `auditor`."""
    build: str
    """Hash of the code and the built-in policies of `auditor`. Empty if unknown."""
    policies: str
    """SHA-256 of the policies."""
    timing: Timing
    """Whether the run was written at its date, according to `written_at`."""
    timestamp: str
    """Time in the independent timestamp of the run (RFC 3339). Empty if there is none. Only `auditor verify
    --timestamp-ca` verifies who issued it."""
    warning: str
    """Why the run may not show the state at its date, such as `written 31 days after its date`. Empty if its record and
    its timestamp are on time. Show it wherever the run is listed."""


class ResponseReference(Record, frozen=True, kw_only=True):
    """An API response without secrets. Its time is that of the run."""

    status: int
    """HTTP status code."""
    headers: dict[str, str] = {}
    """HTTP headers."""
    body: str
    """SHA-256 of the content."""
    changed: bool = False
    """Whether an earlier request in the same run returned a different response."""


class PrunedRuns(Record, frozen=True, kw_only=True):
    """The marker for a month whose contents were removed, or are about to be removed."""

    at: str
    """Time of the removal (RFC 3339)."""
    keep: int
    """Seconds that contents are kept."""
