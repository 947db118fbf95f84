"""Find the repository and commit that a dependency in SLSA provenance refers to."""

import re
from typing import Any

from msgspec import Struct

from auditor.readers.git.remotes import remote_name
from auditor.readers.oci.strict_json import get_text

_URL = re.compile(r"([a-z][a-z0-9+.-]*://[^/]*/|[^/:]+:(?!\d+/)|[^/]+/)(.*)", re.IGNORECASE | re.DOTALL)
"""The part of a repository URL before its path, and the path: `https://HOST/`, `USER@HOST:` or `HOST/`."""
_PACKAGE_URL = re.compile(r"pkg:(github|gitlab|bitbucket)/(.+)")
_HOSTS = {"github": "github.com", "gitlab": "gitlab.com", "bitbucket": "bitbucket.org"}
"""Type of a package URL -> host of its repositories."""
_SHORT_COMMIT, _LONG_COMMIT = re.compile(r"[0-9a-f]{40}"), re.compile(r"[0-9a-f]{64}")


class Dependency(Struct, frozen=True):
    """A commit that was an input of a build."""

    commit: str
    repository: str
    """The repository as HOST/OWNER/NAME, or "" if the provenance does not name it."""
    name: str = ""
    """The role of the dependency, if the build system sets one."""
    is_git: bool = True
    """Whether this certainly is a commit. Otherwise, it can be the SHA-1 hash of a file."""


def normalize_repository(uri: str) -> str:
    """Convert the URL of a repository to HOST/OWNER/NAME in lower case, without its branch or commit."""
    uri = uri.strip().removeprefix("git+")
    if package := _PACKAGE_URL.fullmatch(uri):
        uri = f"https://{_HOSTS[package[1]]}/{package[2]}"
    match = _URL.fullmatch(uri)
    if match is None or uri.startswith("pkg:"):
        return ""
    start, path = match[1], re.split("[@#?]", match[2])[0].rstrip("/")
    if name := remote_name(start + path):
        return name.lower()
    host = start.rpartition("://")[2].rpartition("@")[2].rstrip("/:")
    return f"{host}/{path.removesuffix('.git')}".lower().rstrip("/") if host else ""


def read_dependency(item: Any) -> Dependency | None:
    """Read an entry of `resolvedDependencies` or `materials`. Return None if it is no commit."""
    uri, name = get_text(item, "uri"), get_text(item, "name")
    if not uri and ("://" in name or re.match(r"[^/:]+@[^/:]+:", name)):
        uri = name  # as Witness names it
    is_git_url = uri.startswith(("git+", "git:", "git@", "ssh:")) or ".git" in uri
    commits = {key: get_text(item, "digest", key) for key in ("gitCommit", "sha1", "sha256")}
    for key, commit in commits.items():
        is_long = _LONG_COMMIT.fullmatch(commit) and (key == "gitCommit" or (key == "sha256" and is_git_url))
        # GitLab also stores SHA-1 commits as `sha256`
        if is_long or _SHORT_COMMIT.fullmatch(commit):
            is_git = is_git_url or key != "sha1"
            return Dependency(commit, normalize_repository(uri), name, is_git)
    return None
