"""Find conditions that are always true, whatever the values in them are."""

import re
from collections.abc import Collection, Iterator, Mapping

from auditor.collectors.github_actions.parsing.diagnostics import Diagnostics
from auditor.collectors.github_actions.parsing.workflow import Job, Trigger
from auditor.readers.github_expressions import ExpressionError, find_expressions, parse_condition
from auditor.readers.github_expressions.parse import Access, Expression, Logical, Not
from auditor.readers.text.located import Text

_WHOLE = re.compile(r"\s*\$\{\{.*\}\}\s*", re.DOTALL)
_EVENT_INPUTS = ["github", "event", "inputs"]


def check_conditions(jobs: Mapping[str, Job], triggers: Collection[Trigger], diagnostics: Diagnostics) -> None:
    """Add these conditions to the settings without effect."""
    dispatch = [trigger for trigger in triggers if trigger.event == "workflow_dispatch"]
    booleans = {
        name.lower() for trigger in dispatch for name, declared in trigger.inputs.items() if declared.type == "boolean"
    }
    for job in jobs.values():
        for text in (job.condition, *(step.condition for step in job.steps)):
            if text is not None:
                _check_condition(text, booleans, diagnostics)


def _check_condition(text: Text, booleans: set[str], diagnostics: Diagnostics) -> None:
    """Check one condition. `booleans`: the inputs for which there is no diagnostic yet."""
    try:
        condition = parse_condition(text.text)
    except ExpressionError:
        return
    if condition.is_text:
        reason = "it contains text outside of `${{ }}`"
        if len(find_expressions(text.text)) == 1 and _WHOLE.fullmatch(text.text):
            reason = "a line break follows `}}`. Write it in one line, without `|` or `>`"
        diagnostics.ignore(f"the condition is always true, because {reason}", text.at)
    for name in _list_tested_inputs(condition.expression):
        if name.lower() in booleans:
            message = f"`github.event.inputs.{name}` is text, and `false` as text counts as true. Use `inputs.{name}`"
            diagnostics.ignore(message, text.at)
            booleans.remove(name.lower())


def _list_tested_inputs(expression: Expression) -> Iterator[str]:
    """Yield the inputs in `github.event.inputs` that are used as a condition, and not compared with a text."""
    if isinstance(expression, Logical):
        for operand in expression.operands:
            yield from _list_tested_inputs(operand)
    elif isinstance(expression, Not):
        yield from _list_tested_inputs(expression.operand)
    elif isinstance(expression, Access):
        *path, name = (expression.root, *expression.keys)
        if isinstance(name, str) and [part.lower() for part in path if isinstance(part, str)] == _EVENT_INPUTS:
            yield name
