"""The baseline: the file with existing findings that `auditor baseline` writes and every audit reads."""

import hashlib
import json
import re
from collections.abc import Iterable, Iterator
from contextlib import contextmanager
from datetime import date
from pathlib import Path

from msgspec import UNSET
from msgspec.structs import asdict, replace

from auditor.errors import ConfigurationError
from auditor.model.configuration import DeclaredWaiver, Known, KnownFailure
from auditor.model.record import Record
from auditor.readers.text import files
from auditor.readers.text.decode import Mismatch, decode_node
from auditor.readers.text.yaml import Node, TextError, decode_own_file, parse

NAME = "auditor-baseline.yaml"
_HEAD = """\
# Existing findings. They do not fail an audit; only new or worse findings do.
# To remove fixed findings from this file, run `auditor baseline --update`.
# A subject that starts with `.` is relative to the folder of this file.
"""


class Origin(Record, frozen=True, kw_only=True):
    """What a baseline was written for. `auditor baseline --upgrade` needs it."""

    version: str = ""
    """Version of `auditor` that wrote or upgraded the file. Empty for the versions that did not record it."""
    commits: dict[str, str] = {}
    """Folder of a clone, relative to that of the configuration -> its commit when the file was created."""
    uncommitted: bool = False
    """Whether audited files in the clone of the baseline differed from their commit."""
    selected: bool = False
    """Whether the file was created with `--problem`, so that other findings are left out on purpose."""
    fixed: dict[str, list[str]] = {}
    """Control -> resources with findings that `--update` removed. Only for a file without a Git history."""


class _Root(Origin, frozen=True, kw_only=True):
    known: list[KnownFailure] = []


class Baseline(Record, frozen=True, kw_only=True):
    """The content of a baseline."""

    origin: Origin | None = None
    """None if there is no file."""
    known: list[Known] = []
    sha256: str = ""
    """SHA-256 of the file. Empty if the content was not read from a file."""

    @property
    def version(self) -> str:
        """Return the version in the file, `unknown` if it names none, or "" if there is no file."""
        return "" if self.origin is None else self.origin.version or "unknown"


def load(path: Path) -> list[Known]:
    """Return the existing findings in the file, or an empty list if there is no file. Raises ConfigurationError."""
    return read(path).known


def read(path: Path) -> Baseline:
    """Return the content of the file, which does not have to exist. Raises ConfigurationError whose message starts with
    `FILE:LINE`."""
    if not path.exists() and not path.is_symlink():
        return Baseline()
    with located_errors(path, "Check the file."):
        data = files.read(path)
        return replace(decode(data), sha256=hashlib.sha256(data).hexdigest())


def decode(data: bytes) -> Baseline:
    """Return the content of a baseline. Raises TextError and Mismatch."""
    documents = parse(decode_own_file(data))
    if len(documents) > 1:
        raise Mismatch("the baseline contains more than one YAML document", documents[1], "Keep only the first one.")
    if not documents or documents[0].is_null:
        return Baseline(origin=Origin())
    node = documents[0]
    root: _Root = decode_node(_Root, node, "the baseline")
    for folder, commit in root.commits.items():
        if not re.fullmatch(r"[0-9a-f]{40}(?:[0-9a-f]{24})?", commit):
            hint = "Enter the output of `git rev-parse REF`, or remove the line."
            raise Mismatch(f"`{commit}` is not the full hash of a commit", node.get("commits", folder) or node, hint)
    lines: dict[tuple[str, str, str], int] = {}
    known = []
    for number, entry in enumerate(root.known):
        location = node.get("known", number)
        assert location is not None
        if not is_date(entry.since):
            raise Mismatch(
                f"since must be a date such as 2027-06-30, not `{entry.since}`", location.get("since") or location
            )
        check_extent(entry, location)
        if entry.key in lines:
            raise Mismatch(
                f"line {lines[entry.key]} already contains {entry.control} for {entry.subject}",
                location,
                "Remove one of the two entries.",
            )
        lines[entry.key] = location.line
        known.append(Known(**asdict(entry), line=location.line))
    return Baseline(origin=Origin(**{name: getattr(root, name) for name in Origin.__struct_fields__}), known=known)


def check_extent(entry: KnownFailure | DeclaredWaiver, node: Node) -> None:
    """Raise Mismatch if a key that limits a baseline entry or a waiver is empty or out of range."""
    for key in ("items", "count", "amount"):
        if (value := node.get(key)) is not None and value.is_null:
            hint = "Enter what you accept, or remove the key."
            raise Mismatch(f"`{key}` is empty", value, hint, place=node.keys[key])
    for key, number in (("count", entry.count), ("amount", entry.amount)):
        if number is not UNSET and not 0 <= number < 2**63:
            raise Mismatch(
                f"`{key}` is negative or too large", node.get(key) or node, "Enter the number that you accept."
            )
    for item in node.children("items"):
        if not item.text.strip():
            raise Mismatch("`items` has an empty entry", item, "Remove it.")


_YAML_HINTS = {
    "did not find expected key": "Check the indentation. Keys of the same level must start in the same column, and the "
    "key above an indented line must not be a comment.",
    "alphabetic or numeric character": 'Put quotes around a value that starts with `*` or `&`, such as "*-prod".',
}
"""Part of a message of the YAML parser -> the usual correction."""


@contextmanager
def located_errors(path: Path, hint: str) -> Iterator[None]:
    """Raise the errors of reading a YAML file as ConfigurationError. `hint` applies if the file is unreadable."""
    try:
        yield
    except files.Unreadable as error:
        raise ConfigurationError(f"{path}: {error.reason}", error.hint or hint) from None
    except TextError as error:
        steps = (step for problem, step in _YAML_HINTS.items() if problem in error.message)
        raise ConfigurationError(
            f"{path}:{error.line}:{error.column}: invalid YAML: {error.message}",
            next(steps, "Correct the file at this position."),
        ) from None
    except Mismatch as error:
        raise ConfigurationError(f"{path}:{error.line}: {error.message}", error.hint) from None


def is_date(text: str) -> bool:
    """Return whether a text is a date in the format YYYY-MM-DD."""
    if not re.fullmatch(r"\d{4}-\d{2}-\d{2}", text):
        return False
    try:
        date.fromisoformat(text)
    except ValueError:
        return False
    return True


def render(entries: Iterable[Known], origin: Origin | None = None) -> str:
    """Return the text of a baseline with these findings."""
    text = render_entries(entries)
    return _HEAD + render_origin(origin or Origin()) + (f"known:\n{text}" if text else "known: []\n")


def render_origin(origin: Origin) -> str:
    """Return the keys that precede `known`."""
    lines = [f"version: {quote(origin.version)}"] * bool(origin.version) + ["commits:"] * bool(origin.commits)
    lines += (f"  {quote(folder)}: {quote(commit)}" for folder, commit in sorted(origin.commits.items()))
    lines += ["uncommitted: true"] * origin.uncommitted + ["selected: true"] * origin.selected
    lines += ["fixed:"] * bool(origin.fixed)
    lines += (f"  {control}: [{', '.join(map(quote, names))}]" for control, names in sorted(origin.fixed.items()))
    return "".join(f"{line}\n" for line in lines)


def render_entries(entries: Iterable[Known]) -> str:
    """Return these findings as entries of the list `known`."""
    return "".join(f"{line}\n" for entry in entries for line in _render_entry(entry))


def _render_entry(entry: Known) -> Iterator[str]:
    yield f"  - control: {entry.control}"
    if entry.aspect != "design":
        yield f"    aspect: {entry.aspect}"
    yield f"    subject: {quote(entry.subject)}"
    yield f"    since: {entry.since}"
    if entry.people:
        yield f"    people: {entry.people}"
    if entry.outsider_paths:
        yield f"    outsider_paths: {entry.outsider_paths}"
    yield from render_extent(entry)
    yield "    findings:"
    yield from (f"      - {quote(message)}" for message in entry.findings)


def render_extent(entry: KnownFailure | DeclaredWaiver) -> Iterator[str]:
    """Yield the lines that state what a baseline entry or a waiver accepts."""
    if entry.items is not UNSET:
        yield "    items:" if entry.items else "    items: []"
        yield from (f"      - {quote(item)}" for item in entry.items)
    if entry.count is not UNSET:
        yield f"    count: {entry.count}"
    if entry.amount is not UNSET:
        yield f"    amount: {str(entry.amount).removesuffix('.0')}"


def quote(text: str) -> str:
    """Return a text as a YAML string in double quotes. YAML rejects the surrogate pairs that JSON writes for emoji."""
    quoted = json.dumps(text, ensure_ascii=False)
    return quoted if quoted.isprintable() else "".join(it if it.isprintable() else ascii(it)[1:-1] for it in quoted)
