"""Audit a cluster with the objects of canary.yaml, and search everything that `auditor` writes for their secret."""

import contextlib
import json
import zipfile
import zlib
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

import pytest

from tests.cluster import recording

WORD = b"CANARY"
OBJECTS = recording.read(recording.HERE / "canary.yaml")
_CONFIGURATION = """\
organization: my-org
scope: {production: {namespaces: [prod], images: ["ghcr.io/my-org/*"]}}
sources: {kubernetes: {context: production}}
store: {place: store}
"""


def check_outputs(auditor: Callable[..., Any], monkeypatch: pytest.MonkeyPatch) -> None:
    """Assert that no output in the current folder has the secret, and that a replay gives the results of the cluster."""
    monkeypatch.setenv("XDG_CACHE_HOME", str(Path("cache").absolute()))
    monkeypatch.setenv("AUDITOR_JOB_NAME", "nightly")
    Path("auditor.yaml").write_text(_CONFIGURATION)
    formats = [f"--format={name}=report.{name}" for name in ("json", "html", "sarif")]
    outcomes = [
        auditor("collect", "--output", "evidence.json"),
        auditor("audit", "-v", "--record", "recorded", "--format=text", *formats),
        auditor("export", "--output", "bundle.zip"),
        auditor("audit", "--replay", "recorded", "--format=json=replayed.json"),
    ]
    assert [outcome.code for outcome in outcomes] == [0, 1, 0, 1], [outcome.err for outcome in outcomes]
    assert not [outcome for outcome in outcomes if WORD.decode() in outcome.out + outcome.err]
    contents = list(_read_contents(Path()))
    assert [name for name, data in contents if WORD in data] == []
    with_objects = {name.partition("/")[0] for name, data in contents if b"ghcr.io/my-org/leaky" in data}
    assert with_objects >= {"cache", "recorded", "store", "bundle.zip", "evidence.json", "report.json"}
    live, replayed = (json.loads(Path(name).read_bytes()) for name in ("report.json", "replayed.json"))
    assert live["results"] == replayed["results"]
    workload = json.loads(Path("evidence.json").read_bytes())["live"]["workload"]["default/prod/Deployment/leaky"]
    assert workload["containers"][0]["unsafe_migration"] == "migrate down"


def _read_contents(folder: Path) -> Iterator[tuple[str, bytes]]:
    """Yield each file below a folder and each file in its ZIP files, without compression."""
    for path in filter(Path.is_file, folder.rglob("*")):
        if path.suffix == ".zip":
            with zipfile.ZipFile(path) as archive:
                yield from ((f"{path}/{name}", _decompress(archive.read(name))) for name in archive.namelist())
        else:
            yield path.as_posix(), _decompress(path.read_bytes())


def _decompress(data: bytes) -> bytes:
    with contextlib.suppress(zlib.error):
        return zlib.decompress(data, wbits=zlib.MAX_WBITS | 32)  # with the header of zlib or of gzip
    return data
