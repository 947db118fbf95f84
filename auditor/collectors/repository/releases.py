"""Search a repository for what shows how it is released: Dockerfiles, templates of Deployments, and names of tools."""

import re
from collections.abc import Collection, Iterable, Mapping
from pathlib import Path
from posixpath import normpath
from typing import NamedTuple

from auditor.readers.text import files
from auditor.readers.text.dockerfile import is_dockerfile, parse_dockerfile
from auditor.readers.text.encoding import decode_text

_USUAL_NAME = re.compile(r"(?:^|/)(?:Docker|Container)file[^/]*$|(?i:dockerfile)$")
"""Excludes source code such as `dockerfile_parser.py`."""
_AUTOMATION = re.compile(
    r"(?i)(?<!lock)\.(?:ya?ml|gotmpl|tmpl|template|tpl|j2|sh|bash|ps1|mk|tf|hcl|cue|jsonnet|libsonnet|groovy|nix|bzl|bazel)$"
    r"|(?:^|/)(?:make|just|jenkins|tilt|earth)file[^/]*$"
)
"""Pipelines, scripts, manifests and their templates."""
_PATH = re.compile(r"[\w./-]+")
_DEPLOYMENT = re.compile(rb"(?m)^kind: deployment\s")
_TOOLS = {
    "signatures": (b"cosign", b"sigstore", b"notation", b"notaryproject", b"content_trust", b"binauthz", b"chains."),
    "attestations": (b"attest", b"slsa", b"in-toto", b"chains."),
    "digests": (b"digest", b"sha256:", b"kbld", b"skaffold", b"werf", b"ko_docker_repo", b"ko apply", b"ko resolve"),
    "rollouts": (
        b"kind: rollout",
        b'"rollout"',
        b"'rollout'",
        b"flagger",
        b"argo-rollouts",
        b"argo rollouts",
        b"kruise",
    ),
}
"""Prerequisite -> words that indicate a tool for it. A match can only prevent a ✕."""


class Mentions(NamedTuple):
    """The result of a search."""

    without_tools: list[str]
    deployment_files: list[str]


def list_dockerfiles(paths: Collection[str]) -> list[str]:
    """Return the Dockerfiles, except those of container actions."""
    actions = {path.rpartition("/")[0] for path in paths if path.rpartition("/")[2] in ("action.yml", "action.yaml")}
    found = (path for path in paths if is_dockerfile(path) and _USUAL_NAME.search(path))
    return sorted(path for path in found if path.rpartition("/")[0] not in actions)


def list_borrowed(root: Path, dockerfiles: Iterable[str], links: Mapping[str, str]) -> dict[str, list[str]]:
    """Return each Dockerfile that copies from another folder, and each link to a folder, with these folders."""
    found = {link: [target] for link, target in links.items()}
    for path in (each for each in dockerfiles if "/" in each):
        try:
            instructions = parse_dockerfile(decode_text(files.read_listed(root / path, root=root)).text).instructions
        except files.Unreadable:  # it may copy any folder
            found[path] = sorted(each.name for each in root.iterdir() if each.is_dir() and each.name[0] != ".")
            continue
        copies = (each.arguments for each in instructions if each.name in ("ADD", "COPY") and not each.sources)
        sources = {normpath(word) for text in copies for word in _PATH.findall(text)[:-1]}
        inside = (each for each in sources if not each.startswith(("/", ".")) and not path.startswith(f"{each}/"))
        found[path] = sorted(each for each in inside if (root / each).is_dir())
    return {path: folders for path, folders in sorted(found.items()) if folders}


def search_automation(root: Path, paths: Collection[str]) -> Mentions:
    """Return the prerequisites for which no file names a tool, and the files with a Deployment."""
    missing, deployments = set(_TOOLS), []
    for path in filter(_AUTOMATION.search, paths):
        try:
            text = files.read_listed(root / path, root=root, is_tracked=False).lower()
        except files.Unreadable:  # it may name any tool
            return Mentions([], [])
        text = text.replace(b"annotation", b"")
        missing = {name for name in missing if not any(word in text for word in _TOOLS[name])}
        if b"kind: deployment" in text and _DEPLOYMENT.search(text):
            deployments.append(path)
    return Mentions(sorted(missing), sorted(deployments) if "rollouts" in missing else [])
