"""`auditor collect`: collect evidence without evaluating it."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path

import click
import msgspec

from auditor import config
from auditor import evidence as documents
from auditor.api import projects as running
from auditor.cli import common, output, workers
from auditor.collect.runner import Task, create_tasks
from auditor.errors import UsageError
from auditor.evidence.compressed import encode
from auditor.evidence.views import evidence_for_origin
from auditor.model.evidence import KINDS, Evidence
from auditor.readers.text import times
from auditor.readers.text.decode import did_you_mean
from auditor.reports.common.words import plural

_URL_HINT = "Add `sources: {gocdnext: {url: https://HOST}}` to auditor.yaml, and use `--source gocdnext`."


@click.command("collect")
@click.argument("path", required=False, type=click.Path(path_type=Path))
@common.with_globals("config", "no_progress", "offline", "replay", "record", "as_of")
@common.option(
    "-o", "--output", "file", metavar="FILE", type=click.Path(path_type=Path), help="Evidence file (default: stdout)."
)
@common.option("--source", multiple=True, metavar="NAME", help="Source to read (default: all); can be repeated.")
@common.option("--kind", multiple=True, metavar="KIND", help="Fact type to print (default: all); can be repeated.")
@common.option(
    "--public",
    is_flag=True,
    help="Omit names of people, and quotes from files and responses.",
)
@common.option(
    "--admin-only",
    is_flag=True,
    help="Write only the users, groups and audit log of gocdnext, for `sources.gocdnext.admin_file`.",
)
@running.probe_option
@workers.options
@common.option("--demo", is_flag=True, help="Collect the evidence of the example organization.")
def command(
    path: Path | None,
    file: Path | None,
    source: tuple[str, ...],
    kind: tuple[str, ...],
    public: bool,
    admin_only: bool,
    probe: bool,
    demo: bool,
) -> int:
    """Collect evidence without evaluating it.

    PATH is the folder to read (default: the current folder). To evaluate the evidence, run `auditor evaluate`. With
    --kind, the output is the data that policies receive as `input.KIND`.
    """
    if admin_only:
        others = {"--kind": kind, "--public": public, "--probe": probe, "--demo": demo}
        others |= {f"--{name}": common.setting(name) for name in ("offline", "replay")}
        if other := next((name for name, value in others.items() if value), ""):
            raise UsageError(f"--admin-only cannot be combined with {other}.", f"Remove {other}.")
        _write_admin_file(path, file, source)
        return 0
    for name in kind:
        if name not in KINDS:
            raise UsageError(
                f"--kind {name}: there is no such fact type",
                did_you_mean(name, KINDS) or "See the list in docs/facts.md.",
            )
    library, configuration, assumed = running.demo(path) if demo else running.prepare(path)
    with common.Progress() as progress:
        evidence = running.collect(configuration, library, assumed, progress, source, probe=probe)
    if public:
        from auditor.runs.anonymize import anonymize as published

        evidence = published(evidence)
    data = _facts(evidence, kind) if kind else documents.pieces(evidence)
    if file is None or str(file) == "-":
        common.print_document(data)
    else:
        output.write(file, data)
        read, gaps = plural(len(evidence.sources), "source"), plural(len(evidence.gaps), "gap")
        common.print_note(f"Wrote {file} with evidence from {read}, and {gaps}.")
    return 0


def _write_admin_file(folder: Path | None, file: Path | None, sources: tuple[str, ...]) -> None:
    """Write the responses that only an administrator can read. It needs no checkout. Raises UsageError."""
    from auditor.evidence.context import CollectContext

    as_of = common.as_of()
    if times.parse_time(as_of) > times.parse_time(times.now()):
        raise UsageError(f"--admin-only: the audit log cannot be read until {as_of}.", "Remove --as-of.")
    start = common.current_folder() if folder is None else running.folder_to_audit(folder)
    path = config.find(start, common.setting("config"))
    if path is None:
        raise UsageError("--admin-only: there is no auditor.yaml with the URL of the server.", _URL_HINT)
    configuration = config.load(path)
    task = _find_admin_task(create_tasks(configuration, sources), path, as_of)
    assert task.collector.collect_admin_file is not None
    context = CollectContext(configuration.root, as_of, configuration.scope, answers=common.response_store())
    data = task.collector.collect_admin_file(task.options, context)
    if file is None or str(file) == "-":
        common.print_document(iter([data]))
    else:
        output.write(file, [data], private=True)
        common.print_note(
            f"Wrote {file} with the users, groups and audit log. It contains personal data, so keep it out of Git. To "
            f"use it, set `sources.{task.name}.admin_file`."
        )


def _find_admin_task(tasks: list[Task], path: Path, as_of: str) -> Task:
    """Return the task of the only server, with the longest audit period. Raises UsageError."""
    servers = [task for task in tasks if task.reads_server and task.collector.collect_admin_file is not None]
    urls = sorted({task.options.url.rstrip("/") for task in servers})
    if not urls:
        raise UsageError(f"--admin-only: the selected sources in {path} contain no gocdnext server.", _URL_HINT)
    if len(urls) > 1:
        raise UsageError(
            f"--admin-only: {path} contains several gocdnext servers: {', '.join(urls)}.",
            "Write a configuration for each server, and select it with --config.",
        )
    return min(servers, key=lambda task: task.options.period(as_of).start)


def _facts(evidence: Evidence, kinds: tuple[str, ...]) -> Iterator[bytes]:
    """Return the facts of these types as policies receive them, by type and ID, as indented JSON."""
    document = evidence_for_origin(evidence, "")
    yield msgspec.json.format(encode({kind: dict(getattr(document, kind)) for kind in kinds}), indent=2)
    yield b"\n"
