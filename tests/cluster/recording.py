"""What a real API server answers about the clusters of fixtures/base/cluster-live and of the demo: `make cluster`
writes both. A cluster has the manifests of its folder, changed as another file says, and installed.yaml.

Everything is recorded that the collector asks for. Left out is what the collector does not read of an object's
metadata, as it differs from one server to the next, what discovery says beside names and versions, and each object that
every cluster has from the beginning.
"""

import os
import tempfile
from collections.abc import Iterable
from pathlib import Path
from typing import Any
from unittest import mock

import msgspec
import yaml

from auditor import collect, config
from auditor.collectors.kubernetes.live import redact
from auditor.readers.http.response_store import ResponseStore, UsedResponse
from tests import answering, auditing
from tests.cluster import server
from tests.cluster.server import ADMIN, Cluster
from tests.helpers import patching

BASE = auditing.FIXTURES / "base/cluster-live"
HERE = Path(__file__).parent
_ACCOUNT = {"apiVersion": "v1", "kind": "ServiceAccount"}
_UNREAD = {"managedFields", "uid", "resourceVersion", "generation", "creationTimestamp", "selfLink"}
NOTED = "2026-11-02T09:00:00Z"
"""What stands for each time that the server noted while it was recorded."""
_FIRST = ({}, {"phase": "Active"})
"""The statuses that objects have before a controller says anything."""


def objects(
    manifests: Path = BASE / "cluster", changes: Path = HERE / "base.yaml", additions: Iterable[dict[str, Any]] = ()
) -> list[dict[str, Any]]:
    """What is applied."""
    written = [manifest for path in sorted(manifests.glob("*.yaml")) for manifest in read(path)]
    return founded(changed([*written, *read(HERE / "installed.yaml"), *additions], read(changes)))


def read(path: Path) -> list[dict[str, Any]]:
    """The objects of a file."""
    return list(yaml.safe_load_all(path.read_text(encoding="utf-8")))


def changed(objects: list[dict[str, Any]], changes: list[dict[str, Any]]) -> list[dict[str, Any]]:
    """With what the changes say of an object of the same name, and those that are new. `$patch: delete` takes one
    away."""
    found = {server.called(manifest): manifest for manifest in objects}
    for change in changes:
        found[server.called(change)] = patching.patched(found.get(server.called(change), {}), change)
    return [manifest for manifest in found.values() if manifest.get("$patch") != "delete"]


def founded(found: list[dict[str, Any]]) -> list[dict[str, Any]]:
    """Namespaces first, each with the account that a controller makes in it, and last the webhooks, as nobody answers
    those."""
    spaces = [manifest for manifest in found if manifest["kind"] == "Namespace"]
    accounts = [
        _ACCOUNT | {"metadata": {"name": "default", "namespace": namespace["metadata"]["name"]}} for namespace in spaces
    ]
    others = [manifest for manifest in found if manifest not in spaces]
    return [*spaces, *accounts, *sorted(others, key=lambda manifest: manifest["kind"].endswith("WebhookConfiguration"))]


def asked(cluster: Cluster, folder: Path = BASE, *, user: str = ADMIN) -> dict[str, tuple[int, Any]]:
    """What an audit of a folder asks the cluster -> status and answer."""
    used: dict[str, UsedResponse] = {}
    with (
        tempfile.TemporaryDirectory() as kept,
        mock.patch.dict(os.environ, KUBECONFIG=str(cluster.kubeconfig(user))),
        mock.patch.object(redact, "select_response", lambda value: value),  # so that each replay tests the kept fields
    ):
        answers = ResponseStore(Path(kept), used=used)
        configuration = config.load(folder / config.NAME)
        collect.collect(configuration, auditing.library(), as_of=auditing.AS_OF, only=["kubernetes"], answers=answers)
        return {
            key: (response.status, msgspec.json.decode(answers.read_body(response) or b"null"))
            for key, response in used.items()
        }


def record(cluster: Cluster, folder: Path = BASE) -> dict[str, Any]:
    """The answers as a fixture has them, of a cluster that has what was applied."""
    found = asked(cluster, folder)
    refused = {key: status for key, (status, _) in found.items() if status != 200}
    assert not refused, f"an administrator is not answered: {refused}"
    groups = {key.split("/")[4] for key in found if "/apis/" in key}
    told = {key: _told(body, groups, cluster.applied) for key, (_, body) in sorted(found.items())}
    return _dated(told, cluster.began, server.now())


def _dated(value: Any, began: str, ended: str) -> Any:
    """With one time for all that the server itself noted meanwhile."""
    if isinstance(value, dict):
        return {key: _dated(child, began, ended) for key, child in value.items()}
    if isinstance(value, list):
        return [_dated(child, began, ended) for child in value]
    return NOTED if isinstance(value, str) and value.endswith("Z") and began <= value <= ended else value


def _told(body: Any, groups: set[str], applied: set[tuple[str, str, str]]) -> Any:
    if "groups" in body:
        return {
            "groups": [
                {"name": group["name"], "versions": [{"version": it["version"]} for it in group["versions"]]}
                for group in body["groups"]
                if group["name"] in groups
            ]
        }
    if "resources" in body:
        return {
            "resources": [
                {"name": name} for name in sorted(resource["name"] for resource in body["resources"]) if "/" not in name
            ]
        }
    metadata = {key: value for key, value in body["metadata"].items() if value and key != "resourceVersion"}
    if "rows" in body:  # a table: in this form Secrets come without their values
        names = {manifest[1:] for manifest in applied}
        rows = [row for row in body["rows"] if server.called({"kind": "", **row["object"]})[1:] in names]
        return body | {"metadata": metadata, "rows": rows}
    kind = body["kind"].removesuffix("List")
    items = [_item(manifest) for manifest in body["items"] if server.called({"kind": kind, **manifest}) in applied]
    return {"apiVersion": body["apiVersion"], "kind": body["kind"], "metadata": metadata, "items": items}


def _item(item: Any) -> Any:
    kept = {key: value for key, value in item.items() if key != "status" or value not in _FIRST}
    unread = _UNREAD - {"generation"} if "status" in kept else _UNREAD  # a status may be that of an older one
    return kept | {"metadata": {key: value for key, value in item["metadata"].items() if key not in unread}}


class _Line(dict[str, Any]):
    """Is written on one line."""


class _Writer(yaml.SafeDumper):
    """Puts what holds nothing further on one line."""

    def ignore_aliases(self, data: Any) -> bool:
        return True

    def check_simple_key(self) -> bool:
        """However long a question is, it stands before its answer."""
        return super().check_simple_key() or isinstance(self.event, yaml.ScalarEvent)

    def represent_mapping(self, tag: str, mapping: Any, flow_style: bool | None = None) -> yaml.MappingNode:
        node = super().represent_mapping(tag, mapping, flow_style=flow_style)
        node.flow_style = flow_style or all(_plain(value) for _, value in node.value)
        return node

    def represent_sequence(self, tag: str, sequence: Any, flow_style: bool | None = None) -> yaml.SequenceNode:
        node = super().represent_sequence(tag, sequence, flow_style=flow_style)
        node.flow_style = all(map(_plain, node.value))
        return node


def _plain(node: yaml.Node) -> bool:
    return isinstance(node, yaml.ScalarNode) and "\n" not in node.value


def _text(writer: yaml.SafeDumper, text: str) -> yaml.ScalarNode:
    return writer.represent_scalar("tag:yaml.org,2002:str", text, style="|" if "\n" in text else None)


_Writer.add_representer(str, _text)
_Writer.add_representer(_Line, lambda writer, line: writer.represent_mapping("tag:yaml.org,2002:map", line, True))


def written(answers: dict[str, Any]) -> str:
    """As YAML; what lists no object takes one line."""
    lines = {key: body if body.get("items") or body.get("rows") else _Line(body) for key, body in answers.items()}
    return yaml.dump(lines, Dumper=_Writer, sort_keys=False, width=10**6, allow_unicode=True)


if __name__ == "__main__":
    from tests.cluster import demo

    with server.running() as real:
        real.apply(objects())
        (BASE / answering.NAME).write_text(written(record(real)), encoding="utf-8")
    with server.running() as real:
        demo.ANSWERS.write_text(written(demo.record(real)), encoding="utf-8")
