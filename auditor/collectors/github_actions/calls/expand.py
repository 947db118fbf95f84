"""Insert the jobs of called workflows into the workflow that calls them."""

from collections.abc import Callable, Iterator, Mapping

from msgspec import UNSET, Struct, UnsetType
from msgspec.structs import replace

from auditor.collectors.github_actions.budget import MAX_RUN_JOBS, TooLargeError
from auditor.collectors.github_actions.parsing.workflow import Job, Workflow, local_path
from auditor.model.question import AnswerType
from auditor.readers.text.files import Unreadable
from auditor.readers.text.located import Text

MAX_LEVELS = 10

type FindWorkflow = Callable[[str], Workflow | None]
"""Returns a workflow by its path in the repository, or by a reference such as `my-org/ci/FILE@v2`. Returns None or raises
Unreadable if it cannot be read."""


class JobNode(Struct, frozen=True, kw_only=True):
    """A job of a workflow or of a workflow that it calls."""

    id: str
    """`JOB`, or `CALLING_JOB/JOB` for a job of a called workflow."""
    job: Job
    workflow: Workflow
    """The workflow that defines the job."""
    caller: JobNode | None = None
    needs: tuple[str, ...] = ()
    """IDs of the jobs in `needs` that exist."""
    called: tuple[str, ...] = ()
    """IDs of the jobs that it calls."""
    problem: str = ""
    """Why the called workflow could not be read, as a message."""
    hint: str = ""
    """How to make the called workflow readable, "" if this is unknown."""
    hint_type: AnswerType | UnsetType = UNSET

    @property
    def is_call(self) -> bool:
        """Return whether the job calls a workflow."""
        return self.job.uses is not None

    @property
    def chain(self) -> tuple[JobNode, ...]:
        """The job and the jobs that call it, the nearest first."""
        return (self,) if self.caller is None else (self, *self.caller.chain)

    @property
    def inherited_env(self) -> Mapping[str, Text]:
        """The variables that the job receives from its workflow. A job that calls a workflow receives none."""
        return {} if self.is_call else self.workflow.env


def expand_jobs(workflow: Workflow, find_workflow: FindWorkflow) -> dict[str, JobNode]:
    """Return the jobs of a workflow with those of all called workflows, by ID. A calling job comes before the jobs that
    it calls. Raises TooLargeError."""
    nodes: dict[str, JobNode] = {}
    calls = 0
    for node in _expand(workflow, None, find_workflow, [workflow]):
        nodes[node.id] = node
        calls += bool(node.called)
        if max(calls, len(nodes) - calls) > MAX_RUN_JOBS:
            raise TooLargeError(f"it has more than {MAX_RUN_JOBS:,} jobs, including those of called workflows")
    return nodes


def sort_jobs(nodes: Mapping[str, JobNode]) -> list[JobNode]:
    """Return the jobs, each after its caller, and after the jobs that it needs and those that they call."""
    order: dict[str, JobNode] = {}
    seen: set[str] = set()
    pending = [(name, False) for name in reversed(list(nodes))]
    while pending:
        name, is_ready = pending.pop()
        node = nodes[name]
        if is_ready:
            order[name] = node
        elif name not in seen:
            seen.add(name)
            earlier = [other for need in node.needs if need in nodes for other in (need, *nodes[need].called)]
            earlier += [node.caller.id] if node.caller is not None else []
            pending += [(name, True), *((other, False) for other in earlier if other in nodes)]
    return list(order.values())


def _expand(
    workflow: Workflow, caller: JobNode | None, find_workflow: FindWorkflow, callers: list[Workflow]
) -> Iterator[JobNode]:
    """Yield the jobs of a workflow and of those that it calls."""
    prefix = f"{caller.id}/" if caller is not None else ""
    for job in workflow.jobs.values():
        needs = tuple(prefix + need.text for need in job.needs if need.text in workflow.jobs)
        node = JobNode(id=prefix + job.id, job=job, workflow=workflow, caller=caller, needs=needs)
        if job.uses is None:
            yield node
            continue
        try:
            called = _find_called(job.uses.text, workflow, find_workflow)
            if called in callers:
                raise Unreadable("it calls itself")
            if len(callers) >= MAX_LEVELS:
                raise Unreadable(f"the run has more than {MAX_LEVELS} levels of workflows")
        except Unreadable as error:
            problem = f"the called workflow `{job.uses.text[:200]}` was not read, because {error.reason}"
            yield replace(node, problem=problem, hint=error.hint, hint_type=error.hint_type)
            continue
        node = replace(node, called=tuple(f"{node.id}/{name}" for name in called.jobs))
        yield node
        yield from _expand(called, node, find_workflow, [*callers, called])


def _find_called(reference: str, caller: Workflow, find_workflow: FindWorkflow) -> Workflow:
    """Return a called workflow. A relative path is in the repository and version of the caller. Raises Unreadable."""
    path, origin = local_path(reference), caller.origin
    called = find_workflow(f"{origin.repository}/{path}@{origin.ref}" if path and origin else path or reference)
    if called is None:
        raise Unreadable("it does not exist or cannot be read" if path else "it is in another repository")
    return called
