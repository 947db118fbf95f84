"""Select a sample that can be reproduced with any SHA-256 program."""

import hashlib
from collections.abc import Container

from msgspec.structs import replace

from auditor.model.assessment import AspectTest, Sample


def sample_order(seed: int, control: str, subject: str) -> str:
    """Return the sort key of a resource for a seed."""
    return hashlib.sha256(f"{seed}\n{control}\n{subject}".encode("utf-8", "surrogateescape")).hexdigest()


def draw_sample(tested: AspectTest, control: str, sample: Sample) -> AspectTest:
    """Mark the events in the sample: those with the lowest sort keys."""
    events = [item.subject for item in tested.items if item.event is not None]
    if not events:
        return tested
    selected = set(sorted(events, key=lambda subject: sample_order(sample.seed, control, subject))[: sample.size])
    items = [replace(item, sampled=item.event is not None and item.subject in selected) for item in tested.items]
    return replace(tested, items=items, sample=sample)


def mark_register_sample(tested: AspectTest, sample: Sample, changes: Container[str]) -> AspectTest:
    """Mark the events that belong to the sampled changes of the register. A change can consist of several commits."""
    items = [replace(item, sampled=item.event is not None and item.event.change in changes) for item in tested.items]
    return replace(tested, items=items, sample=sample, register_sample=True)
