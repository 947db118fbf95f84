from dulwich.repo import Repo

from auditor.readers import git_example


def test_a_history_is_made_of_a_list(tmp_path):
    """Each tag holds the files it names, as they are or as another file has them; the list is taken away, and the bytes
    are the same each time."""
    made = []
    for folder in (tmp_path / "a", tmp_path / "b"):
        (folder / "m").mkdir(parents=True)
        (folder / "m/1.sql").write_text("now")
        (folder / "was.sql").write_text("then")
        (folder / "releases.yaml").write_text("v1: [{m/1.sql: was.sql}]\nv2: [m/1.sql]\n")
        git_example.create_histories(folder)
        assert not (folder / "releases.yaml").exists()
        with Repo(str(folder)) as repo:
            made.append((repo.refs[b"refs/tags/v1"], repo.refs[b"refs/tags/v2"]))
            tree = repo[repo[repo.refs[b"refs/tags/v1"]].tree]
            assert repo[repo[tree[b"m"][1]][b"1.sql"][1]].data == b"then"
    assert made[0] == made[1]
