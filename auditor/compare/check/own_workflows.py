"""Find how a change weakens the pipelines that run `auditor check` and `auditor audit`.

Each run before the change needs a run after it that is at least as strict, in any file of the repository.
"""

import posixpath
from collections.abc import Iterator
from pathlib import Path
from typing import NamedTuple

from msgspec.structs import replace

from auditor.compare.check.renames import Moves
from auditor.model.comparison import Comparison
from auditor.model.control import SEVERITIES
from auditor.model.evidence import Evidence
from auditor.model.facts.actions import AuditRun
from auditor.model.facts.pipelines import PipelineFile
from auditor.model.ids import repository_of
from auditor.readers.text.cron import NEVER

_CONTROL = "audit.check_blocks"
_MAX_GROWTH = 3
_MAX_PAUSE = 28
"""In days. GitHub keeps the record of a bypass for one month."""
_GUARDED = {
    ("check", "pull_request"): "`auditor check` for pull requests",
    ("check", "merge_group"): "`auditor check` in the merge queue",
    ("audit", "pull_request"): "`auditor audit` for pull requests",
    ("audit", "schedule"): "the scheduled `auditor audit`",
}
"""Command and event -> name of the runs that a change must keep."""
_EVALUATED = {("check", "pull_request"): _CONTROL, ("check", ""): _CONTROL}
"""The runs for which the control states why they do not block. A check that is always skipped has no event."""


class _Run(NamedTuple):
    name: str
    repository: str
    run: AuditRun
    files: list[str]
    """The pipeline file and the file with the step, relative to the root of the repository."""


def find_relaxations(
    old: Evidence, new: Evidence, moves: Moves, subfolder: Path, fail_on: str, comparison: Comparison
) -> dict[Path, list[str]]:
    """Return how each file relaxes the runs. `fail_on`: the value in `auditor.yaml` before the change."""
    found: dict[Path, list[str]] = {}
    earlier = list(_list_runs(old, subfolder))
    later = list(_list_runs(new, subfolder)) if earlier else []
    repositories = {one.repository for one in earlier}
    has_finding = comparison.exit_code == 1 and any(
        one.control == _CONTROL and one.is_regression for one in comparison.differences
    )
    findings = [one for one in _list_runs(new, subfolder, _EVALUATED) if not one.run.blocks] if has_finding else []
    for was in earlier:
        paths = [moves.files.get(path, path) for path in was.files]
        stated = [one.run for one in findings if was.run.command == "check" and one.files[:1] == paths[:1]]
        is_reported = has_finding and (was.run.command, was.run.event) == ("check", "pull_request")
        run = replace(was.run, blocks=False) if is_reported else was.run  # the finding states why it does not block
        # A repository that is named after its folder can move.
        same = [now for now in later if now.name == was.name]
        same = [now for now in same if now.repository == was.repository or now.repository not in repositories]
        candidates = [(list(_list_differences(run, now.run, fail_on)), now.files) for now in same]
        missing = [] if any(not one.event for one in stated) else ["no longer runs"]
        differences, files = min(candidates, key=lambda one: len(one[0]), default=(missing, []))
        differences = [each for each in differences if all(each != one.why for one in stated)]
        edited = [path for path in (*paths, *files) if path in moves.changed]
        for path in (edited or paths[:1]) if differences else ():
            texts = [*found.get(Path(path), ()), *(f"{was.name}: {difference}" for difference in differences)]
            found[Path(path)] = list(dict.fromkeys(texts))
    return found


def _list_runs(evidence: Evidence, subfolder: Path, names: dict[tuple[str, str], str] = _GUARDED) -> Iterator[_Run]:
    for file in evidence.pipeline_file.values():
        for run in file.audits or () if not file.refused else ():
            if name := names.get((run.command, _find_event(file, run))):
                sources = (evidence.sources[at.source] for at in (file.at, run.at))
                paths = [posixpath.normpath(subfolder / source.uri) for source in sources if source.kind == "file"]
                inside = [path for path in paths if not path.startswith(("../", "/"))]
                yield _Run(name, repository_of(file.pipeline), run, inside)


def _find_event(file: PipelineFile, run: AuditRun) -> str:
    """Return the event of a run. gocdnext keeps schedules in its settings, and they start a manual run."""
    return "schedule" if (file.product, run.event) == ("gocdnext", "manual") else run.event


def _list_differences(was: AuditRun, now: AuditRun, fail_on: str) -> Iterator[str]:
    """Yield each way in which a run is less strict than an earlier one."""
    if was.blocks and not now.blocks:
        yield now.why
    before, after = was.fail_on or fail_on, now.fail_on or fail_on
    ranks: dict[str, int] = {severity: rank for rank, severity in enumerate(SEVERITIES)}
    if before != after and ranks.get(after, len(ranks)) > ranks.get(before, 0):  # a variable can have any value
        yield f"`fail-on` changes from {before} to {after}"
    yield from (f"now has {limit}" for limit in now.limits if limit not in was.limits)
    if was.every_days and now.every_days and _is_much_rarer(was.every_days, now.every_days):
        pause = f"can pause for {now.every_days} days instead of {was.every_days}"
        yield "has a `cron` that starts no regular run" if now.every_days == NEVER else pause
    if was.action and now.action and was.action != now.action:
        yield f"uses `{now.action}` instead of `{was.action}`"


def _is_much_rarer(before: int, after: int) -> bool:
    """Return whether the pause between runs grows by more than a weekend adds to a nightly run, or beyond four weeks."""
    return after > min(_MAX_GROWTH * before, max(before, _MAX_PAUSE))
