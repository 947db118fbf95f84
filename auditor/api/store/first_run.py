"""Report where the first run of a store is saved. A mistyped path or a missing volume also causes a first run."""

import contextlib
import os
from collections.abc import Iterator
from difflib import SequenceMatcher
from itertools import chain, pairwise
from pathlib import Path

from msgspec import Struct

from auditor.api.runtime import Runtime
from auditor.api.store import lookup
from auditor.api.store.raw_settings import read_store_place
from auditor.config import Configuration
from auditor.errors import StoreError
from auditor.readers.git.blame import Blame
from auditor.readers.text.files import Unreadable, git_root
from auditor.runs.store import FILE, Store, record_path
from auditor.runs.store.objects import BUCKETS


class FirstRun(Struct, frozen=True):
    """The first run in a store."""

    location: str
    """Absolute path or bucket."""
    other: str
    """Store that may have been meant. Empty if none was found."""
    is_scheduled: bool

    @property
    def text(self) -> str:
        """Return where the run is saved, without a full stop."""
        return f"This is the first run in the run store `{self.location}`, so it is not compared with an earlier run"

    @property
    def hint(self) -> str:
        """Return what to check."""
        if self.other:
            return f"Did you mean the run store `{self.other}`? Check `--store` and `store.place` in auditor.yaml."
        volume = "" if self.location.startswith(BUCKETS) else ", and that the volume is mounted"
        return f"If you expected earlier runs, check `--store` and `store.place` in auditor.yaml{volume}."

    def report(self, runtime: Runtime) -> None:
        """Report the location. With a schedule or another store, this is a warning."""
        if self.other or self.is_scheduled:
            runtime.warn(f"{self.text}.", self.hint)
        else:
            runtime.note(f"{self.text}. {self.hint}")


def describe_first_run(store: Store, configuration: Configuration, *, is_official: bool) -> FirstRun:
    """Return the location of a store without runs, and the store that may have been meant."""
    location = absolute_location(store.objects.name)
    configured = lookup.configured_store(configuration, None)
    if configured is not None and not is_official:  # the run chose a personal store, because it cannot use the team's
        return FirstRun(location, "", is_scheduled=False)
    places = chain([configured.place] if configured else [], _former_places(configuration))
    other = next((absolute_location(place) for place in places if _is_other_store(place, location)), "")
    other = other or find_similar_store(location, configuration.root, store.organization)
    return FirstRun(location, other, bool(configured and configured.every))


def absolute_location(place: str) -> str:
    """Return the absolute path of a folder. The name of a bucket does not change."""
    return place if place.startswith(BUCKETS) else os.path.realpath(place)


def _former_places(configuration: Configuration) -> Iterator[str]:
    """Yield the stores in the committed versions of auditor.yaml, the newest first."""
    root = git_root(configuration.root)
    if configuration.path is None or root is None:
        return
    with contextlib.suppress(Unreadable, OSError, ValueError), contextlib.closing(Blame(root)) as history:
        for data in history.versions(configuration.path.resolve().relative_to(root).as_posix()):
            yield read_store_place(data, configuration.root)


def _is_other_store(place: str, location: str) -> bool:
    """Return whether a place is another bucket, or another folder with runs. A bucket is not accessed."""
    if not place or absolute_location(place).rstrip("/") == location.rstrip("/"):
        return False
    return place.startswith(BUCKETS) or os.path.isfile(Path(place, record_path(1)))  # noqa: PTH113 - never raises


def find_similar_store(location: str, root: Path, organization: str = "") -> str:
    """Return the folder with runs whose path is most similar to a location, or "". `root` is the folder of
    auditor.yaml. If an organization is given, the stores of others are ignored."""
    stores = []
    for folder in dict.fromkeys(_nearby_folders(location, root)):
        with contextlib.suppress(OSError, StoreError):
            if str(folder) != location and (folder / FILE).is_file() and (folder / record_path(1)).is_file():
                stores += [str(folder)] if organization.lower() in {"", Store(str(folder)).organization.lower()} else []
    return max(stores, key=lambda store: SequenceMatcher(None, store, location).ratio(), default="")


def _nearby_folders(location: str, root: Path) -> Iterator[Path]:
    """Yield the folders beside auditor.yaml, and the paths that differ from the location in one name."""
    yield from _entries(root.resolve())
    if location.startswith(BUCKETS):
        return
    path = Path(location)
    yield path.parent
    yield from _entries(path.parent)
    for child, parent in pairwise([path, *path.parents]):
        if set(_entries(parent)) - {child}:  # it was not created for the store, so its name is correct
            return
        yield from (entry / path.relative_to(parent) for entry in _entries(parent.parent))


def _entries(folder: Path) -> list[Path]:
    try:
        return sorted(folder.iterdir())
    except OSError:
        return []
