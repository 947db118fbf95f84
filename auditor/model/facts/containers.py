"""The containers that run in production, each with its state."""

from typing import Literal, get_args

from msgspec import UNSET, UnsetType

from auditor.model.place import At
from auditor.model.record import Fact, Record

RUNNING_CONTAINERS = "running_containers"
ACCOUNTED = "audit.containers_accounted"
"""The control that fails for the states `differs` and `unexplained`."""
ContainerState = Literal["differs", "unexplained", "not_traced", "third_party", "reviewed"]
CONTAINER_STATES: tuple[ContainerState, ...] = get_args(ContainerState)
"""The worst first."""
ContainerSource = Literal["template", "earlier", "manual", "edited", "injected", "added", "no_owner", "unknown"]
InGit = Literal["", "digest", "name", "other", "removed", "unmerged"]


class SourceCommit(Record, frozen=True, kw_only=True):
    """The commit from which an image was built, or else the one that added the image to the manifests."""

    repository: str
    """ID of the repository."""
    commit: str
    """Commit hash."""
    branch: str | UnsetType = UNSET
    """A production branch that contains the commit. Empty if none does, and missing if this is unknown."""


class RunningContainer(Record, frozen=True, kw_only=True):
    """The containers of a workload that have the same name, image and digest."""

    name: str
    """Name of the container or image volume."""
    role: str
    """`container`, `init`, `ephemeral` or `volume`."""
    image: str
    """Image reference in the Pod."""
    digest: str
    """Digest in `image`, or else the one that the container runtime reports. Empty if there is neither."""
    own: bool
    """Whether it is a first-party image."""
    pods: int
    """Number of Pods. 0 for a template that differs from Git, but has no running Pod."""
    pod: str
    """Name of one of these Pods."""
    at: At
    """Location in the response of the API server."""
    source: ContainerSource
    """`template`: the workload defines it; `earlier`: an earlier revision does; `manual`: a Job that was made by hand
    does; `edited`: its template has another image; `injected`: a mutating webhook explains it; `added`: nothing does;
    `no_owner`: it is in a Pod without an owner; `unknown`: it is in no template, and the webhooks were not read."""
    expected: str = ""
    """The image that its template or Git has instead. Empty if there is none."""
    replaces: str = ""
    """For a third party's image: a first-party image that another revision of the workload has in this container."""
    in_git: InGit = ""
    """`digest`: a merged commit pins its digest; `name`: Git names its image; `other`: Git has another image, or no such
    container; `removed`: Git no longer has the workload; `unmerged`: its delivery applied a commit that is not merged, or
    a local folder. Empty if it was not compared."""
    git_at: At | UnsetType = UNSET
    """Location of the image in Git. Missing if it is unknown."""
    commit: SourceCommit | UnsetType = UNSET
    """The commit that explains the image. Missing if it is unknown."""
    state: ContainerState = "not_traced"
    """`reviewed`: first-party, and from a merged commit; `third_party`: as its template or Git declares; `differs`: not as
    its template or a merged commit defines it; `unexplained`: nothing defines it; `not_traced`: a source is missing."""
    reason: str = ""
    """Why it has this state, as a sentence."""


class RunningContainers(Fact, frozen=True, kw_only=True):
    """The containers that run in the Pods of a production workload.

    ID: the ID of the `workload`.
    """

    namespace: str
    """Namespace of the workload."""
    kind: str
    """Kind of the workload."""
    name: str
    """Name of the workload."""
    containers: list[RunningContainer]
    """One entry for each container, image and digest."""
    applied_by: str | UnsetType = UNSET
    """Its delivery, as `KIND/NAMESPACE/NAME`. Missing if there is none."""
