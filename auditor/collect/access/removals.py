"""Derive the fact `access_removal`: whether the access that a review ordered to remove is gone."""

from collections.abc import Iterator, Mapping
from contextlib import suppress

from msgspec.structs import replace

from auditor.collect.access.reviews import list_entries
from auditor.collect.access.snapshots import Snapshot, StoredRuns, count_days, list_systems
from auditor.errors import StoreError
from auditor.model.access import AccessRecord
from auditor.model.facts.reviews import AccessRemoval, AccessReview, HeldAccount
from auditor.model.gap import Gap, gap_at
from auditor.words import list_cited

UNREAD_HINT = (
    "Run `auditor doctor`, and grant what is missing. If a repository has a new name, add it to `store.renamed`."
)


def describe_removals(
    reviews: Mapping[str, AccessReview], current: Snapshot, runs: StoredRuns, renamed: Mapping[str, str]
) -> Iterator[tuple[str, AccessRemoval] | Gap]:
    """Yield the removals that still apply, and a gap for each one whose lists were not read."""
    removals: dict[str, AccessRemoval] = {}
    for identity, review in sorted(reviews.items(), key=lambda item: (item[1].reviewed_on, item[1].run)):
        if not review.reviewed_on or review.state == "not accepted" or review.run not in runs.times:
            continue
        ordered = dict(_list_removals(identity, review, current.as_of, runs))
        if review.state == "complete":  # a repeated order keeps its first deadline
            earlier = {
                key for key, one in reviews.items() if (one.run, one.reviewed_on) < (review.run, review.reviewed_on)
            }
            removals = {
                key: one for key, one in removals.items() if one.review not in earlier or _is_repeated(one, ordered)
            }
        removals |= ordered
    with suppress(StoreError):  # only the time of the proof is missing then
        _follow_stored_runs(removals, reviews, runs, renamed)
    for identity, ordered_removal in removals.items():
        removal, doubt = check_removal(ordered_removal, current, renamed)
        yield identity, removal
        if doubt:
            code, values = "access-removal.unverified", list_cited(doubt)
            yield gap_at(removal.at, "access_removal.complete", identity, doubt, code, values=values, hint=UNREAD_HINT)


def _is_repeated(earlier: AccessRemoval, ordered: Mapping[str, AccessRemoval]) -> bool:
    """Return whether a later review orders the removal of everything that an earlier order covers."""
    later = (one for one in ordered.values() if one.name.lower() == earlier.name.lower())
    return any(not one.services or (earlier.services and set(earlier.services) <= set(one.services)) for one in later)


def _list_removals(
    identity: str, review: AccessReview, as_of: str, runs: StoredRuns
) -> Iterator[tuple[str, AccessRemoval]]:
    decisions = [one for one in review.decisions if one.decision == "remove"]
    try:
        record = (runs.read(review.run) if decisions else None) or AccessRecord()
    except StoreError:  # the review has a gap
        return
    reviewed, entries = Snapshot(record, ""), list_entries(record)
    for one in decisions:
        held = reviewed.list_permissions(entries.get(one.name.lower(), ()), one.services)
        accounts = [
            HeldAccount(account=key, number=record.accounts[key].number, services=sorted({name for name, _ in pairs}))
            for key, pairs in held.items()
        ]
        if accounts:
            yield (
                f"{identity.replace('/access-review/', '/access-removal/', 1)}/{one.name.lower()}",
                AccessRemoval(
                    at=one.at, review=identity, name=one.name, ordered_on=review.reviewed_on,
                    age_days=count_days(review.reviewed_on, as_of), services=one.services, accounts=accounts,
                ),
            )  # fmt: skip


def _follow_stored_runs(
    removals: dict[str, AccessRemoval],
    reviews: Mapping[str, AccessReview],
    runs: StoredRuns,
    renamed: Mapping[str, str],
) -> None:
    """Set `gone_at` as of the previous run. Only removals that it does not contain need all runs. Raises StoreError."""
    previous, new = runs.read_previous().removals if removals else {}, {}
    for identity, removal in removals.items():
        old = previous.get(identity)
        if old is not None and (old.accounts, old.services) == (removal.accounts, removal.services):
            removals[identity] = replace(removal, gone_at=old.gone_at)
        else:
            new[identity] = runs.times[reviews[removal.review].run]
    for snapshot in runs.snapshots(after=min(new.values())) if new else ():
        for identity in (identity for identity, reviewed in new.items() if reviewed < snapshot.as_of):
            removals[identity] = check_removal(removals[identity], snapshot, renamed)[0]


def check_removal(removal: AccessRemoval, run: Snapshot, renamed: Mapping[str, str]) -> tuple[AccessRemoval, str]:
    """Return a removal with its state in the next run, and the reason if this run does not show the complete state."""
    limit, present = {renamed.get(name, name) for name in removal.services}, run.record.services.keys()
    held = run.list_permissions(run.find_accounts([removal.name.lower()], removal.accounts), limit)
    reviewed = {renamed.get(name, name) for one in removal.accounts for name in one.services}
    services = (limit & present if limit else set(present)) | (set() if removal.gone_at else reviewed)
    systems = list_systems(removal.accounts)
    doubt = run.find_doubt(held, systems | {"key"} if "github" in systems else systems, services)  # people add keys
    if not doubt and (unlisted := sorted(reviewed.intersection(run.unlisted) - present)):
        doubt = run.explain_unread(unlisted[0], ())
    remaining = run.describe(held)
    gone_at = "" if remaining else removal.gone_at or ("" if doubt else run.as_of)
    return replace(removal, remaining=remaining, complete=None if doubt else True, gone_at=gone_at), doubt
