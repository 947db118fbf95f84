"""Decide whether a folder needs the discovery of manifests, which is slow to import."""

import re

from auditor.collectors.kubernetes.namespace_marks import may_name_production_namespace
from auditor.discovery.base import MANIFEST_SUFFIXES, Discovery, File, Presence
from auditor.discovery.manifest_names import is_named_like_manifest

_TESTS = ("kyverno-test.y", "chainsaw-test.y")
_NAMES = ("kustomization.y", "Kustomization", *_TESTS)
"""Beginnings of the names of files that `Manifests` uses whatever they contain."""
_MARKS = (
    *(b"argoproj.io/", b"flagger.app/", b".kyverno.io"),
    *(b"kind: Application", b"targetNamespace:", b"repoURL", b"\nreleases:"),
    *(b"config-policy-controller", b"connaisseur", b"trustRoots:"),
    *(b"policy.sigstore.dev/include", b"webhooks.knative.dev/exclude"),
)
"""Each other file in which `Manifests` finds a manifest, a test or a namespace contains one of these texts, or
`apiVersion`."""
_DELIVERY_GROUPS = (b"toolkit.fluxcd.io/", b"helm.cattle.io/")
_DELIVERY = re.compile(rb"""kind:[ \t]*["']?(?:Application|HelmRelease)""")


class ManifestPresence(Presence):
    """Looks for a file that may be a manifest. An ordinary template of a chart matters only for its namespaces."""

    _charts: tuple[str, ...] = ()
    """The relative paths of the charts, with a final slash."""
    _may_install = False
    """Whether a file belongs to helmfile, or a chart may render it as an object of Argo CD or Flux."""

    def see(self, file: File) -> None:
        if not file.skipped_folder or file.name.startswith((*_TESTS, "Chart.yaml")):
            super().see(file)
        elif not file.owners and (file.suffix in MANIFEST_SUFFIXES or file.name.endswith((".gotmpl", "Kustomization"))):
            self.skipped.append(file)
        self._may_install |= "helmfile." in file.relative
        self.is_present |= self._may_install and bool(self._charts)

    def settle(self) -> None:
        super().settle()
        self.skipped = list(filter(is_named_like_manifest, self.skipped))
        self.list_skipped_folders()

    def options(self, paths: list[str]) -> object:
        return {"cluster": "default", "manifests": paths}

    def is_indicated_by(self, file: File) -> bool:
        if file.name.startswith(_NAMES):
            return True
        if file.name == "Chart.yaml":
            self._charts += (file.relative.removesuffix(file.name),)
            return bool(file.skipped_folder) or file.contains((b"\nkind:",))
        if file.owners or not (file.suffix in MANIFEST_SUFFIXES or file.suffix == ".gotmpl"):
            return False
        if (data := file.data) is None or file.contains(_MARKS):
            return True
        self._may_install |= _DELIVERY.search(data) is not None
        return b"apiVersion" in data and (
            not file.relative.startswith(self._charts)
            or (file.contains((b"\nkind:",)) and {"templates", "crds"}.isdisjoint(file.relative.split("/")))
            or file.contains(_DELIVERY_GROUPS)
            or may_name_production_namespace(data)
        )

    def add_unlisted_folder(self, folder: File, *, bounded: bool) -> None:
        self.is_present = True

    def load(self) -> Discovery:
        from auditor.collectors.kubernetes.discovery import Manifests

        return Manifests(self.tree)
