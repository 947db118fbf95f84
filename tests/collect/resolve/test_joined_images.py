"""What pipelines make of the images that manifests of production name."""

import pytest
from msgspec.structs import replace

from auditor.collect.resolve.images import connect_images
from auditor.model.configuration import Production, Scope
from auditor.model.facts.actions import ImageSetting, Trace
from auditor.model.facts.kubernetes import Workload, WorkloadContainer
from auditor.model.gap import Gap
from auditor.model.place import At
from tests.collect.resolve.deployments import deploying

AT, DIGEST = At(source="s"), "sha256:" + "0" * 64
SCOPE = Scope(production=Production(namespaces=["prod"]))
WEB = "ghcr.io/my-org/web"


def workload(image=f"{WEB}:v1", namespace="prod", own=True):
    digest = image.partition("@")[2]
    container = WorkloadContainer(name="web", role="container", image=image, tag="", digest=digest, at=AT, own=own)
    return Workload(at=AT, namespace=namespace, kind="Deployment", name="web", containers=[container])


def job(key, kind, text, namespace="prod", why=""):
    trace = Trace(kind=kind, text=text)
    setting = ImageSetting(key=key, form="reference", trace=trace, at=AT, why=why)
    found = deploying("charts/x", namespace)
    touch = found.touches[0]
    return {"o/r#p/j": replace(found, touches=[replace(touch, tool="kubectl", images=[setting])])}


def joined(found, jobs=None, gaps=(), text="", name=".github/workflows/deploy.yaml"):
    """The digest of the container, and why it is not known."""
    texts = [("s", name, text)] if text != "" else []
    said = list(connect_images({"c/x": found}, jobs or {}, gaps, SCOPE, lambda: texts))
    made = next((item[1] for item in said if isinstance(item, tuple)), found)
    return made.containers[0].digest, "; ".join(item.reason for item in said if isinstance(item, Gap))


@pytest.mark.parametrize(
    ("setting", "expected"),
    [
        ((WEB, "build", f"{WEB}@${{DIGEST}}"), "${DIGEST}"),
        (("web", "check", f"{WEB}@${{DIGEST}}"), "${DIGEST}"),
        (("image", "input", "$IMAGE"), ""),
        ((WEB, "input", "$IMAGE"), None),
        ((WEB, "tag", f"{WEB}:v2"), ""),
        (("ghcr.io/my-org/api", "build", "ghcr.io/my-org/api@${DIGEST}"), ""),
        ((WEB, "build", f"{WEB}@${{DIGEST}}", "stage"), ""),
        ((WEB, "build", f"{WEB}@${{DIGEST}}", "prod", "no manifest has it"), ""),
    ],
)
def test_a_job_hands_a_digest_over(setting, expected):
    """It counts for the image that it names, if it decides and production gets it."""
    assert joined(workload(), job(*setting))[0] == expected


LOST = Gap("job", "o/r#p", "permission denied", "test.unread")


@pytest.mark.parametrize(
    ("found", "expected"),
    [
        (workload(), None),
        (workload(f"{WEB}@{DIGEST}"), DIGEST),
        (workload(namespace="shop"), ""),
        (workload(own=False), ""),
    ],
)
def test_a_lost_pipeline_may_set_a_digest(found, expected):
    """What a job sets instead of one is asked of that job."""
    assert joined(found, gaps=[LOST])[0] == expected


def script(command, after="kubectl apply -k .", place="environment: production"):
    return f"jobs:\n  deploy:\n    {place}\n    steps:\n      - run: |\n          {command}\n          {after}\n"


SET = f"kustomize edit set image {WEB}"


@pytest.mark.parametrize(
    ("text", "by_tag", "by_digest"),
    [
        (script(f"{SET}@${{{{ needs.build.outputs.digest }}}}"), None, DIGEST),
        (script(f"kustomize edit set image web={WEB}@$DIGEST"), None, DIGEST),
        (script(f"kustomize edit set image \\\n            'other:v1' \\\n            '{WEB}=$IMAGE'"), None, None),
        (script(f"{SET}:$TAG"), "", None),
        (script(f"{SET}:$TAG", place="if: true"), "", DIGEST),
        (script(f"{SET}@$DIGEST", place="environment: staging"), "", DIGEST),
        (script(f"{SET}@$DIGEST", "git commit -am x && git push"), "", DIGEST),
        (script(f"{SET}@$DIGEST", "echo"), "", DIGEST),
        (script("kustomize edit set image"), "", DIGEST),
        (script(f"kubectl -n prod set image deployment/web web={WEB}@$DIGEST", "echo"), None, DIGEST),
        (script(f"kubectl set image deployment/web web={WEB}:$TAG", "echo"), "", None),
        (None, None, None),
    ],
)
def test_a_pipeline_that_is_not_judged_may_set_another_image(text, by_tag, by_digest):
    """Only where it applies the files itself: what it commits is what they say."""
    assert joined(workload(), text=text)[0] == by_tag
    assert joined(workload(f"{WEB}@{DIGEST}"), text=text)[0] == by_digest


def test_the_reason_names_the_pipeline():
    """As it is called in its repository."""
    assert (
        ".github/workflows/deploy.yaml, which is not supported, sets it"
        in joined(workload(), text=script(f"{SET}@$D"))[1]
    )


def test_the_hint_for_an_unreadable_pipeline_is_about_the_pipeline():
    lost = Gap("job", "o/r#p", "Invalid YAML.", "test.unread")
    hints = [
        item.hint
        for gaps, texts in (([lost], []), ([], [("s", "Jenkinsfile", None)]))
        for item in connect_images({"c/x": workload()}, {}, gaps, SCOPE, texts.copy)
        if isinstance(item, Gap)
    ]
    assert hints == ["Correct the pipeline or its source, so that it can be read."] * 2
