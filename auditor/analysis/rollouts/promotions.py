"""Find the containers that skip the steps of a Rollout with `promote --full`, such as those of hooks."""

from collections.abc import Callable, Iterator
from typing import NamedTuple

from auditor.analysis.kubernetes import hooks
from auditor.analysis.kubernetes.container_migrations import evaluate_in_image, find_command, read_script
from auditor.analysis.kubernetes.pods import list_containers
from auditor.analysis.rollouts import Item
from auditor.model.place import At
from auditor.model.record import Remark
from auditor.readers.text.yaml import Node


class Promotion(NamedTuple):
    """A command that promotes a Rollout fully."""

    namespace: str
    """Empty if it is unknown."""
    rollout: str
    """Name of the Rollout, empty if it is unknown."""
    remark: Remark

    def may_promote(self, rollout: Item) -> bool:
        """Return whether the command can mean a Rollout."""
        is_near = self.namespace == rollout.namespace or not (self.namespace and rollout.namespace)
        return is_near and self.rollout in {"", rollout.name}


def find_promotions(obj: Node, namespace: str, at: Callable[[Node], At]) -> Iterator[Promotion]:
    """Yield the full promotions that the containers of an object run by themselves."""
    # People start a suspended CronJob by hand, as they would run the command.
    if hooks.is_skipped(obj, hooks.infer_tool(obj)) or obj.text_at("spec", "suspend") == "true":
        return
    for _, _, container in list_containers(obj.text_at("kind"), obj):
        if not _mentions_promotion(container):
            continue
        _, job = evaluate_in_image(read_script(container, lambda program: program == "kubectl-argo-rollouts"))
        for touch in job.actions.touches:
            if touch.command == "promote --full":
                name = f"{obj.text_at('kind')} `{obj.text_at('metadata', 'name') or container.text_at('name')}`"
                message = f"{name} runs `promote --full`, which skips all steps and analyses of the rollout."
                remark = Remark(message=message, cause="promotion", at=at(find_command(container)))
                target = "" if touch.namespace is None else touch.namespace or namespace
                yield Promotion(_omit_variable(target), _omit_variable(touch.name or ""), remark)


def _mentions_promotion(container: Node) -> bool:
    """Return whether the command of a container mentions a promotion. This is much faster than its evaluation."""
    return any("promote" in word for key in ("command", "args") for word in container.texts_at(key))


def _omit_variable(name: str) -> str:
    return "" if "$" in name else name
