"""The search for commits does not visit each commit for each file."""

import subprocess
from contextlib import closing

from auditor.readers.git import blame
from tests.helpers.repositories import git


def test_each_of_many_files_has_its_commit_behind_many_other_commits(tmp_path, monkeypatch):
    files = [f"services/{number}/app.yaml" for number in range(40)]
    commits = [(files, "old"), *(([file], "new") for file in files), *((["other"], str(n)) for n in range(200))]
    stream = "".join(
        f"commit refs/heads/main\ncommitter a <a@example.com> 0 +0000\ndata {len(paths[0])}\n{paths[0]}\n"
        + "".join(f"M 644 inline {path}\ndata {len(text)}\n{text}\n" for path in paths)
        for paths, text in commits
    )
    git(tmp_path, "init", "-qb", "main")
    subprocess.run(["git", "fast-import", "--quiet"], cwd=tmp_path, input=stream.encode(), check=True)
    monkeypatch.setattr(blame, "MAX_STEPS", 6 * len(commits))
    monkeypatch.setattr(blame, "Memo", lambda memo=blame.Memo: memo(10_000))
    with closing(blame.Blame(tmp_path)) as history:
        assert [history.find(file, bytes, b"old", b"new").title for file in files] == files
        assert sum(len(entry.result) for (entry,), _ in history._trees._cache.values()) < 400
        assert len(history._values) < 80
