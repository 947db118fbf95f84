"""Decide whether a folder needs the discovery of manifests, which is slow to import."""

from __future__ import annotations

from auditor.discovery.base import MANIFEST_SUFFIXES, Discovery, File, Presence
from auditor.readers.text.regex import compile_lazily

_TESTS = ("kyverno-test.y", "chainsaw-test.y")
_NAMES = ("Chart.yaml", "kustomization.y", "Kustomization", *_TESTS)
"""Beginnings of the names of files that `Manifests` uses whatever they contain."""
_MARKS = (
    *(b"apiVersion", b"argoproj.io/", b"flagger.app/", b".kyverno.io"),
    *(b"kind: Application", b"targetNamespace:", b"repoURL", b"\nreleases:"),
    *(b"config-policy-controller", b"connaisseur", b"trustRoots:"),
    *(b"policy.sigstore.dev/include", b"webhooks.knative.dev/exclude"),
)
"""Each other file in which `Manifests` finds a manifest, a test or a namespace contains one of these texts."""
_MANIFEST_PATH = compile_lazily(
    r"(?i)k8s|k3s|kube|kustomiz|helmfile|gitops|kyverno|connaisseur|(?<![a-z])(?:argo|flux)(?:cd)?(?![a-z])"
    r"|(?<![a-z])(?:clusters?|deploy|deployments?|helm|manifests|overlays|policies)/"
    r"|/(?!test_)[^/]*(?:cronjob|daemonset|deployment|helmrelease|policy|rollout|statefulset"
    r"|(?<![a-z])(?:applicationset|canary|deploy|ingress|manifests?|namespace|pod))(?![a-z])[^/]*$"
    r"|/job\.ya?ml$"
)
"""Matches paths that name a Kubernetes tool, a usual folder for manifests, or a kind of object."""
_JSON_FOLDER = compile_lazily(r"(?i)(?<![a-z])(?:k8s|kubernetes|manifests)/")


def is_named_like_manifest(file: File) -> bool:
    """Return whether the path of a file suggests a manifest. Most JSON files are other data, whatever their name is."""
    return not file.owners and bool((_JSON_FOLDER if file.suffix == ".json" else _MANIFEST_PATH).search(file.relative))


class ManifestPresence(Presence):
    """Looks for a file that may be a manifest."""

    def see(self, file: File) -> None:
        if not file.skipped_folder or file.name.startswith((*_TESTS, "Chart.yaml")):
            super().see(file)
        elif not file.owners and (file.suffix in MANIFEST_SUFFIXES or file.name.endswith((".gotmpl", "Kustomization"))):
            self.skipped.append(file)

    def settle(self) -> None:
        super().settle()
        self.skipped = list(filter(is_named_like_manifest, self.skipped))
        self.list_skipped_folders()

    def options(self, paths: list[str]) -> object:
        return {"cluster": "default", "manifests": paths}

    def is_indicated_by(self, file: File) -> bool:
        if file.name.startswith(_NAMES):
            return True
        may_be_manifest = not file.owners and (file.suffix in MANIFEST_SUFFIXES or file.suffix == ".gotmpl")
        return may_be_manifest and (file.data is None or file.contains(_MARKS))

    def add_unlisted_folder(self, folder: File, *, bounded: bool) -> None:
        self.is_present = True

    def load(self) -> Discovery:
        from auditor.collectors.kubernetes.discovery import Manifests

        return Manifests(self.tree)
