"""Decide whether an audit may change its run store. Only official runs change the team's store."""

from contextlib import closing
from pathlib import Path

from auditor.api.store import lookup
from auditor.api.store.first_run import absolute_location
from auditor.api.store.raw_settings import read_store_place
from auditor.config import Configuration, list_rule_files
from auditor.errors import StoreError, UsageError
from auditor.model.evidence import Evidence
from auditor.model.run import READINGS_FILE
from auditor.readers import ci_environment
from auditor.readers.folders import walk
from auditor.readers.git.checkout import find_default_branch
from auditor.readers.git.commits import Commits
from auditor.readers.text.files import Unreadable, git_root
from auditor.runs.store import Store
from auditor.runs.store.objects import BUCKETS
from auditor.runs.store.origin import Audited, decide_official, select_official


def is_team_store(store: Store, configuration: Configuration) -> bool:
    """Return whether a store is that of `store.place` or of the generated workflow, or has official runs. Any other
    store is personal. Raises StoreError."""
    place, configured = store.objects.name, lookup.configured_store(configuration, None)
    if configured is not None and absolute_location(configured.place).rstrip("/") == absolute_location(place):
        return True
    if ci_environment.is_runs_artifact(place):
        return True
    try:
        runs = store.runs()
    except StoreError:  # the comparison with the earlier runs reports the damaged record
        runs = list(filter(None, [store.latest_run()]))
    return bool(select_official(runs))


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
