"""Find the teams in CODEOWNERS that belong to another organization than the repository, and so have no write access."""

import re

from auditor.collectors.repository.codeowners import CodeOwners, Note
from auditor.evidence.context import RepositoryRoot
from auditor.readers.text import files


def find_foreign_teams(parsed: CodeOwners, repository: RepositoryRoot) -> tuple[list[Note], bool]:
    """Return the first line for each other organization, and whether the checkout can be a fork, which has the teams
    of its original. It is no fork if a team or the README names the owner of its remote, and no other original."""
    parts = repository.remote.lower().split("/")
    if len(parts) != 3:
        return [], False
    _, owner, name = parts
    notes: dict[str, Note] = {}
    for rule in parsed.rules:
        for team in (team for team in rule.owners if team[0] == "@" and "/" in team):
            message = f"`{team[:120]}` is not a team of `{owner}`"
            notes.setdefault(team[1:].partition("/")[0].lower(), Note(rule.line, 1, message))
    has_own_team = notes.pop(owner, None) is not None
    named = _list_named_owners(name, repository) if notes else set()
    return list(notes.values()), not ((has_own_team or owner in named) and named.isdisjoint(notes))


def _list_named_owners(name: str, repository: RepositoryRoot) -> set[str]:
    """Return the owners under which the README names a repository."""
    try:
        text = files.read(repository.codeowners_root / "README.md", root=repository.codeowners_root)
    except files.Unreadable:
        return set()
    pattern = rf"(?<![\w-])([\w-]{{1,39}})/{re.escape(name)}(?![\w-])"
    return set(re.findall(pattern, text.decode(errors="replace").lower()))
