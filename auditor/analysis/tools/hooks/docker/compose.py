"""Determine the images that Docker Compose builds and pushes, from the Compose files of the repository."""

import posixpath
import re

from auditor.analysis.steps import options
from auditor.analysis.steps.context import JobContext
from auditor.analysis.steps.images.images import record_builds, record_push
from auditor.analysis.tools.hooks.docker.build_inputs import record_build_inputs
from auditor.analysis.tools.loading import find_options
from auditor.readers.shell.state import Command
from auditor.readers.text.files import Unreadable
from auditor.readers.text.images import split
from auditor.readers.text.yaml import Node, TextError, parse

OPTIONS = find_options("docker-compose")
FILES = ("compose.yaml", "compose.yml", "docker-compose.yml", "docker-compose.yaml")
_DEFAULT_TAG = re.compile(r"(?<=:)\$\{(\w+):?-[\w.-]+\}$")
_OVERRIDES = tuple(name.replace(".", ".override.") for name in FILES)


def record_images(command: Command, context: JobContext) -> bool:
    """Record `build` and `push` of Compose. Return whether the files name the images."""
    arguments, verb, names = _parse(command)
    built = _list_built_services(arguments, names, command, context) if verb in {"build", "push"} else {}
    services = _read_services(arguments, command, context) if built else []
    tags = [tag for name, service in services if built.get(name) for tag in list_build_tags(service)]
    images = [fill_image(image, command, context) for image in (*built.values(), *tags) if image]
    for build in (service.get("build") for name, service in services if verb == "build" and name in built):
        if build is not None:
            folder, file = build.text_at("context") or build.text_at() or ".", build.text_at("dockerfile")
            record_build_inputs(folder, file and f"{folder}/{file}", (), (), command.at, context)
    if verb == "build" and images:
        folders = _list_contexts(arguments, services, built, command, context)
        record_builds(command, images, context, pushes=arguments.has("--push"), folder=folders)
    for image in images if verb == "push" else ():
        record_push(command, image, context)
    return bool(images) or (verb == "build" and _has_no_build(arguments, names, command, context))


def _list_contexts(
    arguments: options.Options,
    services: list[tuple[str, Node]],
    built: dict[str, str],
    command: Command,
    context: JobContext,
) -> dict[str, str]:
    """Return the build context of each image without its tag, "" if its services have different ones. Paths start at the
    folder of the first file, and later files override earlier ones."""
    base = arguments.last("--project-directory") or posixpath.dirname("".join(arguments.all("-f", "--file")[:1]))
    folders, contexts = dict[str, str](), dict[str, str]()
    for name, service in services:
        if folder := service.text_at("build", "context") or service.text_at("build"):
            folders[name] = folder
    for name, service in services:
        default = "" if service.get("extends") is not None else "."
        folder = folders.get(name, default) and posixpath.join(base, context.fill(folders.get(name, default)))
        for reference in (built[name], *list_build_tags(service)) if built.get(name) else ():
            image = split(fill_image(reference, command, context))[0]
            contexts[image] = folder if contexts.get(image, folder) == folder else ""
    return contexts


def list_build_tags(service: Node) -> list[str]:
    """Return the references in `build.tags` of a service."""
    return [tag.text_at() for tag in service.children("build", "tags")]


def fill_image(image: str, command: Command, context: JobContext) -> str:
    """Replace the variables of the job in an image. The default of its tag does not apply if the script or the file
    `.env` sets the variable."""
    if (tag := _DEFAULT_TAG.search(image)) and tag[1] not in context.variables:
        try:
            is_stored = f"\n{tag[1]}=" in "\n" + (context.read_text(".env", command.files) or "")
        except Unreadable:
            is_stored = True
        image = image[: tag.start()] + (command.variable(tag[1]) or (f"${{{tag[1]}}}" if is_stored else tag[0]))
    return context.fill(image)


def _has_no_build(arguments: options.Options, names: list[str], command: Command, context: JobContext) -> bool:
    """Return whether the files define each of the named services, and none of them can have a build."""
    services = [pair for pair in _read_services(arguments, command, context, FILES + _OVERRIDES) if pair[0] in names]
    may_build = any(service.get(key) is not None for _, service in services for key in ("build", "extends"))
    is_complete = len(arguments.all("-f", "--file")) < 2 and {name for name, _ in services} == set(names)
    return bool(names) and is_complete and not may_build and not arguments.has("--with-dependencies")


def builds_services(command: Command, context: JobContext) -> bool:
    """Return whether `up` or `run` starts a service that only a build can provide: its image has no owner or tag."""
    arguments, verb, names = _parse(command)
    is_implicit = verb in {"run", "up"} and not arguments.has("--build", "--no-build")
    names = names[:1] if verb == "run" else names
    images = _list_built_services(arguments, names, command, context).values() if is_implicit else ()
    return any(set(image).isdisjoint("/:$") for image in images)


def list_started_images(command: Command, context: JobContext) -> list[str]:
    """Return the images of the services that `up` selects."""
    arguments, verb, names = _parse(command)
    services = _read_services(arguments, command, context) if verb == "up" else []
    return [service.text_at("image") for name, service in services if not names or name in names]


def _read_services(
    arguments: options.Options, command: Command, context: JobContext, defaults: tuple[str, ...] = FILES
) -> list[tuple[str, Node]]:
    try:
        texts = [context.read_text(name, command.files) for name in arguments.all("-f", "--file") or defaults]
        return [pair for text in texts for file in parse(text or "") for pair in file.pairs("services")]
    except TextError, Unreadable:
        return []


def _parse(command: Command) -> tuple[options.Options, str, list[str]]:
    """Return the options, the subcommand and the services of a command. The subcommand is "" unless it is Compose."""
    arguments = options.parse(command.words[1:], OPTIONS)
    if "build" in arguments.positional[: 1 if command.name == "docker-compose" else 2]:  # its `--pull` has no value
        arguments = options.parse(command.words[1:], OPTIONS - {"--pull"})
    words = ["compose", *arguments.positional] if command.name == "docker-compose" else arguments.positional
    return arguments, "".join(words[1:2]) if words[:1] == ["compose"] else "", words[2:]


def _list_built_services(
    arguments: options.Options, names: list[str], command: Command, context: JobContext
) -> dict[str, str]:
    """Return the image of each selected service with `build`, "" if it has no name. Later files override earlier ones."""
    services = _read_services(arguments, command, context)
    images = {name: service.text_at("image") for name, service in services if service.text_at("image")}
    return {
        name: images.get(name, "")
        for name, service in services
        if service.get("build") is not None and (name in names if names else service.get("profiles") is None)
    }
