"""Find the jobs that push the images of the services. This needs no proof that production runs them."""

import re
from collections.abc import Iterator, Sequence

from msgspec import Struct
from msgspec.structs import replace

from auditor.analysis.vocabulary.stages import names_other_environment
from auditor.collect.resolve.releases.running import normalize_name, select_possible
from auditor.model.evidence import Evidence
from auditor.model.facts.actions import Build
from auditor.model.facts.pipelines import Job
from auditor.model.ids import repository_of


class Image(Struct, frozen=True):
    """An image, and a job that pushes it. If `build` has no tags, it only shows roughly where this happens."""

    name: str
    job_id: str
    job: Job
    build: Build
    depth: int = 1
    """How many of the last parts of the name distinguish it from the other images."""

    @property
    def short_name(self) -> str:
        """A unique name for files, jobs and artifacts, such as `api`, or `orders-api` beside `billing/api`."""
        return re.sub(r"[/:]", "-", "/".join(self.name.split("/")[-self.depth :]))

    @property
    def repository(self) -> str:
        """The ID of the job's repository."""
        return repository_of(self.job_id)


def list_spellings(name: str) -> list[str]:
    """Return the names under which a Pod can run an image. Docker Hub is the default registry."""
    return list(dict.fromkeys([name, name.removeprefix("docker.io/")]))


def list_pushes(evidence: Evidence) -> Iterator[Image]:
    """Yield each push outside of pull requests. Its `name` is "" if a variable hides it."""
    for identity, job in evidence.job.items():
        if {start.cause for start in evidence.pipeline[job.pipeline].starts or ()} == {"pull_request"}:
            continue
        running = {each.image: each.name for each in job.production_images or ()}
        copies = (mark_push(each.image, job) for each in job.publishes or () if each.by == "promotion")
        # A later step than the one that builds can push.
        places = {each.image: each.at for each in job.publishes or () if each.by == "build"}
        built = (replace(each, at=places.get(each.image, each.at)) for each in job.builds or () if each.pushes)
        for build in (*built, *copies):
            yield Image(normalize_name(build.image) or running.get(build.image, ""), identity, job, build)


def mark_push(name: str, job: Job) -> Build:
    """Return the build for a job that pushes an image in a way that the starter cannot edit."""
    return Build(image=name, tags=[], pushes=True, digest_output="", at=job.at)


def match_pushes(evidence: Evidence, names: Sequence[str]) -> list[Image]:
    """Return the images that have a known push, once for each job that releases them."""
    pushes, found = list(list_pushes(evidence)), list[Image]()
    hidden_names = set(names) - {each.name for each in pushes}
    for name in names:
        possible = (each for each in pushes if not each.name and select_possible(each.build.image, [name]))
        candidates = [each for each in pushes if each.name == name] or [replace(each, name=name) for each in possible]
        best = select_releases(evidence, candidates)
        written = {each.build.image for each in best}
        if name in hidden_names and sum(len(select_possible(each, hidden_names)) for each in written) > 1:
            best = [replace(best[0], build=mark_push(name, best[0].job))]  # the push can be that of another image
        found += {each.job_id: each for each in reversed(best)}.values()
    return shorten_names(found)


def select_releases(evidence: Evidence, candidates: Sequence[Image]) -> list[Image]:
    """Return the pushes that are closest to production. They have one repository and one CI system."""

    def rank(image: Image) -> tuple[bool, bool, bool, bool, bool]:
        jobs = [each for each in evidence.job.values() if each.pipeline == image.job.pipeline]
        is_release = any(it.is_release and it.name == image.name for job in jobs for it in job.production_images or ())
        is_for_production = is_release or any(job.basis for job in jobs)
        stages = (image.job.environment, evidence.pipeline[image.job.pipeline].name)
        is_for_any_stage = is_release or not any(map(names_other_environment, stages))
        return is_release, is_for_production, is_for_any_stage, bool(image.build.tags), image.build.at == image.job.at

    ranks = [rank(each) for each in candidates]
    best = [each for each, own in zip(candidates, ranks, strict=True) if own == max(ranks)]
    return [each for each in best if (each.repository, each.job.product) == (best[0].repository, best[0].job.product)]


def shorten_names(images: Sequence[Image]) -> list[Image]:
    """Return the images in the order of their jobs, each with the shortest name that is unique."""
    ordered = sorted(images, key=lambda each: (each.job_id, each.name))
    for depth in range(1, max((each.name.count("/") for each in images), default=0) + 2):
        ordered = [replace(each, depth=depth) for each in ordered]
        if len({each.short_name for each in ordered}) == len({each.name for each in ordered}):
            break
    return ordered
