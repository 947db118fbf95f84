"""The page of a workload: how it is found, what changes it, and the images that it runs."""

import functools
import tempfile
from pathlib import Path

import msgspec
import pytest

from auditor.collect.resolve.images_in_production import production_images
from auditor.evidence.views import evidence_for_origin
from auditor.model import Gap
from auditor.runs.trace.image_page import trace_image
from auditor.runs.trace.images import find_images, match_images
from auditor.runs.trace.workload_page import trace_workload
from auditor.runs.trace.workloads import find_workloads, match_workloads, suggest_workloads
from tests import auditing

APP = "default/prod/Rollout/app"


@functools.cache
def evidence(trap):
    """Return the evidence for the cluster of a misconfiguration."""
    trap = auditing.FIXTURES / "traps/kubernetes" / trap
    base = msgspec.yaml.decode((trap / "trap.yaml").read_bytes())["base"]
    with tempfile.TemporaryDirectory() as folder:
        return auditing.collect(auditing.lay(auditing.FIXTURES / "base" / base, trap, Path(folder) / "tree"))


def sections(document, identity=APP):
    """Return the page as section -> [(state, text)]. Sections with the same title are combined."""
    page = {}
    for section in trace_workload(document, identity).sections:
        page.setdefault(section.title, []).extend((line.state, line.text) for line in section.statements)
    return page


def test_running_images():
    """Each running digest has the sections of an image, even if no manifest refers to it anymore."""
    page = sections(evidence("G11"))
    assert page["Workload"][1] == ("", "The Rollout app updates it in steps (canary)")
    assert [state for state, text in page["Containers"] if text.startswith("app runs")] == ["pass", ""]
    assert ("pass", "Its manifest specifies the same image") in page["Containers"]
    assert [state for state, _ in page["Signatures"]] == ["pass", "fail"]
    assert ("", f"commit {'c' * 40}") in page["Built from"]


def test_workload_from_a_chart():
    """Its manifests are in the chart. A workload that was created manually has none."""
    document = auditing.demo()
    assert sections(document, "production/prod/Rollout/pay")["Workload"][1] == (
        "",
        "The chart my-org/pay/charts/pay contains this Rollout",
    )
    assert sections(document, "production/prod/Deployment/pay-debug")["Workload"][1] == (
        "",
        "No available manifest contains it",
    )


def test_manifest_and_cluster():
    """The manifest has a digest, while the cluster has a tag and runs two images."""
    page = sections(evidence("digest-live-tag"))["Containers"]
    assert page[0][1] == "app: ghcr.io/my-org/my-app:v1"
    assert ("fail", "v1 refers to 2 different running images") in page
    assert page[-1][1].startswith("Its manifest specifies another image: ghcr.io/my-org/my-app@sha256:")


def test_third_party_images():
    """They are listed on one line, without details."""
    page = sections(evidence("drift-pod"))
    assert [text for _, text in page["Containers"] if "someone" in text] == ["app: docker.io/someone/my-app:1"]
    assert not any("someone" in text for _, text in page["Image"])


def test_what_updates_the_workload():
    """This can be a Rollout that uses its template, nothing, or unknown."""
    lent = evidence("R13-live")
    assert ("", "The Rollout app updates it in steps (canary)") in sections(lent, "default/prod/Deployment/app")[
        "Workload"
    ]
    document, web = evidence("R01-live"), "default/prod/Deployment/web"
    text = "No Rollout or Canary updates it, so that a change affects all users at once"
    assert sections(document, web)["Workload"][1:] == [("", "No available manifest contains it"), ("fail", text)]
    gap = Gap("rollout", "default", "the right is missing", "test.unread", origin="live")
    lost = msgspec.structs.replace(document, gaps=[*document.gaps, gap])
    assert sections(lost, web)["Workload"][-1] == ("unknown", "It is unknown how it is updated: the right is missing")


def test_without_a_running_cluster():
    """The running images are a gap. They are also one if the cluster did not report them."""
    document = evidence("digest-live-tag")
    files = msgspec.structs.replace(document, live=type(document.live)(), observed={})
    assert sections(files)["Containers"][1] == ("unknown", "The digest that app runs is unknown")
    gap = Gap("workload", "default", "403", "test.unread", origin="live")
    lost = msgspec.structs.replace(document, live=type(document.live)(), gaps=[gap])
    assert sections(lost)["Containers"][1] == ("unknown", "The digest that app runs is unknown: 403")
    gone = msgspec.structs.replace(document, live=type(document.live)(), gaps=[])
    assert ("", "It exists in manifests, but not in the cluster") in sections(gone)["Workload"]


@pytest.mark.parametrize(
    "name",
    [
        APP,
        "prod/Rollout/app",
        "rollout/app",
        "rollouts.argoproj.io/app",
        "ro/app",
        "prod/app",
        "default/prod/app",
        "app",
        "app-6d4b75cb6d-x2x9k",
        "prod/app-6d4b75cb6d-x2x9k",
        "pod/app-6d4b75cb6d-x2x9k",
    ],
)
def test_workload_names(name):
    """A workload can be given as in kubectl, or by one of its Pods."""
    assert match_workloads(find_workloads(evidence("G11")), name) == [APP]


@pytest.mark.parametrize(
    ("kind", "pod", "matches"),
    [
        ("StatefulSet", "app-12", True),
        ("DaemonSet", "app-x2x9k", True),
        ("Job", "app-3-x2x9k", True),
        ("CronJob", "app-29384710-x2x9k", True),
        ("Deployment", "app-6d4b75cb6d-x2x9k", True),
        ("Deployment", "app-web-x2x9k", False),
        ("StatefulSet", "app-x2x9k", False),
        ("Deployment", "app-", False),
    ],
)
def test_pod_names(kind, pod, matches):
    """Each kind of workload has its own format. Ordinary words are not recognized as Pod names."""
    [app] = [msgspec.structs.replace(evidence("G11").live.workload[APP], kind=kind)]
    assert match_workloads({f"default/prod/{kind}/app": app}, pod) == [f"default/prod/{kind}/app"] * matches


def test_similar_workloads():
    """These are workloads with the same name elsewhere, or those in the same namespace. There are none if the name can
    be an image."""
    workloads_by_id = find_workloads(evidence("G11"))
    assert suggest_workloads(workloads_by_id, "deployment/app") == [APP]
    assert suggest_workloads(workloads_by_id, "prod/web") == [APP]
    assert suggest_workloads(workloads_by_id, "kyverno/Deployment/kyverno") == [
        "default/kyverno/Deployment/kyverno-admission-controller"
    ]
    assert suggest_workloads(workloads_by_id, "ghcr.io/other/app") == suggest_workloads(workloads_by_id, "nginx") == []


@pytest.mark.parametrize(
    ("trap", "state", "text"),
    [("digest-live-release", "pass", "It is running"), ("R13-live", "", "No Pod runs it")],
)
def test_running_image_without_a_registry(trap, state, text):
    """The cluster shows whether an image runs."""
    view = evidence_for_origin(evidence(trap), "")
    [identity, *_] = match_images(find_images(view), "my-app")
    page = {
        section.title: section.statements
        for section in trace_image(view, identity, find_images(view)[identity]).sections
    }
    assert (page["Runs"][-1].state, page["Runs"][-1].text) == (state, text)


def test_finished_job():
    """It still exists, but runs no image."""
    document = evidence("digest-live-ended")
    page = sections(document, "default/prod/Job/migrate-v1")
    assert page["Workload"][-1] == ("", "It is completed, and no Pod runs")
    assert [
        image
        for image in production_images(document.live.workload.items(), {}, {}, [], document.scope)
        if "migrate" in image.by
    ] == []
