"""Find the arguments that a program runs as code, such as those of `eval`, `ssh`, `python -c` and `kubectl exec`."""

import re
from collections.abc import Iterator, Sequence
from itertools import pairwise

from auditor.analysis.steps.scripts.traced_values import Traced
from auditor.analysis.tools.loading import list_words
from auditor.analysis.vocabulary.unknown_inputs import explain_input
from auditor.readers.shell.simple import SHELLS
from auditor.readers.text.word_lists import WordLists

_LISTS = WordLists(__file__, "script_inputs.yaml")
_EVALUATING, _INTERPRETERS = _LISTS.words("evaluating"), _LISTS.words("interpreters")
_BUILDING, _READING = (
    _LISTS.words("building"),
    _LISTS.words("reading") | _LISTS.words("editing") | _LISTS.words("filters"),
)
_CODE_OPTIONS = {name: names.split() for name, names in _LISTS.mapping("code_options").items()}
_LAUNCHERS, _LAUNCHER_FLAGS = _LISTS.words("launchers"), _LISTS.words("launcher_flags")
_CONTAINERS = frozenset({"docker", "kubectl", "oc", "podman"})
_SSH_OPTIONS = frozenset(f"-{letter}" for letter in "BDEFIJLORSWbceilmopw")
_EXEC_OPTIONS = frozenset({"--env", "--user", "--workdir", "-e", "-u", "-w", "--namespace", "-n", "--container", "-c"})
_FIRST_WORD = re.compile(r"\s*(?:\$\{\{[^{}]*\}\}|\S)*")
_COMPUTED_PROGRAM = explain_input("computed-program")
_READS_DATA = re.compile(r"\b(?:cat|tee|login)\b")


def list_code(name: str, arguments: Sequence[Traced], stdin: Traced) -> Iterator[Traced]:
    """Yield the arguments and the input that a program runs as code."""
    texts = [word.text for word in arguments]
    if name in _EVALUATING or (name == "xargs" and SHELLS & set(texts)):
        yield from (*arguments, stdin)
    elif name == "ssh":
        command = _skip_options(_skip_options(arguments, _SSH_OPTIONS)[1:], _SSH_OPTIONS)
        yield from command if any(_READS_DATA.search(word.text) for word in command) else (*command, stdin)
    elif name in _INTERPRETERS:
        if all(text.startswith("-") for text in texts) or "-" in texts or name in {"mongosh", "mysql", "psql"}:
            yield stdin
        elif not texts[0].startswith("-"):
            yield from arguments[:1] if name == "npx" else list_programs(arguments[0])  # `npx` also installs
    programs = [name, *(text.rpartition("/")[2] for text in texts[:3] if name in {"bundle", "poetry", "uv"})]
    for option in (
        option for program in programs for option in _CODE_OPTIONS.get(program) or list_words(program, "code")
    ):
        if option.startswith("-"):
            yield from (after for word, after in pairwise(arguments) if word.text == option)
            yield from (word for word in arguments if word.text.startswith(f"{option}="))
        elif option in texts:
            yield from arguments[texts.index(option) + 1 :]


def list_programs(word: Traced) -> Iterator[Traced]:
    """Yield the possible programs that a word names. A value that is only a part of a path may not select any code."""
    for text in word.texts:
        first = text if text.startswith("<(") else _FIRST_WORD.findall(text)[0]  # a list starts with its program
        program = word.part(first)
        is_whole = any(program.text.strip() == origin.mark for origin in program.origins)
        yield program if is_whole or text.startswith("<(") else program.doubt(_COMPUTED_PROGRAM)


def list_used_files(program: str, arguments: Sequence[str], *, is_project: bool) -> tuple[list[str], list[str]]:
    """Return the paths that a command runs, and those that it only receives. `is_project`: whether unknown programs
    load configuration from the current folder, as in a checkout."""
    name = program.rpartition("/")[2]
    paths = [text.rpartition("=")[2] for text in arguments if text[:1] != "-" or "=" in text]
    if "/" in program and not program.startswith("/usr/"):
        return [program], paths
    if name in _READING:
        return [], paths[:-1] if name in {"cp", "mv"} else []
    words = [name, *(text for text in arguments if text not in _LAUNCHER_FLAGS)]
    for length in (length for length in (1, 2) if " ".join(words[:length]) in _LAUNCHERS):
        if words[length:] and not words[length].startswith("-"):
            runs, names = list_used_files(words[length], words[length + 1 :], is_project=is_project)
            return [".", words[length], *runs], names
    if words[:2] == ["cargo", "run"] and "--" in arguments:
        return list_used_files(name, arguments[: arguments.index("--")], is_project=is_project)[0], paths
    if name in _BUILDING or (name in _INTERPRETERS and "-m" in arguments):
        return [".", *paths], []
    if name in _INTERPRETERS or name in SHELLS:
        is_inline = not {"-", *_CODE_OPTIONS.get(name, ())}.isdisjoint(arguments)
        return ([], []) if is_inline else (paths[:1], paths[1:])
    return ["."] if is_project else [], [".", *paths]


def find_inner_command(name: str, arguments: Sequence[Traced]) -> Sequence[Traced]:
    """Return the command that a program starts, such as that in a container. Empty if there is none."""
    texts = [word.text for word in arguments]
    if name == "sshpass":
        return _skip_options(arguments, frozenset({"-f", "-p"}))
    if name not in _CONTAINERS or not {"debug", "exec", "run"} & set(texts):
        return ()
    if "--" in texts:
        return arguments[texts.index("--") + 1 :]
    if "exec" in texts:
        return _skip_options(arguments[texts.index("exec") + 1 :], _EXEC_OPTIONS)[1:]
    programs = SHELLS | _INTERPRETERS
    return next((arguments[index:] for index, text in enumerate(texts) if text.rpartition("/")[2] in programs), ())


def _skip_options(arguments: Sequence[Traced], valued: frozenset[str]) -> Sequence[Traced]:
    while arguments and arguments[0].text.startswith("-"):
        arguments = arguments[2:] if arguments[0].text in valued else arguments[1:]
    return arguments
