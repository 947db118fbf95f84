"""Manipulated bundles: each is rejected for the right reason, with limited time and memory."""

import io
import json
import random
import re
import struct
import zipfile

import pytest
from msgspec.structs import replace

from auditor.errors import BundleError
from auditor.policy import evaluation, library, scaffold
from auditor.runs.bundle import MANIFEST, SIGNATURE, SUMS, archive, reevaluate, signing, verifying
from tests import auditing
from tests.runs.bundle import making
from tests.runs.bundle.making import content_paths, read_zip, record_path, update_chain, write_zip


def change_byte(path, place=-2):
    """Change one byte of a file."""

    def change(data):
        files = read_zip(data)
        name = path(files) if callable(path) else path
        old = bytearray(files[name])
        old[place] ^= 1
        return write_zip({**files, name: bytes(old)}, anew=False)

    return change


def change_files(change, **how):
    """Change files, and update all hashes except for the signature."""
    return lambda data: write_zip(change(read_zip(data)), **how)


def change_record(number, **said):
    def change(files):
        result = json.loads(files[record_path(number)]) | said
        return update_chain({**files, record_path(number): json.dumps(result).encode()})

    return change_files(change)


def remove_file(path):
    return lambda files: {name: data for name, data in files.items() if name != path}


def swap_contents(files):
    first, other = content_paths(files)[:2]
    return {**files, first: files[other], other: files[first]}


def remove_last_run(files):
    manifest = json.loads(files[MANIFEST])
    manifest["runs"].pop()
    return {**remove_file(record_path(3))(files), MANIFEST: json.dumps(manifest).encode()}


def add_entry(name, data=b"x", **said):
    """Add a file to the ZIP file."""

    def change(old):
        file = io.BytesIO(old)
        with zipfile.ZipFile(file, "a", zipfile.ZIP_DEFLATED) as target:
            info = zipfile.ZipInfo(name)
            info.compress_type = zipfile.ZIP_DEFLATED
            for field, value in said.items():
                setattr(info, field, value)
            target.writestr(info, data)
        return file.getvalue()

    return change


def duplicate_entry(old):
    return add_entry("index.html")(old)


def declare_many_files(_):
    """Return a small file whose list contains too many entries."""
    count = archive.MAX_FILES + 1
    entries = (struct.pack("<4s24x3H12x", b"PK\1\2", 1, 0, 0) + b"a") * count
    end = struct.pack("<4sQ2H2L4Q", b"PK\6\6", 44, 45, 45, 0, 0, count, count, len(entries), 0)
    locator = struct.pack("<4sLQL", b"PK\6\7", 0, len(entries), 1)
    return entries + end + locator + struct.pack("<4s4H2LH", b"PK\5\6", 0, 0, 0xFFFF, 0xFFFF, 0xFFFFFFFF, 0xFFFFFFFF, 0)


def change_results(_):
    """Change all failed results in the report to passed."""
    report = making.daily_runs()[1][1]
    results = [
        replace(result, status="pass", findings=[]) if result.status == "fail" else result for result in report.results
    ]
    summary = report.summary | {"fail": 0, "pass": report.summary["pass"] + report.summary["fail"]}
    return making.make_forged_bundle(report=replace(report, results=results, summary=summary))


def change_policy(_):
    """Disable a built-in policy, and use its report."""
    modules = dict(auditing.library().modules)
    path = "policies/controls/duties/gate_quorum.rego"
    modules[path] = modules[path].replace("failures contains", "_failures contains")
    return making.make_forged_bundle(policies=modules)


def make_endless_policy():
    """Return policies with a custom one that does not terminate."""
    policy = scaffold._POLICY.format(family="own", name="slow").partition("failures contains")[0]
    slow = (
        "count([1 | some a in numbers.range(1, 9000); some b in numbers.range(1, 9000); some c in "
        "numbers.range(1, 9000); a + b + c < 0])"
    )
    policy += f'failures contains {{"subject": "x", "message": "x", "at": null}} if {slow} > 0\n'
    return {**auditing.library().modules, "own/own/slow.rego": policy}


CHANGES = {
    # a byte in each kind of file
    "a byte of a page": (change_byte("index.html"), "index.html was changed"),
    "a byte of a record": (change_byte(record_path(2)), "00000002.json was changed"),
    "a byte of a content": (change_byte(lambda files: content_paths(files)[0]), "cannot be unpacked"),
    "a byte of the manifest": (change_byte(MANIFEST, -9), f"{SUMS} does not match"),
    "a byte of the sums": (change_byte(SUMS), f"{SUMS} does not match"),
    "a byte of the signature": (change_byte(SIGNATURE, 40), "signature cannot be read|was not signed with the key"),
    # files, with all hashes made anew
    "a file more": (change_files(lambda files: {**files, "b.html": b"x"}, anew=False), "b.html is not listed"),
    "a file less": (change_files(remove_file("csv/a.csv"), anew=False), "csv/a.csv is missing"),
    "contents swapped": (change_files(swap_contents), "its hash does not match its name"),
    "a page, and all hashes": (
        change_files(lambda files: {**files, "index.html": b"Fine"}),
        "changed after it was signed",
    ),
    "a record, and all hashes": (change_record(2, exit_code=0), "changed after it was signed"),
    "the last run, and all hashes": (change_files(remove_last_run), "changed after it was signed"),
    "another key": (lambda data: data, "was not signed with the key"),
    "the signature taken away": (change_files(remove_file(SIGNATURE)), "--key requires a signature"),
    # without a signature, what contradicts itself
    "unsigned: a record": (change_record(2, exit_code=0), "its record does not match its report .`exit_code`."),
    "unsigned: a process": (
        change_record(2, processes={"default": "reviewed"}),
        "does not match its report .`processes`.",
    ),
    "unsigned: a record alone": (
        change_files(lambda files: {**files, record_path(1): files[record_path(1)].replace(b'"lost":0', b'"lost":1')}),
        "00000002.json does not follow",
    ),
    "unsigned: a run from the middle": (
        change_files(remove_file(record_path(2))),
        "runs/00000002.json|00000003.json does not follow",
    ),
    "unsigned: the last run": (change_files(remove_file(record_path(3))), "runs in the bundle do not match"),
    "unsigned: a content less": (
        change_files(lambda files: remove_file(content_paths(files)[-1])(files)),
        " is missing",
    ),
    "unsigned: a content more": (change_files(lambda files: making.add_content(files, b"{}")), " belongs to no run"),
    "unsigned: another organisation": (change_record(2, organization="other"), "Some runs do not belong to my-org"),
    "unsigned: a greener report": (change_results, r"a new evaluation gives \d+ different results"),
    "unsigned: a lenient policy": (change_policy, "its policies differ from those of the build"),
    "unsigned: an endless policy": (
        lambda _: making.make_forged_bundle(policies=make_endless_policy()),
        "did not finish within",
    ),
    "unsigned: a record nested deep": (
        change_files(lambda files: {**files, record_path(1): b'{"evidence":{"head":{"a":' + b"[" * 100_000}),
        "is incomplete|nested too deeply",
    ),
    "unsigned: a content that fills the memory": (
        change_files(lambda files: making.add_content(files, bytes(1 << 25))),
        "could exhaust the memory",
    ),
    # the zip itself
    "a name that leads out": (add_entry("../evil"), "outside of the bundle"),
    "a name from the root": (add_entry("/etc/evil"), "outside of the bundle"),
    "a name for Windows": (add_entry("C:evil"), "outside of the bundle"),
    "a link": (add_entry("link", external_attr=0o120777 << 16), "link is a link"),
    "a file that fills the memory": (add_entry("bomb", bytes(1 << 25)), "could exhaust the memory"),
    "a name twice": (duplicate_entry, "are the same file"),
    "a name in capitals": (add_entry("INDEX.html"), "are the same file"),
    "another zip behind it": (lambda data: data + making.make_forged_bundle(), "contains hidden data"),
    "text behind it": (lambda data: data + b"\n", "hidden data at its end"),
    "text before it": (lambda data: b"#!/bin/sh\n" + data, "contains hidden data"),
    "very many files": (declare_many_files, "maximum is 500,000"),
    "a manifest nested deep": (
        change_files(lambda files: {**files, MANIFEST: b'{"format":"1","asked":' + b"[" * 100_000}, anew=False),
        "manifest.json cannot be read",
    ),
}


@pytest.mark.filterwarnings("ignore:Duplicate name")
@pytest.mark.parametrize("name", CHANGES)
def test_changed_bundles_are_rejected(name, tmp_path, monkeypatch):
    monkeypatch.setattr(reevaluate, "TIMEOUT", 1.0)
    change, reason = CHANGES[name]
    unsigned = name.startswith("unsigned")
    path = tmp_path / "evidence.zip"
    path.write_bytes(change(making.make_bundle(signed=not unsigned)))
    key = None if unsigned else making.OTHER_PUBLIC if name == "another key" else making.PUBLIC
    trusted = verifying.TrustAnchors(key=signing.public_key(key, "key") if key else None)
    result = verifying.verify(path, trusted)
    wrong = result.checks[-1]
    assert (result.exit_code, wrong.state) == (1, "wrong")
    assert re.search(reason, " ".join([wrong.said, *wrong.details])), wrong
    assert list(tmp_path.iterdir()) == [path]


def test_removed_last_run_of_unsigned_bundle(tmp_path):
    """Without a signature, a missing last run cannot be detected. The output says so."""
    path = tmp_path / "evidence.zip"
    path.write_bytes(change_files(remove_last_run)(making.make_bundle(signed=False)))
    result = {check.what: check for check in verifying.verify(path, verifying.TrustAnchors()).checks}
    assert result["signature"].state == "not proven"
    assert result["runs"].details == ["The bundle cannot show whether there were later runs."]


@pytest.mark.parametrize(
    ("change", "reason"),
    [
        (lambda data: data[:-100], "incomplete"),
        (lambda data: b"", "incomplete"),
        (change_files(remove_file(MANIFEST), anew=False), "there is no manifest.json"),
        (change_files(lambda files: {**files, MANIFEST: b'{"format":"4"}'}, anew=False), "has format 4"),
    ],
    ids=["cut off", "empty", "another zip", "a later format"],
)
def test_unreadable_bundles_cause_an_error(change, reason, tmp_path):
    path = tmp_path / "evidence.zip"
    path.write_bytes(change(making.make_bundle()))
    with pytest.raises(BundleError, match=reason) as raised:
        verifying.verify(path, verifying.TrustAnchors())
    assert raised.value.hint


def test_failing_policies_have_a_time_limit(tmp_path, monkeypatch):
    """This also applies if the report contains the same errors."""
    monkeypatch.setattr(reevaluate, "TIMEOUT", 0.5)
    monkeypatch.setattr(reevaluate, "MAX_FAILURE_TIME", 0.1)
    modules = make_endless_policy()
    report = evaluation.evaluate(making.daily_runs()[1][0], library.load_stored(modules), timeout=0.5)
    path = tmp_path / "evidence.zip"
    path.write_bytes(making.make_forged_bundle(report, modules))
    assert "its policies fail" in verifying.verify(path, verifying.TrustAnchors()).checks[-1].said


def test_random_changes_are_detected(tmp_path, monkeypatch):
    """Each changed bundle is rejected, or has the same contents as before."""
    monkeypatch.setattr(reevaluate, "check", lambda *_: reevaluate.Reevaluation([1], 1, 0, [], [], []))
    generator, data, path = random.Random(1), making.make_bundle(), tmp_path / "evidence.zip"
    key, files = signing.public_key(making.PUBLIC, "key"), read_zip(data)
    for _ in range(300):
        changed = bytearray(data)
        position = generator.randrange(
            generator.choice([0, len(data) - 5000]), len(data)
        )  # the list of files lies at the end
        changed[position : position + generator.randrange(4)] = generator.randbytes(generator.randrange(4))
        path.write_bytes(changed)
        try:
            result = verifying.verify(path, verifying.TrustAnchors(key=key))
        except BundleError:
            continue
        assert result.exit_code == 1 or read_zip(bytes(changed)) == files
