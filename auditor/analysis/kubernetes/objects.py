"""Kubernetes objects, and the parts of manifests or clusters that could not be read."""

from collections.abc import Callable, Iterable, Iterator
from pathlib import Path
from typing import TYPE_CHECKING, Any

from msgspec import UNSET, Struct, UnsetType, field
from msgspec.structs import replace

from auditor.analysis.kubernetes.pods import has_containers
from auditor.analysis.rollouts.past_runs import PastRuns
from auditor.model.gap import Gap, gap_at
from auditor.model.place import At
from auditor.model.question import AnswerType, Topic
from auditor.readers.text.document import Document
from auditor.readers.text.json_locations import ResponseDocument
from auditor.readers.text.yaml import Node
from auditor.words import list_cited, sentence

if TYPE_CHECKING:
    from auditor.analysis.kubernetes.applied.decision import Decision
    from auditor.analysis.kubernetes.helmfile_state import Environment

WORKLOADS = frozenset({"Pod", "Deployment", "StatefulSet", "DaemonSet", "ReplicaSet", "Job", "CronJob", "Rollout"})
"""Usual kinds of objects that are Pods or create Pods. `Object.runs_pods` also recognizes other kinds."""
VALUES = "Values"
"""Stands for the kind of values of Connaisseur's chart, which have none."""
type CorrectSpelling = Callable[[str, str, Node], tuple[str, str]]
"""Takes `apiVersion`, `kind` and the object, and returns `apiVersion` and `kind` as they should be."""
RESUME = "Resume the reconciliation, or add the running cluster with `sources.kubernetes.context`."
LIST_IT = "Add the file to a kustomization or folder that is applied to each cluster that needs it, or remove the file."
Clusters = frozenset[tuple[str, str]]
"""For each cluster, how it is named (`DESTINATION`, or the parent of its folder) and its name. Empty for any cluster."""
DESTINATION = "destination"
OWN = (DESTINATION, "in-cluster")
"""The cluster in which Argo CD or Flux runs."""
GENERATED = (DESTINATION, "*")
"""The clusters that a generator of an ApplicationSet selects, which only Argo CD can list."""
NOWHERE = (DESTINATION, "")
"""Stands for the cluster of an object that nothing seems to apply."""
DeliveryKey = tuple[At, str, str, str, str]
"""The location, name, namespace, cluster and path of a delivery."""
SourcePosition = tuple[int, int]
"""A number for an Argo CD Application with several sources, and the position of one source in its list."""


def join_clusters(parts: Iterable[Clusters]) -> Clusters:
    """Return all clusters of the parts, or any cluster if a part stands for any."""
    listed = list(parts)
    return frozenset().union(*listed) if all(listed) else frozenset()


class Object(Struct, frozen=True):
    """A Kubernetes object."""

    group: str
    version: str
    kind: str
    namespace: str
    """As written, "" if the object does not set it."""
    name: str
    node: Node
    document: Document
    altered: bool = False
    """Whether a kustomization changes or omits the object in a way that is unknown."""
    generated: str = ""
    """`whole` or `part` if the object was generated from the values of a chart: from all of them, or only from those
    that are known."""
    chart_values: Node | None = None
    """For a generated object: the known values of its chart."""
    installs_controller: str = ""
    """Name of the admission controller whose chart this object installs with values that are partly unknown."""
    unlisted: str = ""
    """Why a kustomization may omit the object. Set for objects in `Manifests.unlisted`."""
    omitted: bool = False
    """Whether it installs a chart, but the kustomization of its folder does not list it."""
    undecided: bool = False
    """Whether unknown variables decide how the object is rolled out."""
    suspension: str = ""
    """Why Argo CD or Flux does not apply the current version of this policy or release."""
    clusters: Clusters = frozenset()
    """The clusters that get the object."""
    missing_in: str = ""
    """Name of a production cluster that gets neither this policy nor any other."""
    other_environment: bool = False
    """Whether names show that the object belongs to another environment than production."""
    former_names: frozenset[str] = frozenset()
    """Names that the object had before a kustomization changed them."""
    environment: Environment | None = None
    """The environment of a release of helmfile."""
    source_positions: frozenset[SourcePosition | None] = frozenset()
    """The sources that apply the object, with None for any other way. Empty if it has only other ways."""

    @property
    def runs_pods(self) -> bool:
        """Whether the object has containers, or a kind that requires them."""
        return self.kind in WORKLOADS or has_containers(self.kind, self.node)

    def with_name(self, name: str) -> Object:
        """Return the object with another name."""
        metadata = self.node.get("metadata")
        name_node = metadata.get("name") if metadata is not None else None
        node = self.node
        if metadata is not None and name_node is not None:
            entries = dict(metadata.pairs()) | {"name": replace(name_node, text=name)}
            node = replace(node, entries=dict(node.pairs()) | {"metadata": replace(metadata, entries=entries)})
        return replace(self, name=name, former_names=self.former_names | {self.name}, node=node)

    def at(self, node: Node | None = None) -> At:
        """Return the location of a node of the object, or of the object itself."""
        return self.document.at(node if node is not None else self.node)

    def gap(self, kind: str, path: str, reason: str, code: str, **fields: Any) -> Gap:
        """Return a gap at the first line of the object."""
        return gap_at(At(source=self.document.source, line=self.node.line), kind, path, reason, code, **fields)

    def is_a(self, group: str, *kinds: str) -> bool:
        """Return whether the object has this API group and one of these kinds."""
        return self.group == group and self.kind in kinds

    @property
    def hint(self) -> str:
        """Return what to do if it is unknown whether the cluster has the object."""
        return RESUME if self.suspension else LIST_IT if self.unlisted else ""

    @property
    def hint_type(self) -> AnswerType | UnsetType:
        """Return what the hint needs."""
        return "source" if self.suspension else UNSET

    def suspend(self, reason: str) -> Object:
        """Return the object with the doubt that the cluster has an earlier version of it, or none."""
        doubt = f"{reason}, so the cluster may have an earlier version of {self.kind} `{self.name}`, or none"
        return replace(self, suspension=reason, unlisted=self.unlisted or doubt) if reason else self


def doubt_gap(kind: str, path: str, doubt: str, **fields: Any) -> Gap:
    """Return the gap for a doubt about objects or admission policies."""
    reason = sentence(doubt)
    return Gap(kind, path, reason, "kubernetes.doubt", values=list_cited(doubt), **fields)


class ManifestGap(Struct, frozen=True):
    """A file or list that could not be read, or an unknown change to objects."""

    reason: str
    source: str = ""
    line: int = 0
    hint: str = ""
    hides: frozenset[str] | None = None
    """Kinds of fact, and fields, that may be missing as a result. None means any."""
    spares_rollouts: bool = False
    """Whether it cannot affect how rollouts are evaluated."""
    other_environment: bool = False
    """Whether names show that it concerns another environment than production."""
    whole_file: bool = False
    """Whether the whole content of a file is unknown."""
    only_remote: bool = False
    """Whether it only hides objects from other sources, not objects in files of this repository."""
    unlisted_resource: tuple[str, str] = ("", "")
    """API group and kind of the objects that a cluster did not list."""
    listed_in: frozenset[str] = frozenset()
    """Namespaces in which it listed these objects nevertheless."""
    topic: Topic | UnsetType = UNSET
    """The question that its gaps belong to."""
    delivery: str = ""
    """ID of the delivery whose objects are missing. Empty if it can concern any object of the cluster."""
    controlled_namespaces: frozenset[str] | None = None
    """Namespaces in which it may hide a Rollout or Canary that controls a Deployment. None means any."""
    code: str = "kubernetes.doubt"
    values: tuple[str, ...] = ()
    hint_type: AnswerType | UnsetType = UNSET

    @property
    def policies(self) -> bool:
        """Return whether a policy, or a change to one, may be missing."""
        return self.hides is None or "admission_policy" in self.hides

    @property
    def workloads(self) -> bool:
        """Return whether a workload, or something that controls depend on to evaluate one, may be missing."""
        return self.hides is None or not self.hides.isdisjoint({"workload", "rollout"})

    def gap(self, kind: str, path: str) -> Gap:
        """Return the gap that this causes for one kind of fact."""
        reason, source, line = sentence(self.reason), self.source, self.line
        is_rendered = kind == "workload" and not self.whole_file and self.unlisted_resource == ("", "")
        return Gap(
            kind,
            self.delivery or path,
            reason,
            self.code,
            values=self.values,
            source=source,
            line=line,
            hint=self.hint,
            hint_type=self.hint_type,
            in_cluster="unread" if is_rendered else UNSET,
            topic=self.topic,
        )


class PodImage(Struct, frozen=True, kw_only=True):
    """A container or image volume that is the same in some running Pods."""

    owner: str
    """NAMESPACE/KIND/NAME of the object that created the Pods, or of the Pod itself."""
    revision: str
    """The revision of a StatefulSet or DaemonSet from which they were created."""
    name: str
    role: str
    image: str
    digest: str
    pod: str
    labels: dict[str, str]
    """The labels of `pod`. The recorded responses of earlier releases can lack them."""
    pods: int
    at: At


class Revision(Struct, frozen=True, kw_only=True):
    """A ReplicaSet or Job that a workload has created."""

    owner: str
    images: dict[str, str]
    """Container -> image. Empty in the recorded responses of earlier releases."""
    is_manual: bool


class Manifests(Struct):
    """The objects of a cluster, from its manifests or from the cluster itself."""

    objects: list[Object] = []
    with_unknown_images: list[Object] = []
    """Workloads and Rollouts of which only the images are unknown."""
    unlisted: list[Object] = []
    """Policies and exceptions that a kustomization may omit."""
    unread: list[ManifestGap] = []
    """What could not be read and may therefore hide objects."""
    other_environments: list[Object] = []
    """Objects of other environments than production."""
    running: list[Object] = []
    """Workloads and releases in manifests, also those that are not evaluated because a change to them is unknown."""
    installations: list[tuple[str, Object]] = []
    """Name of a controller, and an object that installs it."""
    ignored_folders: dict[str, set[str]] = {}
    """Folder that is assumed not to belong to production, without the name of an environment -> its files with workloads."""
    excluded_files: dict[str, str] = {}
    """File with workloads that an Application omits -> the folder with which the scope can add it to production."""
    kustomizations: list[tuple[Document, Node]] = []
    """Each kustomization of production with its content."""
    set_images: list[tuple[str, At]] = []
    """Images that kustomizations set for production in objects that are not read as workloads."""
    uncertain_images: list[tuple[Object, ManifestGap]] = []
    """Workloads outside of the production namespaces whose images are unknown, each with the reason."""
    production_files: set[str] = set()
    """Files that a kustomization with the name of a production environment uses, whatever their own names are."""
    applied: dict[At, list[Path]] = {}
    """Location of an object of Argo CD or Flux -> folders that it applies."""
    decisions: dict[DeliveryKey, Decision] = {}
    """Whether each delivery belongs to production. Those of folders are decided while the folders are built."""
    plugins: set[str] = set()
    """Names of the Argo CD plugins that render manifests for production."""
    external_folders: dict[str, set[str]] = {}
    """Repository that is not read -> the paths that Applications take from it, and that their own repository has too."""
    delivered: dict[Path, set[str]] = {}
    """Folder that Argo CD or Flux applies to production -> the files that it uses."""
    live: At | None = None
    """Location of the list of webhooks if the objects come from a running cluster, None if they come from manifests."""
    deliveries: list[Object] = []
    """The objects of Argo CD and Flux in a running cluster. They are not in `objects`, because the cluster also has
    everything that they install."""
    pods: dict[str, list[PodImage]] = {}
    """ID of a workload -> what its Pods run. If their owner was not read, the ID is that of this owner."""
    revisions: dict[str, dict[str, Revision]] = {}
    """ID of a workload -> NAMESPACE/KIND/NAME -> its ReplicaSet or Job."""
    past: PastRuns = field(default_factory=PastRuns)
    """Results of earlier analyses of Rollouts."""
    kube_context: str = ""
    """The context of the kubeconfig with which the objects were read, "" if there is none."""
    response_times: dict[str, str] = {}
    """Source of a response -> time of the response (RFC 3339)."""
    rights: list[ResponseDocument] = []
    """Lists of roles, bindings and ServiceAccounts."""
    uncertain_rights: list[tuple[Object, ManifestGap]] = []
    """Roles and bindings in manifests that a kustomization may omit or change, each with the reason."""
    kubernetes_release: tuple[int, int] | None = None
    """Version of the running cluster, None if unknown. It is read only if the effect of a role depends on it."""

    @property
    def complete(self) -> bool:
        """Return whether all policies are known. Workloads may still be missing."""
        return not any(manifest_gap.policies for manifest_gap in self.unread)


def _keep_spelling(api_version: str, kind: str, _node: Node) -> tuple[str, str]:
    return api_version, kind


def objects(
    node: Node,
    document: Document,
    correct_spelling: CorrectSpelling = _keep_spelling,
    *,
    depth: int = 0,
    item_kind: tuple[str, str] = ("", ""),
) -> Iterator[Object]:
    """Return the object that a YAML document contains, or the items of a List.

    `kubectl` applies the `items` of every document with a `kind`, also without `apiVersion`.
    An object needs `apiVersion` and `kind`. `correct_spelling` can replace both. `item_kind`: what
    applies to items of a list such as PodList that do not state their own `apiVersion` and `kind`.
    """
    api_version, kind = correct_spelling(
        node.text_at("apiVersion") or item_kind[0], node.text_at("kind") or item_kind[1], node
    )
    items = node.get("items")
    if kind and items is not None and items.items is not None and depth < 8:
        is_list = kind.endswith("List")
        item_kind = (api_version, kind.removesuffix("List")) if is_list and kind != "List" else ("", "")
        for item in items.children():
            yield from objects(item, document, correct_spelling, depth=depth + 1, item_kind=item_kind)
        if is_list:
            return
    if not api_version or not kind:
        if _engine_values(node):
            yield Object("", "", VALUES, "", "connaisseur", node, document)
        return
    group, slash, version = api_version.rpartition("/")
    name = node.text_at("metadata", "name")
    yield Object(group if slash else "", version, kind, node.text_at("metadata", "namespace"), name, node, document)


def _engine_values(node: Node) -> bool:
    """Return whether a document contains values of Connaisseur's chart, also if they are below the name of the chart as
    a dependency."""
    applications = filter(None, (node.get("application"), node.get("connaisseur", "application")))
    return any(each.get("policy") is not None and each.get("validators") is not None for each in applications)
