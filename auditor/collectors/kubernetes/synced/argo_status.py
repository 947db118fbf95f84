"""Reads what an Application of Argo CD has applied.

`Synced` survives a local sync and many edits, and `sync.revision` is what Git wants. Only the history and the last
operation show what was applied.
"""

from collections.abc import Iterator
from datetime import datetime, timedelta

from auditor.analysis.kubernetes.objects import Object
from auditor.analysis.kubernetes.values import items
from auditor.analysis.production_branches import COMMIT
from auditor.collectors.kubernetes.live.delivery_fields import SKIP_RECONCILE, SOURCE_CHANGED
from auditor.collectors.kubernetes.synced.running import Listed
from auditor.collectors.kubernetes.synced.status import Revision, Status
from auditor.readers.text.yaml import Node

STALE_AFTER = timedelta(hours=1)
"""By default, Argo CD compares each Application with Git every three minutes."""
_TRUE = frozenset({"true", "t", "1"})
_REFRESH = "Run `argocd app get {} --refresh`, and correct the errors that it shows."


# upstream: argoproj/argo-cd pkg/apis/application/v1alpha1/types.go, since 2.6
def read_status(obj: Object, read_at: str) -> Status:
    """Return the status of an Application. `read_at`: the time of the response."""
    status, skipped = obj.node.get("status") or obj.node, obj.node.get("metadata", "annotations", SKIP_RECONCILE)
    found = _read_syncs(obj, status)
    if skipped is not None and skipped.text.lower() in _TRUE:  # its status is stale, but nothing was synced since
        if found.state == "local":
            return found
        return Status(state="suspended", at=obj.at(skipped), revisions=found.revisions, claimed=found.claimed)
    if reason := _explain_unusable(status, read_at):
        return found.make_unknown(obj.at(status), reason, _REFRESH.format(obj.name))
    return found


def _read_syncs(obj: Object, status: Node) -> Status:
    syncs, comparison = _list_syncs(status), status.get("sync") or status
    at, is_synced = obj.at(comparison.get("status")), comparison.text_at("status") == "Synced"
    if not syncs:
        if not is_synced:
            return Status(state="pending", at=at, is_changing=True)
        return Status(state=None, at=at, reason="it records no sync", hint=f"Run `argocd app sync {obj.name}`.")
    if local := next((each for each in syncs if not _list_revisions(each)), None):
        return Status(state="local", at=obj.at(local))
    revisions = list({each[:2]: each for sync in syncs for each in _list_commits(obj, sync)}.values())
    if not all(COMMIT.fullmatch(each.commit) for each in revisions):
        return Status(state=None, at=at, reason="its last sync names no commit", hint=_REFRESH.format(obj.name))
    phase = "" if _is_dry_run(status) else status.text_at("operationState", "phase")
    is_running = obj.node.get("operation") is not None or phase == "Running"
    if not _has_complete_sync(status) and (is_running or not is_synced):  # the other objects can be from any commit
        return Status(state="pending", at=at, claimed=revisions, is_changing=True)
    is_changing = status.text_at(SOURCE_CHANGED) == "true"
    if is_running:
        return Status(state="pending", at=at, revisions=revisions, is_changing=is_changing)
    if is_synced:
        matched = [each for each in _list_commits(obj, comparison) if COMMIT.fullmatch(each.commit)]
        return Status(state="synced", at=at, revisions=revisions, matched=matched)
    completed = syncs[-1] if phase in {"", "Succeeded"} else syncs[0]
    wanted, applied = ([it.text for it in _list_revisions(each)] for each in (comparison, completed))
    if is_changing or wanted != applied or _is_compared_before_sync(status):
        return Status(state="pending", at=at, revisions=revisions, is_changing=is_changing)
    edited = (each for each in items(status, "resources") if each.text_at("status") == "OutOfSync")
    objects = [Listed(*map(each.text_at, Listed._fields)) for each in edited]
    return Status(state="edited", at=at, revisions=revisions, objects=objects)


def _explain_unusable(status: Node, read_at: str) -> str:
    if status.text_at("sync", "status") not in {"Synced", "OutOfSync"}:
        return "Argo CD could not compare it with its source"
    try:
        age = datetime.fromisoformat(read_at) - datetime.fromisoformat(status.text_at("reconciledAt"))
    except ValueError, TypeError:
        return "it does not show when Argo CD compared it with its source"
    return "Argo CD has not compared it with its source for more than an hour" if age > STALE_AFTER else ""


def _is_compared_before_sync(status: Node) -> bool:
    """Return whether the comparison can be older than the end of the last operation. Argo CD then compares again."""
    compared = status.text_at("reconciledAt")
    started, finished = (status.text_at("operationState", key) for key in ("startedAt", "finishedAt"))
    return compared < finished or compared == started  # all are in UTC, and in whole seconds


def _is_dry_run(status: Node) -> bool:
    return status.text_at("operationState", "operation", "sync", "dryRun") == "true"


def _has_complete_sync(status: Node) -> bool:
    """Return whether the status has a sync of all objects. With `revisionHistoryLimit: 0`, it has only the last operation."""
    is_partial = bool(status.text_at("operationState", "operation", "sync", "resources"))
    has_succeeded = status.text_at("operationState", "phase") == "Succeeded"
    return bool(list(items(status, "history"))) or (has_succeeded and not is_partial)


def _list_syncs(status: Node) -> list[Node]:
    """Return the last complete sync, and the last operation. A partial sync is not in the history."""
    syncs = list(items(status, "history"))[-1:]
    operation = status.get("operationState", "operation", "sync")
    if operation is None or _is_dry_run(status):
        return syncs
    if operation.text_at("manifests"):
        return [*syncs, operation]
    result = status.get("operationState", "syncResult")
    return [*syncs, result] if result is not None and _list_revisions(result) else syncs


def _list_revisions(sync: Node) -> list[Node]:
    """Return the revision of each source."""
    revisions = [*sync.children("revisions")] or [*filter(None, [sync.get("revision")])]
    return [each for each in revisions if each.text]


def _list_commits(obj: Object, sync: Node) -> Iterator[Revision]:
    """Yield the revisions of the sources in Git. A chart from a registry has a version instead."""
    holders = (sync, obj.node.get("spec") or sync)
    found = ([*items(each, "sources")] or [*filter(None, [each.get("source")])] for each in holders)
    for source, revision in zip(next(filter(None, found), []), _list_revisions(sync), strict=False):
        url = source.text_at("repoURL")
        if not source.text_at("chart") and not url.startswith("oci://"):
            yield Revision(url, revision.text, obj.at(revision))
