"""Which readings concern the same repository or branch, although its name has changed."""

from collections import defaultdict
from collections.abc import Iterable, Mapping

from msgspec.structs import replace

from auditor.model.ids import repository_of_branch
from auditor.model.readings import BranchRules, BypassRecord, Reading, Span


def current_name(repository: str, renamed: Mapping[str, str]) -> str:
    """Return the name of a repository after all declared renames of the repository or its owner."""
    for _ in renamed:
        owner, _, name = repository.partition("/")
        repository = renamed.get(repository) or f"{renamed.get(owner, owner)}/{name}"
    return repository


class Identities:
    """The current names of repositories and branches. `renamed` is `store.renamed`.

    Only the store's own readings count, because anyone who can merge a change can edit an imported one.
    """

    def __init__(self, readings: Iterable[Reading], renamed: Mapping[str, str]) -> None:
        own = sorted((each for each in readings if each.repository_id and not each.imported), key=lambda it: it.read_at)
        self._renamed = renamed
        self._holders: dict[str, dict[tuple[str, int], None]] = defaultdict(dict)
        """Name in lower case -> each time at which it led to a repository, with the ID. Oldest first."""
        self._latest: dict[int, Reading] = {}
        for reading in own:
            identity = reading.repository_id or 0
            self._latest[identity] = reading
            for name in _list_names(reading):
                self._holders[name.lower()][reading.read_at, identity] = None
        self._branch_renames = self._find_branch_renames(own)
        self.former_names = {
            name: self.name(reading)
            for reading in own
            for name in _list_names(reading)
            if name.lower() != self.name(reading).lower() and self._is_free(name)
        }
        """Former name of a repository -> its current name, unless another repository has taken the former one."""

    def name(self, reading: Reading) -> str:
        """Return the current name of the repository of a reading."""
        latest = self._latest.get(self._find_id(reading))
        if latest is None:
            declared = current_name(reading.repository, self._renamed)
            holder = self._find_holder(declared, reading.read_at)
            return self.name(self._latest[holder]) if holder else declared
        declared = current_name(latest.repository, self._renamed)
        others = (time for time, holder in self._holders.get(declared.lower(), ()) if holder != latest.repository_id)
        if declared != latest.repository and any(time <= latest.read_at for time in others):
            return latest.repository  # the declaration concerns the repository that had this name before
        return declared

    def follow(self, reading: Reading) -> Reading:
        """Return a reading with the current names of its repository and branches."""
        repository, branches = self.name(reading), dict[str, str]()
        for time, former, current in self._branch_renames.get(repository, ()):
            if reading.read_at <= time:
                branches = {old: current if new == former else new for old, new in branches.items()}
                branches.setdefault(former, current)
        if not branches:
            return reading if repository == reading.repository else replace(reading, repository=repository)

        def rename[OfBranch: (Span, BranchRules, BypassRecord)](items: list[OfBranch]) -> list[OfBranch]:
            return [replace(item, branch=branches.get(item.branch, item.branch)) for item in items]

        return replace(
            reading,
            repository=repository,
            spans=rename(reading.spans),
            rules=rename(reading.rules),
            bypasses=rename(reading.bypasses),
            deployments=[
                replace(record, bases={branches.get(name, name): base for name, base in record.bases.items()})
                for record in reading.deployments
            ],
        )

    def list_former_subjects(self, subject: str) -> list[str]:
        """Return the IDs that a change or deployment had before its repository or branch was renamed."""
        repository = repository_of_branch(subject)
        endings = [subject[len(repository) :]]
        for _, former, current in reversed(self._branch_renames.get(repository, ())):
            old, new = f"@{former}/", f"@{current}/"
            endings += [old + ending[len(new) :] for ending in endings if ending.startswith(new)]
        names = [repository, *(former for former, current in self.former_names.items() if current == repository)]
        return [name + ending for name in names for ending in dict.fromkeys(endings)][1:]

    def _find_id(self, reading: Reading) -> int:
        """Return the ID of the repository of a reading, or 0 if no reading has recorded it."""
        if reading.repository_id and not reading.imported:
            return reading.repository_id
        return self._find_holder(reading.repository, reading.read_at)

    def _find_holder(self, name: str, time: str) -> int:
        """Return the ID of the repository that was read under a name next after a time, or else last before it."""
        holder = 0
        for read_at, holder in self._holders.get(name.lower(), ()):
            if read_at >= time:
                return holder
        return holder

    def _is_free(self, name: str) -> bool:
        return all(reading.repository.lower() != name.lower() for reading in self._latest.values())

    def _find_branch_renames(self, own: list[Reading]) -> dict[str, list[tuple[str, str, str]]]:
        """Return for each repository when a reading found a renamed branch, with both names. Oldest first. Two branches
        that were read together are different ones."""
        together: dict[tuple[str, str], set[str]] = defaultdict(set)
        found: dict[str, dict[tuple[str, str, str], None]] = defaultdict(dict)
        for reading in own:
            name = self.name(reading)
            together[name, reading.read_at].update(
                (span.branch for span in reading.spans), (rules.branch for rules in reading.rules)
            )
            for former, current in (reading.renamed_branches or {}).items():
                found[name][reading.read_at, former, current] = None
        distinct = {(name, frozenset(branches)) for (name, _), branches in together.items() if len(branches) > 1}
        return {
            name: [each for each in renames if not any(name == of and {*each[1:]} <= both for of, both in distinct)]
            for name, renames in found.items()
        }


def _list_names(reading: Reading) -> list[str]:
    return [reading.repository, *(reading.former_names or ())]


def with_current_names(readings: Iterable[Reading], renamed: Mapping[str, str]) -> list[Reading]:
    """Return the readings with the current names of their repositories and branches."""
    readings = list(readings)
    return list(map(Identities(readings, renamed).follow, readings))
