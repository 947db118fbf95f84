"""Determine the subject in the certificates of a job's keyless signatures and attestations.

It is the workflow file that contains the job, at the ref of the run or of the call.
"""
# upstream: sigstore/fulcio config/identity/config.yaml, up to 1.8

import re
from collections.abc import Iterator, Sequence

from msgspec import UNSET
from msgspec.structs import replace

from auditor.collectors.github_actions.calls.expand import JobNode
from auditor.collectors.github_actions.events.event_types import BRANCH, find_event_type
from auditor.collectors.github_actions.events.events import Event
from auditor.model.facts.pipelines import Job
from auditor.readers.github_expressions import Prefix

_COMPLETE_REF = re.compile(r"[0-9a-f]{40}|refs/.+")


def add_subjects(fact: Job, node: JobNode, events: Sequence[Event]) -> Job:
    """Return a job whose keyless signatures and attestations have their subjects."""
    if node.is_call:  # it was not read, so only a known builder shows which file signs
        subjects = [each.builder.split("/", 3)[-1] for each in fact.attests or () if each.builder]
    else:
        subjects = sorted(set(_list_subjects(node, events))) if fact.signs or fact.attests else []
    if not subjects:
        return fact
    signs, attests = fact.signs, fact.attests
    if attests and len(node.chain) > 1:  # `GITHUB_WORKFLOW_REF` names the caller
        attests = [replace(each, builder_is_subject=UNSET) for each in attests]
    return replace(
        fact,
        signs=signs and [replace(each, subjects=subjects) if each.key == "keyless" else each for each in signs],
        attests=attests and [replace(each, subjects=subjects) if each.key == "keyless" else each for each in attests],
    )


def _list_subjects(node: JobNode, events: Sequence[Event]) -> Iterator[str]:
    path, origin = f".github/workflows/{node.workflow.path.rpartition('/')[2]}", node.workflow.origin
    if origin is not None:
        folders = [""] if _COMPLETE_REF.fullmatch(origin.ref) else ["refs/heads/", "refs/tags/"]
        yield from (f"{origin.repository}/{path}@{folder}{origin.ref}" for folder in folders)
        return
    # A manual run can use any ref, so it would hide that all other runs are rejected.
    releases = [event for event in events if event.cause != "pull_request"] or events
    for event in [event for event in releases if event.cause != "manual"] or releases:
        # A clone does not always show the true default branch.
        for ref in (BRANCH if find_event_type(event.name).refs is None else event.refs).options:
            yield f"{path}@{ref}" if isinstance(ref, str) else f"{path}@{ref.text if isinstance(ref, Prefix) else ''}*"
