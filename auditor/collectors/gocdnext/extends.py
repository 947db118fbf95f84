"""Resolve `extends`, and find the keys that are lost.

gocdnext starts with the parent, and the child can override only some keys. Other keys of the child, such as `deploy`,
`cluster` and `outputs`, are ignored without a message. The `environment` of the parent is never inherited.
"""

from collections.abc import Iterator

from msgspec.structs import replace

from auditor.collectors.gocdnext.pipeline import Job
from auditor.readers.text.located import Diagnostic, position_of

DROPPED_KEYS = ("deploy", "cluster", "outputs", "id_tokens", "agent", "resources", "coverage_report")
_LIST_KEYS = ("script", "needs", "secrets", "needs_artifacts", "cache")


def resolve_extends(jobs: dict[str, Job]) -> tuple[dict[str, Job], list[Diagnostic], list[Diagnostic]]:
    """Resolve `extends` in all jobs. Return the jobs that run in the order of the file, the errors and the ignored
    keys.

    If a parent is missing or the chain has a cycle, the job keeps what can be resolved.
    """
    refused: list[Diagnostic] = []
    ignored: list[Diagnostic] = []
    done: dict[str, Job] = {}
    for name in jobs:
        chain = _inheritance_chain(name, jobs, done, refused)
        for child in chain:
            job = jobs[child]
            parent = done.get(job.extends.text) if job.extends is not None else None
            if parent is None:
                done.setdefault(child, job)
                continue
            done[child] = merge_jobs(parent, job)
            ignored += find_dropped_keys(parent, job)
    return {name: done[name] for name in jobs if not name.startswith(".")}, refused, ignored


def _inheritance_chain(name: str, jobs: dict[str, Job], done: dict[str, Job], refused: list[Diagnostic]) -> list[str]:
    """Return the jobs to resolve for `name`, parents first. It does not use recursion, because a chain can contain
    every job of the file."""
    chain: list[str] = []
    members: set[str] = set()
    while name not in done:
        chain.append(name)
        members.add(name)
        extends = jobs[name].extends
        if extends is None or not extends.text:
            break
        if extends.text in members:
            message = f'job "{name}" extends itself, directly or through other jobs'
            refused.append(Diagnostic("extends-cycle", message, extends.at))
            break
        if extends.text not in jobs:
            message = f'job "{name}" extends "{extends.text}", which does not exist'
            refused.append(Diagnostic("extends-unknown", message, extends.at))
            break
        name = extends.text
    return chain[::-1]


def merge_jobs(parent: Job, child: Job) -> Job:
    """Merge a job with its resolved parent, as gocdnext does."""
    merged = replace(parent, name=child.name, at=child.at, extends=None, own_nodes=child.own_nodes)
    for name in ("stage", "image", "uses", "timeout"):
        value = getattr(child, name)
        if value is not None and value.text:
            setattr(merged, name, value)
    merged.docker = child.docker or parent.docker
    for name in _LIST_KEYS:
        setattr(merged, name, getattr(child if _has_value(child, name) else parent, name))
    merged.inputs, merged.variables = parent.inputs | child.inputs, parent.variables | child.variables
    if parent.settings is not None or child.settings is not None:
        merged.settings = (parent.settings or {}) | (child.settings or {})
    merged.artifacts = child.artifacts or parent.artifacts
    if child.parallel is not None:
        merged.parallel, merged.matrix = child.parallel, child.matrix
    merged.approval = child.approval or parent.approval
    merged.environment = child.environment
    merged.merged_nodes = {key: node for key, node in parent.merged_nodes.items() if key != "environment"}
    merged.merged_nodes |= {
        key: node
        for key, node in child.merged_nodes.items()
        if key in {"environment", "rules", "when"} and (key == "environment" or not node.is_null)
    }
    return merged


def _has_value(job: Job, name: str) -> bool:
    """Return whether the job itself sets a key to a value other than null."""
    node = job.own_nodes.get(name)
    return node is not None and not node.is_null


def find_dropped_keys(parent: Job, child: Job) -> Iterator[Diagnostic]:
    """Return a diagnostic for each key that seems to apply to the child, but does not."""
    for key in DROPPED_KEYS:
        if _has_value(child, key):
            message = f"`{key}` is ignored in a job with `extends`: the value of the parent applies, if there is one"
            yield Diagnostic("extends-dropped", message, position_of(child.own_nodes[key]))
    if parent.environment is not None and child.environment is None:
        at = child.extends.at if child.extends is not None else child.at
        yield Diagnostic(
            "extends-environment", "`environment` is not inherited from the parent, so the job has none", at
        )
    docker = child.own_nodes.get("docker")
    if docker is not None and parent.docker and not child.docker and not docker.is_null:
        yield Diagnostic(
            "extends-docker", "`docker: false` does not override `docker: true` of the parent", position_of(docker)
        )
    if parent.approval is not None and child.approval is not None:
        for key in parent.approval.keys:
            if key not in child.approval.keys:
                message = f"`approval.{key}` of the parent is lost: `approval` of the job replaces all of its settings"
                yield Diagnostic("extends-approval", message, child.approval.at)
