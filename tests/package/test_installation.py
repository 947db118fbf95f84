"""Test the hints for missing extras in each kind of installation."""

import json
import sys
import tomllib
from importlib import metadata
from pathlib import Path
from types import SimpleNamespace

import pytest

from auditor import installation
from auditor.cli import run
from auditor.collectors.helm import render

RECEIPT = {"uv-receipt.toml": '[tool]\nrequirements = [{name = "auditor"}]', "pyvenv.cfg": "home = /usr\nuv = 0.13.9"}
COMMIT = {"vcs_info": {"commit_id": "1a2b"}}
ONLY_THE_PACKAGE = "`uv pip install --python /env/python 'obstore>=0.12'`"


@pytest.fixture
def install(tmp_path, monkeypatch):
    """Simulate an environment with these files, this `direct_url.json`, the extra `keyless`, and without pip."""

    def create(files, origin=None):
        prefix = tmp_path / "home/venvs/auditor"
        prefix.mkdir(parents=True, exist_ok=True)
        for name, text in files.items():
            (prefix / name).write_text(text)
        monkeypatch.setattr(installation, "sys", SimpleNamespace(prefix=str(prefix), executable="/env/python"))
        monkeypatch.setattr(installation, "find_spec", lambda name: sys if name == "sigstore" else None)
        found = SimpleNamespace(read_text=lambda _: origin and json.dumps(origin))
        monkeypatch.setattr(metadata, "distribution", lambda _: found)

    return create


def test_the_extras_are_those_of_the_package():
    project = tomllib.loads((Path(__file__).parents[2] / "pyproject.toml").read_text())["project"]
    declared = {
        name: needs for name, needs in project["optional-dependencies"].items() if name not in {"all", "dev", "test"}
    }
    assert {name: [requirement] for name, (_, requirement) in installation.EXTRAS.items()} == declared


@pytest.mark.parametrize(
    ("files", "origin", "step"),
    [
        ({}, None, "`/env/python -m pip install 'obstore>=0.12'`"),
        ({"pyvenv.cfg": RECEIPT["pyvenv.cfg"]}, None, ONLY_THE_PACKAGE),
        ({"pipx_metadata.json": "{}"}, None, "`pipx inject auditor 'obstore>=0.12'`"),
        ({"../CACHEDIR.TAG": ""}, None, "`--with 'obstore>=0.12'` after `uvx`"),
        ({installation.MARKER: "action\n"}, None, "add `store` to the input `extras`"),
        ({installation.MARKER: "image\n"}, None, "`--build-arg EXTRAS='--extra=keyless --extra=store'`"),
        (RECEIPT, {"url": "file:///"}, "`uv tool install 'auditor[keyless,store] @ file:///'`"),
        (RECEIPT, {"url": "file:///", "dir_info": {"editable": True}}, "`uv tool install --editable 'auditor["),
        (RECEIPT, {"url": "ssh://git@example.com/a", **COMMIT}, "] @ git+ssh://git@example.com/a@1a2b'`"),
        (RECEIPT, {"url": "https://me:secret@example.com/a", **COMMIT}, ONLY_THE_PACKAGE),
        (RECEIPT, {"url": "https://secret@example.com/a", **COMMIT}, ONLY_THE_PACKAGE),
        (RECEIPT, {"url": "https://example.com/a.whl?signature=secret"}, ONLY_THE_PACKAGE),
        (RECEIPT, {"url": "file:///deleted/a.whl"}, ONLY_THE_PACKAGE),
        (RECEIPT, None, ONLY_THE_PACKAGE),
        (RECEIPT | {"uv-receipt.toml": "[tool]\nrequirements = [{}, {}]"}, {"url": "file:///"}, ONLY_THE_PACKAGE),
        (RECEIPT | {"uv-receipt.toml": "["}, {"url": "file:///"}, ONLY_THE_PACKAGE),
    ],
)
def test_the_hint_fits_the_installation(install, files, origin, step):
    """It keeps the other extras, prints no credentials, and never gets `auditor` from an index."""
    install(files, origin)
    assert step in installation.extra_hint("store")


def test_only_the_terminal_shows_the_local_command(install, tmp_path, monkeypatch, capfd):
    """The report is the same for every installation. Both hints name the `helm` program first."""
    (tmp_path / "app/chart/templates").mkdir(parents=True)
    (tmp_path / "app/chart/Chart.yaml").write_text("apiVersion: v2\nname: shop\nversion: 1.0.0\n")
    monkeypatch.setattr(render, "find_sdk", lambda: None)
    monkeypatch.setattr(render, "find_executable", lambda: None)
    install({})
    run(["audit", str(tmp_path / "app"), "--offline", "--jobs", "1", "--format", "json"])
    report, notes = capfd.readouterr()
    assert installation.stored_hint("helm") in report
    assert "/env/python" not in report
    assert "/env/python -m pip install helm-python-sdk==0.2.2" in notes
    assert notes.index("official `helm` program") < notes.index("/env/python")
