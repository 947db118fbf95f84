"""The Kubernetes objects behind locations in lists."""

from auditor.model.configuration import Resolved, Scope
from auditor.model.evidence import Evidence, Facts
from auditor.model.facts.kubernetes import Namespace
from auditor.model.place import At, Source
from auditor.policy import objects

PODS, NAMESPACES = "s1", "s2"


def at(source: str, pointer: str) -> At:
    return At(source=source, line=9, pointer=pointer)


def evidence() -> Evidence:
    """Two namespaces in a list, and a list of Pods about which there is no fact."""
    sources = {
        PODS: Source(uri="kubernetes://main/api/v1/pods?limit=500", kind="live"),
        NAMESPACES: Source(uri="kubernetes://main/api/v1/namespaces?limit=500", kind="live"),
    }
    names = {
        f"main/Namespace/{name}": Namespace(
            at=at(NAMESPACES, f"/items/{number}/metadata/name"), origin="live", name=name, labels={}
        )
        for number, name in enumerate(["prod", "stage"])
    }
    return Evidence(
        as_of="2026-11-24T14:30:00Z",
        scope=Scope(),
        configuration=Resolved(),
        assessable={},
        readable=[],
        containers={"main": "cluster"},
        sources=sources,
        live=Facts(namespace=names),
    )


def test_the_object_of_an_entry() -> None:
    """A location inside an entry of a list belongs to its object; without a fact, the name is not known."""
    places = [at(NAMESPACES, "/items/1/metadata/labels"), at(PODS, "/items/1"), at(NAMESPACES, "")]
    assert objects.object_ids(evidence(), places) == {(NAMESPACES, "/items/1"): "main/Namespace/stage"}
    assert objects.entry(at(NAMESPACES, "/items")) is None
