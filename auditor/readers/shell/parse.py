"""Parse a script into a syntax tree. Supports POSIX shell and the common features of Bash: `[[`, arrays, `$'...'`,
extended patterns and process substitution."""

import re
from collections.abc import Callable
from functools import partial

from msgspec.structs import replace

from auditor.readers.shell.bash import expand_braces, parse_array, parse_test
from auditor.readers.shell.spacing import KEYWORD_END, keyword_at, skip_blank, skip_separators, take_redirect
from auditor.readers.shell.tree import (
    Case,
    Function,
    Group,
    If,
    Item,
    Loop,
    Node,
    Part,
    Piece,
    Pipe,
    Redirect,
    ShellError,
    SimpleCommand,
    Word,
)
from auditor.readers.shell.words import Cursor, find_arithmetic_end, parse_word
from auditor.readers.text.text_cache import cache_syntax_trees

_CLOSING = frozenset({"then", "else", "elif", "fi", "do", "done", "esac", "}"})
_BLOCK_END = re.compile(rf"\)|;[;&]|(?:{'|'.join(sorted(_CLOSING))}){KEYWORD_END}")
_ASSIGN = re.compile(r"([A-Za-z_][A-Za-z0-9_]*)(\[[^\]\n]{0,200}\])?\+?=")
_PLAIN_ARGUMENT = re.compile(r"""(?>(?:[ \t]|\\\n)+)([^ \t\n;&|<>()\\'"$`#\[{]++)(?![^ \t\n;])""")
"""Blanks and a word without special characters, as most arguments are."""
_TIME_OPTIONS = re.compile(rf"(?:[ \t]+(?:-p|--){KEYWORD_END})*")
_NOTHING: frozenset[str] = frozenset()


@cache_syntax_trees
def parse(text: str) -> tuple[Item, ...]:
    """Return the syntax tree of a script. Do not modify it. Raises ShellError."""
    cursor = Cursor(text.replace("\r\n", "\n"), parse_items)
    try:
        return tuple(parse_items(cursor, _NOTHING))
    except RecursionError:
        raise ShellError("the script is nested too deeply", cursor.line()) from None


def parse_items(cursor: Cursor, until: frozenset[str]) -> list[Item]:
    """Parse commands up to the end of the script, or to one of the keywords, `)` or `;;` in `until`. The cursor stays
    in front of it."""
    cursor.enter()
    result: list[Item] = []
    while True:
        skip_separators(cursor)
        if cursor.pos >= len(cursor.text):
            break
        closing = _find_closing(cursor)
        if closing:
            if closing not in until:
                raise cursor.fail(f"unexpected `{closing}`")
            break
        item = _parse_item(cursor)
        follows_success = _is_message(result[-1]) if result else "elif" in until
        result.append(_add_exit_code(item, follows_success=follows_success))
    cursor.depth -= 1
    return _group_redirected(result)


def _group_redirected(items: list[Item]) -> list[Item]:
    """Return `{ COMMANDS; } >> $FILE` for `exec >> $FILE; COMMANDS`."""
    end = len(items)
    for index in reversed(range(end)):
        part = items[index].pipes[0].parts[0]
        outputs = part.redirects and tuple(each for each in part.redirects if each.operator[0] == ">")
        if outputs and isinstance(part.node, SimpleCommand) and [word.raw for word in part.node.words] == ["exec"]:
            if outputs[-1].target.raw.lstrip('"').startswith("$"):
                group = Group(tuple(items[index + 1 : end]), subshell=False)
                items[index + 1 : end] = [Item((Pipe((Part(group, outputs),)),))]
            end = index
    return items


def _is_message(item: Item) -> bool:
    node = item.pipes[0].parts[-1].node
    return not item.operators and isinstance(node, SimpleCommand) and bool(node.words) and node.words[0].raw == "echo"


def _add_exit_code(item: Item, *, follows_success: bool) -> Item:
    """Return `exit 0` for `exit` after a command that has succeeded, and the same for `return`."""
    pipe = item.pipes[-1]
    node = pipe.parts[0].node
    if not isinstance(node, SimpleCommand) or len(node.words) != 1 or node.words[0].raw not in {"exit", "return"}:
        return item
    if not (item.operators[-1] == "&&" if item.operators else follows_success):
        return item
    part = Part(replace(node, words=(*node.words, Word((Piece("text", "0"),), "0", node.line))))
    return replace(item, pipes=(*item.pipes[:-1], replace(pipe, parts=(part, *pipe.parts[1:]))))


def _find_closing(cursor: Cursor) -> str:
    """Return the keyword or bracket at the cursor if it ends a block, otherwise ""."""
    match = _BLOCK_END.match(cursor.text, cursor.pos)
    return match[0].replace(";&", ";;") if match else ""


def _parse_item(cursor: Cursor) -> Item:
    pipes, operators = [_parse_pipe(cursor)], []
    while True:
        if (following := cursor.peek(2)) in {"&&", "||"}:
            operators.append(following)
            cursor.pos += 2
            skip_separators(cursor)
            pipes.append(_parse_pipe(cursor))
            continue
        # A keyword can follow a compound command without a separator, as in `fi }` and `]] then`.
        background = following[:1] not in {"", "\n", ";"} and not _find_closing(cursor)
        if background and not cursor.skip("&"):
            raise cursor.fail(f"unexpected `{cursor.peek()}`")
        return Item(tuple(pipes), tuple(operators), background)


def _parse_pipe(cursor: Cursor) -> Pipe:
    negated = False
    while (keyword := keyword_at(cursor)) in {"!", "time"}:
        negated ^= keyword == "!"
        cursor.pos += len(keyword)
        if keyword == "time" and (options := _TIME_OPTIONS.match(cursor.text, cursor.pos)):
            cursor.pos = options.end()
        skip_blank(cursor)
    parts = [_parse_part(cursor, keyword)]
    while True:
        skip_blank(cursor)
        if cursor.peek() != "|" or cursor.peek(2) == "||":
            return Pipe(tuple(parts), negated)
        cursor.pos += 2 if cursor.peek(2) == "|&" else 1
        skip_separators(cursor)
        parts.append(_parse_part(cursor, keyword_at(cursor)))


def _parse_part(cursor: Cursor, keyword: str) -> Part:
    cursor.step()
    cursor.enter()
    redirects: list[Redirect] = []
    node = _parse_compound(cursor, keyword)
    if node is None:
        node = _parse_simple(cursor, redirects)
    else:
        redirects = _parse_redirects(cursor)
    cursor.depth -= 1
    return Part(node, tuple(redirects))


def _parse_redirects(cursor: Cursor) -> list[Redirect]:
    """Parse the redirections after a compound command."""
    redirects: list[Redirect] = []
    skip_blank(cursor)
    while take_redirect(cursor, redirects):
        skip_blank(cursor)
    return redirects


def _parse_compound(cursor: Cursor, keyword: str) -> Node | None:
    """Parse a compound command, or return None. `keyword`: the result of `keyword_at`."""
    start = "" if keyword else cursor.peek(2)
    if start == "((" and (end := find_arithmetic_end(cursor.text, cursor.pos + 2)) >= 0:
        at = cursor.line()
        raw, cursor.pos = cursor.text[cursor.pos : end], end
        return SimpleCommand((), (Word((Piece("text", "(("),), raw, at),), at)
    if start[:1] == "(" or keyword == "{":
        cursor.pos += 1
        return Group(_parse_block(cursor, "}" if keyword == "{" else ")"), subshell=keyword != "{")
    if keyword in _CLOSING:
        raise cursor.fail(f"unexpected `{keyword}`")
    reader = _COMPOUNDS.get(keyword)
    if reader is None:
        return None
    cursor.pos += len(keyword)
    return reader(cursor)


def _expect(cursor: Cursor, keyword: str) -> None:
    skip_separators(cursor)
    if not (cursor.peek() == keyword or keyword_at(cursor) == keyword):
        raise cursor.fail(f"missing `{keyword}`")
    cursor.pos += len(keyword)


def _parse_block(cursor: Cursor, close: str) -> tuple[Item, ...]:
    """Parse commands, and the keyword or bracket that ends them."""
    body = parse_items(cursor, frozenset({close}))
    _expect(cursor, close)
    return tuple(body)


def _parse_if(cursor: Cursor) -> If:
    branches = []
    while True:
        condition = _parse_block(cursor, "then")
        body = parse_items(cursor, frozenset({"elif", "else", "fi"}))
        branches.append((condition, tuple(body)))
        keyword = keyword_at(cursor)
        if keyword not in {"elif", "else"}:
            _expect(cursor, "fi")
            return If(tuple(branches), ())
        cursor.pos += len(keyword)
        if keyword == "else":
            return If(tuple(branches), _parse_block(cursor, "fi"))


def _parse_while(cursor: Cursor, *, until: bool = False) -> Loop:
    condition = parse_items(cursor, frozenset({"do"}))
    return Loop("", (), tuple(condition), _parse_loop_body(cursor), until)


def _parse_loop_body(cursor: Cursor) -> tuple[Item, ...]:
    skip_separators(cursor)
    close = "}" if keyword_at(cursor) == "{" else "done"
    _expect(cursor, "{" if close == "}" else "do")
    return _parse_block(cursor, close)


def _parse_for(cursor: Cursor) -> Loop:
    skip_blank(cursor)
    if cursor.peek(2) == "((":
        end = find_arithmetic_end(cursor.text, cursor.pos + 2)
        if end < 0:
            raise cursor.fail("unclosed `((`")
        cursor.pos = end
        return Loop("", (), (), _parse_loop_body(cursor))
    name = parse_word(cursor)
    if name is None:
        raise cursor.fail("missing name after `for`")
    words: list[Word] = []
    skip_separators(cursor)
    if keyword_at(cursor) == "in":
        cursor.pos += 2
        skip_blank(cursor)
        while (value := parse_word(cursor)) is not None:
            words += expand_braces(value)
            skip_blank(cursor)
    return Loop(name.raw, tuple(words), (), _parse_loop_body(cursor))


def _parse_case(cursor: Cursor) -> Case:
    skip_blank(cursor)
    subject = parse_word(cursor)
    skip_separators(cursor)
    if subject is None or keyword_at(cursor) != "in":
        raise cursor.fail("missing `in` after `case`")
    cursor.pos += 2
    arms, patterns = list[tuple[Item, ...]](), list[tuple[Word, ...]]()
    falls_through = False
    while True:
        skip_separators(cursor)
        if keyword_at(cursor) == "esac":
            cursor.pos += 4
            return Case(subject, tuple(arms), tuple(patterns), falls_through)
        patterns.append(_parse_pattern(cursor))
        arms.append(tuple(parse_items(cursor, frozenset({";;", "esac"}))))
        if cursor.peek(2) in {";;", ";&"}:
            falls_through |= cursor.peek(2) == ";&" or cursor.peek(3) == ";;&"
            cursor.pos += 3 if cursor.peek(3) == ";;&" else 2


def _parse_pattern(cursor: Cursor) -> tuple[Word, ...]:
    patterns = list[Word]()
    cursor.skip("(")
    while True:
        skip_blank(cursor)
        if cursor.skip(")"):
            return tuple(patterns)
        if cursor.skip("|"):
            continue
        pattern = parse_word(cursor)
        if pattern is None:
            raise cursor.fail("unclosed `case`")
        patterns.append(pattern)


def _parse_function(cursor: Cursor) -> Function:
    skip_blank(cursor)
    name = parse_word(cursor)
    skip_blank(cursor)
    if cursor.skip("("):
        _expect(cursor, ")")
    return _parse_function_body(cursor, name.raw if name is not None else "")


def _parse_function_body(cursor: Cursor, name: str) -> Function:
    skip_separators(cursor)
    node = _parse_compound(cursor, keyword_at(cursor))
    if node is None:
        raise cursor.fail("missing function body")
    redirects = tuple(_parse_redirects(cursor))  # they apply to each call
    if isinstance(node, Group) and not node.subshell and not redirects:
        return Function(name, node.body)
    return Function(name, (Item((Pipe((Part(node, redirects),)),)),))


_COMPOUNDS: dict[str, Callable[[Cursor], Node]] = {
    "if": _parse_if,
    "while": _parse_while,
    "until": partial(_parse_while, until=True),
    "for": _parse_for,
    "select": _parse_for,
    "case": _parse_case,
    "[[": parse_test,
    "function": _parse_function,
}
_DECLARATIONS = frozenset({"declare", "export", "local", "readonly", "typeset"})


def _parse_assignment(cursor: Cursor) -> tuple[str, Word] | None:
    """Parse `NAME=VALUE`, `NAME+=VALUE` or `NAME[KEY]=VALUE`. Return the name and the new value, None for other words."""
    if (assign := _ASSIGN.match(cursor.text, cursor.pos)) is None:
        return None
    cursor.pos = assign.end()
    value = parse_array(cursor) if cursor.peek() == "(" else parse_word(cursor) or Word((), "", cursor.line())
    if assign[2]:
        inner = Cursor(assign[0].removeprefix(assign[1]), parse_items, depth=cursor.depth, first=value.line)
        key = parse_word(inner, breaks=_NOTHING) or value
        element = Word((*key.pieces, *value.pieces), key.raw + value.raw, value.line)
        value = replace(value, elements=(element,))
    if assign[2] or assign[0].endswith("+="):
        apart = () if value.elements is None else (Piece("text", " "),)
        value = replace(value, pieces=(Piece("variable", assign[1], quoted=True), *apart, *value.pieces), appends=True)
    return assign[1], value


def _parse_declared(cursor: Cursor, words: list[Word]) -> Word | None:
    """Parse an assignment after `local` and similar commands, which is not split. Return None for other arguments."""
    if not words or words[0].raw not in _DECLARATIONS or (assignment := _parse_assignment(cursor)) is None:
        return None
    name, value = assignment
    pieces = (Piece("text", f"{name}="), *(replace(piece, quoted=True) for piece in value.pieces))
    return replace(value, pieces=pieces, raw=f"{name}={value.raw}")


def _parse_simple(cursor: Cursor, redirects: list[Redirect]) -> Node:
    line = cursor.line()
    assigns: list[tuple[str, Word]] = []
    words: list[Word] = []
    while True:
        while words and (plain := _PLAIN_ARGUMENT.match(cursor.text, cursor.pos)):
            cursor.pos, text = plain.end(), plain[1]
            words.append(Word((Piece("text", text),), text, cursor.line()))
        skip_blank(cursor)
        if words and cursor.peek() in {"", "\n", ";", "|"}:
            break
        if take_redirect(cursor, redirects):
            continue
        if len(words) == 1 and not assigns and cursor.skip("("):
            _expect(cursor, ")")
            return _parse_function_body(cursor, words[0].raw)
        if not words and (assignment := _parse_assignment(cursor)) is not None:
            assigns.append(assignment)
            continue
        argument = _parse_declared(cursor, words) or parse_word(cursor)
        if argument is None:
            break
        words += expand_braces(argument)
    if not (assigns or words or redirects):
        raise cursor.fail(f"expected a command, not `{cursor.peek()}`" if cursor.peek() else "missing command")
    return SimpleCommand(tuple(assigns), tuple(words), line)
