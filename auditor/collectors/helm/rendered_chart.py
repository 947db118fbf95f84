"""What is known about a chart after it was rendered, or after this failed."""

from typing import TYPE_CHECKING

from msgspec import Struct

from auditor.analysis import rollouts
from auditor.collectors.helm.prepare import ChartError
from auditor.model.facts.charts import ChartContainer, RenderedObject
from auditor.model.facts.migrations import WorkloadMigration
from auditor.model.facts.reconciliation import Unaccounted

if TYPE_CHECKING:
    from auditor.analysis.rollouts.promotions import Promotion


class RenderedChart(Struct):
    """The result of rendering. Fields are None if their value is unknown."""

    digest: str = ""
    """The image digest that was set for the rendering."""
    containers: list[ChartContainer] | None = None
    overridden_images: list[str] = []
    """The images that a post-renderer sets."""
    objects: list[RenderedObject] | None = None
    switches: list[str] | None = None
    needs: list[str] | None = None
    rollout_items: list[rollouts.Item] = []
    error: ChartError | None = None
    """Why the result is empty or incomplete."""
    may_have_rollouts: bool = False
    """Whether the objects that were not rendered may include rollouts and their analyses."""
    is_outline: bool = False
    """Whether the chart was not rendered, so that `containers` has only those that certainly lack a digest."""
    may_have_deployments: bool = False
    """Whether the chart may have more Deployments than those in `objects`."""
    migrations: list[tuple[str, WorkloadMigration]] | None = None
    promotions: list[Promotion] = []
    digest_value: str = ""
    """The values in which the digest was set."""
    is_switched_off: bool = False
    """Whether the chart renders no Rollout only because its job omits a switch."""
    has_digests: bool = False
    """Whether the installation itself sets these values."""
    listed: list[tuple[str, Unaccounted]] = []
    """What a ✓ must account for in the rendered objects."""
