"""Statements about the whole register: counts, completeness, deviations, and what is unknown."""

import re
from collections import Counter
from collections.abc import Iterator, Sequence
from typing import NamedTuple

from auditor.model.register import Completeness, Register, Row, TestName, TestResult, TestStatus
from auditor.model.run import READINGS_FILE
from auditor.reports.common.register import marks, programs, services
from auditor.reports.common.register.wording import (
    DEVIATIONS,
    STATUS_NAMES,
    Criterion,
    explain_result,
    list_results,
    result_of,
)
from auditor.reports.common.words import ORIGIN_SIGNS
from auditor.words import join_quoted, plural, shorten_list

SAMPLE_NAME = "changes"
"""The name in the sort key of the sample, in place of a control."""
_DATE = re.compile(r"((?:\bon )?\d{4}-\d\d-\d\d(?: \d\d:\d\d)?)")
_REVIEWERS = re.compile(r"(?<=^Approved by ).+?(?=, but nothing proves)")


class Deviation(NamedTuple):
    """A test that a change fails, with or without a waiver."""

    row: Row
    test: Criterion
    result: TestResult


class Unknown(NamedTuple):
    """A test or a value that is unknown for the same reason in several changes."""

    topic: str
    reason: str
    rows: list[Row]


def facts(register: Register) -> list[tuple[str, str]]:
    """Return the statements at the beginning of the register, each with its label."""
    return [
        ("Organization", register.organization),
        ("Period", f"{register.start} to {register.end}, times in UTC"),
        *programs.describe_filter(register),
        ("Changes", describe_population(register)),
        ("Results", describe_results(register)),
        *services.facts(register),
        ("Marked changes", marks.summarize(register)),
        *programs.facts(register),
        ("How it is known", describe_origins(register)),
        *([("Imported", describe_imports(register))] if register.imports else []),
        ("Completeness", describe_completeness(register)),
        *([("Not read yet", " ".join(missing))] if (missing := list(not_read(register))) else []),
    ]


def describe_population(register: Register) -> str:
    """Return the number of changes and their branches."""
    branches = [_branch_name(branch) for branch in register.completeness]
    where = f" to {shorten_list(branches, 4)}" if branches else ""
    partial = " in the part that has been read" if any(branch.not_read for branch in register.completeness) else ""
    outside = sum(bool(row.is_deployment) for row in register.rows)
    others = f", and {plural(outside, 'deployment')} of another commit" if outside else ""
    return f"{plural(len(register.rows) - outside, 'change')}{where}{partial}{others}"


def describe_results(register: Register) -> str:
    """Return the number of changes for each status."""
    counts = Counter(row.status for row in register.rows)
    parts = [
        f"{counts['fail']:,} with a deviation",
        f"{counts['waived']:,} with a waived deviation" if counts["waived"] else "",
        f"{counts['unknown']:,} with an unknown result and no deviation",
        f"{counts['pass']:,} passed",
    ]
    text = ", ".join(filter(None, parts)) if register.rows else "none"
    if register.contradictions:
        text += f"; {plural(len(register.contradictions), 'contradiction')} between readings"
    return text


def describe_test(register: Register, name: TestName) -> str:
    """Return the number of changes for each result of a test."""
    counts = Counter(result_of(row, name).status for row in register.rows)
    return ", ".join(f"{text}: {counts[status]:,}" for status, text in STATUS_NAMES.items() if counts[status]) or "none"


def describe_origins(register: Register) -> str:
    """Return how many changes were reconstructed and observed, and when."""
    parts = []
    for how in ("reconstructed", "observed"):
        if dates := [row.origin.on for row in register.rows if row.origin.how == how]:
            parts.append(f"{ORIGIN_SIGNS[how]} {len(dates):,} {how} {_date_range([f'on {day}' for day in dates])}")
    last = f"last read on {register.last_read_on}" if register.last_read_on else "nothing has been read yet"
    return "; ".join(filter(None, [", ".join(parts), last]))


def count_imported(register: Register) -> int:
    """Return the number of changes with a result that depends on an imported reading."""
    return sum(any(result.is_imported for result in row.tests.values()) for row in register.rows)


def describe_imports(register: Register) -> str:
    """Return which readings came from the file in the repository, and how many changes depend on them."""
    files = register.imports or []
    read = _date_range([f"on {day}" for file in files for day in file.read_on])
    imported = _date_range([f"on {file.imported_on}" for file in files])
    hashes = shorten_list([file.sha256[:12] for file in files], 3)
    return (
        f"Results of {plural(count_imported(register), 'change')} depend on `{READINGS_FILE}` (SHA-256 {hashes}), "
        f"read {read} and imported {imported}. Anyone who can change the repository could have edited this file, so it "
        "supplies only values that the store could not read from GitHub."
    )


def sources_agree(branch: Completeness) -> bool:
    """Return whether all three sources were compared and contain the same changes."""
    return (
        not branch.mismatches
        and not branch.unread
        and branch.in_commits == branch.in_activity == branch.changes
        and branch.in_pull_requests == branch.changes - branch.pushes
    )


def describe_completeness(register: Register) -> str:
    """Return whether three sources agree on the number of changes."""
    branches = register.completeness
    partial = any(branch.not_read for branch in branches)
    is_empty = not register.rows and not register.program_filter
    if not branches or (partial and is_empty and not any(branch.mismatches for branch in branches)):
        return "Unknown: no changes have been read for this period."
    if open_branches := [branch for branch in branches if not sources_agree(branch)]:
        mismatches = sum(len(branch.mismatches) for branch in branches)
        names = shorten_list([_branch_name(branch) for branch in open_branches], 4)
        if mismatches:
            return f"The sources do not agree for {names}: {plural(mismatches, 'mismatch', 'mismatches')}."
        return f"Not confirmed for {names}: fewer than three sources confirm the number of changes."
    pushes = sum(branch.pushes for branch in branches)
    return (
        ("Incomplete, because a part of the period is not read yet. For the rest, three" if partial else "Three")
        + f" sources agree on {plural(sum(branch.changes for branch in branches), 'change')}: the commits of the "
        "branch, GitHub's activity log and the merged pull requests"
        + (f" (which cannot contain the {plural(pushes, 'direct push', 'direct pushes')})." if pushes else ".")
    )


def describe_counts(branch: Completeness) -> str:
    """Return the number of changes of a branch in each source."""
    commits, activity, pull_requests = (
        "unknown" if count is None else f"{count:,}"
        for count in (branch.in_commits, branch.in_activity, branch.in_pull_requests)
    )
    pushes = f", direct pushes: {branch.pushes:,}" if branch.pushes else ""
    return (
        f"{_branch_name(branch)}: {plural(branch.changes, 'change')}. In the commits: {commits}, in the activity log: "
        f"{activity}, merged pull requests: {pull_requests}{pushes}."
    )


def not_read(register: Register) -> Iterator[str]:
    """Yield the parts of the period that are not read yet, and why reading stopped."""
    branches: dict[tuple[str, str], list[str]] = {}
    for branch in register.completeness:
        for dates in branch.not_read:
            branches.setdefault(dates, []).append(_branch_name(branch))
    for (first, last), names in sorted(branches.items()):
        days = first if first == last else f"{first} to {last}"
        reason = ", because it is after the last reading" if "" < register.last_read_on < first else ""
        yield f"{days} is not read yet for {shorten_list(names, 4)}{reason}."
    yield from register.notices


def deviations(register: Register) -> list[Deviation]:
    """Return each failed test of each change, oldest first."""
    return [
        Deviation(row, test, result)
        for row in register.rows
        for _, test, result in list_results(row)
        if result.status in DEVIATIONS
    ]


def unknown_values(row: Row) -> Iterator[tuple[str, str]]:
    """Yield each unknown test or value of a change with its reason."""
    reasons = set()
    for _, test, result in list_results(row):
        if result.status == "unknown":
            reasons.add(result.detail)
            yield test.question, result.detail
    for topic, reason in row.unknown.items():
        if reason not in reasons:
            yield f"Unknown {topic}", reason


def notes(row: Row, contradictions: Sequence[str]) -> list[tuple[TestStatus, str, str]]:
    """Return the deviations, contradictions and unknown values of a change, each with its status and topic."""
    found: list[tuple[TestStatus, str, str]] = [
        (result.status, f"{test.failure} ({test.letter})", explain_result(result))
        for _, test, result in list_results(row)
        if result.status in DEVIATIONS
    ]
    found += [("fail", "Contradiction", message) for message in contradictions]
    found += [("unknown", topic, reason) for topic, reason in unknown_values(row)]
    return found


def unknowns(register: Register, *, joins_reviewers: bool = True) -> list[Unknown]:
    """Return what is unknown, the most frequent reason first. Reasons that differ only in their dates or
    reviewers are joined. The templates of earlier releases do not join reviewers."""
    groups: dict[tuple[str, ...], list[tuple[Row, list[str]]]] = {}
    for row in register.rows:
        for topic, reason in unknown_values(row):
            parts = _DATE.split(reason)
            texts = [_REVIEWERS.sub("", text) if joins_reviewers else text for text in parts[::2]]
            groups.setdefault((topic, *texts), []).append((row, parts))
    found = []
    for (topic, *_), members in groups.items():
        variants = zip(*(parts for _, parts in members), strict=True)
        first, *others = map(list, variants)
        start = _join_reviewers(first) if joins_reviewers else first[0]
        reason = start + "".join(_date_range(texts, "on dates from {} to {}") for texts in others)
        found.append(Unknown(topic, reason, [row for row, _ in members]))
    return sorted(found, key=lambda unknown: (-len(unknown.rows), unknown.topic, unknown.reason))


def describe_sample(register: Register) -> str:
    """Return the size and the seed of the sample, or how to draw one."""
    if register.sample is None:
        return "No sample was drawn. To draw one, add `--sample SIZE --seed NUMBER` to the command."
    size = sum(row.sampled for row in register.rows)
    return (
        f"{size:,} of {plural(len(register.rows), 'change')}, drawn with seed {register.sample.seed}. "
        "The same sample applies to all six tests."
    )


def sample_method(register: Register) -> tuple[str, str]:
    """Return how to draw the sample again: an explanation, and the command that it refers to."""
    assert register.sample is not None
    size, seed = register.sample.size, register.sample.seed
    example = next((f", such as `{row.id}`" for row in register.rows if row.sampled), "")
    explanation = (
        f"To draw the sample again, run `auditor changes --period {register.start}..{register.end} --sample {size} "
        f"--seed {seed}`. For another sample, choose another seed. The sample consists of the changes with the lowest "
        f"SHA-256 hashes. To check it without `auditor`, run this command with the ID of each change{example}:"
    )
    return explanation, f"printf '%s\\n%s\\n%s' {seed} {SAMPLE_NAME} 'ID' | sha256sum"


def describe_settings(register: Register) -> str:
    """Return what counts as a ticket and as a standard change."""
    pattern, authors = register.ticket_pattern, join_quoted(register.standard_authors)
    tickets = f"Tickets match `{pattern}`." if pattern else "No ticket pattern is configured (`changes.ticket`)."
    return f"{tickets} Changes by {authors} are standard changes." if authors else tickets


def _branch_name(branch: Completeness) -> str:
    return f"`{branch.branch}` of {branch.repository}" if branch.branch else branch.repository


def _join_reviewers(texts: list[str]) -> str:
    """Return one text for those that differ only in their reviewers."""
    names = {name for text in texts for found in _REVIEWERS.findall(text) for name in re.split(", | and ", found)}
    return _REVIEWERS.sub(lambda _: shorten_list(sorted(names), 6), texts[0])


def _date_range(texts: list[str], template: str = "between {} and {}") -> str:
    """Return the text if all are equal. Otherwise, they are dates, and the result is their range. `template`
    replaces "on DATE"."""
    first, last = min(texts), max(texts)
    if first == last:
        return first
    if first.startswith("on "):
        return template.format(first.removeprefix("on "), last.removeprefix("on "))
    return f"{first} to {last.removeprefix('on ')}"
