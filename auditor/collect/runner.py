"""Run collectors, and build the evidence from their output."""

import logging
from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from typing import Any, Literal

import msgspec
from msgspec import Struct, field

from auditor import collectors
from auditor.collect.unread_files import UnreadFiles
from auditor.collectors import Collector
from auditor.config import Configuration
from auditor.errors import AuditorError, ConfigurationError, UsageError
from auditor.evidence.collected import (
    Archive,
    HostedRepository,
    Output,
    ReleaseTags,
    RenamedRepository,
    Search,
    SettingsReader,
)
from auditor.evidence.compressed import PackedRecords
from auditor.evidence.consistency import ASPECTS
from auditor.evidence.context import CollectContext, FileServer, LabelReader
from auditor.evidence.ledger import SourceLedger
from auditor.evidence.placeholders import find_gap
from auditor.evidence.redaction import Redactor, without_secrets
from auditor.model.configuration import Scope
from auditor.model.control import Aspect
from auditor.model.evidence import KINDS, Assumed, can_be_in_files
from auditor.model.facts.images import RUNNING_COMMIT
from auditor.model.facts.pipelines import Job
from auditor.model.facts.services import DERIVED_KINDS, SERVICE_SOURCES
from auditor.model.gap import Gap
from auditor.model.ids import container_of, prefixes
from auditor.model.place import Source
from auditor.model.record import ORGANIZATION, Fact
from auditor.readers.http.response_store import ResponseStore
from auditor.readers.text.decode import Mismatch, decode_node, did_you_mean
from auditor.readers.text.files import Unreadable
from auditor.words import sentence

PLAIN_BYTES = 512 * 1024
"""Bytes of JSON for each type of record that `compress_late` leaves uncompressed."""
PLAIN_JOBS = 96 * 1024 * 1024
"""The same for jobs, which an audit reads about 30 times. This is enough for about 1,000 services."""

log = logging.getLogger("auditor")


class Task(Struct, frozen=True):
    """A collector with its options. `options` is None if it has nothing to read."""

    collector: Collector
    options: Any

    @property
    def name(self) -> str:
        return self.collector.name

    @property
    def aspects(self) -> Sequence[Aspect]:
        """Return the aspects that its facts cover with these options."""
        return ("design",) if self.options is None else self.collector.aspects(self.options)

    @property
    def kinds(self) -> Sequence[str]:
        """Return the fact types that it reads with these options."""
        kinds = (self.collector.OBSERVED if "implementation" in self.aspects else ()) or self.collector.KINDS
        return [kind for kind in kinds if kind not in self.excluded_kinds]

    @property
    def excluded_kinds(self) -> Collection[str]:
        """Return the fact types that it could read, but does not with these options."""
        if self.options is None:
            return [kind for kind in self.collector.KINDS if not can_be_in_files(kind)]
        return self.collector.excluded_kinds(self.options)

    def divide(self, context: CollectContext) -> list[Any]:
        """Return the options for each part of a task that reads files."""
        return [self.options] if self.collector.divide is None else self.collector.divide(self.options, context)

    def with_jobs(self, jobs: Mapping[str, Job], scope: Scope) -> Task:
        """Return the task with what its collector needs from the jobs."""
        complete = self.collector.with_jobs
        return self if complete is None else Task(self.collector, complete(self.options, jobs, scope))

    @property
    def reads_server(self) -> bool:
        """Return whether it reads more than files."""
        return tuple(self.aspects) != ("design",)

    @property
    def reads_cluster(self) -> bool:
        """Return whether it reads a running cluster."""
        return self.reads_server and "cluster" in self.collector.KINDS

    @property
    def compares_with_git(self) -> bool:
        """Return whether it reads a server and compares it with the Git history."""
        return self.reads_server and self.collector.collect_without_git is not None

    @property
    def needs_images(self) -> bool:
        """Return whether it needs the images in production."""
        return "workload" in self.collector.NEEDS

    @property
    def uses_changes(self) -> bool:
        """Return whether it needs the changes that other collectors read."""
        return self.collector.USES_CHANGES and "operation" in self.aspects


def group_collectors_by_aspect(tasks: Iterable[Task]) -> dict[str, list[str]]:
    """Return the collectors that provide facts for each aspect."""
    collectors_by_aspect: dict[str, set[str]] = {aspect: set() for aspect in ASPECTS}
    for task in tasks:
        for aspect in task.aspects:
            collectors_by_aspect[aspect].add(task.name)
    return {aspect: sorted(names) for aspect, names in collectors_by_aspect.items()}


def readable_kinds(tasks: Iterable[Task]) -> list[str]:
    """Return the fact types that the tasks read, and those that are derived from them."""
    tasks = list(tasks)
    kinds = {kind for task in tasks for kind in task.collector.KINDS if kind not in task.excluded_kinds}
    if not any(task.reads_cluster for task in tasks):
        kinds.discard(RUNNING_COMMIT)
    return sorted(kinds | (set() if kinds.isdisjoint(SERVICE_SOURCES) else DERIVED_KINDS))


def create_tasks(configuration: Configuration, only: Sequence[str] = (), *, probe: bool = False) -> list[Task]:
    """Return the collectors to run, in this order. Those that need facts of others are last.

    `only`: names of the sources to read. `probe`: allow test Pods. Raises ConfigurationError for unknown sources and
    invalid options, and UsageError if `only` or `probe` cannot be satisfied.
    """
    known = sorted(collectors.configurable_collectors())
    for name in only:
        if name not in {entry.collector for entry in configuration.sources}:
            hint = "Add it to `sources` in auditor.yaml." if name in known else did_you_mean(name, known)
            raise UsageError(f"--source {name}: this source is not configured", hint)
    loaded: dict[str, Collector] = {}
    options_by_collector: dict[str, list[Any]] = {}
    for entry in configuration.sources:
        if entry.collector not in known:
            raise ConfigurationError(
                f"{configuration.locate('sources', entry.collector)}: unknown source `{entry.collector}`",
                did_you_mean(entry.collector, known) or f"Supported sources: {', '.join(known)}.",
            )
        collector = loaded.setdefault(entry.collector, collectors.load(entry.collector))
        try:
            options = decode_node(collector.Config, entry.options, f"sources.{entry.collector}")
            collector.check(options, entry.options)
        except Mismatch as failure:
            raise ConfigurationError(f"{configuration.path}:{failure.line}: {failure.message}", failure.hint) from None
        if not only or entry.collector in only:
            options_by_collector.setdefault(entry.collector, []).append(options)
    out: list[Task] = []
    for name, entries in options_by_collector.items():
        try:
            out += [Task(loaded[name], options) for options in loaded[name].merge(entries)]
        except ConfigurationError as error:
            raise ConfigurationError(f"{configuration.locate('sources', name)}: {error}", error.hint) from None
    if not probe:
        out = [_without_probe(task) for task in out]
    elif not any(getattr(task.options, "probe", None) for task in out):
        hint = "Add to `sources.kubernetes`: `probe: {namespaces: [prod], image: ghcr.io/my-org/unsigned@sha256:...}`."
        raise UsageError("--probe: no source configures a `probe`", hint)
    if configuration.before is not None and not only:
        out.append(Task(collectors.load("schedule"), configuration.before))
    return sorted(out, key=lambda task: (bool(task.collector.NEEDS), task.uses_changes))


def find_file_server(tasks: Iterable[Task], answers: ResponseStore) -> FileServer | None:
    """Return the first server that provides single files of repositories, None if there is none."""
    servers = (task.collector.file_server(task.options, answers) for task in tasks)
    return next((server for server in servers if server is not None), None)


def find_label_reader(tasks: Iterable[Task]) -> LabelReader | None:
    """Return the first reader for the labels of pull requests, None if there is none."""
    return next(filter(None, (task.collector.label_reader(task.options) for task in tasks)), None)


def _without_probe(task: Task) -> Task:
    if getattr(task.options, "probe", None) is None:
        return task
    return Task(task.collector, msgspec.structs.replace(task.options, probe=None))


_KIND_OF = {record_type: kind for kind, record_type in KINDS.items()}


def kind_of(fact: Fact) -> str:
    """Return the type of a fact, which is its key in the evidence."""
    return _KIND_OF[type(fact)]


def _empty_facts() -> dict[str, PackedRecords[Any]]:
    return {kind: PackedRecords(record_type) for kind, record_type in KINDS.items()}


class EvidenceBuilder(Struct):
    """The output of the collectors so far."""

    facts: dict[str, PackedRecords[Any]] = field(default_factory=_empty_facts)
    """Type -> facts by ID."""
    live: dict[str, PackedRecords[Any]] = field(default_factory=_empty_facts)
    """The facts of live systems about resources that files can also define, in the same form."""
    observed: dict[str, set[str]] = {}
    """ID -> the fact types that a live system was read for."""
    gaps: list[Gap] = []
    sources: PackedRecords[Source] = field(default_factory=lambda: PackedRecords(Source))
    """Sources by ID."""
    assumed: list[Assumed] = []
    hosted_repositories: set[str] = set()
    """Names of the repositories whose settings were read from a server."""
    redirected: dict[str, str] = {}
    """Former name of a repository -> the name under which it was read."""
    tags: dict[str, dict[str, list[str]] | Unreadable] = {}
    """Repository -> its newest Git tags, as in `ReleaseTags`."""
    archives: list[Archive] = []
    """Repositories without a checkout, whose files are read after all others."""
    searches: list[Search] = []
    """Results of the parts of a divided collector. They become gaps after all parts were read."""
    settings_readers: list[tuple[Task, SettingsReader]] = []
    """The servers that provide the settings on which jobs depend."""
    unread: UnreadFiles = field(default_factory=UnreadFiles)
    """Files of products that are not supported."""
    unsupported_texts: list[tuple[str, str | None]] = []
    """Name and text of those files that set images. The text is None if it is unreadable."""
    stopped: bool = False
    """Whether a collector failed because of an internal error."""

    def compress_late(self) -> None:
        """Leave the first records of each type uncompressed. These are all records of most repositories."""
        for records in (*self.facts.values(), self.sources):
            records.keep_open(PLAIN_BYTES)
        self.facts["job"].keep_open(PLAIN_JOBS)

    def run(self, task: Task, context: CollectContext, where: str = ORGANIZATION) -> None:
        """Run a collector and add its output without secrets. `where`: the repository that it reads.

        After an internal error, everything that the collector reads becomes a gap, and the audit continues. Raises
        ConfigurationError if two sources define the same resource.
        """
        context = self._prepare(task, context, where)
        kinds = {kind for kind in task.kinds if can_be_in_files(kind)} if "implementation" in task.aspects else set()
        redactor = Redactor(keeps_links=task.collector.name == "github")
        try:
            for item in task.collector.collect(task.options, context):
                if isinstance(item, SettingsReader):
                    self.settings_readers.append((task, item))
                    continue
                if isinstance(item, Output):
                    self._add_output(item if isinstance(item, Archive | ReleaseTags) else without_secrets(item))
                    continue
                if isinstance(item, Gap):
                    self.gaps.append(redactor.redact(item))
                    path, origin = self.gaps[-1].path, item.origin
                else:
                    path, fact, places = redactor.fact(*item)
                    origin = fact.origin
                    self._add_fact(path, fact, context)
                    gap = find_gap(kind_of(fact), path, fact, places, context.ledger.placeholders)
                    self.gaps += [gap] if gap is not None else []
                if kinds and origin == "live":
                    self.observed.setdefault(path, set()).update(kinds)
        except AuditorError:
            raise
        except Exception as error:  # an internal error of one collector does not stop the audit
            log.debug("collector %s", task.name, exc_info=True)
            self.stopped = True
            reason = f"Internal error in the collector {task.name} ({type(error).__name__})."
            hint = "Run the command again with `-vv` and report the output."
            self.add_gaps(
                task, where, reason, hint, cause="internal_error", code="collector.internal-error", values=(task.name,)
            )

    def _prepare(self, task: Task, context: CollectContext, where: str) -> CollectContext:
        """Return the context with everything that earlier collectors found and this one needs."""
        context = msgspec.structs.replace(context, collector=task.name, tags=self.tags)
        if task.uses_changes:
            context = msgspec.structs.replace(context, changes=self.facts["change"])
        if "job" not in task.collector.NEEDS:
            return context
        from auditor.collect.resolve.charts import deployments_of

        repositories = context.by_name
        unread = {
            prefix
            for gap in self.gaps
            if gap.kind in {"job", "job.releases"} and not gap.unapplied
            for prefix in prefixes(gap.path)
            if prefix in repositories
        }
        deployed = deployments_of(self.facts["job"], context.scope, where, unread)
        return msgspec.structs.replace(context, deployed=deployed)

    def _add_output(self, item: Output) -> None:
        match item:
            case Assumed():
                self.assumed.append(item)
            case HostedRepository():
                self.hosted_repositories.add(item.name)
            case RenamedRepository():
                self.redirected[item.former] = item.current
            case ReleaseTags():
                self.tags[item.repository] = item.commits
            case Archive():
                self.archives.append(item)
            case Search():
                self.searches.append(item)

    def merge(self, other: EvidenceBuilder) -> bool:
        """Add the output of collectors that ran separately.

        Return False if both contain different facts about the same resource. The evidence is then unusable.
        """
        self.gaps += other.gaps
        self.assumed += other.assumed
        self.hosted_repositories |= other.hosted_repositories
        self.redirected |= other.redirected
        self.tags |= other.tags
        self.archives += other.archives
        self.searches += other.searches
        self.settings_readers += other.settings_readers
        for path, kinds in other.observed.items():
            self.observed.setdefault(path, set()).update(kinds)
        return all(
            own_facts[kind].join(facts)
            for own_facts, other_facts in ((self.facts, other.facts), (self.live, other.live))
            for kind, facts in other_facts.items()
            if facts
        )

    def add_gaps(self, task: Task, where: str, reason: str, hint: str = "", **fields: Any) -> None:
        """Replace everything that a collector reads in this repository with gaps."""
        live = "implementation" in task.aspects
        for kind in task.kinds:
            facts = self.live if live and can_be_in_files(kind) else self.facts
            facts[kind].discard(where)  # a fact is not known and unread at once
            origin: Literal["live", "any", "file"] = ("live" if can_be_in_files(kind) else "any") if live else "file"
            self.gaps.append(Gap(kind, where, sentence(reason), hint=hint, origin=origin, **fields))

    def _add_fact(self, identity: str, fact: Fact, context: CollectContext) -> None:
        facts = self._same_type(fact)
        if identity not in facts:
            facts.add(identity, fact)
        elif (existing := facts[identity]) != fact:
            first, second = (
                context.sources[at.source].uri if at.source in context.sources else self.sources[at.source].uri
                for at in (existing.at, fact.at)
            )
            raise ConfigurationError(
                f"Two sources define {kind_of(fact)} {identity}: {first} and {second}.",
                "Remove one of the sources, or give their clusters different names.",
            )

    def _same_type(self, fact: Fact) -> PackedRecords[Any]:
        """Return the facts of the same type and origin."""
        kind = kind_of(fact)
        return (self.live if fact.origin == "live" and can_be_in_files(kind) else self.facts)[kind]

    def observed_types(self, containers: Collection[str]) -> dict[str, list[str]]:
        """Return the fact types that were read from live systems, by container."""
        types: dict[str, set[str]] = {}
        for path, kinds in self.observed.items():
            if container := container_of(path, containers):
                types.setdefault(container, set()).update(kinds)
        return {container: sorted(kinds) for container, kinds in sorted(types.items())}

    def replace_facts(self, items: Iterable[tuple[str, Fact] | Gap]) -> None:
        """Replace facts with resolved ones, and add gaps."""
        for item in items:
            if isinstance(item, Gap):
                self.gaps.append(item)
            else:
                facts = self._same_type(item[1])
                facts.discard(item[0])
                facts.add(*item)

    def remove_gaps(self, is_settled: Callable[[Gap], bool]) -> None:
        """Remove the gaps for which a function returns true."""
        self.gaps = [gap for gap in self.gaps if not is_settled(gap)]

    def add_sources(self, ledger: SourceLedger) -> None:
        """Add the recorded sources."""
        self.merge_sources(sorted(ledger.sources.items()))

    def merge_sources(self, sources: Iterable[tuple[str, Source]]) -> None:
        """Add sources by ID. An existing one remains."""
        for identity, source in sources:
            if identity not in self.sources:
                self.sources.add(identity, source)
