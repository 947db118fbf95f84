"""Determine the authors of a pull request, including committers, pushers and co-authors, and people without a known
account."""

import re
from collections.abc import Iterable, Iterator, Mapping
from collections.abc import Set as AbstractSet
from dataclasses import dataclass
from typing import Any, Literal

from msgspec.structs import replace

from auditor.collectors.github.changes.activity import BranchUpdate
from auditor.collectors.github.changes.pulls import Pull, is_signed_by_github
from auditor.model.accounts import AccountIndex
from auditor.model.facts.hosting import UNKNOWN_ACCOUNT
from auditor.model.readings import Contributor

Role = Literal["author", "commit author", "co-author", "pusher"]
_TRAILER = re.compile(r"^co-authored-by:([^<>\n]*)<([^<>\n]+)>", re.IGNORECASE | re.MULTILINE)
_NO_REPLY = re.compile(r"(?:\d+\+)?([^@+]+)@users\.noreply\.github\.com", re.IGNORECASE)
_WITH_ID = re.compile(r"<\s*\d+\+([\w-]+(?:\[bot\])?)@users\.noreply\.github\.com\s*>", re.IGNORECASE)
_GITHUB_NAMES = {"web-flow", "GitHub"}
"""The committer of changes that are made on GitHub's web pages."""
_ACCOUNT_TYPES = {"User", "Bot"}
"""Types of accounts with a reliable login. Others, such as placeholders of imports, can have any name."""


@dataclass(frozen=True)
class Writers:
    """The authors of a pull request, in lowercase."""

    logins: frozenset[str]
    """Logins of accounts."""
    names: frozenset[str]
    """Names of people without a known account."""

    def include_account(self, reviewer: dict[str, Any]) -> bool:
        """Return whether the reviewer is one of the authors."""
        login = reviewer["login"].lower()
        return login in self.logins or not self.names.isdisjoint({login, (reviewer.get("name") or login).lower()})

    def __iter__(self) -> Iterator[str]:
        return iter(sorted(self.logins | self.names))


def logins_by_address(pulls: Iterable[Pull], accounts: AccountIndex) -> dict[str, str]:
    """Return the login for each email address in the commits of these pull requests, or in `scope.people`."""
    declared = {
        address: login
        for address, person in accounts.sole_holders.items()
        if "@" in address
        for login in reversed(accounts.list_personal_accounts(person))
        if "@" not in login
    }
    authors = (commit[role] or {} for pull in pulls for commit in pull.commits for role in ("author", "committer"))
    return declared | {
        person["email"].lower(): person["user"]["login"]
        for person in authors
        if person.get("user") and person.get("email")
    }


def list_known_logins(pulls: Iterable[Pull], accounts: AccountIndex) -> set[str]:
    """Return the logins in lowercase that GitHub returned for these pull requests, or that are in `scope.people`."""
    logins = set(accounts.holders)
    for pull in pulls:
        logins.update(map(actor_login, (*_list_actors(pull), *(review["author"] for review in pull.reviews))))
        logins.update(_user_login(commit[role]) for commit in pull.commits for role in ("author", "committer"))
    return set(map(str.lower, logins))


def unlink_unknown_coauthors(
    pull: Pull, contributors: Iterable[Contributor], known_logins: AbstractSet[str]
) -> list[Contributor]:
    """Return the contributors of an agent's change. An agent can build a no-reply address from any name, so a
    co-author has an account only if the login is known, or the address contains an account ID."""
    with_id = {login.lower() for each in (*pull.commits, *pull.replaced) for login in _WITH_ID.findall(each["message"])}
    logins = with_id | known_logins
    return [
        replace(each, has_account=False) if each.roles == ["co-author"] and each.name.lower() not in logins else each
        for each in contributors
    ]


def find_writers(
    pull: Pull, logins_by_email: Mapping[str, str], pushes: Mapping[str, BranchUpdate], base_merges: AbstractSet[str]
) -> Writers:
    """Return the authors of a pull request.

    - `logins_by_email`: email address -> login.
    - `pushes`: commit -> the update that added it.
    - `base_merges`: commits that only merge the base branch.
    """
    logins = {actor_login(actor) for actor in _list_actors(pull)}
    names: set[str] = set()
    for commit in [*pull.commits, *pull.replaced]:
        if commit["oid"] in base_merges:
            continue
        if commit["oid"] in pushes:
            logins.add(pushes[commit["oid"]].actor)
        for login, name, address in _list_people(commit):
            account = login or _login_of_address(address, logins_by_email)
            (logins if account else names).add(account or name or address)
    return Writers(
        frozenset(writer.lower() for writer in logins - _GITHUB_NAMES if writer),
        frozenset(writer.lower() for writer in names - _GITHUB_NAMES if writer),
    )


def list_contributors(
    pull: Pull, logins_by_email: Mapping[str, str], pushes: Mapping[str, BranchUpdate], writers: Writers
) -> list[Contributor]:
    """Return the writers with their roles, the author first."""
    contributors: dict[str, Contributor] = {}
    for name, role, has_account in _list_roles(pull, logins_by_email, pushes):
        if (key := name.lower()) in writers.logins or key in writers.names:
            roles = contributors.setdefault(key, Contributor(name=name, roles=[], has_account=has_account)).roles
            if role not in roles:
                roles.append(role)
    return list(contributors.values())


def _list_roles(
    pull: Pull, logins_by_email: Mapping[str, str], pushes: Mapping[str, BranchUpdate]
) -> Iterator[tuple[str, Role, bool]]:
    """Yield everyone whom `find_writers` considers, with a role and whether the name is a login."""
    for number, actor in enumerate(_list_actors(pull)):
        yield actor_login(actor), "pusher" if number else "author", True
    for commit in [*pull.commits, *pull.replaced]:
        for number, (login, name, address) in enumerate(_list_people(commit)):
            account = login or _login_of_address(address, logins_by_email)
            yield account or name or address, "commit author" if number < 2 else "co-author", bool(account)
        if push := pushes.get(commit["oid"]):
            yield push.actor, "pusher", bool(push.account)


def _list_people(commit: dict[str, Any]) -> Iterator[tuple[str, str, str]]:
    """Yield login, name and email address of the author, the committer and the co-authors."""
    for role in ("author", "committer"):
        person = commit[role] or {}
        yield _user_login(person), person.get("name") or "", person.get("email") or ""
    for name, address in _TRAILER.findall(commit["message"]):
        yield "", name.strip(), address.strip()


def find_accounts(
    pull: Pull, logins_by_email: Mapping[str, str], pushes: Mapping[str, BranchUpdate], base_merges: AbstractSet[str]
) -> list[str]:
    """Return the accounts that wrote a pull request. Names and addresses in a commit can be forged. They can add
    accounts, but a commit only counts as complete if GitHub knows who pushed it, or signed it."""
    accounts = {
        actor_login(actor) if (actor or {}).get("__typename") in _ACCOUNT_TYPES else "" for actor in _list_actors(pull)
    }
    if pull.replaced_error is not None:
        accounts.add("")
    pushed = _find_pushed_commits([commit["oid"] for commit in pull.commits], pushes)
    for commit in [*pull.commits, *pull.replaced]:
        identity, committer = commit["oid"], commit["committer"] or {}
        if identity in base_merges:
            continue
        if identity in pushes:
            accounts.add(pushes[identity].account)
        elif identity not in pushed and not is_signed_by_github(commit):
            accounts.add("")
        accounts.add(_user_login(commit["author"]))
        if committer.get("name") not in _GITHUB_NAMES:
            accounts.add(_user_login(committer))
        accounts |= {
            _login_of_address(address.strip(), logins_by_email) for _, address in _TRAILER.findall(commit["message"])
        }
    return sorted({account_ or UNKNOWN_ACCOUNT for account_ in accounts - _GITHUB_NAMES})


def _find_pushed_commits(commits: list[str], pushes: Mapping[str, BranchUpdate]) -> set[str]:
    """Return the commits of a pull request, given oldest first, whose push is in the activity log."""
    pushed: set[str] = set()
    for number, commit in enumerate(commits):
        if commit in pushes:
            previous = pushes[commit].before
            pushed.update(commits[commits.index(previous) + 1 if previous in commits[:number] else 0 : number + 1])
    return pushed


def _list_actors(pull: Pull) -> Iterator[dict[str, Any] | None]:
    """Yield the account that opened the pull request, and those that force-pushed to it."""
    yield pull.value["author"]
    yield from (event["actor"] for event in pull.events if event["__typename"] == "HeadRefForcePushedEvent")


def _user_login(person: dict[str, Any] | None) -> str:
    """Return the login of the author's or committer's account, or ""."""
    return ((person or {}).get("user") or {}).get("login") or ""


def actor_login(actor: dict[str, Any] | None) -> str:
    """Return the login of an account, or "" if it was deleted. As elsewhere on GitHub, that of an App ends in
    `[bot]`."""
    login = (actor or {}).get("login") or ""
    return f"{login}[bot]" if login and (actor or {}).get("__typename") == "Bot" else login


def _login_of_address(address: str, logins_by_email: Mapping[str, str]) -> str:
    """Return the login for an email address, or ""."""
    return logins_by_email.get(address.lower()) or "".join(_NO_REPLY.findall(address)[:1])
