"""Check the expressions of a workflow file: syntax, and which contexts and functions are available where."""

from auditor.collectors.github_actions.parsing.diagnostics import Diagnostics, describe_path
from auditor.collectors.github_actions.parsing.misspelled import find_misspelled
from auditor.readers.github_expressions import ExpressionError, find_expressions, parse
from auditor.readers.github_expressions.parse import FUNCTIONS, STATUS_FUNCTIONS, Access, Call, walk
from auditor.readers.github_expressions.templates import OPEN
from auditor.readers.text.located import Diagnostic
from auditor.readers.text.text_cache import cache_by_text
from auditor.readers.text.yaml import Node
from auditor.words import clip

CONTEXTS = frozenset(
    {"github", "inputs", "vars", "needs", "strategy", "matrix", "secrets", "steps", "job", "runner", "env", "jobs"}
)
STATUS, STATUS_OF_JOBS, FILES = "status()", "status(jobs)", "hashfiles()"
"""How `schema.yaml` names the functions that are not available everywhere."""
_FUNCTIONS = {**dict.fromkeys(STATUS_FUNCTIONS, STATUS), "hashfiles": FILES}
INSERT = "insert"
"""As a key, `${{ insert }}` adds the entries of its value to a mapping."""


def check_expressions(node: Node, text: str, available: frozenset[str], diagnostics: Diagnostics) -> None:
    """Check the expressions in a text. `available`: the contexts and functions that they can use.

    Where status functions are available, the text is the condition of an `if`, which needs no `${{ }}`.
    """
    expressions = find_expressions(text)
    if STATUS in available and OPEN not in text:
        expressions = [(0, len(text), text)] if text.strip() else []
    elif OPEN in text[expressions[-1][1] if expressions else 0 :]:
        diagnostics.refuse(f"an expression in {describe_path(node.pointer)} is not closed with `}}}}`", node)
    for start, _, body in expressions:
        try:
            names = _find_names(body)
        except ExpressionError as error:
            at = diagnostics.line_location(node, text.count("\n", 0, start))
            diagnostics.refuse(f"invalid expression in {describe_path(node.pointer)}: {error.message}", at)
            continue
        for name in sorted(names - available):
            _refuse_name(name, node, text.count("\n", 0, start), diagnostics)


def _refuse_name(name: str, node: Node, line: int, diagnostics: Diagnostics) -> None:
    """Refuse a function that is not available, and a context that is misplaced or misspelled. Other contexts can be new."""
    at = diagnostics.line_location(node, line)
    path = describe_path(node.pointer)
    if name == STATUS:
        diagnostics.refuse(f"{path} uses a status function, which only `if` can use", at)
    elif name == FILES:
        diagnostics.refuse(f"{path} uses `hashFiles()`, which only steps can use", at)
    elif name == STATUS_OF_JOBS:
        diagnostics.refuse(f"{path} passes an argument to a status function, which only `if` of a job can do", at)
    elif name.endswith("()"):
        intended = find_misspelled(name[:-2], FUNCTIONS)
        hint = f". Did you mean `{intended}()`?" if intended else ""
        diagnostics.refuse(f"unknown function `{clip(name)}` in {path}{hint}", at)
    elif name == INSERT:
        diagnostics.refuse(f"{path} uses `insert`, which can only be a key", at)
    elif name in CONTEXTS:
        diagnostics.refuse(f"{path} cannot use the context `{name}`", at)
    elif intended := find_misspelled(name, CONTEXTS):
        diagnostics.refuse(f"unknown context `{clip(name)}` in {path}. Did you mean `{intended}`?", at)
    else:
        diagnostics.unclear.append(Diagnostic("unknown-name", f"unknown context `{clip(name)}` in {path}", at))


@cache_by_text  # most expressions are repeated in many files
def _find_names(body: str) -> frozenset[str]:
    """Return the contexts, and the restricted or unknown functions, that an expression uses. Raises ExpressionError."""
    names = set()
    for node in walk(parse(body)):
        if isinstance(node, Access) and isinstance(node.root, str):
            names.add(node.root.lower())
        elif isinstance(node, Call) and node.name in _FUNCTIONS:
            names.add(STATUS_OF_JOBS if node.arguments and node.name in STATUS_FUNCTIONS else _FUNCTIONS[node.name])
        elif isinstance(node, Call) and node.name not in FUNCTIONS:
            names.add(f"{node.name}()")
    return frozenset(names)
