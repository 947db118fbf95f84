"""Reads the files of a kubeconfig like kubectl. The Kubernetes client rejects empty files and files in UTF-16."""

import os
from pathlib import Path
from typing import Any

import yaml

_LISTS = ("clusters", "contexts", "users")


class InvalidKubeconfig(Exception):
    """A file cannot be read. The message names the file and the cause, but quotes nothing, because of the credentials."""


def read_kubeconfig(client: Any) -> Any:
    """Return the merged files as a `ConfigNode` of `client`, the module `kubernetes.config.kube_config`. The first entry
    with a name counts. Raises InvalidKubeconfig."""
    merged: dict[str, dict[str, Any]] = {key: {} for key in _LISTS}
    paths = map(os.path.expanduser, client.KUBE_CONFIG_DEFAULT_LOCATION.split(os.pathsep))
    for path in filter(os.path.exists, paths):
        for key, entries in _read_lists(path).items():
            for entry in entries:  # the paths in an entry are relative to its file
                merged[key].setdefault(str(entry["name"]), client.ConfigNode(f"{path}/{key}", entry, path))
    return client.ConfigNode("kube-config", {key: list(entries.values()) for key, entries in merged.items()})


def _read_lists(path: str) -> dict[str, list[dict[str, Any]]]:
    """Return the clusters, contexts and users of one file, without the entries that have no name."""
    start = f"The kubeconfig `{path}`"
    try:
        content = yaml.safe_load(Path(path).read_bytes()) or {}  # the parser detects the encoding of bytes
    except OSError as error:
        raise InvalidKubeconfig(f"{start} cannot be read: {error.strerror}.") from None
    except (yaml.YAMLError, ValueError) as error:
        mark = getattr(error, "problem_mark", None)
        raise InvalidKubeconfig(f"{start} is not valid YAML{f' in line {mark.line + 1}' if mark else ''}.") from None
    try:
        return {key: [entry for entry in content.get(key) or () if entry.get("name")] for key in _LISTS}
    except AttributeError, TypeError:
        raise InvalidKubeconfig(f"{start} does not consist of lists of clusters, contexts and users.") from None
