"""The people without write access who can choose an input, and the settings and approvals that stop them."""

from collections.abc import Iterator

from msgspec.structs import replace

from auditor.analysis.people.permissions import OUTSIDER, UNNAMED_GATE, Branch, Gate, Group
from auditor.collect.resolve.hosting import ENVIRONMENTS
from auditor.collect.resolve.services.audit import ask, doubt
from auditor.collect.resolve.services.inputs.writes import Use, Write, name_of
from auditor.collect.resolve.services.refs import intersect
from auditor.collect.resolve.services.repository import Repository
from auditor.collect.resolve.services.settings import FORKS
from auditor.model.facts import pipelines
from auditor.model.facts.services import LABELED_AUTHORS
from auditor.model.ids import repository_of

_FEATURES = {
    "pull_request_target": "pull requests",
    "issues": "issues",
    "discussion": "discussions",
    "discussion_comment": "discussions",
}
"""Event -> the entry of `hosted_repository.closed_to` that prevents it."""
_WITHOUT_APPROVAL = frozenset({*_FEATURES, "issue_comment"})


def find_group(repository: Repository, *, is_public: bool = False) -> Group:
    """Return the people without write access who can read a repository."""
    hosted = repository.branches.hosted
    visibility = "public" if is_public else hosted.visibility if hosted is not None else ""
    name = "anyone on GitHub" if visibility == "public" else "anyone who can read the repository"
    name += "" if visibility else " (visibility not read)"
    return Group(name=name, system="github", accounts=frozenset({OUTSIDER}), at=repository.at)


def is_closed(repository: Repository, event: str) -> bool:
    """Return whether the settings of a repository keep outsiders from causing an event."""
    hosted = repository.branches.hosted
    return hosted is not None and _FEATURES.get(event) in hosted.closed_to


def is_blocked(use: Use) -> bool:
    """Return whether Actions policies prevent all runs in which an event provides an input. An input names only one of
    its events, so the other events with foreign texts must be blocked too."""
    each, job, settings = use.input, use.job, use.repository.settings
    if job is None or not (each.origin == "event" or each.outsiders):
        return False
    events = {start.event for start in use.repository.list_starts(job)}
    if each.origin == "event" and each.source in events:
        events = (events - {"schedule", "workflow_dispatch"}) | {each.source}
    return bool(events) and all(settings.blocks(job.pipeline, event) for event in events)


def list_writers(use: Use, by_members: list[Write]) -> Iterator[Write]:
    """Yield the outsiders who can choose an input. The fix for its other writers also stops them."""
    each, job, repository = use.input, use.job, use.repository
    if job is None or not by_members or each.origin in {"job", "cache", "runner"}:
        return
    gaps = () if each.outsiders else repository.audit.outsider_gaps
    place = each.at.source, each.at.line
    doubts = [gap for gap in gaps if (gap.source, gap.line) == place and gap.path.startswith(f"{job.pipeline}/")]
    if not (each.outsiders or doubts):
        return
    if is_closed(repository, each.source) or (gates := list_gates(job, repository)) is None:
        return
    is_artifact = each.origin == "run"
    action = f"control{{s}} the value of `{name_of(use)}`"
    if is_artifact:
        action = "open{s} a pull request whose run uploads an artifact"
    elif each.type != "text" and each.needs_label:
        action = "push{es} to its fork after a maintainer or bot has added the label"
    elif each.type != "text":
        action = "open{s} a pull request from a fork"
    elif each.name.startswith("prompt of "):
        action = "write{s} an instruction for a coding agent"
    elif each.name.startswith(("file ", "git diff")):
        action = "choose{s} the files of a pull request or its artifact"
    elif each.name.startswith(("gh ", "curl")):
        action = f"write{{s}} a text that `{name_of(use)}` reads"
    is_visible = each.fixed and not is_artifact  # no reviewer sees the content of an artifact
    write = replace(
        by_members[0],
        owner=None,
        action=action,
        is_visible=is_visible,
        gates=gates if is_visible else (),
        unread=(*(() if is_artifact else by_members[0].unread), *doubts),
    )
    if is_artifact or (each.source == "workflow_run" and not _follows_open_event(job, repository)):
        yield from by_fork(write, use.find_repository(each.repository) if is_artifact else repository)
    elif each.type != "code" or accepts_forks(repository):
        group = find_group(repository)
        yield _by_outsider(write, replace(group, name=LABELED_AUTHORS) if each.needs_label else group)


def by_fork(write: Write, repository: Repository, *, is_public: bool = False) -> Iterator[Write]:
    """Yield a change in a run of a fork's pull request, if the settings allow such runs. If a recording lacks them,
    GitHub's defaults apply: forks of public repositories run, and those of other repositories do not."""
    setting, unread = repository.settings.find_setting("forks")
    hosted = repository.branches.hosted
    if not accepts_forks(repository) or (setting is not None and setting.value == "none"):
        return
    if setting is not None and setting.value == "approval":
        approvers = repository.branches.writers
        gate = Gate(
            name="runs of forks",
            required=1,
            approvers=approvers,
            kept_by_server=True,
            excludes="starter",
            at=setting.at,
        )
        write = replace(write, gates=(gate, *write.gates))
    elif setting is None and not unread:
        if not is_public and hosted is not None and hosted.visibility != "public":
            return
        write.use.not_evaluated.add(FORKS)
    yield _by_outsider(replace(write, unread=(*write.unread, *unread)), find_group(repository, is_public=is_public))


def list_gates(job: pipelines.Job, repository: Repository) -> tuple[Gate, ...] | None:
    """Return the approval gates before a job in a run of the default branch, None if its environment rejects this run."""
    environments = repository.environments
    if job.environment:
        protection, default = environments.find(job.environment), repository.branches.default_ref
        if not (protection.unread or any(intersect(ref, default) for ref in protection.refs)):
            return None
    names = [job.environment, *(gate.partition(ENVIRONMENTS)[2] for gate in job.gates or ())]
    gates = [gate for name in dict.fromkeys(map(str.lower, names)) if name for gate in environments.find(name).gates]
    if not gates and (job.gates is None or job.approved is None) and (job.after or job.unknown_environment):
        reason = f"It is unknown whether a person must approve each run of job `{job.name}`."
        unread = repository.branches.unhosted or doubt(
            reason,
            "Write the name of its environment into the file.",
            job.at,
            topic=ask("job", job.name, "approval", of=repository_of(job.pipeline), known=job.environment, hidden=True),
        )
        gates.append(environments.unread_gate(UNNAMED_GATE, unread, job.at, kept_by_server=True))
    return tuple(gates)


def is_stopped(write: Write, later: pipelines.Job | None) -> bool:
    """Return whether a later job of the same run is skipped in the runs in which an outsider chooses an input."""
    if write.actor != "outsider" or write.through or later is None or write.use.job is None:
        return False
    return later.pipeline == write.use.job.pipeline and _find_event(write) in (later.closed_events or ())


def has_read_only_cache(write: Write, job: pipelines.Job) -> bool:
    """Return whether an outsider controls only runs of a job that cannot write caches."""
    is_caused = _find_event(write) in {*_WITHOUT_APPROVAL, "workflow_run", "fork", "gollum"}
    return write.actor == "outsider" and is_caused and not (write.through or job.outsiders_write_cache)


def _find_event(write: Write) -> str:
    """Return the event of the runs that have an input, "" if all have it."""
    each = write.use.input
    if each.origin == "run":
        starts = write.use.repository.list_starts(write.use.job) if write.use.job is not None else []
        return "workflow_run" if any(start.event == "workflow_run" for start in starts) else ""
    return each.source if each.origin == "event" else ""


def _by_outsider(write: Write, group: Group) -> Write:
    return replace(write, actor="outsider", branch=Branch(name="a fork", type="branches", writers=group, at=group.at))


def accepts_forks(repository: Repository) -> bool:
    """Return whether outsiders can open pull requests from forks."""
    hosted = repository.branches.hosted
    return hosted is None or {"forks", "pull requests"}.isdisjoint(hosted.closed_to)


def _follows_open_event(job: pipelines.Job, repository: Repository) -> bool:
    """Return whether a job follows a workflow whose runs the settings for forks do not limit."""
    names = {start.source.lower() for start in repository.list_starts(job)}
    earlier = (each for each in repository.pipelines.values() if {each.name.lower(), each.file.lower()} & names)
    return any(start.event in _WITHOUT_APPROVAL for each in earlier for start in each.starts or ())
