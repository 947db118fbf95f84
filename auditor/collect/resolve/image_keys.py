"""Find the secrets with which jobs publish the images that production can run."""

from __future__ import annotations

from collections.abc import Iterator, Mapping

from auditor.analysis.production.declared import on_production
from auditor.analysis.production.names import PRODUCTION_WORDS, names_other_environment
from auditor.analysis.steps.secret_names import platform_of_tool
from auditor.model.configuration import Scope
from auditor.model.facts.actions import Publish, Touch
from auditor.model.facts.pipelines import Job

_WITHOUT_IMAGES = frozenset({"cloudflare", "firebase", "gh-pages", "github-pages", "netlify", "vercel"})
"""Platforms and tools that run no image from a registry."""


def list_image_keys(jobs: Mapping[str, Job], scope: Scope) -> Iterator[tuple[str, str]]:
    """Yield each job of a repository that publishes a release, or an image before a production deployment, with the
    password of the registry. Yield nothing if no production deployment can run an image."""
    before_production = {
        earlier
        for identity, job in jobs.items()
        if any(_may_run_image(touch) and on_production(touch, scope) for touch in job.touches or ())
        for earlier in (identity, *(job.after or ()))
    }
    for identity, job in jobs.items() if before_production else ():
        if job.runs_request_code or names_other_environment(job.environment):
            continue
        images = (each for each in job.publishes or () if identity in before_production or _is_release(each))
        names = dict.fromkeys(image.credential for image in images if not image.for_stage)
        yield from ((identity, name) for name in names if isinstance(name, str) and not names_other_environment(name))


def _may_run_image(touch: Touch) -> bool:
    """Return whether a change can start an image that it does not build itself."""
    is_source = touch.platform == "source" or not _WITHOUT_IMAGES.isdisjoint((touch.tool, platform_of_tool(touch.tool)))
    return touch.verb == "deploy" and not touch.builds_image and (bool(touch.images) or not is_source)


def _is_release(image: Publish) -> bool:
    return image.tag_kind == "release" or image.released or image.tag.lower() in {"latest", *PRODUCTION_WORDS}
