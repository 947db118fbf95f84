"""Determine what a revision in a manifest or an address names, and therefore whether it can move."""

import re
from typing import Literal

type RevisionKind = Literal["commit", "tag", "range", "default branch", "branch", "pull request", "tag or branch"]
ANY_TAG = "tag *"
_COMMIT = re.compile(r"[0-9a-f]{7,64}")
_VERSION = re.compile(r"(?:.*[-/])?v?\d+\.\d+\.\d+[\w.+-]*|v\d+(?:\.\d+)?")
_RANGE = re.compile(r"[*^~<>|]|\.x$")
_DIGIT = re.compile(r"\d")


def classify_revision(revision: str) -> RevisionKind:
    """Return what a revision of Argo CD, Flux, kustomize or helmfile names.

    Without `refs/`, a version is a tag, and a name without a digit is a branch. Other names, such as `release-2`, are
    common for both.
    """
    if revision in {"", "HEAD"}:
        return "default branch"
    if revision.startswith("refs/heads/"):
        return "branch"
    if _RANGE.search(revision):
        return "range"
    if revision.startswith("refs/pull/"):
        return "pull request"
    if revision.startswith("refs/"):
        return "tag" if revision.startswith("refs/tags/") else "branch"
    if _VERSION.fullmatch(revision):
        return "tag"
    if _COMMIT.fullmatch(revision):
        return "commit"
    return "tag or branch" if _DIGIT.search(revision) else "branch"


def parse_revision(revision: str) -> str | None:
    """Return a revision as the ref of an input, None for a commit. A name that can be a branch counts as one."""
    match classify_revision(revision):
        case "commit":
            return None
        case "default branch":
            return ""
        case "range":
            return ANY_TAG
        case "pull request":
            return "*"
        case "tag":
            return f"tag {revision.removeprefix('refs/tags/')}"
    return f"branch {revision.removeprefix('refs/heads/')}"
