"""Create a store with weekly runs of the example organization: `python -m tests.runs.assessment.quarter FOLDER`.

In `pay`, forty changes are merged with an approval. Since the third run, a waiver covers the bypass of November 12. The
second run cannot read the approvals of UNREAD.
"""

import sys
from datetime import datetime, timedelta
from pathlib import Path
from typing import Any

import msgspec

from auditor.api import Runtime
from auditor.api.store.runs import Runs
from auditor.evidence.compressed import PackedRecords
from auditor.model.configuration import StoreSettings, WaiverSpec
from auditor.model.evidence import Evidence, Period
from auditor.model.facts.hosting import Approval, Change
from auditor.model.gap import Gap
from auditor.model.run import Provenance
from auditor.policy import evaluation
from auditor.runs.store import Store
from tests import auditing

FIRST = datetime.fromisoformat("2026-11-24T14:30:00+00:00")
RUNS = 4
CHANGES = 40
AUDIT_PERIOD = timedelta(days=28)
"""Time before each run for which changes are evaluated."""
UNREAD = "my-org/pay@main/900000000000"
WAIVED = "my-org/shop@main/60908a6aef0a"
WAIVER = WaiverSpec(
    control="duties.bypasses_explained",
    subject=WAIVED,
    reason="Nobody else was there, and customers could not pay. Sam read the change the next morning (INC-12).",
    requested_by="example-ada",
    approved_by="example-sam",
    expires="2027-06-30",
)


def format_time(moment: datetime) -> str:
    return moment.strftime("%Y-%m-%dT%H:%M:%SZ")


def _create_changes(evidence: Evidence, now: datetime) -> PackedRecords[Change]:
    """Return the changes of the example organization and one for each day, within the audit period."""
    result = PackedRecords(Change)
    known = dict(evidence.change)
    like = next(control for name, control in known.items() if name.startswith("my-org/pay@main/"))
    for number in range(CHANGES):
        when = FIRST - timedelta(days=14, hours=2) + timedelta(days=number)
        commit = f"{number + 1:040x}"[::-1]
        known[f"my-org/pay@main/{commit[:12]}"] = msgspec.structs.replace(
            like,
            commit=commit,
            when=format_time(when),
            entered="pull request",
            number=100 + number,
            title=f"feat: step {number}",
            people=["dana"],
            merged_by="lee",
            approvals=[Approval(by="ben", independent=True, current=True)],
            size=40,
            page=f"https://github.com/my-org/pay/pull/{100 + number}",
        )
    if now == FIRST + timedelta(weeks=1):
        known[UNREAD] = msgspec.structs.replace(known[UNREAD], approvals=None)
    for name, change in sorted(known.items()):
        if format_time(now - AUDIT_PERIOD) <= change.when <= format_time(now):
            result.add(name, change)
    return result


def evidence(number: int) -> Evidence:
    """Return the evidence of a run. `number` starts at 0."""
    demo = auditing.demo()
    now = FIRST + timedelta(weeks=number)
    changes = _create_changes(demo, now)
    uses: PackedRecords[Any] = PackedRecords(type(next(iter(demo.bypass_use.values()))))
    for name, use in demo.bypass_use.items():
        if name in changes:
            uses.add(name, use)
    resolved = demo.configuration
    if number >= 2:
        resolved = msgspec.structs.replace(resolved, waivers=[*resolved.waivers, WAIVER])
    gaps = [Gap("change.approvals", UNREAD, "GitHub did not answer", "test.unread", origin="live")] * (number == 1)
    return msgspec.structs.replace(
        demo,
        gaps=[*demo.gaps, *gaps],
        as_of=format_time(now),
        period=Period(start=format_time(now - AUDIT_PERIOD), end=format_time(now)),
        change=changes,
        bypass_use=uses,
        configuration=resolved,
    )


def create_store(folder: Path, count: int = RUNS) -> Store:
    """Return a store with this number of runs."""
    library = auditing.library()
    settings = StoreSettings(place=str(folder), every="7d")
    for number in range(count):
        read = evidence(number)
        store = Store(settings.place)
        earlier = store.runs()
        runs = Runs(store, settings, earlier[-1] if earlier else None, Runtime(), None, Provenance(), None)
        runs.save(evaluation.evaluate(read, library), read, library)
    return Store(settings.place)


if __name__ == "__main__":
    create_store(Path(sys.argv[1]))
