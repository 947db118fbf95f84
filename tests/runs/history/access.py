"""Follow the changes of access between runs."""

from msgspec.structs import replace

from auditor.runs.access.timeline import Timeline


def numbered(reports):
    return ((number, replace(report, as_of=f"{number}")) for number, report in enumerate(reports, 1))


def follow(reports, renamed=None):
    timeline = Timeline(renamed)
    for number, report in numbered(reports):
        timeline.add(number, report)
    return timeline
