"""List the entry points and settings files in a repository that may change the schema beside its migrations."""

import posixpath
import re
from collections.abc import Iterator, Sequence
from contextlib import suppress
from typing import TYPE_CHECKING

from msgspec.structs import replace

from auditor.analysis.reconciliation import settings
from auditor.analysis.reconciliation.exemptions import hash_content
from auditor.analysis.reconciliation.shapes.migrations import list_schema_commands
from auditor.analysis.vocabulary.stages import names_production
from auditor.evidence.context import CollectContext, RepositoryRoot
from auditor.model.facts.reconciliation import Unaccounted
from auditor.model.place import At
from auditor.readers.text.dockerfile import Instruction, parse_dockerfile, read_start
from auditor.readers.text.encoding import decode_text
from auditor.readers.text.files import Unreadable

if TYPE_CHECKING:
    from auditor.analysis.steps.files.workspace import Workspace

_DOCKERFILE = re.compile(r"(?i)(?:[\w.-]+\.)?(?:docker|container)file(?:[.-](?!dockerignore$|md$)[\w.-]+)?")
_NOT_DEPLOYED = re.compile(r"(?:^|/)(?:\.[^/]+|docs?|e2e|examples?|fixtures|testdata|tests?)/")
_BASE_SCRIPT = re.compile(r"(?:/(?:[\w.-]+/)*)?[\w-]+\.sh")
_VARIABLE = re.compile(r"""(?:^|\s)(\w+)(?:=|\s+(?=[^=]*$))("[^"]*"|\S*)""")


def list_source_items(
    place: RepositoryRoot, paths: Sequence[str], folders: Sequence[str], context: CollectContext
) -> Iterator[tuple[str, Unaccounted]]:
    """Yield the items of a repository. Each belongs to the nearest of `folders`, the IDs of its migration folders."""
    for path in paths:
        name = posixpath.basename(path)
        is_read = _DOCKERFILE.fullmatch(name) or settings.find_tool(name) is not None
        if not is_read or _NOT_DEPLOYED.search(path) or settings.is_for_other_stage(name):
            continue
        from auditor.analysis.reconciliation.objects import identify_items
        from auditor.analysis.steps.files.workspace import Workspace

        identity = f"{place.name}/{path}"
        try:
            items = list(_list_in_file(path, paths, Workspace((place.root,), context)))
        except (Unreadable, ValueError, TypeError) as error:
            at = context.mention(place.root / path, status=getattr(error, "reason", "it has an invalid instruction"))
            items = [Unaccounted(at=at, rule="migration", kind="file", name="", text=name)]
        shared = {folder: len(posixpath.commonpath([folder, identity])) for folder in folders}
        for folder in (each for each in folders if shared[each] == max(shared.values())):
            yield from identify_items(f"{folder.rstrip('/')}/", (replace(item, name=identity) for item in items))


def _list_in_file(path: str, paths: Sequence[str], workspace: Workspace) -> Iterator[Unaccounted]:
    """Yield the items of a Dockerfile or settings file. Raises Unreadable, ValueError and TypeError."""
    if (document := workspace.document(path)) is None:
        return
    name, text = posixpath.basename(path), decode_text(document.data).text
    item = Unaccounted(at=At(source=document.source, line=1), rule="migration", kind="file", name="")
    found = [] if _DOCKERFILE.fullmatch(name) else list(settings.list_in_file(name, text))
    for instructions in _list_images(text) if _DOCKERFILE.fullmatch(name) else ():
        script = read_start({each.name: each.arguments for each in instructions})
        variables = [pair for each in instructions if each.name == "ENV" for pair in _VARIABLE.findall(each.arguments)]
        found += settings.list_in_variables([("", script), *((key, value.strip('"')) for key, value in variables)])
        lines = (number for number, line in enumerate(text.splitlines(), 1) if line.startswith(("CMD", "ENTRYPOINT")))
        at = replace(item.at, line=max(lines, default=1))
        if script:
            yield from _list_unknown(script, replace(item, at=at, name=path), instructions, paths, workspace)
    for key, value, line in found:
        yield replace(item, at=replace(item.at, line=line), text=key, known=hash_content(value), is_setting=True)


def _list_images(text: str) -> Iterator[list[Instruction]]:
    """Yield the instructions of each stage that production can run, with those that it inherits."""
    stages, inherited = parse_dockerfile(text).stages, dict[str, list[Instruction]]()
    for stage in stages:
        inherited[stage.name] = [*inherited.get(stage.base.lower(), ()), *stage.instructions]
        is_part = any(stage.name in map(str.lower, each.sources) for each in stages)
        is_target = stage is stages[-1] or names_production(stage.name) or not is_part
        if is_target and not settings.is_for_other_stage(stage.name):
            yield inherited[stage.name]


def _skip_base_script(script: str, instructions: list[Instruction], paths: Sequence[str]) -> str:
    """Return the command that an entry script of the base image starts. Without one, this script is the application."""
    program, _, rest = script.partition(" ")
    name = posixpath.basename(program)
    if not _BASE_SCRIPT.fullmatch(program) or any(list_schema_commands(name)) or name in map(posixpath.basename, paths):
        return script
    written = [each.arguments for each in instructions if each.name in {"ADD", "COPY", "RUN", "WORKDIR"}]
    if any(name in text or program.startswith(text.rpartition(" ")[2].strip('["]')) for text in written):
        return script
    return rest if re.match(r"[\w./]", rest) else f"{program.removesuffix('.sh')} {rest}"


def _list_unknown(
    script: str, item: Unaccounted, instructions: list[Instruction], paths: Sequence[str], workspace: Workspace
) -> Iterator[Unaccounted]:
    """Yield the item of a Dockerfile if a command of its entry point neither migrates forward nor is listed."""
    from auditor.analysis.reconciliation.commands import Start, list_steps
    from auditor.readers.shell.state import Script

    folder = posixpath.dirname(item.name)
    copies = (re.findall(r"[\w./-]+", each.arguments) for each in instructions if each.name in {"ADD", "COPY"})
    sources = {posixpath.basename(words[1]): words[0] for words in copies if len(words) == 2}

    def find_script(path: str) -> Script | None:
        name = posixpath.basename(path)
        copied = [posixpath.normpath(f"{each}/{sources.get(name, name)}") for each in (folder or ".", ".")]
        same = (
            [each for each in paths if posixpath.basename(each) == name] if "/" in path or name.endswith(".sh") else []
        )
        near = [each for each in same if each.startswith(f"{folder}/")] or same
        with suppress(Unreadable):
            return next(filter(None, map(workspace.script, [*copied, *(near if len(near) == 1 else ())])), None)
        return None

    script = _skip_base_script(script, instructions, paths)
    start = Start(Script(script, lambda _: item.at), find_script, is_application=True, folder=folder)
    if steps := [each for each in list_steps(start, workspace) if each.effect != "forward"]:
        known = hash_content("\n".join(each.text for each in steps))
        yield replace(item, at=steps[0].at, command=steps[0].outline, known=known, is_unparsed=steps[0].is_unparsed)
