"""The record of Kyverno's settings and their defaults, which also a cluster without Kyverno has."""

from msgspec import Struct

from auditor.analysis.kubernetes.objects import Manifests, Object
from auditor.analysis.kubernetes.values import is_open
from auditor.analysis.vocabulary.controllers import KYVERNO
from auditor.collectors.kubernetes.engines import runs_controller
from auditor.model.place import At
from auditor.readers.text.images import DEFAULT_REGISTRY
from auditor.readers.text.yaml import Node

ASSUMED_VERSION = (1, 19)
PER_RULE_ACTIONS = (1, 19)
"""First version in which each rule has its own action and ImageValidatingPolicies use the settings for digests."""
SETTINGS = "kyverno"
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


def assume_kyverno(
    manifests: Manifests, default: At, settings: Object | None = None, installer: Object | None = None
) -> Kyverno:
    """Return the settings of Kyverno if no manifest contains its Deployment. `default`: location for defaults."""
    complete = manifests.complete and installer is None
    version, text = (ASSUMED_VERSION, ".".join(map(str, ASSUMED_VERSION))) if complete else (None, None)
    return Kyverno(version, text, seen=False, certain=complete, at=default, settings=settings, installer=installer)


def configures_kyverno(obj: Object) -> bool:
    """Return whether an object runs or installs Kyverno, or is its default ConfigMap."""
    return (
        runs_controller(obj, KYVERNO)
        or obj.installs_controller == KYVERNO
        or (obj.is_a("", "ConfigMap") and obj.name == SETTINGS)
    )
