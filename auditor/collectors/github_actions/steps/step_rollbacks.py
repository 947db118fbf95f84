"""Treat the deployments of a step as rollbacks if the step runs only after a failure.

    - run: helm upgrade shop ./chart --set tag=$NEW
    - run: curl --fail https://shop.example.com
    - run: helm upgrade shop ./chart --set tag=$OLD
      if: failure()

The last step restores the previous version, and does not deploy a new one. The request with `curl` is a *probe*, and gets
`rolls_back=True` because its failure starts this step. A *touch* is an action on an external system, such as a deployment.
"""

from collections.abc import Iterable

from msgspec.structs import replace

from auditor.analysis.steps.context import Actions
from auditor.model.place import At


def convert_to_rollback(
    actions: Actions, first_touch: int, first_local_change: int, probes: Iterable[int], not_started: set[At]
) -> None:
    """Turn the deployments of the last step into rollbacks, and mark the probes whose failure starts them.

    - `first_touch`, `first_local_change`: where the step starts in `touches`, and in the changes of the runner itself
    - `probes`: the positions of the probes whose failure starts the step
    - `not_started`: the locations of the step's changes that such a failure does not start
    """
    if 0 < first_touch < len(actions.touches):  # both this step and earlier ones have touches
        from auditor.analysis.tools.hooks.ssh.server_rollbacks import convert_restored_backup

        convert_restored_backup(actions, first_touch)

    restores = False
    for index in range(first_touch, len(actions.touches)):
        touch = actions.touches[index]
        if touch.verb in {"deploy", "rollback"}:
            actions.touches[index] = replace(touch, verb="rollback", images=[])
            if touch.at not in not_started:
                restores = True

    if restores:
        for index in probes:
            actions.probes[index] = replace(actions.probes[index], rolls_back=True)
    elif 0 < first_local_change < len(actions.local_changes):  # the runner can be the server that the job deploys to
        from auditor.analysis.tools.hooks.ssh.server_rollbacks import convert_local_rollback

        convert_local_rollback(actions, first_local_change, probes)
