"""Find the changed files that an unrendered chart uses. Paths are relative to the root of the repository."""

import posixpath
import re
from collections.abc import Collection

from auditor.analysis.kubernetes.names import nodes
from auditor.analysis.kubernetes.values_names import is_named_like_values
from auditor.analysis.vocabulary.stages import names_production
from auditor.compare.check.changed_files import ChangedFiles, read_keys

_DEPENDENCY_LISTS = ("Chart.yaml", "Chart.lock", "requirements.yaml", "requirements.lock")
_WORD = re.compile(r"[\w.*/+-]+")


def find_chart_inputs(
    change: ChangedFiles, folder: str, values: Collection[str], *, only_dependencies: bool
) -> set[str]:
    """Return the changed files that affect what a chart renders. `values`: its further values files."""
    lists = {posixpath.join(folder, name) for name in _DEPENDENCY_LISTS}
    settings = change.changed & {*lists, *values, posixpath.join(folder, "values.yaml")}
    prefix = posixpath.join(folder, "")
    inside = (path.removeprefix(prefix) for path in change.changed if path.startswith(prefix))
    settings |= {prefix + path for path in inside if is_named_like_values(path) and names_production(path)}
    subfolders = ["charts/"] if only_dependencies else ["charts/", "files/", "templates/"]
    starts = tuple(posixpath.join(folder, name) for name in subfolders)
    declared = (part for path in lists for part in read_keys(change.new, path, ["dependencies"]) or ())
    texts = [node.text for part in declared if part is not None for node in nodes(part)]
    if not only_dependencies:
        local = (posixpath.join(folder, text.removeprefix("file://")) for text in texts if text.startswith("file://"))
        starts += tuple(f"{posixpath.normpath(path)}/{name}" for path in local for name in (*subfolders, "values.yaml"))
    elif settings:
        texts += [path.removeprefix(starts[0]) for path in change.new.files if path.startswith(starts)]
        names = {word.split("/")[0].split(".")[0] for text in texts for word in _WORD.findall(text)}
        keys = [*names, "global", "tags"]  # with the aliases and conditions
        settings = {path for path in settings if change.differs(path, ["dependencies"] if path in lists else keys)}
    return settings | {path for path in change.changed if path.startswith(starts) and not path.endswith("/.gitkeep")}
