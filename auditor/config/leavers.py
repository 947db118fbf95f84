"""Check the leavers in `auditor.yaml`."""

from msgspec import Struct

from auditor.config.baseline import is_date
from auditor.model.configuration import LeaversFile
from auditor.model.facts.reviews import Leaver
from auditor.model.place import At
from auditor.readers.text.decode import Mismatch
from auditor.readers.text.yaml import Node


class Leavers(Struct, frozen=True):
    """`scope.leavers` and `scope.leavers_file`."""

    declared: list[Leaver]
    file: LeaversFile | None


def reject_path_as_leavers(node: Node) -> None:
    """Raise Mismatch if `scope.leavers` is a text or a list."""
    if (listed := node.get("scope", "leavers")) is not None and listed.entries is None and not listed.is_null:
        hint = "Write `leavers: {NAME: YYYY-MM-DD}`. For a CSV file, use `leavers_file: PATH`."
        raise Mismatch("scope.leavers must be a mapping of names to dates", listed, hint)


def check_leavers(days: dict[str, str], file: str | LeaversFile, node: Node, source: str) -> Leavers | None:
    """Return the settings, None if there are no leavers. `source`: the ID of `auditor.yaml`. Raises Mismatch."""
    listed = node.get("scope", "leavers") or node
    declared = []
    for written, day in days.items():
        name, (line, column) = written.strip().removeprefix("@"), listed.keys[written]
        if not name or not is_date(day):
            message = f"scope.leavers: `{written}: {day}` is not a name with a date"
            raise Mismatch(message, listed, "Write the last day as YYYY-MM-DD.", place=(line, column))
        at = At(source=source, line=line, column=column)
        declared.append(Leaver(at=at, name=name, left_on=day, names=[name.lower()]))
    settings = (LeaversFile(path=file) if file else None) if isinstance(file, str) else file
    return Leavers(declared, settings) if declared or settings else None
