"""Determine what a command waits for after a deployment, and whether it can fail."""

import re

from msgspec.structs import replace

from auditor.analysis.steps.commands.checks import polls
from auditor.analysis.steps.commands.checks.smoke_tests import STEP_NAME
from auditor.analysis.steps.context import JobContext
from auditor.analysis.steps.options import Options
from auditor.analysis.vocabulary.secrets import is_for_kubernetes
from auditor.readers.shell.state import Command

type Waits = tuple[str, str, str]
"""Type and name of the resource that a command waits for, and why the command cannot fail."""
_HEALTHY = re.compile("Healthy")
_MAY_HAVE_ACCESS = frozenset({"cluster", "credential", STEP_NAME})
"""Keys in `Actions.current`. Only GitHub Actions has named steps, and there, any action can write the kubeconfig."""
_NO_WATCH = "`--watch=false` checks the status once and does not wait"


def parse_argo_wait(verb: str, operands: list[str], arguments: Options) -> Waits:
    """Return what a command of Argo Rollouts waits for. `status` fails if the Rollout is degraded or after a timeout.
    `get --watch` never fails (Argo Rollouts 1.7 to 1.10)."""
    names = operands[1:] if verb == "get" and operands[:1] in (["rollout"], ["rollouts"], ["ro"]) else operands
    name = names[0].rpartition("/")[2] if names else ""
    if verb == "status":
        return "rollout", name, _NO_WATCH if arguments.last("--watch", "-w") == "false" else ""
    if verb == "get" and arguments.is_on("--watch", "-w"):
        return "rollout", name, "`get rollout --watch` only displays the Rollout and does not fail if it is degraded"
    return "", name, ""


def parse_resource(operands: list[str]) -> tuple[str, str]:
    """Return the kind in lowercase and the name of `KIND/NAME` or `KIND NAME`."""
    kind, _, name = next((word for word in operands if "/" in word), "/".join(operands[:2])).partition("/")
    return kind.lower().split(".", 1)[0], name


def parse_condition(written: str) -> tuple[str, str]:
    """Return the value of `--for` in lowercase, and the phase that it names."""
    condition = "".join(written.lower().split())
    return condition, condition.rpartition("=")[2] if "{.status.phase}" in condition and "=" in condition else ""


def parse_kubectl_wait(operands: list[str], arguments: Options) -> Waits:
    """Return what `kubectl wait KIND/NAME --for=...` waits for. `canaries.py` reads the waits for Flagger."""
    (kind, name), written = parse_resource(operands), arguments.last("--for")
    condition, phase = parse_condition(written)
    name = name if any("/" in word for word in operands) else ""  # several names can follow the kind
    if kind in {"rollout", "rollouts", "ro"}:
        is_complete = condition.removesuffix("=true") in {"condition=healthy", "condition=completed"}
        why = f"`--for={written}` does not wait until the Rollout is complete"
        return "rollout", name, "" if is_complete or phase == "healthy" else why
    return "deployment", name, ""


def list_workloads(arguments: Options) -> list[str]:
    """Return the workloads in `kubectl set image`, `patch`, `scale` or `rollout status`, [] if their names are not literal."""
    words = arguments.positional
    is_edit = words[:1] == ["patch"] or (words[:1] == ["scale"] and arguments.last("--replicas") != "0")
    is_patch = is_edit and "".join(words[1:2]).startswith(("daemonset", "deploy", "statefulset", "sts"))
    operands = [word for word in words[1 if is_patch else 2 :] if "=" not in word]
    if not (is_patch or words[:2] in (["set", "image"], ["rollout", "status"])) or "$" in "".join(operands):
        return []
    return [word.rpartition("/")[2] for word in operands if "/" in word] or list(map(str, operands[1:]))


def shares_condition(command: Command, deployments: set[object]) -> bool:
    """Return whether a waiting command runs whenever the commands with the guards `deployments` do."""
    is_wait = command.name in {"argocd", "aws", "az", "kubectl", "oc"} and {"status", "wait"} & set(command.words)
    is_poll = command.output_tests and polls.awaits_success(replace(command, conditional=False))
    return bool((is_wait or is_poll) and command.guards) and deployments.issuperset(command.guards)


def polls_rollout(command: Command, operands: list[str]) -> bool:
    """Return whether a loop reads the phase of a Rollout with `kubectl get`, and fails unless it is healthy."""
    reads_phase = len(operands) > 1 and operands[0] == "rollout" and "{.status.phase}" in " ".join(command.words)
    return reads_phase and polls.requires_state(command, _HEALTHY)


def parse_argocd_wait(arguments: Options) -> tuple[str, str]:
    """Return what `argocd app wait` waits for, and why it cannot fail. Without options, it waits for sync, health and
    operations."""
    if arguments.positional[1:2] != ["wait"]:
        return "", ""
    skips_health = arguments.has("--sync", "--operation", "--suspended", "--degraded") and not arguments.has("--health")
    return "application", "it does not wait until the application is healthy" if skips_health else ""


def missing_kubeconfig(command: Command, context: JobContext, arguments: Options) -> str:
    """Return why a command cannot connect to the cluster, "" if it can: the job has a secret with a kubeconfig, but
    does not use it."""
    is_given = arguments.has("--kubeconfig", "--token", "--server", "-s") or command.variable("KUBECONFIG")
    has_default = any(name.endswith(".kube/config") for name in command.files) or "KUBECONFIG" in context.secrets
    has_login = context.identity_tokens or not _MAY_HAVE_ACCESS.isdisjoint(context.actions.current)
    if context.cluster is not None or is_given or has_default or has_login:
        return ""
    kubeconfigs = context.secrets_like(is_for_kubernetes)
    return f"it has no kubeconfig, because the secret {kubeconfigs[0]} is not used" if kubeconfigs else ""
