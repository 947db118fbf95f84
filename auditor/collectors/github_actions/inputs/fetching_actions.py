"""Determine what actions fetch: caches, artifacts, refs, files of releases and manifests."""

import re

from auditor.analysis.steps.inputs.fetched import Download, RunArtifact
from auditor.analysis.steps.inputs.sources import describe_release, name_repository
from auditor.collectors.github_actions.inputs.caches import list_caches
from auditor.collectors.github_actions.known_actions.step import ActionStep
from auditor.collectors.github_actions.parsing.workflow import Step
from auditor.collectors.github_actions.values.lookup import Lookup
from auditor.collectors.github_actions.values.references import UPSTREAM_RUN
from auditor.readers.github_expressions import Prefix

_RELEASE = re.compile(r"release-download|download-release|fetch-(?:gh-)?release|release-asset-download")
_LATEST = frozenset({"", "latest"})
_INPUT = re.compile(r"\binputs\.|\bclient_payload\b")


def record_fetched_files(step: ActionStep, lookup: Lookup) -> None:
    """Record the inputs that an action adds to its job."""
    actions = step.context.actions
    actions.inputs += list_caches(step, lookup)
    repository = name_repository(step.value("repository") or step.value("repo"))
    if "download" in step.name and "artifact" in step.name:
        actions.fetched.artifacts.append(_describe_artifact(step, repository))
    elif _RELEASE.search(step.name):
        name = step.value("filename") or step.value("file") or "*"
        tag = (step.value("tag") or step.value("version")).removeprefix("tags/")
        release = describe_release("file", name, repository, "" if tag in _LATEST else tag, step.at)
        actions.fetched.downloads.append(Download(release, [name]))
    elif step.name == "actions/github-script" and "downloadArtifact" in (script := step.value("script")):
        actions.fetched.artifacts.append(
            RunArtifact("*", step.at, UPSTREAM_RUN if "workflow_run.id" in script else "*")
        )
    elif "manifests" in step.inputs:
        from auditor.analysis.steps.inputs import remote_manifests

        remote_manifests.record_manifests(step.items("manifests"), [], step.command([step.tool]), step.context)


def searches_forks(step: ActionStep) -> bool:
    """Return whether an action that searches for an artifact accepts the runs of forks."""
    return step.may_be_enabled("allow_forks", default=(step.version or 5) < 5) and step.value("event") != "push"


def _describe_artifact(step: ActionStep, repository: str) -> RunArtifact:
    """Return the download of an action. Only `actions/download-artifact` and actions without inputs for a search use
    their own run by default."""
    pattern = "*" if step.is_enabled("name_is_regexp") else step.value("name") or step.value("pattern", "*")
    run = step.value("run-id") or step.value("run_id")
    if step.name == "actions/download-artifact":
        return RunArtifact(pattern, step.at, run if step.value("github-token") else "", repository)
    searches = step.name.startswith("dawidd6/") or not step.inputs.keys().isdisjoint({"workflow", "branch", "repo"})
    branch = "" if searches_forks(step) or run else step.value("branch") or step.value("commit")
    return RunArtifact(pattern, step.at, run or ("*" if searches else ""), repository, step.value("workflow"), branch)


def downloads_into_workspace(step: Step) -> bool:
    """Return whether a step extracts an artifact of the run that started the workflow over the files of the job. It can
    replace the scripts and the configuration of later tools."""
    inputs = {name.lower().replace("_", "-"): text.text.strip() for name, text in step.inputs.items()}
    is_download = step.uses is not None and "download-artifact" in step.uses.text
    has_run = "workflow_run.id" in inputs.get("run-id", "")
    return is_download and has_run and "name" in inputs and inputs.get("path", ".") in {".", "./"}


def find_chosen_ref(step: Step, lookup: Lookup) -> str:
    """Return the ref of a checkout if it is an input that accepts any text, otherwise ""."""
    ref = next((text for name, text in step.inputs.items() if name.lower() == "ref"), None)
    if ref is None or not any(isinstance(option, Prefix) for option in lookup.value_of(ref).options):
        return ""
    written = lookup.fill(ref.text)
    return written if _INPUT.search(written) else ""
