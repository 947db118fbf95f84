"""What registries hold, as fixtures write it: registry.yaml, each repository with what was done there, step by step.

    ghcr.io/my-org/my-app:
      - {image: v1.4.0}                          # an image of one platform under this tag
      - {sign: v1.4.0}                           # as cosign 2 does; `bundle: true`: as cosign 3 does
      - {attest: v1.4.0, what: sbom}             # or provenance; `with` changes what it says
      - {sign: v1.4.0, key: rogue}               # by somebody whom nobody declares

Each step is a method below, by its first key. An image is called by its tag, or by the name that `named` gives it;
`another` is one that is nowhere.
"""

import base64
from pathlib import Path
from typing import Any

import msgspec

from tests.readers.oci.writing import CYCLONEDX, RELEASE, ROGUE, SLSA, Shelf, envelope, provenance, sbom, statement

NAME = "registry.yaml"
ANOTHER = "sha256:" + "b" * 64
_KEYS = {"release": RELEASE, "rogue": ROGUE}


def answers(path: Path) -> dict[str, Any]:
    """Return the responses of the registries."""
    return {question: answer for repository in _repositories(path) for question, answer in repository.answers().items()}


def shelves(path: Path) -> list[Shelf]:
    """Return the repositories, to push them."""
    return [repository.shelf for repository in _repositories(path)]


def _repositories(path: Path) -> list[_Repository]:
    found = []
    for name, steps in msgspec.yaml.decode(path.read_bytes()).items():
        repository = _Repository(name)
        for step in steps:
            verb, said = next(iter(step.items()))
            getattr(repository, verb)(said, **{key: value for key, value in step.items() if key != verb})
        found.append(repository)
    return found


class _Repository:
    def __init__(self, name: str) -> None:
        self.shelf = Shelf(name)
        self.known = {"another": ANOTHER}
        self.refused: set[str] = set()

    def image(self, tag: str, *, named: str = "") -> None:
        self.known[named or tag] = self.shelf.image(tag, text=named)

    def index(self, tag: str, *, of: dict[str, str]) -> None:
        """Add an index of several images: `{linux/amd64: NAME}`."""
        self.known[tag] = self.shelf.index(tag, {platform: self.known[image] for platform, image in of.items()})

    def sign(
        self,
        name: str,
        *,
        at: str = "",
        key: str = "release",
        bundle: bool = False,
        subject: str = "",
        over: str = "",
        kind: str = "",
        also: str = "",
    ) -> None:
        """Sign an image. `at` is another image to attach the signature to. `over` is signed instead of the payload.
        `also` is the key of a second signature in a bundle."""
        digest, place = self.known[name], self.known[at or name]
        if bundle:
            about = self.known[subject] if subject else ""
            self.shelf.bundle(digest, on=place, subject=about, key=_KEYS[key], also=_KEYS.get(also))
        else:
            self.shelf.sign(digest, _KEYS[key], on=place, over=over.encode(), kind=kind)

    def attest(
        self,
        name: str,
        *,
        what: str,
        at: str = "",
        key: str = "release",
        bundle: bool = False,
        kind: str = "",
        says: Any = None,
        lists: dict[str, str] | None = None,
        replace: dict[str, str] | None = None,
        url_safe: bool = False,
        also: str = "",
        enclosed: dict[str, Any] | None = None,
        **changed: Any,
    ) -> None:
        """A good SBOM or provenance with `with` changed, or what it `says`; `lists` are the components of an SBOM with
        their versions. `replace` edits the statement before it is signed, `enclosed` says how the envelope is made
        (tests/readers/oci/writing.py); `also`: with the signature of another key beside it."""
        digest, place = self.known[name], self.known[at or name]
        changes = changed.get("with", {})
        about = changes.pop("describes", name)
        good = sbom(self.known.get(about, about), **changes) if what == "sbom" else provenance(**changes)
        if lists:
            good["components"] = [{"type": "library", "name": listing, "version": lists[listing]} for listing in lists]
        predicate = good if says is None else says
        kind = kind or (CYCLONEDX if what == "sbom" else SLSA)
        if bundle:
            self.shelf.bundle(digest, kind, predicate, on=place, key=_KEYS[key])
            return
        payload = statement(digest, kind, predicate).decode()
        for old, new in (replace or {}).items():
            assert old in payload, f"{old} is not in {payload}"
            payload = payload.replace(old, new, 1)
        made = envelope(payload.encode(), _KEYS[key], also=_KEYS.get(also), **enclosed or {})
        if url_safe:
            made["payload"] = base64.urlsafe_b64encode(payload.encode()).decode()
        self.shelf.enclose(place, made, kind)

    def tag(self, tag: str, *, names: str = "") -> None:
        """The tag is pushed again, or taken away."""
        if names:
            self.shelf.tags[tag] = self.known[names]
        else:
            del self.shelf.tags[tag]

    def delete(self, name: str) -> None:
        """An image is removed, with its tags."""
        digest = self.known[name]
        del self.shelf.manifests[digest]
        self.shelf.tags = {tag: target for tag, target in self.shelf.tags.items() if target != digest}

    def refuse(self, suffix: str, *, of: str) -> None:
        """The registry does not show what lies under a tag made of an image's digest: `.sig`, `.att`, or "" for bundles."""
        self.refused.add(self.known[of].replace(":", "-") + suffix)

    def answers(self) -> dict[str, Any]:
        start = f"GET {self.shelf.host}/v2/{self.shelf.name}/manifests/"
        gone = {*self.known, *self.known.values()} - self.shelf.tags.keys() - self.shelf.manifests.keys()
        found = {start + key: {"status": 404, "body": {}} for key in gone} | self.shelf.answers()
        return found | {start + key: {"status": 403, "body": {}} for key in self.refused}
