"""Read the environment of a CI run: base branch, job, URL of the run, and the event of GitHub Actions."""

import getpass
import os
import re
from pathlib import Path
from typing import NamedTuple
from urllib.parse import urlsplit

import msgspec

from auditor.model.run import RUNS_ARTIFACT, UNNAMED_CI, Provenance

_BASE_VARIABLES = ("GITHUB_BASE_REF", "CI_PULL_REQUEST_BASE")
"""The variables of GitHub Actions and gocdnext for the base branch."""
_GITHUB_RUN_VARIABLES = ("GITHUB_SERVER_URL", "GITHUB_REPOSITORY", "GITHUB_RUN_ID")
_RUN_NUMBER = re.compile(r" ?#[^ #]+$")
_POD_SUFFIX = re.compile(r"(?:-[0-9]+)?-[a-z0-9]+$")
_MAX_VALUE = 200
_MAX_EVENT = 32 * 1024 * 1024


class _Repository(msgspec.Struct):
    default_branch: str = ""
    private: bool = True


class _MergeGroup(msgspec.Struct):
    base_ref: str = ""


class _Event(msgspec.Struct):
    merge_group: _MergeGroup = msgspec.field(default_factory=_MergeGroup)
    repository: _Repository = msgspec.field(default_factory=_Repository)


class Trigger(NamedTuple):
    """What a CI system runs a job for. A text is empty if the system does not provide it."""

    is_pull_request: bool = False
    ref: str = ""
    """The name of a branch, or the full name of a tag."""
    default_branch: str = ""
    commit: str = ""

    @property
    def is_default_branch(self) -> bool:
        """Return whether the CI system states that the job runs for the default branch."""
        return self.ref != "" and self.ref == self.default_branch


def find_trigger() -> Trigger:
    """Return the pull request, branch or tag for which this job runs."""
    if _variable("GITHUB_ACTIONS") == "true":
        event, ref = _variable("GITHUB_EVENT_NAME"), _variable("GITHUB_REF").removeprefix("refs/heads/")
        # GitHub starts schedules only on the default branch.
        default = ref if event == "schedule" else read_github_event(_Event).repository.default_branch
        return Trigger(event.startswith(("pull_request", "merge_group")), ref, default, _variable("GITHUB_SHA"))
    if _variable("GOCDNEXT") == "true":
        return Trigger(bool(_variable("CI_PULL_REQUEST_KEY")), _variable("CI_BRANCH"))
    if _variable("GITLAB_CI") == "true":
        ref = f"refs/tags/{tag}" if (tag := _variable("CI_COMMIT_TAG")) else _variable("CI_COMMIT_BRANCH")
        is_merge_request = bool(_variable("CI_MERGE_REQUEST_IID"))
        return Trigger(is_merge_request, ref, _variable("CI_DEFAULT_BRANCH"), _variable("CI_COMMIT_SHA"))
    if _variable("JENKINS_URL"):
        return Trigger(bool(_variable("CHANGE_ID")), _variable("BRANCH_NAME"))
    return Trigger()


def is_started_by_hand() -> bool:
    """Return whether the CI system states that a person has started this job. Repeating a workflow does not count."""
    if _variable("GITHUB_ACTIONS") == "true":
        is_first_attempt = _variable("GITHUB_RUN_ATTEMPT") in {"", "1"}
        is_person = not _variable("GITHUB_ACTOR").endswith("[bot]")
        return _variable("GITHUB_EVENT_NAME") == "workflow_dispatch" and is_first_attempt and is_person
    return _variable("GOCDNEXT") == "true" and _variable("CI_CAUSE") == "manual"


def is_scheduled_job() -> bool:
    """Return whether the CI system states that a schedule has started this job."""
    causes = (_variable(name) for name in ("GITHUB_EVENT_NAME", "CI_CAUSE", "CI_PIPELINE_SOURCE"))
    return any(cause in {"schedule", "cron"} for cause in causes)


def is_public_workflow() -> bool:
    """Return whether this is a job of GitHub Actions whose log and artifacts anyone can read."""
    return _variable("GITHUB_ACTIONS") == "true" and not read_github_event(_Event).repository.private


def find_base_branch() -> str:
    """Return the base branch of the pull request or merge queue, or the default branch in GitHub Actions. Return ""
    if it is unknown."""
    branch = next((name for variable in _BASE_VARIABLES if (name := os.environ.get(variable, "").strip())), "")
    if branch or os.environ.get("GITHUB_ACTIONS") != "true":
        return branch
    event = read_github_event(_Event)  # the checkout in Actions has no `origin/HEAD`
    return event.merge_group.base_ref.removeprefix("refs/heads/") or event.repository.default_branch


def find_run_url() -> str:
    """Return the URL of this run in GitHub Actions, GitLab or Jenkins, or ""."""
    values = {
        name: os.environ.get(name, "").strip()
        for name in (*_GITHUB_RUN_VARIABLES, "GITHUB_ACTIONS", "CI_JOB_URL", "BUILD_URL")
    }
    if values["GITHUB_ACTIONS"] == "true" and all(values[name] for name in _GITHUB_RUN_VARIABLES):
        server, repository, run = (values[name] for name in _GITHUB_RUN_VARIABLES)
        return f"{server}/{repository}/actions/runs/{run}"
    return values["CI_JOB_URL"] or values["BUILD_URL"]


def find_workflow_run() -> str:
    """Return the ID of this run in GitHub Actions, or ""."""
    identity = _variable("GITHUB_RUN_ID")
    return identity if _variable("GITHUB_ACTIONS") == "true" and identity.isdecimal() else ""


def find_temporary_folder() -> Path | None:
    """Return the folder that GitHub Actions deletes after the job. None outside of such a job."""
    folder = os.environ.get("RUNNER_TEMP", "")
    return Path(folder) if folder and _variable("GITHUB_ACTIONS") == "true" else None


def is_runs_artifact(place: str) -> bool:
    """Return whether a run store is the folder that the generated workflow uploads as an artifact."""
    temporary = find_temporary_folder()
    return temporary is not None and Path(place) == temporary / RUNS_ARTIFACT


def find_provenance() -> Provenance:
    """Return the job or the person that runs this process.

    CI systems are checked before Kubernetes, because their jobs often run in Pods.
    """
    account: str | msgspec.UnsetType = msgspec.UNSET
    if _variable("GITHUB_ACTIONS") == "true":
        system, job = "GitHub Actions", _name_job("GITHUB_WORKFLOW", "GITHUB_RUN_NUMBER")
        # the actor of a scheduled run is the last person who changed the schedule
        is_scheduled = _variable("GITHUB_EVENT_NAME") == "schedule" and _variable("GITHUB_RUN_ATTEMPT") in {"", "1"}
        person = "" if is_scheduled else _variable("GITHUB_TRIGGERING_ACTOR") or _variable("GITHUB_ACTOR")
    elif _variable("GOCDNEXT") == "true":
        system, job, person = "gocdnext", _name_job("CI_JOB_NAME", "CI_RUN_COUNTER"), ""
    elif _variable("GITLAB_CI") == "true":
        system, job = "GitLab CI", _name_job("CI_JOB_NAME", "CI_JOB_ID")
        person = "" if _variable("CI_PIPELINE_SOURCE") == "schedule" else _variable("GITLAB_USER_LOGIN")
    elif _variable("JENKINS_URL") and _variable("BUILD_NUMBER"):
        system, job, person = "Jenkins", _name_job("JOB_NAME", "BUILD_NUMBER"), _variable("BUILD_USER_ID")
    elif _variable("AUDITOR_JOB_NAME"):
        # The account shows a later audit that it is the same cron job, if the variable gets lost.
        system, job, person, account = "another scheduler", _variable("AUDITOR_JOB_NAME"), "", _find_account()
    elif _variable("CI").lower() not in {"", "0", "false"}:  # also in a Pod, in which a coding agent can run
        system, job, person = UNNAMED_CI, "", ""
    elif _variable("KUBERNETES_SERVICE_HOST") and not os.isatty(0):  # with a terminal, a person uses the Pod
        pod = _variable("HOSTNAME")  # the name of a Job, followed by a random suffix
        system, job, person = "Kubernetes", f"Pod {pod}" if pod else "", ""
    else:
        return Provenance(person=_find_account())
    return Provenance(system=system, job=job, url=_remove_credentials(find_run_url()), person=person, account=account)


def remove_run_number(provenance: Provenance) -> str:
    """Return the name of a job without the part that is different in each of its runs."""
    if provenance.system == "Kubernetes":
        # The Pods of the CronJob `auditor` have names such as `auditor-29985120-x7k2p`.
        return _POD_SUFFIX.sub("", provenance.job)
    return _RUN_NUMBER.sub("", provenance.job)


def _variable(name: str) -> str:
    """Return an environment variable as one short, printable line."""
    return _printable(os.environ.get(name, ""))


def _printable(text: str) -> str:
    return "".join(filter(str.isprintable, text)).strip()[:_MAX_VALUE]


def _name_job(name_variable: str, number_variable: str) -> str:
    number = _variable(number_variable)
    return f"{_variable(name_variable)} {'#' + number if number else ''}".strip()


def _find_account() -> str:
    """Return the account of this process. In a container, it can have only a number."""
    try:
        return _printable(getpass.getuser())
    except KeyError, ImportError, OSError:
        return f"user ID {os.getuid()}" if hasattr(os, "getuid") else ""


def _remove_credentials(url: str) -> str:
    """Return an HTTP URL without user, password and query, or "" for any other text."""
    try:
        parts = urlsplit(url)
    except ValueError:
        return ""
    is_valid = parts.scheme in {"http", "https"} and url.isprintable()
    return f"{parts.scheme}://{parts.netloc.rpartition('@')[2]}{parts.path}" if is_valid else ""


def read_github_event[Kind: msgspec.Struct](kind: type[Kind]) -> Kind:
    """Return the event that started a run of GitHub Actions, decoded as `kind`. Return its defaults if the event cannot
    be read."""
    path = Path(os.environ.get("GITHUB_EVENT_PATH", "").strip())
    try:
        if not path.is_file() or path.stat().st_size > _MAX_EVENT:
            return kind()
        return msgspec.json.decode(path.read_bytes(), type=kind)
    except OSError, msgspec.DecodeError:
        return kind()
