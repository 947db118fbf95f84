"""Controls: their METADATA, and the terms that it uses."""

import textwrap
from collections.abc import Iterable, Mapping
from typing import Any, Literal

import msgspec

from auditor.model.facts import readiness
from auditor.model.record import Record

Aspect = Literal["design", "implementation", "operation"]
Per = Literal["repository", "cluster", "organization", "either"]
"""Scope in which a control is evaluated. `either` stands for each repository and each cluster, if the resources can be
in both, such as a Rollout in a chart or in a manifest."""
Process = Literal["gated", "reviewed"]
"""Who approves a change to production: people at an approval gate, or the reviewer of the pull request."""
Severity = Literal["low", "medium", "high", "critical"]
Status = Literal["pass", "fail", "unknown", "not_applicable", "waived", "error"]
ABSENT = "absent "
"""Mark before a fact type in `reads` and `looks_up`: only the absence of such facts can cause a finding."""
Key = tuple[str, Aspect, str]
"""What identifies a result in every report: control, aspect and resource."""

PROCESSES: tuple[Process, ...] = ("gated", "reviewed")
SEVERITIES: tuple[Severity, ...] = ("low", "medium", "high", "critical")
STATUSES: tuple[Status, ...] = ("fail", "error", "unknown", "waived", "pass", "not_applicable")
"""The most severe first. The status of several results together is the first of these that occurs."""

SCHEDULE_CONTROL = "audit.ran_on_schedule"
"""The control whose findings are problems with the runs themselves, such as a missing run."""
APPROVAL_CONTROL = "duties.production_gated"
"""The control that requires an approval for each production job. The process determines what an approval is."""
BYPASS_CONTROL = "duties.bypasses_explained"
"""The control whose waiver explains the use of a bypass, in audits and in the register."""
PEOPLE_CONTROL = "duties.two_people_at_least"
"""The control that counts the people who must act on a change. It summarizes other controls."""
READINESS_CONTROL = "readiness.required"
"""The control that requires the marks of the table of services."""

FAMILIES: dict[str, str] = {
    "signatures": "Image signatures",
    "digests": "Digest pinning",
    "migrations": "Database migrations",
    "rollouts": "Progressive delivery",
    "attestations": "SBOM and provenance",
    "readiness": "Readiness for production",
    "duties": "Separation of duties",
    "branches": "Branch protection",
    "pipelines": "Pipelines",
    "credentials": "Credentials",
    "access": "Access",
    "audit": "Audit integrity",
}
"""Control family -> title, in the order in which they are shown. The first five are the prerequisites 1 to 5."""

SHARED_FAMILY = "readiness"
"""The built-in family in which custom controls are also allowed."""

PREREQUISITES: dict[int, str] = dict(enumerate(list(FAMILIES.values())[:5], 1))
PREREQUISITE_FAMILIES: dict[int, str] = dict(enumerate(list(FAMILIES)[:5], 1))

Part = Literal[
    "image_signed",
    "signature_verified",
    "deployed_by_digest",
    "migrations_evaluated",
    "forward_only",
    "rollout_steps",
    "rollout_analysis",
    "sbom_attested",
    "provenance_attested",
    "attestations_required",
]
PARTS: dict[Part, int] = {
    "image_signed": 1,
    "signature_verified": 1,
    "deployed_by_digest": 2,
    "migrations_evaluated": 3,
    "forward_only": 3,
    "rollout_steps": 4,
    "rollout_analysis": 4,
    "sbom_attested": 5,
    "provenance_attested": 5,
    "attestations_required": 5,
}
"""Essential part -> number of its prerequisite. A service needs evidence for each part."""


def is_built_in(control: str) -> bool:
    """Return whether the ID of a control is reserved for a built-in one."""
    family = control.partition(".")[0]
    return control == READINESS_CONTROL or (family in FAMILIES and family != SHARED_FAMILY)


def reads_table(names: Iterable[str]) -> bool:
    """Return whether fact types and fields include the table of services."""
    return any(name.partition(".")[0] == readiness.KIND for name in names)


def family_order(family: str) -> tuple[int, str]:
    """Return the sort key of a control family: built-in families in their order, then those of the user by name."""
    order = list(FAMILIES)
    return (order.index(family) if family in order else len(order), family)


def with_example(text: str, *examples: str) -> str:
    """Return instructions followed by text to paste, which is indented after an empty line."""
    return "\n\n".join([text, *(textwrap.indent(example.strip("\n"), "    ") for example in examples if example)])


def worst_status(statuses: Iterable[Status]) -> Status | None:
    """Return the most severe status, None if there is none."""
    present = set(statuses)
    return next((status for status in STATUSES if status in present), None)


class Parameter(Record, frozen=True, kw_only=True):
    """A configurable limit of a control."""

    default: Any
    """Default value."""
    schema: dict[str, Any]
    """JSON Schema of the value."""
    description: str = ""
    """What the limit applies to."""


class Link(Record, frozen=True, kw_only=True):
    """A link to more information."""

    ref: str
    """URL."""
    description: str = ""
    """Title of the page."""


class Examples(Record, frozen=True, kw_only=True):
    """The shortest configuration that passes, and one that fails."""

    passes: str
    """Example that passes."""
    fails: str
    """Example that fails."""


class Trap(Record, frozen=True, kw_only=True):
    """A misconfiguration that the control detects: a setting that looks correct but does not protect."""

    id: str
    """Name of its folder in the fixtures."""
    title: str
    """What is wrong."""
    group: str = ""
    """Heading under which it is listed."""


class Metadata(Record, frozen=True, kw_only=True):
    """The entries under `custom` in the METADATA of a control."""

    risk: str = ""
    """What can happen if the control fails: the headline of a failed result."""
    summary: str = ""
    """The requirement, in one or two sentences."""
    severity: Severity
    """Severity of a finding."""
    aspects: list[Aspect]
    """Evidence that the control evaluates: configuration, live systems or past activity."""
    processes: list[Process] = msgspec.field(default_factory=lambda: list(PROCESSES))
    """Processes that the control applies to (default: all). For the resources of a service with another `process`, it
    is not applicable."""
    sources: list[str] = []
    """Sources that the control needs: it is evaluated if one of them is configured. Empty for the sources of the fact
    types in `subjects`."""
    subjects: list[str]
    """Fact types and fields that determine which resources are evaluated."""
    reads: list[str] = []
    """Fields of the resource, and of facts that belong to it, such as the signatures of an image. `absent TYPE` if the
    control fails only because no fact of this type is suitable."""
    looks_up: list[str] = []
    """Fact types and fields outside of the resource, such as the rules of a repository. `absent TYPE` as in `reads`."""
    in_pipeline: bool = False
    """Whether each resource is a job or belongs to one, and the jobs in `looks_up` are in its pipeline. An unread field
    of any other job then does not affect the result."""
    in_later_jobs: list[str] = []
    """With `in_pipeline`, the fields in `looks_up` that matter only in the job itself and in those that run after it."""
    follows: list[str] | None = None
    """Fields with the ID, or the end of the ID, of facts that the control reads in clusters. Empty if it reads none
    there, null if it may read any."""
    per: Per
    """Where the resources are: the control is evaluated separately in each repository or cluster, or once for the
    organization. `either` stands for repositories and clusters."""
    production_jobs: bool = False
    """Whether the resources are production jobs or their pipelines. Results for an assumed job then start with this
    condition, and the control is listed as not evaluated for other systems that deploy."""
    apart: bool = False
    """Whether a control with one aspect sees only the facts of that aspect."""
    prerequisite: int | None = None
    """Number of the prerequisite that the control belongs to, null if there is none."""
    safeguard: bool | msgspec.UnsetType = msgspec.UNSET
    """Whether the prerequisite still protects a service if the control fails. Its findings then give the mark `partial`
    instead of `fail`. A failure can override it. Missing counts as `false`."""
    essential: list[Part] | msgspec.UnsetType = msgspec.UNSET
    """Essential parts of this prerequisite that a passed result proves for its resource. A result for a repository proves
    the parts for the whole service. Missing if the control proves none."""
    replaces: list[str] | msgspec.UnsetType = msgspec.UNSET
    """IDs of the built-in controls that have no results, because this control checks their requirements. It takes over
    their prerequisite and essential parts. Missing if it replaces none."""
    fix_after: list[str] | msgspec.UnsetType = msgspec.UNSET
    """IDs of the controls whose fixes must be made first, if they belong to the same problem."""
    step: int = 2
    """When a new user should work on findings. 1: dangerous and quick to fix; 2: next; 3: refinement."""
    frameworks: dict[str, list[str]] = {}
    """Edition of a framework -> related clauses."""
    parameters: dict[str, Parameter] = {}
    """Configurable limits."""
    remediation: str
    """How to fix a finding."""
    remediation_examples: dict[str, str] = {}
    """Product or file -> text to paste."""
    examples: Examples | None = None
    """Short examples that pass and fail."""
    subjects_description: str = ""
    """The evaluated resources, in words. Empty if the fact types in `subjects` describe them."""
    effective_on: str = ""
    """Date from which findings affect the exit code. Empty if they already do."""
    aliases: list[str] = []
    """Former IDs of the control."""
    added_in: str = ""
    """First version that contains the control. Only built-in controls need it."""


def with_named_examples(text: str, examples: Mapping[str, str]) -> str:
    """Return a remediation with its examples, each under the name of its product if there are several."""
    if len(examples) == 1:
        return with_example(text, *examples.values())
    return "\n\n".join([text, *(with_example(f"Example for {name}:", example) for name, example in examples.items())])


class Control(Metadata, frozen=True, kw_only=True):
    """A requirement that `auditor` evaluates: the METADATA of a policy, and its file."""

    id: str
    """ID of the control, such as `duties.gate_quorum`."""
    title: str
    """What is true if the control passes."""
    description: str
    """How the control is evaluated."""
    links: list[Link] = []
    """Links to more information."""
    traps: list[Trap] = []
    """Misconfigurations that the control detects."""
    path: str = ""
    """Path of the policy."""
    line: int = 0
    """Line of the METADATA."""
    replaced_by: str | msgspec.UnsetType = msgspec.UNSET
    """ID of your control that names this one in `replaces`. Missing if there is none."""

    @property
    def family(self) -> str:
        return self.id.partition(".")[0]

    @property
    def fix(self) -> str:
        """Return the remediation with its examples."""
        return with_named_examples(self.remediation, self.remediation_examples)

    @property
    def is_limited(self) -> bool:
        """Return whether there is a process that the control does not apply to."""
        return any(process not in self.processes for process in PROCESSES)

    @property
    def reads_table(self) -> bool:
        """Return whether the control reads the table of services, and therefore runs after the other controls."""
        return reads_table(self.kinds())

    @property
    def reads_waivers(self) -> bool:
        """Return whether the control evaluates waivers and confirmations, and therefore runs last."""
        return any(kind.partition(".")[0] == "waiver" for kind in self.kinds())

    @property
    def depends_on_results(self) -> bool:
        """Return whether the input of the control comes from the results of other controls."""
        return self.reads_table or self.reads_waivers

    def sees_all(self) -> bool:
        """Return whether the control evaluates configuration files and live systems together. Otherwise, each aspect
        has its own facts."""
        return len(self.aspects) == 1 and not self.apart

    def fact_types(self) -> dict[str, list[str]]:
        """Return the fact types and fields in METADATA, without `absent`, under the keys that reports use for them."""
        return {
            "population": self.subjects,
            "requires": [name for name in self.reads if not name.startswith(ABSENT)],
            "finds": [name.removeprefix(ABSENT) for name in self.reads if name.startswith(ABSENT)],
            "consults": [name for name in self.looks_up if not name.startswith(ABSENT)],
            "seeks": [name.removeprefix(ABSENT) for name in self.looks_up if name.startswith(ABSENT)],
        }

    def kinds(self) -> list[str]:
        """Return all fact types and fields in METADATA, without `absent` and without duplicates."""
        return list(dict.fromkeys(name for names in self.fact_types().values() for name in names))
