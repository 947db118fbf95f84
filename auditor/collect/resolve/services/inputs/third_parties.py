"""Mutable code of other organizations. It widens the interval, unless `scope.trusted_owners` contains its owner."""

import json
from collections.abc import Iterator
from typing import Literal

from msgspec.structs import replace

from auditor.analysis.addresses import GITHUB_HOSTS
from auditor.analysis.scope.declared import matches_any
from auditor.collect.resolve.services.audit import doubt
from auditor.collect.resolve.services.inputs.writes import (
    Use,
    Write,
    ask_about_input,
    by_any_writer,
    name_of,
    name_owner,
)
from auditor.model.question import Answer
from auditor.readers.text.word_lists import WordLists
from auditor.words import clip

_LISTS = WordLists(__file__, "third_parties.yaml")
type OwnerType = Literal["accounts", "publishers", "hosts", "buckets"]
_PLATFORMS = {"accounts": _LISTS.words("platform_accounts"), "publishers": _LISTS.words("platform_publishers")}
_DEFAULTS = {
    "accounts": _LISTS.words("accounts"),
    "publishers": _LISTS.words("publishers"),
    "hosts": _LISTS.words("hosts"),
}
_REPLACES_DEFAULT = " This list replaces the default, so also add owners such as `docker` if you use them."
_PINS = {"registry": "a digest", "download": "a checksum", "release": "a checksum"}


def is_third_party(use: Use, repository: str) -> bool:
    """Return whether `OWNER/NAME` is outside of the audit and of its organization. A folder without a remote that has
    the name of a trusted action, such as `checkout`, is not this action."""
    if not repository or repository.startswith("$") or is_own(use, repository):
        return False
    audit = use.repository.audit
    found = audit.repositories.find(repository, use.repository.name)
    return found not in audit.names or (found.lower() != repository.lower() and is_trusted(use, repository))


def is_own(use: Use, name: str) -> bool:
    """Return whether the first part of a name is the organization."""
    own = {use.repository.audit.scope.organization.lower(), use.repository.name.partition("/")[0].lower()}
    return name.partition("/")[0].lower() in own


def is_trusted(use: Use, name: str, kind: OwnerType = "accounts") -> bool:
    """Return whether a repository, image or address is trusted. `name` starts with the owner."""
    owner, declared = name.partition("/")[0].lower(), use.repository.audit.scope.trusted_owners
    trusted = [pattern.lower() for pattern in declared] if isinstance(declared, list) else _DEFAULTS.get(kind, ())
    return owner in _PLATFORMS.get(kind, ()) or matches_any(trusted, owner) or matches_any(trusted, name.lower())


def trust_owner(use: Use, owner: str) -> Answer:
    """Return the declaration that trusts an owner."""
    declared = use.repository.audit.scope.trusted_owners
    text = f"If you trust `{owner}`, add it to `scope.trusted_owners` in auditor.yaml."
    text += "" if isinstance(declared, list) else _REPLACES_DEFAULT
    example = f"scope: {{trusted_owners: {json.dumps([*(declared or ()), owner])}}}"
    return Answer(type="declaration", text=text, example=example)


def list_owners(use: Use, name: str, kind: OwnerType = "accounts") -> Iterator[Write]:
    """Yield the owner of a repository, image or address. All inputs of one owner have the same reason."""
    if is_trusted(use, name, kind):
        return
    owner, pin = clip(name.partition("/")[0].lower()), _PINS.get(use.input.origin, "a full commit SHA")
    text = f"Pin `{name_of(use)}` to {pin}"
    if use.input.type == "manifests" and use.input.origin != "ref" and not use.input.name.startswith("oci://"):
        text = f"Copy `{name_of(use)}` into the repository"  # its tool accepts no digest
    reason = f"`{owner}` can change production at any time, because production depends on its mutable code."
    hint = f"{text}, or add {json.dumps(owner)} to `scope.trusted_owners` in auditor.yaml."
    if not isinstance(use.repository.audit.scope.trusted_owners, list):
        hint += _REPLACES_DEFAULT
    action = f"`{owner}` changes `{name_of(use)}`"
    answers = (Answer(type="edit", text=f"{text}."), trust_owner(use, owner))
    unread = doubt(reason, hint, use.input.at, topic=ask_about_input(use, of=name_owner(use), answers=answers))
    write = by_any_writer(use, use.repository, action, use.fix(f"{text}."), unread)
    yield replace(write, actor="third_party")


def list_hosts(use: Use) -> Iterator[Write]:
    """Yield the owner of a download: the account on GitHub, otherwise the host."""
    host, _, path = use.input.name.split("://", 1)[-1].removeprefix("git@").partition("/")
    host = host.partition(":")[0].lower()
    if host in GITHUB_HOSTS:
        return list_owners(use, path)
    return list_owners(use, f"{host}/{path}", "hosts")
