"""Find out whether a commit contains another one (GitHub Docs, REST, "Compare two commits")."""

from auditor.collectors.github.api import encode_path

IS_CONTAINED = {"identical": True, "behind": True, "ahead": False, "diverged": False}
"""Status of a comparison -> whether the head of the branch contains the commit."""
UNRELATED = "No common ancestor"
"""Start of the message with status 404 if both commits exist, but share no history, as on an orphan branch."""


def build_comparison(head: str, commit: str) -> str:
    """Return the path of a comparison below its repository."""
    # Only the first page contains the changed files, whose content must not be recorded.
    return f"compare/{encode_path(head)}...{encode_path(commit)}?per_page=1&page=2"
