"""Evaluate earlier commits of the audited clones with this version, in copies and without servers."""

import os
import tempfile
from collections.abc import Iterator, Mapping
from contextlib import ExitStack, contextmanager
from pathlib import Path

from msgspec.structs import replace

from auditor.api.baseline_upgrade.history import open_clone
from auditor.api.baselines import locate
from auditor.api.collection import collect_project
from auditor.api.evaluation import run_policies
from auditor.api.projects import Project, load_project
from auditor.api.runtime import Runtime
from auditor.collect.repositories import expand_subject, shorten_subject
from auditor.compare.check import rules
from auditor.config import Configuration, baseline, list_rule_files
from auditor.errors import ConfigurationError, PolicyError, UsageError
from auditor.model.configuration import Known
from auditor.model.report import Report, Result
from auditor.policy.baseline import record_findings
from auditor.policy.upgrade.entries import accept_as_earlier
from auditor.readers.git import submodules, trees
from auditor.readers.git.commits import SUBMODULE
from auditor.readers.git.partial_clone import require_read_files
from auditor.readers.text.files import git_root


def evaluate_files(folder: Path, runtime: Runtime, config: Path | None, as_of: str) -> tuple[Project, Report]:
    """Audit a folder without servers, so that each finding follows from its files alone. Its entries have their
    earlier meaning, so that a waived finding does not enter the baseline."""
    options = Runtime(
        config=config,
        as_of=as_of,
        offline=True,
        engine=runtime.engine,
        on_note=lambda _: None,
        on_progress=runtime.on_progress,
    )
    with options:
        project = load_project(folder, options)
        report = run_policies(collect_project(project, options, use_store=False), project.library, options)
        return project, accept_as_earlier(report, project.library)


def list_locations(result: Result, report: Report, root: Path) -> Iterator[Path]:
    """Yield the files that prove a finding. `root`: the audited folder."""
    sources = (report.sources.get(finding.at.source) for finding in result.findings)
    for source in sources:
        if source is not None and source.kind in {"file", "configuration", "rendered"}:
            yield Path(os.path.normpath(root / source.uri))


def evaluate_commits(
    configuration: Configuration, commits: Mapping[Path, str], file: Path, runtime: Runtime
) -> tuple[list[Known], set[Path]]:
    """Return the findings in one commit of each clone, and the roots of the evaluated clones and submodules.

    The rules and the time are those of the commits, so that later settings and expired waivers accept nothing. `file`:
    the path that the baseline had. Raises UsageError.
    """
    with _write_copies(commits) as (workspace, time, clones):
        root = _find_root(configuration, file, workspace)
        root.mkdir(parents=True, exist_ok=True)
        config = _find_config(configuration, root, workspace, runtime, clones)
        if not os.path.lexists(copy := _mirror(file, workspace)) and copy.parent.resolve() == copy.parent:
            copy.parent.mkdir(parents=True, exist_ok=True)
            copy.write_text(baseline.render([]), encoding="utf-8")  # some controls evaluate its code owners
        try:
            project, report = evaluate_files(root, runtime, config, min(time or runtime.time(), runtime.time()))
        except (ConfigurationError, PolicyError) as error:
            names = ", ".join(commit[:12] for commit in commits.values())
            text = str(error)
            for copied in (os.path.relpath(root), root):
                text = text.replace(f"{copied}{os.sep}", "")
            raise UsageError(
                f"This version cannot evaluate commit {names}, for which the baseline was written: {text}",
                "To accept the findings of another commit, run `auditor baseline --upgrade --commit REF`.",
            ) from None
        own_root = project.configuration.root
        inside = [
            result
            for result in report.results
            if result.aspect == "design"
            and all(path.is_relative_to(workspace) for path in list_locations(result, report, own_root))
        ]
        now = locate(configuration)
        then = locate(project.configuration) if own_root == root else now
        entries = [
            replace(entry, subject=expand_subject(shorten_subject(entry.subject, then), now))
            for entry in record_findings(replace(report, results=inside)).values()
        ]
        return entries, clones


@contextmanager
def _write_copies(commits: Mapping[Path, str]) -> Iterator[tuple[Path, str, set[Path]]]:
    """Write the commits below a temporary folder, so that relative paths between them stay valid. Return this folder,
    the time of the latest commit, and the roots of the clones and submodules that have a copy."""
    with ExitStack() as stack:
        name = stack.enter_context(tempfile.TemporaryDirectory(prefix="auditor-"))
        stack.callback(trees.remove_contents, name)
        workspace, times, clones = Path(name).resolve() / "files", [], set()
        for number, top in enumerate(sorted(commits)):  # outer clones first
            clone, copy = stack.enter_context(open_clone(top)), _mirror(top, workspace)
            if top in clones or copy.resolve() != copy or (copy.exists() and (copy.is_file() or any(copy.iterdir()))):
                continue  # the commit of an outer clone determines these files
            stack.enter_context(require_read_files(clone, [commits[top]]))
            copy.mkdir(parents=True, exist_ok=True)
            tree = trees.write_commit(clone, commits[top], copy)
            if inner := [path for path, entry in tree.files.items() if entry.kind == SUBMODULE]:
                (twin := workspace.with_name(str(number))).mkdir()  # submodules are always added to two trees
                submodules.add_files(top, trees.write_commit(clone, commits[top], twin, tree), tree, is_work_tree=False)
            clones |= {top, *(top / path for path in inner if (copy / path / ".git").exists())}
            times.append(clone.find_time(commits[top]))
        yield workspace, max(times), clones


def _mirror(path: Path, workspace: Path) -> Path:
    """Return the copy of an absolute path."""
    return workspace.joinpath(*path.parts[1:])


def _find_root(configuration: Configuration, file: Path, workspace: Path) -> Path:
    """Return the copy of the audited folder. If it did not exist, it was moved together with the baseline."""
    root, current = configuration.root.resolve(), configuration.baseline.resolve()
    if not _mirror(root, workspace).exists() and current.parent == root:
        root = file.parent
    return _mirror(root, workspace)


def _find_config(
    configuration: Configuration, root: Path, workspace: Path, runtime: Runtime, clones: set[Path]
) -> Path | None:
    """Return the configuration file in the copy, None to search for it. Without an earlier commit of its folder, the
    current rules are copied."""
    if configuration.path is None:
        return None
    if git_root(configuration.root) not in clones:
        anchor = Path(configuration.root.anchor)
        paths = (path.resolve() for path in list_rule_files(configuration))
        rules.copy_paths(
            (path.relative_to(anchor) for path in paths if git_root(path) not in clones), anchor, workspace
        )
    return root / configuration.path.name if runtime.config is not None else None
