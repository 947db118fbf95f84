"""Determine whether a step runs only after the tests of an earlier step have passed."""

import posixpath
import re
from collections.abc import Collection, Mapping, Sequence

from msgspec import Struct

from auditor.collectors.github_actions.parsing.workflow import Step
from auditor.collectors.github_actions.values.conditions import FAILED, can_be_skipped, is_possible
from auditor.collectors.github_actions.values.lookup import Lookup
from auditor.readers.github_expressions import ExpressionError, parse_condition
from auditor.readers.github_expressions.parse import Expression, Logical

_MAX_CONDITIONS = 4
_MAX_LENGTH = 500
_CHANGING = re.compile(r"(?i)hashFiles|\bjob\.|\b(?:env|steps)\b(?!\.[\w-])|\b(?:cancelled|failure) *\(")
"""Values that can differ between two steps, whatever the steps between them contain."""
_VARIABLE = re.compile(r"(?i)\benv\.([\w-]+)")
_STEP = re.compile(r"(?i)\bsteps\.([\w-]+)")
_SUCCESS = re.compile(r"(?i)\bsuccess\(\) *&&|&& *success\(\)")
_SUBFOLDER = re.compile(r"(?!\.\.?(?:/|$))[\w.-]+(?:/[\w.-]+)*")
_UNKNOWN_FOLDER = re.compile(r"""(?:\bcd|\bpushd|-C) +["']?\$""")

Written = Mapping[str, tuple[str, ...]]
"""Variable -> the values that the scripts so far have written to GITHUB_ENV."""


class PassedTests(Struct):
    """The tests that the steps of one job or composite action have run so far. Each test can fail its step."""

    is_certain: bool = False
    """Whether one of the tests always runs."""
    _conditions: list[tuple[Expression, set[str], Written]] = []
    """The `if` of each other test, the variables that it reads, and their values."""

    def clear(self) -> None:
        """Forget the tests, because the job continues with another commit."""
        self.is_certain, self._conditions = False, []

    def add(self, step: Step, lookup: Lookup, later_steps: Sequence[Step], written: Written) -> None:
        """Record a step that runs tests."""
        if step.condition is None or not can_be_skipped(step, lookup):
            self.is_certain = True
            return
        text = step.condition.text
        if len(self._conditions) >= _MAX_CONDITIONS or _CHANGING.search(text) or (parsed := _parse(text)) is None:
            return
        variables, steps = (set(pattern.findall(text.lower())) for pattern in (_VARIABLE, _STEP))
        if not _may_set(step, variables) and steps.isdisjoint(each.id.lower() for each in (step, *later_steps)):
            self._conditions.append((parsed, variables, _select(written, variables)))

    def protects(self, step: Step, lookup: Lookup, written: Written) -> bool:
        """Return whether a step runs only if tests have passed. Call this for each step, in order."""
        self._conditions = [
            (condition, names, values)
            for condition, names, values in self._conditions
            if not _may_set(step, names) and _select(written, names) == values
        ]
        if step.condition is None:
            return self.is_certain
        if not (self.is_certain or self._conditions) or is_possible(step.condition, lookup, FAILED):
            return False
        own = None if self.is_certain else _parse(step.condition.text)
        return self.is_certain or (own is not None and any(_implies(own, each[0]) for each in self._conditions))


def find_other_folder(checkout: Step, lookup: Lookup) -> str:
    """Return the name of the subfolder into which a step checks out another repository, "" if the files show none."""
    if "repository" not in checkout.inputs or "path" not in checkout.inputs:
        return ""
    path = posixpath.normpath(lookup.fill(checkout.inputs["path"].text))
    return posixpath.basename(path) if _SUBFOLDER.fullmatch(path) else ""


def may_use_folders(step: Step, lookup: Lookup, folders: Collection[str]) -> bool:
    """Return whether a step may run in one of the folders, or names one."""
    if not folders:
        return False
    setting = lookup.folder_of(step)
    folder = lookup.fill(setting.text) if setting is not None else ""
    texts = [each.text for each in (step.run, *step.inputs.values()) if each is not None]
    text = " ".join([folder, *map(lookup.fill, texts)])
    return "$" in folder or bool(_UNKNOWN_FOLDER.search(text)) or any(name in text for name in folders)


def _parse(condition: str) -> Expression | None:
    """Return an `if` without `success()`, which GitHub adds anyway. Return None if it is invalid or too long."""
    try:
        return parse_condition(_SUCCESS.sub("", condition)).expression if len(condition) <= _MAX_LENGTH else None
    except ExpressionError:
        return None


def _select(written: Written, variables: set[str]) -> Written:
    return {name: values for name, values in written.items() if name.lower() in variables} if variables else {}


def _may_set(step: Step, variables: set[str]) -> bool:
    """Return whether a step mentions one of the variables outside of its `if`."""
    if not variables:
        return False
    texts = [*step.env, *(each.text for each in step.inputs.values()), step.run.text if step.run is not None else ""]
    return not variables.isdisjoint(re.findall(r"[\w-]+", " ".join(texts).lower()))


def _implies(premise: Expression, conclusion: Expression) -> bool:
    """Return whether the form of two conditions shows that the second is true whenever the first is."""
    first, second = _split(premise, "&&"), _split(conclusion, "&&")
    return all(
        any(set(map(repr, _split(given, "||"))) <= set(map(repr, _split(needed, "||"))) for given in first)
        for needed in second
    )


def _split(expression: Expression, operator: str) -> list[Expression]:
    if isinstance(expression, Logical) and expression.operator == operator:
        return [part for operand in expression.operands for part in _split(operand, operator)]
    return [expression]
