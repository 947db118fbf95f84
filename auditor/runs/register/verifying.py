"""Verify that the readings in a run store are complete and unchanged."""

from msgspec.structs import replace

from auditor.errors import StoreError
from auditor.evidence.chunks import hash_content
from auditor.runs.register.storing import count_readings, decode_reading, list_names, reading_path
from auditor.runs.store import Store
from auditor.runs.store.contents import REGISTER
from auditor.runs.store.verifying import ContentChecker, Problem, Verification


def add_readings(verification: Verification, store: Store) -> Verification:
    """Return the verification of the runs together with that of the readings. Raises StoreError if the location is not
    available."""
    existing = set(store.objects.names(REGISTER))
    paths = [reading_path(number) for number in range(1, count_readings(store) + 1)]
    checker, problems, previous_hash = ContentChecker(store), [], ""
    for number, (path, data) in enumerate(zip(paths, store.objects.read_all(paths), strict=True), 1):
        try:
            record = decode_reading(data)
        except StoreError as error:
            problems.append(Problem("missing" if data is None else "changed", path, str(error), readings=[number]))
            previous_hash = ""
            continue
        if record.number != number or (number == 1 and record.previous):
            problems.append(Problem("changed", path, f"is not reading {number}", readings=[number]))
        elif previous_hash and record.previous != previous_hash:
            reason = f"is not the record that reading {number} follows"
            problems.append(Problem("changed", paths[number - 2], reason, readings=[number - 1]))
        checker.check_responses(REGISTER, number, [record.answers] if record.answers else [])
        checker.check_contents(REGISTER, number, list_names(record))
        previous_hash = hash_content(data or b"")
    problems += [replace(problem, runs=[], readings=problem.runs) for problem in checker.problems()]
    problems += [Problem("left over", path) for path in sorted(existing - {*paths, *checker.needed})]
    return replace(
        verification,
        contents=verification.contents + len(checker.needed),
        problems=[*verification.problems, *problems],
        readings=len(paths),
        last_reading=previous_hash,
    )
