"""Run the commands that write the samples of a release."""

import os
import subprocess
import sys
import tempfile
from pathlib import Path

_WITH_CLOCK = """\
import runpy
from auditor.readers.text import times
times.now = lambda: {!r}
runpy.run_module("auditor", run_name="__main__")
"""


def run_auditor(*arguments: str, clock: str = "", stdout: Path | None = None, **variables: str) -> None:
    """Run `auditor` without the variables, the name and the cache of the person who prepares the release.

    `clock` replaces the time of the machine. Unlike `--as-of`, it also sets the month under which a run is stored.
    `stdout` is a file for the output. Raises RuntimeError if the command fails.
    """
    program = ["-c", _WITH_CLOCK.format(clock)] if clock else ["-m", "auditor"]
    with tempfile.TemporaryDirectory() as home:
        variables |= {"PATH": os.defpath, "HOME": home, "LOGNAME": "ada"}
        command = [sys.executable, *program, *arguments]
        done = subprocess.run(command, env=variables, capture_output=True, text=True, check=False)
    if done.returncode not in {0, 1, 3} or "Traceback" in done.stderr:
        raise RuntimeError(f"`auditor {' '.join(arguments)}` exited with {done.returncode}: {done.stderr}")
    if stdout is not None:
        stdout.write_text(done.stdout, encoding="utf-8")
