"""Find commands that run in a container, on another machine or as another user: `kubectl exec POD -- TOOL`, `ssh HOST
"cd app && TOOL"`."""

from __future__ import annotations

import shlex
from collections.abc import Iterator

from msgspec.structs import replace

from auditor.analysis.steps import options
from auditor.readers.shell.simple import SHELLS, unwrap
from auditor.readers.shell.state import Command
from auditor.readers.text.images import split
from auditor.readers.text.regex import compile_lazily
from auditor.readers.text.word_lists import WordLists

_CONTAINERS = frozenset({"kubectl", "oc", "docker", "podman", "nerdctl", "docker-compose"})
_PLATFORMS = frozenset({"aws", "az", "fly", "flyctl", "heroku", "kamal"})
"""Clients that can run a command beside the deployed application."""
_ENDS = frozenset({"&&", "||", ";", "|", "&", "\n"})
SSH_OPTIONS = frozenset(
    ["-i", "-p", "-l", "-o", "-F", "-J", "-L", "-R", "-D", "-E", "-b", "-c", "-e", "-m", "-W", "-P"]
)
_FLAGS = WordLists(__file__, "images.yaml").words("run_flags")
_DETACHES = compile_lazily(r"-[itT]*d[itT]*")
MAX_TEXT = 16 * 1024


def nested_commands(command: Command) -> Iterator[Command]:
    """Yield the commands that a command runs elsewhere. For a container without `--`, yield each possible beginning
    of the command."""
    words = command.words
    if command.name in _CONTAINERS and {"exec", "run", "debug"} & set(words[1:8]):
        if "--" in words:
            arguments = words[words.index("--") + 1 :]
            image = next((word.partition("=")[2] for word in words if word.startswith("--image=")), "")
            yield from _unwrap_command(command, arguments)
            if image and "--command" not in words:
                yield replace(command, words=[split(image)[0].rsplit("/", 1)[-1], *arguments])
        elif command.name == "docker-compose" or "exec" in words[1:4] or "compose" in words[1:3]:
            for index in range(3, min(len(words), 12)):
                yield from _unwrap_command(command, words[index:])
    elif command.name == "ssh":
        arguments = options.parse(words[1:], SSH_OPTIONS).positional[1:]
        yield from split_commands(command, " ".join(arguments) or command.stdin)
    elif command.name in _PLATFORMS and {"exec", "run", "console", "execute-command"} & set(words[1:4]):
        for index in range(2, min(len(words), 16)):
            text = words[index].removeprefix("--command=")
            yield from split_commands(command, text) if " " in text else _unwrap_command(command, words[index:])
    elif command.name in {"su", "runuser"} and "-c" in words[:-1]:
        yield from split_commands(command, words[words.index("-c") + 1])


def container_command(command: Command) -> Command | None:
    """Return the command of `docker run`, `docker exec` or their forms for Compose, if its exit code is the result."""
    if command.name not in _CONTAINERS - {"kubectl", "oc"}:
        return None
    words = skip_options(command.words[1:])
    words = skip_options(words[1:]) if words[:1] == ["compose"] else words
    operands = skip_options(words[1:]) if words[:1] in (["run"], ["exec"]) else []
    flags = [word.partition("=")[0] for word in words[1 : len(words) - len(operands)]]
    if any(flag in {"--detach", "--entrypoint"} or _DETACHES.fullmatch(flag) for flag in flags):
        return None
    inner, _ = unwrap(operands[1:], {})
    return replace(command, words=inner) if inner else None


def skip_options(words: list[str]) -> list[str]:
    """Return the words after the options of Docker at the beginning."""
    index = 0
    while index < len(words) and words[index].startswith("-"):
        index += 1 if words[index] in _FLAGS or "=" in words[index] else 2
    return words[index:]


def _unwrap_command(command: Command, words: list[str]) -> Iterator[Command]:
    words, _ = unwrap(words, {})
    if len(words) > 2 and words[0].rsplit("/", 1)[-1] in SHELLS and words[1].startswith("-") and "c" in words[1]:
        yield from split_commands(command, words[2])
    elif words:
        yield replace(command, words=[words[0].rsplit("/", 1)[-1], *words[1:]])


def split_commands(command: Command, text: str) -> Iterator[Command]:
    """Yield the commands in a text. Supports only words and operators such as `&&`."""
    lexer = shlex.shlex(text[:MAX_TEXT].replace("\n", " ; "), posix=True, punctuation_chars=";&|")
    lexer.whitespace_split = True
    lexer.commenters = ""
    current: list[str] = []
    try:
        for word in [*lexer, ";"]:
            if word not in _ENDS:
                current.append(word)
                continue
            while current and "=" in current[0] and current[0].split("=")[0].isidentifier():
                current = current[1:]
            yield from _unwrap_command(command, current)
            current = []
    except ValueError:  # unclosed quote
        return
