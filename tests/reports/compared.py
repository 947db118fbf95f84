"""Reports with a comparison: `report()` has a result for each type of change, and `many(n)` has n new findings on
different lines."""

import re
from typing import Any

from auditor.compare import Sides, compare
from auditor.model.comparison import Comparison, Difference, FactChange, SettingChange, Side
from auditor.model.place import At
from auditor.model.report import Reason, Report, Result
from tests.reports import minimal

APP = minimal.REPOSITORY
HOSTILE = "x ::error::pwned @everyone `a` <img src=x> [b](https://evil.example) \n::warning::y"


def outside_code(markdown: str) -> str:
    """Return Markdown without its code spans and blocks, in which nothing is interpreted."""
    return re.sub(r"(?s)(?<!`)(`+)(?!`).+?(?<!`)\1(?!`)", "", markdown)


def fact(name: str = f"{APP}#prod/approve") -> FactChange:
    return FactChange(
        kind="gate", id=name, field="required", before="3", after="1", at=At(source="prod", line=11, column=5)
    )


def gate(subject: str, line: int = 12, message: str = "one person is enough") -> Result:
    return minimal.result("duties.gate_quorum", "fail", subject, findings=[minimal.finding(message, "prod", line)])


OLD = [
    minimal.result("duties.gate_quorum", "pass", f"{APP}#prod/a"),
    minimal.result("duties.gate_quorum", "pass", f"{APP}#prod/b"),
    minimal.result("digests.deploy_by_digest", "fail", f"{APP}#prod/c", findings=[minimal.finding("by tag", "prod", 30)]),
    minimal.result("digests.deploy_by_digest", "pass", f"{APP}#prod/d"),
    minimal.result("digests.plugins_pinned", "fail", f"{APP}#old", findings=[minimal.finding("by tag", "prod", 40)]),
    minimal.result("digests.plugins_pinned", "fail", f"{APP}#gone", findings=[minimal.finding("moved", "prod", 41)]),
]  # fmt: skip
NEW = [
    gate(f"{APP}#prod/a"),
    gate(f"{APP}#prod/b"),
    minimal.result("digests.deploy_by_digest", "pass", f"{APP}#prod/c"),
    minimal.result("digests.deploy_by_digest", "unknown", f"{APP}#prod/d", reasons=[Reason(text="not YAML")]),
    minimal.result("digests.deploy_by_digest", "pass", f"{APP}#prod/added"),
    minimal.result("digests.plugins_pinned", "fail", f"{APP}#old", findings=[minimal.finding("by tag", "prod", 40)]),
]


def report(**fields: Any) -> Report:
    """Return a report with two new findings on the edited line, a fixed finding, a new unknown result, a removed
    resource, an unchanged finding and a new passed result."""
    new = minimal.make(NEW)
    edited = {"prod": minimal.source(".gocdnext/prod.yaml", sha256=minimal.sha("before"))}
    comparison = compare(Sides(minimal.make(OLD, sources=minimal.SOURCES | edited), new, "main at 0123456789ab"))
    differences = [_placed(difference) for difference in comparison.differences]
    return minimal.changed(new, comparison=minimal.changed(comparison, differences=differences, **fields))


def _placed(difference: Difference) -> Difference:
    if difference.control != "duties.gate_quorum":
        return difference
    return minimal.changed(difference, at=At(source="prod", line=14), facts=[fact()])


def many(count: int) -> Report:
    """Return a report with `count` new findings, each on its own line."""
    results = [gate(f"{APP}#prod/{number:03}", number + 2, f"wrong {number}") for number in range(count)]
    new = minimal.make(results)
    return minimal.changed(new, comparison=compare(Sides(minimal.make([]), new, "main")))


def hostile(evil: str = HOSTILE) -> Report:
    """Return a comparison in which every name contains commands and markup."""
    results = [gate(evil, 12, evil), gate(f"{evil}2", 12, evil)]
    differences = [
        Difference(
            control="duties.gate_quorum",
            aspect="design",
            subject=result.subject,
            change="newly failing",
            before="pass",
            after="fail",
            found=[0],
            facts=[minimal.changed(fact(evil), before=evil, after=evil)],
        )
        for result in results
    ]
    differences.append(
        Difference(control="duties.gate_quorum", aspect="design", subject=f"{evil}3", change="fixed", before="fail")
    )
    settings = [SettingChange(file=evil, change=f"changed, {evil}", switches_off=[evil], owners=[evil])]
    comparison = Comparison(
        old=Side(name=evil, as_of="2026-11-24T14:30:00Z"), differences=differences, settings=settings, exit_code=1
    )
    return minimal.changed(minimal.make(results), comparison=comparison)
