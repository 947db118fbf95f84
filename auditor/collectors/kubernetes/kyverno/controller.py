"""Settings of the Kyverno controller: version, flags and ConfigMap. Settings that no manifest contains have their
defaults."""

from __future__ import annotations

import json
import re
from collections.abc import Iterator

from msgspec import Struct

from auditor.analysis.kubernetes.objects import Manifests, Object
from auditor.analysis.kubernetes.values import OPEN, is_open, items
from auditor.analysis.production.names import names_other_environment
from auditor.collectors.kubernetes.engines import KYVERNO, is_kyverno_controller
from auditor.model.place import At
from auditor.readers.text.images import DEFAULT_REGISTRY, tag_and_digest
from auditor.readers.text.regex import compile_lazily
from auditor.readers.text.yaml import Node, TextError, parse

ASSUMED_VERSION = (1, 19)
PER_RULE_ACTIONS = (1, 19)
"""First version in which each rule has its own action and ImageValidatingPolicies use the settings for digests."""
SETTINGS = "kyverno"
_SWITCHES = frozenset({"forceFailurePolicyIgnore", "enablePolicyException"})

_VERSION = compile_lazily(r"^v?([0-9]{1,3})\.([0-9]{1,3})(?:[.+-][A-Za-z0-9.+-]{0,60})?$")
# upstream: kyverno/kyverno pkg/toggle/toggle.go, since 1.9
VARIABLES = {"FLAG_FORCE_FAILURE_POLICY_IGNORE": "forceFailurePolicyIgnore"}
"""Environment variable -> flag that it sets if the flag is missing."""
_FLAG = compile_lazily(r"^--?([A-Za-z][A-Za-z0-9]{0,60})(?:=(.*))?$", re.DOTALL)


Flags = dict[str, tuple[str, At]]
"""Name -> (value, location)."""


class Kyverno(Struct, frozen=True):
    """Settings of Kyverno in a cluster."""

    version: tuple[int, int] | None
    """None if unknown."""
    version_text: str | None
    seen: bool
    """Whether a manifest contains the Deployment."""
    certain: bool
    """Whether all settings are known, because no file that could not be read may contain them."""
    at: At
    flags: Flags = {}
    settings: Object | None = None
    installer: Object | None = None
    """Object that installs the chart with values that are partly unknown."""
    lenient: str = ""
    """Why a running cluster admits requests when Kyverno is unavailable, whatever the policies set. "" if it does
    not."""

    @property
    def assumed(self) -> bool:
        return not self.seen

    def modes(self) -> tuple[bool, ...]:
        """Return the ways in which actions may be interpreted: True for version 1.19 and later. Both if the version is
        unknown."""
        return (True, False) if self.version is None else (self.version >= PER_RULE_ACTIONS,)

    def is_set(self, flag: str, *, default: bool = False) -> bool | None:
        """Return the value of a Boolean flag. None if a file that could not be read may set it."""
        value = self.text(flag)
        if value is None:
            return None
        return value.lower() in {"true", "1", "t"} if flag in self.flags else default

    def text(self, flag: str) -> str | None:
        """Return the value of another flag, "" if it is not set. None if the value is unknown."""
        if flag in self.flags:
            return None if is_open(self.flags[flag][0]) else self.flags[flag][0]
        return "" if self.certain or self.seen else None

    def setting(self, key: str) -> tuple[str, Node] | None:
        """Return a value of the ConfigMap with its node, None if it is not set."""
        value = self.settings.node.get("data", key) if self.settings is not None else None
        return (value.text, value) if value is not None and value.kind == "scalar" and not value.is_null else None

    @property
    def default_registry(self) -> str:
        setting = self.setting("defaultRegistry")
        return setting[0] if setting is not None and setting[0] else DEFAULT_REGISTRY

    @property
    def adds_registry(self) -> bool:
        setting = self.setting("enableDefaultRegistryMutation")
        return setting is None or setting[0].lower() not in {"false", "f", "0"}


def find_kyverno(manifests: Manifests, default: At) -> Kyverno:
    """Return the settings of Kyverno. `default`: location for defaults."""
    deployments = production_objects(
        [o for o in manifests.objects if is_kyverno_controller(o.group, o.kind, o.name, o.node)]
    )
    deployment = next(iter(deployments), None)
    settings = _settings(manifests, deployment)
    installer = next(iter(production_objects([o for o in manifests.objects if o.installs_controller == KYVERNO])), None)
    if deployment is None:
        complete = manifests.complete and installer is None
        text = ".".join(map(str, ASSUMED_VERSION)) if complete else None
        return Kyverno(
            ASSUMED_VERSION if complete else None,
            text,
            seen=False,
            certain=complete,
            at=default,
            settings=settings,
            installer=installer,
        )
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
    main = (c for c in containers if (name := c.get("name")) is not None and name.text == "kyverno")
    return next(main, containers[0] if containers else None)


def _settings(manifests: Manifests, deployment: Object | None) -> Object | None:
    """Return the ConfigMap that the controller reads. An environment variable can change its name."""
    name, home = SETTINGS, deployment.namespace if deployment is not None else SETTINGS
    container = _container(deployment) if deployment is not None else None
    for variable in items(container, "env"):
        key, value = variable.get("name"), variable.get("value")
        if key is not None and key.text == "INIT_CONFIG" and value is not None and value.text:
            name = value.text
    config_maps = [o for o in manifests.objects if o.is_a("", "ConfigMap") and o.name == name]
    return next((o for o in config_maps if o.namespace == home), config_maps[0] if config_maps else None)


def _flags(deployment: Object) -> Iterator[tuple[str, tuple[str, At]]]:
    """Return all flags in the order of precedence. The last one applies."""
    container = _container(deployment)
    if container is None:
        return
    for variable in items(container, "env"):
        variable_name, value = variable.get("name"), variable.get("value")
        if variable_name is not None and variable_name.text in VARIABLES:
            yield VARIABLES[variable_name.text], (value.text if value is not None else OPEN, deployment.at(variable))
    words: list[Node] = []
    for key in ("command", "args"):
        words.extend(w for w in container.children(key) if w.kind == "scalar")
    for index, word in enumerate(words):
        match = _FLAG.match(word.text)
        if match is None:
            continue
        name, flag_value = str(match[1]), match[2]
        if flag_value is None and name not in _SWITCHES and index + 1 < len(words):
            flag_value = words[index + 1].text
        yield name, ("true" if flag_value is None else str(flag_value), deployment.at(word))


def parse_json(text: str) -> Node | None:
    """Return JSON in a value of a ConfigMap as a tree, None if it is not valid JSON. Locations refer to the text."""
    try:
        json.loads(text)
        documents = parse(text)
    except (ValueError, RecursionError, TextError):
        return None
    return documents[0] if documents else None
