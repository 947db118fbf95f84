"""Find the images that DigitalOcean App Platform pulls according to the app specification in the repository."""

import re
from collections.abc import Iterator

from msgspec.structs import replace

from auditor.analysis.steps import options
from auditor.analysis.steps.context import Actions, Clues, JobContext
from auditor.analysis.steps.images.digest_access import may_look_up_digest, run_has_digest
from auditor.analysis.vocabulary.stages import names_other_environment
from auditor.model.facts.actions import ImageSetting, Publish, Trace
from auditor.readers.text.files import Unreadable
from auditor.readers.text.yaml import Node, TextError, parse

_FILE = re.compile(r"(?:\.do/[^/]+|[^/]*(?:app|spec)[^/]*)\.ya?ml")


def add_specified_images(actions: Actions, context: JobContext, publishes: list[Publish]) -> None:
    """Add the tags of the images that other pipelines push to each deployment of an app. The platform can have another
    version of the specification, so a digest in the file proves nothing."""
    has_digest = run_has_digest(actions, context.earlier_jobs.values()) or may_look_up_digest(actions)
    if actions.follows_push or actions.edited_texts or has_digest:
        return
    for index, touch in enumerate(actions.touches):
        if (touch.verb, touch.tool, touch.platform) != ("deploy", "doctl", "other") or touch.images:
            continue
        path = options.parse(actions.clues.get(touch.at, Clues()).arguments, frozenset({"--spec"})).last("--spec")
        images = [
            ImageSetting(key="image", form="reference", trace=Trace(kind="tag", text=text[:300]), at=touch.at)
            for text in dict.fromkeys(_list_references(_read_components(path, context), publishes))
        ]
        if images:
            actions.touches[index] = replace(touch, images=images, platform="containers")


def _read_components(path: str, context: JobContext) -> list[Node]:
    """Return the components in a file, or else in the only specification that is not for another environment."""
    files = filter(_FILE.fullmatch, context.workspace.all_files())
    paths = [path] if path else [file for file in files if not names_other_environment(file)]
    try:
        documents = [each for file in paths for each in parse(context.workspace.text(file, {}) or "")]
    except TextError, Unreadable:
        return []
    apps = [[each for key in ("jobs", "services", "workers") for each in app.children(key)] for app in documents]
    apps = list(filter(None, apps))
    return apps[0] if len(apps) == 1 else []


def _list_references(components: list[Node], publishes: list[Publish]) -> Iterator[str]:
    for component in components:
        image = component.get("image")
        if image is not None and image.text_at("repository") and not image.text_at("digest"):
            name = "/".join(filter(None, map(image.text_at, ("registry", "repository"))))
            pushed = (each.image for each in publishes if f"/{each.image}".lower().endswith(f"/{name}".lower()))
            yield from (f"{each}:{image.text_at('tag') or 'latest'}" for each in pushed)
