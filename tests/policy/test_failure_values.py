"""The `values` of a failure identify it in a fingerprint, and change no finding."""

from types import SimpleNamespace

from msgspec.structs import replace

from auditor.model.place import At
from auditor.policy.assemble.results import _uncertain_reason
from auditor.policy.engine import Value
from auditor.policy.fold import Failure
from auditor.policy.run_shards import _control_output

FAILURE = Failure("shop#ci.yml/go", "Job `go` may push.", At(source="s"), ("unread origins",), values=("push",))
ROW = SimpleNamespace(container="shop", gaps=())


def list_values(control, **changes):
    return _uncertain_reason(control, replace(FAILURE, **changes), ROW, dict).values


def test_failures_that_differ_only_in_values_are_one_finding() -> None:
    failure = {"subject": "shop", "message": "It pushes a version tag.", "at": {"source": "s"}}
    answer = Value(subjects=["shop"], failures=[failure | {"values": [name]} for name in ("minor", "major")])
    assert [each.values for each in _control_output(answer).failures] == [("major", "minor")]


def test_the_fingerprint_covers_values_quoted_code_and_missing_evidence() -> None:
    changes = [{}, {"values": ("tag",)}, {"message": "Job `ship` may push."}, {"absent": ("unread checks",)}]
    assert len({list_values("digests.pinned", **each) for each in changes}) == 4


def test_the_whole_message_counts_only_for_a_custom_policy_without_values() -> None:
    assert list_values("team.pinned", values=()) == (FAILURE.message,)
    assert list_values("digests.pinned", values=()) == ("go", "unread origins")
