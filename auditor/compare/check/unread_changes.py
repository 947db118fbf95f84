"""Changed files that affect releases, but that `auditor` cannot evaluate. A comparison without differences would
otherwise look as if they were harmless."""

from collections.abc import Iterable, Iterator
from pathlib import Path, PurePosixPath

from auditor.analysis.migrations.finding import goes_back
from auditor.analysis.scope.services import names_system
from auditor.compare.check.edited_jobs import may_affect_job
from auditor.compare.check.renames import Moves, join_path
from auditor.compare.check.unknown_files import UnknownFiles, list_confirmed_gaps
from auditor.discovery import unsupported_ci
from auditor.discovery.base import NOT_LIVE
from auditor.discovery.platforms import find_platforms
from auditor.model.control import PEOPLE_CONTROL
from auditor.model.evidence import Unsupported
from auditor.model.report import Report
from auditor.policy.verdict import affects_exit_code
from auditor.readers.git import submodules

MIGRATIONS = "database migration"
SUBMODULE = "submodule"
UNREAD_BASE = "its Kustomize base is not checked out"
UNKNOWN_JOB = "a job with unknown effects"
UNKNOWN_RESULTS = "unknown results"
_FOLDERS = frozenset({"migration", "migrations", "migrate", "changelog", "changelogs", "changesets"})
_SUFFIXES = frozenset(
    (
        *(".sql", ".py", ".rb", ".cs", ".fs", ".vb", ".js", ".mjs", ".cjs", ".ts", ".mts", ".java", ".kt", ".kts"),
        *(".groovy", ".scala", ".clj", ".go", ".rs", ".php", ".ex", ".exs", ".pl", ".hs", ".swift", ".dart", ".xml"),
    )
)


def find(
    before: Report, after: Report, moves: Moves, subfolder: Path, unknown: UnknownFiles, tops: Iterable[Path]
) -> list[Unsupported]:
    """Return the changed files of products that are not supported, changed pipelines that may deploy in an unknown way,
    and changed submodules and new migrations that were not read. `subfolder`: folder of the configuration, relative to
    the root of the repository. `unknown`: other changed files with unknown results. `tops`: the checkouts of both
    sides."""
    files_by_product: dict[str, set[str]] = {}
    declared = _files_of_other_systems(after, tops, subfolder)
    for product, path in (*_unsupported_files(before, subfolder), *_unsupported_files(after, subfolder), *declared):
        if path in moves.changed:
            files_by_product.setdefault(product, set()).add(path)
    for path, _ in _find_edited_unknown_jobs(after, moves, subfolder):
        files_by_product.setdefault(UNKNOWN_JOB, set()).add(path)
    for path in submodules.list_changed(moves.old, moves.new):
        if Path(path).is_relative_to(subfolder):
            files_by_product.setdefault(SUBMODULE, set()).add(path)
    if unknown.without_base:
        files_by_product[UNREAD_BASE] = unknown.without_base
    listed = {path for paths in files_by_product.values() for path in paths}
    for path in _unread_migrations(after, moves, subfolder):
        if path not in listed:
            files_by_product.setdefault(MIGRATIONS, set()).add(path)
    if others := unknown.paths.keys() - listed - files_by_product.get(MIGRATIONS, set()):
        files_by_product[UNKNOWN_RESULTS] = others
    return [Unsupported(product=product, files=sorted(paths)) for product, paths in files_by_product.items()]


def list_unknown_pipelines(unread: Iterable[Unsupported], report: Report) -> list[Path]:
    """Return the files of `unread` that can open a path to production. The other files describe what runs there, as
    code does, or have unknown results of their own."""
    if not affects_exit_code(PEOPLE_CONTROL, report, is_unknown=True):
        return []
    entries = (entry for entry in unread if entry.product in {*unsupported_ci.PRODUCTS, UNKNOWN_JOB})
    return list(dict.fromkeys(Path(file) for entry in entries for file in entry.files))


def list_gaps(
    unread: list[Unsupported], report: Report, moves: Moves, subfolder: Path, by_file: dict[str, int]
) -> list[int]:
    """Return the numbers of the gaps that explain `unread`. `by_file`: the gaps of the files with unknown results."""
    gaps = by_file | dict(_find_edited_unknown_jobs(report, moves, subfolder)) if unread else {}
    entries = (entry for entry in unread if entry.product in {UNKNOWN_RESULTS, UNKNOWN_JOB})
    return list(dict.fromkeys(gaps[path] for entry in entries for path in entry.files if path in gaps))


def _unsupported_files(report: Report, subfolder: Path) -> Iterator[tuple[str, str]]:
    """Yield the product and the path of each file that is not supported. Paths are relative to the root of the
    repository."""
    for entry in report.unsupported:
        for file in entry.files:
            yield entry.product, join_path(subfolder, file)


def _files_of_other_systems(report: Report, tops: Iterable[Path], subfolder: Path) -> Iterator[tuple[str, str]]:
    """Yield the product and the path of each file of a system that deploys a service, such as `.circleci/config.yml`."""
    names = {system.name for service in report.services.values() for system in service.deployed_by or ()}
    for top in tops if names else ():
        for product, files in find_platforms(top / subfolder):
            if any(names_system(name, product) for name in names):
                yield from ((product, join_path(subfolder, file)) for file in files)


def _find_edited_unknown_jobs(report: Report, moves: Moves, subfolder: Path) -> Iterator[tuple[str, int]]:
    """Yield the file and the gap of each edited job whose deployments are unknown, such as the call of an unread
    workflow."""
    confirmed = list_confirmed_gaps(report)
    for number, gap in enumerate(report.gaps):
        if gap.kind in {"job.releases", "job.touches"} and gap.source in report.sources and number not in confirmed:
            source = report.sources[gap.source]
            path = join_path(subfolder, source.uri)
            if path in moves.changed and (
                source.collector != "github_actions" or may_affect_job(moves, path, gap.line)
            ):
                yield path, number


def _unread_migrations(report: Report, moves: Moves, subfolder: Path) -> Iterator[str]:
    """Yield the new files in folders for migrations that no collector read, except those that revert a migration."""
    read = {join_path(subfolder, source.uri) for source in report.sources.values() if source.sha256}
    for path in sorted(moves.new.files.keys() - moves.old.files.keys() - set(moves.files.values()) - read):
        file = PurePosixPath(path)
        folders = {folder.lower() for folder in file.parts[:-1]}
        if (
            not folders.isdisjoint(_FOLDERS)
            and folders.isdisjoint(NOT_LIVE)
            and file.suffix.lower() in _SUFFIXES
            and not file.stem.startswith("_")
            and not goes_back(path)
            and file.is_relative_to(subfolder.as_posix())
        ):
            yield path
