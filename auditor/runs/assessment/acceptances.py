"""Find the day on which a deviation was accepted. A waiver has no date, so this is the first run that contains it."""

from collections.abc import Sequence

from auditor.model.assessment import Assessment, ChangeDeviation, Deviation
from auditor.model.configuration import WaiverSpec
from auditor.model.report import WaiverLine
from auditor.runs.history.reading import RunEntry, load_member
from auditor.runs.register.waivers import describe_waiver
from auditor.runs.store import Store


def find_waiver_days(store: Store, entries: Sequence[RunEntry]) -> dict[str, list[str]]:
    """Return the text of each waiver -> the days on which runs first contained one with this text. An edit of its
    resources adds a day. Raises StoreError."""
    days: dict[str, list[str]] = {}
    before: set[str] = set()
    kept = [entry for entry in entries if entry.pieces is not None]
    for entry, lines in load_member(store, kept, "waivers", list[WaiverLine]):
        current = {_identify(line): line for line in lines or ()}
        for key in current.keys() - before:
            days.setdefault(describe_waiver(current[key]), []).append(entry.run.as_of[:10])
        before = set(current)
    return days


def _identify(waiver: WaiverSpec) -> str:
    """Return the fields of a waiver, without its position in the file."""
    return repr([getattr(waiver, name) for name in WaiverSpec.__struct_fields__ if name != "at"])


def is_accepted(entry: Deviation | ChangeDeviation) -> bool:
    """Return whether a waiver covered the finding when it was last evaluated."""
    if isinstance(entry, ChangeDeviation):
        return bool(entry.waiver)
    return bool(entry.waivers) and entry.waivers[-1].last == entry.last


def find_day(assessment: Assessment, entry: Deviation | ChangeDeviation) -> str:
    """Return the day since which an accepted finding has a waiver. Empty if no run of the period contains it.

    Of several days, the last possible one counts, so that an acceptance never seems earlier than it was."""
    if isinstance(entry, ChangeDeviation):
        texts = [days for text, days in assessment.waiver_days.items() if text in entry.waiver]
        return max((day for days in texts for day in days), default="")
    waiver = entry.waivers[-1]
    for earlier in reversed(entry.waivers[:-1]):
        if earlier.last.run + 1 == waiver.first.run:  # a renewal
            waiver = earlier
    applied = waiver.first.as_of[:10]
    if waiver.first != entry.first:
        return applied
    days = assessment.waiver_days.get(describe_waiver(waiver), ())
    return max((day for day in days if day <= applied), default=applied)
