"""Small objects for tests: policies from YAML text."""

from auditor.analysis.kubernetes.objects import Object
from auditor.collectors.kubernetes.admission.selectors import NamespaceView
from auditor.collectors.kubernetes.kyverno.policies import Policy, read_policy
from auditor.collectors.kubernetes.read_objects import read_objects
from auditor.model.place import At
from auditor.readers.text.document import Document
from auditor.readers.text.yaml import Node, parse

PROD = NamespaceView("prod", labels={"stage": "production"}, complete=True)
UNSHOWN = NamespaceView("prod")


def node(text: str) -> Node:
    return parse(text)[0]


def place(_: Node) -> At:
    return At(source="s")


def objects_of(text: str) -> list[Object]:
    document = Document("s", "file.yaml", text.encode())
    return [found for tree in parse(text) for found in read_objects(tree, document)]


def policy(spec: str, kind: str = "ClusterPolicy") -> Policy:
    """A policy with the given spec in flow or block style, indented by two."""
    return read_policy(
        objects_of(f"apiVersion: kyverno.io/v1\nkind: {kind}\nmetadata: {{name: p}}\nspec:\n{spec}")[0],
        "c/ClusterPolicy/p",
    )
