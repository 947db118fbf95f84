"""Find the branches to which the condition of a job limits a workflow that runs for each push."""

from auditor.collectors.github_actions.values.lookup import Lookup
from auditor.readers.github_expressions import ExpressionError, parse_condition
from auditor.readers.github_expressions.parse import Access, Comparison, Expression, Literal, Logical

_PREFIXES = {"ref": "refs/heads/", "ref_name": ""}
"""A field of the context `github` -> the text before the name of the branch."""
_MAX_LENGTH = 500


def list_selected_branches(lookup: Lookup) -> list[str]:
    """Return the value of `job.selected_branches`, [] if it is missing. The condition can belong to a calling job."""
    pushes = [event for event in lookup.run.events if event.name == event.cause == "push"]
    if not any(set(event.trigger.branches) <= {"*", "**"} for event in pushes):
        return []
    for node in lookup.node.chain:
        condition = node.job.condition
        if condition is None or len(condition.text) > _MAX_LENGTH:
            continue
        try:
            branches = _find_required(parse_condition(condition.text).expression)
        except ExpressionError:
            continue
        if branches:
            default = (lookup.run.default_branch or "main").lower()  # `==` ignores case
            return [] if all(name.lower() == default for name in branches) else sorted(branches)
    return []


def _find_required(expression: Expression) -> set[str]:
    """Return the branches of which an expression requires one. The set is empty if it may allow any other branch."""
    if isinstance(expression, Comparison) and expression.operator == "==":
        return _read_branch(expression.left, expression.right) or _read_branch(expression.right, expression.left)
    if not isinstance(expression, Logical):
        return set()
    parts = [_find_required(operand) for operand in expression.operands]
    if expression.operator == "&&":
        return next(filter(None, parts), set())
    return set[str]().union(*parts) if all(parts) else set()


def _read_branch(field: Expression, value: Expression) -> set[str]:
    """Return the branch with which `github.ref` or `github.ref_name` is compared."""
    match field, value:
        case Access("github", (str(key),)), Literal(str(text)) if key in _PREFIXES and text.startswith(_PREFIXES[key]):
            return {text.removeprefix(_PREFIXES[key])} - {""}
    return set()
