"""Migrations in the order in which their tools run them, before they are converted to facts."""

from collections.abc import Iterator

from msgspec import Struct

from auditor.analysis.migrations.actions import Action, Opaque, UnknownChange
from auditor.analysis.migrations.migration_files import Tool
from auditor.model.place import At
from auditor.readers.text.document import Document

Key = tuple[int, tuple[int, ...], str]
"""The sort key of a migration in its folder: 1 if it is repeatable (these run last), else 0; the numbers of its
version; the rest of its name."""


MAY_TAKE = "may change the schema or delete rows"
"""The reason that is reported for a call of an unknown program."""
INVALID_CODE = "the code cannot be parsed"
COMPLEX_CODE = "the code is too large or too complex"


class Statement(Struct, frozen=True):
    """An SQL statement and its first line, counted from 1.

    `dialect`: "" if it is the dialect of the folder. `only`: the databases that run the statement, empty for all.
    """

    text: str
    line: int
    dialect: str = ""
    only: frozenset[str] = frozenset()


class StatementAction(Struct, frozen=True):
    """An action of a statement."""

    action: Action
    line: int
    """The first line of the statement."""
    key: int
    """Equal for statements that have the same effect."""
    only: frozenset[str] = frozenset()
    """The databases that run the statement, empty for all."""
    continues: bool = False
    """Whether the previous action belongs to the same SQL statement."""


def identify_operation(action: Action, version: str) -> int:
    """Return the `key` of an operation in code. All indexes of a table have the same action, so the version counts."""
    return hash((action, version) if action.kind == "index" else action)


class Script(Struct):
    """The operations of a migration in Python or Ruby."""

    actions: list[tuple[Action | str, int]] = []
    """Actions, or SQL as text, with line numbers."""
    errors: list[tuple[str, int]] = []
    """The reason and line of each part that could not be read."""
    unknown_changes: set[tuple[str, int]] = set()
    """The `errors` that run no unread code or SQL."""
    revision: str = ""
    """The ID of an Alembic migration."""
    after: tuple[str, ...] = ()
    """The migrations that this migration depends on."""

    def report(self, error: Opaque, line: int) -> None:
        """Record a statement whose effect is unknown."""
        self.errors.append((str(error), line))
        if isinstance(error, UnknownChange):
            self.unknown_changes.add((str(error), line))


class Step(Struct):
    """A migration."""

    identity: str
    """The ID of the migration."""
    file: str
    """The path below the root of the repository."""
    names: tuple[str, ...]
    """The names that declarations can use for the migration."""
    version: str
    key: Key | None
    """The position in the order of execution, None if the order is undefined."""
    document: Document
    line: int = 1
    statements: list[Statement] = []
    statement_actions: list[StatementAction] = []
    comments: list[tuple[str, At]] = []
    """The comments with their locations."""
    timeouts: list[tuple[str, int]] = []
    """The timeouts that the migration disables, with lines."""
    errors: list[tuple[str, int]] = []
    """The reason and line of each part that could not be read."""
    unknown_changes: set[tuple[str, int]] = set()
    """The `errors` that run no unread code or SQL, and therefore cannot change a setting."""
    repeatable: bool = False
    place: Key | None = None
    """The position that the name suggests, if `key` is None."""
    read: bool = False
    """Whether `statement_actions` contains the actions of the statements."""
    converted: bool = False
    """Whether the reader of the file has already added the actions of the statements, in the order of execution."""
    after: tuple[str, ...] = ()
    """The versions that run before this migration."""
    content: int = 0
    """A hash that is equal for migrations with the same content, whatever their names. It is set when the migration is
    read."""
    unread_code: str = ""
    """The file name of a migration with code that could not be read. It is a part of `content`, because different code
    can have the same `errors`."""
    has_transaction: bool | None = None
    """Whether a changeset runs in one transaction. None for a migration that is a whole file."""

    @property
    def actions(self) -> list[Action]:
        """Return the actions for all databases, without their statements."""
        return [each.action for each in self.statement_actions]

    def actions_for(self, database: str) -> Iterator[StatementAction]:
        """Return the actions that run on a database. If `database` is "", all actions are returned."""
        return (
            statement_action
            for statement_action in self.statement_actions
            if not database or not statement_action.only or database in statement_action.only
        )

    @property
    def rank(self) -> tuple[bool, Key, str]:
        """Return the sort key for the order in which migrations run. Migrations with the same number are sorted by
        ID."""
        key = self.key or self.place
        return key is None, key or (0, (), ""), self.identity


class Folder(Struct):
    """A folder or changelog with migrations."""

    path: str
    """The path below the root of the repository, without a trailing slash. "" for the root."""
    tool: Tool
    steps: list[Step] = []
    """The migrations in the order in which they run."""
    unread: list[tuple[str, str, int]] = []
    """The file, reason and line of each part that could not be read."""
    dialect: str = ""
    is_dialect_known: bool = True
    """False if neither the code of the migrations nor their project names a database."""
    suffix: str = ""
    """The dialect in the names of the files, if the folder also contains files for other dialects."""
    database: str = ""
    """The database to evaluate if some statements run only on one database."""
    order: dict[str, int] = {}
    """The positions of the files that a plan lists."""
    app: str = ""
    """The label of the Django app that the folder belongs to."""
    laravel: int = 0
    """The major version of Laravel, 0 if it is unknown."""
    shorthands: dict[str, object] = {}
    """The column shorthands of node-pg-migrate, by the file that defines them."""
    shared: bool = False
    """Whether other repositories are declared to use the same database."""
