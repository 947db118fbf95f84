"""A digest that Kyverno may have added to a tag proves nothing, so the files of the workload decide."""

import copy

import msgspec
import pytest
import yaml

from auditor.collect.resolve.images_in_production import production_images
from tests import answering, auditing, real
from tests.collectors.kubernetes.api_server import BASE

ANSWERS = msgspec.yaml.decode((BASE / answering.NAME).read_bytes())
IMAGE, DIGEST = "ghcr.io/my-org/mail", f"sha256:{'a' * 64}"
PINNED = f"{IMAGE}:v1@{DIGEST}"
VERIFIED = {"kyverno.io/verify-images": f'{{"{IMAGE}@{DIGEST}":"pass"}}'}
MAIL = "default/prod/Deployment/mail"


def deployment(image, name="mail", **metadata):
    pod = {"spec": {"containers": [{"name": "mail", "image": image}]}}
    metadata = {"name": name, "namespace": "prod", **metadata}
    return {"apiVersion": "apps/v1", "kind": "Deployment", "metadata": metadata, "spec": {"template": pod}}


def find_list(answers, plural):
    return next(answer["items"] for key, answer in answers.items() if f"/{plural}?" in key)


def lay(folder, running, files=(), sources=(), webhook=None):
    """Write the example with a further running Deployment, further files and a changed mutating webhook."""
    auditing.lay(BASE, None, folder)
    answers, configuration = copy.deepcopy(ANSWERS), yaml.safe_load((folder / "auditor.yaml").read_text())
    find_list(answers, "deployments").append(running)
    find_list(answers, "mutatingwebhookconfigurations")[0]["webhooks"][0].update(webhook or {})
    configuration["sources"] |= sources
    for name, content in {answering.NAME: answers, "auditor.yaml": configuration, **dict(files)}.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_text(content if isinstance(content, str) else yaml.safe_dump(content))
    return folder


def read_statuses(report):
    """Return the status of the running workload, and the controls for digests that fail."""
    failed = {name for name in auditing.controls_with(report, "fail") if name.endswith(("_by_digest", "_digest"))}
    return auditing.statuses(report)["digests.running_by_digest", "implementation", MAIL], failed


def test_without_files_the_digest_is_unknown_and_its_image_is_still_read(tmp_path):
    evidence = auditing.consistent_evidence(lay(tmp_path / "tree", deployment(PINNED, annotations=VERIFIED)))
    report = auditing.judge(evidence)
    assert read_statuses(report) == ("unknown", set())
    [question] = [each for each in report.questions if each.id == "default#admitted-digests"]
    assert question.answers[0].text.startswith("Add the repository that deploys the workload")
    images = production_images(evidence.live.workload.items(), {}, {}, evidence.gaps, evidence.scope)
    assert (PINNED, "") in {(each.reference, each.why) for each in images}


@pytest.mark.parametrize("running", [deployment(PINNED), deployment(f"{IMAGE}@{DIGEST}", annotations=VERIFIED)])
def test_a_digest_that_kyverno_cannot_have_added_passes(tmp_path, running):
    """Kyverno keeps the tag, and adds its annotation."""
    assert read_statuses(auditing.audit(lay(tmp_path / "tree", running))) == ("pass", set())


@pytest.mark.parametrize(("namespace", "status"), [("prod", "unknown"), ("other", "pass")])
def test_the_webhook_of_an_image_validating_policy_counts_like_the_annotation(tmp_path, namespace, status):
    selector = {"matchLabels": {"kubernetes.io/metadata.name": namespace}}
    webhook = {"name": "ivpol.mutate.kyverno.svc-fail", "namespaceSelector": selector}
    assert read_statuses(auditing.audit(lay(tmp_path / "tree", deployment(PINNED), webhook=webhook)))[0] == status


@pytest.mark.parametrize(
    ("manifest", "expected"),
    [
        (deployment(PINNED), ("pass", set())),
        (deployment(f"{IMAGE}:v1"), ("pass", {"digests.workloads_by_digest"})),
        (deployment(PINNED, name="worker"), ("unknown", set())),
    ],
)
def test_the_manifest_of_this_workload_decides(tmp_path, manifest, expected):
    folder = lay(tmp_path / "tree", deployment(PINNED, annotations=VERIFIED), {"cluster/mail.yaml": manifest})
    assert read_statuses(auditing.audit(folder)) == expected


@pytest.mark.parametrize(
    ("values", "expected"),
    [
        ({"tag": "v1", "digest": DIGEST}, ("pass", set())),
        ({"tag": "v1"}, ("pass", {"digests.chart_renders_digest"})),
        ({"tag": "v1", "digest": ""}, ("unknown", set())),
    ],
)
def test_the_values_of_its_chart_decide(tmp_path, values, expected):
    """An empty value for the digest leaves the decision to a pipeline that was not read."""
    real.needs_helm()
    image = "{{ .Values.image.repository }}:{{ .Values.image.tag }}" + "@{{ .Values.image.digest }}" * (
        "digest" in values
    )
    files = {
        "chart/Chart.yaml": {"apiVersion": "v2", "name": "mail", "version": "1.0.0"},
        "chart/values.yaml": {"image": {"repository": IMAGE, **values}},
        "chart/templates/mail.yaml": yaml.safe_dump(deployment(image, "{{ .Release.Name }}"), width=200),
    }
    sources = {"helm": {"charts": [{"path": "chart"}]}}
    folder = lay(tmp_path / "tree", deployment(PINNED, annotations=VERIFIED), files, sources)
    assert read_statuses(auditing.audit(folder)) == expected


@pytest.mark.parametrize(("name", "status"), [("mail", "pass"), ("worker", "unknown")])
def test_the_job_that_sets_its_image_decides(tmp_path, name, status):
    target = f"deployment/{name} mail={IMAGE}:v1"
    job = {"runs-on": "ubuntu-latest", "steps": [{"run": f"kubectl -n prod set image {target}"}]}
    files = {".github/workflows/deploy.yml": {"on": "workflow_dispatch", "jobs": {"deploy": job}}}
    sources = {"github_actions": {"path": ".github/workflows"}}
    folder = lay(tmp_path / "tree", deployment(PINNED, annotations=VERIFIED), files, sources)
    assert read_statuses(auditing.audit(folder)) == (status, {"digests.deploy_by_digest"})
