"""Find the Kubernetes objects of findings. A location in a recorded response is an entry of a list and has no name."""

import re
from collections.abc import Iterable, Iterator, Mapping

from auditor.model.evidence import Evidence
from auditor.model.place import At
from auditor.model.record import Fact

Entry = tuple[str, str]
"""A source, and the pointer to an entry of its list."""
_ENTRY = re.compile(r"/items/\d+(?=/|$)")
_URI = re.compile(r"kubernetes://(?P<cluster>.*?)/apis?/(?:[^/?]+/)?v[^/?]+/(?P<plural>[^/?]+)\?")


def entry(at: At) -> Entry | None:
    """Return the entry of a list that contains a location, None if there is none."""
    match = _ENTRY.match(at.pointer)
    return (at.source, match[0]) if match else None


def object_ids(evidence: Evidence, locations: Iterable[At]) -> dict[Entry, str]:
    """Return the IDs of the objects at these locations: `production/prod/Deployment/pay`. Only facts name objects, so
    some can be missing."""
    entries = {list_entry for at in locations if (list_entry := entry(at)) and at.source in evidence.sources}
    lists = [_URI.match(evidence.sources[source].uri) for source in {source for source, _ in entries}]
    kinds = {(match["cluster"], match["plural"]) for match in lists if match}
    ids: dict[Entry, str] = {}
    for object_id, fact in _facts(evidence, kinds):
        at = entry(fact.at)
        if at is not None and at in entries:
            ids.setdefault(at, object_id)
            if len(ids) == len(entries):
                break
    return ids


def _facts(evidence: Evidence, kinds: set[tuple[str, str]]) -> Iterator[tuple[str, Fact]]:
    """Yield the facts about objects of these kinds, each with the ID of the object."""
    if not kinds:
        return
    clusters = "|".join(re.escape(cluster) for cluster in sorted({cluster for cluster, _ in kinds}))
    pattern = re.compile(rf"(?P<cluster>{clusters})/(?:[^/]+/)?(?P<kind>[A-Z][A-Za-z]+)/[^/#|@ ]+")
    for name in evidence.live.__struct_fields__:
        facts: Mapping[str, Fact] = getattr(evidence.live, name)
        for identity in facts:
            match = pattern.match(identity)
            if match and (match["cluster"], _plural(match["kind"])) in kinds:
                yield match[0], facts[identity]


def _plural(kind: str) -> str:
    """Return the name of a kind in API paths, such as `clusterpolicies` for `ClusterPolicy`."""
    name = kind.lower()
    return f"{name[:-1]}ies" if name.endswith("y") else f"{name}s"
