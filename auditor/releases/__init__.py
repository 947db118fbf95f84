"""The releases of `auditor`, each with the hashes of its built-in policies.

Each release is one JSON file in this folder. The files are read on first use, so an audit does not read them.
"""

import functools
import hashlib
from collections.abc import Mapping
from pathlib import Path
from typing import Literal

import msgspec
from msgspec import Struct

FOLDER = Path(__file__).resolve().parent

Step = Literal[
    "acceptances",
    "cluster_services",
    "empty_fields",
    "image_services",
    "later_rules",
    "letter_case",
    "longer_lists",
    "missing_production",
    "ordinary_events",
    "other_namespaces",
    "placeholders",
    "renamed_workflows",
    "separate_images",
    "stable_ids",
    "variants",
    "weakening_settings",
]
"""A step of the evaluation that is written in Python, and that changes statuses or exit codes for earlier evidence.

- `acceptances`: the rules for waivers and confirmations that 1.0.0 did not have.
  - A waiver for the number of people covers no path for outsiders that it does not name.
  - A waiver for changes without a result is kept for the register, and is neither unused nor expired.
  - A word such as `pending` is neither a name nor a reason.
  - A confirmation still applies after `organization` was set or removed.
  - A confirmation about an unread list is no fault with another token, and a duplicate is one.
- `cluster_services`: an image that only a running cluster shows is a service, and trusted provenance names its repository.
- `empty_fields`: policies see each known field of a fact, also if it is `false` or empty.
- `image_services`: a service of the table is an image that runs in production, instead of a repository.
- `later_rules`: the register does not expect the checks of a ruleset for a merge that was read before its creation.
- `letter_case`: a confirmation applies whatever the letter case of `organization` in its ID is.
- `longer_lists`: a finding is worse than its entry in the baseline if a list of names in its message has grown.
- `missing_production`: results that pass only because `scope.production` matches no deployment are discarded.
- `ordinary_events`: a deleted account and an edited title are no contradictions in the register.
- `other_namespaces`: some controls evaluate only the workloads in production namespaces.
- `placeholders`: a waiver is incomplete if it still has the example values that fixes show.
- `renamed_workflows`: a waiver follows a renamed workflow that `services` lists.
- `separate_images`: each image has its own name and marks in the table of services.
  - An image that no audited repository builds is named after itself, also if its repository has no other service.
  - A finding about one image, or about a third-party rollout, does not mark the services beside it.
- `stable_ids`: what is accepted does not depend on other services.
  - The ID of a `readiness` fact names the image of its service, also if the repository has no other service.
  - An accepted path through Argo CD or Flux stays accepted if it is named after another delivery.
- `variants`: the variants of a resource have one result.
- `weakening_settings`: a setting that turns off or relaxes a decisive control of a prerequisite prevents its ✓.

A new step needs no name if only a new key in METADATA or a new field of the evidence enables it. Otherwise, name it
here, add it to `lacks` of all releases, and skip it if it is in `Library.lacks`. Steps that one release adds
can share a name.
"""


class Release(Struct, frozen=True, kw_only=True, omit_defaults=True, forbid_unknown_fields=True):
    """A release. Its file is `NAME.json`."""

    name: str
    """The version, such as `1.0.0`, or the beginning of the commit for a release without a version of its own."""
    version: str
    """The version that the release records, without the commit."""
    commit: str = ""
    """The whole commit of a release without a version of its own."""
    lacks: list[Step] = []
    """The steps that the release did not have. They are skipped when its runs are evaluated again."""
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


def render_file(name: str, version: str, modules: Mapping[str, str]) -> bytes:
    """Return the content of the file of a release. `modules` are its built-in policies: `library.load().modules`."""
    release = Release(name=name, version=version, policies=hash_policies(modules))
    return msgspec.json.format(msgspec.json.encode(release), indent=1) + b"\n"


def hash_policies(modules: Mapping[str, str]) -> dict[str, str]:
    """Return the SHA-256 of each policy, sorted by path."""
    return {path: hashlib.sha256(modules[path].encode()).hexdigest() for path in sorted(modules)}
