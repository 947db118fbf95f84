"""Which logins in two readings are the same account."""

from collections import defaultdict
from collections.abc import Mapping, Sequence
from typing import NamedTuple

from auditor.model.accounts import AccountIndex
from auditor.model.facts.hosting import DELETED_REVIEWER, GHOST, UNKNOWN_ACCOUNT, UNKNOWN_ACTOR

AccountIds = Mapping[str, int]
"""Login -> ID, as one reading has recorded them."""
_NO_ACCOUNT = frozenset({"", UNKNOWN_ACCOUNT, GHOST})
_RENAME_HINT = "If the account was renamed, list both logins under one name in `scope.people`."


class KnownAccounts:
    """The IDs that each login has had in the readings of a repository. `is_earlier`: compare without `ordinary_events`
    (`model/layout.py`). Only the login `ghost` is then a deleted account, and each edited title is reported."""

    def __init__(self, people: AccountIndex, *, is_earlier: bool = False) -> None:
        self.people, self.is_earlier = people, is_earlier
        self.unnamed = _NO_ACCOUNT if is_earlier else _NO_ACCOUNT | {DELETED_REVIEWER, UNKNOWN_ACTOR}
        """What readings contain in place of a deleted or unknown account."""
        self.has_reused_login = False
        self._ids: dict[str, set[int]] = defaultdict(set)

    def add(self, ids: AccountIds) -> None:
        """Record the accounts of a reading."""
        for login, identity in ids.items():
            self._ids[login.lower()].add(identity)
            self.has_reused_login |= len(self._ids[login.lower()]) > 1

    def share_id(self, one: str, other: str) -> bool:
        """Return whether one account has had both logins."""
        return not self._ids[one.lower()].isdisjoint(self._ids[other.lower()])


class AccountComparison(NamedTuple):
    """Compares the accounts in a first reading with those in a later one."""

    known: KnownAccounts
    first: AccountIds
    later: AccountIds

    def is_same(self, old: str, new: str) -> bool:
        """Return whether two logins are one account. Only without both IDs do the names and `scope.people` decide."""
        if old in self.first and new in self.later:
            return self.first[old] == self.later[new]
        return self.known.people.person(old) == self.known.people.person(new) or self.known.share_id(old, new)

    def find_replaced(self, first: Sequence[str], later: Sequence[str]) -> list[str]:
        """Return the first accounts that the later ones lack, unless as many of these are deleted."""
        remaining = [name for name in later if name not in self.known.unnamed]
        deleted, missing = len(later) - len(remaining), []
        deleted -= sum(name in self.known.unnamed for name in first)
        for old in (name for name in first if name not in self.known.unnamed):
            match = next((new for new in remaining if self.is_same(old, new)), None)
            if match is None:
                missing.append(old)
            else:
                remaining.remove(match)
        return missing if len(missing) > max(deleted, 0) else []

    def with_first_login(self, login: str) -> str:
        """Return the login that an account of the later reading had in the first one."""
        return next((old for old, identity in self.first.items() if identity == self.later.get(login)), login)

    def explain(self, replaced: Sequence[str], later: Sequence[str]) -> str:
        """Return what can explain that accounts were replaced, as a sentence, or ""."""
        if reused := [name for name in replaced if name in later and name in self.first and name in self.later]:
            return f"The login {reused[0]} belongs to another account now."
        new = [name for name in later if name not in self.known.unnamed]
        is_proven = self.first.keys() >= set(replaced) and self.later.keys() >= set(new)
        return _RENAME_HINT if new and not is_proven else ""
