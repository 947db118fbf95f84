"""Find the regressions of a change in a Git repository."""

import os
import tempfile
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager, suppress
from pathlib import Path

from msgspec.structs import replace

from auditor import collect as collecting
from auditor import evidence as documents
from auditor.api import publication
from auditor.api.documents import naming, read_document, refuse_other
from auditor.api.evaluation import run_policies
from auditor.api.projects import folder_to_audit, load_policies, override
from auditor.api.runtime import Runtime
from auditor.collect.cache import CollectorCache
from auditor.compare import check as checking
from auditor.config import Configuration
from auditor.errors import AuditorError, UsageError
from auditor.model.evidence import Assumed, Evidence
from auditor.model.notification import Destination
from auditor.model.report import Report
from auditor.policy.evaluation import LoadedPolicies
from auditor.policy.library import Library
from auditor.readers.git.commits import Commits
from auditor.readers.git.partial_clone import require_read_files
from auditor.readers.git.trees import remove_contents
from auditor.readers.text import memo
from auditor.readers.text.files import Unreadable, git_root
lazy from auditor.collect.baseline_evidence import BaselineEvidence


def check(
    folder: str | Path | None = None,
    runtime: Runtime | None = None,
    *,
    base: str = "",
    head: str = "",
    evidence: str | Path | None = None,
    max_age: int = 7,
    everything: bool = False,
    publish: Sequence[Destination] = (),
    exit_zero: bool = False,
    with_engine_hash: bool = True,
    on_report: Callable[[Report], None] = lambda _: None,
) -> Report:
    """Compare a folder (default: the current one) with its merge base, like `auditor check`.

    `base`: target branch. `head`: commit to evaluate (default: current files). `evidence`: evidence file to use
    instead of servers, at most `max_age` days old. `everything`: formats also show results that did not change.
    `publish`, `exit_zero`, `with_engine_hash` and `on_report` are those of `audit`.

    The differences and the exit code are in `Report.comparison`. Raises AuditorError.
    """
    with runtime or Runtime() as run:
        if run.config or run.demo:
            raise UsageError("A check uses the auditor.yaml of the merge base.", "Remove `config` and `demo`.")
        publication.check(publish, run)
        with LoadedPolicies(with_engine_hash=with_engine_hash or bool(publish)) as loaded:
            report = _compare(folder_to_audit(folder).resolve(), run, base, head, evidence, max_age, loaded)
        assert report.comparison is not None
        comparison = replace(report.comparison, whole=everything)
        report = replace(report, comparison=comparison)
        on_report(report)
        publication.publish(report, publish, 0 if exit_zero else comparison.exit_code, folder_to_audit(folder), run)
        return report


def check_since(folder: Path, commit: str, evidence: Evidence, as_of: str, runtime: Runtime) -> Report | None:
    """Return the check of the current files against an earlier commit, in which `evidence` of any age replaces the
    servers. Returns None if it is not possible, as in a clone without this commit."""
    top = git_root(folder.resolve())
    if top is None or not commit or runtime.demo:
        return None
    offline = replace(runtime, as_of=as_of, offline=True, replay=None, record=None, config=None, dask="")
    with suppress(AuditorError, Unreadable, OSError), offline, LoadedPolicies(with_engine_hash=False) as loaded:
        commits = Commits(top)
        if not commits.resolve(commit):
            return None
        evaluator = _create_evaluator(offline, as_of, BaselineEvidence("", evidence, evidence.as_of, 1), loaded)
        with _workspace() as workspace, require_read_files(commits, [commit]):
            change = checking.Change(commit, "", commit, commit)
            return checking.check(commits, change, folder.resolve().relative_to(top), workspace, evaluator)
    return None


@contextmanager
def _workspace() -> Iterator[Path]:
    with tempfile.TemporaryDirectory(prefix="auditor-") as folder, memo.share_caches():
        try:
            yield Path(folder).resolve()
        finally:
            remove_contents(folder)


def _compare(
    folder: Path,
    runtime: Runtime,
    base: str,
    head: str,
    evidence: str | Path | None,
    max_age: int,
    loaded: LoadedPolicies,
) -> Report:
    top, as_of = _find_repository(folder), runtime.time()
    with runtime.steps() as progress, _workspace() as workspace:
        try:
            commits = Commits(top)
            change = checking.find(commits, base, head)
            earlier = None if evidence is None else _read_earlier_evidence(Path(evidence), as_of, max_age)
            evaluator = _create_evaluator(runtime, as_of, earlier, loaded)
            revisions = [change.base, change.head or commits.resolve("HEAD"), change.target]
            with require_read_files(commits, revisions):
                progress("Reading the files before and after the change")
                return checking.check(commits, change, folder.relative_to(top), workspace, evaluator)
        except Unreadable as error:
            place = "" if (path := os.path.relpath(top)) == "." else f" in `{path}`"
            raise UsageError(f"Cannot read the Git history{place}: {error.reason}", error.hint) from None
        finally:
            progress("Removing temporary files")


def _find_repository(folder: Path) -> Path:
    """Return the root of the clone that contains a folder. Raises UsageError."""
    if (top := git_root(folder)) is not None:
        return top
    if (folder / "objects").is_dir() and (folder / "HEAD").is_file():
        raise UsageError(f"{folder}: a bare repository has no files to check", "Run the command in a clone of it.")
    raise UsageError(f"{folder}: not a Git repository", "Run the command in a clone of your repository.")


def _read_earlier_evidence(path: Path, as_of: str, max_age: int) -> BaselineEvidence:
    """Return the evidence that replaces the servers. Raises EvidenceError."""
    hint = "Create it with `auditor collect -o FILE` and this version of `auditor`."
    with naming(path, hint):
        data = read_document(path)
        refuse_other(data, "report", hint)
        return BaselineEvidence(path.name, documents.decode(data), as_of, max_age)


def _create_evaluator(
    runtime: Runtime, as_of: str, earlier: BaselineEvidence | None, loaded: LoadedPolicies
) -> checking.Evaluator:
    """Return the functions that load policies, collect evidence and evaluate it for each side of the change."""
    collector_cache = CollectorCache()
    reader = collecting.Reader(workers=runtime.workers, collector_cache=collector_cache, earlier_evidence=earlier)

    def collect(configuration: Configuration, library: Library, assumed: list[Assumed]) -> Evidence:
        with runtime.steps("Reading") as progress:
            return collecting.collect(
                configuration,
                library,
                as_of=as_of,
                assumed=assumed,
                answers=runtime.responses,
                progress=progress,
                reader=reader,
            )

    return checking.Evaluator(
        lambda configuration: load_policies(configuration.policies),
        lambda configuration, library: override(configuration, library, runtime),
        collect,
        lambda evidence, library: run_policies(evidence, library, runtime, loaded=loaded),
        collector_cache,
    )
