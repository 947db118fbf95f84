"""Mutable code of other organizations. It widens the interval, unless `scope.trusted_owners` contains its owner."""

from __future__ import annotations

import json
from collections.abc import Iterator
from urllib.parse import urlsplit

from msgspec.structs import replace

from auditor.analysis.production.declared import matches_any
from auditor.collect.resolve.services.audit import doubt
from auditor.collect.resolve.services.inputs.writes import Use, Write, by_any_writer, describe, name_of
from auditor.readers.text.word_lists import WordLists

_LISTS = WordLists(__file__, "third_parties.yaml")
_PLATFORMS = _LISTS.words("platforms")
DEFAULT_OWNERS = _LISTS.words("default_owners")
_GITHUB_HOSTS = frozenset({"codeload.github.com", "github.com", "raw.githubusercontent.com"})
_PINS = {"action": "a full commit SHA or digest", "image": "a digest", "script": "a checksum", "file": "a checksum"}


def is_third_party(use: Use, repository: str) -> bool:
    """Return whether `OWNER/NAME` is outside of the audit and of its organization."""
    audit = use.repository.audit
    return audit.repositories.find(repository, use.repository.name) not in audit.names and not is_own(use, repository)


def is_own(use: Use, name: str) -> bool:
    """Return whether the first part of a name is the organization."""
    own = {use.repository.audit.scope.organization.lower(), use.repository.name.partition("/")[0].lower()}
    return name.partition("/")[0].lower() in own


def list_owners(use: Use, name: str) -> Iterator[Write]:
    """Yield the owner of a repository, image or address. `name` starts with the owner."""
    owner, declared = name.partition("/")[0].lower(), use.repository.audit.scope.trusted_owners
    trusted = [pattern.lower() for pattern in declared] if isinstance(declared, list) else DEFAULT_OWNERS
    if owner in _PLATFORMS or matches_any(trusted, owner) or matches_any(trusted, name.lower()):
        return
    pin = f"Pin it to {_PINS.get(use.input.type, 'a full commit SHA')}"
    reason = f"`{owner}` can change {describe(use)} at any time, and with it production."
    hint = f"{pin}, or add {json.dumps(owner)} to `scope.trusted_owners` in auditor.yaml."
    action = f"`{owner}` changes `{name_of(use)}`"
    write = by_any_writer(use, use.repository, action, use.fix(f"{pin}."), doubt(reason, hint, use.input.at))
    yield replace(write, actor="third_party")


def list_hosts(use: Use) -> Iterator[Write]:
    """Yield the owner of a download: the account on GitHub, otherwise the host."""
    try:
        address = urlsplit(use.input.name if "//" in use.input.name else f"//{use.input.name}")
    except ValueError:
        return list_owners(use, use.input.name)
    host = address.hostname or use.input.name
    return list_owners(use, address.path.strip("/") if host in _GITHUB_HOSTS else host)
