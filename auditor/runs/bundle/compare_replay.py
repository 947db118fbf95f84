"""Compare the evidence in a bundle with the recorded API responses. Facts that were changed after the audit do not
match them.

If several runs have the same responses, only the last one is compared, so that a year of runs can be verified quickly.
"""

import contextlib
import functools
import os
import random
import sys
import tempfile
import time
from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from itertools import islice
from pathlib import Path

import msgspec

from auditor import evidence as documents
from auditor import package_data, programs
from auditor.model.bundle import Check
from auditor.model.facts.hosting import Change
from auditor.model.run import ResponseReference, Run, Tree
from auditor.readers.http.response_store import ResponseStore
from auditor.runs.bundle import parallel, reevaluate
from auditor.runs.bundle.archive import MAX_FILE, MAX_FILES, NOT_CHECKED_HERE, InvalidBundle
from auditor.runs.bundle.replay import ANSWERS, EARLIER_RULES, EVIDENCE, FILES, PROVING_RUNS, servers
from auditor.runs.bundle.replay_differences import ReplayResult
from auditor.runs.store import Store
from auditor.runs.store.references import names_in_index
from auditor.words import plural, shorten_lines
from auditor.workers import Workers

WHAT = "answers"
"""Name of the check in the output."""
TIMEOUT = 300.0
"""Seconds for one run."""
MEMORY = 4 << 30
"""Maximum memory for one run in bytes."""
MAX_CONFIGURATION_FILES = 100
"""Maximum number of files in the configuration."""
_REPLAY = "import sys; sys.path[:] = sys.argv[2:]; from auditor.runs.bundle.replay import main; main(sys.argv[1])"
"""Program of the separate process."""
CHANGED = "a response changed during the audit"
_HINT = "Ask the organization whether the evidence or the responses were changed after the audit."
_OUTAGE_HINT = "A failed request leaves no response to compare. Rely on the runs before and after the outage."
type Replay = Callable[[Path], ReplayResult]


def replay_in_subprocess(folder: Path) -> ReplayResult:
    """Replay the responses in a folder in a separate process, with limits for time and memory."""
    command = [sys.executable, "-I", "-c", _REPLAY, str(folder), *filter(None, sys.path)]
    limits = programs.Limits(seconds=TIMEOUT, memory=MEMORY)
    try:
        process = programs.run(command, limits, environment=programs.bare_environment(folder), folder=folder)
    except programs.TimedOut:
        return ReplayResult(error=f"the comparison did not finish within {TIMEOUT:g} seconds")
    except programs.ProgramError as error:
        return ReplayResult(error=f"the comparison failed: {error}")
    try:
        return msgspec.json.decode(process.stdout, type=ReplayResult)
    except msgspec.MsgspecError:
        return ReplayResult(error=f"the comparison failed with exit code {process.code}")


def check(
    store: Store,
    runs: Sequence[Run],
    sizes: Mapping[str, int],
    most: int,
    progress: Callable[[str], None],
    replay: Replay = replay_in_subprocess,
    *,
    workers: Workers | None = None,
    evaluated: Collection[int] = (),
    proving: Sequence[Run] = (),
) -> Check:
    """Return whether the recorded responses give the facts in the evidence. Raises InvalidBundle if this build
    evaluated the run and the facts differ.

    `sizes`, `most` and `workers` are the same as in `reevaluate.check`. `evaluated` contains the numbers of the runs
    that it accepted. `proving` contains the runs that prove approvals by deleted accounts, which are always compared.
    """
    supported = [run for run in runs if not reevaluate.is_later(run)]
    last_by_responses = {run.answers: run for run in supported if run.answers}
    without_responses = [run for run in supported if not run.answers and _uses_servers(store, run)]
    distinct = sorted(last_by_responses.values(), key=lambda run: run.number)
    selected = random.SystemRandom().sample(distinct, most) if 0 < most < len(distinct) else distinct
    results: dict[int, ReplayResult] = {}
    failure_time = 0.0
    proving = [run for run in proving if run.answers and not reevaluate.is_later(run)]
    selected = sorted({run.number: run for run in (*selected, *proving)}.values(), key=lambda run: run.number)
    changes = {run.number: list(reevaluate.load_documents(store, run, sizes)[0].change.values()) for run in proving}
    replay_run = functools.partial(_replay_run, sizes=sizes, evaluated=evaluated, replay=replay, changes=changes)
    outcomes = parallel.check_runs(
        workers, store, selected, replay_run, replay_run, lambda run: progress(f"run {run.number}")
    )
    with contextlib.closing(outcomes):
        for run, (result, seconds) in zip(selected, outcomes, strict=True):
            results[run.number] = result
            if result.unexplained and _has_changed_responses(store, run):
                results[run.number] = msgspec.structs.replace(result, not_compared=[*result.not_compared, CHANGED])
            elif result.unexplained and run.build == package_data.build_hash():
                message = f"Run {run.number}: its evidence does not match the recorded responses."
                raise InvalidBundle(message, shorten_lines(result.examples, total=result.differing), _HINT)
            failure_time += seconds if result.error else 0
            if failure_time > reevaluate.MAX_FAILURE_TIME:
                break
    if not results and not without_responses:
        return _nothing_to_compare(len(runs) - len(supported))
    left = {run.number for run in (*distinct, *proving)} - results.keys()
    same_responses = len({run.number for run in supported} - left - results.keys()) - len(without_responses)
    summary = _summarize(results, same_responses, len(left), len(without_responses), len(runs) - len(supported))
    notes = _describe_earlier_rules([run for run in selected if run.number in results])
    return msgspec.structs.replace(summary, details=[*summary.details, *notes])


def _describe_earlier_rules(runs: Sequence[Run]) -> list[str]:
    """Return a note if runs were compared with weaker rules. Nothing proves the version in the record of a run."""
    numbers = [run.number for run in runs if reevaluate.has_earlier_rules(run.tool, run.build)]
    if not numbers:
        return []
    note = (
        f"The signer declares a version before 1.1 for {plural(len(numbers), 'run')}, most recently for run "
        f"{max(numbers)}. These versions count approvals on GitHub by a second account, or by the requester of an agent."
    )
    return [note]


def _nothing_to_compare(later: int) -> Check:
    """Return the check for runs without responses. `later` is the number of runs from later versions."""
    if later:
        return Check.not_proven(
            WHAT, "The responses were not compared, because the runs are from a later version of `auditor`."
        )
    return Check.proven(WHAT, "All evidence comes from files. There are no responses to compare.")


def _summarize(results: Mapping[int, ReplayResult], same: int, left: int, without: int, later: int) -> Check:
    """Return the check for all runs. `same` is the number of runs with the same responses as another one, or without
    any."""
    details = [f"run {number}: {text}" for number, result in results.items() for text in _explain_unproven(result)]
    details += [f"{plural(without, 'run')} without recorded responses"] if without else []
    details += [f"{plural(later, 'run')} from a later version of `auditor`"] if later else []
    details += [f"{plural(left, 'run')} not compared"] if left else []
    completed = [result for result in results.values() if not result.error]
    differing = sum(result.differing for result in completed)
    subject = f"The recorded responses of {plural(len(completed), 'run')}"
    if not completed:
        message = "The recorded responses cannot be compared with the evidence"
    elif differing:
        message = f"{subject} differ from the evidence in {plural(differing, 'value')}"
    else:
        message = f"{subject} match the evidence ({plural(sum(result.facts for result in completed), 'fact')})"
    message += f". {plural(same, 'other run')} had the same responses, or none." if same else "."
    if reasons := dict.fromkeys(result.not_checked for result in results.values() if result.not_checked):
        said = f"{message} {' '.join(reasons)} {NOT_CHECKED_HERE}."
        return Check(what=WHAT, state="not checked", said=said, details=shorten_lines(details), needs_command=True)
    if not details:
        return Check.proven(WHAT, message)
    is_suspicious = any(result.unexplained or (result.differing and not result.has_outage) for result in completed)
    hint = _HINT if is_suspicious else _OUTAGE_HINT if any(map(_lacks_responses, completed)) else ""
    return Check.not_proven(WHAT, message, details=shorten_lines(details), hint=hint)


def _lacks_responses(result: ReplayResult) -> bool:
    """Return whether a failed request can be the reason why a run is not proven."""
    return result.has_outage and bool(result.differing or result.not_compared)


def _explain_unproven(result: ReplayResult) -> Iterator[str]:
    """Yield the reasons why the evidence of a run is not proven."""
    if result.error:
        yield result.error
    if _lacks_responses(result):
        yield "a request to a server failed in this run, so its responses are incomplete"
    yield from shorten_lines(result.examples, total=result.differing)
    if result.not_compared:
        yield f"a part was not compared: {'; '.join(shorten_lines(result.not_compared))}"


def _uses_servers(store: Store, run: Run) -> bool:
    """Return whether a run evaluated data from servers."""
    try:
        tree = msgspec.json.decode(store.content(run.month, run.evidence.tree), type=Tree)
        members = msgspec.json.decode(store.content(run.month, tree.members[""]))
        assessable = members["assessable"]
        return any(not servers(aspect).isdisjoint(names) for aspect, names in assessable.items())
    except reevaluate.MALFORMED as error:
        raise InvalidBundle(f"Run {run.number}: its data is damaged: {error}") from None


def _has_changed_responses(store: Store, run: Run) -> bool:
    """Return whether a server returned different responses to the same request. Facts can then be based on an earlier
    response."""
    groups = store.contents(run.month, names_in_index(store.content(run.month, run.answers)))
    return any(
        response.changed
        for data in groups
        for response in msgspec.json.decode(data, type=dict[str, ResponseReference]).values()
    )


def _replay_run(
    store: Store,
    run: Run,
    *,
    sizes: Mapping[str, int],
    evaluated: Collection[int],
    replay: Replay,
    changes: Mapping[int, list[Change]],
) -> tuple[ReplayResult, float]:
    """Replay a run in a separate folder. Return the result and the seconds that this took. Raises InvalidBundle if the
    recorded data is damaged. `changes`: number of each proving run in the bundle -> its changes."""
    if not run.configuration:
        return ReplayResult(error="it was saved without its configuration"), 0.0
    start = time.monotonic()
    with tempfile.TemporaryDirectory(prefix="auditor-verify-") as name:
        folder = Path(name).resolve()
        evidence = store.evidence(run) if run.number in evaluated else reevaluate.load_documents(store, run, sizes)[0]
        with (folder / EVIDENCE).open("wb") as file:
            file.writelines(documents.pieces(evidence))
        if numbers := [number for number in run.proving_runs or () if number < run.number]:
            (folder / PROVING_RUNS).write_bytes(msgspec.json.encode({each: changes.get(each) for each in numbers}))
        if reevaluate.has_earlier_rules(run.tool, run.build):
            (folder / EARLIER_RULES).touch()
        try:
            _write_files(folder / FILES, store.configuration(run))
            _write_responses(ResponseStore(folder / ANSWERS, now=run.as_of), store, run)
        except reevaluate.MALFORMED as error:
            raise InvalidBundle(f"Run {run.number}: its recorded responses cannot be read: {error}") from None
        return replay(folder), time.monotonic() - start


def _write_files(folder: Path, texts: Mapping[str, str]) -> None:
    """Write files to a folder. Paths outside of it are ignored."""
    folder.mkdir()
    for name, text in islice(texts.items(), MAX_CONFIGURATION_FILES):
        path = Path(os.path.normpath(folder / name))
        if folder in path.parents:
            with contextlib.suppress(OSError, ValueError):  # the replay reports the file as missing
                path.parent.mkdir(parents=True, exist_ok=True)
                path.write_bytes(text.encode())


def _write_responses(target: ResponseStore, store: Store, run: Run) -> None:
    """Write the recorded responses for a replay. Raises InvalidBundle if they exceed the maximum size."""
    size = 0
    for number, response in enumerate(store.answers(run), 1):
        size += len(response.body)
        if number > MAX_FILES or size > MAX_FILE:
            raise InvalidBundle(f"Run {run.number}: its recorded responses exceed the maximum size.")
        target.save(response)
