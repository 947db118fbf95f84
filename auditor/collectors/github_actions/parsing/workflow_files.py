"""Find and parse the workflow files of a configured folder."""

from collections.abc import Mapping
from pathlib import Path

from msgspec import Struct

from auditor.collectors.github_actions import SUFFIXES, repository_folder
from auditor.collectors.github_actions.parsing.check_calls import check_calls
from auditor.collectors.github_actions.parsing.decode import decode
from auditor.collectors.github_actions.parsing.lockfile import NAME as LOCKFILE
from auditor.collectors.github_actions.parsing.lockfile import Lockfile, parse_lockfile
from auditor.collectors.github_actions.parsing.oversized import MAX_BYTES, find_oversized
from auditor.collectors.github_actions.parsing.workflow import WorkflowFile
from auditor.evidence.context import CollectContext, RepositoryRoot
from auditor.readers.text.document import Document
from auditor.readers.text.files import Unreadable
from auditor.readers.text.located import Diagnostic

GENERATED = ".lock.yml"
"""Suffix of the workflows that GitHub Agentic Workflows generates from a Markdown file."""


class WorkflowFiles(Struct):
    """The workflow files of one configured folder."""

    repository: RepositoryRoot
    root: Path
    """The folder that contains `.github`."""
    folder: str
    """The folder with the workflows, relative to `root`."""
    parsed: list[tuple[Document, WorkflowFile]] = []
    """The workflow files with their content."""
    unreadable: list[tuple[Path, str]] = []
    """Files that could not be read, with the reason."""
    oversized: dict[Path, str] = {}
    """Files that are not parsed because of a limit, with the reason."""
    lockfile: Lockfile | None = None

    def locked_actions(self, path: str) -> Mapping[str, str]:
        """Return the commits to which the lockfile pins the actions of a workflow, by `lock_key`."""
        return self.lockfile.locked_actions(path) if self.lockfile is not None else {}


def read_workflows(path: Path, context: CollectContext) -> WorkflowFiles:
    """Read the workflow files and the lockfile of a folder. GitHub does not read its subfolders."""
    root = repository_folder(path)
    files = WorkflowFiles(context.place_of(root), root, path.relative_to(root).as_posix())
    try:
        entries = sorted(path.iterdir())
    except OSError as error:
        files.unreadable.append((path, (error.strerror or str(error)).lower()))
        return files
    names = {entry.name for entry in entries}
    files.oversized = find_oversized([entry for entry in entries if entry.suffix in SUFFIXES], root)
    by_path: dict[str, WorkflowFile] = {}
    for entry in entries:
        try:
            if entry.name == LOCKFILE:
                files.lockfile = parse_lockfile(context.document(entry, within=root))
            elif entry.suffix in SUFFIXES and not entry.is_dir() and entry not in files.oversized:
                document, file = _read_workflow(entry, f"{files.folder}/{entry.name}", root, context)
                source = entry.name.removesuffix(GENERATED) + ".md"
                file.generated_from = source if entry.name.endswith(GENERATED) and source in names else ""
                files.parsed.append((document, file))
                by_path[f"{files.folder}/{entry.name}"] = file
        except Unreadable as error:
            files.unreadable.append((entry, error.reason))
    check_calls(by_path, {path.relative_to(root).as_posix() for path in dict(files.unreadable) | files.oversized})
    return files


def _read_workflow(entry: Path, path: str, root: Path, context: CollectContext) -> tuple[Document, WorkflowFile]:
    """Read one file. A file that GitHub rejects because of its type or size is not opened."""
    problem = ""
    if entry.is_symlink():
        problem = "the file is a symbolic link, which GitHub does not follow"
    elif entry.stat().st_size > MAX_BYTES:
        problem = f"the file is larger than {MAX_BYTES // 1024} KB, so GitHub starts no run"
    if not problem:
        document = context.document(entry, within=root)
        return document, decode(document, path)
    at = context.mention(entry, status=problem)
    return Document(at.source, context.uri(entry), b""), WorkflowFile(
        workflow=None, refused=[Diagnostic("invalid", problem, at)]
    )
