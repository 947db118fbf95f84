"""What Argo CD and Flux deploy."""

from typing import Literal

from msgspec import UNSET, UnsetType

from auditor.model.facts.kubernetes import SyncedBy
from auditor.model.ids import join_id
from auditor.model.place import At
from auditor.model.question import Answer, Topic
from auditor.model.record import Fact, Record

DeliveryResult = Literal["production", "other", "undecided"]

_ENDS_OF_KINDS = ("Application", "ApplicationSet", "Kustomization", "HelmRelease", "HelmChart", "Repository", "Bucket")
"""The kinds of deliveries and their sources. A namespace `deliveries` contains other objects."""


class UnreadRevision(Record, frozen=True, kw_only=True):
    """A branch, tag or commit of an audited repository whose files may differ from the audited ones."""

    repository: str
    """ID of the repository."""
    revision: str
    """Name of the revision. For a version range, it is the newest matching tag in the clone."""
    is_range: bool = False
    """Whether `revision` is a version range that no tag in the clone matches."""
    delivery: str
    """Kind and name of the delivery that follows it."""
    at: At
    """Location of this delivery."""
    content: list[str] = []
    """IDs of the sources, and of the chart, that were read in place of those of the revision."""

    @property
    def name(self) -> str:
        return f"{self.repository}@{self.revision}"

    @property
    def reason(self) -> str:
        return (
            f"{self.delivery} deploys `{self.revision}` of {self.repository}, which may differ from the audited files"
        )

    @property
    def hint(self) -> str:
        if self.is_range:
            return (
                f"Run `git fetch --tags origin` in {self.repository}, check out the newest tag that matches "
                f"`{self.revision}`, and run the audit again."
            )
        return f"Check out `{self.revision}` of {self.repository}, and run the audit again."

    @property
    def topic(self) -> Topic:
        fetch = f"If it has the same files as the default branch, run `git fetch --tags origin` in {self.repository}."
        answers = (
            Answer(type="source", text=self.hint),
            *(() if self.is_range else (Answer(type="source", text=fetch),)),
            Answer(type="edit", text="If production should get the default branch, let the delivery follow it."),
        )
        return Topic(
            id=join_id(self.repository, f"revision/{self.revision}"),
            known=self.revision,
            is_hidden=True,
            answers=answers,
        )


class OtherSource(Record, frozen=True, kw_only=True):
    """An unread repository or folder, or a registry, of the organization, from which a production namespace is deployed."""

    question: str
    """ID of the question about it. A chart from a registry has none if an audited repository contains this chart."""
    is_registry: bool = False
    """Whether it is a chart in a registry."""
    fingerprint: str
    """Hash of the version and the values that the delivery applies."""
    files: list[str]
    """IDs of the sources that contain them."""


class Delivery(Fact, frozen=True, kw_only=True):
    """An Application of Argo CD, or a Kustomization or HelmRelease of Flux, in any environment. An Application has one
    fact for each source with a path or chart, and an ApplicationSet for each Application that it is known to generate.

    ID: `CLUSTER/deliveries/KIND/NAME`. If several have this ID, the second one ends with ` (2)`.
    """

    kind: str
    """Kind of the object."""
    name: str
    """Name of the object, or of the generated Application."""
    source: str = ""
    """Address of the Git repository or of the registry, as written if it contains a variable. Empty if it is unknown."""
    revision: str = ""
    """Branch, tag, commit or version as written. Empty for the default branch."""
    path: str = ""
    """Folder in the repository, or name of the chart in the registry."""
    values: list[str] = []
    """Values files."""
    cluster: str = ""
    """Name or address of the destination. Empty for the cluster in which Argo CD or Flux runs, and if it is unknown."""
    namespace: str = ""
    """Namespace of the destination. Empty if the objects set their own."""
    applied_by: list[str] = []
    """IDs of the production deliveries that apply the object itself."""
    result: DeliveryResult
    """Whether it belongs to production."""
    rule: str
    """Name of the row in the table of rules that gave the result."""
    word: str = ""
    """Name that decided. Empty if the row depends on none."""
    found_in: str = ""
    """Part that has this name, such as `namespace`."""
    unread_revision: UnreadRevision | UnsetType = UNSET
    """Present if this production delivery, or one that applies it, follows a revision whose files were not read."""
    other_source: OtherSource | UnsetType = UNSET
    """Present if this production delivery deploys the organization's own chart or folder from outside of the audit."""
    chart: str = ""
    """ID of the chart, if its folder is in an audited repository."""
    has_chart: bool = False
    """Whether it names a chart, which can be in a registry."""
    disabled_hooks: At | UnsetType = UNSET
    """Location of `upgrade.disableHooks` if a HelmRelease upgrades without the hooks of its chart."""
    needs_new_version: bool | UnsetType = UNSET
    """`true` if Flux packages the chart in a folder again only when its `version` changes. Missing otherwise."""
    workloads: list[str] | UnsetType = UNSET
    """For a delivery in a running cluster: IDs of the production workloads that it applies, in any cluster."""


class SyncedCommit(Record, frozen=True, kw_only=True):
    """A commit that Argo CD or Flux has applied."""

    repository: str
    """ID of the repository, or `HOST/OWNER/NAME` if it is not audited."""
    commit: str
    """Commit hash."""
    branch: str | None
    """A production branch that contains the commit. Empty if none does."""
    default_branch: str = ""
    """Default branch of the repository. Empty if it is unknown."""
    at: At
    """Location in the status."""


SyncState = Literal["synced", "pending", "edited", "suspended", "local"]


def name_delivery(name: str) -> str:
    """Return `KIND/NAME` for the ID of an object of Argo CD or Flux without its cluster, otherwise "". In such an ID,
    `deliveries` is no namespace."""
    first, _, rest = name.partition("/")
    return rest if first == "deliveries" and rest.partition("/")[0].endswith(_ENDS_OF_KINDS) else ""


def name_sync_tool(kind: str) -> SyncedBy:
    """Return the tool that a kind of delivery belongs to, such as `Argo CD` for `ApplicationSet`."""
    return "Argo CD" if kind.startswith("Application") else "Flux"


class DeliverySync(Fact, frozen=True, kw_only=True):
    """What a production delivery has applied, according to its status in a running cluster.

    ID: `CLUSTER/deliveries/KIND/NAME`, like the `delivery`. The cluster is the one in which Argo CD or Flux runs.
    """

    kind: str
    """Kind of the object."""
    name: str
    """Name of the object."""
    state: SyncState | None
    """`synced`: the controller reports no difference; `pending`: a release or rollback is not complete; `edited`: objects
    were changed after the last sync; `suspended`: the controller skips the delivery; `local`: someone synced files that
    are in no commit. `null` if the status is stale or malformed."""
    commits: list[SyncedCommit]
    """The commits that were applied. Empty for a chart in a registry, and if `state` is `null`. A commit that the status
    only claims, as for an artifact, is omitted if it is on a production branch."""
    objects: list[str] | UnsetType = UNSET
    """For `edited`: the changed objects, such as `Deployment pay`, without those that have a difference in `applied`.
    Missing if the status names none."""
    workloads: list[str] = []
    """IDs of the production workloads that it applies."""
