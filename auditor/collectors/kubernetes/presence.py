"""Decide whether a folder needs the discovery of manifests, which is slow to import."""

from __future__ import annotations

from auditor.discovery.base import MANIFEST_SUFFIXES, Discovery, File, Presence
from auditor.discovery.manifest_names import is_named_like_manifest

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
