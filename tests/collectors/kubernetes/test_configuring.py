"""What makes manifests those of a whole cluster, and what they leave to other places."""

import pytest

from auditor.analysis.kubernetes.objects import Manifests, Object
from auditor.collectors.kubernetes.cluster_scope import configures_cluster, unread_deployment
from auditor.evidence.context import CollectContext, RepositoryRoot
from auditor.model.configuration import Scope
from auditor.readers.text.document import Document
from auditor.readers.text.yaml import parse


def objects(*texts: str) -> Manifests:
    """Each `GROUP KIND NAMESPACE SPEC`."""
    found = []
    for number, text in enumerate(texts):
        group, kind, namespace, spec = text.split(" ", 3)
        node = parse(f"spec: {spec}")[0]
        document = Document("s", f"apps/{number}.yaml", b"")
        found.append(Object(group.strip("-"), "v1", kind, namespace.strip("-"), "x", node, document))
    return Manifests(objects=found)


DELIVERS = "argoproj.io Application argocd {source: {repoURL: 'https://github.com/my-org/fleet', path: %s}}"


@pytest.mark.parametrize(
    ("texts", "expected"),
    [
        (["apps Deployment prod {}", "- Namespace - {}"], False),
        (["argoproj.io Rollout prod {}", DELIVERS % "deploy"], False),
        (["kyverno.io ClusterPolicy - {}"], True),
        (["constraints.gatekeeper.sh K8sRequiredLabels - {}"], True),
        (["admissionregistration.k8s.io ValidatingAdmissionPolicy - {}"], True),
        (["apps Deployment kyverno {template: {spec: {containers: [{image: ghcr.io/kyverno/kyverno:v1}]}}}"], True),
        (["kustomize.toolkit.fluxcd.io Kustomization flux-system {path: ./apps}"], True),
        (["kustomize.toolkit.fluxcd.io Kustomization shop {path: ./deploy}"], False),
        (["argoproj.io AppProject argocd {}"], True),
        ([DELIVERS % "apps", DELIVERS % "deploy"], True),
        ([DELIVERS % "deploy", DELIVERS % "stage"], False),
    ],
)
def test_what_configures_a_cluster(texts, expected):
    """Not what one application brings along: its Namespace, its Application."""
    assert configures_cluster(objects(*texts)) is expected


SOURCE = "source.toolkit.fluxcd.io GitRepository flux-system {url: '%s'}"
RELEASE = "helm.toolkit.fluxcd.io HelmRelease prod {chart: {spec: {chart: %s}}}"


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        (SOURCE % "ssh://git@github.com/my-org/fleet.git", False),
        (SOURCE % "git@github.com:my-org/fleet", False),
        (SOURCE % "https://github.com/my-org/other", True),
        (SOURCE % "https://github.com/stefanprodan/podinfo", False),
        (SOURCE % "https://github.com/acme/admission-rules", True),
        (DELIVERS % "deploy", False),
        (RELEASE % "cert-manager", False),
        (RELEASE % "kyverno", False),
        (RELEASE % "kyverno-policies", True),
    ],
)
def test_what_may_hold_policies_elsewhere(tmp_path, text, expected):
    """Other repositories of the same owner, and what is called so."""
    place = RepositoryRoot("my-org/fleet", tmp_path, tmp_path, remote="github.com/my-org/fleet")
    context = CollectContext(tmp_path, "2026-11-24T14:30:00Z", Scope(organization="my-org"), [place])
    assert bool(unread_deployment(objects(text), context)) is expected
