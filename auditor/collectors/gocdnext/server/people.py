"""Match accounts in Git, on GitHub and in gocdnext to people: by `scope.people` or by e-mail address, never by a guess.

Similar names never make two accounts the same person. They only make the answer unknown.
"""

import re
from collections import defaultdict
from collections.abc import Iterable, Sequence
from itertools import combinations

from msgspec import Struct

from auditor.collectors.gocdnext.server.missing import Missing
from auditor.collectors.gocdnext.server.records import User
from auditor.model.accounts import AccountIndex
from auditor.model.configuration import Scope

_PRIVATE_ADDRESS = re.compile(r"(?:\d+\+)?([^@]+)@users\.noreply\.[^@]+")
"""The address that GitHub uses in commits to hide the real one. It contains the login."""
_TAG = re.compile(r"\+[^@]*(?=@)")
ANONYMOUS = "an anonymous request"


class Account(Struct, frozen=True):
    """An e-mail address or a login in lower case, with the display name."""

    id: str
    name: str = ""

    @classmethod
    def of(cls, user: User) -> Account:
        """Return the account of a gocdnext user."""
        return cls(user.email.strip().lower() or user.id, user.name)


class Writer(Struct, frozen=True):
    """An account that wrote a commit."""

    account: Account
    commit: str


class Declarations:
    """The people and the machine accounts in `scope`."""

    def __init__(self, scope: Scope) -> None:
        self._index = AccountIndex.of(scope)
        self._names = self._index.sole_holders

    def declared_name(self, account: Account) -> str:
        """Return the name of the person in `scope.people`, or ""."""
        return self._names.get(account.id) or self._names.get(_login(account), "")

    def person(self, account: Account) -> str:
        """Return what identifies the person: the declared name, otherwise the account."""
        return self.declared_name(account) or account.id

    def is_machine(self, account: Account) -> bool:
        """Return whether only programs use the account."""
        names = (account.id, _login(account))
        return (
            account.id == ANONYMOUS
            or account.id.startswith(("noreply@", "no-reply@"))
            or any(map(self._index.is_machine, names))
        )


class People(Declarations):
    """The people who have an account on the server, and those in `scope.people`."""

    def __init__(self, scope: Scope, users: Iterable[User]) -> None:
        super().__init__(scope)
        self._traits: dict[str, set[str]] = defaultdict(set)
        for account in map(Account.of, users):
            self._traits[self.person(account)] |= _traits(account)

    def find_commit(self, approver: Account, writers: Iterable[Writer]) -> str:
        """Return a commit that the approver wrote, "" if there is none. Raises Missing if this cannot be determined."""
        person, unmatched = self.person(approver), None
        for writer in writers:
            if self.person(writer.account) == person:
                return writer.commit
            if unmatched is None and not self._are_different(writer.account, approver):
                unmatched = writer.account
        if unmatched is not None:
            raise _cannot_tell(unmatched, approver)
        return ""

    def require_distinct(self, accounts: Sequence[Account], required: int) -> None:
        """Raise Missing if the accounts are enough people only if two similar ones belong to different people."""
        people = list({self.person(account): account for account in accounts}.values())
        certain: list[Account] = []
        for account in people:
            if len(certain) < required and not any(self._are_similar(account, other) for other in certain):
                certain.append(account)
        if len(certain) < required <= len(people):
            raise _cannot_tell(*next(pair for pair in combinations(people, 2) if self._are_similar(*pair)))

    def _are_different(self, writer: Account, approver: Account) -> bool:
        """Return whether two accounts with different identities are known to belong to different people."""
        if self.declared_name(writer) and self.declared_name(approver):
            return True
        return self.person(writer) in self._traits and not self._are_similar(writer, approver)

    def _are_similar(self, first: Account, second: Account) -> bool:
        if self.declared_name(first) and self.declared_name(second):
            return False
        own, other = (_traits(account) | self._traits.get(self.person(account), set()) for account in (first, second))
        return not own.isdisjoint(other)


def _login(account: Account) -> str:
    """Return the login in a private address of GitHub, otherwise the account itself."""
    match = _PRIVATE_ADDRESS.fullmatch(account.id)
    return match[1] if match else account.id


def _traits(account: Account) -> set[str]:
    """Return what two accounts of one person often share: the name, and the address without `+tag`."""
    return {" ".join(account.name.casefold().split()), _TAG.sub("", account.id)} - {""}


def _cannot_tell(first: Account, second: Account) -> Missing:
    reason = f"Cannot tell whether {first.id} and {second.id} are the same person."
    hint = "List both accounts in `scope.people`: under one name if they are, otherwise under two."
    return Missing(reason, hint, code="gocdnext.similar-people", values=(first.id, second.id))
