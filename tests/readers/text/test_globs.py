"""Paths from auditor.yaml with wildcards, and with brackets in names."""

import pytest

from auditor.readers.text import globs


@pytest.fixture(params=["checkout", "checkout [1]", "a*b"])
def root(request, tmp_path):
    folder = tmp_path / request.param
    for name in (
        "cluster [prod]/a.yaml",
        "cluster [prod]/b.yaml",
        "cluster p/a.yaml",
        "apps/[id]/.x.yaml",
        "what?/a.yaml",
    ):
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).touch()
    return folder


@pytest.mark.parametrize(
    ("path", "found"),
    [
        ("cluster [prod]", ["cluster [prod]"]),
        ("./cluster [prod]/", ["cluster [prod]"]),
        ("cluster [prod]/*.yaml", ["cluster [prod]/a.yaml", "cluster [prod]/b.yaml"]),
        ("cluster [prod]/[a].yaml", ["cluster [prod]/a.yaml"]),
        ("cluster [op]", ["cluster p"]),
        ("apps/[id]", ["apps/[id]"]),
        ("what?", ["what?"]),
        ("*/a.yaml", ["cluster [prod]/a.yaml", "cluster p/a.yaml", "what?/a.yaml"]),
        ("other", []),
        ("other [1]", []),
    ],
)
def test_names_with_brackets_are_not_patterns(root, path, found):
    """The folder of auditor.yaml can have such a name, too."""
    assert globs.find(path, root) == [root / name for name in found]
    assert globs.find(str(root / path), root) == [root / name for name in found]


def test_hidden_files_are_optional(root):
    assert globs.find("apps/[id]/*", root) == []
    assert globs.find("apps/[id]/*", root, hidden=True) == [root / "apps/[id]/.x.yaml"]
