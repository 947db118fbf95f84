"""Run the tests of policies (the `test_` rules in `NAME_test.rego`), and measure which lines they cover."""

import json
from collections.abc import Collection, Mapping
from dataclasses import dataclass

from auditor.errors import AuditorError, EngineError
from auditor.model.control import Control
from auditor.policy.engine import Engine, NoValue, Policies, QueryFailure, QueryValue, open_engine
from auditor.policy.engine.embedded import open_embedded
from auditor.policy.lint.tree import Module, parse
from auditor.policy.parameters import resolve

TIMEOUT = 30.0
_SUFFIX = "_test.rego"


@dataclass(frozen=True, slots=True)
class TestOutcome:
    """The result of a test."""

    __test__ = False  # pytest must not collect this class

    path: str
    line: int
    name: str
    passed: bool
    message: str
    """Why it failed. Empty if it passed."""


@dataclass(frozen=True, slots=True)
class _Test:
    path: str
    line: int
    name: str
    reference: str
    duplicate: bool


def run_tests(
    modules: Mapping[str, str],
    data: bytes = b"{}",
    *,
    engine: Engine | str = "embedded",
    timeout: float = TIMEOUT,
    skip: Collection[str] = (),
) -> list[TestOutcome]:
    """Run all tests and return their outcomes by file and line. `modules` maps paths to source text.

    A test passes if its value is true. It fails if the value is undefined or if there is an error. Raises CompileError,
    EngineError. The tests in the files of `skip` are loaded, but do not run.
    """
    with (open_engine(engine) if isinstance(engine, str) else engine).load(modules, data) as policies:
        return [_outcome(policies, test, timeout) for test in _tests(modules, skip)]


def coverage(
    modules: Mapping[str, str], data: bytes = b"{}", *, timeout: float = TIMEOUT, skip: Collection[str] = ()
) -> dict[str, list[int]]:
    """Return the lines of each policy that no test runs, except in `skip`. The list is empty if all lines are covered."""
    with open_embedded().load(modules, data, coverage=True) as policies:
        for test in _tests(modules, skip):
            _outcome(policies, test, timeout)
        lines = policies.coverage()
    policies_only = sorted(path for path in modules if not path.endswith(_SUFFIX) and path not in skip)
    untouched = {
        module.path: module
        for module in _parse_modules({path: modules[path] for path in policies_only if path not in lines})
    }
    return {path: lines[path][1] if path in lines else _rule_lines(untouched[path]) for path in policies_only}


def _rule_lines(module: Module) -> list[int]:
    """Return the first line of each rule. The engine reports no lines for a module that was not evaluated at all."""
    return sorted({module.line(rule.start) for rule in module.rules})


def data_for(controls: Mapping[str, Control]) -> bytes:
    """Return the data document for tests, with the default value of each parameter."""
    return json.dumps({"parameters": dict(sorted(resolve(controls, {}).items()))}).encode()


def _outcome(policies: Policies, test: _Test, timeout: float) -> TestOutcome:
    if test.duplicate:
        message = "there is another test with this name. Rename one of them"
    elif isinstance(outcome := policies.evaluate(test.reference, b"{}", timeout=timeout), QueryFailure):
        message = str(outcome.error) or type(outcome.error).__name__
    elif isinstance(outcome, NoValue):
        message = "the result is undefined, because a condition is false"
    else:
        message = "" if outcome == QueryValue(value=True) else "the result is not true"
    return TestOutcome(test.path, test.line, test.name, passed=not message, message=message)


def _tests(modules: Mapping[str, str], skip: Collection[str] = ()) -> list[_Test]:
    parsed = _parse_modules(
        {path: modules[path] for path in sorted(modules) if path.endswith(_SUFFIX) and path not in skip}
    )
    return [test for module in parsed for test in _tests_of(module)]


def _parse_modules(modules: Mapping[str, str]) -> list[Module]:
    parsed = []
    for path, tree in open_embedded().syntax(modules).items():
        if isinstance(tree, AuditorError):
            raise tree
        try:
            parsed.append(parse(path, modules[path], tree))
        except LookupError, TypeError, ValueError:
            raise EngineError(
                f"{path}: cannot parse the file", "To find the cause, run `auditor policy check`."
            ) from None
    return parsed


def _tests_of(module: Module) -> list[_Test]:
    names = [rule.name for rule in module.rules]
    tests = []
    for rule in module.rules:
        if rule.name.startswith("test_"):
            reference = ".".join(["data", *module.package, rule.name])
            tests.append(_Test(module.path, module.line(rule.start), rule.name, reference, names.count(rule.name) > 1))
    return tests
