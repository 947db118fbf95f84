"""Find the regressions of a change: evaluate the repository before and after it with the same rules, and compare the
results.

A pull request can also edit `auditor.yaml`, policies and other files that decide what is evaluated (`rules.py`). Their
previous versions are therefore restored before the newer side is evaluated. Servers always come from the target branch
(`servers.py`).
"""

from functools import partial
from pathlib import Path

from msgspec.structs import replace

from auditor.compare.check import rules
from auditor.compare.check.change import Change, find
from auditor.compare.check.differences import weigh
from auditor.compare.check.evaluation import CheckedSides, Evaluator
from auditor.compare.check.renames import Moves
from auditor.compare.check.rules import Side
from auditor.compare.check.servers import TargetServers
from auditor.compare.check.sides import compare_sides
from auditor.config import NAMES
from auditor.errors import ConfigurationError, PolicyError
from auditor.model.ids import is_within
from auditor.model.report import Report
from auditor.readers.git import submodules, trees
from auditor.readers.git.commits import Commits, Files

__all__ = ["Change", "Evaluator", "check", "find"]


def check(commits: Commits, change: Change, subfolder: Path, workspace: Path, evaluator: Evaluator) -> Report:
    """Return the report after the change, with its comparison. Raises Unreadable, ConfigurationError and PolicyError.

    `subfolder` is the evaluated folder, relative to the root of the repository. `workspace` is an empty folder for
    copies of both sides.
    """
    copies = [workspace / name / commits.root.name for name in ("before", "after", "goal")]
    for copy in copies:
        copy.mkdir(parents=True)
    new = (
        trees.write_commit(commits, change.head, copies[1]) if change.head else trees.copy_work_tree(commits, copies[1])
    )
    target_files = commits.files(change.target) if change.target != change.base else None
    old = trees.write_commit(
        commits, change.base, copies[0], new, partial(_select_shared, new, target_files, subfolder)
    )
    base_files = dict(old.files)
    submodules.add_files(commits.root, old, new, is_work_tree=not change.head)
    sides = CheckedSides(
        Side(old.folder, old.folder / subfolder), Side(new.folder, new.folder / subfolder), Moves(old, new)
    )
    for side in (sides.old, sides.new):
        side.root.mkdir(parents=True, exist_ok=True)
    target = sides.old
    if target_files is not None and _has_new_rules(target_files, sides, base_files):
        folder = trees.write_commit(commits, change.target, copies[2], old).folder
        target = Side(folder, folder / subfolder)
        target.root.mkdir(parents=True, exist_ok=True)
    evaluator = replace(evaluator, servers=TargetServers(rules.read_rules(target).configuration))
    report = compare_sides(change, sides, evaluator)
    if target is sides.old:
        return report
    return _stricter(report, _compare_by_target_rules(change, sides, target, evaluator))


def _select_shared(new: trees.Tree, target: Files | None, subfolder: Path, old: Files) -> set[str]:
    """Return the folders that exist only once for both sides. There are none if rules differ, because rules are then
    copied from one side to the other."""
    if not (new.folder / subfolder).is_dir():
        return set()
    own = rules.read_rules(Side(new.folder, new.folder / subfolder))
    if own.error is not None or (own.configuration is not None and own.configuration.leavers):
        return set()  # only the older side determines the files with rules
    paths = [path.as_posix() for path in own.paths]
    changed = trees.list_differences(old, new.files)
    if "." in paths or any(
        path.rpartition("/")[2] in NAMES
        or own.may_name_tool(path)
        or any(is_within(path, rule) or is_within(rule, path) for rule in paths)
        for path in (*changed, *(() if target is None else trees.list_differences(old, target)))
    ):
        return set()
    starts = tuple(paths)
    inside = [path for path in old if path.startswith(starts)]
    return trees.find_equal_folders(old, [*changed, *paths, *inside, f"{subfolder.as_posix()}/"])


def _has_new_rules(target_files: Files, sides: CheckedSides, base_files: Files) -> bool:
    """Return whether the target branch has other rules than the base of the change."""
    own = rules.read_rules(sides.old)
    paths = [path.as_posix() for path in own.paths]
    return any(
        base_files.get(path) != target_files.get(path)
        for path in base_files.keys() | target_files.keys()
        if path.rpartition("/")[2] in NAMES
        or own.may_name_tool(path)
        or any(is_within(path, rule_path) for rule_path in paths)
    )


def _compare_by_target_rules(change: Change, sides: CheckedSides, target: Side, evaluator: Evaluator) -> Report | None:
    """Compare both sides with the rules of the target branch. Rules that the change itself edits stay edited. Return
    None if the rules of the target branch are invalid."""
    target_rules = rules.read_rules(target)
    if target_rules.error is not None:
        return None
    tools = target_rules.find_tools(sides.old, sides.new)
    paths = list(dict.fromkeys([*target_rules.paths, *rules.read_rules(sides.old).paths, *tools]))
    edited = set(rules.changed_files(paths, sides.old.top, sides.new.top))
    edited_copy = target.top.parent / "edited"
    rules.copy_paths(edited, sides.new.top, edited_copy)
    rules.copy_paths(paths, target.top, sides.old.top)
    rules.copy_paths(paths, target.top, sides.new.top)
    rules.copy_paths(edited, edited_copy, sides.new.top)
    try:
        return compare_sides(change, sides, evaluator)
    except ConfigurationError, PolicyError:
        return None


def _stricter(report: Report, other: Report | None) -> Report:
    """Return the report with the more serious exit code. If both are equal, return the second one, which uses newer
    rules."""
    if other is None or report.comparison is None or other.comparison is None:
        return report
    return report if weigh(report.comparison)[0] > weigh(other.comparison)[0] else other
