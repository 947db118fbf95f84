"""Keep the results of a custom rule whose head is undefined for some of them.

OPA omits only such a result. regorus also discards the earlier results of the definition, so a control could pass
falsely. This module reads tokens, because the engine of `verify.html` returns no syntax tree.
"""

import json
import re
from collections.abc import Iterator
from itertools import pairwise

from auditor.readers.text.text_cache import cache_by_text

_TOKEN = re.compile(r'"(?>[^"\\\n]|\\.)*+"?|`[^`]*+`?|#.*|\.?\w+|[:=!<>]=|\S')
_INFIX_WORDS = frozenset({"in", "if", "contains", "with", "as"})
_NEEDS_OPERAND = frozenset({*_INFIX_WORDS, *"=<>+-*/%|&,", ":=", "==", "!=", "<=", ">=", "not", "some", "every"})

Term = list[re.Match[str]]
"""One token, or the tokens from an opening bracket to its closing bracket."""


@cache_by_text
def guard_heads(source: str) -> str:
    """Return a module with the same meaning and line numbers, in which no rule returns an undefined value."""
    parts, copied = [], 0
    for definition in _definitions(source):
        for position, text in _insertions(definition):
            parts += [source[copied:position], text]
            copied = position
    return "".join([*parts, source[copied:]])


def original_column(source: str, line: int, column: int) -> int:
    """Return the column in `source` for a column in the result of `guard_heads`."""
    start = sum(len(text) + 1 for text in source.split("\n")[: line - 1])
    offset = start + column - 1
    for position, text in (each for definition in _definitions(source) for each in _insertions(definition)):
        if start <= position < offset:
            offset = max(position, offset - len(text))
    return offset - start + 1


def _insertions(definition: list[Term]) -> Iterator[tuple[int, str]]:
    """Yield position and text of each addition. The member of a set becomes a loop over zero or one values. regorus
    supports no such loop in keys or after `else`, so the last condition of the body tests all other values."""
    words = [term[0][0] for term in definition]
    end = words.index("if") if "if" in words else len(words)
    operator = next((index for index in range(end) if words[index] in {":=", "=", "contains"}), end)
    if "(" in words[:operator]:  # regorus keeps the results of functions
        return
    tested = [term for term in definition[:operator] if term[0][0] == "[" and len(term[1:-1]) > 1]
    value = [token for term in definition[operator + 1 : end] for token in term]
    is_member = words[operator : operator + 1] == ["contains"]
    tested += [value] if value and not is_member else []
    names = [(token.end(), _suffix(token)) for term in tested for token in term if _suffix(token)]
    yield from names
    if value and is_member:
        yield from ((value[0].start(), "[("), (value[-1].end(), ") | true][_]"))
    condition = f"; is_array([{', '.join(map(_in_one_line, tested))}])"
    if names and end == len(words):
        yield definition[-1][-1].end(), f" if {{true{condition}}}"
    elif tested and (body := definition[end + 1 :]):
        if words[end + 1 :] == ["{"]:
            yield next(token for token in body[0][-2::-1] if token[0] != ";").end(), condition
        else:
            yield from ((body[0][0].start(), "{true; "), (body[-1][-1].end(), condition + "}"))


def _suffix(token: re.Match[str]) -> str:
    """Return the text that turns the wildcard in `[_]` into a variable, which the head can share with the body."""
    return f"index{token.start()}" if token.string[token.start() - 1 : token.end() + 1] == "[_]" else ""


def _in_one_line(tokens: Term) -> str:
    """Return an expression without comments and line breaks. Semicolons separate the conditions of comprehensions."""
    texts = [json.dumps(token[0][1:-1], ensure_ascii=False) if token[0][0] == "`" else token[0] for token in tokens]
    for index, (left, right) in enumerate(pairwise(tokens)):
        space = left.string[left.end() : right.start()]
        ends = left[0] not in _NEEDS_OPERAND and left[0] not in "([{:;"
        starts = (right[0][0].isalnum() or right[0][0] in '_"`([{') and right[0] not in {"in", "with", "as"}
        texts[index] += _suffix(left) + ("; " if "\n" in space and ends and starts else " " * bool(space))
    return "".join(texts)


def _definitions(source: str) -> Iterator[list[Term]]:
    """Yield the terms of each definition and of each `else`. A name after a complete expression starts the next one."""
    terms: list[Term] = []
    depth = 0
    for token in _TOKEN.finditer(source):
        word = token[0]
        if word[0] == "#":
            continue
        if depth:
            terms[-1].append(token)
        elif terms and word.isidentifier() and word not in _INFIX_WORDS and terms[-1][0][0] not in _NEEDS_OPERAND:
            yield terms
            terms = [[token]]
        else:
            terms.append([token])
        depth += (word in "([{") - (word in ")]}")
    if not depth:
        yield terms
