"""Determine which references can use an environment on GitHub, and who must approve its jobs."""

from collections.abc import Iterator
from functools import cache
from itertools import filterfalse

from msgspec import UNSET, Struct
from msgspec.structs import replace

from auditor.analysis.people.permissions import Gate, Unread
from auditor.analysis.scope.declared import matches_any
from auditor.collect.resolve.hosting import ENVIRONMENTS
from auditor.collect.resolve.services.accounts import GITHUB, Accounts
from auditor.collect.resolve.services.audit import Audit, ask, doubt
from auditor.collect.resolve.services.branches import Branches
from auditor.collect.resolve.services.refs import ANY_REF, of_environment
from auditor.model.facts.hosting import Environment
from auditor.model.facts.refs import EnvironmentRefs
from auditor.model.place import At
from auditor.model.question import Topic
from auditor.readers.text.ref_patterns import is_pattern, matches

PROTECTED_BRANCHES = "protected branches"
_SELECT_HINT = 'In the environment, select "Selected branches and tags", and add the production branches.'


class Protection(Struct, frozen=True):
    """The protection rules of an environment."""

    refs: tuple[str, ...]
    """References that are known to be allowed."""
    gates: tuple[Gate, ...] = ()
    unread: Unread = ()
    """If not empty, any reference may be allowed."""
    protected_branches: bool = False
    """Whether all protected branches are allowed, and the recorded responses do not list them completely."""
    at: At | None = None
    possible: tuple[tuple[str, Unread], ...] = ()
    """Other references that may be allowed, each with why this is unknown."""

    def list_refs(self) -> Iterator[tuple[str, Unread]]:
        """Yield the references that are or may be allowed, each with why this is unknown."""
        yield from ((ref, ()) for ref in self.refs)
        yield from self.possible
        if self.unread:
            yield ANY_REF, self.unread


UNPROTECTED = Protection((ANY_REF,))


class Environments:
    """The environments of one repository."""

    def __init__(self, audit: Audit, accounts: Accounts, branches: Branches) -> None:
        self._audit, self._accounts, self._branches = audit, accounts, branches
        facts = audit.select("environment", branches.repository + ENVIRONMENTS)
        self._facts: dict[str, Environment] = {fact.name.lower(): fact for _, fact in facts}
        others = audit.select("environment_refs", branches.repository + ENVIRONMENTS)
        self._others: dict[str, EnvironmentRefs] = {fact.name.lower(): fact for _, fact in others}
        self.find = cache(self._read)

    def unread_gate(self, name: str, unread: Unread, at: At, *, kept_by_server: bool) -> Gate:
        """Return a gate that may exist."""
        reviewers = self._accounts.unknown("a reviewer", GITHUB, unread, at)
        return Gate(name=name, required=1, approvers=reviewers, kept_by_server=kept_by_server, unread=unread, at=at)

    def is_production(self, name: str) -> bool:
        """Return whether the scope lists an environment as production."""
        return matches_any(map(str.lower, self._audit.scope.production.environments), name.lower())

    def list_possible_refs(self, name: str) -> list[str]:
        """Return the refs that an environment may allow. Without a name, these are all refs."""
        protection = self.find(name) if name else UNPROTECTED
        is_unknown = protection.unread or protection.protected_branches
        return [ANY_REF] if is_unknown else [*protection.refs, *(ref for ref, _ in protection.possible)]

    def list_patterns(self, name: str) -> list[str] | None:
        """Return the rules for branches and tags as GitHub stores them. None if they were not read."""
        fact, other = self._facts.get(name.lower()), self._others.get(name.lower())
        if other is not None and other.protected_branches:
            return [PROTECTED_BRANCHES]
        refs = (fact and fact.refs) or (other and other.refs) or []
        return None if not refs and self.find(name).unread else [ref for ref in refs if ref != ANY_REF]

    def choose_production(self) -> str:
        """Return the environment for a production job that has none, preferably an existing one."""
        patterns = self._audit.scope.production.environments
        names = (*(fact.name for fact in self._facts.values()), "production", *filterfalse(is_pattern, patterns))
        return next(filter(self.is_production, names), "production")

    def _read(self, name: str) -> Protection:
        """Return the rules of an environment. GitHub creates a missing environment without rules."""
        audit, branches, fact = self._audit, self._branches, self._facts.get(name.lower())
        identity = f"{branches.repository}{ENVIRONMENTS}{fact.name if fact is not None else name}"
        default = (branches.default_ref,)
        if fact is None and (unread := branches.unhosted or self._find_gaps(identity, "environment")):
            return Protection(
                default, (self.unread_gate(name, unread, branches.default.at, kept_by_server=True),), unread
            )
        gates = () if fact is None else tuple(self._build_gates(identity, fact))
        if not self.is_production(name):
            return replace(self._read_other(identity, name), gates=gates)
        if fact is None or (fact.unrestricted and not fact.refs):
            return Protection((ANY_REF,), gates, at=fact.unrestricted[0].at if fact and fact.unrestricted else None)
        unread = audit.gaps_around(identity, "environment.unrestricted", "environment.refs")
        if fact.refs == [PROTECTED_BRANCHES]:
            return replace(self._read_protected(identity, name, unread), gates=gates, at=fact.at)
        at = fact.unrestricted[0].at if fact.unrestricted else fact.at
        return replace(_allow(name, fact.refs or [], unread, at), gates=gates)

    def _read_other(self, identity: str, name: str) -> Protection:
        """Return the refs that can use an environment other than production."""
        fact, default = self._others.get(name.lower()), (self._branches.default_ref,)
        unread = self._find_gaps(identity, "environment_refs", "environment_refs.refs")
        if fact is None and not unread and self._branches.refs.is_read:
            return UNPROTECTED
        reason = f"It is unknown which branches can use environment `{name}`, because it is not in the scope."
        possible = doubt(
            reason, "Add it to `scope.production.environments`.", topic=self._ask(name, "refs"), by="declaration"
        )
        if fact is None or not isinstance(fact.refs, list):
            return Protection(default, unread=tuple(gap for gap in unread if not gap.unconfigured) or possible)
        if fact.protected_branches:
            has_classic = any(rule.classic for rule in self._branches.refs.find_all("branch")[0])
            reason = f'Without classic branch protection, "Protected branches only" may let any branch use `{name}`.'
            unread = (
                () if has_classic else doubt(reason, _SELECT_HINT, fact.at, topic=self._ask(name, "protected-branches"))
            )
            return replace(self._read_protected(identity, name, unread), at=fact.at)
        return _allow(name, fact.refs, (), fact.at)

    def _read_protected(self, identity: str, name: str, unread: Unread) -> Protection:
        """Return the refs of "Protected branches only": the branches with a classic rule, also future ones. GitHub does
        not document whether a ruleset counts. `unread`: why no classic rule is known."""
        branches, fact = self._branches, self._others.get(name.lower())
        rules, failed = branches.refs.find_all("branch")
        is_complete = branches.refs.has_all("branch")
        if is_complete and not rules:
            return UNPROTECTED
        listed = fact.refs if fact is not None and isinstance(fact.refs, list) else []
        refs = [ref for ref in branches.production_refs if ref in listed or not listed]
        refs += [_as_ref(pattern) for rule in rules if rule.classic for pattern in rule.include]
        refs += [ref for ref in listed if any(rule.classic for rule in branches.refs.find(*ref.split(" ", 1)).rules)]
        others = [*listed, *(_as_ref(pattern) for rule in rules if not rule.classic for pattern in rule.include)]
        reason = f"It is unknown whether branches without a classic rule can use environment `{name}`."
        possible = doubt(reason, _SELECT_HINT, fact.at if fact else None, topic=self._ask(name, "protected-branches"))
        failed = (
            () if is_complete else (*failed, *self._find_gaps(identity, "environment_refs", "environment_refs.refs"))
        )
        failed = tuple(gap for gap in failed if not gap.unconfigured)  # an earlier recording lacks the request
        return Protection(
            tuple(map(of_environment, dict.fromkeys(refs))),
            unread=(*unread, *failed),
            protected_branches=not (is_complete or failed),
            possible=tuple((of_environment(ref), possible) for ref in dict.fromkeys(others) if ref not in refs),
        )

    def _ask(self, name: str, aspect: str) -> Topic:
        return ask("environment", name.lower(), aspect, of=self._branches.repository, hidden=True)

    def _find_gaps(self, identity: str, *kinds: str) -> Unread:
        """Return the gaps of an environment. Its name can have another case in a workflow than on GitHub."""
        gaps = self._audit.gaps(self._branches.repository, *kinds)
        return tuple(gap for gap in gaps if ENVIRONMENTS not in gap.path or gap.path.lower() == identity.lower())

    def _build_gates(self, identity: str, fact: Environment) -> list[Gate]:
        accounts, repository = self._accounts, self._branches.repository
        other = self._others.get(fact.name.lower())
        can_bypass = fact.administrators_bypass if fact.production else other and other.administrators_bypass
        bypass = accounts.role(repository, "admin", fact.at) if can_bypass is True else None
        if can_bypass is None or can_bypass is UNSET:
            reason = f"It is unknown whether administrators can bypass the reviewers of environment `{fact.name}`."
            unread = self._audit.gaps_around(identity, "environment.administrators_bypass")
            unread = unread or doubt(
                reason,
                "Add it to `scope.production.environments`.",
                fact.at,
                topic=self._ask(fact.name, "bypass"),
                by="declaration",
            )
            bypass = accounts.unknown("an administrator", GITHUB, unread, fact.at)
        return [
            Gate(
                name=fact.name,
                required=1,
                approvers=accounts.union([accounts.actor(repository, name, review.at) for name in review.reviewers]),
                kept_by_server=True,
                excludes="" if review.self_review else "starter",
                bypass=bypass and replace(bypass, at=fact.at),
                repository=repository,
                at=review.at,
            )
            for review in fact.reviews
            if review.reviewers
        ]


def _allow(name: str, refs: list[str], unread: Unread, at: At) -> Protection:
    """Return the rules of an environment with selected branches and tags."""
    if not refs and not unread:
        reason = f"Environment `{name}` lists no branch or tag that can deploy."
        unread = doubt(
            reason, "Add the production branches to the environment.", at, topic=ask("environment", name, "no-refs")
        )
    patterns = [ref.removeprefix("branch ") for ref in refs if not ref.startswith("tag ")]
    is_open = any(
        matches(pattern, example) for pattern in patterns for example in ("qzx", "qzx/qzx", "refs/pull/1/merge")
    )
    return Protection((ANY_REF,) if is_open else tuple(map(of_environment, refs)), unread=unread, at=at)


def _as_ref(pattern: str) -> str:
    return f"branch {pattern.removeprefix('refs/heads/')}"
