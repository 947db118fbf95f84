"""Reduce a command to its outline, which is all that facts and messages contain of it.

Any literal argument can be a secret, so an outline keeps only what has a meaning: the program, the task of a runner,
the names of options, keys and variables, hosts, paths that the repository has, and listed words. Each other part becomes
`…`. An unknown subcommand or path also gets a short hash, so that two commands do not share one question:

    ./notify send --to ops --key=x7Kq ${{ secrets.HOOK }}    ->    ./notify send --to … --key=… ${{ secrets.HOOK }}
    ./notify otter                                           ->    ./notify …#c0ff
"""

import re
from collections.abc import Callable, Iterator
from functools import cache
from itertools import dropwhile
from typing import NamedTuple

from auditor.analysis.reconciliation.shapes.migrations import COMMAND_WORDS, NEGATIONS, NO_MIGRATION, TOOL_NAMES
from auditor.analysis.steps.commands.launcher_names import LAUNCHERS
from auditor.analysis.steps.options import HTTP_CLIENTS
from auditor.analysis.tools.declared import skip_interpreter
from auditor.analysis.tools.loading import find_program, list_subcommands
from auditor.analysis.vocabulary.stages import CLEAR_PRODUCTION_WORDS, STAGE_WORDS, mentions_production
from auditor.readers.shell.runners import RUNNERS
from auditor.readers.text.images import split
from auditor.readers.text.references import find_reference_spans, mask_references, split_words
from auditor.readers.text.word_lists import WordLists
from auditor.words import OMITTED, tag_omitted

type _Part = tuple[int, int, str]
"""Start and end of a part of an argument, and the text that remains of it."""

BRANCH_PUSH = "git push to "
"""The start of the unknown command for the push of a branch that a hosting platform may deploy."""

_LISTS = WordLists(__file__, "outlines.yaml")
_STEMS = "|".join(sorted(_LISTS.words("stems")))
_EXTENSIONS = "|".join(sorted(_LISTS.words("extensions")))
_SUBCOMMAND_WORDS = _LISTS.mapping("subcommand_words")
_WITHOUT_SUBCOMMANDS = _LISTS.words("without_subcommands") | HTTP_CLIENTS
_RUNNERS = frozenset({*RUNNERS, "gradle", "gradlew", "mvn", "mvnw", "rake"})
_WORDS = _LISTS.words("purposes") | STAGE_WORDS | NO_MIGRATION | NEGATIONS
_STEM = re.compile(f"(?i)(?:auto|es|pre|post|re)?(?:{_STEMS})(?:ments?|ions?|ing|e?[drs]?)")
_PRODUCTION = re.compile("|".join(sorted(CLEAR_PRODUCTION_WORDS, reverse=True)), re.IGNORECASE)
_MAX_TEXT = 8192
_MAX_DEPTH = 4

_PROGRAM = re.compile(r"[\w#@:+~./\\-]+")
_SUBCOMMAND = re.compile(r"(?:[a-z]{1,16}|[a-z]\d[a-z]?)(?:[:_.-](?:[a-z]{1,16}|[a-z0-9]{1,4}))*")
_NAME_PART = re.compile(r"[a-z0-9]+")
_TASK = re.compile(r"[\w:@][\w:@./-]*")
_OPTION = re.compile(r"--[A-Za-z][\w.-]*|-[A-Za-z][\w.-]*(?==)|-[A-Za-z]{1,4}$|-[a-z]+(?:-[a-z]+)+$|-[A-Za-z]")
"""The last form has its value in the same word, directly after the letter."""
_KEY = re.compile(r"(?<![^=,;|&?'\"])[A-Za-z_][\w.\[\]-]*=(?=[^=])")
_HEADER = re.compile(r"[A-Za-z-]+:")
_SCHEMES = frozenset({"Basic", "Bearer", "Bot"})
_VARIABLE = re.compile(r"\$[A-Z_][A-Z0-9_]*\b|^\$(?:env:)?\w+")
_URL = re.compile(r"(?P<scheme>\b[a-z][a-z0-9+]{0,15}://)(?:\S*@)?(?P<host>[a-z0-9.-]+(?::\d{1,5})?(?=[/?'\"]|$))?")
_PATH = re.compile(
    r"(?:(?:docker|oci)://)?[a-z0-9_.*~-]*(?::\d+)?(?:/[a-z0-9_.*-]*)+(?::[\w.-]+)?(?:@[\w:.-]+)?"
    rf"|[\w./*-]+\.(?:{_EXTENSIONS})"
)
"""A path, a ref or an image in lowercase, or the name of a script."""
_WORD = re.compile(r"(?<![A-Za-z0-9])e2e(?![A-Za-z0-9])|[A-Z]+(?![a-z])|[A-Z]?[a-z]+")
_DEFAULT = re.compile(r"(\$\{[#!]?\w*(?:\[[\w@*]+\])?(?::?[-=+?]|[#%/]{1,2}|:)?)(.*)\}", re.DOTALL)
_STRING = re.compile(r"(?<!\[)'((?:[^']|'')*)(?:'|(?= \.\.\. \}\}))")
_REQUEST = re.compile(rf"\$\((?:{'|'.join(sorted(HTTP_CLIENTS))}) ")
_OPERATORS = frozenset({"|", "||", "&&", ";"})
_SEPARATORS = "-_.,;|&?:/=@'\""
_REPEATED = re.compile(f"{OMITTED}(?:[ _.,:/@'\"-]*{OMITTED})+")


class _Place(NamedTuple):
    """Where a text is."""

    is_known: Callable[[str], bool]
    """Returns whether the repository gives a subcommand or a path a meaning."""
    depth: int = 0
    """The number of commands around the text."""

    def enter(self) -> _Place:
        return self._replace(depth=self.depth + 1)


def outline_command(command: str, is_known: Callable[[str], bool] = lambda _: False) -> str:
    """Return a command without the literals that have no meaning. `is_known` names further subcommands and paths."""
    if command.startswith(BRANCH_PUSH):  # controls evaluate the branch
        return _outline_command(command, _Place(lambda _: True))
    return _outline_command(command, _Place(is_known))


def outline_subcommand(word: str) -> str:
    """Return a subcommand if it is a known word, and otherwise its hash."""
    return word if _is_listed(word) else OMITTED + tag_omitted(word)


def tag_path(path: str) -> str:
    """Return the hash that an outline has for an omitted path, or for any version of an omitted image."""
    return tag_omitted(split(path.rpartition("://")[2])[0])


def _outline_command(command: str, place: _Place) -> str:
    words = split_words(command[:_MAX_TEXT])
    names = dict(_find_names(words))
    is_request = bool(words) and words[0].rpartition("/")[2] in HTTP_CLIENTS
    outlines = []
    for index, word in enumerate(words):
        if index in names and (names[index] or _is_listed(word) or place.is_known(word)):
            outlines.append(_outline_references(word, place))
        elif index in names:
            outlines.append(_outline_argument(word, place).removesuffix(tag_path(word)) + tag_omitted(word))
        elif word in _SCHEMES and words[index - 1].endswith(":"):
            outlines.append(word)
        else:
            is_header = words[index - 1] in {"-H", "--header"}
            outlines.append(_outline_argument(word, place, is_request=is_request, is_header=is_header))
    return command if outlines == words else _REPEATED.sub(OMITTED, " ".join(outlines))


def outline_requests(text: str, is_known: Callable[[str], bool] = lambda _: False) -> str:
    """Return a value with the outline of each request that computes a part of it, as in `app:$(curl URL)`. The request
    can be cut off."""
    if not _REQUEST.search(text):
        return text
    for start, end in reversed(find_reference_spans(text)):
        if _REQUEST.search(text, start, end):
            text = text[:start] + _outline_reference(text[start:end], _Place(is_known)) + text[end:]
    unclosed = _REQUEST.search(mask_references(text))
    if unclosed is None:
        return text
    start = unclosed.start() + len("$(")
    return text[:start] + outline_command(text[start:], is_known)


def _find_names(words: list[str]) -> Iterator[tuple[int, bool]]:
    """Yield the position of each program, task and subcommand, also behind a launcher such as `npx` and in a pipe.
    Yield also whether this position alone gives the word a meaning. The word after a program can be any data."""
    starts = {0, *(index + 1 for index, word in enumerate(words) if word in _OPERATORS)}
    for start, word in enumerate(words):
        if start not in starts or "://" in word.removeprefix("docker://") or word.startswith("-"):
            continue
        if _PROGRAM.fullmatch(mask_references(word)):
            yield start, True
            for number in range(_count_subcommands(words[start:])):
                yield start + 1 + number, word.rpartition("/")[2] in _RUNNERS
            if started := _list_started_words(words[start:]):
                starts.add(len(words) - len(started))


def _list_started_words(words: list[str]) -> list[str]:
    """Return the command that directly follows a launcher or an interpreter, [] for other commands."""
    if words[0].startswith("python") and words[1:2] == ["-m"]:
        return words[2:]
    lengths = [len(launcher) for launcher in LAUNCHERS if words[: len(launcher)] == launcher]
    return (
        list(dropwhile(lambda word: word in {"-y", "--yes"}, words[max(lengths) :]))
        if lengths
        else skip_interpreter(words)
    )


def _count_subcommands(words: list[str]) -> int:
    """Return how many words after a program are its subcommand, or the task of a runner such as `make`."""
    program = words[0].rpartition("/")[2]
    if program in _WITHOUT_SUBCOMMANDS:
        return 0
    if program in _RUNNERS:
        form, most = _TASK, 2 if words[1:2] == ["run"] else 1
    else:
        form, most = _SUBCOMMAND, int(_SUBCOMMAND_WORDS.get(program, 1))
    operands = words[1 : 1 + most]
    return next((count for count, word in enumerate(operands) if not form.fullmatch(word)), len(operands))


def _is_listed(subcommand: str) -> bool:
    """Return whether a subcommand such as `put-parameter` consists of listed words."""
    return all(part in _list_vocabulary() or _STEM.fullmatch(part) for part in _NAME_PART.findall(subcommand))


@cache
def _list_vocabulary() -> frozenset[str]:
    """Return the words in the subcommands of all tools. None of them is a secret, whichever program gets it."""
    texts = [*list_subcommands(), *COMMAND_WORDS, *_LISTS.words("subcommands"), *_WORDS]
    return frozenset(_NAME_PART.findall(" ".join(texts)))


def _outline_argument(word: str, place: _Place, *, is_request: bool = False, is_header: bool = False) -> str:
    """Return the outline of one argument. `is_request`: it belongs to an HTTP client, whose paths and bodies are data."""
    masked = mask_references(word)
    parts = [(start, end, _outline_reference(word[start:end], place)) for start, end in find_reference_spans(word)]
    matches = [_OPTION.match(word), _HEADER.match(word) if is_header else None, *_VARIABLE.finditer(masked)]
    matches += _KEY.finditer(masked)
    spans = [match.span() for match in matches if match]
    if url := _URL.search(masked):
        spans += [url.span("scheme"), url.span("host")]
    omitted_path = ""
    if not is_request:
        value = masked.find("=") + 1 if _OPTION.match(word) or _KEY.match(masked) else 0
        is_path = _PATH.fullmatch(masked, value) is not None
        if find_program(masked[value:]) or (is_path and place.is_known(word[value:])):
            spans.append((value, len(word)))
        elif is_path:
            omitted_path = word[value:]
        parts += _find_meaningful_words(masked)
    parts += [(start, end, _outline_references(word[start:end], place)) for start, end in spans if start < end]
    outline = _join_parts(word, parts)
    return outline + tag_path(omitted_path) if omitted_path and outline != word else outline


def _find_meaningful_words(text: str) -> Iterator[_Part]:
    """Yield the listed words and stems in a text."""
    for match in _WORD.finditer(text):
        word = match[0]
        if word.lower() in _WORDS or (find_program(word) and (word in TOOL_NAMES or "migrat" in word)):
            yield match.start(), match.end(), word
        elif stem := _STEM.search(word):
            yield match.start() + stem.start(), match.start() + stem.end(), stem[0]
        elif mentions_production(word) and (stage := _PRODUCTION.search(word)):
            yield match.start() + stage.start(), match.start() + stage.end(), stage[0]


def _join_parts(word: str, parts: list[_Part]) -> str:
    """Return the parts of a word that remain, with `…` for the text between them. Of overlapping parts, the first and
    longest remains."""
    outline, position = "", 0
    for start, end, text in sorted(parts, key=lambda part: (part[0], -part[1])):
        if start >= position:
            outline += _omit(word[position:start], after_part=position > 0, before_part=True) + text
            position = end
    return outline + _omit(word[position:], after_part=position > 0, before_part=False)


def _omit(text: str, *, after_part: bool, before_part: bool) -> str:
    """Return `…`, with the separators that connect it to its neighbors. Short punctuation remains."""
    if len(text) <= 4 and not any(map(str.isalnum, text)):
        return text
    first = text[0] if after_part and text[0] in _SEPARATORS else ""
    last = text[-1] if before_part and text[-1] in _SEPARATORS else ""
    return f"{first}{OMITTED}{last}"


def _outline_references(text: str, place: _Place) -> str:
    """Return a name with the outline of each reference in it."""
    for start, end in reversed(find_reference_spans(text)):
        text = text[:start] + _outline_reference(text[start:end], place) + text[end:]
    return text


def _outline_reference(reference: str, place: _Place) -> str:
    """Return `$(command)`, `${{ expression }}` or `${NAME:-default}` without its literals."""

    def outline_value(value: str) -> str:
        return _REPEATED.sub(OMITTED, " ".join(_outline_argument(word, place.enter()) for word in split_words(value)))

    if place.depth >= _MAX_DEPTH:
        return OMITTED
    if reference.startswith("$("):
        return f"$({_outline_command(reference[2:-1], place.enter())})"
    if reference.startswith("${{"):
        is_secret_name = reference.removeprefix("${{").lstrip().startswith("secrets[") and "||" not in reference
        return reference if is_secret_name else _STRING.sub(lambda text: f"'{outline_value(text[1])}'", reference)
    default = _DEFAULT.fullmatch(reference)
    return f"{default[1]}{outline_value(default[2])}}}" if default else OMITTED
