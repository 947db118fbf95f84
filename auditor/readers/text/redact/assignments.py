"""Find the values of keys, variables and options whose name stands for a secret, in any file format."""

import re
import string
from collections.abc import Iterator

from msgspec import Struct

from auditor.readers.text.redact import keys, nested
from auditor.readers.text.redact.scalars import read_scalar, read_word
from auditor.readers.text.redact.values import Span, literal_parts
from auditor.readers.text.regex import join_alternatives
from auditor.readers.text.text_cache import cache_by_text

_NAME_CHARACTERS = string.ascii_letters + string.digits + "_.-"
_LONGEST_NAME = 100
_LONG = 500
_NAME_END = re.compile(f"{join_alternatives(keys.STEMS)}(?<!pat(?=h|ch|t))(?<!auth(?=or(?!iz)))" + r"[\w.-]*")
_SEPARATOR = re.compile(
    r"[\"']?\]?(?:(?P<default>:[-=](?=\S)|(?<!['\"])[ \t]*\|\|[ \t]*(?=['\"]))"
    r"|(?P<equals>[ \t]*(?:=>|[:?+]?=(?![=~]))[ \t]*)"
    r"|(?P<colon>[ \t]*:[ \t]*)"
    r"|(?P<comma>,\s{0,80})"
    r"|(?P<item>\r?\n *- +)"
    r"|(?P<sentence>(?<=password) (?:is|to|was):? +)"
    r"|(?P<element>>(?=[^<>]{1,1000}</))"
    r"|(?P<space>[ \t]+(?:\\\r?\n[ \t]*)?))"
)
_SCHEME = re.compile(
    r"(?:bearer|basic|token|apikey|api-key|key|digest|splunk|ssws|pass)(?: +|(?<=pass):)", re.IGNORECASE
)
_STARTS_ENTRY = re.compile(r"(?:^|[\n\r{,(\[\ufeff]|#|- |[\"'`])[ \t]*$")
_TAKES_WORD = re.compile(
    r"\b(?:(?P<certain>config(?:ure)? set|ENV|ARG|setenv|setx|set -\w+|login \S+)|set|config) +(?:-\S+ +)*(?://\S+:)?$"
)
"""Commands that set a variable without `=`. Sentences also contain `set` and `config`."""
_SETTING_WORDS = ("set", "config", "ENV", "ARG", "login")
"""Each match of `_TAKES_WORD` contains one of these texts."""
_QUOTED_ARGUMENT = re.compile(r"(?:echo| -(?!c )[\w-]+)[ =][\"']$")
_FURTHER_WORDS = re.compile(r"(?: [^\s\"'=$]+){1,10}(?=[\"'])")
_DECLARATION = re.compile(
    r"\b(?:(?:name|key|variable)[\"']?[ \t]*[:= ][ \t]*[\"']?|path[\"']?: *[\"']?/(?:\S*/)?)$", re.IGNORECASE
)
_WITHOUT_LITERAL = re.compile(
    r"\n ++[\w.-]++: (?:\$\{\{ [\w.-]{1,200}+ \}\}|\[[A-Z_]{1,50}+(?>, [A-Z_]{1,50}+){0,15}+\])(?=\n)", re.ASCII
)
"""A line whose value is one reference or a list of variables. Most names of secrets in a pipeline are in such lines."""
_MAX_OVERLAPS = 20
"""A value with more names of secrets in it is redacted as a whole, because reading each of them takes quadratic time."""
_SQL = re.compile(r"(?:identified (?:with \w+ )?by |password for \S{1,200} = |password e)(?=['\"])")
_SQL_PASSWORDS = ("password for ", "password e'", 'password e"')


class _Value(Struct, frozen=True):
    start: int
    end: int
    is_certain: bool


def find(text: str, lower: str, lines: str) -> Iterator[Span]:
    """Yield the secret values. `lower`: the text in lower case. `lines`: the distinct lines of `lower`."""
    nested_until = read_until = skipped_until = overlaps = 0
    for match in _NAME_END.finditer(lower) if len(lower) < _LONG else _find_name_ends(lower, lines):
        stem, end = match.span()
        if stem < skipped_until:
            continue
        first = max(0, stem - _LONGEST_NAME)
        if (line := text.rfind("\n", first, stem)) >= read_until and (skipped := _WITHOUT_LITERAL.match(text, line)):
            skipped_until = skipped.end()
            continue
        start = first + len(text[first:stem].rstrip(_NAME_CHARACTERS))
        secrecy = keys.classify(text[max(start, end - _LONGEST_NAME) : end])
        if not secrecy:
            continue
        overlaps = overlaps + 1 if start < read_until else 0
        if overlaps > _MAX_OVERLAPS:
            yield start, read_until
            continue
        before = text[max(0, start - _LONGEST_NAME) : start]
        before = before[max(0, before.rfind("\n", 0, -1)) :]  # no pattern reaches an earlier line
        is_certain = secrecy == "certain"
        if _is_declaration(before):
            yield from nested.find_declared_value(text, start, end, is_certain=is_certain)
        separator = _SEPARATOR.match(text, end)
        if separator is None or text.startswith(" }}", end):
            continue
        is_collection = separator[0].endswith(" = ") and text.startswith(("[", "{"), separator.end())
        if (
            (separator.lastgroup == "colon" or is_collection)
            and start >= nested_until
            and nested.follows(text, separator.end())
        ):
            spans, nested_until = nested.find_below(text, start, separator.end(), is_certain=is_certain)
            yield from spans
        elif value := _read_value(text, before, text[start:end], separator, is_certain=is_certain):
            read_until = max(read_until, value.end)
            spans = [*literal_parts(text, value.start, value.end, is_certain=value.is_certain)]
            yield from spans
            if value.is_certain and separator.lastgroup == "equals":
                yield from nested.find_in_here_document(text, separator.end())
            elif spans and separator.lastgroup == "colon":
                yield from nested.find_continuation(text, start, value.end)
    if "Secret" in text:
        yield from nested.find_in_kubernetes_secrets(text)
    if "secretGenerator:" in text:
        yield from nested.find_in_secret_generators(text)
    if "identified " in lines or ("password " in lines and any(start in lines for start in _SQL_PASSWORDS)):
        for match in _SQL.finditer(lower):
            yield from literal_parts(text, *read_word(text, match.end()), is_certain=True)


@cache_by_text
def _is_declaration(before: str) -> bool:
    """Return whether the text before a name declares it, as `name: ` does."""
    return _DECLARATION.search(before) is not None


def _find_name_ends(lower: str, lines: str) -> Iterator[re.Match[str]]:
    """Yield the matches of `_NAME_END`. In a long text, one search for each stem is faster than the pattern."""
    starts = []
    for stem in keys.STEMS if lines is lower else [stem for stem in keys.STEMS if stem in lines]:
        start = -1
        while (start := lower.find(stem, start + 1)) >= 0:
            starts.append(start)
    end = 0
    for start in sorted(starts):
        if start >= end and (match := _NAME_END.match(lower, start)):
            end = match.end()
            yield match


def _read_value(text: str, before: str, name: str, separator: re.Match[str], *, is_certain: bool) -> _Value | None:
    """Return the value after a name, if the separator assigns one. `before`: the text before the name."""
    position, is_option = separator.end(), name.startswith("-")
    is_quoted = text.startswith(('"', "'"), position)
    match separator.lastgroup:
        case "colon":
            is_header = before.endswith(('"', "'")) and not is_quoted
            if not (separator[0].endswith((" ", "\t")) or is_quoted or is_header):
                return None  # as in `arn:aws:secretsmanager:REGION:ACCOUNT:secret:NAME`
            is_entry = _STARTS_ENTRY.search(before) is not None  # otherwise, it is a part of a sentence
            is_certain = is_certain and (is_entry or name.lower() == "authorization")
            start, end = read_scalar(text, position, before, is_entry=is_entry)
            if keys.is_topic(name) and not is_quoted and " " in text[start:end] and not _SCHEME.match(text, start):
                return _Value(*read_word(text, start), is_certain=False)
        case "comma" if is_quoted and (is_option or before.endswith(("('", '("'))):
            start, end = read_word(text, position)  # a list of arguments, or the default of a variable
        case "element":
            start, end = position, text.index("<", position)
        case "space" | "item":
            command = _TAKES_WORD.search(before) if any(word in before for word in _SETTING_WORDS) else None
            if text.startswith(("-", '"--'), position) or not (
                is_option or command or (is_quoted and separator[0][0] in " \t")
            ):
                return None
            takes_word = is_option or bool(command and command["certain"])
            is_certain = is_certain and name != "--secret" and (takes_word or name.lower() == "password")
            start, end = read_word(text, position)
        case "equals" | "default" | "sentence":
            is_certain = is_certain and separator.lastgroup != "sentence"
            start, end = read_word(text, position)
            if not is_quoted and _QUOTED_ARGUMENT.search(before) and (words := _FURTHER_WORDS.match(text, end)):
                end = words.end()
        case _:
            return None
    if is_option and name.endswith("secret") and "=" in text[start:end]:
        return None  # `--secret id=NAME,src=FILE`
    if scheme := _SCHEME.match(text, start):
        start, end = (scheme.end(), end) if scheme.end() < end else read_word(text, scheme.end())
    return _Value(start, end, is_certain)
