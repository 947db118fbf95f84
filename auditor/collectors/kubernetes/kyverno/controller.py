"""Settings of the Kyverno controller: version, flags and ConfigMap. Settings that no manifest contains have their
defaults."""

import json
import re
from collections.abc import Iterator

from auditor.analysis.kubernetes.objects import Manifests, Object
from auditor.analysis.kubernetes.values import OPEN, items
from auditor.analysis.vocabulary.controllers import KYVERNO
from auditor.analysis.vocabulary.stages import names_other_environment
from auditor.collectors.kubernetes.engines import runs_controller
from auditor.collectors.kubernetes.kyverno.installation import (
    SETTINGS,
    Flags,
    Kyverno,
    assume_kyverno,
)
from auditor.model.place import At
from auditor.readers.text.images import tag_and_digest
from auditor.readers.text.yaml import Node, TextError, parse

SWITCHES = frozenset({"forceFailurePolicyIgnore", "enablePolicyException"})

_VERSION = re.compile(r"^v?([0-9]{1,3})\.([0-9]{1,3})(?:[.+-][A-Za-z0-9.+-]{0,60})?$")
# upstream: kyverno/kyverno pkg/toggle/toggle.go, since 1.9
VARIABLES = {"FLAG_FORCE_FAILURE_POLICY_IGNORE": "forceFailurePolicyIgnore"}
"""Environment variable -> flag that it sets if the flag is missing."""
_FLAG = re.compile(r"^--?([A-Za-z][A-Za-z0-9]{0,60})(?:=(.*))?$", re.DOTALL)


def find_kyverno(manifests: Manifests, default: At) -> Kyverno:
    """Return the settings of Kyverno. `default`: location for defaults."""
    deployments = production_objects([o for o in manifests.objects if runs_controller(o, KYVERNO)])
    deployment = next(iter(deployments), None)
    settings = _settings(manifests, deployment)
    installer = next(iter(production_objects([o for o in manifests.objects if o.installs_controller == KYVERNO])), None)
    if deployment is None:
        return assume_kyverno(manifests, default, settings, installer)
    image, version, number = _version(deployment)
    same = all(_version(other)[1] == version for other in deployments)
    return Kyverno(
        version=version if same else None,
        version_text=number if same else None,
        seen=deployment.generated != "part",
        certain=manifests.complete and deployment.generated != "part",
        at=deployment.at(image),
        flags=_common_flags([dict(_flags(candidate)) for candidate in deployments]),
        settings=settings,
        installer=installer if deployment.generated else None,
    )


def production_objects(objects: list[Object]) -> list[Object]:
    """Return the objects without those of other environments, according to their paths. If no others are left, return
    all."""
    return [o for o in objects if not any(map(names_other_environment, o.document.uri.split("/")))] or objects


def _version(deployment: Object) -> tuple[Node | None, tuple[int, int] | None, str | None]:
    """Return (node of the image, version, version as text)."""
    container = _container(deployment)
    image = container.get("image") if container is not None else None
    match = _VERSION.match(tag_and_digest(image.text)[0]) if image is not None and image.kind == "scalar" else None
    return image, (int(match[1]), int(match[2])) if match else None, match[0].removeprefix("v") if match else None


def _common_flags(several: list[Flags]) -> Flags:
    """Return the flags of a controller that several files install. Flags with different values are unknown."""
    flags = several[0]
    for other_flags in several[1:]:
        differing = {
            name for name in flags | other_flags if flags.get(name, ("",))[0] != other_flags.get(name, ("",))[0]
        }
        flags = flags | other_flags | {name: (OPEN, (flags | other_flags)[name][1]) for name in differing}
    return flags


def _container(deployment: Object) -> Node | None:
    containers = list(items(deployment.node, "spec", "template", "spec", "containers"))
    return next((c for c in containers if c.text_at("name") == "kyverno"), containers[0] if containers else None)


def _settings(manifests: Manifests, deployment: Object | None) -> Object | None:
    """Return the ConfigMap that the controller reads. An environment variable can change its name."""
    name, home = SETTINGS, deployment.namespace if deployment is not None else SETTINGS
    container = _container(deployment) if deployment is not None else None
    for variable in items(container, "env"):
        if variable.text_at("name") == "INIT_CONFIG":
            name = variable.raw_text_at("value") or name
    config_maps = [o for o in manifests.objects if o.is_a("", "ConfigMap") and o.name == name]
    return next((o for o in config_maps if o.namespace == home), config_maps[0] if config_maps else None)


def _flags(deployment: Object) -> Iterator[tuple[str, tuple[str, At]]]:
    """Return all flags in the order of precedence. The last one applies."""
    container = _container(deployment)
    if container is None:
        return
    for variable in items(container, "env"):
        if flag := VARIABLES.get(variable.text_at("name")):
            value = variable.get("value")
            yield flag, (value.text if value is not None else OPEN, deployment.at(variable))
    words = [word for key in ("command", "args") for word in container.children(key) if word.kind == "scalar"]
    for index, word in enumerate(words):
        match = _FLAG.match(word.text)
        if match is None:
            continue
        name, flag_value = str(match[1]), match[2]
        if flag_value is None and name not in SWITCHES and index + 1 < len(words):
            flag_value = words[index + 1].text
        yield name, ("true" if flag_value is None else str(flag_value), deployment.at(word))


def parse_json(text: str) -> Node | None:
    """Return JSON in a value of a ConfigMap as a tree, None if it is not valid JSON. Locations refer to the text."""
    try:
        json.loads(text)
        documents = parse(text)
    except ValueError, RecursionError, TextError:
        return None
    return documents[0] if documents else None
