"""The state of a service in the evidence bundle."""

from auditor.runs.assessment.services import _Basis, _create_state
from tests import auditing


def test_a_declared_system_is_listed_once():
    state = _create_state("my-org/site", auditing.demo().service["my-org/site"], None, _Basis(2, {}), None, None)

    assert state.assumptions
    assert sum("Vercel deploys only" in text for text in (*state.assumptions, *state.other_systems)) == 1
