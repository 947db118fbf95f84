"""Find the owners of many files quickly: rules that cannot match below a folder are not compared there."""

from collections.abc import Iterable

from msgspec import Struct

from auditor.collectors.repository.codeowners import CodeOwners, Match
from auditor.collectors.repository.patterns import ANY_DEPTH, ANY_NAME, Segment

MAX_COMPARISONS = 30_000_000
"""About ten seconds of work."""


class TooManyComparisons(Exception):
    """There are too many rules for the number of files."""


class _FolderState(Struct):
    """The rules that can apply in a folder. Rules are numbered in the order of the file."""

    decided: int
    """The last rule that matches everything in the folder; -1 for none."""
    undecided: list[tuple[int, int]]
    """Later rules that may match below the folder, each with the state of its pattern."""
    names: dict[str, int] = {}
    """Of these, rules that match a file directly in the folder by its exact name -> number of the last one."""
    globs: list[tuple[int, Segment]] = []
    """Of these, rules that match a file directly in the folder by wildcard, last one first."""


class OwnerLookup(Struct):
    """The owners of files, with a cache for each folder."""

    owners: CodeOwners
    folders: dict[str, _FolderState] = {}
    comparisons: int = 0
    """The number of comparisons so far."""

    def find(self, path: str) -> Match | None:
        """Return the last line that matches a file, relative to the root of the Git repository. None without a match,
        which differs from a line without owners. Raises TooManyComparisons."""
        parent, _, name = path.rpartition("/")
        folder = self._folder(parent)
        best = max(folder.decided, folder.names.get(name, -1))
        for rule, segment in folder.globs:
            if rule <= best:
                break
            self.comparisons += segment.cost(name)
            if segment.matches(name):
                best = rule
                break
        if self.comparisons > MAX_COMPARISONS:
            raise TooManyComparisons(
                f"CODEOWNERS has too many rules ({len(self.owners.rules)}) for the number of files"
            )
        if best < 0:
            return None
        matching_rule = self.owners.rules[best]
        return Match(matching_rule.line, matching_rule.owners, matching_rule.certain)

    def find_distinct(self, files: Iterable[str]) -> dict[Match | None, str]:
        """Return the distinct matches of these files, each with the first file that has it. Raises
        TooManyComparisons."""
        matches: dict[Match | None, str] = {}
        for path in files:
            matches.setdefault(self.find(path), path)
        return matches

    def _folder(self, path: str) -> _FolderState:
        state = self.folders.get(path)
        if state is not None:
            return state
        missing = [path]
        while missing[-1] and (parent := missing[-1].rpartition("/")[0]) not in self.folders:
            missing.append(parent)
        for folder in reversed(missing):
            self.folders[folder] = self._enter(folder) if folder else self._root()
        return self.folders[path]

    def _root(self) -> _FolderState:
        folder = _FolderState(-1, [(number, rule.pattern.start()) for number, rule in enumerate(self.owners.rules)])
        return self._finish(folder)

    def _enter(self, path: str) -> _FolderState:
        parent, _, name = path.rpartition("/")
        parent_state = self.folders[parent]
        decided, undecided = parent_state.decided, []
        self.comparisons += sum(state.bit_length() for _, state in parent_state.undecided)
        if self.comparisons > MAX_COMPARISONS:
            raise TooManyComparisons(
                f"CODEOWNERS has too many rules ({len(self.owners.rules)}) for the number of folders"
            )
        for number, state in parent_state.undecided:
            pattern = self.owners.rules[number].pattern
            next_state = pattern.step(state, name)
            if next_state & pattern.final and pattern.includes_content:
                decided = max(decided, number)
            elif next_state:
                undecided.append((number, next_state))
        return self._finish(_FolderState(decided, [(number, state) for number, state in undecided if number > decided]))

    def _finish(self, folder: _FolderState) -> _FolderState:
        for number, state in reversed(folder.undecided):
            pattern = self.owners.rules[number].pattern
            last = len(pattern.segments) - 1
            if last < 0 or not state >> last & 1:
                continue
            segment = pattern.segments[last]
            if segment is ANY_DEPTH:
                folder.globs.append((number, ANY_NAME))
            elif segment.literal is not None:
                folder.names.setdefault(segment.literal, number)
            else:
                folder.globs.append((number, segment))
        return folder
