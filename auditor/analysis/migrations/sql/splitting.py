"""Split SQL files into statements in one pass, and remove comments. Supports quotes, dollar quotes, `DELIMITER`, `GO`
and blocks of stored programs."""

import re

from msgspec import Struct

from auditor.analysis.migrations.steps import Statement

MAX_STATEMENTS = 100_000
_COMMON = r"""--[^\n]*|/\*|'|"|`|\$[A-Za-z_0-9]*\$|;|\n"""
_TOKEN = re.compile(_COMMON)
_TOKEN_MYSQL = re.compile(_COMMON + r"|\#[^\n]*")
_BLOCK = re.compile(r"/\*|\*/")
_DELIMITER = re.compile(r"[ \t]*DELIMITER[ \t]+(\S{1,10})[ \t]*\r?", re.IGNORECASE)
_ALONE = re.compile(r"[ \t]*(?:GO(?:[ \t]+\d+)?|/)[ \t]*;?[ \t]*\r?", re.IGNORECASE)
_META = re.compile(r"[ \t]*\\(?!\.)\S*[^\n]*")
_OWN = re.compile(r"[ \t]*\\set[ \t]+[A-Z][A-Z_0-9]*(?:[ \t]|\Z)")
"""Settings of psql itself, which are in capitals, such as ON_ERROR_STOP."""
_INCLUDING = frozenset({r"\i", r"\ir", r"\include", r"\gexec", r"\copy", r"\!", r"\set"})
"""Commands of psql that can run SQL which the file does not contain."""
_PROGRAM = re.compile(
    r"\s*CREATE\s+(?:OR\s+(?:REPLACE|ALTER)\s+)?(?:DEFINER\s*=\s*\S+\s+)?(?:(?:NON)?EDITIONABLE\s+)?"
    r"(?:FUNCTION|PROCEDURE|PROC|TRIGGER|PACKAGE|EVENT|TYPE)\b",
    re.IGNORECASE,
)
_OPENS = re.compile(r"\b(?:BEGIN|CASE|END[ \t\n]+(?:IF|LOOP|WHILE|REPEAT)|END)\b", re.IGNORECASE)
_STRING = re.compile(r"'[^']*'")
_SLASH = re.compile(r"^[ \t]*/[ \t]*$", re.MULTILINE)
_CLIENT = re.compile(
    r"[ \t]*(?:SHO(?:W)?[ \t]+ERR\w*.*|SET[ \t]+(?:DEFINE|SERVEROUTPUT|ECHO|SCAN)\b.*|PROMPT\b.*|SPOOL\b.*)",
    re.IGNORECASE,
)
"""Lines that SQL*Plus interprets itself."""
_COPY = re.compile(r"\s*COPY\b[^;]*\bFROM\s+STDIN\b", re.IGNORECASE)
_GUESSES = (
    (
        "clickhouse",
        re.compile(
            r"\bENGINE\s*=\s*\w*(?:MergeTree|Distributed|Kafka|Null|Buffer|Dictionary)\b|\bLowCardinality\("
            r"|\bDateTime64\b|\bON\s+CLUSTER\b",
            re.IGNORECASE,
        ),
    ),
    (
        "mysql",
        re.compile(r"`\w+`|\bENGINE\s*=|\bAUTO_INCREMENT\b|^DELIMITER\b|/\*!\d", re.IGNORECASE | re.MULTILINE),
    ),
    (
        "tsql",
        re.compile(r"^\s*GO\s*$|\[dbo\]|\bNVARCHAR\b|\bsp_rename\b|\bIDENTITY\s*\(", re.IGNORECASE | re.MULTILINE),
    ),
    ("oracle", re.compile(r"\bVARCHAR2\b|\bNUMBER\s*\(", re.IGNORECASE)),
    ("sqlite", re.compile(r"\bAUTOINCREMENT\b|\bPRAGMA\b", re.IGNORECASE)),
)
_MYSQL_CLIENT = re.compile(r"^[ \t]*DELIMITER[ \t]+\S{1,10}[ \t]*$", re.IGNORECASE | re.MULTILINE)
"""`DELIMITER` often sets `$$`, which also starts a string in PostgreSQL."""
_ASIDE = re.compile(r"--[^\n\r]*|'(?:[^'\\]|''|\\.)*'")
_RUNS = re.compile(r"!\d*\s*(?:ALTER|DROP|TRUNCATE|DELETE|RENAME)\b", re.IGNORECASE)
_POSTGRES = re.compile(
    r"\$\w*\$|\b(?:BIG)?SERIAL\b|\bCONCURRENTLY\b|::\w|\bPLPGSQL\b|\bUSING\s+gin\b",
    re.IGNORECASE,
)


class Cut(Struct):
    """The statements of a text, its comments (text, line), and the parts that could not be read (reason, line)."""

    statements: list[Statement] = []
    comments: list[tuple[str, int]] = []
    errors: list[tuple[str, int]] = []


def guess(texts: list[str]) -> str:
    """Return the dialect that keywords outside of strings and comments indicate: `clickhouse`, `mysql`, `tsql`,
    `oracle`, `sqlite` or `postgres`. Return "" if there are none."""
    start = [_ASIDE.sub(" ", text[:200_000]) for text in texts[:200]]
    if any(_MYSQL_CLIENT.search(text) for text in start):
        return "mysql"
    if any(_POSTGRES.search(text) for text in start):
        return "postgres"
    return next((name for name, pattern in _GUESSES if any(pattern.search(text) for text in start)), "")


def cut(text: str, dialect: str, first: int = 1) -> Cut:
    """Split a text whose first line has the number `first`. Never raises: unclosed strings and comments are added to
    `errors`."""
    text = text.replace("\r\n", "\n").replace("\r", "\n")  # for servers, each of them ends a line comment
    return _Cutter(text, dialect, first).run()


class _Cutter:
    def __init__(self, text: str, dialect: str, first: int) -> None:
        self.text, self.dialect = text, dialect
        self.out = Cut()
        self.at, self.line = 0, first
        self.parts: list[str] = []
        self.begun = 0
        self.delimiter = ";"
        self.pattern = _TOKEN_MYSQL if dialect in {"mysql", "clickhouse"} else _TOKEN
        self.program: bool | None = None
        self.checked = self.depth = 0

    def run(self) -> Cut:
        at_start = True
        while self.at < len(self.text) and len(self.out.statements) < MAX_STATEMENTS:
            if at_start and self._whole_line():
                continue
            match = self.pattern.search(self.text, self.at)
            if match is None:
                self._keep(self.text[self.at :])
                break
            if self.delimiter != ";" and self._end_at_delimiter(match):
                at_start = False
                continue
            self._keep(self.text[self.at : match.start()])
            self.at = match.end()
            at_start = match[0] == "\n"
            self._mark(match[0])
        else:
            if self.at < len(self.text):
                self.out.errors.append((f"more than {MAX_STATEMENTS} statements", self.line))
        self._close()
        return self.out

    def _whole_line(self) -> bool:
        """Process a line that database clients interpret, such as `DELIMITER`. Return False for any other line."""
        end = self.text.find("\n", self.at)
        end = len(self.text) if end < 0 else end
        if (match := _DELIMITER.fullmatch(self.text, self.at, end)) is not None:
            self._close()
            self.delimiter = match[1]
        elif (self.delimiter == ";" and _ALONE.fullmatch(self.text, self.at, end)) or (
            self.dialect == "oracle" and _CLIENT.fullmatch(self.text, self.at, end)
        ):
            self._close()
        elif not self.begun and (match := _META.fullmatch(self.text, self.at, end)) is not None:
            word = match[0].split()[0]
            if _OWN.match(match[0]) is None and word in _INCLUDING:
                self.out.errors.append((f"the files that `{word}` includes are not read", self.line))
        else:
            return False
        self.at = min(end + 1, len(self.text))
        self.line += 1
        return True

    def _mark(self, mark: str) -> None:
        if mark == "\n":
            self._keep("\n")
            self.line += 1
        elif mark.startswith(("--", "#")):
            self.out.comments.append((mark.lstrip("-# ").rstrip(), self.line))
            self._keep(" ")
        elif mark == "/*":
            self._comment()
        elif mark == ";":
            self._semicolon()
        else:
            self._skip_quoted_text(mark)

    def _comment(self) -> None:
        start, depth = self.at, 1
        if self.text.startswith(("!", "+"), start) and self.dialect != "postgres":  # MySQL runs such a comment
            end = self.text.find("*/", start)
            if self.text[start] == "!" and end >= 0:
                inner = re.sub(r"\A!\d*", " ", self.text[start:end])
                self._keep(inner)
                self.line += inner.count("\n")
                self.at = end + 2
                return
        elif _RUNS.match(self.text, start):
            self.out.errors.append(("a comment contains statements that MySQL runs", self.line))
        while depth:
            match = _BLOCK.search(self.text, self.at)
            if match is None:
                self.out.errors.append(("a comment is not closed", self.line))
                self.at = len(self.text)
                return
            depth += 1 if match[0] == "/*" and self.dialect in {"postgres", "tsql"} else -1 if match[0] == "*/" else 0
            self.at = match.end()
        body = self.text[start : self.at - 2]
        for number, line in enumerate(body.split("\n")):
            self.out.comments.append((line.strip(" *"), self.line + number))
        self.line += body.count("\n")
        self._keep(" ")

    def _skip_quoted_text(self, quote: str) -> None:
        start = self.at - len(quote)
        escapes = (self.dialect in {"mysql", "clickhouse"} and quote in "'\"") or (
            quote == "'" and self.text[max(0, start - 1) : start] in {"E", "e"}
        )
        end = self.at
        while True:
            end = self.text.find(quote, end)
            if end < 0:
                self.out.errors.append(("a quoted string is not closed", self.line))
                end = len(self.text)
                break
            if escapes and _slashes(self.text, end) % 2:
                end += 1
                continue
            end += len(quote)
            if len(quote) == 1 and self.text[end : end + 1] == quote:
                end += 1
                continue
            break
        body = self.text[start:end]
        self._keep(body)
        self.line += body.count("\n")
        self.at = end

    def _keep(self, text: str) -> None:
        if not self.begun and text.strip():
            self.begun = self.line
        if self.begun:
            self.parts.append(text)

    def _semicolon(self) -> None:
        if self.delimiter != ";":
            self._keep(";")
            return
        text = ""
        if self.program is None:
            text = "".join(self.parts)
            self.program = _PROGRAM.match(text) is not None and "$$" not in text
        if self.program and self.dialect == "oracle" and _SLASH.search(self.text, self.at):
            self._keep(";")  # a line with nothing but a slash ends it
            return
        if self.program:
            self.depth += _open_blocks("".join(self.parts[self.checked :]))
            self.checked = len(self.parts)
            if self.depth > 0:
                self._keep(";")
                return
        self._close()
        if _COPY.match(text):
            end = self.text.find("\n\\.", self.at)
            end = len(self.text) if end < 0 else end + 3
            self.line += self.text.count("\n", self.at, end)
            self.at = end

    def _end_at_delimiter(self, match: re.Match[str]) -> bool:
        """End the statement at the delimiter that a `DELIMITER` line set. Return False if the next token comes before
        it."""
        position = self.text.find(self.delimiter, self.at, match.start() + len(self.delimiter))
        if position < 0 or position > match.start():
            return False
        self._keep(self.text[self.at : position])
        self._close()
        self.at = position + len(self.delimiter)
        return True

    def _close(self) -> None:
        text = "".join(self.parts).strip()
        if self.delimiter != ";":
            text = text.removesuffix(self.delimiter).rstrip(" \n;")
        if text:
            self.out.statements.append(Statement(text, self.begun))
        self.parts, self.begun = [], 0
        self.program, self.checked, self.depth = None, 0, 0


def _slashes(text: str, end: int) -> int:
    count = 0
    while end - count - 1 >= 0 and text[end - count - 1] == "\\":
        count += 1
    return count


def _open_blocks(text: str) -> int:
    """Return the number of BEGIN and CASE keywords without an END."""
    depth = 0
    for match in _OPENS.finditer(_STRING.sub("''", text)):
        word = match[0].upper()
        if word in {"BEGIN", "CASE"}:
            depth += 1
        elif word == "END":
            depth -= 1
    return depth
