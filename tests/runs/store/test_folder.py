"""Run stores in folders: full disks, missing permissions, unusual file systems, and stores in the audited folder."""

import errno
import json
import os
import shutil
import subprocess
import sys
from pathlib import Path

import msgspec
import pytest

from auditor.errors import StoreError
from auditor.reports import json as report_format
from auditor.runs.store import Store
from auditor.runs.store.verifying import verify
from tests import auditing


@pytest.fixture
def store(tmp_path, new):
    """A store with one run."""
    store = Store(str(tmp_path / "store"))
    store.add(new())
    return store


@pytest.mark.parametrize("number", [errno.ENOSPC, errno.EDQUOT])
@pytest.mark.parametrize("writes", [0, 1, 5, 40])
def test_full_disk_does_not_change_the_store(store, new, monkeypatch, number, writes):
    """Whichever write fails, the existing runs stay complete, and the next run can be saved."""
    flush, left = os.fsync, [writes]

    def full(descriptor):
        left[0] -= 1
        if left[0] < 0:
            raise OSError(number, os.strerror(number))
        flush(descriptor)

    monkeypatch.setattr(os, "fsync", full)
    with pytest.raises(StoreError) as caught:
        store.add(new(policies={f"{n}.rego": f"package p{n}" for n in range(3)}, every=writes))
        store.add(new(policies={"b.rego": "package b"}))
        for n in range(50):
            store.add(new(policies={f"{n}.rego": ""}))
    assert "Free some disk space" in caught.value.hint
    monkeypatch.undo()
    before = len(store.runs())
    assert not list(store.objects.root.rglob(".new-*"))
    assert store.add(new()).number == before + 1
    assert verify(store, "", report_format.pieces).is_intact


def test_full_file_system_causes_an_error(demo, new, tmp_path):
    """The test mounts a file system that is too small for a run."""
    script = f"""
import sys
from auditor import evidence
from auditor.errors import StoreError
from auditor.reports import json
from auditor.runs.store import NewRun, Store
documents = [open(name, "rb").read() for name in sys.argv[1:3]]
new = NewRun(evidence=evidence.decode(documents[0]), report=json.decode(documents[1]), policies={{}})
try:
    Store({str(tmp_path / "disk/store")!r}).add(new)
except StoreError as error:
    print(error, "|", error.hint, "|", Store({str(tmp_path / "disk/store")!r}).runs())
"""
    from auditor import evidence

    (tmp_path / "disk").mkdir()
    (tmp_path / "evidence.json").write_bytes(evidence.encode(demo[0]))
    (tmp_path / "report.json").write_text(report_format.render(demo[1]))
    mount = f'mount -t tmpfs -o size=128k none {tmp_path / "disk"} && exec "$@"'
    files = [str(tmp_path / "evidence.json"), str(tmp_path / "report.json")]
    command = ["unshare", "--user", "--map-root-user", "--mount", "sh", "-c", mount, "sh"]
    if not shutil.which("unshare") or subprocess.run([*command, "true"], capture_output=True, check=False).returncode:
        pytest.skip("this machine does not allow users to mount a file system")
    result = subprocess.run(
        [*command, sys.executable, "-c", script, *files],
        capture_output=True,
        text=True,
        check=True,
        cwd=Path(__file__).parents[3],
    )
    assert "no space left on device. | Free some disk space." in result.stdout
    assert result.stdout.endswith("| []\n")


def test_file_systems_without_links_are_supported(store, new, monkeypatch):
    """Windows shares, for example, have no hard links. Each number is still used only once."""

    def refuse(*_):
        raise OSError(errno.EPERM, "Operation not permitted")

    monkeypatch.setattr(os, "link", refuse)
    assert store.add(new()).number == 2
    assert not store.objects.create("runs/00000002.json", b"other")
    assert len(store.runs()) == 2


def test_missing_write_permission_is_reported_before_the_audit(store, monkeypatch):

    def refuse(*_, **__):
        raise PermissionError(errno.EACCES, "Permission denied", str(store.objects.root))

    monkeypatch.setattr("tempfile.NamedTemporaryFile", refuse)
    with pytest.raises(StoreError, match="permission denied") as caught:
        store.claim("my-org")
    assert "read and write" in caught.value.hint


def _records(store):
    return sorted((store.objects.root / "runs").iterdir())


def _set_later_store_format(store):
    (store.objects.root / "auditor-store.json").write_text('{"format":"4","organization":"my-org","more":1}')


def _add_unknown_field(store):
    record = json.loads(_records(store)[0].read_bytes())
    _records(store)[0].write_text(json.dumps(record | {"colour": "blue"}))


def _remove_first_record(store):
    _records(store)[0].unlink()


def _remove_contents(store):
    shutil.rmtree(store.objects.root / "contents")


def _remove_store_file(store):
    (store.objects.root / "auditor-store.json").unlink()


def _truncate_last_record(store):
    last = _records(store)[-1]
    last.write_bytes(last.read_bytes()[:300])


def _edit_first_record(store):
    first = _records(store)[0]
    first.write_bytes(first.read_bytes().replace(b'"exit_code":1', b'"exit_code":0'))


def _set_invalid_month(store):
    last = _records(store)[-1]
    last.write_bytes(last.read_bytes().replace(b'"month":"2', b'"month":"../2'))


def _replace_store_file(store):
    (store.objects.root / "auditor-store.json").write_text("hello")


@pytest.mark.parametrize(
    ("spoil", "says", "hint"),
    [
        (_set_later_store_format, "it has format 4", "Install a later release"),
        (_add_unknown_field, "not a valid record for this version", "later one"),
        (_remove_first_record, "00000001.json is missing", "auditor store verify"),
        (_remove_contents, "is missing", "auditor store verify"),
        (_remove_store_file, "auditor-store.json is missing", "copy all of its files"),
        (_truncate_last_record, "00000002.json is incomplete", "Delete this file"),
        (_set_invalid_month, "not a valid record for this version", "later one"),
        (_edit_first_record, "does not follow the record before it", "auditor store verify"),
        (_replace_store_file, "incomplete or does not belong to a store", "another location"),
    ],
)
def test_damaged_stores_cause_an_error(store, new, spoil, says, hint):
    """The message contains the next step, and nothing is written."""
    store.add(new())
    spoil(store)
    with pytest.raises(StoreError, match=says) as caught:
        again = Store(str(store.objects.root))
        again.evidence(again.runs()[-1])
    assert hint in caught.value.hint


def test_store_contains_one_organization(store, new, demo):
    other = msgspec.structs.replace(demo[1], organization="other")
    with pytest.raises(StoreError, match="contains runs of my-org") as caught:
        store.add(new(report=other))
    assert "a separate store" in caught.value.hint
    assert len(store.runs()) == 1


def test_file_instead_of_folder_is_rejected(tmp_path):
    (tmp_path / "file").write_text("")
    with pytest.raises(StoreError, match="a file, not a folder"):
        Store(str(tmp_path / "file"))


@pytest.mark.parametrize("configuration", ["organization: my-org\nsources: {kubernetes: {manifests: [.]}}\n", None])
def test_store_in_audited_folder_is_ignored(tmp_path, new, configuration):
    """It changes no results. Other files in it are evaluated, so that no manifest can be hidden there."""
    shutil.copytree(auditing.FIXTURES / "base/flow", tmp_path / "repository")
    (tmp_path / "repository/auditor.yaml").unlink()
    if configuration:
        (tmp_path / "repository/auditor.yaml").write_text(configuration)
    before = auditing.collect(tmp_path / "repository")
    for place in ("runs", "k8s", "."):
        store = Store(str(tmp_path / "repository" / place))
        store.add(new())
        store.add(new())
        (store.objects.root / "contents/.new-abcdefgh").write_text("half")
    after = auditing.collect(tmp_path / "repository")
    assert after.sources.keys() == before.sources.keys()
    assert after == before
    manifest = {"apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": "hidden", "namespace": "prod"}}
    manifest["spec"] = {"template": {"spec": {"containers": [{"name": "a", "image": "ghcr.io/my-org/a:1"}]}}}
    (tmp_path / "repository/k8s/runs/00000003.json").write_text(json.dumps(manifest))
    result = auditing.collect(tmp_path / "repository")
    assert any("hidden" in name for name in result.workload)
