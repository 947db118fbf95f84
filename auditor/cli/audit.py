"""`auditor audit`: evaluate a folder and report the findings."""

from __future__ import annotations

from pathlib import Path

import click
from msgspec.structs import replace

from auditor.api import projects as running
from auditor.api.alerts import Alerts
from auditor.api.store.default_place import note_default_register
from auditor.cli import common, importing, output, publishing, workers
from auditor.errors import StoreError
from auditor.model.run import Run


@click.command("audit")
@click.argument("path", required=False, type=click.Path(path_type=Path))
@common.with_globals("config", "color", "no_progress", "offline", "replay", "record", "as_of", "engine")
@common.option("--demo", is_flag=True, help="Evaluate the example organization.")
@running.probe_option
@workers.options
@importing.option
@common.option("--store", metavar="PLACE", help="Folder or bucket for the run (default: `store` in auditor.yaml).")
@common.option("--no-store", is_flag=True, help="Do not save this run.")
@common.option("--no-reuse", is_flag=True, help="Read and evaluate all repositories, also those that did not change.")
@publishing.option
@output.all_controls
@running.report_options
def command(
    path: Path | None,
    demo: bool,
    probe: bool,
    imports: tuple[Path, ...],
    store: str | None,
    no_store: bool,
    no_reuse: bool,
    publish: tuple[str, ...],
    everything: bool,
    formats: tuple[str, ...],
    **options: object,
) -> int:
    """Evaluate a folder and report the findings.

    PATH is the folder to evaluate (default: the current folder). Its configuration is the auditor.yaml in this folder
    or in the next parent folder of the same Git repository. You do not need a configuration to start.
    """
    is_manual = demo or no_store or bool(options.get("control"))
    with Alerts(path, store, enabled=not is_manual) as alerts:
        targets = output.parse_targets(formats)
        publishing.check(publish)
        imported = importing.read_imports(imports, common.current_folder() if path is None else path.absolute())
        library, configuration, assumed = running.demo(path) if demo else running.prepare(path)
        configuration = running.override(configuration, library, options)
        runs = cache = None
        if store or configuration.store is not None:
            from auditor.api.store import history as storing

            runs = alerts.runs = storing.open_for_run(configuration, store, no_store)
        if runs is not None:
            from auditor.api.register.copies import copy_default_register
            from auditor.runs.store.cache import StoreCache

            copy_default_register(configuration.root, runs.store, runs.store.organization)
            configuration = runs.with_previous_schedule(configuration)
            cache = None if no_reuse else StoreCache(runs.store)
        files_cache = None if common.setting("record") else cache  # a recording must contain all archives
        with common.Progress() as progress:
            evidence = running.collect(configuration, library, assumed, progress, probe=probe, cache=files_cache)
            if runs is not None:
                runs.prepare_comparison(evidence, workers.of_command())
            report = running.evaluate(evidence, library, progress, cache=cache)
            if runs is not None:
                report_hash = storing.start_hashing(report, workers.of_command())
                report = runs.with_earlier_runs(report, evidence, library)
                stored = runs.try_save(report, evidence, library, report_hash)
                alerts.prepare(report, evidence, stored if isinstance(stored, Run) else None, configuration)
                if any(target.format in {"html", "json"} for target in targets):
                    report = runs.with_register(report, configuration)
        report = replace(
            report, imported=imported
        )  # after the run was saved, which contains only the results of the audit
        output.emit(report, targets, everything=everything)
        if runs is not None:
            alerts.report()
            if isinstance(stored, Run):
                common.print_note(storing.describe_saved(stored, runs.store))
        code = running.exit_code(report, options)
        publishing.publish(report, publish, code)
        if runs is not None and isinstance(stored, Run):
            from auditor.api.register.updates import update_after_audit

            update_after_audit(runs.store, configuration)
        if runs is None and configuration.store is None and not (demo or no_store or store):
            note_default_register(configuration.root)
        if runs is not None and isinstance(stored, StoreError):
            raise stored
        return code
