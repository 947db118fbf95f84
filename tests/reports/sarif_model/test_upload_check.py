"""The upload check with real evidence: missing evidence never closes an alert."""

import functools
from itertools import islice

import pytest

from auditor.model.gap import contains_kind
from auditor.policy import assemble
from auditor.policy.overview import overview_of
from auditor.policy.parameters import resolve
from auditor.reports.common.sarif_model import upload_check
from tests import auditing
from tests.policies.laws import losses, named_kinds


@pytest.mark.slow
def test_missing_evidence_closes_no_alert() -> None:
    """If facts or fields are missing that determine which resources exist, each resource that could have an alert is
    still in the file, or there is no file."""
    evidence, controls = auditing.demo(), auditing.library().controls
    parameters = resolve(controls, evidence.configuration.controls.parameters)
    overview = overview_of(evidence)  # its sources and hashes do not affect which results are listed

    def judged(document, kind: str):
        affected = {name: control for name, control in controls.items() if contains_kind(control.kinds(), kind)}
        evaluation = auditing.evaluation(document, kind=kind)
        return assemble.report(
            document, evaluation, affected, parameters, engine={}, policies_sha256="", overview=overview
        )

    before = functools.cache(lambda kind: judged(evidence, kind))
    deciding = {kind for control in controls.values() for kind in control.subjects}
    problems: dict[str, list] = {}
    for removed, lost in losses(evidence, named_kinds()):
        if contains_kind(deciding, kind := removed.partition(" ")[0]):
            problems.setdefault(kind, []).append((removed, lost))
    wrong = []
    for kind, all_of_it in problems.items():
        for removed, lost in islice(all_of_it, 0, None, max(1, len(all_of_it) // 3)):
            after = judged(lost, kind)
            listed = {(result.control, result.subject) for result in after.results}
            withheld = {result.control for result in upload_check.results_of_unlisted_resources(after)}
            wrong += [
                (removed, result.control, result.subject)
                for result in before(kind).results
                if result.subject != "*"
                and (result.control, result.subject) not in listed
                and result.control not in withheld
            ]
    assert not wrong
