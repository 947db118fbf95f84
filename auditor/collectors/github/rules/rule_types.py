"""The types for branch rules that `rulesets.py` and `classic.py` read from GitHub."""

from collections.abc import Iterator
from dataclasses import dataclass, field
from typing import NamedTuple, get_args

from msgspec import UNSET, UnsetType

from auditor.model.facts.hosting import BranchRule, Requirement, RuleQuestion, TagRule, Way
from auditor.model.place import At
from auditor.model.question import Topic

LOCK, PUSHERS = "lock", "pushers"
"""Additional requirements: the branch is not locked, and the account is on the list of accounts that can push. An account
that does not meet them cannot change the branch."""
RequiredItem = tuple[str, str | int]
"""A requirement and a detail, such as the third approval or the check `lint`. The requirements of all rules together
are the union of these items."""
MAX_APPROVALS = 10
"""The highest number of approvals that GitHub can require."""

ALL_REQUIREMENTS: frozenset[str] = frozenset({*get_args(Requirement), LOCK, PUSHERS})
REVIEW_REQUIREMENTS: frozenset[str] = frozenset(
    {"pull request", "approvals", "further approvals", "code owner review", "fresh approvals", "last push approved"}
)


@dataclass(frozen=True, slots=True)
class BypassActor:
    """An actor that can bypass a rule or a part of it."""

    actor: str
    """`role admin`, `organization owners`, `deploy keys`, or `team 301`, `user 12`, `app 7001` with GitHub's ID."""
    way: Way
    requirements: frozenset[str]
    """The requirements that the actor can bypass."""
    at: At
    name: str = ""
    """The name of the actor, if the response contains it."""


@dataclass(frozen=True, slots=True)
class BypassDoubt:
    """Why other actors may be able to bypass a rule."""

    reason: str
    hint: str = ""
    possible_actors: tuple[BypassActor, ...] = ()
    """These actors, if they are known."""
    topic: Topic | UnsetType = UNSET
    """The question, if the rule is hidden from the token."""
    code: str = field(kw_only=True)
    values: tuple[str, ...] = ()


class BypassList(NamedTuple):
    """The name of a ruleset, the actors that are known to bypass it, and why there may be more."""

    name: str
    actors: tuple[BypassActor, ...] = ()
    doubt: BypassDoubt | None = None
    question: RuleQuestion | None = None


@dataclass(frozen=True, slots=True)
class AppliedRule:
    """A rule that applies to a branch or tag, with its requirements and bypasses."""

    identity: str
    rule: BranchRule | TagRule
    requirements: frozenset[RequiredItem]
    bypass_actors: tuple[BypassActor, ...] = ()
    doubt: BypassDoubt | None = None
    """Why the bypasses could not be read completely."""
    team_approvals: int = 0
    """How many approvals of a certain team may be required for every change."""
    question: RuleQuestion | None = None

    @property
    def listed_actors(self) -> tuple[BypassActor, ...]:
        """Return the actors that can or may bypass the rule."""
        return (*self.bypass_actors, *(self.doubt.possible_actors if self.doubt else ()))

    def find_pushers(self) -> list[BypassActor] | None:
        """Return the known actors that can push or merge, or None if the rule does not restrict this."""
        restrictions = {name for name, _ in self.requirements} & {LOCK, PUSHERS}
        return [actor for actor in self.bypass_actors if restrictions <= actor.requirements] if restrictions else None


def reporting_app(app_id: int | None) -> str:
    """Return the ID of the only App that can report a check, or "" for any. GitHub also uses -1 for any."""
    return str(app_id) if app_id is not None and app_id > 0 else ""


def list_requirements(rule: BranchRule) -> Iterator[RequiredItem]:
    """Yield the requirements of a branch rule."""
    for reviews in rule.reviews:
        yield "pull request", ""
        yield from (
            ("further approvals" if number else "approvals", number)
            for number in range(min(reviews.approvals, MAX_APPROVALS))
        )
        options = {
            "code owner review": reviews.code_owners,
            "fresh approvals": reviews.dismisses_stale,
            "last push approved": reviews.last_push,
        }
        options["linear history"] = bool(reviews.merge_methods) and "merge" not in reviews.merge_methods
        yield from ((name, "") for name, is_enabled in options.items() if is_enabled)
    yield from (("checks", f"{check.name.lower()} {check.app}") for check in rule.checks)
    yield from (("checks", f"workflow {path}") for path in rule.workflows)
    settings = {
        "linear history": rule.linear_history,
        "no force push": rule.blocks_force_push and not rule.force_pushers,
        "no deletion": rule.blocks_deletion,
    }
    yield from ((name, "") for name, is_enabled in settings.items() if is_enabled)
