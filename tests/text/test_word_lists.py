"""The YAML files of the package are read like PyYAML reads them."""

from pathlib import Path

import pytest
import yaml

from auditor.readers.text.word_lists import load_table
from tests import auditing


def test_tables_equal_those_of_pyyaml() -> None:
    """This applies to each YAML file of the package."""
    tables = sorted((auditing.ROOT / "auditor").rglob("*.yaml"))
    assert tables
    assert [file for file in tables if load_table(file) != yaml.load(file.read_bytes(), yaml.BaseLoader)] == []


def test_an_alias_is_an_error(tmp_path: Path) -> None:
    """It must not shorten a list silently."""
    file = tmp_path / "words.yaml"
    file.write_text("first: &words [a, b]\nsecond: *words\n")
    with pytest.raises(TypeError, match=r"words\.yaml: expected a scalar, list or mapping"):
        load_table(file)
