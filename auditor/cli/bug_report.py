"""`auditor doctor --report`: describe the requests to GitHub for a public bug report."""

import contextlib
import io
import logging
import tempfile
import traceback
from collections.abc import Callable, Iterator
from pathlib import Path

import click

from auditor.api.runtime import Runtime
from auditor.cli import common
from auditor.collectors.github import summarize_requests
from auditor.errors import UsageError

_PACKAGE = Path(__file__).parents[1]
_DETAILS = "For the cause, run `auditor doctor`. Its output contains names."


def print_report(heading: str, send_requests: Callable[[Runtime], bool]) -> int:
    """Print the report and return the exit code. `send_requests` returns whether GitHub is a source."""
    for name in ("offline", "replay", "record"):
        if common.setting(name):
            raise UsageError(f"--report and --{name} cannot be combined.", f"Remove --{name}.")
    click.echo(heading)
    problem = ""
    with summarize_requests() as summary, _hide_messages():
        try:
            with (
                tempfile.TemporaryDirectory() as folder,  # cached responses would replace requests
                Runtime(config=common.setting("config"), record=Path(folder)) as runtime,
            ):
                if not send_requests(runtime):
                    problem = (
                        "GitHub is not a source. Set GITHUB_TOKEN and run the command in a clone from github.com, "
                        "or add the source `github` to auditor.yaml."
                    )
                elif all(status != "200" for _, status, _ in summary.requests):
                    problem = f"No request succeeded. {_DETAILS}"
        except Exception as error:  # its message can contain names
            problem = f"Stopped by {type(error).__name__} in {_locate(error)}. {_DETAILS}"
    for line in filter(None, [*summary.lines(), problem]):
        click.echo(line)
    return 2 if problem else 0


@contextlib.contextmanager
def _hide_messages() -> Iterator[None]:
    """Discard notes, warnings and the output of `-v`."""
    level = logging.root.manager.disable
    logging.disable()
    try:
        with contextlib.redirect_stderr(io.StringIO()):
            yield
    finally:
        logging.disable(level)


def _locate(error: Exception) -> str:
    """Return the last file and line of `auditor` in the traceback, without the folder of the installation."""
    for frame in reversed(traceback.extract_tb(error.__traceback__)):
        if (path := Path(frame.filename)).is_relative_to(_PACKAGE):
            return f"{path.relative_to(_PACKAGE).as_posix()}:{frame.lineno}"
    return "auditor"
