"""Add Rollouts to kustomizations and plain manifests, and later take the Pods from their Deployments."""

from collections import Counter
from collections.abc import Iterator, Sequence
from pathlib import Path

from auditor.analysis.scope.declared import on_production
from auditor.collect.starter.files import TextFile, count_indent
from auditor.collect.starter.step import Edit, Step, Unsupported, check_name, format_apply
from auditor.collect.starter.team import Runner, Team
from auditor.collect.starter.templating import format_rollout
from auditor.model.facts.kubernetes import Autoscaler
from auditor.readers.text.flow_style import flow_style
from auditor.readers.text.yaml import Node

RETARGET = "Let the autoscaler scale the Rollout."
_NAMES = ("kustomization.yaml", "kustomization.yml", "Kustomization")
_COMPONENT = ["apiVersion: kustomize.config.k8s.io/v1alpha1", "kind: Component"]
_ROLLOUTS, _STOP = "rollouts", "stop-deployments"
"""The folders of the components in a production overlay."""
_ROLLOUT_TARGET = {"apiVersion": "argoproj.io/v1alpha1", "kind": "Rollout"}


def find_kustomization(folder: Path) -> Path | None:
    """Return the kustomization of a folder, None if it has none."""
    return next((folder / name for name in _NAMES if (folder / name).is_file()), None)


def add_resources(step: Step, team: Team, path: Path) -> None:
    """List a new file in the kustomization of its folder, if it has one."""
    file = team.read(found) if (found := find_kustomization(path.parent)) else None
    if file is not None and (root := file.find()) is not None:
        step.edit(file.add_items(root, "resources", f"Apply {path.name}.", [path.name]))


def add_rollouts(step: Step, team: Team, deployments: Sequence[Runner]) -> None:
    """Add a component with Rollouts to each production overlay, and a file beside each plain manifest."""
    for overlay, group in _group_by_overlay(team, deployments).items():
        names = dict(zip(_name_files(group), group, strict=True))
        if overlay is None:
            for name, deployment in names.items():
                _add_plain_rollout(step, team, deployment, f"{name}-rollout.yaml")
            continue
        folder = overlay.parent / _ROLLOUTS
        step.files |= {folder / f"{name}.yaml": _format_manifest(team, each) for name, each in names.items()}
        lines = [*_COMPONENT, "resources:", *(f"  - {name}.yaml" for name in names)]
        patches = [line for each in group for scaler in each.pods.autoscalers for line in _patch_autoscaler(scaler)]
        step.files[folder / _NAMES[0]] = "\n".join([*lines, "patches:", *patches] if patches else lines) + "\n"
        file, root = _read_overlay(team, overlay)
        step.edit(file.add_items(root, "components", "Add the Rollouts.", [_ROLLOUTS], "resources"))
    step.edit(*(edit for each in deployments for edit in _wait_for_rollout(team, each)))


def stop_deployments(step: Step, team: Team, deployments: Sequence[Runner]) -> None:
    """Set the replicas of the Deployments to 0, only in production."""
    for overlay, group in _group_by_overlay(team, deployments).items():
        if overlay is None:
            for each in group:
                file = team.read(each.at)
                if spec := file.find("/spec", each.at.line):
                    step.edit(file.set_entry(spec, "Let only the Rollout run Pods.", ["replicas: 0"]))
                if not _is_applied(team, each):
                    step.note(
                        f"No job was found that applies your manifests. After the merge, run `{format_scale(each)}`."
                    )
            continue
        comment = "# The Rollouts run the Pods. Each Deployment remains only as the template of its Rollout."
        patches = (_format_patch("Deployment", each.name, {"/spec/replicas": "0"}) for each in group)
        lines = [comment, *_COMPONENT, "patches:", *(line for patch in patches for line in patch)]
        step.files[overlay.parent / _STOP / _NAMES[0]] = "\n".join(lines) + "\n"
        file, root = _read_overlay(team, overlay)
        step.edit(file.add_items(root, "components", "Let only the Rollouts run Pods.", [_STOP], "resources"))
        step.edit(*_remove_replicas(team, file, root, group))


def retarget(file: TextFile, line: int, lines: Sequence[str]) -> Edit:
    """Return the edit that sets `apiVersion` and `kind` in the `scaleTargetRef` that starts in or just before a line."""
    starts = [number for number, text in enumerate(file.lines, 1) if text.strip() == "scaleTargetRef:"]
    first = min(starts, key=lambda number: abs(number - line), default=0)
    last = file.find_end(first, count_indent(file.lines[first - 1])) if first else 0
    kept = [text for text in file.lines[first:last] if not text.lstrip().startswith(("apiVersion:", "kind:"))]
    if not kept or count_indent(kept[0]) == 0:
        return file.describe(line, f"{RETARGET} Set these keys in `scaleTargetRef`:", lines)
    return file.replace(first + 1, last, RETARGET, [*(" " * count_indent(kept[0]) + text for text in lines), *kept])


def _group_by_overlay(team: Team, deployments: Sequence[Runner]) -> dict[Path | None, list[Runner]]:
    """Return each production kustomization with its Deployments. Plain manifests have the key None."""
    groups: dict[Path | None, list[Runner]] = {}
    shared = set(_list_other_environments(team))
    for deployment in deployments:
        overlays: Sequence[Path | None] = _list_overlays(team, deployment) or [None]
        for overlay in overlays:
            path = overlay or team.locate(deployment.at)
            if not shared.isdisjoint({path, path.parent}):
                reason = f"Another environment also applies {path.relative_to(team.root)}, and would get the Rollout."
                raise Unsupported(reason, "Give production its own overlay.")
            groups.setdefault(overlay, []).append(deployment)
    return groups


def _list_overlays(team: Team, deployment: Runner) -> list[Path]:
    """Return the kustomizations with which production gets a Deployment."""
    applied = [find_kustomization(team.root / folder) for folder in deployment.pods.applied_folders]
    if any(applied):
        return [each for each in applied if each]
    touches = (touch for _, _, touch, is_production in team.list_deploys() if is_production)
    by_jobs = {team.locate(at) for touch in touches for at in touch.kustomizations or ()}
    # The kustomization that sets the image is the one for production. Otherwise, it is that of the manifest.
    near = [find_kustomization(team.locate(at).parent) for at in (*deployment.places, deployment.at)]
    named = [each for each in near if each in by_jobs]
    if not named and any(near) and len(by_jobs) > 1:
        reason = f"It is unknown which kustomization applies Deployment `{deployment.name}` to production."
        raise Unsupported(reason, "Set its image under `images` in this kustomization.")
    return [each for each in named or (list(by_jobs) if any(near) else []) or near if each][:1]


def _list_other_environments(team: Team) -> Iterator[Path]:
    """Yield the folders and files that a delivery or job applies outside of production."""
    for delivery in team.evidence.delivery.values():
        if delivery.result == "other" and not delivery.has_chart:
            yield team.find_applied(delivery)
    for _, _, touch, is_production in team.list_deploys():
        if not is_production:
            yield from map(team.locate, [*(touch.manifests or ()), *(touch.kustomizations or ())])


def _read_overlay(team: Team, path: Path) -> tuple[TextFile, Node]:
    file = team.read(path)
    root = file.find()
    if root is None or {key.lower() for key in root.keys} & {"nameprefix", "namesuffix"}:
        reason = "renames its objects, and Kustomize does not update these names in a Rollout"
        raise Unsupported(f"{path.relative_to(team.root)} {reason}.")
    return file, root


def _name_files(deployments: Sequence[Runner]) -> list[str]:
    uses = Counter(each.name for each in deployments)
    uses["kustomization"] += 1
    return [each.name if uses[each.name] == 1 else f"{each.namespace}-{each.name}" for each in deployments]


def _format_manifest(team: Team, deployment: Runner) -> str:
    pods = deployment.pods
    if pods.replicas and not pods.replicas.isdecimal():
        raise Unsupported(f"A variable sets the replicas of Deployment `{deployment.name}`.")
    return format_rollout(
        team.ask,
        name=flow_style(check_name(deployment.name, "Deployment")),
        namespace=f"  namespace: {flow_style(check_name(deployment.namespace, 'namespace'))}",
        replicas="" if pods.autoscalers else f"  replicas: {pods.replicas or 1}",  # each sync would reset an autoscaler
        has_port=pods.has_port,
        in_chart=False,
    )


def _add_plain_rollout(step: Step, team: Team, deployment: Runner, name: str) -> None:
    path = team.locate(deployment.at).with_name(name)
    step.files[path] = _format_manifest(team, deployment)
    for scaler in deployment.pods.autoscalers:
        lines = [f"{key}: {value}" for key, value in _ROLLOUT_TARGET.items()]
        step.edit(retarget(team.read(scaler.at), scaler.at.line, lines))
    if not _is_applied(team, deployment):
        step.note(f"No job was found that applies your manifests. Apply the Rollout: {format_apply(path)}.")
    if deployment.delivery is None:
        step.note("If your pipeline or auditor.yaml names single manifests instead of their folder, add the new files.")


def _is_applied(team: Team, deployment: Runner) -> bool:
    """Return whether a delivery or a job is known to apply manifests to production."""
    return bool(deployment.delivery) or any(
        it.manifests for *_, it, is_production in team.list_deploys() if is_production
    )


def format_scale(deployment: Runner) -> str:
    """Return the command that removes the Pods of a Deployment. Raises Unsupported."""
    name, namespace = check_name(deployment.name, "Deployment"), check_name(deployment.namespace, "namespace")
    return f"kubectl scale deployment {name} -n {namespace} --replicas=0"


def _wait_for_rollout(team: Team, deployment: Runner) -> Iterator[Edit]:
    """Yield an instruction for each command that waits for a Deployment. Without Pods, it would pass at once."""
    for touch in (touch for job in team.evidence.job.values() for touch in job.touches or ()):
        is_same = deployment.name in (touch.workloads or ()) and on_production(touch, team.evidence.scope)
        if is_same and touch.waits == "deployment":
            command = f"kubectl argo rollouts status {deployment.name} -n {deployment.namespace} --timeout 36m"
            text = "After step 3, the Deployment is ready at once. Install kubectl's plugin for Argo Rollouts, and wait with:"
            yield team.read(touch.at).describe(touch.at.line, text, [command])


def _patch_autoscaler(scaler: Autoscaler) -> list[str]:
    values = {f"/spec/scaleTargetRef/{key}": value for key, value in _ROLLOUT_TARGET.items()}
    return _format_patch(scaler.kind, scaler.name, values)


def _format_patch(kind: str, name: str, values: dict[str, str]) -> list[str]:
    """Return an entry of `patches`. The operation `add` also replaces a value."""
    return [
        f"  - target: {flow_style({'kind': kind, 'name': check_name(name, kind)})}",
        "    patch: |",
        *(f"      - {{op: add, path: {path}, value: {value}}}" for path, value in values.items()),
    ]


def _remove_replicas(team: Team, file: TextFile, root: Node, deployments: Sequence[Runner]) -> Iterator[Edit]:
    """Yield the edits for the replicas that an overlay sets, because its own settings follow those of a component."""
    text = "Remove the replicas of the Deployment. Its Rollout has this number."
    names = {each.name for each in deployments}
    entries = [each for each in root.children("replicas") if each.text_at("name") in names]
    if entries and len(entries) == len(list(root.children("replicas"))) and (span := file.locate_key(root, "replicas")):
        yield file.replace(*span, text, [])
    else:
        for entry in entries:
            item = file.locate_item(entry)
            yield file.replace(item[0], item[1], text, []) if item else file.describe(entry.line, text)
    for deployment in deployments:
        at = deployment.pods.replicas_at
        if not at or at.source == deployment.at.source or at.pointer.startswith("/replicas/"):
            continue
        if (patch := team.read(at)).path.is_relative_to(file.path.parent):
            is_alone = patch.lines[at.line - 1].lstrip().startswith("replicas:")
            line = patch.lines[at.line - 1].partition("replicas:")[0] + "replicas: 0"
            reason = "Let only the Rollout run Pods."
            yield patch.replace(at.line, at.line, reason, [line]) if is_alone else patch.describe(at.line, text)
