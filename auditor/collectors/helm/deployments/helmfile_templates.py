"""Render the templates of values (`*.gotmpl`) that helmfile passes to a chart, with the template engine of Helm."""

import base64
import json
import re
from pathlib import Path

from msgspec.structs import replace

from auditor.analysis.kubernetes.releases import Release
from auditor.analysis.kubernetes.values import OPEN
from auditor.collectors.helm.chart import ChartFiles, parse_mapping
from auditor.collectors.helm.render import RenderError, Request, render
from auditor.collectors.helm.value_entries import MAX_VALUES_SIZE
from auditor.readers.text import files
from auditor.readers.text.yaml import Node, TextError, decode, parse

_VARIABLE = re.compile(r"""\{\{\s*(?:requiredEnv|env)\s+"\w+"\s*(?:\|\s*quote\s*)?\}\}""")
"""Matches an expression that inserts an environment variable. Helm rejects other uses of helmfile's own functions."""
_UNAVAILABLE = re.compile(r"\b(?:get|lookup|now|rand\w+|uuidv4|gen[A-Z]\w+)\b[^{}\n]{0,200}\}\}")
"""Matches functions whose result in Helm differs from that in helmfile, or from run to run."""
_CHART = b"apiVersion: v2\nname: values\nversion: 1.0.0\n"
_OUTPUT = b'kind: Values\ntext: {{ include "values" .Values | b64enc | quote }}\n'


def render_values(template: Path, release: Release, root: Path) -> Node | None:
    """Return the values that a template gives a release, None if they cannot be determined.
    Environment variables are OPEN."""
    # upstream: helmfile/helmfile pkg/state/state_exec_tmpl.go, since 0.150
    environment = release.object.environment
    if environment is None or not environment.is_read:
        return None
    try:
        text = _VARIABLE.sub(OPEN, decode(files.read(template, root=root, limit=MAX_VALUES_SIZE)))
        if OPEN in json.dumps(environment.values):  # a condition can depend on such a value
            return None
        data = replace(environment, name=environment.name or "default").template_data(release.object.node)
        output = "<no value>" if _UNAVAILABLE.search(text) else _render(text, data, template.parent)
        return None if "<no value>" in output else parse_mapping(template.name, output.encode())
    except files.Unreadable, TextError, RenderError, ValueError:
        return None


def _render(text: str, data: object, folder: Path) -> str:
    definition = f'{{{{ define "values" }}}}{text}{{{{ end }}}}'.encode()
    contents = {"Chart.yaml": _CHART, "templates/_values.tpl": definition, "templates/values.yaml": _OUTPUT}
    chart = ChartFiles(folder, contents, name="values", version="1.0.0", metadata=parse_mapping("Chart.yaml", _CHART))
    rendering = render(Request(chart, (json.dumps(data),), (), "release-name", "default"))
    texts = [node.get("text") for _, manifest in rendering.manifests for node in parse(manifest)]
    return "".join(base64.b64decode(text.text).decode() for text in texts if text is not None)
