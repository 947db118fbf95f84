"""Audit recordings of the real Argo CD and Flux. `make deliveries` records them again."""

import gzip
import io
import json
import zipfile
import zlib
from contextlib import suppress
from datetime import timedelta

import pytest

from auditor.readers.text import times
from auditor.reports import formats
from tests.cli.clusters.running_clusters import clusters, report_of  # noqa: F401 (fixture)
from tests.controllers.deliveries import recording
from tests.controllers.deliveries.expected import EXPECTED, UNKNOWN, Expected, check_results
from tests.controllers.deliveries.situations import SITUATIONS

# ruff: noqa: F811

WITH_SECRETS = ("helm-inline", "flux-release-inline", "local-sync", "password-in-address", "unreadable")


def with_marks(names):
    return [
        pytest.param(name, marks=[pytest.mark.helm] * ("Chart.yaml" in recording.load(name).history)) for name in names
    ]


@pytest.fixture
def serve(clusters, monkeypatch, tmp_path):
    """Return a function that serves a situation, enters its checkout, and returns the options for its clusters."""

    def start(name, delay=timedelta()):
        recorded = recording.load(name)
        time = times.parse_time(recorded.time) + delay
        monkeypatch.setattr(times, "now", lambda: times.format_time(time))
        for context, objects in recorded.clusters.items():
            clusters(context, objects, time=time)
        monkeypatch.chdir(recorded.check_out(tmp_path))
        return recorded.options

    return start


def unpack(data):
    """Return the content of a file, without compression."""
    if zipfile.is_zipfile(io.BytesIO(data)):
        with zipfile.ZipFile(io.BytesIO(data)) as archive:
            return b"".join(unpack(archive.read(name)) for name in archive.namelist())
    for decompress in (gzip.decompress, zlib.decompress):
        with suppress(OSError, zlib.error):
            return decompress(data)
    return data


def read_all(path):
    return b"".join(unpack(file.read_bytes()) for file in (path, *path.rglob("*")) if file.is_file())


def test_each_situation_has_its_results_and_a_recording():
    assert SITUATIONS.keys() == EXPECTED.keys() == {path.stem for path in recording.FOLDER.glob("*.jsonl")}
    assert {name for name in EXPECTED if "CANARY" in str(recording.load(name).clusters)} == set(WITH_SECRETS)


@pytest.mark.parametrize("name", with_marks(EXPECTED))
def test_a_situation_gives_its_results(auditor, serve, name):
    check_results(report_of(auditor, *serve(name)), EXPECTED[name])


def test_an_old_status_is_unknown(auditor, serve):
    options = serve("unrelated-commit", timedelta(days=1))
    check_results(report_of(auditor, *options), Expected(UNKNOWN, UNKNOWN))


@pytest.mark.parametrize("name", with_marks(WITH_SECRETS))
def test_secrets_reach_no_output_and_a_replay_needs_none(auditor, serve, monkeypatch, tmp_path, name):
    options = serve(name)
    outputs = [tmp_path / each for each in ("cache", "recording", "store", "evidence.json", "evidence.zip", "reports")]
    cache, responses, store, evidence, bundle, reports = outputs
    monkeypatch.setenv("XDG_CACHE_HOME", str(cache))
    reports.mkdir()
    every_format = [f"--format={each}={reports / each}" for each in formats()]
    outcomes = [
        auditor("audit", *options, "-vv", "--all", "--store", store, *every_format),
        auditor("collect", *options, "-o", evidence),
        auditor("export", "--store", store, "-o", bundle),
        auditor("explain", *options, "shop"),
    ]
    recorded = report_of(auditor, *options, "--record", responses)
    for path in outputs:
        content = read_all(path)
        assert b"my-org/shop" in content, path.name  # so the content is readable
        assert b"CANARY" not in content, path.name
    assert not any("CANARY" in each.out + each.err for each in outcomes)
    assert auditor("verify", bundle).code == 3  # unsigned
    check_results(json.loads((reports / "json").read_text()), EXPECTED[name])
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path / "empty"))
    assert report_of(auditor, *options, "--replay", responses)["results"] == recorded["results"]
