"""Find the end of a value in text that is not parsed. It also ends at an escaped line break or quote."""

import re

from auditor.readers.text.redact.values import Span

_REFERENCE = r"\$?\{\{(?:[^{\n]|\{(?!\{)){0,500}?\}\}|\$\{[^{}\n]{0,500}\}|\$\([^()\n]{0,500}\)|\[redacted\]"
_QUOTED = re.compile(
    r'[bfr]?"(?P<double>(?:[^"\\\n]|\\.){0,8192})'
    r"|[bfr]?'(?P<single>(?:[^'\n]|''){0,8192})"
)
_WORD = re.compile(
    rf"(?:{_REFERENCE}|[^\s\"'`\\;|<>)}}\],&]|[,&)}}\]](?=[^\s\"'`,&)}}\]])(?![\w.-]{{1,64}}=)){{0,8192}}"
)
_FLOW = re.compile(rf"(?:{_REFERENCE}|[^\n\r\"`\\,}}\[\]:]|:(?! )){{0,8192}}")
_PLAIN = re.compile(r"(?:[^\s\\]|\\(?![n\"])|[ \t](?!#)){0,8192}")
_IN_QUOTES = {quote: re.compile(rf"(?:{_REFERENCE}|[^\n\r\\{quote}]){{0,8192}}") for quote in "\"'`"}
_PROPERTIES = re.compile(r"(?:(?:&[\w-]+|!!\w+) +){0,2}")
"""An anchor and a tag of YAML."""


def read_word(text: str, position: int) -> Span:
    """Return the word or the content of the quoted string at a position."""
    if quoted := _QUOTED.match(text, position):
        return quoted.span(quoted.lastgroup or 0)
    word = _WORD.match(text, position)
    return word.span() if word else (position, position)


def read_scalar(text: str, position: int, before: str = "", *, is_entry: bool = True) -> Span:
    """Return the value after `KEY: `, which can contain spaces. `before`: the text before the key. `is_entry`: the key
    is not a part of a sentence."""
    properties = _PROPERTIES.match(text, position)
    position = properties.end() if properties else position
    if not is_entry or _QUOTED.match(text, position):
        return read_word(text, position)
    if text.startswith(("{", "["), position) and not text.startswith("{{", position):
        return position, position
    last = before.rstrip(" \t")[-1:]
    is_quoted_key = text[max(0, position - 4) : position].rstrip(" \t:").endswith(("'", '"'))
    if last in _IN_QUOTES and not is_quoted_key:  # an HTTP header in a command, or a quotation in a message
        pattern = _IN_QUOTES[last]
    else:
        pattern = _FLOW if last in {"{", ",", "["} or is_quoted_key else _PLAIN
    value = pattern.match(text, position)
    return position, position + len(value[0].rstrip() if value else "")
