"""Read the manifests of the plugins from `auditor/analysis/tools/catalog/general/gocdnext.yaml`."""

import shlex
from collections.abc import Mapping
from functools import cache

from msgspec import Struct

from auditor.analysis.tools.loading import load_tool
from auditor.collectors.gocdnext import Version

# Plugins that run `command` in a shell, without `set -e`.
# upstream: klinux/gocdnext plugins, up to 0.93
SHELL_PLUGINS = frozenset({"node", "php", "python", "ruby"})
_PREFIXES = {"0.93": ("",), "0.131": ("", "newer_"), "documented": ("", "documented_")}
"""Version -> the prefixes of the keys in `lists` that apply to it."""


class Input(Struct, frozen=True):
    """An input of a plugin."""

    required: bool
    default: str


class PluginManifest(Struct, frozen=True):
    """The manifest of a plugin."""

    name: str
    category: str
    inputs: dict[str, Input]
    outputs: frozenset[str] | None
    """None if the plugin runs commands that can write any output."""

    @property
    def runs_without_shell(self) -> bool:
        """Return whether the plugin splits its `command` into words and runs them without a shell, so that `&&` and `|`
        are arguments."""
        return "command" in self.inputs and self.name not in SHELL_PLUGINS


@cache
def load_manifests(version: Version) -> dict[str, PluginManifest]:
    """Return the manifest of each plugin by name, for a version of gocdnext."""
    plugins = load_tool("gocdnext").plugins
    return {name: _parse_manifest(name, rules[-1].lists, version) for name, rules in plugins.items()}


def _parse_manifest(name: str, lists: Mapping[str, str], version: Version) -> PluginManifest:
    prefixes = _PREFIXES[version]
    words, written = (" ".join(lists.get(prefix + key, "") for prefix in prefixes) for key in ("inputs", "outputs"))
    inputs: dict[str, Input] = {}
    for word in shlex.split(words) if '"' in words else words.split():  # shlex is slow
        label, _, default = word.partition("=")
        inputs[label.rstrip("*")] = Input(label.endswith("*"), default)
    outputs = frozenset(written.split())
    return PluginManifest(name, lists["category"], inputs, None if "any" in outputs else outputs)
