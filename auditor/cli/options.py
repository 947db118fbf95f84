"""Options that several commands share."""

from collections.abc import Callable, Sequence
from pathlib import Path
from typing import Any

import click

from auditor.cli.common import WholeNumber, option, save_setting
from auditor.model.control import SEVERITIES
from auditor.model.notification import DESTINATIONS
from auditor.reports import formats
from auditor.workers.limits import MAX_JOBS

EXIT_CODES = """\b
Exit codes:
  0  No finding and no unknown result with severity high or critical
  1  At least one finding with severity high or critical
  2  The audit could not run, or a high or critical control has an error
  3  No such finding, but a high or critical control has an unknown result
  4  Nothing to evaluate, or no production environment found

To change the lowest severity that counts, use `--fail-on`, or `fail_on` in auditor.yaml. If a control with a lower
severity has an error, the report names the error, but the exit code does not change. With `fail_for: regressions` in
auditor.yaml, only new or worse results count.
"""
"""The end of the help of the commands that evaluate all controls."""

report_formats = option(
    "--format",
    "formats",
    multiple=True,
    metavar="NAME[=FILE]",
    help=f"Report format, with an optional file; can be repeated. Formats: {', '.join(formats())}.",
)
all_findings = option("--all", "everything", is_flag=True, help="Show all findings, not only the most urgent ones.")
probe = option("--probe", is_flag=True, help="Test whether clusters reject unsigned images (dry run).")
store = option("--store", metavar="PLACE", help="Folder or bucket of the run store (default: `store` in auditor.yaml).")
report = option(
    "--report",
    "document",
    metavar="FILE",
    type=click.Path(path_type=Path),
    help="JSON report or run to read instead of an audit.",
)
publish = option(
    "--publish",
    multiple=True,
    type=click.Choice(DESTINATIONS),
    help="Publish to GitHub as annotations, or as a pull request comment; can be repeated.",
)
jobs = option(
    "--jobs",
    metavar="N",
    type=WholeNumber(1, MAX_JOBS),
    callback=save_setting,
    expose_value=False,
    help="Parallel processes (default: usable processors).",
)
dask = option(
    "--dask", metavar="URL", callback=save_setting, expose_value=False, help="Dask scheduler whose workers to use."
)


def text_or_json(command: str) -> Callable[[Callable[..., Any]], Callable[..., Any]]:
    """Return `--format` for a command with these two formats. It has a variable of its own."""
    choice, variable = click.Choice(["text", "json"]), f"AUDITOR_{command.upper()}_FORMAT"
    return option(
        "--format", "form", type=choice, default="text", envvar=variable, help="Output format (default: text)."
    )


def formats_of(command: str, names: Sequence[str]) -> Callable[[Callable[..., Any]], Callable[..., Any]]:
    """Return `--format` for a command that writes other documents than reports. It has a variable of its own."""
    variable = f"AUDITOR_{command.upper()}_FORMAT"
    text = f"Format, with an optional file; can be repeated. Formats: {', '.join(names)}."
    return option("--format", "formats", multiple=True, metavar="NAME[=FILE]", envvar=variable, help=text)


def servers(command: Callable[..., Any]) -> Callable[..., Any]:
    """Add `--context` and `--registry`, which `open_runtime` passes to the runtime."""
    settings = {"multiple": True, "callback": save_setting, "expose_value": False}
    context = "Context of your kubeconfig whose running cluster to read; can be repeated."
    registry = "Registry whose signatures and attestations to read, such as ghcr.io; can be repeated."
    command = option("--registry", "registries", metavar="HOST", help=registry, **settings)(command)
    return option("--context", "contexts", metavar="NAME", help=context, **settings)(command)


def verdict(command: Callable[..., Any]) -> Callable[..., Any]:
    """Add `--exit-zero`, and the options of `Runtime` that select controls and decide the exit code."""
    for decorate in reversed(
        [
            option(
                "--fail-on",
                type=click.Choice(list(SEVERITIES)),
                help="Lowest severity whose findings, unknown results and errors affect the exit code (default: high).",
            ),
            option(
                "--control", "controls", multiple=True, metavar="GLOB", help="Controls to evaluate; can be repeated."
            ),
            option(
                "--allow-unknown",
                is_flag=False,
                flag_value="*",
                multiple=True,
                metavar="[GLOB]",
                help="Controls that may have unknown results.",
            ),
            option("--exit-zero", is_flag=True, help="Exit with code 0, even if controls fail."),
        ]
    ):
        command = decorate(command)
    return command
