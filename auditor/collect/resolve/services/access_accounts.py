"""Derive the fact `access_account`: what each account with a permission is, and who holds it."""

from __future__ import annotations

from collections.abc import Iterator, Mapping

from auditor.analysis.people.permissions import People
from auditor.collect.resolve.services.access import ANONYMOUS, OUTSIDERS
from auditor.collect.resolve.services.accounts import GITHUB, Accounts
from auditor.model.facts.access import AccessAccount, AccountType
from auditor.model.place import At

_GROUPS = {OUTSIDERS: "people without write access", ANONYMOUS: "anyone who can reach the gocdnext server"}


def describe_accounts(
    locations: Mapping[str, At], accounts: Accounts, people: People
) -> Iterator[tuple[str, AccessAccount]]:
    """Yield a fact for each account. `locations`: ID of an account -> the first list that contains it."""
    for identity, at in sorted(locations.items()):
        system, _, name = identity.partition(":")
        account_type = _find_type(system, name, accounts)
        default = [name] if account_type == "person" else []
        holders = sorted({holder.removeprefix(f"{GITHUB}:") for holder in people.holders.get(identity, default)})
        yield (
            identity,
            AccessAccount(
                at=at,
                name=_GROUPS.get(identity, name.removeprefix("group:")),
                system=system,
                type=account_type,
                holders=holders,
                two_factor="unknown" if system == GITHUB and account_type == "person" else "",
            ),
        )


def _find_type(system: str, name: str, accounts: Accounts) -> AccountType:
    if system == "key":
        return "deploy key"
    if name.startswith("group:"):
        return "group"
    return "app" if name.endswith("[bot]") else "machine" if accounts.is_machine(name) else "person"
