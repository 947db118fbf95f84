"""Name the packages of npm and PyPI that a job uploads, and those that it installs without a lock file or a hash."""

import json
import posixpath
import re
from collections.abc import Iterator
from contextlib import suppress
from itertools import pairwise

from auditor.analysis.steps import options
from auditor.analysis.steps.context import JobContext
from auditor.analysis.tools.matching import find_tool, match_command
from auditor.model.facts.actions import ANY_PACKAGE
from auditor.model.place import At
from auditor.readers.shell.state import Command
from auditor.readers.text.dockerfile import Dockerfile
from auditor.readers.text.files import Unreadable

_INSTALLING = frozenset({"add", "dlx", "i", "inject", "install", "pipx", "uvx"})
"""Subcommands and programs that take a package from a registry. Others, such as `uv run`, can name a local one."""
_PACKAGE = re.compile(r"((?:@[\w.-]+/)?\w[\w.-]*)(?:[\[<>=!~;@ ][^/]*)?")
_REQUIREMENT = re.compile(r"(?m)^ *(\w[^\s#]*)")
_INCLUDED = re.compile(r"(?m)^ *(?:-r|--requirement)[ =]*([^\s#]+)")
_MAX_FILES = 200
_LOCK_FOLDERS = (".", "..", "../..", "../../..")
_SEPARATOR = re.compile(r"&&|[;|]")


def record_packages(command: Command, context: JobContext, folder: str = ".") -> None:
    """Record what a package manager installs. `folder`: where it reads its files."""
    tool = None if _INSTALLING.isdisjoint([command.name, *command.words[1:4]]) else find_tool(command.words)
    if tool is None or not (tool.words("lock_files") or tool.words("package_files")):
        return
    call, lists = match_command(tool, command, context, tool.input_options), frozenset(tool.words("package_files"))
    words = pairwise(["", *call.fill_words(call.rule.installs)])
    written = [word for before, word in words if not options.may_be_value(word, before)]
    try:
        written += _list_requirements(folder, options.parse(command.words[1:], lists).all(*lists), context)
        if call.rule.installs and not written and tool.words("lock_files"):
            paths = (f"{parent}/{name}" for parent in _LOCK_FOLDERS for name in tool.words("lock_files"))
            # A lock file counts even if it is too large to read.
            if not any(context.workspace.path(context.resolve_path(_join(folder, path))) for path in paths):
                written += _list_dependencies(folder, context)
    except Unreadable:
        context.actions.fetched.packages.append(ANY_PACKAGE)
    found = filter(None, map(_PACKAGE.fullmatch, written))
    context.actions.fetched.packages += [_normalize(each[1]) for each in found]


def record_image_packages(dockerfile: Dockerfile, folder: str, at: At, context: JobContext) -> None:
    """Record what a Dockerfile installs. Its commands are taken to read the files of the build context `folder`."""
    scripts = (each.arguments for each in dockerfile.instructions if each.name == "RUN")
    for text in (part for script in scripts for part in _SEPARATOR.split(script)):
        if words := [word.strip("'\"") for word in text.rpartition(" -m ")[2].split()]:
            record_packages(Command(words, at), context, folder)


def list_own_packages(context: JobContext) -> Iterator[str]:
    """Yield the names that the current folder gives to its packages."""
    import tomllib

    try:
        with suppress(ValueError, LookupError, TypeError, RecursionError):
            yield _normalize(json.loads(_read(".", "package.json", context))["name"])
        with suppress(ValueError, LookupError, TypeError, RecursionError):
            settings = tomllib.loads(_read(".", "pyproject.toml", context))
            yield _normalize((settings.get("project") or settings["tool"]["poetry"])["name"])
    except Unreadable:
        yield ANY_PACKAGE


def _list_requirements(folder: str, names: list[str], context: JobContext) -> Iterator[str]:
    """Yield the requirements without a hash in files, and in the files that they include. Raises Unreadable."""
    for name in names:
        text = _read(folder, name, context)
        yield from () if "--hash=" in text else _REQUIREMENT.findall(text)
        included = (_join(posixpath.dirname(name), each) for each in _INCLUDED.findall(text))
        names += [each for each in included if each not in names and len(names) < _MAX_FILES]


def _list_dependencies(folder: str, context: JobContext) -> list[str]:
    with suppress(ValueError, AttributeError, TypeError, RecursionError):
        manifest = json.loads(_read(folder, "package.json", context))
        versions = manifest.get("dependencies", {}) | manifest.get("devDependencies", {})
        return [name for name, version in versions.items() if ":" not in version]  # such as `workspace:*`
    return []


def _read(folder: str, name: str, context: JobContext) -> str:
    """Return the text of a file, "" if it does not exist. Raises Unreadable."""
    return context.read_text(_join(folder, name), {}) or ""


def _join(folder: str, name: str) -> str:
    return posixpath.normpath(posixpath.join(folder, name))


def _normalize(name: str) -> str:
    """Return a name as PyPI compares it."""
    return re.sub(r"[-_.]+", "-", name).lower()[:200]
