"""The finder that imports modules from their byte code."""

import importlib.util
import os
import py_compile
import subprocess
import sys
from pathlib import Path

import pytest

from auditor.importing import Finder


@pytest.fixture
def source(tmp_path):
    file = tmp_path / "package/module.py"
    file.parent.mkdir()
    file.write_text("VALUE = 1\n")
    py_compile.compile(str(file), invalidation_mode=py_compile.PycInvalidationMode.TIMESTAMP)
    return file


def find(source, name="package.module"):
    return Finder("package.").find_spec(name, [str(source.parent)])


def test_module_has_its_code_file_and_source(source):
    spec = find(source)
    module = importlib.util.module_from_spec(spec)
    spec.loader.exec_module(module)
    assert (module.VALUE, module.__file__, module.__package__) == (1, str(source), "package")
    assert spec.loader.get_source(spec.name) == "VALUE = 1\n"


def test_package_has_its_folder(source):
    file = source.rename(source.with_name("__init__.py"))
    py_compile.compile(str(file), invalidation_mode=py_compile.PycInvalidationMode.TIMESTAMP)
    spec = find(file.parent, "package.package")
    assert (spec.origin, spec.submodule_search_locations) == (str(file), [str(file.parent)])


def test_python_imports_other_packages(source):
    assert find(source, "other.module") is None


@pytest.mark.parametrize(("text", "seconds"), [("VALUE = 22\n", 0), ("VALUE = 2\n", 2)])
def test_python_imports_an_edited_module(source, text, seconds):
    time = source.stat().st_mtime + seconds
    source.write_text(text)
    os.utime(source, (time, time))
    assert find(source) is None


@pytest.mark.parametrize("size", [0, 16, 30])
def test_python_imports_a_module_with_incomplete_byte_code(source, size):
    os.truncate(importlib.util.cache_from_source(source), size)
    assert find(source) is None


def test_python_imports_a_moved_module(source, tmp_path):
    assert find(Path(source.parent.rename(tmp_path / "moved"), source.name)) is None


def test_byte_code_of_a_deleted_module_is_ignored(source):
    source.unlink()
    assert find(source) is None


def test_the_command_runs_exit_handlers_once_and_keeps_its_exit_code():
    code = "import atexit; atexit.register(print, 'ended'); from auditor.__main__ import main; main()"
    got = subprocess.run([sys.executable, "-c", code, "--wrong"], capture_output=True, text=True, check=False)
    assert (got.returncode, got.stdout) == (2, "ended\n")
