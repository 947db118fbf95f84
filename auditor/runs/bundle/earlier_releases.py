"""Describe what `earlier_runs` proves, and which release proves the rest."""

from collections.abc import Mapping
from itertools import groupby

from auditor import releases
from auditor.model.bundle import Check
from auditor.releases import Release
from auditor.words import inflect, join_words, plural, shorten_lines

MESSAGES = "messages"
"""Name of the check in the output."""
INSTALL = "To get a release, check out its commit in a trusted clone of `auditor`, and use `uv run auditor` there."


def describe_proof(runs: Mapping[int, Release]) -> str:
    """Return what a new evaluation proves for these runs, number -> release."""
    return (
        f"For {plural(len(runs), 'run')} of the earlier {_name_releases(runs)}, this proves the severities, the exit "
        "code, and that no result is missing or better than the policies allow."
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
        f"The messages, locations, questions and marks in {plural(len(runs), 'run')} are not verified, also where the pages "
        f"show them. Only {_name_releases(runs)} can prove them.",
        hint=f"{step} {INSTALL}",
    )


def describe_next_step(runs: Mapping[int, Release]) -> str:
    """Return how to decide what is not proven about these runs."""
    return f"Only {_name_releases(runs)} can decide this. Follow the steps in `auditor verify --help`. {INSTALL}"


def format_runs(first: int, last: int) -> str:
    """Return a range of run numbers."""
    return f"runs {first:,} to {last:,}" if last > first else f"run {first:,}"


def _name_releases(runs: Mapping[int, Release]) -> str:
    names = list(dict.fromkeys(release.name for release in runs.values()))
    return f"{inflect(len(names), 'release', 'releases')} {join_words(names)}"
