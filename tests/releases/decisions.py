"""List what an audit decides for cases of the sample of confirmations, without the texts that only explain it.

python -m tests.releases.decisions OUTPUT CASE...
"""

import sys
from pathlib import Path

import msgspec

from auditor.analysis.questions import list_general
from auditor.model.configuration import Known
from auditor.model.report import Report
from auditor.policy.baseline import record_findings
from tests.releases.confirmations import audit_case


class Decisions(msgspec.Struct):
    """The decisions of one audit."""

    exit_code: int
    statuses: dict[str, str]
    fingerprints: dict[str, str]
    """Question -> fingerprint."""
    answers: dict[str, list[str]]
    """Question -> the types of its answers."""
    baseline: list[Known]


def list_decisions(report: Report) -> Decisions:
    """Return the decisions of a report."""
    questions = (*report.questions, *list_general(report))
    return Decisions(
        report.exit_code,
        {" ".join(result.key): result.status for result in report.results},
        {each.id: each.fingerprint for each in questions},
        {each.id: [answer.type for answer in each.answers] for each in questions},
        list(record_findings(report).values()),
    )


if __name__ == "__main__":
    output, *cases = map(Path, sys.argv[1:])
    output.write_bytes(msgspec.json.encode({case.name: list_decisions(audit_case(case)) for case in cases}))
