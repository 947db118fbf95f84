"""The owner of the signing key cannot get a manipulated bundle verified."""

import io
import json
import re
import subprocess
import threading
import zipfile

import jsonschema
import msgspec
import pytest
from msgspec.structs import replace

from auditor import evidence as documents
from auditor import schemas
from auditor.policy import library
from auditor.runs.bundle import MANIFEST, deriving, pages, reevaluate, signing, verifying
from auditor.runs.store import Store
from auditor.runs.store.timestamps import timestamp_path
from tests.cli.conftest import auditor  # noqa: F401 (a fixture)
from tests.runs.bundle import making, manipulations
from tests.runs.bundle.manipulations import MANIPULATIONS, honest_bundle

_CACHE = {}


def cache(monkeypatch, module, name, key):
    """Call a function only once for arguments with the same key."""
    function = getattr(module, name)

    def cached(*arguments, **options):
        entry = name, repr(key(*arguments))
        if entry not in _CACHE:
            _CACHE[entry] = function(*arguments, **options)
        return _CACHE[entry]

    monkeypatch.setattr(module, name, cached)


@pytest.fixture
def _cached_steps(monkeypatch):
    """Most bundles contain the same runs, so the slow steps get the same arguments."""
    cache(monkeypatch, library, "load_stored", lambda modules, version="": (hash(frozenset(modules.items())), version))
    cache(
        monkeypatch,
        reevaluate.evaluation,
        "evaluate",
        lambda evidence, policies: (hash(documents.encode(evidence)), hash(frozenset(policies.modules.items()))),
    )
    cache(
        monkeypatch,
        pages,
        "derive",
        lambda store, inputs, runs, changes, layout: (
            store.runs(),
            runs,
            replace(inputs, build=""),
            changes,
            layout.folders,
        ),
    )


def verify(data, tmp_path):
    path = tmp_path / "evidence.zip"
    path.write_bytes(data)
    return verifying.verify(path, verifying.TrustAnchors(key=signing.public_key(making.PUBLIC, "key")))


def states(verification):
    return {check.what: check.state for check in verification.checks}


def test_honest_bundle_is_proven_except_for_its_times(tmp_path):
    """The output and the manifest match their schemas."""
    result = verify(honest_bundle(), tmp_path)
    checks = set(verifying.CHECKS) - {"messages"}  # only for runs of earlier releases
    assert states(result) == dict.fromkeys(checks, "proven") | {"time": "not proven", "origin": "not proven"}
    assert "show what the runs contain. Not proven: when the runs were written; when the bundle" in result.conclusion
    documents = {
        "verification": msgspec.to_builtins(result),
        "manifest": json.loads(making.read_zip(honest_bundle())[MANIFEST]),
    }
    for name, document in documents.items():
        jsonschema.validate(document, json.loads(schemas.generate(name)))


@pytest.mark.usefixtures("_cached_steps")
@pytest.mark.parametrize("name", MANIPULATIONS)
def test_manipulation_is_rejected_or_marked(name, tmp_path):
    manipulation = MANIPULATIONS[name]
    result = verify(manipulation(), tmp_path)
    assert states(result)["signature"] == "proven"
    assert states(result).get(manipulation.check) == manipulation.state, result.checks[-1]
    check = next(check for check in result.checks if check.what == manipulation.check)
    assert re.search(manipulation.reason, " ".join([check.said, *check.details])), check
    is_required = manipulation.check in {"judgement", "pages"} or name.endswith("no inputs")
    assert result.exit_code == (1 if manipulation.state == "wrong" else 3 if is_required else 0)


@pytest.mark.usefixtures("_cached_steps")
def test_unverified_pages_can_be_written_again(auditor, tmp_path):  # noqa: F811
    """The last line marks the pages, and the folder contains the true ones."""
    (tmp_path / "evidence.zip").write_bytes(MANIPULATIONS["added sentence, later version"]())
    outcome = auditor("verify", "evidence.zip", "--write-pages", "derived")
    assert "Not proven: that the pages, tables and workbooks show" in outcome.out.splitlines()[-1]
    honest = making.read_zip(honest_bundle())
    path = "csv/duties.gate_quorum.csv"
    assert (tmp_path / "derived" / path).read_bytes() == honest[path]
    assert b"false alarms" not in (tmp_path / "derived/index.html").read_bytes()
    again = auditor("verify", "evidence.zip", "--write-pages", "derived")
    assert (again.code, "the folder is not empty" in again.err) == (2, True)


@pytest.mark.usefixtures("_cached_steps")
def test_pruned_run_between_kept_runs_is_marked(tmp_path):
    """A wrong clock puts a run into an old month."""
    runs = [manipulations.new_run(0), manipulations.new_run(1, written_at="2026-09-01T00:00:00Z")]
    result = verify(manipulations.export([*runs, *[manipulations.new_run(2)] * 2], pruned=True), tmp_path)
    assert (result.exit_code, states(result)["period"]) == (0, "not proven")


@pytest.mark.usefixtures("_cached_steps")
def test_first_record_after_the_period_is_included(tmp_path):
    data = manipulations.export(map(manipulations.new_run, range(3)), "2026-11-24..2026-11-24")
    assert [path for path in making.read_zip(data) if path.startswith("store/runs/")] == [
        making.record_path(1),
        making.record_path(2),
    ]
    checks = {check.what: check for check in verify(data, tmp_path).checks}
    assert checks["runs"].details == ["For run 2, the bundle contains only the record."]
    assert (checks["period"].state, checks["pages"].state) == ("proven", "proven")


def test_timestamp_that_arrives_during_an_export_is_not_packed(monkeypatch):
    """The pages were derived without it."""
    pack = deriving.pack

    def pack_and_stamp(*arguments):
        files = pack(*arguments)
        Store("store").objects.create(timestamp_path(1), b"timestamp")
        return files

    monkeypatch.setattr(deriving, "pack", pack_and_stamp)
    assert f"store/{timestamp_path(1)}" not in making.read_zip(manipulations.export([manipulations.new_run(0)]))


def test_pages_are_verified_without_a_process_or_a_thread(tmp_path, monkeypatch):
    """A browser has neither. The compression of the workbook does not matter."""
    files = making.read_zip(honest_bundle())
    stored = io.BytesIO()
    with zipfile.ZipFile(stored, "w") as target:
        for part, content in making.read_zip(files["evidence.xlsx"]).items():
            target.writestr(part, content)
    data = manipulations.sign_again({**files, "evidence.xlsx": stored.getvalue()})
    monkeypatch.setattr(verifying, "CHECKS", ("file", "contents", "runs", "period", "register", "pages"))
    monkeypatch.delattr(subprocess, "Popen")
    monkeypatch.delattr(threading.Thread, "start")
    assert states(verify(data, tmp_path))["pages"] == "proven"
