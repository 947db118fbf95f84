"""Find the edits of the file with readings, which can decide the tests of earlier changes in the register."""

from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path

from auditor.compare.check import rules
from auditor.compare.check.evaluation import CheckedSides
from auditor.config import Configuration
from auditor.model.comparison import SettingChange
from auditor.model.run import READINGS_FILE
from auditor.readers.text.encoding import as_utf8
from auditor.words import plural


def describe_edit(sides: CheckedSides, configuration: Configuration) -> Iterator[SettingChange]:
    """Yield an entry if the change adds a line to the file. `auditor` keeps all earlier lines, so a change that replaces
    one relaxes the audit."""
    path = configuration.root.relative_to(sides.old.top) / READINGS_FILE
    before, after = (_read_lines(side.top / path) for side in (sides.old, sides.new))
    if after - before:
        replaced = len(before - after)
        yield SettingChange(
            file=path.as_posix(),
            change="changed" if before else "added",
            owners=rules.find_owners([path], configuration, sides.old.top).get(path, []),
            switches_off=[f"{plural(replaced, 'saved reading')}, which the change replaces"] if replaced else [],
        )


def _read_lines(path: Path) -> set[bytes]:
    """Return the lines of a file, none if an audit would not import it."""
    with suppress(OSError):
        if path.is_file() and not path.is_symlink():
            return set(as_utf8(path.read_bytes()).splitlines()) - {b""}
    return set()
