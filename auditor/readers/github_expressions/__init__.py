"""Parse and evaluate the expressions of GitHub Actions, such as `${{ github.ref == 'refs/heads/main' }}`.

Values may be partially known: `evaluate` returns all values that an expression can have.

- `values`: the possible values of an expression.
- `parse`: text to tree.
- `conversions`, `functions`: comparisons and functions for values that are partially known.
- `evaluate`: tree to values.
- `templates`: texts that contain expressions, and the conditions of `if`.
"""

from auditor.readers.github_expressions.evaluate import ANY_STATUS, ReadContext, Status, evaluate
from auditor.readers.github_expressions.parse import (
    Expression,
    ExpressionError,
    list_paths,
    parse,
    references,
    uses_status,
)
from auditor.readers.github_expressions.templates import (
    Condition,
    evaluate_condition,
    fill,
    fill_values,
    find_expressions,
    parse_condition,
)
from auditor.readers.github_expressions.values import (
    ANY_TEXT,
    ANYTHING,
    UNKNOWN,
    Anything,
    Prefix,
    Value,
    Values,
    known,
)

__all__ = [
    "ANYTHING",
    "ANY_STATUS",
    "ANY_TEXT",
    "UNKNOWN",
    "Anything",
    "Condition",
    "Expression",
    "ExpressionError",
    "Prefix",
    "ReadContext",
    "Status",
    "Value",
    "Values",
    "evaluate",
    "evaluate_condition",
    "fill",
    "fill_values",
    "find_expressions",
    "known",
    "list_paths",
    "parse",
    "parse_condition",
    "references",
    "uses_status",
]
