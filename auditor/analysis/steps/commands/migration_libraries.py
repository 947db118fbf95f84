"""Recognize scripts in JavaScript or TypeScript that only apply the pending migrations with a library."""

from __future__ import annotations

from auditor.analysis.steps.context import JobContext
from auditor.readers.text.files import Unreadable
from auditor.readers.text.regex import compile_lazily
from auditor.readers.text.word_lists import WordLists

MAX_SCRIPT = 8192
_LISTS = WordLists(__file__, "migrations.yaml")
_FORWARD_CALLS = _LISTS.mapping("forward_calls")
_NEUTRAL_CALLS = _LISTS.words("neutral_calls")
_SCRIPT = compile_lazily(r"\.[cm]?[jt]s\Z")
_COMMENT_OR_TEXT = compile_lazily(r"""(?<!:)//.*|/\*(?s:.*?)(?:\*/|\Z)|"[^"\n]*"|'[^'\n]*'""")
_MODULE = compile_lazily(r"""(?:\bfrom|\brequire ?\() ?["']([\w-]+)""")
_HIDDEN_CODE = compile_lazily(
    r"""\bimport ?["'(](?!dotenv|reflect-metadata)|\] ?\(|\bargv\b|dropSchema|synchronize|destroy\([^)]|then\([\w$]+[,)]"""
)
"""Effects that no name of a call shows: imports without names, computed calls, settings and callbacks."""
_TEMPLATE_TAG = compile_lazily(r"(\w?)`[^`]*(?:`|\Z)")
_CALL = compile_lazily(r"(?<![\w$])(new )?([\w$]+) ?\(")
_FUNCTION = compile_lazily(r"\bfunction ([\w$]+)|\bconst ([\w$]+) = (?:async )?\([^()]{0,200}\)[^=;\n]{0,100}=>")
_CONNECTION = compile_lazily(r"\b(?:const|let) [\w$]+ = (?:await )?([\w$]+)\(")
_CONNECTS = compile_lazily(r"(?i)(?:create|get|make|open)?(?:client|connection|database|db|pool)+")


def only_migrates_forward(path: str, context: JobContext) -> bool:
    """Return whether a script calls the forward function of a library, and otherwise only connects and reports."""
    try:
        text = context.read_text(path, {}) if _SCRIPT.search(path) and "$" not in path else None
    except Unreadable:
        return False
    if text is None or len(text) > MAX_SCRIPT:
        return False
    text = _COMMENT_OR_TEXT.sub(lambda match: "" if match[0].startswith("/") else match[0], text)
    forward = {_FORWARD_CALLS[name] for name in _MODULE.findall(text) if name in _FORWARD_CALLS}
    calls = {name for is_new, name in _CALL.findall(_COMMENT_OR_TEXT.sub('""', text)) if not is_new}
    own = {name for names in _FUNCTION.findall(text) for name in names}
    connections = set(filter(_CONNECTS.fullmatch, _CONNECTION.findall(text)))
    if _HIDDEN_CODE.search(text) or any(_TEMPLATE_TAG.findall(text)):
        return False
    return calls <= forward | own | connections | _NEUTRAL_CALLS and not calls.isdisjoint(forward - own)
