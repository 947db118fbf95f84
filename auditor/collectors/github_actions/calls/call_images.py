"""Find the tag that an unread workflow deploys, in its inputs or in the manifest templates of the repository."""

import re

from auditor.analysis.scope.first_party import is_well_known
from auditor.analysis.steps.files.workspace import Workspace
from auditor.analysis.steps.images.digest_access import names_digest
from auditor.analysis.steps.images.implied_images import find_input_images, has_build_inputs
from auditor.analysis.vocabulary.stages import names_other_environment, names_production
from auditor.collectors.github_actions.known_actions.step import ActionStep
from auditor.discovery.base import NOT_LIVE
from auditor.model.facts.actions import ImageSetting, Trace
from auditor.readers.text.files import Unreadable
from auditor.readers.text.images import split

MAX_TEMPLATES = 100
_IMAGE = re.compile(r"""(?m)^[ -]{1,40}image: {1,10}["']?([^\s"']{1,300})""")
_NEW_TAG = re.compile(r"""\b(?:name|newName): ["']?([^\s"']{1,300})["']?\s{1,40}newTag: ["']?([^\s"']{1,300})""")
_SELECTED_IMAGE = re.compile(r"(?i)[\w.-]+:\$\{\{[^}]*image[_-]?tag")
_PLACEHOLDER = re.compile(r"[$<{%]|__")


def find_tagged_images(call: ActionStep, *, follows_build: bool) -> list[ImageSetting]:
    """Return the images that a call deploys by tag. The list is empty if the call may use a digest."""
    context, texts = call.context, [f"{name}={value.text}" for name, value in call.inputs.items()]
    if names_digest(texts) or has_build_inputs(call.inputs) or any("@sha256:" in text for text in texts):
        return []
    images = find_input_images(call.command([]), call.inputs, context)
    images = [each for each in images if each.form == "tag" or not _is_third_party(each.trace.text)]
    if images and (follows_build or not context.workspace.has_dockerfile()):  # otherwise, the call may build the tag
        return images if all(image.trace.kind == "tag" for image in images) else []
    return [] if any("outputs." in text for text in texts) else _find_template_image(context.workspace)


def _is_third_party(reference: str) -> bool:
    """Return whether an image has a well-known publisher. A name without a registry does not show this if the run selects
    its image tag, because the called workflow can add the registry."""
    return not _SELECTED_IMAGE.match(reference) and is_well_known(split(reference)[0])


def _find_template_image(workspace: Workspace) -> list[ImageSetting]:
    """Return the first image with a placeholder in the templates for production, if each of them has only a tag."""
    names = [name for name in workspace.all_files() if name.endswith((".tmpl", ".tpl", "kustomization.yaml"))]
    names = [name for name in names if NOT_LIVE.isdisjoint(name.split("/")) and not names_other_environment(name)]
    names = [name for name in names if names_production(name) or name.endswith("base/kustomization.yaml")]
    images = list[ImageSetting]()
    for name in sorted(names, key=lambda name: ("deployment" not in name, name)) if len(names) <= MAX_TEMPLATES else ():
        try:
            file = workspace.task_file(name)
        except Unreadable:
            return []
        if file is None or not ("apiVersion:" in file.text or "images:" in file.text):
            continue
        if names_digest([file.text]):
            return []
        for match in (*_IMAGE.finditer(file.text), *_NEW_TAG.finditer(file.text)):
            reference = ":".join(match.groups())
            image, tag, digest = split(reference)
            if not _PLACEHOLDER.search(reference) or is_well_known(image):
                continue
            if digest or not tag:
                return []
            if not images:
                at = file.locate(file.text.count("\n", 0, match.start()))
                images = [ImageSetting(key="image", form="reference", trace=Trace(kind="tag", text=reference), at=at)]
    return images
