"""Record the releases of GoReleaser, with the images in its configuration file."""

import re
from collections.abc import Iterator

from auditor.analysis.steps import options
from auditor.analysis.steps.files.workspace import join_path
from auditor.analysis.steps.images.images import record_build
from auditor.analysis.tools.loading import find_options, list_words
from auditor.collectors.github_actions.known_actions.step import ActionStep
from auditor.readers.text.files import Unreadable
from auditor.readers.text.images import split
from auditor.readers.text.references import split_words
from auditor.readers.text.yaml import Node, TextError, parse
from auditor.words import clip

_FILES = list_words("goreleaser", "option_files of release")
_OPTIONS = find_options("goreleaser", "release")
_NO_RELEASE = ("--snapshot", "--skip-publish", "--version", "-v", "--help")
# Section with images -> its name in `--skip`.
_SECTIONS = {"dockers": "docker", "docker_manifests": "docker", "dockers_v2": "docker", "kos": "ko"}
# A template such as `{{ .Tag }}` or `{{ if .Prerelease }}`.
_TEMPLATE = re.compile(r"\{\{-?\s*\.(\w+)\s*-?\}\}")
_NAMES = {"ShortCommit": "sha", "FullCommit": "sha", "Commit": "sha", "Branch": "branch"}


def run_goreleaser(step: ActionStep) -> None:
    """Record `goreleaser/goreleaser-action`. Its default command is `release`."""
    words = split_words(step.value("args"))
    arguments = options.parse(words, _OPTIONS)
    skipped = {name for value in arguments.all("--skip") for name in value.split(",")}
    if "publish" not in skipped and not any(map(arguments.is_on, _NO_RELEASE)):
        step.run(["goreleaser", *words], at=step.input_location("args"))
        if arguments.verb in {"release", ""} or "$" in arguments.verb:
            _record_images(step, arguments.last("--config", "-f"), skipped)


def _record_images(step: ActionStep, file: str, skipped: set[str]) -> None:
    """Record the images of a release. If the configuration cannot be read, the published images are unknown."""
    for name in [file] if file else _FILES:
        try:
            text = step.context.read_text(name, step.context.actions.files)
            documents = parse(text, documents=1) if text else []
        except (Unreadable, TextError) as error:
            reason = error.reason if isinstance(error, Unreadable) else f"{name}: {error.message}"
            step.context.mark_unknown(("builds", "publishes"), reason, step.at)
            return
        if documents:
            _record_configured_images(step, documents[0], skipped)
            return
    if file:
        reason = f"the configuration `{clip(file)}` of GoReleaser is not in the repository"
        step.context.mark_unknown(("builds", "publishes"), reason, step.at, "Add the file, or remove `--config`.")


def _record_configured_images(step: ActionStep, configuration: Node, skipped: set[str]) -> None:
    if (release := configuration.get("release")) is not None and release.boolean_at("disable"):
        creations = step.context.actions.tag_creations
        creations[:] = [creation for creation in creations if creation.at != step.input_location("args")]
    tags: dict[str, list[str]] = {}
    for reference in _find_references(configuration, skipped):
        image, tag, _ = split(
            _TEMPLATE.sub(lambda match: f"{{{{{_NAMES.get(match[1], match[1].lower())}}}}}", reference)
        )
        tags.setdefault(image, []).append(tag or "latest")
    for image, image_tags in tags.items():
        names = list(dict.fromkeys(image_tags))
        record_build(step.context, image, names, step.at, pushes=True)
        step.context.actions.fetched.unlocated_builds.append(step.at)
    if tags:
        folder, name = configuration.get("dist"), configuration.get("docker_digest", "name_template")
        step.write_digests(join_path(folder.text if folder else "dist", name.text if name else "digests.txt"))
    if tags and configuration.get("docker_signs") is not None and "sign" not in skipped:
        reason = "GoReleaser signs images with `docker_signs`, which is not evaluated"
        step.context.mark_unknown(("signs",), reason, step.at, "Review `docker_signs`, or sign the digest in a step.")


def _find_references(configuration: Node, skipped: set[str]) -> Iterator[str]:
    """Yield the references of all images, with their templates."""
    for section in (section for section, name in _SECTIONS.items() if name not in skipped):
        for entry in (configuration.get(section) or configuration).children():
            for name in ("image_templates", "name_template"):
                value = entry.get(name)
                yield from (item.text for item in value.children()) if value is not None and value.items else ()
                if value is not None and value.kind == "scalar" and value.text:
                    yield value.text
            images = entry.get("images") or entry.get("repositories")
            for image in images.children() if images is not None else ():
                for label in entry.children("tags"):
                    yield f"{image.text}:{label.text}"
