"""What this version proves about runs and pages of earlier releases, and which release proves the rest.

It evaluates such a run with the policies of its release, but with its own Python, which words texts differently.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping
from itertools import groupby

from msgspec import Struct

from auditor import releases
from auditor.model.bundle import Check
from auditor.model.report import Report
from auditor.releases import Release
from auditor.words import inflect, join_words, plural, shorten_lines

MESSAGES = "messages"
"""Name of the check in the output."""
INSTALL = "To get a release, check out its commit in a trusted clone of `auditor`, and use `uv run auditor` there."
_NOT_COMPARED = {
    "report": {"tool", "engine", "evidence_sha256", "configuration_sha256", "frameworks", "questions", "problems"},
    "control": {"traps", "reason", "missing", "remediation_examples"},
    "result": {"about", "findings", "reasons"},
    "prerequisite": {"title"},
}
"""Fields with texts of the release's own Python, or with hashes of its own encoding. All others must be the same."""
_COMPARED_BY_ENTRY = {"controls", "results", "prerequisites"}


def find_differences(old: Report, new: Report) -> Iterator[str]:
    """Yield each value other than a text that differs, such as a severity or the exit code. Both reports must have the
    same statuses."""
    yield from _different_fields(old, new, _NOT_COMPARED["report"] | _COMPARED_BY_ENTRY)
    yield from _different_entries("control", old.controls, new.controls)
    yield from _different_entries("prerequisite", old.prerequisites, new.prerequisites)
    before, after = ({", ".join(result.key): result for result in report.results} for report in (old, new))
    yield from _different_entries("result", before, after)
    if len(old.results) != len(new.results):
        yield "the number of results"
    for name, result in before.items():
        if len(result.findings) != len(after[name].findings):
            yield f"the number of messages of the result {name}"
        if [reason.gap for reason in result.reasons] != [reason.gap for reason in after[name].reasons]:
            yield f"the list of gaps of the result {name}"


def _different_entries(kind: str, old: Mapping[str, Struct], new: Mapping[str, Struct]) -> Iterator[str]:
    yield from (f"the {kind} {name}" for name in sorted(old.keys() ^ new.keys()))
    for name, entry in old.items():
        if entry != new.get(name, entry):
            fields = _different_fields(entry, new[name], _NOT_COMPARED[kind])
            yield from (f"{field} of the {kind} {name}" for field in fields)


def _different_fields(old: Struct, new: Struct, ignored: Collection[str]) -> Iterator[str]:
    for name in old.__struct_fields__:
        if name not in ignored and getattr(old, name) != getattr(new, name):
            yield f"`{name}`"


def describe_proof(runs: Mapping[int, Release]) -> str:
    """Return what a new evaluation proves for these runs, number -> release."""
    return (
        f"For {plural(len(runs), 'run')} of the earlier {_name_releases(runs)}, this proves the status of each control "
        "and resource, the severities and the exit code."
    )


def list_runs(runs: Mapping[int, Release]) -> list[str]:
    """Return one line for each series of runs with the same release."""
    series = groupby(enumerate(sorted(runs)), lambda pair: (pair[1] - pair[0], runs[pair[1]].name))
    spans = [(name, [number for _, number in pairs]) for (_, name), pairs in series]
    return shorten_lines([f"{format_runs(numbers[0], numbers[-1])}: release {name}" for name, numbers in spans])


def check_messages(runs: Mapping[int, Release], version: str) -> Check:
    """Return the check for the messages of these runs. `version` is the one that wrote the bundle."""
    first, writer = next(iter(runs.values())), releases.find(version)
    is_readable = (writer == first or version == first.version) and all(each == first for each in runs.values())
    step = (
        "To prove them, verify the bundle with that release."
        if is_readable
        else "To prove them, follow the steps in `auditor verify --help`."
    )
    return Check.not_proven(
        MESSAGES,
        f"The messages, locations and questions in {plural(len(runs), 'run')} are not verified, also where the pages "
        f"show them. Only {_name_releases(runs)} can prove them.",
        hint=f"{step} {INSTALL}",
    )


def format_runs(first: int, last: int) -> str:
    """Return a range of run numbers."""
    return f"runs {first:,} to {last:,}" if last > first else f"run {first:,}"


def _name_releases(runs: Mapping[int, Release]) -> str:
    names = list(dict.fromkeys(release.name for release in runs.values()))
    return f"{inflect(len(names), 'release', 'releases')} {join_words(names)}"
