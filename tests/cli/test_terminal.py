"""The text report on real terminals and streams. Each test runs the command in a separate process."""

import fcntl
import os
import pty
import re
import struct
import subprocess
import sys
import termios
from pathlib import Path

import pytest

from tests.helpers import screen

DEMO = Path(__file__).parents[2] / "reports/demo/report.json"
REPORT = [sys.executable, "-m", "auditor", "report", str(DEMO)]
SIGNS = re.compile(r"\x1b\[[0-9;]*m")
COLOR = re.compile(r"\x1b\[(?:\d+;)*3\d")


def environment(**variables):
    """Return the environment without variables that affect output, such as PYTHONUNBUFFERED."""
    ours = ("AUDITOR_", "PYTHON", "LC_", "LANG", "NO_COLOR", "FORCE_COLOR", "COLUMNS", "LINES")
    inherited = {name: value for name, value in os.environ.items() if not name.startswith(ours)}
    return inherited | {"TERM": "xterm-256color", "LANG": "C.UTF-8", "AUDITOR_NO_PROGRESS": "1"} | variables


def on_terminal(columns, **variables):
    """Return what `auditor report` prints on a terminal with this number of columns."""
    ours, theirs = pty.openpty()
    fcntl.ioctl(theirs, termios.TIOCSWINSZ, struct.pack("HHHH", 50, columns, 0, 0))
    with subprocess.Popen(REPORT, stdin=theirs, stdout=theirs, stderr=theirs, env=environment(**variables)) as process:
        os.close(theirs)
        written = b""
        while True:
            try:
                part = os.read(ours, 65536)
            except OSError:  # Linux says so where the other side is closed
                break
            if not part:
                break
            written += part
    os.close(ours)
    assert process.returncode == 0, written
    return written.decode()


def test_narrow_terminal():
    """40 columns are enough for the table and the problems. The output has colors."""
    page = on_terminal(40)
    assert COLOR.search(page)
    head = SIGNS.sub("", page).replace("\r", "").partition("Next:")[0]
    assert max(map(len, head.splitlines())) <= 40
    assert len(screen.read_marks(head)) == 5
    assert screen.read_problems(head)[0].startswith("Anyone on GitHub")


def test_no_color():
    """NO_COLOR disables only the colors."""
    assert not COLOR.search(on_terminal(100, NO_COLOR="1"))


def test_dumb_terminal():
    """With TERM=dumb, there are no escape sequences, and lines fit the terminal."""
    page = on_terminal(50, TERM="dumb")
    assert "\x1b" not in page
    assert max(len(line) for line in page.replace("\r", "").splitlines()[:8]) <= 50


@pytest.mark.parametrize("variables", [{"LANG": "C"}, {"LC_ALL": "POSIX"}, {"PYTHONIOENCODING": "ascii"}])
def test_encoding_without_signs(variables):
    """The C locale, and encodings without our signs, get ASCII."""
    page = on_terminal(100, **variables)
    assert page.isascii()
    assert "x not met" in SIGNS.sub("", page)


def test_pipe():
    """The output has no escape sequences."""
    got = subprocess.run(REPORT, capture_output=True, env=environment(), check=True)
    assert b"\x1b" not in got.stdout
    assert got.stderr == b""


@pytest.mark.parametrize("form", ["text", "json"])
def test_a_reader_who_stops_early_changes_no_verdict(tmp_path, form):
    """`auditor audit | head` says nothing on stderr, and ends with the exit code of the verdict."""
    command = [sys.executable, "-m", "auditor", "audit", "--offline", "--format", form]
    complete = subprocess.run(command, cwd=tmp_path, capture_output=True, env=environment(), check=False)
    read, write = os.pipe()
    os.close(read)
    cut = subprocess.run(command, cwd=tmp_path, stdout=write, stderr=subprocess.PIPE, env=environment(), check=False)
    os.close(write)
    assert (complete.returncode, cut.returncode, cut.stderr) == (
        4,
        4,
        b"",
    )  # an empty folder has nothing in scope; 1 and 2 are what a pipe that breaks makes of it elsewhere


@pytest.mark.skipif(not Path("/dev/full").exists(), reason="needs /dev/full")
@pytest.mark.parametrize("form", ["text", "json", "json=/dev/full"])
def test_full_disk(form):
    """The exit code is 2. stderr contains the error and what to do."""
    with Path("/dev/full").open("wb") as full:
        got = subprocess.run(
            [*REPORT, "--format", form], stdout=full, stderr=subprocess.PIPE, env=environment(), check=False
        )
    assert got.returncode == 2
    problem, hint = got.stderr.decode().splitlines()
    assert re.search(r": cannot write( the file)?: No space left on device$", problem)
    assert hint == "  Free some disk space, or write to another location."


@pytest.mark.skipif(not Path("/dev/full").exists(), reason="needs /dev/full")
def test_full_stderr_keeps_the_exit_code():
    """An audit still succeeds, and a usage error still has exit code 2."""
    with Path("/dev/full").open("wb") as full:
        assert (
            subprocess.run(
                [*REPORT, "--format", "csv=/dev/null"], stderr=full, env=environment(), check=False
            ).returncode
            == 0
        )
        assert (
            subprocess.run([*REPORT, "--format", "nonsense"], stderr=full, env=environment(), check=False).returncode
            == 2
        )
