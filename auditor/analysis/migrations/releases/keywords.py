"""Remove the places where a word belongs to a language and names no table or column: `type Row = ...`, `ORDER BY`."""

import re

from auditor.readers.text.word_lists import WordLists

_LISTS = WordLists(__file__, "keywords.yaml")
_KEYWORDS = {suffix: frozenset(words.split()) for suffix, words in _LISTS.mapping("keywords").items()}
_SAME_LANGUAGE = _LISTS.mapping("same_language")
_PHRASES = {
    "group": re.compile(r"(?i)\bgroup[ _]?by\b"),
    "key": re.compile(r"(?i)\b(?:primary|foreign|duplicate)[ _]?key\b"),
    "order": re.compile(r"(?i)\border[ _]?by\b"),
    "type": re.compile(r"(?i)\bcontent-type\b|\.\(type\)"),
}
_STRING = r"""\"\"\".*?\"\"\"|'''.*?'''|`[^`]*`|"(?:[^"\\\n]|\\.)*"|'(?:[^'\\\n]|\\.)*'"""
_SQL_WORD = r"(?i:and|as|asc|between|desc|from|ilike|in|is|like|not|or|then|when|where)\b"
_TOKENS = re.compile(
    rf"{_STRING}|<<[<~-]?['\"]?(?P<end>[A-Z_]+)\b.*?\b(?P=end)\b|//[^\n]*"
    rf"|(?<![\w.$@:>#])(?P<word>[a-z]+)(?=[ \t]+(?!{_SQL_WORD})[A-Za-z_{{(*'\"])",
    re.DOTALL,
)


def without_keyword(path: str, text: str, name: str) -> str:
    """Return a text without the occurrences of a name, or of its singular, as a keyword. Strings remain, because they
    can contain SQL."""
    suffix = path.rpartition(".")[2]
    keywords = _KEYWORDS.get(_SAME_LANGUAGE.get(suffix, suffix), frozenset())
    words = {name, name.removesuffix("s"), name.removesuffix("es")}
    for word in words & _PHRASES.keys():
        text = _PHRASES[word].sub(" ", text)
    if words.isdisjoint(keywords):
        return text
    return _TOKENS.sub(lambda match: " " if match["word"] in words & keywords else match[0], text)
