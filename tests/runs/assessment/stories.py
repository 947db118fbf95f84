"""Runs whose results change over time, and the rows of their assessment."""

import csv
import io
import re

from auditor.model.configuration import ManagementResponse, Resolved, Scope
from auditor.model.evidence import Evidence, Period
from auditor.model.place import At
from auditor.model.run import Provenance
from auditor.readers.text.times import days_before
from auditor.runs.assessment import files
from auditor.runs.assessment.assessing import Options
from auditor.runs.store import NewRun, Store
from tests.reports import minimal
from tests.runs.history.keeping import DAY, QUORUM, gate

SOC2 = "soc2-tsc-2017-2022"
APP, JOB = "my-org/app", "my-org/app#prod/a"
AT = At(source="prod", line=1, column=1)
RESPONSE = ManagementResponse(
    control=QUORUM,
    subject=JOB,
    deviation="2026-11-03",
    response="=A <b>mistake</b>.",
    by="zoe",
    date="2027-01-08",
    line=7,
)


def moment(day, time="02:00"):
    return f"2026-11-{day:02}T{time}:00Z"


class Story:
    """A store to which a test adds daily runs."""

    def __init__(self, folder):
        self.store = Store(str(folder))

    def run(self, day, status, *, causes=(), written_at="", facts=None, reach=28, **fields):
        """Add a run in which JOB has this status, or does not exist. With `facts`, it read `reach` days of activity."""
        as_of = moment(day)
        period = Period(start=days_before(as_of, reach), end=as_of) if facts is not None else None
        waiver = {"waiver": 0, "findings": gate("fail").findings} if status == "waived" else {}
        results = [*([gate(status, **waiver)] if status else []), gate("pass", f"{APP}#prod/b")]
        report = minimal.make(fields.pop("results", results), as_of=as_of, period=period, **fields)
        evidence = Evidence(
            as_of=as_of,
            period=period,
            scope=Scope(organization="my-org"),
            configuration=Resolved(),
            assessable={},
            readable=["deployment"],
            containers=report.containers,
            sources={},
            **(facts or {}),
        )
        self.store.add(
            NewRun(
                evidence=evidence,
                report=report,
                policies={},
                every=DAY,
                causes=causes,
                provenance=Provenance(system="GitHub Actions", job=f"audit #{day}", url="javascript:alert(1)"),
                written_at=written_at or moment(day, "02:05"),
            )
        )

    def lapse(self, **last):
        """Add a deviation on November 3 and 4. The options apply to the run after it."""
        for day, status in ((2, "pass"), (3, "fail"), (4, "fail")):
            self.run(day, status)
        self.run(5, last.pop("status", "pass"), **last)

    def files(self, period="", on_unmatched=lambda _: None, on_summary=lambda _: None, **options):
        requested = Options(framework=SOC2, period=period, **options)
        return files(self.store, self.store.runs(), requested, on_unmatched, on_summary)

    def deviations(self, **options):
        return rows(self.files(**options)["tables/deviations.csv"])


def rows(data):
    return list(csv.DictReader(io.StringIO(data.decode(), newline="")))


def text_of(page):
    return re.sub(r"\s+", " ", re.sub(r"<[^>]+>", "", page.decode()))
