"""Take apart the IDs of pipelines in GitHub Actions, which change when a workflow gets or loses an event."""

import re
from collections.abc import Mapping
from typing import NamedTuple

from auditor.model.facts.pipelines import Pipeline

_ID = re.compile(r"([^#]*#[^/#]*?\.ya?ml)(?: \(([^()]*)\))?([/#@|].*)?", re.DOTALL)
_UNTRUSTED_CAUSES = frozenset({"pull_request", "comment"})


class PipelineId(NamedTuple):
    """The parts of an ID such as `my-org/shop#ci.yml (push, tag)/build`."""

    workflow: str
    """`my-org/shop#ci.yml`."""
    label: str
    """`push, tag`. Empty if the workflow has only one pipeline."""
    rest: str
    """`/build`. Empty for the pipeline itself."""

    @property
    def pipeline(self) -> str:
        """The ID of the pipeline."""
        return f"{self.workflow} ({self.label})" if self.label else self.workflow


def parse(identity: str) -> PipelineId | None:
    """Return the parts of the ID of a pipeline or of one of its resources, None for other IDs."""
    match = _ID.fullmatch(identity)
    return PipelineId(*match.groups("")) if match else None


def group_by_workflow(pipelines: Mapping[str, Pipeline]) -> dict[str, list[str]]:
    """Return the IDs of the pipelines of each workflow."""
    groups: dict[str, list[str]] = {}
    for identity in pipelines:
        if parts := parse(identity):
            groups.setdefault(parts.workflow, []).append(identity)
    return groups


def is_untrusted(pipeline: Pipeline) -> bool:
    """Return whether a pull request or a comment can start a pipeline."""
    return any(start.cause in _UNTRUSTED_CAUSES for start in pipeline.starts or ())


def rename_in_message(message: str, former: str, current: str) -> str:
    """Return a message about the resource `former` with the names of the pipeline and the job of `current`."""
    if former == current or not (old := parse(former)) or not (new := parse(current)):
        return message
    jobs = [parts.rest.partition("#")[0].rpartition("/")[2] for parts in (old, new)]
    message = message.replace(f"`{jobs[0]}`", f"`{jobs[1]}`") if all(jobs) else message
    return message.replace(f"`{old.pipeline.partition('#')[2]}`", f"`{new.pipeline.partition('#')[2]}`")
