"""Plugins that build, push and copy images."""

from auditor.analysis.steps.context import remove_marks
from auditor.analysis.steps.effects.uploading import record_cache_export
from auditor.analysis.steps.images.digest_origin import NOTHING, image_origin
from auditor.analysis.steps.images.images import record_build, record_publication
from auditor.analysis.steps.inputs.sources import list_layer_caches
from auditor.analysis.tools.hooks.docker.build_inputs import record_build_inputs
from auditor.collectors.gocdnext.plugin_steps.step import Step
from auditor.model.facts.actions import Trace
from auditor.readers.text.images import split
from auditor.readers.text.references import split_words


def _read_tags(step: Step) -> list[str]:
    """Return the tags, which are separated by blanks, line breaks or commas."""
    return list(dict.fromkeys(split_words(step.value("tags").replace(",", " "))))


def _record_digest_outputs(step: Step, image: str) -> tuple[str, str]:
    """Record the outputs that contain the digest. Return the name of such an output, and the name of an output that
    should contain the digest, but that the plugin does not write."""
    manifest = step.plugin.manifest
    outputs = manifest.outputs if manifest is not None and manifest.outputs is not None else frozenset()
    written_alias = unwritten_alias = ""
    for alias, variable in step.context.outputs.items():
        if variable in outputs and "DIGEST" in variable:
            written_alias = written_alias or alias
            step.context.actions.outputs[alias] = Trace(
                kind="build", job=step.context.identity, text=variable, digest_of=(remove_marks(image),)
            )
        elif "digest" in alias.lower() or "digest" in variable.lower():
            unwritten_alias = unwritten_alias or alias
    return written_alias, unwritten_alias


def build(step: Step) -> None:
    """Record an image build. `image` contains the name, and `tags` the tags. A tag in `image`, as kaniko expects it,
    counts only without `tags`."""
    image, tag, _ = split(step.value("image"))
    _record_layer_cache(step, image)
    arguments = step.value("build-args").replace(",", "\n").splitlines()
    folder = step.value("context") or "."
    record_build_inputs(folder, step.value("dockerfile"), arguments, (), step.at, step.context)
    written_alias, unwritten_alias = _record_digest_outputs(step, image)
    has_default_tag = not step.has_input("tags") and not tag
    tags = ["latest"] if step.plugin.name == "kaniko" else _read_tags(step)
    if tag and not step.has_input("tags"):
        tags = [tag]
    at = step.input_location("tags", "image")
    platforms = step.value("platforms") if step.has_input("platforms") else ""
    record_build(
        step.context,
        image,
        tags,
        at,
        pushes=step.value("push") == "true",
        defaulted=has_default_tag,
        digest=written_alias,
        declared=unwritten_alias,
        platforms=platforms,
        folder=folder,
    )
    step.context.add_check("build", "", step.at)


def _record_layer_cache(step: Step, image: str) -> None:
    """Record the layer cache, which is written even with `push: false`. In a registry, that requires credentials."""
    # upstream: klinux/gocdnext plugins/buildx/entrypoint.sh, up to 0.93
    target, at = step.value("cache-to"), step.input_location("cache-to", "cache")
    if step.plugin.name == "buildx" and not target and not step.value("cache-from"):
        registry_cache = f"type=registry,ref={image}:buildcache" if step.has_input("username") else ""
        target = {"registry": registry_cache, "bucket": "type=s3,bucket=${GOCDNEXT_LAYER_CACHE_BUCKET}"}.get(
            step.value("cache"), ""
        )
    elif step.plugin.name == "kaniko" and step.is_enabled("cache"):
        target = step.value("image") + "-cache"
    from_registry = [target] if step.value("cache") == "registry" or step.plugin.name == "kaniko" else []
    step.context.actions.inputs += list_layer_caches([*step.value("cache-from").splitlines(), *from_registry], at)
    record_cache_export(step.context, target, step.plugin.name, at)


def push(step: Step) -> None:
    image, tag, _ = split(step.value("target"))
    source = image_origin(step.value("source"), step.context) if step.is_enabled("pull") else NOTHING
    by, at = "promotion" if step.is_enabled("pull") else "build", step.input_location("tags")
    defaulted = not step.has_input("tags") and not tag
    for name in [tag] if tag and not step.has_input("tags") else _read_tags(step):
        record_publication(step.context, image, name, at, by=by, defaulted=defaulted, source=source)


def copy(step: Step) -> None:
    image, tag, _ = split(step.value("target"))
    source = image_origin(step.value("source"), step.context)
    extra_tags = filter(None, map(str.strip, step.value("extra-tags").splitlines()))
    for name, key in [(tag or "latest", "target"), *((name, "extra-tags") for name in extra_tags)]:
        record_publication(step.context, image, name, step.input_location(key), by="promotion", source=source)
    for alias, variable in step.context.outputs.items():
        if variable == "PROMOTED_DIGEST":
            step.context.actions.outputs[alias] = Trace(kind="promotion", job=step.context.identity, text=variable)
        elif variable in {"SOURCE", "TARGET", "BACKEND"}:
            step.context.actions.outputs[alias] = Trace(kind="tag" if variable == "TARGET" else "other", text=variable)
