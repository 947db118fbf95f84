"""Find out whether the target branch of a change requires the review of code owners."""

from msgspec import UNSET, UnsetType

from auditor.model.evidence import Evidence
from auditor.model.gap import contains_kind
from auditor.model.ids import branch_id, is_within
from auditor.model.report import Report
from auditor.policy.selection import matches_any

_CONTROL = "duties.code_owner_review_required"


def requires_owner_review(evidence: Evidence, target: str) -> bool | UnsetType:
    """Return whether a branch of the checked repository requires this review, UNSET if its rules were not read.

    `target` is the name of the branch, with or without its remote.
    """
    uri = evidence.checkout.uri.lower().removesuffix(".git") if evidence.checkout else ""
    repository = next((name for name in evidence.hosted_repository if uri.endswith(f"/{name.lower()}")), "")
    name = target.removeprefix("refs/heads/").removeprefix("refs/remotes/")
    names = (
        branch_id(repository, each) for each in (name, name.removeprefix("origin/"), name.removeprefix("upstream/"))
    )
    branch = next((each for each in names if each in evidence.branch and evidence.branch[each].production), "")
    if not branch:
        return UNSET
    if evidence.hosted_repository[repository].code_owners_enforced is False:
        return False
    rules = [rule for rule in evidence.branch_rule.values() if rule.branch == branch]
    if any(review.code_owners for rule in rules for review in rule.reviews):
        return True
    is_unread = any(
        contains_kind(["branch_rule.reviews"], gap.kind)
        and (is_within(branch, gap.path) or is_within(gap.path, branch))
        for gap in evidence.gaps
    )
    return UNSET if is_unread else False


def counts_as_required(review: bool | UnsetType, report: Report) -> bool:
    """Return whether the review is required, or `allow_unknown` accepts that this is unknown."""
    return matches_any(_CONTROL, report.allow_unknown) if review is UNSET else review
