"""Describe an image: its tag, attestations outside of its registry, and whether it runs in a cluster."""

from auditor.model.facts.images import Image
from auditor.model.report import NOT_OBSERVED


def describe_image(image: Image) -> str:
    """Return `v1.4.0, running`, or a sentence if there is nothing else to state."""
    names = " and ".join(name.replace("sbom", "SBOM") for name in image.only_at_github)
    github = f"{names} only at GitHub (not readable by admission controllers)" if names else ""
    if image.observed and not (image.tag or github):
        return "The image runs in a cluster."
    return ", ".join(filter(None, [image.tag, github, "running" if image.observed else NOT_OBSERVED]))
