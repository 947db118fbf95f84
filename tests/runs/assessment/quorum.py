"""Assess the control for required approvals."""

from auditor.runs.assessment import assessing
from tests.runs.history.keeping import QUORUM

SOC2 = "soc2-tsc-2017-2022"


def assess(kept, period="", **options):
    """Return the assessment of a period in November 2026."""
    first, _, last = period.partition("..")
    runs = [run for run in kept.store.runs() if first <= run.as_of[:10] <= (last or "9")]
    return assessing.assess(kept.store, runs, assessing.Options(framework=SOC2, period=period, **options))


def assess_quorum(kept, period=""):
    [test] = assess(kept, period).controls[QUORUM].tests
    return test
