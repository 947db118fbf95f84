"""A workload gets the same marks as a plain manifest, in a kustomization and in a chart."""

import json

import pytest

from tests import auditing
from tests.helpers.repositories import git

pytestmark = pytest.mark.helm

PINNED = f"ghcr.io/my-org/pay@sha256:{'5e' * 32}"
BY_TAG = "ghcr.io/my-org/pay:latest"
ARGO = "argoproj.io/v1alpha1"
APPLICATION = {
    "apiVersion": ARGO,
    "kind": "Application",
    "metadata": {"name": "pay", "namespace": "argocd"},
    "spec": {
        "project": "default",
        "source": {"repoURL": "https://github.com/my-org/gitops.git", "path": "prod/pay", "targetRevision": "main"},
        "destination": {"server": "https://kubernetes.default.svc", "namespace": "till"},
        "syncPolicy": {"automated": {"prune": True, "selfHeal": True}},
    },
}
MAIN = {"name": "main", "image": "IMAGE"}
POD = {"containers": [MAIN]}
TEMPLATE = {"template": {"spec": POD}}


def workload(version: str, kind: str, spec: dict, name: str = "worker") -> dict:
    """Return an object without a namespace, which the delivery or the kustomization must supply."""
    return {"apiVersion": version, "kind": kind, "metadata": {"name": name}, "spec": spec}


def workflow(template: dict, kind: str = "Workflow") -> dict:
    return workload(ARGO, kind, {"templates": [{"name": "main", **template}]})


PAY = workload("apps/v1", "Deployment", TEMPLATE, "pay")
OTHER = {"name": "other", "image": PINNED}
JOBS = {
    "Pod": workload("v1", "Pod", POD),
    "Job": workload("batch/v1", "Job", TEMPLATE),
    "CronJob": workload("batch/v1", "CronJob", {"jobTemplate": {"spec": TEMPLATE}}),
    "ScaledJob": workload("keda.sh/v1alpha1", "ScaledJob", {"jobTargetRef": TEMPLATE}),
    "Workflow": workflow({"container": MAIN}),
    "WorkflowTemplate": workflow({"script": MAIN}, "WorkflowTemplate"),
    "CronWorkflow": workload(ARGO, "CronWorkflow", {"workflowSpec": workflow({"container": MAIN})["spec"]}),
}
WORKLOADS = JOBS | {
    "Deployment": workload("apps/v1", "Deployment", TEMPLATE),
    "StatefulSet": workload("apps/v1", "StatefulSet", TEMPLATE),
    "ReplicationController": workload("v1", "ReplicationController", TEMPLATE),
    "DeploymentConfig": workload("apps.openshift.io/v1", "DeploymentConfig", TEMPLATE),
    "Knative Service": workload("serving.knative.dev/v1", "Service", TEMPLATE),
    "init container": workload("v1", "Pod", {"initContainers": [MAIN], "containers": [OTHER]}),
    "workflow sidecar": workflow({"container": OTHER, "sidecars": [MAIN]}),
    "workflow container set": workflow({"containerSet": POD}),
    "inline step": workflow({"steps": [[{"name": "first", "inline": {"container": MAIN}}]]}),
    "inline task": workflow({"dag": {"tasks": [{"name": "first", "inline": {"script": MAIN}}]}}),
}


def render(obj: dict, image: str) -> str:
    return json.dumps(obj, indent=1).replace("IMAGE", image)


def as_manifests(objects: dict[str, tuple[dict, str]]) -> dict[str, str]:
    return {name: render(obj, image) for name, (obj, image) in objects.items()}


def as_kustomization(objects: dict[str, tuple[dict, str]]) -> dict[str, str]:
    return as_manifests(objects) | {"kustomization.yaml": f"namespace: till\nresources: {list(objects)}\n"}


def as_chart(objects: dict[str, tuple[dict, str]]) -> dict[str, str]:
    keys = {name: name.removesuffix(".yaml") for name in objects}
    return {
        "Chart.yaml": "apiVersion: v2\nname: pay\nversion: 1.0.0\n",
        "values.yaml": "".join(f"{keys[name]}: {image}\n" for name, (_, image) in objects.items()),
        **{f"templates/{name}": render(obj, f"{{{{ .Values.{keys[name]} }}}}") for name, (obj, _) in objects.items()},
    }


def audit_marks(root, files: dict[str, str], pattern: str = "ghcr.io/my-org/*") -> dict[str, str]:
    """Return prerequisite -> overall mark, if an Application applies a folder with these files."""
    scope = {"production": {"namespaces": ["till"], "images": sorted({"ghcr.io/my-org/*", pattern})}}
    texts = {
        "auditor.yaml": json.dumps({"organization": "my-org", "scope": scope}),
        "apps/pay.yaml": json.dumps(APPLICATION, indent=1),
        **{f"prod/pay/{name}": text for name, text in files.items()},
    }
    for name, text in texts.items():
        (root / name).parent.mkdir(parents=True, exist_ok=True)
        (root / name).write_text(text)
    git(root, "init", "-q", "-b", "main")
    git(root, "remote", "add", "origin", APPLICATION["spec"]["source"]["repoURL"])
    return auditing.audit(root).readiness.overall


def audit_forms(root, worker: dict, image: str, pattern: str = "ghcr.io/my-org/*") -> dict[str, str]:
    """Return the marks of a correct Deployment with a second workload, after asserting that all forms agree."""
    objects = {"pay.yaml": (PAY, PINNED), "worker.yaml": (worker, image)}
    forms = (as_manifests, as_kustomization, as_chart)
    marks = {form.__name__: audit_marks(root / form.__name__, form(objects), pattern) for form in forms}
    assert marks == dict.fromkeys(marks, marks["as_chart"])
    return marks["as_chart"]


@pytest.mark.parametrize("name", WORKLOADS)
def test_an_image_without_a_digest_fails_in_each_form(tmp_path, name):
    assert audit_forms(tmp_path, WORKLOADS[name], BY_TAG)["digests"] == "fail"


@pytest.mark.parametrize("name", ["Deployment", "ScaledJob", "CronWorkflow", "Knative Service"])
def test_an_image_with_a_digest_passes_in_each_form(tmp_path, name):
    assert audit_forms(tmp_path, WORKLOADS[name], PINNED)["digests"] == "pass"


@pytest.mark.parametrize(
    ("pattern", "image"),
    [
        ("docker.io/tillco/*", "tillco/worker:1.4.0"),
        ("tillco/*", "docker.io/tillco/worker:1.4.0"),
        ("quay.io/till-[ab]/*", "quay.io/till-a/worker:1.4.0"),
    ],
)
def test_a_pattern_selects_the_same_first_party_images_in_each_form(tmp_path, pattern, image):
    assert audit_forms(tmp_path, WORKLOADS["Deployment"], image, pattern)["digests"] == "fail"


@pytest.mark.parametrize("form", [as_manifests, as_kustomization, as_chart])
@pytest.mark.parametrize("name", ["CronJob", "ScaledJob", "CronWorkflow"])
def test_a_service_with_only_a_job_is_found_and_needs_no_rollout(tmp_path, name, form):
    marks = audit_marks(tmp_path, form({"worker.yaml": (JOBS[name], BY_TAG)}))
    assert (marks["digests"], marks["rollouts"]) == ("fail", "not_applicable")


@pytest.mark.parametrize(
    ("name", "change", "mark"),
    [
        ("ScaledJob", "images: [{name: ghcr.io/my-org/pay, newTag: latest}]", "fail"),
        ("Knative Service", "images: [{name: ghcr.io/my-org/pay, newTag: latest}]", "fail"),
        ("ScaledJob", "patches: [{path: missing.yaml, target: {kind: ScaledJob}}]", "unknown"),
        ("CronWorkflow", "patches: [{path: missing.yaml, target: {kind: CronWorkflow}}]", "unknown"),
    ],
)
def test_a_kustomization_changes_workloads_of_any_kind(tmp_path, name, change, mark):
    files = as_kustomization({"worker.yaml": (WORKLOADS[name], PINNED)})
    files["kustomization.yaml"] += f"{change}\n"
    assert audit_marks(tmp_path, files)["digests"] == mark


def test_a_workload_that_cannot_be_parsed_prevents_a_pass(tmp_path):
    files = as_kustomization({"pay.yaml": (PAY, PINNED), "worker.yaml": (JOBS["CronWorkflow"], BY_TAG)})
    files["worker.yaml"] = files["worker.yaml"].removesuffix("}")
    assert audit_marks(tmp_path, files)["digests"] == "unknown"
