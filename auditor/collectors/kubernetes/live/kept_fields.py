"""The fields that are kept of each kind of object in a cluster. Nothing else is stored or evaluated.

To read another kind, add it to `../resources.py` and to KEPT_FIELDS. Name single values where you can, because a path
to a mapping keeps everything below it.
"""

from collections.abc import Mapping
from typing import Any

from auditor.analysis.kubernetes.objects import Object
from auditor.analysis.kubernetes.pods import ROLES
from auditor.collectors.kubernetes.engines import is_any_controller
from auditor.collectors.kubernetes.live import containers, delivery_fields, roles
from auditor.collectors.kubernetes.live.config_maps import select_settings
from auditor.collectors.kubernetes.live.field_rules import Rule, fields, keep, keep_without_secrets, select, withhold
from auditor.collectors.kubernetes.live.pods import GENERATION, INSTANTIATE, owner_of
from auditor.collectors.kubernetes.policy_kind import PolicyKind
from auditor.collectors.kubernetes.policy_kinds import POLICY_KINDS
from auditor.collectors.kubernetes.resources import RBAC
from auditor.readers.text.document import Document
from auditor.readers.text.json_locations import ResponseDocument

_ANNOTATIONS = (
    "argocd.argoproj.io/hook",
    "argocd.argoproj.io/tracking-id",
    "helm.sh/hook",
    "kustomize.toolkit.fluxcd.io/reconcile",
    "kyverno.io/last-request-time",
    "kyverno.io/verify-images",
    roles.INSTANCE,
    roles.RELEASE,
)
_MARKS: Rule = {"labels": keep, "annotations": dict.fromkeys(_ANNOTATIONS, keep)}
_IDENTITY = fields(
    "apiVersion kind metadata.name metadata.namespace",
    {"metadata.ownerReferences": fields("apiVersion kind name controller")},
)


def _object(*parts: str | Mapping[str, Rule]) -> dict[str, Rule]:
    """Return a rule for the name, labels, owners and needed annotations of an object, and for further `fields`."""
    return fields(_IDENTITY, {"metadata": _MARKS}, *parts)


# Workloads


def _select_image_volumes(volumes: Any) -> Any:
    return [select(each, fields("name image.reference")) for each in volumes or () if "image" in each]


_VOLUMES = {"volumes": _select_image_volumes}
_IMAGES = fields(_VOLUMES, dict.fromkeys(ROLES, fields("name image")))
_POD_SPEC = fields("serviceAccountName serviceAccount", _VOLUMES, dict.fromkeys(ROLES, containers.select_containers))
_TEMPLATE: Rule = {"metadata": _MARKS, "spec": _POD_SPEC}
_WORKLOAD = _object("spec.replicas", {"spec.template": _TEMPLATE})
_DEPLOYMENT = fields(_WORKLOAD, "status.availableReplicas status.observedGeneration")
_CONTROLLER = fields(
    _DEPLOYMENT,
    {"spec.template.spec.volumes": lambda volumes: select(volumes, fields("name image.reference configMap.name"))},
    {"spec.template.spec.containers": containers.select_controller_containers},
)
_STATUS = fields("name imageID", {"state.running": {}})
_STATUSES = {"status.initContainerStatuses status.containerStatuses status.ephemeralContainerStatuses": _STATUS}
_POD = _object("status.phase", {"spec": _POD_SPEC}, _STATUSES)
_OWNED_POD = fields(_IDENTITY, "metadata.labels status.phase", {"spec": _IMAGES}, _STATUSES)
_REVISION = fields(_IDENTITY, {"spec.template.spec": _IMAGES, "metadata.annotations": {INSTANTIATE: keep}})


def _select_deployment(item: Any) -> Any:
    """Return a Deployment. Only that of an admission controller has settings."""
    kept = select(item, _DEPLOYMENT)
    tree, name = ResponseDocument("", kept).tree(), item["metadata"]["name"]
    # Only the kind, the name and the images identify a controller, so the object needs no document.
    deployment = Object("apps", "v1", "Deployment", "", name, tree, Document("", "", b""))
    return select(item, _CONTROLLER) if is_any_controller(deployment) else kept


def _unless_owned(kind: str, rule: Rule, owned: Rule = _REVISION) -> Rule:
    """Return a rule that keeps less of an object that a workload created, because the workload is evaluated instead."""
    return lambda item: select(item, owned if owner_of(kind, item) else rule)


# Admission

_WEBHOOKS = _object(
    {
        "webhooks": fields(
            "name rules failurePolicy timeoutSeconds namespaceSelector objectSelector matchConditions",
            "clientConfig.service clientConfig.caBundle",
            {"clientConfig.url": keep_without_secrets},
        )
    }
)
_CONTEXT = fields("name configMap apiCall.urlPath variable.jmesPath")
_CHANGE = fields({"foreach.context targets.context": _CONTEXT, "*": withhold})
_UNCOMPARED = {
    "admissionregistration.k8s.io": fields("variables"),
    "kyverno.io": fields(
        "background rules.name rules.celPreconditions",
        {"rules.context": _CONTEXT, "rules.mutate rules.generate": _CHANGE},
    ),
}
"""API group -> fields below `spec` that are evaluated, but not compared with manifests."""


def _policy(kind: PolicyKind) -> Rule:
    spec = fields(*kind.compared_fields, _UNCOMPARED.get(kind.group, {}))
    return _object("metadata.generation", {"spec": spec, "status": _keep_leaves(kind.status_fields)})


def _keep_leaves(tree: Mapping[str, Any] | None) -> Rule:
    return keep if tree is None else {key: _keep_leaves(inner) for key, inner in tree.items()}


# Progressive delivery

_ANALYSIS = fields("*", {"args": keep_without_secrets, "analysisRunMetadata": keep})
_STRATEGY = fields(
    {
        "blueGreen": fields(
            "activeService previewService antiAffinity scaleDownDelayRevisionLimit",
            {"prePromotionAnalysis postPromotionAnalysis": _ANALYSIS},
        ),
        "canary": fields(
            "canaryService stableService antiAffinity maxSurge maxUnavailable pingPong dynamicStableScale",
            "scaleDownDelaySeconds replicaProgressThreshold steps.* steps.experiment.* steps.plugin.* trafficRouting.*",
            {
                "analysis steps.analysis steps.experiment.analyses": _ANALYSIS,
                "steps.plugin.config trafficRouting.plugins": keep_without_secrets,
            },
        ),
    }
)
_ROLLOUT = fields(
    _WORKLOAD,
    "spec.selector spec.workloadRef spec.analysis status.stableRS",
    "spec.minReadySeconds spec.progressDeadlineSeconds spec.revisionHistoryLimit",
    {"spec.strategy": _STRATEGY},
)
# The metrics of a run and of its template must keep the same fields, which show whether the template has changed since.
_PROVIDER = fields(
    "query queries formula metricDataQueries jsonPath method profile interval headers.key",
    "apiVersion aggregator insecure rangeQuery secretRef timeout timeoutSeconds",
    {"address url": keep_without_secrets, "spec.template.spec.containers": containers.select_metric_containers},
    {"authentication": {"*": withhold}},
)
_METRICS = fields(
    "name count interval initialDelay successCondition failureCondition",
    "failureLimit inconclusiveLimit consecutiveErrorLimit consecutiveSuccessLimit",
    {"provider.*": _PROVIDER},
)
_ANALYSIS_TEMPLATE = _object(
    "spec.dryRun spec.templates", {"spec.args": keep_without_secrets, "spec.metrics": _METRICS}
)
_ANALYSIS_RUN = fields(_ANALYSIS_TEMPLATE, "status.phase", {"status.metricResults": fields("dryRun successful failed")})
_CANARY = fields(
    "targetRef provider skipAnalysis suspend service.port",
    {
        "canaryAnalysis": {},
        "analysis": fields(
            "interval iterations match maxWeight stepWeight stepWeights threshold metrics.*",
            "webhooks.name webhooks.type webhooks.timeout webhooks.metadata.type",
            {"metrics.templateVariables": keep_without_secrets, "webhooks.url webhooks.metadata.cmd": withhold},
        ),
    },
)

_ROLE = fields(_IDENTITY, {"rules": fields(*roles.RULE_KEYS)})
_BINDING = fields(_IDENTITY, "roleRef.kind roleRef.name subjects.kind subjects.name subjects.namespace")

KEPT_FIELDS: dict[tuple[str, str], Rule] = {
    ("", "Namespace"): _object("metadata.uid"),
    ("", "ConfigMap"): _object({"data": select_settings}),
    ("", "Pod"): _unless_owned("Pod", _POD, _OWNED_POD),
    ("", "ReplicationController"): _WORKLOAD,
    ("apps", "Deployment"): _select_deployment,
    ("apps", "StatefulSet"): fields(_WORKLOAD, "metadata.generation status.observedGeneration status.updateRevision"),
    ("apps", "DaemonSet"): fields(_WORKLOAD, {"metadata.annotations": {GENERATION: keep}}),
    ("apps", "ReplicaSet"): _unless_owned("ReplicaSet", _WORKLOAD),
    ("batch", "Job"): _unless_owned("Job", fields(_WORKLOAD, "status.conditions.type status.conditions.status")),
    ("batch", "CronJob"): _object({"spec.jobTemplate.spec.template": _TEMPLATE}),
    ("coordination.k8s.io", "Lease"): _object(),
    ("autoscaling", "HorizontalPodAutoscaler"): _object("spec.scaleTargetRef spec.minReplicas"),
    ("keda.sh", "ScaledObject"): _object("spec.scaleTargetRef spec.minReplicaCount"),
    ("admissionregistration.k8s.io", "MutatingWebhookConfiguration"): _WEBHOOKS,
    ("admissionregistration.k8s.io", "ValidatingWebhookConfiguration"): _WEBHOOKS,
    **{(kind.group, kind.kind): _policy(kind) for kind in POLICY_KINDS},
    ("argoproj.io", "Rollout"): _ROLLOUT,
    ("argoproj.io", "AnalysisRun"): _ANALYSIS_RUN,
    ("argoproj.io", "AnalysisTemplate"): _ANALYSIS_TEMPLATE,
    ("argoproj.io", "ClusterAnalysisTemplate"): _ANALYSIS_TEMPLATE,
    ("flagger.app", "Canary"): _object({"spec": _CANARY}),
    ("flagger.app", "MetricTemplate"): _object(
        "spec.query spec.provider.type", {"spec.provider.address": keep_without_secrets}
    ),
    ("", "ServiceAccount"): _object(),
    (RBAC, "Role"): _ROLE,
    (RBAC, "ClusterRole"): _ROLE,
    (RBAC, "RoleBinding"): _BINDING,
    (RBAC, "ClusterRoleBinding"): _BINDING,
    **delivery_fields.build_rules(_IDENTITY),
    ("kappctrl.k14s.io", "App"): _object("spec.serviceAccountName"),
    # Admission controllers that are recognized, but not evaluated
    ("config.ratify.dev", "Verifier"): _object(),
    ("config.ratify.deislabs.io", "Verifier"): _object(),
    ("externaldata.gatekeeper.sh", "Provider"): _object(),
    ("portieris.cloud.ibm.com", "ClusterImagePolicy"): _object(),
    ("portieris.cloud.ibm.com", "ImagePolicy"): _object(),
    **{
        ("policies.kubewarden.io", f"{scope}AdmissionPolicy{group}"): _object("spec.module")
        for scope in ("", "Cluster")
        for group in ("", "Group")
    },
}
"""(API group, kind) -> what is kept of its objects."""

_DISCOVERY = fields("gitVersion groups.name groups.versions.version resources.name")
_LIST = fields("apiVersion kind metadata.continue")


def select_response(value: Any) -> dict[str, Any]:
    """Return the kept fields of a list, of API groups or of the version. A list of another kind loses its key `items`,
    so it counts as unread, not as empty.

    Raises LookupError, TypeError or AttributeError if the response has another form.
    """
    if "items" not in value:
        return dict(select(value, _DISCOVERY))
    kept: dict[str, Any] = select(value, _LIST)
    rule = KEPT_FIELDS.get((value["apiVersion"].rpartition("/")[0], value["kind"].removesuffix("List")))
    if rule is not None:
        kept["items"] = [_without_empty_parts(select(item, rule)) for item in value["items"] or ()]
    return kept


def _without_empty_parts(item: dict[str, Any]) -> dict[str, Any]:
    """Remove an empty `status`, which means that no controller has reported one, and empty annotations."""
    for holder, key in ((item, "status"), (item["metadata"], "annotations")):
        if not holder.get(key):
            holder.pop(key, None)
    return item
