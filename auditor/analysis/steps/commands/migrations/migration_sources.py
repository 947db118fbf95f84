"""Determine the direction of a migration that runs on a server or in an image, from its source in the repository."""

import json
import posixpath
import re
import shlex
from collections.abc import Iterable

from msgspec.structs import replace

from auditor.analysis.steps.commands import launchers, nested
from auditor.analysis.steps.commands.migrations import migration_names, migrations
from auditor.analysis.steps.commands.migrations.migration_libraries import (
    is_forward_release_call,
    only_migrates_forward,
)
from auditor.analysis.steps.commands.migrations.wipes import WipingVerbs, attach_wipe
from auditor.analysis.steps.context import Actions, JobContext
from auditor.analysis.steps.scripts import tasks
from auditor.readers.shell.state import Command, Script
from auditor.readers.text.dockerfile import START, is_dockerfile, parse_dockerfile, read_start
from auditor.readers.text.files import Unreadable
from auditor.readers.text.images import split
from auditor.readers.text.word_lists import WordLists

_MAX_LEVELS = 5
_MAX_PACKAGES = 200
_LISTS = WordLists(__file__, "migrations.yaml")
_FORWARD, _NEUTRAL = _LISTS.words("forward_verbs"), _LISTS.words("neutral_programs")
_PACKAGE_MANAGERS = frozenset({"bun", "npm", "pnpm", "yarn"})
_COMPILED = re.compile(r"(?:.*/)?(?:build|dist|out)/(.+)\.([cm]?)js")
REVERTS = re.compile(r"(?i)(?<![a-z])(?:down|drop|reset|revert|rollback|truncate|undo)(?![a-z])")
_DEFAULT = re.compile(r"""\$\{[A-Za-z_]\w*:?[-=]["']?([\w:-]+)""")


def goes_forward(subcommands: str) -> bool:
    """Return whether all subcommands are known to apply only new migrations."""
    return _FORWARD.issuperset(subcommands.split())


def is_compiled(path: str) -> bool:
    """Return whether a path names JavaScript in the output folder of a build."""
    return _COMPILED.fullmatch(path) is not None


def find_text_direction(text: str, client: Command, context: JobContext) -> str | None:
    """Return the subcommands of the migration tools in a shell command, None if they are unknown."""
    return _Sources(client, context).read(text)


def find_image_direction(image: str, command: Command, context: JobContext) -> str | None:
    """Return the subcommands in the default command of an image. The image must be named after migrations, like exactly
    one Dockerfile or stage in the repository."""
    name = split(image)[0]
    if not migration_names.mentions_migration(name.rpartition("/")[2]) or name.endswith("migrate/migrate"):
        return None
    try:
        paths = filter(is_dockerfile, context.workspace.all_files())
        stages = [(path, each) for path in paths for each in _list_starts(path, context.workspace.text(path, {}) or "")]
        text = read_start(stages[0][1]) if len(stages) == 1 else ""
    except Unreadable, ValueError, TypeError, RecursionError:
        return None
    return _Sources(command, context, posixpath.dirname(stages[0][0])).read(text) if text else None


def _list_starts(path: str, text: str) -> list[dict[str, str]]:
    """Return `ENTRYPOINT` and `CMD` of each stage for migrations, including those that it inherits."""
    stages, starts, last = parse_dockerfile(text).stages, dict[str, dict[str, str]](), list[dict[str, str]]()
    for stage in stages:
        own = {each.name: each.arguments for each in stage.instructions if each.name in START}
        last = [starts.get(stage.base.lower(), {}) | own]
        starts[stage.name] = last[0]
    folder, name = posixpath.split(path)
    if migration_names.mentions_migration(posixpath.basename(folder) if name == "Dockerfile" else name):
        return last
    copied = {source.lower() for stage in stages for each in stage.instructions for source in each.sources}
    named = {name: start for name, start in starts.items() if migration_names.mentions_migration(name)}
    return [start for name, start in named.items() if start or name not in copied]


def _check_defaults(text: str) -> None:
    """Raise ValueError if the direction is the default of a variable, which the server or container can set."""
    if not _FORWARD.isdisjoint(_DEFAULT.findall(text)):
        raise ValueError(text)


class _Sources:
    """Follows the scripts and tasks of one migration. It records nothing in the job."""

    def __init__(self, client: Command, context: JobContext, folder: str = "") -> None:
        """`folder`: its scripts can be called by their names alone, as in an image."""
        self._client = replace(client, conditional=False, on_failure=set(), files={})
        self._job, self._context, self._folder = context.actions, replace(context, actions=Actions()), folder
        self._texts = list[str]()

    def read(self, text: str) -> str | None:
        """Return the subcommands that a shell command runs. A branch that reverts makes them unknown."""
        actions = self._context.actions
        actions.evaluated_commands = self._job.evaluated_commands
        try:
            verbs = self._read_script(text, "", 0)
            _check_defaults("\n".join(self._texts))
        except Unreadable, ValueError, RecursionError:
            verbs = [None]
        self._job.evaluated_commands = actions.evaluated_commands
        if None in verbs or not verbs:
            return None
        wipe = next((each.wipe for each in verbs if isinstance(each, WipingVerbs)), "")
        subcommands = dict.fromkeys(each for each in verbs if each and not isinstance(each, WipingVerbs))
        return attach_wipe(" ".join(subcommands), wipe)

    def _find(self, paths: Iterable[str]) -> str:
        """Return the only file that ends with one of the paths, or with which one ends. Return "" if there is none."""
        ends = [f"/{posixpath.normpath(path).lstrip('/')}" for path in paths]
        files = [f"/{name}" for name in self._context.workspace.all_files()]
        found = [name for name in files if any(name.endswith(end) or end.endswith(name) for end in ends)]
        own = [name for name in found if self._folder and name.startswith(f"/{self._folder}/")]
        return (own or found)[0][1:] if len(own or found) == 1 else ""

    def _find_script(self, path: str, *_: object) -> Script | None:
        found = self._find([path])
        script = self._context.workspace.script(found) if found else None
        self._texts += [script.text] if script is not None else []
        return script

    def _read_script(self, text: str, folder: str, level: int) -> list[str | None]:
        if level > _MAX_LEVELS:
            return [None]
        verbs = list[str | None]()
        self._texts.append(text)
        for command in nested.evaluate_script(self._client, text, self._context, self._find_script):
            found = self._read_command(command, folder, level)
            is_forward = all(goes_forward(each or "") for each in found)
            verbs += found if is_forward or not command.conditional else [None]
        return verbs

    def _read_command(self, command: Command, folder: str, level: int) -> list[str | None]:
        if command.name in _PACKAGE_MANAGERS and (scripts := self._list_package_scripts(command, folder)):
            found = [self._read_script(text, each, level + 1) for each, text in scripts]
            is_forward = all(verbs and _FORWARD.issuperset(" ".join(map(str, verbs)).split()) for verbs in found)
            return found[0] if is_forward or all(verbs == found[0] for verbs in found) else [None]
        command = launchers.started_program(command) or command
        is_installed = migration_names.mentions_migration(command.name) and not command.words[1:]
        if is_installed and "overlays/" in (overlay := self._find([f"overlays/bin/{command.name}"])):  # of Elixir
            return self._read_script(shlex.join(["sh", overlay]), "", level + 1)
        touches = self._context.actions.touches
        touches.clear()
        if command.name in migrations.CLIENTS and REVERTS.search(" ".join([*command.words, command.stdin])):
            return [None]
        if migrations.record_migration(command, self._context) and (touches or migrations.only_migrates(command.name)):
            if not touches and command.name in migrations.CLIENTS:  # its SQL was not understood
                return [None]
            wipes = [f"{touch.tool} {touch.wipe}" for touch in touches if touch.wipe]
            verbs = (None if touch.unlisted_option else touch.command for touch in touches)
            return [*verbs, *(attach_wipe(wipe, wipe) for wipe in wipes)]
        if path := tasks.find_script_path(command):
            found_path = self._find_source(path, folder)
            return ["up" if found_path and only_migrates_forward(found_path, command, self._context) else None]
        if command.words[1:-1] == ["eval"]:
            return ["up" if is_forward_release_call(command.words[2], self._context.workspace) else None]
        if command.name in _NEUTRAL or command.words[:2] == ["command", "-v"]:
            return []
        if self._folder and "/" not in command.words[0] and self._find([command.name]).startswith(f"{self._folder}/"):
            return self._read_script(shlex.join(["sh", self._find([command.name]), *command.words[1:]]), "", level + 1)
        return [None]

    def _find_source(self, path: str, folder: str) -> str:
        """Return the file of a script in the repository. For compiled JavaScript, return its source."""
        if folder and self._context.workspace.path(posixpath.join(folder, path)):
            return posixpath.join(folder, path)
        if compiled := _COMPILED.fullmatch(path):
            return self._find(f"{compiled[1]}.{compiled[2]}{suffix}" for suffix in ("js", "ts"))
        return self._find([path])

    def _list_package_scripts(self, command: Command, folder: str) -> list[tuple[str, str]]:
        """Return the folder and the commands of each package that defines a script. The package in `folder` comes alone.
        Raises Unreadable and ValueError."""
        if command.words[1:2] == ["run"]:  # the selection of a workspace can follow
            command = replace(command, words=[command.words[0], *command.words[2:]])
        name, *arguments = [word for word in launchers.own_arguments(command) if word not in {"--", "run"}] or [""]
        paths = [path for path in self._context.workspace.all_files() if posixpath.basename(path) == "package.json"]
        if len(paths) > _MAX_PACKAGES:
            raise ValueError(len(paths))
        found = {}
        for path in paths:
            settings = json.loads(self._context.workspace.text(path, {}) or "{}")
            scripts = settings.get("scripts") if isinstance(settings, dict) else None
            if isinstance(scripts, dict) and name in scripts:
                own = f"{scripts[name]} {shlex.join(arguments)}"
                lines = [scripts.get(f"pre{name}", ""), own, scripts.get(f"post{name}", "")]
                found[posixpath.dirname(path) or "."] = "\n".join(map(str, lines))
        is_own = folder in found and launchers.own_arguments(command) == command.words[1:]
        others = [each for each in found.items() if each[0] != folder or each[1] not in self._texts]  # not the caller
        return [(folder, found[folder])] if is_own else others
