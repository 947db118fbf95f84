"""A program gets its input and its environment, and ends at its limits."""

import os
import signal
import sys
import threading

import pytest

from auditor import programs
from auditor.programs import Limits

WITH_CHILD = "import subprocess as s; print(s.Popen(['sleep', '600'], stdout=s.DEVNULL, stderr=s.DEVNULL).pid)"


def python(code):
    return [sys.executable, "-I", "-S", "-c", code]


def is_running(pid):
    """A killed process that no parent waits for stays a zombie."""
    for _ in range(100):
        try:
            with open(f"/proc/{pid}/stat", "rb") as file:  # noqa: PTH123
                if file.read().rpartition(b")")[2].split()[0] == b"Z":
                    return False
        except OSError:
            return False
        threading.Event().wait(0.01)
    return True


def test_input_and_output_are_larger_than_a_pipe():
    code = "import sys; sys.stderr.write('a' + 'x' * 10**6 + 'z'); sys.stdout.write(sys.stdin.read()); sys.exit(3)"
    result = programs.run(python(code), Limits(seconds=60), b"y" * 10**6)
    assert (result.code, result.stdout) == (3, b"y" * 10**6)
    assert (result.stderr[:1], result.stderr[-1:], len(result.stderr)) == (b"a", b"z", 128 * 1024)


def test_a_bare_environment_has_no_tokens(monkeypatch):
    monkeypatch.setenv("TOKEN", "secret")
    command = python("import os; print(os.environ.get('TOKEN'))")
    assert programs.run(command, Limits()).stdout == b"secret\n"
    assert programs.run(command, Limits(), environment=programs.bare_environment()).stdout == b"None\n"


@pytest.mark.parametrize("command", ["sleep 600", "exec >&-; sleep 600", "sleep 600 &"])
def test_the_time_limit_applies_to_the_program_and_to_its_output(command):
    with pytest.raises(programs.TimedOut, match=r"`sh` did not finish within 0\.2 seconds"):
        programs.run(["sh", "-c", command], Limits(seconds=0.2))


def test_too_much_output_is_an_error_and_is_not_truncated():
    assert programs.run(["printf", "1234"], Limits(output=4)).stdout == b"1234"
    for command in (["printf", "12345"], ["yes"]):
        with pytest.raises(programs.TooMuchOutput):
            programs.run(command, Limits(output=4))


@pytest.mark.skipif(sys.platform != "linux", reason="needs Linux")
def test_memory_is_limited():
    result = programs.run(python("input(); bytearray(2**30)"), Limits(seconds=60, memory=2**28), b"\n")
    assert b"MemoryError" in result.stderr


@pytest.mark.skipif(sys.platform != "linux", reason="needs Linux")
@pytest.mark.parametrize("interactive", [False, True])
def test_only_an_interactive_program_can_leave_a_process_behind(interactive):
    pid = int(programs.run(python(WITH_CHILD), Limits(seconds=60), interactive=interactive).stdout)
    is_left = is_running(pid)
    if is_left:
        os.kill(pid, signal.SIGKILL)
    assert is_left == interactive


def test_a_missing_program_is_named():
    with pytest.raises(programs.NotStarted, match="/nowhere/opa: cannot start the program: No such file"):
        programs.run(["/nowhere/opa"], Limits())


def test_a_server_has_a_time_limit_for_each_request_and_leaves_no_thread():
    before = set(threading.enumerate())
    server = programs.Server(["cat"])
    with server.time_limit(60):
        server.stdin.write(b"request\n")
        server.stdin.flush()
        assert server.stdout.readline() == b"request\n"
    with server.time_limit(0.05):
        assert server.stdout.readline() == b""
    assert (server.timed_out, server.alive, server.process.returncode) == (True, False, -signal.SIGKILL)
    assert set(threading.enumerate()) <= before
