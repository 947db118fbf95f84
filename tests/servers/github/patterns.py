"""Match names of refs and repositories like GitHub: Ruby's fnmatch with FNM_PATHNAME, where `*` does not match a
slash."""

import functools
import re


def matches(pattern: str, text: str) -> bool:
    return _compiled(pattern).fullmatch(text) is not None


def hits(patterns: list[str], text: str) -> bool:
    return any(one == "~ALL" or matches(one, text) for one in patterns)


@functools.cache
def _compiled(pattern: str) -> re.Pattern[str]:
    words = {"**/": "(?:[^/]+/)*", "*": "[^/]*", "?": "[^/]"}
    parts = re.findall(r"\*\*/|\*+|\?|\[[^]/]+\]|\\.|.", pattern, re.DOTALL)
    return re.compile("".join(_part(one, words) for one in parts))


def _part(part: str, words: dict[str, str]) -> str:
    if part[0] == "[" and len(part) > 1:
        return "[" + part[1:-1].replace("\\", "\\\\").replace("^", "\\^").replace("!", "^", part[1] == "!") + "]"
    if part[0] == "*" and part != "**/":
        part = "*"
    return words.get(part, re.escape(part[-1]))
