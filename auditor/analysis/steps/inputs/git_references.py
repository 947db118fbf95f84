"""Recognize the spellings of a Git reference in an argument, such as `git+URL@REF` and `github:OWNER/NAME#REF`."""

import re

from msgspec.structs import replace

from auditor.analysis.steps.context import remove_marks
from auditor.analysis.steps.inputs.sources import COMMIT, RUN_COMMIT, describe_address, name_ref
from auditor.analysis.vocabulary.unknown_inputs import explain_input
from auditor.model.facts.inputs import Input
from auditor.model.place import At
from auditor.readers.text.references import mask_references

MAX_LENGTH = 1000
_OWN_REPOSITORY = re.compile(r"\$\{\{ ?github\.repository ?\}\}|\$\{?GITHUB_REPOSITORY\b\}?")
_OWN_OWNER = re.compile(r"\$\{\{ ?github\.repository_owner ?\}\}|\$\{?GITHUB_REPOSITORY_OWNER\}?")
_LABEL = re.compile(r"^(?:--?[\w-]+=)?(?:@?[\w./,\[\]-]+ ?[@=] ?(?=git\+|git(?:hub|lab):|https?://))?")
"""An option, and the name of a package before its address."""
_URL = re.compile(r"(git\+|git::)?(?:(\w+)://(?:[^/]*@)?|(git)@)([^/:]+)(?::\d+)?[:/]([^@#?]+)(.*)")
_SHORT = re.compile(r"(github|gh|gitlab|bitbucket):([^/]+/[^/@#?]+)(.*)")
_MODULE = re.compile(r"()([a-z\d-]+(?:\.[a-z\d-]+)+)/([^@#?:]+)(@.+)")
_BARE = re.compile(r"([^\s/@#?:.~=]+/[^\s/@#?:=]+)((?:/[^\s@#?:]*)?[@#]\S+)?")
_QUERY = re.compile(r"[?&](rev|ref|tag|branch)=([^&#]+)")
_VERSION = re.compile(r"v?\d+(?:\.[\dx]+)*(?:[-+][\w.-]+)?|latest")
_MODULE_COMMIT = re.compile(r"(?:v[\w.-]+\d{14}-)?[0-9a-f]{12,40}")
_DIGEST = re.compile(r"sha(?:256|512):|\$\(|.*\.outputs\.")
"""After `OWNER/NAME@`, the digest of an image, or a value that the run computes."""
_HOSTS = {"bitbucket": "bitbucket.org", "gh": "github.com", "github": "github.com", "gitlab": "gitlab.com"}


def remove_label(word: str) -> str:
    """Return an argument without its option and without the name of its package."""
    return _LABEL.sub("", remove_marks(word)[:MAX_LENGTH], count=1)


def describe_git_reference(
    word: str, repository: str, at: At, *, has_shorthand: bool = False, is_flake: bool = False
) -> Input | None:
    """Return the Git reference in an argument, None if it is none. `repository`: that of the job. `has_shorthand`:
    `OWNER/NAME` needs no ref. `is_flake`: the text after `#` is no ref."""
    if "/" not in word and "$" not in word:
        return None
    text = _OWN_OWNER.sub(repository.partition("/")[0], _OWN_REPOSITORY.sub(repository, remove_label(word)))
    mask = mask_references(text)
    if is_flake:
        mask = mask.partition("#")[0]
    if found := _SHORT.fullmatch(mask):
        rest = text[slice(*found.span(3))]
        ref = _find_ref(f"@{rest[1:]}" if is_flake and rest.startswith("/") else rest)
        return _describe(_HOSTS[found[1]], text[slice(*found.span(2))], ref, at)
    if found := _URL.fullmatch(mask):
        host, path, rest = (text[slice(*found.span(group))] for group in (4, 5, 6))
        path = path.partition("//")[0].rstrip("/")
        is_git = found[1] or found[3] or found[2] == "git" or path.endswith(".git")
        ref = _find_ref(rest if found[1] != "git::" else "?" + rest.partition("?")[2])  # `@` precedes a folder there
        return _describe(host, path, ref, at) if is_git else None
    if mask.startswith("git+") and text[4:5] == "$":
        return _describe(text[4:], "", _find_ref(text[mask.rfind("@") :] if "@" in mask else ""), at)
    if found := _MODULE.fullmatch(mask):
        return _describe_module(found[2], text[slice(*found.span(3))], text[found.start(4) + 1 :], at)
    if (found := _BARE.fullmatch(mask)) and (found[2] or has_shorthand) and not text.startswith(("$", "-")):
        ref = _find_ref(text[found.end(1) :])
        described = _describe("github.com", text[: found.end(1)], ref, at)
        is_version = _VERSION.fullmatch(ref) and not has_shorthand
        return None if _DIGEST.match(ref) else replace(described, type="package") if is_version else described
    return None


def _find_ref(rest: str) -> str:
    """Return the ref in the text after a repository, "" for the default branch."""
    if query := dict(_QUERY.findall(rest)):
        return str(query.get("rev") or next(iter(query.values())))
    mask = mask_references(rest)
    start = min((index for mark in "@#" if (index := mask.find(mark)) >= 0), default=len(mask)) + 1
    if mask[start:].startswith("semver:"):
        return "refs/tags/*"
    if _DIGEST.match(rest[start:]) and not rest[start:].startswith("$"):
        return rest[start:]
    ends = [index for mark in "#:&?" if (index := mask.find(mark, start)) >= 0]
    end = min(ends, default=len(mask))
    return "" if "=" in mask[start:end] else rest[start:end]


def _describe_module(host: str, path: str, ref: str, at: At) -> Input | None:
    """Return a module such as `github.com/OWNER/NAME/cmd/tool@REF`."""
    is_version = bool(_VERSION.fullmatch(ref))
    if _MODULE_COMMIT.fullmatch(ref) or (host != "github.com" and (is_version or "$" in ref or _DIGEST.match(ref))):
        return None
    described = _describe(host, path, "refs/tags/*" if ref == "latest" else ref, at)
    return replace(described, type="package") if is_version or "$" in ref else described


def _describe(host: str, path: str, ref: str, at: At) -> Input:
    is_on_github = host.lower() in {"github.com", "www.github.com"}
    path = ("/".join(path.split("/")[:2]) if is_on_github else path).removesuffix(".git")
    name = path if is_on_github else f"{host}/{path}".rstrip("/")
    written = f"{name}@{ref.removeprefix('refs/tags/').removeprefix('refs/heads/')}" if ref else name
    if COMMIT.fullmatch(ref) or RUN_COMMIT.fullmatch(ref):
        return Input(type="script", name=written, origin="pinned", at=at)
    if not is_on_github:
        return describe_address("script", written, at)
    if "$" in path:
        reason = explain_input("repository")
        return Input(type="script", name=written, origin="unknown", source=reason, at=at)
    return Input(type="script", name=written, origin="ref", repository=path, ref=name_ref(ref), at=at)
