"""Decide which findings the baseline contains after `auditor baseline --upgrade`.

The *baseline* lists the findings that existed in a certain commit, so that they do not fail an audit. A newer version
of `auditor` can find more in that commit, or use other words. The upgrade evaluates the commit again and accepts what
this version finds there. It must not accept a *regression*, which is a finding that was added or became worse later:

    entry in the baseline       a, old
    finding in its commit       a, x, y       (with this version)
    finding of today            a, x, y, z
    upgraded entry              a, x, y       (`z` is a regression, and still fails the audit)

The upgrade calls `keep_unfixed`, `merge` and `with_bounds` in this order. The `count_*` functions are for its summary.

An *entry* (`Known`) describes the failure of one control for one resource, and its field `findings` contains the
messages. Findings that are not in the baseline have the same form here. An entry is *bounded* if it has `items`,
`count` or `amount`, which are its *extent*. An audit accepts only the items and the amount in it. Entries of
`PEOPLE_CONTROL` are compared by the number of people who can change production, so a lower number is worse.
"""

from collections import Counter
from collections.abc import Container, Mapping

from msgspec import UNSET
from msgspec.structs import replace

from auditor.analysis.extents import Extent, accepted_by, has_bounds, has_fields
from auditor.model.configuration import Known
from auditor.model.control import PEOPLE_CONTROL, Key
from auditor.model.report import Report
from auditor.policy.baseline import is_worse, measure_like, record_findings, with_extent, without_fixed_messages
from auditor.policy.upgrade.extents import needs_bounds

type Entries = Mapping[Key, Known]
"""Entries by their control, aspect and resource."""


def keep_unfixed(earlier: Entries, later: Entries) -> dict[Key, Known]:
    """Return the earlier findings that also exist later, without the parts that are fixed there."""
    unfixed = {}
    for key, entry in earlier.items():
        if key not in later:
            continue
        if entry.control == PEOPLE_CONTROL and not is_worse(later[key], entry):
            unfixed[key] = later[key]  # the number of people is the same or has improved
        else:
            unfixed[key] = without_fixed_messages(entry, later[key])
    return unfixed


def merge(
    existing: Entries, in_commit: Entries, current: Entries, in_files: Entries, shrunk: Container[Key]
) -> Entries:
    """Return the entries of the upgraded baseline. Each existing entry is kept or replaced, and none is removed.

    - `existing`: the entries of the baseline
    - `in_commit`: the findings of the baseline's commit that are still in `in_files`, without the parts that were fixed
    - `current`: the findings of today
    - `in_files`: the findings of today that follow from files alone, without access to a server
    - `shrunk`: the entries that were removed from the baseline or lost messages. They do not grow again.
    """
    first_date = min((entry.since for entry in existing.values()), default="")
    merged = dict(existing)
    for key, finding in in_commit.items():
        old = existing.get(key)
        hides_new_message = _hides_new_message(finding, in_files[key])
        if old is None:
            if not hides_new_message and key not in shrunk:
                merged[key] = replace(finding, since=first_date or finding.since)
            continue

        is_old_too_narrow = is_worse(current[key], old)
        if is_old_too_narrow and hides_new_message:
            continue
        new = _with_accepted_messages(replace(finding, since=old.since), old, current[key])
        if is_old_too_narrow:
            would_grow = old.control == PEOPLE_CONTROL or len(new.findings) > len(old.findings)
            if not (would_grow and key in shrunk):
                merged[key] = _with_lower_people_count(new, old)
        elif not is_worse(current[key], new):  # both entries accept the finding of today
            merged[key] = new
        elif old.since == first_date and is_worse(in_files[key], new):
            # The old entry is as old as the baseline, and the files have become worse since that commit. A message that
            # only the earlier version reported would hide this regression.
            merged[key] = new
    return merged


def with_bounds(entries: Entries, report: Report) -> Entries:
    """Narrow each entry to the extent of today's finding, if the entry does not list it but contains all its messages."""
    current = record_findings(report)
    results = {result.key: result for result in report.results}
    bounded = dict(entries)
    for key, entry in entries.items():
        if key not in current or Counter(current[key].findings) - Counter(entry.findings):
            continue
        findings = results[key].findings
        if has_fields(findings) and needs_bounds(entry, findings) and not is_worse(current[key], entry):
            bounded[key] = with_extent(entry, current[key])
    return bounded


def count_narrowed(before: Entries, after: Entries) -> int:
    """Return how many entries became bounded, or got items instead of a count or of wider items."""
    count = 0
    for key, entry in after.items():
        if key not in before or not has_bounds(entry):
            continue
        if not has_bounds(before[key]) or accepted_by(entry).items - accepted_by(before[key]).items:
            count += 1
    return count


def count_unread(report: Report) -> int:
    """Return how many entries without bounds cannot be narrowed, because their results are unknown (the state `open`)."""
    return sum(entry.state == "open" and not has_bounds(entry) for entry in report.known)


def _hides_new_message(in_commit: Known, today: Known) -> bool:
    """Return whether an entry for the finding in the commit would accept a message that the commit did not have.

    An audit would treat this message as a rewording. But both findings are from this version, so it is a new one.
    """
    new_messages = Counter(today.findings) - Counter(in_commit.findings)
    return bool(new_messages) and in_commit.control != PEOPLE_CONTROL and not is_worse(today, in_commit)


def _with_accepted_messages(new: Known, old: Known, current: Known) -> Known:
    """Add to the new entry the messages of today that the old entry already contains word for word."""
    accepted_messages = Counter(old.findings) & Counter(current.findings)
    if new.control == PEOPLE_CONTROL:
        if accepted_messages and not is_worse(current, old):
            return replace(current, since=old.since)
        return new
    messages = sorted((Counter(new.findings) | accepted_messages).elements())
    if len(messages) > len(new.findings):  # the extent of `new` does not describe the added messages
        new = replace(new, **_unite_extents(new, old).as_fields())
    return without_fixed_messages(replace(new, findings=messages), current)


def _unite_extents(new: Known, old: Known) -> Extent:
    """Return an extent that covers two entries. It is empty unless both are bounded."""
    if has_bounds(old) and has_bounds(new):
        return accepted_by(old).unite(accepted_by(measure_like(new, old)))  # with a count where `old` has a count
    return Extent()


def _with_lower_people_count(new: Known, old: Known) -> Known:
    """Return the entry that accepts fewer people, with the higher number of paths for outsiders of the two entries.

    Return the new entry if the numbers of people are equal, or if the control does not count people.
    """
    if not new.people:
        return new
    entry = old if old.people and old.people < new.people else new
    outsider_paths = max(new.outsider_paths or 0, old.outsider_paths or 0)
    return replace(entry, outsider_paths=outsider_paths or UNSET)
