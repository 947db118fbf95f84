"""Determine whether the GitHub plan of a repository offers a fix, and word the fixes that it may not offer."""

from collections.abc import Iterable

from msgspec import UNSET, UnsetType

from auditor.model.facts.hosting import HostedRepository
from auditor.model.plans import OFFERED_BY, Feature, PlanLimit, PlanName

Limit = PlanLimit | UnsetType
_NEEDS: dict[Feature, str] = {
    "rules": "Branch and tag rules need GitHub Team or Pro",
    "environments": "Environments need GitHub Team or Pro",
    "reviewers": "Required reviewers need GitHub Enterprise",
}
_UPGRADED = "After an upgrade:"


def find_limit(repository: HostedRepository | None, feature: Feature | UnsetType) -> Limit:
    """Return the limit for a fix. There is none if the plan has the feature, or unless the repository is private."""
    if repository is None or not feature:
        return UNSET
    plans = _list_possible_plans(repository)
    lacking = [plan for plan in plans if plan not in OFFERED_BY[feature]]
    if not lacking:
        return UNSET
    text, is_missing = f"{_NEEDS[feature]} in private repositories", len(lacking) == len(plans)
    text += f", {_describe_alternative(feature, lacking[0])}."
    return PlanLimit(feature=feature, is_missing=is_missing, text=text)


def _list_possible_plans(repository: HostedRepository) -> tuple[PlanName, ...]:
    if repository.plan and repository.plan.name != "unknown":
        return (repository.plan.name,)
    if repository.code_owners_enforced is False:  # only GitHub Free does not enforce them
        return ("free",)
    if repository.visibility != "private":
        return ()
    return OFFERED_BY["rules"] if repository.code_owners_enforced else ("free", *OFFERED_BY["rules"])


def _describe_alternative(feature: Feature, plan: PlanName) -> str:
    if plan != "free":
        return f"so on {plan.title()}, set `process: reviewed` in auditor.yaml"
    if feature == "reviewers":
        return "but `process: reviewed` needs only Team or Pro"
    return "so on Free, give write access only to people who may deploy alone"


def is_missing(limit: Limit) -> bool:
    """Return whether the plan is known not to offer a fix."""
    return limit is not UNSET and limit.is_missing


def select_limit(limits: Iterable[Limit]) -> Limit:
    """Return the limit to state for several fixes: the first that is certain, or else the first."""
    return min(limits, key=lambda limit: (not is_missing(limit), not limit), default=UNSET)


def add_limit(fix: str, limit: Limit) -> str:
    """Return a fix with its limit. An alternative is first, because short formats show only the first sentence."""
    if not limit:
        return fix
    return f"{limit.text} {_UPGRADED} {fix}" if limit.is_missing else f"{fix} {limit.text}"


def remove_limit(fix: str, limit: Limit) -> str:
    """Return a fix as it was before `add_limit`, so that several fixes can state their limit once."""
    return fix.removeprefix(f"{limit.text} {_UPGRADED} ").removesuffix(f" {limit.text}") if limit else fix
