"""Compares the inline values and other dropped fields of deliveries with files, without storing a value or its hash."""

from collections.abc import Callable
from contextlib import suppress
from functools import cached_property
from typing import Any

import msgspec

from auditor.analysis.kubernetes.objects import Object
from auditor.collectors.kubernetes.live.delivery_fields import COMPARED
from auditor.readers.http.client import Client
from auditor.readers.http.response_store import StoredResponse

_DIFFERENCES = "/auditor/differing-keys"
"""Key under which the names are stored, because a replay has no values. It is never requested."""
Names = list[list[str]]
"""The path of each key that differs."""


class InlineValues:
    """The whole `spec` of each delivery in a cluster. It exists only in memory."""

    def __init__(self, client: Client) -> None:
        self._client = client
        self._specs: dict[tuple[str, str, str], Any] = {}

    def remember(self, response: Any) -> None:
        """Keep the deliveries of a list before its fields are removed."""
        kind = str(response.get("kind")).removesuffix("List")
        if (str(response.get("apiVersion")).rpartition("/")[0], kind) in COMPARED:
            for item in response.get("items") or ():
                self._specs[kind, item["metadata"].get("namespace", ""), item["metadata"]["name"]] = item.get("spec")

    @cached_property
    def _names(self) -> dict[str, Names]:
        """Object and file -> the keys that differ. Without access to the cluster, the stored responses have them."""
        is_stored = self._client.answers.replay or self._client.answers.offline
        if is_stored and (stored := self._client.get_stored(_DIFFERENCES)) is not None:
            with suppress(msgspec.MsgspecError):
                return msgspec.json.decode(stored.body, type=dict[str, Names])
        return {}

    def compare(self, live: Object, written: Object, find_names: Callable[[Any], Names]) -> Names | None:
        """Return the keys that `find_names` finds in the `spec` of an object. None if a recording lacks them."""
        identity = live.kind, live.namespace, live.name
        pair = f"{'/'.join(identity)} {written.document.uri}"
        if identity in self._specs:
            self._names[pair] = find_names(self._specs[identity])
        return self._names.get(pair)

    def store(self) -> None:
        """Store the recorded names beside the responses, and forget the values."""
        if self._specs and self._names:
            self._client.store(_DIFFERENCES, StoredResponse("", 200, msgspec.json.encode(self._names)))
        self._specs.clear()
