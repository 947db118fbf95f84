"""Find the scripts of the repository on a server, from the copies of a job and the clones that a script updates."""

import posixpath
import re
from collections.abc import Iterable, Mapping
from fnmatch import fnmatchcase

from auditor.analysis.steps import options
from auditor.analysis.steps.commands import nested
from auditor.analysis.steps.context import JobContext, ServerCopy
from auditor.analysis.tools.loading import find_options, list_words
from auditor.model.ids import repository_of
from auditor.model.place import At
from auditor.readers.shell.state import Command, Script
from auditor.readers.text.references import mask_references

_UNCERTAIN = list_words("rsync", "selecting")
"""Options with which the paths do not show what is copied."""
_GIT_OPTIONS = frozenset({"--branch", "--depth", "-C", "-b", "-c"})
_HOME = re.compile(r"(?:\$HOME|\$\{HOME\}|/home/[^/]+)(?=/|$)")
_UPDATES_CLONE = re.compile(r"\bgit (?:-C \S+ )?(?:checkout|pull|reset)\b")
_FULL_PATH = re.compile(r"(?:~|\$HOME|\$\{HOME\})?/[\w./-]+")
_OWN_COMMIT = re.compile(r"^(?:HEAD|\$\{GITHUB_SHA\}|\$\{\{ ?github\.sha ?\}\}):")
_MAX_COPIES = 100


def record_copy_command(command: Command, context: JobContext) -> None:
    """Record the files that `scp` or `rsync` copies to a server."""
    arguments = options.parse(command.words[1:], find_options("ssh", "scp" if command.name == "scp" else "rsync"))
    *sources, target = arguments.positional or [""]
    end = mask_references(target).find(":")
    if end < 0 or arguments.has(*_UNCERTAIN):
        return
    host, folder, excluded = target[:end], target[end + 1 :], tuple(arguments.all("--exclude"))
    for source in sources:
        is_content = source.endswith("/") and command.name == "rsync"
        path = "." if source == "*" else source.removesuffix("*") + "." if source.endswith("/*") else source
        name = "" if is_content else posixpath.basename(path.rstrip("/"))
        is_renamed = name.endswith(".sh") and folder.endswith(".sh")
        copy = folder if is_renamed else posixpath.join(folder, name)
        record_copy(host, copy, posixpath.join(context.folder, path), context, excluded)


def record_copy(host: str, target: str, source: str, context: JobContext, excluded: tuple[str, ...] = ()) -> None:
    """Record that the path `target` on a server contains the file or folder `source` of the repository."""
    copies = context.actions.server_copies
    copies.append(ServerCopy(_remove_user(host), _resolve("~", target), posixpath.normpath(source), excluded))
    del copies[:-_MAX_COPIES]


class ServerFiles:
    """The files of the repository that one script on a server can read. `sent`: the input of the client, which can be
    the text of such a file. `written`: the files that the job has written."""

    def __init__(
        self, host: str, context: JobContext, *, sent: str = "", written: Mapping[str, str] | None = None
    ) -> None:
        self._written = context.actions.files if written is None else written
        self._context, self._sent, self._folder, self._followed = context, sent, "~", 0
        self._copies = [copy for copy in context.actions.server_copies if copy.host == _remove_user(host)]

    def find_script(self, path: str, earlier: list[Command], at: At) -> Script | None:
        """Return the script at a path on the server, after the commands `earlier`. `at`: the location of the client."""
        if self._sent == f"$(cat {path})":
            return self._context.find_script(path)
        clones, self._folder = _find_clones(self._folder, earlier[self._followed :])
        self._copies += [ServerCopy("", clone, ".") for clone in clones]
        self._followed, path = len(earlier), _resolve(self._folder, _OWN_COMMIT.sub("", path))
        for copy in reversed(self._copies[-_MAX_COPIES:]):
            if path == copy.target or path.startswith(f"{copy.target}/"):
                source = posixpath.normpath(copy.source + path.removeprefix(copy.target))
                if not _is_excluded(source, copy.excluded) and (script := self._read(source, at)):
                    return script
        repository = repository_of(self._context.identity).rpartition("/")[2]
        source = path.partition(f"/{repository}/")[2]  # `git clone` names its folder after the repository
        if self._copies:
            return None
        script = self._context.find_script(source) if source else self._find_updating_script(path)
        return script or self._find_installed_script(path)

    def _find_installed_script(self, path: str) -> Script | None:
        """Return the only script with the name of a full path whose comments, but not its commands, contain this path."""
        if not (path.startswith("/") and path.endswith(".sh")):
            return None
        workspace, name, found = self._context.workspace, posixpath.basename(path), []
        for file in [each for each in workspace.all_files() if posixpath.basename(each) == name][:_MAX_COPIES]:
            script = workspace.script(file)
            lines = [line for line in script.text.splitlines() if name in line] if script else []
            if all(line.lstrip().startswith("#") for line in lines) and path in _FULL_PATH.findall(" ".join(lines)):
                found.append(script)
        return found[0] if len(found) == 1 else None

    def _find_updating_script(self, path: str) -> Script | None:
        """Return the script at the end of a path if it updates a clone and names the folder at the start of the path."""
        parts = path.split("/")
        for index in range(max(len(parts) - 4, 2), len(parts)):
            script = self._context.find_script("/".join(parts[index:]))
            if script and _UPDATES_CLONE.search(script.text):
                folders = {_resolve("~", word) for word in _FULL_PATH.findall(script.text)}
                return script if "/".join(parts[:index]) in folders else None
        return None

    def _read(self, path: str, at: At) -> Script | None:
        text = self._written.get(path, "$")
        return self._context.find_script(path) if text.startswith("$") else nested.create_script(text, at)


def record_clones(host: str, commands: Iterable[Command], context: JobContext) -> None:
    """Record the clones that a script updates, for later scripts on the same server."""
    for clone in _find_clones("~", commands)[0]:
        record_copy(host, clone, ".", context)


def _find_clones(folder: str, commands: Iterable[Command]) -> tuple[list[str], str]:
    """Return the clones that commands update if they start in `folder`, and the folder in which they end."""
    clones = []
    for command in commands:
        if command.name in {"cd", "pushd", "popd"}:
            folder = _resolve(folder, command.words[-1] if command.words[1:] else "~")
        elif command.name == "git":
            arguments = options.parse(command.words[1:], _GIT_OPTIONS)
            own = _resolve(folder, arguments.last("-C"))
            if arguments.verb == "clone" and len(arguments.positional) == 3:
                clones.append(_resolve(own, arguments.positional[2]))
            elif arguments.verb in {"checkout", "pull", "reset"}:
                clones.append(own)
    return clones, folder


def _remove_user(host: str) -> str:
    return host[mask_references(host).rfind("@") + 1 :]


def _resolve(folder: str, path: str) -> str:
    """Return the full path. A variable at its beginning stands for a full path."""
    path = posixpath.normpath(path if path.startswith(("~", "$")) else posixpath.join(folder, path))
    return f"~{path[home.end() :]}" if (home := _HOME.match(path)) else path


def _is_excluded(path: str, patterns: Iterable[str]) -> bool:
    """Return whether a pattern of `rsync --exclude` may match a file."""
    names = (name for pattern in patterns for name in pattern.strip("{}").split(","))
    return any(fnmatchcase(f"/{path}/", f"*/{name.strip('/')}/*") for name in names)
