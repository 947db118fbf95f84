"""Turns a response into the form that the collector reads and the evidence quotes."""

from collections.abc import Iterable
from typing import Any

from auditor.collectors.kubernetes.live import analysis_runs, roles, secret_metadata
from auditor.collectors.kubernetes.live.kept_fields import select_response
from auditor.collectors.kubernetes.live.pods import describe_revision, list_running, object_name, owner_of


def select_fields(response: Any) -> Any:
    """Return a response in which Pods, AnalysisRuns and other objects that a workload created are only summarized."""
    if response.get("kind") in {secret_metadata.TABLE, secret_metadata.WITHHELD}:
        return secret_metadata.select_secret_fields(response)
    value = select_response(response)  # a recording can contain whole objects
    if "gitVersion" in value:
        return {"gitVersion": str(value["gitVersion"])}
    if "groups" in value:
        return {"groups": [{"name": g["name"], "versions": g["versions"]} for g in value["groups"]]}
    if "resources" in value:
        return {"resources": [{"name": resource["name"]} for resource in value["resources"]]}
    items, kind = value["items"], value["kind"].removesuffix("List")
    following = value["metadata"].get("continue") or ""
    if kind == analysis_runs.KIND:
        analysis_results = [run for item in items if (run := analysis_runs.select_run_fields(item))]
        return {"kind": kind, "items": [], "analysed": analysis_results, "continue": following}
    unowned = [item for item in items if not owner_of(kind, item)]
    revisions = (item for item in items if kind != "Pod" and owner_of(kind, item))
    return {
        "apiVersion": value["apiVersion"],
        "kind": value["kind"],
        "items": [roles.select_role_fields(item, kind) for item in unowned] if kind in roles.LISTS else unowned,
        "made": {object_name(kind, item): describe_revision(kind, item) for item in revisions},
        "running": list_running(items) if kind == "Pod" else [],
        "cluster": _identity(items) if kind == "Namespace" else "",
        "continue": following,
    }


def _identity(namespaces: Iterable[Any]) -> str:
    """Return the ID of a cluster: the `uid` of the namespace kube-system. "" if it is missing."""
    metadata = (namespace["metadata"] for namespace in namespaces)
    return next((each.get("uid", "") for each in metadata if each["name"] == "kube-system"), "")
