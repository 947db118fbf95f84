"""Describe problems with runs, and changes of controls and scope, as sentences."""

from collections.abc import Iterator, Sequence
from itertools import groupby

from msgspec.structs import replace

from auditor.model.cause import Cause
from auditor.model.history import History, Irregular, Redefined, RunCause, Seen
from auditor.model.record import group_by
from auditor.reports.common import causes
from auditor.reports.common.words import one_line
from auditor.words import inflect, plural

_CAUSE_KINDS = {
    "parameter": {"parameter", "policy"},
    "policy": {"policy", "build"},
    "asked": {"selection", "policy", "build"},
    "enforced": {"selection"},
    "setting": {"selection"},
    "waiver": {"waiver"},
    "scope": {"scope"},
}
"""Type of a change between two runs -> types of the causes that describe it."""


def format_run(run: Seen) -> str:
    """Return a run as text, such as `run 12 of 2026-11-24`."""
    return f"run {run.run} of {run.as_of[:10]}"


def problem_date(problem: Irregular) -> str:
    """Return the date of the problem."""
    run = problem.run or problem.earlier
    return run.as_of[:10] if run is not None else ""


def describe_problem(problem: Irregular) -> str:
    """Return a sentence without a full stop, such as `run 17 is incomplete: ...`."""
    earlier = format_run(problem.earlier) if problem.earlier is not None else ""
    if problem.what == "missed":
        between = f"between {earlier} and {format_run(problem.run)}" if problem.run is not None else f"since {earlier}"
        return f"{plural(problem.count, 'scheduled run is', 'scheduled runs are')} missing {between}"
    name = f"run {problem.run.run}" if problem.run is not None else ""
    if problem.what == "out of order":
        return f"{name} has an earlier date than {earlier}, but was saved after it"
    if problem.what == "still to come":
        return f"{name} has a date in the future, and is not included"
    if problem.what == "could not judge":
        return f"{name} could not evaluate all controls (exit code 2)"
    return f"{name} is incomplete: {plural(problem.count, 'result')} of the previous run {inflect(problem.count, 'is', 'are')} missing"


def describe_untimely(history: History) -> Iterator[tuple[Seen, str]]:
    """Yield a sentence for consecutive runs that were not saved at their dates, with the last of them."""
    for _, entries in groupby(enumerate(history.untimely), key=lambda entry: entry[1].run.run - entry[0]):
        first, *others = (entry for _, entry in entries)
        text = f"run {first.run.run}: {first.reason}"
        last = others[-1].run if others else first.run
        yield (
            last,
            f"runs {first.run.run} to {last.run} may not show the state at their dates ({text})" if others else text,
        )


def describe_cause(cause: Cause) -> str:
    """Return a cause with its file, commit and author."""
    effect = "may weaken" if cause.kind in {"policy", "build"} else "weakens"
    return one_line(causes.describe(cause)) + (f" ({effect} the rules)" if cause.weakens else "")


def is_explained(change: Redefined, stored: Sequence[RunCause]) -> bool:
    """Return whether a stored cause of the same run describes this change, so that it needs no line of its own."""
    control = change.name.partition(":")[0]
    if change.what in {"scope", "parameter", "asked", "policy"} and any(
        entry.run == change.run and entry.cause.upgrade == "only" for entry in stored
    ):
        return True  # each such change of the team has its own cause
    return any(
        entry.run == change.run
        and entry.cause.kind in _CAUSE_KINDS.get(change.what, ())
        and (
            control in entry.cause.controls
            or change.what in {"scope", "setting", "policy"}
            or (not entry.cause.controls and entry.cause.kind not in {"policy", "build"})
        )
        for entry in stored
    )


def describe_rules(history: History, few: int = 3) -> Iterator[tuple[Seen, str]]:
    """Yield each change of the rules or the scope with its run, if possible with its commit and author."""
    stored = [entry for entry in history.causes if causes.changes_rules(entry.cause)]
    yield from ((entry.run, describe_cause(entry.cause)) for entry in stored)
    others = [change for change in history.redefined if not is_explained(change, stored)]
    yield from ((change.run, text) for change, text in describe_changes(replace(history, redefined=others), few))


def describe_changes(history: History, few: int = 3) -> Iterator[tuple[Redefined, str]]:
    """Yield each change with its sentence.

    One sentence covers all changed policies of a run, more than `few` controls that were added or removed, and a
    repository that may have been renamed.
    """
    by_run = group_by(history.redefined, lambda change: (change.what, change.run.run))
    for (change_type, _), changes in by_run.items():
        if change_type == "asked":
            yield from _describe_evaluated_controls(changes, few)
            continue
        if change_type == "policy" and len(changes) > 1:
            versions = sorted({version for change in changes for version in (change.before, change.after) if version})
            version_range = f" (auditor {versions[0]} to {versions[-1]})" if len(versions) > 1 else ""
            yield changes[0], f"{len(changes)} policies changed{version_range}"
        elif change_type == "container" and _may_be_renamed(changes):
            old_name, new_name = (
                one_line(change.name) for change in sorted(changes, key=lambda change: not change.before)
            )
            hint = f"If {old_name} was renamed, add `renamed: {{{old_name}: {new_name}}}` to `store` in auditor.yaml"
            yield changes[0], f"{old_name} was removed, and {new_name} was added. {hint}"
        else:
            yield from ((change, describe_change(change)) for change in changes)


def _describe_evaluated_controls(changes: list[Redefined], few: int) -> Iterator[tuple[Redefined, str]]:
    """Yield the added and removed controls of a run. A new or removed source can change many of them at once."""
    for description, group in group_by(changes, _describe_aspects).items():
        if len(group) > few:
            yield group[0], f"{len(group)} controls: {description} (to list them, add -v)"
        else:
            yield from ((change, describe_change(change)) for change in group)


def _describe_aspects(change: Redefined) -> str:
    if change.before and change.after:
        return f"evaluated for {one_line(change.after)} instead of {one_line(change.before)}"
    return "first evaluated" if change.after else "no longer evaluated"


def _may_be_renamed(changes: list[Redefined]) -> bool:
    """Return whether one repository or cluster was removed, and another one of the same type was added."""
    return len(changes) == 2 and [change.before for change in changes] == [
        change.after for change in reversed(changes)
    ] != ["", ""]


def describe_change(change: Redefined) -> str:
    """Return a sentence without a full stop, such as `my-org/shop was renamed to my-org/store`."""
    name, before, after = (one_line(text) for text in (change.name, change.before, change.after))
    if change.what == "container":
        if before and after:
            return f"{before} was renamed to {name}"
        return f"{after or before} {name} was {'added' if after else 'removed'}"  # before and after contain its type
    if change.what == "policy":
        return f"{name}: the policy was {'changed' if before and after else 'added' if after else 'removed'}"
    if change.what == "asked":
        return f"{name}: {_describe_aspects(change)}"
    if change.what == "waiver":
        if before and after:
            return f"The waiver for {name} now expires on {after}, not on {before}"
        return f"A waiver for {name} was added, until {after}" if after else f"The waiver for {name} was removed"
    if change.what == "enforced":
        return f"{name}: {'now affects' if after == 'enforced' else 'no longer affects'} the exit code"
    if (change.what, name) == ("scope", "has_leavers"):
        return f"The list of leavers was {'added' if after else 'removed'}"
    return f"{name} changed from {before or 'empty'} to {after or 'empty'}"
