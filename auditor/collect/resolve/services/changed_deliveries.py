"""Find the deliveries and containers with which one person has given production content that was not reviewed."""

from collections import defaultdict
from collections.abc import Iterator, Mapping
from typing import NamedTuple

from auditor.analysis.people.permissions import DirectAccess, Fix
from auditor.analysis.readiness.footprint import name_image
from auditor.collect.resolve.services.accounts import CLUSTER, Accounts
from auditor.collect.resolve.services.audit import Audit
from auditor.evidence.compressed import with_entries
from auditor.model.facts.containers import ACCOUNTED
from auditor.model.facts.kubernetes import Applied
from auditor.model.ids import container_of, repository_of
from auditor.model.place import At

_MATCHES = "audit.cluster_matches_files"


class _Change(NamedTuple):
    id: str
    label: str
    workloads: list[str]
    at: At
    fix: Fix


def list_changed_deliveries(audit: Audit, accounts: Accounts) -> Mapping[str, list[DirectAccess]]:
    """Return the paths of each repository. A path belongs to the repositories that build the images of the delivery, or
    else to the one with its file, because that one also deploys other services."""
    changes = list(_list_changes(audit))
    builders: dict[str, set[str]] = defaultdict(set)
    for identity, job in with_entries(audit.facts["job"], "publishes") if changes else ():
        for publish in job.publishes or ():
            builders[name_image(publish.image)].add(repository_of(identity))
    builders.pop("", None)
    written: dict[str, list[At]] = defaultdict(list)
    for fact in audit.facts["delivery"].values() if changes else ():
        written[fact.name].append(fact.at)
    paths: dict[str, dict[str, DirectAccess]] = defaultdict(dict)
    for change in changes:
        containers = (each for name in change.workloads for each in audit.live["workload"][name].containers)
        images = {name_image(each.image) for each in containers if each.own} - {""}
        defining = _list_defining(audit, change, written)
        for repository in set().union(*(builders.get(image) or defining for image in images or [""])):
            paths[repository].setdefault(change.label, _build_access(change, images, accounts))
    return {repository: list(found.values()) for repository, found in paths.items()}


def _list_changes(audit: Audit) -> Iterator[_Change]:
    changed: set[str] = set()
    for identity, fact in audit.live["applied"].items():
        if fact.skips_review:
            changed.update(fact.workloads or ())
            label = f"{fact.kind} `{fact.name}`"
            yield _Change(identity, label, fact.workloads or [], fact.at, _restore(label, fact))
    for identity, sync in audit.live["delivery_sync"].items():
        unmerged = next((each for each in sync.commits if each.branch == ""), None)
        if unmerged or sync.state == "local":
            label = f"{sync.kind} `{sync.name}`"
            content = f"the unmerged commit {unmerged.commit[:7]}" if unmerged else "a local folder"
            text = f"Restore {label} from Git: it applied {content}."
            fix = Fix(control="duties.synced_commit_merged", text=text, at=(unmerged or sync).at)
            yield _Change(identity, label, sync.workloads, sync.at, fix)
            changed.update(sync.workloads)
    for identity, running in audit.live["running_containers"].items():
        container = next((each for each in running.containers if each.state == "differs"), None)
        if container and identity not in changed:
            label = f"{running.kind} `{running.name}`"
            text = f"Replace the Pods of {label} whose container `{container.name}` differs. {container.reason}"
            fix = Fix(control=ACCOUNTED, text=text, at=container.at)
            yield _Change(identity, label, [identity], container.git_at or container.at, fix)


def _restore(label: str, fact: Applied) -> Fix:
    """Return the fix for an object that differs from Git, with the first difference and the location of the finding."""
    if not fact.differences:
        return Fix(control=_MATCHES, text=f"Define {label} in Git, or delete it.", at=fact.at)
    first = fact.differences[0]
    state = "differs" if first.is_inline else f"is `{first.live}`" if first.live else "is not set"
    return Fix(control=_MATCHES, text=f"Restore {label} from Git: `{first.field}` {state} in the cluster.", at=first.at)


def _list_defining(audit: Audit, change: _Change, written: Mapping[str, list[At]]) -> set[str]:
    """Return the repositories with the file of a delivery, and those from which it deploys."""
    places = (change.at, *written.get(change.id.rpartition("/")[2], ()))
    sync = audit.live["delivery_sync"].get(change.id)
    synced = (each.repository for each in (sync.commits if sync else ()))
    return {*(container_of(audit.repositories.file_of(at), audit.names) for at in places), *synced} - {""}


def _build_access(change: _Change, images: set[str], accounts: Accounts) -> DirectAccess:
    group = accounts.group(f"the person who changed {change.label}", CLUSTER, [f"?{change.id}"], change.at)
    return DirectAccess(
        type="cluster", name=change.id.partition("/")[0], group=group, images=tuple(sorted(images)), fix=change.fix
    )
