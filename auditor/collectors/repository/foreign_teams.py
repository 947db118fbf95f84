"""Find the teams in CODEOWNERS that belong to another organization than the repository, and so have no write access."""

from __future__ import annotations

import re
from contextlib import suppress

from auditor.collectors.repository.codeowners import CodeOwners, Note
from auditor.evidence.context import RepositoryRoot
from auditor.readers.git.repository import find_common_folder, find_git_folder, read_text
from auditor.readers.text.files import Unreadable

_MAX_BYTES = 1024 * 1024


def find_foreign_teams(parsed: CodeOwners, repository: RepositoryRoot) -> tuple[list[Note], bool]:
    """Return the first line for each other organization, and whether the checkout can be a fork or have a former remote.
    Return no lines without a remote."""
    parts = repository.remote.split("/")
    if len(parts) != 3:
        return [], False
    _, owner, name = parts
    notes: dict[str, Note] = {}
    teams = [(rule.line, team) for rule in parsed.rules for team in rule.owners if team[0] == "@" and "/" in team]
    for line, team in teams:
        if (organization := team[1:].partition("/")[0].lower()) != owner.lower():
            notes.setdefault(organization, Note(line, 1, f"`{team[:120]}` is not a team of `{owner}`"))
    if not notes:
        return [], False
    text = "\n".join([*(team for _, team in teams), *_read_addresses(repository)]).lower()
    named = re.findall(rf"(?<![\w-])([\w-]{{1,39}})/{re.escape(name.lower())}(?![\w-])", text)
    return list(notes.values()), notes.keys() <= set(named)


def _read_addresses(repository: RepositoryRoot) -> list[str]:
    """Return the texts that usually contain the address of the original repository: the README and the remotes."""
    root, texts = repository.codeowners_root, []
    with suppress(Unreadable):
        texts.append(read_text(find_common_folder(find_git_folder(root)) / "config", _MAX_BYTES))
    with suppress(Unreadable):
        texts += [] if (root / "README.md").is_symlink() else [read_text(root / "README.md", _MAX_BYTES)]
    return texts
