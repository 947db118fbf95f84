"""Read a file that uses a schema builder as a migration."""

import re
from collections import defaultdict
from collections.abc import Mapping

from msgspec.structs import replace

from auditor.analysis.migrations.actions import Action, Opaque
from auditor.analysis.migrations.builders.calls import Calls
from auditor.analysis.migrations.builders.frameworks import find_framework
from auditor.analysis.migrations.builders.operations import Operation, convert
from auditor.analysis.migrations.builders.shorthands import expand_shorthands
from auditor.analysis.migrations.builders.syntax import parse_file
from auditor.analysis.migrations.sql import reading
from auditor.analysis.migrations.sql.splitting import cut
from auditor.analysis.migrations.steps import COMPLEX_CODE, INVALID_CODE, StatementAction, Step, identify_operation
from auditor.analysis.migrations.syntax_trees import InvalidCode
from auditor.readers.text.document import Document

_COMMENT = re.compile(r"(?:\A|\s)(?://+|#|/?\*+|--)(.{0,200}contract-of:[^*]*)")
_VERSION = re.compile(r"\d+(?:_\d+)*")
_REVERTS = {
    "optional": {"required", "add column"},
    "default": {"no default", "add column", "required"},
    "type": {"type", "column"},
    "column": {"type", "column", "required"},
    "create": {"rename"},
    "drop column": {"create"},
    "rename": {"rename"},
    "rename column": {"rename column"},
}
"""The earlier actions on an object whose effect an action can hide."""


def read_migration(
    file: str,
    document: Document,
    text: str,
    identity: str,
    dialect: str,
    laravel: int = 0,
    shorthands: Mapping[str, object] | None = None,
) -> Step:
    """Return a file as a migration. Never raises; `errors` contains the errors.

    `dialect`: "" if it is unknown. `laravel`: the major version of Laravel, 0 if it is unknown.
    `shorthands`: the column shorthands of its folder, by file.
    """
    name = file.rpartition("/")[2]
    stem = name.rpartition(".")[0]
    version = match[0] if (match := _VERSION.search(stem)) else stem
    step = Step(identity, file, (stem, name, version), version, (0, (), stem), document, converted=True)
    text = text.replace("\r\n", "\n").replace("\r", "\n")
    if framework := find_framework(file, text):
        calls = Calls(framework)
        step.errors = calls.errors
        try:
            calls.read(parse_file(file, text))
            expand_shorthands(calls.operations, file, shorthands or {})
            _resolve_changes(step, calls.operations, laravel)
            _add_operations(step, calls.operations, dialect)
        except InvalidCode as error:
            step.errors = [(INVALID_CODE, error.args[0])]
        except ValueError, RecursionError:
            step.errors = [(COMPLEX_CODE, 1)]
    else:
        step.errors.append(("the file uses no supported migration framework", 1))
    step.errors = list(dict.fromkeys(step.errors))
    step.unread_code = stem if step.errors else ""
    comments = enumerate(map(_COMMENT.search, text.split("\n")), 1)
    step.comments = [(comment[1], document.at(line=line, column=1)) for line, comment in comments if comment]
    return step


def _resolve_changes(step: Step, operations: list[Operation], laravel: int) -> None:
    """Set the effect of Laravel's `change()`. Before version 11, a column keeps the modifiers that are not repeated."""
    for operation in (item for item in operations if item.fields["verb"] == "change"):
        fields = operation.fields
        fields["verb"] = "redefine" if laravel >= 11 or (not laravel and fields.get("explicit")) else "alter"
        if fields["verb"] == "alter" and not fields.get("explicit"):
            fields.pop("nullable", None)
            if not laravel:
                reason = "the effect of `change` is unknown, because `composer.json` names no single version of Laravel"
                _add_unknown_change(step, reason, operation.line)


def _add_operations(step: Step, operations: list[Operation], dialect: str) -> None:
    children = defaultdict(list)
    for operation in operations:
        children[operation.parent if operation.fields["verb"] == "add" else None].append(operation)
    branches: list[int] = []
    for operation in children[None]:
        try:
            for item in convert(operation, children[operation]):
                if isinstance(item, str):
                    _add_sql(step, item, operation.line, dialect)
                else:
                    _add_action(step, item, operation.line, dialect)
        except Opaque:
            step.errors.append((f"an argument of `{operation.method}` is not written explicitly", operation.line))
            if operation.fields["verb"] != "sql":
                step.unknown_changes.add(step.errors[-1])
        branches += [operation.branch] * (len(step.statement_actions) - len(branches))
    _check_branches(step, branches)
    created = set()
    for index, statement_action in reversed(list(enumerate(step.statement_actions))):
        action = statement_action.action
        if action.verb.startswith("rename") and action.to == (action.column or action.name):
            if dialect not in {"sqlite", "tsql"}:
                reason = f"the effect of changing the case of `{action.to}` is unknown"
                _add_unknown_change(step, reason, statement_action.line)
        elif action.verb == "create":
            created.add(action.name)
        elif action.verb == "drop" and action.kind in {"table", "view"} and action.name not in created:
            # Despite IF EXISTS, the table counts as existing, because packages and schema dumps also create tables.
            step.statement_actions[index] = replace(statement_action, action=replace(action, lenient=False))


def _check_branches(step: Step, branches: list[int]) -> None:
    """Report actions that revert an action of another branch. The schema has both, but only one of them may run."""
    earlier: dict[tuple[str, str], tuple[Action, int]] = {}
    for statement_action, branch in zip(step.statement_actions, branches, strict=True):
        action = statement_action.action
        name = {"rename": action.to, "rename column": f"{action.name}.{action.to}"}.get(action.verb, action.object)
        keys = [(action.name if verb == "create" else name, verb) for verb in _REVERTS.get(action.verb, ())]
        reverted = filter(None, map(earlier.get, keys))
        if any(other != action and other_branch != branch for other, other_branch in reverted):
            _add_unknown_change(step, f"the definition of `{name}` depends on a condition", statement_action.line)
        earlier[action.object, action.verb] = action, branch


def _add_unknown_change(step: Step, reason: str, line: int) -> None:
    step.errors.append((reason, line))
    step.unknown_changes.add((reason, line))


def _add_action(step: Step, action: Action, line: int, dialect: str) -> None:
    action = action if dialect in {"postgres", ""} else replace(action, slow="")
    action = reading.simplify_types(action) if dialect == "sqlite" else action
    step.statement_actions.append(StatementAction(action, line, identify_operation(action, step.version)))


def _add_sql(step: Step, text: str, line: int, dialect: str) -> None:
    """Add the statements of a text. A migration can also contain SQL for other databases than that of its folder."""
    for grammar in dict.fromkeys((dialect, "")):
        used = grammar or reading.dialect([text])
        script, readings = cut(text, used, line), reading.Readings()
        # The text can come from a variable, so only the line of the call is certain.
        script.statements = [replace(item, line=line) for item in script.statements]
        statement_actions = [
            statement_action
            for item in script.statements
            for statement_action in readings.actions_of(item, used, script.errors)
        ]
        if not script.errors:
            break
    step.statements += script.statements
    step.statement_actions += statement_actions
    step.unknown_changes |= readings.find_unknown_changes(script.statements, used)
    step.errors += [(reason, line) for reason, _ in script.errors]
