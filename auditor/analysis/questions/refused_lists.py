"""Add the gaps that follow from a cluster's refused lists to the question about the account's role."""

from msgspec.structs import replace

from auditor.analysis.questions.identities import is_about_role
from auditor.model.gap import Gap
from auditor.model.ids import prefixes
from auditor.model.record import group_by


def join_consequences(gaps: list[Gap]) -> list[Gap]:
    """Return the gaps with the topic of the refused lists that they follow from."""
    refusals = (gap for gap in gaps if gap.topic and is_about_role(gap.topic.part_of or ""))
    for topic, same in group_by(refusals, lambda gap: gap.topic).items():
        causes = {(gap.code, gap.values) for gap in same if gap.values}
        hidden = {(gap.path, gap.kind.partition(".")[0]) for gap in same}
        gaps = [replace(gap, topic=topic) if not gap.topic and _follows(gap, causes, hidden) else gap for gap in gaps]
    return gaps


def _follows(gap: Gap, causes: set[tuple[str, tuple[str, ...]]], hidden: set[tuple[str, str]]) -> bool:
    """Return whether a gap repeats a refusal, or is about a field of a fact type that may be incomplete. Such a field
    can also have another cause, which gets its own question when the role is complete."""
    kind, _, field = gap.kind.partition(".")
    is_derived = bool(field) and gap.origin == "live" and kind != "workload"  # a workload has its own object
    is_hidden = is_derived and any((path, kind) in hidden for path in prefixes(gap.path))
    return is_hidden or any(gap.code == code and gap.values[: len(values)] == values for code, values in causes)
