"""Ask for the hooks of the charts of other publishers that run first-party images in production."""

from collections.abc import Collection, Iterator

from auditor.analysis.kubernetes.applied.repositories import is_published_by
from auditor.analysis.kubernetes.applied.sources import remove_credentials
from auditor.analysis.questions.identities import build_id, join_as_name
from auditor.collectors.kubernetes.gitops.applications import Application
from auditor.collectors.kubernetes.gitops.updates import build_image_id
from auditor.collectors.kubernetes.manifests.delivery.delivered_folders import has_known_folder
from auditor.evidence.context import CollectContext
from auditor.model.gap import Gap, gap_at
from auditor.model.question import Topic

_HINT = "Copy the chart into an audited repository, and install it from there."


def list_chart_gaps(
    cluster: str, application: Application, images: Collection[str], context: CollectContext
) -> Iterator[Gap]:
    """Yield a gap for the migrations of each image in the values of an unread chart. Each chart is one question."""
    for source in (each.source for each in application.deliveries if images):
        if has_known_folder(source, context) or any(is_published_by(source.url, it.remote) for it in context.places):
            continue
        name = (source.release.chart or remove_credentials(source.url)).rpartition("/")[2] or source.name
        reason = (
            f"The chart `{name}` of {source.by.kind} `{source.name}` was not read, so its hooks may run migrations."
        )
        known = f"{remove_credentials(source.url)} {source.revision}"
        topic = Topic(id=build_id(cluster, f"chart/{join_as_name(name)}"), known=known, is_hidden=True)
        for image in images:
            path = build_image_id(cluster, image, join_as_name(name))
            yield gap_at(
                source.by.at(), "workload_migration", path, reason, "delivery.unread-chart", hint=_HINT, topic=topic
            )
