"""List the commands of production jobs that may change a schema, and those of releases that may change a digest."""

from collections.abc import Iterator, Mapping

from msgspec.structs import replace

from auditor.analysis.reconciliation.exemptions import hash_content, is_listed
from auditor.analysis.reconciliation.objects import identify_items
from auditor.analysis.reconciliation.shapes.migrations import is_harmless, list_schema_commands
from auditor.analysis.scope.declared import on_production
from auditor.analysis.steps.outlines import tag_path
from auditor.analysis.vocabulary.stages import names_other_environment
from auditor.evidence.compressed import with_entries
from auditor.model.configuration import Scope
from auditor.model.facts.actions import UnknownCommand
from auditor.model.facts.pipelines import Job
from auditor.model.facts.reconciliation import ItemRule, Unaccounted
from auditor.model.place import At
from auditor.readers.text.dockerfile import is_dockerfile
from auditor.readers.text.images import split

WRAPPING_COPY = "imagetools create"
"""The text of the item for a copy that may wrap its image in a new index."""


def list_job_items(jobs: Mapping[str, Job], scope: Scope, *, has_migrations: bool) -> Iterator[tuple[str, Unaccounted]]:
    """Yield the commands whose effect no control evaluates, with their IDs. `has_migrations`: the audit found some."""
    signed: dict[str, set[str]] = {job.pipeline: set() for _, job in with_entries(jobs, "signs")}
    for _, job in with_entries(jobs, "builds") if signed else ():
        if job.pipeline in signed:
            signed[job.pipeline].update(each.image for each in job.builds or () if each.pushes and "/" in each.image)
    for identity, job in with_entries(jobs, "unread", "publishes", "touches", "builds"):
        items: list[Unaccounted] = []
        if job.basis or any(touch.verb != "observe" and on_production(touch, scope) for touch in job.touches or ()):
            items += _list_migrations(job, has_migrations=has_migrations)
        if has_migrations and not names_other_environment(job.environment):
            items += _list_unread_dockerfiles(job)
        if job.pipeline in signed:  # without a signature, no digest has to be kept
            items += _list_image_commands(job, signed[job.pipeline])
            items += _list_wrapping_copies(job, jobs)
        yield from identify_items(f"{identity}/", (replace(item, job=identity) for item in items))


def list_changed_workloads(jobs: Mapping[str, Job], scope: Scope) -> Iterator[tuple[str, Unaccounted]]:
    """Yield the workloads that production jobs scale or patch without a new image, with the IDs of the items."""
    for identity, job in with_entries(jobs, "touches"):
        items = (
            replace(_describe("bypass", job, name, touch.at), job=identity, namespace=touch.namespace or "")
            for touch in job.touches or ()
            for name in touch.workloads or ()
            if touch.verb == "change" and on_production(touch, scope)
        )
        yield from identify_items(f"{identity}/", items)


def _describe(rule: ItemRule, job: Job, command: str, at: At) -> Unaccounted:
    return Unaccounted(at=at, rule=rule, kind="job", name=job.name, text=command, known=hash_content(command))


def _describe_unknown(rule: ItemRule, job: Job, unknown: UnknownCommand) -> Unaccounted:
    item = _describe(rule, job, unknown.command, unknown.at)
    return replace(item, known=unknown.hash or item.known)


def _list_migrations(job: Job, *, has_migrations: bool) -> Iterator[Unaccounted]:
    """Yield the unknown commands that name the schema or get its credential, and have no evaluated migration. Also
    yield the migrations with an unlisted option."""
    for touch in job.touches or ():
        if touch.unlisted_option:
            yield replace(_describe("migration", job, f"{touch.tool} {touch.unlisted_option}", touch.at), is_known=True)
    evaluated = {touch.at for touch in job.touches or () if touch.verb == "migrate"}
    for unknown in job.unread:
        has_access = has_migrations and unknown.has_database_login and not is_harmless(unknown.command.split() or ["-"])
        if unknown.at not in evaluated and (has_access or any(list_schema_commands(unknown.command))):
            yield _describe_unknown("migration", job, unknown)


def _list_unread_dockerfiles(job: Job) -> Iterator[Unaccounted]:
    """Yield the Dockerfiles of a job whose entry points were not evaluated, because they have another name."""
    for path in job.dockerfiles or ():
        if set(path).isdisjoint("#*") and not is_dockerfile(path):
            yield replace(_describe("migration", job, path, job.at), kind="file")


def _list_wrapping_copies(job: Job, jobs: Mapping[str, Job]) -> Iterator[Unaccounted]:
    """Yield the copies that keep only the digest of an index, unless the pipeline is known to push one."""
    for copy in job.publishes or ():
        if not copy.prefers_index or copy.rewritten_by or copy.for_stage:
            continue
        possible = (jobs[name] for name in jobs if name.startswith(job.pipeline))  # no other job is decoded
        pipeline = [each for each in possible if each.pipeline == job.pipeline]
        if any(sign.target.kind == "promotion" for each in pipeline for sign in each.signs or ()):
            continue  # the pipeline signs the digest that results from copying
        names = {copy.image, split(copy.source.text)[0]}
        is_joined = any(other.joined and other.image in names for each in pipeline for other in each.publishes or ())
        builds = (build for each in pipeline for build in each.builds or () if build.pushes and build.image in names)
        if not is_joined and not all(build.is_index for build in builds):
            yield replace(_describe("image_command", job, WRAPPING_COPY, copy.at), is_known=True)


def _list_image_commands(job: Job, images: set[str]) -> Iterator[Unaccounted]:
    """Yield the copies that can get another digest, and the unknown commands that take an image and can push it."""
    for copy in job.publishes or ():
        if copy.rewritten_by and not copy.for_stage:
            yield replace(_describe("image_command", job, copy.rewritten_by, copy.at), is_known=True)
    for unknown in job.unread if job.publishes or job.possible_release else ():
        program = unknown.command.partition(" ")[0]
        takes_image = any(image in unknown.command or tag_path(image) in unknown.command for image in images)
        if takes_image and not is_listed("keep_digests", program):
            yield _describe_unknown("image_command", job, unknown)
