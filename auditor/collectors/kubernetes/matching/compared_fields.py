"""The objects and fields that are compared between manifests and the cluster. Other fields do not affect results."""

from typing import Literal

from auditor.collectors.kubernetes.policy_kinds import POLICY_KINDS

Fields = dict[str, "Fields | None"]
"""Key -> fields below it, None for all. Applies to each entry of a list. `*` stands for any key."""


def _fields(*paths: str) -> Fields:
    """Return paths below `spec` as a tree."""
    tree: Fields = {}
    for path in paths:
        *outer, last = path.split(".")
        below = tree
        for key in outer:
            inner = below.setdefault(key, {})
            assert inner is not None, path
            below = inner
        below[last] = None
    return {"spec": tree}


_ANALYSIS = _fields(
    "args",
    "dryRun",
    "metrics.consecutiveErrorLimit",
    "metrics.consecutiveSuccessLimit",
    "metrics.count",
    "metrics.failureCondition",
    "metrics.failureLimit",
    "metrics.initialDelay",
    "metrics.interval",
    "metrics.provider.*.query",
    "metrics.successCondition",
    "templates",
)
_PODS = ("template.spec.containers.image", "template.spec.initContainers.image")
_WORKLOAD = _fields(*_PODS)

type Place = Literal["anywhere", "production"]
COMPARED_KINDS: dict[tuple[str, str], tuple[Place, Fields]] = {
    ("", "Namespace"): ("production", {"metadata": {"labels": None}}),
    **{
        (kind.group, kind.kind): (
            "anywhere" if kind.affects_other_namespaces else "production",
            _fields(*kind.compared_fields),
        )
        for kind in POLICY_KINDS
        if kind.compared_fields
    },
    ("apps", "Deployment"): ("production", _WORKLOAD),
    ("apps", "StatefulSet"): ("production", _WORKLOAD),
    ("apps", "DaemonSet"): ("production", _WORKLOAD),
    ("batch", "CronJob"): ("production", _fields(*(f"jobTemplate.spec.{path}" for path in _PODS))),
    ("argoproj.io", "Rollout"): (
        "production",
        _fields(
            *_PODS,
            "strategy.blueGreen.activeService",
            "strategy.blueGreen.postPromotionAnalysis",
            "strategy.blueGreen.prePromotionAnalysis",
            "strategy.blueGreen.previewService",
            "strategy.canary.analysis",
            "strategy.canary.canaryService",
            "strategy.canary.stableService",
            "strategy.canary.steps",
            "strategy.canary.trafficRouting",
            "workloadRef.kind",
            "workloadRef.name",
        ),
    ),
    ("argoproj.io", "AnalysisTemplate"): ("production", _ANALYSIS),
    ("argoproj.io", "ClusterAnalysisTemplate"): ("anywhere", _ANALYSIS),
    ("flagger.app", "Canary"): (
        "production",
        _fields(
            "analysis.interval",
            "analysis.iterations",
            "analysis.match",
            "analysis.maxWeight",
            "analysis.metrics",
            "analysis.stepWeight",
            "analysis.stepWeights",
            "analysis.threshold",
            "analysis.webhooks.name",
            "analysis.webhooks.type",
            "skipAnalysis",
            "suspend",
            "targetRef",
        ),
    ),
    ("flagger.app", "MetricTemplate"): ("production", _fields("provider.type", "query")),
}
"""(API group, kind) of an object -> in which namespaces it is compared, and which fields.

It does not contain the number of Pods, which autoscalers change, or objects with a short lifetime such as Jobs and
Pods.
"""

UNREAD = frozenset({"message", "messageExpression", "reason", "useCache"})
"""Keys that never affect results."""

# upstream: kyverno/kyverno config/crds/kyverno/kyverno.io_clusterpolicies.yaml, since 1.13
# upstream: sigstore/policy-controller pkg/apis/policy/v1beta1/clusterimagepolicy_defaults.go, since 0.5
FILLED_IN = {
    "admission": "true",
    "allowExistingViolations": "true",
    "applyRules": "All",
    "enabled": "true",
    "failurePolicy": "Fail",
    "hashAlgorithm": "sha256",
    "matchPolicy": "Equivalent",
    "method": "GET",
    "mode": "enforce|Kubernetes",
    "mutateDigest": "true",
    "name": r"authority-\d+",
    "required": "true",
    "scope": r"\*",
    "signatureAlgorithm": "sha256",
    "url": r"https://fulcio\.sigstore\.dev",
    "validationFailureAction": "[Aa]udit",
    "verifyDigest": "true",
}
"""Key -> expression for values that the API server or an admission controller adds as a default."""

ORDERED = frozenset({"steps", "stepWeights"})
"""Lists whose order matters."""
JOINED = frozenset({"containers", "initContainers", "labels"})
"""Lists and mappings to which the cluster adds entries. Only entries of the manifest are compared."""
TOOLS = r"(?:app\.kubernetes\.io|argocd\.argoproj\.io|helm\.sh|[a-z]+\.toolkit\.fluxcd\.io)/.*"
"""Matches labels that delivery tools add."""
