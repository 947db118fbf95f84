"""Add a path for everyone who can write an input of a production job or of a deployed branch.

`WRITERS` has one entry for each origin in `model/facts/inputs.py`. To add a kind of input, record it in the collector
with one of these origins, or add an origin in both places. An input whose writers are unknown widens the interval.
"""

from collections.abc import Callable, Iterable, Iterator, Sequence

from msgspec.structs import replace

from auditor.analysis.people.edits import is_same
from auditor.analysis.people.permissions import Fix, Gate, Job, JobInput
from auditor.collect.resolve.services.inputs import members, outsiders, refs, registries, storage
from auditor.collect.resolve.services.inputs.writes import Use, Write, describe
from auditor.collect.resolve.services.service_paths import ServicePaths
from auditor.model.facts import pipelines
from auditor.model.facts.inputs import InputOrigin
from auditor.model.ids import id_prefix, local_name, repository_of

MAX_JOBS = 200
"""Jobs that are followed from one production job."""
MAX_INPUTS, MAX_PATHS, MAX_INDIRECT_PATHS = 200_000, 20_000, 5000
"""For one service. The writers of further inputs are unknown."""
_TOO_MANY = (
    f"The service has more than {MAX_INPUTS:,} inputs, {MAX_PATHS:,} paths, or {MAX_INDIRECT_PATHS:,} paths through "
    "other jobs."
)
_HIDDEN = frozenset({"cache", "fetched", "runner", "storage", "unknown"})
"""Origins whose content no reviewer of a later job sees."""
_OF_BUILDS = frozenset({"base", "build", "cache"})
"""Types that change the result of a build, but run no code that can write the caches of its job."""
_OF_VALUES = frozenset({"event", "starter", "variable"})


def _follow_job(use: Use) -> Iterator[Write]:
    """Yield the writers of the inputs of an earlier job. Its result exists before the reviewers of a later job approve."""
    audit = use.repository.audit
    earlier = audit.get_job(use.input.source) if use.input.source in audit.facts["job"] else None
    if earlier is None or len(use.followed) > MAX_JOBS:
        yield from members.list_unknown(use, f"Job `{local_name(use.input.source)}` was not evaluated.")
    elif use.input.source not in use.followed:
        is_reviewed = use.job is not None and earlier.gates != use.job.gates
        for write in list_writes(_list_code(use, use.input.source, earlier)):
            if outsiders.is_stopped(write, use.job):
                continue
            origin = (write.through or write.use).input.origin
            is_hidden = (
                write.actor == "third_party" or origin in _HIDDEN or (write.actor, origin) == ("outsider", "run")
            )
            yield replace(write, is_visible=write.is_visible or (is_reviewed and not is_hidden))


def _follow_runner(use: Use) -> Iterator[Write]:
    from auditor.collect.resolve.services.inputs.runners import list_runner_users

    return list_runner_users(use, list_writes)


def _follow_cache(use: Use) -> Iterator[Write]:
    """Yield the members who can run code in a job that writes the caches of the default branch. Every run can restore
    them, and no reviewer sees them, unless the job that writes them has the same approval gates."""
    key = f"cache {use.repository.name} {use.input.name if use.job and use.job.product == 'gocdnext' else ''}"
    if key in use.followed:
        return
    use.followed.add(key)
    inner = replace(use, followed=set(use.followed))  # third parties still count if one of these jobs is an input
    for identity, job in use.repository.audit.select("job", id_prefix(use.repository.name)):
        if job.writes_cache and job != use.job and identity not in inner.followed and _shares_cache(use, job):
            has_same_gates = use.job is not None and bool(job.gates) and job.gates == use.job.gates
            code = (each for each in _list_code(inner, identity, job) if each.input.type not in _OF_BUILDS)
            for write in list_writes(code):
                if write.actor != "third_party" and not outsiders.has_read_only_cache(write, job):
                    is_visible = write.is_visible and has_same_gates
                    yield replace(write, is_visible=is_visible, gates=_list_entry_gates(write, job), through=use)


def _list_entry_gates(write: Write, writer: pipelines.Job) -> tuple[Gate, ...]:
    """Return the approval gates before a change can reach a cache. They are those of the job in which it enters, which
    is `writer` or an earlier job, and they count only for an input that the reviewers see."""
    job = write.use.job
    is_visible = write.is_visible and (job is writer or write.use.input.fixed)
    if write.actor == "outsider" or not is_visible or job is None or job.product != "GitHub Actions":
        return write.gates
    return outsiders.list_gates(job, write.use.repository) or ()


def _shares_cache(use: Use, job: pipelines.Job) -> bool:
    """Return whether a job can write a cache. In gocdnext, it writes only the keys in its definition."""
    has_key = job.product != "gocdnext" or any(each.name == use.input.name for each in job.inputs or ())
    return has_key and job.product == (use.job or job).product


def _follow_ref(use: Use) -> Iterator[Write]:
    """Yield the writers of a ref. For an image with provenance, add those of the jobs that build it for this ref."""
    yield from refs.list_ref_writers(use)
    for identity, job in registries.find_publishers(use) if use.input.type == "image" else ():
        starts = use.find_repository(repository_of(identity)).list_starts(job)
        if identity not in use.followed and any(start.cause != "pull_request" for start in starts):
            yield from (replace(write, is_visible=True) for write in list_writes(_list_code(use, identity, job)))


def _list_code(use: Use, identity: str, job: pipelines.Job) -> Iterator[Use]:
    """Yield the inputs of another job, except its secrets, and the images and values that it deploys itself."""
    for other in use.of_job(identity, job):
        kind, origin = other.input.type, other.input.origin
        if kind != "image" and origin != "secret" and (kind != "manifests" or origin not in _OF_VALUES):
            yield other


WRITERS: dict[InputOrigin, Callable[[Use], Iterable[Write]]] = {
    "pinned": lambda _: (),
    "ref": _follow_ref,
    "job": _follow_job,
    "run": refs.list_run_writers,
    "release": refs.list_release_writers,
    "registry": registries.list_publishers,
    "download": storage.list_download_writers,
    "storage": storage.list_cache_writers,
    "commit": lambda _: (),
    "fetched": storage.list_fetched_writers,
    "starter": members.list_starters,
    "variable": members.list_variable_writers,
    "secret": members.list_secret_writers,
    "event": members.list_authors,
    "cache": _follow_cache,
    "runner": _follow_runner,
    "unknown": lambda use: members.list_unknown(use, use.input.source),
}


def list_writes(uses: Iterable[Use]) -> Iterator[Write]:
    """Yield everyone who can change one of these inputs."""
    for use in uses:
        if use.input.outsiders and use.input.origin == "run" and use.input.fixed:
            continue  # an artifact of this run: the job that uploads it is another input
        if outsiders.is_blocked(use):
            continue
        effort = use.effort
        effort.inputs += 1
        is_over = effort.inputs > MAX_INPUTS or effort.paths > MAX_PATHS or effort.indirect_paths > MAX_INDIRECT_PATHS
        if is_over and use.input.origin != "pinned":
            yield from _list_beyond_limit(use)
            continue
        writes = list(WRITERS[use.input.origin](use))
        if use.input.type == "option":
            writes = list(members.add_option_question(use, writes))
        yield from outsiders.list_writers(use, writes)
        yield from writes


def _list_beyond_limit(use: Use) -> Iterator[Write]:
    """Yield the outsiders who can choose an input. One unknown path stands for the similar inputs of a job."""
    each = use.input
    key = f"unknown {use.job and (use.job.pipeline, use.job.name)} {each.type} {each.origin} {each.fixed}"
    is_first = key not in use.followed
    use.followed.add(key)
    if is_first or each.outsiders or use.repository.audit.outsider_gaps:
        writes = list(members.list_unknown(use, _TOO_MANY, is_cut=True))
        yield from outsiders.list_writers(use, writes)
        yield from writes if is_first else ()


def add_input_paths(
    paths: ServicePaths,
    uses: Iterable[Use],
    runs: Sequence[Job],
    later: tuple[Gate, ...] = (),
    *,
    detail: str = "",
    fix: Fix | None = None,
) -> None:
    """Add the paths through inputs. `runs`: how the job runs; `later`: the gates in another repository that follow it.
    `detail` follows the name of each input, and `fix` replaces its fix."""
    existing = [run for run in runs if not run.needs_edit]
    counted = (replace(each, effort=paths.effort) for each in (uses if existing else ()))
    for own, write in ((each, found) for each in counted for found in list_writes([each])):
        use, count = write.through or write.use, len(paths.jobs)
        named = JobInput(
            name=_describe_input(write, own) + detail,
            action=write.action,
            expression=write.use.input.name,
            cache=describe(write.through) if write.through else "",
            actor=write.actor,
            origin=write.use.input.origin,
            fix=fix or _choose_fix(write, own),
            entered=write.use.input.entered or write.use.input.at,
            at=use.input.at,
        )
        for run in _select_runs(existing, write):
            gates = run.gates if write.is_visible else later
            gates = (*(gate for gate in write.gates if not any(is_same(gate, each) for each in gates)), *gates)
            path = Job(
                name=run.name,
                credential=run.credential,
                credential_name=run.credential_name,
                source=write.branch,
                trigger=run.trigger,
                gates=gates,
                input=named,
                gate_limit=_explain_gate_limit(use) if len(gates) < len(run.gates) else "",
                unread=(*run.unread, *write.unread),
                at=run.at,
            )
            for owned in write.owner.with_owners(path) if write.owner is not None else [path]:
                paths.add(owned)
        paths.effort.paths = len(paths.jobs)
        paths.effort.indirect_paths += 0 if write.use.job is own.job else len(paths.jobs) - count


def _choose_fix(write: Write, own: Use) -> Fix:
    """Return how to close a path. A change of the workflow that builds a fork is not enough, because the fork can add
    a workflow with the same name."""
    job, source = write.use.job, write.use.input
    is_other_run = job is not None and own.job is not None and job.pipeline != own.job.pipeline
    if is_other_run and source.outsiders and source.type == "code" and own.input.origin == "job" and not write.through:
        return own.fix("Do not use artifacts of pull requests in a job that has a production credential.")
    return write.fix


def _describe_input(write: Write, own: Use) -> str:
    """Return an input, with the cache, runner or earlier job through which it reaches the input `own`."""
    job, name = write.use.job, describe(write.use)
    if write.through:
        writer = "another job" if job is None else f"`{local_name(job.pipeline)}/{job.name}`"
        reader = write.through.job
        where = f" in job `{reader.name}`" if reader is not None and reader != own.job else ""
        return f"{describe(write.through)}{where}, which {writer} can change when it uses {name}"
    return f"{name}, through job `{job.name}`" if job is not None and job != own.job else name


def _explain_gate_limit(use: Use) -> str:
    """Return why an approval of a job does not cover one of its inputs."""
    if use.input.origin in _HIDDEN or use.input.origin == "run":
        return "the reviewer does not see this input"
    return "the branch or tag can move after it" if use.input.type == "code" else "this input can change after it"


def _select_runs(runs: Sequence[Job], write: Write) -> list[Job]:
    """Return one run for each set of approval gates, preferably with the trigger that the input needs."""
    matching = [run for run in runs if run.trigger in write.triggers] or runs
    selected: dict[object, Job] = {}
    for run in matching:
        selected.setdefault((run.gates if write.is_visible else (), run.unread), run)
    return list(selected.values())
