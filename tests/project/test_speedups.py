"""What the tests share (tests/plugins/speedups.py) never gives one test the results of another one."""

import pytest

from auditor.errors import CompileError
from auditor.policy.engine import open_engine
from tests.plugins import speedups


def load(rule, data=b"{}"):
    return open_engine("embedded").load({"a.rego": f"package a\n{rule}\n"}, data, built_in=())


def value(policies, document=b"{}"):
    with policies:
        return policies.evaluate("data.a.x", document, timeout=60).value


def test_equal_policies_share_an_engine_but_no_answers():
    first, second = load("x := input.x"), load("x := input.x")
    assert (value(first, b'{"x": 1}'), value(second, b'{"x": 2}')) == (1, 2)
    assert first._find() is second._find()


def test_other_policies_and_parameters_have_their_own_engine():
    """Policies that were closed to make room are loaded again."""
    numbers = range(speedups.MAX_KEPT_POLICIES + 1)
    loaded = [load("x := data.number", b'{"number": %d}' % number) for number in numbers]
    assert [value(policies) for policies in [*loaded, load("x := -1")]] == [*numbers, -1]
    assert len(speedups._kept) == speedups.MAX_KEPT_POLICIES


def test_policies_work_after_an_interrupted_audit():
    load("x := 1")._find().close()
    assert value(load("x := 1")) == 1


def test_invalid_policies_fail_each_time():
    for _ in range(2):
        with pytest.raises(CompileError):
            load("x := ")
