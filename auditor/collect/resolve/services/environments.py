"""Determine which references can use an environment on GitHub, and who must approve its jobs."""

from __future__ import annotations

from functools import cache

from msgspec import Struct
from msgspec.structs import replace

from auditor.analysis.people.permissions import Gate, Unread
from auditor.analysis.production.declared import matches_any
from auditor.collect.resolve.hosting import ENVIRONMENTS
from auditor.collect.resolve.services.accounts import GITHUB, Accounts
from auditor.collect.resolve.services.audit import Audit, doubt
from auditor.collect.resolve.services.branches import Branches
from auditor.collect.resolve.services.refs import ANY_REF
from auditor.model.facts.hosting import Environment
from auditor.model.place import At

PROTECTED_BRANCHES = "protected branches"


class Protection(Struct, frozen=True):
    """The protection rules of an environment."""

    refs: tuple[str, ...]
    """References that are known to be allowed."""
    gates: tuple[Gate, ...] = ()
    unread: Unread = ()
    """If not empty, any reference may be allowed."""
    protected_branches: bool = False
    """Whether all protected branches are allowed. `refs` contains only the production branches."""
    at: At | None = None


class Environments:
    """The environments of one repository."""

    def __init__(self, audit: Audit, accounts: Accounts, branches: Branches) -> None:
        self._audit, self._accounts, self._branches = audit, accounts, branches
        facts = audit.select("environment", branches.repository + ENVIRONMENTS)
        self._facts: dict[str, Environment] = {fact.name.lower(): fact for _, fact in facts}
        self.find = cache(self._read)

    def unread_gate(self, name: str, unread: Unread, at: At, *, kept_by_server: bool) -> Gate:
        """Return a gate that may exist."""
        reviewers = self._accounts.unknown("a reviewer", GITHUB, unread, at)
        return Gate(name=name, required=1, approvers=reviewers, kept_by_server=kept_by_server, unread=unread, at=at)

    def _read(self, name: str) -> Protection:
        """Return the rules of an environment. GitHub creates a missing environment without rules."""
        audit, branches, fact = self._audit, self._branches, self._facts.get(name.lower())
        identity = f"{branches.repository}{ENVIRONMENTS}{fact.name if fact is not None else name}"
        default = (branches.default_ref,)
        if fact is None and (unread := branches.unhosted or self._find_gaps(identity)):
            return Protection(
                default, (self.unread_gate(name, unread, branches.default.at, kept_by_server=True),), unread
            )
        gates = () if fact is None else tuple(self._build_gates(identity, fact))
        if not matches_any(map(str.lower, audit.scope.production.environments), name.lower()):
            reason = f"It is unknown which branches can use environment `{name}`, because it is not in the scope."
            return Protection(default, gates, doubt(reason, "Add it to `scope.production.environments`."))
        if fact is None or fact.unrestricted:
            return Protection((ANY_REF,), gates, at=fact.unrestricted[0].at if fact and fact.unrestricted else None)
        unread = audit.gaps_around(identity, "environment.unrestricted", "environment.refs")
        if not fact.refs and not unread:
            reason = f"Environment `{name}` lists no branch or tag that can deploy."
            unread = doubt(reason, "Add the production branches to the environment.", fact.at)
        if fact.refs == [PROTECTED_BRANCHES]:
            return Protection(tuple(branches.production_refs), gates, unread, protected_branches=True, at=fact.at)
        return Protection(tuple(fact.refs or ()), gates, unread, at=fact.at)

    def _find_gaps(self, identity: str) -> Unread:
        """Return the gaps of an environment. Its name can have another case in a workflow than on GitHub."""
        gaps = self._audit.gaps(self._branches.repository, "environment")
        return tuple(gap for gap in gaps if ENVIRONMENTS not in gap.path or gap.path.lower() == identity.lower())

    def _build_gates(self, identity: str, fact: Environment) -> list[Gate]:
        accounts, repository = self._accounts, self._branches.repository
        bypass = accounts.role(repository, "admin", fact.at) if fact.administrators_bypass else None
        if fact.administrators_bypass is None or not fact.production:
            reason = f"It is unknown whether administrators can bypass the reviewers of environment `{fact.name}`."
            unread = self._audit.gaps_around(identity, "environment.administrators_bypass")
            unread = unread or doubt(reason, "Add it to `scope.production.environments`.", fact.at)
            bypass = accounts.unknown("an administrator", GITHUB, unread, fact.at)
        return [
            Gate(
                name=fact.name,
                required=1,
                approvers=accounts.union([accounts.actor(repository, name, review.at) for name in review.reviewers]),
                kept_by_server=True,
                excludes="" if review.self_review else "starter",
                bypass=bypass and replace(bypass, at=fact.at),
                at=review.at,
            )
            for review in fact.reviews
            if review.reviewers
        ]
