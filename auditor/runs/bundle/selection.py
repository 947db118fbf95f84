"""Select the part of a run store that a bundle contains."""

from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence

from auditor.errors import StoreError
from auditor.model.run import Run
from auditor.runs.store import FILE, Store, record_path
from auditor.runs.store.objects import Objects
from auditor.runs.store.references import referenced_paths
from auditor.runs.store.timestamps import list_timestamps

READ_ONLY = "an evidence bundle cannot be changed"


def count_records(all_runs: Sequence[Run], selected: Sequence[Run]) -> int:
    """Return the number of records to include: up to the first one after the period, which shows that the period is
    not cut short. If there is no run in the period, only all records can show that."""
    return min(selected[-1].number + 1, len(all_runs)) if selected else len(all_runs)


def list_proving_runs(all_runs: Sequence[Run], runs: Sequence[Run], pruned: Collection[str] = ()) -> list[Run]:
    """Return the runs that prove the approvals by deleted accounts in `runs`, and those that prove theirs. `pruned`: the
    months without contents."""
    numbers = {number for run in runs for number in run.proving_runs or () if number < run.number}
    found: list[Run] = []
    for run in reversed(all_runs):
        if run.number in numbers and run.month not in pruned:
            numbers.update(run.proving_runs or ())
            found.insert(0, run)
    return found


def select(store: Store, runs: Iterable[Run], records: int, readings: Mapping[str, bytes] = {}) -> Store:
    """Return a read-only store with the first `records` records, their timestamps, the contents of `runs`, and
    the register in `readings`, path -> data. Objects that an audit adds later are not part of it. Raises
    StoreError."""
    paths = {FILE, *map(record_path, range(1, records + 1)), *list_timestamps(store.objects, records)}
    for run in runs:
        paths |= referenced_paths(store, run)
    return Store(_Selection(store.objects, paths, readings))


class ReadOnlyObjects(Objects):
    """The `Objects` of a store in a bundle. Each method that writes raises StoreError."""

    def create(self, path: str, data: bytes) -> bool:
        """See Objects."""
        raise StoreError(READ_ONLY)

    def create_all(self, objects: Iterable[tuple[str, bytes]]) -> None:
        """See Objects."""
        raise StoreError(READ_ONLY)

    def remove(self, paths: Iterable[str]) -> None:
        """See Objects."""
        raise StoreError(READ_ONLY)


class _Selection(ReadOnlyObjects):
    """Some objects of a store, and further ones in memory."""

    def __init__(self, objects: Objects, paths: set[str], added: Mapping[str, bytes]) -> None:
        self.name, self._objects, self._paths, self._added = objects.name, objects, paths, added

    def read(self, path: str) -> bytes | None:
        return self._objects.read(path) if path in self._paths else self._added.get(path)

    def read_all(self, paths: Iterable[str]) -> Iterator[bytes | None]:
        requested = list(paths)
        contents = self._objects.read_all([path for path in requested if path in self._paths])
        return (next(contents) if path in self._paths else self._added.get(path) for path in requested)

    def names(self, folder: str) -> Iterator[str]:
        stored = (path for path in self._objects.names(folder) if path in self._paths)
        return iter(sorted([*stored, *(path for path in self._added if path.startswith(f"{folder}/"))]))
