"""Build the facts of the migrations in a namespace or chart: their commands, their workloads and their order."""

from collections.abc import Callable, Iterator, Sequence

from msgspec import UNSET, Struct
from msgspec.structs import replace

from auditor.analysis.kinds import JOBS
from auditor.analysis.kubernetes import hooks
from auditor.analysis.kubernetes.container_migrations import find_command, find_migrations, mentions_migration
from auditor.model.facts.migrations import (
    MigrationCommand,
    MigrationOrder,
    MigrationTiming,
    SyncTool,
    WorkloadMigration,
)
from auditor.model.place import At
from auditor.readers.text.images import split, tag_and_digest
from auditor.readers.text.yaml import Node

_JOBS = JOBS | {"Pod"}
_SHORT_HASH = 7
_WORST_FIRST: tuple[MigrationOrder, ...] = ("never", "after", "together", "unknown", "before")


class Applier(Struct, frozen=True):
    """An Application, a Flux Kustomization, or the installation of a chart."""

    tool: SyncTool
    name: str = ""
    awaited: frozenset[str] = frozenset()
    """IDs of the Jobs of other appliers that must have succeeded before it starts."""
    is_replacing: bool = False
    """As for `hooks.is_recreated`."""


class AppliedWorkload(Struct, frozen=True, kw_only=True):
    """A workload in a manifest or in the output of a chart."""

    id: str
    kind: str
    name: str
    namespace: str
    node: Node
    pod: Node
    at: Callable[[Node], At]
    own_images: frozenset[str]
    """References of its first-party images."""
    appliers: frozenset[Applier]
    """Empty if they are unknown."""

    def list_images(self) -> set[str]:
        """Return the names of the images of its main containers."""
        return {split(each.text_at("image"))[0] for each in self.pod.children("containers")}


def migration_facts(workloads: Sequence[AppliedWorkload], chart: str = "") -> Iterator[tuple[str, WorkloadMigration]]:
    """Yield a fact for each workload that migrates a database. All workloads are in one namespace, or in `chart`."""
    serving = _Serving([each for each in workloads if each.kind not in _JOBS])
    facts: dict[str, WorkloadMigration] = {}
    for item in workloads:
        tools: Sequence[SyncTool | None] = _list_tools(item)
        if all(hooks.is_skipped(item.node, tool) for tool in tools or [None]):
            continue
        users, is_certain = serving.find_users(item) if item.kind in _JOBS else ([], True)
        is_own = any(each.own_images for each in (item, *users))
        if commands := list(_find_commands(item, users, is_own=is_own)):
            facts[item.id] = WorkloadMigration(
                at=item.at(item.node),
                kind=item.kind,
                name=item.name,
                namespace=item.namespace,
                chart=chart,
                commands=commands,
                workloads=sorted(each.id for each in users),
                timings=_list_timings(item, users, commands, is_certain=is_certain) if is_own else [],
            )
    timely = {
        tuple(fact.workloads if fact.kind in _JOBS else [identity])
        for identity, fact in facts.items()
        if {each.order for each in fact.timings} - {"unknown"} == {"before"}
    }
    for identity, fact in facts.items():
        yield identity, _excuse_installation(fact, is_covered=tuple(fact.workloads) in timely)


def _excuse_installation(fact: WorkloadMigration, *, is_covered: bool) -> WorkloadMigration:
    """Return a migration without the timings that need not run for each update. `is_covered`: another migration does.
    A database client keeps no history, so it would repeat all its SQL, such as that of a seed."""
    from auditor.analysis.steps.commands.migrations.migrations import CLIENTS

    may_run_once = is_covered or all(each.tool in CLIENTS for each in fact.commands)
    timings = (
        replace(each, order="once") if may_run_once and hooks.only_installs(each) else each for each in fact.timings
    )
    return replace(fact, timings=[each for each in timings if each.order != "never" or not is_covered])


def _list_tools(item: AppliedWorkload) -> list[SyncTool]:
    inferred = hooks.infer_tool(item.node)
    return sorted({each.tool for each in item.appliers}) or ([inferred] if inferred else [])


class _Serving:
    """The workloads that are no Jobs."""

    def __init__(self, workloads: list[AppliedWorkload]) -> None:
        self._all, self._own = workloads, [each for each in workloads if each.own_images]
        self._by_image: dict[str, list[int]] = {}
        for number, each in enumerate(workloads):
            for image in each.list_images():
                self._by_image.setdefault(image, []).append(number)

    def find_users(self, job: AppliedWorkload) -> tuple[list[AppliedWorkload], bool]:
        """Return the workloads that use the database of a Job, and whether this is certain because they run its image."""
        images, own = job.list_images(), self._own
        if same := {number for image in images for number in self._by_image.get(image, ())}:
            return [self._all[number] for number in sorted(same)], True
        near = [
            each for each in own if job.appliers & each.appliers or job.appliers == each.appliers or _awaits(each, job)
        ]
        if near or job.own_images:
            return near or own, False
        is_tool = any(mentions_migration(image.rpartition("/")[2]) for image in images) if own else False
        return own if is_tool else [], False


def _awaits(workload: AppliedWorkload, job: AppliedWorkload) -> bool:
    return bool(workload.appliers) and all(job.id in each.awaited for each in workload.appliers)


def _find_commands(item: AppliedWorkload, users: list[AppliedWorkload], *, is_own: bool) -> Iterator[MigrationCommand]:
    is_job = item.kind in _JOBS
    names = [*(each.name for each in users), *(image.rpartition("/")[2] for image in item.list_images())]
    purposes = [item.name, *(item.name.removeprefix(f"{name}-") for name in names)]  # `shop-migrate` -> `migrate`
    for key in ("initContainers", "containers"):
        containers = list(item.pod.children(key))
        for container in containers:
            is_only = is_job and key == "containers" and len(containers) == 1
            titles = [container.text_at("name"), *purposes * is_only]
            for command in find_migrations(container, titles, is_own=is_own, is_job=is_job and item.kind != "CronJob"):
                yield replace(command, at=item.at(find_command(container)))


def _list_timings(
    item: AppliedWorkload, users: list[AppliedWorkload], commands: list[MigrationCommand], *, is_certain: bool
) -> list[MigrationTiming]:
    """Return when the migration runs under each tool that may apply it."""
    if item.kind == "CronJob":  # a suspended one is a template for Jobs, and an unread command may only move data
        is_scheduled = item.node.text_at("spec", "suspend") != "true" and not all(each.unread for each in commands)
        return [MigrationTiming(order="never", at=item.at(item.node))] if is_scheduled else []
    if item.kind not in _JOBS:
        own = {
            each.text_at("name") for each in item.pod.children("containers") if each.text_at("image") in item.own_images
        }
        first = {each.text_at("name") for each in item.pod.children("initContainers") if not each.get("restartPolicy")}
        is_first = any(each.container in first or own <= {each.container} for each in commands)
        return [MigrationTiming(order="before" if is_first else "unknown", at=commands[0].at)]
    return [_find_timing(item, tool, users, is_certain=is_certain) for tool in _list_tools(item)]


def _find_timing(
    job: AppliedWorkload, tool: SyncTool, users: list[AppliedWorkload], *, is_certain: bool
) -> MigrationTiming:
    """Return the worst order of a Job and its users. If the users are uncertain, their orders must agree."""
    if hooks.is_skipped(job.node, tool):
        return MigrationTiming(tool=tool, order="skipped", at=job.at(job.node))
    position = hooks.find_position(job.node, tool)
    orders = {_compare(job, position, tool, user, is_certain=is_certain): user for user in reversed(users)}
    if not orders:
        order: MigrationOrder = "never" if position.phase is None else "before" if position.phase < 0 else "unknown"
    elif not is_certain and "before" in orders and len(orders) > 1:
        order = "unknown"
    else:
        order = min(orders, key=_WORST_FIRST.index)
    annotation = hooks.find_annotation(job.node, position.annotation)
    is_kept = order == "before" and not _runs_again(job, tool)
    if is_kept:  # a number or a variable in the name can be a version that someone raises
        order = "unknown" if any(each.isdigit() or each in "${" for each in job.name) else "never"
    return MigrationTiming(
        tool=tool,
        order=order,
        workload=f"{orders[order].kind}/{orders[order].name}" if order in orders else "",
        annotation=position.annotation,
        value=annotation.text if annotation else "",
        is_kept=is_kept or UNSET,
        at=job.at(annotation or job.node),
    )


def _runs_again(job: AppliedWorkload, tool: SyncTool) -> bool:
    """Return whether the next release creates a new Job. The Pod template of an existing Job cannot be changed."""
    appliers = [each for each in job.appliers if each.tool == tool]
    is_replacing = bool(appliers) and all(each.is_replacing for each in appliers)
    return hooks.is_recreated(job.node, tool, is_replacing=is_replacing) or _has_version_in_name(job)


def _has_version_in_name(job: AppliedWorkload) -> bool:
    """Return whether the name of a Job contains the tag of its image, or the start of the digest."""
    name = job.name.replace(".", "-")
    for container in job.pod.children("containers"):
        tag, digest = tag_and_digest(container.text_at("image"))
        versions = (tag.removeprefix("v").replace(".", "-")[:_SHORT_HASH], digest.partition(":")[2][:_SHORT_HASH])
        if any(version in name for version in versions if any(map(str.isdigit, version))):
            return True
    return False


def _compare(
    job: AppliedWorkload, position: hooks.Position, tool: SyncTool, user: AppliedWorkload, *, is_certain: bool
) -> MigrationOrder:
    if _awaits(user, job):
        return "before"
    is_apart = job.appliers and job.appliers.isdisjoint(user.appliers)
    if is_apart and not (is_certain and {each.tool for each in (*job.appliers, *user.appliers)} == {"Flux"}):
        return "never" if position.phase is None else "unknown"
    order = hooks.compare_positions(position, hooks.find_position(user.node, tool))
    texts = (
        " ".join([each.text_at("name"), *each.texts_at("command"), *each.texts_at("args")])
        for each in user.pod.children("initContainers")
    )
    may_wait = order == "together" and any(job.name in text or mentions_migration(text) for text in texts)
    return "unknown" if may_wait else order
