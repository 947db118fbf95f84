"""Determine which kinds of objects a chart can create with any values, from the text of its templates."""

from __future__ import annotations

import re
from pathlib import PurePosixPath

from auditor.collectors.helm import dependencies, templates
from auditor.collectors.helm.chart import ChartFiles
from auditor.readers.text.files import Unreadable
from auditor.readers.text.regex import compile_lazily
from auditor.readers.text.yaml import TextError

_SILENT, _INDENTED, _OUTPUT = "\1", "\2", "\3"
"""Placeholders for actions: without output, with indented output, and with any other output."""
_WITHOUT_OUTPUT = compile_lazily(r"/\*|(?:if|else|end|range|with|define|fail)\b|\$\w*\s*:?=")
_INDENTS = compile_lazily(r"\|\s*n?indent\s+[1-9]\d*$")
_SEPARATOR = compile_lazily(rf"^{_SILENT}*---", re.MULTILINE)
_KIND = compile_lazily(r"""kind: +["']?([A-Za-z0-9]+)["']?\s*(?:#.*)?""")


def find_possible_kinds(chart: ChartFiles) -> set[str] | None:
    """Return the kinds of all objects that a chart can create. Return None if values or dependencies can add others."""
    try:
        if any(dependencies.list_declared(chart)):
            return None
    except (Unreadable, TextError):
        return None
    kinds: set[str] = set()
    for path, data in chart.all_files():
        name = PurePosixPath(path).name
        if templates.is_template(path) and not name.startswith("_") and name != "NOTES.txt":
            for document in _SEPARATOR.split(_mask_actions(data.decode("utf-8-sig", "replace"))):
                document_kinds = _find_document_kinds(document)
                if document_kinds is None:
                    return None
                kinds |= document_kinds
    return kinds


def _mask_actions(text: str) -> str:
    """Return a template with a placeholder for each action."""
    first, *rest = text.split("{{")
    parts = [first]
    for piece in rest:
        action, closed, after = piece.partition("}}")
        action = action.strip("- \t\r\n")
        if closed and _WITHOUT_OUTPUT.match(action):
            parts += [_SILENT, after]
        else:
            parts += [_INDENTED if closed and _INDENTS.search(action) else _OUTPUT, after]
    return "".join(parts)


def _find_document_kinds(document: str) -> set[str] | None:
    """Return the kinds that one YAML document of a template can have, None if an action can set the kind."""
    lines = [line.strip(f"{_SILENT}\r") for line in document.split("\n")]
    lines = [line for line in lines if line.strip(f" \t{_SILENT}") and not line.lstrip().startswith("#")]
    kinds: set[str] = set()
    for line in lines:
        if line.startswith(_OUTPUT) or not line.strip(f" \t{_SILENT}{_OUTPUT}"):
            return None
        if "kind" in line and not line.startswith((" ", "\t")):
            match = _KIND.fullmatch(line)
            if match is None or match[1].endswith("List"):
                return None
            kinds.add(match[1])
    return kinds if kinds or not lines else None
