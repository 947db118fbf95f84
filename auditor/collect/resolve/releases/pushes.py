"""Decide which pushes are the releases of an image in production, and what selects the version that runs."""

from collections.abc import Iterator, Mapping
from fnmatch import fnmatchcase
from typing import Any, NamedTuple

from auditor.analysis.scope.declared import on_production
from auditor.analysis.steps.images.tags import has_counter, literal_kind
from auditor.analysis.vocabulary.stages import names_other_environment
from auditor.collect.resolve.releases.running import RunningImages, Version, as_glob, list_pushed, normalize_name
from auditor.evidence.compressed import candidates
from auditor.model.configuration import Scope
from auditor.model.facts.actions import PULLED_IMAGE, ProductionImage, Publish, Selector, Touch
from auditor.model.facts.pipelines import Job
from auditor.model.ids import repository_of


class _Push(NamedTuple):
    identity: str
    job: Job
    image: str
    """As the job writes it."""
    tags: list[Publish]


def find_production_images(
    jobs: Mapping[str, Job], running: RunningImages, facts: Mapping[str, Any], scope: Scope
) -> dict[str, list[ProductionImage]]:
    """Return the images in production that each of these jobs pushes."""
    by_name: dict[str, list[_Push]] = {}
    built = {build.image for job in jobs.values() for build in job.builds or ()}
    unbuilt = set(running.list_unbuilt(jobs.values()))
    for identity, job in jobs.items():
        # An image that another job is known to push is an input of this build, and not its result.
        received = [name for name in job.possible_images or () if normalize_name(name) in unbuilt]
        for image in list_pushed(job):
            tags = [each for each in job.publishes or () if each.image == image]
            if not (tags and all(_is_mirror(each, built) for each in tags)):
                for name in running.find(identity, image, received):
                    by_name.setdefault(name, []).append(_Push(identity, job, image, tags))
    if not by_name:
        return {}
    updated = {normalize_name(update.image) for update in facts["image_update"].values()}
    deployments = list(_list_deployments(facts["job"], scope))
    deploying = {pipeline for pipeline, _ in deployments}
    with_commands = {repository_of(pipeline) for pipeline, touch in deployments if not touch.commits}
    found: dict[str, list[ProductionImage]] = {}
    for name, pushes in sorted(by_name.items()):
        versions = running.versions[name]
        releases = {push.identity for push in _select_releases(pushes, versions, deploying, facts)}
        for push in pushes:
            has_command = repository_of(push.identity) in with_commands
            selector, version = _find_selector(push, versions, is_updated=name in updated, has_command=has_command)
            is_release = push.identity in releases
            found.setdefault(push.identity, []).append(
                ProductionImage(image=push.image, name=name, is_release=is_release, selected_by=selector, at=version.at)
            )
    return found


def _is_mirror(publish: Publish, built: set[str]) -> bool:
    """Return whether a job copies a fixed image of another publisher, like `mirrored` in policies/lib/pipelines.rego."""
    source = publish.source.text
    name = source.rpartition(":")[0] or source
    is_fixed = publish.source.kind == "tag" and as_glob(source) == source
    return publish.by == "promotion" and is_fixed and name not in built and name != publish.image


def _list_deployments(jobs: Mapping[str, Job], scope: Scope) -> Iterator[tuple[str, Touch]]:
    """Yield the commands that deploy to production, with their pipelines."""
    for _, job in candidates(jobs, "verb", "deploy"):
        for touch in job.touches or ():
            if touch.verb == "deploy" and touch.tool != PULLED_IMAGE and on_production(touch, scope):
                yield job.pipeline, touch


def _find_selector(
    push: _Push, versions: list[Version], *, is_updated: bool, has_command: bool
) -> tuple[Selector, Version]:
    """Return what selects the version in production, and the container that shows it. `has_command`: a job of the
    repository deploys with a command, which can replace the tag in the files."""
    if moved := next((each for each in versions if any(_may_move(tag, each) for tag in push.tags)), None):
        return "tag", moved
    if is_updated:
        return "updater", versions[0]
    open_ = next((each for each in versions if each.digest is None or (has_command and not each.digest)), None)
    return ("unknown", open_) if open_ else ("manifests", versions[0])


def _may_move(publish: Publish, version: Version) -> bool:
    """Return whether a push can replace the image behind the tag that a container runs."""
    if version.digest != "":
        return False
    tag, pattern = version.tag or "latest", as_glob(publish.tag) or "*"
    if "*" not in pattern:
        return tag == pattern
    if publish.tag_kind in {"commit", "pull_request"} or has_counter(publish.tag):
        return False
    # A variable that is named like a version can also contain `stable`.
    kinds = {"moving"} if publish.tag_kind in {"release", "candidate"} else {"moving", "other"}
    return literal_kind(tag) in kinds and fnmatchcase(tag, pattern)


def _select_releases(
    pushes: list[_Push], versions: list[Version], deploying: set[str], facts: Mapping[str, Any]
) -> list[_Push]:
    """Return the pushes of one image, without those beside which production has its own: the previews of pull requests,
    the builds for other stages, and the builds beside a pipeline that deploys or that publishes the versions."""
    merged = [push for push in pushes if not _is_preview(push, facts)]
    unstaged = [push for push in merged if not _is_for_other_stage(push)] or merged
    final = set(deploying)
    if all(not each.tag or literal_kind(each.tag) == "release" for each in versions):
        final.update(push.job.pipeline for push in unstaged if any(tag.tag_kind == "release" for tag in push.tags))
    named = {each.tag or "latest" for each in versions if each.digest == ""}
    by_tag = [push for push in pushes if any(tag.tag in named for tag in push.tags)]
    return [*([push for push in unstaged if push.job.pipeline in final] or unstaged), *by_tag]


def _is_preview(push: _Push, facts: Mapping[str, Any]) -> bool:
    pipeline = facts["pipeline"].get(push.job.pipeline)
    causes = {start.cause for start in (pipeline and pipeline.starts) or ()}
    return bool(causes) and causes <= {"pull_request", "comment"}


def _is_for_other_stage(push: _Push) -> bool:
    staged = [tag.for_stage or names_other_environment(tag.tag) for tag in push.tags]
    return names_other_environment(push.job.environment) or (bool(staged) and all(staged))
