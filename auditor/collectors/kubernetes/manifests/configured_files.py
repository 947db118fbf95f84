"""List the files that the paths and globs in `sources.kubernetes.manifests` stand for.

For example, `k8s/` stands for the YAML and JSON files and the kustomizations at any depth of this folder, and for the
files of Terraform and helmfile that may install charts. A file that is configured by name is listed whatever its type.
"""

import re
from collections.abc import Iterator
from pathlib import Path

from auditor.analysis.kubernetes.installation import is_helmfile, may_install_controller
from auditor.analysis.kubernetes.names import TESTS, is_kustomization
from auditor.analysis.kubernetes.objects import ManifestGap, Manifests
from auditor.collectors.kubernetes.manifests.chart_marks import installs_policy_chart
from auditor.evidence.context import CollectContext
from auditor.readers.folders import parents_of, walk
from auditor.readers.git.missing import missing_parts
from auditor.readers.text import files, globs
from auditor.readers.text.files import TERRAFORM

SUFFIXES = {".yaml", ".yml", ".json"}
_GLOB = re.compile(r"[*?\[]")


def list_configured_files(patterns: list[str], context: CollectContext, manifests: Manifests) -> list[Path]:
    """Return each file once, in the order of the patterns. Folders with a test of Kyverno or Chainsaw are omitted.

    A pattern without a match, and a folder that cannot be listed, each add a gap to `manifests.unread`.
    """
    paths: dict[Path, None] = {}  # an ordered set
    for pattern in patterns:
        matches = list(expand(pattern, context.root))
        if not matches:
            manifests.unread.append(_explain_missing_path(pattern, context.root))
        for match in matches:
            paths.update(dict.fromkeys(_list_files(match, context, manifests)))
    test_folders = {path.parent for path in paths if path.name in TESTS}
    return [path for path in paths if not is_in_folders(path, test_folders)]


def is_in_folders(path: Path, folders: set[Path]) -> bool:
    """Return whether one of the folders contains a path, at any depth."""
    return not folders.isdisjoint(parents_of(path))


def _explain_missing_path(pattern: str, root: Path) -> ManifestGap:
    """Return why a configured path or glob matches nothing. It can be in a part of the repository that is not checked
    out."""
    for missing_folder, reason in missing_parts(root):
        if (root / pattern).is_relative_to(missing_folder):
            return ManifestGap(
                f"`{pattern}` could not be read: {reason}", code="file.unreadable", values=(pattern,), whole_file=True
            )
    reason = f"{pattern} does not exist"
    hint = "Correct `sources.kubernetes.manifests`."
    return ManifestGap(reason, code="file.missing", values=(pattern,), hint=hint, hint_type="source", whole_file=True)


def _list_files(path: Path, context: CollectContext, manifests: Manifests) -> Iterator[Path]:
    """Yield a file itself, or the files in a folder that can declare objects."""
    if not path.is_dir():
        yield path
        return
    for entry in walk(path):
        if isinstance(entry, tuple):  # a folder that cannot be listed
            folder, reason = entry
            source = context.mention(folder, reason).source
            message = f"`{context.uri(folder)}` could not be read: {reason}"
            manifests.unread.append(
                ManifestGap(message, source, code="file.unreadable", values=(context.uri(folder),), whole_file=True)
            )
        elif entry.suffix in SUFFIXES or is_kustomization(entry) or _may_install_charts(entry, context):
            yield entry


def _may_install_charts(path: Path, context: CollectContext) -> bool:
    """Return whether a file is a template of helmfile, or Terraform may install an admission controller or policies."""
    if not path.name.endswith((*TERRAFORM, ".gotmpl")):
        return False
    try:
        data = files.read(path, root=context.root)
    except files.Unreadable:
        return True
    return (
        is_helmfile(data) or may_install_controller(data, path.name) or installs_policy_chart(data, path, context.root)
    )


def expand(pattern: str, root: Path) -> Iterator[Path]:
    """Return the existing paths that match a pattern. Invalid globs match nothing."""
    path = root / pattern
    if not _GLOB.search(pattern) or not globs.has_pattern(pattern, root):
        if path.exists() or path.is_symlink():
            yield path
        return
    try:
        relative = pattern.removeprefix("./")
        yield from sorted(root.glob(relative)) or globs.find(relative, root, hidden=True, recursive=True)
    except ValueError, NotImplementedError, OSError:
        return
