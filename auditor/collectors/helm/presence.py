"""Decide whether a folder needs the discovery of charts, which is slow to import."""

from auditor.discovery.base import MANIFEST_SUFFIXES, Discovery, File, Presence
from auditor.readers.text.files import TERRAFORM
from auditor.readers.text.kustomization_keys import may_render_charts

_MARKS = (b"argoproj.io/", b"toolkit.fluxcd.io/", b"repoURL", b"elmChart", b"\nreleases:")
"""Each manifest or helmfile in which `Charts` finds a deployment contains one of these texts. Only a kustomization
can spell its keys in another case."""


class ChartPresence(Presence):
    """Looks for a chart, or for a file that may deploy a folder."""

    def owns_file(self, file: File) -> bool:
        return file.name == "Chart.yaml"

    def see(self, file: File) -> None:
        if file.skipped_folder and self not in file.owners:
            self.skipped.append(file)
        else:
            super().see(file)

    def is_indicated_by(self, file: File) -> bool:
        if file.owners and file.name.endswith(TERRAFORM):
            return file.contains((b"helm_release",))
        is_manifest = not file.owners and (file.suffix in MANIFEST_SUFFIXES or file.name == "Kustomization")
        if is_manifest and file.name.lower().startswith("kustomization") and may_render_charts(file.data or b""):
            return True
        return file.contains(_MARKS) if is_manifest or file.suffix == ".gotmpl" else self in file.owners

    def load(self) -> Discovery:
        from auditor.collectors.helm.discovery import Charts

        return Charts(self.tree)
