"""Convert a file named CODEOWNERS to a fact."""

import stat
from collections.abc import Iterator
from pathlib import Path

from msgspec import UNSET

from auditor.collectors.repository import codeowners, locations, owner_lookup
from auditor.collectors.repository.foreign_teams import find_foreign_teams
from auditor.collectors.repository.ownerships import HINT_READABLE, RepositoryOwners
from auditor.evidence.context import CollectContext, RepositoryRoot
from auditor.model import Gap
from auditor.model.facts.repository import CodeOwners
from auditor.model.gap import gap_at
from auditor.model.record import Remark
from auditor.readers.folders import walk
from auditor.readers.text.document import Document
from auditor.readers.text.files import Unreadable
from auditor.words import list_cited

_HINT_FORK = "Use a team of the repository's owner. For a fork, audit a clone of the original repository."


def read_file(
    owned: RepositoryOwners,
    repository: RepositoryRoot,
    path: str,
    standing: locations.Standing,
    context: CollectContext,
) -> CodeOwners:
    root = repository.codeowners_root
    absolute = root / path
    try:
        status = absolute.lstat()
    except OSError as error:
        raise Unreadable((error.strerror or "cannot be read").lower()) from None
    if stat.S_ISLNK(status.st_mode):
        raise Unreadable("it is a symbolic link, and GitHub does not document whether it follows such a link")
    size = status.st_size
    loaded = size <= codeowners.MAX_BYTES
    if standing != "in force" or not loaded:
        at = context.mention(absolute)
        if standing == "in force":
            owned.location = at
        return CodeOwners(at=at, standing=standing, size=size, loaded=loaded)
    document = context.document(absolute, within=root, limit=codeowners.MAX_BYTES)
    parsed = codeowners.parse(document.data)
    owned.location, owned.lookup = document.at(), owner_lookup.OwnerLookup(parsed)
    owned.deciding_paths = (path, *locations.PATHS[: locations.PATHS.index(path)])
    invalid = list(_build_remarks(document, parsed.invalid))
    unspecified = list(_build_remarks(document, parsed.unspecified))
    garbled = list(_build_remarks(document, parsed.garbled))
    idle = None
    try:
        idle = list(_build_remarks(document, _find_idle_lines(root, parsed) if parsed.suspicious else []))
    except Unreadable as error:
        reason = f"Not all files could be compared with the paths in CODEOWNERS: {error.reason}."
        identity, code = f"{repository.name}/{path}", "code-owners.uncompared-files"
        owned.facts.append(Gap("code_owners.idle", identity, reason, code, source=document.source, hint=HINT_READABLE))
    teams, may_be_fork = find_foreign_teams(parsed, repository)
    foreign = list(_build_remarks(document, teams))
    if is_unknown := foreign and may_be_fork:
        reason = f"{foreign[0].message}. It is a valid code owner only in the original repository of a fork."
        identity = f"{repository.name}/{path}"
        at, code, values = foreign[0].at, "code-owners.foreign-team", list_cited(foreign[0].message)
        gap = gap_at(at, "code_owners.foreign_teams", identity, reason, code, values=values, hint=_HINT_FORK)
        owned.facts.append(gap)
    return CodeOwners(
        at=document.at(),
        standing=standing,
        size=len(document.data),
        loaded=True,
        garbled=garbled,
        invalid=invalid,
        unspecified=unspecified,
        idle=idle,
        foreign_teams=None if is_unknown else foreign or UNSET,
    )


def _find_idle_lines(root: Path, parsed: codeowners.CodeOwners) -> list[codeowners.Note]:
    """Return the suspicious lines that match no file. Raises Unreadable if a folder could not be listed."""
    lines, paths = {note.line for note in parsed.suspicious}, []
    for entry in walk(root):
        if isinstance(entry, tuple):
            raise Unreadable(f"{entry[0].relative_to(root).as_posix()}: {entry[1]}")
        paths.append(entry.relative_to(root).as_posix())
    try:
        matches = owner_lookup.OwnerLookup(
            codeowners.CodeOwners([rule for rule in parsed.rules if rule.line in lines])
        ).find_distinct(paths)
    except owner_lookup.TooManyComparisons as error:
        raise Unreadable(str(error)) from None
    return [
        note for note in parsed.suspicious if note.line not in {match.line for match in matches if match is not None}
    ]


_MAX_REMARKS = 200


def _build_remarks(document: Document, notes: list[codeowners.Note]) -> Iterator[Remark]:
    for note in notes[:_MAX_REMARKS]:
        yield Remark(message=note.message, at=document.at(line=note.line, column=note.column))
    if len(notes) > _MAX_REMARKS:
        yield Remark(
            message=f"{len(notes) - _MAX_REMARKS} more lines", at=document.at(line=notes[_MAX_REMARKS].line, column=1)
        )
