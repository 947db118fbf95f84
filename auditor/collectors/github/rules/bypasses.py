"""Find the actors that can bypass branch rules. An actor can bypass a requirement only if it can bypass every rule with
this requirement."""

from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator, Sequence
from collections.abc import Set as AbstractSet
from dataclasses import dataclass, replace

from auditor.collectors.github.rules.rule_types import (
    LOCK,
    PUSHERS,
    AppliedRule,
    BypassActor,
    BypassDoubt,
    RequiredItem,
)
from auditor.model.facts.hosting import Way
from auditor.readers.http.errors import RequestError

DEPLOY_KEYS = "deploy keys"
ROLES = ("role read", "role triage", "role write", "role maintain", "role admin", "organization owners")
"""Each role includes the permissions and bypasses of the previous ones."""
_BY_PUSH = {"no force push", "no deletion", "no new tags", "no moved tags", "no deleted tags"}
_DESPITE_PULL_REQUESTS = _BY_PUSH - {"no force push"}
"""Requirements that a push can violate even if changes require a pull request."""


@dataclass(frozen=True, slots=True)
class Users:
    """The IDs of the known users behind an actor, or of the deploy keys with write access."""

    ids: frozenset[str] = frozenset()
    error: RequestError | None = None
    """Why there may be more."""


type FindUsers = Callable[[str], Users]


@dataclass(frozen=True, slots=True)
class _Exemptions:
    """The requirements that an actor can bypass."""

    pushing: frozenset[RequiredItem]
    """By a direct push."""
    merging: frozenset[RequiredItem]
    """When merging a pull request."""

    @property
    def all(self) -> frozenset[RequiredItem]:
        return self.pushing | self.merging


def find_bypasses(applied_rules: Sequence[AppliedRule], find_users: FindUsers) -> Iterator[BypassActor | BypassDoubt]:
    """Yield each actor that can bypass the rules of a branch or of the release tags, and then why there may be more."""
    actors: dict[str, BypassActor] = {}
    for bypass in (bypass for applied_rule in applied_rules for bypass in applied_rule.bypass_actors):
        actors.setdefault(bypass.actor, bypass)
    exemptions = {actor: _find_exemptions(applied_rules, _add_implied_roles([actor])) for actor in sorted(actors)}
    doubts = []
    if exemptions.get(DEPLOY_KEYS, _NO_EXEMPTIONS).pushing:
        keys = find_users(DEPLOY_KEYS)
        if keys.error:
            reason = "The permissions of the deploy keys could not be read."
            doubts.append(BypassDoubt(reason, keys.error.hint, code="bypass.unread-deploy-keys"))
        if not keys.ids:
            del exemptions[DEPLOY_KEYS]
    bypasses = {
        actor: _build_bypass(applied_rules, actors[actor], [actor], exempt)
        for actor, exempt in exemptions.items()
        if exempt.all
    }
    for item in _find_combined_bypasses(applied_rules, actors, exemptions, find_users):
        if isinstance(item, BypassDoubt):
            doubts.append(item)
        else:
            bypasses[item.actor] = item
    yield from bypasses.values()
    yield from doubts
    yield from _find_unread_lists(applied_rules, actors)


_NO_EXEMPTIONS = _Exemptions(frozenset(), frozenset())


def _add_implied_roles(actors: Iterable[str]) -> frozenset[str]:
    """Return the actors with their minimum roles: an account on a bypass list that can change anything has write
    access."""
    all_actors: set[str] = set()
    for actor in actors:
        role_index = ROLES.index(actor) if actor in ROLES else ROLES.index("role write")
        all_actors |= {actor} if _is_machine(actor) else {actor, *ROLES[: role_index + 1]}
    return frozenset(all_actors)


def _is_machine(actor: str) -> bool:
    return actor == DEPLOY_KEYS or actor.startswith("app ")


def _find_exemptions(
    applied_rules: Sequence[AppliedRule], actors: AbstractSet[str], *, unread_bind: bool = True
) -> _Exemptions:
    """Return the requirements that a person can bypass who is all of `actors`. `unread_bind`: whether rules with an
    unreadable bypass list apply to them, unless they are known to be on it."""
    everything = frozenset().union(*(applied_rule.requirements for applied_rule in applied_rules))
    pushing, merging = (
        everything - _remaining_requirements(applied_rules, actors, push, unread_bind) for push in (True, False)
    )
    exempt_requirements = {name for name, _ in everything - pushing}
    if exempt_requirements & {"pull request", LOCK, PUSHERS}:
        pushing = frozenset(required for required in pushing if required[0] in _DESPITE_PULL_REQUESTS)
    closed_to = {name for name, _ in everything - merging} & {LOCK, PUSHERS}
    if closed_to or DEPLOY_KEYS in actors:
        merging = frozenset()
    hidden = {LOCK, PUSHERS}
    return _Exemptions(
        frozenset(required for required in pushing if required[0] not in hidden),
        frozenset(required for required in merging if required[0] not in hidden | _BY_PUSH | {"pull request"}),
    )


def _remaining_requirements(
    applied_rules: Sequence[AppliedRule], actors: AbstractSet[str], is_push: bool, unread_bind: bool
) -> frozenset[RequiredItem]:
    """Return the requirements that still apply to the actors."""
    remaining: set[RequiredItem] = set()
    for applied_rule in applied_rules:
        if applied_rule.doubt is not None and not unread_bind:
            continue
        bypassed = [
            bypass.requirements
            for bypass in applied_rule.bypass_actors
            if bypass.actor in actors and not (is_push and bypass.way == "pull requests")
        ]
        remaining |= {
            item for item in applied_rule.requirements if not any(item[0] in requirements for requirements in bypassed)
        }
    return frozenset(remaining)


def _build_bypass(
    applied_rules: Sequence[AppliedRule], first: BypassActor, actors: Iterable[str], exempt: _Exemptions
) -> BypassActor:
    all_actors = _add_implied_roles(actors)
    is_unseen = any(
        bypass.way == "unseen" and bypass.actor in all_actors
        for applied_rule in applied_rules
        for bypass in applied_rule.bypass_actors
    )
    way: Way = "unseen" if is_unseen else "always" if exempt.pushing else "pull requests"
    return replace(first, way=way, requirements=frozenset(name for name, _ in exempt.all))


def _find_combined_bypasses(
    applied_rules: Sequence[AppliedRule],
    actors_by_name: dict[str, BypassActor],
    exemptions: dict[str, _Exemptions],
    find_users: FindUsers,
) -> Iterator[BypassActor | BypassDoubt]:
    """Yield people on several bypass lists: if one rule exempts a team, and another one a role, a member with this role
    can bypass both."""
    people = [actor for actor in exemptions if not _is_machine(actor)]
    actors_by_requirement: dict[frozenset[str], set[RequiredItem]] = defaultdict(set)
    for item in frozenset().union(*(applied_rule.requirements for applied_rule in applied_rules)):
        actors_by_requirement[frozenset(actor for actor in people if item not in exemptions[actor].all)].add(item)
    actors_to_resolve = {
        actor
        for actors, items in actors_by_requirement.items()
        if len(actors) > 1 and items & _find_exemptions(applied_rules, _add_implied_roles(actors)).all
        for actor in actors
    }
    members = {actor: find_users(actor) for actor in sorted(actors_to_resolve)}
    unread = {actor: users.error.hint for actor, users in members.items() if users.error}
    if unread:
        reason = (
            f"The members of {' and '.join(unread)} could not be read. A person who is on the bypass lists of "
            "several rules can bypass all of them."
        )
        hint = next(filter(None, unread.values()), "")
        yield BypassDoubt(reason, hint, code="bypass.unread-members", values=tuple(unread))
    for person in sorted(frozenset().union(*(users.ids for users in members.values()))):
        actors = [actor for actor, users in members.items() if person in users.ids]
        exempt = _find_exemptions(applied_rules, _add_implied_roles(actors))
        if exempt.all > frozenset().union(*(exemptions[actor].all for actor in actors)):
            name = next((actors_by_name[actor].name for actor in actors if actor == f"user {person}"), "")
            yield _build_bypass(
                applied_rules, replace(actors_by_name[actors[0]], actor=f"user {person}", name=name), actors, exempt
            )


def _find_unread_lists(applied_rules: Sequence[AppliedRule], actors: dict[str, BypassActor]) -> Iterator[BypassDoubt]:
    """Yield the unreadable bypass lists, except those of rules whose requirements are also part of a readable rule
    without bypasses."""
    person_exemptions = _find_exemptions(
        applied_rules, _add_implied_roles(actors.keys() - {DEPLOY_KEYS}), unread_bind=False
    )
    possible = (
        person_exemptions.all | _find_exemptions(applied_rules, _add_implied_roles(actors), unread_bind=False).pushing
    )
    for applied_rule in applied_rules:
        if applied_rule.doubt is not None and applied_rule.requirements & possible:
            yield applied_rule.doubt
