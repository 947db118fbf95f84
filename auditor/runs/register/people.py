"""Which accounts belong to the same person, and which to programs."""

from __future__ import annotations

from collections.abc import Iterable

from auditor.model.configuration import find_sole_holders
from auditor.model.readings import Contributor
from auditor.model.register import RegisterSettings
from auditor.policy.waivers import matches_any


class People:
    """The accounts in `scope.people` and `scope.machine_accounts`."""

    def __init__(self, settings: RegisterSettings) -> None:
        self._names = {name.lower(): name.lower() for name in settings.people}
        self._names |= {account: name.lower() for account, name in find_sole_holders(settings.people).items()}
        self._machines = [account.lower() for account in settings.machine_accounts]

    def person(self, account: str) -> str:
        """Return a name that is the same for all accounts of a person."""
        return self._names.get(account.lower(), account.lower())

    def is_machine(self, account: str) -> bool:
        """Return whether a program uses the account."""
        return account.endswith("[bot]") or matches_any(self._machines, account.lower())

    def find_contributor(self, account: str, contributors: Iterable[Contributor]) -> Contributor | None:
        """Return the contributor who is the same person as the account."""
        person = self.person(account)
        return next((contributor for contributor in contributors if self.person(contributor.name) == person), None)
