"""Determine when Argo CD, Flux and Helm run a Job, compared with a workload of the same delivery."""

from typing import NamedTuple

from auditor.model.facts.migrations import MigrationOrder, MigrationTiming, SyncTool
from auditor.readers.text.yaml import Node

ARGO_HOOK, WAVE = "argocd.argoproj.io/hook", "argocd.argoproj.io/sync-wave"
HELM_HOOK, WEIGHT = "helm.sh/hook", "helm.sh/hook-weight"
_SYNC_OPTIONS, _FLUX_FORCE = "argocd.argoproj.io/sync-options", "kustomize.toolkit.fluxcd.io/force"
_ARGO_DELETION, _HELM_DELETION = f"{ARGO_HOOK}-delete-policy", f"{HELM_HOOK}-delete-policy"
ANNOTATIONS = frozenset(
    {ARGO_HOOK, WAVE, HELM_HOOK, WEIGHT, _SYNC_OPTIONS, _FLUX_FORCE, _ARGO_DELETION, _HELM_DELETION}
)
_ARGO_PHASES = {"PreSync": -1, "Sync": 0, "PostSync": 1}
_OTHER_ARGO_HOOKS = frozenset({"Skip", "SyncFail", "PreDelete", "PostDelete"})
_HELM_PHASES = {"pre-upgrade": -1, "post-upgrade": 1}
_HELM_PHASES_IN_ARGO = _HELM_PHASES | {"pre-install": -1, "post-install": 1}
"""Argo CD does not distinguish an installation from an upgrade."""


class Position(NamedTuple):
    """When a tool applies an object during an update."""

    phase: int | None
    """-1 before the other objects, 0 with them, 1 after them. None if no update runs the object."""
    wave: int = 0
    annotation: str = ""
    """The annotation that decides this, "" if there is none."""


def find_annotation(obj: Node, name: str) -> Node | None:
    """Return the value of an annotation, None if the object lacks it."""
    return obj.get("metadata", "annotations", name)


def _list_hooks(obj: Node, annotation: str) -> set[str]:
    return {hook.strip() for hook in obj.text_at("metadata", "annotations", annotation).split(",")} - {""}


def _read_number(obj: Node, annotation: str) -> int | None:
    try:
        return int(obj.text_at("metadata", "annotations", annotation))
    except ValueError:  # both tools ignore such a value
        return None


def infer_tool(obj: Node) -> SyncTool | None:
    """Return the tool for which an object has annotations, None if it has none."""
    if find_annotation(obj, ARGO_HOOK) or find_annotation(obj, WAVE):
        return "Argo CD"
    return "Helm" if find_annotation(obj, HELM_HOOK) else None


def is_skipped(obj: Node, tool: SyncTool | None) -> bool:
    """Return whether a tool never applies an object."""
    if tool == "Argo CD" and (hooks := _list_hooks(obj, ARGO_HOOK)):
        return hooks == {"Skip"}
    hooks = _list_hooks(obj, HELM_HOOK)
    return tool != "Flux" and bool(hooks) and all(hook.startswith("test") for hook in hooks)


# upstream: argoproj/gitops-engine pkg/sync/hook/hook.go, since 0.4
def find_position(obj: Node, tool: SyncTool) -> Position:
    """Return the earliest position of an object. `Flux` stands for a Kustomization, which ignores all annotations."""
    if tool == "Flux":
        return Position(0)
    argo, helm = _list_hooks(obj, ARGO_HOOK) if tool == "Argo CD" else set(), _list_hooks(obj, HELM_HOOK)
    wave = _read_number(obj, WAVE) if tool == "Argo CD" else None
    if wave is None:
        wave = _read_number(obj, WEIGHT) if helm or tool == "Argo CD" else 0
    if argo and (argo & (_ARGO_PHASES.keys() | _OTHER_ARGO_HOOKS) or not helm):
        hooks, phases, annotation = argo, _ARGO_PHASES, ARGO_HOOK
    elif helm:
        hooks, phases, annotation = helm, _HELM_PHASES if tool == "Helm" else _HELM_PHASES_IN_ARGO, HELM_HOOK
    else:
        return Position(0, wave or 0, WAVE if tool == "Argo CD" and find_annotation(obj, WAVE) else "")
    return Position(min((phases[hook] for hook in hooks if hook in phases), default=None), wave or 0, annotation)


def is_recreated(job: Node, tool: SyncTool, *, is_replacing: bool) -> bool:
    """Return whether a Job that has succeeded is deleted before the next update creates it again. `is_replacing`:
    whether its Kustomization has `force`, or its Application has the sync option `Replace`."""
    if job.text_at("spec", "ttlSecondsAfterFinished").isdigit():
        return True
    if tool == "Flux":
        marks = (job.text_at("metadata", key, _FLUX_FORCE).lower() for key in ("annotations", "labels"))
        return is_replacing or "enabled" in marks
    options = _list_hooks(job, _SYNC_OPTIONS) if tool == "Argo CD" else set()
    if "Force=true" in options and (is_replacing or "Replace=true" in options):
        return True
    if find_position(job, tool).annotation not in {ARGO_HOOK, HELM_HOOK}:
        return False
    # Without a policy, both tools delete a hook before they create it.
    policies = _list_hooks(job, _HELM_DELETION) | (_list_hooks(job, _ARGO_DELETION) if tool == "Argo CD" else set())
    is_deleted = not policies or not policies <= {"HookFailed", "hook-failed"}
    return is_deleted or not job.text_at("metadata", "name")  # `generateName` gives each hook a new name


def only_installs(timing: MigrationTiming) -> bool:
    """Return whether Helm runs a Job only when it installs the chart for the first time."""
    names = {hook.strip() for hook in timing.value.split(",")}
    return timing.tool == "Helm" and timing.annotation == HELM_HOOK and names <= {"pre-install", "post-install"}


def compare_positions(job: Position, workload: Position) -> MigrationOrder:
    """Return when a Job runs, compared with the update of a workload."""
    if job.phase is None:
        return "never"
    first, second = (job.phase, job.wave), (workload.phase or 0, workload.wave)
    return "before" if first < second else "together" if first == second else "after"
