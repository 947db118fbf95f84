"""The people who can run a job on the self-hosted runner of a production job. They get its access, and can leave code
for later jobs."""

import re
from collections.abc import Callable, Iterable, Iterator, Sequence

from msgspec.structs import replace

from auditor.analysis.people.permissions import Unread
from auditor.analysis.scope.declared import matches_any
from auditor.collect.resolve.services.audit import ask, doubt
from auditor.collect.resolve.services.inputs import outsiders
from auditor.collect.resolve.services.inputs.third_parties import trust_owner
from auditor.collect.resolve.services.inputs.writes import Use, Write, by_any_writer, describe, list_inputs, name_owner
from auditor.collect.resolve.services.settings import RUNNERS
from auditor.model.facts.settings import Runner, RunnerGroup
from auditor.model.ids import id_prefix
from auditor.model.question import Answer, Topic

type _ListWrites = Callable[[Iterable[Use]], Iterator[Write]]
_GROUP = "group:"
_FIX = (
    "Use a runner that GitHub hosts, or move the runner to a group that only this workflow on a protected branch can use "
    '("Selected workflows").'
)
_BY_FORK = "open{s} a pull request whose workflow selects a self-hosted runner"
_PROVIDER = re.compile(r"(blacksmith|buildjet|depot|namespace(?=-profile)|ubicloud|warp)(?:-|$)")
"""Labels of services that start a new machine for each job."""
_COMMIT = re.compile(r"[0-9a-f]{40}")


def list_runner_users(use: Use, list_writes: _ListWrites) -> Iterator[Write]:
    """Yield the people who can run a job on a runner that `runs-on` selects."""
    written = use.input.name.lower().split(", ")
    labels = {label for label in written if not label.startswith(_GROUP)}
    named = next((label.removeprefix(_GROUP) for label in written if label.startswith(_GROUP)), "")
    groups, unread, is_recorded = use.repository.settings.list_runner_groups()
    groups = [group for group in groups if named in {"", group.name.lower()}]
    matching = [(group, runners) for group in groups if (runners := _match(group, labels, is_named=bool(named)))]
    for group, runners in matching:
        own = [runner for runner in runners if not runner.hosted]
        if own and group.restricted:
            yield from _list_workflow_writers(use, group, list_writes)
        elif own:
            yield _by_writer(use, _doubt(use, own))
            yield from _list_outsiders(use, group, own, list_writes)
    if not matching and (unread or not is_recorded) and _runs_pull_requests(use):
        reason = f"Pull requests also use {describe(use)}. It is unknown whether each job gets a new, isolated machine."
        write = _by_writer(use, unread or doubt(reason, _FIX, use.input.at, topic=_ask(use, "isolation")))
        yield from (write, *outsiders.by_fork(replace(write, action=_BY_FORK), use.repository))
    elif _has_standard_label(use):
        return
    elif unread:
        yield _by_writer(use, unread)
    elif not is_recorded:
        use.not_evaluated.add(RUNNERS)
    elif not matching:
        yield from _list_unregistered(use, groups, labels)


def _runs_pull_requests(use: Use) -> bool:
    """Return whether the files show that a job with the code of pull requests can have the same self-hosted runner."""
    labels = set(use.input.name.lower().split(", "))
    groups = {label for label in labels if label.startswith(_GROUP)}
    if any(map(_PROVIDER.match, labels)):
        return False
    for _, job in use.repository.audit.select("job", id_prefix(use.repository.name)):
        others = [set(each.name.lower().split(", ")) for each in job.inputs or () if each.origin == "runner"]
        if job == use.job or not any(other <= labels or labels <= other or other & groups for other in others):
            continue
        if any(each.outsiders and each.type == "code" for each in job.inputs or ()):
            return True
        is_own = "self-hosted" in labels or bool(groups)
        if is_own and any(start.event == "pull_request" for start in use.repository.list_starts(job)):
            return True
    return False


def _has_standard_label(use: Use) -> bool:
    """Return whether a job requests a standard runner of GitHub, whose label a self-hosted runner also has."""
    return use.job is not None and use.input not in (use.job.inputs or ())


def _match(group: RunnerGroup, labels: set[str], *, is_named: bool) -> list[Runner]:
    """Return the runners that have all labels. A scale set does not show its labels, and can be empty."""
    runners = [runner for runner in group.runners if labels <= set(runner.labels)]
    return runners or ([Runner(labels=[], ephemeral=True, at=group.at)] if is_named else [])


def _doubt(use: Use, runners: list[Runner]) -> Unread:
    """Return why a job on these runners may get nothing from the production job."""
    if _has_standard_label(use):
        label = use.input.name.lower()
        reason = (
            f"A self-hosted runner has the label `{label}`, so it may run production jobs and the jobs of any branch."
        )
        answers = (
            Answer(type="edit", text=f"Remove the label `{label}` from the self-hosted runners."),
            Answer(type="edit", text="Move these runners to a runner group that this repository cannot use."),
        )
        known = "; ".join(sorted(f"{' '.join(runner.labels)} {runner.ephemeral}" for runner in runners))
        topic = ask("runner", label, of=use.repository.branches.repository, known=known, answers=answers)
        return doubt(reason, answers[0].text, runners[0].at, topic=topic)
    has_access = use.job is not None and use.job.authentication is None and bool(use.job.touches)
    if has_access or not all(runner.ephemeral for runner in runners):
        return ()
    reason = f"Every writer can use {describe(use)}. It is unknown whether each job gets a new, isolated machine."
    return doubt(reason, _FIX, runners[0].at, topic=_ask(use, "isolation"))


def _ask(use: Use, *parts: str) -> Topic:
    return ask("runner", "+".join(use.input.name.lower().split(", ")), *parts, hidden=True)


def _by_writer(use: Use, unread: Unread) -> Write:
    action = "run{s} a job from a new branch on a self-hosted runner"
    return replace(by_any_writer(use, use.repository, action, use.fix(_FIX), unread), is_visible=False)


def _list_outsiders(use: Use, group: RunnerGroup, runners: list[Runner], list_writes: _ListWrites) -> Iterator[Write]:
    """Yield the outsiders who can run code on these runners: with a fork, which chooses `runs-on`, or in another job."""
    write, own = _by_writer(use, _doubt(use, runners)), use.repository
    yield from outsiders.by_fork(replace(write, action=_BY_FORK), own)
    names = group.public_repositories
    if names == ["*"]:
        facts = own.audit.select("hosted_repository", f"{own.branches.repository.partition('/')[0]}/")
        names = [name for name, fact in facts if fact.visibility == "public" and name != own.branches.repository]
    for name in names[:1]:
        other = use.find_repository(name)
        reason = f"The public repository {name} can use {describe(use)}. Its settings for forks were not read."
        is_read = other.settings.find_setting("forks")[0]
        unread = () if is_read else doubt(reason, _FIX, group.at, topic=_ask(use, "forks", name))
        elsewhere = _BY_FORK.replace("request", f"request in {name}")
        yield from outsiders.by_fork(
            replace(write, action=elsewhere, unread=write.unread + unread), other, is_public=True
        )
    for other_write in _follow_jobs(use, own.name, set(own.pipelines), list_writes, runners):
        if other_write.actor == "outsider":
            yield replace(other_write, unread=other_write.unread + write.unread)


def _list_unregistered(use: Use, groups: list[RunnerGroup], labels: set[str]) -> Iterator[Write]:
    """Yield the possible users of a runner that is not in GitHub's lists, such as one that starts on demand."""
    provider = next((match[1] for label in sorted(labels) if (match := _PROVIDER.match(label))), "")
    shared = [group for group in groups if group.name]
    if provider:
        reason = f"`{provider}` operates {describe(use)}, and can change what its jobs do."
        hint = f'Use a runner that GitHub hosts, or add "{provider}" to `scope.trusted_owners` in auditor.yaml.'
        if not matches_any(map(str.lower, use.repository.audit.scope.trusted_owners or ()), provider):
            answers = (trust_owner(use, provider), Answer(type="edit", text="Use a runner that GitHub hosts."))
            topic = ask("runner-provider", provider, of=name_owner(use), answers=answers)
            write = _by_writer(use, doubt(reason, hint, use.input.at, topic=topic))
            yield replace(write, actor="third_party", action=f"`{provider}` changes {describe(use)}")
    else:
        reason = f"It is unknown who can use {describe(use)}, because GitHub lists no runner with these labels."
        hint = "Name a runner group with selected workflows in `runs-on.group`." if shared else _FIX
        yield _by_writer(use, doubt(reason, hint, use.input.at, topic=_ask(use, "users")))


def _list_workflow_writers(use: Use, group: RunnerGroup, list_writes: _ListWrites) -> Iterator[Write]:
    """Yield the people who can change a workflow that a group admits, or what its jobs run."""
    for workflow in group.workflows:
        path, _, ref = workflow.partition("@")
        name, _, file = path.partition("/.github/workflows/")
        repository = use.find_repository(name)
        text = f"Remove `{workflow}` from runner group `{group.name}`, or require a review for each change of it."
        fix = replace(use.fix(text), at=group.at)
        unread = repository.branches.unhosted
        ref = f"tag {ref[10:]}" if ref.startswith("refs/tags/") else f"branch {ref.removeprefix('refs/heads/') or '*'}"
        for branch in () if _COMMIT.fullmatch(ref[7:]) else repository.branches.resolve(ref):
            yield Write(use=use, branch=branch, owner=repository, fix=fix, unread=unread)
        pipelines = {
            identity
            for identity, pipeline in repository.pipelines.items()
            if pipeline.file.endswith(f"/{file}") and all(start.cause != "call" for start in pipeline.starts or ())
        }
        if pipelines:
            yield from _follow_jobs(use, repository.name, pipelines, list_writes)
        elif not _is_guarded_call(use, path):
            reason = f"Runner group `{group.name}` admits `{path}`, which a workflow on any branch may be able to call."
            topic = ask("runner-group", group.name, path, of=name_owner(use), hidden=True)
            yield _by_writer(use, doubt(reason, "Admit only workflows that cannot be called.", group.at, topic=topic))


def _is_guarded_call(use: Use, path: str) -> bool:
    """Return whether the job is in this called workflow, and needs an environment there."""
    job = use.job
    if job is None or not job.environment:
        return False
    uri = use.repository.audit.repositories.uri(job.at.source)
    return job.isolated.lower().startswith(f"{path.lower()}@") or uri.endswith(path[path.find(".github/workflows/") :])


def _follow_jobs(
    use: Use, repository: str, pipelines: set[str], list_writes: _ListWrites, runners: Sequence[Runner] = ()
) -> Iterator[Write]:
    """Yield the people who can change an input of another job on the runner. `runners`: only jobs that select one."""
    for identity, job in use.repository.audit.select("job", id_prefix(repository)):
        inputs = list_inputs(job, use.find_repository(repository))
        is_on_runner = any(each.origin == "runner" and _selects(each.name, runners) for each in inputs)
        if job.pipeline in pipelines and is_on_runner and job != use.job and f"runner {identity}" not in use.followed:
            use.followed.add(f"runner {identity}")
            uses = replace(use, followed=set(use.followed)).of_job(identity, job)
            for write in list_writes(other for other in uses if other.input.origin != "runner"):
                if write.actor != "third_party":
                    yield replace(write, is_visible=False, through=use)


def _selects(written: str, runners: Sequence[Runner]) -> bool:
    labels = {label for label in written.lower().split(", ") if not label.startswith(_GROUP)}
    return not runners or any(labels <= set(runner.labels) for runner in runners)
