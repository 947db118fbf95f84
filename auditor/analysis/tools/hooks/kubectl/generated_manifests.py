"""Find the kubectl command that prints the manifests which another one applies: `kubectl create secret ...
--dry-run=client -o yaml | kubectl apply -f -`."""

from __future__ import annotations

from typing import NamedTuple

from auditor.analysis.steps.options import Options
from auditor.readers.shell.state import Command
from auditor.readers.text.references import split_words


class Generator(NamedTuple):
    """A kubectl command whose output is applied."""

    words: list[str]
    """Its arguments."""
    edits: list[str]
    """The words of the commands through which the output is piped."""


def find_generator(arguments: Options, command: Command) -> Generator | None:
    """Return the kubectl command that wrote the only applied file or the standard input, None if there is none."""
    names = arguments.all("-f", "--filename")
    if len(names) != 1:
        return None
    text = (command.stdin if names[0] == "-" else command.files.get(names[0], "")).strip()
    if not text.startswith(("$(kubectl ", "$(oc ")) or not text.endswith(")") or "\n$(" in text:
        return None
    words = [word.strip("'\"") for word in split_words(text[2:-1])]
    end = words.index("|") if "|" in words else len(words)
    return Generator(words[1:end], words[end:])
