"""Build the queries for controls, and convert their values. If a query fails, find the control that causes it. Both
engines use this module."""

import json
import re
from collections.abc import Callable, Mapping, Sequence
from typing import Any

from auditor.errors import CompileError, EngineError, EvaluationError, EvidenceError, PolicyError
from auditor.policy.engine import Answers, NoValue, Outcome, QueryFailure, QueryValue, Value
from auditor.policy.engine.document import check

MAX_CRASHES = 3  # of the engine with one document, and of one control with all documents
_CONTROL = re.compile(r"[A-Za-z_][A-Za-z0-9_]*(\.[A-Za-z_][A-Za-z0-9_]*)*", re.ASCII)
_PACKAGE = re.compile(r"\npackage[ \t]+([A-Za-z0-9_.]+)")  # a line break is found much faster than `^`
CONTROLS_PER_QUERY = 100  # one query evaluates shared rules only once, but long queries are slow in the embedded engine

type Query = Callable[[str], Outcome]


class ControlQueries:
    """Queries for controls. Controls that crash the engine repeatedly are skipped afterwards."""

    def __init__(self, modules: Mapping[str, str]) -> None:
        self.files = _files_by_package(modules)
        self._crashes: dict[str, int] = {}

    def ask(
        self, controls: Sequence[str], query: Query, together: Callable[[Sequence[str]], Outcome] | None = None
    ) -> Answers:
        """Evaluate all controls together. If this fails, evaluate them one by one. `together` is another way to get
        the value of `control_query`."""
        answers: Answers = {}
        runnable = [control for control in dict.fromkeys(controls) if self._can_run(control, answers)]
        for start in range(0, len(runnable), CONTROLS_PER_QUERY):
            group = runnable[start : start + CONTROLS_PER_QUERY]
            group_answers = self.split(group, together(group) if together else query(control_query(group)))
            answers.update(self._query_each_control(group, query) if group_answers is None else group_answers)
        return {control: answers[control] for control in controls}

    def split(self, controls: Sequence[str], outcome: Outcome) -> Answers | None:
        """Return the answer of each control from the value of `control_query`, None if the query has no value."""
        if not isinstance(outcome, QueryValue) or not isinstance(outcome.value, dict):
            return None
        return {control: self._value(control, outcome.value.get(control)) for control in controls}

    def _query_each_control(self, controls: Sequence[str], query: Query) -> Answers:
        answers: Answers = {}
        crashes = 0
        for control in controls:
            if crashes >= MAX_CRASHES:
                answers[control] = QueryFailure(
                    EngineError(
                        f"{control} was not evaluated, because the engine crashed {crashes} times with this evidence."
                    )
                )
                continue
            outcome = query(control_query([control]))
            if isinstance(outcome, QueryFailure):
                answers[control] = QueryFailure(self._with_file(control, outcome.error))
                if isinstance(outcome.error, EngineError):
                    crashes += 1
                    self._crashes[control] = self._crashes.get(control, 0) + 1
            elif isinstance(outcome, NoValue):
                answers[control] = self._failure(
                    control, "undefined", "`subjects` or `failures` is missing, or is not a `contains` rule"
                )
            else:
                answer = self.split([control], outcome)
                answers[control] = (
                    answer[control] if answer else self._failure(control, "", "the engine returned an invalid value")
                )
        return answers

    def _can_run(self, control: str, answers: Answers) -> bool:
        """Return whether a control can be evaluated. If not, its error is added to `answers`."""
        if len(control) > 200 or not _CONTROL.fullmatch(control):
            answers[control] = self._failure(control, "", f"{control!r} is not a control ID")
        elif self._crashes.get(control, 0) >= MAX_CRASHES:
            answers[control] = QueryFailure(
                EngineError(f"{control} is skipped, because it crashed the engine {MAX_CRASHES} times.")
            )
        return control not in answers

    def _value(self, control: str, value: Any) -> Value | QueryFailure:
        if (
            isinstance(value, dict)
            and isinstance(value.get("subjects"), list)
            and isinstance(value.get("failures"), list)
        ):
            return Value(value["subjects"], value["failures"])
        return self._failure(control, "shape", "`subjects` and `failures` must be sets")

    def _failure(self, control: str, code: str, message: str) -> QueryFailure:
        return QueryFailure(EvaluationError(self.file(control), 0, 0, code, message))

    def _with_file(self, control: str, error: Any) -> Any:
        """Return the error with the file of the control if it has no location."""
        if isinstance(error, PolicyError) and not error.path:
            return EvaluationError(self.file(control), 0, 0, error.code, error.message)
        return error

    def file(self, control: str) -> str:
        """Return the path of a control's module, or its ID if no such module is loaded."""
        return self.files.get(f"controls.{control}", control)


def control_query(controls: Sequence[str]) -> str:
    """Return a query for `subjects` and `failures` of each control. Each rule is on its own line, because the embedded
    engine reads at most 1,024 columns."""
    lines = [
        f'"{control}": {{"subjects": data.controls.{control}.subjects,\n "failures": data.controls.{control}.failures}}'
        for control in controls
    ]
    return "{" + ",\n".join(lines) + "}"


def document_error(document: bytes) -> QueryFailure | None:
    """Return why a document cannot be evaluated, None if it can."""
    try:
        check(document)
    except EvidenceError as error:
        return QueryFailure(error)
    return None


def _files_by_package(modules: Mapping[str, str]) -> dict[str, str]:
    """Return the path of the last module of each package."""
    return {match[1]: path for path, source in modules.items() if (match := _PACKAGE.search(f"\n{source}"))}


def check_loadable(modules: Mapping[str, str], data: bytes) -> None:
    """Raise CompileError for input that the engines read differently: invalid Unicode, and data at the path of a
    package."""
    for path, source in modules.items():
        try:
            source.encode()
        except UnicodeEncodeError:
            raise CompileError(path, 0, 0, "", "the file is not valid Unicode") from None
    try:
        check(data)
    except EvidenceError as error:
        raise CompileError("data", 0, 0, "", str(error)) from None
    roots = {package.split(".")[0] for package in _files_by_package(modules)}
    for root in sorted(roots & set(json.loads(data))):
        raise CompileError(
            "data",
            0,
            0,
            "conflict",
            f"the key `{root}` in the data document is also a package. Move parameters to `parameters`",
        )
