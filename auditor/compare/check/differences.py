"""Compare the evaluations of both sides of a change."""

from collections.abc import Container
from pathlib import Path

from msgspec import UNSET, Struct
from msgspec.structs import replace

from auditor.compare import Changes, Sides, compare
from auditor.compare.changed_lines import add_locations
from auditor.compare.check import (
    app_files,
    entries,
    lines,
    missing_files,
    new_sources,
    unknown_files,
    unread_changes,
)
from auditor.compare.check.change import Change
from auditor.compare.check.evaluation import CheckedSides, Evaluation
from auditor.compare.check.moved_secrets import list_harmless_questions
from auditor.compare.check.new_safeguards import find_incomplete
from auditor.compare.check.renames import Moves
from auditor.compare.check.rules import Rules
from auditor.compare.declarations import find_new_errors
from auditor.compare.still_unknown import list_undecided
from auditor.model import exit_codes
from auditor.model.comparison import REGRESSIONS, Comparison, ServiceChange
from auditor.model.configuration import Scope
from auditor.model.control import PEOPLE_CONTROL, Key
from auditor.model.ids import join_id
from auditor.model.report import Report
from auditor.policy import verdict

_EXIT_CODES = (exit_codes.OK, exit_codes.UNKNOWN, exit_codes.FAILED)
"""The exit codes of a comparison, the least serious first."""


class Declarations(Struct, frozen=True):
    """What the `auditor.yaml` of a change declares."""

    scope: Scope
    renewed: set[str]
    """The questions whose confirmations the change edits."""


def compare_evaluations(
    change: Change,
    sides: CheckedSides,
    subfolder: Path,
    base: Report,
    own: Declarations,
    before: Evaluation,
    after: Evaluation,
) -> Comparison:
    """Return the differences between both sides, each with the line that causes it. `subfolder` is the folder of the
    configuration, relative to the root of the repository. `base`: the older report with its own entries of `services`.
    """
    missing_files.require_for_risk_paths(before.evidence, after.evidence)
    moves = sides.moves
    changes = _find_changes(before, after, moves)
    sources = after.report.sources.values()
    read_files = {
        (source.collector, (subfolder / source.uri).as_posix())
        for source in sources
        if source.kind == "file" and source.sha256
    }
    unknown = unknown_files.find(before.evidence, after.evidence, after.report, moves, subfolder)
    unread = unread_changes.find(before.report, after.report, moves, subfolder, unknown, (sides.old.top, sides.new.top))
    unsupported = {entry.product for entry in after.report.unsupported}
    incomplete = find_incomplete(before, after)
    comparison = compare(
        Sides(
            before.report,
            after.report,
            change.since,
            renamed=_find_renamed(before, moves),
            changes=changes,
            explain_source=lambda source: moves.explain_dropped(source, subfolder, read_files),
            find_path=lambda path: moves.find_path(path, subfolder),
            unevaluated=unknown.unevaluated,
            edits_unsupported=any(entry.product in unsupported for entry in unread),
            entry_errors=find_new_errors(base, after.report),
            unlisted=list(new_sources.list_questions(before.evidence, after.evidence, after.report, own.scope)),
            lapsing=list(app_files.find_lapsing(before.evidence, after.evidence, after.report, own.renewed)),
            harmless=list_harmless_questions(before.evidence, after.evidence),
            incomplete=incomplete,
        )
    )
    missing_files.require_for_deployments(changes, moves, subfolder, comparison.exit_code)
    edits = lines.Edits(moves.files, sides.old.top, sides.new.top, sides.new.top / subfolder, after.report)
    gaps = unread_changes.list_gaps(unread, after.report, moves, subfolder, unknown.paths)
    undecided = _select_open(list_undecided(after.report, comparison, changes), comparison, before, after, incomplete)
    comparison = replace(
        comparison, unread=unread, unread_gaps=gaps or UNSET, undecided=undecided or UNSET, of_change=True
    )
    comparison = replace(comparison, exit_code=verdict.decide_change(after.report, comparison))
    return add_locations(comparison, after.report, edits.in_source, changes)


def _select_open(
    undecided: list[int], comparison: Comparison, before: Evaluation, after: Evaluation, incomplete: Container[Key]
) -> list[int]:
    """Return the unknown results that no other rule of the check decides. A new safeguard makes nothing worse, and a new
    source has a question of its own, which an entry in auditor.yaml settles."""
    results = after.report.results
    numbers = [number for number in undecided if results[number].key not in incomplete]
    if numbers and new_sources.has_new(before.evidence, after.evidence):
        others = {change.service for change in comparison.services if _opens_own_job(change, after)}
        return [each for each in numbers if results[each].control != PEOPLE_CONTROL or results[each].subject in others]
    return numbers


def _opens_own_job(change: ServiceChange, after: Evaluation) -> bool:
    """Return whether a service has a new path through a job, which no new source explains."""
    paths = (after.report.services[change.service].paths[each.path] for each in change.opened)
    return any(path.type != "input" and join_id(change.service, path.name) in after.evidence.job for path in paths)


def list_variants(
    old: Evaluation, new: Evaluation, before: Rules, after: Rules, sides: CheckedSides
) -> tuple[entries.Variant | None, ...]:
    """Return the entries of `services` with which both sides must be evaluated again."""
    own, scope = after.configuration, old.evidence.scope
    has_entries = any(side.configuration and _has_entries(side.configuration.scope) for side in (before, after))
    if has_entries and after.error is None:  # otherwise, the entries can be those of an earlier audit
        scope = own.scope if own is not None else Scope()
    if not (_has_entries(scope) or _has_entries(old.evidence.scope)):
        return None, None
    return entries.list_variants(_find_changes(old, new, sides.moves), scope, own.source if own else None)


def _has_entries(scope: Scope) -> bool:
    return bool(scope.services or scope.named_services)


def weigh(comparison: Comparison) -> tuple[int, int]:
    """Return how serious a comparison is."""
    return _EXIT_CODES.index(comparison.exit_code), sum(one.change in REGRESSIONS for one in comparison.differences)


def _find_renamed(before: Evaluation, moves: Moves) -> dict[str, str]:
    return moves.renamed_ids(name for name, kind in before.evidence.containers.items() if kind == "repository")


def _find_changes(before: Evaluation, after: Evaluation, moves: Moves) -> Changes:
    return Changes(before.evidence, after.evidence, _find_renamed(before, moves))
