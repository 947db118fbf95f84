"""Determines whether the policies of a running cluster are active: the admission controller applies them, is available,
and receives requests."""

from collections.abc import Callable, Iterable, Iterator
from datetime import UTC, datetime, timedelta

from msgspec import UNSET, structs

from auditor.analysis.kubernetes.objects import ManifestGap, Manifests, Object
from auditor.analysis.kubernetes.values import items
from auditor.analysis.vocabulary.controllers import CONNAISSEUR, ENGINES, KYVERNO
from auditor.collectors import Yielded
from auditor.collectors.kubernetes.admission.extent import Reason
from auditor.collectors.kubernetes.admission.webhooks import Webhook
from auditor.collectors.kubernetes.engines import runs_controller
from auditor.collectors.kubernetes.live.ca_bundles import parse_last_expiry
from auditor.collectors.kubernetes.live.webhooks import find_unread_webhooks, missing_webhook
from auditor.collectors.kubernetes.policy_kind import Release
from auditor.collectors.kubernetes.policy_kinds import find_kind
from auditor.collectors.kubernetes.resources import HEALTH, NOT_IN_FORCE
from auditor.model.facts.kubernetes import AdmissionPolicy
from auditor.model.gap import Gap
from auditor.model.record import Remark
from auditor.readers.text import times
from auditor.readers.text.yaml import Node, text_of

SILENCE = timedelta(seconds=100)
"""Kyverno sends itself a request every 10 seconds. After this time without requests, it considers its webhooks
broken."""
_HEARD = "kyverno.io/last-request-time"
_OF_REPORTS = "RBACPermissionsGranted"
"""Condition in the status of Kyverno's CEL policies that concerns background scans, not admission."""
_THEN = {"Fail": ", so every release is blocked", "Ignore": ", so every image is admitted"}
"""Failure policy -> consequence of an unavailable admission controller."""


# upstream: kyverno/kyverno pkg/controllers/policycache/controller.go, since 1.13
# upstream: kyverno/kyverno pkg/controllers/policystatus/controller.go, since 1.14
# upstream: sigstore/policy-controller pkg/reconciler/clusterimagepolicy/clusterimagepolicy.go, since 0.13
def problems_in_status(
    obj: Object, engine: str, *, verifies: bool, release: Release | None = None
) -> list[Remark] | None:
    """Return why an admission controller does not apply a policy, [] if it does. None if it has not reported a status.

    `verifies`: whether the policy has rules that verify images. `release`: of the admission controller, None if
    unknown. The status of a kind that it no longer supports is out of date.
    """
    name, status, kind = ENGINES[engine], obj.node.get("status"), find_kind(obj.group, obj.kind)
    if kind is not None and (reason := kind.reason_without_effect(release)):
        return [Remark(message=f"{name} does not apply it, because {reason}", at=obj.at())]
    if status is None:
        return None
    state = status.get("conditionStatus") or status  # CEL policies use `conditionStatus`
    conditions = [(condition.text_at("type"), condition) for condition in items(state, "conditions")]
    deciding = [
        (kind, condition.get("status"))
        for kind, condition in conditions
        if (kind == "Ready" if state is status else kind != _OF_REPORTS)
    ]
    ready = state.get("ready")
    if not deciding and ready is not None and (ready.text == "true" or not conditions):
        deciding = [("ready", ready)]
    for condition_type, value in deciding:
        if text_of(value).lower() == "false":
            message = f"{name} does not apply it, because {condition_type} is false in its status"
            return [Remark(message=message, at=obj.at(value))]
    if not deciding or any(text_of(value).lower() != "true" for _, value in deciding):
        return None
    generation = _number(obj.node.get("metadata", "generation"))
    for generation_node in (
        condition.get("observedGeneration") for condition in (status, *(condition for _, condition in conditions))
    ):
        if 0 < _number(generation_node) < generation:
            return [Remark(message=f"{name} still applies an older version of it", at=obj.at(generation_node))]
    count = status.get("rulecount", "verifyimages")
    if verifies and count is not None and count.text == "0":
        return [Remark(message=f"{name} finds no rule in it that verifies images", at=obj.at(count))]
    return []


def reasons_from_status(
    manifests: Manifests, obj: Object, engine: str, *, verifies: bool = True, release: Release | None = None
) -> list[Reason]:
    """Return the same as `problems_in_status` as reasons for a rule. The status in a manifest is ignored."""
    if manifests.live is None:
        return []
    remarks = problems_in_status(obj, engine, verifies=verifies, release=release if engine == KYVERNO else None)
    return [Reason(remark.message, remark.at) for remark in remarks or ()]


type _Engine = tuple[bool, list[Remark | ManifestGap | None], Remark | ManifestGap | None]
"""(whether the admission controller receives Pods, problems that prevent it from responding, problem that shows that it
receives no requests)."""


class ActivePolicies:
    """Determines for each policy of a running cluster whether it is active.

    `asking`: takes an admission controller and a kind of policy, and returns the webhooks that send Pods to it.
    `kyverno_release`: None if unknown.
    """

    def __init__(
        self,
        manifests: Manifests,
        identities: dict[int, str],
        asking: Callable[[str, str], list[Webhook]],
        kyverno_release: Release | None = None,
    ) -> None:
        self._manifests, self._asking, self._kyverno_release = manifests, asking, kyverno_release
        self._objects = {identities[id(obj)]: obj for obj in manifests.objects}
        self._engines: dict[tuple[str, str], _Engine] = {}

    def with_state(self, facts: Iterable[Yielded]) -> Iterator[Yielded]:
        """Return the facts. Policies that verify images also contain the reasons why they are not active."""
        for item in facts:
            identity, policy = ("", None) if isinstance(item, Gap) else item
            if not isinstance(policy, AdmissionPolicy) or not policy.verifies:
                yield item
                continue
            problems = list(self._policy_problems(self._objects[identity], policy))
            reasons = [problem for problem in problems if isinstance(problem, Remark)]
            doubt = (
                None if reasons else next((problem for problem in problems if isinstance(problem, ManifestGap)), None)
            )
            if doubt is not None:
                yield doubt.gap(NOT_IN_FORCE, identity)
            yield identity, structs.replace(policy, not_in_force=reasons if doubt is None else None)

    def _policy_problems(self, obj: Object, policy: AdmissionPolicy) -> Iterator[Remark | ManifestGap]:
        """Return why a policy is not active, and why this is unknown."""
        engine = policy.engine
        if _in_background(obj) or self._manifests.live is None:
            return
        release = self._kyverno_release if engine == KYVERNO else None
        status_problems = (
            problems_in_status(obj, engine, verifies=True, release=release) if engine != CONNAISSEUR else []
        )
        if status_problems is None:
            reason = f"{ENGINES[engine]} has not reported yet whether it applies the policy"
            hint = "If the policy is new, run the command again in a minute."
            yield ManifestGap(
                reason, obj.document.source, obj.node.line, hint, code="admission.unreported-policy", values=(engine,)
            )
        yield from status_problems or ()
        receives_pods, engine_problems, silent = self._engine(engine, policy.kind)
        if not receives_pods:
            unread = find_unread_webhooks(self._manifests)
            yield unread or Remark(message=missing_webhook(engine), at=self._manifests.live)
        then = _THEN.get(policy.failure_policy or "", "") if receives_pods else ""
        for problem in engine_problems:
            if isinstance(problem, Remark):
                blocks = then and policy.failure_policy == "Fail"
                yield structs.replace(
                    problem, message=problem.message + then, cause="blocks_releases" if blocks else UNSET
                )
                then = ""
            elif problem is not None:
                yield problem
        if silent is not None:
            yield silent

    def _engine(self, engine: str, kind: str) -> _Engine:
        """Return the state of an admission controller. It is determined once for each kind of policy."""
        if (engine, kind) not in self._engines:
            webhooks = self._asking(engine, kind)
            problems = [self._unavailable_controller(engine, webhooks), self._untrusted_webhook(engine, webhooks)]
            silence = self._missing_requests() if engine == KYVERNO else None
            self._engines[engine, kind] = (bool(webhooks), problems, silence)
        return self._engines[engine, kind]

    def _unavailable_controller(self, engine: str, asking: list[Webhook]) -> Remark | ManifestGap | None:
        """Return a problem if no replica of the controller is available.

        A controller with an unknown name is expected in the namespace of the webhook's service.
        """
        deployments = [obj for obj in self._manifests.objects if obj.is_a("apps", "Deployment")]
        controllers = [obj for obj in deployments if runs_controller(obj, engine)]
        homes = {webhook.node.text_at("clientConfig", "service", "namespace") for webhook in asking}
        counts = [
            _count_available_replicas(obj)
            for obj in controllers or [obj for obj in deployments if obj.namespace in homes]
        ]
        if any(counts) if controllers else counts and all(counts):
            return None
        if not controllers:
            reason = f"no Deployment in the cluster was recognized as the controller of {ENGINES[engine]}"
            return ManifestGap(reason, code="admission.unknown-controller", values=(engine,))
        if None in counts:
            reason = f"the cluster does not report whether a replica of the {ENGINES[engine]} controller is available"
            return ManifestGap(reason, code="admission.unknown-replicas", values=(engine,))
        at = controllers[0].at(
            controllers[0].node.get("status", "availableReplicas") or controllers[0].node.get("status")
        )
        return Remark(message=f"no replica of the {ENGINES[engine]} controller is available", at=at)

    def _untrusted_webhook(self, engine: str, asking: list[Webhook]) -> Remark | None:
        """Return a problem if the API server does not trust the certificate of the webhook."""
        for webhook in asking:
            client = webhook.node.get("clientConfig")
            bundle = client.get("caBundle") if client is not None else None
            if client is None or (not text_of(bundle) and client.get("service") is None):
                continue  # a public certificate is sufficient
            reason = _certificate_problem(text_of(bundle), self._moment(webhook.object))
            if reason:
                message = f"the `caBundle` of the {ENGINES[engine]} webhook {reason}"
                return Remark(message=message, at=webhook.object.at(bundle or client))
        return None

    # upstream: kyverno/kyverno pkg/controllers/webhook/controller.go, since 1.13
    def _missing_requests(self) -> Remark | ManifestGap | None:
        """Return a problem if Kyverno has received no requests for too long. Older versions do not report this."""
        for manifest_gap in self._manifests.unread:
            if NOT_IN_FORCE in (manifest_gap.hides or ()):
                return manifest_gap
        homes = {o.namespace for o in self._manifests.objects if runs_controller(o, KYVERNO)}
        for lease in self._manifests.objects:
            if not lease.is_a("coordination.k8s.io", "Lease") or lease.name != HEALTH:
                continue
            if homes and lease.namespace not in homes:
                continue  # left over from a removed installation
            heard = lease.node.get("metadata", "annotations", _HEARD)
            try:
                last, read_at = times.parse_time(text_of(heard)), self._moment(lease)
            except ValueError:
                reason = f"lease `{HEALTH}` does not show when Kyverno last received a request"
                return ManifestGap(reason, lease.document.source, code="kyverno.unknown-health")
            if read_at - last > SILENCE:
                message = f"Kyverno last received a request at {times.format_time(last.astimezone(UTC))}, more than 100 seconds"
                return Remark(message=f"{message} before the cluster was read", at=lease.at(heard))
        return None

    def _moment(self, obj: Object) -> datetime:
        """Return when the cluster returned an object."""
        return times.parse_time(self._manifests.response_times[obj.document.source])


def _in_background(obj: Object) -> bool:
    """Return whether a policy does not apply at admission."""
    evaluation = obj.node.get("spec", "evaluation")
    return evaluation is not None and (
        evaluation.text_at("mode") not in {"", "Kubernetes"} or evaluation.text_at("admission", "enabled") == "false"
    )


def _count_available_replicas(deployment: Object) -> int | None:
    """Return the number of available replicas, None if it is not reported yet."""
    status = deployment.node.get("status")
    if status is None or not status.entries:
        return None
    return _number(status.get("availableReplicas"))


def _certificate_problem(bundle: str, moment: datetime) -> str:
    """Return why the API server cannot trust a certificate with this `caBundle`, "" if it can."""
    if not bundle:
        return "is empty"
    try:
        last = parse_last_expiry(bundle)
    except ValueError:
        return "contains no valid certificate"
    return f"expired at {times.format_time(last)}" if last < moment else ""


def _number(node: Node | None) -> int:
    return int(node.text) if node is not None and node.tag == "int" else 0
