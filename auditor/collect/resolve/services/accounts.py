"""Determine who holds an account, and which accounts have a role or belong to a team on GitHub."""

from collections.abc import Iterable, Sequence
from functools import cache

from msgspec.structs import replace

from auditor.analysis.people.permissions import ADMINISTRATOR, Account, Group, People, Unread
from auditor.analysis.people.words import join_alternatives
from auditor.collect.resolve.services.audit import Audit, ask, doubt
from auditor.model.accounts import AccountIndex, matches_account
from auditor.model.configuration import DEPLOY_KEY
from auditor.model.facts.hosting import RepositoryAccess
from auditor.model.ids import join_id
from auditor.model.place import At
from auditor.model.record import ORGANIZATION

GITHUB, GOCDNEXT, CLUSTER = "github", "gocdnext", "cluster"
_ROLES = {
    "read": "a person with write access",
    "triage": "a person with write access",
    "write": "a person with write access",
    "maintain": "a maintainer",
    "admin": ADMINISTRATOR,
}
_MEMBERS_HINT = "Give the token the permission `Members: read` for the organization."


class Accounts:
    """The accounts of all systems. Equal sets of accounts are the same object."""

    def __init__(self, audit: Audit) -> None:
        self._audit = audit
        index = AccountIndex.of(audit.scope)
        self._declared, self.is_machine = index.holders, index.is_machine
        # A group that was not read can contain each declared name that has the form of an account in its system.
        self._holders = {
            f"{system}:{name}": people for name, people in self._declared.items() if (system := _guess_system(name))
        }
        self._unheld, self._undeclared = set[Account](), set[Account]()
        self._sets: dict[frozenset[Account], frozenset[Account]] = {}
        self._converted: dict[tuple[str, ...], frozenset[Account]] = {}
        self._account = cache(self._find_account)
        self._team = cache(self._read_team)
        self._roles = cache(self._read_roles)
        self._slugs = cache(self._read_team_numbers)

    def people(self) -> People:
        """Return who holds the accounts of all groups that were created."""
        systems: dict[str, set[str]] = {}
        for account, people in self._holders.items():
            system, _, name = account.partition(":")
            if system in {GITHUB, GOCDNEXT} and not self.is_machine(name):
                for person in people:
                    systems.setdefault(person, set()).add(system)
        only_in = {person: min(own) for person, own in systems.items() if len(own) == 1}
        return People(self._holders, only_in, frozenset(self._undeclared))

    def find_key_holders(self, title: str, added_by: str) -> frozenset[str]:
        """Return the people who list a deploy key, or else the person who added it."""
        login = added_by.lower()
        adder = frozenset([login] if login and not self.is_machine(login) else ())
        return self._declared.get(DEPLOY_KEY + title.lower()) or self._declared.get(login, adder)

    def has_unheld_account(self, group: Group) -> bool:
        """Return whether a group contains a machine account or App that no person lists."""
        return not self._unheld.isdisjoint(group.accounts)

    def is_unheld(self, account: Account) -> bool:
        """Return whether an account is a machine account or App that no person lists."""
        return account in self._unheld

    def list_machine_users(self, group: Group) -> list[str]:
        """Return the logins of a group that `scope.machine_accounts` lists."""
        if not (machines := self._audit.scope.machine_accounts):
            return []
        logins = (account.partition(":")[2] for account in group.accounts)
        return sorted(login for login in logins if matches_account(machines, login) and not login.endswith("[bot]"))

    def machine(self, name: str) -> Account:
        """Return the account of a login, or of a deploy key `key:REPOSITORY/TITLE`, whose key is in a secret."""
        if not name.startswith("key:"):
            return self._account(GITHUB, name)
        self._holders.setdefault(name, frozenset())
        return name

    def unknown(self, name: str, system: str, unread: Unread, at: At) -> Group:
        """Return a group whose members were not read."""
        return replace(self.group(name, system, [], at), unread=unread)

    def group(self, name: str, system: str, members: Iterable[str], at: At) -> Group:
        """Return a group with these logins or addresses."""
        key = (system, *members)
        if key not in self._converted:
            self._converted[key] = self.share(frozenset(self._account(system, member) for member in key[1:]))
        return Group(name=name, system=system, accounts=self._converted[key], at=at)

    def share(self, accounts: frozenset[Account]) -> frozenset[Account]:
        """Return the shared instance of a set."""
        return self._sets.setdefault(accounts, accounts)

    def union(self, groups: Sequence[Group]) -> Group:
        """Return the members of any of the groups. There must be at least one group."""
        if len(groups) == 1:
            return groups[0]
        return replace(
            groups[0],
            name=join_alternatives(list(dict.fromkeys(group.name for group in groups))),
            accounts=self.share(frozenset[Account]().union(*(group.accounts for group in groups))),
            unread=tuple(gap for group in groups for gap in group.unread),
        )

    def intersection(self, first: Group, second: Group) -> Group:
        """Return the members of both groups, with the name of the first one."""
        accounts = first.accounts if first.accounts <= second.accounts else self.share(first.accounts & second.accounts)
        is_complete = not first.unread and accounts is first.accounts
        return replace(first, accounts=accounts, unread=() if is_complete else (*first.unread, *second.unread))

    def list_people(self, group: Group) -> list[str]:
        """Return the names of the known people in a group."""
        names = (self._holders.get(account, (account.partition(":")[2],)) for account in group.accounts)
        return sorted({name for people in names for name in people if not name.startswith("?")})

    def role(self, repository: str, role: str, at: At) -> Group:
        """Return the accounts with at least this role. `at`: the location if the roles were not read."""
        roles = self._roles(repository)
        if roles is not None:
            return roles[role]
        audit = self._audit
        unread = audit.explain_unhosted(repository) or audit.gaps(join_id(repository, "access"), "repository_access")
        unread = unread or doubt(
            f"The collaborators of {repository} were not read.",
            "Collect the evidence again.",
            topic=ask("collaborators", of=repository, hidden=True),
        )
        return replace(self.group(_ROLES[role], GITHUB, ["?1"], at), unread=unread, repository=repository)

    def team(self, name: str, at: At) -> Group:
        """Return the members of the team `OWNER/SLUG`."""
        return self._members(f"{ORGANIZATION}/teams/{name.lower()}", f"a member of `{name}`", at)

    def actor(self, repository: str, actor: str, at: At) -> Group:
        """Return the accounts behind an actor of a rule, such as `team my-org/ops`."""
        actor_type, _, name = actor.partition(" ")
        owner = repository.partition("/")[0]
        if actor_type == "role" and name in _ROLES:
            return self.role(repository, name, at)
        if actor_type == "team":
            slug = self._slugs().get(name, name) if name.isdigit() else name
            return self.team(slug if "/" in slug else f"{owner}/{slug}", at)
        if actor == "organization owners":
            return self._members(f"{ORGANIZATION}/owners/{owner.lower()}", f"an owner of `{owner}`", at)
        if actor_type == "user" and not name.isdigit():
            return self.group(f"`{name}`", GITHUB, [name], at)
        if actor_type == "app" and not (name.isdigit() and any(name.endswith("[bot]") for name in self._declared)):
            return self.group(f"a person with the key of the App `{name}`", GITHUB, [f"{name}[bot]"], at)
        if actor == "deploy keys":
            return self._deploy_keys(repository, at)
        hint = "Use a team or a built-in role in the rule, and its name instead of its ID in auditor.yaml."
        reason = f"It is unknown which accounts `{actor}` in {repository} stands for."
        unread = doubt(reason, hint, at, topic=ask("actor", actor, of=repository, hidden=True))
        return self.unknown(f"`{actor}`", GITHUB, unread, at)

    def pushing_actor(self, repository: str, actor: str, at: At) -> Group:
        """Return the accounts behind an actor that can push. A rule can list users and teams without write access."""
        group = self.actor(repository, actor, at)
        if actor.startswith(("team ", "user ")):
            return self.intersection(group, self.role(repository, "write", at))
        return group

    def _find_account(self, system: str, name: str) -> Account:
        name = name.lower()
        account = f"{system}:{name}"
        if name in self._declared:
            self._holders[account] = self._declared[name]
        elif self.is_machine(name):
            self._holders[account] = frozenset()
            self._unheld.add(account)
        else:
            self._undeclared.add(account)
        return account

    def _read_roles(self, repository: str) -> dict[str, Group] | None:
        identity = join_id(repository, "access")
        access: RepositoryAccess | None = self._audit.facts["repository_access"].get(identity)
        if access is None:
            return None
        unread = self._audit.gaps(identity, "repository_access.complete")
        unread_administrators = self._audit.gaps(identity, "repository_access.administrators_complete")
        unnamed = ["?1"] if unread_administrators and not access.administrators else []
        members = {"maintain": access.maintainers, "admin": access.administrators}
        return {
            role: replace(
                self.group(name, GITHUB, [*members.get(role, access.writers), *unnamed], access.at),
                unread=unread_administrators if role == "admin" else unread,
                repository=repository,
            )
            for role, name in _ROLES.items()
        }

    def _members(self, identity: str, name: str, at: At) -> Group:
        if (team := self._team(identity)) is not None:
            return replace(team, name=name)
        reason, topic = f"It is unknown who is {name}.", ask(identity.partition("/")[2], of=ORGANIZATION, hidden=True)
        gaps = tuple(
            replace(gap, reason=f"{reason} {gap.reason}", topic=gap.topic or topic)
            for gap in self._audit.gaps_around(identity, "team")
        )
        return self.unknown(name, GITHUB, gaps or doubt(reason, _MEMBERS_HINT, at, topic=topic, by="permission"), at)

    def _read_team(self, identity: str) -> Group | None:
        team = self._audit.facts["team"].get(identity)
        if team is None:
            return None
        unread = self._audit.gaps_around(identity, "team.complete")
        return replace(self.group("", GITHUB, team.members, team.at), unread=unread)

    def _read_team_numbers(self) -> dict[str, str]:
        teams = self._audit.select("team", f"{ORGANIZATION}/teams/")
        return {str(team.number): identity.split("/", 2)[2] for identity, team in teams}

    def _deploy_keys(self, repository: str, at: At) -> Group:
        """Return the holders of the keys. A key that `scope.people` does not list belongs to the person who added it."""
        identity = join_id(repository, "access")
        access: RepositoryAccess | None = self._audit.facts["repository_access"].get(identity)
        unread = self._audit.gaps(identity, "repository_access", "repository_access.deploy_keys")
        if access is None:
            unread = unread or self.role(repository, "write", at).unread
        accounts = set[Account]()
        for key in access.deploy_keys or () if access is not None else ():
            adder = self._account(GITHUB, key.added_by)
            holders = self._declared.get(DEPLOY_KEY + key.title.lower())
            account = self.machine(f"key:{repository}/{key.title}".lower())
            accounts.add(account)
            if holders or key.added_by:
                self._holders[account] = holders or self._holders.get(adder, frozenset({adder}))
                self._unheld.update([] if self._holders[account] else [account])  # a machine account has added it
            else:
                hint = f"Add `{DEPLOY_KEY}{key.title}` to its holder in `scope.people`."
                unread += doubt(
                    f"It is unknown who holds `{DEPLOY_KEY}{key.title}` of {repository}.",
                    hint,
                    key.at,
                    topic=ask("deploy-keys", "holders", of=repository, known=f"`{DEPLOY_KEY}{key.title}`"),
                    by="declaration",
                )
        name = "a person with a deploy key"
        return Group(name=name, system="key", accounts=self.share(frozenset(accounts)), unread=unread, at=at)


def _guess_system(name: str) -> str:
    """Return the system in which a declared name can be an account that was not read. Empty for deploy keys and for
    names that only a cluster allows."""
    if ":" in name or "/" in name:
        return ""
    return GOCDNEXT if "@" in name else GITHUB
