"""`auditor check`: report the regressions of a change."""

from __future__ import annotations

import os
import tempfile
from pathlib import Path
from typing import Any

import click
from msgspec.structs import replace

from auditor import collect as pipeline
from auditor import evidence as documents
from auditor.api import projects as running
from auditor.api.documents import read_document, refuse_other
from auditor.cli import common, output, publishing, workers
from auditor.collect import baseline_evidence, cache
from auditor.compare.check import Evaluator
from auditor.config import Configuration
from auditor.errors import EvidenceError, UsageError
from auditor.model.evidence import Assumed, Evidence
from auditor.model.report import Report
from auditor.policy import evaluation
from auditor.policy.library import Library


@click.command("check")
@click.argument("path", required=False, type=click.Path(path_type=Path))
@common.with_globals("color", "no_progress", "offline", "replay", "as_of", "engine")
@common.option(
    "--base",
    metavar="REF",
    default="",
    help="Target branch (default: that of the pull request, or the default branch).",
)
@common.option("--head", metavar="REF", default="", help="Commit to evaluate (default: current files).")
@common.option(
    "--evidence",
    metavar="FILE",
    type=click.Path(path_type=Path),
    help="Evidence file to use instead of servers.",
)
@common.option(
    "--max-age",
    metavar="DAYS",
    type=common.WholeNumber(0),
    default=7,
    help="Maximum age of the evidence file in days (default: 7). Older evidence gives unknown results.",
)
@common.option("--all", "everything", is_flag=True, help="Also report results that did not change.")
@workers.jobs_option
@publishing.option
@running.report_options
def command(
    path: Path | None,
    base: str,
    head: str,
    everything: bool,
    publish: tuple[str, ...],
    formats: tuple[str, ...],
    **options: Any,
) -> int:
    """Report the regressions of a change, such as a pull request.

    Compares the current files with the merge base, without a checkout. Configuration, waivers and policies are those of
    the merge base. The exit code is 1 for a new or worse finding, and 3 for a new unknown result.
    """
    from auditor.compare import check
    from auditor.readers.git.commits import Commits
    from auditor.readers.text import memo
    from auditor.readers.text.files import Unreadable, git_root

    targets = output.parse_targets(formats)
    publishing.check(publish)
    folder = (running.folder_to_audit(path) if path is not None else common.current_folder()).resolve()
    top = git_root(folder)
    if top is None:
        if (folder / "objects").is_dir() and (folder / "HEAD").is_file():
            raise UsageError(f"{folder}: a bare repository has no files to check", "Run the command in a clone of it.")
        raise UsageError(f"{folder}: not a Git repository", "Run the command in a clone of your repository.")
    as_of = common.as_of()
    with (
        common.Progress() as progress,
        tempfile.TemporaryDirectory(prefix="auditor-") as name,
        evaluation.LoadedPolicies() as loaded,
        memo.share_caches(),
    ):
        try:
            commits = Commits(top)
            change = check.find(commits, base, head)
            report = check.check(
                commits,
                change,
                folder.relative_to(top),
                Path(name).resolve(),
                _evaluation_steps(progress, options, as_of, loaded),
            )
        except Unreadable as trouble:
            raise UsageError(
                f"{os.path.relpath(top)}: cannot read the Git history: {trouble.reason}", trouble.hint
            ) from None
    comparison = report.comparison
    assert comparison is not None
    report = replace(report, comparison=replace(comparison, whole=everything))
    output.emit(report, targets)
    code = 0 if options.get("exit_zero") else comparison.exit_code
    publishing.publish(report, publish, code)
    return code


def _read_evidence(path: Path | None, as_of: str, days: int) -> baseline_evidence.BaselineEvidence | None:
    """Return the evidence that replaces the servers, or None. `days` is its maximum age. Raises EvidenceError."""
    if path is None:
        return None
    hint = "Create it with `auditor collect -o FILE` and this version of `auditor`."
    try:
        data = read_document(path)
        refuse_other(data, "report", hint)
        return baseline_evidence.BaselineEvidence(path.name, documents.decode(data), as_of, days)
    except EvidenceError as error:
        raise EvidenceError(f"{path}: {error}", error.hint or hint) from None


def _evaluation_steps(
    progress: common.Progress, options: dict[str, Any], as_of: str, loaded: evaluation.LoadedPolicies
) -> Evaluator:
    """Return the functions that `auditor check` uses to load policies, collect evidence and evaluate it."""
    earlier_evidence = _read_evidence(options["evidence"], as_of, options["max_age"])
    collector_cache = cache.CollectorCache()

    def collect(configuration: Configuration, library: Library, assumed: list[Assumed]) -> Evidence:
        return pipeline.collect(
            configuration,
            library,
            as_of=as_of,
            assumed=assumed,
            answers=common.response_store(),
            collector_cache=collector_cache,
            progress=lambda step: progress(f"Reading {step}"),
            earlier_evidence=earlier_evidence,
            workers=workers.of_command(),
        )

    def evaluate_evidence(evidence: Evidence, library: Library) -> Report:
        return running.evaluate(evidence, library, progress, loaded)

    return Evaluator(
        lambda configuration: running.load_policies(configuration.policies),
        lambda configuration, library: running.override(configuration, library, options),
        collect,
        evaluate_evidence,
        collector_cache,
    )
