"""Decide whether the requester and the approver of a waiver or confirmation still belong to the organization."""

from collections.abc import Iterable
from typing import Literal, NamedTuple, Self

from auditor.model.accounts import AccountIndex
from auditor.model.approvals import person
from auditor.model.configuration import ConfirmationSpec, WaiverSpec
from auditor.model.evidence import Evidence
from auditor.model.facts.account_lists import accounts_id

type PeopleFault = Literal["names a leaver", "names an unknown person"]


class CurrentPeople(NamedTuple):
    """The names, logins and addresses of people, in lower case. Without arguments, each name is accepted."""

    members: frozenset[str] | None = None
    """Those of the members and outside collaborators. None unless the lists of all organizations were read."""
    leavers: frozenset[str] = frozenset()

    @classmethod
    def of(cls, evidence: Evidence) -> Self:
        """Return the people that an audit has read."""
        lists = evidence.organization_accounts.values()
        leavers = {name for leaver in evidence.leaver.values() for name in leaver.names}
        numbers = {account.number for leaver in evidence.leaver.values() for account in leaver.accounts}
        leavers |= {login for each in lists for login, number in each.numbers.items() if number in numbers}
        return cls(_list_members(evidence) if _has_all_lists(evidence) else None, frozenset(leavers))

    def find_fault(self, entry: WaiverSpec | ConfirmationSpec) -> PeopleFault | None:
        """Return why one of the two people of an entry cannot accept a risk, None if nothing shows it."""
        return self.check_name(entry.requested_by) or self.check_name(entry.approved_by)

    def check_name(self, written: str) -> PeopleFault | None:
        """Return why a name is not that of a current person. An exact name comes before a similar one."""
        name = written.strip().lower().removeprefix("@")
        if name in self.leavers:
            return "names a leaver"
        if self.members is not None and name in self.members:
            return None
        if _has_similar(self.leavers, name):
            return "names a leaver"
        return None if self.members is None or _has_similar(self.members, name) else "names an unknown person"


def _has_similar(names: Iterable[str], name: str) -> bool:
    """Return whether a name is one of these in another spelling, such as `ana.roe@example.com` for `ana-roe`."""
    letters = person(name)[0]
    return any(person(each)[0] == letters for each in names)


def _has_all_lists(evidence: Evidence) -> bool:
    """Return whether the accounts of the owners of all repositories were read. Public evidence omits their names."""
    lists = evidence.organization_accounts
    if not lists or any(gap.kind.partition(".")[0] == "organization_accounts" for gap in evidence.gaps):
        return False
    return all(each.numbers for each in lists.values()) and all(
        accounts_id(name) in lists for name in evidence.hosted_repository
    )


def _list_members(evidence: Evidence) -> frozenset[str]:
    """Return the personal logins, and the other names that `scope.people` gives these people. A person for whom it lists
    no login, such as a manager without an account on GitHub, counts too."""
    index = AccountIndex.of(evidence.scope)
    lists = evidence.organization_accounts.values()
    logins = {login for each in lists for login in each.numbers if not index.is_machine(login)}
    members = set(logins)
    for name in evidence.scope.people:
        accounts = index.list_personal_accounts(name)
        has_login = any("@" not in account and ":" not in account for account in accounts)
        if not has_login or not logins.isdisjoint(accounts):
            members.update([name.lower(), *accounts])
    return frozenset(members)
