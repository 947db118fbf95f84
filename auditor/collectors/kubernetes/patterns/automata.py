"""Combines patterns into one automaton, and finds the shortest text that distinguishes two sets of patterns.

The comparison is exact, and its size is limited. Each position of a pattern is a bit of one integer, so the number of
patterns hardly affects the time.
"""

from collections import deque
from collections.abc import Callable, Hashable, Iterable, Iterator, Sequence

from msgspec import Struct

MAX_POSITIONS = 20_000
MAX_VISITED = 40_000

STAR = "*"
"""Token for any number of characters."""
RUN = "[^/]*"
"""Token for any number of characters except slashes."""
SLASH = "/"


class Chars(Struct, frozen=True):
    """Token for one character in `members` or, if `negated`, for one that is not in it."""

    members: frozenset[str]
    negated: bool = False

    def takes(self, char: str) -> bool:
        return (char in self.members) is not self.negated


ANY = Chars(frozenset(), negated=True)
Token = str | Chars
"""STAR, RUN or Chars."""


class TooComplex(Exception):
    """Raised if there are too many patterns, or if they are too long, for an exact comparison."""


def wildcard(pattern: str) -> list[Token]:
    """Return a pattern with Kyverno's wildcards as tokens. `*` matches any number of characters, including slashes, and
    `?` one character."""
    return [STAR if char == "*" else ANY if char == "?" else Chars(frozenset(char)) for char in pattern]


class Patterns(Struct):
    """A set of patterns. `add` returns the bit that is set in a state if the pattern matches the text read so far."""

    size: int = 0
    stars: int = 0
    runs: int = 0
    begin: int = 0
    tokens: list[tuple[int, Chars]] = []
    letters: set[str] = set()
    _masks: dict[str, int] = {}

    def add(self, tokens: list[Token]) -> int:
        if self.size + len(tokens) + 1 > MAX_POSITIONS:
            raise TooComplex
        self.begin |= 1 << self.size
        last: Token | None = None
        for token in tokens:
            if isinstance(token, Chars):
                self.tokens.append((self.size, token))
                self.letters |= token.members
                self.size += 1
            elif last == RUN and token == STAR:  # `*` includes an adjacent wildcard
                self.runs &= ~(1 << (self.size - 1))
                self.stars |= 1 << (self.size - 1)
            elif last in (STAR, token):
                continue
            else:
                if token == STAR:
                    self.stars |= 1 << self.size
                else:
                    self.runs |= 1 << self.size
                    self.letters.add(SLASH)
                self.size += 1
            last = token
        self.size += 1
        self._masks.clear()
        return 1 << (self.size - 1)

    def start(self) -> int:
        return self._skip_empty_wildcards(self.begin)

    def step(self, state: int, char: str) -> int:
        mask = self._masks.get(char)
        if mask is None:
            mask = sum(1 << position for position, token in self.tokens if token.takes(char))
            self._masks[char] = mask
        stays = self.stars if char == SLASH else self.stars | self.runs
        return self._skip_empty_wildcards(((state & mask) << 1) | (state & stays))

    def read(self, state: int, text: str) -> int:
        for char in text:
            state = self.step(state, char)
        return state

    def _skip_empty_wildcards(self, state: int) -> int:
        """Add the states that follow a wildcard, because a wildcard can match the empty string."""
        return state | ((state & (self.stars | self.runs)) << 1)


def matches(pattern: str, text: str) -> bool:
    """Return whether a pattern with wildcards matches a text. Takes linear time."""
    prefix = pattern.removesuffix(STAR)
    if STAR not in prefix and "?" not in prefix and len(pattern) < MAX_POSITIONS:
        return text == pattern if prefix == pattern else text.startswith(prefix)
    patterns = Patterns()
    final = patterns.add(wildcard(pattern))
    return bool(patterns.read(patterns.start(), text) & final)


class Move(Struct, frozen=True):
    """A transition for one of these characters. It writes the character to the tapes whose bits are set in `on`."""

    chars: str
    on: int = -1


def search[State: Hashable](
    starts: Iterable[tuple[State, Sequence[str]]],
    moves: Callable[[State], Iterator[tuple[Move, State]]],
    accepting: Callable[[State], bool],
    tapes: Sequence[Patterns],
    condition: Callable[[tuple[int, ...]], bool],
    shown: int = 0,
) -> str | None:
    """Return the shortest text of a language that has a property, None if there is none.

    `starts`, `moves` and `accepting` define the automaton of the language. `starts` contains (state, text that is
    already on each tape). `condition` takes the state of the patterns on each tape and returns whether the text has the
    property. `shown`: the tape whose text is returned. Raises TooComplex after MAX_VISITED states.
    """
    letters = set().union(*(tape.letters for tape in tapes))
    told_apart: dict[str, list[str]] = {}
    written = [(tape, 1 << number) if tape.size else (tape, 0) for number, tape in enumerate(tapes)]
    queue: deque[tuple[State, tuple[int, ...], str]] = deque()
    seen: set[tuple[State, tuple[int, ...]]] = set()
    for state, texts in starts:
        read = (tape.read(tape.start(), text) if bit else 0 for (tape, bit), text in zip(written, texts, strict=True))
        queue.append((state, tuple(read), texts[shown]))
    while queue:
        state, states, text = queue.popleft()
        if (state, states) in seen:
            continue
        seen.add((state, states))
        if len(seen) > MAX_VISITED:
            raise TooComplex
        if accepting(state) and condition(states):
            return text
        for move, following in moves(state):
            if move.chars not in told_apart:
                told_apart[move.chars] = list(representatives(move.chars, letters))
            visible = bool(move.on >> shown & 1)
            for char in told_apart[move.chars]:
                positions = zip(written, states, strict=True)
                after = tuple([tape.step(at, char) if move.on & bit else at for (tape, bit), at in positions])
                if (following, after) not in seen:
                    queue.append((following, after, text + char if visible else text))
    return None


def representatives(chars: str, letters: set[str]) -> Iterator[str]:
    """Return the characters that occur in patterns, and one that represents all others."""
    others_occur = False
    for char in chars:
        if char in letters:
            yield char
        elif not others_occur:
            others_occur = True
            yield char
