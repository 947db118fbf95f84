"""Render the templates through which a chart creates Applications of Argo CD or releases of Flux."""

from pathlib import Path

from auditor.collectors.helm import DEFAULT_RELEASE
from auditor.collectors.helm.deployments.deliveries import renders_deliveries
from auditor.collectors.helm.value_entries import MAX_VALUES_SIZE
from auditor.model.installation import UNKNOWN, Installation
from auditor.readers.text import files
from auditor.readers.text.yaml import TextError, decode

Output = list[tuple[Path, bytes]]
"""Each template that creates deliveries, with its output."""


def render_deliveries(chart: Path, installation: Installation, root: Path) -> Output | None:
    """Return the deliveries that a chart renders, None if it cannot be rendered. The collector then reports why.
    Values files are relative to the repository `root`."""
    from auditor.collectors.helm import chart as charts
    from auditor.collectors.helm.prepare import ChartError, add_dependencies
    from auditor.collectors.helm.render import RenderError, Request, render

    try:
        loaded = charts.load(chart)
        add_dependencies(loaded, root)
        texts = tuple(
            decode(files.read(root / layer, root=root, limit=MAX_VALUES_SIZE))
            if isinstance(layer, str)
            else layer.inline
            for layer in installation.values
        )
        settings = tuple((key, value) for key, value in installation.set.items() if value != UNKNOWN)
        release, namespace = installation.release or DEFAULT_RELEASE, installation.namespace or "argocd"
        manifests = render(Request(loaded, texts, settings, release, namespace)).manifests
        templates = ((charts.template_file(loaded, name), text.encode()) for name, text in manifests)
        return [(loaded.locate(file)[0], data) for file, data in templates if file and renders_deliveries(data)]
    except files.Unreadable, ChartError, RenderError, TextError:
        return None
