"""Decide the result of a check from the differences between both sides, and from what the change weakens."""

from functools import partial

from msgspec import UNSET
from msgspec.structs import replace

from auditor.analysis.scope.services import MISSING_FOLDER, reject_wrong_services
from auditor.compare.check import (
    app_files,
    entries,
    lines,
    missing_files,
    new_safeguards,
    new_sources,
    own_workflows,
    readings,
    rules,
    settings,
    unread_changes,
)
from auditor.compare.check.change import Change
from auditor.compare.check.differences import Declarations, compare_evaluations, list_variants, weigh
from auditor.compare.check.early_enforcement import add_rejections
from auditor.compare.check.edited_rules import BothRules, apply_deciding_rules, describe_edits, evaluate_edits
from auditor.compare.check.evaluation import NO_RULES, CheckedSides, Evaluation, Evaluator, evaluate_sides
from auditor.compare.check.owner_reviews import counts_as_required, requires_owner_review
from auditor.config import Configuration
from auditor.model import exit_codes
from auditor.model.comparison import Comparison, SettingChange
from auditor.model.evidence import Evidence
from auditor.model.report import Report
from auditor.policy import verdict
from auditor.readers.git import trees


def compare_sides(change: Change, sides: CheckedSides, evaluator: Evaluator) -> Report:
    """Evaluate both sides with the rules of the older one, and list what edited rules would change."""
    both, library = apply_deciding_rules(sides, evaluator)
    before, after = both.before, both.after
    deciding_evaluator = evaluator.without_exceptions() if both.note else evaluator
    configuration, old, new = evaluate_sides(sides, deciding_evaluator, library, same_rules=not both.edited)
    subfolder, own_scope = configuration.root.relative_to(sides.old.top), (after.configuration or NO_RULES).scope
    own = Declarations(own_scope, app_files.list_renewed(before.configuration, after.configuration))
    compare_pair = partial(compare_evaluations, change, sides, subfolder, old.report, own)
    answered = entries.describe_exclusions(new.evidence, own.scope)
    if both.edited:
        deciding = (before.configuration or NO_RULES).scope
        answered += new_sources.describe_declarations(old.evidence, new.evidence, new.report, deciding, own.scope)
    merged, declared = (
        variant and evaluate_sides(sides, deciding_evaluator, library, variant=variant)[1:]
        for variant in list_variants(old, new, before, before if both.note else after, sides)
    )
    old, new = merged or (old, new)
    reject_wrong_services(new.evidence, [MISSING_FOLDER])
    reported = add_rejections(old, new)  # edited rules are compared with `new`, which lacks these findings
    comparison = compare_pair(old, reported)
    others = [
        *_describe_pipelines(sides, configuration, old, new, comparison),
        *readings.describe_edit(sides, configuration),
    ]
    add_settings = partial(_add_settings, change, sides, configuration, old.evidence, both)
    if not both.edited:
        missing_files.require_for_change(sides.moves, edits_rules=False)
        return add_settings(reported.report, comparison, others)
    candidates = [(declared[1].report, compare_pair(*declared))] if declared else []
    owners = rules.find_owners(both.edited, configuration, sides.old.top)
    edits = evaluate_edits(both, owners, sides.new, new, evaluator)
    is_required = counts_as_required(requires_owner_review(old.evidence, change.branch), new.report)
    is_owned = is_required and all(map(owners.get, both.edited))
    only_sources = rules.differ_only_in_sources(
        before.configuration, rules.read_rules(sides.new).configuration, both.edited
    )
    if (
        isinstance(edits.evaluation, Evaluation)
        and comparison.exit_code == exit_codes.UNKNOWN
        and is_owned
        and only_sources
    ):
        own_comparison = compare_pair(old, edits.evaluation)
        if not own_comparison.exit_code:  # the new sources provide the missing evidence
            new, reported, comparison = edits.evaluation, edits.evaluation, own_comparison
    missing_files.require_for_change(sides.moves, edits_rules=True)
    established = new_safeguards.hide_results(
        new.report, new_safeguards.find_incomplete(old, new), edits.reports[-1][1]
    )
    setting_changes = describe_edits(both, edits, owners, established, answered)
    report, comparison = max([(reported.report, comparison), *candidates], key=lambda candidate: weigh(candidate[1]))
    causes = settings.without_applied_fixes(comparison.causes, before.configuration, after.configuration)
    return add_settings(report, replace(comparison, causes=causes), [*setting_changes, *others])


def _describe_pipelines(
    sides: CheckedSides, configuration: Configuration, before: Evaluation, after: Evaluation, comparison: Comparison
) -> list[SettingChange]:
    """Return the files with which the change weakens the runs of `auditor`."""
    if before.evidence.pipeline_file is after.evidence.pipeline_file:
        return []
    subfolder, fail_on = configuration.root.relative_to(sides.old.top), configuration.resolved.fail_on
    relaxations = own_workflows.find_relaxations(
        before.evidence, after.evidence, sides.moves, subfolder, fail_on, comparison
    )
    owners = rules.find_owners(relaxations, configuration, sides.old.top) if relaxations else {}
    return settings.describe_pipelines(relaxations, owners, sides.old.top, sides.new.top)


def _add_settings(
    change: Change,
    sides: CheckedSides,
    configuration: Configuration,
    old: Evidence,
    both: BothRules,
    report: Report,
    comparison: Comparison,
    changed: list[SettingChange],
) -> Report:
    """Return the report with its comparison, the edited rules, the files that lack a review, and the final exit code."""
    review = requires_owner_review(old, change.branch)
    is_required = counts_as_required(review, report)
    is_unread = review is UNSET and not is_required
    if changed:
        root = sides.new.top / configuration.root.relative_to(sides.old.top)
        edits = lines.Edits(sides.moves.files, sides.old.top, sides.new.top, root, report)
        changed = [
            replace(
                one,
                line=lines.first_line(edits.in_file(one.file)),
                owner_review=review if one.owners else UNSET,
                unread_review=bool(is_unread and one.owners and one.switches_off) or UNSET,
            )
            for one in changed
        ]
    uncompared_rules = list(both.edited) if both.note else []  # they replace invalid ones, and can relax anything
    paths = [*unread_changes.list_unknown_pipelines(comparison.unread, report), *uncompared_rules]
    unreviewed = [path.as_posix() for path in paths]
    if paths and is_required:
        with trees.borrow_folders(sides.moves.old, sides.moves.new):  # CODEOWNERS can be in a shared folder
            owners = rules.find_owners(paths, configuration, sides.old.top)
        unreviewed = [path.as_posix() for path in paths if not owners.get(path)]
    comparison = replace(comparison, settings=changed, unreviewed=unreviewed or UNSET)
    return replace(report, comparison=replace(comparison, exit_code=verdict.decide_change(report, comparison)))
