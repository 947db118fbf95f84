"""A custom rule whose head is undefined for one entry keeps its other entries."""

import pytest

from auditor.errors import CompileError
from auditor.policy import testing
from auditor.policy.engine import QueryValue, open_engine
from auditor.policy.engine.rule_heads import guard_heads
from tests import auditing
from tests.policy.engines import BOTH, engine

RULES = {
    "r contains job.name if some job in input.jobs": ["a"],
    'r contains {"if": job.name, # if {\n"b": 1} if {\n\tsome job in input.jobs\n}': [{"if": "a", "b": 1}],
    "r contains input.jobs[_].name": ["a"],
    "r := input.jobs[_].name": "a",
    "r := [name | name := input.jobs[_].name]": ["a"],
    "r := {job.name: count([1 | input.jobs[_]]) | job := input.jobs[_]} if true": {"a": 2},
    "r[input.jobs[_].name] := 1": {"a": 1},
    "r contains false if some job in input.jobs": [False],
    "r[job.name] := 1 if some job in input.jobs": {"a": 1},
    "r[job.name] if {\n\tsome job in input.jobs # each\n}": {"a": True},
    "r[job.name] contains 1 if some job in input.jobs": {"a": [1]},
    "r := job.name if some job in input.jobs": "a",
    "r := input.absent if true\nelse := job.name if some job in input.jobs": "a",
    "r := [job.name, `x\ny`, [n |\nsome n in [1, 2]\nn > 1\n]] if some job in input.jobs": ["a", "x\ny", [2]],
    'limit := 1\nr := false if not contains("a", "b")\ndefault other := 1': False,
    "r := name(input.jobs)\nname(jobs) := job.name if some job in jobs": "a",
}


@pytest.mark.parametrize("name", BOTH)
@pytest.mark.parametrize("jobs", [b'[{"name": "a"}, {}]', b'[{}, {"name": "a"}]'])
def test_only_the_undefined_entry_is_omitted(name, jobs, monkeypatch):
    modules = {f"t/r{number}.rego": f"package t.r{number}\n{rule}\n" for number, rule in enumerate(RULES)}
    with engine(name, monkeypatch).load(modules) as policies:
        outcome = policies.evaluate("data.t", b'{"jobs": %s}' % jobs, timeout=30)
    assert isinstance(outcome, QueryValue)
    assert {rule: outcome.value[f"r{number}"].get("r") for number, rule in enumerate(RULES)} == RULES


def test_a_custom_module_can_have_the_path_of_the_entry_point_for_opa():
    module = "package main\nr contains job.name if some job in input.jobs\n"
    with open_engine("embedded").load({"policies/main.rego": module}) as policies:
        assert policies.evaluate("data.main.r", b'{"jobs": [{"name": "a"}, {}]}', timeout=30) == QueryValue(["a"])


def test_a_syntax_error_has_its_original_column():
    with pytest.raises(CompileError) as caught:
        open_engine("embedded").load({"t/a.rego": "package t\nr contains x if { x := ? }\n"})
    assert (caught.value.line, caught.value.column) == (2, 24)


@pytest.mark.slow
def test_guards_keep_the_meaning_and_the_lines_of_all_built_in_policies():
    library = auditing.library()
    guarded = {path: guard_heads(text) for path, text in library.modules.items()}
    assert [path for path, text in library.modules.items() if text.count("\n") != guarded[path].count("\n")] == []
    outcomes = testing.run_tests(guarded | library.tests, testing.data_for(library.controls))
    assert [(each.name, each.message) for each in outcomes if not each.passed] == []
