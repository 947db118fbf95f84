"""Reads Kubernetes manifests and running clusters: admission policies, workloads, rollouts and permissions.

It evaluates the policies of Kyverno, Sigstore policy-controller, Connaisseur and the API server. Policies of other
admission controllers that verify images are reported as gaps. `auditor.analysis.rollouts` evaluates progressive
delivery with Argo Rollouts and Flagger.

From a file or a cluster to facts:

manifests/: builds kustomizations and charts, and returns the objects that the cluster gets.

live/: reads the same objects from a running cluster, and data that only a cluster has.

kyverno/, sigstore/, connaisseur/, builtin/: turn the policies of one admission controller into rules, exemptions and
attestors. `kinds.py` describes its kinds of policy, and `readers.py` evaluates them. To add a kind, extend these two
files.

admission/: code that the admission controllers share.

coverage, workload_refusals: combine all rules. They determine which images are verified and which workloads are
rejected.

matching/: compares manifests with the cluster.

synced/: reads what Argo CD and Flux have applied to the running clusters, and compares their objects and Pods with
the files.

people/: finds the people who can change production workloads directly.

patterns/: compares sets of image references and names exactly.
"""

import re
from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from pathlib import Path
from typing import TYPE_CHECKING, Literal, NamedTuple

from msgspec import structs

from auditor.analysis.kinds import ADMISSION_KINDS, ROLLOUT_KINDS
from auditor.collectors import Access, Program
from auditor.discovery.base import Discovery, Tree
from auditor.errors import ConfigurationError
from auditor.evidence.context import ChartOutput, CollectContext, FinalObject
from auditor.installation import extra_hint, is_installed
from auditor.model.configuration import RunningScope, Scope
from auditor.model.control import Aspect
from auditor.model.evidence import Assumed
from auditor.model.facts.kubernetes import UNNAMED_CLUSTER
from auditor.model.gap import Gap
from auditor.model.record import Fact, Record
from auditor.readers.text.decode import Mismatch
from auditor.readers.text.images import NotAnImage, parse
from auditor.readers.text.yaml import Node
from auditor.sources import NEWER_EVIDENCE

if TYPE_CHECKING:
    from auditor.analysis.production_branches import ProductionBranches
    from auditor.model.facts.kubernetes import Applied, Workload
    from auditor.model.facts.pipelines import Job

POLICY_KINDS = ("namespace", "workload", "fetched", "deployed_branch", *ADMISSION_KINDS, *ROLLOUT_KINDS)
"""Kinds of fact that may be missing if an object could not be read."""
_WRITTEN_KINDS = ("fetched", "delivery", "deployed_branch", "image_update", "workload_migration")
"""Kinds of fact that only manifests provide."""
WORKLOAD_KINDS = ("cluster", "cluster_user", "namespace", "workload", *_WRITTEN_KINDS, *ROLLOUT_KINDS)
"""Kinds of fact that are read if the manifests do not contain the cluster's policies."""
LIVE_KINDS = ("applied", "delivery_sync", "running_containers", "secret", "probe")
"""Kinds of fact that only a running cluster provides."""
KINDS = tuple(
    dict.fromkeys(("cluster", *POLICY_KINDS, "signer", "cluster_access", *WORKLOAD_KINDS, "deployer", *LIVE_KINDS))
)
JOINT = ("*.yaml", "*.yml", "*.json", "Kustomization", "*.tf", "*.tofu", "*.gotmpl")
OBSERVED = tuple(kind for kind in KINDS if kind not in _WRITTEN_KINDS)
"""Kinds of fact that a running cluster provides."""
ELSEWHERE = {
    "implementation": "sources.kubernetes.context",
    "operation": "a cluster",
    "files": "sources.kubernetes.manifests",
    "applied": "sources.kubernetes.manifests",
    "delivery_sync": "sources.kubernetes.context",
    "running_containers": "a new audit with sources.kubernetes.context",
    "fetched": "sources.kubernetes.manifests",
    "secret": "`secrets: true` under sources.kubernetes",
    "probe": "auditor audit --probe",
    "image_update": NEWER_EVIDENCE,
}
NAMESPACE_NAME = re.compile(r"[a-z0-9](?:[-a-z0-9]{0,61}[a-z0-9])?")


class Probe(Record, frozen=True, kw_only=True):
    """A test with `--probe`: whether the cluster rejects a Pod with an unsigned image. Nothing is stored."""

    namespaces: list[str]
    """Namespaces in which the test runs."""
    image: str
    """REPOSITORY@DIGEST of the unsigned image."""
    context: str = ""
    """A kubeconfig context with permission to create Pods. "" uses the context of the audit."""


class Config(Record, frozen=True, kw_only=True):
    """Manifests of a Kubernetes cluster. If you set `context` or `in_cluster`, the running cluster is read too."""

    cluster: str = UNNAMED_CLUSTER
    """Name of the cluster. If manifests and a running cluster have the same name, `auditor` treats them as the same
    cluster."""
    manifests: list[str] = []
    """Paths and globs below the folder of auditor.yaml."""
    admission: bool | Literal["if_whole"] = True
    """Whether the manifests contain the policies of the cluster. If not, only workloads and rollouts are evaluated.
    With `if_whole`, missing policies are reported only if the manifests configure the whole cluster."""
    context: str = ""
    """Context of the kubeconfig for the running cluster."""
    in_cluster: bool = False
    """Whether `auditor` runs in a Pod, and should read that Pod's cluster."""
    secrets: bool = False
    """Whether to read names, types and ages of Secrets. This requires a permission that also allows reading their
    values."""
    probe: Probe | None = None
    """Settings for `--probe`, which tests whether the cluster rejects an unsigned image."""

    @property
    def live(self) -> bool:
        """Return whether a running cluster is read."""
        return self.in_cluster or bool(self.context)


class AppliedConfig(Config, frozen=True, kw_only=True):
    """The options for manifests that jobs apply with `kubectl --namespace`."""

    job_namespaces: dict[str, list[str]]
    """Source of a manifest or kustomization -> the namespaces to which jobs apply it. "" stands for any other."""


class OtherFacts(NamedTuple):
    """What `connect_deliveries` needs from all sources."""

    histories: ProductionBranches
    workloads: Mapping[str, Workload]
    """The workloads of the running clusters."""
    written: Mapping[str, Workload]
    """The workloads of the manifests."""
    applied: Mapping[str, Applied]
    """The comparisons of manifests with the clusters."""
    discard_applied: Callable[[str], object]
    """Removes such a comparison, because a pending release explains it."""
    updates: Collection[str]
    """IDs of the image updates in files."""
    set_by_jobs: Collection[str]
    """Names of the Applications that jobs change. An empty name stands for any."""


def programs() -> Iterator[Program]:
    """Yield the Kubernetes client if it is missing."""
    if not is_installed("kubernetes"):
        text = f"Kubernetes client: not installed, so running clusters cannot be read. {extra_hint('kubernetes')}"
        yield Program(there=False, text=text)


def check(config: Config, node: Node) -> None:
    """Raise Mismatch for two connections to one cluster, and for `secrets` or an invalid `probe` without a running
    cluster."""
    if config.context and config.in_cluster:
        location = node.get("in_cluster") or node
        raise Mismatch("sources.kubernetes: set either `context` or `in_cluster`, not both.", location)
    if config.secrets and not config.live:
        location = node.get("secrets") or node
        hint = "Set `context` or `in_cluster`."
        raise Mismatch("sources.kubernetes: `secrets` requires a running cluster.", location, hint)
    if config.probe is not None:
        _check_probe(config.probe, node.get("probe") or node, live=config.live)


def _check_probe(probe: Probe, node: Node, *, live: bool) -> None:
    where = "sources.kubernetes.probe"
    if not live:
        hint = "Add `context: NAME` to the entry."
        raise Mismatch(f"{where} requires a running cluster.", node, hint)
    if not probe.namespaces or not all(map(NAMESPACE_NAME.fullmatch, probe.namespaces)):
        hint = "List production namespaces, without wildcards."
        raise Mismatch(f"{where}.namespaces must be a list of namespaces.", node.get("namespaces") or node, hint)
    try:
        digest = parse(probe.image).digest
    except NotAnImage as error:
        raise Mismatch(f"{where}.image: {error.reason}", node.get("image") or node) from None
    if not digest:
        hint = "Write REPOSITORY@sha256:..., because a policy can reject every tag, signed or not."
        raise Mismatch(f"{where}.image has no digest.", node.get("image") or node, hint)


def merge(configs: list[Config]) -> list[Config]:
    """Combine the entries for each cluster. Manifests and a running cluster of the same name stay separate.

    Raises ConfigurationError if the entries for a cluster contradict each other.
    """
    manifests: dict[str, dict[str, None]] = {}
    for config in configs:
        manifests.setdefault(config.cluster, {}).update(dict.fromkeys(config.manifests))
    admitting: dict[str, bool | Literal["if_whole"]] = {}
    for config in configs:
        settings = {config.admission, admitting.get(config.cluster, False)}
        admitting[config.cluster] = True if True in settings else "if_whole" if "if_whole" in settings else False
    probes: dict[str, Probe] = {}
    for config in configs:
        if config.probe is not None and probes.setdefault(config.cluster, config.probe) != config.probe:
            reason = f"sources.kubernetes: cluster `{config.cluster}` has two different `probe` entries."
            raise ConfigurationError(reason, "List all namespaces in one of them.")
    live: dict[str, Config] = {}
    for config in configs:
        if config.live:
            connection = live.setdefault(config.cluster, config)
            if (connection.context, connection.in_cluster) != (config.context, config.in_cluster):
                reason = f"sources.kubernetes: cluster `{config.cluster}` has two different connections."
                raise ConfigurationError(reason, "Give each cluster its own name: `cluster: NAME`.")
    return [
        Config(cluster=name, manifests=list(paths), admission=admitting[name])
        for name, paths in manifests.items()
        if paths or name not in live
    ] + [
        structs.replace(
            connected,
            manifests=list(manifests[name]),
            admission=True,
            secrets=any(config.secrets for config in configs if config.cluster == name),
            probe=probes.get(name),
        )
        for name, connected in live.items()
    ]


def aspects(config: Config) -> tuple[Aspect, ...]:
    """Return the aspect that the facts belong to: manifests show the configuration, a cluster the live system."""
    return ("implementation",) if config.live else ("design",)


def excluded_kinds(config: Config) -> tuple[str, ...]:
    """Return the kinds of fact that these options do not read. Manifests beside a cluster, Secrets and probes are
    optional."""
    configured = {"applied": bool(config.manifests), "secret": config.secrets, "probe": config.probe is not None}
    excluded = tuple(kind for kind in LIVE_KINDS if not (config.live and configured.get(kind, True)))
    return (*excluded, "fetched") if config.live and not config.manifests else excluded


def paths(config: Config) -> list[str]:
    """Return the paths of the manifests."""
    return [] if config.live else config.manifests


def discover(tree: Tree) -> Discovery:
    """Find the manifests in a folder without auditor.yaml that decide what a cluster admits or how it rolls out
    changes."""
    from auditor.collectors.kubernetes.presence import ManifestPresence

    return ManifestPresence(tree)


def with_jobs(config: Config, jobs: Mapping[str, Job], scope: Scope) -> Config:
    """Return the options with the namespaces to which jobs apply files."""
    from auditor.collectors.kubernetes.manifests.delivery.job_namespaces import find_job_namespaces

    namespaces = find_job_namespaces(jobs, scope) if config.manifests else {}
    return AppliedConfig(**structs.asdict(config), job_namespaces=namespaces) if namespaces else config


def job_namespaces(config: Config) -> Mapping[str, Sequence[str]]:
    """Return what `with_jobs` has added to the options."""
    return config.job_namespaces if isinstance(config, AppliedConfig) else {}


def collect(config: Config, context: CollectContext) -> Iterator[tuple[str, Fact] | Gap | Assumed]:
    """Return the facts and gaps of the manifests of a cluster, or of the running cluster."""
    if config.live:
        from auditor.collectors.kubernetes.live import collecting as observing

        return observing.collect(config, context)
    from auditor.collectors.kubernetes import collecting

    return collecting.collect(config, context)


def find_production(configs: Sequence[Config], context: CollectContext) -> RunningScope | None:
    """Read the running clusters before all other sources, and return what they show about production. None if none of
    them can be read. `collect` then uses the same responses."""
    from auditor.collectors.kubernetes.live import production

    return production.find_production(configs, context)


def connect_deliveries(
    configs: Sequence[Config], context: CollectContext, others: OtherFacts
) -> Iterator[tuple[str, Fact] | Gap | Assumed]:
    """Yield what the deliveries of the running clusters show. Call this after `collect` has read all clusters. The facts
    replace those with the same IDs. `configs`: the entries for manifests."""
    from auditor.collectors.kubernetes.synced import collecting

    return collecting.collect(configs, context, others)


def has_several_clusters(config: Config, context: CollectContext) -> bool:
    """Return whether the manifests of an entry describe more than one production cluster."""
    from auditor.collectors.kubernetes.manifests.clusters import ProductionClusters
    from auditor.collectors.kubernetes.manifests.reading import read_manifests

    return bool(ProductionClusters(read_manifests(config.manifests, context, config.cluster), context).list_names())


def post_render(output: ChartOutput, context: CollectContext) -> dict[int, list[Node]]:
    """Apply post-renderers and kustomizations to a rendered chart. Raises Unreadable and TextError."""
    from auditor.collectors.kubernetes.manifests.chart_output import change_output

    return change_output(output, context)


def patch_objects(
    declaring: Sequence[Path], users: Sequence[Path], context: CollectContext
) -> dict[Path, list[FinalObject]]:
    """Return the final objects of each declaring file in which `users` change a chart or its values."""
    from auditor.collectors.kubernetes.manifests.final_objects import find_final_objects

    return find_final_objects(declaring, users, context)


def list_subject_patterns(identity: str) -> list[str]:
    """Return the globs for the identity of a trusted signer, which is a text or an anchored expression. An unsupported
    expression may match any subject."""
    from auditor.collectors.kubernetes.admission.identities import make_identity, split_identity

    is_expression = "^" in identity or identity.endswith("$")
    subject, expression = ("", identity) if is_expression else (identity, "")
    parts = split_identity(make_identity("", "", subject, expression))
    return [pattern for part in parts for pattern in part.patterns or ["*"]]


def access(config: Config, context: CollectContext) -> Iterator[Access]:
    """Return which resources the account can list in a running cluster."""
    from auditor.collectors.kubernetes.live import rights

    if config.live:
        yield rights.access(config, context)


def grants(*, secrets: bool = False) -> str:
    """Return a role that can read exactly what an audit reads."""
    from auditor.collectors.kubernetes.live.granting import role

    return role(secrets=secrets)


def probe_grants(configs: list[Config]) -> str:
    """Return a role that can create the Pods of `--probe`, "" if no probe is configured."""
    from auditor.collectors.kubernetes.live.granting import probe_role

    return "".join(
        probe_role(config.cluster, config.probe.namespaces) for config in configs if config.probe is not None
    )
