"""List what an audit decides for cases of the sample of confirmations, without the texts that only explain it.

python -m tests.releases.decisions OUTPUT CASE...
"""

import re
import sys
from pathlib import Path

import msgspec

from auditor.analysis.questions import list_general
from auditor.analysis.questions.unknown_results import find_topics
from auditor.model.configuration import Known
from auditor.model.report import Report
from auditor.policy.baseline import record_findings
from tests.releases.confirmations import audit_case

_AMBIGUOUS = re.compile(r"/[0-9a-f]{8}$")
"""The hash of a frozen text that distinguishes gaps with the same ID."""


class Decisions(msgspec.Struct):
    """The decisions of one audit."""

    exit_code: int
    statuses: dict[str, str]
    fingerprints: dict[str, str]
    """Question -> fingerprint, or "frozen" if it covers a frozen text."""
    baseline: list[Known]


def list_decisions(report: Report) -> Decisions:
    """Return the decisions of a report."""
    frozen = _find_frozen(report)
    questions = (*report.questions, *list_general(report))
    return Decisions(
        report.exit_code,
        {" ".join(result.key): result.status for result in report.results},
        {
            _AMBIGUOUS.sub("", each.id): "frozen" if each.id in frozen else each.fingerprint
            for each in questions
            if each.fingerprint
        },
        list(record_findings(report).values()),
    )


def _find_frozen(report: Report) -> set[str]:
    """Return the questions that have no topic of their own: those of gaps."""
    pairs = list(zip(report.gaps, find_topics(report), strict=True))
    return {topic.id for _, topic in pairs} - {topic.id for gap, topic in pairs if gap.topic and gap.topic.id}


if __name__ == "__main__":
    output, *cases = map(Path, sys.argv[1:])
    output.write_bytes(msgspec.json.encode({case.name: list_decisions(audit_case(case)) for case in cases}))
