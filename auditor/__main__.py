"""Entry point of the command `auditor` and of `python -m auditor`."""

from __future__ import annotations

import atexit
import gc
import os
import sys
from contextlib import suppress

from auditor import importing
from auditor.version import full_version

_STACK_ENTRIES = 64 * 1024
"""CPython keeps frames in blocks of 16 KiB, and maps a new one for each call that crosses the end of a block. A first
frame of 512 KiB gets a block of 1 MiB, which has room for all other frames."""


def main() -> None:
    """Run the command. `--version` imports no other module, so that it is fast."""
    if sys.argv[1:] == ["--version"]:
        sys.stdout.write(f"auditor {full_version()}\n")
        return
    # Nearly all objects are kept until the end, so frequent searches only cost time. A small audit needs none.
    gc.set_threshold(1_000_000, 10)
    importing.install()
    _run.__code__ = _run.__code__.replace(co_stacksize=_STACK_ENTRIES)
    code = _run(sys.argv[1:])
    atexit.register(_exit_without_freeing, code)
    sys.exit(code)


def _run(arguments: list[str]) -> int:
    try:
        from auditor.startup_cache import keep_prepared_values

        with keep_prepared_values(arguments):
            from auditor.cli import run

            return run(arguments)
    except KeyboardInterrupt:  # while the command line is being imported
        sys.stderr.write("auditor: Interrupted.\n")
        return 130


def _exit_without_freeing(code: int) -> None:
    """Run the other exit handlers and end the process, because freeing the modules only costs time."""
    atexit.unregister(_exit_without_freeing)
    atexit._run_exitfuncs()  # noqa: SLF001
    for stream in (sys.stdout, sys.stderr):
        with suppress(OSError, ValueError):
            stream.flush()
    os._exit(code)


if __name__ == "__main__":
    main()
