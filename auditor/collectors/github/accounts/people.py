"""Resolve the IDs in bypass lists: names of actors, and members of teams and roles."""

from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from fnmatch import fnmatchcase
from typing import Any

from msgspec import UNSET, UnsetType

from auditor.collectors.github.accounts.collaborators import ADMIN, MAINTAIN, WRITE
from auditor.collectors.github.accounts.members import Members
from auditor.collectors.github.repository import GithubRepository, Item, build_gap
from auditor.collectors.github.rules.bypasses import DEPLOY_KEYS, ROLES, Users, find_bypasses
from auditor.collectors.github.rules.rule_types import AppliedRule, BypassActor
from auditor.model import Gap
from auditor.model.facts.hosting import Bypass, Requirement, TagBypass, Way
from auditor.readers.http.errors import RequestError
from auditor.readers.text.json_locations import ResponseDocument

_ORDER = {name: place for place, name in enumerate(Requirement.__args__)}  # type: ignore[attr-defined]
_FACT_TYPES: dict[type[Bypass], str] = {Bypass: "bypass", TagBypass: "tag_bypass"}
_TYPES_WITH_NAMES = ("team", "user", "app")
"""Types of actors that have a name and an ID."""


def bypass_facts(
    repository: GithubRepository,
    target: str,
    prefix: str,
    applied_rules: list[AppliedRule],
    record: type[Bypass] = Bypass,
) -> Iterator[Item]:
    """Yield the bypasses of `target`, with IDs that start with `prefix`, and a gap for each reason why there may be
    more."""
    for actor in (actor for applied_rule in applied_rules for actor in applied_rule.listed_actors):
        repository.listed_actors[actor.actor] = actor.name or repository.listed_actors.get(actor.actor, "")
    for item in find_bypasses(applied_rules, People(repository).resolve_actor):
        if isinstance(item, BypassActor):
            yield from bypass_fact(repository, item, target, prefix, record)
        elif not item.possible_actors or not all(
            _is_declared(repository, record, *_describe_actor(repository, possible, record))
            for possible in item.possible_actors
        ):
            yield Gap(
                _FACT_TYPES[record],
                target,
                item.reason,
                item.code,
                values=item.values,
                hint=item.hint,
                origin="live",
                topic=item.topic,
            )


def bypass_fact(
    repository: GithubRepository, bypass: BypassActor, target: str, prefix: str, record: type[Bypass] = Bypass
) -> Iterator[Item]:
    """Yield the fact of a bypass. If the name for the actor's ID is unknown, also yield a gap."""
    actor, name = bypass.actor, None
    try:
        actor, name = _describe_actor(repository, bypass, record)
    except RequestError as error:
        yield build_gap(f"{_FACT_TYPES[record]}.name", f"{prefix}{bypass.actor}", error)
    requirements = sorted(bypass.requirements, key=lambda requirement: _ORDER[requirement])
    yield (
        f"{prefix}{actor}",
        record(
            at=bypass.at, origin="live", target=target, actor=actor, name=name, way=bypass.way, lets_off=requirements
        ),
    )


def name_declared(repository: GithubRepository, actors: Iterable[BypassActor]) -> dict[str, Way] | UnsetType:
    """Return the name and the mode of each actor, UNSET unless `scope.bypass_actors` contains all of them."""
    named: dict[str, Way] = {}
    for bypass in actors:
        try:
            names = _describe_actor(repository, bypass, Bypass)
        except RequestError:
            return UNSET
        if not _is_declared(repository, Bypass, *names):
            return UNSET
        named[names[0]] = bypass.way
    return dict(sorted(named.items()))


def _describe_actor(repository: GithubRepository, bypass: BypassActor, record: type[Bypass]) -> tuple[str, str]:
    """Return an actor with its type, and its name alone, as reports show them. Actors that are configured by ID keep
    the ID. Raises RequestError."""
    actor_type, _, number = bypass.actor.partition(" ")
    if actor_type not in _TYPES_WITH_NAMES or _is_declared(
        repository, record, bypass.actor, *([number] if actor_type == "app" else [])
    ):
        return bypass.actor, number if actor_type in {"role", *_TYPES_WITH_NAMES} else bypass.actor
    name = _find_name(repository, bypass)
    return f"{actor_type} {name}", name


def _find_name(repository: GithubRepository, bypass: BypassActor) -> str:
    """Return the name of a team, user or App. Raises RequestError."""
    people = People(repository)
    actor_type, _, number = bypass.actor.partition(" ")
    name = bypass.name or people.name(actor_type, int(number))
    return f"{people.owner}/{name}" if actor_type == "team" else name


def name_actor(repository: GithubRepository, bypass: BypassActor) -> str:
    """Return an actor with its type and name, or with its ID if the name cannot be read."""
    actor_type = bypass.actor.partition(" ")[0]
    try:
        return f"{actor_type} {_find_name(repository, bypass)}" if actor_type in _TYPES_WITH_NAMES else bypass.actor
    except RequestError:
        return bypass.actor


def _is_declared(repository: GithubRepository, record: type[Bypass], *names: str) -> bool:
    """Return whether the configuration accepts a bypass by an actor with one of these names."""
    scope = repository.api.context.scope
    return any(
        fnmatchcase(name, pattern)
        for name in names
        for pattern in (scope.releasers if record is TagBypass else scope.bypass_actors)
    )


@dataclass(frozen=True)
class People(Members):
    """The people and Apps with access to a repository."""

    def name(self, actor_type: str, number: int) -> str:
        """Return the login of a user, or the slug of a team or an App. Raises RequestError."""
        if actor_type == "user":
            return str(self.repository.api.get(f"/user/{number}").value["login"])
        key = "app_id" if actor_type == "app" else "id"
        for entry in self.teams() if actor_type == "team" else self._installations():
            if entry.get(key) == number:
                return str(entry["slug" if actor_type == "team" else "app_slug"])
        reason = f"GitHub does not show which {actor_type} has the ID {number}."
        hint = f"You can also use `{actor_type} {number}` in auditor.yaml."
        values = (actor_type, str(number))
        raise RequestError(reason, hint, code="github.unknown-actor", values=values, hint_type="declaration")

    def _installations(self) -> list[dict[str, Any]]:
        if self.repository.is_personal:
            return []
        pages = self.repository.api.shared_pages(
            f"/orgs/{self.owner}/installations", needs="Administration: read (of the organization)"
        )
        return [installation for page in pages for installation in page.value["installations"]]

    def are_machine_accounts(self, team: str) -> bool:
        """Return whether the configuration contains all members of a team as machine accounts. False if the members
        cannot be read."""
        if not self.repository.api.context.scope.machine_accounts:
            return False
        try:
            logins = self.members(team)
        except RequestError:
            return False
        return bool(logins) and all(map(self.repository.accounts.is_machine, logins))

    def resolve_actor(self, actor: str) -> Users:
        """Return the users behind an actor, or the deploy keys with write access."""
        actor_type, _, identifier = actor.partition(" ")
        try:
            if actor == DEPLOY_KEYS:
                return Users(frozenset(str(key["id"]) for _, key in self.repository.writing_keys()))
            if actor_type == "user":
                return Users(frozenset({identifier}))
            if actor_type == "team":
                return self._list_users(self.member_pages(self.name(actor_type, int(identifier))))
            if actor == ROLES[-1]:
                return self._list_users(self.owner_pages())
            if actor in ROLES:
                return self._with_role(identifier)
        except RequestError as error:
            return Users(error=error)
        return Users(
            error=RequestError(
                f"It is unknown which accounts `{actor}` stands for.", code="github.unknown-accounts", values=(actor,)
            )
        )

    def _list_users(self, pages: list[ResponseDocument]) -> Users:
        return Users(frozenset(str(user["id"]) for page in pages for user in page.value), self.explain_hidden())

    def _with_role(self, role: str) -> Users:
        """Return the users with write access who have at least this role."""
        collaborators = self.collaborators()
        return Users(
            frozenset(collaborators.with_permission(role if role in {MAINTAIN, ADMIN} else WRITE)),
            collaborators.administrators_error if role == ADMIN else collaborators.error,
        )
