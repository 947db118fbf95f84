"""Start an access review, and provide the stored runs with which reviews and leavers are checked."""

import os
import re
from collections.abc import Iterator
from pathlib import Path

from auditor import config
from auditor.api.files import write_file
from auditor.api.runtime import Runtime
from auditor.api.store import lookup
from auditor.collect.access.reviews import FRESH_DAYS, explain_missing_writers, hash_access, list_entries
from auditor.collect.access.snapshots import StoredRuns, count_days
from auditor.config.baseline import quote
from auditor.errors import AuditorError, StoreError, UsageError
from auditor.model.access import AccessEntry, AccessRecord, SomeServices
from auditor.model.report import Report
from auditor.readers.text.text_cache import cache_separately
from auditor.reports.access import wording
from auditor.reports.access.listing import add_questions, list_access
from auditor.reports.common.words import one_line
from auditor.runs.store import Store
from auditor.runs.store.access import read_access
from auditor.runs.store.objects import BUCKETS
from auditor.words import and_more

_INSTRUCTIONS = """\
# For each entry, set `decision` to `keep` or `remove`, and `by` to your name. No one can review their own access.
# To remove only some services, add `services: [NAME]`. You can also add a `reason`.
# Then set `reviewed_on`, and merge this file with a pull request. Later audits check that each removal took place."""
_PLAIN_KEY = re.compile(r"(?!(?:y|n|yes|no|on|off|true|false|null)$)[a-z][\w./@-]*", re.ASCII)


def open_stored_runs(configuration: config.Configuration, runtime: Runtime, place: str, *, local: bool) -> StoredRuns:
    """Return the runs up to the time of this one. `place`: the option `--store`. `local`: do not access a bucket."""
    settings = lookup.configured_store(configuration, place)
    if settings is None and configuration.store is not None:
        return StoredRuns(error="Only the nightly workflow has the run store.", is_optional=True)
    if settings is None:
        return StoredRuns(error="There is no run store.")
    if (local or runtime.offline) and settings.place.startswith(BUCKETS):
        return StoredRuns(error="The run store is not read with `--no-store` or `--offline`.", is_optional=True)
    try:
        store = Store(settings.place)
        store.check_owner(configuration.scope.organization)
        pruned = store.pruned_months()
        runs = {run.number: run for run in store.runs() if run.month not in pruned and run.as_of <= runtime.time()}
    except StoreError as error:
        return StoredRuns(error=str(error))
    times = {run.number: run.as_of for run in sorted(runs.values(), key=lambda run: run.as_of)}
    return StoredRuns(times=times, read=cache_separately(lambda number: read_access(store, runs[number]), mebibytes=32))


def start_review(runtime: Runtime, *, store: str | None = None, run: str = "latest") -> Path:
    """Write the file for the review of a stored run beside `auditor.yaml`, and return its path. Raises AuditorError."""
    if not lookup.is_run_name(run):
        raise UsageError(f"--report {run}: a review needs a stored run.", f"Use {lookup.RUN_NAMES}.")
    opened = lookup.open_store(store, runtime)
    stored = lookup.select_run(opened, run)
    report = opened.report(stored)
    if report.access is None or not report.access.accounts:
        raise UsageError(
            f"Run {stored.number} lists no one who can change production.",
            "Save a run with a token for GitHub. To see what is missing, run `auditor doctor`.",
        )
    configuration = runtime.find_config()
    path = (configuration.parent if configuration else Path()) / config.REVIEWS_FOLDER / f"{stored.as_of[:10]}.yaml"
    if os.path.lexists(path):
        raise UsageError(f"{path} already exists.", "Complete this review, or delete the file to start again.")
    try:
        path.parent.mkdir(exist_ok=True)
    except OSError as error:
        raise AuditorError(f"{path.parent}: cannot create the folder: {error.strerror}") from None
    lines = _render(report, report.access, stored.number)
    write_file(path, [f"{line}\n".encode(errors="replace") for line in lines], is_shared=True)
    if reason := explain_missing_writers(report.access):
        runtime.warn(f"The list of run {stored.number} can lack people, so this review cannot pass. {reason}")
    if (days := count_days(stored.as_of, runtime.time())) > FRESH_DAYS:
        runtime.warn(f"Run {stored.number} is {days} days old.", "To review the current access, first save a new run.")
    return path


def _render(report: Report, record: AccessRecord, number: int) -> Iterator[str]:
    """Yield the lines of a review without decisions."""
    access = add_questions(list_access(report), report)
    yield f"# Access review of {one_line(report.organization)}: who could change production on {report.as_of[:10]}"
    yield _INSTRUCTIONS
    yield f"# To see the setting behind each permission, run `auditor access NAME --report {number}`."
    notes = [wording.CLOUD, *wording.describe_assumptions(access), *map(": ".join, wording.limits(access))]
    yield from (f"# {one_line(text)}" for text in notes)
    yield from (f"run: {number}", f'access_sha256: "{hash_access(record)}"', "reviewed_on:  # YYYY-MM-DD", "decisions:")
    described = {entry.name.lower(): entry for entry in reversed(access.entries)}
    for name in dict.fromkeys([*reversed(described), *list_entries(record)]):
        if name in described:
            yield f"  # {one_line(_describe(described[name]))}"
        yield f'  {name if _PLAIN_KEY.fullmatch(name) else quote(name)}: {{decision: "", by: ""}}'


def _describe(entry: AccessEntry) -> str:
    """Return what a reviewer must know about an entry. The state of the second factor does not belong in Git."""
    columns = {
        "alone": entry.alone, "alone (confirmed)": entry.confirmed_alone or SomeServices(),
        "possibly alone": wording.subtract(entry.possibly_alone, entry.confirmed_alone),
        "with others": wording.subtract(entry.with_others, entry.confirmed_with_others),
        "with others (confirmed)": entry.confirmed_with_others or SomeServices(),
        "possibly": entry.possible, "can change the rules": entry.changes_rules, "invited": entry.invited,
    }  # fmt: skip
    parts = [entry.type + (f" held by {', '.join(entry.holders)}" if entry.holders else "")]
    parts += [f"holds {', '.join(entry.holds)}"] if entry.holds else []
    for label, services in columns.items():
        parts += [f"{label}: {', '.join(services.names[:5])}{and_more(services.count - 5)}"] if services.count else []
    return "; ".join(parts)
