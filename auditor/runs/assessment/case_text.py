"""One deviation in plain words: what happened, when it was found and when it was accepted."""

import re
from collections.abc import Sequence
from typing import NamedTuple

from auditor.model.assessment import Assessment, ChangeDeviation, DeployedState, Deviation
from auditor.model.control import PEOPLE_CONTROL
from auditor.model.record import ORGANIZATION, group_by
from auditor.reports.common.words import one_line, sentences
from auditor.runs.assessment import acceptances, deviation_text
from auditor.runs.assessment.findings import Case
from auditor.words import join_words, plural, shorten, shorten_list

MAX_HEADLINES = 6
"""Maximum number of deviations that the cover shows without a click."""
_MAX_CHANGES = 4
"""Maximum number of lines about unreviewed changes, if there are other deviations."""
_MAX_RESOURCES = 3
"""Maximum number of resources in a line about the separation of duties."""
_MAX_NAME = 44
_MAX_TITLE = 60
_PUSH = re.compile(r"(?P<repository>[^@#]+)@(?P<branch>.+?)/[0-9a-f]{7,}(?:/[^/]+)?")
"""The ID of a push in the register."""


class Line(NamedTuple):
    """A deviation, or several that are alike."""

    number: int
    day: str
    """Day of the event, or of the first run that found a setting."""
    text: str
    found_on: str
    acceptance: str
    """When it was accepted, as a sentence. Empty if it was not."""
    history: str
    """When it was found, corrected and accepted, as sentences."""


class _Change(NamedTuple):
    """A merge or a push without the required review."""

    who: str
    """The authors of a pull request, or the account that pushed. Empty if unknown."""
    name: str
    """`mono#47`, or the branch and the repository of a push."""
    title: str
    is_push: bool


def describe_case(assessment: Assessment, case: Case, most_resources: int = 1) -> Line:
    """Return the line of one deviation."""
    entries = [finding.entry for finding in case.findings]
    entry, found_on = entries[0], min(map(_find_discovery, entries))
    acceptance = describe_acceptance(assessment, entries)
    history = [f"Found on {found_on}"]
    if isinstance(entry, ChangeDeviation):
        day = entry.changes[0].date
    elif entry.event is not None:
        day = entry.event.when[:10] or found_on
    else:
        day, history = found_on, [_describe_state(entry)]
    text = _describe_what(assessment, case, most_resources)
    return Line(case.number, day, text, found_on, acceptance, sentences([*history, acceptance]))


def _find_discovery(entry: Deviation | ChangeDeviation) -> str:
    return entry.found_on if isinstance(entry, ChangeDeviation) else entry.first.as_of[:10]


def _describe_state(entry: Deviation) -> str:
    """Return when a setting was found, and how it ended."""
    correction, found = entry.correction, "Found on this day"
    if deviation_text.is_from_upgrade(entry.causes):
        found += " by another version of auditor"
    if correction.run is None:
        return f"{found}, and {'not corrected' if correction.kind == 'not corrected' else 'its end is unknown'}"
    ending = "corrected" if correction.kind == "corrected" else "ended without a proven correction"
    return f"{found}, and {ending} by {correction.run.as_of[:10]}"


def describe_acceptance(assessment: Assessment, entries: Sequence[Deviation | ChangeDeviation]) -> str:
    """Return when the findings of one deviation were accepted, as a sentence. Empty if none is accepted."""
    days = [acceptances.find_day(assessment, entry) for entry in entries if acceptances.is_accepted(entry)]
    if not days:
        return ""
    accepted = "Accepted" if len(days) == len(entries) else "Partly accepted"
    runs = [run.as_of[:10] for run in assessment.runs if run.run not in assessment.bare]
    if not all(days):
        return f"{accepted} after the last run, of {runs[-1]}." if runs else f"{accepted} on an unknown day."
    return f"{accepted} on {max(days)}{' or earlier' * (max(days) == runs[0])}."


def is_accepted(case: Case) -> bool:
    """Return whether waivers cover all findings of a deviation."""
    return all(acceptances.is_accepted(finding.entry) for finding in case.findings)


def _describe_what(assessment: Assessment, case: Case, most_resources: int) -> str:
    entry = case.lead.entry
    if change := _find_change(assessment, case):
        title = f" (“{shorten(change.title, _MAX_TITLE)}”)" * bool(change.title)
        return _describe_change(change, f"{'A change' if change.is_push else change.name}{title}", "was") + "."
    if isinstance(entry, ChangeDeviation):
        text, names = entry.failure, [change.id for change in entry.changes]
    else:
        text = assessment.controls[case.lead.controls[0]].risk
        names = [case.lead.event_id] if entry.event else case.resources
    resources = shorten_list([shorten(_without_owner(assessment, name), _MAX_NAME) for name in names], most_resources)
    return one_line(f"{text} ({resources}).")


def _describe_change(change: _Change, subject: str, verb: str) -> str:
    by = f" by {change.who}" * bool(change.who)
    if change.is_push:
        return one_line(f"{subject} {verb} pushed directly to {change.name}{by}")
    return one_line(f"{subject}{by} {verb} merged without the required review")


def _without_owner(assessment: Assessment, name: str) -> str:
    return name.removeprefix(f"{assessment.organization}/").removeprefix(f"{ORGANIZATION}/leaver/")


def _find_change(assessment: Assessment, case: Case) -> _Change | None:
    """Return the change of a deviation that is about its review."""
    entry, name = case.lead.entry, _without_owner(assessment, case.lead.event_id)
    if case.lead.kind != "unreviewed change" or not name:
        return None
    if isinstance(entry, ChangeDeviation):
        authors, pusher, title = entry.changes[0].authors, entry.changes[0].merged_by, entry.changes[0].title
    elif entry.event is not None:
        authors, pusher = entry.event.authors or [], entry.event.merged_by
        title = entry.event.what.partition(" ")[2]  # it begins with the number or the commit
    else:
        return None
    if push := _PUSH.fullmatch(name):
        return _Change(pusher, f"`{push['branch']}` of {push['repository']}", title, is_push=True)
    who = shorten_list(sorted(authors), 2) if authors[2:] else join_words(sorted(authors))
    return _Change(who, name, title, is_push=False)


def list_later_reviews(assessment: Assessment, case: Case) -> list[str]:
    """Return why the changes of a deviation are marked, and their later reviews."""
    entry = case.lead.entry
    names = [change.id for change in entry.changes] if isinstance(entry, ChangeDeviation) else [case.lead.event_id]
    return [one_line(assessment.later_reviews[name]) for name in names if name in assessment.later_reviews]


def find_deployed(case: Case) -> DeployedState:
    """Return whether the event of a deviation was deployed, or anything while a setting deviated."""
    entries = [finding.entry for finding in case.findings]
    if any(change.is_deployed for entry in entries if isinstance(entry, ChangeDeviation) for change in entry.changes):
        return "yes"
    return deviation_text.deployed_state(
        [one for entry in entries if isinstance(entry, Deviation) for one in entry.deployed]
    )


def list_headlines(assessment: Assessment, cases: Sequence[Case], most: int = MAX_HEADLINES) -> list[Line]:
    """Return the most important of these deviations, whatever the order of the company's controls is. Those that are alike, such
    as the weekly merges of a bot, share a line after the single ones."""

    def find_likeness(case: Case) -> object:
        entry = case.lead.entry
        kind = entry.failure if isinstance(entry, ChangeDeviation) else case.lead.controls[0]
        return _find_series(assessment, case) or kind

    groups = list(group_by(sorted(cases, key=_rank), find_likeness).values())
    changes = [same for same in groups if _find_change(assessment, same[0])]
    others = [same for same in groups if not _find_change(assessment, same[0])]
    changes.sort(key=lambda same: (is_accepted(same[0]), len(same) > 1))
    shown = changes[: max(_MAX_CHANGES, most - len(others))]
    lines = sorted((_join_changes(assessment, same) for same in shown), key=lambda line: line.day)
    return [*lines, *(_join_others(assessment, same) for same in others[: most - len(lines)])]


def list_duty_lines(assessment: Assessment, cases: Sequence[Case]) -> list[Line]:
    """Return lines for all of these deviations in the separation of duties, those in the number of people first.
    Settings share a line only if they have the same control, beginning, end and acceptance."""

    def find_likeness(case: Case) -> object:
        if case.lead.is_from_register or case.lead.event_id:
            return _find_series(assessment, case) or case.number
        line = describe_case(assessment, case)
        return case.lead.controls[0], line.day, line.history

    # one cause can also fail controls of other families, but a line names only the first finding
    cases = [Case(number, sorted(same, key=lambda finding: not finding.is_about_duties)) for number, same in cases]
    ranked = sorted(cases, key=lambda case: (PEOPLE_CONTROL not in case.controls, _rank(case)))
    return [
        _join_changes(assessment, same) if _find_change(assessment, same[0]) else _join_resources(assessment, same)
        for same in group_by(ranked, find_likeness).values()
    ]


def _rank(case: Case) -> tuple[bool, tuple[int, bool, int]]:
    return is_accepted(case), case.lead.rank


def _find_series(assessment: Assessment, case: Case) -> tuple[str, str, bool] | None:
    """Return what the unreviewed changes in one line have in common. None for other deviations."""
    change = _find_change(assessment, case)
    return (change.who, change.name * change.is_push, is_accepted(case)) if change else None


def _join_resources(assessment: Assessment, cases: Sequence[Case]) -> Line:
    joined = Case(cases[0].number, [finding for case in cases for finding in case.findings])
    line = describe_case(assessment, joined, _MAX_RESOURCES)
    if len(cases) == 1:
        return line
    return line._replace(history=f"{line.history} These are {len(cases):,} deviations.")


def _join_changes(assessment: Assessment, cases: Sequence[Case]) -> Line:
    lines = sorted((describe_case(assessment, case) for case in cases), key=lambda line: line.day)
    change = _find_change(assessment, cases[0])
    if change is None or not lines[1:]:
        return lines[0]
    what = _describe_change(change, plural(len(lines), "change"), "were")
    first, last = min(line.found_on for line in lines), max(line.found_on for line in lines)
    found = f"Found on {first}" if first == last else f"Found from {first} to {last}"
    acceptance = describe_acceptance(assessment, [finding.entry for case in cases for finding in case.findings])
    return lines[0]._replace(text=f"{what}, the last on {lines[-1].day}.", history=sentences([found, acceptance]))


def _join_others(assessment: Assessment, cases: Sequence[Case]) -> Line:
    line = describe_case(assessment, cases[0])
    more = f" {plural(len(cases) - 1, 'more deviation is', 'more deviations are')} of this type." * (len(cases) > 1)
    return line._replace(history=line.history + more)
