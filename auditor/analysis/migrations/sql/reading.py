"""Convert SQL statements to actions with the grammar of their dialect, and detect that dialect."""

__lazy_modules__ = ["auditor.analysis.migrations.sql"]  # a repository rarely needs all grammars

import re
from collections.abc import Iterable, Iterator

from msgspec import Struct
from msgspec.structs import replace

from auditor.analysis.migrations.actions import GENERATED, MADE_UP, Action, Opaque, Type, is_made_up
from auditor.analysis.migrations.sql import clickhouse, dialects, postgres
from auditor.analysis.migrations.sql.splitting import cut, guess
from auditor.analysis.migrations.sql.timeouts import may_hide_timeout
from auditor.analysis.migrations.steps import MAY_TAKE, Statement, StatementAction, Step
from auditor.readers.text import memo

MAX_READ = 512 * 1024
MAX_UNFOLDED = 10_000
_SAMPLE = 100
_GRAMMARS = ("postgres", "mysql", "tsql", "sqlite", "oracle")
_NAMED = re.compile(r"\b(?:JSONB|TIMESTAMPTZ)\b", re.IGNORECASE)
"""Types of PostgreSQL; in SQLite a type may be called anything."""
_SHORT = 50_000
_PROGRAMS = frozenset({"function", "procedure", "package"})
_PLACEHOLDER = re.compile(r"\$\{\{?\s*([\w.:-]+)\s*\}?\}|\{\{\s*([\w.:-]+)\s*\}\}")
_ROWS = re.compile(r"\s*INSERT\s+INTO\b[^'(]*(?:\([^'()]*\)\s*)?VALUES\b", re.IGNORECASE)
_TEXTS = re.compile(r"'(?:[^']|'')*'")
_TEXTS_MYSQL = re.compile(r"'(?:[^'\\]|''|\\.)*'|\"(?:[^\"\\]|\"\"|\\.)*\"", re.DOTALL)
_PLAIN = re.compile(r"[\s\d(),.+\-]*(?:(?:NULL|TRUE|FALSE|DEFAULT)\b[\s\d(),.+\-]*)*;?\s*\Z", re.IGNORECASE)

_GENERATED_COLUMNS = re.compile(rf"[(,]\s*{MADE_UP}\s*[,)]")


def dialect(texts: list[str]) -> str:
    """Return the dialect of SQL texts: `postgres`, `mysql`, `tsql`, `oracle`, `sqlite` or `clickhouse`.

    If the PostgreSQL grammar accepts all texts, the dialect is `postgres`. Otherwise, it depends on words that only
    one product uses. Without such words, the grammar that accepts the most statements determines the dialect.
    """
    sample = [_start(text) for text in (texts if len(texts) <= 2 * _SAMPLE else texts[:_SAMPLE] + texts[-_SAMPLE:])]
    rejected = [text for text in sample if not postgres.is_valid(_fill_placeholders(text))]
    if not rejected:
        return "postgres"
    if guessed := guess(rejected) or guess(sample):
        return guessed
    candidates = ("postgres", "sqlite") if any(_NAMED.search(text) for text in sample) else _GRAMMARS
    counts = {}
    for grammar in candidates:
        counts[grammar] = _count_syntax_errors(rejected[:20], grammar)
        if not counts[grammar]:  # each further grammar is slow to import
            break
    return min(counts, key=lambda grammar: counts[grammar])


def _start(text: str) -> str:
    """Return a text, or the first statements of a text that is larger than `MAX_READ`, such as a dump."""
    return text if len(text) <= MAX_READ else text[: text.rfind(";\n", 0, MAX_READ) + 1] or text[:MAX_READ]


def _count_syntax_errors(texts: list[str], grammar: str) -> int:
    """Return the number of statements that a grammar does not accept."""
    readings, errors = Readings(), list[tuple[str, int]]()
    for text in texts:
        script = cut(text[:_SHORT], grammar)
        errors += script.errors
        for statement in script.statements:
            readings.actions_of(statement, grammar, errors)
    return len(errors)


class Readings:
    """The actions of SQL statements. Each text is read only once, because releases repeat the statements of others."""

    def __init__(self) -> None:
        self._read: dict[tuple[str, str], tuple[tuple[Action, int], ...] | str] = {}

    def take_in(self, steps: Iterable[Step], dialect: str) -> None:
        """Add the actions of each step's statements to its `statement_actions`, and statements with unknown effects to its
        `errors`.

        Repeatable migrations are read first, because databases contain their stored programs from earlier runs.
        """
        steps = list(steps)
        programs: dict[str, _Program] = {}
        for earlier_run in (True, False):
            for step in steps:
                if earlier_run and not step.repeatable:
                    continue
                statement_actions = step.statement_actions
                if not step.read and not step.converted:
                    statement_actions = [*step.statement_actions]
                    for statement in step.statements:
                        statement_actions += self.actions_of(statement, dialect, [] if earlier_run else step.errors)
                    step.unknown_changes |= self.find_unknown_changes(step.statements, dialect)
                    if step.statement_actions:  # changes of a changelog stand between its SQL
                        statement_actions.sort(key=lambda statement_action: statement_action.line)
                if not step.read:
                    statement_actions = list(_expand_calls(statement_actions))
                if not earlier_run and not step.read:
                    step.statement_actions, step.read = statement_actions, True
                    texts = (*(sql.text for sql in step.statements), *(error[0] for error in step.errors))
                    step.content = hash(
                        (texts, step.unread_code, *(statement_action.key for statement_action in statement_actions))
                    )
                _calls(
                    replace(step, statement_actions=statement_actions, errors=[], unknown_changes=set())
                    if earlier_run
                    else step,
                    programs,
                )

    def find_unknown_changes(self, statements: list[Statement], dialect: str) -> set[tuple[str, int]]:
        """Return the errors that `actions_of` reported for statements that cannot change a timeout."""
        changes, others = set[tuple[str, int]](), set[tuple[str, int]]()
        for statement in statements:
            if isinstance(reason := self._read[statement.dialect or dialect, statement.text], str):
                (others if may_hide_timeout(statement.text) else changes).add((reason, statement.line))
        return changes - others

    def actions_of(self, statement: Statement, dialect: str, errors: list[tuple[str, int]]) -> list[StatementAction]:
        """Return the actions of a statement in order. If its effects are unknown, add the reason to `errors`."""
        dialect = statement.dialect or dialect
        key = (dialect, statement.text)
        if key not in self._read:
            self._read[key] = memo.remember(
                ("statement", *key), lambda: _read_statement(*key), lambda _: 10 * len(statement.text)
            )
        result = self._read[key]
        if isinstance(result, str):
            errors.append((result, statement.line))
            return []
        return [
            StatementAction(action, statement.line, number, statement.only, continues=index > 0)
            for index, (action, number) in enumerate(result)
        ]


def _read_statement(dialect: str, text: str) -> tuple[tuple[Action, int], ...] | str:
    """Return the actions of a statement with their hashes, or why they are unknown."""
    try:
        parsed = [_with_known_columns(action, text) for action in actions(text, dialect)]
        if any(is_made_up(action) for action in parsed):
            raise Opaque("its names are generated at run time")
        return tuple((action, hash(action)) for action in parsed)
    except Opaque as error:
        return str(error)
    except RecursionError:
        return "it is nested too deeply"


def _with_known_columns(action: Action, text: str) -> Action:
    """Return the action of a statement without the columns of a new table whose names are generated at run time."""
    if action.verb != "create" or MADE_UP not in text:
        return action
    columns = tuple(column for column in action.columns if MADE_UP not in column.name)
    if len(columns) == len(action.columns) and _GENERATED_COLUMNS.search(text) is None:
        return action
    return replace(action, columns=columns, open=True, what=action.what or GENERATED)


def _expand_calls(statement_actions: list[StatementAction]) -> Iterator[StatementAction]:
    """Replace each call of a stored program with the actions of the program, if the same migration creates it.

    Inserts at most `MAX_UNFOLDED` actions.
    """
    programs: dict[str, tuple[Action, ...]] = {}
    left = MAX_UNFOLDED
    pending = statement_actions[::-1]
    while pending:
        statement_action = pending.pop()
        action = statement_action.action
        body = programs.get(action.name, ()) if action.verb == "call" else ()
        if body and len(body) <= left:
            left -= len(body)
            pending += [
                StatementAction(inner, statement_action.line, hash(inner), statement_action.only)
                for inner in reversed(body)
            ]
            continue
        if action.kind in _PROGRAMS and action.verb != "call":
            programs[action.name] = action.does if action.verb == "create" and action.what != "trigger" else ()
        yield statement_action


class _Program(Struct, frozen=True):
    """A stored program. `may_take`: it may change the schema or delete rows."""

    may_take: bool
    may_set_timeout: bool = True


def _calls(step: Step, programs: dict[str, _Program]) -> None:
    """Add each call of a stored program that may change the schema or delete rows to the `errors` of a migration.

    `programs` records the programs that were created so far. Unknown procedures may do so, unknown functions may not.
    """
    may_set_timeout = None
    for statement_action in step.statement_actions:
        action = statement_action.action
        if action.verb == "create" and action.kind in _PROGRAMS:
            if may_set_timeout is None:
                may_set_timeout = not step.statements or any(may_hide_timeout(sql.text) for sql in step.statements)
            programs[action.name] = _Program(action.what == "takes", may_set_timeout)
        elif action.verb == "call":
            program = programs.get(action.name, _Program(action.kind == "procedure"))
            if program.may_take:
                step.errors.append((f"`{action.name}` {MAY_TAKE}", statement_action.line))
                if not program.may_set_timeout:
                    step.unknown_changes.add(step.errors[-1])


def simplify_types(action: Action) -> Action:
    """Return an action with the types that SQLite distinguishes: numbers and text. SQLite ignores the length of a
    type."""

    def simplify(kind: Type) -> Type:
        if kind.is_class:
            return replace(kind, sizes=())
        if kind.name.endswith(("int", "boolean")):
            return Type("int")
        return Type("numeric" if kind.name in {"numeric", "real", "double"} else "text" if kind.name else "")

    columns = tuple(replace(column, type=simplify(column.type)) for column in action.columns)
    return replace(action, columns=columns, type=simplify(action.type))


def _fill_placeholders(text: str) -> str:
    """Replace each placeholder of a migration tool with a valid SQL name."""
    return _PLACEHOLDER.sub(lambda match: "__" + re.sub(r"\W", "_", match[1] or match[2]) + "__", text)


def actions(text: str, dialect: str) -> list[Action]:
    """Return the actions of a statement. Raises Opaque if its effects are unknown or it is larger than `MAX_READ`."""
    texts = _TEXTS_MYSQL if dialect in {"mysql", "clickhouse"} else _TEXTS
    if (rows := _ROWS.match(text)) is not None and _PLAIN.match(texts.sub("", text[rows.end() :])):
        return []
    if len(text) > MAX_READ:
        raise Opaque(f"a statement is larger than {MAX_READ // 1024} KiB")
    bare = _fill_placeholders(text)
    if dialect == "clickhouse":
        return clickhouse.read(bare)
    if dialect == "sqlite":
        return [simplify_types(action) for action in dialects.read(bare, dialect)]
    if dialect != "postgres":
        return dialects.read(bare, dialect)
    try:
        return postgres.read(bare)
    except Opaque:
        # The folder can also contain statements for another database, such as a trigger.
        if (harmless := dialects.harmless_actions(bare)) is None:
            raise
        return harmless
