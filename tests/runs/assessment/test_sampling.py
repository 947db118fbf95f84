"""Selection of samples."""

import hashlib

from auditor.model.assessment import AspectTest, Event, Item, Sample
from auditor.model.history import Seen
from auditor.runs.assessment import sampling

SAMPLED = [f"my-org/app@main/00000000000{digit}" for digit in "49"] + ["my-org/app@main/00000000001f"]
"""Sample for seed 7, calculated with `printf` and `sha256sum`."""
SEEN = Seen(run=1, as_of="2026-11-02T02:00:00Z")


def item(subject, **fields):
    return Item(subject=subject, outcome="conformed", first=SEEN, last=SEEN, **fields)


def test_sample_does_not_depend_on_order():
    events = [item(f"my-org/app@main/{number:012x}", event=Event(when="2026-11-02")) for number in range(40)]
    result = [
        [
            item.subject
            for item in sampling.draw_sample(
                AspectTest(aspect="operation", items=some), "duties.x", Sample(size=3, seed=7)
            ).items
            if item.sampled
        ]
        for some in (events, events[::-1])
    ]
    assert sorted(result[0]) == sorted(result[1]) == SAMPLED
    assert sampling.sample_order(7, "duties.x", "a") == hashlib.sha256(b"7\nduties.x\na").hexdigest()


def test_only_events_are_sampled():
    """Other resources are evaluated completely in every run."""
    tested = AspectTest(aspect="operation", items=[item("my-org/app@main")])
    assert sampling.draw_sample(tested, "duties.x", Sample(size=3, seed=7)) == tested
