"""Charts of the number of findings and of the number of people in recent runs."""

from collections.abc import Sequence
from contextlib import suppress
from typing import NamedTuple

from auditor.model.history import RunTotals
from auditor.model.report import Report
from auditor.readers.text.times import parse_time
from auditor.reports.html.diagram import figure

LEFT, RIGHT, TOP, BOTTOM = 40, 150, 10, 48
"""Edges of the drawing. `BOTTOM` stands for 0."""


class Point(NamedTuple):
    """A run in a chart."""

    x: int
    y: int
    text: str


class Trend(NamedTuple):
    """A chart with a dot for each run. `line`, `area` and `dots` are SVG paths."""

    title: str
    description: str
    """The chart as text."""
    first: Point
    last: Point
    line: str
    area: str
    dots: str


def trends(report: Report) -> list[Trend]:
    """Return a chart for each number that at least two runs have. An interval is drawn at its lower bound."""
    runs = (report.history.trend if report.history is not None else None) or []
    series = {
        "Findings with existing ones" if report.known else "Findings": [
            (run, run.findings, f"{run.findings:,}") for run in runs
        ],
        "People needed": [(run, run.least, figure(run.least, run.most)) for run in runs if run.least],
    }
    return [_chart(name, values) for name, values in series.items() if len(values) > 1 and values[-1][0] is runs[-1]]


def _times(runs: list[RunTotals]) -> Sequence[float]:
    """Return the time of each run. If the times are equal or not valid, the runs have equal distances."""
    with suppress(ValueError):
        times = [parse_time(run.as_of).timestamp() for run in runs]
        if times[0] < times[-1]:
            return times
    return range(len(runs))


def _chart(name: str, values: list[tuple[RunTotals, int, str]]) -> Trend:
    times = _times([run for run, _, _ in values])
    highest = max(2, *(number for _, number, _ in values))
    points = [
        Point(
            LEFT + round((RIGHT - LEFT) * (time - times[0]) / (times[-1] - times[0])),
            BOTTOM - round((BOTTOM - TOP) * number / highest),
            text,
        )
        for time, (_, number, text) in zip(times, values, strict=True)
    ]
    line = f"M{LEFT} {points[0].y}" + "".join(f"H{point.x}V{point.y}" for point in points[1:])
    changes = [
        f"{text} on {run.as_of[:10]}"
        for number, (run, _, text) in enumerate(values)
        if number in (0, len(values) - 1) or text != values[number - 1][2]
    ]
    return Trend(
        title=f"{name} since {values[0][0].as_of[:10]}",
        description=f"{name}: {', '.join(changes)}",
        first=points[0],
        last=points[-1],
        line=line,
        area=f"{line}V{BOTTOM}H{LEFT}z",
        dots="".join(f"M{point.x} {point.y}h0" for point in points),
    )
