"""`auditor collect`: collect evidence without evaluating it."""

from collections.abc import Iterator
from pathlib import Path

import click
import msgspec

from auditor import api
from auditor import evidence as documents
from auditor.api.files import write_file
from auditor.cli import common, options
from auditor.errors import UsageError
from auditor.evidence.compressed import encode
from auditor.evidence.views import evidence_for_origin
from auditor.model.evidence import KINDS, Evidence
from auditor.readers.text.decode import did_you_mean
from auditor.words import plural
lazy from auditor.api.admin_files import collect_admin_file
lazy from auditor.runs.anonymize import anonymize as published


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
@options.servers
@options.probe
@options.jobs
@options.dask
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
                did_you_mean(name, KINDS) or "See the list in docs/reference/facts.md.",
            )
    evidence = api.collect(path, common.open_runtime(demo=demo), sources=source, probe=probe)
    if public:
        evidence = published(evidence)
    data = _facts(evidence, kind) if kind else documents.pieces(evidence)
    if file is None or str(file) == "-":
        common.print_document(data)
    else:
        write_file(file, data)
        read, gaps = plural(len(evidence.sources), "source"), plural(len(evidence.gaps), "gap")
        common.print_note(f"Wrote {file} with evidence from {read}, and {gaps}.")
    return 0


def _write_admin_file(folder: Path | None, file: Path | None, sources: tuple[str, ...]) -> None:
    source, data = collect_admin_file(folder, sources, common.open_runtime())
    if file is None or str(file) == "-":
        common.print_document([data])
    else:
        write_file(file, [data])
        common.print_note(
            f"Wrote {file} with the users, groups and audit log. It contains personal data, so keep it out of Git. To "
            f"use it, set `sources.{source}.admin_file`."
        )


def _facts(evidence: Evidence, kinds: tuple[str, ...]) -> Iterator[bytes]:
    """Return the facts of these types as policies receive them, by type and ID, as indented JSON."""
    document = evidence_for_origin(evidence, "")
    yield msgspec.json.format(encode({kind: dict(getattr(document, kind)) for kind in kinds}), indent=2)
    yield b"\n"
