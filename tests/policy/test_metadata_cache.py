"""METADATA is parsed once, and what is remembered of it never counts for another text."""

from pathlib import Path

import pytest

from auditor.errors import AnnotationError
from auditor.policy import library
from auditor.policy.metadata import annotations, metadata_cache
from tests.policy.sources import SOURCE


@pytest.fixture
def parsed(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> list[str]:
    """The files whose METADATA is parsed, with an empty cache."""
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path / "cache"))
    found: list[str] = []
    parse = annotations.control_of

    def control_of(path: str, source: str) -> object:
        found.append(path)
        return parse(path, source)

    monkeypatch.setattr(annotations, "control_of", control_of)
    return found


def write(folder: Path, source: str) -> Path:
    (folder / "own").mkdir(parents=True, exist_ok=True)
    (folder / "own/named.rego").write_text(source)
    return folder


def test_a_second_run_parses_nothing_and_knows_the_same(parsed: list[str]) -> None:
    """All that METADATA says is there again, of every control that is shipped."""
    first = library.load()
    assert len(parsed) == len(first.controls)
    assert library.load() == first
    assert len(parsed) == len(first.controls)


def test_a_changed_text_is_read_anew(tmp_path: Path, parsed: list[str]) -> None:
    """Whatever was remembered of the file: its new title counts, and so does a new mistake."""
    folder = write(tmp_path / "mine", SOURCE)
    library.load([folder])
    parsed.clear()
    write(folder, SOURCE.replace("is named", "has a name"))
    assert library.load([folder]).controls["own.named"].title == "Every job has a name"
    assert parsed == ["mine/own/named.rego"]
    write(folder, SOURCE.replace("medium", "mild"))
    with pytest.raises(AnnotationError, match="severity"):
        library.load([folder])


def test_another_version_of_the_reader_remembers_nothing(parsed: list[str], monkeypatch: pytest.MonkeyPatch) -> None:
    """What the code made of a text before it was changed does not count."""
    library.load()
    parsed.clear()
    monkeypatch.setattr(metadata_cache, "_READERS", ())
    library.load()
    assert parsed


@pytest.mark.parametrize("spoil", ["text", "severity", "shared", "gone", "folder"])
def test_a_cache_that_is_no_use_is_not_used(tmp_path: Path, parsed: list[str], spoil: str) -> None:
    """Broken, open to others, deleted, or impossible to write: the policies are read from their files."""
    expected = library.load()
    file = tmp_path / "cache/auditor" / metadata_cache.NAME
    parsed.clear()
    if spoil == "text":
        file.write_text("{")
    elif spoil == "severity":
        file.write_bytes(file.read_bytes().replace(b'"severity":"high"', b'"severity":"low"'))
    elif spoil == "shared":
        file.chmod(0o666)
    else:
        file.unlink()
        if spoil == "folder":
            file.mkdir()
    assert library.load() == expected
    assert len(parsed) == len(expected.controls)
    parsed.clear()
    assert library.load() == expected
    assert bool(parsed) == (spoil == "folder")  # otherwise, the file was rebuilt


def test_without_a_home_nothing_is_remembered(parsed: list[str], monkeypatch: pytest.MonkeyPatch) -> None:
    """A user whom the system does not know, as in many containers, has no cache: the policies are read all the same."""

    def nowhere() -> Path:
        raise RuntimeError("Could not determine home directory.")

    monkeypatch.delenv("XDG_CACHE_HOME")
    monkeypatch.setattr(Path, "home", nowhere)
    assert len(library.load().controls) == len(parsed)
    assert not Path(metadata_cache.NAME).exists()
