import re
from collections import Counter
from pathlib import Path

import pytest
import yaml

import auditor

PACKAGE = Path(auditor.__file__).parent
USES = re.compile(r'WordLists\(__file__, "([^"]+)"\)')
MODULES: dict[Path, list[str]] = {}
"""Data file -> the text of each module that reads it."""
for module in PACKAGE.rglob("*.py"):
    for name in USES.findall(source := module.read_text(encoding="utf-8")):
        MODULES.setdefault(module.with_name(name), []).append(source)


def list_used_keys(path):
    """Return the names of the lists that the code reads from a data file."""
    used = set(re.findall(r'(?<!tool)\.(?:words|mapping)\("(\w+)"\)', "".join(MODULES[path])))
    if (
        path.name == "exemptions.yaml"
    ):  # several modules look these up by name, and the fields by the kind of a delivery
        code = "".join(module.read_text(encoding="utf-8") for module in PACKAGE.rglob("reconciliation/*.py"))
        used |= set(re.findall(r'\b(?:list_words|is_listed)\("(\w+)"', code))
        used |= {kind.rpartition("/")[2] for kind in yaml.safe_load(path.read_text(encoding="utf-8"))["deliveries"]}
    if path.parent.name == "shapes":  # `known_shapes` loads these files, and other modules read lists from it
        code = "".join(module.read_text(encoding="utf-8") for module in path.parent.glob("*.py"))
        used |= set(re.findall(rf'\b{path.stem.upper()}\.words\("(\w+)"\)', code))
    return used


def test_each_data_file_belongs_to_a_module():
    """A file without a module would be read by nobody, and a module without its file cannot be imported."""
    folders = ("analysis", "collect", "collectors", "readers")
    files = {path for folder in folders for path in PACKAGE.glob(f"{folder}/**/*.yaml")}
    tables = {PACKAGE / "collectors/github_actions/parsing/schema.yaml"}
    tables.add(PACKAGE / "analysis/vocabulary/secrets.yaml")
    tables |= set(PACKAGE.glob("analysis/tools/catalog/*/*.yaml"))
    tables.add(PACKAGE / "readers/shell/runners/script_tables.yaml")
    tables.add(PACKAGE / "analysis/migrations/builders/frameworks.yaml")
    tables.add(PACKAGE / "analysis/migrations/sql/transactions.yaml")
    assert set(MODULES) == files - tables


@pytest.mark.parametrize("path", sorted(MODULES), ids=lambda path: path.name)
def test_lists_are_sorted_explained_and_used(path):
    """A new word has one place in its list, so that two changes cannot add it twice."""
    text = path.read_text(encoding="utf-8")
    keys = [key.value for key, _ in yaml.compose(text, yaml.BaseLoader).value]
    assert set(keys) == list_used_keys(path)
    for key, node in yaml.compose(text, yaml.BaseLoader).value:
        entries = [entry[0] if isinstance(node, yaml.MappingNode) else entry for entry in node.value]
        words = [entry.value for entry in entries]
        assert words == sorted(words), key.value
        assert [word for word, count in Counter(words).items() if count > 1] == []
        assert text.splitlines()[key.start_mark.line - 1].startswith("# "), key.value
