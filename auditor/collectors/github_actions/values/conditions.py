"""Evaluate the `if` of steps and jobs."""

import re
from collections.abc import Iterator
from functools import partial

from msgspec.structs import replace

from auditor.analysis.vocabulary.stages import names_other_environment
from auditor.collectors.github_actions.jobs.parallel_runs import ParallelRuns
from auditor.collectors.github_actions.parsing.workflow import Step
from auditor.collectors.github_actions.values.lookup import Lookup, condition_key
from auditor.readers.github_expressions import (
    ANY_STATUS,
    Condition,
    ExpressionError,
    ReadContext,
    Status,
    Values,
    evaluate_condition,
    known,
    parse_condition,
)
from auditor.readers.github_expressions.parse import Access, Comparison, Expression, Literal, Logical
from auditor.readers.text.located import Text

SUCCEEDED = Status(success=known(True), failure=known(False), cancelled=known(False))
"""No earlier step failed."""
FAILED = Status(success=known(False), failure=known(True), cancelled=known(False))
"""An earlier step failed."""


def may_run(step: Step, lookup: Lookup) -> bool:
    """Return whether a step can run for the events, whatever happened before it."""
    return step.condition is None or (
        is_possible(step.condition, partial(_read_existing, lookup), ANY_STATUS) and _allows(step, lookup, result=True)
    )


def _allows(step: Step, lookup: Lookup, *, result: bool) -> bool:
    """Return whether the variables that earlier steps wrote to GITHUB_ENV allow a result of a step's condition."""
    reads_variables = step.condition is not None and "env." in step.condition.text
    return not reads_variables or lookup.run.output(condition_key(step, lookup)).can_be(result)


def skips_target_requests(lookup: Lookup) -> bool:
    """Return whether the `if` of a job is false for `pull_request_target`, whose ref is the default branch on github.com."""
    run, condition = lookup.run, lookup.node.job.condition
    if condition is None or run.host != "github.com" or not run.default_branch:
        return False
    ref = known(f"refs/heads/{run.default_branch}")
    events = tuple(replace(event, refs=ref) if event.name == "pull_request_target" else event for event in run.events)
    return events != run.events and not is_possible(condition, replace(lookup, run=run.select(*events)), ANY_STATUS)


def _read_existing(lookup: Lookup, path: tuple[str, ...]) -> Values:
    """Return a value for the condition of a job's step. It is null for a step that the job lacks, and for a job that is
    not in `needs`."""
    context, job = path[0].lower(), lookup.node.job
    if context in {"needs", "steps"} and len(path) > 2 and path[1] != "*" and lookup.call is None:
        names = job.step_ids if context == "steps" else (need.text.lower() for need in job.needs)
        if path[1].lower() not in names:
            return known(None)
    return lookup(path)


def parse_if(condition: Text | None) -> Condition | None:
    """Return a parsed `if`, None if it is missing or invalid."""
    try:
        return parse_condition(condition.text) if condition is not None else None
    except ExpressionError:
        return None


def is_possible(condition: Text | None, lookup: ReadContext, status: Status, *, result: bool = True) -> bool:
    """Return whether an `if` can have a result. A missing or invalid one can have both."""
    parsed = parse_if(condition)
    return parsed is None or evaluate_condition(parsed, lookup, status).can_be(result)


def is_certain(condition: Text, lookup: Lookup) -> bool:
    """Return whether an `if` is always true if no earlier step failed."""
    return not is_possible(condition, lookup, SUCCEEDED, result=False)


def reacts_to_failure(step: Step, lookup: Lookup) -> bool:
    """Return whether a step can run after an earlier step has failed."""
    return step.condition is not None and is_possible(step.condition, lookup, FAILED)


def follows_failure(condition: Text, lookup: Lookup) -> bool:
    """Return whether the `if` of a job can be true after a job that it needs has failed."""
    failed = {lookup.prefix + need.text: 1 << index for index, need in enumerate(lookup.node.job.needs)}
    if (parsed := parse_if(condition)) is None:
        return bool(failed)
    return bool(ParallelRuns(lookup, FAILED, failed).select(parsed.expression, sum(failed.values()))[0])


def list_required_successes(condition: Text) -> set[str]:
    """Return the jobs without whose success the `if` of a job is false, in lowercase."""
    return _list_successes(parsed.expression) if (parsed := parse_if(condition)) is not None else set()


def _list_successes(expression: Expression) -> set[str]:
    match expression:
        case Logical(operator, operands):
            first, *others = map(_list_successes, operands)
            return first.union(*others) if operator == "&&" else first.intersection(*others)
        case Comparison("==", Access("needs", (str(need), "result")), Literal("success")):
            return {need.lower()}
    return set()


def can_be_skipped(step: Step, lookup: Lookup) -> bool:
    """Return whether the `if` of a step can be false although no earlier step failed."""
    return step.condition is not None and _allows(step, lookup, result=False) and not is_certain(step.condition, lookup)


def list_side_pushes(lookup: Lookup) -> Iterator[tuple[str, Lookup]]:
    """Yield each pattern of side branches that starts a workflow, with the contexts of a job for such a push."""
    for event in (each for each in lookup.run.events if each.name == each.cause == "push"):
        for pattern in _list_side_patterns(event.trigger.branches or ("**",), lookup.run.default_branch):
            push = replace(event, refs=known("refs/heads/" + re.sub(r"\*+", "x", pattern)))
            yield pattern, replace(lookup, run=lookup.run.select(push))


def _list_side_patterns(patterns: tuple[str, ...], default_branch: str) -> list[str]:
    """Return the patterns for all branches, and those for other stages beside a branch that can be production."""
    if any(name.startswith("!") for name in patterns):
        return []
    others = [name for name in patterns if name != default_branch and names_other_environment(name)]
    has_production = any(
        name not in others and not name.startswith(("bugfix", "feat", "fix", "hotfix")) for name in patterns
    )
    return [*others, *(name for name in patterns if name in {"*", "**"})] if has_production else []
