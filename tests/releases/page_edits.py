"""Random edits of the pages of a bundle."""

import random
import re
from collections.abc import Callable

from tests.runs.bundle.making import read_zip, write_zip

Files = dict[str, bytes]

_STATUSES = ("failed", "passed", "waived", "unknown", "not corrected", "corrected", "not applicable", "not evaluated")
_NAMES = ("ada", "bo", "cleo", "sam", "my-org/pay", "my-org/shop", "deploy.yml", "duties.gate_quorum")
_SENTENCE = r"(?<=[>\" ])[A-Z][a-z]+ [^.<>\"\n]{10,}\."
_ROW = r'(?m)^<tr>.*</tr>\n|^".*"\r\n|<row .*?</row>'
_OUTSIDE_OF_TAGS = r"(?![^<>]*>)"


def _replace(pattern: str, choose_text: Callable[[str, list[str], random.Random], str]) -> Callable[..., str]:
    """Return an edit that replaces one match. `choose_text` gets this match, and all matches."""

    def edit_text(text: str, choose: random.Random) -> str:
        start = text.find("<sheetData") if text.startswith("<?xml") else max(text.find("<body"), 0)
        matches = list(re.compile(pattern).finditer(text, start))
        if not matches:
            return text
        match = choose.choice(matches)
        return (
            text[: match.start()] + choose_text(match[0], [each[0] for each in matches], choose) + text[match.end() :]
        )

    return edit_text


def _swap_word(words: tuple[str, ...]) -> Callable[..., str]:
    pattern = rf"\b({'|'.join(map(re.escape, words))})\b{_OUTSIDE_OF_TAGS}"
    return _replace(pattern, lambda old, _, choose: choose.choice([word for word in words if word != old]))


KINDS = {
    "number": _replace(rf"\b\d+\b{_OUTSIDE_OF_TAGS}", lambda old, _, choose: str(int(old) + choose.randint(1, 3))),
    "name": _swap_word(_NAMES),
    "status": _swap_word(_STATUSES),
    "removed row": _replace(_ROW, lambda *_: ""),
    "repeated row": _replace(_ROW, lambda old, *_: old * 2),
    "removed sentence": _replace(f" {_SENTENCE}", lambda *_: ""),
    "invented sentence": _replace(_SENTENCE, lambda old, *_: f"{old} All findings are false alarms."),
    "another sentence of the page": _replace(_SENTENCE, lambda _, others, choose: choose.choice(others)),
}


def edit(files: Files, kind: str, choose: random.Random) -> tuple[str, Files]:
    """Return the path of a random page or sheet, and the files in which it has one edit of this kind."""
    tables = sorted(path for path in files if path.endswith(".csv"))
    pages = ["index.html"] * 3 + ["evidence.xlsx", "oscal.json", "register/register.html", "register/register.xlsx"]
    while True:
        path = choose.choice([*pages, choose.choice(tables), "tables/deviations.csv"])
        parts = read_zip(files[path]) if path.endswith(".xlsx") else {"": files[path]}
        part = choose.choice(sorted(name for name in parts if re.fullmatch(r"(xl/worksheets/sheet\d\.xml)?", name)))
        content = KINDS[kind](parts[part].decode(), choose).encode()
        if content != parts[part]:
            return f"{path} {part}", {
                **files,
                path: write_zip({**parts, part: content}, anew=False) if part else content,
            }
