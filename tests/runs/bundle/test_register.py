"""The register of changes in `export`, `verify`, `history` and the HTML report, with the test year on a mock."""

import csv
import io
import json
import re
import zlib

import pytest

from auditor.runs.assessment.sampling import sample_order
from tests.cli.conftest import auditor  # noqa: F401 (a fixture)
from tests.runs.assessment.stories import Story
from tests.runs.bundle.making import write_zip
from tests.runs.bundle.registers import (
    export,
    run,  # noqa: F401 (fixtures)
)

# ruff: noqa: F811

REGISTER = "register/register.json"


def verify(run, tmp_path, files=None, index=-1):
    """Return the last check of the bundle, or of one with these files and matching hashes."""
    if files is not None:
        (tmp_path / "evidence.zip").write_bytes(write_zip(files))
    return json.loads(run("verify", "evidence.zip", "--format", "json").out)["checks"][index]


def edit_json(files, path, change):
    document = json.loads(files[path])
    change(document)
    return {**files, path: json.dumps(document).encode()}


def test_the_first_day_without_a_run(run, tmp_path):
    """The bundle and the history contain the register, and the sample can be drawn again as the page explains."""
    options = ("--period", "2026-07-01..2026-11-24", "--sample", "8", "--seed", "4")
    files = export(run, tmp_path, *options)
    assert files[REGISTER].decode() == run("changes", *options, "--format", "json").out
    assert set(re.findall(r'href="(register/[\w.]+)"', files["index.html"].decode())) == {
        f"register/register.{name}" for name in ("html", "xlsx", "json")
    }
    check = verify(run, tmp_path)
    assert (check["what"], check["state"]) == ("pages", "proven")
    assert verify(run, tmp_path, index=-2)["state"] == "proven"
    rows = json.loads(files[REGISTER])["rows"]
    seed, name = re.search(r"printf \S+ (\d+) (\w+) ", files["register/register.html"].decode()).groups()
    drawn = sorted((row["id"] for row in rows), key=lambda row: sample_order(int(seed), name, row))[:8]
    assert set(drawn) == {row["id"] for row in rows if row["sampled"]}
    assert re.search(r"2026-03 +5 +1 +0 +5  □ 5 reconstructed", run("history").out)
    months = json.loads(run("history", "--format", "json", "--since", "2026-10-01").out)["register"]
    assert [month["month"] for month in months] == ["2026-10", "2026-11"]


def test_the_cover_the_register_and_verify_state_one_period(run, tmp_path):
    """Without `--period`, the register starts long before the only run, which is later than the last reading."""
    Story(tmp_path / "store").run(28, "pass")
    files = export(run, tmp_path)
    register = json.loads(files[REGISTER])
    period = f"{register['start']} to {register['end']}"
    assert (register["start"][:7], register["end"]) == ("2025-11", "2026-11-28")
    assert f"{period} in UTC, 1 run on 2026-11-28. Before the first run" in files["index.html"].decode()
    checks = json.loads(run("verify", "evidence.zip", "--format", "json").out)["checks"]
    [said] = [check["said"] for check in checks if check["what"] == "period"]
    assert f"The period {period} has a run on 1 of" in said
    assert "covers only 2026-11-28 to 2026-11-28" in said


def test_verify_finds_a_changed_register(run, tmp_path):
    """Matching hashes do not hide a removed deviation, another approver, a missing reading or another page."""
    files = export(run, tmp_path)
    other_build = edit_json(files, "register/inputs.json", lambda inputs: inputs.update(build="other"))
    other_build = edit_json(other_build, "inputs.json", lambda inputs: inputs.update(build="other"))
    readings = sorted(path for path in files if path.startswith("store/register/readings/"))
    content = next(path for path in files if path.startswith("store/register/contents/"))

    def without(*prefixes):
        return {path: data for path, data in files.items() if not path.startswith(prefixes)}

    def remove_deviations(register):
        register["rows"] = [row for row in register["rows"] if row["status"] != "fail"]

    def reword(register):
        register["rows"][0]["tests"]["approved"]["detail"] = "Other words."

    forged = {
        "shorter period": edit_json(
            other_build, "register/inputs.json", lambda inputs: inputs.update(start="2025-12-01")
        ),
        "deviations removed": edit_json(files, REGISTER, remove_deviations),
        "text": edit_json(files, REGISTER, reword),
        "text of another build": edit_json(other_build, REGISTER, reword),
        "approver": edit_json(other_build, REGISTER, lambda found: found["rows"][0]["reviews"][0].update(by="eve")),
        "marks removed": edit_json(other_build, REGISTER, lambda found: found.update(marked=[])),
        "review": edit_json(other_build, REGISTER, lambda found: found["marked"][0].update(review="approved")),
        "first reading": without(readings[0]),
        "last reading": without(readings[-1]),
        "all readings": without("store/register/"),
        "register": without("register/"),
        "content": {**files, content: zlib.compress(b"[]")},
        "pattern": edit_json(files, "register/inputs.json", lambda inputs: inputs["settings"].update(ticket="(")),
    }
    assert {name: verify(run, tmp_path, bundle)["state"] for name, bundle in forged.items()} == dict.fromkeys(
        forged, "wrong"
    )
    assert verify(run, tmp_path, {**files, "register/register.html": b"<p>All passed"})["state"] == "wrong"


@pytest.mark.slow
@pytest.mark.usefixtures("any_audit_saves")
def test_a_store_with_a_run(run, tmp_path):
    """All controls mark the sample of the register, the reports show its months, and pseudonyms leave it out."""
    run("audit", "--format", "html=report.html", "--format", "json=report.json")
    assert "□ 5 reconstructed" in (tmp_path / "report.html").read_text()
    assert len(json.loads((tmp_path / "report.json").read_text())["history"]["register"]) == 13
    assert "□ 5 reconstructed" in run("history").out

    files = export(run, tmp_path, "--sample", "30", "--seed", "4")
    sampled = {row["page"] for row in json.loads(files[REGISTER])["rows"] if row["sampled"]}
    for control in ("duties.changes_reviewed", "duties.no_direct_pushes"):
        items = list(csv.DictReader(io.StringIO(files[f"csv/{control}.csv"].decode())))
        marked = {item["Page"] for item in items if item["In the sample"]}
        assert marked == sampled & {item["Page"] for item in items}
        assert len(marked) >= 28
    assert verify(run, tmp_path)["state"] == "proven"
    deviations = list(csv.DictReader(io.StringIO(files["tables/deviations.csv"].decode())))
    only_register = [row["Requirement"][0] for row in deviations if row["Source"] == "register"]
    assert sorted(only_register) == ["A", "D", "D", "E"]  # controls report the failed tests B, C and F

    files = export(run, tmp_path, "--sample", "1")
    bypasses = csv.DictReader(io.StringIO(files["csv/duties.bypasses_explained.csv"].decode()))
    assert sum(bool(item["In the sample"]) for item in bypasses) == 1  # other events have a draw of their own

    files = export(run, tmp_path, "--pseudonyms")
    assert [path for path in files if "register" in path] == []
    assert b"The register of changes is not included" in files["index.html"]
    assert verify(run, tmp_path, index=-2)["what"] == "answers"


def test_pseudonyms_without_a_run(run, tmp_path):
    """The register is also left out if there is no run whose names are replaced."""
    files = export(run, tmp_path, "--pseudonyms")
    assert [path for path in files if "register" in path] == []
    assert b"The register of changes is not included" in files["index.html"]


def read_readings(files):
    """Return the text of the register's data in a bundle."""
    parts = {path: data for path, data in files.items() if path.startswith("store/register/")}
    return b"".join(data if path.endswith(".json") else zlib.decompress(data) for path, data in parts.items()).decode()


def test_a_bundle_has_only_the_changes_of_its_period_and_the_same_register(run, tmp_path):
    whole = json.loads(run("changes", "--offline", "--since", "365d", "--format", "json").out)["rows"]
    options = ("--period", "2026-09-01..2026-10-15")
    files = export(run, tmp_path, *options)
    assert files[REGISTER].decode() == run("changes", "--offline", *options, "--format", "json").out
    text, rows = read_readings(files), json.loads(files[REGISTER])["rows"]
    assert [row["id"] for row in whole if f'"{row["title"]}"' in text] == [row["id"] for row in rows]
    assert verify(run, tmp_path)["state"] == "proven"
