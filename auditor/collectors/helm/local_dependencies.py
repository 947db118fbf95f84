"""Dependencies from another folder of the repository (`repository: file://../common`). Helm copies them into charts/
before it deploys the chart."""

from collections.abc import Sequence
from fnmatch import fnmatchcase
from os.path import normpath
from pathlib import Path

from auditor.collectors.helm import chart as charts
from auditor.collectors.helm import dependencies
from auditor.collectors.helm.chart import MAX_FILES, MAX_TOTAL_SIZE, ChartFiles
from auditor.readers.text.files import Unreadable
from auditor.readers.text.version_ranges import satisfies

SCHEME = "file://"
IGNORE_FILE = ".helmignore"
type LoadedCharts = dict[Path, ChartFiles | Unreadable]


def add_local_dependencies(chart: ChartFiles, repository: Path) -> dict[str, str]:
    """Add missing dependencies from other folders to the chart. Return the error of each one that cannot be used, by
    name. Raises Unreadable like `find_missing`."""
    return _add_dependencies(chart, repository, (), {})


def _add_dependencies(
    chart: ChartFiles, repository: Path, parents: Sequence[Path], loaded_charts: LoadedCharts
) -> dict[str, str]:
    missing = set(dependencies.find_missing(chart))
    loaded_by_name: dict[str, dict[Path, ChartFiles]] = {}
    errors: dict[str, str] = {}
    for name, version, location in dependencies.list_declared(chart):
        if name not in missing:
            continue
        if not location.startswith(SCHEME):
            missing.discard(name)  # the dependency with this name is not in the repository
            continue
        folder = Path(normpath(chart.folder / location.removeprefix(SCHEME)))
        try:
            dependency = _load_dependency(folder, repository, (*parents, chart.folder), loaded_charts)
            if dependency.name != name:
                raise Unreadable(f"it contains the chart `{dependency.name}`")
            if not satisfies(dependency.version, version):
                raise Unreadable(f"its version is {dependency.version}, but `{version}` is required")
            loaded_by_name.setdefault(name, {})[folder] = dependency
        except Unreadable as error:
            errors.setdefault(name, f"{location}: {error.reason}")
    for name in sorted(missing & loaded_by_name.keys() - errors.keys()):
        for folder, dependency in loaded_by_name[name].items():
            _add_subchart(dependency, chart, f"charts/{folder.name}-{len(chart.dependency_folders)}/")
    return errors


def _load_dependency(
    folder: Path, repository: Path, parents: Sequence[Path], loaded_charts: LoadedCharts
) -> ChartFiles:
    """Load the chart in a folder with its own dependencies. Raises Unreadable if something is missing."""
    if folder not in loaded_charts:
        try:
            if folder in parents:
                raise Unreadable("it depends on itself")
            if not folder.resolve().is_relative_to(repository.resolve()):
                raise Unreadable("it is outside the repository")
            chart = charts.load(folder)
            _drop_ignored_files(chart)
            errors = _add_dependencies(chart, repository, parents, loaded_charts)
            if missing := dependencies.find_missing(chart):
                raise Unreadable(errors.get(missing[0], f"its dependency `{missing[0]}` is not in charts/"))
            loaded_charts[folder] = chart
        except Unreadable as error:
            loaded_charts[folder] = error
    result = loaded_charts[folder]
    if isinstance(result, Unreadable):
        raise result
    return result


def _add_subchart(dependency: ChartFiles, chart: ChartFiles, prefix: str) -> None:
    """Add the files of a dependency below `prefix`. Raises Unreadable if the chart becomes too large."""
    chart.files |= {prefix + path: data for path, data in dependency.files.items()}
    chart.vendored |= {prefix + path: data for path, data in dependency.vendored.items()}
    chart.dependency_folders |= {prefix: dependency.folder} | {
        prefix + path: folder for path, folder in dependency.dependency_folders.items()
    }
    if len(chart.files) > MAX_FILES or sum(map(len, chart.files.values())) > MAX_TOTAL_SIZE:
        raise Unreadable(
            f"with its dependencies, it has more than {MAX_FILES} files or {MAX_TOTAL_SIZE // 1024 // 1024} MiB"
        )


def _drop_ignored_files(chart: ChartFiles) -> None:
    """Remove the files that Helm does not copy. Raises Unreadable for rules with `!` or `**`, because versions of Helm
    interpret them differently."""
    # upstream: helm/helm pkg/ignore/rules.go, since 3.0
    lines = chart.files.get(IGNORE_FILE, b"").decode("utf-8-sig", "replace").splitlines()
    rules = ["templates/.?*", *(line.strip() for line in lines if line.strip() and not line.strip().startswith("#"))]
    if unsupported := next((rule for rule in rules if rule.startswith("!") or "**" in rule), ""):
        raise Unreadable(f"{IGNORE_FILE} contains the unsupported rule `{unsupported}`")
    for files in (chart.files, chart.vendored):
        for path in [path for path in files if any(_is_ignored(path.partition("!")[0], rule) for rule in rules)]:
            del files[path]


def _is_ignored(path: str, rule: str) -> bool:
    """Return whether a rule of .helmignore matches the file or one of its folders."""
    parts, rule_parts = path.split("/"), rule.strip("/").split("/")
    is_anchored = "/" in rule.rstrip("/")
    for end in range(1, len(parts) + (not rule.endswith("/"))):
        current = parts[:end] if is_anchored else parts[end - 1 : end]
        if len(current) == len(rule_parts) and all(map(fnmatchcase, current, rule_parts)):
            return True
    return False
