"""Whether each service is ready for production: the number of people, and a mark for each prerequisite."""

from collections.abc import Callable, Iterable
from typing import Literal, get_args

from msgspec import UNSET, UnsetType
from msgspec.structs import replace

from auditor.model.control import PREREQUISITE_FAMILIES, Part
from auditor.model.facts.containers import ContainerState
from auditor.model.place import At
from auditor.model.record import Record

Mark = Literal["fail", "unknown", "partial", "not_evaluated", "pass", "not_applicable"]
MARKS: tuple[Mark, ...] = ("fail", "unknown", "partial", "not_evaluated", "pass", "not_applicable")
"""The worst first."""
PartState = Literal["fail", "unknown", "unread", "excluded", "unavailable", "accepted", "pass", "not_applicable"]
PART_STATES: tuple[PartState, ...] = get_args(PartState)
"""The worst first."""
RowKind = Literal["service", "repository", "cluster", "organization"]
Proof = Literal["files", "cluster", "registry"]


def worst_mark(marks: Iterable[Mark]) -> Mark:
    """Return the worst mark, `not_evaluated` if there is none."""
    return min(marks, key=MARKS.index, default="not_evaluated")


class ReadinessCell(Record, frozen=True, kw_only=True):
    """The state of one prerequisite for one service."""

    mark: Mark
    """`fail`: a critical or high finding, or the absence of any tool for it, shows that the prerequisite does not
    protect the service; `unknown`: such a
    result is unknown, an essential part lacks evidence, or only a safeguard is in doubt; `partial`: a safeguard is
    missing, findings are medium, accepted or postponed, a part is unavailable, or a setting turns off or relaxes a
    critical or high control; `not_evaluated`: another system deploys, or no control is selected; `pass`: each essential
    part passed; `not_applicable`: there is nothing to evaluate."""
    reason: str
    """Why the cell has this mark, as sentences."""
    next_step: str = ""
    """How to provide missing evidence. Empty if the fixes and questions of `results` are the next step."""
    note: str = ""
    """Low findings and minor unknown results, which do not change the mark. Empty if there are none."""
    parts: dict[Part, PartState] = {}
    """Essential part -> its state. `unread`: it needs another source or a declaration; `excluded`: one of its controls
    is ignored, relaxed or not selected; `unavailable`: the platform or workload has nothing that shows it; `accepted`:
    it rests on a waiver, the baseline or a confirmation."""
    basis: Literal["files", "cluster"] | UnsetType = UNSET
    """For `pass`. `cluster`: a running cluster proves it; `files`: it rests on files with known shapes, which do not show
    what really runs. Missing for other marks, and in reports of format 1."""
    proven_by: list[Proof] = []
    """For `pass`, all types of evidence. It is proven only if they include `cluster`."""
    custom_controls: list[str] | UnsetType = UNSET
    """For `pass`, the IDs of your own controls on whose results it rests. Missing if it rests only on built-in controls."""
    assumed: bool = False
    """Whether a `pass` depends on a job that is assumed to deploy production."""
    results: list[int] = []
    """Indexes in `results` of the report: those that did not pass, the most important first, and then those that prove
    an essential part."""


class RunningFinding(Record, frozen=True, kw_only=True):
    """A finding about what a service runs: an image, a workload or a delivery in a running cluster."""

    control: str
    """ID of the control."""
    subject: str
    """ID of the resource."""
    sentence: str = ""
    """The entry of `running` that states the finding. Empty if there is none."""


class ContainerRow(Record, frozen=True, kw_only=True):
    """The containers of a production workload that have the same name, image and digest."""

    cluster: str
    """Name of the cluster."""
    namespace: str
    """Namespace of the workload."""
    workload: str
    """Kind and name, such as `Deployment/pay`."""
    container: str
    """Name of the container or image volume."""
    role: str
    """`container`, `init`, `ephemeral` or `volume`."""
    pods: int
    """Number of Pods. 0 for a template that differs from Git, but has no running Pod."""
    image: str
    """Image reference in the Pod."""
    digest: str
    """The digest that runs. Empty if it is unknown."""
    state: ContainerState
    """`reviewed`: first-party, and from a merged commit; `third_party`: as its template or Git declares; `differs`: not as
    its template or a merged commit defines it; `unexplained`: nothing defines it; `not_traced`: a source is missing."""
    reason: str
    """Why it has this state, as a sentence."""
    services: list[str]
    """Names of the services that have this workload."""
    repository: str = ""
    """Repository of `commit`."""
    commit: str = ""
    """The commit from which the image was built, or else the one that added it to the manifests. Empty if it is unknown."""
    pull_request: int = 0
    """Number of the pull request that merged the commit. 0 if there is none, or if it was not read."""
    approvers: list[str] = []
    """The people who approved this commit, and did not contribute to it."""
    location: str = ""
    """File and line of the image in Git. Empty if it is unknown."""


class ReadinessRow(Record, frozen=True, kw_only=True):
    """A service, or the results of a repository or cluster that belong to no service."""

    name: str
    """ID of the repository or cluster, or `organization`. A service has that of its `repository`. If this has several
    services, or only the manifests of an image with another name, the name of its entry, image or folder follows, as
    in `my-org/shop:api`. A service without a repository has the name of its image."""
    kind: RowKind
    """What the row stands for."""
    ready: bool
    """Whether it is a service that needs at least two people, and that meets all prerequisites."""
    people: Mark
    """Whether a change needs the required number of people. `partial`: it does not, and this finding is accepted.
    `services` of the report has the numbers."""
    prerequisites: dict[str, ReadinessCell]
    """`signatures`, `digests`, `migrations`, `rollouts` and `attestations` -> state."""
    repository: str | UnsetType = UNSET
    """The repository that builds the image of the service. If none was read, the one with its manifests. Empty if only
    a running cluster shows the service. Only the services in `Readiness.services` have this field and `images`."""
    images: list[str] | UnsetType = UNSET
    """Names of the first-party images of the service. Empty if it deploys code without a known image."""
    other_repositories: list[str] | UnsetType = UNSET
    """The further repositories that describe or deploy the service. Missing if there are none."""
    folder: str | UnsetType = UNSET
    """The folder of the service in `repository`, `.` for the root. Missing if it is unknown."""
    assumed: bool | UnsetType = UNSET
    """`true` if nothing proves or declares that the service runs in production. In `Readiness.rows`: that any
    service of the repository does. Missing otherwise."""
    entry: str | UnsetType = UNSET
    """The key that declares the service in `services` of auditor.yaml, such as `my-org/shop:api`. Missing if the
    row stands for a whole repository, or has none."""
    synced: bool | UnsetType = UNSET
    """`true` if Argo CD or Flux applies all workloads of a service in `Readiness.services`. Missing otherwise."""
    deliveries: dict[str, At] | UnsetType = UNSET
    """For a service in `Readiness.services`: the name of each delivery that is known to apply its workloads, such as
    `shop-prod (Argo CD)` -> its location. Missing if none is known."""
    running: list[str] | UnsetType = UNSET
    """For a service in `Readiness.services`: the commits from which its running images were built, as sentences. Missing
    if no trusted provenance shows any."""
    running_findings: list[RunningFinding] | UnsetType = UNSET
    """For a service in `Readiness.services`: the findings that show that it does not run what Git contains. Missing if there are none."""
    people_of: str | UnsetType = UNSET
    """The repository from which `people` comes: the one with the worst mark of all that can change the row. Missing if
    this is `name`."""
    people_of_neighbor: bool | UnsetType = UNSET
    """`true` if the number of `people_of` is too low only because a delivery of another service was changed in the
    cluster. `people` is then `unknown`."""

    @property
    def counted(self) -> str:
        """Return the key of the row's number of people in `services` of the report, "" if none applies."""
        return "" if self.people_of_neighbor else self.people_of or self.name

    @property
    def is_only_running(self) -> bool:
        """Return whether it is a service that only a running cluster shows."""
        return self.repository == ""

    @property
    def runs_no_service(self) -> bool:
        """Return whether it is a repository that changes production, and has only a number of people to show."""
        marks = {cell.mark for cell in self.prerequisites.values()}
        return self.kind == "repository" and self.people != "not_applicable" and marks.isdisjoint({"fail", "unknown"})

    @property
    def marks(self) -> list[Mark]:
        """Return the mark for people, and those of the prerequisites in their order."""
        return [self.people, *(self.prerequisites[family].mark for family in PREREQUISITE_FAMILIES.values())]

    @property
    def is_unproven(self) -> bool:
        """Return whether only missing evidence keeps the row from being ready."""
        shortfalls = set(self.marks) - {"pass", "not_applicable"}
        return bool(shortfalls) and shortfalls <= {"unknown", "not_evaluated"}

    @property
    def meets_prerequisites(self) -> bool:
        """Return whether each prerequisite passes or does not apply."""
        return all(cell.mark in ("pass", "not_applicable") for cell in self.prerequisites.values())


class Unlisted(Record, frozen=True, kw_only=True):
    """Something that seems to deploy, but has no row."""

    name: str
    """ID of the repository, or the name of a delivery or namespace."""
    reason: str
    """Why it has no row, as a sentence."""
    at: At | None = None
    """Location of the cause."""


class Readiness(Record, frozen=True, kw_only=True):
    """The table of services."""

    rows: list[ReadinessRow]
    """One row for each repository or cluster, with the worst marks of the services that it builds or deploys. Those
    that change production are first, each with the worst first."""
    overall: dict[str, Mark]
    """Prerequisite -> the worst mark of all rows."""
    postponed: list[str] = []
    """Prerequisites whose controls only give advice."""
    services: list[ReadinessRow]
    """One row for each service, and then the repositories and clusters that have results or people of their own."""
    unlisted: list[Unlisted] | UnsetType = UNSET
    """What seems to deploy, but has no row. Missing if there is nothing."""

    @property
    def shown(self) -> list[ReadinessRow]:
        """Return the rows that reports show, which are `services`."""
        return self.services

    def with_rows(self, change: Callable[[ReadinessRow], ReadinessRow]) -> Readiness:
        """Return the table with `change` applied to each entry of `rows` and `services`."""
        return replace(self, rows=list(map(change, self.rows)), services=list(map(change, self.services)))

    def with_cells(self, change: Callable[[ReadinessCell], ReadinessCell]) -> Readiness:
        """Return the table with `change` applied to each cell."""
        return self.with_rows(
            lambda row: replace(row, prerequisites={name: change(cell) for name, cell in row.prerequisites.items()})
        )
