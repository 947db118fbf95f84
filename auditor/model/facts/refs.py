"""Which branches and tags can deploy, and who can create, change and delete them. The number of people depends on it."""

from typing import Literal

from msgspec import UNSET, UnsetType

from auditor.model.facts.hosting import Reviews, RuleQuestion
from auditor.model.place import At
from auditor.model.record import Fact, Record

RefAction = Literal["creation", "update", "deletion", "unreviewed update"]


class RefRestriction(Record, frozen=True, kw_only=True):
    """An action that a rule forbids."""

    action: RefAction
    """The action. `unreviewed update`: an update that does not meet `reviews`."""
    exempt: list[str] | None = []
    """Actors that can still do it, written as in `bypass.actor`."""


class RefRule(Record, frozen=True, kw_only=True):
    """An active ruleset or a classic branch protection rule."""

    name: str
    """`classic protection` or the name of the ruleset."""
    classic: bool = False
    """Whether it is a classic rule. Only the first one that matches a branch applies."""
    include: list[str]
    """Patterns of the refs that it applies to, such as `refs/tags/v*`. `*` does not match a slash."""
    exclude: list[str] = []
    """Patterns of the refs that it never applies to."""
    reviews: list[Reviews] = []
    """Requirements for pull requests. Empty if no pull request is required."""
    required_teams: bool = False
    """Whether certain teams must approve changes to some or all files."""
    restrictions: list[RefRestriction] = []
    """Actions that it forbids."""
    at: At


class RefRules(Fact, frozen=True, kw_only=True):
    """The rules for all tags, for all branches or for one branch, also for refs that do not exist yet. Those for
    branches are read only if a branch other than the default branch can deploy.

    ID: `REPOSITORY#refs/tags`, `REPOSITORY#refs/heads` or `REPOSITORY#refs/heads/BRANCH`.
    """

    rules: list[RefRule] = []
    """The rules."""
    complete: bool | None = True
    """Whether there are no other rules. `false` for a branch that does not exist, whose classic rules GitHub omits."""
    existing: list[str] = []
    """Names of refs that exist."""
    all_existing: bool = True
    """Whether no other refs exist."""
    questions: list[RuleQuestion] | UnsetType = UNSET
    """Questions that the rules raise for tokens that cannot read them. Missing if there are none."""


class EnvironmentRefs(Fact, frozen=True, kw_only=True):
    """What `environment` does not contain: the refs that can use an environment other than production, and the branches
    behind "Protected branches only". Environments without rules are not listed.

    ID: `REPOSITORY#environments/NAME`.
    """

    name: str
    """Name of the environment."""
    refs: list[str] | None = []
    """Patterns as in `environment.refs`, `*` for all refs, or the branches that have a rule."""
    protected_branches: bool = False
    """Whether only protected branches can deploy."""
    administrators_bypass: bool | UnsetType = UNSET
    """Whether administrators can bypass the rules. Missing if GitHub does not return it."""
