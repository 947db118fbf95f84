"""Prove that a reviewer had write access at the time of a review. GitHub returns only today's access, and the
approval of an account without write access does not count.

Each of these is a proof:
- The reviewer has access today, and the merge was in the last 31 days, or the reviewer pushed or merged before it.
- The reviewer has access today, and an unchanged ruleset without a bypass needed their approval for this or an
  earlier merge.
- The reviewer has no access today, but pushed or merged between the review and the merge, or both before and after
  them.
"""

import bisect
from collections import defaultdict
from collections.abc import Iterable, Mapping
from typing import Any

from auditor.collectors.github import moment
from auditor.collectors.github.changes.activity import MERGES, BranchUpdate
from auditor.collectors.github.changes.pulls import Pull
from auditor.collectors.github.repository import GithubRepository
from auditor.collectors.github.rules import rulesets
from auditor.readers.http.errors import RequestError
from auditor.readers.text import redact

RECENT_DAYS = 31
"""For pull requests that were merged in this many days, today's access is sufficient."""
_FIRST_PUSH, _LAST_PUSH = "asc", "desc"
"""Sort orders of the activity log."""
_PROGRAMS = {"Integration", "DeployKey"}
"""Types of bypass actors that no person can merge as."""


class WriteAccess:
    """The evidence of who had write access to a repository, and when.

    `pushes`: commit -> the update that added it to a branch.
    """

    def __init__(self, repository: GithubRepository, pulls: Iterable[Pull], pushes: Mapping[str, BranchUpdate]) -> None:
        self._repository, self._pushes = repository, pushes
        self._recent = moment(repository.api.context.as_of, days_before=RECENT_DAYS)
        self._events: dict[str, list[tuple[str, str]]] = defaultdict(list)
        """Login in lowercase -> the time and clause of each use of its write access, oldest first."""
        for push in pushes.values():
            self._events[push.actor.lower()].append(_describe_update(push.kind, push.when))
        for pull in pulls:
            merger = (pull.value["mergedBy"] or {}).get("login", "")
            self._events[merger.lower()].append(_describe_update("pr_merge", pull.merged_at))
        for events in self._events.values():
            events.sort()

    def find_proof(self, pull: Pull, review: dict[str, Any]) -> str:
        """Return what proves the access of a reviewer between the review and the merge, as a clause, or "" if nothing
        does. An earlier push alone proves nothing, because the access can have ended before the review."""
        if review["author"] is None:
            return ""
        events = self._events.get(review["author"]["login"].lower(), [])
        count = bisect.bisect_right(events, pull.merged_at, key=lambda event: event[0])
        time, before = events[count - 1] if count else ("", "")
        if before and time >= review["submittedAt"]:
            return before
        after = events[count][1] if count < len(events) else ""
        if not after and review["authorCanPushToRepository"]:
            after = f"had write access on {self._repository.api.context.as_of[:10]}"
        if before and after:
            return f"{before} and {after}"
        return after if pull.merged_at >= self._recent else ""

    def read_pushes(self, pull: Pull, review: dict[str, Any]) -> None:
        """Look for pushes of the reviewer that the given part of the activity log lacks."""
        if review["author"] is None:
            return
        login, is_recent = review["author"]["login"], pull.merged_at >= self._recent
        lookups = self._repository.pushes_by_account
        if (login, is_recent) not in lookups:
            orders = [] if review["authorCanPushToRepository"] else [_LAST_PUSH]
            orders += [] if is_recent else [_FIRST_PUSH]
            try:
                lookups[login, is_recent] = [push for order in orders for push in self._read_push(login, order)]
            except RequestError as error:
                lookups[login, is_recent] = error
        if not isinstance(pushes := lookups[login, is_recent], RequestError):
            for kind, when in pushes:
                self._add(login, _describe_update(kind, when))

    def find_error(self, pull: Pull, login: str) -> RequestError | None:
        """Return why `read_pushes` failed for a reviewer."""
        lookup = self._repository.pushes_by_account.get((login, pull.merged_at >= self._recent))
        return lookup if isinstance(lookup, RequestError) else None

    def has_pushed(self, login: str) -> bool:
        """Return whether an account pushed or merged at any time."""
        return bool(self._events.get(login.lower()))

    def apply_rulesets(self, pull: Pull, approvals: list[dict[str, Any]]) -> None:
        """Record the access of the reviewers if GitHub must have counted all `approvals` to allow the merge. This proves
        the access of people who review, but never push."""
        merge = self._pushes.get((pull.value["mergeCommit"] or {}).get("oid", ""))
        if merge is None or merge.kind not in MERGES:
            return
        for ruleset, required in self._list_rulesets(pull.value["baseRefName"]):
            if len(approvals) == required and _was_enforced(ruleset, merge):
                name = redact.remove_secrets(str(ruleset.get("name") or ruleset["id"]))
                clause = f"gave an approval that ruleset {name} required on {pull.merged_at[:10]}"
                for review in approvals:
                    if review["author"] is not None:
                        self._add(review["author"]["login"], (pull.merged_at, clause))

    def _add(self, login: str, event: tuple[str, str]) -> None:
        events = self._events[login.lower()]
        index = bisect.bisect_left(events, event)
        if events[index : index + 1] != [event]:
            events.insert(index, event)

    def _read_push(self, login: str, order: str) -> list[tuple[str, str]]:
        """Return the kind and time of the account's first or last push. Raises RequestError."""
        response = self._repository.get("/activity", needs="Contents: read", actor=login, direction=order, per_page=1)
        return [
            (entry["activity_type"], moment(entry["timestamp"]))
            for entry in (response.value if isinstance(response.value, list) else [])
            if ((entry.get("actor") or {}).get("login") or "").lower() == login.lower()
        ]

    def _list_rulesets(self, branch: str) -> list[tuple[dict[str, Any], int]]:
        """Return the rulesets that require approvals for a branch today, each with their number."""
        try:
            return [
                (rulesets.read_ruleset(self._repository, int(rule["ruleset_id"])).value, count)
                for page in self._repository.read_rules(branch)
                for rule in page.value
                if rule.get("type") == "pull_request"
                and (count := (rule.get("parameters") or {}).get("required_approving_review_count"))
            ]
        except RequestError:
            return []


def _describe_update(kind: str, when: str) -> tuple[str, str]:
    verb = "merged" if kind in MERGES else "deleted a branch" if kind == "branch_deletion" else "pushed"
    return when, f"{verb} on {when[:10]}"


def _was_enforced(ruleset: dict[str, Any], merge: BranchUpdate) -> bool:
    """Return whether a ruleset is unchanged since before a merge, and the account that merged could not bypass it.

    Rulesets that select repositories by a property can start to apply without a change.
    """
    actors = ruleset.get("bypass_actors")
    is_person = bool(merge.account) and not merge.account.endswith("[bot]")
    return (
        ruleset.get("enforcement") == "active"
        and bool(ruleset.get("updated_at"))
        and moment(ruleset["updated_at"]) < merge.when
        and set(ruleset.get("conditions") or {}) <= {"ref_name", "repository_name", "repository_id"}
        and isinstance(actors, list)
        and all(is_person and actor.get("actor_type") in _PROGRAMS for actor in actors)
    )
