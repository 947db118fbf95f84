"""A deferred module is imported on first use."""

import sys
from importlib import import_module

import pytest


@pytest.fixture
def package(tmp_path, monkeypatch):
    folder = tmp_path / tmp_path.name
    folder.mkdir()
    (folder / "__init__.py").write_text("from auditor.deferred import defer\ndefer(__name__, 'reader')")
    (folder / "reader.py").write_text("LIMIT = 1")
    (folder / "user.py").write_text("from . import reader")
    monkeypatch.syspath_prepend(tmp_path)
    return folder.name


def test_the_first_use_imports_a_module(package):
    user = import_module(f"{package}.user")
    assert f"{package}.reader" not in sys.modules
    assert user.reader.LIMIT == 1
    assert sys.modules[package].reader is sys.modules[f"{package}.reader"]


def test_an_assignment_changes_the_module(package):
    user = import_module(f"{package}.user")
    user.reader.LIMIT = 2
    assert import_module(f"{package}.reader").LIMIT == user.reader.LIMIT == 2
