"""Actions that build, push and copy images."""

from collections.abc import Sequence

from msgspec import UNSET

from auditor.analysis.steps.context import remove_marks
from auditor.analysis.steps.credentials.leaked_secrets import is_for_browser, record_disclosure, secrets_in_word
from auditor.analysis.steps.effects import uploading
from auditor.analysis.steps.images.build_context import GIT_CONTEXT
from auditor.analysis.steps.images.images import record_build, record_publication
from auditor.analysis.steps.scripts.origins import Origin
from auditor.analysis.tools.hooks.docker import images
from auditor.collectors.github_actions.known_actions.step import ActionStep, mask_expressions
from auditor.model.facts.actions import Trace
from auditor.model.ids import repository_of
from auditor.readers.text.images import split


def _add_digest_outputs(step: ActionStep, image: str, *, image_id: bool = True, tags: Sequence[str] = ()) -> None:
    """Add the outputs of a build. `imageid` is the ID of the configuration, which no registry accepts as a digest.
    `tags`: all references that the step pushes, if they are known."""
    names = tuple(dict.fromkeys(remove_marks(split(tag)[0]) for tag in tags))
    text = f"{image}@digest" if image else "digest"
    step.outputs["digest"] = Origin(
        kind="build", job=step.context.identity, text=text, image=remove_marks(image), digest_of=names or UNSET
    )
    if image_id:
        step.outputs["imageid"] = Trace(kind="other", text="imageid")


def build_and_push(step: ActionStep) -> None:
    """Record `docker/build-push-action` and actions with the same inputs, as `docker buildx build` with these options."""
    if step.version == 1 and step.name == "docker/build-push-action":
        _build_and_push_v1(step)
        return
    destinations = [line.strip() for line in step.value("outputs").splitlines() if line.strip()]
    tags = step.items("tags")
    words = ["docker", "buildx", "build"]
    for option, values in (
        ("--tag", tags),
        ("--output", destinations),
        *((f"--{name}", step.value(f"{name}s").splitlines()) for name in ("build-arg", "build-context")),
        ("--attest", step.value("attests").splitlines()),
        ("--cache-to", step.value("cache-to").splitlines()),
        ("--platform", [",".join(step.items("platforms"))]),
        *((f"--{name}", [step.value(name)]) for name in ("call", "file", "provenance", "sbom", "target")),
    ):
        words += [word for value in values if value.strip() for word in (option, value.strip())]
    # If `tags` is set but results in no tag, the action fails before it pushes anything.
    if step.may_be_enabled("push") and (tags or "tags" not in step.inputs):
        words.append("--push")
    words.append(step.value("context", "."))
    command = step.command(words, at=step.input_location("tags" if tags else "outputs"))
    images.docker(command, step.context, folder=step.value("context") or GIT_CONTEXT)
    _record_build_arguments(step)
    build = step.context.actions.builds[-1]
    _add_digest_outputs(
        step,
        build.image if len({split(tag)[0] for tag in tags}) < 2 else "",
        tags=() if "name=" in step.value("outputs") else tags,
    )
    if not build.pushes and "type=oci" not in step.value("outputs"):  # a later push creates another manifest
        step.outputs["digest"] = Trace(kind="other", text="digest")
    step.outputs["metadata"] = step.outputs["digest"]


def _record_build_arguments(step: ActionStep) -> None:
    """Record secrets in build arguments, which the history of the image contains. The input `secrets` is safe."""
    for line in step.value("build-args").splitlines():
        for secret in secrets_in_word(line, step.context):
            if "KEY" in secret.upper() or not is_for_browser(line, secret):
                text = f"docker build --build-arg {line.strip().removeprefix('--build-arg ')}"
                record_disclosure(secret, "image", text, step.input_location("build-args"), step.context)


def _build_and_push_v1(step: ActionStep) -> None:
    """Record version 1, which pushes by default and has separate inputs for registry, repository and tags."""
    registry = step.value("registry")
    image = f"{registry}/{step.value('repository')}" if registry else step.value("repository")
    tags = step.items("tags")
    if step.may_be_enabled("tag_with_ref"):
        folders = [start.ref.removeprefix("refs/").partition("/")[0] for start in step.starts] or ["heads"]
        tags += sorted({{"tags": "{{version}}", "pull": "pr-{{number}}"}.get(name, "{{branch}}") for name in folders})
    if step.may_be_enabled("tag_with_sha"):
        tags.append("sha-{{sha}}")
    words = ["docker", "build", *(word for tag in tags or ["latest"] for word in ("--tag", f"{image}:{tag}"))]
    if step.may_be_enabled("push", default=True):
        words.append("--push")
    command = step.command(words, at=step.input_location("tags" if tags else "repository"))
    images.docker(command, step.context, folder=step.value("path") or ".")
    _record_build_arguments(step)


def bake(step: ActionStep) -> None:
    """Record `docker/bake-action`. Its images are in a bake file, unless `set` contains them: `*.tags=NAME:TAG`."""
    settings = [line.strip().partition("=") for line in step.value("set").splitlines()]
    tags = [value.strip() for key, _, value in settings if key.strip().endswith((".tags", ".tags+"))]
    pushes = step.may_be_enabled("push") or any(
        (key.strip().endswith((".output", ".output+")) and ("push=true" in value or "type=registry" in value))
        or (key.strip().endswith(".push") and value.strip() != "false")
        for key, _, value in settings
    )
    if tags or not pushes:
        words = ["docker", "buildx", "build", *(word for tag in tags for word in ("--tag", tag))]
        words += [f"--{name}={step.value(name)}" for name in ("provenance", "sbom") if step.value(name)]
        images.docker(step.command([*words, "--push"] if pushes else words), step.context)
    else:
        folder = step.first_value("workdir", "source")
        files = step.items("files") or ([] if folder in {"", "."} else ["docker-bake.hcl"])
        words = [f"--file={folder}/{name}" if folder not in {"", "."} else f"--file={name}" for name in files]
        words += [*(f"--set={key}={value}" for key, _, value in settings), *step.items("targets")]
        images.docker(step.command(["docker", "buildx", "bake", "--push", *words]), step.context)
    for key, _, value in settings:
        if key.strip().endswith((".cache-to", ".cache-to+")):
            uploading.record_cache_export(step.context, value.strip(), "docker", step.input_location("set"))
    step.outputs["metadata"] = Trace(kind="build" if pushes else "other", job=step.context.identity, text="metadata")


def _list_references(step: ActionStep, image: str) -> list[str]:
    """Return the references for the actions of Red Hat. An item of `tags` is a tag of the image, or a whole reference."""
    tags = step.items("tags") or ["latest"]
    return [tag if not image or ":" in mask_expressions(tag) else f"{image}:{tag}" for tag in tags]


def build_with_buildah(step: ActionStep) -> None:
    """Record `redhat-actions/buildah-build`, which does not push. Its outputs repeat its inputs."""
    names = _list_references(step, step.value("image"))
    words = ["buildah", "build", *(word for name in names for word in ("--tag", name))]
    words += [f"--file={name}" for name in step.items("containerfiles") or step.items("dockerfiles")]
    words += [f"--build-arg={line.strip()}" for line in step.value("build-args").splitlines()]
    command = step.command(words, at=step.input_location("image", "tags"))
    images.docker(command, step.context, folder=step.value("context") or ".")
    _record_build_arguments(step)
    step.values |= {"image": step.value("image"), "tags": " ".join(step.items("tags") or ["latest"])}


def push_to_registry(step: ActionStep) -> None:
    """Record `redhat-actions/push-to-registry`, which pushes an image that an earlier step built."""
    registry, image = step.value("registry").rstrip("/"), step.value("image")
    references = _list_references(step, f"{registry}/{image}" if registry and image else image)
    for reference in references:
        step.context.actions.local_images.setdefault(reference, "(built)")
        images.docker(step.command(["podman", "push", reference], at=step.input_location("tags")), step.context)
    _add_digest_outputs(step, split(references[0])[0], image_id=False)
    if file := step.value("digestfile"):
        step.write_digests(file)
    if step.value("sigstore-private-key"):
        reason = "`push-to-registry` signs the image with `sigstore-private-key`, which is not evaluated"
        step.context.mark_unknown(("signs",), reason, step.at, "Sign the digest with `cosign sign` in a later step.")


def build_for_nais(step: ActionStep) -> None:
    """Record `nais/docker-build-push`, which builds, pushes, signs and attests an image for a team."""
    repository = repository_of(step.context.identity).rpartition("/")[2]
    suffix = f"-{step.value('image_suffix')}" if step.value("image_suffix") else ""
    image, tag = f"{step.value('team', 'nais')}/{repository}{suffix}", step.value("tag", "{{date}}-{{sha}}")
    pushes = step.may_be_enabled("push_image", default=True)
    record_build(step.context, image, [tag], step.at, pushes=pushes)
    if pushes and step.may_be_enabled("salsa", default=True):
        reason = f"`{step.name}` signs and attests the image with a key of its platform, which is not evaluated"
        step.context.mark_unknown(("signs", "attests"), reason, step.at, "Check the image with the source `registry`.")
    _record_build_arguments(step)
    _add_digest_outputs(step, image, image_id=False)
    step.outputs["image"] = step.outputs["tag"] = Trace(kind="tag", text=f"{image}:{tag}")


def build_for_openshift(step: ActionStep) -> None:
    """Record `bcgov/action-builder-ghcr`, which pushes `ghcr.io/OWNER/REPOSITORY/PACKAGE`. By default, the tag is the
    number of the pull request."""
    repository = repository_of(step.context.identity).lower()
    image = f"ghcr.io/{repository}/{step.value('image', step.value('package')).lower()}"
    words = ["docker", "buildx", "build", "--push"]
    for tag in step.items("tags") or ["{{number}}"]:
        words += ["--tag", f"{image}:{tag}"]
    images.docker(step.command(words, at=step.input_location("package")), step.context)
    _record_build_arguments(step)
    _add_digest_outputs(step, image, image_id=False)


def build_dev_container(step: ActionStep) -> None:
    """Record `devcontainers/ci`. By default, it pushes only for the event `push`."""
    image, mode = step.value("imagename"), step.value("push", "filter")
    events = step.items("eventfilterforpush") or ["push"]
    refs = step.items("reffilterforpush")
    starts = [
        start for start in step.starts if not refs or any("$" in ref or ref.startswith(start.ref) for ref in refs)
    ]
    is_selected = not step.starts or any(start.event in events or "$" in "".join(events) for start in starts)
    pushes = mode != "never" and (mode != "filter" or is_selected)
    tags = step.items("imagetag") or ["latest"]
    at, defaulted = step.input_location("imagename"), "imagetag" not in step.inputs
    record_build(step.context, image, tags, at, pushes=bool(image) and pushes, defaulted=defaulted)


def create_manifest(step: ActionStep) -> None:
    """Record an action that joins the images of several platforms, as `docker buildx imagetools create` does."""
    joined = len(step.items("sources")) > 1
    pushes = step.is_enabled("push", default=True) and not step.is_enabled("dry-run")
    for tag in step.items("tags") if pushes else []:
        name, label, _ = split(tag)
        at = step.input_location("tags")
        record_publication(
            step.context, name, label or "latest", at, by="promotion", defaulted=not label, joined=joined
        )
    step.outputs["digest"] = Trace(kind="promotion", job=step.context.identity, text="digest")
