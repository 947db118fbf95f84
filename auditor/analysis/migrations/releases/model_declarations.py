"""Find declarations of tables in application code: models of Prisma, Drizzle, Django and SQLAlchemy. A declaration
alone does not query a table, but it shows the names that the code uses for it."""

import ast
import re
import warnings
from collections.abc import Container, Iterable, Iterator
from itertools import accumulate

from msgspec import Struct
from msgspec.structs import replace

MAX_SIZE = 1024 * 1024
Span = tuple[int, int]
_PRISMA = re.compile(r"^[ \t]*(?:model|view)\s+(?P<name>\w+)\s*\{(?P<body>.*?)^[ \t]*\}", re.MULTILINE | re.DOTALL)
_PRISMA_TABLE = re.compile(r"@@map\(\s*(?:name:\s*)?\"([^\"]+)\"")
_PRISMA_IGNORED = re.compile(r"^[^\n]*(?<!@)@ignore\b[^\n]*$", re.MULTILINE)
_PRISMA_RELATION = re.compile(r"^[ \t]*(\w+)[ \t]+([A-Z]\w*)(?:\[\]|\?)?", re.MULTILINE)
_DRIZZLE = re.compile(
    r"\b(?:const|let|var)\s+(?P<name>\w+)\s*=\s*(?:\w+\.)*\w*[tT]able\(\s*[\"'`](?P<table>\w+)[\"'`]\s*,"
)
_DRIZZLE_RELATIONS = re.compile(r"\b(?:const|let|var)\s+\w+\s*=\s*(?:relations|defineRelations|create\w+Schema)\(")
_DRIZZLE_RELATION = re.compile(r"\b(\w+)\s*:\s*(?:r\.)?(?:one|many)\s*(?:\.\s*|\(\s*)(\w+)")
_DRIZZLE_TYPES = re.compile(r"^[ \t]*(?:export\s+)?type\s+\w+\s*=[^;\n]*(?:\$infer|\bInfer)[^;\n]*", re.MULTILINE)
_IMPORTS = re.compile(r"^[ \t]*(?:import|export)\b[^;'\"()=]*\bfrom\s*['\"][^'\"\n]+['\"]", re.MULTILINE)
_PYTHON_TABLE = re.compile(r"__tablename__|\bmodels\.\w*Model\b|\bclass\s+\w+\((?:\w+\.)*\w*Model\w*[,)]")
_PYTHON_LINKS = frozenset({"ForeignKey", "OneToOneField", "ManyToManyField", "GenericRelation", "relationship"})
_DJANGO_MODELS = re.compile(r"(?:.*/)?(\w+)/models(?:/.+)?\.py")
_SCRIPTS = (".ts", ".js", ".mts", ".mjs", ".cts", ".cjs", ".tsx", ".jsx")
DECLARE = (".prisma", ".py", *_SCRIPTS)
"""Suffixes of files that can declare models."""


class ModelDeclaration(Struct, frozen=True):
    """The declaration of a model in code."""

    table: str
    """The table of the model, "" for a declaration of several tables."""
    name: str
    """The name of the model in code."""
    span: Span
    """The position of the declaration in the text."""
    fields: tuple[Span, ...]
    """The parts that declare columns."""
    accessors: tuple[tuple[str, str], ...] = ()
    """The field and model of each relation."""
    ignored: tuple[Span, ...] = ()
    """The columns that queries leave out."""
    queried: bool = False
    """Whether relations query the table, for example to delete rows that refer to other rows."""
    is_of_app: bool = False
    """Whether it is a model of a Django app whose migrations create the table."""

    def declares(self, table: str) -> bool:
        """Return whether this is the model of a table. Code can add a prefix to the names of all tables."""
        model_table, name = self.table.lower(), table.rpartition(".")[2]
        return model_table != "" and (name == model_table or name.endswith(f"_{model_table}"))


def find_models(path: str, text: str) -> list[ModelDeclaration]:
    """Return the models that a file declares."""
    if len(text) > MAX_SIZE:
        return []
    if path.endswith(".prisma"):
        return list(_prisma(text))
    if path.endswith(_SCRIPTS):
        return list(_drizzle(text)) if "able(" in text or "elations(" in text or "$infer" in text else []
    if path.endswith(".py") and ("Model" in text or "__tablename__" in text) and _PYTHON_TABLE.search(text) is not None:
        return list(_python(text))
    return []


def _prisma(text: str) -> Iterator[ModelDeclaration]:
    for match in _PRISMA.finditer(text):
        body, start = match["body"], match.start("body")
        table = _PRISMA_TABLE.search(body)
        ignored = [(start + field.start(), start + field.end()) for field in _PRISMA_IGNORED.finditer(body)]
        yield ModelDeclaration(
            table[1] if table is not None else match["name"],
            match["name"],
            match.span(),
            (match.span(),),
            tuple((field[1], field[2]) for field in _PRISMA_RELATION.finditer(body)),
            (match.span(),) if "@@ignore" in body else tuple(ignored),
        )


def _drizzle(text: str) -> Iterator[ModelDeclaration]:
    for match in _DRIZZLE.finditer(text):
        span = match.start(), _find_closing_parenthesis(text, match.start("table"))
        yield ModelDeclaration(match["table"], match["name"], span, (span,))
    for match in _DRIZZLE_RELATIONS.finditer(text):
        span = match.start(), _find_closing_parenthesis(text, match.end())
        relations = tuple((relation[1], relation[2]) for relation in _DRIZZLE_RELATION.finditer(text, *span))
        yield ModelDeclaration("", "", span, (span,), relations)
    for match in _DRIZZLE_TYPES.finditer(text):
        yield ModelDeclaration("", "", match.span(), (match.span(),))


def _find_closing_parenthesis(text: str, start: int) -> int:
    """Return the end of the parentheses that are open at `start`."""
    level = 1
    for match in re.compile(r"//[^\n]*|/\*.*?\*/|'(?:[^'\\\n]|\\.)*'|\"(?:[^\"\\\n]|\\.)*\"|[()]", re.DOTALL).finditer(
        text, start
    ):
        level += {"(": 1, ")": -1}.get(match[0], 0)
        if level == 0:
            return match.end()
    return len(text)


def _python(text: str) -> Iterator[ModelDeclaration]:
    try:
        with warnings.catch_warnings(action="ignore"):
            tree = ast.parse(text)
    except SyntaxError, ValueError, RecursionError, MemoryError:
        return
    lines = list(accumulate((len(line) + 1 for line in text.split("\n")), initial=0))

    def span(node: ast.stmt) -> Span:
        """Return whole lines, because columns count bytes."""
        return lines[node.lineno - 1], lines[node.end_lineno or node.lineno]

    for node in ast.walk(tree):
        if isinstance(node, ast.ClassDef) and (table := _python_table(node)):
            fields = [
                statement
                for statement in node.body
                if isinstance(statement, ast.Assign | ast.AnnAssign)
                and (statement.value is None or isinstance(statement.value, ast.Call))
            ]
            calls = {
                getattr(call.func, "attr", getattr(call.func, "id", ""))
                for statement in fields
                for call in ast.walk(statement)
                if isinstance(call, ast.Call)
            }
            yield ModelDeclaration(
                table, node.name, span(node), tuple(map(span, fields)), queried=not _PYTHON_LINKS.isdisjoint(calls)
            )


def _python_table(node: ast.ClassDef) -> str:
    """Return the table of a class, "" if it is not a model. Without `db_table`, Django uses the name of the class
    after that of the app."""
    options = [option for inner in node.body if isinstance(inner, ast.ClassDef) for option in inner.body]
    for statement in (*node.body, *options):
        match statement:
            case ast.Assign([ast.Name("__tablename__" | "db_table"), *_], value):
                return value.value if isinstance(value, ast.Constant) and isinstance(value.value, str) else ""
    bases = [getattr(base, "attr", getattr(base, "id", "")) for base in node.bases]
    return node.name if any(base.endswith("Model") for base in bases) else ""


def with_app_tables(path: str, models: list[ModelDeclaration], tables: Container[str]) -> list[ModelDeclaration]:
    """Return the models of a file. A Django model gets the table that begins with its app, if that is one of `tables`."""
    match = _DJANGO_MODELS.fullmatch(path)
    return [
        replace(model, table=table, is_of_app=True)
        if match is not None and model.table == model.name and (table := f"{match[1]}_{model.name}".lower()) in tables
        else model
        for model in models
    ]


def without_declarations(path: str, text: str, models: Iterable[ModelDeclaration], table: str, *, column: bool) -> str:
    """Return the text of a file without the code that only declares tables. For a column, the model of its table
    remains, because queries name all columns that the model declares. Only ignored columns are removed from it."""
    spans: list[Span] = []
    for model in models:
        declares_table = model.declares(table)
        if column:
            spans += model.ignored if declares_table else model.fields
        elif declares_table or not path.endswith(".py"):
            spans += [] if model.queried else [model.span]
    if not column and path.endswith(_SCRIPTS):
        spans += [match.span() for match in _IMPORTS.finditer(text)]
    return _remove_spans(text, spans)


def without_models(text: str, models: Iterable[ModelDeclaration]) -> str:
    """Return the text of a file without its models."""
    return _remove_spans(text, [model.span for model in models])


def _remove_spans(text: str, spans: list[Span]) -> str:
    if not spans:
        return text
    parts, position = [], 0
    for start, end in sorted(spans):
        if end > position:
            parts.append(text[position : max(start, position)])
            position = end
    return "\n".join([*parts, text[position:]])
