"""`auditor init`: create auditor.yaml, and the files of scheduled jobs."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import click

from auditor import collectors
from auditor.api.files import write_file
from auditor.api.runtime import current_folder
from auditor.api.schedules import needs_store, store_line
from auditor.cli import common, scheduling
from auditor.collect.defaults import initial_text
from auditor.collect.initial import format_hosted
from auditor.collect.runner import create_tasks
from auditor.config import NAME, OTHER_NAME, find, load, schedules
from auditor.errors import UsageError
from auditor.readers.git.missing import NOT_IN_SPARSE_CHECKOUT, missing_parts
from auditor.words import and_more


@click.command("init")
@common.with_globals("config")
@common.option("--force", is_flag=True, help="Replace an existing file.")
@common.option(
    "--github",
    "repositories",
    metavar="OWNER/NAME",
    help="GitHub repository to configure, or OWNER/* (default: this folder).",
)
@common.option("--store", metavar="PLACE", help="Folder or bucket for the run store, such as s3://my-bucket/audits.")
@common.option("--kubernetes", "role", is_flag=True, help="Print the role that `auditor` needs to read a cluster.")
@common.option("--with-secrets", "secrets", is_flag=True, help="With --kubernetes: add permission to list Secrets.")
@common.option("--probe", is_flag=True, help="With --kubernetes: print the role for `auditor audit --probe`.")
@scheduling.options
@common.option("--stdout", is_flag=True, help="Print the files instead of writing them.")
def command(
    force: bool,
    repositories: str | None,
    store: str | None,
    role: bool,
    secrets: bool,
    probe: bool,
    image: str | None,
    stdout: bool,
    **chosen: Any,
) -> int:
    """Create auditor.yaml for this folder or for repositories on GitHub.

    To run the audit every night, add --cronjob, --github-workflow or --gocdnext. To check pull requests, add
    --github-check. These options do not change an existing auditor.yaml. With --kubernetes, the command only prints a manifest to apply.
    """
    if role:
        click.echo(_probe_role() if probe else collectors.load("kubernetes").grants(secrets=secrets), nl=False)
        return 0
    if secrets:
        raise UsageError("--with-secrets requires --kubernetes.", "Run `auditor init --kubernetes --with-secrets`.")
    if probe and _is_given("probe"):
        raise UsageError("--probe requires --kubernetes.", "Run `auditor init --kubernetes --probe`.")
    names = [name for name in (*schedules.SCHEDULERS, schedules.CHECK) if chosen[name.replace("-", "_")]]
    if image and not names:
        raise UsageError("--image requires --cronjob or --gocdnext.", "Add one of these options.")
    path = find(current_folder(), common.setting("config")) if names else None
    if path is None:
        path = common.setting("config") or Path(OTHER_NAME if Path(OTHER_NAME).exists() else NAME)
        if names and stdout and not needs_store(names):
            raise UsageError("--stdout requires an auditor.yaml to print a workflow.", "Run `auditor init` first.")
        if needs_store(names) and (stdout or not store):
            raise UsageError(
                "A scheduled job requires an auditor.yaml with a run store.",
                "To create it, run `auditor init --store s3://my-bucket/audits`.",
            )
        _write(path, repositories, store, force=force, stdout=stdout)
    elif any(map(_is_given, ("store", "repositories"))):
        raise UsageError(
            f"{path}: the file already exists, and --store and --github do not change it",
            "Edit the file, and remove these options.",
        )
    if names:
        scheduling.write(names, load(path), image or "", force=force, stdout=stdout)
    return 0


def _probe_role() -> str:
    """Return the role for the probes in auditor.yaml. Raises UsageError if there are none."""
    path = find(current_folder(), common.setting("config"))
    if path is None:
        raise UsageError("There is no auditor.yaml with a probe to run.", "To create the file, run `auditor init`.")
    run = create_tasks(load(path), ["kubernetes"], probe=True)
    return run[0].collector.probe_grants([task.options for task in run])


def _is_given(option: str) -> bool:
    """Return whether the option is on the command line, and not in the environment."""
    return click.get_current_context().get_parameter_source(option) is click.core.ParameterSource.COMMANDLINE


def _note_sparse_checkout(folder: Path) -> None:
    """Print a note if the search for sources lacked files. Complete clones use the same configuration later."""
    if paths := sorted(path for path, reason in missing_parts(folder) if reason == NOT_IN_SPARSE_CHECKOUT):
        common.print_note(
            f"Sources can be missing, because this sparse checkout lacks `{paths[0].relative_to(folder)}`"
            f"{and_more(len(paths) - 1, ' ')}. Run `git sparse-checkout disable`, then `auditor init --force`."
        )


def _write(path: Path, repositories: str | None, store: str | None, *, force: bool, stdout: bool) -> None:
    """Write or print an auditor.yaml."""
    line = store_line(store) if store else ""
    try:
        text = format_hosted(repositories, line) if repositories else ""
    except ValueError as error:
        raise UsageError(f"--github: {error}") from None
    if not text:
        text = initial_text(current_folder(), line)
        _note_sparse_checkout(current_folder())
    if stdout:
        click.echo(text, nl=False)
        return
    if path.exists() and not force:
        step = (
            f"To configure the run store, add this line to the file: {line.strip()}"
            if store
            else "To print the new file, add --stdout. To replace the existing file, add --force."
        )
        raise UsageError(f"{path}: the file already exists", step)
    above = find(current_folder(), None)
    write_file(path, [text.encode()])
    if above is not None and above != path and path == Path(NAME):
        common.print_note(f"In this folder, the new file replaces {above}.")
    if sources := {entry.collector for entry in load(path).sources}:
        step = (
            "`auditor doctor`, which helps you create a token for GitHub" if "github" in sources else "`auditor audit`"
        )
        common.print_note(f"Wrote {path}. Check what it lists as production, then run {step}.")
    else:
        common.print_note(
            f"Wrote {path} without sources, because this folder has no files that `auditor` can evaluate. For repositories on "
            "GitHub, run `auditor init --force --github OWNER/NAME`."
        )
