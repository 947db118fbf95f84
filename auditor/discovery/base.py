"""Interface for finding sources in a folder without `auditor.yaml`.

Each collector has a subclass of `Discovery`. All subclasses get each file once. If the files of a source have fixed
names, `owns` and `options` are sufficient.
"""

import re
from abc import ABC, abstractmethod
from collections.abc import Iterable, Mapping
from contextlib import suppress
from fnmatch import fnmatch
from functools import cache, cached_property
from os.path import lexists, normpath
from pathlib import Path

from auditor.analysis.production.mentions import UNDECLARED, Mentions
from auditor.analysis.vocabulary.stages import PRODUCTION_WORDS, STAGING_WORDS, names_production
from auditor.analysis.vocabulary.words import split_words
from auditor.model.configuration import Scope
from auditor.model.evidence import Assumed
from auditor.readers.folders import is_below, is_in_dependencies, parents_of
from auditor.readers.git.missing import submodule_names
from auditor.readers.git.placeholders import mark_search
from auditor.readers.text import files
from auditor.readers.text.yaml import Node, TextError, decode

MAX_FILE = 2 * 1024 * 1024
"""Maximum size of a file in bytes."""
MAX_KEPT = 16 * 1024 * 1024
"""Bytes of content that stay in memory during a search. Further files are read again if necessary."""
MANIFEST_SUFFIXES = frozenset({".yaml", ".yml", ".json"})
ENCRYPTED = b"\0GITCRYPT\0"
"""Beginning of files that git-crypt encrypts. They are treated as empty, because they contain secrets, not policies."""
NOT_LIVE = frozenset({"example", "examples", "sample", "samples", "test", "tests", "testdata", "fixtures", "hack"})
"""Folders with examples and tests. Their files are not in use, so they are omitted, and the report lists them."""
ARCHIVES = frozenset(
    (
        *("archive", "archives", "archived", "attic", "deprecated", "disabled", "graveyard"),
        *("obsolete", "old", "outdated", "retired", "trash", "unused"),
    )
)
"""Folders with outdated files, also with a leading dot or `_`. They are omitted in the same way."""
WORKFLOW_MARKS = re.compile(rb"helm|argocd|apiVersion:|\0")
"""Matches workflows that may deploy a chart or contain a manifest, and files in UTF-16."""
_DEPLOYMENTS = re.compile(
    r"(?i)k8s|kube|manifest|deploy|gitops|flux|argo|cluster|infra|helm|chart|kustom|polic|environ|platform|kyverno"
    r"|admission|cosign|sigstore|connaisseur|(?<![a-z])(?:envs?|ops|apps(?!/))(?![a-z])"
)
"""Matches paths and addresses of repositories that may contain manifests or charts."""
_OWNER = re.compile(r" (?:\w{1,20}://|\w{1,40}@)[^/: ]{1,200}[:/][^/ ]{1,200}/")
"""The host and owner in an address. They do not describe the content of a repository."""
_SETTING = re.compile(rb"[\w\"'][ \t]*[:={]")
"""A key with a value, which shows that a file is text although it has no valid encoding."""
_TEST_FOLDER = re.compile(r"(?i)(?<![a-z])tests?(?![a-z])")


class Tree:
    """A folder in which sources are searched for."""

    def __init__(
        self,
        root: Path,
        base: Path,
        scope: Scope = UNDECLARED,
        outside_charts: Iterable[Path] = (),
        chart_entries: Iterable[Node] = (),
    ) -> None:
        """Search in `root`. Paths in `sources` are relative to `base`. `scope`: what `auditor.yaml` declares.
        `outside_charts`: configured charts in other checkouts, which the files in `root` can deploy.
        `chart_entries`: the entries of `sources.helm.charts`."""
        self.chart_entries = list(chart_entries)
        self.root, self.base, self.scope, self.outside_charts = root, base, scope, list(outside_charts)
        self._root_parts = root.parts
        self.mentions = Mentions()
        self.repositories: set[Path] = set()
        """Folders that are repositories themselves."""
        self.checkouts: set[Path] = set()
        """The Git checkouts with possible sources, if the folder itself is not part of one."""
        self.deployed_by_others: set[Path] = set()
        """The absolute paths of the repositories with `deployed_by`. Their files do not show all that is deployed."""
        self.used: set[Path] = set()
        """Files and folders that other files in use refer to."""
        self.rendered: dict[Path, list[bytes]] = {}
        """Template of a chart -> the objects of Argo CD and Flux that it renders, unless for another environment."""
        self.assumed_empty: list[Path] = []
        """Files of other tools that a partial clone lacks."""
        self.kept_bytes = 0
        self.latest_file: tuple[str, bytes | None] = "", None
        """The relative path and the content of the last file that was read beyond MAX_KEPT."""
        self._submodules: dict[Path, str] | None = None
        self._has_git = cache(lambda folder: lexists(folder / ".git"))
        self._tests: set[Path] = set()
        self._unused_folders = {"": ""}
        self._test_data: dict[Path, set[str]] = {}

    def relative(self, path: Path) -> str:
        """Return a path as in `sources`."""
        return self.relative_path(path) if self.base is self.root else path.relative_to(self.base).as_posix()

    def relative_path(self, path: Path) -> str:
        """Return a path relative to the searched folder, for messages."""
        parts, depth = path.parts, len(self._root_parts)
        is_inside = len(parts) > depth and parts[:depth] == self._root_parts  # faster than `relative_to`
        return "/".join(parts[depth:]) if is_inside else path.relative_to(self.root).as_posix()

    def repository_of(self, path: Path) -> Path:
        """Return the checkout that contains a path if the searched folder only contains checkouts, otherwise this
        folder. Paths in files are relative to it."""
        if self._is_in_checkout:
            return self.root
        inside = [folder for folder in (path, *parents_of(path)) if is_below(folder, self.root)]
        return next(filter(self._has_git, reversed(inside)), self.root)

    @cached_property
    def _is_in_checkout(self) -> bool:
        return files.git_root(self.root) is not None

    def require_used_files(self) -> None:
        """Open the missing files to which a reference leads, so that a check requires them whatever their name is."""
        for path in self.used.intersection(self.assumed_empty):
            with suppress(files.Unreadable):
                files.read(path)

    def may_deploy(self, folder: Path) -> bool:
        """Return whether a folder that could not be listed may contain manifests or charts. For a submodule that is not
        checked out, its path and address show this."""
        if self._submodules is None:
            self._submodules = submodule_names(self.root)
        name = self._submodules.get(folder)
        if name is None:
            return True
        name = _OWNER.sub(" ", name)
        return bool(_DEPLOYMENTS.search(name) or (PRODUCTION_WORDS | STAGING_WORDS).intersection(split_words(name)))

    def in_use(self, path: Path) -> bool:
        """Return whether a file is outside examples, tests and archives, or a file in use refers to it. The name of a
        folder that is itself a source does not matter (`charts/archive`)."""
        folder, _, name = self.relative_path(path).rpartition("/")
        return path in self.used or not (
            name in NOT_LIVE
            or self.find_unused_folder(folder)
            or (self._tests and not self._tests.isdisjoint(parents_of(path)))
            or (self._test_data and any(fnmatch(path.name, name) for name in self._test_data.get(path.parent, ())))
        )

    def name_dependencies(self, paths: Iterable[Path]) -> str:
        """Return the text before "examples, tests and archives" in a message about these omitted paths."""
        return (
            "dependencies, " if any(is_in_dependencies(self.root, self.relative_path(path)) for path in paths) else ""
        )

    def find_unused_folder(self, folder: str) -> str:
        """Return the outermost folder with examples, tests or an archive in a relative path, "" if there is none."""
        if folder not in self._unused_folders:
            outer = self.find_unused_folder(folder.rpartition("/")[0])
            self._unused_folders[folder] = outer or (folder if self._has_excluded_name(folder) else "")
        return self._unused_folders[folder]

    def _has_excluded_name(self, folder: str) -> bool:
        """Return whether the last part of a relative path names dependencies, examples, tests or an archive."""
        name = folder.rpartition("/")[2]
        if name == "test":
            return not self._is_environment(self.root / folder)
        return name in NOT_LIVE or name.lstrip("._").lower() in ARCHIVES or is_in_dependencies(self.root, folder)

    def _is_environment(self, folder: Path) -> bool:
        """Return whether a folder `test` is an environment, because production has a folder beside it, or because it is
        an overlay of the base beside it."""
        try:
            others = [other.name for other in folder.parent.iterdir() if other.is_dir()]
        except OSError:
            others = []
        is_overlay = "base" in others or folder.parent.name == "overlays"
        return any(map(names_production, others)) or (is_overlay and (folder / "kustomization.yaml").is_file())

    def add_test(self, test: Path, data_files: Iterable[str]) -> None:
        """Exclude a test: its folder, the parent folders that are named after tests, and the files that it compares a
        system with."""
        self._tests.update(
            folder
            for folder in test.parents
            if folder == test.parent or (self.root in folder.parents and _TEST_FOLDER.search(folder.name))
        )
        for name in data_files:
            file = Path(normpath(test.parent / name))
            self._test_data.setdefault(file.parent, set()).add(file.name)


class File:
    """A file in the searched folder. `owners` are the discoveries that recognize it by its name."""

    def __init__(self, tree: Tree, folder: Path, name: str, relative: str, *, is_link: bool = False) -> None:
        self.folder, self.name = folder, name
        self.suffix = name[dot:] if (dot := name.rfind(".")) > 0 else ""
        self.relative = relative
        """Its path from the searched folder."""
        self.owners: tuple[Discovery, ...] = ()
        self.skipped_folder = ""
        """The relative path of the examples, tests or archive that contain the file, if no reference leads there.
        Discoveries then avoid opening it."""
        self._tree, self._is_link = tree, is_link
        self._data: bytes | None = None
        self._is_kept = False

    @cached_property
    def path(self) -> Path:
        return self.folder / self.name

    @property
    def data(self) -> bytes | None:
        """Content of the file in UTF-8. None if it cannot be read."""
        if self._is_kept:
            return self._data
        tree = self._tree
        if tree.kept_bytes < MAX_KEPT:
            self._data, self._is_kept = self._read(), True
            tree.kept_bytes += len(self._data or b"")
            return self._data
        if tree.latest_file[0] != self.relative:
            tree.latest_file = self.relative, self._read()
        return tree.latest_file[1]

    def contains(self, marks: Iterable[bytes]) -> bool:
        """Return whether the file contains one of these texts. Its beginning counts as a line break."""
        return any(map((b"\n" + (self.data or b"")).__contains__, marks))

    def _track_summary(self) -> bool:
        """Track only the summary of a kustomization, so that `auditor check` need not search the folder again for a new
        version of an image. Return False for other files."""
        if self.name != "kustomization.yaml" or self._is_link or self.owners or not files.is_tracking_opened_files():
            return False
        from auditor.analysis.kubernetes.image_versions import summarize_for_discovery

        files.add_opened({summarize_for_discovery})
        return True

    def _read(self) -> bytes | None:
        root = self._tree.root if self._is_link else None  # a walk follows no links to folders
        path = f"{str(self.folder).rstrip('/')}/{self.name}"
        try:
            data = files.read(path, root=root, limit=MAX_FILE, is_tracked=not self._track_summary())
        except files.Unreadable as error:
            if not mark_search(error, self.relative, "sources"):
                return None
            self._tree.assumed_empty.append(self.path)
            return b""
        if data.startswith(ENCRYPTED):
            return b""
        try:
            return data if data.isascii() else decode(data).encode()
        except TextError, UnicodeEncodeError:
            return data if _SETTING.search(data) else None

    @property
    def data_unless_plain_workflow(self) -> bytes:
        """`data`, but empty for a workflow of the searched folder without WORKFLOW_MARKS. Such a file does not count as
        opened, so that `auditor check` need not search the folder again if it changes."""
        if self.owners and self.relative == f".github/workflows/{self.name}":
            files.add_opened({_is_workflow_with_marks})
            with suppress(files.Unreadable):
                data = files.read(self.path, root=self._tree.root, limit=MAX_FILE, is_tracked=self._is_link)
                if not WORKFLOW_MARKS.search(data):
                    return b""
        return self.data or b""

    @cached_property
    def passed_over(self) -> bool:
        """Return whether the file is a link or too large for a configuration file. If it cannot be read, it is then no
        gap."""
        try:
            return self.path.is_symlink() or self.path.stat().st_size > MAX_FILE
        except OSError:
            return False


def _is_workflow_with_marks(path: Path, data: bytes) -> bool:
    """See `files.Summary`."""
    return path.parent.name == "workflows" and WORKFLOW_MARKS.search(data) is not None


class Discovery:
    """Finds the sources of one collector. `see` gets all files in order, `leads_to` returns the files that they refer
    to, and `sources` returns the options for `auditor.yaml`."""

    comments: tuple[str, ...] = ()
    """Comment lines above the source in a new `auditor.yaml`."""
    defaults: Mapping[str, str] = {}
    """Options that each entry has in addition to its `path`."""

    def __init__(self, tree: Tree) -> None:
        self.tree = tree
        self.found: list[Path] = []
        """Files and folders that the collector reads. After `settle`, only those in use."""
        self.left_out: list[Path] = []
        """Files and folders that are not in use."""
        self.skipped: list[File] = []
        """Files in skipped folders whose content `see` would need."""
        self.lists_unread_folders = False
        """Whether `left_out` contains folders only because of the names in them."""

    def owns(self, path: Path) -> bool:
        """Return whether a file, or a folder that cannot be listed, belongs to this source according to its name."""
        return False

    def owns_file(self, file: File) -> bool:
        """Return `owns` for a listed file. Override this method instead to avoid the cost of a `Path` for each file."""
        return type(self).owns is not Discovery.owns and self.owns(file.path)

    def options(self, paths: list[str]) -> object:
        """Return the options that read these paths, or a list of options for several entries."""
        options = [{"path": path, **self.defaults} for path in paths]
        return options[0] if len(options) == 1 else options

    def initial_sources(self) -> object:
        """Return `sources` as `auditor init` writes them."""
        return self.sources()

    def see(self, file: File) -> None:
        """Check a file. Its content is read on first use, and shared by all collectors."""
        if self in file.owners:
            self.found.append(file.path)

    def add_unlisted_folder(self, folder: File, *, bounded: bool) -> None:
        """Add a folder whose files cannot be listed. `bounded` means that it contains more files than the limit."""
        if self in folder.owners:
            self.found.append(folder.path)

    def see_entered(self) -> None:
        """Check the files in `skipped` to whose folders a reference has led."""
        skipped, self.skipped = self.skipped, []
        for file in skipped:
            if file.skipped_folder:
                self.skipped.append(file)
            else:
                self.see(file)

    def leads_to(self) -> Iterable[Path]:
        """Return the files and folders that the files in use refer to. It is called again until there are no new
        ones."""
        return ()

    def in_use(self, path: Path) -> bool:
        """Return whether to read a path that was found."""
        return self.tree.in_use(path)

    def settle(self) -> None:
        """Separate files in use from examples, tests and archives."""
        self.left_out = sorted(path for path in self.found if not self.in_use(path))
        left_out = set(self.left_out)
        self.found = [path for path in self.found if path not in left_out]

    def list_skipped_folders(self) -> None:
        """Add the folders of `skipped` to `left_out`, in place of their files."""
        folders = {self.tree.root / name for name in {file.skipped_folder for file in self.skipped}}
        self.lists_unread_folders = bool(folders)
        self.left_out = sorted(folders.union(path for path in self.left_out if folders.isdisjoint(parents_of(path))))

    def repositories(self) -> Iterable[Path]:
        """Return the repositories of the files that were found."""
        return [self.tree.root] if self.found else []

    def sources(self) -> object:
        """Return the options that read all files in use, or a list of options for several entries. None if there are no
        files."""
        return self.options([self.tree.relative(path) for path in sorted(self.found)]) if self.found else None

    def complete(self, options: Node) -> Node:
        """Return options from `auditor.yaml`, which may be invalid, with what the files in the folder add to them."""
        return options

    def notes(self) -> Iterable[Assumed]:
        """Return assumptions that were made during the search."""
        return ()

    def incomplete(self) -> bool:
        """Return whether a file that may define what counts as production could not be read."""
        return False


class Presence(Discovery, ABC):
    """Stands for a slow discovery. If a file indicates its source, that discovery is loaded and gets all files."""

    is_present = False

    @abstractmethod
    def is_indicated_by(self, file: File) -> bool:
        """Return whether the discovery may find something, or change the tree, because of a file."""

    @abstractmethod
    def load(self) -> Discovery:
        """Import and return the discovery."""

    def see(self, file: File) -> None:
        self.is_present = self.is_present or self.is_indicated_by(file)

    def add_unlisted_folder(self, folder: File, *, bounded: bool) -> None:
        """Ignore folders that cannot be listed."""
