"""The releases of `auditor`, each with the hashes of its built-in policies.

Each release is one JSON file in this folder. The files are read on first use, so an audit does not read them.
"""

import functools
import hashlib
from collections.abc import Mapping
from pathlib import Path

import msgspec
from msgspec import Struct

FOLDER = Path(__file__).resolve().parent


class Release(Struct, frozen=True, kw_only=True, omit_defaults=True, forbid_unknown_fields=True):
    """A release. Its file is `NAME.json`."""

    name: str
    """The version, such as `1.0.0`, or the beginning of the commit for a release without a version of its own."""
    version: str
    """The version that the release records, without the commit."""
    commit: str = ""
    """The whole commit of a release without a version of its own."""
    format: str = "1"
    """The format of its runs."""
    policies: dict[str, str]
    """Path of each built-in policy -> SHA-256 of its text, as a run stores it."""


@functools.cache
def load() -> tuple[Release, ...]:
    """Return all releases, sorted by name."""
    return tuple(msgspec.json.decode(file.read_bytes(), type=Release) for file in sorted(FOLDER.glob("*.json")))


def recognize(modules: Mapping[str, str], version: str = "") -> Release | None:
    """Return the release whose built-in policies are all in `modules`, path -> text, and unchanged.

    `modules` can also contain custom policies. If several releases match, `version` decides, such as `1.0.0+g1a2b3c4`,
    and then the number of policies.
    """
    hashes = hash_policies(modules).items()
    matching = [release for release in load() if release.policies.items() <= hashes]
    number = version.partition("+")[0]
    return max(matching, key=lambda release: (release.version == number, len(release.policies)), default=None)


def find(version: str) -> Release | None:
    """Return the release that records this version, such as `0.1.0+g670273b`."""
    number, _, commit = version.partition("+g")
    matching = (each for each in load() if each.version == number and each.commit[:7] in {"", commit})
    return next(matching, None)


def render_file(name: str, version: str, stored_format: str, modules: Mapping[str, str]) -> bytes:
    """Return the content of the file of a release. `modules` are its built-in policies: `library.load().modules`."""
    release = Release(name=name, version=version, format=stored_format, policies=hash_policies(modules))
    return msgspec.json.format(msgspec.json.encode(release), indent=1) + b"\n"


def hash_policies(modules: Mapping[str, str]) -> dict[str, str]:
    """Return the SHA-256 of each policy, sorted by path."""
    return {path: hashlib.sha256(modules[path].encode()).hexdigest() for path in sorted(modules)}
