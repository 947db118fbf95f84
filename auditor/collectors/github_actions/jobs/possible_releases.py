"""Find the unread commands and workflows that can publish an image, although no name says so."""

from __future__ import annotations

from auditor.analysis.production.signs import JobSigns, Question
from auditor.analysis.steps.images.images import PULLED
from auditor.analysis.vocabulary.purposes import names_other_work, names_test
from auditor.collectors.github_actions.calls.expand import JobNode
from auditor.collectors.github_actions.credentials.permissions import permissions_of
from auditor.model.record import Remark
from auditor.readers.text.regex import compile_lazily

_BUILDS = compile_lazily(r"(?i)build|publish|release")
_IMAGES = compile_lazily(r"(?i)image|docker|container")
_ACTION = compile_lazily(r"\S+@\S+")
"""The name and inputs of an action show whether it pushes an image."""
_PUBLISHES = compile_lazily(r"(?i)push|publish")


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
