"""Check whether the code of a release uses the database objects that a migration removes."""

import re
from collections.abc import Iterable, Iterator

from msgspec import Struct

from auditor.analysis.migrations.comparing import Loss
from auditor.analysis.migrations.finding import was_migration
from auditor.analysis.migrations.releases.code_files import EXCLUDED_FOLDERS, code_in, is_code
from auditor.analysis.migrations.releases.keywords import without_keyword
from auditor.analysis.migrations.releases.model_declarations import (
    DECLARE,
    ModelDeclaration,
    find_models,
    with_app_tables,
    without_declarations,
    without_models,
)
from auditor.analysis.migrations.releases.releases import Release, Releases, TooLarge
from auditor.analysis.migrations.ruby.models import table_of_model
from auditor.analysis.migrations.steps import Step
from auditor.readers.text.encoding import as_utf8, decode_text
from auditor.readers.text.files import Unreadable
from auditor.readers.text.text_cache import cache_by_arguments

NOT_SEARCHED = "the code was not searched"
MAX_FILES = 20_000
MAX_TOTAL = 64 * 1024 * 1024
_ASKS = frozenset(
    {"Gemfile", "package.json", "pyproject.toml", "requirements.txt", "pom.xml", "composer.json", "mix.exs"}
)
"""Files that name the libraries of an application."""
_LIBRARIES = (
    # The suffix of the column, text that the file contains, and the declaration of FIELD.
    (r"[a-z]+(?:_[a-z]{2,4})?", "TranslationOptions", r"\bfields\s*\+?=[^=]{0,2000}?[\"']FIELD[\"']"),
    (r"[a-z]{2}(?:_[a-z]{2,4})?", "TranslatedField", r"\bFIELD\s*=\s*TranslatedField\("),
    (r"[a-z]{2}(?:_[a-z]{2,4})?", "TransMeta", r"\btranslate\s*=[^=]{0,2000}?[\"']FIELD[\"']"),
    ("currency", "MoneyField", r"\bFIELD\s*=\s*[\w.]*MoneyField\("),
    ("markup_type", "MarkupField", r"\bFIELD\s*=\s*[\w.]*MarkupField\("),
)


class Usage(Struct, frozen=True):
    """Whether code uses a database object. `by`: a file that names the object, "" if there is none. `unsure`:
    why the object may be used although no file names it, "" if it is unused."""

    by: str = ""
    unsure: str = ""


class ReleaseCode(Struct):
    """The code of releases, without migrations."""

    releases: Releases
    aside: frozenset[str]
    """The files and folders of migrations."""
    tables: set[str] = set()
    """The tables of the databases at the last release."""
    models: dict[str, str] = {}
    """The Django model of each table."""
    counts: dict[str, int] = {}
    """Number of searched files, by the tree of a release."""
    _found: dict[tuple[str, str], Usage] = {}
    _declared: dict[str, list[ModelDeclaration]] = {}

    def uses(self, release: Release, loss: Loss) -> Usage:
        """Return whether the code of a release uses a removed object. The result is unsure unless `look` has searched
        for the object."""
        return self._found.get((release.tree, loss.object), Usage(unsure=NOT_SEARCHED))

    def look(self, losses: Iterable[tuple[Release, Loss, Step]]) -> None:
        """Search the code of releases for removed objects. A file that several releases share is read once."""
        by_tree: dict[str, set[str]] = {}
        names: dict[str, _SearchTarget] = {}
        for release, loss, step in losses:
            by_tree.setdefault(release.tree, set()).add(loss.object)
            names.setdefault(loss.object, _SearchTarget(loss, step))
        if not names:
            return
        for name, search in names.items():
            search.add_model(self.models.get(search.owner, ""))
            search.add_namesakes(self.models)
            if not search.column:
                for tree in (tree for tree, objects in by_tree.items() if name in objects):
                    search.add_models(self._models(tree))
        other_names = [_Name(table.rpartition(".")[2], singular=True) for table in sorted(self.tables)[:300]]
        other_names += [_Name(model) for _, model in sorted(self.models.items())[:300]]
        searched_files: dict[tuple[str, str], _FileUsage] = {}
        for tree, objects in by_tree.items():
            for name, usage in self._search(
                tree, {name: names[name] for name in sorted(objects)}, searched_files, names, other_names
            ):
                self._found[tree, name] = usage

    def _search(
        self,
        tree: str,
        searches: dict[str, _SearchTarget],
        searched_files: dict[tuple[str, str], _FileUsage],
        names: dict[str, _SearchTarget],
        other_names: list[_Name],
    ) -> Iterator[tuple[str, Usage]]:
        """Search a release for removed objects. `searched_files`: the results for `names`, by the path and Git object
        of a file."""
        files: dict[str, str] = {}
        certain: set[str] = set()  # a column such as `value` is best shown by a file that also names its table
        ranks: dict[str, tuple[bool, int]] = {}
        tables: set[str] = set()
        failure = ""
        count = total = 0
        try:
            for file in self._files(tree):
                if len(certain) == len(searches) and not _MODEL_FILE.search(file[0]):
                    continue
                file_usage = searched_files.get(file) or self._read(*file, names, other_names)
                searched_files[file] = file_usage
                if file_usage.size < 0:
                    continue
                count, total = count + 1, total + file_usage.size
                if count > MAX_FILES or total > MAX_TOTAL:
                    failure = f"the search ended at {file[0]}, because there is too much code"
                    break
                tables |= file_usage.tables
                for name in file_usage.names & searches.keys():
                    if is_certain := name in file_usage.tables or not searches[name].column:
                        certain.add(name)
                    rank = (is_certain, searches[name].rate_file(file[0]))
                    if name not in ranks or rank > ranks[name]:
                        files[name], ranks[name] = file[0], rank
        except Unreadable as error:
            failure = error.reason
        self.counts[tree] = max(count, self.counts.get(tree, 0))
        for name, search in searches.items():
            if name not in files and not search.column and (by := self._library(tree, name)):
                files[name] = by
            unnamed = _TABLE_NOT_NAMED if search.column else _NO_TABLE_NAMED
            unknown = failure or ("" if (name if search.column else "") in tables else unnamed)
            yield name, Usage(by=files[name]) if name in files else Usage(unsure=unknown)

    def _models(self, tree: str) -> list[ModelDeclaration]:
        """Return the models that the code of a release declares."""
        if tree not in self._declared:
            models: list[ModelDeclaration] = []
            try:
                for number, (path, blob) in enumerate(self._files(tree)):
                    if path.endswith(DECLARE) and number < MAX_FILES:
                        models += self._find_models(path, decode_text(self.releases.content(blob)).text)
            except Unreadable:
                pass  # reported when the code is searched
            self._declared[tree] = models
        return self._declared[tree]

    def _find_models(self, path: str, text: str) -> list[ModelDeclaration]:
        return with_app_tables(path, find_models(path, text), self.tables)

    def _library(self, tree: str, table: str) -> str:
        """Return the file that declares a dependency on the library that owns a table, "" if there is none. Only
        names with several words are recognized: `good_job` owns `good_job_settings`."""
        words = table.rpartition(".")[2].split("_")
        names = {sign.join(words[:end]) for end in range(2, len(words)) for sign in "_-"}
        try:
            for path, blob in self.releases.walk_tree(self.releases.folder(tree, "")):
                if path.rpartition("/")[2] in _ASKS and not EXCLUDED_FOLDERS.intersection(path.split("/")):
                    text = decode_text(self.releases.content(blob)).text
                    if names.intersection(re.findall(r"""["'/:]([\w-]+)["':]""", text)):
                        return path
        except Unreadable:
            pass  # reported when the code is searched
        return ""

    def _read(self, path: str, blob: str, names: dict[str, _SearchTarget], other_names: list[_Name]) -> _FileUsage:
        """Return which removed objects a file uses. Migrations that were later deleted or moved do not count as code."""
        try:
            data = as_utf8(self.releases.content(blob))
        except TooLarge:
            return _NO_CODE  # data, since no code is that long
        if was_migration(path, data):  # those that were deleted or moved since
            return _NO_CODE
        text = code_in(path, data.decode("utf-8", "replace"))
        models = self._find_models(path, text)
        flat = _flat(text)
        tables = {name for name, search in names.items() if search.column and search.is_known(text, flat)}
        bare = without_models(text, models)
        flat_bare = _flat(bare) if models else flat
        # A model of the same name in another app shows that the models of this database are in this repository.
        has_namesake = any(
            model.is_of_app and model.table in search.namesakes for model in models for search in names.values()
        )
        if has_namesake or any(other_name.occurs_in(bare, flat_bare) for other_name in other_names):
            tables.add("")
        used = {
            name
            for name, search in names.items()
            if search.is_used_in(text, flat) and _is_used(search, path, text, models)
        }
        return _FileUsage(len(data), frozenset(used), frozenset(tables))

    def _files(self, tree: str) -> Iterator[tuple[str, str]]:
        """Return the path and Git object of each code file, except for migrations."""
        for path, blob in self.releases.walk_tree(self.releases.folder(tree, "")):
            if is_code(path):
                folders = path.split("/")[:-1]
                around = ("/".join(folders[: end + 1]) for end in range(len(folders)))
                if path not in self.aside and self.aside.isdisjoint(around):
                    yield path, blob


def _is_used(search: _SearchTarget, path: str, text: str, models: list[ModelDeclaration]) -> bool:
    """Return whether a file that contains a name also uses it: outside of declarations, not as a keyword, and not
    for a model of another app."""
    left = without_declarations(path, text, models, search.owner, column=search.column != "")
    left = search.without_namesakes(path, without_keyword(path, left, search.name.name))
    return left is text or search.is_used_in(left, _flat(left))


class _FileUsage(Struct, frozen=True):
    """The removed objects that a file uses."""

    size: int
    """The length of the file in bytes, -1 if it is not code."""
    names: frozenset[str] = frozenset()
    """The removed objects that the file uses."""
    tables: frozenset[str] = frozenset()
    """The removed columns whose table the file names, and "" if it names any table."""


_MODEL_FILE = re.compile(r"(?i)(?<![a-z])(?:entity|entities|models?)[./]|\.prisma$")
_NO_CODE = _FileUsage(-1)
_TABLE_NOT_NAMED = "no code of the previous release names its table, so the code that queries it is unknown"
_NO_TABLE_NAMED = "no code of the previous release names a table, so the code that queries the database is unknown"


class _Name:
    """A name to search for. The pattern is only applied to text that contains the name, ignoring case and word
    separators."""

    def __init__(self, name: str, *, singular: bool = False) -> None:
        self.name = name
        self.flat = _flat(name.removesuffix("s") if singular else name).removesuffix("e" if name.endswith("es") else "")
        self.flat = self.flat.removesuffix("i") if singular and name.endswith("ies") else self.flat
        self.pattern = name_pattern(name, singular=singular)

    def occurs_in(self, text: str, flat: str) -> bool:
        return self.flat in flat and self.pattern.search(text) is not None


class _SearchTarget:
    """A removed object, with the names that code can use for it."""

    def __init__(self, loss: Loss, step: Step) -> None:
        owner = loss.table or loss.object  # a type has no table
        table = owner.rpartition(".")[2]
        self.column = loss.object.removeprefix(f"{owner}.") if loss.object != owner else ""
        self.table = _Name(_separate_words(table, step), singular=True)
        self.name = _Name(_separate_words(self.column, step)) if self.column else self.table
        self.whole = _all_columns_pattern(table) if self.column else None
        self.model = table if self.column and loss.done.step.file.endswith(".rb") else ""
        self.generated = GeneratedColumn(self.column)
        self.owner = owner
        self.others: list[_Name] = []
        self.relations: set[str] = set()
        self.namesakes: dict[str, str] = {}

    def add_namesakes(self, models: dict[str, str]) -> None:
        """Add the tables of other Django apps whose model has the same name. `models`: the model of each table."""
        for table, model in models.items() if not self.column else ():
            ending = f"_{model.lower()}"
            if table != self.owner and table.endswith(ending) and self.owner.endswith(ending):
                self.namesakes[table] = model

    def without_namesakes(self, path: str, text: str) -> str:
        """Return a text without the name of the model, if the file mentions only another app with such a model."""
        for table, model in self.namesakes.items():
            own_app, other_app = (name.removesuffix(f"_{model.lower()}") for name in (self.owner, table))
            whole = f"{path}\n{text}".lower()
            if own_app not in whole and re.search(rf"\b{re.escape(other_app)}[./]", whole):
                return name_pattern(model).sub(" ", text)
        return text

    def add_model(self, name: str) -> None:
        """Add a name that code uses for the table."""
        if name and all(other.name != name for other in self.others):
            self.others.append(_Name(name))

    def add_models(self, models: list[ModelDeclaration]) -> None:
        """Add the names of the models of this table, and of the relations that lead to it."""
        model_names = {model.name for model in models if model.declares(self.owner)}
        for name in sorted(model_names):
            self.add_model(name)
        self.relations |= {field for model in models for field, to in model.accessors if to in model_names}

    def rate_file(self, path: str) -> int:
        """Return 2 for the model file of a column's table, 1 for another model file, otherwise 0."""
        if not (self.column and _MODEL_FILE.search(path)):
            return 0
        return 2 if _flat(path.rpartition("/")[2]).startswith(self.table.flat) else 1

    def is_known(self, text: str, flat: str) -> bool:
        """Return whether a file names the table of a column, or configures a model to ignore the column."""
        if self.model and any(self.name.occurs_in(ignored, _flat(ignored)) for ignored in _IGNORED.findall(text)):
            return True
        return self.table.occurs_in(text, flat) or any(other.occurs_in(text, flat) for other in self.others)

    def is_used_in(self, text: str, flat: str) -> bool:
        """Return whether a file uses the object. Code that reads all columns of a table, or inserts rows without
        column names, uses each column."""
        if self.model and "ignored_columns" in text:
            text, ignored = _IGNORED.sub("", text), " ".join(_IGNORED.findall(text))
            flat = _flat(text)
            if self.name.occurs_in(ignored, _flat(ignored)):
                return self.name.occurs_in(text, flat)
        if not self.column and self._has_model(text, flat):
            return True
        if self.generated.is_declared_in(text):
            return True
        if self.name.occurs_in(text, flat) or (self.model and _is_model(self.model, text)):
            return True
        return self.whole is not None and self.table.flat in flat and self.whole.search(text) is not None

    def _has_model(self, text: str, flat: str) -> bool:
        """Return whether code names a model of the table, or a relation that leads to it."""
        return any(other.occurs_in(text, flat) for other in self.others) or any(
            re.search(rf"\b{field}\s*[:(]", text) for field in self.relations if field in text
        )


_IGNORED = re.compile(r"\bignored_columns\s*\+?=\s*(?:\[[^\]]*\]|%[wi][(\[{][^)\]}]*[)\]}])")
_MODEL = re.compile(r"^\s*class\s+([A-Z][\w:]*)\s*<", re.MULTILINE)


def _is_model(table: str, text: str) -> bool:
    """Return whether a file declares the ActiveRecord model of a table. Such a model uses all columns of the table,
    except for columns that it is configured to ignore."""
    return any(table_of_model(name.replace("::", "")) == table for name in _MODEL.findall(text))


def _separate_words(name: str, step: Step) -> str:
    """Return `last_seen` for `lastseen` if a migration with a schema builder spells the name `lastSeen`."""
    return _snake_case_names(step.document.data).get(name, name) if step.converted else name


@cache_by_arguments
def _snake_case_names(data: bytes) -> dict[str, str]:
    """Return the snake case of each name in camel case in a file, by the name in lower case."""
    words = dict.fromkeys(re.findall(r"\w+", data.decode(errors="replace")))
    separated = {word: re.sub(r"(?<=[a-z0-9])(?=[A-Z])", "_", word) for word in words}
    return {word.lower(): name.lower() for word, name in separated.items() if name != word}


def _flat(text: str) -> str:
    return text.lower().replace("_", "").replace("-", "")


def name_pattern(name: str, *, singular: bool = False) -> re.Pattern[str]:
    """Return a pattern for a name in snake, camel and Pascal case, as a word or as part of a longer one. `singular`:
    the pattern also matches the singular."""
    forms = [name]
    if singular and name.endswith("ies"):
        forms.append(name[:-3] + "y")
    elif singular and name.endswith("s"):
        forms += [name[:-1], name[:-2]] if name.endswith(("ses", "xes", "hes")) else [name[:-1]]
    return re.compile("|".join(_cases(form) for form in forms))


def _cases(name: str) -> str:
    words = [re.escape(word.lower()) for word in re.findall(r"[A-Za-z0-9]+", name)] or [re.escape(name)]
    pascal = "".join(word[:1].upper() + word[1:] for word in words)
    any_case = "[_-]?".join(words)
    return rf"(?<![A-Za-z0-9])(?i:{any_case})(?![a-z0-9])|(?<![A-Z]){pascal}(?![a-z0-9])"


def _all_columns_pattern(table: str) -> re.Pattern[str]:
    """Return a pattern for code that reads all columns of a table, or inserts a row without column names."""
    name = rf"[\"'`\[]?(?:\w+[\"`\]]?\.[\"`\[]?)?{re.escape(table)}\b"
    return re.compile(
        rf"\bSELECT\s+(?:DISTINCT\s+)?(?:\w+\.)?\*[^;]{{0,200}}?\b(?:FROM|JOIN)\s+{name}"
        rf"|\bINSERT\s+INTO\s+{name}[\"'`\]]?\s*(?:VALUES|SELECT)\b",
        re.IGNORECASE,
    )


class GeneratedColumn:
    """A column whose name may consist of the name of a field and a suffix that a library appends."""

    def __init__(self, column: str) -> None:
        splits = [(column[:end], column[end + 1 :].lower()) for end, sign in enumerate(column) if end and sign == "_"]
        self._declarations = [
            (marker, re.compile(declaration.replace("FIELD", re.escape(field))))
            for suffixes, marker, declaration in _LIBRARIES
            for field, suffix in splits
            if re.fullmatch(suffixes, suffix)
        ]

    def is_declared_in(self, text: str) -> bool:
        """Return whether code declares a field from which a library generates the column."""
        return any(marker in text and pattern.search(text) for marker, pattern in self._declarations)
