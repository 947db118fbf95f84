"""Record what an image is built from: a remote context, base images, and the Git references in its Dockerfile."""

import re
from collections.abc import Iterable, Iterator
from contextlib import suppress

from msgspec.structs import replace

from auditor.analysis.steps.context import JobContext, remove_marks
from auditor.analysis.steps.files.workspace import join_path
from auditor.analysis.steps.inputs.git_references import describe_git_reference
from auditor.analysis.steps.inputs.packages import record_image_packages
from auditor.analysis.steps.inputs.sources import describe_address, describe_excess, describe_registry
from auditor.analysis.tools.matching import Call, find_tool, match_command
from auditor.model.facts.inputs import Input
from auditor.model.ids import repository_of
from auditor.model.place import At
from auditor.readers.shell.state import Command
from auditor.readers.text.dockerfile import Dockerfile, parse_dockerfile
from auditor.readers.text.files import Unreadable

MAX_ITEMS = 50
_REMOTE = ("https://", "http://", "git://", "git@", "ssh://", "github.com/")
_ARGUMENT = re.compile(r"""(?<!\S)(\w+)=["']?([^\s"']*)""")
_VARIABLE = re.compile(r"\$\{(\w+)(?::?-([^${}]*))?\}|\$(\w+)")
_ANY_TEXT = re.compile(r"\$\{\{.*?\}\}|\$\{.*?\}|\$\(.*\)|\$\w+")
_REFERENCE = re.compile(r"""(?:git\+|github:|(?<![\w/@.])github\.com/(?=\S{1,200}@))[^\s"';]+|(?<=ADD )\S+\.git\b\S*""")


def record_build_inputs(
    folder: str,
    file: str,
    arguments: Iterable[str],
    contexts: Iterable[str],
    at: At,
    context: JobContext,
    target: str | None = None,
) -> None:
    """Record the inputs of a build. `folder`: its context; `arguments`, `contexts`: its build arguments and further
    contexts, as `NAME=VALUE`; `target`: "" for the last stage, None if it is unknown."""
    actions, repository = context.actions, repository_of(context.identity)
    for source in (folder, *(each.partition("=")[2] for each in contexts)):
        if source.startswith("docker-image://"):
            actions.fetched.base_images.append((source.removeprefix("docker-image://"), at))
        elif found := describe_context(source, at, context):
            actions.inputs.append(found)
    local = folder.replace("{{defaultContext}}", ".").replace(".:", "./")
    _note_dockerfile(local, file, target, at, context)
    if (text := _read_dockerfile(local, file, context)) is None:
        actions.fetched.unlocated_builds.append(at)
        return
    actions.fetched.located_builds.add(at)
    dockerfile = parse_dockerfile(text)
    record_image_packages(dockerfile, folder, at, context)
    values = _read_arguments(dockerfile, arguments)
    images, references = _list_images(dockerfile), _list_references(dockerfile)
    if max(len(images), len(references)) > MAX_ITEMS:
        actions.inputs.append(describe_excess("code", "images or Git references of a Dockerfile", MAX_ITEMS, at))
    actions.fetched.base_images += [(image, at) for image in _list_pulled(images[:MAX_ITEMS], values, context)]
    for word in references[:MAX_ITEMS]:
        if (listed := describe_git_reference(_fill(word, values), repository, at)) and listed.origin == "ref":
            actions.inputs.append(replace(listed, type="package"))


def record_described_build(call: Call, at: At, context: JobContext) -> None:
    """Record the inputs of the build that a row describes, if there is one."""
    rule = call.rule
    folder, file = call.fill(rule.build_context), "".join(call.fill_words(rule.dockerfile))
    if folder or (file and not rule.build_context):
        record_build_inputs(folder or ".", file, call.fill_words(rule.build_args), (), at, context)
    elif rule.effect == "build" and at not in context.actions.fetched.located_builds:
        context.actions.fetched.unlocated_builds.append(at)


def find_uploaded_folder(command: Command, context: JobContext) -> str:
    """Return the folder that the client of a cloud uploads for a build, "" if several operands can be the folder."""
    tool = find_tool(command.words)
    if tool is None or len(operands := match_command(tool, command, context, tool.input_options).operands) > 1:
        return ""
    return "" if "--no-source" in command.words else "".join(operands) or "."


def list_possible_bases(context: JobContext) -> Iterator[Input]:
    """Yield the base images in all Dockerfiles of the repository, if a job builds an image from an unknown one."""
    fetched = context.actions.fetched
    deployments = (each.at for each in context.actions.touches if each.builds_image and each.command != "load")
    builds = [*fetched.unlocated_builds, *(at for at in deployments if at not in fetched.located_builds)]
    listed = {image for image, _ in fetched.base_images}
    for path in context.workspace.list_dockerfiles() if builds else ():
        with suppress(Unreadable):
            dockerfile = parse_dockerfile(context.workspace.text(path, {}) or "")
            for image in _list_pulled(_list_images(dockerfile), _read_arguments(dockerfile, ()), context):
                if image not in listed and (found := describe_registry("base", image, builds[0])).origin != "pinned":
                    yield replace(found, possible_dockerfile=path)


def _note_dockerfile(folder: str, file: str, target: str | None, at: At, context: JobContext) -> None:
    """Note the Dockerfile and the target of a build, with `*` for each variable."""
    for path in _list_paths(folder, file) if file != "-" and not folder.startswith(_REMOTE) else ():
        name = _ANY_TEXT.sub("*", remove_marks(context.find_own_path(context.resolve_path(path)) or ""))
        if "*" in name or context.workspace.path(name):
            suffixes = [""] if target is None else ["", "#" + _ANY_TEXT.sub("*", remove_marks(target)).lower()]
            context.actions.fetched.dockerfiles += [(at, f"./{name}{suffix}") for suffix in suffixes]


def _list_paths(folder: str, file: str) -> list[str]:
    """Return the paths at which a build looks for its Dockerfile."""
    return [file] if file else [join_path(folder, name) for name in ("Dockerfile", "Containerfile")]


def _read_dockerfile(folder: str, file: str, context: JobContext) -> str | None:
    """Return the Dockerfile of a build, "" if the repository has none for it, and None if its path is unknown."""
    with suppress(Unreadable):
        for path in _list_paths(folder, file):
            if "$" not in path and (text := context.read_text(path, context.actions.files)) is not None:
                return text
        is_elsewhere = folder.startswith(_REMOTE) or (file or folder) == "-"
        if is_elsewhere or (not file and context.workspace.folder(context.resolve_path(folder)) is not None):
            return ""
    return None


def _list_images(dockerfile: Dockerfile) -> list[str]:
    """Return the images and stages that a Dockerfile is based on or copies from."""
    return list(dict.fromkeys(source for stage in dockerfile.stages for source in stage.sources))


def _list_references(dockerfile: Dockerfile) -> list[str]:
    """Return the words of a Dockerfile that can be Git references."""
    texts = []
    for instruction in dockerfile.instructions:
        texts.append(f"{instruction.name} {instruction.arguments}")
        lines = (line for document in instruction.documents for line in document.split("\n"))
        texts += [line for line in lines if not line.lstrip().startswith("#")]
    return list(dict.fromkeys(word for text in texts for word in _REFERENCE.findall(text)))


def _read_arguments(dockerfile: Dockerfile, arguments: Iterable[str]) -> dict[str, str]:
    """Return the values of the build arguments of a Dockerfile."""
    passed = {name: value for name, equals, value in (each.partition("=") for each in arguments) if equals}
    values = dict[str, str]()
    declarations = " ".join(each.arguments for each in dockerfile.instructions if each.name == "ARG")
    for name, default in _ARGUMENT.findall(declarations)[:MAX_ITEMS]:
        values.setdefault(name, _fill(default, values | passed))
    return values | passed


def _list_pulled(images: Iterable[str], values: dict[str, str], context: JobContext) -> Iterator[str]:
    """Yield the images of a Dockerfile, except stages, official images and those that the job has built."""
    for image in dict.fromkeys(_fill(each, values) for each in images):
        is_built = not context.actions.local_images.keys().isdisjoint({image, f"{image}:latest"})
        if ("/" in image or image.startswith("${{")) and not is_built:
            yield image


def describe_context(source: str, at: At, context: JobContext) -> Input | None:
    """Return a remote build context as an input, None for a folder."""
    if not source.startswith(_REMOTE):
        return None
    address = f"https://{source}" if source.startswith("github.com/") else source
    found = describe_git_reference(address, repository_of(context.identity), at)
    return replace(found or describe_address("code", address, at), type="code")


def _fill(text: str, values: dict[str, str]) -> str:
    return _VARIABLE.sub(lambda found: values.get(found[1] or found[3]) or found[2] or found[0], text)[:1000]
