"""The owners of the files of a repository, with or without CODEOWNERS."""

from collections.abc import Iterable

from msgspec import Struct

from auditor.collectors.repository import codeowners, owner_lookup
from auditor.model import At, Fact, Gap
from auditor.model.facts.repository import Ownership
from auditor.readers.text.files import Unreadable

HINT_READABLE = "Make the file readable for the user who runs the audit."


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

    def ownerships(self, files: Iterable[str]) -> list[Ownership]:
        """Return one ownership for each distinct set of owners of these files. Paths are relative to the root of the
        git repository. Raises Unreadable if the owners are unknown."""
        if self.error:
            raise Unreadable(self.error)
        if self.lookup is None:
            first = next(iter(files), None)
            return [] if first is None else [Ownership(owners=[], teams=[], example=first, at=self.location)]
        try:
            matches = self.lookup.find_distinct(files)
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
