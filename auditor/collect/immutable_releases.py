"""Find the actions and called workflows whose tag cannot be moved, because it belongs to an immutable release."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Iterator, Mapping

from msgspec.structs import replace

from auditor.evidence.context import CollectContext
from auditor.model.facts.actions import JobImage
from auditor.model.facts.pipelines import Job

_FULL_VERSION = re.compile(r"v?[0-9]+\.[0-9]+\.[0-9]+(?:-[0-9A-Za-z.-]+)?")
"""Tags such as `v4` are moved with each release, so they are not requested."""
_REPOSITORY = re.compile(r"([A-Za-z0-9][\w-]*/(?!\.+(?:/|$))[\w.-]+)(?:/.*)?", re.ASCII)


def mark_immutable_releases(jobs: Mapping[str, Job], context: CollectContext) -> Iterator[tuple[str, Job]]:
    """Yield the jobs that use an immutable release, with its evidence. The number of requests is limited, so the most
    frequent tags are requested first."""
    server = context.file_server
    if server is None:
        return
    users = {identity: job for identity, job in jobs.items() if any(map(_release_of, job.images))}
    counts = Counter(release for job in users.values() for release in map(_release_of, job.images) if release)
    context = replace(context, collector="github_actions")
    found = {
        release: [at]
        for release in sorted(counts, key=lambda release: (-counts[release], release))
        if (at := server.find_immutable_release(*release, context)) is not None
    }
    context.ledger.quote(at for (at,) in found.values())
    locked = {image.reference.strip() for job in users.values() for image in job.images if _release_of(image) in found}
    for identity, job in jobs.items() if found else ():  # the jobs of a called workflow have it only as an input
        images = [
            replace(image, immutable_release=found[release]) if (release := _release_of(image)) in found else image
            for image in job.images
        ]
        inputs = [replace(each, origin="pinned") if each.name in locked else each for each in job.inputs or ()]
        if images != job.images or inputs != (job.inputs or []):
            yield identity, replace(job, images=images, inputs=inputs or job.inputs)


def _release_of(image: JobImage) -> tuple[str, str] | None:
    """Return the repository and tag of an action or workflow that only a full version identifies."""
    if image.role not in {"action", "workflow"} or image.digest or not _FULL_VERSION.fullmatch(image.tag):
        return None
    match = _REPOSITORY.fullmatch(image.name)
    return (match[1].lower(), image.tag) if match else None
