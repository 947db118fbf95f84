"""Parse features of Bash that POSIX shell does not have: `[[ ... ]]` and arrays."""

from __future__ import annotations

from auditor.readers.shell.spacing import skip_separators
from auditor.readers.shell.tree import Piece, SimpleCommand, Word
from auditor.readers.shell.words import Cursor, parse_word


def parse_test(cursor: Cursor) -> SimpleCommand:
    line = cursor.line()
    words = [Word((Piece("text", "[["),), "[[", line)]
    while True:
        skip_separators(cursor)
        if _closes_test(cursor):
            cursor.pos += 2
            return SimpleCommand((), tuple(words), line)
        argument = parse_word(cursor, breaks=frozenset(" \t\n"))
        if argument is None:
            raise cursor.fail("unclosed `[[`")
        words.append(argument)


def _closes_test(cursor: Cursor) -> bool:
    return cursor.peek(2) == "]]" and (len(cursor.text) == cursor.pos + 2 or cursor.text[cursor.pos + 2] in " \t\n;&|)")


def parse_array(cursor: Cursor) -> Word:
    start, line, pieces = cursor.pos, cursor.line(), list[Piece]()
    cursor.pos += 1
    while True:
        skip_separators(cursor)
        if cursor.skip(")"):
            return Word(tuple(pieces), cursor.text[start : cursor.pos], line)
        element = parse_word(cursor)
        if element is None:
            raise cursor.fail("unclosed array")
        if pieces:
            pieces.append(Piece("text", " "))
        pieces += element.pieces
