"""Evaluate CODEOWNERS like GitHub: which file applies, who owns a path, and which errors GitHub reports."""

import re
from dataclasses import dataclass
from typing import Any

from tests.servers.github.world import WRITE, Commit, Repository, World

PLACES = (".github/CODEOWNERS", "CODEOWNERS", "docs/CODEOWNERS")
LIMIT = 3 * 1024 * 1024


@dataclass
class Line:
    number: int
    text: str
    pattern: str
    owners: list[str]


def find(commit: Commit) -> tuple[str, bytes] | None:
    """Return the first file at the three possible paths. A file larger than 3 MB is ignored."""
    found = next(((place, commit.files[place]) for place in PLACES if place in commit.files), None)
    return found if found and len(found[1]) < LIMIT else None


def lines(data: bytes) -> list[Line]:
    out = []
    for number, text in enumerate(data.decode(errors="replace").splitlines(), 1):
        words = re.findall(r"(?:\\.|\S)+", re.sub(r"(^|\s)#.*", "", text))
        if words:
            out.append(Line(number, text, words[0], words[1:]))
    return out


def errors(world: World, repository: Repository, path: str, data: bytes) -> list[dict[str, Any]]:
    """Return GitHub's errors: invalid lines are skipped, and unknown owners own nothing."""
    out = []
    for line in lines(data):
        bad = [one for one in line.owners if not _written(one)]
        if not sound(line.pattern):
            out.append(_error(path, line, line.pattern, "Invalid pattern", None))
        elif bad:
            out.append(_error(path, line, bad[0], "Invalid owner", None))
        for owner in [
            one for one in line.owners if sound(line.pattern) and not bad and not people(world, repository, one)
        ]:
            known = "is visible, exists" if "/" in owner else "exists"
            out.append(
                _error(
                    path,
                    line,
                    owner,
                    "Unknown owner",
                    f"make sure {owner} {known} and has write access to the repository",
                )
            )
    return out


def _error(path: str, line: Line, at: str, kind: str, suggestion: str | None) -> dict[str, Any]:
    column = line.text.index(at) + 1
    message = f"{kind} on line {line.number}{': ' + suggestion if suggestion else ''}\n\n  {line.text}\n  {' ' * (column - 1)}^"
    return {
        "line": line.number,
        "column": column,
        "kind": kind,
        "source": line.text,
        "suggestion": suggestion,
        "message": message,
        "path": path,
    }


def _written(owner: str) -> bool:
    return re.fullmatch(r"@[\w-]+(/[\w.-]+)?|[^@\s]+@[^@\s]+", owner) is not None


def people(world: World, repository: Repository, owner: str) -> set[str]:
    """Return who can approve for the owner: a person with write access, or the members of a visible team with write
    access."""
    if "@" not in owner or not owner.startswith("@"):
        return set()
    name, _, slug = owner[1:].partition("/")
    if not slug:
        return {name} if name in world.users and world.may(repository, name, WRITE) else set()
    team = world.organizations[repository.owner].teams.get(slug) if name == repository.owner else None
    if team is None or team.secret or world.rank(repository, repository.teams.get(slug, "none")) < WRITE:
        return set()
    return set(team.members)


def owners(world: World, repository: Repository, commit: Commit, path: str) -> list[str]:
    """Return the owners from whom GitHub requires a review of `path`: those in the last matching line."""
    found = find(commit)
    good = (
        [line for line in lines(found[1]) if sound(line.pattern) and all(map(_written, line.owners))] if found else []
    )
    last = next((line for line in reversed(good) if owns(line.pattern, path)), None)
    return [one for one in last.owners if people(world, repository, one)] if last else []


def sound(pattern: str) -> bool:
    return not re.search(r"^!|[\[\]]|\*\*\*|^\\#", pattern)


def owns(pattern: str, path: str) -> bool:
    """Return whether a pattern matches, like .gitignore, except that `docs/*` only matches files directly in docs."""
    pattern = pattern.replace("\\ ", " ")
    if pattern == "/":
        return False
    words = pattern.strip("/").split("/")
    anchored = pattern.startswith("/") or len(words) > 1
    if not anchored:
        words = ["**", *words]
    return _fits(words, path.split("/"), directory=pattern.endswith("/"))


def _fits(words: list[str], names: list[str], *, directory: bool) -> bool:
    if not words:
        return bool(names) or not directory
    if words == ["**"]:
        return bool(names)
    if words[0] == "**":
        return any(_fits(words[1:], names[skip:], directory=directory) for skip in range(len(names)))
    if not names or not re.fullmatch(
        "".join({"*": ".*", "?": "."}.get(one, re.escape(one)) for one in words[0]), names[0]
    ):
        return False
    if words == ["*"] and not directory:
        return len(names) == 1
    return _fits(words[1:], names[1:], directory=directory)
