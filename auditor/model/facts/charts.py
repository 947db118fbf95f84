"""Helm charts, rendered with the values that they are deployed with."""

from typing import Literal

from msgspec import UNSET, UnsetType

from auditor.model.facts.kubernetes import PodSettings, RolledOut, SyncedBy
from auditor.model.place import At
from auditor.model.record import Fact, Record


class ChartContainer(Record, frozen=True, kw_only=True):
    """A container in a rendered workload."""

    object: str
    """Workload as `KIND/NAME`, such as `Deployment/my-app`."""
    container: str
    """Name of the container."""
    role: str
    """`container`, `init` or `ephemeral`."""
    image: str
    """Image reference."""
    tag: str
    """Tag. Empty if there is none."""
    digest: str
    """Digest. Empty if there is none."""
    at: At
    """Location in the template."""
    namespace: str | UnsetType = UNSET
    """`metadata.namespace` of the workload. Missing if it is the namespace of the release."""


class RenderedObject(Record, frozen=True, kw_only=True):
    """A workload that a chart renders."""

    kind: str
    """Kind of the object, such as `Rollout`."""
    name: str
    """Name of the object."""
    driven: bool = False
    """Whether a Rollout or Canary controls the workload or uses its Pod template. It is in the chart, or in a manifest
    for the namespace of the chart."""
    rolled_out: RolledOut = ""
    """How updates reach users, as in `workload`. Empty if neither the namespace nor a values file of the deployment is
    known."""
    pods: PodSettings | UnsetType = UNSET
    """For a Deployment: how its Pods are scaled. Missing otherwise."""
    at: At


class InstallingStep(Record, frozen=True, kw_only=True):
    """A step of a job that installs a chart."""

    job: str
    """ID of the job."""
    release: str = ""
    """Name of the release. Empty if it is unknown."""
    at: At


class Chart(Fact, frozen=True, kw_only=True):
    """A Helm chart with the values that it is deployed with.

    ID: `REPOSITORY/PATH`.
    """

    name: str
    """Name of the chart."""
    version: str = ""
    """Version of the chart."""
    production: bool | None
    """Whether the chart is deployed to production, according to the configuration or the pipelines. `false` if it
    renders no Pods."""
    namespace: str = ""
    """Namespace that the chart is deployed to. Empty if it is unknown or `default`."""
    values: list[str] = []
    """Values files."""
    installed_by: list[InstallingStep] | UnsetType = UNSET
    """Steps whose values the chart was rendered with. Missing if there are none."""
    digest_value: str = ""
    """Chart value that sets the image digest, such as `image.digest`."""
    given_digest: str = ""
    """Digest that `digest_value` was set to for rendering."""
    digest_in_values: bool | UnsetType = UNSET
    """`true` if the values of the deployment set each `digest_value`. Missing if only `auditor` sets it, as a test."""
    containers: list[ChartContainer] | None
    """Rendered containers. Can be empty for a chart with `production: if_deployed` that no job deploys."""
    default_image: str | UnsetType = UNSET
    """If `containers` is unknown: the name in `image` of the chart's own values.yaml. Missing otherwise."""
    objects: list[RenderedObject] | None
    """Rendered workloads, such as a Deployment, Rollout or Canary."""
    rollout_switches: list[str] | None
    """Settings that make the chart render a Rollout or Canary, as `KEY=VALUE`. Empty if no setting decides this, or if
    the chart renders neither."""
    rollout_needs: list[str] | None
    """Entries of `rollout_switches` and values files that a deployment must specify, because the chart's default values
    differ."""
    rollout_switched_off: bool | UnsetType = UNSET
    """`true` if the chart renders no Rollout or Canary only because its job does not pass `rollout_switches` or
    `rollout_needs`. Missing otherwise."""
    synced_by: SyncedBy | UnsetType = UNSET
    """Tool whose delivery applies the chart to production. Missing if there is none."""
    rollout_engine: Literal["flagger"] | UnsetType = UNSET
    """`flagger` if fixes propose a Canary, as in `workload`. Missing otherwise."""
