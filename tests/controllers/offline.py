"""Change the files of a repository for an offline release. docs/contributing/release-tests.md lists all replacements."""

import base64
import json
import re
from collections.abc import Iterable, Iterator
from pathlib import Path
from typing import Any

import yaml

from tests.controllers import durations
from tests.controllers.cluster import REGISTRY, ReleaseCluster
from tests.controllers.shell import Shell
from tests.controllers.sigstore.server import Sigstore

GITHUB_ROOT = '{"certificateAuthorities": [{"uri": "fulcio.githubapp.com"}]}'
"""In `trustedRoot.value` of a policy, this excerpt stands for the trust root of GitHub's Sigstore."""
OTHER_FULCIO = "https://fulcio.example.com"
"""The certificate authority of a company's own Sigstore."""
_PUBLIC_KEY = re.compile(r"-----BEGIN PUBLIC KEY-----\n( *)[^-]+-----END PUBLIC KEY-----")
_SOURCES = {
    "repository": {"path": "."},
    "github_actions": {"path": ".github/workflows"},
    "helm": {"charts": [{"path": "charts/web"}]},
    "kubernetes": {"manifests": ["cluster"]},
}
"""The sources of the team that relies on detection. To add a cluster, it must list them."""


def convert_repository(folder: Path, owner: str, cluster: ReleaseCluster, shell: Shell) -> None:
    """Replace addresses, trust roots, keys and durations."""
    convert_files(folder, owner, cluster, shell)
    path = folder / "auditor.yaml"
    path.write_text(yaml.safe_dump({"sources": _SOURCES} | yaml.safe_load(path.read_text())))
    convert_policies(list_manifests(folder), cluster.sigstore)


def convert_files(folder: Path, owner: str, cluster: ReleaseCluster, shell: Shell) -> None:
    """Replace addresses, keys and durations."""
    key = shell.key.with_suffix(".pub").read_text().strip()
    for path in (path for path in folder.rglob("*") if path.suffix in {".yaml", ".yml", ".pub", ".sh"}):
        text = convert_addresses(path.read_text(), owner, cluster)
        text = _PUBLIC_KEY.sub(lambda match: key.replace("\n", f"\n{match[1]}"), text)
        path.write_text(durations.shorten_manifest(text))


def convert_policies(paths: Iterable[Path], sigstore: Sigstore) -> None:
    """Replace the trust roots."""
    for path in paths:
        objects = [each for each in yaml.safe_load_all(path.read_text()) if each]
        convert_attestors(objects, sigstore)
        path.write_text(yaml.safe_dump_all(objects))


def name_public_root(folder: Path, sigstore: Sigstore) -> None:
    """Give keyless attestors the mirror's root as `trustedRoot`. An audit cannot tell which root a mirror contains."""
    root = json.loads(sigstore.public.trusted_root.read_text())
    root["certificateAuthorities"][0]["subject"]["organization"] = "substitute for fulcio.sigstore.dev"
    for path in list_manifests(folder):
        objects = list(yaml.safe_load_all(path.read_text()))
        for attestor in (attestor for each in objects for attestor in each.get("spec", {}).get("attestors", ())):
            if "keyless" in attestor["cosign"]:
                attestor["cosign"].setdefault("trustedRoot", {"value": json.dumps(root)})
        path.write_text(yaml.safe_dump_all(objects))


def convert_addresses(text: str, owner: str, cluster: ReleaseCluster) -> str:
    """Replace the registry, Prometheus and Sigstore with the local servers."""
    text = text.replace(f"ghcr.io/{owner}/", f"{REGISTRY}/{owner}/")
    text = re.sub(r"http://prometheus[\w.-]*:9090", f"http://{cluster.prometheus}", text)
    text = text.replace("https://rekor.sigstore.dev", cluster.sigstore.public.url)
    return text.replace(OTHER_FULCIO, cluster.sigstore.other.url)


def list_manifests(folder: Path) -> Iterator[Path]:
    """Yield the files under `sources.kubernetes.manifests`."""
    for name in yaml.safe_load((folder / "auditor.yaml").read_text())["sources"]["kubernetes"]["manifests"]:
        path = folder / name
        yield from sorted(path.rglob("*.yaml")) if path.is_dir() else [path]


def convert_attestors(node: Any, sigstore: Sigstore) -> None:
    """Replace the defaults that name the public Sigstore. Identities and the settings for logs stay the same."""
    if isinstance(node, dict):
        assert node.keys().isdisjoint({"kms", "apiCall", "notary", "tuf", "providers"}), f"Not offline: {node}"
        if keys := node.get("keys"):  # ClusterPolicy
            keys.setdefault("rekor", {}).setdefault("url", sigstore.public.url)
        if cosign := node.get("cosign"):  # ImageValidatingPolicy, which ignores Kyverno's option `--tufMirror`
            root = base64.b64encode(sigstore.mirror_root.read_bytes()).decode()
            cosign["tuf"] = {"mirror": sigstore.mirror, "root": {"data": root}}
            if cosign.get("trustedRoot") == {"value": GITHUB_ROOT}:
                cosign["trustedRoot"] = {"value": sigstore.github.trusted_root.read_text()}
            return
    for child in node.values() if isinstance(node, dict) else node if isinstance(node, list) else ():
        convert_attestors(child, sigstore)
