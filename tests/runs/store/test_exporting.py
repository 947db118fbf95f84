"""Export of runs from a folder and from a bucket."""

from auditor.runs.bundle import verifying, writing
from auditor.runs.store import Store


def test_export_from_folder_and_bucket(place, new, tmp_path):
    """The bundle contains all files of the store."""
    store = Store(place)
    for day in ("24", "25"):
        store.add(new(written_at=f"2026-12-{day}T03:00:00Z"))
    path = tmp_path / "evidence.zip"
    with path.open("wb") as file:
        manifest = writing.write(file, store, store.runs(), 2, {}, {}, writing.SigningSteps())
    assert manifest.runs == [1, 2]
    assert {f"store/{name}" for name in store.objects.names("")} == manifest.files.keys()
    checks = {check.what: check.state for check in verifying.verify(path, verifying.TrustAnchors()).checks}
    assert (checks["contents"], checks["runs"]) == ("proven", "proven")
