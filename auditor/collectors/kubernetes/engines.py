"""The admission controllers: which are supported, and how to recognize their Deployments and webhooks."""

import re

from auditor.analysis.kubernetes.installation import controller_of_address
from auditor.analysis.kubernetes.objects import VALUES, Manifests, Object
from auditor.analysis.kubernetes.values import items
from auditor.analysis.vocabulary.controllers import ARGO_ROLLOUTS, CONNAISSEUR, ENGINES, KYVERNO, POLICY_CONTROLLER
from auditor.readers.text.yaml import Node

_NOT_JUDGED = {
    "cosigned.sigstore.dev": "cosigned",
    "config.ratify.deislabs.io": "Ratify",
    "config.ratify.dev": "Ratify",
    "externaldata.gatekeeper.sh": "Gatekeeper external data",
    "portieris.cloud.ibm.com": "Portieris",
}
"""API group -> admission controller that verifies images but is not supported."""
KYVERNO_WEBHOOKS = ("kyverno-resource-mutating-webhook-cfg", "kyverno-resource-validating-webhook-cfg")
KYVERNO_CONTROLLER = "kyverno-admission-controller"
KYVERNO_IMAGE_POLICIES = "ivpol."
"""Prefix of the names of Kyverno's webhooks for ImageValidatingPolicies."""
CONNAISSEUR_NAME = re.compile(r"(?i)connaisseur")
_CONTROLLER_SETTINGS = re.compile(r"^(kyverno|config-policy-controller|.{0,40}connaisseur.{0,40})$")
_IMAGES = {
    KYVERNO: re.compile(r"(?:^|/)kyverno/kyverno(?:[:@]|$)"),
    POLICY_CONTROLLER: re.compile(r"(?:^|/)policy-controller/policy-controller(?:[:@]|$)"),
    CONNAISSEUR: re.compile(r"(?:^|/)securesystemsengineering/connaisseur(?:[:@]|$)"),
}
"""Key -> expression for the image of the controller."""


def unsupported_controller(obj: Object) -> str:
    """Return the unsupported admission controller whose policy verifies images, "" for other objects."""
    is_policy = obj.kind.removeprefix("Cluster") in {"AdmissionPolicy", "AdmissionPolicyGroup"}
    if obj.group == "policies.kubewarden.io" and is_policy:
        return "Kubewarden" if "verify-image" in obj.node.raw_text_at("spec", "module") else ""
    return _NOT_JUDGED.get(obj.group, "")


def runs_controller(obj: Object, engine: str) -> bool:
    """Return whether an object is the Deployment of an admission controller. For Kyverno, its name is sufficient, but not
    required: a chart can change the name, and before 1.10 it was `kyverno`."""
    if not obj.is_a("apps", "Deployment"):
        return False
    if engine == KYVERNO and obj.name == KYVERNO_CONTROLLER:
        return True
    containers = items(obj.node, "spec", "template", "spec", "containers")
    return any(_IMAGES[engine].search(container.text_at("image")) for container in containers)


def is_connaisseur_config_map(obj: Object) -> bool:
    """Return whether an object is a ConfigMap that is named after Connaisseur."""
    return obj.is_a("", "ConfigMap") and CONNAISSEUR_NAME.search(obj.name) is not None


def connaisseur_values(obj: Object) -> Node | None:
    """Return the values of Connaisseur's chart in an object, None if it contains none."""
    if obj.kind != VALUES:
        return None
    return obj.node if obj.node.get("application") is not None else obj.node.get(CONNAISSEUR)


def may_belong_to_connaisseur(obj: Object) -> bool:
    """Return whether an object runs Connaisseur or may contain its configuration."""
    return is_connaisseur_config_map(obj) or connaisseur_values(obj) is not None or runs_controller(obj, CONNAISSEUR)


def is_any_controller(obj: Object) -> bool:
    """Return whether an object is the Deployment of any supported admission controller."""
    return obj.kind == "Deployment" and any(runs_controller(obj, engine) for engine in _IMAGES)


def find_controller(obj: Object) -> str:
    """Return the admission or rollout controller that an object runs, "" for other objects."""
    if not obj.is_a("apps", "Deployment"):
        return ARGO_ROLLOUTS if obj.is_a("argoproj.io", "RolloutManager") else ""
    engines = (name for name in ENGINES if runs_controller(obj, name))
    images = (each.text_at("image") for each in items(obj.node, "spec", "template", "spec", "containers"))
    return next(engines, "") or next(filter(None, map(controller_of_address, images)), "")


def find_installer(manifests: Manifests, engine: str) -> Object | None:
    """Return the object that installs the chart of a controller with partly unknown values, None if there is none."""
    return next((obj for obj in manifests.objects if obj.installs_controller == engine), None)


def configures_controller(name: str) -> bool:
    """Return whether a ConfigMap or Secret with this name contains settings of an admission controller."""
    return _CONTROLLER_SETTINGS.match(name) is not None
