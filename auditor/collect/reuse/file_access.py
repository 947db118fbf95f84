"""Report each access to the file system to the active recorder, whichever module or library makes it.

Python raises audit events when code opens a file, lists a folder, starts a process or connects to a server. It has none
for `stat` and `readlink`, so these functions of `os` are wrapped while a recorder is active.
"""

from __future__ import annotations

import functools
import os
import sys
import threading
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import PurePath
from typing import Any

from auditor import importing
from auditor.readers import inputs
from auditor.readers.inputs import FileQuery

IS_SUPPORTED = os.name == "posix"
"""On Windows, `os.path` does not use the wrapped functions."""
_WRAPPED: dict[str, FileQuery] = {"stat": "stat", "lstat": "lstat", "readlink": "link"}
_EVENTS: dict[str, FileQuery] = {"open": "content", "os.scandir": "list", "os.listdir": "list"}
_GLOBS = {"pathlib.Path.glob": "", "pathlib.Path.rglob": "**/"}
_UNREPEATABLE = frozenset({"subprocess.Popen", "os.system", "os.posix_spawn", "os.fork", "socket.connect"})
_WATCHED = frozenset({*_EVENTS, *_GLOBS, *_UNREPEATABLE})
_IMPORTERS = ("<frozen importlib", importing.__file__)
_lock = threading.RLock()


@contextmanager
def watch(recorder: inputs.Recorder) -> Iterator[None]:
    """Report the file access of this thread. Other threads that call this function wait."""
    with _lock:
        _add_hook()
        originals = {name: getattr(os, name) for name in _WRAPPED}
        try:
            for name, function in originals.items():
                setattr(os, name, _wrap(function, _WRAPPED[name]))
            with inputs.recorded_by(recorder):
                yield
        finally:
            for name, function in originals.items():
                setattr(os, name, function)


@functools.cache
def _add_hook() -> None:
    sys.addaudithook(_on_event)


def _wrap(function: Callable[..., Any], query: FileQuery) -> Callable[..., Any]:
    def wrapper(path: Any, **options: Any) -> Any:
        if (recorder := inputs.state.recorder) is None:
            return function(path, **options)
        if options and options.get("dir_fd") is not None:
            inputs.prevent_reuse()
        actual = query if not options or options.get("follow_symlinks", True) else "lstat"
        path = os.fspath(path) if isinstance(path, PurePath) else path
        if query == "link" or type(path) is not str or not path:
            _report(actual, path)
            return function(path, **options)
        try:
            status = function(path, **options)
        except OSError as error:
            recorder.add_result(actual, path, error)
            raise
        except ValueError:  # an invalid name
            _report(actual, path)
            raise
        recorder.add_result(actual, path, status)
        return status

    return wrapper


def _on_event(event: str, arguments: tuple[Any, ...]) -> None:
    if event not in _WATCHED or inputs.state.recorder is None:
        return
    if event in _UNREPEATABLE:
        inputs.prevent_reuse()
    elif event in _GLOBS:
        _report("glob", arguments[0], f"{_GLOBS[event]}{arguments[1]}")
    elif arguments[0] == f"/proc/{os.getpid()}/statm":
        return  # Dask measures the memory after each full garbage collection, in the thread that it interrupts
    elif not sys._getframe(1).f_code.co_filename.startswith(_IMPORTERS):  # noqa: SLF001 - imports are no input
        _report(_EVENTS[event], "." if arguments[0] is None else arguments[0])


def _report(query: FileQuery, path: Any, detail: str = "") -> None:
    if not isinstance(path, int):  # a descriptor was reported when it was opened
        name = path if type(path) is str else os.fsdecode(path)
        inputs.depend_on(query, name if name.startswith("/") else f"{os.getcwd()}/{name}", detail)  # noqa: PTH109
