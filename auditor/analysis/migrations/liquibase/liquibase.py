"""Read Liquibase changelogs in XML, YAML, JSON and formatted SQL, with their includes, in the order of execution."""

import posixpath
import re
from collections import Counter
from collections.abc import Callable, Collection
from functools import cached_property

from msgspec import Struct, field
from msgspec.structs import replace

from auditor.analysis.migrations.actions import Opaque
from auditor.analysis.migrations.encoding import limit_size, text_of
from auditor.analysis.migrations.finding import dialect_in
from auditor.analysis.migrations.liquibase import changes
from auditor.analysis.migrations.liquibase.xml import Element
from auditor.analysis.migrations.liquibase.xml import parse as parse_xml
from auditor.analysis.migrations.settings import DIALECTS, GRAMMARS, KNOWN
from auditor.analysis.migrations.sql.reading import dialect
from auditor.analysis.migrations.sql.splitting import cut
from auditor.analysis.migrations.steps import Folder, Statement, StatementAction, Step
from auditor.model.ids import join_id
from auditor.model.record import group_by
from auditor.readers.text.document import Document
from auditor.readers.text.files import Unreadable
from auditor.readers.text.yaml import Node, TextError, parse

MAX_LEVELS = 32
_SET = re.compile(r"[ \t]*--[ \t]*changeset[ \t]+(?P<author>[^\s:]+):(?P<id>\"[^\"]+\"|\S+)(?P<rest>.*)", re.IGNORECASE)
_EMBEDDED = frozenset({"h2", "hsqldb", "derby", "db2"})
_ASIDE = frozenset({"comment", "preConditions", "rollback", "validCheckSum", "changes", "tagDatabase"})


class ChangelogCache(Struct):
    """Parsed changelogs that several releases share."""

    entries: dict[tuple[str, str], list[Element | Step]] = {}
    """The includes and changesets of each file, by path and object ID. Changesets that were already converted are
    steps."""
    steps: dict[tuple[str, int, int], Step] = {}
    """Each changeset by file and content."""
    declared_dialect: Callable[[str], str] = lambda _: ""
    """Returns the declared dialect of a file, or an empty string."""


class Changelogs(Struct, dict=True):
    """The changelogs of a repository."""

    files: Collection[str]
    """All files of the repository."""
    open_: Callable[[str], Document]
    identify: Callable[[str], str]
    content: Callable[[str], str] = lambda _: ""
    """Returns the object ID of a file, or an empty string if it is unknown. The ID is the key in `kept`."""
    kept: ChangelogCache = field(default_factory=ChangelogCache)
    """The changelogs that were parsed for other releases."""
    used: set[str] = set()
    """The files that a changelog includes."""
    broken: dict[str, tuple[str, int]] = {}
    """The reason and line for each file that cannot be read."""
    _trees: dict[str, list[Element | Step]] = {}
    _ids: set[str] = set()

    @cached_property
    def _by_name(self) -> dict[str, list[str]]:
        """Return the paths of all files by file name."""
        return group_by(self.files, posixpath.basename)

    def folders(self, changelogs: list[str]) -> list[Folder]:
        """Return a folder for each changelog that no other changelog includes."""
        return [self._folder(root) for root in self.roots(changelogs)]

    def roots(self, changelogs: list[str]) -> list[str]:
        """Return the changelogs that no other changelog includes, or the first one if they all include each other."""
        included: set[str] = set()
        for file in changelogs:
            for entry in self._entries(file):
                if isinstance(entry, Element):
                    included |= set(self._targets(entry, file)[0]) - {file}
        return [file for file in changelogs if file not in included] or changelogs[:1]

    def steps(self, root: str) -> list[Step]:
        """Return the changesets of a changelog and its includes."""
        folder = Folder(root, "liquibase")
        self._walk(root, folder, [])
        return folder.steps

    def _folder(self, root: str) -> Folder:
        folder = Folder(root, "liquibase")
        self._walk(root, folder, [])
        declared = self.kept.declared_dialect(root) or dialect_in(root)
        folder.dialect = GRAMMARS.get(declared, declared) or dialect(
            [statement.text for step in folder.steps for statement in step.statements]
        )
        for number, step in enumerate(folder.steps):
            step.key = (0, (number,), step.identity)
        return folder

    def _walk(self, file: str, folder: Folder, stack: list[str]) -> None:
        """Add the changesets of a file and its includes to a folder. `stack` contains the files that lead to this
        one."""
        if file in stack or len(stack) > MAX_LEVELS:
            folder.unread.append(
                (file, "it includes itself" if file in stack else "it has too many levels of includes", 0)
            )
            return
        if file in self.used:
            return
        self.used.add(file)
        entries = self._entries(file)
        if file in self.broken:
            folder.unread.append((file, *self.broken[file]))
            return
        repeats: Counter[int] = Counter()
        for number, entry in enumerate(entries):
            if isinstance(entry, Step):
                folder.steps.append(entry)
            elif entry.name in {"include", "includeAll"}:
                targets, error = self._targets(entry, file)
                if error:
                    folder.unread.append((file, error, entry.line))
                for target in targets:
                    self._walk(target, folder, [*stack, file])
            elif entry.name == "changeSet":
                folder.steps.append(self._kept_step(entry, file, repeats))
                if self.content(file) and not _find_sql_file_changes(entry):
                    entries[number] = folder.steps[-1]

    def _kept_step(self, entry: Element, file: str, repeats: Counter[int]) -> Step:
        """Return a changeset as a step, which releases with the same changeset share.

        `repeats` counts the changesets with the same content earlier in the file.
        """
        if not self.content(file):
            return self._step(entry, file, self.open_(file))
        sql_files = [self._resolve_sql_file(change, file) for change in _find_sql_file_changes(entry)]
        self.used.update(filter(None, sql_files))
        content = hash((_content_hash(entry), *((path, self.content(path) if path else "") for path in sql_files)))
        repeats[content] += 1
        key = file, content, repeats[content]
        if key not in self.kept.steps:
            self.kept.steps[key] = self._step(entry, file, self.open_(file))
        return self.kept.steps[key]

    def _targets(self, entry: Element, file: str) -> tuple[list[str], str]:
        """Return the files that an include refers to, and the reason if there are none."""
        if entry.name not in {"include", "includeAll"}:
            return [], ""
        written = (entry.get("file") or entry.get("path")).strip()
        reference = written.removeprefix("classpath:").removeprefix("classpath*:").lstrip("/")
        if not reference or "${" in reference:
            return [], f"the files that `{reference}` includes are unknown"
        relative = entry.get("relativeToChangelogFile").lower() == "true"
        if entry.name == "include":
            target = self._locate(reference, file, relative=relative)
            return ([target], "") if target else ([], f"{reference} is included, but does not exist")
        folder = posixpath.normpath(posixpath.join(posixpath.dirname(file), reference) if relative else reference)
        hits = sorted(
            path
            for path in self.files
            if path.startswith(folder + "/") or (not relative and f"/{folder}/" in f"/{path}")
        )
        hits = [hit for hit in hits if hit.endswith((".sql", ".xml", ".yaml", ".yml", ".json")) and hit != file]
        return hits, "" if hits else f"{reference} is included, but contains no changelogs"

    def _locate(self, reference: str, file: str, *, relative: bool) -> str:
        """Return the path of a file that a changelog refers to, or an empty string if it does not exist."""
        beside = posixpath.normpath(posixpath.join(posixpath.dirname(file), reference))
        if relative:
            return beside if beside in self.files else ""
        full_path = posixpath.normpath(reference)
        if full_path in self.files:
            return full_path
        candidates = sorted(
            path for path in self._by_name.get(posixpath.basename(full_path), ()) if path.endswith("/" + full_path)
        )
        if len(candidates) > 1:
            candidates = [
                path
                for path in candidates
                if posixpath.commonpath([path, file]) == posixpath.commonpath([*candidates, file])
            ][:1] or candidates[:1]
        return candidates[0] if candidates else beside if beside in self.files else ""

    def _resolve_sql_file(self, change: Element, file: str) -> str:
        """Return the path of the file that a `sqlFile` change runs, or an empty string if it does not exist."""
        relative = change.get("relativeToChangelogFile").lower() == "true"
        return self._locate(change.get("path").removeprefix("classpath:").lstrip("/"), file, relative=relative)

    def _entries(self, file: str) -> list[Element | Step]:
        """Return the changesets and includes of a file. If it cannot be read, return an empty list and add it to
        `broken`."""
        if file not in self._trees:
            self._trees[file] = []
            try:
                key = file, self.content(file)
                entries = self.kept.entries.get(key) if key[1] else None
                if entries is None:
                    entries = [*read(file, self.open_(file).data)]
                    if key[1]:
                        self.kept.entries[key] = entries
                self._trees[file] = entries
            except Unreadable as error:
                self.broken[file] = (error.reason, 0)
            except TextError as error:
                self.broken[file] = (error.message, error.line)
        return self._trees[file]

    def _step(self, entry: Element, file: str, document: Document) -> Step:
        """Convert a changeset to a step with a unique ID."""
        name, author = entry.get("id") or "?", entry.get("author")
        identity = join_id(self.identify(file), _format_id_part(name))
        if identity in self._ids:
            identity = f"{identity} ({_format_id_part(author)})"
        if identity in self._ids:
            identity = f"{identity} {len(self._ids)}"
        self._ids.add(identity)
        names = (
            name,
            f"{author}:{name}",
            f"{file}::{name}::{author}",
            posixpath.basename(file),
            f"{posixpath.basename(file)}#{name}",
            f"{file}#{name}",
        )
        step = Step(identity, file, names, name, None, document, entry.line)
        step.has_transaction = entry.get("runInTransaction").lower() != "false"
        comments = [child.text for child in entry.children if child.name == "comment"]
        for comment in filter(None, [entry.get("labels"), entry.get("comment"), *comments]):
            step.comments.append((comment, document.at(line=entry.line, column=1)))
        relevant = [change for change in changes_of(entry) if change.name not in {"include", *_ASIDE}]
        makes = all(change.name in {"createTable", "addColumn", "createIndex", "modifySql"} for change in relevant)
        for change in relevant:
            if makes and changes.only_rewords(change):
                continue
            self._change(change, step, file, _target_databases(change) or _target_databases(entry))
        return step

    def _change(self, change: Element, step: Step, file: str, only: frozenset[str]) -> None:
        """Add a change to a step. `only` contains the databases that the change applies to. An empty set means all."""
        if change.name == "sql":
            text = change.text if change.text.strip() else change.get("sql")
            inner = [child.text for child in change.children if child.name == "sql"]
            self._sql(text if text.strip() else "\n".join(inner), change, step, change.line, only)
            return
        if change.name == "sqlFile":
            target = self._resolve_sql_file(change, file)
            try:
                if not target:
                    raise Unreadable("it does not exist")
                self.used.add(target)
                document = self.open_(target)
                before = len(step.statements)
                self._sql(text_of(target, document.data), change, step, 1, only)
                step.statements[before:] = [
                    replace(statement, line=change.line) for statement in step.statements[before:]
                ]
            except Unreadable as error:
                step.errors.append((f"{change.get('path')}: {error.reason}", change.line))
            except TextError as error:
                step.errors.append((f"{change.get('path')}: {error.message}", change.line))
            return
        try:
            step.statement_actions += [
                StatementAction(action, line, hash(action), only) for action, line in changes.actions(change)
            ]
        except Opaque as error:
            step.errors.append((str(error), change.line))

    def _sql(self, text: str, change: Element, step: Step, line: int, only: frozenset[str]) -> None:
        """Add the SQL statements of a change to a step. `line` is the first line of the SQL."""
        delimiter = change.get("endDelimiter").replace("\\n", "").replace("\\s*", "").strip()
        if delimiter and delimiter not in {";", "GO", "/"} and re.fullmatch(r"\S{1,10}", delimiter):
            text, line = f"DELIMITER {delimiter}\n{text}", line - 1
        declared = next(iter(only)) if len(only) == 1 and only <= KNOWN else self.kept.declared_dialect(step.file)
        grammar = GRAMMARS.get(declared, declared) or dialect([text])
        script = cut(text, grammar, line)
        step.statements += [
            Statement(statement.text, max(1, statement.line), grammar, only) for statement in script.statements
        ]
        step.errors += script.errors
        step.comments += [
            (comment, step.document.at(line=max(1, number), column=1)) for comment, number in script.comments
        ]


def _target_databases(element: Element) -> frozenset[str]:
    """Return the databases that a changeset or change is limited to, or an empty set for all.

    The limit can be `dbms`, a precondition, or a context that has the name of a database.
    """
    databases = element.get("dbms") or " ".join(re.findall(r"\bdbms:(\S+)", element.get("labels")))
    for child in element.children:
        if child.name == "preConditions":
            databases = databases or ",".join(
                precondition.get("type") for precondition in child.children if precondition.name == "dbms"
            )
    for condition in (databases, element.get("context"), element.get("contextFilter")):
        names = {name.strip().lower() for name in re.split(r",|\bor\b", condition) if name.strip()}
        if names and names <= {*DIALECTS, *_EMBEDDED}:
            return frozenset(DIALECTS.get(name, name) for name in names)
        if names and {name.removeprefix("!") for name in names} <= {*DIALECTS, *_EMBEDDED}:
            return KNOWN - {DIALECTS.get(name.removeprefix("!"), name) for name in names}
    return frozenset()


def _format_id_part(text: str) -> str:
    """Return a text in a form that can be part of an ID, with at most 120 characters."""
    return "".join(character if character.isprintable() and character not in "#|" else "_" for character in text)[:120]


def _content_hash(element: Element) -> int:
    """Return a hash of the content of an element. It does not depend on the position in the file."""
    return hash((element.name, *element.attributes.items(), element.text, *map(_content_hash, element.children)))


def _find_sql_file_changes(entry: Element) -> list[Element]:
    """Return the changes of a changeset that run SQL from separate files."""
    return [change for change in changes_of(entry) if change.name == "sqlFile"]


def changes_of(entry: Element) -> list[Element]:
    """Return the changes of a changeset, including those in a `changes` list."""
    listed = [change for child in entry.children if child.name == "changes" for change in child.children]
    return [child for child in entry.children if child.name != "changes"] + listed


def read(file: str, data: bytes) -> list[Element]:
    """Return the changesets and includes of a changelog. Raises TextError."""
    if file.endswith(".xml"):
        return parse_xml(data).children
    if file.endswith(".sql"):
        return _parse_formatted_sql(limit_size(text_of(file, data)))
    items = (item for node in parse(data) for item in node.children("databaseChangeLog"))
    return [_element(name, value) for item in items for name, value in item.pairs()]


def _element(name: str, node: Node) -> Element:
    """Convert a mapping to the element that the XML format uses for it."""
    element = Element(name, {}, node.line)
    if node.kind == "scalar":
        element.text = "" if node.is_null else node.text
    for key, value in node.pairs():
        if value.kind == "scalar":
            element.attributes[key] = "" if value.is_null else value.text
            if key in {"comment", "where"}:
                element.children.append(Element(key, {}, value.line, element.attributes[key]))
        elif value.kind == "map":
            element.children.append(_element(key, value))
        else:
            inner = Element(key, {}, value.line)
            for item in value.children():
                inner.children += [_element(child_name, child) for child_name, child in item.pairs()]
            element.children.append(inner)
    return element


def _parse_formatted_sql(text: str) -> list[Element]:
    """Return the changesets of formatted SQL. A file without `--changeset` comments is one changeset, as for
    `includeAll`."""
    changesets: list[Element] = []
    lines: list[str] = []
    unmarked = Element("changeSet", {"id": "raw", "author": "includeAll"}, 1)
    current = unmarked

    def close() -> None:
        if "".join(lines).strip():
            attributes = {"endDelimiter": current.get("endDelimiter")} if current.get("endDelimiter") else {}
            first_line = current.line + (0 if current is unmarked else 1)
            current.children.append(Element("sql", attributes, first_line, "\n".join(lines)))
        if current.children or current is not unmarked:
            changesets.append(current)

    for number, line in enumerate(text.replace("\r\n", "\n").replace("\r", "\n").split("\n"), 1):
        match = _SET.fullmatch(line)
        if match is not None:
            close()
            lines = []
            mark = re.search(r"endDelimiter:(\S+)", match["rest"])
            current = Element(
                "changeSet", {"id": match["id"].strip('"'), "author": match["author"], "labels": match["rest"]}, number
            )
            if "runintransaction:false" in match["rest"].lower():
                current.attributes["runInTransaction"] = "false"
            if mark is not None:
                current.attributes["endDelimiter"] = mark[1]
        else:
            lines.append(line)
    close()
    if (
        len(changesets) > 1
        and changesets[0] is unmarked
        and all(line.strip().startswith("--") or not line.strip() for line in unmarked.children[0].text.split("\n"))
    ):
        changesets.pop(0)
    return changesets
