"""Reads the files of a kubeconfig like kubectl.

The Kubernetes client rejects files that kubectl accepts, such as those with tabs or in UTF-16, and it copies keys to
temporary files.
"""

import base64
import os
from pathlib import Path
from typing import Any

import yaml
from msgspec import Struct

try:
    from yaml import CSafeLoader as _Parser  # unlike the parser in Python, it accepts tabs where kubectl does
except ImportError:  # pragma: no cover - PyYAML without libyaml
    from yaml import SafeLoader as _Parser  # type: ignore[assignment]

_DEFAULT_PATH = "~/.kube/config"
_LISTS = {"clusters": "cluster", "contexts": "context", "users": "user"}
"""Key of a list -> key of the settings in its entries."""


class InvalidKubeconfig(Exception):
    """A file cannot be read. The message names the file and the cause, but quotes nothing, because of the credentials."""


class _Loader(_Parser):
    """Keeps dates and `=` as text, like kubectl."""


for _tag in ("timestamp", "value"):
    _Loader.add_constructor(f"tag:yaml.org,2002:{_tag}", lambda _, node: node.value)


class Entry(Struct, frozen=True):
    """A cluster, context or user."""

    settings: dict[str, Any] = {}
    """Without the keys that are `null` or "", which kubectl treats as missing."""
    folder: Path = Path()
    """The folder of its file. Paths in the settings are relative to it."""

    def text(self, key: str) -> str:
        """Return a setting, "" if it is missing."""
        return str(self.settings.get(key, ""))

    def read_pem(self, key: str) -> str:
        """Return the content of `KEY-data`, or else of the file in `KEY`. "" if both are missing. Raises OSError and
        ValueError."""
        if data := self.text(f"{key}-data"):
            return base64.b64decode(data).decode(errors="replace")
        return (self.folder / self.text(key)).read_text("utf-8", "replace") if self.text(key) else ""


class Kubeconfig(Struct, frozen=True):
    """The entries of all files, by name."""

    clusters: dict[str, Entry]
    contexts: dict[str, Entry]
    users: dict[str, Entry]


def read_kubeconfig() -> Kubeconfig:
    """Return the merged files. The first entry with a name counts. Raises InvalidKubeconfig."""
    merged: dict[str, dict[str, Entry]] = {key: {} for key in _LISTS}
    paths = map(os.path.expanduser, (os.environ.get("KUBECONFIG") or _DEFAULT_PATH).split(os.pathsep))
    for path in filter(os.path.exists, paths):
        for key, name, entry in _read_entries(path):
            merged[key].setdefault(name, entry)
    return Kubeconfig(**merged)


def _read_entries(path: str) -> list[tuple[str, str, Entry]]:
    """Return the entries of one file that have a name, each with the key of its list and its name."""
    start, folder = f"The kubeconfig `{path}`", Path(path).absolute().parent
    try:
        # The parser detects the encoding of bytes. kubectl ignores all documents after the first.
        content = next(yaml.load_all(Path(path).read_bytes(), _Loader), None) or {}
    except OSError as error:
        raise InvalidKubeconfig(f"{start} cannot be read: {error.strerror}.") from None
    except (yaml.YAMLError, ValueError) as error:
        mark = getattr(error, "problem_mark", None)
        raise InvalidKubeconfig(f"{start} is not valid YAML{f' in line {mark.line + 1}' if mark else ''}.") from None
    try:
        return [
            (key, str(entry["name"]), Entry(_without_empty(entry.get(inner_key) or {}), folder))
            for key, inner_key in _LISTS.items()
            for entry in content.get(key) or ()
            if entry.get("name")
        ]
    except AttributeError, TypeError:
        raise InvalidKubeconfig(f"{start} does not consist of lists of clusters, contexts and users.") from None


def _without_empty(settings: dict[str, Any]) -> dict[str, Any]:
    return {key: value for key, value in settings.items() if value not in (None, "")}
