"""Record which files the commands of a script write."""

import re
from collections.abc import Mapping

from msgspec.structs import replace

from auditor.analysis.steps import options
from auditor.analysis.steps.commands.interpreting import interpret
from auditor.analysis.steps.context import JobContext, remove_marks
from auditor.analysis.steps.files import manifests
from auditor.analysis.steps.files.path_patterns import split_path
from auditor.analysis.steps.files.storage import JobFile, full_path
from auditor.analysis.steps.images.digest_origin import locate_file, written_origin
from auditor.analysis.steps.images.images import UNNAMED_BUILD, record_build
from auditor.model.facts.actions import Trace
from auditor.readers.shell.state import Command
from auditor.readers.text.images import split

MAX_FILES = 500
_WITH_FILES = frozenset({"cd", "cp", "docker", "mv", "podman", "rm", "touch"})
"""Programs whose operands are evaluated here."""
_UNPACK = r"(?:(?:bz|xz|z|zstd)?cat|[bg](?:un)?zip2?|(?:un)?(?:pigz|xz|zstd))(?: -[\w-]+)*"
_PIPED_FILE = re.compile(rf"\$\({_UNPACK} ([^|]+)\)")
_LAST_FILTER = re.compile(rf" \| {_UNPACK}\)$")
_STREAMS = ("/dev/", "${GITHUB_OUTPUT}", "${GITHUB_ENV}", "${GITHUB_STEP_SUMMARY}", "${GITHUB_PATH}")


def interpret_with_files(command: Command, context: JobContext) -> None:
    """Record the effects of a command, and the files that it writes."""
    actions, files = context.actions, context.actions.storage
    sboms, digest_files, setting_count = dict(actions.sboms), actions.digest_files, len(actions.image_settings)
    operands = [word for word in command.words[1:] if not word.startswith("-")] if command.name in _WITH_FILES else []
    if (
        command.name == "cd"
        and operands
        and (files.outside_folder or "$" in operands[0] or operands[0].startswith(("/", "~")))
    ):
        files.outside_folder = locate_file(operands[0], context)
    if command.name in {"docker", "podman"}:
        _note_archives(command, operands, context)
    elif command.name == "nix-build" or (command.name == "nix" and "build" in command.words):
        _note_build_result(command, context)
    elif files.build_results and command.name in {"mv", "rm"}:  # the target of the link is read-only
        files.build_results -= {locate_file(name, context) for name in operands}
    actions.digest_files = {}  # to see the files of this command, which can have the names of earlier ones
    interpret(command, context)
    written: dict[str, JobFile] = {}
    for name in command.writes:
        if not name.startswith(_STREAMS) and name != context.output_file:
            written[name] = JobFile(name=name)
    if actions.sboms:
        written |= {name: JobFile(name=name) for name, sbom in actions.sboms.items() if sboms.get(name) is not sbom}
    for name, kind in actions.digest_files.items():
        written[name] = JobFile(origin=written_origin(kind, command, context))
    actions.digest_files = digest_files | actions.digest_files
    if command.name == "touch":
        written |= {name: JobFile(text="") for name in operands if locate_file(name, context) not in files.by_path}
    elif command.name in {"cp", "mv"} and len(operands) == 2:
        written |= _copy_files(operands[0], operands[1], context)
    elif command.words[1:4] == ["edit", "set", "image"]:
        for setting in actions.image_settings[setting_count:]:
            files.edited_kustomizations[setting.at] = locate_file(".", context)
    for name, images in manifests.rendered_images(command, context).items():
        written[name] = JobFile(images=images)
    if written and len(files.by_path) < MAX_FILES:
        files.by_path |= {locate_file(name, context): file for name, file in written.items()}


def _note_build_result(command: Command, context: JobContext) -> None:
    """Record the link to the result of a Nix build, which can be the archive of an image."""
    if {"--dry-run", "--no-link", "--no-out-link"}.isdisjoint(command.words):
        link = options.parse(command.words[1:], frozenset({"-o", "--out-link"})).last("-o", "--out-link")
        context.actions.storage.build_results |= {locate_file(link or "result", context)}


def _note_archives(command: Command, operands: list[str], context: JobContext) -> None:
    """Record which builds of the run a command saves or loads."""
    actions, files = context.actions, context.actions.storage
    if "load" in operands[:2]:
        path = options.parse(command.words[1:], frozenset({"-i", "--input"})).last("-i", "--input")
        path = locate_file(path or _find_piped_file(command, context), context)
        if path in files.build_results:
            actions.current[UNNAMED_BUILD] = "nix"
        else:
            files.has_loaded_images = True
        loaded = files.archives.get(path, {})
        files.loaded_builds = files.loaded_builds | loaded if loaded else {}  # an unknown archive can replace them
    elif "save" in operands[:2]:
        words = command.words[command.words.index("save") + 1 :]
        for name in options.parse(words, frozenset({"-o", "--output", "--format", "--platform"})).positional:
            is_unnamed = UNNAMED_BUILD in actions.current and "/" not in name and not files.has_loaded_images
            local_name = name if name in actions.local_images else name.removesuffix(":latest")
            if actions.local_images.get(local_name, "(built)" if is_unnamed else "") == "(built)":
                files.saved_builds[name] = Trace(kind="build", job=context.identity, text=remove_marks(name))
                if local_name not in actions.local_images:
                    image, tag, _ = split(name)
                    record_build(context, image, [tag or "latest"], command.at, pushes=False)


def _find_piped_file(command: Command, context: JobContext) -> str:
    """Return the file in the standard input of a command, which can be decompressed. "" if it is unknown."""
    text = _LAST_FILTER.sub(")", command.stdin)
    if match := _PIPED_FILE.fullmatch(text):
        return match[1]
    names = (name for name, content in command.files.items() if content.strip() in {text, command.stdin})
    by_path = {locate_file(name, context): name for name in names}
    return by_path.popitem()[1] if len(by_path) == 1 else ""


def _copy_files(source: str, target: str, context: JobContext) -> dict[str, JobFile]:
    source_files = context.actions.storage.find(locate_file(source, context))
    is_folder = target.endswith(("/", ".")) or "*" in source
    return {f"{target}/{split_path(path)[-1]}" if is_folder else target: file for path, file in source_files.items()}


def finish_script(context: JobContext, texts: Mapping[str, str]) -> dict[str, str]:
    """Keep the texts of the files that a script wrote. Returns the texts without those of files that were written again
    under another spelling of their path."""
    files = context.actions.storage.by_path
    for path, file in files.items():
        if file.name in texts and (file.text is None or texts[file.name] != context.actions.files.get(file.name)):
            files[path] = replace(file, text=texts[file.name])
    return {name: text for name, text in texts.items() if not _is_replaced(name, text, files.get(full_path("", name)))}


def _is_replaced(name: str, text: str, file: JobFile | None) -> bool:
    """Return whether a later command wrote something else to a file."""
    if file is None:
        return False
    return file.origin is not None or file.images is not None or (file.name != name and file.text not in {text, None})
