"""Record the steps that delete from a registry. Signatures and attestations are versions of the image's package."""

import re

from auditor.analysis.steps import options
from auditor.analysis.steps.context import JobContext
from auditor.model.facts.actions import ProofRisk
from auditor.model.place import At
from auditor.readers.shell.state import Command

_CLIENTS = {
    **dict.fromkeys(("cosign", "crane", "gcrane", "oras", "regctl", "skopeo"), ""),
    "aws": "ecr",
    "az": "acr",
    "gcloud": "images",
}
"""Program -> its subcommand for registries."""
_VERBS = frozenset({"batch-delete-image", "clean", "delete", "gc", "rm"})
_PACKAGE_OPTIONS = ("--image", "--repository", "--repository-name")


def record_deleting_command(command: Command, context: JobContext) -> None:
    """Record a client of a registry that deletes."""
    if command.name not in _CLIENTS or _VERBS.isdisjoint(command.words[1:6]):
        return
    if _CLIENTS[command.name] in ("", *command.words[1:6]):
        arguments = options.parse(command.words[1:], frozenset(_PACKAGE_OPTIONS))
        images = (word for word in arguments.positional if "/" in word)
        record_deletion(arguments.last(*_PACKAGE_OPTIONS) or next(images, ""), command.at, context)


def record_deletion(image: str, at: At, context: JobContext) -> None:
    """Record a deletion from the package of an image, which is the last part of its name."""
    name = re.split("[:@]", image.rpartition("/")[2])[0]
    context.actions.proof_risks.append(ProofRisk(of="deletion", name="" if "$" in name else name, at=at))
