"""Mark the images that pipelines publish only for another environment, so that they do not count as releases.

A push, known or possible, of a job for another environment is no release unless production can run the image:
production names the image, follows in the same pipeline, or has no build of its own.
"""

import re
from collections.abc import Collection, Sequence

from msgspec.structs import replace

from auditor.analysis.production.other_stages import are_side_branches
from auditor.analysis.production.signs import JobSigns
from auditor.analysis.steps.context import UnknownList
from auditor.analysis.steps.images.tags import tag_kind
from auditor.analysis.steps.job_fields import find_unknown_publication
from auditor.analysis.vocabulary.purposes import stages_of_name
from auditor.analysis.vocabulary.stages import PRODUCTION_WORDS, names_stage
from auditor.model.facts.actions import Publish
from auditor.model.record import Remark
from auditor.readers.text.images import split

_STAGE_VARIABLE = re.compile(r"(?i)\{\{ vars\.(?!\w*(?:ORG|OWNER|USER))")
"""A variable in the name of an image. Environments usually share the account of a public registry."""


def mark_stage_images(jobs: Sequence[JobSigns], pipelines: Collection[str]) -> None:
    """Mark the pushes that are no releases. `pipelines`: those that change production or may do so."""
    pushing = [job for job in jobs if job.actions.publishes or _find_unknown_push(job)]
    if not pushing:
        return
    production = _Production(jobs, pipelines)
    for job in pushing:
        actions = job.actions
        actions.publishes = [
            replace(each, for_stage=True) if production.excludes(job, each) else each for each in actions.publishes
        ]
        if (push := _find_unknown_push(job)) and production.excludes_unknown_push(job, push):
            reason = "the job may push an image whose tag is `latest` or a version"
            actions.possible_release = actions.possible_release or Remark(message=reason, at=push.at)
            actions.has_unlikely_push |= not actions.publishes
            if "publishes" in actions.unknown_lists:  # the controls for releases do not read uploads
                actions.unknown_lists.setdefault("uploads", actions.unknown_lists.pop("publishes"))


class _Production:
    """Where the images of production come from."""

    def __init__(self, jobs: Sequence[JobSigns], pipelines: Collection[str]) -> None:
        own = [job for job in jobs if job.pipeline in pipelines]
        publishing = {job.pipeline for job in own if job.actions.publishes}
        self.pipelines = pipelines
        self.branches = {name for job in own for name in job.branches}
        self.is_promoted = bool(publishing) and not any(job.actions.builds for job in own)
        self.other_pipelines = set() if self.is_promoted else _find_other_pipelines(jobs)
        self.published = {(each.image, each.tag) for job in own for each in job.actions.publishes}
        self.needed = {split(image)[0] for job in own for image in _list_images(job) if not _is_named_elsewhere(job)}
        self.needed -= {"", *(name for name, _ in self.published)}
        self.unknown_pushes = {push.message for job in own if (push := _find_unknown_push(job))}
        self.steps = [steps for job in jobs if (steps := _list_manual_steps(job, "production"))]
        self.rebuilds = _builds_for_each_deployment(own)

        pulling = (job for job in own if job.pipeline not in publishing)
        pulled = [images for job in pulling if (images := {split(image)[:2] for image in _list_images(job)})]
        pushes = (each for job in jobs for each in job.actions.publishes if not self._is_elsewhere(job))
        built = {(each.image, each.tag) for each in pushes if each.by == "build"}
        is_literal = all(tag and "$" not in name + tag for images in pulled for name, tag in images)
        self.has_build = bool(publishing or pulled) and is_literal and not any(map(built.isdisjoint, pulled))
        self.pulled_names = {name.rpartition("/")[2] for images in pulled for name, _ in images}

    def excludes(self, job: JobSigns, publish: Publish) -> bool:
        """Return whether an image is only for another environment."""
        is_named, is_version = _is_named_elsewhere(job), publish.tag_kind == "release"
        if "ref_name" in publish.tag.lower() and set(job.causes) == {"manual"} and job.named_stages == {"other"}:
            return True  # the ref is a branch, and no version
        if _STAGE_VARIABLE.search(publish.image) and _list_manual_steps(job, "other") in self.steps:
            return True  # the same steps have the same results in production
        if job.pipeline in self.pipelines:
            return self.rebuilds and is_named and bool(_list_images(job)) and not is_version
        name = publish.image.rpartition("/")[2]
        if publish.image in self.needed or any(name == each or "$" in name for each in self.pulled_names):
            return False
        if self.has_build and not self.is_promoted and self._is_for_side_branch(job) and not _may_be_release(publish):
            return True
        is_shared = (publish.image, publish.tag) in self.published
        return self._is_independent_of(job) and not is_shared and (is_named or not is_version)

    def excludes_unknown_push(self, job: JobSigns, push: UnknownList | Remark) -> bool:
        """Return whether an unknown push is only for another environment. Such a push in production can be a promotion,
        so it counts as a build only if it is the same push."""
        if job.pipeline in self.pipelines or not {"tag", "release"}.isdisjoint(job.causes):
            return False
        if "publishes" not in job.actions.unknown_lists and job.pipeline not in self.other_pipelines:
            return False  # an environment without a deployment may only provide the secrets of the step
        is_repeated = push.message in self.unknown_pushes and job.is_elsewhere(push.at)
        return is_repeated or (self._is_independent_of(job) and not self.pulled_names)

    def _is_independent_of(self, job: JobSigns) -> bool:
        """Return whether production has its own images. A promotion can copy those of staging."""
        names = [job.context.environment, *job.all_names]
        is_source = self.is_promoted and any(map(names_stage, names))
        return self.has_build and self._is_elsewhere(job) and not is_source

    def _is_elsewhere(self, job: JobSigns) -> bool:
        return _is_named_elsewhere(job) or job.pipeline in self.other_pipelines

    def _is_for_side_branch(self, job: JobSigns) -> bool:
        is_side = are_side_branches(job.branches) and self.branches.isdisjoint(job.branches)
        return is_side and {"manual", "pull_request", "push"} >= set(job.causes)


def _is_named_elsewhere(job: JobSigns) -> bool:
    return (stages_of_name(job.context.environment) or job.named_stages) == {"other"}


def _may_be_release(publish: Publish) -> bool:
    return publish.tag_kind == "release" or bool(publish.unresolved) or publish.tag in {"", "latest", *PRODUCTION_WORDS}


def _list_images(job: JobSigns) -> list[str]:
    return [image.trace.text for touch in job.actions.touches for image in touch.images]


def _find_unknown_push(job: JobSigns) -> UnknownList | Remark | None:
    actions = job.actions
    if "publishes" in actions.unknown_lists or actions.publishes or actions.has_unlikely_push:
        return actions.unknown_lists.get("publishes")
    return find_unknown_publication(actions, job.context.secrets)


def _find_other_pipelines(jobs: Sequence[JobSigns]) -> set[str]:
    """Return the pipelines that deploy only to other environments."""
    targets = {
        (job.pipeline, job.is_elsewhere(touch.at, touch.namespace or ""))
        for job in jobs
        for touch in job.actions.touches
        if touch.verb == "deploy" and (touch.images or touch.platform != "source")
    }
    return {pipeline for pipeline, _ in targets if (pipeline, False) not in targets}


def _builds_for_each_deployment(jobs: Sequence[JobSigns]) -> bool:
    """Return whether each deployment job builds its own image, and production deploys it by its commit."""
    deploying = [job for job in jobs if _list_images(job)]
    own = (job for job in deploying if not _is_named_elsewhere(job))
    kinds = (tag_kind(image.rpartition(":")[2], job.context) for job in own for image in _list_images(job))
    return all(job.actions.builds for job in deploying) and set(kinds) == {"commit"}


def _list_manual_steps(job: JobSigns, stage: str) -> list[object]:
    """Return how a job builds and checks its images, if only a person starts it in an environment of this kind."""
    actions = job.actions
    if not actions.builds or set(job.causes) != {"manual"} or stages_of_name(job.context.environment) != {stage}:
        return []
    checks = (actions.builds, actions.scans, actions.signs, actions.attests)
    return [job.pipeline, [(each.at, each.tag) for each in actions.publishes], *checks]
