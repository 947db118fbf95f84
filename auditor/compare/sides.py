"""The input of a comparison: two reports, and everything else that the caller knows about the change between them.

Only `old`, `new` and `name` are required. `auditor diff` can have nothing but two stored reports. `auditor check`
evaluates a pull request, so it also has the files and the facts of both commits, and sets most fields.

An *upgrade* means that different versions or builds of `auditor` created the reports. A *gap* is evidence that could not
be read, and a *question* is a cause of unknown results, which two people can settle with a *confirmation*.
"""

from collections.abc import Collection, Mapping, Sequence
from functools import cached_property
from pathlib import Path

from msgspec import Struct

from auditor.analysis.readiness.identities import find_moved_ids
from auditor.compare.causes import FindPath
from auditor.compare.causes.context import CheckCommits, Policies
from auditor.compare.facts import Changes
from auditor.compare.removed_results import ExplainSource, RemovedResults
from auditor.model.cause import Cause
from auditor.model.comparison import Difference
from auditor.model.control import Aspect, Key, Status
from auditor.model.gap import Gap
from auditor.model.question import Question
from auditor.model.report import Report
from auditor.policy import waivers


class Sides(Struct, frozen=True, dict=True):
    """The two reports to compare."""

    old: Report
    new: Report
    name: str
    """Name of the older report, for messages."""
    renamed: Mapping[str, str] = {}
    """Beginning of a former ID -> its new name."""
    changes: Changes | None = None
    """Facts that changed. None if only the reports are available."""
    explain_source: ExplainSource | None = None
    """Returns why a source is no longer evaluated although it still exists. None if the files are not available."""
    policies: Policies | None = None
    """Older and newer policies. None if they are not available."""
    root: Path | None = None
    """Folder of `auditor.yaml`, to find commits and moved sources. None if it is not available."""
    current: bool = False
    """Whether the newer report was just created from `root`."""
    find_path: FindPath | None = None
    """Returns the new path of a moved file or folder. None to search for it in `root`."""
    unevaluated: Collection[int] = ()
    """Gaps of the newer report because of which a changed file could not be evaluated."""
    edits_unsupported: bool = False
    """Whether a file of an unsupported product changed, to which a deployment can have moved."""
    entry_errors: Mapping[str, Gap] = {}
    """Repository -> why its entry in `services` no longer matches it."""
    unlisted: Sequence[Difference] = ()
    """The questions about new sources that `auditor.yaml` does not list."""
    lapsing: Sequence[Question] = ()
    """Questions whose confirmations the change ends, although the newer report cannot show this."""
    harmless: Collection[tuple[str, str]] = ()
    """The ID and the subject of each question that the change raises only by adding a protection."""
    incomplete: Mapping[Key, str] = {}
    """Result about a new, incomplete safeguard -> why it is no regression."""
    builds: tuple[str, str] = ("", "")
    """Hashes of the builds of `auditor` that created the reports. Empty if unknown."""
    check_commits: CheckCommits = lambda _: None
    """Separates commits and settings from an upgrade. It is only called after one."""
    recorded: Sequence[Cause] = ()
    """The causes that the newer run recorded, when it had access to the audited checkouts. They are not used if they
    explain other results, as after a later rename."""

    @property
    def has_same_rules(self) -> bool:
        """Whether both sides were evaluated with the same configuration and policies, as in `auditor check`. Only
        such a caller has the files for `explain_source`."""
        return self.explain_source is not None

    @cached_property
    def all_renamed(self) -> dict[str, str]:
        """`renamed` with the renames that the facts and the table of services show."""
        before = {result.subject for result in self.old.results}
        in_table = {old: new[0] for old, new in find_moved_ids(self.new).items() if old in before}
        in_facts = self.changes.renamed if self.changes is not None else {}
        return {**self.renamed, **in_facts, **in_table}

    @cached_property
    def is_upgrade(self) -> bool:
        """Whether different versions or builds of `auditor` created the reports."""
        if self.old.tool.get("version") != self.new.tool.get("version"):
            return True
        old_build, new_build = self.builds
        return bool(old_build and new_build) and old_build != new_build

    @cached_property
    def earlier_waivers(self) -> set[str]:
        """Names of the waivers in the older report."""
        return {waivers.name(waiver) for waiver in self.old.waivers}

    @cached_property
    def removed_results(self) -> RemovedResults:
        """Explains results that no longer exist."""
        return RemovedResults(self.old, self.new, self.changes, self.explain_source)

    @cached_property
    def earlier_statuses(self) -> dict[tuple[str, Aspect], set[Status]]:
        """Statuses of each control in the older report."""
        statuses: dict[tuple[str, Aspect], set[Status]] = {}
        for result in self.old.results:
            statuses.setdefault((result.control, result.aspect), set()).add(result.status)
        return statuses
