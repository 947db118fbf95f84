"""`auditor verify`: verify an evidence bundle offline."""

import textwrap
from collections.abc import Iterator
from pathlib import Path

import click

from auditor.api.files import write_file
from auditor.cli import common, options
from auditor.cli.terminal import encode_for_stdout
from auditor.errors import UsageError
from auditor.model.bundle import Check, State, Verification
from auditor.reports.common.words import one_line
from auditor.runs.bundle import keyless, signing, verifying
from auditor.runs.bundle.conclusion import state_verdict

FILE = click.Path(path_type=Path, dir_okay=False, exists=True)
WIDTH = 100
"""Width of the output."""
SIGNS: dict[State, str] = {"proven": "✓", "not proven": "–", "not checked": "?", "wrong": "✕"}
"""State of a check -> sign."""
NAMES = {"judgement": "results", "answers": "responses"}
"""Name of a check in JSON -> name in text output, if they differ."""


@click.command("verify")
@click.argument("bundle", type=click.Path(path_type=Path, readable=False))
@common.with_globals("no_progress")
@common.option("--key", type=FILE, metavar="FILE", help="Public key (PEM) of the expected signer.")
@common.option(
    "--identity", default="", metavar="NAME", help="Identity of the expected signer, for keyless signatures."
)
@common.option("--issuer", default="", metavar="URL", help="OIDC issuer of this identity.")
@common.option(
    "--sigstore", type=FILE, metavar="FILE", help="Trust configuration of a private Sigstore (default: public)."
)
@common.option("--timestamp-ca", type=FILE, metavar="FILE", help="Certificates (PEM) of trusted timestamp authorities.")
@common.option(
    "--most",
    type=common.WholeNumber(1),
    metavar="N",
    help="Maximum number of runs to evaluate again, chosen at random (default: all runs with changes).",
)
@options.jobs
@common.option(
    "--write-pages",
    type=click.Path(path_type=Path, file_okay=False),
    metavar="FOLDER",
    help="Empty folder for the pages, tables and workbooks as this build derives them.",
)
@options.text_or_json("verify")
def command(
    bundle: Path,
    key: Path | None,
    identity: str,
    issuer: str,
    sigstore: Path | None,
    timestamp_ca: Path | None,
    most: int | None,
    write_pages: Path | None,
    form: str,
) -> int:
    """Verify an evidence bundle offline.

    BUNDLE is a ZIP file that `auditor export` wrote. The command checks its hashes, its signature and the order of its
    runs. It then evaluates the evidence again and compares the results. It also rebuilds the pages, tables, workbooks
    and the register of changes to check them. The last line states what is proven and what is not.

    For runs of an earlier release, it proves the statuses, but not the messages. That release can prove them, but
    cannot read later runs. Unpack the bundle, and delete store/register and the later runs in store/runs. With that
    release, run `auditor export --store store --period FROM..TO` for the dates of its runs, and verify the new bundle.

    The exit code is 0 if the signature, the results and the pages are proven, and 1 if the bundle is invalid. Otherwise,
    it is 3, and the output names the next step.
    """

    if key and identity:
        raise UsageError("--key and --identity cannot be combined.", "Remove one of the options.")
    if issuer and not identity:
        raise UsageError("--issuer requires --identity.", "Add --identity, or remove --issuer.")
    if write_pages and write_pages.exists() and any(write_pages.iterdir()):
        raise UsageError(f"--write-pages {write_pages}: the folder is not empty.", "Specify a new or empty folder.")
    pages: dict[str, bytes] = {}
    trusted = verifying.TrustAnchors(
        key=signing.public_key(key.read_bytes(), str(key)) if key else None,
        identity=keyless.Identity(name=identity, issuer=issuer),
        sigstore=sigstore.read_bytes() if sigstore else b"",
        authorities=timestamp_ca.read_bytes() if timestamp_ca else b"",
    )
    runtime = common.open_runtime()
    with runtime.steps("Evaluating") as progress:
        verification = verifying.verify(
            bundle,
            trusted,
            most or 0,
            progress,
            on_pages=pages.update,
            workers=runtime.workers,
        )
    if write_pages:
        _write_pages(write_pages, pages)
    if form == "json":
        common.print_json(verification)
    else:
        common.print_document(f"{line}\n".encode() for line in _lines(verification))
    return verification.exit_code


def _write_pages(folder: Path, pages: dict[str, bytes]) -> None:
    """Write the derived pages, or print why there are none. Raises AuditorError."""

    for path, content in pages.items():
        try:
            (folder / path).parent.mkdir(parents=True, exist_ok=True)
        except OSError as error:
            raise UsageError(f"--write-pages {folder}: {error.strerror or error}.", "Specify another folder.") from None
        write_file(folder / path, [content])
    common.print_note(
        f"Wrote {len(pages):,} files to {folder}. Start with index.html."
        if pages
        else f"Wrote nothing to {folder}, because the pages cannot be derived from this bundle."
    )


def _lines(verification: Verification) -> Iterator[str]:
    """Yield the verdict, the checks and the conclusion."""
    yield one_line(f"{verification.file}: {state_verdict(verification)}")
    if verification.manifest:
        selection = ", ".join(verification.manifest["asked"].values())
        yield one_line(
            f"{verification.manifest['organization']}, {selection}; written by auditor {verification.manifest['tool'].get('version', '?')}"
        )
    if verification.next_step:
        yield encode_for_stdout(one_line(f"Next step: {verification.next_step}"))
    elif verification.exit_code == 0 and any(check.state == "not proven" for check in verification.checks):
        yield "A check is not proven if it can be neither confirmed nor disproved. An arrow marks the next step."
    yield ""
    for check in verification.checks:
        yield from map(encode_for_stdout, _check(check))
    yield ""
    yield encode_for_stdout(one_line(verification.conclusion))  # not wrapped, so that `tail -n 1` shows all of it


def _check(check: Check) -> Iterator[str]:
    """Yield the lines of a check: its message, details, and a hint."""
    texts = [check.said, *check.details, *([check.hint] if check.hint else [])]
    for number, text in enumerate(texts):
        head = f"{SIGNS[check.state]} {check.state:<11}  {NAMES.get(check.what, check.what):<9}  "
        indent = head if number == 0 else " " * len(head) + ("→ " if check.hint and number == len(texts) - 1 else "· ")
        yield from textwrap.wrap(
            one_line(text),
            WIDTH,
            initial_indent=indent,
            subsequent_indent=" " * (len(head) + (2 if number else 0)),
            break_long_words=False,
            break_on_hyphens=False,
        )
