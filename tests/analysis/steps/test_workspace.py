import pytest

from auditor.analysis.steps.files.workspace import Workspace
from auditor.evidence.context import CollectContext
from auditor.model.configuration import Scope
from auditor.readers.text.files import Unreadable


@pytest.fixture
def workspace(tmp_path):
    return Workspace((tmp_path,), CollectContext(tmp_path, "2026-11-24T14:30:00Z", Scope(organization="o")))


@pytest.mark.parametrize("name", ["/etc/passwd", "../x", "a/../../x", "~/x", "a$b", "*", "", "x" * 500, "a\0b"])
def test_paths_that_lead_elsewhere(workspace, name):
    """Only relative paths of the repository, written out, are looked at."""
    assert workspace.path(name) is None
    assert workspace.text(name, {}) is None


def test_links_that_lead_out_are_not_read(workspace, tmp_path):
    """A link out of the repository is unreadable, and no file."""
    (tmp_path / "x").symlink_to("/etc/hostname")
    with pytest.raises(Unreadable):
        workspace.text("x", {})


def test_manifests_of_a_large_folder_are_not_known(workspace, tmp_path):
    """With more files than are looked at, nobody says that there is none."""
    (tmp_path / "go.mod").write_text("")
    assert workspace.manifests() == ["go.mod"]
    (tmp_path / "d").mkdir()
    for number in range(2100):
        (tmp_path / "d" / f"{number}.txt").touch()
    assert workspace.manifests() is None
    assert workspace.manifests("gone") is None


@pytest.mark.parametrize(
    ("folder", "has_dockerfile", "has_compose"),
    [
        ("a", True, True),
        ("a/b", True, False),
        ("a/b/c", False, False),
        (".a", False, False),
        ("node_modules", False, False),
    ],
)
def test_only_the_first_levels_are_searched_for_containers(tmp_path, folder, has_dockerfile, has_compose):
    (tmp_path / folder).mkdir(parents=True)
    for name in ("web.dockerfile", "compose.prod.yml"):
        (tmp_path / folder / name).touch()
    files = Workspace((tmp_path,), CollectContext(tmp_path, "2026-11-24T14:30:00Z", Scope(organization="o")))
    assert files.has_dockerfile() is has_dockerfile
    assert files.list_compose_files() == ([f"{folder}/compose.prod.yml"] if has_compose else [])
