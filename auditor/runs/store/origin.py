"""Decide whether a run is *official*, and record who or what writes it.

A run is official if a job audits the default branch, outside a pull request, and no audited file is changed, added or
deleted. Other audits can have any files and any `auditor.yaml`, so only official runs may change the team's store.
"""

from __future__ import annotations

import hashlib
import os
from collections.abc import Iterable, Sequence
from contextlib import closing
from pathlib import Path
from typing import NamedTuple

from msgspec import UNSET
from msgspec.structs import replace

from auditor.model.run import Provenance, Run
from auditor.readers.ci_environment import Trigger, find_provenance, find_trigger, remove_run_number
from auditor.readers.git.checkout import find_branch, find_default_branch
from auditor.readers.git.commits import Commits
from auditor.readers.git.uncommitted import Uncommitted, list_uncommitted
from auditor.readers.http.response_store import ResponseStore
from auditor.readers.text.files import Unreadable, git_root


class Objection(NamedTuple):
    """Why a run is not official."""

    reason: str
    """A clause that follows "because"."""
    hint: str = ""


_NO_JOB = Objection(
    "only a scheduled job saves runs there",
    "To keep your own runs, add `--store` with a new folder. In a cron job, set AUDITOR_JOB_NAME.",
)


def find_origin(
    root: Path, audited: Iterable[Path], answers: ResponseStore | None = None
) -> tuple[Provenance, Objection | None]:
    """Return the provenance of a run of this process, and why it is not official. `root` is the folder of the
    configuration, and `audited` has the files that the run has read so far."""
    provenance = find_reader(answers)
    uncommitted = list(list_uncommitted(root, audited))
    objection = (_object_to_branch(root) or _object_to_files(uncommitted)) if provenance.system else _NO_JOB
    return replace(provenance, uncommitted=bool(uncommitted), official=objection is None), objection


def _object_to_branch(root: Path) -> Objection | None:
    """Return why a job does not audit the default branch. A folder outside of Git has no other branch."""
    trigger = find_trigger()
    if trigger.is_pull_request:
        return Objection("the job runs for a pull request")
    if objection := _object_to_ref(trigger.ref, trigger.default_branch):
        return objection
    if (top := git_root(root)) is None:
        return None
    try:
        return _object_to_commit(top, trigger)
    except Unreadable as error:
        is_default_branch = trigger.ref and trigger.default_branch  # according to the CI system
        return None if is_default_branch else Objection(error.reason, error.hint)


def _object_to_ref(ref: str, default_branch: str) -> Objection | None:
    if ref and default_branch and ref != default_branch:
        return Objection(f"the job runs for `{ref}`, and not for the default branch `{default_branch}`")
    return None


def _object_to_commit(top: Path, trigger: Trigger) -> Objection | None:
    """Return why a work tree does not have the commit of the default branch. Raises Unreadable."""
    with closing(Commits(top)) as commits:
        head = commits.resolve("HEAD")
    branch = trigger.default_branch
    if branch and trigger.ref and head == trigger.commit:  # the branch can have moved since the job started
        return None
    if not branch or not (latest := find_branch(top, branch)):
        branch, latest = find_default_branch(top)
    if head != latest:
        hint = f"In the job, run `git checkout --detach origin/{branch}` before the audit."
        return Objection(f"the checkout is not at the latest commit of the default branch `{branch}`", hint)
    return None if trigger.default_branch else _object_to_ref(trigger.ref, branch)


def _object_to_files(uncommitted: Iterable[Uncommitted]) -> Objection | None:
    """Return the first file that differs from its commit. Ignored files do not count, so that a job can create its
    inputs, such as the dependencies of a chart."""
    for path, state in uncommitted:
        if state != "ignored":
            hint = "If the job creates this file, add it to `.gitignore`." if state == "added" else ""
            return Objection(f"`{os.path.relpath(path)}` was {state} without a commit", hint)
    return None


def select_official(runs: Sequence[Run]) -> list[Run]:
    """Return the official ones of all runs of a store."""
    jobs = [(run, run.provenance) for run in runs if run.provenance is not None and run.provenance.system]
    # If a record does not state it, a schedule shows that the run is official. A run that a person started is official
    # if it has the branch of the schedule.
    scheduled = {_read_branch(run) for run, job in jobs if not job.person and job.official is not False}

    def is_official(run: Run, job: Provenance) -> bool:
        if job.official is not UNSET:
            return job.official
        branch = _read_branch(run)
        return not job.person or (not job.uncommitted and branch != "" and (branch in scheduled or not scheduled))

    return [run for run, job in jobs if is_official(run, job)]


def find_stray_runs(runs: Sequence[Run]) -> set[int]:
    """Return the numbers of the runs that follow an official run, and are not official. They can show files that were
    never merged. Before its first official run, a store is personal."""
    official = [run.number for run in select_official(runs)]
    return {run.number for run in runs if run.number > official[0]} - set(official) if official else set()


def _read_branch(run: Run) -> str:
    """Return the branch that a run has audited. It is empty for the detached commit of a pull request."""
    checkout = run.report.head.get("checkout")
    return str(checkout.get("branch", "")) if isinstance(checkout, dict) else ""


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
