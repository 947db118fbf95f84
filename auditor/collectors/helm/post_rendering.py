"""Replace the output of Helm with the objects that the cluster gets after post-renderers and kustomizations."""

from pathlib import Path

import yaml
from msgspec.structs import replace

from auditor.analysis.kubernetes.names import nodes
from auditor.collectors.helm import ChartSpec
from auditor.collectors.helm.prepare import ChartError
from auditor.collectors.helm.render import RenderResult
from auditor.evidence.context import ChartOutput, CollectContext
from auditor.model import At
from auditor.readers.text.files import Unreadable
from auditor.readers.text.yaml import TextError
from auditor.words import list_cited

_HINT = "Make this change in the chart or its values, or with `images` or a strategic merge patch."


def post_render(
    spec: ChartSpec, folder: Path, rendering: RenderResult, context: CollectContext
) -> tuple[RenderResult, dict[str, At]]:
    """Return the final manifests, and the location of each image that `changed_by` sets. Raises ChartError."""
    try:
        changed = context.post_render(ChartOutput(folder, spec, rendering.manifests, spec.changed_by or ()), context)
        manifests = tuple(
            (path, yaml.safe_dump_all([node.plain() for node in changed[number]], sort_keys=False))
            if number in changed
            else (path, text)
            for number, (path, text) in enumerate(rendering.manifests)
        )
    except Unreadable as error:
        raise ChartError(error.reason, _HINT, code="helm.unknown-patch", values=list_cited(error.reason)) from None
    except TextError as error:
        reason = f"the chart does not render to valid YAML: {error.message}"
        raise ChartError(reason, code="helm.invalid-output") from None
    images = {
        image.text: At(source=image.source, line=image.line, column=image.column, pointer=image.pointer)
        for documents in changed.values()
        for document in documents
        for node in nodes(document)
        if (image := node.get("image")) is not None and image.source
    }
    if variable := next((image for image in images if "${" in image and "@" not in image), ""):
        reason = f"a variable sets the image `{variable}` after the chart is rendered"
        raise ChartError(reason, "Set its `digest`.", code="helm.patched-image", values=(variable,))
    return replace(rendering, manifests=manifests), images
