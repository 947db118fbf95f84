"""Determine who wrote and approved the changes of a month, with the logic of ordinary audits."""

from collections.abc import Iterator, Mapping
from dataclasses import replace
from typing import Literal

from msgspec import structs

from auditor.collectors.github.changes import approvals, writers
from auditor.collectors.github.changes.activity import BranchUpdate
from auditor.collectors.github.changes.history import History
from auditor.collectors.github.changes.pulls import Pull
from auditor.collectors.github.changes.replaced import add_replaced_commits
from auditor.collectors.github.register.population import Change, Population
from auditor.collectors.github.register.requests import explain
from auditor.collectors.github.repository import GithubRepository
from auditor.collectors.github.texts import clean_title
from auditor.model.facts.hosting import DELETED_REVIEWER, UNKNOWN_ACCOUNT
from auditor.model.readings import Approvals, Contributor, Review, Unread
from auditor.readers.http.errors import RequestError


class Reviews:
    """The contributors and approvals of some pull requests. Raises RequestError."""

    def __init__(self, repository: GithubRepository, population: Population, branch: str, merged: list[Pull]) -> None:
        self._repository = repository
        population.log.read_pushes(merged)
        log = population.log.snapshot()
        # Other pull requests show whose commits and email addresses are whose. Without reviews, they need no requests.
        pulls = {
            pull.number: replace(pull, reviews=[], value=pull.value | {"author": None})
            for claims in population.pulls.snapshot().merged.values()
            for pull in claims
        }
        pulls |= {pull.number: pull for pull in merged}
        completed = add_replaced_commits(repository, pulls.values(), log, population.commits[branch])
        self._pulls = {pull.number: pull for pull in completed}
        self.pushes: Mapping[str, BranchUpdate] = log.updates_by_commit()
        """Commit -> the first update that made it the head of a branch."""
        self._results = approvals.review_results(repository, self._pulls.values(), self.pushes)
        if earlier := {update.after: update for update in self._read_earlier_pushes(population, merged)}:
            self._results = approvals.review_results(repository, self._pulls.values(), {**earlier, **self.pushes})

    def _read_earlier_pushes(self, population: Population, merged: list[Pull]) -> Iterator[BranchUpdate]:
        """Yield the pushes of reviewers whose write access is not proven by the part of the log that was read."""
        for pull in merged:
            for review in self._results[pull.number].reviews or []:
                if review.authorized is None and not review.machine and review.by != DELETED_REVIEWER:
                    yield from population.log.read_account(review.by, pull.merged_at)

    def find_approvals(self, number: int) -> Approvals | Unread:
        """Return the contributors and approvals of a pull request, or why they are unknown."""
        pull, result = self._pulls[number], self._results[number]
        if result.reviews is None:
            return explain(self._repository, "The approvals", result.error or RequestError(""))
        return Approvals(contributors=self._list_contributors(pull), reviews=result.reviews)

    def list_late_reviews(self, number: int, state: Literal["APPROVED", "COMMENTED"]) -> list[Review]:
        """Return the reviews of a pull request after its merge that have this state."""
        pull, people = self._pulls[number], self._results[number].people or []
        context = self._repository.api.context
        late = []
        comments = (pull.value.get("commented") or {}).get("nodes") or ()  # earlier recordings lack them
        submitted = (review for review in (*pull.reviews, *comments) if review and review["submittedAt"])
        for review in sorted(submitted, key=lambda review_: review_["submittedAt"]):
            if review["state"] == state and pull.merged_at < review["submittedAt"] <= context.as_of:
                author, authors = review["author"], writers.Writers(frozenset(people), frozenset(people))
                has_access = author is not None and review["authorCanPushToRepository"]
                late.append(
                    Review(
                        by=writers.actor_login(author) or DELETED_REVIEWER,
                        when=review["submittedAt"],
                        machine=author is not None and approvals.is_machine(author, self._repository.accounts),
                        contributor=author is not None and authors.include_account(author),
                        current=(review["commit"] or {}).get("oid") == pull.value["headRefOid"],
                        authorized=True if has_access else None,
                        proof=f"had write access on {context.as_of[:10]}" if has_access else "",
                    )
                )
        return late

    def _list_contributors(self, pull: Pull) -> list[Contributor]:
        """Return the contributors, the author first. Those that GitHub cannot identify are `?`."""
        contributors = [
            structs.replace(each, name=clean_title(each.name)) for each in self._results[pull.number].contributors
        ]
        is_bot = (pull.value["author"] or {}).get("__typename") == "Bot"
        if is_bot and len(contributors) == 1 and UNKNOWN_ACCOUNT in self._results[pull.number].accounts:
            # Anyone can name an App as the author of a commit, so this is no proof of a standard change.
            contributors.append(Contributor(name=UNKNOWN_ACCOUNT, roles=["pusher"], has_account=False))
        return contributors


def describe_push(change: Change, history: History) -> Approvals:
    """Return the contributors of a change without a pull request. It has no approvals."""
    authors = {author for commit in change.commits for author in history.authors.get(commit, {""})}
    contributors = []
    for name in sorted({*authors, *change.entry.accounts}, key=lambda name_: (name_ != change.actor, name_)):
        roles: list[writers.Role] = ["commit author"] if name in authors or name != change.actor else []
        roles += ["pusher"] if name and name == change.actor else []
        contributors.append(Contributor(name=name or UNKNOWN_ACCOUNT, roles=roles, has_account=bool(name)))
    return Approvals(contributors=contributors, reviews=[])
