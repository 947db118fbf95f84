"""Skip blanks, comments and line ends, and parse here-documents and redirections."""

import re

from auditor.readers.shell.tree import Piece, Redirect, ShellError, Word
from auditor.readers.shell.words import Cursor, HereDocument, parse_quoted, parse_word

KEYWORD_END = r"(?=[\s;&|()<>]|$)"
_KEYWORD = re.compile(r"(?:[A-Za-z]++|\[\[|[{}!])" + KEYWORD_END)
_BLANK = re.compile(r"(?:[ \t]+|\\\n|#[^\n]*)+")
_REDIRECT = re.compile(r"(\{\w+\}|[0-9]*)(&>>|&>|<<<|<<-|<<|<>|<&|>>|>&|>\||>|<)(?!\()")


def keyword_at(cursor: Cursor) -> str:
    match = _KEYWORD.match(cursor.text, cursor.pos)
    return match[0] if match else ""


def skip_blank(cursor: Cursor) -> None:
    """Skip blanks, line continuations and a comment."""
    if blank := _BLANK.match(cursor.text, cursor.pos):
        cursor.pos = blank.end()


def skip_separators(cursor: Cursor) -> None:
    """Skip blanks, line ends and single `;`."""
    while True:
        skip_blank(cursor)
        if (char := cursor.peek()) == "\n":
            _skip_newline(cursor)
        elif char == ";" and cursor.peek(2) not in {";;", ";&"}:
            cursor.pos += 1
        else:
            return


def _skip_newline(cursor: Cursor) -> None:
    """Skip the end of a line, and parse the here-documents after it."""
    cursor.pos += 1
    pending, cursor.pending = cursor.pending, []
    for document in pending:
        first, lines = cursor.line(), []
        while cursor.pos < len(cursor.text):
            end = cursor.text.find("\n", cursor.pos)
            line = cursor.text[cursor.pos :] if end < 0 else cursor.text[cursor.pos : end]
            cursor.pos = len(cursor.text) if end < 0 else end + 1
            line = line.lstrip("\t") if document.indented else line
            if line == document.delimiter:
                break
            lines.append(line)
        body = "".join(line + "\n" for line in lines)
        document.redirect.target = _parse_here_document(body, first, cursor, literal=document.literal)


def _parse_here_document(body: str, first: int, cursor: Cursor, *, literal: bool) -> Word:
    if not literal:
        try:
            inner = Cursor(body, cursor.parse_items, depth=cursor.depth + 1, first=first)
            return Word(tuple(parse_quoted(inner, "")), body, first)
        except ShellError:
            pass
    return Word((Piece("text", body, quoted=True),), body, first)


def take_redirect(cursor: Cursor, redirects: list[Redirect]) -> bool:
    """Parse a redirection and add it if it is for standard input or output. Returns False if there is none."""
    match = _REDIRECT.match(cursor.text, cursor.pos)
    if match is None:
        return False
    cursor.pos = match.end()
    skip_blank(cursor)
    target = parse_word(cursor)
    if target is None:
        raise cursor.fail("missing target of a redirection")
    operator = match[2]
    if operator in {"<<", "<<-"}:
        redirect = Redirect("<<", target)
        is_literal = any(piece.quoted for piece in target.pieces)
        cursor.pending.append(HereDocument(redirect, target.raw_text(), operator == "<<-", is_literal))
        redirects.append(redirect)
    elif operator == ">&" and match[1] in {"", "1"} and target.raw in set("23456789"):
        redirects.append(Redirect(operator, target))
    elif operator not in {"<&", ">&", "<>"} and match[1] in {"", "0", "1"}:
        redirects.append(Redirect(operator.replace("&", "").replace("|", ""), target))
    return True
