"""Determine the refs for which the triggers of a workflow start a job. An environment compares them with its patterns."""

import re
from collections.abc import Collection, Iterable, Iterator

from msgspec.structs import replace

from auditor.collect.resolve.services.refs import ANY_REF, ANY_TAG, intersect
from auditor.model.facts.pipelines import Job, Pipeline, Start
from auditor.words import join_words

PULL_REQUEST = "branch refs/pull/1/merge"
_QUEUE = "branch gh-readonly-queue/*"
_NAMES = {PULL_REQUEST: "pull requests", _QUEUE: "the merge queue", ANY_TAG: "tags", ANY_REF: "other refs"}
_EVENT_REFS = {
    **dict.fromkeys(("pull_request", "pull_request_review", "pull_request_review_comment"), PULL_REQUEST),
    **dict.fromkeys(("create", "deployment", "deployment_status", "registry_package"), ANY_REF),
    **dict.fromkeys(("workflow_call", "workflow_dispatch"), ANY_REF),
    "merge_group": _QUEUE,
}
_REPETITION = re.compile(r"(?:\[[^\[\]]*\]|.)[+?].*")
"""The end of a filter, from the first syntax that the patterns of environments lack."""


def list_starts(job: Job, pipeline: Pipeline | None) -> list[Start]:
    """Return the known triggers of a job. A trigger for all branches gets those that the condition of the job selects."""
    starts = []
    for start in (pipeline and pipeline.starts) or ():
        is_for_all = start.cause == start.event == "push" and set(start.branches) <= {"*", "**"}
        starts.append(replace(start, branches=job.selected_branches) if is_for_all and job.selected_branches else start)
    return starts


def list_refs(job: Job, starts: Iterable[Start], default: str) -> list[str]:
    """Return the values of `github.ref` that a job can have. `default`: the ref of the default branch."""
    return list(dict.fromkeys(ref for start in starts for ref in _list_start_refs(job, start, default))) or [ANY_REF]


def _list_start_refs(job: Job, start: Start, default: str) -> Iterator[str]:
    if follows_merge(start):
        names = [_REPETITION.sub("*", name) for name in start.branches if not name.startswith("!")]
        running = [name for name in names if name not in job.excluded_branches]
        yield from [f"branch {name}" if name.strip("*") else ANY_REF for name in running] or [ANY_REF]
    else:
        yield ANY_TAG if start.cause == "tag" else _EVENT_REFS.get(start.event, default)


def follows_merge(start: Start) -> bool:
    """Return whether a trigger starts a run on the branch that has received a change."""
    return start.cause == "push" or (start.event == "pull_request" and start.types == ["closed"])


def select_allowed(refs: Iterable[str], allowed: Collection[str]) -> list[str]:
    """Return the parts of `refs` that an environment with the patterns `allowed` accepts."""
    return list(dict.fromkeys(both for ref in refs for other in allowed if (both := intersect(ref, other))))


def describe_refs(refs: Iterable[str], conjunction: str = "or") -> str:
    """Return words such as "pull requests or branch `develop`"."""
    return join_words([_NAMES.get(ref) or "{} `{}`".format(*ref.split(" ", 1)) for ref in refs], conjunction)
