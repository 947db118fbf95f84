"""Note the files that a job extracts from an image or artifact in a registry, as downloads."""

import posixpath

from auditor.analysis.steps import options
from auditor.analysis.steps.commands.nested import skip_options
from auditor.analysis.steps.context import JobContext
from auditor.analysis.steps.inputs.fetched import Download
from auditor.analysis.steps.inputs.sources import describe_registry
from auditor.readers.shell.state import Command


def note_pulled_files(reference: str, target: str, command: Command, context: JobContext) -> None:
    """Note the files of an artifact. Their names are unknown, so they can replace any file in the folder `target`."""
    source = describe_registry("script", reference.removeprefix("oci://"), command.at)
    if source.origin == "pinned":
        return
    if (path := posixpath.normpath(target)) in {".", "-"}:
        context.actions.fetched.extracted.append((source.name, command.at))
    else:
        context.actions.fetched.downloads.append(Download(source, [path], folder=path))


def note_container_copy(command: Command, context: JobContext) -> None:
    """Note the containers of `docker create`, and the files that `docker cp` copies from them."""
    verb, *words = command.words[2 if command.words[1:2] == ["container"] else 1 :] or [""]
    created, operands = context.actions.fetched.created_containers, skip_options(words)
    if verb == "create" and operands:
        image = operands[0]
        if context.actions.local_images.keys().isdisjoint({image, f"{image}:latest"}):
            name = options.parse(words, frozenset({"--name"})).last("--name")
            created |= dict.fromkeys(filter(None, (name, command.output)), image)
    elif verb == "cp" and len(operands) == 2:
        container, _, path = operands[0].rpartition(":")
        if container in created:
            target = posixpath.basename(path) if operands[1] in {".", "./"} else operands[1]
            note_pulled_files(created[container], target, command, context)
