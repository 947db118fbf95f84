"""The cache of compiled patterns, tables and linked policies never changes a result."""

import gc
import importlib
import re
import runpy
import sys

import pytest

from auditor import startup_cache
from auditor.readers.text import prepared, regex
from auditor.startup_cache import keep_prepared_values


@pytest.fixture
def file(tmp_path, monkeypatch):
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path))
    return tmp_path / "auditor" / startup_cache.NAME


def run(value, *arguments, source="input"):
    with keep_prepared_values(arguments or ["audit"]):
        return prepared.prepare(__file__, source, lambda: value)


@pytest.mark.usefixtures("file")
def test_a_value_is_reused_only_for_the_same_input():
    assert [run("first"), run("second"), run("third", source="other")] == ["first", "first", "third"]


@pytest.mark.usefixtures("file")
@pytest.mark.parametrize("arguments", [["verify"], ["export"], ["audit", "--replay", "a"], ["audit", "--record=a"]])
def test_commands_for_assessors_do_not_use_it(arguments):
    run("cached")
    assert run("computed", *arguments) == "computed"


@pytest.mark.parametrize(
    "damage", [lambda data: data.replace(b"cached", b"broken"), lambda data: data[:40], bytes.lower]
)
def test_a_damaged_file_is_replaced(file, damage):
    run("cached A")
    file.write_bytes(damage(file.read_bytes()))
    assert [run("computed"), run("later")] == ["computed", "computed"]


def test_a_file_that_others_can_write_is_ignored(file):
    run("cached")
    file.chmod(0o666)
    assert run("computed") == "computed"


def test_the_file_has_a_limit(file, monkeypatch):
    monkeypatch.setattr(startup_cache, "MAX_BYTES", 2500)
    for number in range(10):
        run("x" * 1000, source=number)
    assert file.stat().st_size < 2500


def test_a_pattern_from_a_function_is_not_kept(file):
    with keep_prepared_values(["audit"]):
        assert regex.compile_lazily("audited text").match("audited text")
    assert not file.exists()


def test_only_the_constant_patterns_of_libraries_are_kept(file, tmp_path):
    library, original = tmp_path / "library.py", re.compile
    library.write_text("import re\nclass Reader:\n    WORD = re.compile('(?P<word>a+)', re.I)\n")
    with keep_prepared_values(["audit"]):
        assert re.compile("audited text").match("audited text")
    assert not file.exists()
    for _ in range(2):
        with keep_prepared_values(["audit"]):
            assert re.match(runpy.run_path(str(library))["Reader"].WORD, "Aab")["word"] == "Aa"
        assert file.exists() == (sys.version_info < (3, 14))  # later versions store no patterns
    assert re.compile is original


@pytest.mark.slow
@pytest.mark.usefixtures("file")
def test_stored_patterns_equal_compiled_ones():
    importlib.import_module("auditor.collectors.github_actions.collecting")
    constants = [(each.pattern, each._flags) for each in gc.get_objects() if type(each) is regex._LazyPattern]
    assert len(constants) > 200
    for _ in range(2):
        with keep_prepared_values(["audit"]):
            for text, flags in [*constants, (rb"(?P<name>a)(b)", re.IGNORECASE)]:
                stored, compiled = regex._LazyPattern(text, flags, is_constant=True)._compiled, re.compile(text, flags)
                assert (stored, stored.groups, stored.groupindex) == (compiled, compiled.groups, compiled.groupindex)
