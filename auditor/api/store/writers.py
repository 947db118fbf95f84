"""Decide whether an audit may change its run store. Only official runs change the team's store.

The team's store is that of `store.place` or of the generated workflow, or one with official runs. Any other is personal.
"""

import functools
from contextlib import closing
from pathlib import Path

from auditor.api.runtime import Runtime
from auditor.api.store import lookup
from auditor.api.store.first_run import absolute_location
from auditor.api.store.raw_settings import read_store_place
from auditor.collect.runner import create_tasks
from auditor.collectors.github import read_recent_heads
from auditor.config import Configuration, list_rule_files
from auditor.errors import StoreError, UsageError
from auditor.evidence.context import CollectContext
from auditor.model.evidence import Evidence
from auditor.model.run import READINGS_FILE, Provenance
from auditor.readers import ci_environment
from auditor.readers.folders import walk
from auditor.readers.git.checkout import RecentHeads, find_default_branch
from auditor.readers.git.commits import Commits
from auditor.readers.text.files import Unreadable, git_root
from auditor.runs.store import Store
from auditor.runs.store.objects import BUCKETS
from auditor.runs.store.origin import (
    Audited,
    KnownCommits,
    Objection,
    decide_official,
    is_same_reader,
    list_audited_commits,
    select_official,
)


class StoreWriter:
    """This audit as a writer of a store."""

    def __init__(self, store: Store, configuration: Configuration, runtime: Runtime) -> None:
        """Raises StoreError."""
        self._configuration, self._runtime = configuration, runtime
        try:
            runs = store.runs()
        except StoreError:  # the comparison with the earlier runs reports the damaged record
            runs = list(filter(None, [store.latest_run()]))
        official = select_official(runs)
        self._is_team_store = bool(official) or _is_team_place(store.objects.name, configuration)
        self._last = runs[-1].provenance if runs else None
        commits = list(list_audited_commits(official))
        # GitHub is read only once, at the start, because a push during a long audit must not discard its run.
        self._known = KnownCommits(commits, functools.cache(self._read_heads))

    def decide(self, evidence: Evidence | None = None) -> tuple[Provenance, Objection | None]:
        """Return who or what runs this audit, and why it must not change the store. With the evidence, the decision
        also covers the audited files."""
        audited = describe_audit(self._configuration, evidence)
        provenance, objection = decide_official(audited, self._runtime.responses, self._known)
        if objection is None or not self._is_team_store:
            return provenance, None
        if not objection.is_fault and _is_same_writer(self._last, provenance):
            hint = f"{objection.hint} If this audit is not meant to be saved, add --no-store."
            objection = Objection(f"{objection.reason}. The same account or job saved the last run", hint)
        return provenance, objection

    def _read_heads(self, remote: str, commit: str) -> RecentHeads | None:
        configuration, runtime = self._configuration, self._runtime
        if runtime.offline or runtime.is_replay:
            return None
        # With a context of its own, a failed request gives the evidence no gap.
        context = CollectContext(configuration.root, runtime.time(), configuration.scope)
        servers = (task.options for task in create_tasks(configuration) if task.name == "github")
        return next(filter(None, (read_recent_heads(server, context, remote, commit) for server in servers)), None)


def _is_team_place(place: str, configuration: Configuration) -> bool:
    """Return whether a store is that of `store.place` or of the generated workflow. Raises StoreError."""
    configured = lookup.configured_store(configuration, None)
    if configured is not None and absolute_location(configured.place).rstrip("/") == absolute_location(place):
        return True
    return ci_environment.is_runs_artifact(place)


def _is_same_writer(earlier: Provenance | None, current: Provenance) -> bool:
    """Return whether two audits have the same schedule, or the same account of a machine, as those of a cron job do."""
    if earlier is None:
        return False
    if ci_environment.is_scheduled_job():  # a schedule can keep a branch that is no longer the default one
        return is_same_reader(earlier, current)
    # In a CI system, `person` is a login there, and the jobs of all branches share one account.
    first, second = (each.account if each.system else each.person for each in (earlier, current))
    return bool(first) and first == second


def is_unmerged_bucket(place: str, configuration: Configuration) -> bool:
    """Return whether `store.place` is a bucket that only this checkout names. It could belong to anyone."""
    top = git_root(configuration.root)
    if not place.startswith(BUCKETS) or top is None or configuration.path is None:
        return False
    if decide_official(Audited(configuration.root, [configuration.path]))[1] is None:
        return False
    path = configuration.root.resolve().relative_to(top.resolve()) / configuration.path.name
    try:
        with closing(Commits(top)) as commits:
            merged = commits.files(find_default_branch(top)[1]).get(path.as_posix())
            return merged is None or read_store_place(commits.content(merged.id), configuration.root) != place
    except Unreadable:
        return True


def describe_audit(configuration: Configuration, evidence: Evidence | None = None) -> Audited:
    """Return the files that decide the results. Before there is evidence, these are only the rules of the audit."""
    rules = [*list_rule_files(configuration), configuration.root / READINGS_FILE]
    rules += [policy for folder in configuration.policies for policy in folder.rglob("*.rego")]
    sources = evidence.sources.values() if evidence is not None else ()
    files = [
        configuration.root / each.uri for each in sources if each.kind in {"file", "configuration"} and each.sha256
    ]
    # Helm reads the whole folder of a chart, but only the files with facts are sources.
    files += [
        path for chart in files if chart.name == "Chart.yaml" for path in walk(chart.parent) if isinstance(path, Path)
    ]
    return Audited(configuration.root, rules, files, configuration.scope.production.branches)


def refuse_public_workflow() -> None:
    """Raise UsageError in a workflow of a public repository, which would publish what its token can read."""
    if ci_environment.is_public_workflow():
        raise UsageError(
            "The audit did not start, because it uses a run store, and anyone can read the logs and artifacts of this public repository.",
            "Move the workflow and auditor.yaml to a private repository. To publish a report on purpose, add --no-store.",
        )
