"""`auditor init` for schedulers: creates the files of scheduled jobs."""

from collections.abc import Callable, Sequence
from pathlib import Path
from typing import Any

from auditor.api.files import write_file
from auditor.api.schedules import JobFiles, create_job_files, describe_other_wheels, read_wheel
from auditor.cli import common
from auditor.config import Configuration, schedules
from auditor.errors import UsageError
from auditor.words import inflect

_TITLES = {
    "cronjob": "Kubernetes CronJob",
    "github-workflow": "scheduled workflow for GitHub Actions",
    "gocdnext": "gocdnext pipeline",
    schedules.CHECK: "workflow that checks pull requests",
}
"""Scheduler -> what is created."""


def options(command: Callable[..., Any]) -> Callable[..., Any]:
    """Add `--image`, `--wheel` and an option for each scheduler."""
    command = common.option(
        "--wheel",
        metavar="FILE",
        help="Wheel of `auditor` to copy to .github/. The workflows install it instead of using the action.",
    )(command)
    command = common.option(
        "--image",
        metavar="IMAGE",
        help="Container image of `auditor` for the scheduled job, with its digest. With --starter 1: the images to sign, "
        "separated by commas (default: those of your services).",
    )(command)
    for name in reversed(_TITLES):
        path = schedules.scheduler(name).PATH
        command = common.option(f"--{name}", is_flag=True, help=f"Create a {_TITLES[name]}: {path}.")(command)
    return command


def write(
    names: Sequence[str], configuration: Configuration, image: str, wheel: Path | None, *, force: bool, stdout: bool
) -> JobFiles:
    """Write the file of each scheduler to its path in the repository. Raises UsageError if a file exists or a scheduler
    cannot use the run store. Then, no file is written."""
    copy = read_wheel(wheel, configuration) if wheel else None
    files = create_job_files(names, configuration, image, common.open_runtime(), wheel)
    texts = files.texts
    if stdout:
        common.print_document(text.encode() for text in texts.values())
        return files
    for path in texts:
        if path.exists() and not force:
            raise UsageError(
                f"{path}: the file already exists",
                "To print the new file, add --stdout. To replace the existing file, add --force.",
            )
    for path, text in texts.items():
        path.parent.mkdir(parents=True, exist_ok=True)
        write_file(path, [text.encode()], is_shared=True)
        lines = schedules.lines_to_complete(text)
        where = f"{inflect(len(lines), 'line')} {', '.join(map(str, lines))}"
        common.print_note(f"Wrote {path}." + (f" Complete the values marked `TODO` in {where}." if lines else ""))
    if copy:
        write_file(copy[0], [copy[1]], is_shared=True)
        common.print_note(f"Wrote {copy[0]}. Commit it with the workflows.")
        for note in describe_other_wheels(copy[0]):
            common.print_note(note)
    return files
