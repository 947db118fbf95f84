"""Read repositories without a checkout from archives that a server creates.

Each archive is unpacked, audited like a folder without `auditor.yaml`, and deleted. Some files are kept until all
repositories are read, because collectors evaluate them together, such as the manifests of a cluster.
"""

import contextlib
import json
import logging
import os
import shutil
import tempfile
from collections.abc import Iterator
from fnmatch import fnmatchcase
from functools import partial
from pathlib import Path
from typing import Any

import msgspec
from msgspec import Struct

from auditor import collectors, config
from auditor.analysis.production.mentions import UNDECLARED, Mentions, remove_guesses
from auditor.analysis.scope.services import get_entry
from auditor.collect import archive_workers, packed_folders
from auditor.collect.archive_workers import KnownFiles
from auditor.collect.discover import DiscoveryResult, notes, sources
from auditor.collect.repositories import find_repositories
from auditor.collect.runner import EvidenceBuilder, Task, create_tasks
from auditor.collectors import Collector
from auditor.discovery import unsupported_ci
from auditor.evidence.collected import Archive
from auditor.evidence.context import CollectContext, RepositoryRoot
from auditor.model.evidence import Assumed, assume_setting
from auditor.model.facts.pipelines import Job
from auditor.model.ids import join_id, local_name, prefixes
from auditor.readers.git.remotes import repository_key
from auditor.readers.text import files
from auditor.readers.text.files import Unreadable
from auditor.words import list_cited
from auditor.workers import Workers

log = logging.getLogger("auditor")


def file_collectors() -> dict[str, Collector]:
    """Return the collectors that can read files, by name. If an archive is unreadable, each of them has a gap."""
    return {name: collector for name, collector in collectors.load_all().items() if collector.discover is not None}


def settle_scope(context: CollectContext, gathered: EvidenceBuilder, workers: Workers) -> CollectContext:
    """Return the context with the production names that the files of all archives use.

    They replace the usual names where `auditor.yaml` configures no namespaces or no environments.
    """
    scope = context.scope
    unconfigured = [name for name in ("namespaces", "environments") if f"production.{name}" not in scope.places]
    if not unconfigured or not gathered.archives:
        return context
    mentions = Mentions()
    results = archive_workers.process(_mentions, gathered.archives, context, workers)
    for archive, result in zip(gathered.archives, results, strict=True):
        try:
            mentions.merge(_mentions(context, archive) if result is None else result)
        except Exception:  # `read` reports the same error as a gap
            log.debug("names in %s", archive.name, exc_info=True)
    production = mentions.assume_production([], whole=False)
    assumed_names = {
        "namespaces": list(
            dict.fromkeys([*production.namespaces, *(scope.running.namespaces if scope.running else ())])
        ),
        "environments": sorted({*scope.production.environments, *production.environments}),
    }  # GitHub's environments were selected by the usual names
    changed = {name: assumed_names[name] for name in unconfigured}
    stage = scope.stage if any(name.startswith("stage") for name in scope.places) else mentions.assume_staging()
    changed_stage = {
        name: getattr(stage, name) for name in assumed_names if getattr(stage, name) != getattr(scope.stage, name)
    }
    for part, values in (("production", changed), ("stage", changed_stage)):
        for name, value in values.items():
            gathered.assumed.append(assume_setting(f"scope.{part}.{name}", json.dumps(value)))
    production = msgspec.structs.replace(scope.production, **changed)
    return msgspec.structs.replace(context, scope=msgspec.structs.replace(scope, production=production, stage=stage))


def _mentions(audit: CollectContext, archive: Archive) -> Mentions:
    """Return the names of environments in the files of a repository. Raises Unreadable."""
    with tempfile.TemporaryDirectory(prefix="auditor-") as name:
        folder = Path(name).resolve() / "names"
        folder.mkdir()
        archive.unpack(folder)
        result = DiscoveryResult(folder, folder.parent)
        tasks = create_tasks(config.from_sources(folder.parent, sources(result), UNDECLARED))
        context = CollectContext(folder.parent, "", UNDECLARED, find_repositories(folder.parent, archive.name, []))
        result.tree.mentions.add_jobs(
            remove_guesses(join_id(archive.name, local_name(item[0])), item[1], audit.scope)
            for task in tasks
            if "job" in task.collector.KINDS
            for item in task.collector.collect(task.options, context)
            if isinstance(item, tuple) and isinstance(item[1], Job)
        )
        return result.tree.mentions


def read(context: CollectContext, gathered: EvidenceBuilder, tasks: list[Task], workers: Workers) -> list[Task]:
    """Read the files of all archives. `tasks`: those in the configuration. Return the tasks that this took. Raises
    WorkerError."""
    done: dict[str, Task] = {}
    if context.file_server is not None:
        context = msgspec.structs.replace(context, file_server=KnownFiles(context.file_server))
    checkouts = {repository_key(place.remote): place for place in reversed(context.places)}
    archives = list(_for_workers(gathered.archives, context.places))
    with tempfile.TemporaryDirectory(prefix="auditor-") as name:
        trees = UnpackedRepositories(Path(name).resolve() / "files", context, gathered, tasks)
        trees.base.mkdir()
        outputs = archive_workers.process(
            partial(_read_separately, [*trees.configured.items()], gathered.tags), archives, context, workers
        )
        for number, (archive, output) in enumerate(zip(archives, outputs, strict=True), 1):
            context.progress(f"files of {archive.name}, {number} of {len(gathered.archives)}")
            if (checkout := checkouts.get(repository_key(archive.remote))) is not None:
                what, folder = f"files of {archive.name}", context.uri(checkout.root)
                line = "to read them from GitHub, remove this folder from the sources"
                value = f"the checkout in {folder}"
                code = "archive.replaced-by-checkout"
                assumed = Assumed(code=code, subject=archive.name, values=(folder,), what=what, value=value, line=line)
                gathered.assumed.append(msgspec.structs.replace(assumed, line_type="edit"))
                continue
            try:
                done |= trees.read_repository(archive) if output is None else trees.add(output)
            except Exception as error:  # an internal error does not prevent reading the other repositories
                log.debug("files of %s", archive.name, exc_info=True)
                reason = f"internal error while reading its files ({type(error).__name__})"
                failure = Unreadable(reason, "Run the command again with `-vv` and report the output.")
                done |= trees.add_gaps(archive, failure)
        done |= trees.read_joint_sources()
    return list(done.values())


def _for_workers(archives: list[Archive], places: list[RepositoryRoot]) -> Iterator[Archive]:
    """Yield the archives. Those that share their name or remote with another repository get no `download`, because
    their facts depend on that repository."""
    remotes = {repository_key(place.remote) for place in places}
    names = {prefix for place in places for prefix in prefixes(place.name)}
    for archive in archives:
        is_shared = archive.name in names or repository_key(archive.remote) in remotes
        yield msgspec.structs.replace(archive, download=None) if is_shared else archive
        names.add(archive.name)


class Output(Struct, frozen=True):
    """What a worker read in one archive."""

    gathered: EvidenceBuilder
    tasks: list[tuple[str, Any]]
    joint: dict[str, list[object]]
    pages: dict[str, str]
    kept_files: packed_folders.Packed


def _read_separately(
    configured: list[tuple[str, Any]], tags: dict[str, Any], context: CollectContext, archive: Archive
) -> Output | None:
    """Read one archive on a worker. Return None after an internal error."""
    gathered = EvidenceBuilder(tags=tags)
    with tempfile.TemporaryDirectory(prefix="auditor-") as name:
        trees = UnpackedRepositories(Path(name).resolve() / "files", context, gathered, _load_tasks(configured))
        tasks = [(task.name, task.options) for task in trees.read_repository(archive).values()]
        gathered.tags = {}
        kept_files = packed_folders.pack(trees.base)
    return None if gathered.stopped else Output(gathered, tasks, trees.joint, trees.pages, kept_files)


def _load_tasks(named: list[tuple[str, Any]]) -> list[Task]:
    return [Task(collectors.load(name), options) for name, options in named]


class UnpackedRepositories:
    """The unpacked files of all archives, in folders named NAME@COMMIT below `base`.

    `configured`: the tasks of `auditor.yaml`.
    """

    def __init__(self, base: Path, context: CollectContext, gathered: EvidenceBuilder, configured: list[Task]) -> None:
        self.base, self.context, self.gathered = base, context, gathered
        self.configured = {task.name: task.options for task in configured}
        self.declared = frozenset(task.name for task in configured if task.collector.JOINT)
        """The collectors that read the files of all repositories together and for which `auditor.yaml` configures
        files. They do not read archives."""
        self.joint: dict[str, list[object]] = {}
        """The options by which such a collector reads the files of each repository."""
        self.pages: dict[str, str] = {}
        """Where a browser shows these files."""
        self.products = frozenset(collector.PRODUCT for collector in file_collectors().values())

    def read_repository(self, archive: Archive) -> dict[str, Task]:
        """Read one repository. Return the collectors that ran or have a gap, by name."""
        from auditor.collect.resolve.images import sets_images

        self.gathered.hosted_repositories.add(archive.name)
        uri = f"{archive.name}@{archive.commit[:12]}"
        folder = self.base / uri
        folder.mkdir(parents=True)
        try:
            archive.unpack(folder)
            _write_git_metadata(folder, archive)
        except Unreadable as error:
            shutil.rmtree(folder)
            return self.add_gaps(archive, error)
        self.gathered.unread.add_repository(folder, f"{archive.name}/", self.products)
        self.gathered.unread.add_deployments(folder, f"{archive.name}/")
        self.gathered.unsupported_texts += [
            (name, text)
            for name, text in unsupported_ci.texts(folder, self.products)
            if text is None or sets_images(text)
        ]
        page = {f"{uri}/": f"{archive.page}/"}
        result = DiscoveryResult(folder, self.base, repository=True)
        if get_entry(self.context.scope, archive.name).deployed_by:
            result.tree.deployed_by_others.add(folder.absolute())
        self.gathered.assumed += [
            msgspec.structs.replace(
                note,
                what=f"{note.what}, in {archive.name}",
                line=f"in the auditor.yaml of a checkout: {note.line}",
                line_type="edit",
                values=(*note.values, archive.name),
            )
            for note in notes(result)
        ]
        document = sources(result)
        kept_patterns = self._take_joint_sources(document, archive, page)
        tasks = self._tasks(document)
        self._run(tasks, archive, page)
        _delete_except(folder, kept_patterns)
        return {task.name: task for task in tasks}

    def add(self, output: Output) -> dict[str, Task]:
        """Add a repository that a worker has read. Return the collectors that ran or have a gap, by name."""
        gathered, other = self.gathered, output.gathered
        if not gathered.merge(other):
            raise ValueError("two repositories define the same resource")
        gathered.unread.merge(other.unread)
        gathered.unsupported_texts += other.unsupported_texts
        gathered.merge_sources(other.sources.items())
        for name, options in output.joint.items():
            self.joint.setdefault(name, []).extend(options)
        self.pages |= output.pages
        packed_folders.unpack(output.kept_files, self.base)
        return {task.name: task for task in _load_tasks(output.tasks)}

    def _take_joint_sources(self, document: dict[str, object], archive: Archive, page: dict[str, str]) -> list[str]:
        """Move the sources that are read together from `document` to `joint`. Return the patterns of the files that
        they need."""
        patterns: list[str] = []
        for name in list(document):
            globs = collectors.load(name).JOINT
            if not globs:
                continue
            options = document.pop(name)
            if name not in self.declared:
                self.joint.setdefault(name, []).append(options)
                self.pages |= page
                patterns += globs
                continue
            self.gathered.assumed.append(
                Assumed(
                    what=f"files of {archive.name} that are not in sources.{name}",
                    value=json.dumps(options),
                    line=f"to include them, remove sources.{name}",
                    code="archive.omitted-files",
                    subject=f"{archive.name}/{name}",
                    values=(json.dumps(options),),
                    line_type="edit",
                )
            )
        return patterns

    def _run(self, tasks: list[Task], archive: Archive, page: dict[str, str]) -> None:
        places = find_repositories(
            self.base, self.context.scope.organization, [(task.collector, task.options) for task in tasks]
        )
        places = [msgspec.structs.replace(place, named=place.named and archive.named) for place in places]
        context = self._context(places, page)
        for task in tasks:
            self.gathered.run(task, context, archive.name)
        self.gathered.add_sources(context.ledger)
        self.gathered.hosted_repositories |= {place.name for place in places}

    def read_joint_sources(self) -> dict[str, Task]:
        """Run the collectors that read the files of all repositories together."""
        tasks = self._tasks(dict(self.joint))
        if tasks:
            for signer in self.context.scope.signers:
                self._copy_public_key(signer.public_key)
            context = self._context(self._list_joint_places(), self.pages)
            for task in tasks:
                self.gathered.run(task.with_jobs(self.gathered.facts["job"], context.scope), context)
            self.gathered.add_sources(context.ledger)
        return {task.name: task for task in tasks}

    def _list_joint_places(self) -> list[RepositoryRoot]:
        """Return the repositories whose files are read together. Their Git metadata is not kept."""
        folders = ((archive, f"{archive.name}@{archive.commit[:12]}") for archive in self.gathered.archives)
        return [
            RepositoryRoot(archive.name, self.base / uri, self.base / uri, archive.remote, archive.branch)
            for archive, uri in folders
            if f"{uri}/" in self.pages
        ]

    def _copy_public_key(self, key: str) -> None:
        """Copy a public key from the configuration's folder to `base`, where the collectors look for it."""
        place = Path(os.path.normpath(self.base / key))
        if key and self.base in place.parents:
            with contextlib.suppress(Unreadable):  # the collector says so
                data = files.read(self.context.root / key, root=self.context.root, limit=64 * 1024)
                place.parent.mkdir(parents=True, exist_ok=True)
                place.write_bytes(data)

    def _context(self, places: list[RepositoryRoot], pages: dict[str, str]) -> CollectContext:
        context = self.context
        return CollectContext(
            self.base,
            context.as_of,
            context.scope,
            places,
            risk_paths=context.risk_paths,
            tools=context.tools,
            pages=pages,
            answers=context.answers,
            file_server=context.file_server,
            progress=context.progress,
            products=self.products,
            older=context.older,
            jobs=context.jobs,
            render_chart=context.render_chart,
            post_render=context.post_render,
        )

    def _tasks(self, document: dict[str, object]) -> list[Task]:
        return [
            task
            if task.collector.inherit is None or task.name not in self.configured
            else Task(task.collector, task.collector.inherit(self.configured[task.name], task.options))
            for task in create_tasks(config.from_sources(self.base, document, self.context.scope))
        ]

    def add_gaps(self, archive: Archive, error: Unreadable) -> dict[str, Task]:
        """Add gaps for everything in a repository. Return the collectors that have a gap, by name."""
        tasks = [
            Task(collector, None)
            for name, collector in file_collectors().items()
            if name not in self.declared and (not archive.empty or "repository" in collector.KINDS)
        ]
        values = list_cited(error.reason)
        add_gaps = partial(self.gathered.add_gaps, code="archive.unreadable", values=values, hint_type=error.hint_type)
        for task in tasks:
            add_gaps(task, archive.name, error.reason, error.hint)
        return {task.name: task for task in tasks}


def _write_git_metadata(folder: Path, archive: Archive) -> None:
    """Create the Git metadata of a shallow clone, so that the remote, branch and commit are known."""
    git = folder / ".git"
    (git / "refs/remotes/origin").mkdir(parents=True)
    (git / "config").write_text(f'[remote "origin"]\n\turl = https://{archive.remote}.git\n', encoding="utf-8")
    (git / "HEAD").write_text(f"{archive.commit}\n", encoding="utf-8")
    (git / "refs/remotes/origin/HEAD").write_text(f"ref: refs/remotes/origin/{archive.branch}\n", encoding="utf-8")
    (git / "shallow").write_text(f"{archive.commit}\n", encoding="utf-8")


def _delete_except(folder: Path, patterns: list[str]) -> None:
    """Delete all files except those whose names match one of the patterns."""
    if not patterns:
        shutil.rmtree(folder)
        return
    for place in folder.rglob("*"):
        if not place.is_dir() and not any(fnmatchcase(place.name, glob) for glob in patterns):
            place.unlink()
