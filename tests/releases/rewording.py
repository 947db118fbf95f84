"""Run this version with other words in the sentences of its code and policies.

    python -m tests.releases.rewording SCRATCH MODULE ARGUMENT...

Each file gets its own filler word, so a text also stops matching a copy of it in another file.
"""

import functools
import re
import runpy
import shutil
import sys
import zlib
from importlib.machinery import SourceFileLoader
from pathlib import Path
from types import CodeType
from typing import Any

ROOT = Path(__file__).parents[2]
PACKAGE = ROOT / "auditor"
FILLER = "reworded"
FOREIGN = re.compile(r"Branch not |not accessible by|No common ancestor|Upgrade to GitHub|of the organization\)")
"""Messages of other products, which have no code."""

_LIST_NAME = re.compile(r"[a-z]+ of [a-z-]*( [a-z-]+)?")
"""The name of a list in the catalog, such as `apps of push`."""
_SENTENCE = re.compile(
    r"(^| )([Aa]n?|[Tt]he|is|are|was|not|no|of|that|has|can|to|and|or|for|from|with|in|only)( |$)|^[A-Z][a-z]+ [a-z]+"
)
_CODE = re.compile(r"\\|\(\?|\n|\[\^|\]\+|\.[*+]|\w\|\w")
_SPACE = re.compile(r"(?<=[a-z]) (?=[a-z]+\b(?![-=/]))")
_STRING = re.compile(r'#.*|`[^`]*`|"(?:[^"\\\n]|\\.)*"')


@functools.cache
def _list_fixed_words() -> frozenset[str]:
    """Return the values of all `Literal` types, such as `not judged`."""
    types = (re.findall(r"Literal\[[^\]]*", path.read_text("utf-8")) for path in PACKAGE.rglob("*.py"))
    return frozenset(word for found in types for each in found for word in re.findall(r'"([^"]*)"', each))


def reword(text: str, file: str) -> str:
    """Return a sentence with a filler between its words, and any other text unchanged."""
    if not _SENTENCE.search(text) or _CODE.search(text) or FOREIGN.search(text):
        return text
    if _LIST_NAME.fullmatch(text) or text in _list_fixed_words():
        return text
    filler = FILLER + "".join(chr(ord("a") + int(digit)) for digit in str(zlib.crc32(file.encode()) % 10_000))
    parts = text.split("`")
    if len(parts) % 2:  # otherwise, a placeholder divides the quoted code
        return "`".join(each if number % 2 else _SPACE.sub(f" {filler} ", each) for number, each in enumerate(parts))
    return _SPACE.sub(f" {filler} ", text)


def _reword_constant(value: Any, file: str) -> Any:
    if isinstance(value, CodeType):
        return value.replace(co_consts=_reword_constant(value.co_consts, file))
    if isinstance(value, tuple | frozenset):
        return type(value)(_reword_constant(each, file) for each in value)
    return reword(value, file) if isinstance(value, str) and " " in value else value


def reword_modules() -> None:
    """Reword the constants of each module of the package that is imported from now on."""
    get_code = SourceFileLoader.get_code

    def get_reworded_code(loader: SourceFileLoader, name: str) -> Any:
        code, path = get_code(loader, name), Path(loader.path)
        if not path.is_relative_to(PACKAGE):
            return code
        return _reword_constant(code, path.relative_to(PACKAGE).as_posix())

    SourceFileLoader.get_code = get_reworded_code  # type: ignore[method-assign, assignment]


def reword_policies(target: Path) -> None:
    """Let the package use a reworded copy of the policies."""
    from auditor import package_data

    shutil.copytree(ROOT / "policies", target, ignore=shutil.ignore_patterns("*_test.rego"))
    for path in target.rglob("*.rego"):

        def reword_string(match: re.Match[str], file: str = path.name) -> str:
            return f'"{reword(match[0][1:-1], file)}"' if match[0][0] == '"' else match[0]

        path.write_text(_STRING.sub(reword_string, path.read_text("utf-8")), "utf-8")
    original = package_data.data_folder
    package_data.data_folder = lambda name: target if name == "policies" else original(name)


if __name__ == "__main__":
    scratch, *sys.argv = sys.argv[1:]
    reword_modules()
    reword_policies(Path(scratch) / "policies")
    runpy.run_module(sys.argv[0], run_name="__main__")
