"""The parts of `auditor init --context`: questions about signers, their key files, and the read-only role."""

from contextlib import suppress
from pathlib import Path

import click
from msgspec.structs import replace

from auditor import collectors
from auditor.api.files import write_file
from auditor.cli import common
from auditor.cli.init import dialog
from auditor.collect.clusters.proposals import ClusterProposal
from auditor.errors import UsageError


def ask_for_trust(proposal: ClusterProposal) -> ClusterProposal:
    """Return the proposal with the signers and builders that the user accepts. Raises click.Abort."""
    signers = [
        replace(each, is_accepted=dialog.ask_trust("signer", each.origin, each.signer.identity, each.signer.issuer))
        if each.is_complete
        else each
        for each in proposal.signers
    ]
    builders = [replace(each, is_accepted=dialog.ask_trust("builder", each.id)) for each in proposal.builders]
    return replace(proposal, signers=signers, builders=builders)


def write_keys(proposal: ClusterProposal, folder: Path) -> None:
    """Write the public keys of the proposed signers. Raises UsageError before it replaces another key."""
    keys = {folder / each.signer.public_key: each.key.encode() for each in proposal.signers if each.key}
    for path, key in keys.items():
        if path.exists() and (not path.is_file() or path.read_bytes() != key):
            raise UsageError(
                f"{path}: the file already exists with another key", "Rename this file, and run the command again."
            )
    for path, key in keys.items():
        with suppress(OSError):  # `write_file` then reports why it cannot write
            path.parent.mkdir(exist_ok=True)
        write_file(path, [key], is_shared=True)
        common.print_note(f"Wrote {path} with a public key that your admission policies trust.")


def print_role(proposal: ClusterProposal) -> None:
    """Print the role that an audit of a cluster needs, and what remains to decide in the file."""
    click.echo(collectors.load("kubernetes").grants(), nl=False)
    common.print_note(
        "The role above lets a scheduled audit read the cluster. To apply it, run "
        "`auditor init --kubernetes | kubectl apply -f -`."
    )
    if proposal.needs_decision:
        common.print_note(
            "The signers and builders of your admission policies are comments, because a policy cannot vouch for "
            "itself. Check them, and uncomment yours."
        )
