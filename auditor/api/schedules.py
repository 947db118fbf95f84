"""Create the files of scheduled jobs."""

import io
import json
import os
import re
import zipfile
from collections.abc import Iterator, Sequence
from importlib import metadata
from pathlib import Path
from typing import Any, NamedTuple

from auditor.api.runtime import Runtime
from auditor.collect.runner import create_tasks
from auditor.collectors import gocdnext
from auditor.config import Configuration, schedules
from auditor.errors import UsageError
from auditor.model.configuration import StoreSettings
from auditor.readers.git.repository import git_info, git_root
from auditor.readers.github_servers import PUBLIC_API, PUBLIC_HOST, build_site, is_enterprise
from auditor.readers.text.durations import parse_duration
from auditor.readers.text.flow_style import flow_style
from auditor.runs.store import objects
from auditor.words import join_words

_IMAGE = re.compile(r"[\w.:/-]+@sha256:[0-9a-f]{64}")
_GITHUB_COMMIT = re.compile(r"\w+://(?:[^/@]*@)?github\.com/([\w-]+/[\w.-]+?)(?:\.git)?/? ([0-9a-f]{40})")
_WHEEL = re.compile(r"auditor-[\w.+]+-py3-none-any\.whl", re.ASCII)
_WHEEL_FOLDER = ".github"
"""The code owner of this folder, who protects the workflows, then also protects the wheel."""
_WORKFLOWS = frozenset({"github-workflow", schedules.CHECK})
_PLAIN = re.compile(r"[\w./:@~+-]*")
"""Text that needs no quotes in YAML and in a shell."""


def store_line(place: str) -> str:
    """Return the line for the run store in a new auditor.yaml. Without `place`, the scheduled workflow keeps the runs.
    Raises StoreError if `place` is neither a folder nor a bucket."""
    if not place:
        return "store: {every: 24h}  # the scheduled workflow keeps the runs in its artifact\n"
    if not place.startswith(objects.BUCKETS):
        objects.open_objects(place)
    return f"store: {flow_style({'place': place, 'every': '24h'})}  # only jobs save runs; with cron, set AUDITOR_JOB_NAME\n"


class JobFiles(NamedTuple):
    """The files of scheduled jobs."""

    texts: dict[Path, str]
    setup: schedules.Setup
    top: Path
    """Root of the repository, relative to the current folder."""


def create_job_files(
    names: Sequence[str], configuration: Configuration, image: str, runtime: Runtime, wheel: Path | None = None
) -> JobFiles:
    """Return the path and the content of the file for each scheduler. Raises UsageError."""
    top = _find_top(configuration)
    store = configuration.store
    if not (store and store.place) and needs_store(names):
        raise UsageError(
            f"{configuration.path}: a scheduled job requires a run store",
            "Add this line to the file: store: {place: s3://my-bucket/audits, every: 24h}",
        )
    wheel = wheel or _find_installed_wheel(top, names)
    setup = _setup(configuration, top, image, wheel)
    texts = {top / schedules.scheduler(name).PATH: _text(name, setup) for name in names}
    for module in map(schedules.scheduler, names):
        for line in module.advice(setup).splitlines() if hasattr(module, "advice") else ():
            runtime.note(line)
    if wheel:
        runtime.note(
            "The workflows install the wheel with `pipx`, and the latest allowed versions of its dependencies."
        )
    elif not setup.action and not _WORKFLOWS.isdisjoint(names):
        runtime.note(
            "Workflows need a copy of `auditor` on GitHub. If you have only a wheel, add --force --wheel FILE."
        )
    if not (_WORKFLOWS.isdisjoint(names) or setup.folder or _reads_workflows(configuration)):
        runtime.note(f"{configuration.path}: add `github_actions: {{path: .github/workflows}}` to `sources`.")
    if list(names) == [schedules.CHECK]:
        return JobFiles(texts, setup, top)
    if not (configuration.resolved.fail_for or configuration.baseline.exists()):
        runtime.note(
            "Existing findings can fail the job. To fail only for what is new or worse, add `fail_for: regressions` to "
            f"{configuration.path}. You can also fix or waive them, or record them with `auditor baseline`."
        )
    if "github-workflow" not in names:
        runtime.note("To give the runs to an assessor, run `auditor export --store RUNS --sign-key KEY`.")
    if store is None or not store.every:
        step = "`every: 24h` to `store`" if store else "`store: {every: 24h}`"
        runtime.note(f"{configuration.path}: to detect missing runs, add {step}.")
    for context in filter(None, (cluster.get("context") for cluster in _clusters(configuration))):
        runtime.note(
            f"The job cannot read the cluster with the context {context}, because it has no kubeconfig. To read the cluster"
            " that a CronJob runs in, replace `context` in auditor.yaml with `in_cluster: true`."
        )
    return JobFiles(texts, setup, top)


def read_wheel(wheel: Path, configuration: Configuration) -> tuple[Path, bytes]:
    """Return the path at which the workflows expect a wheel of `auditor`, and its content. Raises UsageError."""
    hint = "Name the file from which you installed `auditor`. Keep its name, `auditor-VERSION-py3-none-any.whl`."
    try:
        content = wheel.read_bytes()
    except OSError as error:
        raise UsageError(f"--wheel {wheel}: cannot read the file: {error.strerror}", hint) from None
    if not (_WHEEL.fullmatch(wheel.name) and zipfile.is_zipfile(io.BytesIO(content))):
        raise UsageError(f"--wheel {wheel}: the file is not a wheel of `auditor`", hint)
    return _find_top(configuration) / _WHEEL_FOLDER / wheel.name, content


def _find_installed_wheel(top: Path, names: Sequence[str]) -> Path | None:
    """Return the wheel that the other generated workflow installs, if only one workflow is created."""
    if len(others := _WORKFLOWS.difference(names)) != 1:
        return None
    workflow = top / schedules.scheduler(*others).PATH
    text = workflow.read_bytes() if workflow.is_file() else b""
    wheels = sorted((top / _WHEEL_FOLDER).glob("*.whl"))
    return next((each for each in wheels if _WHEEL.fullmatch(each.name) and each.name.encode() in text), None)


def describe_other_wheels(wheel: Path) -> Iterator[str]:
    """Yield what to do about each wheel of another version beside this one, as after an upgrade."""
    for other in sorted(wheel.parent.glob("*.whl")):
        if other != wheel and _WHEEL.fullmatch(other.name):
            workflows = (path for path in sorted(wheel.parent.glob("workflows/*.y*ml")) if path.is_file())
            users = [str(path) for path in workflows if other.name.encode() in path.read_bytes()]
            step = f"Replace its name in {join_words(users)}, and delete it." if users else "Delete it."
            yield f"{other} is another version. {step}"


def needs_store(names: Sequence[str]) -> bool:
    """Return whether one of the jobs requires `store` in auditor.yaml."""
    return not set(names) <= _WORKFLOWS


def _reads_workflows(configuration: Configuration) -> bool:
    """Return whether an audit reads the workflows of the repository. Otherwise, they make results unknown."""
    is_listed = any(entry.collector == "github_actions" for entry in configuration.sources)
    return is_listed or configuration.omits_sources or any(each.files for each in _github_options(configuration))


def _find_top(configuration: Configuration) -> Path:
    """Return the root of the repository, relative to the current folder."""
    return Path(os.path.relpath(git_root(configuration.root) or configuration.root))


def _setup(configuration: Configuration, top: Path, image: str, wheel: Path | None) -> schedules.Setup:
    """Return the settings for the job files. Raises UsageError if a value is invalid."""
    store = configuration.store or StoreSettings(place="")
    if image and not _IMAGE.fullmatch(image):
        raise UsageError(
            f"--image {image}: the image needs a digest",
            "Use the format NAME@sha256:DIGEST. `podman push --digestfile FILE` prints the digest.",
        )
    folder = configuration.root.resolve().relative_to(top.resolve()).as_posix().removeprefix(".")
    if not _PLAIN.fullmatch(folder):
        raise UsageError(
            f"{folder}: the name of this folder has characters that a job file cannot contain",
            "Rename the folder of auditor.yaml.",
        )
    remote = git_info(top).remote if (top / ".git").exists() else ""
    github = _github_options(configuration)
    has_server = any(options.api_url.rstrip("/").endswith("/api/v3") for options in github)
    api_url = next((_check_url(each.api_url, configuration) for each in github), "") or PUBLIC_API
    host = (remote or "").partition("/")[0]
    is_other_api = bool(github) and (is_enterprise(host) if api_url == PUBLIC_API else host == PUBLIC_HOST)
    is_other_server = is_other_api and (api_url == PUBLIC_API or api_url.endswith(("/api/v3", ".ghe.com")))
    servers = _gocdnext_servers(configuration)
    return schedules.Setup(
        organization=configuration.scope.organization,
        place=" ".join(store.place.split()),
        every=parse_duration(store.every) or schedules.NIGHTLY,
        repository=f"https://{remote}" if remote and _PLAIN.fullmatch(remote) else "",
        folder=folder,
        image=image,
        action=_find_action(),
        wheel=f"{_WHEEL_FOLDER}/{wheel.name}" if wheel else "",
        github=any(entry.collector == "github" for entry in configuration.sources),
        reads_only_itself=not is_other_server
        and _list_repositories(github) == {(remote or "").partition("/")[2].lower()},
        site=build_site(api_url),
        is_other_api=is_other_api,
        is_other_server=is_other_server,
        api_url="" if api_url == PUBLIC_API else api_url,
        enterprise_server=has_server and not (remote or "").startswith("github.com/"),
        wait=sum(options.max_wait_seconds for options in github),
        gocdnext_tokens=tuple(servers),
        gocdnext_servers={gocdnext.SERVER_VARIABLES[token]: url for token, url in servers.items()},
        in_cluster=any(cluster.get("in_cluster") for cluster in _clusters(configuration)),
    )


def _list_repositories(github: Sequence[Any]) -> set[str]:
    """Return the names and globs in the options of the source `github`, in lowercase."""
    return {name.lower() for options in github for name in options.repositories}


def _find_action() -> str:
    """Return `OWNER/NAME@COMMIT` if `auditor` was installed from a repository on github.com, otherwise ""."""
    try:
        origin = json.loads(metadata.distribution("auditor").read_text("direct_url.json") or "{}")
    except metadata.PackageNotFoundError, ValueError:
        return ""
    found = _GITHUB_COMMIT.fullmatch(f"{origin.get('url')} {origin.get('vcs_info', {}).get('commit_id')}")
    return f"{found[1]}@{found[2]}" if found and not origin.get("subdirectory") else ""


def _github_options(configuration: Configuration) -> list[Any]:
    """Return the options of each source `github`."""
    if all(entry.collector != "github" for entry in configuration.sources):
        return []
    return [task.options for task in create_tasks(configuration) if task.name == "github"]


def _gocdnext_servers(configuration: Configuration) -> dict[str, str]:
    """Return the variable of each token that the gocdnext sources need -> its server. Raises UsageError."""
    entries = [entry.options for entry in configuration.sources if entry.collector == "gocdnext"]
    return {
        token: _check_url(url, configuration)
        for key, token in gocdnext.TOKEN_VARIABLES.items()
        for options in entries
        if (url := options.text_at(key))
    }


def _check_url(url: str, configuration: Configuration) -> str:
    """Return a URL for a job file. Raises UsageError if a CI system could expand a part of it."""
    if "$" in url:
        raise UsageError(f"{configuration.path}: a job file cannot contain the `$` in {url}", "Write it as `%24`.")
    return url.rstrip("/")


def _clusters(configuration: Configuration) -> list[dict[str, Any]]:
    """Return the options of each cluster in auditor.yaml."""
    clusters = [entry.options.plain() for entry in configuration.sources if entry.collector == "kubernetes"]
    return [cluster for cluster in clusters if isinstance(cluster, dict)]


def _text(name: str, setup: schedules.Setup) -> str:
    """Return the content of a job file. Raises UsageError if the scheduler cannot use the run store."""
    scheduler = schedules.scheduler(name)
    if setup.cloud not in scheduler.PLACES:
        reason = (
            "is deleted when the job ends"
            if setup.cloud == "folder"
            else "requires a long-lived credential in this job"
        )
        raise UsageError(
            f"--{name}: the run store {setup.place} {reason}",
            "Use a bucket (s3://BUCKET/PATH), or run the audit in a cluster with --cronjob.",
        )
    try:
        text: str = scheduler.text(setup)
    except ValueError as error:
        raise UsageError(f"store.every: {error}") from None
    return text
