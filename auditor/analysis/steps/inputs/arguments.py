"""Record the inputs that the arguments of a command name: packages, Git references, objects and remote caches.

The fields `installs`, `pulls`, `stores` and `restores` of a description select these arguments. If a command has no
description, each Git reference among its arguments counts.
"""

import posixpath
import re
from collections.abc import Collection, Iterable, Iterator
from contextlib import suppress

from msgspec.structs import replace

from auditor.analysis.steps import options
from auditor.analysis.steps.commands.declared_matches import find_match
from auditor.analysis.steps.commands.interpreting import HARMLESS, list_launched_words
from auditor.analysis.steps.context import JobContext
from auditor.analysis.steps.inputs.fetched import Download
from auditor.analysis.steps.inputs.git_references import describe_git_reference, remove_label
from auditor.analysis.steps.inputs.packages import record_packages
from auditor.analysis.steps.inputs.pulled_files import note_pulled_files
from auditor.analysis.steps.inputs.sources import BUCKETS, describe_address
from auditor.analysis.steps.inputs.unlisted_commands import record_unlisted_command
from auditor.analysis.tools.matching import Call, find_tool, match_command
from auditor.model.facts.inputs import Input
from auditor.model.ids import repository_of
from auditor.readers.shell.state import Command
from auditor.readers.text.files import Unreadable

MAX_LAUNCHERS = 5
MAX_PARENTS = 3
_WITHOUT_CODE = frozenset({"check", "none", "observe", "scan"})
"""Effects with which a user states that a command does not run or deploy its arguments."""
_PACKAGE_FILE = re.compile(r"https?://[^?#]*\.(?:bz2|gem|gz|[jt]s|py|tgz|whl|xz|zip)(?:[?#].*)?")
_CHECKSUM = re.compile(r"#sha(?:256|384|512)=[0-9a-f]{64}")
_OBJECT = re.compile(r"(?i)bucket=([^,]+)|key=([^,]+)")
_S3_ADDRESS = re.compile(r"^https://(?:([^/]+)\.s3[^/]*|s3[^/]*)\.amazonaws\.com/")
_VARIABLE = re.compile(r"\$\{\{ ?vars\.(\w+) ?\}\}")
_SHELL_VARIABLE = re.compile(r"\$\{(\w+)\}")
_REMOTE = re.compile(r"(?:https?|s3|gs|oci)://(?!localhost\b|127\.0\.0\.1)")
_LISTED_PACKAGE = re.compile(r"(?m)^[^#\n]*?(git\+\S+)")
_DEPENDENCIES = re.compile(r'"(?:d|devD|optionalD)ependencies"\s*:\s*\{([^{}]*)')
_REMOTE_VALUE = re.compile(r':\s*"((?:git[+:@]|git(?:hub|lab):|https?:|[\w-]+/)[^"]+)"')


def record_arguments(command: Command, context: JobContext) -> None:
    """Record the inputs of a command, and of the commands that it launches."""
    match, outer = find_match(command, context), command
    for _ in range(MAX_LAUNCHERS):
        call = _find_call(command, context)
        started = list_launched_words(command.words)
        if call is not None:
            _record_row(call, command, context)
            record_packages(command, context)
        if not started:
            break
        command = replace(command, words=started)
    if match is not None:
        _record_row(match.call, match.command, context)
        if match.call.rule.installs or match.call.rule.effect in _WITHOUT_CODE:
            return
    record_unlisted_command(command, context)
    if not outer.is_expanded and _is_undescribed(command, call):
        _record_undescribed(command, context)


def _find_call(command: Command, context: JobContext) -> Call | None:
    """Return the built-in row of a command."""
    tool = find_tool(command.words) or find_tool([command.name.partition("@")[0].rstrip("0123456789.")])
    return None if tool is None else match_command(tool, command, context, tool.input_options)


def _is_undescribed(command: Command, call: Call | None) -> bool:
    if command.name in HARMLESS or command.name in options.HTTP_CLIENTS:
        return False
    return call is None or not (call.tool.description.hook or call.rule.is_described or call.rule.installs)


def _record_row(call: Call, command: Command, context: JobContext) -> None:
    rule, actions = call.rule, context.actions
    stored = [address for word in call.fill_words(rule.stores) if (address := _find_object(word))]
    actions.fetched.stored += [_name_stored(address, call) for address in stored]
    if rule.installs and (stored or not rule.stores):  # a copy to the job's machine is a download
        words = [*call.fill_words(rule.installs), *_list_package_files(call, command, context)]
        words = words or _list_unlocked_dependencies(call.tool.words("lock_files"), command, context)
        for word in _list_values(words, command):
            actions.inputs += _describe_installed(word, call, command, context)
    for reference in call.fill_words(rule.pulls):
        note_pulled_files(reference, call.fill(rule.pulls_to), command, context)
    if rule.restores and (cache := call.fill(rule.restores).strip() or _find_cache_setting(call, command, context)):
        secret = next(iter(context.secrets_in(cache)), "")
        actions.inputs.append(Input(type="cache", name=command.name, origin="storage", source=secret, at=command.at))


def _find_cache_setting(call: Call, command: Command, context: JobContext) -> str:
    """Return the setting with which the configuration file of a program turns on a remote cache, "" if there is none."""
    for name in call.tool.words(f"configuration of {command.name}"):
        with suppress(Unreadable):
            lines = (line.partition("#")[0] for line in (context.read_text(name, command.files) or "").splitlines())
            return next((word for line in lines for word in call.tool.words("cache_settings") if word in line), "")
    return ""


def _name_stored(address: str, call: Call) -> str:
    """Return the address of a stored object. A copy to a folder keeps the name of the file."""
    return address + posixpath.basename("".join(call.operands[:1])) if address.endswith("/") else address


def _list_package_files(call: Call, command: Command, context: JobContext) -> Iterator[str]:
    """Yield the Git addresses in the lists of packages that a command installs, such as `requirements.txt`."""
    names = frozenset(call.tool.words("package_files"))
    for name in options.parse(command.words[1:], names).all(*names) if names else ():
        with suppress(Unreadable):
            yield from _LISTED_PACKAGE.findall(context.read_text(name, command.files) or "")


def _list_unlocked_dependencies(lock_files: Collection[str], command: Command, context: JobContext) -> list[str]:
    """Return the dependencies in `package.json`, unless a lock file in its folder or above contains their commits."""
    with suppress(Unreadable):
        text = context.read_text("package.json", command.files) if lock_files else None
        found = [each for section in _DEPENDENCIES.findall(text or "") for each in _REMOTE_VALUE.findall(section)]
        paths = ("../" * level + name for level in range(MAX_PARENTS + 1) for name in lock_files)
        if found and not any(context.read_text(path, command.files) for path in paths):
            return found
    return []


def _list_values(words: Iterable[str], command: Command) -> Iterator[str]:
    """Yield the words. A word with a variable that has several values gives one word for each."""
    for word in words:
        found = _SHELL_VARIABLE.search(word) if "${" in word else None
        values = command.variables.get(found[1], ()) if found else ()
        yield from (word.replace(found[0], value) for value in values) if found and values else [word]


def _describe_installed(word: str, call: Call, command: Command, context: JobContext) -> Iterator[Input]:
    text, syntax = remove_label(word), call.tool.words("reference_syntax")
    has_shorthand = "shorthand" in syntax and not _is_local(text, context)
    repository = repository_of(context.identity)
    if found := describe_git_reference(
        word, repository, command.at, has_shorthand=has_shorthand, is_flake="flake" in syntax
    ):
        yield found
    elif address := _find_object(text):
        if not address.endswith("/") or call.rule.stores:
            yield describe_address("file", address, command.at)
    elif _PACKAGE_FILE.fullmatch(text) and not _CHECKSUM.search(text):
        yield describe_address("script", text, command.at)
    elif (variable := _VARIABLE.fullmatch(text)) and not call.tool.is_evaluated:
        yield Input(type="script", name=f"vars.{variable[1]}", origin="variable", source=variable[1], at=command.at)


def _is_local(path: str, context: JobContext) -> bool:
    """Return whether a path may be a file or folder of the job."""
    if path.count("/") != 1 or "#" in path:
        return False
    with suppress(Unreadable):
        has_folder = context.workspace.folder(context.resolve_path(path.partition("/")[0])) is not None
        return has_folder or any(mark in path for mark in "$*") or path.endswith((".tgz", ".gz", ".js"))
    return True


def _find_object(word: str) -> str:
    """Return the address of an object in a bucket, "" if the word names none."""
    if len(parts := _OBJECT.findall(word)) == 2:
        return f"s3://{parts[0][0] or parts[1][0]}/{parts[0][1] or parts[1][1]}"
    word = _S3_ADDRESS.sub(lambda found: f"s3://{found[1]}/" if found[1] else "s3://", word)
    return word if word.startswith(BUCKETS) else ""


def _record_undescribed(command: Command, context: JobContext) -> None:
    """Record the Git references of a command without a description, and the files into which it may fetch something."""
    repository, paths, sources = repository_of(context.identity), list(command.writes), list[Input]()
    for word in _list_values(command.words[1:], command):
        text = remove_label(word)
        if found := describe_git_reference(word, repository, command.at):
            context.actions.inputs.append(found)
            sources.append(found)
        elif _REMOTE.match(text):
            sources.append(describe_address("script", text, command.at))
        elif not text.startswith("-") and text.strip("./"):
            paths.append(text)
    for source in (each for each in sources if each.origin != "pinned"):
        names = [*paths, posixpath.basename(source.name.partition("@")[0].rstrip("/"))]
        context.actions.fetched.add_output(Download(source, names), command.name, command.output)
