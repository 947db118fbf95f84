"""A report: the results, with the controls and sources that they refer to. It contains everything that the report
formats show."""

import hashlib
from collections.abc import Sequence
from typing import Any, Literal

from msgspec import UNSET, UnsetType

from auditor.model.access import AccessRecord
from auditor.model.comparison import Comparison
from auditor.model.configuration import ConfirmationSpec, Known, Scope, WaiverSpec
from auditor.model.control import (
    Aspect,
    Examples,
    Key,
    Link,
    Parameter,
    Part,
    Process,
    Severity,
    Status,
    Trap,
    reads_table,
    with_example,
    with_named_examples,
)
from auditor.model.evidence import AUDIT_KINDS, Assumed, Checkout, Period, Unsupported, World
from auditor.model.facts.hosting import BYPASS_DAYS
from auditor.model.facts.services import AcceptedBypass, Service
from auditor.model.formats import FORMAT
from auditor.model.framework import Framework
from auditor.model.gap import Gap
from auditor.model.history import Past
from auditor.model.place import At, Source
from auditor.model.plans import PlanLimit
from auditor.model.question import Question, Topic
from auditor.model.readiness import ContainerRow, Readiness
from auditor.model.record import Record
from auditor.model.regressions import Regressions
from auditor.model.run import SavedAs
from auditor.model.setting_change import GithubSetting

NOT_OBSERVED = "not seen in a running cluster"
"""End of the description of an image that only files refer to."""
DRIFT_PREFIX = "Manifests: "
"""The start of the description of a resource whose manifests and cluster have different results."""
BOTH_SIDES = "In the files and in the cluster."
"""The description of a resource whose defects are all on both sides."""


class FindingStep(Record, frozen=True, kw_only=True):
    """A location that a value passes on its way into a job."""

    text: str
    """What happens there."""
    at: At


class OtherSide(Record, frozen=True, kw_only=True):
    """For a finding in the files, the same defect in a running cluster, and the reverse."""

    control: str
    """ID of the control that found it."""
    aspect: Aspect
    """Evidence that was evaluated."""
    subject: str
    """ID of the resource on that side."""
    at: At
    """Location on that side."""
    object_id: str = ""
    """The Kubernetes object that `at` points to, as in a finding."""

    @property
    def key(self) -> Key:
        """Return the key of the result on that side."""
        return self.control, self.aspect, self.subject


class Finding(Record, frozen=True, kw_only=True):
    """One message of a result."""

    message: str
    """What is wrong: resource, actual value and expected value."""
    at: At
    """Location that proves the finding."""
    risk: str = ""
    """What can happen because of this finding. Empty if the `risk` of the control describes it."""
    fix: str = ""
    """How to fix this finding. Empty if the remediation of the control describes it."""
    example: str = ""
    """Text to paste."""
    object_id: str = ""
    """The Kubernetes object that `at` points to in a list of a running cluster, such as
    `production/prod/Deployment/pay`; "" if it is not known, or for other sources."""
    people: int | UnsetType = UNSET
    """Number of people who are enough to change production. Only findings of `duties.two_people_at_least` have it."""
    outsider_paths: int | UnsetType = UNSET
    """Number of proven paths of such a finding that need no person with write access. Missing if there are none."""
    steps: list[FindingStep] | UnsetType = UNSET
    """Where the value of an outsider enters, and where it becomes code. Missing for other findings."""
    plan_limit: PlanLimit | UnsetType = UNSET
    """Present if the GitHub plan does not offer the fix, or may not offer it."""
    edit: str | UnsetType = UNSET
    """What the fix changes, such as `environment:production`. The findings of a repository with the same value are one
    problem. Missing if the control and the resource determine the problem."""
    items: list[str] | UnsetType = UNSET
    """Stable names of what the finding is about, such as paths or actors. A further item is worse. Empty if only the
    number of findings counts. Missing if findings are compared by their messages."""
    amount: float | UnsetType = UNSET
    """Size of the finding, such as a share of traffic or a number of missing approvals. A higher number is worse."""
    unaccepted: str | UnsetType = UNSET
    """What the waiver or the baseline entry of this result does not accept, as a sentence. Missing if there is none."""
    settings: list[GithubSetting] | UnsetType = UNSET
    """The settings on GitHub that the fix changes. Missing if none is known."""
    safeguard: bool | UnsetType = UNSET
    """Whether the prerequisite still protects the service. Missing if `safeguard` of the control applies."""
    missing: bool | UnsetType = UNSET
    """Whether a safeguard is absent altogether, such as signing. Missing if a specific line or setting is wrong."""
    fix_at: At | UnsetType = UNSET
    """Location of the line that the fix changes. Missing if it is `at`, or if it is unknown."""
    same_as: list[OtherSide] | UnsetType = UNSET
    """Where else the object has this defect, if both the files and a running cluster have it. Missing otherwise."""

    @property
    def is_repeated(self) -> bool:
        """Return whether it only adds a location in a cluster to a finding in the files."""
        return any(side.aspect == "design" for side in self.same_as or ())

    @property
    def whole_fix(self) -> str:
        """Return `fix` with its example, "" if there is neither."""
        return with_example(self.fix, self.example) if self.fix else ""


class Reason(Record, frozen=True, kw_only=True):
    """The reason why a result is `unknown` or `error`: a gap or a text."""

    gap: int | None = None
    """Index in `gaps` of the report. null if there is none."""
    text: str = ""
    """Reason as text. Empty if `gap` contains it."""
    at: At | UnsetType = UNSET
    """Location that the text is about. Missing if there is none, or if the result has a gap."""
    hint: str | UnsetType = UNSET
    """What to do. Missing if there is no hint, or if the result has a gap."""
    code: str | UnsetType = UNSET
    """Stable name of the text. For an uncertain finding, the ID of its control. Missing if `gap` contains the reason."""
    values: tuple[str, ...] | UnsetType = UNSET
    """The names and values in the text, which a fingerprint covers. Missing if there are none, or if the result has a
    gap."""
    step: Topic | UnsetType = UNSET
    """Question about the unknown step at this location, if a description of the step settles this reason. Missing
    otherwise, or if the result has a gap."""


class Result(Record, frozen=True, kw_only=True, gc=False):
    """The outcome of one control for one resource."""

    control: str
    """ID of the control."""
    aspect: Aspect
    """Evidence that was evaluated."""
    subject: str
    """ID of the resource."""
    container: str
    """Repository, cluster or `organization` that the resource belongs to."""
    status: Status
    """Outcome."""
    enforced: bool = True
    """Whether the result can affect the exit code. `false` for advice, and for controls that are not in effect yet."""
    findings: list[Finding] = []
    """Messages that explain a failed result."""
    reasons: list[Reason] = []
    """Reasons why the result is `unknown` or `error`."""
    doubt: Reason | UnsetType = UNSET
    """Why the result would be unknown without its findings, if these are safeguards of a control that requires more.
    It has no `gap`. Missing otherwise."""
    waiver: int | None = None
    """Index in `waivers` of the report. null if no waiver covers the result."""
    confirmed_by: list[str] | UnsetType = UNSET
    """IDs of the confirmed questions, if the result is unknown only because of them. It then does not affect the exit
    code. Missing otherwise."""
    accepted_bypass: AcceptedBypass | UnsetType = UNSET
    """For `duties.two_people_at_least`, present if a change needs enough people except for a declared bypass that is
    waived or confirmed. The status is then `waived`, or `unknown` with `confirmed_by`."""
    confirmed_bypass: tuple[str, ...] | UnsetType = UNSET
    """Instead of `accepted_bypass` while other questions leave the number unknown: the actors whose bypass is confirmed.
    Missing otherwise."""
    about: str = ""
    """Description of the resource, if its ID does not contain it. For a change: the pull request and its contributors,
    approvers and merger."""
    page: str = ""
    """URL of the resource. Empty if there is no page for it."""
    assumed_jobs: list[str] | UnsetType = UNSET
    """IDs of jobs with the basis `assumed`. The result holds only if they deploy production. Missing if it does not
    depend on such a job."""
    process: Process | UnsetType = UNSET
    """Process of the service, if the control is not applicable because of it. `about` then contains this reason.
    Missing otherwise."""

    @property
    def key(self) -> Key:
        """Return what identifies the result in every report: control, aspect and resource."""
        return self.control, self.aspect, self.subject

    @property
    def repeats(self) -> Key | None:
        """Return the key of the result for the files that has all findings of this one. None if there is none."""
        if not self.findings or not all(finding.is_repeated for finding in self.findings):
            return None
        return next(side.key for side in self.findings[0].same_as or ())

    @property
    def aspects(self) -> list[Aspect]:
        """Return its aspect, and that of the other side if this has one of its defects too."""
        others = (side.aspect for finding in self.findings for side in finding.same_as or ())
        return sorted({self.aspect, *others})

    @property
    def identity(self) -> str:
        """Return an identifier that is the same in all runs and formats, whatever the status: the SHA-256 of control,
        aspect and resource."""
        return hashlib.sha256(f"{self.control}\n{self.aspect}\n{self.subject}".encode("utf-8", "replace")).hexdigest()


def needs_unconfigured_source(result: Result, gaps: Sequence[Gap]) -> bool:
    """Return whether a result is unknown only because a server is not configured as a source. `gaps`: those of the
    report."""
    if result.status != "unknown":
        return False
    numbers = [reason.gap for reason in result.reasons if reason.gap is not None]
    return bool(numbers) and all(gaps[number].unconfigured for number in numbers)


def lacks_gate_settings(result: Result, gaps: Sequence[Gap]) -> bool:
    """Return whether a result is unknown because the approval gate of a job is a setting on GitHub, which is not
    configured as a source."""
    return needs_unconfigured_source(result, gaps) and any(
        reason.gap is not None and gaps[reason.gap].kind == "job.gates" for reason in result.reasons
    )


class Population(Record, frozen=True, kw_only=True):
    """The number of evaluated resources."""

    count: int
    """Number of resources."""
    how: str
    """What was counted."""


class AskedControl(Record, frozen=True, kw_only=True):
    """A control as it was evaluated: its METADATA, and an overview of its results."""

    title: str
    """What is true if the control passes."""
    risk: str = ""
    """What can happen if the control fails."""
    summary: str = ""
    """The requirement, in one or two sentences."""
    description: str
    """How the control is evaluated."""
    severity: Severity
    """Severity of a finding."""
    aspects: list[Aspect]
    """Evidence that the control can evaluate."""
    processes: list[Process] | UnsetType = UNSET
    """Processes that the control applies to. Missing if it applies to all."""
    family: str
    """Control family."""
    prerequisite: int | None = None
    """Number of the prerequisite that the control belongs to. null if there is none."""
    safeguard: bool | UnsetType = UNSET
    """Whether the prerequisite still protects a service if the control fails. Missing counts as `false`."""
    fix_after: list[str] | UnsetType = UNSET
    """IDs of the controls whose fixes must be made first, if they belong to the same problem."""
    essential: list[Part] | UnsetType = UNSET
    """Essential parts of this prerequisite that the control proves. Missing if there are none."""
    replaces: list[str] | UnsetType = UNSET
    """IDs of the built-in controls that this control replaces. Missing if there are none."""
    replaced_by: str | UnsetType = UNSET
    """ID of your control that is evaluated instead of this one. Missing if there is none."""
    step: int = 2
    """When a new user should work on findings. 1: dangerous and quick to fix; 2: next; 3: refinement."""
    per: str
    """Where the resources are: `repository`, `cluster`, `organization` or `either`."""
    production_jobs: bool | UnsetType = UNSET
    """`true` if the resources are production jobs or their pipelines. Missing otherwise."""
    frameworks: dict[str, list[str]] = {}
    """Edition of a framework -> related clauses."""
    remediation: str
    """How to fix a finding."""
    remediation_examples: dict[str, str] = {}
    """Product or file -> text to paste."""
    examples: Examples | None = None
    """Short examples that pass and fail."""
    traps: list[Trap] = []
    """Misconfigurations that the control detects."""
    links: list[Link] = []
    """Links to more information."""
    reads: dict[str, list[str]] = {}
    """Fact types and fields that the control reads. `population` determines the resources. `requires` and `finds` belong
    to the resource, `consults` and `seeks` do not. Of those in `finds` and `seeks`, only the absence matters."""
    values: dict[str, Any] = {}
    """Parameter -> configured value."""
    parameters: dict[str, Parameter] = {}
    """Configurable limits."""
    effective_on: str = ""
    """Date from which findings affect the exit code. Empty if they already do."""
    added_in: str
    """First version that contains the control. Empty if a custom control specifies none."""
    file: str
    """Path of the policy."""
    assessed: list[Aspect] = []
    """Aspects that were evaluated."""
    reason: dict[str, str] = {}
    """Aspect -> reason why it was not evaluated."""
    missing: dict[str, list[str]] | UnsetType = UNSET
    """Aspect -> sources or options of which it requires one, such as `sources.github`. Missing if no aspect lacks one."""
    excluded_by: Literal["select", "ignore", "replaces"] | UnsetType = UNSET
    """Key that excludes the control: one under `controls` in auditor.yaml, or `replaces` in the METADATA of another
    control. Missing if none does."""
    population: Population
    """Number of evaluated resources."""
    enforced: bool = True
    """Whether findings affect the exit code. `false` if the control only gives advice."""

    def missing_for(self, aspect: str) -> list[str]:
        """Return the sources or options of which an aspect requires one, [] if it lacks none."""
        return (self.missing or {}).get(aspect, [])

    @property
    def max_days(self) -> int | None:
        """Return how many days of activity the control covers at most. None if it covers the whole audit period."""
        kinds = {name.partition(".")[0] for name in self.reads.get("population", ())}
        return BYPASS_DAYS if "bypass_use" in kinds else None

    @property
    def fix(self) -> str:
        """Return the remediation with its examples."""
        return with_named_examples(self.remediation, self.remediation_examples)

    @property
    def reads_table(self) -> bool:
        """Return whether the control reads the table of services, so that other controls decide its results."""
        return reads_table(name for names in self.reads.values() for name in names)

    @property
    def of_the_audit(self) -> bool:
        """Return whether the control evaluates the audit itself, not the audited systems."""
        return AUDIT_KINDS.issuperset(self.reads.get("population", [""]))


class WaiverLine(WaiverSpec, frozen=True, kw_only=True):
    """A waiver with its effect."""

    state: str
    """State of the waiver, as in the fact `waiver`."""
    matched: list[str]
    """Resources that the waiver covers."""

    @property
    def is_valid(self) -> bool:
        """Return whether it can accept findings."""
        return self.state in {"in force", "expires soon"}


ConfirmationState = Literal[
    "in force",
    "expires soon",
    "expired",
    "too long",
    "incomplete",
    "approved by its requester",
    "names a leaver",
    "names an unknown person",
    "lapsed",
    "contradicted",
    "not confirmable",
    "matches nothing",
    "not judged",
    "duplicate",
]


class ConfirmationLine(ConfirmationSpec, frozen=True, kw_only=True):
    """A confirmation with its state. It is a statement of management, and not evidence."""

    state: ConfirmationState
    """Only with `in force` and `expires soon` is the question confirmed. `lapsed`: the subject of the question has
    changed; `contradicted`: the question no longer exists, and its service fails, or a merge by one person
    contradicts the safe answer; `not confirmable`: the question
    needs another answer; `matches nothing`: the question does not exist; `not judged`: this run cannot show whether it
    exists; `duplicate`: a later entry names the same question. The other states are as for a waiver."""

    @property
    def is_valid(self) -> bool:
        """Return whether it confirms its question."""
        return self.state in {"in force", "expires soon"}


State = Literal["known", "worse", "mended", "open"]


class KnownLine(Known, frozen=True, kw_only=True):
    """An existing finding with its current state."""

    state: State
    """`known`: it still fails in the same way, and does not affect the exit code; `worse`: it exceeds this entry,
    and affects the exit code; `mended`: it is fixed; `open`: its current state is unknown."""
    inherited: bool | UnsetType = UNSET
    """`true` if the baseline has no entry for this result, but one for the same defect in the files or in the cluster.
    Missing otherwise."""


class Prerequisite(Record, frozen=True, kw_only=True):
    """The overall result of one of the five prerequisites."""

    status: Status | None
    """Most severe status of its enforced results. null if no control was evaluated."""
    title: str
    """Name of the control family."""
    assessed: int
    """Number of controls that were evaluated."""
    controls: int
    """Number of controls."""
    counts: dict[str, int]
    """Status -> number of results."""


INCONCLUSIVE: frozenset[Status | None] = frozenset({"pass", "not_applicable", None})
"""Statuses that a control family cannot have if some of its controls depend on an unknown production environment."""


class MissingProduction(Record, frozen=True, kw_only=True):
    """The audited folders and clusters contain deployments, but `scope.production` matches none of them. Controls that
    depend on it cannot pass."""

    at: At | None = None
    """Location of `scope.production` in `auditor.yaml`. null if it is not configured, so that names were assumed."""
    namespaces: list[str] = []
    """Namespaces that exist and may be production: names that indicate production first, then the most used."""
    environments: list[str] = []
    """Deployment environments that exist and may be production."""
    jobs: list[str] | UnsetType = UNSET
    """IDs of the jobs that deploy, if their targets have no names. Missing otherwise."""
    only_namespaces: bool = False
    """Whether jobs or charts deploy to production, and only its namespaces are unknown."""
    controls: list[str] = []
    """IDs of the controls that were therefore not evaluated, or only in part."""


SarifLevel = Literal["error", "warning", "note", "none"]
SARIF_LEVELS: tuple[SarifLevel, ...] = ("error", "warning", "note", "none")
"""The most severe first."""


class ImportedFinding(Record, frozen=True, kw_only=True):
    """A finding of another tool."""

    rule: str
    """ID of the rule. Empty if the tool names none."""
    level: SarifLevel
    """Severity according to the tool."""
    message: str
    """Text of the finding."""
    file: str = ""
    """Path in the repository. Empty if the tool names no file."""
    line: int = 0
    """Line in the file. 0 if unknown."""

    @property
    def location(self) -> str:
        """Return `file:line`."""
        return f"{self.file}:{self.line}" if self.file and self.line else self.file


class ImportedRun(Record, frozen=True, kw_only=True):
    """The findings in one run of another tool. They do not affect results, counts and the exit code."""

    tool: str
    """Name of the tool."""
    version: str = ""
    """Version of the tool. Empty if unknown."""
    findings: list[ImportedFinding] = []
    """Findings, the most severe first."""


class ProblemEdit(Record, frozen=True, kw_only=True):
    """One of several instructions of a problem."""

    fix: str
    """What to change."""
    results: list[int]
    """Indexes in `results` of the report."""


class ProblemLine(Record, frozen=True, kw_only=True):
    """The findings with one cause."""

    number: int
    """Position, from 1."""
    id: str
    """Identifier that does not depend on wording, line numbers or ranking."""
    service: str
    """Repository, cluster or `organization` that has the problem. For shared lines, the first repository."""
    severity: Severity
    """Highest severity of the controls."""
    enforced: bool
    """`false` if the findings are only advice."""
    title: str
    """The risk and its resource."""
    message: str = ""
    """What is wrong, as all formats for people state it."""
    fix: str
    """What to change, or to change first."""
    effect: str = ""
    """What the fix means for the number of people, and which other problems this needs. Empty if nothing is proven."""
    edits: list[ProblemEdit] = []
    """All instructions. Empty if `fix` is the only one."""
    steps: list[int] = []
    """Numbers, from 1, of the steps in `auditor explain SERVICE` that belong to the problem."""
    controls: list[str]
    """IDs of the controls that fail."""
    places: list[At]
    """Locations of the findings."""
    results: list[int]
    """Indexes in `results` of the report."""


class NotRead(Record, frozen=True, kw_only=True):
    """A source, or a part of production, about which the audit has no evidence."""

    what: str
    """What was not read, such as `GitHub settings`."""
    how: str = ""
    """How to read it, or why it failed, in a few words. Empty if `instruction` is needed for this."""
    instruction: str = ""
    """How to read it, as sentences."""
    marks: list[str] = []
    """The columns of the table of services that it can decide."""
    options: list[str] = []
    """The options that add it to the audit. Empty if there are none."""
    needs_token: bool = False
    """Whether a token for GitHub in `GITHUB_TOKEN` adds it to the audit."""


class Report(Record, frozen=True, kw_only=True):
    """The results of an audit."""

    schema_version: str = FORMAT
    """Version of this format."""
    tool: dict[str, str]
    """Name and version of the program."""
    engine: dict[str, str]
    """Name and version of the Rego engine."""
    as_of: str
    """Time of the audit (RFC 3339)."""
    period: Period | None = None
    """Dates for which activity was evaluated."""
    evidence_sha256: str
    """SHA-256 of the evidence."""
    policies_sha256: str
    """SHA-256 of the policies."""
    configuration_sha256: str
    """SHA-256 of the configuration."""
    organization: str
    """Name of the organization."""
    scope: Scope
    """What counts as production."""
    other_namespaces: list[str] = []
    """Namespaces that receive deployments, but are not production."""
    namespaces_by_secret: list[str] = []
    """Namespaces that count as production only because a job with a production secret deploys to them."""
    no_production: MissingProduction | None = None
    """Set if no audited resource matches `scope.production`. null, and missing in the JSON, otherwise."""
    unsupported: list[Unsupported] = []
    """Files of products that are not supported."""
    assumed: list[Assumed] = []
    """Assumptions that were made because a setting is missing."""
    notices: list[str] = []
    """Announced changes of other products that will affect the results. They change no result. Missing in the JSON if
    there are none."""
    fail_on: str = "high"
    """Lowest severity that fails the run."""
    fail_for: Literal["regressions"] | None = None
    """Set if `auditor.yaml` has `fail_for: regressions`. null, and missing in the JSON, if each problem fails the run."""
    regressions: Regressions | None = None
    """What is new or worse since the starting point. If this is set, `exit_code` ignores other findings and unknown
    results. null, and missing in the JSON, without `fail_for` or without a run store."""
    allow_unknown: list[str] = []
    """Controls whose unknown results do not affect the exit code."""
    only: list[str] = []
    """Globs of `--control`. If there are any, the report contains only a part of the audit."""
    shown_step: int = 0
    """Step up to which formats for people show controls in full. They summarize later ones. 0, and missing in the JSON,
    for all steps."""
    exit_code: int = 0
    """0: passed, or no regression; 1: a control fails; 2: the evaluation failed; 3: a result is unknown; 4: there is nothing to
    evaluate, or no production environment was found."""
    containers: dict[str, str]
    """ID -> `repository`, `cluster` or `organization`, in their order."""
    controls: dict[str, AskedControl]
    """Controls, by their IDs."""
    sources: dict[str, Source]
    """Sources, by their IDs."""
    gaps: list[Gap] = []
    """Evidence that could not be read."""
    questions: list[Question] = []
    """Open questions, then confirmed ones, then assumptions, each with the most important first. `Q1` is the first.
    Missing in the JSON if there are none."""
    results: list[Result] = []
    """Results of all controls."""
    joined: list[Result] = []
    """The complete results of running clusters that have a defect of the files. `results` and the totals contain each
    such defect once, as a finding of the files with `same_as`. Missing in the JSON if there are none. The Python API
    has these results in `results` instead."""
    problems: list[ProblemLine] = []
    """The failed results by cause, the most important first. Each is in exactly one problem. The list is derived
    whenever JSON is written, and ignored when it is read."""
    unread: list[NotRead] = []
    """What was not read: sources that failed, then those that can be added, then the rest. It is derived like
    `problems`."""
    services: dict[str, Service] = {}
    """Repositories that change production, by their IDs, with the number of people that a change needs and all paths.
    Missing in the JSON if there are none."""
    access: AccessRecord | None = None
    """Who can change the services. null, and missing in the JSON, if this was not recorded."""
    waivers: list[WaiverLine] = []
    """Waivers with their effect."""
    confirmations: list[ConfirmationLine] = []
    """Confirmations in `auditor.yaml` with their states, also invalid ones. Missing in the JSON if there are none."""
    proposed_confirmations: list[ConfirmationSpec] = []
    """Confirmations of the rules that this run has read as an administrator, for runs whose token cannot read them.
    Missing in the JSON if there are none."""
    prerequisites: dict[str, Prerequisite]
    """Totals of the controls of each prerequisite, by its number. Use `readiness` to see whether it is met."""
    readiness: Readiness | None = None
    """Whether each service is ready for production. null, and missing in the JSON, if no control names an essential
    part."""
    containers_running: list[ContainerRow] | UnsetType = UNSET
    """The containers that run in production, the worst state first. Missing if no running cluster shows any."""
    frameworks: dict[str, Framework] = {}
    """Frameworks that the controls refer to, with their clauses."""
    checkout: Checkout | None = None
    """Commit that was evaluated. null if the configuration is not in a Git repository, or if the commit is unknown."""
    summary: dict[str, int]
    """Status -> number of results."""
    world: World | None = None
    """Earlier evidence that provided the data of live systems. null, and missing in the JSON, if there is none."""
    known: list[KnownLine] = []
    """Existing findings in the baseline. Empty, and missing in the JSON, if there is no baseline. `summary.known`
    counts those with the state `known`, which are also counted as failures."""
    baseline_version: str = ""
    """Version of `auditor` that wrote or upgraded the baseline. `unknown` if the file names none. Empty, and missing in
    the JSON, if there is no baseline."""
    comparison: Comparison | None = None
    """Comparison with an older report. null, and missing in the JSON, if there is none."""
    history: Past | None = None
    """Results of previous runs. null, and missing in the JSON, if there is no run store."""
    saved_as: SavedAs | UnsetType = UNSET
    """Where a job has saved this audit. Printed commands then use this run instead of a new audit. Missing for the
    audit of a person, without a run store, and in the store itself."""
    imported: list[ImportedRun] = []
    """Findings of other tools (`--import`). Missing in the JSON if there are none."""

    @property
    def baseline_entries(self) -> list[KnownLine]:
        """Return the existing findings that are entries of the baseline file."""
        return [line for line in self.known if not line.inherited]
