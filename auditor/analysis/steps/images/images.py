"""Record builds and published images. Plugins and commands use this module."""

import re
from collections.abc import Mapping, Sequence

from msgspec import UNSET, UnsetType
from msgspec.structs import replace

from auditor.analysis.steps.context import JobContext, remove_marks
from auditor.analysis.steps.images import tags
from auditor.analysis.steps.images.build_context import find_other_code, locate_context
from auditor.analysis.steps.images.digest_origin import NOTHING, UNNAMED_PUSH, find_built_image, image_origin
from auditor.analysis.steps.images.tags import is_unresolved, list_tag_values
from auditor.model.facts.actions import Build, Check, Publish, SignatureFormat, Trace
from auditor.model.place import At
from auditor.readers.shell.state import Command
from auditor.readers.text.images import split
from auditor.readers.text.references import is_reference
from auditor.words import clip

BUILD_TOOLS = frozenset({"dotnet", "gradle", "gradlew", "mvn", "mvnw", "sbt"})
"""Programs whose plugins build images."""
PULLED = "pulled"
"""Key in `Actions.current` after `docker pull`."""
SKIPPED_PUSH = "skipped push"
"""Key in `Actions.current` after Kamal may have deployed without a build."""
UNNAMED_BUILD = "unnamed build"
"""Key in `Actions.current` after a command has built images whose names it does not show, such as `docker compose build`."""
TAG_SOURCE = "source of "
"""Prefix of the keys in `Actions.current` for the source of `docker tag`."""
PUSHING_ACTION = "action that pushes at "
"""Prefix of the keys in `Actions.current` for an action whose inputs are not understood. Its location follows."""
UNNAMED_IMAGE = "${image}"
"""The name of a pushed image that the files do not contain."""
_LITERAL_TAG = re.compile(r"[A-Za-z0-9][\w.-]*")
_STORED = re.compile(r"\$\{\{ *(?:secrets|vars)\.\w+ *\}\}")
"""A reference that is the same in every run, so that each push moves its tag."""
_LOCAL_REGISTRY = re.compile(r"(?:localhost|127(?:\.[0-9]{1,3}){3}|\[::1\])(?::[^/]*)?/")
"""A registry on the machine of the job, as tests use it. Its images are not published."""


def record_builds(
    command: Command,
    names: list[str],
    context: JobContext,
    *,
    pushes: bool,
    platforms: str = "",
    by_digest: bool = False,
    is_index: bool = False,
    folder: str | Mapping[str, str] = "",
    sources: Sequence[str] = (),
) -> None:
    """Record the images that a command such as `docker build -t NAME` builds. `by_digest`: they are pushed without a
    tag. `folder`: the build context of all images, or of each image by its name without a tag. `sources`: further
    contexts."""
    images: dict[str, list[str]] = {}
    if pushes and not names:  # a variable contains the option with the name
        names = [UNNAMED_IMAGE]
    counts = len(context.actions.builds), len(context.actions.scans)
    for name in names or [""]:
        image, tag, _ = split(name)
        images.setdefault(image, []).append(tag or ("latest" if image and not by_digest else ""))
        context.actions.local_images[name] = "(built)"
        context.actions.storage.last_builds[remove_marks(name).removesuffix(":latest")] = counts
    for image, image_tags in images.items():
        record_build(
            context,
            image,
            [tag for tag in image_tags if tag],
            command.at,
            pushes=pushes,
            defaulted=is_reference(image) and image in names,
            platforms=platforms,
            is_index=is_index,
            folder=folder if isinstance(folder, str) else folder.get(image, ""),
            start=command.folder,
            sources=sources,
        )
    context.actions.checks.append(Check(of="build", blocks=command.fails, why=command.why, at=command.at))


def note_exported_archive(output: str, names: list[str], context: JobContext) -> None:
    """Record the images that a build writes to a file for `docker load`. `output`: the value of `--output`."""
    if "dest=" in output and ("type=docker" in output or "type=oci" in output):
        for name in names:
            context.actions.storage.saved_builds[name] = Trace(
                kind="build", job=context.identity, text=remove_marks(name)
            )


def record_unnamed_push(command: Command, context: JobContext) -> None:
    """Record a command that certainly pushes, although the number, names and tags of its images are unknown."""
    record_builds(command, [], context, pushes=True)
    context.actions.current[UNNAMED_PUSH] = command.name


def record_possible_push(command: Command, context: JobContext) -> None:
    """Record a command whose settings decide whether it pushes an image."""
    text = clip(" ".join(command.words))
    message = f"`{text}` may push an image that is not specified in the pipeline"
    context.add_unknown_effect(message, command.at, text, "push")


def has_plugin_build(commands: list[Command], context: JobContext) -> bool:
    """Return whether a plugin builds an image. Its build file can write the digest to an output of the step."""
    built = {build.at for build in context.actions.builds}
    return any(command.at in built and command.name in BUILD_TOOLS for command in commands)


def record_build(
    context: JobContext,
    image: str,
    tag_names: list[str],
    at: At,
    *,
    pushes: bool,
    defaulted: bool = False,
    digest: str = "",
    declared: str = "",
    platforms: str = "",
    is_index: bool = False,
    folder: str = "",
    start: str | None = "",
    sources: Sequence[str] = (),
) -> None:
    """Record a build with its tags, and the images that it pushes. `platforms` is separated by commas. `folder`: the build
    context as the tool receives it, "" if it is unknown. `start`: as `Command.folder`. `sources`: further contexts."""
    shown_tags = [remove_marks(tag) for tag in tag_names]
    platform_list = [platform.strip() for platform in remove_marks(platforms).split(",") if platform.strip()]
    if not context.actions.builds:
        context.actions.effects_before_build = len(context.actions.unknown_effects)
    context.actions.builds.append(
        Build(
            image=remove_marks(image),
            tags=shown_tags,
            pushes=pushes and not _LOCAL_REGISTRY.match(image),
            platforms=platform_list,
            is_index=is_index or len(platform_list) > 1 or UNSET,
            context=locate_context(folder, start, context),
            other_commit=find_other_code([folder, *sources], at),
            digest_output=digest,
            declared_output=declared,
            at=at,
        )
    )
    if pushes:
        for tag in tag_names:
            context.actions.pushed_references.append(f"{image}:{tag}")
            record_publication(context, image, tag, at, by="build", defaulted=defaulted)


def record_publication(
    context: JobContext,
    image: str,
    tag: str,
    at: At,
    *,
    by: str,
    defaulted: bool = False,
    source: Trace = NOTHING,
    joined: bool = False,
    scans: tuple[At, ...] = (),
    proofs: list[SignatureFormat] | UnsetType = UNSET,
    rewritten_by: str = "",
    prefers_index: bool = False,
) -> None:
    if _LOCAL_REGISTRY.match(image):
        return
    actions, earlier = context.actions, list(scans)
    if defaulted and is_reference(image) and f"{image}:latest" not in actions.local_images:
        tag, defaulted = "", False  # the variable contains the tag
    if by == "promotion":
        for done in (actions.scans, actions.signs, actions.attests):
            earlier += [action.at for action in done]
    publication = Publish(
        image=remove_marks(image),
        tag=remove_marks(tag),
        tag_kind="moving" if not tag and _STORED.fullmatch(remove_marks(image)) else tags.tag_kind(tag, context),
        by=by,  # type: ignore[arg-type]
        defaulted=defaulted,
        source=source,
        joined=joined,
        rewritten_by=rewritten_by or UNSET,
        prefers_index=prefers_index or UNSET,
        copied_proofs=UNSET if joined or split(source.text)[0] == remove_marks(image) else proofs,
        follows=list(dict.fromkeys(earlier)),
        at=at,
    )
    for each in _resolve_tag(publication, tag, context) if "$" in tag else [publication]:
        if each not in actions.publishes:
            actions.publishes.append(each)


def _resolve_tag(publication: Publish, tag: str, context: JobContext) -> list[Publish]:
    """Add each literal tag that a reference can have. The reference remains, because deployments use it."""
    values = list_tag_values(tag, context)
    words = [value for value in values if _LITERAL_TAG.fullmatch(value)]
    if "latest" in words or len(words) == len(values):
        literal = (replace(publication, tag=word, tag_kind=tags.tag_kind(word, context)) for word in words)
        return [publication, *literal]
    is_open = publication.tag_kind != "release" and any(is_unresolved(value, context) for value in values)
    return [replace(publication, unresolved=True) if is_open else publication]


def record_push(command: Command, reference: str, context: JobContext) -> None:
    """Record `docker push`. An image that the job did not build, but pulled and tagged, is a promotion."""
    name, tag, _ = split(reference)
    origin = context.actions.local_images.get(reference, "")
    built = (
        origin == "(built)"
        or context.actions.local_images.get(origin) == "(built)"
        or find_built_image(name, tag or "latest", context) is not None
    )
    if not built and _has_unnamed_build(origin, context):
        record_build(context, name, [tag or "latest"], command.at, pushes=True, defaulted=not tag)
        return
    if not built and origin:
        source = context.actions.storage.loaded_builds.get(origin) or image_origin(origin, context, command.files)
        record_publication(
            context, name, tag or "latest", command.at, by="promotion", defaulted=not tag, source=source, proofs=[]
        )
        return
    image, builds = remove_marks(name), context.actions.builds
    local_name, local_tag, _ = split(remove_marks(context.actions.current.get(TAG_SOURCE + reference, "")))
    for index, build in enumerate(builds):
        is_source = build.image == local_name and (local_tag or "latest") in build.tags
        is_renamed = bool(origin) and (is_source or len(builds) == 1)
        if (build.image == image or is_renamed) and not build.pushes:
            builds[index] = replace(build, image=image, pushes=not _LOCAL_REGISTRY.match(image))
    context.actions.pushed_references.append(f"{name}:{tag or 'latest'}")
    scans = _list_build_scans(reference, context) if context.actions.scans else ()
    record_publication(context, name, tag or "latest", command.at, by="build", defaulted=not tag, scans=scans)


def _list_build_scans(reference: str, context: JobContext) -> tuple[At, ...]:
    """Return the scans that follow the last build of a local image, and read an image of this build."""
    build = _find_last_build(reference, context)
    scans = context.actions.scans[build[1] :] if build else []
    return tuple(scan.at for scan in scans if _find_last_build(scan.target.text, context) == build)


def _find_last_build(reference: str, context: JobContext) -> tuple[int, int] | None:
    """Return the entry of `Storage.last_builds` that all values of a reference have."""
    sources = {remove_marks(key): remove_marks(name) for key, name in context.actions.current.items()}

    def find(name: str) -> tuple[int, int] | None:
        return context.actions.storage.last_builds.get(sources.get(TAG_SOURCE + name, name).removesuffix(":latest"))

    image, tag, _ = split(reference)
    builds = {find(remove_marks(f"{image}:{value}")) for value in list_tag_values(tag, context)}
    return find(remove_marks(reference)) or (builds.pop() if len(builds) == 1 else None)


def _has_unnamed_build(source: str, context: JobContext) -> bool:
    """Return whether a command has built the image that `docker tag` renames. On a new machine, an image without a
    registry that the job has neither pulled nor loaded can have no other origin."""
    actions = context.actions
    if "/" in source:
        return False
    is_fetched = PULLED in actions.current or actions.storage.has_loaded_images or "$" in source
    is_local = bool(source) and actions.has_temporary_machine and not is_fetched
    return is_local or (UNNAMED_BUILD in actions.current and split(source)[1] in {"", "latest"})


def record_copy(
    command: Command,
    source: str,
    reference: str,
    context: JobContext,
    *,
    joined: bool = False,
    proofs: list[SignatureFormat] | UnsetType = UNSET,
    rewritten_by: str = "",
    prefers_index: bool = False,
) -> None:
    """Record that an image is copied between or inside registries. `joined`: it is one of several sources. `proofs`:
    the formats of the signatures and attestations that are copied too. The other options are as in `Publish`."""
    name, tag, digest = split(reference)
    if digest and not tag:
        return
    origin = image_origin(source, context, command.files)
    record_publication(
        context,
        name,
        tag or "latest",
        command.at,
        by="promotion",
        defaulted=not tag,
        source=origin,
        joined=joined,
        proofs=proofs,
        rewritten_by=rewritten_by,
        prefers_index=prefers_index,
    )
