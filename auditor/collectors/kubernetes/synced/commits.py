"""Finds the commits that deliveries have applied in the audited repositories."""

from collections.abc import Iterable, Iterator
from functools import cache, cached_property
from pathlib import Path

from msgspec import UNSET

from auditor.analysis.production_branches import ProductionBranches
from auditor.analysis.questions.identities import build_id
from auditor.collectors.kubernetes.synced.running import Listed, Running
from auditor.collectors.kubernetes.synced.status import Revision, Status
from auditor.model.facts.deliveries import DeliverySync, SyncedCommit
from auditor.model.gap import Gap, gap_at
from auditor.model.question import Topic
from auditor.readers.git.remotes import remote_name


class SyncedCommits:
    """Compares the commits in the status of deliveries with the history of their repositories."""

    def __init__(self, histories: ProductionBranches) -> None:
        self._histories = histories
        self._locate = cache(histories.locate)

    def is_audited(self, url: str) -> bool:
        """Return whether the audit has a checkout of a repository."""
        return self._histories.find_checkout(remote_name(url)) is not None

    def list_facts(
        self, delivery: Running, status: Status, edited: list[Listed] | None
    ) -> Iterator[tuple[str, DeliverySync] | Gap]:
        """Yield the fact of a delivery with its gaps. `edited`: the objects without another finding, None if unknown."""
        if status.state is None:
            reason = f"It is unknown what {delivery.label} has applied, because {status.reason}."
            topic = Topic(id=build_id(delivery.id, "status"), is_hidden=True)
            yield gap_at(
                status.at,
                "delivery_sync.state",
                delivery.id,
                reason,
                "delivery.unknown-state",
                hint=status.hint,
                origin="live",
                topic=topic,
            )
        runs_own_code = any(each.own for fact in delivery.workloads.values() for each in fact.containers)
        commits = []
        for revision in (*status.revisions, *status.claimed):
            url, commit, at = revision
            place = self._locate(remote_name(url) or url, commit)
            if place.branch and revision in status.claimed:
                continue  # a claim proves nothing
            if not place.is_read and not runs_own_code:
                continue  # software of a third party
            commits.append(
                SyncedCommit(
                    repository=place.repository,
                    commit=commit,
                    branch=place.branch,
                    default_branch=place.default_branch,
                    at=at,
                )
            )
            if place.branch is None:
                yield gap_at(
                    at,
                    "delivery_sync.commits.branch",
                    delivery.id,
                    f"It is unknown whether the commit that {delivery.label} synced is merged, because {place.reason}.",
                    "delivery.unknown-branch",
                    hint=place.hint,
                    origin="live",
                    unconfigured=not place.is_read,
                    topic=Topic(id=build_id(place.repository, "history"), is_hidden=True),
                )
        kind, name, workloads = delivery.obj.kind, delivery.obj.name, sorted(delivery.workloads)
        yield (
            delivery.id,
            DeliverySync(
                at=status.at,
                kind=kind,
                name=name,
                state=status.state,
                commits=commits,
                objects=[f"{each.kind} {each.name}" for each in edited] if edited is not None else UNSET,
                workloads=workloads,
            ),
        )

    def is_unreviewed(self, status: Status) -> bool:
        """Return whether a delivery has applied a local folder, or a commit that is on no production branch."""
        revisions = (*status.revisions, *status.claimed)
        branches = (self._locate(remote_name(url) or url, commit).branch for url, commit, _ in revisions)
        return status.state == "local" or "" in branches

    def list_checkouts(self, revisions: Iterable[Revision]) -> list[tuple[Path, str]]:
        """Return the root of the checkout and the commit of each revision in an audited repository."""
        found = ((self._histories.find_checkout(remote_name(each.url)), each.commit) for each in revisions)
        return [(place.codeowners_root, commit) for place, commit in found if place]

    @cached_property
    def unmerged_checkouts(self) -> list[tuple[Path, str]]:
        """Return each checkout of a feature branch, with the last commit of its default branch."""
        return list(self._histories.list_unmerged_checkouts())
