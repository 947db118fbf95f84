"""What this version proves about runs and pages of earlier releases, and which release proves the rest.

It evaluates such a run with the policies of its release, but with its own Python, which words texts differently.
"""

from collections.abc import Iterator, Mapping
from itertools import groupby
from typing import Any

from msgspec.structs import asdict, replace

from auditor import releases
from auditor.model.bundle import Check
from auditor.model.report import AskedControl, Reason, Report, Result
from auditor.releases import Release
from auditor.words import inflect, join_words, plural, shorten_lines

MESSAGES = "messages"
"""Name of the check in the output."""
INSTALL = "To get a release, check out its commit in a trusted clone of `auditor`, and use `uv run auditor` there."
_OWN_FIELDS = ("tool", "engine", "evidence_sha256", "configuration_sha256")
"""Fields of a report that identify the release, or depend on its encoding."""
_TEXT_FIELDS = ("frameworks", "notices", "questions", "problems", "proposed_confirmations")
"""Fields of a report that only explain its results."""
_ENTRIES = {"controls": "control", "prerequisites": "prerequisite", "results": "result"}
"""Field of a report whose entries are compared one by one -> name of an entry."""


def find_differences(old: Report, new: Report) -> Iterator[str]:
    """Yield each value other than a text that differs, such as a severity or the exit code."""
    before, after = _without_texts(old), _without_texts(new)
    yield from (f"`{name}`" for name, value in before.items() if name not in _ENTRIES and value != after[name])
    if len(old.results) != len(new.results):
        yield "the number of results"
    for field, kind in _ENTRIES.items():
        yield from (f"the {kind} {name}" for name in sorted(before[field].keys() ^ after[field].keys()))
        for name, entry in before[field].items():
            if entry != (other := after[field].get(name, entry)):
                keys = (key for key, value in asdict(entry).items() if value != getattr(other, key))
                yield from (f"`{key}` of the {kind} {name}" for key in keys)


def _without_texts(report: Report) -> dict[str, Any]:
    """Return the fields of a report without the texts that a release words itself. A new field is compared unless it is
    removed here."""
    fields = {name: value for name, value in asdict(report).items() if name not in {*_OWN_FIELDS, *_TEXT_FIELDS}}
    return fields | {
        "gaps": [replace(gap, reason="") for gap in report.gaps],
        "controls": {name: _control_without_texts(control) for name, control in report.controls.items()},
        "prerequisites": {number: replace(entry, title="") for number, entry in report.prerequisites.items()},
        "readiness": report.readiness
        and report.readiness.with_cells(
            lambda cell: replace(cell, reason="", next_step="", note="", custom_controls=[])
        ).with_rows(lambda row: replace(row, running_findings=[], deliveries={})),
        "results": {", ".join(result.key): _result_without_texts(result) for result in report.results},
    }


def _control_without_texts(control: AskedControl) -> AskedControl:
    population = replace(control.population, how="")
    return replace(control, traps=[], reason={}, missing={}, remediation_examples={}, population=population)


def _result_without_texts(result: Result) -> Result:
    reasons = [Reason(gap=reason.gap) for reason in result.reasons]
    doubt = result.doubt and Reason()
    return replace(result, about="", findings=[None] * len(result.findings), reasons=reasons, doubt=doubt)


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
