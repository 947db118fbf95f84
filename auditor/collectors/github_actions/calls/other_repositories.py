"""Read the workflows, actions and scripts of other repositories: from a checkout in the audit, otherwise from GitHub.

A checkout provides the version after `@`, or its work tree for the current branch. A folder without Git history
counts as every version, which the report lists as an assumption. Files from GitHub are cached by commit.
"""

from collections.abc import Callable
from contextlib import closing
from functools import partial
from typing import TYPE_CHECKING
from urllib.parse import quote

from auditor.analysis.steps.files.workspace import Workspace
from auditor.collectors.github_actions.parsing.workflow import DEFAULT_REF
from auditor.evidence.context import CollectContext, HostedFile, RepositoryRoot
from auditor.readers.text.document import Document
from auditor.readers.text.files import Unreadable
from auditor.words import clip

if TYPE_CHECKING:
    from auditor.readers.git.commits import Files
from collections.abc import Mapping
from typing import Any

from msgspec.structs import replace

from auditor.analysis.steps.files.workspace import join_path, parse_script
from auditor.collectors.github_actions import PIPELINES
from auditor.collectors.github_actions.parsing import lockfile
from auditor.collectors.github_actions.parsing.actions import FILES, decode_action
from auditor.collectors.github_actions.parsing.decode import decode
from auditor.collectors.github_actions.parsing.oversized import MAX_BYTES
from auditor.collectors.github_actions.parsing.workflow import Action, Revision, Workflow
from auditor.model.evidence import Assumed
from auditor.readers.shell.state import Script

type ReadFile = Callable[[str], Document | None]
"""Returns a file by its path in the repository, None if it does not exist. Raises Unreadable."""


class OtherRepositories:
    """The repositories that workflows refer to. Each file is parsed once."""

    def __init__(self, context: CollectContext) -> None:
        self._context = context
        self._results: dict[tuple[str, Revision, str], Any] = {}
        self.assumed: list[Assumed] = []
        """The references for which a folder without Git history was read."""

    def is_checked_out(self, revision: Revision) -> bool:
        """Return whether the audit contains a checkout of the repository."""
        return self._context.find_checkout(revision.repository) is not None

    def is_assumed(self, revision: Revision) -> bool:
        """Return whether the files of a repository come from a folder that may contain another version."""
        checkout = self._context.find_checkout(revision.repository)
        return checkout is not None and not has_history(checkout)

    def workflow(self, revision: Revision, path: str) -> Workflow:
        """Return a workflow that others can call. Raises Unreadable."""
        return self._read_once(self._read_workflow, revision, path)

    def action(self, revision: Revision, folder: str) -> Action:
        """Return the action in a folder. Raises Unreadable."""
        return self._read_once(self._read_action, revision, folder)

    def script(self, revision: Revision, path: str) -> Script | None:
        """Return a shell script or Makefile, None if there is none or it cannot be read."""
        try:
            return self._read_once(self._read_script, revision, path)
        except Unreadable:
            return None

    def locked_actions(self, revision: Revision, path: str) -> Mapping[str, str]:
        """Return the commits to which the lockfile of a checkout pins the actions of a workflow."""
        try:
            locked = self._read_once(self._read_lockfile, revision, "") if self.is_checked_out(revision) else None
        except Unreadable:
            return {}
        return locked.locked_actions(path) if locked is not None else {}

    def _read_once[T](self, read: Callable[[Revision, str], T], revision: Revision, path: str) -> T:
        """Return the result of the first call with these arguments, or raise its error."""
        key = (read.__name__, revision, path)
        if key not in self._results:
            try:
                self._results[key] = read(revision, path)
            except Unreadable as error:
                self._results[key] = error
        result: T | Unreadable = self._results[key]
        if isinstance(result, Unreadable):
            raise result.with_traceback(None)
        return result

    def _read_workflow(self, revision: Revision, path: str) -> Workflow:
        document = self._document(revision, path)
        if document is None:
            raise Unreadable("the file does not exist, or the repository cannot be read")
        file = decode(document, path)
        if file.workflow is None:
            raise Unreadable(f"GitHub rejects the file: {file.refused[0].message}" if file.refused else "it is empty")
        if file.workflow.trigger("workflow_call") is None:
            raise Unreadable("it has no `on.workflow_call`")
        return replace(file.workflow, origin=revision)

    def _read_action(self, revision: Revision, folder: str) -> Action:
        for name in FILES:
            path = join_path(folder, name)
            document = self._document(revision, path)
            if document is not None:
                return replace(decode_action(document, path), origin=revision)
        raise Unreadable(f"it has no file {FILES[0]}, or the repository cannot be read")

    def _read_script(self, revision: Revision, path: str) -> Script | None:
        document = self._document(revision, path)
        return parse_script(document, path) if document is not None else None

    def _read_lockfile(self, revision: Revision, _: str) -> lockfile.Lockfile | None:
        document = self._document(revision, f"{PIPELINES}/{lockfile.NAME}")
        return lockfile.parse_lockfile(document) if document is not None else None

    def _document(self, revision: Revision, path: str) -> Document | None:
        if ".." in path.split("/"):
            return None
        document = self._read_once(self._open, revision, "")(path)
        if document is not None and len(document.data) > MAX_BYTES:
            raise Unreadable(f"{path} is larger than {MAX_BYTES // 1024} KB")
        return document

    def _open(self, revision: Revision, _: str) -> ReadFile:
        """Return the files of a repository: from its checkout if this contains the version, otherwise from GitHub."""
        context = self._context
        checkout = context.find_checkout(revision.repository)
        if checkout is not None:
            try:
                files = _open_checkout(checkout, revision.ref, context)
            except Unreadable:
                if context.file_server is None:
                    raise
            else:
                if not has_history(checkout) and revision.ref not in {"main", "master", DEFAULT_REF}:
                    what = f"files of {revision.repository}@{revision.ref}"
                    value = f"the folder {context.uri(checkout.root)}, which has no Git history"
                    line = "to read this version, audit a clone of the repository"
                    self.assumed.append(
                        Assumed(
                            code="workflow.unversioned-checkout",
                            subject=f"{revision.repository}@{revision.ref}",
                            values=(context.uri(checkout.root),),
                            what=what,
                            value=value,
                            line=line,
                            line_type="edit",
                        )
                    )
                return files
        if context.file_server is None:
            hint = (
                f"To read it, set GITHUB_TOKEN and use the source `github`, or add a checkout of {revision.repository} to "
                "`sources.repository`."
            )
            raise Unreadable("it is in another repository", hint, "source")
        return partial(self._request, revision)

    def _request(self, revision: Revision, path: str) -> Document | None:
        context = self._context
        assert context.file_server is not None
        file = context.file_server.read(revision.repository, revision.ref, path, context)
        return context.hosted_document(file) if file is not None else None


def has_history(checkout: RepositoryRoot) -> bool:
    """Return whether a folder is the root of a Git repository. Otherwise, it contains only one version."""
    return (checkout.root / ".git").exists()


def _open_checkout(checkout: RepositoryRoot, ref: str, context: CollectContext) -> ReadFile:
    """Return the files of a branch, tag or commit. Those of the current branch come from the work tree, as in the rest of
    the audit. Raises Unreadable if the clone does not contain the reference."""
    from auditor.readers.git.commits import Commits

    work_tree = Workspace((checkout.root,), context).document
    if not has_history(checkout):
        return work_tree
    ref = checkout.default_branch or ref if ref == DEFAULT_REF else ref
    with closing(Commits(checkout.root)) as commits:
        commit = commits.resolve(f"refs/tags/{ref}")  # GitHub prefers a tag to a branch with the same name
        if not commit and commits.current_branch() == ref:
            return work_tree
        commit = commit or commits.resolve(f"refs/remotes/origin/{ref}") or commits.resolve(ref)
        if not commit:
            folder = context.uri(checkout.root)
            raise Unreadable(
                f"the clone in `{folder}` does not contain `{clip(ref)}`",
                f"Run `git fetch --tags origin` in `{folder}`.",
            )
        return partial(_read_file, checkout, commit, commits.files(commit), work_tree, context)


def _read_file(
    checkout: RepositoryRoot, commit: str, files: Files, work_tree: ReadFile, context: CollectContext, path: str
) -> Document | None:
    """Return a file of a commit. If the work tree contains the same text, findings point to that file."""
    from auditor.readers.git.commits import FILE, Commits

    entry = files.get(path)
    if entry is None:
        return None
    if entry.kind != FILE:
        raise Unreadable(f"{path} is a symbolic link or a submodule")
    with closing(Commits(checkout.root)) as commits:
        data = commits.content(entry.id)
    try:
        current = work_tree(path)
    except Unreadable:
        current = None
    if current is not None and current.data == data:
        return current
    page = f"https://{checkout.remote}/blob/{commit}/{quote(path)}" if checkout.remote else ""
    return context.hosted_document(HostedFile(checkout.name, commit, path, data, page))
