"""List the images, actions and called workflows that a job uses, each with its pinned digest or commit."""

import re

from auditor.collectors.github_actions.values.lookup import Lookup
from auditor.model.facts.actions import JobImage
from auditor.model.place import At
from auditor.readers.text.images import split
from auditor.readers.text.located import Text

COMMIT = re.compile(r"[0-9a-f]{40}")
"""A full commit SHA."""


def list_job_images(lookup: Lookup) -> list[JobImage]:
    """Return the images of the job's container and services, and the workflow of another repository that it calls."""
    job = lookup.node.job
    images = [container_image(lookup.fill(text.text), role, text.at) for role, text in job.images]
    if job.uses is not None and "@" in job.uses.text:
        images.append(referenced_code(job.uses, "workflow"))
    return images


def container_image(reference: str, role: str, at: At) -> JobImage:
    """Return an image by its reference, with or without `docker://`."""
    name, tag, digest = split(reference.removeprefix("docker://"))
    return JobImage(reference=reference, name=name, tag=tag, digest=digest, role=role, at=at)


def referenced_code(uses: Text, role: str, locked_commit: str = "") -> JobImage:
    """Return an action or workflow of another repository: `OWNER/NAME@REFERENCE`. `locked_commit`: its commit in the
    lockfile."""
    name, _, reference = uses.text.partition("@")
    commit = reference if COMMIT.fullmatch(reference) else locked_commit
    tag = "" if commit == reference else reference
    return JobImage(reference=uses.text, name=name, tag=tag, digest=commit, role=role, at=uses.at)
