"""Progressive delivery with Argo Rollouts and Flagger, in manifests, charts and running clusters."""

from typing import Literal

from msgspec import UNSET, UnsetType

from auditor.model.place import At
from auditor.model.record import Fact, Record, Remark

UnlistedQuery = Literal["provider", "syntax", "other_pods", "construct"]


class Step(Record, frozen=True, kw_only=True):
    """A step of a canary rollout."""

    kind: str
    """Type of step as in Argo Rollouts, such as `setWeight`, `pause` or `analysis`. A Canary of Flagger has only
    `setWeight` and `analysis`."""
    weight: int
    """Percentage of the traffic after this step, rounded up."""
    holds: bool = False
    """Whether the rollout waits at this step: for a certain time, a person or an analysis."""
    manual: bool = False
    """Whether the rollout waits until a person continues it: a pause without a duration."""
    seconds: int | UnsetType = UNSET
    """Least duration of a timed pause or a successful analysis in Argo Rollouts. Missing if it is 0 or unknown."""
    at: At


class Rollout(Fact, frozen=True, kw_only=True):
    """An Argo Rollout or a Flagger Canary.

    ID: `CLUSTER/NAMESPACE/KIND/NAME`, or `CHART#KIND/NAME` if a chart renders it.
    """

    engine: Literal["argo", "flagger"]
    """Controller of the rollout."""
    namespace: str
    """Namespace. Empty if the chart does not specify one."""
    name: str
    """Name of the object."""
    chart: str = ""
    """ID of the `chart` that renders it. Empty for a manifest."""
    target: str = ""
    """Workload that it controls, as `KIND/NAME`. Empty if it has its own Pod template."""
    target_without_pods: bool | UnsetType = UNSET
    """`true` if the Deployment in `workloadRef` has `replicas: 0`. Missing otherwise."""
    strategy: Literal["canary", "blue-green", "a/b", "none"]
    """Deployment strategy."""
    steps: list[Step]
    """Steps in their order, including default values."""
    first_weight: int
    """First weight above 0, as a percentage. 100 if there is none."""
    replicas: int
    """Minimum number of Pods."""
    routed: bool
    """Whether traffic is routed by weight, for example by a service mesh."""
    exposure: int | None
    """Percentage of the traffic that the first step really receives, rounded up. Without traffic routing, it depends on
    the number of Pods. `null` if the number is unknown, for example because of an autoscaler."""
    defects: list[Remark] | None
    """Reasons why the controller rejects the object, or does not apply it as written."""
    analyses: list[str]
    """IDs of its `analysis` facts."""
    canary_service: str | UnsetType = UNSET
    """Name of the Service that has only the new Pods. Missing if there is none."""
    routes: list[str] | UnsetType = UNSET
    """Names of the routes in `trafficRouting`. Missing if there are none."""


class Metric(Record, frozen=True, kw_only=True):
    """A metric of an analysis."""

    name: str
    """Name of the metric."""
    provider: str
    """Provider, such as `prometheus`."""
    harmless: list[str] | None
    """Reasons why no measurement of the metric can fail a rollout. Empty if one can, `null` if this depends on an
    unknown value."""
    dry_run: bool = False
    """Whether the metric is configured as a dry run, so that it does not affect the result."""
    endless: bool = False
    """Whether the metric has an interval, but no count, so that an analysis that waits for it never ends."""
    placeholder: str | UnsetType = UNSET
    """Placeholder of an example in its query or address, such as `...`. Missing if there is none."""
    namespaces: list[str] | UnsetType = UNSET
    """Namespaces that its PromQL query measures. Missing unless each selector of the query names them."""
    other_environments: list[str] | UnsetType = UNSET
    """Those of `namespaces` whose names indicate another environment than production. Missing if there are none."""
    error_limit: int | UnsetType = UNSET
    """Highest percentage of responses with a status 5xx with which a measurement succeeds, rounded up. Missing if the
    metric is not recognized as an error rate or a success rate."""
    query_hash: str | UnsetType = UNSET
    """Hash of its query and the settings of its provider, which can contain secrets. Missing if its shape is known."""
    unlisted: UnlistedQuery | UnsetType = UNSET
    """Why it may not measure the new release: its `provider` has no known queries, the `syntax` of its query is unknown,
    it selects only `other_pods`, or a `construct` such as `offset` can hide the present. Missing if its shape is known."""
    at: At


class AnalysisTemplate(Fact, frozen=True, kw_only=True):
    """An AnalysisTemplate, ClusterAnalysisTemplate or MetricTemplate, which rollouts in other sources can use.

    ID: `CLUSTER/NAMESPACE/KIND/NAME`, or `CHART#KIND/NAME` if a chart renders it.
    """

    kind: str
    """Kind of the template."""
    namespace: str
    """Namespace. Empty for cluster-wide templates, and if the chart does not specify one."""
    name: str
    """Name of the template."""
    metrics: list[Metric]
    """Metrics of the template and of the templates that it refers to."""
    missing: list[str]
    """Templates that it refers to, but that were not found, as `KIND/NAME`."""


class Analysis(Fact, frozen=True, kw_only=True):
    """An analysis of a rollout.

    ID: `ROLLOUT#PART`, such as `production/prod/Rollout/app#step 2`, or `ROLLOUT/PART` if a chart renders it.
    """

    rollout: str
    """ID of the `rollout`."""
    part: str
    """`step N`, `background`, `experiment N`, `pre-promotion` or `post-promotion`. For Flagger, always `analysis`."""
    missing: list[str] | None
    """Templates that the analysis refers to, but that were not found, as `KIND/NAME`. `null` if a cluster-wide template
    is in none of the sources."""
    metrics: list[Metric]
    """Metrics of all templates that were found."""
    dry_run: list[str]
    """Metrics that the analysis configures as a dry run. `*` stands for all of them."""
    waits: bool
    """Whether the rollout waits for the result."""
    harmless: list[str]
    """Reasons why the analysis cannot stop the rollout, whatever it measures."""
    undecided: list[Remark] | None = []
    """Evidence that the last runs contained no valid measurement, and that the release continued. `null` if the cluster
    does not return past runs."""
    defects: list[Remark]
    """Reasons why the controller rejects the analysis."""


class Ban(Record, frozen=True, kw_only=True):
    """An operation on Deployments that policies certainly reject."""

    operation: str
    """`CREATE` or `UPDATE`."""
    image: str
    """Prefix of the rejected images. Empty for all images."""
    exempt: list[str]
    """Names of the Deployments that are admitted."""
    possibly_exempt: list[str]
    """Names of the Deployments that may be admitted."""
    only_with_pods: bool | UnsetType = UNSET
    """`true` if a Deployment with `replicas: 0` may be admitted. Missing otherwise."""
    policy: str
    """The first policy that rejects it, as reports name it."""
    at: At


class BlockedDeployment(Record, frozen=True, kw_only=True):
    """A Deployment that production needs, and that a policy rejects."""

    name: str
    """Name of the Deployment."""
    manager: str
    """`Argo Rollouts` or `Flagger`. Empty for a third-party Deployment that neither manages."""
    policy: str
    """The policy, as reports name it."""
    at: At
    """Location of the policy."""


class WorkloadRefusal(Fact, frozen=True, kw_only=True):
    """Whether enforced policies reject a certain kind of workload in a production namespace.

    ID: `CLUSTER/NAMESPACE#KIND`.
    """

    cluster: str
    """Name of the cluster."""
    namespace: str
    """Production namespace."""
    kind: str
    """Kind of workload, such as `Deployment`."""
    refused_by: list[str]
    """IDs of the rules that reject it."""
    escapes: list[str] | None
    """Operations (`CREATE`, `UPDATE`) in which a first-party workload that nothing manages is admitted."""
    near_misses: list[Remark]
    """Reasons why other rules do not reject it."""
    driven: list[str]
    """Workloads of this kind that a Rollout or Canary controls. Policies may admit them."""
    bans: list[Ban] | UnsetType = UNSET
    """What the policies reject. Missing if unknown, like the following fields."""
    blocked: list[BlockedDeployment] | UnsetType = UNSET
    """Managed and third-party Deployments that the policies reject."""
    own_images: list[str] | UnsetType = UNSET
    """Prefixes of the first-party images."""
    spared: list[str] | UnsetType = UNSET
    """Names that a ban of `own_images` must exclude, so that releases continue. Missing if a chart for the namespace
    was not rendered."""
