"""List the entry points and settings files in a repository that may change the schema beside its migrations."""

import posixpath
import re
from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from pathlib import PurePosixPath
from typing import TYPE_CHECKING

from msgspec.structs import replace

from auditor.analysis.reconciliation import settings
from auditor.analysis.reconciliation.exemptions import hash_content
from auditor.analysis.reconciliation.shapes.migrations import list_schema_commands
from auditor.analysis.vocabulary.stages import names_production
from auditor.evidence.context import CollectContext, RepositoryRoot
from auditor.model.facts.reconciliation import Unaccounted
from auditor.model.place import At
from auditor.model.record import group_by
from auditor.readers.text.dockerfile import Instruction, is_dockerfile, parse_dockerfile, read_start
from auditor.readers.text.encoding import decode_text
from auditor.readers.text.files import Unreadable

if TYPE_CHECKING:
    from auditor.analysis.steps.files.workspace import Workspace

type _PathsByName = Mapping[str, list[str]]
_NOT_DEPLOYED = re.compile(r"(?:^|/)(?:\.[^/]+|docs?|e2e|examples?|fixtures|testdata|tests?)/")
"""Folders whose files count only if a build uses them."""
_NOWHERE = At(source="")
_BASE_SCRIPT = re.compile(r"(?:/(?:[\w.-]+/)*)?[\w-]+\.sh")
_VARIABLE = re.compile(r"""(?:^|\s)(\w+)(?:=|\s+(?=[^=]*$))("[^"]*"|\S*)""")


def list_source_items(
    place: RepositoryRoot, paths: Sequence[str], folders: Sequence[str], context: CollectContext
) -> Iterator[tuple[str, Unaccounted]]:
    """Yield the items of a repository. Each belongs to the nearest of `folders`, the IDs of its migration folders."""
    by_name = group_by(paths, posixpath.basename)
    below = defaultdict(list)  # a path -> the migration folders in it
    for folder in folders:
        for parent in (PurePosixPath(folder), *PurePosixPath(folder).parents):
            below[parent].append(folder)
    for path in paths:
        name = posixpath.basename(path)
        if not is_dockerfile(name) and settings.find_tool(name) is None:
            continue
        from auditor.analysis.reconciliation.objects import identify_items
        from auditor.analysis.steps.files.workspace import Workspace

        identity = f"{place.name}/{path}"
        item = Unaccounted(at=_NOWHERE, rule="migration", kind="file", name="", selectors=_list_selectors(path, paths))
        try:
            items = list(_list_in_file(path, item, by_name, Workspace((place.root,), context)))
        except (Unreadable, ValueError, TypeError) as error:
            at = context.mention(place.root / path, status=getattr(error, "reason", "it has an invalid instruction"))
            items = [replace(item, at=at, text=name)]
        for folder in next(filter(None, map(below.get, PurePosixPath(identity).parents)), ()):
            yield from identify_items(f"{folder.rstrip('/')}/", (replace(item, name=identity) for item in items))


def _list_selectors(path: str, paths: Sequence[str]) -> list[str]:
    """Return `Unaccounted.selectors` of a file whose path suggests that production does not use it, or else []."""
    folder = _NOT_DEPLOYED.search(path)
    if is_dockerfile(path):
        return [f"./{path}"] if folder or settings.is_for_other_stage(posixpath.basename(path)) else []
    if folder is None:
        return []
    return [path, *(f"./{each}" for each in paths if each.startswith(path[: folder.end()]) and is_dockerfile(each))]


def _list_in_file(path: str, item: Unaccounted, paths: _PathsByName, workspace: Workspace) -> Iterator[Unaccounted]:
    """Yield the items of a Dockerfile or settings file. Raises Unreadable, ValueError and TypeError."""
    if (document := workspace.document(path)) is None:
        return
    text, item = decode_text(document.data).text, replace(item, at=At(source=document.source, line=1))
    if not is_dockerfile(path):
        for each in settings.list_in_file(posixpath.basename(path), text, item):
            yield replace(each, selectors=[*each.selectors, path]) if each.selectors else each
        return
    lines = (number for number, line in enumerate(text.splitlines(), 1) if line.startswith(("CMD", "ENTRYPOINT")))
    start_at = replace(item.at, line=max(lines, default=1))
    for targets, instructions in _list_images(text):
        own = replace(item, selectors=[f"./{path}#{target}" for target in targets] or item.selectors)
        script = read_start({each.name: each.arguments for each in instructions})
        variables = [pair for each in instructions if each.name == "ENV" for pair in _VARIABLE.findall(each.arguments)]
        yield from settings.list_in_variables([("", script), *((key, it.strip('"')) for key, it in variables)], own)
        if copied := list(_list_copied_settings(path, instructions)):
            yield replace(own, text="COPY", known=hash_content(" ".join(copied)), selects=copied)
        if script:
            yield from _list_unknown(script, replace(own, at=start_at, name=path), instructions, paths, workspace)


def _list_images(text: str) -> Iterator[tuple[list[str], list[Instruction]]]:
    """Yield the targets that a build must select for each stage, and its instructions with those that it inherits.
    A stage that appears to be for production needs no target."""
    stages, inherited = parse_dockerfile(text).stages, dict[str, list[Instruction]]()
    for stage in stages:
        inherited[stage.name] = [*inherited.get(stage.base.lower(), ()), *stage.instructions]
        is_part = any(stage.name in map(str.lower, each.sources) for each in stages)
        is_target = stage is stages[-1] or names_production(stage.name) or not is_part
        targets = [stage.name, ""] if stage is stages[-1] else [stage.name]
        yield [] if is_target and not settings.is_for_other_stage(stage.name) else targets, inherited[stage.name]


def _list_copied_settings(path: str, instructions: list[Instruction]) -> Iterator[str]:
    """Yield the possible paths of the settings files that a Dockerfile copies under a name without another stage."""
    for words in (re.findall(r"[\w./-]+", each.arguments) for each in instructions if each.name in {"ADD", "COPY"}):
        for source in (each for each in words[:-1] if settings.find_tool(posixpath.basename(each)) is not None):
            is_renamed = settings.find_tool(posixpath.basename(words[-1])) is not None
            if not settings.is_for_other_stage(posixpath.basename(words[-1] if is_renamed else source)):
                yield from (posixpath.normpath(posixpath.join(each, source)) for each in ("", posixpath.dirname(path)))


def _skip_base_script(script: str, instructions: list[Instruction], paths: _PathsByName) -> str:
    """Return the command that an entry script of the base image starts. Without one, this script is the application."""
    program, _, rest = script.partition(" ")
    name = posixpath.basename(program)
    if not _BASE_SCRIPT.fullmatch(program) or any(list_schema_commands(name)) or name in paths:
        return script
    written = [each.arguments for each in instructions if each.name in {"ADD", "COPY", "RUN", "WORKDIR"}]
    if any(name in text or program.startswith(text.rpartition(" ")[2].strip('["]')) for text in written):
        return script
    return rest if re.match(r"[\w./]", rest) else f"{program.removesuffix('.sh')} {rest}"


def _list_unknown(
    script: str, item: Unaccounted, instructions: list[Instruction], paths: _PathsByName, workspace: Workspace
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
        same = paths.get(name, []) if "/" in path or name.endswith(".sh") else []
        near = [each for each in same if each.startswith(f"{folder}/")] or same
        with suppress(Unreadable):
            return next(filter(None, map(workspace.script, [*copied, *(near if len(near) == 1 else ())])), None)
        return None

    script = _skip_base_script(script, instructions, paths)
    start = Start(Script(script, lambda _: item.at), find_script, is_application=True, folder=folder)
    if steps := [each for each in list_steps(start, workspace) if each.effect != "forward"]:
        known = hash_content("\n".join(each.text for each in steps))
        yield replace(item, at=steps[0].at, command=steps[0].outline, known=known, is_unparsed=steps[0].is_unparsed)
