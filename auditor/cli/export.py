"""`auditor export`: write an evidence bundle that an assessor can verify."""

import shlex
from pathlib import Path

import click

from auditor import api
from auditor.cli import common, options
from auditor.words import plural
lazy from auditor.runs.bundle import example_key

FILE = click.Path(path_type=Path, dir_okay=False, exists=True)


@click.command("export")
@click.argument("evidence", required=False, type=click.Path(path_type=Path, readable=False))
@common.with_globals("config", "no_progress", "offline", "replay", "record", "engine")
@common.option("--demo", is_flag=True, help="Export the example organization, signed with an example key.")
@options.store
@options.servers
@common.option("--framework", default="soc2", metavar="NAME", help="Compliance framework (default: soc2).")
@common.option(
    "--period", metavar="FROM..TO", help="Audit period, such as 2026-07-01..2026-09-30 (default: everything)."
)
@common.option(
    "--sample",
    type=common.WholeNumber(1),
    metavar="N",
    help="Sample size for changes, and for each control's other events (default: no sample).",
)
@common.option("--seed", type=int, default=1, metavar="N", help="Seed of the sample (default: 1).")
@common.option("--pseudonyms", is_flag=True, help="Replace names of people, and omit texts that could contain them.")
@common.option(
    "-o", "--output", "target", default="evidence.zip", metavar="FILE", help="Bundle to write (default: evidence.zip)."
)
@common.option("--sign-key", type=FILE, metavar="FILE", help="Private key (PEM) to sign the bundle with.")
@common.option(
    "--sign-command",
    metavar="COMMAND",
    help="Command that signs stdin and prints the signature.",
)
@common.option("--key", type=FILE, metavar="FILE", help="Public key (PEM) for --sign-command.")
@common.option("--sign-keyless", is_flag=True, help="Sign with the identity of this GitHub Actions or GitLab CI job.")
@common.option(
    "--sigstore", type=FILE, metavar="FILE", help="Trust configuration of a private Sigstore (default: public)."
)
@common.option("--timestamp-url", metavar="URL", help="Timestamp authority (RFC 3161) to use (default: none).")
def command(
    evidence: Path | None,
    demo: bool,
    store: str | None,
    framework: str,
    period: str | None,
    sample: int | None,
    seed: int,
    pseudonyms: bool,
    target: str,
    timestamp_url: str | None,
    sign_key: Path | None,
    sign_command: str | None,
    key: Path | None,
    sign_keyless: bool,
    sigstore: Path | None,
) -> int:
    """Write an evidence bundle for an assessor.

    The ZIP file contains the runs and the register of changes in the run store, and a report for the assessor. Sign
    it, because `auditor verify` accepts only a signed bundle.

    The bundle uses the auditor.yaml of the last official run, in any folder, unless you select another file with -c. For a
    personal store, it uses your working copy.

    EVIDENCE is a file that `auditor collect` wrote. If you specify EVIDENCE, the bundle contains the results for this
    file instead of the stored runs. With --context, it contains a new audit of this cluster.
    """
    signing = api.Signing(
        private_key=sign_key, command=sign_command or "", public_key=key, keyless=sign_keyless, sigstore=sigstore
    )
    bundle = api.export(
        common.print_document if target == "-" else target,
        common.open_runtime(demo=demo),
        store=store,
        evidence=evidence,
        framework=framework,
        period=period or "",
        sample=sample or 0,
        seed=seed,
        pseudonyms=pseudonyms,
        signing=signing,
        timestamp_url=timestamp_url or "",
    )
    if target != "-":
        changes = f" and a register of {plural(bundle.changes, 'change')}" if bundle.changes is not None else ""
        unsigned = "" if bundle.is_signed else " The bundle is not signed."
        common.print_note(f"Wrote {target} with {plural(bundle.runs, 'run')}{changes}.{unsigned}")
        for line in bundle.summary:
            common.print_note(line)
        if sign_key or sign_command:
            common.print_note(f"To verify the bundle, run `auditor verify {shlex.quote(target)} --key PUBLIC_KEY`.")
        elif demo and not sign_keyless:
            words = shlex.join(["auditor", "verify", target, "--key", str(example_key.public_key_file())])
            common.print_note(f"The bundle is signed with an example key. To verify the bundle, run `{words}`.")
        elif not bundle.is_signed:
            common.print_note("`auditor verify` accepts only a signed bundle. To sign it, add --sign-key KEY.")
    return 0
