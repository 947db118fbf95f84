"""State which commits each service runs, how they were approved, what Argo CD or Flux has synced, and what differs
from Git."""

from collections import defaultdict
from collections.abc import Iterator

from auditor.analysis.readiness.footprint import Footprint, name_image
from auditor.model.evidence import Evidence
from auditor.model.facts.deliveries import DeliverySync, SyncedCommit, SyncState, name_sync_tool
from auditor.model.facts.hosting import Change
from auditor.model.facts.images import RUNNING_COMMIT, RunningCommit
from auditor.model.ids import branch_id, is_within
from auditor.model.readiness import RunningFinding
from auditor.model.record import group_by
from auditor.model.report import Report
from auditor.words import join_words

_SYNC, _APPLIED = "delivery_sync", "applied"
_STATES: dict[SyncState, str] = {
    "pending": "a release or rollback is pending",
    "edited": "objects were changed afterwards",
    "suspended": "syncing is suspended",
}


class Running:
    """What runs in the production clusters that were read."""

    def __init__(self, evidence: Evidence, report: Report) -> None:
        self._evidence = evidence
        images = evidence.image if RUNNING_COMMIT in evidence.readable else {}
        observed = (identity for identity, image in images.items() if image.observed)
        self._images = group_by(observed, lambda identity: name_image(images[identity].repository))
        """Name of an image -> IDs of its running versions."""
        changes = evidence.change.values() if evidence.running_commit else ()
        self._changes = {(each.branch, each.commit): each for each in changes}
        self._deliveries: dict[str, set[str]] = defaultdict(set)
        """Workload -> IDs of the deliveries that apply it."""
        for identity, sync in evidence.live.delivery_sync.items():
            for workload in sync.workloads:
                self._deliveries[workload].add(identity)
        self._failed: dict[tuple[str, str], list[str]] = defaultdict(list)
        """Type and ID of a fact -> the controls that have a finding for it."""
        for result in (each for each in report.results if each.findings and each.aspect == "implementation"):
            kinds = {name.partition(".")[0] for name in report.controls[result.control].reads.get("population", ())}
            for kind in kinds & {RUNNING_COMMIT, _SYNC, _APPLIED}:
                self._failed[kind, result.subject].append(result.control)
        self._differing: dict[str, set[str]] = defaultdict(set)
        """ID of a workload, also without its cluster -> IDs of the objects that differ from Git and affect it."""
        for identity, fact in evidence.live.applied.items():
            for workload in (identity, *(fact.workloads or ())) if (_APPLIED, identity) in self._failed else ():
                for key in (workload, "/".join(workload.split("/")[-3:])):
                    self._differing[key].add(identity)

    def describe(self, service: Footprint) -> list[str]:
        """Return one sentence for each running commit of a service, and one for each of its deliveries."""
        return list(dict.fromkeys(sentence for sentence, _, _ in self._list_sentences(service)))

    def list_findings(self, service: Footprint) -> list[RunningFinding]:
        """Return the findings about the running images, the deliveries and the workloads of a service."""
        # A workload of a chart has no cluster, and it is the only trace of a workload that was deleted.
        keys = (each.id if each.cluster else f"{each.namespace}/{each.kind}/{each.name}" for each in service.workloads)
        differing = sorted({identity for key in keys for identity in self._differing.get(key, ())})
        return [
            RunningFinding(control=control, subject=identity, sentence=sentence)
            for sentence, kind, identity in (*self._list_sentences(service), *(("", _APPLIED, it) for it in differing))
            for control in self._failed.get((kind, identity), ())
        ]

    def _list_sentences(self, service: Footprint) -> Iterator[tuple[str, str, str]]:
        """Yield each sentence with the type and the ID of its fact."""
        images = (identity for name in service.own_images for identity in self._images.get(name, ()))
        yield from sorted((self._describe_image(identity), RUNNING_COMMIT, identity) for identity in images)
        deliveries = {identity for each in service.workloads for identity in self._deliveries.get(each.id, ())}
        for identity in sorted(deliveries):
            yield _describe_sync(self._evidence.live.delivery_sync[identity]), _SYNC, identity

    def _describe_image(self, identity: str) -> str:
        built = self._evidence.running_commit.get(identity)
        if built is None:
            is_unread = any(gap.kind == RUNNING_COMMIT and is_within(identity, gap.path) for gap in self._evidence.gaps)
            cause = "its provenance could not be verified" if is_unread else "it has no trusted provenance"
            return f"Runs an image whose commit is unknown: {cause}."
        if not built.branch:
            return f"Runs {_name_commit(built)}."
        change = self._changes.get((branch_id(built.repository, built.branch), built.commit))
        return f"Runs {_name_commit(built)}, {_describe_approval(change)}."


def _name_commit(found: RunningCommit | SyncedCommit) -> str:
    name = f"commit {found.commit[:7]}"
    if found.branch is None:
        return f"{name} of an unknown branch"
    if found.branch:
        return f"{name} of `{found.branch}`"
    return f"{name}, which is not on {f'`{found.default_branch}`' if found.default_branch else 'a production branch'}"


def _describe_approval(change: Change | None) -> str:
    if change is None or change.entered is None:
        return "approval unknown"
    if change.entered != "pull request":
        return "pushed without a pull request"
    if change.entered_with:  # an approval applies to the last commit
        return f"an intermediate commit of #{change.number}" if change.number else "approval unknown"
    if change.is_approved is None:
        return f"merged in #{change.number}, approval unknown"
    if change.is_approved:
        return f"approved in #{change.number}"
    return f"merged in #{change.number} without an independent approval"


def _describe_sync(sync: DeliverySync) -> str:
    tool, delivery = name_sync_tool(sync.kind), f"({sync.kind} `{sync.name}`)"
    if sync.state is None:
        return f"It is unknown what {tool} synced {delivery}."
    if sync.state == "local":
        return f"{tool} synced files that are in no commit {delivery}."
    commits = join_words(list(dict.fromkeys(map(_name_commit, sync.commits)))) if sync.commits else ""
    state = f"; {_STATES[sync.state]}" if sync.state in _STATES else ""
    return f"{tool} synced {commits} {delivery}{state}." if commits else f"{tool} deploys it {delivery}{state}."
