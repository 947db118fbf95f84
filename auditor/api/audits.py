"""A complete audit: collect, evaluate, save the run, and send its results."""

from collections.abc import Callable, Sequence
from pathlib import Path

from msgspec.structs import replace

from auditor.analysis.scope.services import reject_wrong_services
from auditor.api import publication, recent
from auditor.api.alerts import Alerts
from auditor.api.collection import collect_project
from auditor.api.documents import read_imports
from auditor.api.evaluation import run_policies
from auditor.api.projects import load_project
from auditor.api.runtime import Runtime, as_list, current_folder
from auditor.api.store import open_history
from auditor.model.notification import Destination
from auditor.model.report import Report
from auditor.policy.evaluation import LoadedPolicies
from auditor.readers.folders import list_once
from auditor.readers.text import memo


def audit(
    folder: str | Path | None = None,
    runtime: Runtime | None = None,
    *,
    store: str | Path | None = None,
    save: bool = True,
    reuse: bool = True,
    starting_point: bool = False,
    probe: bool = False,
    imports: Sequence[str | Path] = (),
    publish: Sequence[Destination] = (),
    exit_zero: bool = False,
    with_register: bool = True,
    with_engine_hash: bool = True,
    keep_report: bool = False,
    report_files: Sequence[Path] = (),
    on_report: Callable[[Report], None] = lambda _: None,
) -> Report:
    """Evaluate a folder (default: the current one) and return the report, like `auditor audit`.

    `store`: folder or bucket of the run store (default: `store` in auditor.yaml). `save`: whether to use the store.
    `reuse`: whether to use the cache of GitHub's responses in the store.
    `starting_point`: make this run the starting point for `fail_for: regressions`, in a store that has none.
    `probe`: test whether clusters reject unsigned images.
    `imports`: SARIF files of other tools. `publish`: destinations on GitHub; with `exit_zero`, findings do not fail
    the check run. `with_register`: whether to add the months of the register of changes, which only HTML and JSON show.
    `with_engine_hash`: whether to compute the hash of the engine for a report that is neither saved nor published.
    `keep_report`: whether to keep the report in the user's cache, for `auditor explain`. `report_files`: the files that
    `on_report` writes, which do not make the kept report outdated.

    `on_report` receives the report before anything is sent, and also if saving the run fails. Raises AuditorError.
    """
    with runtime or Runtime() as run, Alerts(folder, run, store=store, save=save) as alerts:
        publication.check(publish, run)
        root = current_folder() if folder is None else Path(folder).absolute()
        imported = read_imports(as_list(imports), root)
        keeper = recent.start_keeping(folder, run, probe=probe) if keep_report else None
        with memo.share_caches(), list_once(root) as end_listing:
            project = load_project(folder, run)
            if keeper:
                keeper.watch(project.configuration)
            history = open_history(
                project, run, alerts, place=str(store or ""), save=save, reuse=reuse, starts=starting_point
            )
            if history.has_store or run.record:  # their files can be in the folder
                end_listing()
            project = history.with_previous_run()
            evidence = collect_project(
                project, run, probe=probe, cache=history.cache, store=str(store or ""), use_store=save
            )
        if not history.has_store:  # with a store, a moved folder gives a question, so that no run is missing
            reject_wrong_services(evidence)
        history.prepare(evidence)
        with LoadedPolicies(with_engine_hash=with_engine_hash or history.has_store or bool(publish)) as loaded:
            evaluated = run_policies(evidence, project.library, run, loaded=loaded)
        report = history.add(evaluated, evidence, with_register=with_register)
        report = replace(report, imported=imported)  # the saved run contains only the results of the audit
        on_report(report)
        if keeper:
            keeper.keep(evaluated, evidence, project.configuration.root, report_files)
        history.announce()
        publication.publish(report, publish, 0 if exit_zero else report.exit_code, root, run)
        history.finish()
        return report
