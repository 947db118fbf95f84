"""Recognize conditions on the result of a program of the repository that is not read, such as `$(python due.py)`.

Such a program can read the event, so it is unknown which branch a pull request takes. The same applies to responses and
to files outside of the checkout. Other files decide nothing, because the author of the pull request can change them.
"""

import re
from collections.abc import Iterator, Sequence

from auditor.readers.shell import constants
from auditor.readers.shell.state import State
from auditor.readers.shell.tree import Item, Piece, Pipe, SimpleCommand, Word

_INTERPRETER = re.compile(r"python[\d.]*|node|tsx|ts-node|bun|deno|ruby|perl|php|go|npx|uv|poetry")
_READS_REF = re.compile(r"git (?:describe|symbolic-ref|branch --show-current|rev-parse --abbrev-ref|tag --points-at)")
_READS_OUTSIDE = re.compile(r"(?:curl|wget) |(?:cat|head|jq|tail|yq) (?:.* )?(?:~|/(?:etc|home|opt|tmp|var))/")
_CHECKS = re.compile(r"build|lint|(?<!la)test")
_SUFFIXES = (".py", ".js", ".mjs", ".cjs", ".ts", ".rb", ".pl", ".php", ".go")


def decides_for_pull_request(words: Sequence[Word], state: State) -> bool:
    """Return whether words contain the output of an unread program, in a script that only pull requests start."""
    commands = (command for word in words for piece in word.pieces for command in _list_sources(piece, state))
    return any(map(has_unread_output, commands)) and _is_for_pull_request(state)


def tests_unread_program(condition: Sequence[Item], state: State) -> bool:
    """Return whether a condition tests the exit code of such a program. Tests and builds are expected to succeed."""
    commands = (words for words in _list_commands(condition) if not _CHECKS.search(" ".join(words[:4])))
    return any(map(_is_unread_program, commands)) and _is_for_pull_request(state)


def ends_successfully(pipe: Pipe) -> bool:
    """Return whether a command is `exit 0`."""
    node = pipe.parts[0].node
    return isinstance(node, SimpleCommand) and [word.raw for word in node.words] == ["exit", "0"]


def _is_for_pull_request(state: State) -> bool:
    events = constants.evaluate_piece(Piece("variable", state.constants.event_variable), state)
    return all(event.startswith("pull_request") for event in events)


def has_unread_output(words: Sequence[str]) -> bool:
    """Return whether a command prints the result of an unread program, a response or a file outside of the checkout."""
    return _is_unread_program(words) or _READS_OUTSIDE.match(" ".join(words)) is not None


def _is_unread_program(words: Sequence[str]) -> bool:
    """Return whether a command runs a source file in another language than that of the shell, or reads the
    branch or tag from Git."""
    if _READS_REF.match(" ".join(words[:3])):
        return True
    has_interpreter = bool(words) and _INTERPRETER.fullmatch(words[0].rpartition("/")[2]) is not None
    return any(word.endswith(_SUFFIXES) or word == "-m" for word in words[: 4 if has_interpreter else 1])


def _list_sources(piece: Piece, state: State) -> Iterator[Sequence[str]]:
    """Yield the commands whose output is in a variable or substitution."""
    if piece.kind == "variable":
        yield from (command.words for command in state.sources.get(piece.text, ()))
    yield from _list_commands(piece.body)


def _list_commands(items: Sequence[Item]) -> Iterator[Sequence[str]]:
    for node in (part.node for item in items for pipe in item.pipes for part in pipe.parts):
        if isinstance(node, SimpleCommand):
            yield [word.raw.strip("\"'") for word in node.words]
