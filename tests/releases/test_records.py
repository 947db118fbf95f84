"""The files of the releases."""

import subprocess
import sys

import msgspec

from auditor import releases

MODULES = {"policies/lib/a.rego": "package lib.a\n"}


def create(name, modules=MODULES):
    return msgspec.json.decode(releases.render_file(name, name, "2", modules), type=releases.Release)


def test_each_file_has_the_name_of_its_release():
    names = [release.name for release in releases.load()]
    assert names == sorted(file.stem for file in releases.FOLDER.glob("*.json"))
    assert {"24d23fc", "3d92a126", "670273b7", "52c0a9c7"} <= set(names)


def test_the_version_decides_between_releases_with_the_same_policies(monkeypatch):
    more = {**MODULES, "policies/lib/b.rego": "package lib.b\n"}
    monkeypatch.setattr(releases, "load", lambda: (create("2.0.0"), create("2.0.1"), create("2.1.0", more)))
    assert releases.recognize(MODULES, "2.0.1+g1a2b3c4").name == "2.0.1"
    assert releases.recognize(more).name == "2.1.0"
    assert releases.find("2.0.1+g1a2b3c4").name == "2.0.1"


def test_a_release_without_a_version_is_found_only_by_its_commit():
    assert releases.find("0.1.0+g52c0a9c").name == "52c0a9c7"
    assert [releases.find(version) for version in ("0.1.0", "0.1.0+g52c0a9c.dirty", "0.1.0+g1a2b3c4")] == [None] * 3


def test_an_evaluation_does_not_import_the_releases():
    code = (
        "import sys, auditor.policy.evaluation, auditor.policy.run_controls; print('auditor.releases' in sys.modules)"
    )
    assert subprocess.run([sys.executable, "-c", code], capture_output=True, text=True, check=True).stdout == "False\n"
