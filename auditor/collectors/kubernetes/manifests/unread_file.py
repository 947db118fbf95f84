"""Determines which facts may be missing if a manifest is too large or not valid YAML, from the kinds that its text
contains."""

import re
from pathlib import Path

from auditor.analysis.kinds import ADMISSION_KINDS, ROLLOUT_KINDS
from auditor.analysis.kubernetes.definitions import DEFINITION, SEPARATOR, TOP_LEVEL_KIND
from auditor.analysis.kubernetes.installation import CHARTS
from auditor.analysis.kubernetes.pods import may_have_containers
from auditor.collectors.kubernetes.manifests.relevance import CONTROLLERS, RELEVANT, binds_users
from auditor.collectors.kubernetes.policy_kinds import POLICY_GROUPS, POLICY_KINDS
from auditor.collectors.kubernetes.resources import RESOURCES
from auditor.readers.text import files
from auditor.readers.text.yaml import TextError, decode

MAX_BYTES = 128 * 1024 * 1024
"""Maximum size of a file whose text is searched for kinds."""
_KIND = re.compile(rb"""\bkind["']?\s{0,20}:\s{0,20}["']?([^\s"',}#]+)""")
_API_VERSION = re.compile(rb"""^["']?apiVersion["']?\s{0,20}:\s{0,20}["']?([\w./-]+)""", re.MULTILINE)
_BEGINNING = 64 * 1024
"""Number of bytes within which the first object of a manifest begins."""
_BULK = frozenset({DEFINITION, b"ConfigMap", b"Secret"})
_NAME = re.compile(r"[\w.-]+")
_ADMISSION = frozenset(ADMISSION_KINDS)
_FROM_MANIFESTS = _ADMISSION | {"namespace", "workload", *ROLLOUT_KINDS}
"""Kinds of fact that manifests provide and that a missing object can affect."""
_POLICIES = frozenset(kind.kind.lower() for kind in POLICY_KINDS)
_ANYTHING = frozenset(kind.lower() for kind in (*CHARTS, "Kustomization", "Component")) | _POLICIES
"""Kinds whose objects can add or change other objects."""
_RELEVANT = frozenset(kind.lower() for kind in RELEVANT)


def facts_hidden_by_file(path: Path, root: Path) -> frozenset[str] | None:
    """Return the kinds of fact that may be missing because a file is too large to be parsed. None means any."""
    try:
        return facts_hidden_by_text(files.read(path, root=root, limit=MAX_BYTES))
    except files.Unreadable:
        return None


def read_without_bulk(path: Path, root: Path) -> bytes:
    """Return the objects in a large file without those that make it large: definitions, ConfigMaps and Secrets. Return
    nothing if the file cannot be read, or does not begin like a manifest."""
    try:
        with path.open("rb") as file:
            is_manifest = b"apiVersion" in file.read(_BEGINNING)
        documents = SEPARATOR.split(files.read(path, root=root, limit=MAX_BYTES)) if is_manifest else []
    except files.Unreadable, OSError:
        return b""
    return b"---".join(text for text in documents if not _BULK.issuperset(TOP_LEVEL_KIND.findall(text) or [b""]))


def facts_hidden_by_text(data: bytes) -> frozenset[str] | None:
    """Return the kinds of fact that may be missing because a text cannot be parsed. None means any."""
    try:
        text = decode(data).encode()
    except TextError, UnicodeEncodeError:
        return None
    hidden = [_facts_hidden_by_document(document) for document in SEPARATOR.split(text)] if b"kind" in text else [None]
    facts = [facts for facts in hidden if facts is not None]
    return frozenset[str]().union(*facts) if len(facts) == len(hidden) else None


def _facts_hidden_by_document(text: bytes) -> frozenset[str] | None:
    kinds = {kind.decode().lower().removesuffix("list") for kind in _kinds(text)}
    if kinds and kinds <= _POLICIES and _is_of_other_product(text):
        return frozenset()
    if not kinds:  # a comment, a broken object, or the values of a chart
        return None if b"apiVersion" in text or CONTROLLERS.search(text.decode()) else frozenset()
    if not all(map(_NAME.fullmatch, kinds - {""})) or not kinds.isdisjoint(_ANYTHING):
        return None
    relevant = kinds & _RELEVANT
    facts = frozenset[str]().union(*(r.hides for r in RESOURCES if r.kind.lower() in relevant)) & _FROM_MANIFESTS
    if not relevant and DEFINITION.decode().lower() not in kinds and may_have_containers(text):
        facts |= {"workload"}
    if "workload" in facts:  # its images may be those of other publishers
        facts |= {"fetched"}
    if binds_users(text):
        facts |= {"cluster_user"}
    if relevant and b"namespace" in text:  # without `auditor.yaml`, the names in manifests decide what production is
        facts |= {"namespace"}
    if relevant and CONTROLLERS.search(text.decode()):
        return facts | _ADMISSION
    return facts if "namespace" in relevant else facts - _ADMISSION


def _is_of_other_product(document: bytes) -> bool:
    """Return whether a document is one object of another API group, such as NVIDIA's `ClusterPolicy`."""
    versions = _API_VERSION.findall(document)
    return len(versions) == 1 and b"/" in versions[0] and versions[0].split(b"/")[0].decode() not in POLICY_GROUPS


def _kinds(document: bytes) -> list[bytes]:
    """Return the kinds of the objects in a document. A definition also names the kind that it defines, and a role
    binding the kinds of its subjects, but these are not at the top level."""
    kinds: list[bytes] = TOP_LEVEL_KIND.findall(document)
    return kinds if kinds and not any(kind.endswith(b"List") for kind in kinds) else _KIND.findall(document)
