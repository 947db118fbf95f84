"""The process that runs Helm. It sets its own limits, and then renders with the SDK or executes `helm`.

It is a separate script, started with `python -I`, that imports no other module of auditor. `worker.py sdk PACKAGES`
reads names of folders from stdin, one JSON string per line. For each, it processes the request in FOLDER/in, writes the
result to FOLDER/out, and prints an empty line. `worker.py run ARGUMENTS` executes a command.
"""

import json
import os
import sys
from typing import Any

MAX_MEMORY = 3 * 1024**3
MAX_CPU_SECONDS = 60
MAX_OUTPUT = 48 * 1024**2
EXIT_TOO_MUCH = 9
"""The exit code if the output is too large or the memory limit is reached."""
_EMPTY = "auditor-empty-value"


def set_limits() -> None:
    """Limit address space, processor time from now on, and file size, and disable core dumps, as far as the system
    supports it."""
    try:
        import resource
    except ImportError:
        return
    usage = resource.getrusage(resource.RUSAGE_SELF)
    seconds = int(usage.ru_utime + usage.ru_stime) + MAX_CPU_SECONDS
    for resource_type, maximum in (
        (resource.RLIMIT_AS, MAX_MEMORY),
        (resource.RLIMIT_CPU, seconds),
        (resource.RLIMIT_FSIZE, MAX_OUTPUT),
        (resource.RLIMIT_CORE, 0),
    ):
        try:
            resource.setrlimit(resource_type, (maximum, resource.getrlimit(resource_type)[1]))
        except ValueError, OSError:
            continue


def merge_values(base: Any, over: Any, *, indexed: bool) -> Any:
    """Merge values like Helm: mappings recursively, other values are replaced. With `indexed`, lists are merged by
    index, and null keeps the old item."""
    if isinstance(base, dict) and isinstance(over, dict):
        merged = dict(base)
        for key, value in over.items():
            merged[key] = merge_values(base[key], value, indexed=indexed) if key in base else value
        return merged
    if indexed and isinstance(base, list) and isinstance(over, list):
        length = max(len(base), len(over))
        base_items = base + [None] * (length - len(base))
        over_items = over + [None] * (length - len(over))
        return [
            old if new is None else merge_values(old, new, indexed=True)
            for old, new in zip(base_items, over_items, strict=True)
        ]
    return over


def render(request: dict[str, Any]) -> dict[str, Any]:
    """Merge the values and render the chart. The chart is loaded for each request, because rendering removes disabled
    subcharts permanently."""
    import helm_python as helm

    values: dict[str, Any] = {}
    for text in request["values"]:
        values = merge_values(values, helm.values_from_yaml(text), indexed=False)
    for key, value in request["set"]:
        # Without the earlier values, Helm drops an item of a list whose only value is empty.
        setting = json.dumps(helm.parse_set_string(f"{key}={value or _EMPTY}")).replace(_EMPTY, "")
        values = merge_values(values, json.loads(setting), indexed="[" in key)
    with helm.Chart.load(request["chart"]) as chart:
        return {
            "manifests": chart.render(values, name=request["release"], namespace=request["namespace"], is_upgrade=False)
        }


def answer(request: dict[str, Any]) -> dict[str, Any]:
    """Return the manifests, the error of Helm, or why the SDK cannot be loaded. Raises MemoryError."""
    try:
        return render(request)
    except MemoryError:
        raise
    except ImportError as error:
        return {"absent": str(error)}
    except Exception as error:  # charts can cause any error, and the process must continue
        loaded = type(error).__name__ != "HelmLibraryError"
        return {"error": str(error) or type(error).__name__} if loaded else {"absent": str(error)}


def serve() -> None:
    """Process requests one after the other, each with its own limits."""
    replies = os.fdopen(os.dup(1), "wb")
    os.dup2(2, 1)  # other output must not mix with the replies
    for line in sys.stdin:
        set_limits()
        folder = json.loads(line)
        with open(os.path.join(folder, "in"), encoding="utf-8") as file:  # noqa: PTH118, PTH123 - pathlib takes time to load
            request = json.load(file)
        try:
            with open(os.path.join(folder, "out"), "w", encoding="utf-8") as file:  # noqa: PTH118, PTH123
                json.dump(answer(request), file)
        except OSError, MemoryError:
            os._exit(EXIT_TOO_MUCH)  # exit without flushing again
        replies.write(b"\n")
        replies.flush()


def main(arguments: list[str]) -> int:
    set_limits()
    if arguments[0] == "run":
        os.execve(arguments[1], arguments[1:], dict(os.environ))  # noqa: S606 - no shell is wanted
    sys.path.insert(0, arguments[1])
    serve()
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
