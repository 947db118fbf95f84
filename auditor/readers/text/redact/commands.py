"""Find passwords in commands where no name shows them: `mysql -pVALUE`, `curl -u USER:VALUE`, `echo VALUE | ...`."""

import re
from collections.abc import Iterator

from auditor.readers.text.redact.parts import find_parts, group_parts
from auditor.readers.text.redact.scalars import read_word
from auditor.readers.text.redact.values import Span, literal_parts
from auditor.readers.text.regex import join_alternatives
from auditor.readers.text.word_lists import WordLists

_LISTS = WordLists(__file__, "commands.yaml")
_PASSWORDS = _LISTS.mapping("password_options")
_LOGINS = _LISTS.mapping("login_options")
_POSITIONS = {part: re.compile(pattern) for part, pattern in _LISTS.mapping("positions").items()}
_GROUPS = group_parts(_POSITIONS)
_SEARCHES = list(zip(map(re.compile, _GROUPS), _GROUPS.values(), strict=True))
_ATTACHED = ("mysql", "mariadb", "7z")
"""Programs for which `-p` followed by a space takes no value."""
_PROGRAMS = sorted({*_PASSWORDS, *_LOGINS}, key=lambda name: (-len(name), name))
_PROGRAM = re.compile(rf"{join_alternatives(_PROGRAMS)}(?=[ \t]|[\"']?,|\r?\n +- )")
_LETTERS = "".join(
    sorted({word[1] for words in (_PASSWORDS | _LOGINS).values() for word in words.split() if word[0] == "-"})
)
_ANY_OPTION = re.compile(rf"-(?<=[\s\"']-)[fsSLkvi]{{0,6}}[{re.escape(_LETTERS)}]")
"""Most lines have no such option, and searching for it is much faster than searching for the programs."""
_ARGUMENTS = re.compile(
    r"(?:\$\{\{.{0,500}?\}\}|'[^'\n]{0,500}'|\\\r?\n|\r?\n(?=[ \t]+(?:-[\w-]|- +[\"']?-|- [^:\n]{1,200}(?:\n|$)))|[^\n;|&]|&(?=\w)){0,1000}"
)
"""The rest of a command. It continues on the next line after a backslash, with an option, or with an item of a list."""
_CONTINUED_LINES = re.compile(r".*+(?>(?:(?<=\\)\n|(?<=\\\r)\n|\n(?=[ \t]+-)).*+)*+")
"""The rest of a line, and all lines on which `_ARGUMENTS` can continue."""
_ITEM = re.compile(r"[ \t]+-")
_OPTION = re.compile(
    r"(?<=[\s\"'])(?P<option>--[a-z-]+|-[fsSLkvi]{0,6}?[A-Za-z](?<![fsSLvi]))"
    r"(?P<separator>[\"']?(?:,\s*|\r?\n +- +)|=|[ \t]+(?:\\\r?\n[ \t]*)?|)"
)
_READS_PASSWORD = re.compile(r"-(?:password-stdin|passphrase-fd|with-token)")
_PIPED = re.compile(r"(?:echo|printf)(?: +-n| +['\"]?%s(?:\\n)?['\"]?)? +(?=[^|\n]+$)")
_HERE_STRING = re.compile(r"[^\n|;]{0,500}?<<<[ \t]*")


def find(text: str, lines: str) -> Iterator[Span]:
    """Yield the passwords in the commands of a text. `lines`: its distinct lines."""
    ends: dict[str, int] = {}
    for program in _find_programs(text):
        start = program.start()
        is_new = start >= ends.get(program[0], 0) and not text[start - 1 : start].isalnum()
        if is_new and (arguments := _ARGUMENTS.match(text, program.end())):
            ends[program[0]] = arguments.end()
            yield from _find_in_command(text, program[0], arguments)
    for option in _READS_PASSWORD.finditer(text):
        line = max(text.rfind("\n", max(0, option.start() - 2000), option.start()), option.start() - 2000, 0)
        pipe = text.rfind("|", line, option.start())
        if source := _HERE_STRING.match(text, option.end()) or (pipe > 0 and _PIPED.search(text, line, pipe)):
            yield from literal_parts(text, *read_word(text, source.end()), is_certain=True)
    for part in find_parts(lines, _SEARCHES):
        for match in _POSITIONS[part].finditer(text):
            value = match.span("value") if match.lastgroup else read_word(text, match.end())
            yield from literal_parts(text, *value, is_certain=True)


def _find_programs(text: str) -> Iterator[re.Match[str]]:
    """Yield the names of programs that an option can follow."""
    end = 0
    while (option := _ANY_OPTION.search(text, end)) and (rest := _CONTINUED_LINES.match(text, option.end())):
        start, end = text.rfind("\n", 0, option.start()) + 1, rest.end()
        while start and (_ITEM.match(text, start) or text.endswith(("\\\n", "\\\r\n"), 0, start)):
            start = text.rfind("\n", 0, start - 1) + 1
        yield from _PROGRAM.finditer(text, start, end)


def _find_in_command(text: str, program: str, arguments: re.Match[str]) -> Iterator[Span]:
    words = (_PASSWORDS.get(program) or _LOGINS[program]).split()
    if not all(word in arguments[0] for word in words if not word.startswith("-")):
        return
    for match in _OPTION.finditer(text, *arguments.span()):
        option = match["option"] if match["option"].startswith("--") else f"-{match['option'][-1]}"
        if option not in words or (match["separator"] and program.startswith(_ATTACHED)):
            continue
        start, end = read_word(text, match.end())
        if option == "--from-literal":  # `KEY=VALUE`, which can also be a name or a setting
            value = read_word(text, text.find("=", start, end) + 1 or end)
            yield from literal_parts(text, *value, is_certain=False)
            continue
        if program in _LOGINS:
            separator = next((index for index in range(start, end) if text[index] in ":,%"), end)
            yield from literal_parts(text, start, separator, is_certain=False)
            start = min(separator + 1, end)
        if not text.startswith("-", start):
            yield from literal_parts(text, start, end, is_certain=True)
        if program == "sshpass":  # further options belong to the command that it starts
            return
