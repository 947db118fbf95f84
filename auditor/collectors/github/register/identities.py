"""Record what identifies accounts and branches after they are renamed."""

from auditor.collectors.github.changes.activity import Activity
from auditor.collectors.github.changes.pulls import Pull
from auditor.collectors.github.changes.writers import actor_login
from auditor.collectors.github.register.population import Change
from auditor.collectors.github.repository import GithubRepository


def find_account_ids(changes: list[Change], log: Activity) -> dict[str, int]:
    """Return the IDs of the accounts that opened, reviewed, merged or pushed these changes, by login."""
    actors = {change.actor for change in changes}
    ids = {update.actor: update.actor_id for update in log.updates if update.actor in actors}
    for pull in filter(None, (change.pull for change in changes)):
        reviews = [*pull.reviews, *((pull.value.get("commented") or {}).get("nodes") or ())]
        accounts = [pull.value["author"], pull.value["mergedBy"], *(review["author"] for review in reviews if review)]
        ids |= {actor_login(each): each["databaseId"] for each in accounts if each and each.get("databaseId")}
    return {login: int(identity) for login, identity in sorted(ids.items()) if identity}


def list_deleted_reviewers(pull: Pull) -> list[str]:
    """Return the times of the reviews before the merge whose accounts were deleted."""
    return sorted(
        review["submittedAt"]
        for review in pull.reviews
        if not review["author"] and review["submittedAt"] <= pull.merged_at
    )


def find_renamed_branches(repository: GithubRepository, branch: str, log: Activity) -> dict[str, str]:
    """Return the former names of a production branch, each with its current name."""
    names = {update.branch for update in log.updates_of(branch)}
    return dict.fromkeys(sorted(names.difference(repository.production_branches)), branch)
