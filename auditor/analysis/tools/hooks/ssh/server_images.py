"""Determine the images that Docker Compose starts on a server, from the Compose files of the repository."""

import re

from auditor.analysis.scope.first_party import is_well_known, official_images
from auditor.analysis.steps import options
from auditor.analysis.steps.context import JobContext
from auditor.analysis.steps.effects.deployments import referenced_images
from auditor.analysis.steps.files import manifests
from auditor.analysis.tools.hooks.docker import compose
from auditor.model.facts.actions import ImageSetting
from auditor.readers.shell.state import Command
from auditor.readers.text.files import Unreadable
from auditor.readers.text.images import split
from auditor.readers.text.references import mask_references
from auditor.readers.text.yaml import Node, TextError, parse

_MAX_DEPTH = 10
_PULL = re.compile(r"(?:docker|podman)(?: image)? pull ")
_OTHER_IMAGE = re.compile(r"(?i)digest|sha256:|^(?:docker|podman).* (?:--)?build(?: |$)")
_DIGEST = re.compile(r"(?i)digest|sha256:|@\$")
_VARIABLE = re.compile(r"\$(?:\{(\w+)(?::?[-?][^{}]*)?\}|(\w+))")


def find_images(
    arguments: options.Options, commands: list[Command], context: JobContext, *, is_built: bool
) -> list[ImageSetting]:
    """Return the images that `up` pulls, [] if the server builds the application. `commands` ends with that of Compose.
    `is_built`: the script builds the services that have `build`."""
    command = commands[-1]
    names = arguments.all("-f", "--file") or list(filter(None, command.variable("COMPOSE_FILE").split(":")))
    unknown = [manifests.unknown_setting([*names, *compose.FILES][0].rpartition("/")[2], command)]
    try:
        texts = _read_files(names, commands, context)
        services = [pair for text in texts for file in parse(text) for pair in file.pairs("services")]
    except TextError, Unreadable:
        services = []
    services = _select(services, arguments)
    named = {name: service.text_at("image") for name, service in services if service.text_at("image")}
    pulls = arguments.has("--no-build", "--pull") or any(
        each.name != "git" and "pull" in each.words for each in commands
    )
    built = {name for name, service in services if service.get("build") is not None}
    pulled = {name for name, image in named.items() if pulls or "/" in image or _is_replaced(image, arguments, command)}
    built -= set() if is_built else pulled
    references = [image for name, image in named.items() if name not in built]
    if built and not any(
        _is_pushed(image, context) or ("$" in image and not is_built and not is_product(image)) for image in references
    ):
        has_other_file = pulls and context.actions.publishes  # the server pulls images that this file does not name
        return [] if is_built or (all(map(is_product, references)) and not has_other_file) else unknown
    kept = _skip_pinned(references, names, commands, context)
    images = [each for image in kept for each in _resolve(image, arguments, command, context) or unknown]
    images += unknown if kept != references else []
    images += unknown if not services or any(name not in named and name not in built for name, _ in services) else []
    if unknown[0] not in images:
        return images
    if is_built and (built or not services):
        return []
    return [each for each in images if each != unknown[0] and not is_product(each.trace.text)] + unknown


def prefer_pulled(images: list[ImageSetting], commands: list[Command], context: JobContext) -> list[ImageSetting]:
    """Return the tags of `docker pull` if the files show no first-party image that starts, otherwise `images`. A script
    that builds, or can look up a digest, may start another image."""
    if any(each.trace.kind != "unknown" for each in images) or any(
        _OTHER_IMAGE.search(" ".join(each.words)) for each in commands if each.name != "echo"
    ):
        return images
    tasks = {word for each in commands if each.words[:2] == ["docker", "run"] for word in each.words}
    pulls = [(each, each.words[-1]) for each in commands if _PULL.match(" ".join(each.words[:4]))]
    return [
        image
        for command, name in pulls
        if "/" in name and _is_tagged(name) and not (is_product(name) or name in tasks)
        for image in referenced_images(command, [name], context)
    ] or images


def _skip_pinned(images: list[str], paths: list[str], commands: list[Command], context: JobContext) -> list[str]:
    """Return the images except those that an edit of a Compose file may replace with a digest, in the job or on the
    server. `paths`: the files that the command names."""
    actions, names = context.actions, {path.rpartition("/")[2] for path in paths or compose.FILES}
    texts = {path: text for path, text in actions.edited_texts.items() if path.rpartition("/")[2] in names}
    unread = [each.trace.text for edit in actions.edits if texts.get(edit.path, "") is None for each in edit.images]
    editors = (each.words for each in commands if each.name in {"sed", "yq"})
    unread += [" ".join(words) for words in editors if words[-1].rpartition("/")[2] in names]
    if any(map(_DIGEST.search, unread)):
        return []
    for text in texts.values():
        lines = [line.split("image:")[1] for line in (text or "").splitlines() if "image:" in line]
        if any(map(_DIGEST.search, lines)):
            remaining = {line.partition(" #")[0].strip("\"' ") for line in lines}
            images = [image for image in images if image in remaining]
    return images


def _is_pushed(image: str, context: JobContext) -> bool:
    return any(split(image)[0] in (*job.pushed_images, *(each.image for each in job.publishes)) for job in context.jobs)


def _select(services: list[tuple[str, Node]], arguments: options.Options) -> list[tuple[str, Node]]:
    """Return the services that `up` can start. Named services can depend on others."""
    names = set(arguments.positional[arguments.positional.index("up") + 1 :])
    known = {name for name, _ in services}
    for _ in range(_MAX_DEPTH if names else 0):
        selected = [pair for pair in services if pair[0] in names]
        needed = {name for _, service in selected for name in _list_dependencies(service)}
        if names <= known and (needed <= names or arguments.has("--no-deps")):
            return selected
        names |= needed
    return services


def _list_dependencies(service: Node) -> list[str]:
    """Return the services that start with a service. `*` stands for any service."""
    is_linked = any(service.get(key) is not None for key in ("extends", "links", "volumes_from"))
    if is_linked or any(service.text_at(key).startswith(("$", "service:")) for key in ("ipc", "network_mode", "pid")):
        return ["*"]
    return [name for name, _ in service.pairs("depends_on")] or service.texts_at("depends_on")


def _is_replaced(image: str, arguments: options.Options, command: Command) -> bool:
    """Return whether the script sets the name of an image to one that can be in a registry."""
    name = _fill(image, arguments, command)[0].partition(":")[0]
    return not image.startswith(name) and ("/" in name or "$" in name)


def _fill(image: str, arguments: options.Options, command: Command) -> tuple[str, bool]:
    """Return an image with the variables of the script, and whether it sets all of them."""
    file = (arguments.last("--env-file") or ".env").rpartition("/")[2]
    lines = [
        line for path, text in command.files.items() if path.rpartition("/")[2] == file for line in text.splitlines()
    ]
    values = {name.strip(): value.strip("\"' ") for name, _, value in (line.partition("=") for line in lines)}

    def find_value(match: re.Match[str]) -> str:
        name = match[1] or match[2]
        return command.variable(name) if name in command.exported or name in command.prefix else values.get(name, "")

    filled = _VARIABLE.sub(lambda match: find_value(match) or match[0], image[:500])
    return filled, filled != image and all(map(find_value, _VARIABLE.finditer(image)))


def _resolve(image: str, arguments: options.Options, command: Command, context: JobContext) -> list[ImageSetting]:
    """Return an image with the variables of the script, [] if a variable of the server can add a digest."""
    filled, is_set = _fill(image, arguments, command)
    is_set &= "@" in mask_references(filled)
    return referenced_images(command, [filled], context) if is_set or _is_tagged(filled) else []


def _read_files(paths: list[str], commands: list[Command], context: JobContext) -> list[str]:
    """Return the Compose files that the script has written, or else those of the repository. The end of a path on the
    server can be a path in the repository. Raises Unreadable."""
    folder = next((each.words[-1] for each in reversed(commands) if each.name == "cd"), "")
    written = {path.rpartition("/")[2]: text for path, text in commands[-1].files.items() if not text.startswith("$")}

    def read(*names: str) -> str:
        parts = [part for part in f"{folder}/{names[0]}".split("/")[:-1] if part not in {"", ".", "..", "~"}][-4:]
        files = [name.rpartition("/")[2] for name in names]
        places = ("/".join([*parts[start:], file]) for start in range(len(parts) + 1) for file in files)
        texts = (context.read_text(place, {}) for place in places)
        return next(filter(None, map(written.get, files)), "") or next(filter(None, texts), "")

    texts = list(map(read, paths)) or [read(*compose.FILES)]
    if not paths and any(each.name == "git" for each in commands):  # a clone also contains the default override
        texts.append(read(*(name.replace(".y", ".override.y") for name in compose.FILES)))
    return texts if any(texts) else [_read_copied_compose_file(context)]


def _read_copied_compose_file(context: JobContext) -> str:
    """Return the only Compose file that the job has copied to a server, whatever its name is there."""
    paths = {copy.source for copy in context.actions.server_copies if "compose" in copy.source.rpartition("/")[2]}
    return context.workspace.text(paths.pop(), {}) or "" if len(paths) == 1 else ""


def is_product(reference: str) -> bool:
    name = split(reference)[0]
    return name in official_images() or is_well_known(name)


def _is_tagged(reference: str) -> bool:
    """Return whether an image has no digest, and no variable can contain the whole reference or a digest."""
    has_tag = ":" in mask_references(reference).rpartition("/")[2]
    return "@" not in reference and "digest" not in reference.lower() and (has_tag or "$" not in reference)
