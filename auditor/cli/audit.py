"""`auditor audit`: evaluate a folder and report the findings."""

from pathlib import Path
from typing import Any

import click

from auditor import api
from auditor.api.alerts import Alerts
from auditor.cli import common, options, output
from auditor.model.notification import Destination


@click.command("audit", epilog=options.EXIT_CODES)
@click.argument("path", required=False, type=click.Path(path_type=Path))
@common.with_globals("config", "color", "no_progress", "offline", "replay", "record", "as_of", "engine")
@common.option("--demo", is_flag=True, help="Evaluate the example organization.")
@options.servers
@options.probe
@options.jobs
@options.dask
@common.option(
    "--import",
    "imports",
    multiple=True,
    metavar="FILE",
    type=click.Path(path_type=Path),
    help="SARIF file of another tool, such as zizmor, whose findings the report also shows; can be repeated.",
)
@common.option(
    "--store",
    metavar="PLACE",
    help="Folder or bucket for the run (default: `store` in auditor.yaml, where only a job on the default branch saves).",
)
@common.option("--no-store", is_flag=True, help="Do not save this run, or compare it with earlier ones.")
@common.option("--no-reuse", is_flag=True, help="Do not use the cache of GitHub's responses in the run store.")
@common.option(
    "--starting-point",
    is_flag=True,
    help="With `fail_for: regressions`, tolerate the current problems in later runs. Use it once for each run store.",
)
@options.publish
@options.all_findings
@options.report_formats
@options.verdict
def command(
    path: Path | None,
    demo: bool,
    probe: bool,
    imports: tuple[Path, ...],
    store: str | None,
    no_store: bool,
    no_reuse: bool,
    starting_point: bool,
    publish: tuple[Destination, ...],
    everything: bool,
    formats: tuple[str, ...],
    exit_zero: bool,
    **selection: Any,
) -> int:
    """Evaluate a folder and report the findings.

    PATH is the folder to evaluate (default: the current folder). Its configuration is the auditor.yaml in this folder
    or in the closest parent folder of the same Git repository. You do not need a configuration to start.

    With --context, the audit also reads a running cluster. It then needs no checkout.
    """
    runtime = common.open_runtime(demo=demo, **selection)
    with Alerts(path, runtime, store=store, save=not no_store):  # a scheduled job also reports a wrong option
        targets = output.parse_targets(formats)
    report = api.audit(
        path,
        runtime,
        store=store,
        save=not no_store,
        reuse=not no_reuse,
        starting_point=starting_point,
        probe=probe,
        imports=imports,
        publish=publish,
        exit_zero=exit_zero,
        with_register=any(target.format in {"html", "json"} for target in targets),
        with_engine_hash=not output.is_first_screen(targets, everything=everything),
        keep_report=True,
        report_files=[target.file for target in targets if target.file],
        on_report=lambda report: output.emit(report, targets, everything=everything),
    )
    return 0 if exit_zero else report.exit_code
