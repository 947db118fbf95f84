"""What a run evaluates: the configuration, its policies, and the assumptions that replace missing settings."""

import os
from collections.abc import Sequence
from pathlib import Path

from msgspec import Struct
from msgspec.structs import replace

from auditor import config
from auditor.api.runtime import Runtime, current_folder
from auditor.collect import settings
from auditor.collect.defaults import assume, omits_servers, with_detected_sources
from auditor.collect.runner import create_tasks
from auditor.config import Configuration
from auditor.errors import UsageError
from auditor.model.configuration import Resolved, Scope
from auditor.model.evidence import Assumed
from auditor.policy import library as policies
from auditor.policy import selection
from auditor.policy.library import Library
from auditor.readers.text.files import git_root
lazy from auditor.collect.clusters.options import add_sources, list_assumptions
lazy from auditor.policy.check import check


class Project(Struct, frozen=True):
    """A folder that is ready to be collected."""

    configuration: Configuration
    library: Library
    assumed: Sequence[Assumed] = ()


def load_project(folder: str | Path | None, runtime: Runtime) -> Project:
    """Return the project in a folder (default: the current one), with the options of the runtime. Raises UsageError,
    ConfigurationError and PolicyError."""
    with runtime.steps("Looking for") as progress:
        progress("sources")
        configuration, assumed = (
            (load_demo(folder, runtime), []) if runtime.demo else _load_configuration(folder, runtime)
        )
    library = load_policies(configuration.policies)
    return with_servers(Project(override(configuration, library, runtime), library, assumed), runtime)


def with_servers(project: Project, runtime: Runtime) -> Project:
    """Return the project with the clusters and registries that the runtime names. Raises UsageError."""
    if not (runtime.contexts or runtime.registries):
        return project
    configuration = add_sources(project.configuration, runtime.contexts, runtime.registries)
    return replace(project, configuration=configuration, assumed=[*project.assumed, *list_assumptions(configuration)])


def _load_configuration(folder: str | Path | None, runtime: Runtime) -> tuple[Configuration, list[Assumed]]:
    """Return the configuration and its assumptions. Without auditor.yaml, the sources are detected in the folder. If a
    token for GitHub is set, the settings of a repository with workflows or deployments are also read. The same holds
    for a file with `services` or `process`, but without `sources`."""
    start = folder_to_audit(folder)
    path = runtime.find_config(start)
    if path is None:
        top = git_root(start) if folder is None else None
        if top is not None and top != start.resolve():
            runtime.note(
                "Only this folder of the repository is evaluated. For the whole repository, run "
                f"`auditor audit {os.path.relpath(top, start)}`."
            )
        if folder is None and omits_files(start, runtime):
            return config.from_sources(start, {}, Scope()), []
        return assume(start, runtime.responses)
    configuration, assumed = with_detected_sources(config.load(path), runtime.responses)
    if not (configuration.sources or runtime.contexts):
        error = config.missing_sources(path)
        runtime.note(f"{error}. {error.hint}")
    if omits_servers(configuration, runtime.responses):
        runtime.note(
            f"The settings on GitHub are not read, because {path} has no `sources`. "
            "Copy this key from the output of `auditor init --stdout`."
        )
    if not (runtime.offline or runtime.is_replay):
        servers = [task.collector for task in create_tasks(configuration) if task.reads_server]
        for note in sorted({collector.without_credentials() for collector in servers} - {""}):
            runtime.note(note)
    return configuration, assumed


def omits_files(folder: Path, runtime: Runtime) -> bool:
    """Return whether a cluster is audited from the home or root folder. People do this from wherever their shell is, and
    a search would find unrelated files there."""
    unrelated = (os.environ.get("HOME") or folder.anchor, folder.anchor)
    return bool(runtime.contexts) and folder.resolve() in {Path(each).resolve() for each in unrelated}


def load_demo(folder: str | Path | None, runtime: Runtime) -> Configuration:
    """Return the configuration of the example organization. Raises UsageError for options that replace it."""
    options = {
        "PATH": folder,
        "--config": runtime.config,
        "--context": runtime.contexts,
        "--registry": runtime.registries,
    }
    if other := next((name for name, value in options.items() if value), ""):
        raise UsageError(
            f"--demo cannot be combined with {other}: the example has its own configuration.", f"Remove {other}."
        )
    return config.load(runtime.demo_folder / config.NAME)


def folder_to_audit(folder: str | Path | None) -> Path:
    """Return the folder to evaluate (default: the current one) as an absolute path. Raises UsageError if it is not a
    folder."""
    if folder is None:
        return current_folder()
    path = Path(folder)
    if path.name in config.NAMES and path.is_file():
        raise UsageError(f"{path}: PATH must be a folder, not a configuration", f"Run `auditor audit -c {path}`.")
    if not path.is_dir():
        raise UsageError(
            f"{path}: {'not a folder' if path.exists() else 'no such folder'}",
            "PATH is the folder to evaluate. For the current folder, leave it out.",
        )
    return path.absolute()


def load_policies(folders: Sequence[Path]) -> Library:
    """Load the built-in policies and those in the folders. The latter are also checked."""
    library = policies.load(folders)
    if folders:
        check(library)
    return library


def policy_folders(runtime: Runtime) -> list[Path]:
    """Return the policy folders that auditor.yaml specifies."""
    path = runtime.find_config()
    return config.load(path).policies if path is not None else []


def override(configuration: Configuration, library: Library, runtime: Runtime) -> Configuration:
    """Return the configuration with the options of the runtime. Raises UsageError and ConfigurationError for unknown
    controls."""
    settings.check_names(configuration, library)
    resolved = override_settings(configuration.resolved, library, runtime)
    settings.check_selection(resolved, library, configuration.path)
    return replace(configuration, resolved=resolved)


def override_settings(resolved: Resolved, library: Library, runtime: Runtime) -> Resolved:
    """Return the settings with the options of the runtime. Raises ConfigurationError for unknown controls."""
    for option, patterns in (("--control", runtime.controls), ("--allow-unknown", runtime.allow_unknown)):
        for pattern in patterns:
            selection.check_pattern(pattern, library.controls, option)
    only = list(runtime.controls)
    select = selection.add_needed(only, library.controls, resolved.controls.parameters)
    return replace(
        resolved,
        controls=replace(resolved.controls, select=select) if only else resolved.controls,
        only=[] if "*" in only else only or resolved.only,
        fail_on=runtime.fail_on or resolved.fail_on,
        allow_unknown=[
            *resolved.allow_unknown,
            *(glob for glob in runtime.allow_unknown if glob not in resolved.allow_unknown),
        ],
    )
