"""Settings of policy-controller. Settings that no manifest contains have their defaults.

Its webhooks match namespaces with the label `policy.sigstore.dev/include: "true"`. At runtime, the controller adds the
resources (CREATE and UPDATE of Pods and of pods/ephemeralcontainers), and excludes namespaces with the label
`webhooks.knative.dev/exclude`.
"""

import re
from collections.abc import Iterator
from typing import Literal

from msgspec import Struct

from auditor.analysis.kubernetes.objects import Manifests, Object
from auditor.analysis.kubernetes.values import items
from auditor.analysis.vocabulary.controllers import POLICY_CONTROLLER
from auditor.collectors.kubernetes.admission.controllers import find_controller_deployment
from auditor.collectors.kubernetes.admission.exemptions import PossibleExemption
from auditor.collectors.kubernetes.admission.extent import YES, Applicability, never, uncertain
from auditor.collectors.kubernetes.admission.selectors import NamespaceView
from auditor.collectors.kubernetes.admission.webhooks import Webhook, label_exemption
from auditor.collectors.kubernetes.engines import find_installer
from auditor.collectors.kubernetes.namespaces import labels_of
from auditor.model.place import At
from auditor.readers.text.yaml import Node, text_of

INCLUDE, EXCLUDE = "policy.sigstore.dev/include", "webhooks.knative.dev/exclude"
WEBHOOK = "policy.sigstore.dev"
SETTINGS, HOME = "config-policy-controller", "cosign-system"
DEFAULT_TIMEOUT = 25
"""Default timeout of the webhooks in seconds."""
type NoMatch = Literal["deny", "warn", "allow"]
_FLAG = re.compile(r"^--?webhook-name(?:=(.*))?$")


class PolicyController(Struct, frozen=True):
    """Settings of policy-controller in a cluster."""

    at: At
    """Location of the image, or of the default."""
    seen: bool
    """Whether a manifest contains the Deployment."""
    certain: bool
    """Whether settings that no manifest contains have their defaults. Otherwise a file that could not be read, or
    `installer`, may set them."""
    version: str
    home: str
    """Namespace of the controller."""
    webhook: Webhook | None
    misnamed: Object | None
    """Webhook configuration without a webhook of the expected name. The controller then receives no requests."""
    settings: Object | None
    installer: Object | None
    """Object that installs the chart with values that are partly unknown."""
    namespaces: dict[str, Object]
    live: bool = False
    """Whether the settings come from a running cluster."""

    @property
    def hidden(self) -> str:
        """Return why settings are unknown."""
        if self.installer is not None:
            return f"{self.installer.kind} `{self.installer.name}` installs policy-controller with settings that are not read here"
        if self.live:
            return "the cluster has no webhook for policy-controller"
        return "the webhook or the settings of policy-controller may be in a file that could not be read"

    def sees(self, view: NamespaceView) -> Applicability:
        """Return whether the controller receives Pods of a namespace."""
        reason = f'has not opted in to policy-controller, because it has no label `{INCLUDE}: "true"`'
        if self.misnamed is not None:
            return never(
                "the webhook of policy-controller has a different name than its configuration, so it receives no requests",
                self.misnamed.at(),
            )
        if self.webhook is not None:
            return self.webhook.takes_in(view, "is not selected by the webhook of policy-controller")
        if not self.certain:
            return uncertain(self.hidden)
        if view.label(INCLUDE) == "true":
            return YES
        if view.knows(INCLUDE):
            shown = self.namespaces.get(view.name)
            return never(
                f"namespace `{view.name}` {reason}",
                shown.at(shown.node.get("metadata")) if shown is not None else self.at,
            )
        return uncertain(
            f"policy-controller applies only to namespaces with label `{INCLUDE}`, and no manifest shows the labels of `{view.name}`"
        )

    def failure_policy(self) -> tuple[Literal["Fail", "Ignore"] | None, str, At | None]:
        """Return (effective failure policy, reason, location) of the validating webhook."""
        if self.webhook is not None:
            policy = self.webhook.failure_policy
            reason = f"the failure policy of the webhook is {policy}"
            if self.webhook.node.get("failurePolicy") is None:
                reason = f"the webhook has no failure policy, and the default is {policy}"
            return policy, reason, self.webhook.failure_at if policy == "Ignore" else None
        if not self.certain:
            return None, self.hidden, None
        return "Fail", "the default of the webhook is Fail", None

    def no_match(self) -> tuple[NoMatch | None, At]:
        """Return what happens to images that match no policy, with the location of the setting. Unknown values mean
        deny."""
        if self.settings is None:
            return ("deny" if self.certain else None), self.at
        value = self.settings.node.get("data", "no-match-policy")
        actions: dict[str, NoMatch] = {"allow": "allow", "warn": "warn"}
        return actions.get(text_of(value), "deny"), self.settings.at(value)

    def fails_without_authorities(self) -> bool:
        """Return whether policies without authorities are rejected. This is the default."""
        value = self.settings.node.text_at("data", "fail-on-empty-authorities") if self.settings is not None else ""
        return value.lower() not in {"false", "f", "0"}

    def exemptions(self, cluster: str, identities: dict[int, str]) -> Iterator[PossibleExemption]:
        """Return what the webhook excludes, and the namespaces that opt out."""
        if self.webhook is not None:
            yield from self.webhook.exemptions(identities[id(self.webhook.object)], POLICY_CONTROLLER)
        for name, obj in self.namespaces.items():
            if EXCLUDE in labels_of(obj):
                identity = f"{cluster}/Namespace/{name}"
                yield label_exemption(identity, obj, EXCLUDE, POLICY_CONTROLLER, "policy-controller")


def find_controller(manifests: Manifests, default: At) -> PolicyController:
    """Return the settings of policy-controller. `default`: location for defaults."""
    deployment = find_controller_deployment(manifests, POLICY_CONTROLLER)
    home = (deployment.object.namespace if deployment.object is not None else "") or HOME
    installer = find_installer(manifests, POLICY_CONTROLLER)
    configurations = (
        o for o in manifests.objects if o.is_a("admissionregistration.k8s.io", "ValidatingWebhookConfiguration")
    )
    configuration = next((o for o in configurations if o.name == _webhook_name(deployment.container)), None)
    settings = [o for o in manifests.objects if o.is_a("", "ConfigMap") and o.name == SETTINGS]
    return PolicyController(
        at=deployment.at(default),
        seen=deployment.object is not None,
        certain=manifests.complete and installer is None and (manifests.live is None or configuration is not None),
        version=deployment.version,
        home=home,
        webhook=_webhook(configuration),
        misnamed=configuration if _webhook(configuration) is None else None,
        settings=next((o for o in settings if o.namespace == home), settings[0] if settings else None),
        installer=installer,
        namespaces={o.name: o for o in manifests.objects if o.is_a("", "Namespace")},
        live=manifests.live is not None,
    )


def _webhook(configuration: Object | None) -> Webhook | None:
    """Return the webhook with the name of the configuration. The controller updates only this one."""
    if configuration is None:
        return None
    named = (node for node in items(configuration.node, "webhooks") if node.raw_text_at("name") == configuration.name)
    return next((Webhook(configuration, node) for node in named), None)


def _webhook_name(container: Node | None) -> str:
    words = [*container.children("command"), *container.children("args")] if container is not None else []
    for index, word in enumerate(words):
        match = _FLAG.match(word.text) if word.kind == "scalar" else None
        if match is not None:
            return match[1] if match[1] is not None else words[index + 1].text if index + 1 < len(words) else WEBHOOK
    return WEBHOOK
