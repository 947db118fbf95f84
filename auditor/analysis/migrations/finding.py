"""Find the migrations of a repository, and the tool and folder that they belong to. `presence.py` must accept
each path that is recognized here."""

import re
from collections.abc import Callable, Iterable

from auditor.analysis.migrations import code_markers
from auditor.analysis.migrations.declared import Declarations
from auditor.analysis.migrations.migration_files import Home, MigrationFiles, Tool
from auditor.analysis.migrations.presence import (
    HOMES,
    is_home,
    is_test,
    may_be_changelog,
    may_be_migration,
    mentions_migrations,
    needs_search,
)
from auditor.analysis.migrations.settings import DIALECTS, Settings, is_settings_file
from auditor.readers.text.encoding import as_utf8, decode_text
from auditor.readers.text.files import Unreadable
from auditor.readers.text.word_lists import WordLists

_LISTS = WordLists(__file__, "finding.yaml")

NOT_RUN = _LISTS.words("excluded_folders")
"""Folders with files that are not run against production databases."""
_BUILT_OR_NOT_RUN = NOT_RUN | {"__tests__", "build", "dist"}
_LIKELY = _LISTS.words("schema_folders")
_READS = frozenset({"report", "reports", "query", "queries", "analytics", "dashboards", "benchmark", "benchmarks"})
_BACK = frozenset({"down", "rollback", "rollbacks", "revert", "undo", "seeds", "seed"})
_NUMBERED = re.compile(r"(?:[vV]|[Ss]cript_?|[Mm]igration_?)?\d[\d._-]*")
_FLYWAY = re.compile(r"(?:[VUB]\d[\d._]*|R)__.+\.(?:sql|java|kt)")
_DOWN = re.compile(r"(?:.+[._-])?(?:down|undo|rollback|revert)\.sql|U\d[\d._]*__.+\.sql", re.IGNORECASE)
_NO_MIGRATION = re.compile(r"(?:seeds?|schema|structure|dump|fixtures?|latest)(?:[._-].*)?\.sql", re.IGNORECASE)
_DUMP = re.compile(r"(?:\b|_)(?:backup|dump|export)(?:\b|_)", re.IGNORECASE)
_UP = re.compile(r"\d+_.+\.up\.sql")
_PAIRED = frozenset({"up.sql", "migration.sql", "down.sql"})
_OWN_FOLDER = re.compile(r"(?:.*/)?\d{4,}_[^/]+/(?:up|migration)\.sql")
"""A migration in a folder of its own, whose name begins with a number or time."""
_VERSION_FOLDER = re.compile(r"(?:v|ver|version|r|rel|release)?[._-]?\d+(?:[._-]\d+)*", re.IGNORECASE)
_CODE = (
    (re.compile(r"(?:.*/)?migrations/\d{4}_\w+\.py"), "Python"),
    (re.compile(r"(?:.*/)?(?:alembic|migrations?)/versions/\w+\.py"), "Python"),
    (re.compile(r"(?:.*/)?db/(?:\w+_)?migrate/\d+_[\w.]+\.rb"), "Ruby"),
    (re.compile(r"(?:.*/)?migrations?/(?:.*/)?(?:[vV]|Migration)?\d[\w.-]*\.(?:js|ts|cjs|mjs)"), "JavaScript"),
    (re.compile(r"(?:.*/)?\w*[mM]igrations?/(?:.*/)?(?:Version)?\d[\w.-]*\.php"), "PHP"),
    (re.compile(r"(?:.*/)?migrations/\d{8,}_\w+\.exs"), "Elixir"),
    (re.compile(r"(?:.*/)?migrations?/(?:.*/)?(?:m\d+_\w+|V\d\w*__\w+)\.rs"), "Rust"),
    (re.compile(r"(?:.*/)?migrations?/\d[\w.-]*\.go"), "Go"),
    (
        re.compile(
            r"(?:.*/)?\w*Migrations?/(?:.*/)?(?:(?:[Mm]igration|[MVmv]|[Vv]ersion)?_?)\d[\w.-]*(?<!\.Designer)\.cs"
        ),
        "C#",
    ),
    (re.compile(r"(?:.*/)?[VRB]\w*__\w+\.(?:java|kt)"), "Java"),
)
_IN_CHANGELOG = re.compile(r"db\.changelog|(?:^|/)(?:changelog|liquibase)/.+\.(?:xml|ya?ml|json)\Z")
_PGROLL = re.compile(r"(?:.*/)?(?:migrations?|pgroll)/\d[\w.-]*\.(?:json|ya?ml)")
_OPERATIONS = re.compile(rb"operations[\"']?\s*:")
_GOOSE = re.compile(rb"^[ \t]*--[ \t]*\+goose[ \t]+Up\b", re.MULTILINE | re.IGNORECASE)
_MARKED = re.compile(
    rb"^[ \t]*(?:--[ \t]*\+migrate[ \t]+up\b|--[ \t]*migrate:[ \t]*up\b|#[ \t]*---[ \t]*!Ups\b"
    rb"|--[ \t]*//[ \t]*@UNDO\b|-{4,}[ \t]*create above)",
    re.MULTILINE | re.IGNORECASE,
)
"""Lines that only a migration tool reads: sql-migrate, dbmate, Play, MyBatis Migrations, tern."""
_FORMATTED = re.compile(rb"\A\s*--[ \t]*liquibase[ \t]+formatted[ \t]+sql", re.IGNORECASE)
_LOGS = re.compile(r"changelog|liquibase", re.IGNORECASE)
_CHANGELOG = re.compile(rb"databaseChangeLog")
_VENDORS = _LISTS.words("database_folders")
_SUFFIX = re.compile(rf"\.({'|'.join(DIALECTS)})\.(?:up\.|down\.)?sql\Z", re.IGNORECASE)
_PLAIN = re.compile(r"\.(?:up\.|down\.)?sql\Z", re.IGNORECASE)


_NOTHING = Declarations()


def _revises(path: str, read: Callable[[str], bytes]) -> bool:
    """Return whether a file is an Alembic script."""
    try:
        return re.search(rb"^down_revision\b", read(path), re.MULTILINE) is not None
    except Unreadable:
        return False


def looks_like_migration(path: str) -> bool:
    """Return whether the path alone suggests that a file is a migration or configures a migration tool."""
    name = path.rpartition("/")[2]
    if name.endswith(".sql"):
        low = {folder.lower() for folder in path.split("/")[:-1]}
        return _may_run(path) and (
            bool(HOMES & low)
            or _FLYWAY.fullmatch(name) is not None
            or _UP.fullmatch(name) is not None
            or _OWN_FOLDER.fullmatch(path) is not None
            or (bool(_LIKELY & low) and not _READS & low)
        )
    return (
        name in {"sqitch.plan", "alembic.ini", "atlas.sum", "migration_lock.toml"}
        or path.endswith("meta/_journal.json")
        or (("changelog" in path or "liquibase" in path) and _IN_CHANGELOG.search(path) is not None)
        or bool(_language_by_path(path))
    ) and _may_run(path)


def _may_run(path: str) -> bool:
    """Return whether a file is outside of the folders in NOT_RUN."""
    *folders, name = path.split("/")
    return NOT_RUN.isdisjoint(_deciding_folders(folders, name))


def _language_by_path(path: str) -> str:
    """Return the language of a migration that its path identifies, "" for other files."""
    may_match = "igrat" in path or "alembic" in path or ("__" in path and path.endswith((".java", ".kt")))
    if not may_match:
        return ""
    return next((language for pattern, language in _CODE if pattern.fullmatch(path)), "")


def may_be_marked(path: str) -> bool:
    """Return whether `is_marked` needs to check a file. Changelogs and SQL files with the markers of a tool can be in
    any folder."""
    return (
        path.endswith(".sql")
        or may_be_migration(path)
        or (path.endswith((".xml", ".yaml", ".yml", ".json")) and may_be_changelog(path))
    ) and _may_run(path)


def is_marked(path: str, data: bytes) -> bool:
    """Return whether the content of a file shows that a migration tool reads it."""
    data = as_utf8(data)
    if may_be_migration(path):
        return bool(code_markers.marked_language(path, data))
    return is_changelog(data) or any(mark.search(data) is not None for mark in (_GOOSE, _MARKED))


def is_changelog(data: bytes) -> bool:
    """Return whether a file is a Liquibase changelog."""
    data = as_utf8(data)
    return _CHANGELOG.search(data, 0, 64 * 1024) is not None or is_formatted(data)


def is_formatted(data: bytes) -> bool:
    """Return whether a file is a Liquibase changelog in SQL."""
    return _FORMATTED.match(as_utf8(data)) is not None


def was_migration(path: str, data: bytes) -> bool:
    """Return whether the path and markers of a file in a release identify it as a migration. This includes schema
    files, which create new databases."""
    *folders, name = path.split("/")
    if name.endswith((".sql", ".xml", ".yaml", ".yml", ".json")) and is_marked(path, data):
        return True
    if name.endswith(".sql"):
        is_named = any(pattern.fullmatch(name) for pattern in (_FLYWAY, _UP, _NO_MIGRATION))
        return is_named or _OWN_FOLDER.fullmatch(path) is not None or not HOMES.isdisjoint(map(str.lower, folders))
    if may_be_migration(path) and is_marked(path, data):
        return True
    return path.endswith("db/schema.rb") or any(pattern.fullmatch(path) for pattern, _ in _CODE)


def find(files: Iterable[str], read: Callable[[str], bytes], declared: Declarations = _NOTHING) -> MigrationFiles:
    """Find the migrations among files. `read` returns the content of a file or raises Unreadable."""
    all_files = list(files)
    files = [path for path in all_files if (declared.tool(path) != "none" if declared.places else _may_matter(path))]
    files.sort(key=lambda path: not looks_like_migration(path))  # first, because the total size is limited
    settings = Settings()
    settings.read(files, read, NOT_RUN)
    settings.homes |= {path.rpartition("/")[0] for path in files if declared.is_home(path)}
    migrations = MigrationFiles(unread=dict(settings.unread), settings=settings)
    for path in files if declared.places else filter(_is_candidate, files):
        *folders, name = path.split("/")
        if NOT_RUN.intersection(_deciding_folders(declared.folders(path), name)):
            continue
        code = declared.language(path) or (
            "Python" if path.endswith(".py") and "/".join(folders) in settings.versions else _language_by_path(path)
        )
        if not code and name.endswith(".py") and "versions" in folders and _revises(path, read):
            code = "Python"
        if code in {"Python", "Ruby"} and not name.startswith(("__", ".")):
            migrations.folders[Home("code", "/".join(folders))].append(path)
        elif code and not name.startswith(("__", ".")) and not is_test(name):
            migrations.code.setdefault("/".join(folders), (code, path))
        elif name.endswith(".sql"):
            _sql(path, folders, name, read, migrations)
        elif name.endswith((".xml", ".yaml", ".yml", ".json")) and (may_be_changelog(path) or declared.tool(path)):
            try:
                data = read(path)
                if is_changelog(data):
                    migrations.changelogs.append(path)
                elif _PGROLL.fullmatch(path) and _OPERATIONS.search(data, 0, 64 * 1024):
                    migrations.code.setdefault("/".join(folders), ("pgroll", path))
            except Unreadable as error:
                if _LOGS.search(path) or _PGROLL.fullmatch(path) or declared.tool(path) == "liquibase":
                    migrations.unread[path] = error.reason
    declared.assign_files(migrations)
    _vendors(migrations)
    _one_tool(migrations)
    for home in [home for home in migrations.folders if home.dialect]:
        both = migrations.folders[home] + migrations.folders.get(home._replace(dialect=""), [])
        migrations.folders[home] = of_dialect(both, home.dialect)
    _marked_code(files, read, migrations)
    projects = {home.path: paths[0] for home, paths in migrations.folders.items() if paths and paths[0].endswith(".py")}
    for folder, (_, first) in list(migrations.code.items()):
        if code_markers.may_use_builder(first) and all(home.path != folder for home in migrations.folders):
            _add_builder_folder(folder, files, read, migrations, declared)
            projects[folder] = first
    if projects:
        from auditor.analysis.migrations.builders.projects import list_project_files, read_project

        project_files = list_project_files(all_files)
        settings.projects = {folder: read_project(first, project_files, read) for folder, first in projects.items()}
    return migrations


def _add_builder_folder(
    folder: str, files: list[str], read: Callable[[str], bytes], migrations: MigrationFiles, declared: Declarations
) -> None:
    """Move a folder from `code` to `folders` if one of its migrations uses a supported framework."""
    from auditor.analysis.migrations.builders.frameworks import defines_migration, find_framework

    paths = [path for path in files if path.startswith(folder) and path.rpartition("/")[0] == folder]
    paths = [path for path in paths if not is_test(path)]
    known = {path for path in paths if _language_by_path(path) or declared.language(path)}
    known.update(migrations.marked.get(folder, ()))
    if not all(path.endswith(code_markers.BUILDER_SUFFIXES) for path in known):
        return
    texts = {}
    for path in filter(code_markers.may_use_builder, paths):
        try:
            texts[path] = decode_text(read(path)).text
        except Unreadable as error:
            migrations.unread[path] = error.reason
    if is_home(folder):
        known.update(path for path in texts if re.search(r"\d{4}", path.rpartition("/")[2]))
    defined = {path for path, text in texts.items() if defines_migration(path, text)}
    if any(find_framework(path, texts[path]) for path in defined):
        migrations.folders[Home("code", folder)] = sorted(defined | (known & texts.keys()))
        del migrations.code[folder]
        migrations.marked.pop(folder, None)


def _may_matter(path: str) -> bool:
    """Return whether `find` can use a file without a declaration. Go files can be beside migrations of goose."""
    return needs_search(path) or path.endswith(".go") or is_settings_file(path.rpartition("/")[2])


def _is_candidate(path: str) -> bool:
    """Return whether `find` can recognize a file without a declaration, and without the markers of a library."""
    if path.endswith((".xml", ".yaml", ".yml", ".json")):
        return may_be_changelog(path)
    return path.endswith(".sql") or "versions" in path or bool(_language_by_path(path))


def _deciding_folders(folders: list[str], name: str) -> list[str]:
    """Return the folders whose names determine whether a file is run. For Flyway, these are only the parents of its
    migration folder, because Flyway also reads subfolders."""
    if "__" in name and _FLYWAY.fullmatch(name):
        for index, folder in enumerate(folders):
            if folder.lower() in HOMES:
                return folders[:index]
    return folders


def _one_tool(migrations: MigrationFiles) -> None:
    """Assign all files of a folder to the same tool. Files that clearly belong to a tool determine it for the others."""
    for tool, other_tool in (("goose", "flyway"), ("goose", "sql"), ("flyway", "sql")):
        for home in [home for home in migrations.folders if home.tool == tool]:
            migrations.folders[home] += migrations.folders.pop(home._replace(tool=other_tool), [])  # type: ignore[arg-type]


def _marked_code(files: list[str], read: Callable[[str], bytes], migrations: MigrationFiles) -> None:
    """Find the migrations in programming languages that only their content identifies."""
    homes = {home.path for home in migrations.folders if home.tool == "goose"}
    recognized = set(migrations.code)
    for path in files:
        folder = path.rpartition("/")[0]
        is_beside_goose = folder in homes and path.endswith(".go") and not is_test(path)
        if not (may_be_migration(path) or is_beside_goose):
            continue
        if folder in recognized or _BUILT_OR_NOT_RUN.intersection(folder.split("/")):
            continue
        try:
            if language := code_markers.marked_language(path, read(path)):
                migrations.code.setdefault(folder, (language, path))
                migrations.marked.setdefault(folder, []).append(path)
        except Unreadable as error:
            if is_beside_goose or mentions_migrations(path):
                migrations.unread[path] = error.reason


def _sql(path: str, folders: list[str], name: str, read: Callable[[str], bytes], migrations: MigrationFiles) -> None:
    """Add an SQL file to the folder and tool that it belongs to, if it is a migration."""
    folder = "/".join(folders)
    low = {parent.lower() for parent in folders}
    home = (
        bool(HOMES & low)
        or folder in migrations.settings.homes
        or _UP.fullmatch(name) is not None
        or _OWN_FOLDER.fullmatch(path) is not None
    )
    flyway = _FLYWAY.fullmatch(name) is not None
    counted = _NUMBERED.match(name) is not None or _delta(folders) > 0
    likely = bool(_LIKELY & low) and not _READS & low and counted
    try:
        data = as_utf8(read(path))
    except Unreadable as error:
        dump = _NO_MIGRATION.fullmatch(name) is not None or (not home and _DUMP.search(name) is not None)
        if (likely or home or flyway or _LOGS.search(path)) and not goes_back(path) and not dump:
            migrations.unread[path] = error.reason
        return
    suffix = dialect_of(name)
    if _GOOSE.search(data):
        migrations.folders[Home("goose", folder, suffix)].append(path)
    elif is_formatted(data):
        migrations.changelogs.append(path)
    elif goes_back(path):
        return
    elif flyway:
        migrations.folders[Home("flyway", _location(folders), suffix)].append(path)
    elif name in _PAIRED and folders and home:
        migrations.folders[Home("sql", "/".join(folders[:-1]), suffix)].append(path)
    elif _NO_MIGRATION.fullmatch(name):
        return
    elif home or likely or _MARKED.search(data):
        inner = _delta(folders)
        place = "/".join(folders[:-inner] if inner else folders)
        migrations.folders[Home("sql", place, suffix)].append(path)
        if not home and _MARKED.search(data) is None:
            migrations.guessed.add(place)


def goes_back(path: str) -> bool:
    """Return whether a file reverts a migration or contains seed data."""
    *folders, name = path.split("/")
    if _FLYWAY.fullmatch(name):
        return name.startswith("U") or bool(
            _BACK.intersection(folder.lower() for folder in _deciding_folders(folders, name))
        )
    return bool(_BACK.intersection(folder.lower() for folder in folders)) or _DOWN.fullmatch(name) is not None


def of_dialect(files: list[str], dialect: str) -> list[str]:
    """Return the files that a database with this dialect runs: the files for the dialect, and general files that have
    no version for it."""
    specific = {_SUFFIX.sub("", file) for file in files if dialect_of(file) == dialect}
    plain = [file for file in files if not dialect_of(file) and _PLAIN.sub("", file) not in specific]
    return sorted({file for file in files if dialect_of(file) == dialect} | set(plain))


def belongs(tool: Tool, suffix: str, path: str) -> bool:
    """Return whether a file can be a migration in a folder of a tool, based on its path."""
    name = path.rpartition("/")[2]
    if tool == "code":
        return (name.endswith((".py", ".rb")) or code_markers.may_use_builder(name)) and not name.startswith(
            ("__", ".")
        )
    if not name.endswith(".sql") or dialect_of(name) not in {suffix, ""} or (goes_back(path) and tool != "goose"):
        return False
    return _FLYWAY.fullmatch(name) is not None if tool == "flyway" else _NO_MIGRATION.fullmatch(name) is None


def dialect_of(name: str) -> str:
    """Return the dialect in the name of a file, "" if there is none."""
    match = _SUFFIX.search(name)
    return DIALECTS[match[1].lower()] if match is not None else ""


def dialect_in(path: str) -> str:
    """Return the dialect that the path of a folder names, "" if there is none. The innermost folder takes precedence."""
    return next((DIALECTS[folder] for folder in reversed(path.lower().split("/")) if folder in DIALECTS), "")


def _delta(folders: list[str]) -> int:
    """Return the number of inner folders whose names are versions, such as 1 for `delta/72` and `migrations/sqlite/0.2`.
    Their files belong to one sequence."""
    count = 0
    while count < len(folders) and _VERSION_FOLDER.fullmatch(folders[-1 - count]):
        count += 1
    outer = {folder.lower() for folder in folders[: len(folders) - count]}
    return count if outer & (HOMES | {"delta", "deltas"}) else 0


def _location(folders: list[str]) -> str:
    """Return the folder that is configured as the location for Flyway, which also reads subfolders."""
    for names in (HOMES, {"flyway"}, {"sql", "db"}):
        for index, folder in enumerate(folders):
            if folder.lower() in names:
                return "/".join(folders[: index + 1])
    return "/".join(folders)


def _vendors(migrations: MigrationFiles) -> None:
    """Separate Flyway folders for several databases, like `{vendor}` in Flyway's locations."""
    for home, paths in list(migrations.folders.items()):
        below = {path[len(home.path) :].strip("/").split("/")[0].lower() for path in paths}
        if home.tool == "flyway" and len(below & _VENDORS) > 1:
            del migrations.folders[home]
            for path in paths:
                migrations.folders[home._replace(path=path.rpartition("/")[0])].append(path)
