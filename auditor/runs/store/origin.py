"""Decide whether a run is *official*, and record who or what writes it.

A run is official if a named job audits the head of the default branch, outside a pull request, and no audited file is
changed, added or deleted. Other audits can have any files and any `auditor.yaml`, so only official runs may change the
team's store.
"""

import hashlib
import os
from collections import Counter
from collections.abc import Callable, Collection, Iterable, Iterator, Sequence
from contextlib import closing, suppress
from itertools import islice, takewhile
from pathlib import Path
from typing import NamedTuple

from msgspec import UNSET
from msgspec.structs import replace

from auditor.analysis.scope.declared import matches_any
from auditor.model.evidence import Checkout
from auditor.model.run import UNNAMED_CI, Provenance, Run
from auditor.readers.ci_environment import Trigger, find_provenance, find_trigger, remove_run_number
from auditor.readers.git.checkout import RecentHeads, find_branch, find_default_branch
from auditor.readers.git.commits import Commits
from auditor.readers.git.repository import git_info
from auditor.readers.git.uncommitted import Uncommitted, list_uncommitted
from auditor.readers.http.response_store import ResponseStore
from auditor.readers.text.files import Unreadable, git_root


class Audited(NamedTuple):
    """The files that a run has read so far."""

    root: Path
    """Folder of the configuration."""
    rules: Sequence[Path] = ()
    """The configuration, the baseline, policies and other files that decide how the run evaluates."""
    files: Sequence[Path] = ()
    """The evaluated files."""
    production_branches: Sequence[str] = ()
    """Patterns for the branches that count like the default branch in other clones."""


class KnownCommits(NamedTuple):
    """What others know about the default branch. A clone that was not pulled cannot show that it is outdated."""

    audited: Sequence[str] = ()
    """The commits of the store's official runs and their recorded ancestors, the latest last."""
    read_heads: Callable[[str, str], RecentHeads | None] = lambda *_: None
    """Reads GitHub for the remote and the commit of a checkout. Returns None if GitHub is not read, or has no answer."""


class Objection(NamedTuple):
    """Why a run is not official."""

    reason: str
    """A clause that follows "because"."""
    hint: str = ""
    is_fault: bool = True
    """Whether the audit seems meant to be saved. It must then fail, or no one notices that its runs are missing."""


_NO_JOB = Objection(
    "only a job on the default branch saves runs, and no job is named",
    "In a cron job, set AUDITOR_JOB_NAME. To keep your own runs, add `--store` with a new folder.",
    is_fault=False,
)
_UNNAMED_JOB = Objection(
    "the variable CI does not name a job",
    "In the job that audits the default branch, set AUDITOR_JOB_NAME. Anywhere else, unset CI or add --no-store.",
)
_NOTHING_KNOWN = KnownCommits()
_MAX_COMMITS = 200
"""Maximum number of commits that a run records."""


def decide_official(
    audited: Audited, answers: ResponseStore | None = None, known: KnownCommits = _NOTHING_KNOWN
) -> tuple[Provenance, Objection | None]:
    """Return the provenance of a run of this process, and why it is not official."""
    provenance = find_reader(answers)
    uncommitted = list(list_uncommitted(audited.root, [*audited.rules, *audited.files]))
    objection: Objection | None = _NO_JOB
    if provenance.system == UNNAMED_CI:
        objection = _UNNAMED_JOB
    elif provenance.system:
        trigger = find_trigger()
        objection = (
            _object_to_branch(audited.root, trigger, known)
            or _object_to_files(uncommitted, audited.rules, trigger)
            or _object_to_other_clones(audited)
        )
    has_uncommitted = any(each.state != "unreadable" for each in uncommitted)
    commits = [] if objection else _list_new_commits(audited.root, known.audited)
    return replace(provenance, uncommitted=has_uncommitted, official=not objection, commits=commits or UNSET), objection


def _list_new_commits(root: Path, audited: Sequence[str]) -> list[str]:
    """Return the commit of a checkout, and its ancestors that the store does not know. Empty outside of Git."""
    if (top := git_root(root)) is None:
        return []
    known = set(audited)
    with suppress(Unreadable), closing(Commits(top)) as commits:
        if head := commits.resolve("HEAD"):  # a new repository has no commit
            ancestors = islice(commits.walk_first_parents(head), 1, _MAX_COMMITS)
            return [head, *takewhile(lambda commit: commit not in known, ancestors)]
    return []


def list_audited_commits(official: Iterable[Run]) -> Iterator[str]:
    """Yield the commits that these runs have recorded, the latest last."""
    for run in official:
        if run.provenance is not None and run.provenance.commits:
            yield from reversed(run.provenance.commits)
        elif revision := read_checkout(run).revision:  # a run of an earlier release
            yield revision


def _object_to_branch(root: Path, trigger: Trigger, known: KnownCommits) -> Objection | None:
    """Return why a job does not audit the head of the default branch. A folder outside of Git has no other branch."""
    if trigger.is_pull_request:
        return Objection("the job runs for a pull request", is_fault=False)
    if objection := _object_to_ref(trigger.ref, trigger.default_branch):
        return objection
    if (top := git_root(root)) is None:
        return None
    try:
        head, checked_out = _read_head(top, trigger)
        hosted = known.read_heads(git_info(top).remote or "", head)
        if hosted is not None:
            branch, is_head = hosted.branch, head in hosted.commits
        elif trigger.is_default_branch and head == trigger.commit:  # the branch can have moved since the job started
            branch, is_head = trigger.default_branch, True
        else:
            branch, latest = _find_fetched_head(top, trigger)
            is_head = head == latest
    except Unreadable as error:
        return Objection(error.reason, error.hint)
    if objection := _object_to_ref(trigger.ref, trigger.default_branch or branch):
        return objection
    if is_head and not _is_behind_last_run(top, head, known.audited, hosted):
        return None
    reason = f"the checkout is not at the latest commit of the default branch `{branch}`"
    if is_head:
        reason = f"the last official run has audited a later commit of the default branch `{branch}`"
    hint = f"Start a new job, or run `git fetch && git checkout --detach origin/{branch}` before the audit."
    if checked_out == branch and not trigger.ref:  # a job that keeps its clone
        hint = "Run `git pull --ff-only` before the audit."
    # If the CI system names no branch, the checkout shows whether the job is meant for another one.
    is_for_default = bool(trigger.ref) or checked_out in {"", branch, git_info(top).branch}
    return Objection(reason, hint, is_fault=is_for_default)


def _object_to_ref(ref: str, default_branch: str) -> Objection | None:
    if ref and default_branch and ref != default_branch:
        return Objection(f"the job runs for `{ref}`, and not for the default branch `{default_branch}`", is_fault=False)
    return None


def _read_head(top: Path, trigger: Trigger) -> tuple[str, str]:
    """Return the commit and the branch of a work tree. The branch is empty if it is detached. Raises Unreadable."""
    try:
        with closing(Commits(top)) as commits:
            return commits.resolve("HEAD"), commits.current_branch()
    except Unreadable:
        if not trigger.is_default_branch:
            raise
        return trigger.commit, trigger.ref  # such as a newer format of Git, in which only the CI system can name them


def _find_fetched_head(top: Path, trigger: Trigger) -> tuple[str, str]:
    """Return the name of the default branch, and its commit as of the last fetch. Raises Unreadable."""
    if trigger.default_branch and (latest := find_branch(top, trigger.default_branch)):
        return trigger.default_branch, latest
    return find_default_branch(top)


def _is_behind_last_run(top: Path, head: str, audited: Sequence[str], hosted: RecentHeads | None) -> bool:
    """Return whether a commit is a known ancestor of that of the last official run."""
    if not audited or head == audited[-1]:
        return False
    if hosted is not None:  # only the server shows that the branch was reset to an earlier commit
        return audited[-1] in hosted.commits[: hosted.commits.index(head)]
    if head in audited:  # an outdated or shallow clone lacks the later commits
        return True
    with suppress(Unreadable), closing(Commits(top)) as commits:
        return head in commits.merge_bases(head, audited[-1])
    return False


def _object_to_files(uncommitted: Iterable[Uncommitted], rules: Iterable[Path], trigger: Trigger) -> Objection | None:
    """Return the first file that differs from its commit. An ignored file counts only if it has rules, so that a job can
    create other inputs, such as the dependencies of a chart."""
    rule_files = set(map(Path.resolve, rules))
    for path, state in uncommitted:
        name = os.path.relpath(path)
        if state == "unreadable" and not trigger.is_default_branch:  # a CI system starts with a new checkout
            return Objection(f"the files in `{name}` cannot be compared with Git", "Clone it again.")
        if state in {"added", "ignored"} and path in rule_files:
            return Objection(f"`{name}` was added without a commit", "Commit or delete this file.")
        if state == "added":
            hint = "Commit this file. If the job creates it, add it to `.gitignore`."
            return Objection(f"`{name}` was added without a commit", hint)
        if state in {"changed", "deleted"}:
            return Objection(f"`{name}` was {state} without a commit", "Commit or restore this file.")
    return None


def _object_to_other_clones(audited: Audited) -> Objection | None:
    """Return the first other clone that has checked out a branch which is not for production. A job can choose a tag or
    a commit there, as for a submodule."""
    tops = {git_root(folder) for folder in {path.parent for path in audited.files}} - {git_root(audited.root)}
    for top in sorted(filter(None, tops)):
        with suppress(Unreadable), closing(Commits(top)) as commits:
            branch, default = commits.current_branch(), git_info(top).branch
            if default and branch not in {"", default} and not matches_any(audited.production_branches, branch):
                reason = f"`{os.path.relpath(top)}` is on the branch `{branch}`, and not on `{default}`"
                return Objection(reason, "Switch it, or add the branch to `scope.production.branches`.")
    return None


def select_official(runs: Sequence[Run], default_branches: Collection[str] = ()) -> list[Run]:
    """Return the official ones of all runs of a store.

    A record can lack this, and the name of the default branch. Its job then counts as official if it audited committed
    files on the branch that the store's jobs usually audit, or on one of `default_branches`.
    """
    jobs = [(run, run.provenance) for run in runs if run.provenance is not None and run.provenance.system]
    unattended = [run for run, job in jobs if not job.person and job.official is UNSET]
    usual = {read_checkout(run).branch for run, job in jobs if job.official is True}
    usual.update(default_branches)
    if branches := Counter(
        read_checkout(run).branch for run in unattended or [run for run, job in jobs if job.official is UNSET]
    ):
        usual.add(branches.most_common(1)[0][0])

    def is_official(run: Run, job: Provenance) -> bool:
        if job.official is not UNSET:
            return job.official
        if (
            job.system == "GitHub Actions" and not job.person
        ):  # a schedule, which gets a new checkout of the default branch
            return True
        branch = read_checkout(run).branch
        may_be_pull_request = branch == "" and job.person != ""
        return branch in usual and not may_be_pull_request and not job.uncommitted

    return [run for run, job in jobs if is_official(run, job)]


def find_stray_runs(runs: Sequence[Run], default_branches: Collection[str] = ()) -> set[int]:
    """Return the numbers of the runs that can show files that were never merged, in a store with official runs.

    Before its first official run, a store can have been that of a cron job without a name. Such runs count, unless they
    had uncommitted files, or audited another branch than the official runs and `default_branches`.
    """
    official = select_official(runs, default_branches)
    if not official:
        return set()
    branches = {read_checkout(run).branch for run in official} - {""}

    def is_doubtful(run: Run) -> bool:
        has_other_branch = bool(branches) and read_checkout(run).branch not in {"", *branches, *default_branches}
        is_edited = run.provenance is not None and bool(run.provenance.uncommitted)
        return run.number > official[0].number or has_other_branch or is_edited

    return {run.number for run in runs if is_doubtful(run)} - {run.number for run in official}


def read_checkout(run: Run) -> Checkout:
    """Return what a run has audited. Its values are empty outside of Git, and its branch for a detached commit."""
    recorded = run.report.head.get("checkout")
    values = recorded if isinstance(recorded, dict) else {}
    return Checkout(**{name: str(values.get(name, "")) for name in ("uri", "revision", "branch")})


def find_reader(answers: ResponseStore | None) -> Provenance:
    """Return the job or person that runs this process, with the credentials that have read `answers`."""
    audiences = " ".join(sorted(answers.audiences)) if answers else ""
    credentials = hashlib.sha256(audiences.encode()).hexdigest()[:12] if audiences else UNSET
    return replace(find_provenance(), credentials=credentials)


def is_same_reader(earlier: Provenance | None, current: Provenance) -> bool:
    """Return whether two runs have the same credentials, or the same job. The token of a job can be new in each run."""
    if earlier is None:
        return False
    is_same_job = earlier.system == current.system and remove_run_number(earlier) == remove_run_number(current)
    has_same_credentials = bool(current.credentials) and earlier.credentials == current.credentials
    return (bool(current.job) and is_same_job) or has_same_credentials
