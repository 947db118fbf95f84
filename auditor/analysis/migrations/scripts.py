"""Read migrations that are separate files: SQL for Goose, Flyway and tools with plain folders, or source code.

Tools with plain folders are golang-migrate, dbmate, sqlx, Diesel, Prisma and Atlas.
"""

import re
from collections.abc import Callable

from auditor.analysis.migrations.code_markers import BUILDER_SUFFIXES
from auditor.analysis.migrations.encoding import limit_size, text_of
from auditor.analysis.migrations.finding import dialect_in
from auditor.analysis.migrations.migration_files import Home, MigrationFiles, Tool
from auditor.analysis.migrations.settings import GRAMMARS, Project
from auditor.analysis.migrations.sql.reading import dialect
from auditor.analysis.migrations.sql.splitting import cut
from auditor.analysis.migrations.steps import Folder, Key, Statement, StatementAction, Step, identify_operation
from auditor.readers.text.document import Document
from auditor.readers.text.yaml import TextError

NO_GOOSE_UP = "goose rejects a file without `-- +goose Up` and stops"
_MARK = re.compile(
    r"[ \t]*--[ \t]*\+goose[ \t]+(?P<goose>.*)|[ \t]*--[ \t]*\+migrate[ \t]+(?P<migrate>\w+).*"
    r"|[ \t]*--[ \t]*migrate:[ \t]*(?P<dbmate>up|down)\b.*|[ \t]*#[ \t]*---[ \t]*!(?P<play>Ups|Downs).*"
    r"|[ \t]*-{4,}[ \t]*create above[ \t]*/[ \t]*(?P<tern>drop) below.*|[ \t]*--[ \t]*//[ \t]*(?P<mybatis>@UNDO)\b.*",
    re.IGNORECASE,
)
_FLYWAY = re.compile(r"(?P<kind>[VB])(?P<version>\d[\d._]*)__|(?P<again>R)__")
_VERSION = re.compile(r"(?:[vV]|[Ss]cript_?|[Mm]igration_?)?(\d+(?:[._-]\d+)*)")
_GOOSE = re.compile(r"^[ \t]*--[ \t]*\+goose[ \t]+up\b", re.MULTILINE | re.IGNORECASE)
_COMMENT = re.compile(r"[ \t]*#[ \t]*(.*)")
_UP = re.compile(r"\.up\.sql\Z|\.sql\Z", re.IGNORECASE)


def folder(
    home: Home,
    files: list[str],
    open_: Callable[[str], Document],
    identify: Callable[[str], str],
    scan: MigrationFiles,
) -> Folder:
    """Read the migrations of a folder in order.

    `open_` must not fail: `files` contains only files that were read before. The others are in `unread` of `scan`.
    """
    result = Folder(
        home.path, home.tool, suffix=home.dialect, order=scan.settings.order, app=scan.settings.django_app(home.path)
    )
    texts: list[tuple[str, Document, str]] = []
    for file in files:
        document = open_(file)
        try:
            texts.append((file, document, limit_size(text_of(file, document.data))))
        except TextError as error:
            result.unread.append((file, error.message, error.line))
    result.laravel = scan.settings.projects.get(home.path, Project()).laravel
    result.dialect = _folder_dialect(home, {file: text for file, _, text in texts}, scan)
    result.dialect, result.is_dialect_known = GRAMMARS.get(result.dialect, result.dialect), bool(result.dialect)
    if code := {file: text for file, _, text in texts if file.endswith(BUILDER_SUFFIXES)}:
        from auditor.analysis.migrations.builders.shorthands import read_shorthands

        result.shorthands = read_shorthands(code)
    else:
        result.dialect = result.dialect or "postgres"  # for the types of Rails, and to compare the apps of Django
    for file, document, text in texts:
        result.steps.append(step(result, file, document, text, identify(file)))
    unread = [file for file in scan.unread if file.startswith(home.path + "/" if home.path else "")]
    order(result, [*unread, *(file for file, _, _ in result.unread)])
    return result


def _folder_dialect(home: Home, texts: dict[str, str], scan: MigrationFiles) -> str:
    """Return the dialect of a folder, "" if the database of migrations in code is unknown. `texts`: the files by path."""
    declared = home.dialect or scan.settings.dialects.get(home.path) or dialect_in(home.path)
    if home.tool != "code":
        return declared or dialect(["\n".join(body for body, _ in parts(text)) for text in texts.values()])
    from auditor.analysis.migrations.builders.frameworks import detect_dialect

    drivers = scan.settings.projects.get(home.path, Project()).dialects
    detected = detect_dialect(texts, drivers)
    if any(file.endswith(BUILDER_SUFFIXES) for file in texts):
        return declared or detected
    of_rails = scan.settings.rails_dialect(home.path) if any(file.endswith(".rb") for file in texts) else ""
    # Other databases ignore options such as `mysql_engine`, so these words alone prove nothing.
    return declared or of_rails or (detected if detected in {"postgres", *drivers} else "")


def order(folder: Folder, unread: list[str]) -> None:
    """Sort the migrations of a folder.

    A migration has no defined order if it has no number, or if another migration or an unread file has the same
    number.
    """
    unread_numbers = {
        key[:2] for file in unread if (key := _key(folder.tool, file[len(folder.path) :].lstrip("/"))[0]) is not None
    }
    by_number: dict[tuple[int, tuple[int, ...]], Step] = {}
    for step in folder.steps:
        if step.key is None or step.repeatable or "/" in step.version or folder.tool == "code":
            continue
        number = step.key[:2]
        first = by_number.setdefault(number, step)
        if first is not step or number in unread_numbers:
            for duplicate in (first, step):
                duplicate.key = None
                duplicate.version = duplicate.version or "?"
    folder.steps = sort_steps(folder.steps)
    if folder.tool == "code":
        for place, step in enumerate(folder.steps):
            step.key = (0, (place,), step.identity)


def sort_steps(steps: list[Step]) -> list[Step]:
    """Sort migrations in the order of execution: by number, or after the migrations that they depend on."""
    if not any(step.after for step in steps):
        return sorted(steps, key=lambda step: step.rank)
    by_version = {step.version: step for step in steps}
    depths: dict[str, int] = {}
    pending = [(step, False) for step in sorted(steps, key=lambda step: step.identity, reverse=True)]
    while pending:
        step, ready = pending.pop()
        dependencies = [by_version[name] for name in step.after if name in by_version]
        if ready:
            depths[step.version] = 1 + max(
                (depths.get(dependency.version, 0) for dependency in dependencies), default=0
            )
        elif step.version not in depths:
            depths[step.version] = 0
            pending += [(step, True), *((dependency, False) for dependency in dependencies)]
    return sorted(steps, key=lambda step: (depths[step.version], step.identity))


def step(folder: Folder, file: str, document: Document, text: str, identity: str) -> Step:
    """Return a file as a migration."""
    if folder.tool == "code" and file.endswith(BUILDER_SUFFIXES):
        from auditor.analysis.migrations.builders.migration import read_migration

        return read_migration(file, document, text, identity, folder.dialect, folder.laravel, folder.shorthands)
    if folder.tool == "code":
        return _script(folder, file, document, text, identity)
    inner = file[len(folder.path) :].lstrip("/")
    key, version = _key(folder.tool, inner)
    if file in folder.order:
        key, version = (0, (folder.order[file],), inner), inner.removesuffix(".sql")
    stem = _UP.sub("", inner)
    if stem.endswith(("/up", "/migration")):
        stem = stem.rpartition("/")[0]
    names = (inner, inner.rpartition("/")[2], stem, stem.rpartition("/")[2], version)
    migration = Step(
        identity, file, names, version, key, document, repeatable=key is not None and key[0] == 1, place=key
    )
    if folder.tool == "goose" and text.strip() and not _GOOSE.search(text):
        migration.errors.append((NO_GOOSE_UP, 1))
    for body, line in parts(text):
        script = cut(body, folder.dialect, line)
        migration.statements += script.statements
        migration.errors += script.errors
        migration.comments += [(comment, document.at(line=number, column=1)) for comment, number in script.comments]
    return migration


def _script(folder: Folder, file: str, document: Document, text: str, identity: str) -> Step:
    """Return a migration in Python or Ruby."""
    name = file.rpartition("/")[2]
    stem = name.rpartition(".")[0]
    if name.endswith(".rb"):
        from auditor.analysis.migrations.ruby import migration as ruby

        script = ruby.read(text, folder.dialect)
        version = stem.partition("_")[0]
    else:
        from auditor.analysis.migrations.python import python

        script = python.read(text, folder.app)
        version = script.revision or stem
    names = (stem, name, version)
    migration = Step(identity, file, names, version, (0, (), stem), document, errors=script.errors, after=script.after)
    migration.unknown_changes = script.unknown_changes
    migration.unread_code = name if script.errors else ""
    for action, line in script.actions:
        if isinstance(action, str):
            grammar = dialect([action])
            inner = cut(action, grammar, line)
            migration.statements += [
                Statement(statement.text, statement.line, grammar) for statement in inner.statements
            ]
            migration.errors += inner.errors
        else:
            migration.statement_actions.append(StatementAction(action, line, identify_operation(action, version)))
    comments = enumerate(map(_COMMENT.match, text.split("\n")), 1)
    migration.comments = [(comment[1], document.at(line=line, column=1)) for line, comment in comments if comment]
    return migration


def parts(text: str) -> list[tuple[str, int]]:
    """Return the text and first line of each part that runs on an upgrade.

    Markers such as `-- +goose Down` count on any line, even within a statement, as in the migration tools.
    """
    out: list[tuple[str, int]] = []
    section: list[str] = []
    first, up = 1, True

    def close(after: int) -> None:
        nonlocal section, first
        if up and section:
            out.append(("\n".join(section), first))
        section, first = [], after

    for number, line in enumerate(text.replace("\r\n", "\n").replace("\r", "\n").split("\n"), 1):
        match = _MARK.fullmatch(line) if "--" in line or "#" in line else None
        if match is not None:
            directive = (
                "down"
                if match["tern"] or match["mybatis"]
                else (match["goose"] or match["migrate"] or match["dbmate"] or match["play"]).strip().lower()
            )
            if directive.startswith(("up", "down")):
                close(number + 1)
                up = directive.startswith("up")
                continue
            # Everything between `StatementBegin` and `StatementEnd` is one statement.
            line = ";" if directive.startswith("statementend") else ""  # noqa: PLW2901
        section.append(line)
    close(0)
    return out


def _key(tool: Tool, inner: str) -> tuple[Key | None, str]:
    """Return the sort key and version of a file in its folder. The key is None if the file name has no version."""
    name = inner.rpartition("/")[2]
    if tool == "flyway":
        match = _FLYWAY.match(name)
        if match is None:
            return None, ""
        if match["again"]:
            return (1, (), name), ""
        version = match["version"].strip("._")
        return (0, _numbers(version), name), version
    if name in {"up.sql", "migration.sql"}:
        name = inner.split("/")[-2] if "/" in inner else name
    elif "/" in inner:  # folders for versions, whose files run by their names
        version = inner.rpartition("/")[0]
        ordered = re.sub(r"\d+", lambda number: number[0].zfill(20), name)
        return (0, _numbers(version), ordered), f"{version}/{name}"
    prefix = _VERSION.match(name)
    if prefix is None:
        return None, ""
    numbers = _numbers(prefix[1]) if tool != "goose" else _numbers(prefix[1].split("_")[0].split("-")[0])
    return (0, numbers, name), prefix[1]


def _numbers(version: str) -> tuple[int, ...]:
    """Return the numbers of a version without trailing zeros, because Flyway treats 1.0 and 1 as the same version."""
    parts = [int(digits[:30]) for digits in re.findall(r"\d+", version)]
    while len(parts) > 1 and parts[-1] == 0:
        parts.pop()
    return tuple(parts)
