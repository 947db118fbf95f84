"""Render a chart with Helm in a process with limits: with the SDK if it is installed, otherwise with the `helm`
executable."""

import hashlib
import importlib.util
import json
import re
import shutil
import sys
import tempfile
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

from msgspec import Struct

from auditor import programs
from auditor.collectors.helm import chart as charts
from auditor.collectors.helm import sdk_process, worker
from auditor.collectors.helm.chart import ChartFiles
from auditor.collectors.helm.messages import remove_values
from auditor.collectors.helm.sdk_process import HelmExited
from auditor.installation import HELM_PROGRAM
from auditor.readers.text import memo, redact
from auditor.words import shorten

KUBERNETES_VERSION = "v1.36.0"
"""The Kubernetes version that the SDK assumes. The executable uses the same one."""
NOT_INSTALLED = "Helm is not installed"
HINT_EXECUTABLE = f"{HELM_PROGRAM}."

_TEMPLATE_LINE = re.compile(
    r"(?P<template>[\w.+-]{1,200}(?:/[\w.+-]{1,200}){0,12}/templates/[\w./+-]{1,300}?):(?P<line>\d{1,7})\b"
)
_SOURCE_COMMENT = re.compile(r"^---\n# Source: ([^\n]{1,500})\n", re.MULTILINE)


class Request(Struct, frozen=True):
    """The inputs of a rendering."""

    chart: ChartFiles
    values: tuple[str, ...]
    """The texts of the values files, in their order."""
    settings: tuple[tuple[str, str], ...]
    """Values as with `--set`, which override `values`."""
    release: str
    namespace: str
    api_versions: tuple[str, ...] = ()
    private: frozenset[str] = frozenset()
    """The inline values, which no message may contain."""

    @property
    def all_values(self) -> list[bytes | str]:
        """The chart's own values.yaml, followed by `values`."""
        return [self.chart.files.get("values.yaml", b""), *self.values]


class RenderResult(Struct, frozen=True):
    """The result of a rendering."""

    manifests: tuple[tuple[str, str], ...]
    """Template, as Helm names it (CHART/templates/...), and text, sorted by template."""
    complete: bool = False
    """Whether `manifests` contains templates with empty results, so that a subchart without any is disabled."""
    replayed: bool = False
    """Whether this is a recording."""
    switches: tuple[str, ...] | None = None
    """For a recording: the settings that enable its rollouts (`rollout_switches`), if it contains them."""
    needs: tuple[str, ...] | None = None
    """For a recording: the settings that its rollouts require (`rollout_switches`), if it contains them."""


class RenderError(Exception):
    """Helm is not installed or failed. `template` and `line` are those in Helm's message, otherwise "" and 0."""

    def __init__(self, reason: str, *, template: str = "", line: int = 0, not_installed: bool = False) -> None:
        super().__init__(reason)
        self.reason, self.template, self.line, self.not_installed = reason, template, line, not_installed


def find_sdk() -> Path | None:
    """Return the folder that contains the package of the SDK, or None."""
    try:
        spec = importlib.util.find_spec("helm_python")
    except ImportError, ValueError:
        return None
    folders = list(spec.submodule_search_locations or ()) if spec is not None else []
    return Path(folders[0]).parent if folders else None


def find_executable() -> str | None:
    """Return the path of `helm`, or None."""
    path = shutil.which("helm")
    return str(Path(path).absolute()) if path else None


_started: dict[str, Callable[[], RenderResult]] = {}
"""Hash of a request that is rendered in the background -> function that waits for the result."""


@contextmanager
def render_ahead(processes: int) -> Iterator[Callable[[Request], None]]:
    """Provide a function that starts a rendering in the background. `render` then returns its result."""
    from concurrent.futures import ThreadPoolExecutor

    threads = ThreadPoolExecutor(processes)

    def start(request: Request) -> None:
        key = _cache_key(request)
        if key not in _started and not memo.contains(("rendering", key)):
            _started[key] = threads.submit(_render_uncached, request).result

    try:
        yield start
    finally:
        _started.clear()
        threads.shutdown(cancel_futures=True)


def render(request: Request) -> RenderResult:
    """Render a chart, or return the result of an earlier equal request. Raises RenderError."""
    key = _cache_key(request)
    return memo.remember(
        ("rendering", key),
        _started.pop(key, lambda: _render_uncached(request)),
        lambda rendering: sum(len(path) + len(text) for path, text in rendering.manifests),
        _is_final,
    )


def _is_final(error: Exception) -> bool:
    """Return whether the same request would fail again. After a timeout, it may succeed."""
    return isinstance(error, RenderError) and bool(error.template or error.not_installed)


def _cache_key(request: Request) -> str:
    """Return the hash of all inputs."""
    digest = hashlib.sha256()
    for path, data in sorted(request.chart.all_files()):
        digest.update(f"{path}\0{len(data)}\0".encode("utf-8", "surrogateescape") + data)
    digest.update(
        repr((request.values, request.settings, request.release, request.namespace, request.api_versions)).encode(
            "utf-8", "surrogatepass"
        )
    )
    return digest.hexdigest()


def _render_uncached(request: Request) -> RenderResult:
    """Render with the SDK if possible, otherwise with the executable. The SDK does not support API versions."""
    packages, program = find_sdk(), find_executable()
    if packages is not None and not request.api_versions:
        try:
            return render_with_sdk(request, packages)
        except RenderError as error:
            if not (error.not_installed and program):
                raise
    if program is not None:
        return render_with_executable(request, program)
    if packages is not None:
        raise RenderError(
            "the chart depends on the API versions of the cluster, which the Helm SDK does not support",
            not_installed=True,
        )
    raise RenderError(NOT_INSTALLED, not_installed=True)


def render_with_sdk(request: Request, packages: Path) -> RenderResult:
    """Render with the SDK in the folder `packages`."""
    with tempfile.TemporaryDirectory(prefix="auditor-helm-") as name:
        folder = Path(name)
        charts.write(request.chart, folder / "chart")
        request_data = {"chart": str(folder / "chart"), "values": request.values, "set": request.settings}
        request_data |= {"release": request.release, "namespace": request.namespace}
        (folder / "in").write_text(json.dumps(request_data), encoding="utf-8")
        try:
            sdk_process.render_folder(packages, folder)
        except HelmExited as ended:
            raise _explain_exit(ended, folder, request) from None
        out = (folder / "out").read_text(encoding="utf-8")
        try:
            result: dict[str, Any] = json.loads(out)
        except ValueError:
            raise RenderError("Helm ended without a result, probably because it reached its memory limit") from None
        if "absent" in result:
            raise RenderError(
                f"the Helm SDK cannot be loaded: {_shorten_message(str(result['absent']), folder)}", not_installed=True
            )
        if "error" in result:
            raise _parse_failure(str(result["error"]), folder, request)
        manifests = {
            str(path): str(text) for path, text in result["manifests"].items() if not path.endswith("/NOTES.txt")
        }
        return RenderResult(tuple(sorted(manifests.items())), complete=True)


def render_with_executable(request: Request, program: str) -> RenderResult:
    """Render with `helm template`."""
    with tempfile.TemporaryDirectory(prefix="auditor-helm-") as name:
        folder = Path(name)
        charts.write(request.chart, folder / "chart")
        arguments = ["run", program, "template", request.release, str(folder / "chart")]
        arguments += ["--namespace", request.namespace, "--kube-version", KUBERNETES_VERSION]
        for number, text in enumerate(request.values):
            (folder / f"values{number}.yaml").write_text(text, encoding="utf-8")
            arguments += ["--values", str(folder / f"values{number}.yaml")]
        for key, value in request.settings:
            arguments += ["--set", f"{key}={value}"]
        for version in request.api_versions:
            arguments += ["--api-versions", version]
        return RenderResult(split_manifests(_run_worker(arguments, folder, request)))


def split_manifests(text: str) -> tuple[tuple[str, str], ...]:
    """Split the output of `helm template` by template."""
    parts = _SOURCE_COMMENT.split("\n" + text)
    bodies_by_path: dict[str, list[str]] = {}
    for path, body in zip(parts[1::2], parts[2::2], strict=True):
        bodies_by_path.setdefault(path.strip(), []).append(body)
    return tuple(sorted((path, "\n---\n".join(bodies)) for path, bodies in bodies_by_path.items()))


def _run_worker(arguments: list[str], folder: Path, request: Request) -> str:
    """Run the worker and return its output. Raises RenderError if it fails, or exceeds the limits for time or
    output."""
    home = folder / "home"
    home.mkdir()
    command = [sys.executable, "-I", worker.__file__, *arguments]
    limits = programs.Limits(seconds=sdk_process.TIMEOUT_SECONDS, output=worker.MAX_OUTPUT)
    try:
        result = programs.run(command, limits, environment=sdk_process.helm_environment(home), folder=home)
    except (programs.TimedOut, programs.TooMuchOutput) as error:
        ended = HelmExited(worker.EXIT_TOO_MUCH, timed_out=isinstance(error, programs.TimedOut))
        raise _explain_exit(ended, folder, request) from None
    if result.code:
        raise _explain_exit(HelmExited(result.code, result.stderr), folder, request)
    return result.stdout.decode("utf-8", "replace")


def _explain_exit(ended: HelmExited, folder: Path, request: Request) -> RenderError:
    """Return the error for a process that ended without a result."""
    if ended.timed_out:
        return RenderError(f"Helm took longer than {sdk_process.TIMEOUT_SECONDS} seconds")
    if ended.code < 0:
        return RenderError(
            f"Helm was ended by signal {-ended.code}, probably because it reached a limit for memory, time or output"
        )
    if ended.code == worker.EXIT_TOO_MUCH:
        return RenderError(f"the rendered chart is larger than {worker.MAX_OUTPUT // 1024**2} MiB")
    return _parse_failure(ended.stderr, folder, request)


def _parse_failure(message: str, folder: Path, request: Request) -> RenderError:
    """Return the error for a message of Helm, with its template and line."""
    if "goroutine " in message or "Traceback" in message or "out of memory" in message or "MemoryError" in message:
        return RenderError("Helm ended without a result, probably because it reached its memory limit")
    location = None
    for location in _TEMPLATE_LINE.finditer(message[:8000]):  # noqa: B007 - the last location is the innermost one
        pass
    message = remove_values(_remove_folder(message, folder), request.chart, request.values, request.private)
    reason = "Helm failed: " + _shorten_message(message, folder)
    return RenderError(
        reason, template=location["template"] if location else "", line=int(location["line"]) if location else 0
    )


def _remove_folder(message: str, folder: Path) -> str:
    return message.replace(str(folder / "chart"), "the chart").replace(str(folder), "")


def _shorten_message(message: str, folder: Path) -> str:
    """Return a message as one line of at most 300 characters, without paths of this machine and secrets."""
    clean = redact.remove_secrets(_remove_folder(message[:8000], folder).removeprefix("Error: "))
    line = " ".join(clean.split()).removesuffix(" Use --debug flag to render out invalid YAML")
    return shorten(line, 300, keep_space=True)
