"""Record changes of outside systems: their cluster, namespace, environment, credentials and images."""

from collections.abc import Iterable
from itertools import takewhile
from typing import Any

from msgspec import UNSET, UnsetType
from msgspec.structs import replace

from auditor.analysis.steps.context import UNRESOLVED, JobContext, remove_marks, resolved_name
from auditor.analysis.steps.images.digest_origin import digest_origin, image_origin
from auditor.analysis.steps.inputs.verifications import mark_verified_images
from auditor.analysis.steps.scripts.origins import SOUND
from auditor.model.facts.actions import ImageSetting, Platform, Touch, Trace
from auditor.model.place import At
from auditor.model.record import Remark
from auditor.readers.shell.state import Command
from auditor.readers.text.images import split
from auditor.readers.text.references import is_reference, mask_references

_CLUSTER_TOOLS = frozenset({"helm", "kubectl", "argo-rollouts", "helmfile", "argocd", "flux", "kustomize"})


def _is_in_own_cluster(cluster: str, context: JobContext) -> bool:
    """Return whether commands change the temporary cluster of the job, because it has selected no other one."""
    selected = cluster or context.actions.current.get("cluster", "")
    is_other = selected and not selected.startswith(("kind-", "k3d-", "minikube"))
    return context.actions.has_own_cluster and context.cluster is None and not is_other


def record_touch(
    context: JobContext,
    at: At,
    verb: str,
    tool: str,
    *,
    namespace: str = "",
    cluster: str = "",
    environment: str = "",
    credentials: list[str] | None = None,
    images: list[ImageSetting] | None = None,
    command: str | None = "",
    name: str = "",
    waits: str = "",
    why: str = "",
    disabled: list[Remark] | None = None,
    unread: bool = False,
    platform: Platform | UnsetType = UNSET,
    folder: str = "",
    builds_image: bool = False,
    **optional: Any,
) -> None:
    """Record a change of an outside system, once for each credential that the command may use.

    `why`: the reason why a failure of the command does not fail the job. `disabled`: timeouts that the command
    disables. `unread`: as in `Touch`. `optional`: further fields of `Touch`, such as `program`, which stay unset if they
    are empty. Changes in a cluster that exists only during the job are not recorded.
    """
    if tool in _CLUSTER_TOOLS and _is_in_own_cluster(cluster, context):
        return
    if images and not unread and tool != "docker":
        images = [_trace_as_pulled(image, context) for image in images]
    mark_verified_images(images or (), context)
    for credential in credentials or [""]:
        touch = Touch(
            verb=verb,  # type: ignore[arg-type]
            tool=tool,
            namespace=resolved_name(namespace),
            environment=context.environment or remove_marks(environment),
            cluster=context.cluster or remove_marks(cluster),
            credential=credential,
            images=images or [],
            command=command,
            disabled_timeouts=disabled or [],
            name=resolved_name(name) or "",
            waits=waits,  # type: ignore[arg-type]
            platform=platform,
            builds_image=(builds_image and not images) or UNSET,
            folder=remove_marks(folder) or UNSET,
            fails=not why,
            why=why,
            unread=unread or UNSET,
            at=at,
            **{field: value for field, value in optional.items() if value},
        )
        is_repeated = touch in context.actions.touches
        if verb == "deploy" and is_repeated:
            _discard_repeated_waits(touch, context.actions.touches)
        if verb == "rollback" or not is_repeated or _waits_again(touch, context.actions.touches):
            context.actions.touches.append(touch)
            if verb == "deploy" and not unread:
                probes = context.actions.probes
                probes[:] = [replace(probe, precedes=[*(probe.precedes or ()), at]) for probe in probes]


def _discard_repeated_waits(deployment: Touch, touches: list[Touch]) -> None:
    """If a deployment runs again, ignore the waiting commands that precede both of its runs."""
    first = touches.index(deployment)
    for index in range(first + 1, len(touches)):
        if touches[index].verb == "observe" and touches[index].waits and touches[index] in touches[:first]:
            touches[index] = replace(touches[index], waits="")


def _waits_again(touch: Touch, touches: list[Touch]) -> bool:
    """Return whether a repeated command waits, and has not run since the last deployment."""
    since_deployment = takewhile(lambda each: each.verb != "deploy", reversed(touches))
    return touch.verb == "observe" and bool(touch.waits) and touch not in since_deployment


def _trace_as_pulled(image: ImageSetting, context: JobContext) -> ImageSetting:
    """Return an image as another machine resolves it. That machine pulls the tag, even if the job has built it."""
    is_local = image.trace.kind == "build" and image.trace.text in map(remove_marks, context.actions.local_images)
    return replace(image, trace=Trace(kind="tag", text=image.trace.text)) if is_local else image


def find_image_part(key: str) -> str:
    """Return the part of an image that a key names: `digest`, `tag`, `image` for a name or reference, or ""."""
    last = key.replace("]", "").replace("[", ".").rsplit(".", 1)[-1].lower()
    is_of_image = "image" in key.lower()
    if last in {"digest", "imagedigest", "image_digest"} or (last in {"sha", "sha256"} and is_of_image):
        return "digest"
    if last in {"tag", "imagetag", "image_tag", "newtag"} or (last == "version" and is_of_image):
        return "tag"
    return "image" if last in {"repository", "imageref", "image_ref"} or last.endswith("image") else ""


def image_setting(command: Command, word: str, key: str, value: str, context: JobContext) -> ImageSetting | None:
    """Return the image that an assignment `key=value` sets, None if it sets something else."""
    value = value.strip().strip("'\"")
    part, at = find_image_part(key), command.locate_argument(word)
    if part == "digest":
        trace = digest_trace("" if value == "null" else value, context, command)
        return ImageSetting(key=str(key), form="digest", trace=trace, at=at)
    if part == "tag":
        if "@" in mask_references(value):
            trace = image_origin("x/x:" + value, context, command.files)
            return ImageSetting(key=str(key), form="digest", trace=trace, at=at)
        # An output such as `COMMIT@DIGEST` pins a chart that has no value for the digest.
        if is_reference(value) and (trace := digest_origin(value, context, command.files)).kind in SOUND:
            return ImageSetting(key=str(key), form="digest", trace=trace, at=at)
        return ImageSetting(key=str(key), form="tag", trace=Trace(kind="tag", text=remove_marks(value)[:300]), at=at)
    if part == "image":
        setting = reference_setting(command, word, key, value, context)
        is_name = key.lower().endswith("repository") and not any(split(value)[1:])
        return None if setting is None or (is_name and setting.trace.kind not in SOUND) else setting
    return None


def reference_setting(command: Command, word: str, key: str, value: str, context: JobContext) -> ImageSetting | None:
    """Return the image that a complete reference sets, None if it has neither tag nor digest."""
    _, tag, digest = split(value)
    if not (tag or digest or value.startswith("$")):
        return None
    trace = image_origin(value, context, command.files)
    return ImageSetting(key=str(key), form="reference", trace=trace, at=command.locate_argument(word))


def pulled_setting(command: Command, word: str, key: str, value: str, context: JobContext) -> ImageSetting | None:
    """Return the image that a platform pulls for a value, None only if it is empty. Unlike a name in a template, the value
    cannot get a tag later."""
    setting = reference_setting(command, word, key, with_default_tag(value), context)
    if setting is not None or not value:
        return setting
    is_tag = f"{value}:latest" in context.actions.pushed_references  # otherwise, its variable can contain a digest
    trace = Trace(kind="tag" if is_tag else "unknown", text=remove_marks(value)[:300])
    return ImageSetting(key=str(key), form="reference", trace=trace, at=command.locate_argument(word))


def assigned_images(
    command: Command, assignments: Iterable[str], context: JobContext, *, any_key: bool = False
) -> list[ImageSetting]:
    """Return the images that arguments of the form `key=value` set. `any_key`: each value is a reference."""
    images, read = [], pulled_setting if any_key else image_setting
    for word in assignments:
        key, equals, value = word.partition("=")
        if equals and (image := read(command, word, key, value, context)) is not None:
            images.append(image)
    return images


def referenced_images(command: Command, references: Iterable[str], context: JobContext) -> list[ImageSetting]:
    """Return the images that arguments with complete references set."""
    images = (pulled_setting(command, reference, "image", reference, context) for reference in references)
    return [image for image in images if image is not None]


def with_default_tag(reference: str) -> str:
    """Return the reference that a platform pulls: with `latest` if it has no tag, digest or variable that can hold one."""
    name, tag, digest = split(reference)
    last = name[mask_references(name).rfind("/") + 1 :]
    return reference if tag or digest or not name or "$" in last else f"{name}:latest"


def digest_trace(value: str, context: JobContext, command: Command) -> Trace:
    """Return the origin of a digest, which can follow a repository name."""
    if UNRESOLVED in value:
        return Trace(kind="unresolved", text=remove_marks(value)[:300])
    return digest_origin(value, context, command.files)
