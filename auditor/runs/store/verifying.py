"""Verify that a run store is complete and unchanged.

Each record contains the hash of the previous record, and refers to contents by their hashes. A changed record therefore
does not match the next one, and a changed content does not match its own name.
"""

from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator
from typing import Literal

import msgspec
from msgspec import Struct

from auditor import evidence as documents
from auditor.errors import StoreError
from auditor.evidence.chunks import hash_content, hash_pieces
from auditor.model.report import Report
from auditor.model.run import Run
from auditor.runs.store import CONTENTS, PRUNED, RUNS, Store, decode_record, pruned_path, record_path, references
from auditor.runs.store.contents import MISSING, content_path, unpack
from auditor.runs.store.timestamps import TIMESTAMPS, read_time, timestamp_path
from auditor.words import inflect


class Problem(Struct, frozen=True):
    """A missing, changed or unused file.

    `other hash` means that all files are unchanged, but the assembled document does not match its recorded hash,
    although this build wrote the run.
    """

    what: Literal["missing", "changed", "other hash", "left over"]
    path: str
    why: str = ""
    runs: list[int] = []
    """Runs that need the file. Empty for unused files."""
    readings: list[int] = []
    """Readings of the register of changes that need the file."""


class Verification(Struct, frozen=True):
    """The result of verifying a run store."""

    organization: str
    runs: int
    contents: int
    """Number of contents."""
    sound_from: int
    """First run from which on everything is unchanged. 0 if even the latest run is not."""
    last: str
    """Hash of the latest record. If it matches a hash that was noted earlier, the records were not replaced."""
    problems: list[Problem] = msgspec.field(name="troubles")
    """`auditor store verify --format json` prints them under the key `troubles`."""
    readings: int = 0
    """Number of readings in the register of changes."""
    last_reading: str = ""
    """Hash of the record of the latest reading."""
    timestamps: int = 0
    """Number of runs with a timestamp."""

    @property
    def is_intact(self) -> bool:
        """Return whether nothing is missing or changed."""
        return all(problem.what in {"other hash", "left over"} for problem in self.problems)


def verify(
    store: Store,
    build: str,
    render: Callable[[Report], Iterable[str]],
    progress: Callable[[str], None] = lambda _: None,
) -> Verification:
    """Verify all files of a run store. Raises StoreError if the location is not available.

    `build` is the hash of this build, and `render` writes a report as JSON. Hashes of documents from other builds
    are not compared, because their members can be different.
    """
    progress("the records")
    existing = {path for folder in (RUNS, CONTENTS, PRUNED, TIMESTAMPS) for path in store.objects.names(folder)}
    runs, last, problems = _read_records(store, existing)
    pruned, checker = set(store.pruned_months()), ContentChecker(store)
    for run in runs.values():
        if run.month not in pruned:
            progress(f"run {run.number} of {len(runs)}")
            checker.check_run(run)
    problems += checker.problems()
    stamped = [number for number in runs if timestamp_path(number) in existing]
    problems += _check_timestamps(store, stamped)
    expected = {*map(record_path, runs), *map(timestamp_path, stamped), *checker.needed, *map(pruned_path, pruned)}
    damaged = {number for problem in problems for number in problem.runs}
    compared = set()
    for run in runs.values():
        trees = (run.evidence.tree, run.report.tree)
        if run.month in pruned or run.number in damaged or trees in compared or run.build != build:
            continue
        compared.add(trees)
        progress(f"evidence and report of run {run.number}")
        if reason := _compare_hashes(store, run, render):
            problems.append(Problem("other hash", record_path(run.number), reason, [run.number]))
    reported = {problem.path for problem in problems}
    problems += [Problem("left over", path) for path in sorted(existing - expected - reported)]
    count = max(runs, default=0)
    return Verification(
        organization=store.organization,
        runs=len(runs),
        contents=len(checker.needed),
        sound_from=max(damaged, default=0) + 1 if max(damaged, default=0) < count else 0,
        last=last,
        problems=problems,
        timestamps=len(stamped),
    )


def _read_records(store: Store, existing: set[str]) -> tuple[dict[int, Run], str, list[Problem]]:
    """Return the readable runs by number, the hash of the last record, and the problems of the other records."""
    count = max((number for number in map(_run_number, existing) if number), default=0)
    paths = [record_path(number) for number in range(1, count + 1)]
    runs: dict[int, Run] = {}
    problems = []
    previous_hash = ""
    for number, data in enumerate(store.objects.read_all(paths), 1):
        if data is None:
            problems.append(Problem("missing", record_path(number), runs=[number]))
            previous_hash = ""
            continue
        try:
            run = decode_record(data)
        except StoreError as error:
            problems.append(Problem("changed", record_path(number), str(error), [number]))
            previous_hash = ""
            continue
        if number > 1 and previous_hash and run.previous != previous_hash:
            reason = f"is not the record that run {number} follows"
            problems.append(Problem("changed", record_path(number - 1), reason, [number - 1]))
        runs[number] = run
        previous_hash = hash_content(data)
    return runs, previous_hash, problems


def _check_timestamps(store: Store, numbers: list[int]) -> Iterator[Problem]:
    """Yield the timestamps of these runs that do not belong to their records. Signatures are not verified."""
    stamps = list(store.objects.read_all(map(timestamp_path, numbers)))
    for number, stamp, record in zip(numbers, stamps, store.objects.read_all(map(record_path, numbers)), strict=True):
        try:
            read_time(stamp or b"", record or b"")
        except ValueError as error:
            yield Problem("changed", timestamp_path(number), str(error), [number])


def _run_number(path: str) -> int:
    """Return the number of a run by the path of its record, 0 for other paths."""
    digits = path.rpartition("/")[2].removesuffix(".json")
    return int(digits) if digits.isascii() and digits.isdigit() and path == record_path(int(digits)) else 0


class ContentChecker:
    """Checks the contents that runs need. Reads each content only once."""

    def __init__(self, store: Store) -> None:
        self.needed: dict[str, list[int]] = defaultdict(list)
        """Path -> runs that need the content."""
        self._store = store
        self._defects: dict[str, str] = {}
        self._names: dict[str, list[str]] = {}
        """Path -> names of the contents that it refers to."""

    def check_run(self, run: Run) -> None:
        """Check everything that a run refers to."""
        self.check_responses(run.month, run.number, references.response_index(run))
        pieces = self.check_contents(run.month, run.number, references.tree_names(run), references.names_in_tree)
        self.check_contents(run.month, run.number, [*references.text_names(run), *pieces])

    def check_responses(self, month: str, number: int, index: Iterable[str]) -> None:
        """Check the API responses of a run or a reading."""
        groups = self.check_contents(month, number, index, references.names_in_index)
        self.check_contents(month, number, self.check_contents(month, number, groups, references.names_in_group))

    def check_contents(
        self,
        month: str,
        number: int,
        names: Iterable[str],
        referenced_names: Callable[[bytes], Iterable[str]] = lambda _: [],
    ) -> list[str]:
        """Check contents of a run or a reading, and return the names that they refer to."""
        paths = {content_path(month, name): name for name in names}
        new = {path: name for path, name in paths.items() if path not in self._names}
        for path, content in zip(new, unpack(self._store.objects.read_all(new), new.values()), strict=True):
            self._names[path] = []
            if isinstance(content, str):
                self._defects[path] = content
                continue
            try:
                self._names[path] = list(referenced_names(content))
            except msgspec.MsgspecError:
                self._defects[path] = "does not contain what a run refers to"
        for path in paths:
            if not self.needed[path] or self.needed[path][-1] != number:
                self.needed[path].append(number)
        return [name for path in paths for name in self._names[path]]

    def problems(self) -> list[Problem]:
        """Return the missing and changed contents."""
        return [
            Problem("missing" if defect == MISSING else "changed", path, defect, self.needed[path])
            for path, defect in sorted(self._defects.items())
        ]


def _compare_hashes(store: Store, run: Run, render: Callable[[Report], Iterable[str]]) -> str:
    """Return an error if the evidence or report of a run does not match its recorded hash, else ""."""
    evidence = hash_pieces(documents.pieces(store.evidence(run)))
    report = hash_pieces(text.encode() for text in render(store.report(run)))
    different = [
        name
        for name, actual, recorded in (("evidence", evidence, run.evidence), ("report", report, run.report))
        if recorded.sha256 not in {"", actual}
    ]
    return (
        f"the {' and '.join(different)} of this run {inflect(len(different), 'has', 'have')} another hash than its record states"
        if different
        else ""
    )
