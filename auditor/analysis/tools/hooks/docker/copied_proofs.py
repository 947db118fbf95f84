"""Determine which signatures and attestations a command copies together with an image."""

from msgspec import UNSET, UnsetType

from auditor.analysis.steps.options import Options
from auditor.model.facts.actions import SignatureFormat


def list_copied_formats(program: str, arguments: Options) -> list[SignatureFormat] | UnsetType:
    """Return the formats that crane, gcrane, regctl, oras or skopeo copies. Bundles are referrers, and legacy proofs
    are tags."""
    if any(word.startswith("$") and "/" not in word for word in arguments.positional[1:-2]):
        return UNSET  # a variable can contain options
    is_recursive = arguments.is_on("-r", "--recursive")
    formats: list[SignatureFormat] = []
    if (program == "oras" and is_recursive) or arguments.is_on("--referrers"):
        formats += ["bundle", "notation"]
    has_all_tags = arguments.verb == "sync" or arguments.is_on("--digest-tags", "--all-tags")
    has_all_tags |= (program == "gcrane" and is_recursive) or (program == "crane" and arguments.is_on("-a"))
    if has_all_tags or any(word.endswith((".sig", ".att")) or "triangulate" in word for word in arguments.positional):
        formats.append("legacy")
    return formats
