"""Describe where code comes from, as an input of a job: an action, an image, or an address."""

from __future__ import annotations

from auditor.model.facts.actions import JobImage
from auditor.model.facts.inputs import Input, InputType
from auditor.model.place import At
from auditor.readers.text.images import split


def describe_code(image: JobImage) -> Input:
    """Return an action, called workflow, plugin or container as an input. GitHub reads a called workflow when the run
    starts, and everything else when the job starts."""
    kind: InputType = "workflow" if image.role == "workflow" else "action"
    name = image.reference.strip()
    if image.role in {"action", "workflow"}:
        repository = "/".join(image.name.split("/")[:2])
        if image.digest:
            return Input(type=kind, name=name, origin="pinned", repository=repository, at=image.at)
        fixed = kind == "workflow"
        return Input(type=kind, name=name, origin="ref", repository=repository, ref=image.tag, fixed=fixed, at=image.at)
    if image.digest and "$" not in image.digest:
        return Input(type=kind, name=name, origin="pinned", at=image.at)
    return Input(type=kind, name=name, origin="registry", source=split(name)[0], at=image.at)


def describe_job_result(job: str, at: At) -> Input:
    """Return the outputs, artifacts or images of another job as an input. `job`: its ID."""
    return Input(type="file", name=job.partition("#")[2], origin="job", source=job, fixed=True, at=at)
