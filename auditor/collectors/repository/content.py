"""Find risk paths by the content of files. Names in `<>` stand for such a content."""

import re
from collections.abc import Callable, Iterable
from pathlib import Path

import msgspec
from msgspec import Struct

from auditor.collectors.repository.patterns import PatternError
from auditor.collectors.repository.risk_paths import Hit, find_hits, is_content
from auditor.discovery.base import ARCHIVES
from auditor.readers.git import placeholders
from auditor.readers.text import files
from auditor.readers.text.files import TERRAFORM, Unreadable

ADMISSION_POLICIES = "<admission policies>"
MAX_SIZE = 2 * 1024 * 1024
"""Larger files are not written by hand."""
_ADMISSION = re.compile(
    rb"""\bapiVersion["']?[ \t]*:[ \t]*["']?(?:(?:policies\.)?kyverno\.io|policy\.sigstore\.dev)/"""
    rb"""|\bkind["']?[ \t]*:[ \t]*["']?(?:Validating|Mutating)AdmissionPolicy"""
    rb"""|\bname["']?[ \t]*:[ \t]*["']?config-policy-controller\b"""
)
_MARKS = (b"kyverno.io/", b"sigstore.dev/", b"AdmissionPolicy", b"config-policy-controller", b"onnaisseur")
"""Each file with an admission policy contains one of these texts."""
_CONNAISSEUR = re.compile(rb"""\b(?:validators|trustRoots)["']?[ \t]*:""")
_POLICY = re.compile(rb"""\bpolicy["']?[ \t]*:""")
_COMMENT = re.compile(rb"(?m)(?:^|(?<=[ \t]))(?:#|//[ \t]).*$")
"""A comment in YAML or Terraform, until the end of the line."""


def _has_trust_policy(data: bytes) -> bool:
    from auditor.readers.text.hcl.trusts import has_trust_policy

    return has_trust_policy(data)


def _has_admission_policy(data: bytes) -> bool:
    """Return whether a manifest contains an admission policy, an exception to one, or the configuration of
    Connaisseur."""
    if not any(mark in data for mark in _MARKS):
        return False
    if data.lstrip()[:1] == b"{" and not _is_kubernetes_json(data):
        return False  # for example a report that quotes a policy
    return _ADMISSION.search(data) is not None or (
        b"onnaisseur" in data and _CONNAISSEUR.search(data) is not None and _POLICY.search(data) is not None
    )


def _is_kubernetes_json(data: bytes) -> bool:
    """Return whether the data is a Kubernetes object in JSON. Return True if it cannot be parsed."""
    try:
        return msgspec.json.decode(data, type=_Manifest).apiVersion is not msgspec.UNSET
    except msgspec.DecodeError:
        return True


class _Manifest(msgspec.Struct):
    apiVersion: object = msgspec.UNSET  # noqa: N815


CONTENTS: dict[str, tuple[tuple[str, ...], Callable[[bytes], bool]]] = {
    "<cloud trusts>": (TERRAFORM, _has_trust_policy),
    ADMISSION_POLICIES: ((".yaml", ".yml", ".json"), _has_admission_policy),
}
"""Name -> suffixes of such files, and a function that checks their text."""


class ContentHits(Struct):
    """Files with a certain content."""

    hits: list[Hit] = []
    """One for each topmost folder that contains such files, with only these files."""
    unreadable: dict[str, str] = {}
    """File -> why it could not be read."""


def find_by_content(globs: Iterable[str], paths: Iterable[str], path_hits: Iterable[Hit], root: Path) -> ContentHits:
    """Find files by the names in `<>`, except those that are already in `path_hits`, and except admission policies in an
    archive that no manifest refers to. Raises PatternError for an unknown name."""
    globs = list(globs)
    content_names = [glob for glob in globs if is_content(glob)]
    if unsupported := [glob for glob in content_names if glob not in CONTENTS]:
        raise PatternError(f"{unsupported[0]} is not one of {', '.join(CONTENTS)}")
    suffixes = tuple(suffix for glob in content_names for suffix in CONTENTS[glob][0])
    files_in_hits = {path for hit in path_hits for path in hit.files}
    paths = [path for path in paths if path.endswith(suffixes) and path not in files_in_hits]
    excluded = {
        path for hit in find_hits([glob[1:] for glob in globs if glob.startswith("!")], paths) for path in hit.files
    }
    result, prefix = ContentHits(), str(root).rstrip("/") + "/"
    names_by_path: dict[str, list[str]] = {}
    archives = set(map(_archive_of, {path[: path.rfind("/") + 1] for path in paths})) - {""}
    applied_archives: set[str] = set()
    for path in paths:
        if path in excluded:
            continue
        possible_names = [glob for glob in content_names if path.endswith(CONTENTS[glob][0])]
        try:
            data = files.read_listed(prefix + path, root=root, limit=MAX_SIZE)
        except Unreadable as error:
            if not placeholders.mark_search(error, path, "risk_path") and not _can_be_ignored(root / path):
                result.unreadable[path] = error.reason
            continue
        if archives and not _archive_of(path):
            applied_archives |= {archive for archive in archives - applied_archives if _refers_to(archive, data)}
        if matching_names := [glob for glob in possible_names if _matches_outside_comments(data, CONTENTS[glob][1])]:
            names_by_path[path] = matching_names
    if any(map(_archive_of, (*names_by_path, *result.unreadable))):  # the result for one file depends on the others
        placeholders.require("risk_path")
    for path in list(names_by_path):
        if (archive := _archive_of(path)) and archive not in applied_archives:
            names_by_path[path] = [name for name in names_by_path[path] if name != ADMISSION_POLICIES]
            if not names_by_path[path]:
                del names_by_path[path]
    for hit in find_hits(["*"], names_by_path):
        hit.patterns = sorted({glob for path in hit.files for glob in names_by_path[path]})
        result.hits.append(hit)
    return result


def _archive_of(path: str) -> str:
    """Return the outermost folder with outdated files that contains a file, "" if there is none."""
    folders = path.split("/")[:-1]
    names = [folder.lstrip("._").lower() in ARCHIVES for folder in folders]
    return "/".join(folders[: names.index(True) + 1]) if any(names) else ""


def _refers_to(archive: str, data: bytes) -> bool:
    """Return whether a manifest applies the files of an archive: it has a list entry or `path` with its name."""
    name = archive.rpartition("/")[2].encode()
    end = re.escape(name) + rb"(?m:/|[\"']?[ \t\r]*$)"
    pattern = rb"[ \t]*(?:-|path:)[^\n#]{0,300}(?<![\w-])" + end
    return bool(re.search(end, data)) and any(re.match(pattern, line) for line in data.split(b"\n") if name in line)


def _matches_outside_comments(data: bytes, has_content: Callable[[bytes], bool]) -> bool:
    """Return whether the text has the content, ignoring comments. They are removed only if necessary."""
    return has_content(data) and has_content(_COMMENT.sub(b"", data))


def _can_be_ignored(path: Path) -> bool:
    """Return whether an unreadable file is a broken or external link, or too large to be written by hand."""
    try:
        return path.is_symlink() or MAX_SIZE < path.stat().st_size != files.OMITTED_SIZE
    except OSError:
        return False
