"""Set aside the rules that a change edits, and evaluate separately what they would change."""

from collections.abc import Iterator, Mapping
from pathlib import Path

from msgspec import Struct
from msgspec.structs import replace

from auditor.compare.check import rules, servers, settings
from auditor.compare.check.evaluation import (
    CheckedSides,
    Evaluation,
    Evaluator,
    evaluate_by_own_rules,
    load_deciding_policies,
)
from auditor.compare.check.rules import Rules, Side
from auditor.compare.policy_logic import has_same_logic
from auditor.config import NAMES
from auditor.model.comparison import SettingChange
from auditor.model.report import Report
from auditor.policy.library import Library
from auditor.readers.text.encoding import decode_text
from auditor.words import join_words


class BothRules(Struct, frozen=True):
    """The rules before and after a change."""

    before: Rules
    after: Rules
    paths: list[Path]
    """The files and folders with rules."""
    edited: dict[Path, str]
    """File -> `changed`, `added` or `removed`."""
    note: str
    """Why the older rules are invalid, so that the newer ones decide. Empty if they are valid."""
    copy: Path
    """Folder that keeps the newer rules, if the change edits any."""
    replacements: dict[Path, str]
    """Edited file that a control with `replaces` uses -> how this may relax the audit."""

    @property
    def main_files(self) -> list[Path]:
        """The edited files that are an `auditor.yaml`."""
        return [path for path in self.edited if path.name in NAMES]


class EvaluatedEdits(Struct, frozen=True):
    """The newer side, evaluated with its own rules."""

    evaluation: Evaluation | str
    """The evaluation with all edits, or why the rules are invalid."""
    reports: list[tuple[list[Path], Report | str]]
    """Edited files, and the report with these and all earlier edits."""


def apply_deciding_rules(sides: CheckedSides, evaluator: Evaluator) -> tuple[BothRules, Library]:
    """Give both sides the rules that decide. Return the original rules of both, and the policies that decide."""
    old, new = sides.old, sides.new
    before, after = rules.read_rules(old), rules.read_rules(new)
    leavers = rules.find_leavers_file(before.configuration, old.top)
    paths = list(dict.fromkeys([*before.paths, *leavers, *before.find_tools(new), *after.paths]))
    edited = rules.changed_files(paths, old.top, new.top)
    note, library = load_deciding_policies(before, after, evaluator)
    copy = old.top.parent / "rules"
    replacements = dict(_find_edited_replacements(edited, library, sides))
    if edited:
        rules.copy_paths(paths, new.top, copy)
        source, target = (new, old) if note else (old, new)
        rules.copy_paths(paths, source.top, target.top)
    return BothRules(before, after, paths, edited, note, copy, replacements), library


def _find_edited_replacements(
    edited: Mapping[Path, str], library: Library, sides: CheckedSides
) -> Iterator[tuple[Path, str]]:
    """Yield each edited policy or library that a control with `replaces` uses. Any change of its logic may weaken it."""
    controls = [each for each in library.controls.values() if each.replaces]
    for path in (each for each in edited if controls and each.suffix == ".rego" and not each.stem.endswith("_test")):
        before, after = (_read_module(side.top / path) for side in (sides.old, sides.new))
        control = next((each for each in controls if library.rules.is_used(before or after, each.id)), None)
        if control and not has_same_logic(before, after):
            yield path, f"the previous policy of {control.id}, which replaces {join_words(control.replaces or ())}"


def _read_module(file: Path) -> str:
    return decode_text(file.read_bytes()).text if file.is_file() else ""


def evaluate_edits(
    both: BothRules, owners: Mapping[Path, list[str]], new: Side, current: Evaluation, evaluator: Evaluator
) -> EvaluatedEdits:
    """Restore the rules of the newer side, `auditor.yaml` last, and evaluate them. `current` used the deciding rules."""
    main_files = both.main_files
    others = sorted((path for path in both.edited if path not in main_files), key=lambda path: bool(owners.get(path)))
    reports: list[tuple[list[Path], Report | str]] = []
    if main_files and others and not both.note:  # the effect of the other files, with the previous `auditor.yaml`
        rules.copy_paths(others, both.copy, new.top)
        if isinstance(evaluation := evaluate_by_own_rules(new, evaluator), Evaluation):
            reports.append((others, evaluation.report))
    rules.copy_paths(both.paths, both.copy, new.top)
    own = current if both.note else evaluate_by_own_rules(new, evaluator)
    return EvaluatedEdits(own, [*reports, (main_files or others, own.report if isinstance(own, Evaluation) else own)])


def describe_edits(
    both: BothRules, edits: EvaluatedEdits, owners: Mapping[Path, list[str]], report: Report, answered: list[str]
) -> list[SettingChange]:
    """Return an entry for each edited file, with what it relaxes. `report` used the deciding rules. `answered`: how
    `auditor.yaml` relaxes the audit by answering the questions of the same change."""
    before, after, edited = both.before, both.after, both.edited
    if len(edits.reports) > 1:
        edited = {path: edited[path] for path in both.main_files} | edited  # reports name the first file in an error
    relaxations = settings.assign_relaxations(
        report,
        edits.reports,
        {*before.baselines, *after.baselines},
        only_services=rules.differ_only_in_services(before.configuration, after.configuration, edited),
    )
    relaxations |= {path: [text, *relaxations.get(path, ())] for path, text in both.replacements.items()}
    unfollowed = servers.describe_edits(before.configuration, after.configuration)
    if (texts := [*unfollowed.relaxations, *answered]) and both.main_files:
        path = both.main_files[0]
        relaxations[path] = [*texts, *relaxations.get(path, ())]
    changes = settings.describe_changes(edited, owners, relaxations, report, edits.reports[-1][1], both.note)
    return [
        replace(each, change=f"{each.change.removesuffix('.')}. {unfollowed.note}")
        if unfollowed.note and Path(each.file) in both.main_files
        else each
        for each in changes
    ]
