"""What `auditor init` proposes for `changes`: the ticket pattern and the bots that the merged pull requests show."""

import re
from collections.abc import Iterable, Mapping, Sequence

from msgspec import Struct
from msgspec.structs import replace

from auditor.analysis.promotions import is_promotion
from auditor.evidence.context import PatchReader
from auditor.model.facts.hosting import Change
from auditor.model.ids import split_branch_id
from auditor.model.record import group_by

_TICKET = re.compile(r"(?<![\w-])([A-Z][A-Z0-9]{1,9})-([0-9]{1,9})(?![\w-]|\.[0-9])")
_ROUTINE_TITLE = re.compile(
    r"(?i)\w+\(deps[\w-]*\): (?:update|bump|pin) |bump \S+ from |(?:chore(?:\([^)]*\))?: )?(?:release\b|version packages)"
)
_WORKFLOWS = "github-actions[bot]"
"""All workflows share this account, so listing it would also excuse an agent that runs in a workflow."""
_FEWEST_TICKETS = 3
"""A prefix with fewer numbers is more likely part of a term, such as `UTF-8` or `SHA-256`."""
_FEWEST_PULLS = 2
"""One pull request does not show what a program usually does."""
_MOST_PATCHES = 100
"""Of how many pull requests of a program the changed lines are read. Each takes one request."""


class ChangeProposal(Struct, frozen=True, kw_only=True):
    """The settings under `changes`, with their evidence."""

    ticket: str = ""
    """Regular expression. Empty unless at least half of the titles that people wrote match it."""
    with_ticket: int = 0
    by_people: int = 0
    bots: Sequence[str] = ()
    promotions: Mapping[str, int] = {}
    """The entries of `bots` that only open promotions -> how many of their pull requests were read."""


def propose_changes(changes: Iterable[Change], read_patches: PatchReader | None = None) -> ChangeProposal:
    """Return the settings that fit the merged pull requests."""
    merged = [each for each in changes if each.number and each.title and not each.entered_with]
    titles = [each.title or "" for each in merged if not each.program_writers]
    tickets = group_by({found for title in titles for found in _TICKET.findall(title)}, lambda found: found[0])
    prefixes = sorted(prefix for prefix, found in tickets.items() if len(found) >= _FEWEST_TICKETS)
    count = sum(any(prefix in prefixes for prefix, _ in _TICKET.findall(title)) for title in titles)
    proposal = _propose_bots(merged, read_patches)
    if not count or count * 2 < len(titles):
        return proposal
    start = f"(?:{'|'.join(prefixes)})" if prefixes[1:] else prefixes[0]
    return replace(proposal, ticket=rf"\b{start}-\d+", with_ticket=count, by_people=len(titles))


def _propose_bots(merged: Sequence[Change], read_patches: PatchReader | None) -> ChangeProposal:
    """Return the known update and release bots, and the programs whose pull requests are all updates and releases, or
    all promotions."""
    programs = {name for each in merged for name in each.program_writers or ()} - {_WORKFLOWS}
    bots, promotions = [], {}
    for program in sorted(programs):
        changes = [each for each in merged if program in (each.program_writers or ())]
        if _is_routine(program, changes):
            bots.append(program)
        elif read_patches and (count := _count_promotions(changes, read_patches)):
            bots.append(program)
            promotions[program] = count
    return ChangeProposal(bots=bots, promotions=promotions)


def _is_routine(program: str, changes: Sequence[Change]) -> bool:
    if all(program not in (each.agents or ()) for each in changes):
        return any(each.accounts == [program] for each in changes)
    return len(changes) >= _FEWEST_PULLS and all(_ROUTINE_TITLE.match(each.title or "") for each in changes)


def _count_promotions(changes: Sequence[Change], read_patches: PatchReader) -> int:
    """Return how many pull requests were read, if each of them is a promotion, and otherwise 0."""
    if len(changes) < _FEWEST_PULLS:
        return 0
    # The largest are the most likely to contain code, so an agent usually costs one request.
    largest = sorted(changes, key=lambda each: each.size or 0, reverse=True)[:_MOST_PATCHES]
    for change in largest:
        repository, _ = split_branch_id(change.branch)
        if not is_promotion(read_patches(repository, change.number) or {}):
            return 0
    return len(largest)
