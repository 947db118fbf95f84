"""Parse features of Bash that POSIX shell does not have: `[[ ... ]]`, arrays and `{a,b}`."""

import re

from auditor.readers.shell.spacing import skip_separators
from auditor.readers.shell.tree import Piece, SimpleCommand, Word
from auditor.readers.shell.words import Cursor, parse_word

MAX_WORDS = 32
_BRACES = re.compile(r"\{([^{},]*+,[^{}]*+)\}")
_BLANKS = frozenset(" \t\n")
_COMPARISONS = frozenset({"=", "==", "!="})


def parse_test(cursor: Cursor) -> SimpleCommand:
    line = cursor.line()
    words = [Word((Piece("text", "[["),), "[[", line)]
    while True:
        skip_separators(cursor)
        if _closes_test(cursor):
            cursor.pos += 2
            return SimpleCommand((), tuple(words), line)
        argument = _parse_operand(cursor, words[-1].raw)
        if argument is None:
            raise cursor.fail("unclosed `[[`")
        words.append(argument)


def _parse_operand(cursor: Cursor, previous: str) -> Word | None:
    """Return the next word of `[[`. Operators need no blanks, but patterns can contain their characters."""
    start = cursor.pos
    if previous != "=~":
        operators = ("&&", "||", "(", ")", *(() if previous in _COMPARISONS or cursor.peek(2) != "!(" else ("!",)))
        if operator := next(filter(cursor.skip, operators), ""):
            return Word((Piece("text", operator),), operator, cursor.line())
        word = parse_word(cursor, breaks=_BLANKS | frozenset("()&|"))
        if word is not None and cursor.peek(1) != "(":
            return word
        cursor.pos = start
    return parse_word(cursor, breaks=_BLANKS)


def _closes_test(cursor: Cursor) -> bool:
    return cursor.peek(2) == "]]" and (len(cursor.text) == cursor.pos + 2 or cursor.text[cursor.pos + 2] in " \t\n;&|)")


def parse_array(cursor: Cursor) -> Word:
    start, line, pieces = cursor.pos, cursor.line(), list[Piece]()
    elements = list[Word]()
    cursor.pos += 1
    while True:
        skip_separators(cursor)
        if cursor.skip(")"):
            return Word(tuple(pieces), cursor.text[start : cursor.pos], line, tuple(elements))
        element = parse_word(cursor)
        if element is None:
            raise cursor.fail("unclosed array")
        if pieces:
            pieces.append(Piece("text", " "))
        pieces += element.pieces
        elements += expand_braces(element)


def expand_braces(word: Word, limit: int = MAX_WORDS) -> list[Word]:
    """Return the words that `a{b,c}` becomes."""
    for position, piece in enumerate(word.pieces if "," in word.raw else ()):
        match = _BRACES.search(piece.text) if piece.kind == "text" and not piece.quoted else None
        if match and word.elements is None and len(parts := match[1].split(",")) <= limit:
            before, after = word.pieces[:position], word.pieces[position + 1 :]
            texts = (piece.text[: match.start()] + part + piece.text[match.end() :] for part in parts)
            words = (Word((*before, Piece("text", text), *after), word.raw, word.line) for text in texts)
            return [each for other in words for each in expand_braces(other, limit // len(parts))]
    return [word]
