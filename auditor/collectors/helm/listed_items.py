"""Pass the objects that a chart renders to `analysis/reconciliation`."""

from collections.abc import Iterator, Sequence

from msgspec.structs import replace

from auditor.analysis.reconciliation.containers import list_container_items, read_surroundings
from auditor.analysis.reconciliation.objects import identify_items, list_object_items
from auditor.analysis.scope.declared import matches_images
from auditor.collectors.helm import EXAMPLE_DIGEST, ChartSpec
from auditor.collectors.helm.rendered_chart import RenderedChart
from auditor.collectors.helm.rendered_objects import Located
from auditor.evidence.context import CollectContext
from auditor.model.facts.charts import ChartContainer
from auditor.model.facts.reconciliation import Unaccounted
from auditor.model.ids import id_prefix
from auditor.readers.text.images import is_first_party, split


def list_items(
    located: Sequence[Located], chart: str, owner: str, context: CollectContext
) -> list[tuple[str, Unaccounted]]:
    """Return the items of the chart with an ID, including those that a control will evaluate."""

    def is_own(image: str) -> bool:
        return matches_images(context.scope.production.images, image) or bool(is_first_party(image, owner))

    items = [item for obj, at in located for item in list_object_items(obj.node, obj.namespace, at, is_own)]
    if all(item.rule != "image" for item in items):  # the hooks of third-party software manage that software
        items = [item for item in items if item.rule not in ("client", "setting")]
    around = read_surroundings([(obj.kind, obj.name, obj.node) for obj, _ in located], is_own, context)
    commands = (item for obj, at in located for item in list_container_items(obj.node, obj.namespace, at, around))
    return list(identify_items(id_prefix(chart), (replace(item, chart=chart) for item in (*items, *commands))))


def list_packaged_digests(
    spec: ChartSpec, result: RenderedChart, chart: str, name: str
) -> Iterator[tuple[str, Unaccounted]]:
    """Yield an item if a synced chart has the digest of a first-party image in its own files. Values and post renderers
    of a delivery apply at once, but these files only when the chart is packaged again."""
    given = "\n".join((*spec.documents, *spec.set.values()))
    own = {split(item.text)[0] for _, item in result.listed if item.rule == "image"}

    def is_packaged(container: ChartContainer) -> bool:
        if not container.digest or container.digest.removeprefix("sha256:") in given:
            return False
        if container.digest == EXAMPLE_DIGEST:  # it replaces the digest in a values file, if there is one
            return result.has_digests
        return container.image not in result.overridden_images

    packaged = (each for each in result.containers or () if split(each.image)[0] in own and is_packaged(each))
    items = (Unaccounted(at=each.at, rule="chart_version", kind="Chart", name=name, chart=chart) for each in packaged)
    return identify_items(id_prefix(chart), items if spec.delivery else ())


def list_declared_digests(
    delivered: ChartSpec, used: ChartSpec, result: RenderedChart, chart: str, name: str
) -> Iterator[tuple[str, Unaccounted]]:
    """Yield the digests of a synced chart that only auditor.yaml sets. `used`: the values with which it was rendered,
    which are more than those of its delivery if these do not suffice."""
    added = {key: value for key, value in used.set.items() if key not in delivered.set and delivered.delivery}
    digests = [key for key, value in added.items() if value == EXAMPLE_DIGEST or "sha256:" in value]
    pinned = [each for each in result.containers or () if each.digest]
    items = (
        Unaccounted(at=container.at, rule="digest", kind="Chart", name=name, text=key, chart=chart)
        for key in digests
        for container in pinned[:1]
    )
    return identify_items(id_prefix(chart), items)
