"""The changed lines of a pull request."""

from types import SimpleNamespace

import pytest

from auditor.collectors.github import Config
from auditor.collectors.github.changes.patches import GithubPatches


@pytest.mark.parametrize(("count", "is_complete"), [(2999, True), (3000, False)])
def test_a_list_of_files_that_reaches_the_limit_of_github_is_unread(monkeypatch, count, is_complete):
    page = SimpleNamespace(value=[{"filename": f"{number}.yaml", "patch": "+a"} for number in range(count)])
    monkeypatch.setattr(GithubPatches, "_open_api", lambda *_: SimpleNamespace(pages=lambda *_, **__: [page]))
    patches = GithubPatches(Config(repositories=["my-org/pay"]), None)("my-org/pay", 1)
    assert (patches is not None) == is_complete
