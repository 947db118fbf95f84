"""Read registry content from folders in the format of fixtures/registry/cosign/README.md."""

import json
from collections.abc import Iterator
from pathlib import Path

from auditor.model.place import At
from auditor.readers.http.errors import RequestError
from auditor.readers.http.response_store import StoredResponse
from auditor.readers.oci.facts import attachment_facts
from auditor.readers.oci.models import ImageWithAttachments, Manifest
from auditor.readers.oci.trust import TrustedSigners, load_key
from auditor.readers.oci.verification_cache import NO_CACHE, VerificationCache
from tests.auditing import FIXTURES

GOLDEN = FIXTURES / "registry/cosign"
BUILDER = "https://gocdnext.example.com/builders/gocdnext-agent"


def blob(folder: Path, digest: str) -> bytes:
    return (folder / "blobs/sha256" / digest.removeprefix("sha256:")).read_bytes()


def refs(folder: Path) -> dict:
    return json.loads((folder / "refs.json").read_text())


def trust(*names: str) -> TrustedSigners:
    return TrustedSigners(keys=[load_key(name, (GOLDEN / f"{name}.pub").read_bytes()) for name in names])


class Stored:
    """A repository in a folder.

    `refused` contains tags and digests that cannot be read. `lists` is digest -> referrers, or None if the registry
    does not support this list.
    """

    def __init__(self, folder: Path, *, lists: dict[str, list] | None = None) -> None:
        self.folder, self.lists = folder, lists
        self.refs = refs(folder)
        self.refused: set[str] = set()

    def get_manifest(self, reference: str) -> Manifest | None:
        self._ask(reference)
        digest = self.refs["tags"].get(reference, reference)
        if digest not in self.refs["types"]:
            return None
        body = blob(self.folder, digest)
        answer = StoredResponse(f"GET /{reference}", 200, body)
        return Manifest(f"registry/{reference}", digest, self.refs["types"][digest], json.loads(body), answer)

    def get_stored_manifest(self, digest: str) -> None:
        """Return None, because nothing was read earlier."""

    def get_blob(self, digest: str) -> bytes:
        self._ask(digest)
        return blob(self.folder, digest)

    def list_referrers(self, digest: str) -> Iterator[dict]:
        self._ask("referrers")
        yield from (self.lists or {}).get(digest, [])

    def _ask(self, what: str) -> None:
        if what in self.refused:
            raise RequestError(f"refused {what}", status=403)


def facts(found: ImageWithAttachments, whom: TrustedSigners, kept: VerificationCache = NO_CACHE) -> tuple[dict, list]:
    """Return the facts by ID, and the gaps."""
    got = list(
        attachment_facts("organization/image/r", found, whom, lambda fact: At(source="s", line=fact.layer + 1), kept)
    )
    return dict(fact for fact in got if isinstance(fact, tuple)), [fact for fact in got if not isinstance(fact, tuple)]
