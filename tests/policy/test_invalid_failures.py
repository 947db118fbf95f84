"""A policy that returns an invalid failure gives an error that names the mistake, and no result."""

import pytest

from auditor.policy.engine import Value
from auditor.policy.fold import EvidenceIndex
from auditor.policy.run_shards import _ShardOutput
from tests import auditing

VALID = {"subject": "shop", "message": "It pushes a tag.", "at": {"source": "s"}}


def evaluate(failure):
    asked = auditing.library().controls["duties.gate_quorum"]
    answers = {asked.id: Value(subjects=["shop"], failures=[failure])}
    return _ShardOutput(asked, answers, EvidenceIndex({"shop": "repository"}, [], [])).for_container("shop")


@pytest.mark.parametrize("key", VALID)
def test_a_missing_key_is_named(key):
    output = evaluate({name: value for name, value in VALID.items() if name != key})
    assert output.errors == {"shop": f"The policy returned an invalid failure: it lacks the key `{key}`."}
    assert not output.subjects


@pytest.mark.parametrize(
    ("change", "text"),
    [
        ({"subject": "pay"}, "`pay`, which is not in its `subjects`"),
        ({"subject": 1}, "a subject is not a string"),
        ({"msg": "It pushes a tag."}, "allowed keys"),
        ({"amount": "2"}, "amount must be a number"),
        ({"safeguard": "yes"}, "safeguard must be true or false"),
        ({"missing": 1}, "missing must be true or false"),
    ],
)
def test_a_wrong_value_is_named(change, text):
    output = evaluate(VALID | change)
    assert text in output.errors["shop"]
    assert not output.subjects
