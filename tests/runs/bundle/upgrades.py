"""Run stores and bundles with the runs that earlier releases stored (fixtures/formats)."""

import contextlib
import functools
import hashlib
import json
import os
import shutil
import tarfile
import tempfile
from pathlib import Path
from unittest import mock

from auditor.cli import cli
from auditor.cli.execution import run_guarded
from auditor.runs.store import NewRun, Store, record_path
from tests import auditing

STORED = auditing.FIXTURES / "formats"


def read_bundle(name: str) -> bytes:
    """Return a bundle by its path in `checks.txt`, which can lead into an archive."""
    archive, _, member = name.partition(":")
    if not member:
        return (STORED / name).read_bytes()
    with tarfile.open(STORED / archive) as files:
        return files.extractfile(next(each for each in files if Path(each.name).name == member)).read()


@functools.cache
def stored_run(release: str) -> NewRun:
    """Return the last run in the project of a release, so that a test can change it and save it again."""
    with tempfile.TemporaryDirectory() as folder:
        shutil.unpack_archive(STORED / release / "project.zip", folder)
        store = Store(f"{folder}/store")
        run = store.runs()[-1]
        return NewRun(
            evidence=store.evidence(run),
            report=store.report(run),
            evidence_sha256=run.evidence.sha256,
            report_sha256=run.report.sha256,
            policies=store.policies(run),
            build=run.build,
            written_at=run.as_of,
        )


@functools.cache
def mixed_bundle() -> bytes:
    """Return the bundle of one store with two runs of 670273b7, one of 52c0a9c7 and one of this version."""
    with tempfile.TemporaryDirectory() as folder, contextlib.chdir(folder):
        shutil.unpack_archive(STORED / "670273b7/project.zip")
        shutil.unpack_archive(STORED / "52c0a9c7/project.zip", "later")
        shutil.copytree("later/store/contents", "store/contents", dirs_exist_ok=True)
        previous = hashlib.sha256(Path("store", record_path(2)).read_bytes()).hexdigest()
        record = json.loads(Path("later/store", record_path(2)).read_bytes()) | {"number": 3, "previous": previous}
        Path("store", record_path(3)).write_text(json.dumps(record))
        with mock.patch.dict(os.environ, AUDITOR_JOB_NAME="nightly"):
            for command in ("upgrade", "audit"):
                assert run_guarded(cli, [command, "--replay", "answers", "--as-of", "2026-11-25T14:30:00Z"]) == 0
        assert run_guarded(cli, ["export"]) == 0
        return Path("evidence.zip").read_bytes()
