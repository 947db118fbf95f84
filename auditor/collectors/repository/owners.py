"""Read the files named CODEOWNERS in a repository, and look up the owners of its files."""

import re
import stat
from collections.abc import Iterable, Iterator
from pathlib import Path

from msgspec import UNSET, Struct

from auditor.collectors.repository import codeowners, locations, owner_lookup
from auditor.evidence.context import CollectContext, RepositoryRoot
from auditor.model import At, Fact, Gap
from auditor.model.facts.repository import CodeOwners, Ownership
from auditor.model.gap import gap_at
from auditor.model.record import Remark
from auditor.readers.folders import walk
from auditor.readers.text import files
from auditor.readers.text.document import Document
from auditor.readers.text.files import Unreadable
from auditor.words import list_cited, sentence

_HINT_READABLE = "Make the file readable for the user who runs the audit."
_HINT_FORK = "Use a team of the repository's owner. For a fork, audit a clone of the original repository."


class RepositoryOwners(Struct):
    """The CODEOWNERS of a repository."""

    location: At
    """The location of the file, or of the repository if there is none."""
    lookup: owner_lookup.OwnerLookup | None = None
    """None without CODEOWNERS."""
    error: str = ""
    """Why the owners of all files are unknown, or ""."""
    facts: list[tuple[str, Fact] | Gap] = []
    """Facts and gaps of all files named CODEOWNERS."""
    deciding_paths: tuple[str, ...] = ()
    """The path of the file that applies, and then the paths at which a new file would replace it."""

    def ownerships(self, paths: Iterable[str]) -> list[Ownership]:
        """Return one ownership for each distinct set of owners of these files. Paths are relative to the root of the
        git repository. Raises Unreadable if the owners are unknown."""
        if self.error:
            raise Unreadable(self.error)
        if self.lookup is None:
            first = next(iter(paths), None)
            return [] if first is None else [Ownership(owners=[], teams=[], example=first, at=self.location)]
        try:
            matches = self.lookup.find_distinct(paths)
        except owner_lookup.TooManyComparisons as error:
            raise Unreadable(str(error)) from None
        for match, example in matches.items():
            if match is not None and not match.certain:
                raise Unreadable(
                    f"line {match.line} of CODEOWNERS has an undocumented meaning and may apply to {example}"
                )
        return self._distinct(matches)

    def _distinct(self, matches: dict[codeowners.Match | None, str]) -> list[Ownership]:
        by_owners: dict[tuple[bool, tuple[str, ...]], Ownership] = {}
        for match, example in sorted(matches.items(), key=lambda item: item[0].line if item[0] else 0):
            owners = list({owner.lower(): owner for owner in reversed(match.owners)}.values())[::-1] if match else []
            key = (match is None, tuple(sorted(owner.lower() for owner in owners)))
            at = At(source=self.location.source, line=match.line, column=1) if match else self.location
            by_owners.setdefault(
                key,
                Ownership(owners=owners, teams=[owner for owner in owners if is_team(owner)], example=example, at=at),
            )
        return list(by_owners.values())


def is_team(owner: str) -> bool:
    """Return whether the owner is a team (@organization/team)."""
    return owner.startswith("@") and "/" in owner


def read_owners(repository: RepositoryRoot, context: CollectContext) -> RepositoryOwners:
    """Find and read the CODEOWNERS that applies to a repository."""
    root = repository.codeowners_root
    host = repository.remote.partition("/")[0]
    if locations.is_unsupported_host(host):
        reason = f"the rules for code owners of {host} are not supported"
        hint = "To exclude these controls, add `controls: {ignore: [duties.code_owners_*]}` to auditor.yaml."
        code = "code-owners.unsupported-host"
        gap = Gap("code_owners", repository.name, sentence(reason), code, (host,), hint=hint, hint_type="declaration")
        return RepositoryOwners(context.mention(repository.root), error=reason, facts=[gap])
    try:
        candidates = locations.classify_candidates(locations.list_candidates(root))
    except Unreadable as error:
        reason = f"The folders that can contain CODEOWNERS could not be read: {error.reason}."
        gap = Gap("code_owners", repository.name, reason, "code-owners.unreadable-folders", hint=_HINT_READABLE)
        return RepositoryOwners(
            context.mention(root), error="the folders that can contain CODEOWNERS could not be read", facts=[gap]
        )
    owned = RepositoryOwners(context.mention(repository.root))
    for path, standing in candidates:
        identity = f"{repository.name}/{path}"
        try:
            owned.facts.append((identity, _read_file(owned, repository, path, standing, context)))
        except Unreadable as error:
            source = context.mention(root / path, status=error.reason).source
            reason = f"{identity} could not be read: {error.reason}."
            owned.facts.append(
                Gap("code_owners", identity, reason, "file.unreadable", source=source, hint=_HINT_READABLE)
            )
            if standing == "in force":
                owned.error = f"{path} could not be read: {error.reason}"
    return owned


def _read_file(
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
        owned.facts.append(Gap("code_owners.idle", identity, reason, code, source=document.source, hint=_HINT_READABLE))
    teams, may_be_fork = _find_foreign_teams(parsed, repository)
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


def _find_foreign_teams(
    parsed: codeowners.CodeOwners, repository: RepositoryRoot
) -> tuple[list[codeowners.Note], bool]:
    """Return the first line with a team of each other organization, which has no write access. Also return whether the
    checkout can be a fork, which has the teams of its original. It is no fork if a team or the README names the owner
    of its remote, and no other original."""
    parts = repository.remote.lower().split("/")
    if len(parts) != 3:
        return [], False
    _, owner, name = parts
    notes: dict[str, codeowners.Note] = {}
    for rule in parsed.rules:
        for team in filter(is_team, rule.owners):
            message = f"`{team[:120]}` is not a team of `{owner}`"
            notes.setdefault(team[1:].partition("/")[0].lower(), codeowners.Note(rule.line, 1, message))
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
