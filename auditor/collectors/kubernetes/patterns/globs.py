"""Globs of Kyverno and Argo CD, as in gobwas/glob without separators: `*` also matches slashes."""

from auditor.collectors.kubernetes.patterns.automata import ANY, STAR, Chars, Token, TooComplex

MAX_ALTERNATIVES = 256


def expand(pattern: str) -> list[list[Token]]:
    """Return a glob as lists of tokens, one for each combination of its alternatives.

    Raises TooComplex, and ValueError if the glob is invalid.
    """
    done: list[list[Token]] = [[]]
    position = 0
    while position < len(pattern):
        char = pattern[position]
        if char == "{":
            parts, position = _split_alternatives(pattern, position)
            choices = [tokens for part in parts for tokens in expand(part)]
            done = [head + tail for head in done for tail in choices]
        else:
            token, position = _token(pattern, position)
            for tokens in done:
                tokens.append(token)
        if len(done) > MAX_ALTERNATIVES:
            raise TooComplex
    return done


def _token(pattern: str, position: int) -> tuple[Token, int]:
    char = pattern[position]
    if char == "*":
        return STAR, position + 1
    if char == "?":
        return ANY, position + 1
    if char == "\\":
        if position + 1 >= len(pattern):
            raise ValueError
        return Chars(frozenset(pattern[position + 1])), position + 2
    if char == "[":
        end = pattern.index("]", position)
        return _class(pattern[position + 1 : end]), end + 1
    if char in "]}":
        raise ValueError
    return Chars(frozenset(char)), position + 1


def _class(text: str) -> Chars:
    negated = text.startswith(("!", "^"))
    text = text[1:] if negated else text
    if len(text) == 3 and text[1] == "-" and text[0] <= text[2]:
        text = "".join(chr(c) for c in range(ord(text[0]), min(ord(text[2]), ord(text[0]) + 512) + 1))
    if not text:
        raise ValueError
    return Chars(frozenset(text), negated)


def _split_alternatives(pattern: str, start: int) -> tuple[list[str], int]:
    """Return the alternatives in the braces that open at `start`, and the position after them."""
    parts: list[str] = []
    depth, begin = 0, start + 1
    position = begin
    while position < len(pattern):
        char = pattern[position]
        if char in ",}" and depth == 0:
            parts.append(pattern[begin:position])
            begin = position + 1
            if char == "}":
                return parts, begin
        if char in "{}":
            depth += 1 if char == "{" else -1
        if depth > 20:
            raise TooComplex
        position += 2 if char == "\\" else 1
    raise ValueError
