"""Reads the releases of a helmfile. Most helmfiles are templates, which are not rendered: values from expressions are
OPEN."""

from __future__ import annotations

import re
from collections.abc import Iterator
from pathlib import Path

import msgspec

from auditor.analysis.kubernetes.installation import HELMFILE
from auditor.analysis.kubernetes.objects import Object
from auditor.analysis.kubernetes.values import OPEN, items
from auditor.readers.text.document import Document
from auditor.readers.text.yaml import Node, TextError, decode, parse

_MARK = "\0"
"""Temporary placeholder for an expression. Valid YAML cannot contain it."""

_SILENT = re.compile(r"/\*|\$\w*\s*:?=")
"""Matches expressions without output: comments and assignments."""


def has_helmfile_name(path: Path) -> bool:
    """Return whether a path has the name of a helmfile."""
    # upstream: helmfile/helmfile pkg/app/app.go, since 1.0
    return path.name.startswith("helmfile.") or path.parent.name == "helmfile.d" or path.name.endswith(".gotmpl")


def objects(document: Document) -> Iterator[Object]:
    """Return the releases that a helmfile installs. They are `altered` if expressions can add or remove lines. Raises
    TextError."""
    text, certain = _without_expressions(decode(document.data))
    for helmfile in parse(text):
        for release in items(helmfile, "releases"):
            if release.get("chart") is None or release.text_at("installed").lower() == "false":
                continue
            shared = {key: value for key in ("namespace", "defaultInherit") if (value := helmfile.get(key)) is not None}
            node = msgspec.structs.replace(release, entries={**(release.entries or {}), **shared})
            yield Object("", "", HELMFILE, "", release.text_at("name"), node, document, altered=not certain)


def parse_without_expressions(data: bytes) -> list[Node]:
    """Return the documents of a helmfile, with OPEN for each expression. Raises TextError if it is invalid, or if
    expressions can add or remove lines."""
    text, certain = _without_expressions(decode(data))
    if not certain:
        raise TextError("expressions can add or remove lines")
    return parse(text)


def _without_expressions(text: str) -> tuple[str, bool]:
    """Return (template as YAML, whether each expression only inserts a value)."""
    parts, position, silent = list[str](), 0, list[bool]()
    while (start := text.find("{{", position)) >= 0 and (end := text.find("}}", start)) >= 0:
        inner = text[start + 2 : end].strip("- \t\n")
        silent.append(_SILENT.match(inner) is not None)
        parts += [text[position:start], _MARK, "\n" * text.count("\n", start, end)]
        position = end + 2
    lines, certain, number = list[str](), True, 0
    for line in "".join([*parts, text[position:]]).split("\n"):
        count = line.count(_MARK)
        alone = count > 0 and not line.strip(f" \t\r{_MARK}")
        certain = certain and (not alone or all(silent[number : number + count]))
        number += count
        lines.append("" if alone else line.replace(_MARK, OPEN))
    return "\n".join(lines), certain
