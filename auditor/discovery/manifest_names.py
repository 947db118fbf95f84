"""Recognize likely manifests without opening them."""

import re

from auditor.discovery.base import File

_MANIFEST_PATH = re.compile(
    r"(?i)k8s|k3s|kube|kustomiz|helmfile|gitops|kyverno|connaisseur|(?<![a-z])(?:argo|flux)(?:cd)?(?![a-z])"
    r"|(?<![a-z])(?:clusters?|deploy|deployments?|helm|manifests|overlays|policies)/"
    r"|/(?!test_)[^/]*(?:cronjob|daemonset|deployment|helmrelease|policy|rollout|statefulset"
    r"|(?<![a-z])(?:applicationset|canary|deploy|ingress|manifests?|namespace|pod))(?![a-z])[^/]*$"
    r"|/job\.ya?ml$"
)
"""Matches paths that name a Kubernetes tool, a usual folder for manifests, or a kind of object."""
_JSON_FOLDER = re.compile(r"(?i)(?<![a-z])(?:k8s|kubernetes|manifests)/")


def is_named_like_manifest(file: File) -> bool:
    """Return whether the path of a file suggests a manifest. Most JSON files are other data, whatever their name is."""
    return not file.owners and bool((_JSON_FOLDER if file.suffix == ".json" else _MANIFEST_PATH).search(file.relative))
