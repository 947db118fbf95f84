"""Plan a step of the starter for a project, and write its files."""

import os
from collections.abc import Mapping
from contextlib import suppress
from functools import cache
from pathlib import Path

from auditor.api.collection import collect_project
from auditor.api.evaluation import run_policies
from auditor.api.files import write_file
from auditor.api.projects import load_project
from auditor.api.runtime import Runtime
from auditor.collect.starter import plan_step
from auditor.collect.starter.step import Ask, Step
from auditor.collect.starter.team import Team
from auditor.errors import UsageError
from auditor.model.report import Report
from auditor.readers.text import memo
from auditor.readers.text.files import git_root


def plan_starter(number: int, runtime: Runtime, ask: Ask) -> tuple[Step, Report | None]:
    """Return a step for the current folder. The last step also has the report, which shows what the starter leaves to
    the team. Raises AuditorError."""
    with memo.share_caches():
        project = load_project(None, runtime)
        _check_folder(project.configuration.root)
        evidence = collect_project(project, runtime, use_store=False)
        evaluate = cache(lambda: run_policies(evidence, project.library, runtime))
        step = plan_step(number, Team(evidence, project.configuration.root, ask, evaluate))
        return step, evaluate() if number == 3 else None


def _check_folder(root: Path) -> None:
    """Raise UsageError in a subfolder of a clone, where pipelines or other environments would be missed."""
    top = git_root(root)
    if top is not None and top != root.resolve() and not any(root.glob("*/.git")):
        hint = f"Run the command in the root of the clone: `cd {os.path.relpath(top)}`."
        raise UsageError("The starter needs all files of the repository, but this is a subfolder.", hint)


def create_files(files: Mapping[Path, str]) -> list[Path]:
    """Create the files that do not exist, and return them. Raises UsageError if a file exists with other content. Then,
    no file is written. Each file is complete or missing, so the same call finishes after an interruption."""
    missing = [path for path in files if not os.path.lexists(path)]
    for path in files.keys() - set(missing):
        if not _has_content(path, files[path]):
            hint = (
                "No file was written. To print the starter's files and compare them, add --stdout. If the starter wrote "
                "this file, and you have not merged it, delete it, and run the command again."
            )
            raise UsageError(f"{os.path.relpath(path)}: the file already exists with other content.", hint)
    for path in missing:
        with suppress(OSError):  # `write_file` reports it
            path.parent.mkdir(parents=True, exist_ok=True)
        write_file(path, [files[path].encode()], is_shared=True)
    return missing


def _has_content(path: Path, text: str) -> bool:
    """Return whether a file has a text. Git can have changed its line endings."""
    try:
        return path.is_file() and path.read_text("utf-8-sig") == text
    except OSError, UnicodeError:
        return False
