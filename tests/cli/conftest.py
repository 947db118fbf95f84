"""Runs the command line in this process, which is fast. stdout, stderr and the exit code are separate."""

import pytest

from auditor.cli import cli
from auditor.cli.execution import run_guarded


class Outcome:
    """The result of a command."""

    def __init__(self, code, out, err):
        self.code, self.out, self.err = code, out, err


@pytest.fixture
def auditor(capfdbinary, monkeypatch, tmp_path):
    """Return a function that runs a command in an empty folder: `auditor("audit", "--demo")`. Variables named AUDITOR_*
    are not set."""
    import os

    for name in [name for name in os.environ if name.startswith(("AUDITOR_", "_AUDITOR"))]:
        monkeypatch.delenv(name)
    monkeypatch.setenv("AUDITOR_NO_PROGRESS", "1")
    monkeypatch.chdir(tmp_path)

    def run(*arguments):
        capfdbinary.readouterr()
        code = run_guarded(cli, [str(argument) for argument in arguments])
        got = capfdbinary.readouterr()
        return Outcome(code, got.out.decode(), got.err.decode())

    return run
