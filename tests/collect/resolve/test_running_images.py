"""Which images production runs, as charts and the jobs that deploy them say."""

import msgspec
import pytest

from auditor.collect.resolve.images_in_production import production_images
from auditor.model.configuration import Production, Scope
from auditor.model.facts.actions import ImageSetting, Trace
from auditor.model.facts.charts import Chart, ChartContainer
from auditor.model.gap import Gap
from tests.collect.resolve.deployments import AT, deploying

SCOPE = Scope(organization="o", production=Production(namespaces=["prod"], images=["ghcr.io/my-org/*"]))
DIGEST = "sha256:" + "a" * 64


def chart(image, *, production=True, given=""):
    container = ChartContainer(
        object="Deployment/x",
        container="x",
        role="container",
        image=image,
        tag="",
        digest=image.partition("@")[2],
        at=AT,
    )
    fields = {"objects": [], "rollout_switches": [], "rollout_needs": []}
    return Chart(at=AT, name="app", production=production, given_digest=given, containers=[container], **fields)


def named(item, jobs=(), gaps=()):
    return [
        (found.reference, found.why)
        for found in production_images([], {"o/r/charts/app": item}, dict(enumerate(jobs)), gaps, SCOPE)
    ]


def test_an_image_that_files_name_is_taken_as_it_is():
    """Unless it is somebody else's, or the chart is not production's."""
    assert named(chart("ghcr.io/my-org/app:1.0")) == [("ghcr.io/my-org/app:1.0", "")]
    assert named(chart("docker.io/envoyproxy/envoy:v1")) == []
    assert named(chart("ghcr.io/my-org/app:1.0", production=False)) == []
    [(_, why)] = named(chart("ghcr.io/my-org/app:1.0", production=None))
    assert why


def test_a_digest_that_a_pipeline_hands_over_is_that_of_the_latest_release():
    """The chart was rendered with another one in its place."""
    assert named(chart(f"ghcr.io/my-org/app@{DIGEST}", given=DIGEST)) == [("ghcr.io/my-org/app:*", "")]


@pytest.mark.parametrize(
    ("kind", "text", "image"),
    [("build", "${{ needs.build.outputs.digest }}", "ghcr.io/my-org/app:*"), ("tag", "1.0", "ghcr.io/my-org/app:0.1")],
)
def test_a_tag_that_a_pipeline_sets_takes_the_place_of_the_file_s(kind, text, image):
    """Where it is written out, the chart was rendered with it."""
    job = deploying("charts/app", "prod")
    setting = ImageSetting(key="image.tag", form="tag", trace=Trace(kind=kind, text=text), at=AT)
    releases = [msgspec.structs.replace(release, chart="o/r/charts/app") for release in job.releases]
    touches = [msgspec.structs.replace(touch, images=[setting]) for touch in job.touches]
    job = msgspec.structs.replace(job, releases=releases, touches=touches)
    assert named(chart("ghcr.io/my-org/app:0.1"), [job]) == [(image, "")]


def test_what_was_not_read_may_name_more():
    """A lost manifest or chart is said once; a field that is lost, or a file of another kind, is not."""
    gaps = [Gap(kind, "o/r", kind, "test.unread") for kind in ("job", "chart.production", "chart", "workload")]
    assert named(chart("x", production=False), gaps=gaps) == [
        ("", "More images may be in a file that could not be read: chart")
    ]
