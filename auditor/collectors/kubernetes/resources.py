"""The Kubernetes resources that `auditor` reads, and the facts that depend on each of them."""

from typing import NamedTuple

from auditor.analysis.kinds import ADMISSION_KINDS, ROLLOUT_KINDS
from auditor.collectors.kubernetes.policy_kinds import POLICY_KINDS

_ADMISSION = frozenset(ADMISSION_KINDS)
"""Kinds of fact that depend on policies. A mutating policy affects no other facts, because the cluster stores the
changed objects."""
_WORKLOADS = frozenset({"workload"})
_ROLLOUTS = frozenset({"workload", *ROLLOUT_KINDS})
_CONTROLLING = _ROLLOUTS | {"workload_refusal"}
"""A ban on Deployments must admit those that a Rollout or Canary controls."""
_RIGHTS = frozenset({"deployer"})
_SYNCS = frozenset({"delivery_sync"})
NOT_IN_FORCE = "admission_policy.not_in_force"
"""The only field that depends on the state of an admission controller."""


class Resource(NamedTuple):
    """A resource of the Kubernetes API."""

    group: str
    plural: str
    kind: str
    versions: tuple[str, ...]
    """Supported versions, preferred first."""
    hides: frozenset[str]
    """Kinds of fact that may be missing if the resource cannot be read."""
    names: tuple[str, ...] = ()
    """The only objects that are requested, () for all."""

    @property
    def qualified_name(self) -> str:
        """Return the name for `kubectl` and roles, such as `clusterpolicies.kyverno.io`."""
        return f"{self.plural}.{self.group}" if self.group else self.plural

    @property
    def is_read_by_namespace(self) -> bool:
        """Return whether single namespaces are read if the cluster refuses the whole list. A part of the workloads can
        prove a finding, but a part of the policies cannot."""
        return "workload" in self.hides and self.kind != "ClusterAnalysisTemplate"


RBAC = "rbac.authorization.k8s.io"
FLUX_SOURCES = "source.toolkit.fluxcd.io"
_HOOKS = "admissionregistration.k8s.io"
SETTINGS = ("kyverno", "config-policy-controller", "connaisseur-app-config", "connaisseur-env")
"""ConfigMaps of admission controllers. Others are not requested, because they may contain confidential data."""
HEALTH = "kyverno-health"
"""Lease that Kyverno renews while it runs."""

RESOURCES = (
    Resource("", "namespaces", "Namespace", ("v1",), _ADMISSION | {"namespace"}),
    Resource("", "configmaps", "ConfigMap", ("v1",), _ADMISSION, SETTINGS),
    Resource("", "pods", "Pod", ("v1",), _WORKLOADS),
    Resource("", "replicationcontrollers", "ReplicationController", ("v1",), _WORKLOADS),
    Resource("apps", "deployments", "Deployment", ("v1",), _ADMISSION | _ROLLOUTS),
    Resource("apps", "statefulsets", "StatefulSet", ("v1",), _ROLLOUTS),
    Resource("apps", "daemonsets", "DaemonSet", ("v1",), _ROLLOUTS),
    Resource("apps", "replicasets", "ReplicaSet", ("v1",), _WORKLOADS),
    Resource("batch", "jobs", "Job", ("v1",), _WORKLOADS),
    Resource("batch", "cronjobs", "CronJob", ("v1",), _WORKLOADS),
    Resource("coordination.k8s.io", "leases", "Lease", ("v1",), frozenset({NOT_IN_FORCE}), (HEALTH,)),
    Resource("autoscaling", "horizontalpodautoscalers", "HorizontalPodAutoscaler", ("v2", "v1"), _ROLLOUTS),
    Resource(_HOOKS, "mutatingwebhookconfigurations", "MutatingWebhookConfiguration", ("v1",), _ADMISSION),
    Resource(_HOOKS, "validatingwebhookconfigurations", "ValidatingWebhookConfiguration", ("v1",), _ADMISSION),
    *(Resource(kind.group, kind.plural, kind.kind, kind.requested_versions, _ADMISSION) for kind in POLICY_KINDS),
    Resource("argoproj.io", "rollouts", "Rollout", ("v1alpha1",), _CONTROLLING),
    Resource("argoproj.io", "analysisruns", "AnalysisRun", ("v1alpha1",), frozenset({"analysis.undecided"})),
    Resource("argoproj.io", "analysistemplates", "AnalysisTemplate", ("v1alpha1",), _ROLLOUTS),
    Resource("argoproj.io", "clusteranalysistemplates", "ClusterAnalysisTemplate", ("v1alpha1",), _ROLLOUTS),
    Resource("flagger.app", "canaries", "Canary", ("v1beta1",), _CONTROLLING),
    Resource("flagger.app", "metrictemplates", "MetricTemplate", ("v1beta1",), _ROLLOUTS),
    Resource("", "serviceaccounts", "ServiceAccount", ("v1",), _RIGHTS),
    *(
        Resource(RBAC, f"{kind.lower()}s", kind, ("v1",), _RIGHTS | {"cluster_user"})
        for kind in ("Role", "ClusterRole", "RoleBinding", "ClusterRoleBinding")
    ),
    Resource("kustomize.toolkit.fluxcd.io", "kustomizations", "Kustomization", ("v1", "v1beta2", "v1beta1"), _RIGHTS),
    Resource("helm.toolkit.fluxcd.io", "helmreleases", "HelmRelease", ("v2", "v2beta2", "v2beta1"), _RIGHTS),
    Resource("argoproj.io", "applications", "Application", ("v1alpha1",), _SYNCS),
    Resource("argoproj.io", "applicationsets", "ApplicationSet", ("v1alpha1",), _SYNCS),
    *(
        Resource(FLUX_SOURCES, plural, kind, ("v1", "v1beta2"), _SYNCS)
        for plural, kind in (
            ("gitrepositories", "GitRepository"),
            ("ocirepositories", "OCIRepository"),
            ("helmrepositories", "HelmRepository"),
            ("helmcharts", "HelmChart"),
        )
    ),
    Resource("kappctrl.k14s.io", "apps", "App", ("v1alpha1",), _RIGHTS),
    Resource("keda.sh", "scaledobjects", "ScaledObject", ("v1alpha1",), _ROLLOUTS),
    Resource("config.ratify.dev", "verifiers", "Verifier", ("v1beta1", "v1alpha1"), _ADMISSION),
    Resource("config.ratify.deislabs.io", "verifiers", "Verifier", ("v1beta1", "v1alpha1"), _ADMISSION),
    Resource("externaldata.gatekeeper.sh", "providers", "Provider", ("v1beta1", "v1alpha1"), _ADMISSION),
    Resource("portieris.cloud.ibm.com", "clusterimagepolicies", "ClusterImagePolicy", ("v1",), _ADMISSION),
    Resource("portieris.cloud.ibm.com", "imagepolicies", "ImagePolicy", ("v1",), _ADMISSION),
    *(
        Resource("policies.kubewarden.io", plural, kind, ("v1",), _ADMISSION)
        for plural, kind in (
            ("clusteradmissionpolicies", "ClusterAdmissionPolicy"),
            ("admissionpolicies", "AdmissionPolicy"),
            ("clusteradmissionpolicygroups", "ClusterAdmissionPolicyGroup"),
            ("admissionpolicygroups", "AdmissionPolicyGroup"),
        )
    ),
)
