"""Recognize the digests that a deployment takes from the files of its repository, as Argo CD and Flux do."""

from collections.abc import Collection, Mapping

from msgspec.structs import replace

from auditor.analysis.steps.context import JobContext
from auditor.analysis.steps.effects.deployments import image_setting
from auditor.model.facts.actions import ImageSetting
from auditor.readers.shell.state import Command
from auditor.readers.text.images import split


def mark_committed(images: list[ImageSetting], paths: Collection[str], context: JobContext) -> list[ImageSetting]:
    """Mark the images whose digest is in the committed version of one of these files. Raises Unreadable."""
    if not any(image.trace.kind == "literal" for image in images):
        return images
    texts = [context.workspace.text(path, {}) or "" for path in paths]

    def mark(image: ImageSetting) -> ImageSetting:
        digest = split(image.trace.text)[2] or image.trace.text
        if image.trace.kind != "literal" or not any(digest in text for text in texts):
            return image
        return replace(image, committed="after_unread_code" if context.actions.unread_code else "unchanged")

    return [mark(image) for image in images]


def find_pinned_values(values: Mapping[str, str], command: Command, context: JobContext) -> list[ImageSetting]:
    """Return the digests in the values of a chart, by their dotted paths. Return none unless they pin every image."""
    settings = [image_setting(command, "", key, value, context) for key, value in values.items() if value]
    pinned = [setting for setting in settings if setting is not None and setting.trace.kind == "literal"]
    keys = {setting.key for setting in pinned}
    # A digest takes precedence over the name and the tag beside it. A whole reference only stands for itself.
    groups = {setting.key.rpartition(".")[0] for setting in pinned if setting.form == "digest"}
    images = {setting.key for setting in settings if setting is not None} | {
        key for key, value in values.items() if value and key.rpartition(".")[2] in {"image", "repository"}
    }
    return pinned if all(key in keys or key.rpartition(".")[0] in groups for key in images) else []
