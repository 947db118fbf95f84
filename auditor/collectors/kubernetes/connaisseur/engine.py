"""Finds Connaisseur in manifests: its ConfigMaps or chart values, Deployment and webhook. Missing settings have the
defaults of the chart."""

from collections.abc import Iterator
from typing import Literal

from msgspec import Struct

from auditor.analysis.kubernetes.objects import Manifests, Object
from auditor.analysis.kubernetes.values import items
from auditor.analysis.vocabulary.controllers import CONNAISSEUR
from auditor.collectors.kubernetes.admission.attestors import KeyLookup
from auditor.collectors.kubernetes.admission.controllers import find_controller_deployment
from auditor.collectors.kubernetes.admission.webhooks import Webhook
from auditor.collectors.kubernetes.engines import (
    CONNAISSEUR_NAME,
    connaisseur_values,
    find_installer,
    is_connaisseur_config_map,
)
from auditor.model.place import At
from auditor.readers.text.document import Document
from auditor.readers.text.node_builder import parse_embedded
from auditor.readers.text.yaml import Node, TextError

LABEL = "securesystemsengineering.connaisseur/webhook"
FLAGS = {
    "DETECTION_MODE": "detectionMode",
    "AUTOMATIC_CHILD_APPROVAL": "automaticChildApproval",
    "RESOURCE_VALIDATION_MODE": "resourceValidationMode",
}


class FoundConfiguration(Struct, frozen=True):
    """A configuration in a manifest."""

    object: Object
    root: Node
    """Mapping that contains the validators and rules."""
    whole: bool
    """Whether `root` is the complete configuration of Connaisseur, not a part of the values of its chart."""


def configurations(manifests: Manifests) -> Iterator[FoundConfiguration]:
    """Return the configurations in ConfigMaps. If there are none, return those in the values of the chart."""
    rendered = []
    for obj in manifests.objects:
        value = obj.node.get("data", "config.yaml") if is_connaisseur_config_map(obj) else None
        root = _parse_configuration(value, obj.document)
        if root is not None and (root.get("validators") is not None or root.get("policy") is not None):
            rendered.append(FoundConfiguration(obj, root, whole=True))
    yield from rendered
    if rendered:
        return
    for obj in manifests.objects:
        values = connaisseur_values(obj)
        application = values.get("application") if values is not None else None
        if application is not None and (application.get("validators") or application.get("policy")):
            yield FoundConfiguration(obj, application, whole=False)


def find_invalid_configurations(manifests: Manifests) -> Iterator[Object]:
    """Return the ConfigMaps with a configuration that is not valid YAML."""
    for obj in manifests.objects:
        value = obj.node.get("data", "config.yaml") if is_connaisseur_config_map(obj) else None
        if value is not None and "validators" in value.text and _parse_configuration(value, obj.document) is None:
            yield obj


def _parse_configuration(value: Node | None, document: Document) -> Node | None:
    if value is None or value.kind != "scalar":
        return None
    try:
        documents = parse_embedded(value, document)
    except TextError:
        return None
    return documents[0] if len(documents) == 1 and documents[0].kind == "map" else None


class ConnaisseurSettings(Struct, frozen=True):
    """Settings of Connaisseur in a cluster."""

    at: At
    seen: bool
    """Whether a manifest contains the Deployment."""
    version: str
    certain: bool
    """Whether settings that no manifest contains have the defaults of the chart."""
    webhook: Webhook | None
    values: tuple[Object, Node] | None
    """Values of the chart, with their object."""
    flags: dict[str, tuple[str, At]]
    """Environment variable -> (value, location)."""

    def flag(self, name: str, default: str) -> str | None:
        """Return the value of a feature. None if a file that could not be read may set it."""
        return self.flags[name][0].lower() if name in self.flags else default if self.certain else None

    @property
    def mode(self) -> str:
        """Return `namespacedValidation.mode` from the values of the chart. The default is `ignore`."""
        values = self.values[1] if self.values is not None else None
        return (values and values.raw_text_at("application", "features", "namespacedValidation", "mode")) or "ignore"

    def failure_policy(self) -> tuple[Literal["Fail", "Ignore"] | None, str, At | None]:
        """Return (effective failure policy, reason, location if it is Ignore)."""
        if self.webhook is not None:
            policy = self.webhook.failure_policy
            at = self.webhook.failure_at if policy == "Ignore" else None
            return policy, f"the failure policy of the webhook is {policy}", at
        if self.values and (value := self.values[1].get("kubernetes", "webhook", "failurePolicy")) and value.text:
            if value.text == "Ignore":
                return "Ignore", "the values of the chart set Ignore", self.values[0].at(value)
            return "Fail", "the values of the chart set Fail", None
        if not self.certain:
            return None, "the webhook of Connaisseur may be in a file that could not be read", None
        return "Fail", "the default of the chart is Fail", None


def find_settings(manifests: Manifests, default: At) -> ConnaisseurSettings:
    deployment = find_controller_deployment(manifests, CONNAISSEUR)
    chart_values = [(obj, values) for obj in manifests.objects if (values := connaisseur_values(obj)) is not None]
    webhook = _webhook(manifests)
    return ConnaisseurSettings(
        at=deployment.at(default),
        seen=deployment.object is not None,
        version=deployment.version,
        certain=manifests.complete
        and find_installer(manifests, CONNAISSEUR) is None
        and (manifests.live is None or webhook is not None),
        webhook=webhook,
        values=chart_values[0] if chart_values else None,
        flags=dict(_flags(manifests, deployment.object, deployment.container, chart_values)),
    )


def _webhook(manifests: Manifests) -> Webhook | None:
    """Return the webhook of Connaisseur's service. The chart has a second configuration with this name that exists only
    during deletion."""
    for obj in manifests.objects:
        if not obj.is_a("admissionregistration.k8s.io", "MutatingWebhookConfiguration") or (
            "post-delete" in obj.node.raw_text_at("metadata", "annotations", "helm.sh/hook")
        ):
            continue
        for node in items(obj.node, "webhooks"):
            service = node.get("clientConfig", "service", "name")
            if CONNAISSEUR_NAME.search(service.text if service is not None else node.text_at("name")):
                return Webhook(obj, node)
    return None


def _flags(
    manifests: Manifests, deployment: Object | None, container: Node | None, chart_values: list[tuple[Object, Node]]
) -> Iterator[tuple[str, tuple[str, At]]]:
    """Return all values of features in the order of precedence: values of the chart, ConfigMap, Secret, environment of
    the container. The last one applies."""
    for obj, values in chart_values:
        for name, key in FLAGS.items():
            value = values.get("application", "features", key)
            if value is not None and value.kind == "scalar" and not value.is_null:
                yield name, (value.text, obj.at(value))
            environment_value = values.get("kubernetes", "deployment", "envs", name)
            if environment_value is not None and environment_value.kind == "scalar":
                yield name, (environment_value.text, obj.at(environment_value))
    for obj in manifests.objects:
        if is_connaisseur_config_map(obj):
            for name in FLAGS:
                value = obj.node.get("data", name)
                if value is not None and value.kind == "scalar":
                    yield name, (value.text, obj.at(value))
    lookup = KeyLookup(manifests.objects)
    for obj in manifests.objects:
        if obj.is_a("", "Secret") and CONNAISSEUR_NAME.search(obj.name):
            for name in FLAGS:
                secret = lookup.text("Secret", obj.namespace, obj.name, name)
                if secret is not None:
                    yield name, (secret.strip(), obj.at())
    for variable in items(container, "env"):
        name, value = variable.text_at("name"), variable.get("value")
        if deployment is not None and name in FLAGS and value is not None:
            yield name, (value.text, deployment.at(value))
