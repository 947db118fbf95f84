"""Create the git history of an example project from a list of its releases, because git cannot store a `.git`
folder."""

from pathlib import Path
from typing import Any

from auditor.readers.text.yaml import Node, parse

NAME = "releases.yaml"
_TIME = 1_767_225_600
_DAY = 86_400
_FILE_MODE = 0o100644
_AUTHOR = b"release <release@example.com>"


def create_histories(folder: Path) -> None:
    """Create a `.git` folder beside each releases.yaml below `folder`, and delete the releases.yaml."""
    for path in sorted(folder.rglob(NAME)):
        create_history(path)


def create_history(path: Path) -> None:
    """Create one commit with a tag for each entry `tag: [file, ...]`, one week apart.

    An item `{file: other}` gives the file the content of another file. An entry `branch NAME` creates a branch with one
    commit that is not merged.
    """
    from dulwich.index import commit_tree
    from dulwich.objects import Blob, Commit
    from dulwich.refs import Ref
    from dulwich.repo import Repo

    folder = path.parent
    releases = parse(path.read_bytes())[0].pairs()
    repository = Repo.init(str(folder), default_branch=b"main")
    parents: list[Any] = []
    for number, (tag, files) in enumerate(releases):
        entries = []
        for file, source in _read_files(files):
            blob = Blob.from_string((folder / source).read_bytes())
            repository.object_store.add_object(blob)
            entries.append((file.encode(), blob.id, _FILE_MODE))
        commit = Commit()
        commit.tree, commit.parents = commit_tree(repository.object_store, entries), parents
        commit.author = commit.committer = _AUTHOR
        commit.author_time = commit.commit_time = _TIME + number * 7 * _DAY
        commit.author_timezone = commit.commit_timezone = 0
        commit.message = f"release {tag}".encode()
        repository.object_store.add_object(commit)
        if tag.startswith("branch "):
            repository.refs[Ref(f"refs/heads/{tag.removeprefix('branch ')}".encode())] = commit.id
            continue
        repository.refs[Ref(f"refs/tags/{tag}".encode())] = commit.id
        parents = [commit.id]
    if parents:
        repository.refs[Ref(b"refs/heads/main")] = parents[0]
    repository.close()
    path.unlink()


def _read_files(node: Node) -> list[tuple[str, str]]:
    out = []
    for item in node.children():
        pairs = list(item.pairs())
        out.append((pairs[0][0], pairs[0][1].text) if pairs else (item.text, item.text))
    return out
