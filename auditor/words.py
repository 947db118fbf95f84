"""Plurals, lists, sentences and shortened texts for messages.

Numbers have commas (`1,000`). `commas=False` is for messages that stored evidence and reports contain without them.
"""

import hashlib
import re
from collections.abc import Iterable, Sequence

MAX_QUOTED = 80
"""How many characters of an untrusted name or value a message quotes."""
OMITTED = "…"
"""Stands for source text that an output leaves out."""


def tag_omitted(text: str, digits: int = 4) -> str:
    """Return a short hash, such as `#c0ff`, which distinguishes an omitted text from others."""
    return "#" + hashlib.sha256(text.encode(errors="replace")).hexdigest()[:digits]


def inflect(count: int, singular: str, many: str = "") -> str:
    """Return the form of a word for a number: `is` or `are`. Without `many`, the plural ends with an s."""
    return singular if count == 1 else many or f"{singular}s"


def plural(count: int, singular: str, many: str = "", *, commas: bool = True) -> str:
    """Return the number with its noun: `1 repository`, `1,000 repositories`."""
    return f"{count:{',' * commas}} {inflect(count, singular, many)}"


def capitalize(text: str) -> str:
    """Return the text with a capital first letter. The other letters do not change."""
    return text[:1].upper() + text[1:]


def sentence(clause: str) -> str:
    """Return the clause with a capital letter and a full stop, unless it has them. If it begins with the name of a
    file, field or option, the spelling stays."""
    text = capitalize(clause) if re.match(r"[a-z]+[ ,]", clause) else clause
    return text if not text or text[-1] in ".?!…" else f"{text}."


def join_words(words: Sequence[str], conjunction: str = "and") -> str:
    """Return `a`, `a and b` or `a, b and c`."""
    return f" {conjunction} ".join(filter(None, [", ".join(words[:-1]), *words[-1:]]))


def join_quoted(names: Iterable[str], between: str = ", ") -> str:
    """Join names, each in backticks."""
    return between.join(f"`{name}`" for name in names)


def and_more(omitted: int, prefix: str = " ", *, commas: bool = True) -> str:
    """Return `and 3 more` after the prefix, or "" if nothing was omitted."""
    return f"{prefix}and {omitted:{',' * commas}} more" if omitted > 0 else ""


def more_lines(omitted: int, prefix: str = "", *, commas: bool = True) -> list[str]:
    """Return the line `and 3 more`, or no line if nothing was omitted."""
    return [and_more(omitted, prefix, commas=commas)] if omitted > 0 else []


def shorten_list(texts: Sequence[str], most: int = 8, between: str = ", ") -> str:
    """Return the first `most` texts and the number of the others: `a, b and 3 more`."""
    return between.join(texts[:most]) + and_more(len(texts) - most)


def shorten_lines(lines: Sequence[str], most: int = 5, *, total: int = 0) -> list[str]:
    """Return the first `most` lines and a line that counts the others. Set `total` if `lines` is already incomplete."""
    return [*lines[:most], *more_lines(max(total, len(lines)) - most)]


def find_common_prefix(texts: Sequence[str]) -> str:
    """Return the longest text with which all texts begin."""
    first, last = min(texts, default=""), max(texts, default="")  # all other texts sort between these two
    for index, character in enumerate(first):
        if character != last[index]:
            return first[:index]
    return first


def shorten(text: str, limit: int, *, keep_space: bool = False) -> str:
    """Return at most `limit` characters, with an ellipsis if the text is longer. `keep_space` allows white space before
    the ellipsis."""
    if len(text) <= limit:
        return text
    return (text[: limit - 1] if keep_space else text[: limit - 1].rstrip()) + "…"


def clip(text: str, limit: int = MAX_QUOTED) -> str:
    """Return the part of an untrusted name or value that a message quotes. A cut expression ends with `... }}`."""
    part = text[:limit]
    is_open = len(text) > limit and part.rfind("${{") > part.rfind("}}")
    return part.rstrip(" .}") + " ... }}" if is_open else part


def cut_assignment(name: str) -> str:
    """Return a name without the value that was assigned to it by mistake: `DB=…` for `DB=x7Kq`."""
    start, _, value = name.partition("=")
    return f"{start}={OMITTED}" if value else name


def list_quoted(text: str) -> tuple[str, ...]:
    """Return the code that a text quotes in backticks. With an unpaired backtick, return all that follows the first."""
    parts = text.split("`")
    return tuple(parts[1::2] if len(parts) % 2 else parts[1:])


def list_cited(text: str) -> tuple[str, ...]:
    """Return the quoted code and the paths in a text, in their order. They stay the same if its words change."""
    names: list[str] = []
    for number, part in enumerate(text.split("`")):
        words = (word.strip(".,;()").partition(":")[0] for word in part.split())
        names += [part] if number % 2 else [word for word in words if "/" in word]
    return tuple(names)
