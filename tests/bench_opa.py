"""`python -m tests.bench_opa`: compare `auditor evaluate` with one `opa` or `conftest` process for each service. They
evaluate the same documents with the same policies."""

from __future__ import annotations

import json
import os
import shutil
import statistics
import subprocess
import tempfile
import time
from pathlib import Path

import msgspec

from auditor import evidence as documents
from auditor.policy.fold import EvidenceIndex
from auditor.policy.parameters import resolve
from auditor.policy.shards import Shards
from tests import auditing, bench, bench_page, real

TITLE = "## One process for each service"
SERVICES = 100
SAMPLE = 20
Documents = list[tuple[str, bytes]]


def asked() -> list[str]:
    """The controls that are asked once per repository."""
    return [control.id for control in auditing.library().controls.values() if control.per == "repository"]


def shards_of(file: Path) -> Documents:
    """What the policies see of an evidence document, repository by repository."""
    evidence = documents.decode(file.read_bytes())
    world = EvidenceIndex(evidence.containers, [], evidence.readable)
    controls = auditing.library().controls
    found = Shards(evidence, [controls[name] for name in asked()], "repository", "", world)
    return [(name, found.document(name)) for name in found.names]


def policies(folder: Path) -> Path:
    """Modules and parameters in a folder, for opa and conftest."""
    library = auditing.library()
    for path, source in library.modules.items():
        target = folder / path
        target.parent.mkdir(parents=True, exist_ok=True)
        target.write_text(source)
    (folder / "data.json").write_bytes(msgspec.json.encode({"parameters": resolve(library.controls, {})}))
    rules = "\n".join(
        f"deny contains failure.message if some failure in data.controls.{name}.failures" for name in asked()
    )
    (folder / "main.rego").write_text(f"package main\n\n{rules}\n")
    return folder


def each(name: str, docs: Documents, folder: Path) -> float | None:
    """Median seconds of a process that judges one document; None where the program is not there."""
    program = shutil.which(name, path=os.pathsep.join([str(real.tools()), os.environ.get("PATH", os.defpath)]))
    if program is None:
        return None
    query = (
        "{"
        + ",\n".join(
            f'"{name}": {{"s": data.controls.{name}.subjects, "f": data.controls.{name}.failures}}' for name in asked()
        )
        + "}"
    )
    times = []
    for _, document in docs[:SAMPLE]:
        if name == "opa":
            command = [
                program,
                "eval",
                "--format",
                "json",
                "--stdin-input",
                "--strict-builtin-errors",
                "--data",
                ".",
                query,
            ]
        else:
            command = [program, "test", "--output", "json", "--policy", ".", "--data", "data.json", "-"]
        start = time.perf_counter()
        got = subprocess.run(command, cwd=folder, input=document, capture_output=True, check=name == "opa")
        times.append(time.perf_counter() - start)
        assert json.loads(got.stdout), f"{name} judged nothing: {got.stderr.decode()}"
    return statistics.median(times)


def measure(folder: Path) -> list[str]:
    place = bench.services(folder / "services", SERVICES)
    bench.run(["collect", "-q", "-o", "evidence.json"], place)
    own = bench.run(["evaluate", "evidence.json", "-q", "--format", "json=report.json"], place).wall
    docs, rego = shards_of(place / "evidence.json"), policies(folder / "rego")
    seconds = {name: each(name, docs, rego) for name in ("opa", "conftest")}
    return [
        TITLE,
        "",
        f"{SERVICES} services. For other programs, the median of {SAMPLE} processes is scaled. `python -m tests.bench_opa`",
        "writes this part.",
        "",
        "| what | wall |",
        "|---|---|",
        f"| `auditor evaluate` | {own:.1f} s |",
        *(f"| `{name}` | {median * SERVICES:.1f} s |" for name, median in seconds.items() if median is not None),
    ]


if __name__ == "__main__":
    with tempfile.TemporaryDirectory() as temporary:
        bench_page.write(measure(Path(temporary)))
