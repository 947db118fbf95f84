"""Shared steps of the commands that evaluate controls: configuration, evaluation and exit code."""

from __future__ import annotations

import contextlib
import os
from collections.abc import Callable, Sequence
from pathlib import Path
from typing import Any

import click
import msgspec

from auditor import collect as pipeline
from auditor import config, package_data
from auditor.cli import common, output, workers
from auditor.collect import settings
from auditor.collect.runner import create_tasks
from auditor.config import Configuration
from auditor.errors import ConfigurationError, UsageError
from auditor.evidence.reuse import RunCache
from auditor.model.configuration import Resolved
from auditor.model.control import SEVERITIES
from auditor.model.evidence import Assumed, Evidence
from auditor.model.report import Report
from auditor.policy import evaluation, parameters, selection
from auditor.policy import library as policies
from auditor.policy.library import Library

DEMO_AS_OF = "2026-11-24T14:30:00Z"


def format_option(command: Callable[..., Any]) -> Callable[..., Any]:
    """Add `--format`."""
    return common.option(
        "--format",
        "formats",
        multiple=True,
        metavar="NAME[=FILE]",
        help=output.formats_help(),
    )(command)


def report_options(command: Callable[..., Any]) -> Callable[..., Any]:
    """Add the options for report formats, for the controls to evaluate, and for the exit code."""
    for decorate in reversed(
        [
            format_option,
            common.option(
                "--fail-on",
                type=click.Choice(list(SEVERITIES)),
                help="Lowest severity that fails (default: high).",
            ),
            common.option(
                "--control",
                "control",
                multiple=True,
                metavar="GLOB",
                help="Controls to evaluate; can be repeated.",
            ),
            common.option(
                "--allow-unknown",
                is_flag=False,
                flag_value="*",
                multiple=True,
                metavar="[GLOB]",
                help="Controls that may have unknown results.",
            ),
            common.option("--exit-zero", is_flag=True, help="Exit with code 0, even if controls fail."),
        ]
    ):
        command = decorate(command)
    return command


def probe_option(command: Callable[..., Any]) -> Callable[..., Any]:
    """Add `--probe`."""
    return common.option(
        "--probe",
        is_flag=True,
        help="Test whether clusters reject unsigned images (dry run).",
    )(command)


def prepare(folder: Path | None = None) -> tuple[Library, Configuration, list[Assumed]]:
    """Return the policies, the configuration and the assumptions of this run. Without auditor.yaml, the sources are
    detected in the folder (default: the current one). If a token for GitHub is set, the settings of a repository with
    workflows are also read."""
    from auditor.collect.defaults import assume, with_detected_sources

    start = common.current_folder() if folder is None else folder_to_audit(folder)
    path = config.find(start, common.setting("config"))
    if path is not None:
        configuration, assumed = with_detected_sources(config.load(path))
        if not configuration.sources:
            error = config.missing_sources(path)
            common.print_note(f"{error}. {error.hint}")
        if not (common.setting("offline") or common.setting("replay")):
            servers = [task.collector for task in create_tasks(configuration) if task.reads_server]
            for note in sorted({collector.without_credentials() for collector in servers} - {""}):
                common.print_note(note)
        return load_policies(configuration.policies), configuration, assumed
    from auditor.readers.text.files import git_root

    top = git_root(start) if folder is None else None
    if top is not None and top != start.resolve():
        common.print_note(
            "Only this folder of the repository is evaluated. For the whole repository, run "
            f"`auditor audit {os.path.relpath(top, start)}`."
        )
    configuration, assumed = assume(start, common.response_store())
    return load_policies([]), configuration, assumed


def folder_to_audit(path: Path) -> Path:
    """Return the folder to evaluate as an absolute path. Raises UsageError if it is not a folder."""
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
        from auditor.policy.check import check

        check(library, only_users=True)
    return library


def demo(folder: Path | None = None) -> tuple[Library, Configuration, list[Assumed]]:
    """Prepare the example organization. It uses its own configuration, recorded responses and evaluation time."""
    if common.setting("config") or folder:
        raise UsageError(
            f"--demo cannot be combined with {'PATH' if folder else '--config'}: the example has its own configuration.",
            f"Remove {'PATH' if folder else '--config'}.",
        )
    context = click.get_current_context()
    unpacked = context.with_resource(package_data.unpacked_demo())
    configuration = config.load(unpacked / config.NAME)
    context.meta["auditor.as_of"] = common.setting("as_of") or DEMO_AS_OF
    context.meta["auditor.replay"], context.meta["auditor.record"] = unpacked / package_data.RESPONSES, None
    return load_policies([]), configuration, []


def override(configuration: Configuration, library: Library, options: dict[str, Any]) -> Configuration:
    """Return the configuration with the options of the command line. Raises UsageError and ConfigurationError for
    unknown controls."""
    _check_names(configuration, library)
    for pattern in options.get("control") or ():
        selection.check_pattern(pattern, library.controls, "--control")
    for pattern in options.get("allow_unknown") or ():
        selection.check_pattern(pattern, library.controls, "--allow-unknown")
    resolved = override_settings(configuration.resolved, options)
    changed = msgspec.structs.replace(configuration, resolved=resolved)
    settings.check_selection(resolved, library, configuration.path)
    return changed


def _check_names(configuration: Configuration, library: Library) -> None:
    """Check the names of controls and parameters in auditor.yaml. Raises ConfigurationError with the name of the
    file."""
    resolved = configuration.resolved
    try:
        selection.check(resolved.controls, library.controls)
        parameters.resolve(library.controls, resolved.controls.parameters)
        for pattern in resolved.allow_unknown:
            selection.check_pattern(pattern, library.controls, "allow_unknown")
    except ConfigurationError as error:
        raise ConfigurationError(f"{configuration.path}: {error}", error.hint) from None


def override_settings(resolved: Resolved, options: dict[str, Any]) -> Resolved:
    """Return the settings with the options of the command line."""
    controls, only = resolved.controls, list(options.get("control") or ())
    if only:
        controls = msgspec.structs.replace(controls, select=only)
    return msgspec.structs.replace(
        resolved,
        controls=controls,
        only=[] if "*" in only else only or resolved.only,
        fail_on=options.get("fail_on") or resolved.fail_on,
        allow_unknown=[*resolved.allow_unknown, *(options.get("allow_unknown") or ())],
    )


def collect(
    configuration: Configuration,
    library: Library,
    assumed: Sequence[Assumed],
    progress: Callable[[str], None],
    only: Sequence[str] = (),
    *,
    probe: bool = False,
    cache: RunCache | None = None,
) -> Evidence:
    """Collect the evidence with the time and the responses of this run.

    If a server that auditor.yaml does not configure rejects the credentials, print a note and read only files.
    """

    processes = workers.of_command()

    def note(message: str) -> None:
        if isinstance(progress, common.Progress):
            progress.__exit__()  # clears the line
        common.print_note(message)

    def read(configuration: Configuration, assumed: Sequence[Assumed]) -> Evidence:
        return pipeline.collect(
            configuration,
            library,
            as_of=common.as_of(),
            only=only,
            progress=lambda step: progress(f"Reading {step}"),
            assumed=assumed,
            answers=common.response_store(),
            probe=probe,
            note=note,
            cache=cache,
            workers=processes,
        )

    try:
        with _keeping_responses(configuration, cache):
            return read(configuration, assumed)
    except UsageError as error:
        from auditor.collect.defaults import without_servers

        reduced = without_servers(configuration, assumed)
        if reduced is None:
            raise
        evidence = read(*reduced)
        common.print_note(f"{error} The settings of the repository were not read.")
        return evidence


def _keeping_responses(configuration: Configuration, cache: RunCache | None) -> contextlib.AbstractContextManager[None]:
    """Return a context that keeps GitHub's responses in the store, unless a folder for responses is set."""
    answers = common.response_store()
    if cache is None or not answers.own or all(task.name != "github" for task in create_tasks(configuration)):
        return contextlib.nullcontext()
    from auditor.collect.github_responses import kept

    return kept(cache, answers)


def evaluate(
    evidence: Evidence,
    library: Library,
    progress: Callable[[str], None],
    loaded: evaluation.LoadedPolicies | None = None,
    *,
    cache: RunCache | None = None,
) -> Report:
    """Evaluate the evidence with the engine of this run."""
    return evaluation.evaluate(
        evidence,
        library,
        loaded=loaded,
        engine=common.setting("engine"),
        progress=lambda step: progress(f"Evaluating {step}"),
        cache=cache,
        workers=workers.of_command(),
    )


def exit_code(report: Report, options: dict[str, Any]) -> int:
    """Return the exit code of the run."""
    return 0 if options.get("exit_zero") else report.exit_code


def prepare_library() -> Library:
    """Load the built-in policies and those in the folders that auditor.yaml specifies."""
    return load_policies(policy_folders())


def policy_folders() -> list[Path]:
    """Return the policy folders that auditor.yaml specifies."""
    path = config.find(common.current_folder(), common.setting("config"))
    return config.load(path).policies if path is not None else []
