"""Functions that tests run on workers."""

import os
import signal
import time


def square(_, number):
    return number * number


def identify(shared, _):
    return os.getpid(), id(shared)


def die_once(folder, number):
    """Kill the worker that gets the number 3 first."""
    if number == 3 and not (folder / "killed").exists():
        (folder / "killed").touch()
        os.kill(os.getpid(), signal.SIGKILL)
    return number


def die(*_):
    os.kill(os.getpid(), signal.SIGKILL)


def wait_for_release(folder, number):
    """Return at once for the number 0. Otherwise, create the file `number`, and wait for the file `release`."""
    (folder / str(number)).touch()
    while number and not (folder / "release").exists():
        time.sleep(0.02)
