"""Find the unread commands, actions and workflows that may publish an image, or create a Git tag or a release."""

import re

from auditor.analysis.production.signs import JobSigns, Question
from auditor.analysis.steps.images.images import PULLED
from auditor.analysis.vocabulary.purposes import names_other_work, names_test
from auditor.analysis.vocabulary.secrets import is_for_git_host
from auditor.collectors.github_actions.calls.expand import JobNode
from auditor.collectors.github_actions.credentials.permissions import permissions_of
from auditor.model.record import Remark

_BUILDS = re.compile(r"(?i)build|publish|release")
_IMAGES = re.compile(r"(?i)image|docker|container")
_ACTION = re.compile(r"\S+@\S+")
"""The name and inputs of an action show whether it pushes an image."""
_PUBLISHES = re.compile(r"(?i)push|publish")
_USES = re.compile(r"[\w.-]+/(?:[\w./-]*/)?([\w.-]+)/?@\S+")
_CREATES_TAG = re.compile(
    r"(?i)(?:auto(?:matic)?|bump|create|git(?:hub)?|push|release|semantic).?(?:a.)?(?:new.)?(?:release|tag|version)"
    r"|version.?bump|tag.?(?:and.)?(?:release|version)|release.automation"
)
_VERSIONING = re.compile(r"(?i)bump|git.?tag|semantic|[-_]and[-_]")
"""Names that indicate a Git tag even beside another subject."""
_OTHER_SUBJECT = re.compile(
    r"(?i)(?<![a-z])(?:get|pr|read)(?![a-z])|branch|changelog|comment|docker|draft|image|jira|note|octopus|pull|sentry"
)


def note_unexplained_login(job: JobSigns, node: JobNode) -> None:
    """Note that the last build command or script of a job may push an image, if nothing else explains its login at a
    registry. Tests log in to pull images."""
    actions = job.actions
    uses_images = actions.builds or actions.publishes or actions.scans or actions.signs or actions.attests
    has_pulled = PULLED in actions.current or actions.fetched.containers
    is_explained = uses_images or has_pulled or actions.touches or actions.uploads or any(map(names_test, job.names))
    if is_explained or not job.is_releasing:
        return
    is_test = any(check.of == "tests" for check in actions.checks)
    names = [*job.names, *(step.name for step in node.job.steps if step.run is not None)]
    if is_test and not (any(map(_PUBLISHES.search, names)) or permissions_of(node).allows_write("packages")):
        return
    commands = [
        each for each in actions.unknown_effects if each.runs != "containers" and not _ACTION.fullmatch(each.command)
    ]
    places = [each.at for each in commands if _may_push(each.command)]
    for at in (places or [check.at for check in actions.checks if check.of == "build"])[-1:]:
        reason = "the job logs in to a registry, and then runs a command that may push an image"
        actions.possible_release = Remark(message=reason, at=at)
        job.possible_push = job.possible_push or Question(reason, "Specify the images in the pipeline.", at)


def _may_push(command: str) -> bool:
    """Return whether a command may push an image. If it only names images, its verb or script has shown what it does."""
    return bool(_BUILDS.search(command)) or not (_IMAGES.search(command) or names_other_work(command))


def may_publish(name: str) -> bool:
    """Return whether the name of a workflow leaves open that it publishes an image."""
    return bool(_BUILDS.search(name) or _IMAGES.search(name)) or not names_other_work(name)


def note_possible_tags(job: JobSigns, node: JobNode) -> None:
    """Record a gap if an action or workflow is named after creating tags, and can write to the repository. The gap is
    for one field, so that the controls for images, which read only `tag_creations.what`, keep their results."""
    context = job.context
    for effect in context.actions.unknown_effects if job.is_releasing and not context.actions.tag_creations else ():
        if (uses := _USES.fullmatch(effect.command)) is None:
            continue
        names = [uses[1], *job.clues(effect.at).titles[:1]]
        is_other = any(map(_OTHER_SUBJECT.search, names)) and not _VERSIONING.search(uses[1])
        if is_other or not any(map(_CREATES_TAG.search, names)):
            continue
        has_token = node.job.inherits_secrets or any(node.problem or is_for_git_host(name) for name in context.secrets)
        if has_token or permissions_of(node).allows_write("contents"):
            hint = node.hint or "Create the tag with `git tag` or `gh release create`, or add a waiver."
            reason = f"{effect.message}. It may create a tag"
            context.mark_unknown(("tag_creations.tool",), reason, effect.at, hint)
