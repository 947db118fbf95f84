"""Derive the facts `access_account` and `two_factor_coverage`: what each account with a permission is, who holds it,
and whether it has a second factor."""

from collections.abc import Iterator, Mapping

from msgspec import UNSET
from msgspec.structs import replace

from auditor.analysis.people.permissions import People, Unread
from auditor.collect.resolve.services.access import ANONYMOUS, OUTSIDERS
from auditor.collect.resolve.services.accounts import GITHUB, Accounts
from auditor.collect.resolve.services.audit import Audit, ask, doubt
from auditor.model.facts.access import (
    AccessAccount,
    AccountGroup,
    AccountType,
    ServiceAccess,
    TwoFactor,
    TwoFactorCoverage,
)
from auditor.model.facts.account_lists import SecondFactors, WritingKey, accounts_id
from auditor.model.gap import Gap
from auditor.model.ids import parent_of, repository_of
from auditor.model.place import At
from auditor.model.record import ORGANIZATION, Fact, group_by

_GROUPS = {OUTSIDERS: "people without write access", ANONYMOUS: "anyone who can reach the gocdnext server"}
_COVERAGE = "two_factor_coverage"
_REQUIRE = "Require two-factor authentication in the settings of the organization."


class AccountFacts:
    """The accounts in the groups of all services. `unknown`: the repositories that may be services too."""

    def __init__(
        self,
        audit: Audit,
        accounts: Accounts,
        services: Mapping[str, ServiceAccess],
        groups: Mapping[str, AccountGroup],
        unknown: set[str],
    ) -> None:
        self._audit, self._accounts = audit, accounts
        self._services, self._groups, self._unknown = services, groups, unknown
        self._factors: dict[str, SecondFactors] = dict(audit.facts["second_factors"])
        self._disabled = {login for fact in self._factors.values() for login in fact.logins}
        self._numbers: dict[str, int] = {}
        self._enabled: set[str] = set()
        for identity, fact in audit.facts["organization_accounts"].items():
            self._numbers |= fact.numbers
            self._enabled.update(fact.numbers if identity in self._factors else ())
        for identity, fact in audit.facts["repository_access"].items() if self._lacks_members() else ():
            if (factors := self._factors.get(accounts_id(identity))) and factors.required:
                self._enabled.update(map(str.lower, fact.writers))
        self._owned: dict[str, list[str]] = {}
        for identity, fact in sorted(audit.facts["team"].items()):
            folder, _, organization = identity.rpartition("/")
            for login in fact.members if folder == f"{ORGANIZATION}/owners" and fact.complete else ():
                self._owned.setdefault(f"{GITHUB}:{login.lower()}", []).append(organization)
        self._keys: dict[str, list[WritingKey]] = {}
        for identity, fact in audit.facts["writing_keys"].items():
            for key in fact.keys:
                self._keys.setdefault(f"key:{repository_of(identity)}/{key.title}".lower(), []).append(key)

    def _lacks_members(self) -> bool:
        return any(identity not in self._audit.facts["organization_accounts"] for identity in self._factors)

    def list_facts(self) -> Iterator[tuple[str, Fact] | Gap]:
        """Yield a fact for each account, and one for each organization."""
        locations: dict[str, At] = {}
        for _, group in sorted(self._groups.items()):
            locations.update(dict.fromkeys(set(group.accounts).difference(locations), group.at))
        for grant in (grant for service in self._services.values() for grant in service.grants if grant.through):
            locations.setdefault(grant.through, grant.at)
        people = self._accounts.people()
        accounts = {identity: self._describe(identity, at, people) for identity, at in sorted(locations.items())}
        yield from accounts.items()
        hosted = {name.partition("/")[0].lower() for name in self._audit.hosting.hosted}
        names = [name for name in sorted({*self._services, *self._unknown}) if name.partition("/")[0].lower() in hosted]
        for identity, own in group_by(names, accounts_id).items():
            yield from self._cover(identity, own)

    def _describe(self, identity: str, at: At, people: People) -> AccessAccount:
        system, _, name = identity.partition(":")
        account_type, keys = self._find_type(system, name), self._keys.get(identity, ())
        holders = {*people.holders.get(identity, [name] if account_type == "person" else ())}
        holders.update(person for key in keys for person in self._accounts.find_key_holders(key.title, key.added_by))
        is_user = system == GITHUB and account_type in {"person", "machine"}
        return AccessAccount(
            at=keys[0].at if keys else at,
            name=_GROUPS.get(identity, name.removeprefix("group:")),
            system=system,
            type=account_type,
            number=self._numbers.get(name, 0) if is_user else 0,
            holders=sorted({holder.removeprefix(f"{GITHUB}:") for holder in holders}),
            two_factor=self._find_factor(name) if is_user else "",
            last_used=max((key.last_used for key in keys), default=""),
            owns=self._owned.get(identity, UNSET),
        )

    def _find_factor(self, login: str) -> TwoFactor:
        return "off" if login in self._disabled else "on" if login in self._enabled else "unknown"

    def _find_type(self, system: str, name: str) -> AccountType:
        if system == "key":
            return "deploy key"
        if name.startswith("group:"):
            return "group"
        return "app" if name.endswith("[bot]") else "machine" if self._accounts.is_machine(name) else "person"

    def _cover(self, identity: str, names: list[str]) -> Iterator[tuple[str, Fact] | Gap]:
        """Yield the coverage of an organization with these repositories. Yield nothing if the responses of an earlier
        version lack the requests."""
        if (factors := self._factors.get(identity)) is None:
            unread = self._audit.gaps_around(identity, "second_factors")
            if not unread and all(self._audit.explain_unhosted(name) for name in names):
                unread = tuple(gap for gap in self._audit.explain_unhosted(names[0]) if not gap.unconfigured)
            yield from _copy_gaps(unread, _COVERAGE, identity)
            return
        services = [self._services[name] for name in names if name in self._services]
        groups = {grant.group for service in services for grant in service.grants if grant.state != "invited"}
        own = {account for group in groups for account in self._groups[group].accounts}
        without = sum(f"{GITHUB}:{login}" in own for login in self._disabled)
        # GitHub gives no permission to an account that is neither a member nor an outside collaborator.
        is_listed = not any(GITHUB in service.unread_systems for service in services) and len(services) == len(names)
        reason = ""
        if not (is_listed or own.issuperset(f"{GITHUB}:{login}" for login in factors.logins)):
            reason = "Some accounts have no second factor, and it is unknown whether they can change production."
        elif other := next(self._list_unchecked_repositories(identity, own), ""):
            reason = f"It is unknown whether the writers of `{other}` have a second factor."
        if reason:
            topic = ask("second-factor", of=parent_of(identity), can_confirm=False)
            yield from _copy_gaps(doubt(reason, _REQUIRE, factors.at, topic=topic), f"{_COVERAGE}.complete", identity)
        name, complete = names[0].partition("/")[0], None if reason else True
        yield identity, TwoFactorCoverage(at=factors.at, organization=name, without=without, complete=complete)

    def _list_unchecked_repositories(self, organization: str, accounts: set[str]) -> Iterator[str]:
        """Yield the repositories of other owners with a writer among these accounts whose second factor is unknown."""
        facts = self._audit.facts["repository_access"]
        for identity in sorted(name for name in facts if accounts_id(name) != organization):
            logins = (login for login in map(str.lower, facts[identity].writers) if f"{GITHUB}:{login}" in accounts)
            if any(self._find_factor(login) == "unknown" and not login.endswith("[bot]") for login in logins):
                yield repository_of(identity)


def _copy_gaps(gaps: Unread, kind: str, path: str) -> Iterator[Gap]:
    return (replace(gap, kind=kind, path=path, origin="any", unconfigured=True) for gap in gaps[:1])
