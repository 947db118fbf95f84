"""Record the cluster and namespace that later commands use."""

from auditor.analysis.steps.context import JobContext
from auditor.readers.shell.state import Command


def set_context(cluster: list[str], namespace: list[str], context: JobContext) -> None:
    """Record the cluster and namespace for later commands."""
    for name, values in (("cluster", cluster), ("namespace", namespace)):
        if values and values[-1] not in {"-", ""}:
            context.actions.current[name] = values[-1]


def kubectx(command: Command, context: JobContext) -> None:
    """Record the cluster that `kubectx` selects, or the namespace that `kubens` selects."""
    plain = [word for word in command.words[1:] if not word.startswith("-")]
    set_context([] if command.name == "kubens" else plain, plain if command.name == "kubens" else [], context)


def create_cluster(command: Command, context: JobContext) -> None:
    """Record that kind, k3d or minikube create a cluster that exists only during the job."""
    context.actions.has_own_cluster |= not {"create", "start"}.isdisjoint(command.words[1:3])
