"""A check repeats the search of a repository only if an edit changes what it finds."""

from unittest.mock import Mock

import pytest

from auditor import collect
from auditor.collectors.kubernetes.manifests.delivery.named_paths import NamedPaths
from auditor.compare.check.renames import Moves
from auditor.discovery import unsupported_deployments
from auditor.discovery.base import MAX_FILE
from auditor.discovery.references import find_unreferenced
from auditor.readers.git.commits import FILE, Entry
from auditor.readers.git.trees import Tree
from auditor.readers.text import files
from tests.compare.check.clones import commit
from tests.compare.check.partial_clones import CI, HARMLESS, SOURCES, WORKFLOW
from tests.compare.check.reuse import disable_reuse, report
from tests.discovery.trees import tree
from tests.helpers.repositories import git

APPLY = "kubectl apply -k apps/web\n"
FUNCTION = "Type: AWS::Lambda::Function\n"
POLICY = "# App\n\nDatabase migrations are forward-only.\n"


@pytest.mark.parametrize(
    "search",
    [
        lambda root: NamedPaths(root).may_apply(root / "apps/shop"),
        lambda root: find_unreferenced([root / "apps/shop"], root),
    ],
)
@pytest.mark.parametrize(
    ("name", "text", "is_affected"),
    [
        ("run.sh", f"{APPLY}echo done\n", False),
        ("run.sh", f"{APPLY}docker pull ghcr.io/my-org/mail\n", False),
        ("run.sh", "kubectl apply -k apps/shop\n", True),
        ("run.sh", f"{APPLY}ls apps/*\n", True),
        pytest.param("run.sh", APPLY + "\n" * MAX_FILE, True, id="too large"),
        pytest.param("run.sh", f"{files.PLACEHOLDER.decode()}a", True, id="missing"),
        ("notes.md", "kubectl apply -k apps/mail\n", False),
        ("linked.md", "kubectl apply -k apps/shop\n", True),
    ],
)
def test_only_other_paths_affect_the_search_for_applied_folders(tmp_path, search, name, text, is_affected):
    old, new = (
        Tree(tree(tmp_path / side, **{name: content}), {name: Entry(FILE, side)})
        for side, content in (("old", APPLY), ("new", text))
    )
    if name == "linked.md":
        (old.folder / "link.sh").symlink_to(name)
    with files.track_opened_files() as opened:
        search(old.folder)
    assert Moves(old, new).may_affect_evidence(opened, (), tmp_path) == is_affected


@pytest.mark.parametrize("configuration", [{}, SOURCES])
@pytest.mark.parametrize(
    ("change", "searches"),
    [
        (HARMLESS, 1),
        ({"stack.yaml": f"{FUNCTION}a: 1\n"}, 1),
        ({"stack.yaml": "a: 1\n"}, 2),
        ({"data.yaml": FUNCTION}, 2),
        ({"Procfile": "web: app\n"}, 2),
    ],
)
def test_only_other_products_repeat_the_search_for_tools(tmp_path, monkeypatch, configuration, change, searches):
    folder = tree(tmp_path / "app", **{CI: WORKFLOW, "stack.yaml": FUNCTION, "data.yaml": "a: 1\n", **configuration})
    git(folder, "init", "-q", "-b", "main")
    commit(folder, "begin")
    monkeypatch.chdir(tree(folder, **change))
    monkeypatch.delenv("GITHUB_BASE_REF", raising=False)
    roots, find = [], unsupported_deployments.find
    monkeypatch.setattr(unsupported_deployments, "find", lambda root, prefix: roots.append(root) or find(root, prefix))
    quick = report(folder, "quick")
    assert quick[1]
    assert len(roots) == searches
    disable_reuse(monkeypatch)
    assert quick == report(folder, "whole")


@pytest.mark.parametrize(
    ("before", "after", "collections"),
    [("# App\n", "# App\n\nAsk in the channel.\n", 1), ("# App\n", POLICY, 2), (POLICY, "# App\n", 2)],
)
def test_only_migration_policies_in_a_readme_repeat_the_collection(tmp_path, monkeypatch, before, after, collections):
    folder = tree(tmp_path / "app", **{CI: WORKFLOW, "README.md": before})
    git(folder, "init", "-q", "-b", "main")
    commit(folder, "begin")
    monkeypatch.chdir(tree(folder, **{"README.md": after}))
    monkeypatch.delenv("GITHUB_BASE_REF", raising=False)
    spy = Mock(wraps=collect.collect)
    monkeypatch.setattr(collect, "collect", spy)
    quick = report(folder, "quick")
    assert spy.call_count == collections
    disable_reuse(monkeypatch)
    assert quick == report(folder, "whole")
