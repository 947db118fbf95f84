"""Finds the Applications and ApplicationSets of Argo CD that charts create from their values.

The chart `argocd-apps` takes their `spec`. Many other charts take complete objects, such as in `extraObjects`.
"""

import re
from collections.abc import Iterator

from auditor.analysis.kubernetes import embedded_applications
from auditor.analysis.kubernetes.installation import CHARTS
from auditor.analysis.kubernetes.objects import Object, objects
from auditor.readers.text.document import Document
from auditor.readers.text.yaml import Node, TextError, parse

_MARK = re.compile(rb"(?m)(?:pplications|applicationsets)[\"']?:|^[ \t-]+(?:\{.{0,80})?kind: *[\"']?Application")


def may_have_applications(data: bytes) -> bool:
    """Return whether a file contains the texts that each Application in the values of a chart needs."""
    return b"repoURL" in data and _MARK.search(data) is not None


def has_applications(data: bytes) -> bool:
    """Return whether a valid file contains Applications in the values of a chart."""
    if not may_have_applications(data):
        return False
    try:
        return any(any(applications_in_document(node, Document("", "", b""))) for node in parse(data))
    except TextError:
        return False


def applications_in_document(node: Node, document: Document) -> Iterator[Object]:
    """Yield the Applications in a values file, or in the values that a release or a kustomization contains."""
    for holder in node.children("helmCharts"):
        yield from embedded_applications.find_applications(holder.get("valuesInline") or holder, document, 0)
    if node.get("kind") is None and node.get("apiVersion") is None:
        yield from embedded_applications.find_applications(node, document, 0)
    elif node.text_at("kind") in CHARTS:
        for obj in objects(node, document):
            yield from embedded_applications.applications_of_release(obj)
