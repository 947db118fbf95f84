"""Which controls are asked, which aspects are assessed, and what is enforced."""

import pytest

from auditor.errors import ConfigurationError
from auditor.model.configuration import Selection
from auditor.policy import selection
from tests import auditing

CONTROLS = auditing.library().controls
QUORUM, COVER, ADMISSION, CANARY, LIVE, ACTIONS = (
    CONTROLS[name]
    for name in (
        "duties.gate_quorum",
        "duties.code_owners_valid",
        "signatures.admission_policy",
        "rollouts.canary_steps",
        "signatures.admission_live",
        "pipelines.honoured_keys",
    )
)


@pytest.mark.parametrize("key", ["select", "ignore", "advise", "require"])
def test_a_glob_that_names_no_control_is_refused(key):
    """A misspelt selection would leave out, or let through, what somebody meant: refused with its key and what was probably meant."""
    with pytest.raises(ConfigurationError, match=f"controls.{key}: there is no control `duties.gate_qorum`") as caught:
        selection.check(Selection(**{key: ["duties.*", "duties.gate_qorum"]}), CONTROLS)
    assert caught.value.hint == "Did you mean `duties.gate_quorum`?"
    selection.check(Selection(**{key: ["duties.*", "*", "signatures.fail_closed"]}), CONTROLS)


@pytest.mark.parametrize(
    ("control", "aspect", "chosen", "assessable", "why"),
    [
        (QUORUM, "design", Selection(), {"design": ["gocdnext"]}, ""),
        (
            QUORUM,
            "design",
            Selection(select=["signatures.*"]),
            {"design": ["gocdnext"]},
            "not selected (controls.select)",
        ),
        (QUORUM, "design", Selection(ignore=["duties.gate_*"]), {"design": ["gocdnext"]}, "ignored (controls.ignore)"),
        (
            QUORUM,
            "design",
            Selection(),
            {"design": ["repository"]},
            "requires sources.github_actions or sources.gocdnext",
        ),
        (
            ACTIONS,
            "implementation",
            Selection(),
            {"design": ["github_actions"], "implementation": []},
            "requires the run history on GitHub, which is not supported",
        ),
        (
            ADMISSION,
            "implementation",
            Selection(),
            {"design": ["kubernetes"], "implementation": []},
            "requires sources.kubernetes.context",
        ),
        (ADMISSION, "design", Selection(), {"design": ["kubernetes"], "implementation": []}, ""),
        (CANARY, "implementation", Selection(), {"design": ["helm"]}, "requires sources.kubernetes.context"),
        (LIVE, "implementation", Selection(), {"design": ["kubernetes"]}, "requires sources.kubernetes.context"),
        (LIVE, "implementation", Selection(), {"implementation": ["kubernetes"]}, ""),
    ],
)
def test_an_aspect_is_assessed_if_it_is_chosen_and_a_source_answers_it(control, aspect, chosen, assessable, why):
    """Else the reason says which of the two it is, and names the source that is missing."""
    skip = selection.find_skip(control, aspect, chosen, assessable)
    assert (skip.reason if skip else "") == why


def test_the_design_of_one_source_does_not_answer_for_the_implementation_of_another():
    """A source that reads files makes the design assessed and nothing else."""
    assert COVER.aspects == ["design", "implementation"]
    assessable = {"design": ["repository"], "implementation": [], "operation": []}
    assert selection.find_skip(COVER, "design", Selection(), assessable) is None
    assert selection.find_skip(COVER, "implementation", Selection(), assessable).missing


def test_advice_and_what_is_not_in_effect_yet_is_not_enforced():
    """What is advised, and a control before its day, is judged and does not count for the exit code."""
    import msgspec

    later = msgspec.structs.replace(QUORUM, effective_on="2026-12-01")
    assert selection.is_enforced(QUORUM, Selection(), "2026-11-24T00:00:00Z")
    assert not selection.is_enforced(QUORUM, Selection(advise=["duties.*"]), "2026-11-24T00:00:00Z")
    assert not selection.is_enforced(later, Selection(), "2026-11-30T23:59:59Z")
    assert selection.is_enforced(later, Selection(), "2026-12-01T00:00:00Z")
