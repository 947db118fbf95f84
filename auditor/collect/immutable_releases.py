"""Find the actions and called workflows whose tag cannot be moved, because it belongs to an immutable release."""

import re
from collections import Counter
from collections.abc import Iterator, Mapping

from msgspec.structs import replace

from auditor.evidence.context import CollectContext
from auditor.model.facts.actions import JobImage
from auditor.model.facts.inputs import Input
from auditor.model.facts.pipelines import Job
from auditor.model.ids import repository_of

_FULL_VERSION = re.compile(r"v?[0-9]+\.[0-9]+\.[0-9]+(?:-[0-9A-Za-z.-]+)?")
"""Tags such as `v4` are moved with each release, so they are not requested."""
_REPOSITORY = re.compile(r"([A-Za-z0-9][\w-]*/(?!\.+(?:/|$))[\w.-]+)(?:/.*)?", re.ASCII)


def mark_immutable_releases(jobs: Mapping[str, Job], context: CollectContext) -> Iterator[tuple[str, Job]]:
    """Yield the jobs that use an immutable release, with its evidence. The number of requests is limited, so the most
    frequent tags are requested first."""
    server = context.file_server
    if server is None:
        return
    users = {identity: used for identity, job in jobs.items() if (used := list(_list_releases(identity, job)))}
    counts = Counter(release for releases in users.values() for release in releases)
    context = replace(context, collector="github_actions")
    found = {
        release: [at]
        for release in sorted(counts, key=lambda release: (-counts[release], release))
        if (at := server.find_immutable_release(*release, context)) is not None
    }
    for identity, job in ((identity, jobs[identity]) for identity in users):
        images = [
            replace(image, immutable_release=found[release]) if (release := _release_of(image)) in found else image
            for image in job.images
        ]
        inputs = [
            replace(each, origin="pinned") if _release_of_input(each, identity) in found else each
            for each in job.inputs or ()
        ]
        if images != job.images or inputs != (job.inputs or []):
            yield identity, replace(job, images=images, inputs=inputs or job.inputs)


def _list_releases(identity: str, job: Job) -> Iterator[tuple[str, str]]:
    releases = [*map(_release_of, job.images), *(_release_of_input(each, identity) for each in job.inputs or ())]
    return filter(None, dict.fromkeys(releases))


def _release_of_input(used: Input, job: str) -> tuple[str, str] | None:
    """Return the repository and tag of an action, workflow or file of a release that a full version identifies."""
    tag = used.ref.removeprefix("tag ")
    has_release = used.origin == "release" or (used.origin == "ref" and used.type in {"action", "workflow"})
    match = _REPOSITORY.fullmatch(used.repository or repository_of(job)) if has_release else None
    return (match[1].lower(), tag) if match and _FULL_VERSION.fullmatch(tag) else None


def _release_of(image: JobImage) -> tuple[str, str] | None:
    """Return the repository and tag of an action or workflow that only a full version identifies."""
    if image.role not in {"action", "workflow"} or image.digest or not _FULL_VERSION.fullmatch(image.tag):
        return None
    match = _REPOSITORY.fullmatch(image.name)
    return (match[1].lower(), image.tag) if match else None
