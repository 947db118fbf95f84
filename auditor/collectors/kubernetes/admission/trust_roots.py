"""Determine which Sigstore instances the trust root of an attestor contains."""

from auditor.model.facts.kubernetes import TrustRoot


def classify_root(text: str) -> tuple[TrustRoot, ...]:
    """Return the instances in the JSON of a trust root. The public root can name GitHub as a timestamp authority."""
    if "fulcio.sigstore.dev" in text:
        return ("public", "github") if "fulcio.githubapp.com" in text else ("public",)
    return ("github",) if "github" in text.lower() else ("other",)


def classify_mirror(url: str) -> tuple[TrustRoot, ...]:
    """Return the instance of a TUF repository. One at another address can be a copy of any instance."""
    known: dict[str, TrustRoot] = {"tuf-repo-cdn.sigstore.dev": "public", "tuf-repo.github.com": "github"}
    return (known.get(url.removeprefix("https://").rstrip("/"), "unread"),)
