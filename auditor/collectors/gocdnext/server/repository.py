"""What Git contains about a project: the pipelines of the default branch and of earlier commits, and the authors."""

from collections import defaultdict
from collections.abc import Iterable, Iterator, Sequence
from datetime import datetime
from functools import cached_property
from pathlib import Path

from auditor.analysis.steps.files.workspace import Workspace
from auditor.collectors.gocdnext import Version, files, pipeline_files
from auditor.collectors.gocdnext.decode import decode
from auditor.collectors.gocdnext.server.definitions import Definition, Definitions
from auditor.collectors.gocdnext.server.missing import Missing, Once
from auditor.collectors.gocdnext.server.people import Account, Declarations, Writer
from auditor.collectors.gocdnext.starts import normalize_url
from auditor.evidence.context import CollectContext
from auditor.model.facts.hosting import UNKNOWN_ACCOUNT, Change
from auditor.model.ids import is_within
from auditor.readers.git.history import AuthoredCommit, History
from auditor.readers.text.document import Document
from auditor.readers.text.files import Unreadable


class Repository:
    """The checkout that contains a pipeline folder."""

    def __init__(self, path: Path, version: Version, context: CollectContext) -> None:
        folder = files.repository_folder(path)
        self.place = context.place_of(folder)
        self.name, self.default_branch = self.place.name, self.place.default_branch
        self.urls = {normalize_url(self.place.remote)} if self.place.remote else set()
        """The URLs of the repository. The project on the server can add one."""
        root = self.place.codeowners_root.absolute()
        self.config_path = path.absolute().relative_to(root).as_posix() if path.absolute().is_relative_to(root) else ""
        self._path, self._version, self._context = path, version, context
        self._unrecorded = context.separate()  # the collector of files records what it reads here
        self._workspace = Workspace(tuple(dict.fromkeys((folder, self.place.root, root))), self._unrecorded)
        self._parsed: dict[str, Definition] = {}
        self._merged: set[str] = set()
        self.history = Once(self._open_history)
        self.head = Once(self._find_head)
        """Returns the newest commit of the default branch."""
        self.pipelines = Once(self._read_default_branch)
        """Returns the pipelines of the default branch."""

    def _open_history(self) -> History:
        root = self.place.codeowners_root
        if not (root / ".git").exists():
            reason = f"{self.name} is not a Git clone, so its authors are unknown."
            raise Missing(reason, "Audit a clone with its history.", code="git.no-clone", values=(self.name,))
        try:
            return History(root)
        except Unreadable as error:
            raise Missing.in_git("The Git history", error) from None

    def _find_head(self) -> str:
        history, branch = self.history(), self.default_branch
        try:
            if history.current_branch() == branch or not branch:
                head = history.resolve("HEAD")
            else:
                head = history.resolve(f"refs/remotes/origin/{branch}") or history.resolve(f"refs/heads/{branch}")
        except Unreadable as error:
            raise Missing.in_git("The default branch", error) from None
        if not head:
            reason = f"This clone does not contain the branch `{branch}`."
            raise Missing(reason, f"Run `git fetch origin {branch}`.", code="git.missing-branch", values=(branch,))
        return head

    def contains(self, commit: str) -> bool:
        """Return whether the clone is known to contain a commit."""
        try:
            return self.history().contains(commit)
        except Missing, Unreadable:
            return False

    def parse(self, document: Document, path: str) -> Definition:
        """Return the pipeline in a document. Raises Unreadable."""
        file = decode(document.data, path, version=self._version, repositories=self.urls)
        if file.pipeline is None:
            raise Unreadable(f"{path} is not a valid pipeline file", "Correct it first (pipelines.honoured_keys).")
        return Definition(file.pipeline, document, self._version, self._workspace, self._context, self.name)

    def _read_default_branch(self) -> Definitions:
        try:
            if (self.place.codeowners_root / ".git").exists() and self.head() != self.history().resolve("HEAD"):
                return self._read_commit(self.head())
            found = files.read_pipeline_files(self._path, self._version, self._unrecorded)
            if found.unreadable or found.too_many:
                raise Unreadable(found.unreadable[0][1] if found.unreadable else "there are too many")
            return _by_name(self.parse(document, file.path) for document, file in found.parsed)
        except Unreadable as error:
            raise Missing.in_git("The pipeline files of the default branch", error) from None

    def _read_commit(self, commit: str) -> Definitions:
        history = self.history()
        blobs = history.files_at(commit, self.config_path)
        selected = pipeline_files.select_files(map(pipeline_files.Entry, blobs), self.config_path).read
        for path in selected:
            if blobs[path] + path not in self._parsed:
                self._parsed[blobs[path] + path] = self.parse(Document("", path, history.content(blobs[path])), path)
        return _by_name(self._parsed[blobs[path] + path] for path in selected)

    def reviewed_pipelines(self, commit: str, since: datetime) -> Definitions | None:
        """Return the pipelines that Git defined for a run of a commit. For a commit of another branch, these are the
        pipelines of the default branch. Return None if the history is missing. `since`: the time of most commits."""
        try:
            history = self.history()
            if not self._merged and not history.shallow:
                self._merged = {self.head(), *(entry.id for entry in history.between(self.head(), since=since))}
            is_merged = commit in self._merged or not history.between(commit, [self.head()])
            return self._read_commit(commit) if is_merged else self.pipelines()
        except Missing, Unreadable:
            return None

    def writers(self, commits: Sequence[AuthoredCommit]) -> list[Writer]:
        """Return each person who wrote one of the commits, according to Git and to the pull requests on GitHub."""
        declared = Declarations(self._context.scope)
        in_git = [
            Writer(Account(author.email, author.name), commit.id) for commit in commits for author in commit.authors
        ]
        writers = [*in_git, *self._pull_request_writers(commits, declared)]
        first = {writer.account: writer for writer in reversed(writers) if not declared.is_machine(writer.account)}
        return sorted(first.values(), key=lambda writer: (writer.account.id, writer.account.name))

    def _pull_request_writers(self, commits: Sequence[AuthoredCommit], declared: Declarations) -> Iterator[Writer]:
        """Yield the contributors of pull requests whom Git does not name, such as a person who only pushed."""
        emails: dict[str, set[str]] = defaultdict(set)
        logins: dict[str, dict[str, str]] = defaultdict(dict)
        changes = self._changes
        for commit in commits:
            if commit.id in changes:
                group, change = changes[commit.id]
                emails[group] |= {author.email for author in commit.authors}
                for login in change.accounts:
                    if login != UNKNOWN_ACCOUNT and not declared.is_machine(Account(login.lower())):
                        logins[group][login.lower()] = commit.id
        named = {login for group, names in logins.items() if len(names) <= len(emails[group]) for login in names}
        for names in logins.values():
            for login, commit_id in names.items():
                if login not in named or declared.declared_name(Account(login)):
                    yield Writer(Account(login), commit_id)

    @cached_property
    def _changes(self) -> dict[str, tuple[str, Change]]:
        """Return the changes that were read from GitHub by their commit, each with the ID of its pull request."""
        changes = self._context.changes
        own = {identity: changes[identity] for identity in changes if is_within(identity, self.name)}
        return {change.commit: (change.entered_with or identity, change) for identity, change in own.items()}


def _by_name(definitions: Iterable[Definition]) -> Definitions:
    return {definition.pipeline.name: definition for definition in definitions}
