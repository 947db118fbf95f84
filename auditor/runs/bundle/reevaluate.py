"""Evaluate the evidence of a bundle again with its policies, to verify the reports. A report of this version is
rebuilt, and `earlier_runs` checks those of earlier releases."""

import functools
import random
import time
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from contextlib import closing
from itertools import groupby
from typing import Any, Literal, cast

import msgspec
from msgspec import Struct
from msgspec.structs import replace

from auditor import __version__, package_data
from auditor import evidence as documents
from auditor.analysis.independence import AGENTS_SINCE
from auditor.errors import AuditorError
from auditor.evidence.chunks import hash_pieces
from auditor.evidence.consistency import inconsistencies
from auditor.model.evidence import Evidence
from auditor.model.formats import FIRST_FORMAT, FORMAT
from auditor.model.report import Report
from auditor.model.run import DeclaredProcesses, Run
from auditor.policy import evaluation, verdict
from auditor.policy import library as policies
from auditor.policy.engine.embedded import EmbeddedEngine
from auditor.policy.engine.linking import find_overriding
from auditor.policy.library import MAX_MODULE_BYTES, MAX_MODULES, Library
from auditor.releases import Release
from auditor.reports import json
from auditor.runs.bundle import parallel
from auditor.runs.bundle.archive import MAX_FILE, InvalidBundle
from auditor.runs.bundle.earlier_runs import EarlierRun, with_stored_facts
from auditor.runs.store import Store
from auditor.runs.store.references import names_in_tree
from auditor.version import parse_version
from auditor.words import plural, shorten_lines
from auditor.workers import Workers

TIMEOUT = 60.0
"""Seconds for one query, as in an audit."""
MAX_FAILURE_TIME = 600.0
"""Seconds for all runs whose policies fail, for example because they do not terminate."""
SHOWN = 5
"""Maximum number of entries in a list."""
MALFORMED = (AuditorError, msgspec.MsgspecError, LookupError, ValueError, TypeError, RuntimeError, StopIteration)
"""Errors that damaged or forged contents can cause. RecursionError is a RuntimeError."""


class _Match(Struct, frozen=True):
    """How a report with the right statuses compares with a new evaluation."""

    kind: Literal["identical", "reworded", "checked", "incomplete"]
    differences: list[str] = []
    """For a run of an earlier release: the first things that are not proven."""


class Reevaluation(Struct, frozen=True):
    """The result of evaluating the runs again."""

    evaluated: list[int]
    """Numbers of the runs that were evaluated."""
    exact: int
    """Number of evaluated runs whose report is identical."""
    not_selected: int
    """Number of runs that were not selected for the sample."""
    later: list[int]
    """Numbers of the runs from a later version, which this version cannot evaluate."""
    custom_policies: list[str]
    """Policies of the organization."""
    changed_policies: list[str]
    """Built-in policies that differ from this build, in runs that have the policies of no release."""
    incomplete: list[int] = []
    """Numbers of the runs that match only if the engine discards findings of custom rules (`rule_heads.py`)."""
    overriding_policies: list[str] = []
    """Custom policies that can change built-in controls."""
    releases: dict[int, Release] = {}
    """Number of each run that has the policies of an earlier release -> this release."""
    differences: list[str] = []
    """What is not proven about runs of earlier releases."""


class _Evaluator:
    """Evaluates runs that have the same policies. A worker receives it before the first run."""

    def __init__(self, library: Library, sizes: Mapping[str, int]) -> None:
        self._library, self._sizes = library, sizes
        self.loaded = evaluation.LoadedPolicies()

    def in_worker(self, store: Store, run: Run) -> tuple[_Match, float]:
        """Call `evaluate` with one engine, because the other workers use the other processors."""
        return self.evaluate(store, run, jobs=1)

    def evaluate(
        self, store: Store, run: Run, *, jobs: int, progress: Callable[[Run, str], None] = lambda *_: None
    ) -> tuple[_Match, float]:
        """Return how the report matches, and the seconds that this took. Raises InvalidBundle."""
        start = time.monotonic()
        options: dict[str, Any] = {"timeout": TIMEOUT, "jobs": jobs, "progress": functools.partial(progress, run)}
        evidence, report = load_documents(store, run, self._sizes)
        try:
            if run.format == FORMAT and self._library.release is None:
                new = evaluation.evaluate(evidence, self._library, loaded=self.loaded, **options)
                match = _compare_reports(run, report, new)
            else:
                match = self._check_earlier(
                    run, with_stored_facts(evidence, store.stored_evidence(run)), report, options
                )
        except MALFORMED as error:
            raise InvalidBundle(f"Run {run.number}: it cannot be evaluated again: {error}") from None
        return match, time.monotonic() - start

    def _check_earlier(self, run: Run, evidence: Evidence, report: Report, options: Mapping[str, Any]) -> _Match:
        """Check a run of an earlier release. Raises InvalidBundle if a result is better than its policy allows."""
        earlier = functools.partial(EarlierRun, evidence, report, self._library, stored_format=run.format, **options)
        faults, unproven = earlier(loaded=self.loaded).compare()
        if faults and run.format == FIRST_FORMAT and _custom_policies(self._library):
            with evaluation.LoadedPolicies() as unguarded:  # not every build guards the heads of custom rules
                cast("EmbeddedEngine", unguarded.start("embedded")).guards_heads = False
                if not earlier(loaded=unguarded).compare().faults:
                    return _Match("incomplete")
        if faults:
            raise _refuse(run, faults)
        return _Match("checked", unproven[:SHOWN])


def check(
    store: Store,
    runs: Sequence[Run],
    sizes: Mapping[str, int],
    most: int,
    progress: Callable[[str], None],
    workers: Workers | None = None,
) -> Reevaluation:
    """Evaluate the runs again. Raises InvalidBundle for the first run whose report does not match.

    `sizes` contains the size of each content. If `most` is not 0, at most this number of runs is selected at random.
    """
    later = {run.number for run in runs if is_later(run)}
    needed = [number for number in _runs_to_evaluate(runs) if number not in later]
    # the selection must be unpredictable, or the other runs could be manipulated
    selected = set(random.SystemRandom().sample(needed, most) if 0 < most < len(needed) else needed)
    positions = {number: position for position, number in enumerate(sorted(selected), 1)}

    def show(run: Run, part: str = "") -> None:
        position = f" ({positions[run.number]:,} of {len(selected):,})" if len(selected) > 1 else ""
        progress(f"run {run.number}{position}{': ' if part else ''}{part}")

    exact, failure_time = 0, 0.0
    incomplete: list[int] = []
    custom_policies: set[str] = set()
    changed_policies: set[str] = set()
    overriding: set[str] = set()
    releases: dict[int, Release] = {}
    differences: list[str] = []
    for _, group in groupby(runs, lambda run: (run.policies, run.build, run.tool, run.format)):
        same_policies = list(group)
        library = _load_library(store, same_policies[0])
        custom_policies.update(_custom_policies(library))
        overriding.update(find_overriding(library.modules, library.ours) if library.ours else ())
        changed_policies.update(() if library.release else _changed_policies(library.modules))
        chosen = [run for run in same_policies if run.number in selected]
        evaluator = _Evaluator(library, sizes)
        here = functools.partial(evaluator.evaluate, jobs=workers.jobs if workers else 0, progress=show)
        outcomes = parallel.check_runs(workers, store, chosen, evaluator.in_worker, here, show)
        with evaluator.loaded, closing(outcomes):
            for run, (match, seconds) in zip(chosen, outcomes, strict=True):
                exact += match.kind == "identical"
                incomplete += [run.number] if match.kind == "incomplete" else []
                differences += [f"run {run.number}: {difference}" for difference in match.differences]
                failure_time += seconds if run.summary.get("error") else 0
                if failure_time > MAX_FAILURE_TIME:
                    raise InvalidBundle(
                        f"Run {run.number}: its policies fail, after {failure_time:,.0f} seconds in total."
                    )
        if library.release:
            releases |= dict.fromkeys((run.number for run in same_policies), library.release)
    return Reevaluation(
        sorted(selected),
        exact,
        len(needed) - len(selected),
        sorted(later),
        sorted(custom_policies),
        sorted(changed_policies),
        incomplete,
        sorted(overriding),
        releases,
        differences,
    )


def is_later(run: Run) -> bool:
    """Return whether a run is from a later version than this one."""
    return parse_version(run.tool.get("version", "")) > parse_version(__version__)


def has_earlier_rules(tool: Mapping[str, str], build: str) -> bool:
    """Return whether a run or a register is from a version before `AGENTS_SINCE`."""
    return parse_version(tool.get("version", "")) < AGENTS_SINCE and build != package_data.build_hash()


def _runs_to_evaluate(runs: Sequence[Run]) -> Iterator[int]:
    """Yield the runs to evaluate: the first and the last of consecutive runs with the same evidence, policies and
    report.

    Between such runs only time has passed. Its effects, such as an expired waiver, occur once and are not reverted.
    """
    for _, group in groupby(runs, _content_key):
        numbers = [run.number for run in group]
        yield from dict.fromkeys((numbers[0], numbers[-1]))


def _content_key(run: Run) -> tuple[Any, ...]:
    """Return everything that is the same in runs between which only time has passed. Raises InvalidBundle for an
    inconsistent record."""
    if {run.as_of} != {run.evidence.head.get("as_of"), run.report.head.get("as_of")}:
        raise InvalidBundle(f"Run {run.number}: its record does not match its report (`as_of`).")
    evaluation = run.policies, run.tool, run.build, run.format
    return run.evidence.tree, run.report.tree, *evaluation, run.exit_code, run.regressions, run.summary, run.processes


@functools.cache
def _builtin_library() -> Library:
    """Return the policies of this version."""
    return policies.load()


def _load_library(store: Store, run: Run) -> Library:
    """Return the policies of a run, with `release` only for an earlier release. Raises InvalidBundle if they are
    damaged, or if a built-in policy was changed."""
    version = run.tool.get("version", "").partition("+")[0]
    try:
        modules = store.policies(run)
        if len(modules) > MAX_MODULES or any(len(text) > MAX_MODULE_BYTES for text in modules.values()):
            raise InvalidBundle(f"Run {run.number}: its policies exceed the maximum number or size.")
        library = policies.load_stored(modules, version)
    except MALFORMED as error:
        raise InvalidBundle(f"Run {run.number}: its policies cannot be read: {error}") from None
    changed = _changed_policies(modules)
    if changed and run.build == package_data.build_hash():
        raise InvalidBundle(
            f"Run {run.number}: its policies differ from those of the build of `auditor` in its record.",
            shorten_lines(changed),
        )
    release = library.release
    if release and release.version == version and (changed or version != __version__):
        if run.format < release.format:  # or it would get the more lenient rules of an earlier format
            raise InvalidBundle(f"Run {run.number}: its record states a format that its release does not write.")
        return replace(library, ours=frozenset(release.policies))
    return replace(library, ours=frozenset(() if changed else _builtin_library().modules), release=None)


def _custom_policies(library: Library) -> set[str]:
    """Return the policies of the organization."""
    return library.modules.keys() - (library.ours or _builtin_library().modules.keys())


def _changed_policies(modules: Mapping[str, str]) -> list[str]:
    """Return the built-in policies that differ from this build."""
    return [path for path, text in _builtin_library().modules.items() if modules.get(path) != text]


def check_contents(existing: Iterable[str], referenced: set[str], owner: str) -> None:
    """Raise InvalidBundle unless exactly the referenced paths exist. `owner` is `run` or `reading`."""
    if paths := sorted(set(existing) ^ referenced)[:SHOWN]:
        details = [f"{path} is missing" if path in referenced else f"{path} belongs to no {owner}" for path in paths]
        raise InvalidBundle(f"The contents of the run store do not match the {owner}s.", details)


def load_documents(store: Store, run: Run, sizes: Mapping[str, int]) -> tuple[Evidence, Report]:
    """Return the evidence and the report of a run. Raises InvalidBundle if they are too large, or do not match the
    record."""
    try:
        for document in (run.evidence, run.report):
            if sum(sizes[name] for name in names_in_tree(store.content(run.month, document.tree))) > MAX_FILE:
                raise InvalidBundle(f"Run {run.number}: its data is larger than {MAX_FILE >> 20:,} MiB.")
        evidence, report = store.evidence(run), store.report(run)
        if problem := next(inconsistencies(evidence, is_stored=True), ""):
            raise InvalidBundle(f"Run {run.number}: its evidence is inconsistent: {problem}")
        actual_hashes = (hash_pieces(documents.pieces(evidence)), json.sha256(report))
    except MALFORMED as error:
        raise InvalidBundle(f"Run {run.number}: its data is damaged: {error}") from None
    if run.build == package_data.build_hash():  # another build can write other members
        for name, document, actual_hash in zip(
            ("evidence", "report"), (run.evidence, run.report), actual_hashes, strict=True
        ):
            if document.sha256 != actual_hash:
                raise InvalidBundle(f"Run {run.number}: the hash of its {name} does not match its record.")
    if run.format != FORMAT and run.build == package_data.build_hash():
        raise InvalidBundle(f"Run {run.number}: its record states a format that its build does not write.")
    if run.organization.lower() != report.organization.lower():  # the record has the spelling of the store
        raise InvalidBundle(f"Run {run.number}: its record does not match its report (`organization`).")
    for name in ("as_of", "tool", "exit_code", "summary"):
        if getattr(run, name) != getattr(report, name):
            raise InvalidBundle(f"Run {run.number}: its record does not match its report (`{name}`).")
    if (run.regressions or None) != (report.regressions and report.regressions.run):
        raise InvalidBundle(f"Run {run.number}: its record does not match its report (`regressions`).")
    if (run.processes or DeclaredProcesses()) != DeclaredProcesses.of_scope(report.scope):
        raise InvalidBundle(f"Run {run.number}: its record does not match its report (`processes`).")
    return evidence, report


def _compare_reports(run: Run, old: Report, new: Report) -> _Match:
    """Compare a stored report with a new evaluation. Raises InvalidBundle if a status differs, or if this build wrote
    another report."""
    if differences := list(_different_results(old, new)):
        raise _refuse(run, differences)
    if old.regressions is not None and new.fail_for:  # it depends on earlier runs, and changes no result
        new = replace(new, regressions=old.regressions)
        new = replace(new, exit_code=verdict.decide_run(new))
    same_build = run.build == package_data.build_hash()
    # for another build, nothing has compared the hash in the record with the stored report
    expected = run.report.sha256 if same_build else json.sha256(old)
    if json.sha256(replace(new, engine=old.engine, tool=old.tool)) == expected:
        return _Match("identical")
    if same_build:
        raise InvalidBundle(f"Run {run.number}: a new evaluation gives the same statuses, but a different report.")
    return _Match("reworded")


def _refuse(run: Run, differences: list[str]) -> InvalidBundle:
    hint = f"The run was evaluated with another build of `auditor`, {run.tool.get('version', '?')}. Verify it with that build."
    return InvalidBundle(
        f"Run {run.number}: a new evaluation gives {plural(len(differences), 'different result')}.",
        shorten_lines(differences),
        "" if run.build == package_data.build_hash() else hint,
    )


def _different_results(old: Report, new: Report) -> Iterator[str]:
    """Yield each result whose status differs."""
    before, after = ({result.key: result.status for result in report.results} for report in (old, new))
    errors = {
        result.key: result.reasons[0].text for result in new.results if result.status == "error" and result.reasons
    }
    for key in sorted({*before, *after}):
        old_status, new_status = before.get(key, "missing"), after.get(key, "missing")
        if old_status != new_status:
            reason = f" ({errors[key]})" if key in errors else ""
            yield f"{key[0]}, {key[1]}, {key[2]}: {old_status} in the report, {new_status} in the new evaluation{reason}"
