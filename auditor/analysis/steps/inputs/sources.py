"""Describe where code comes from, as an input of a job: an action, an image, or an address."""

import re
from collections.abc import Iterable, Iterator

from auditor.analysis.steps.context import remove_marks
from auditor.analysis.vocabulary.unknown_inputs import explain_input
from auditor.model.facts.actions import JobImage
from auditor.model.facts.inputs import Input, InputType
from auditor.model.ids import local_name
from auditor.model.place import At
from auditor.readers.text.images import split
from auditor.readers.text.references import mask_references

ADDRESS = re.compile(r"""https?://(?>\$\{\{[^{}\n]{1,200}\}\}|[^\s'"()|])++""")
BUCKETS = ("s3://", "gs://")
COMMIT = re.compile(r"[0-9a-f]{40}")
RUN_COMMIT = re.compile(r"\$\{\{ ?github\.sha ?\}\}|\$\{?(?:GITHUB_SHA|CI_COMMIT_SHA)\}?")
_OWN_REPOSITORY = re.compile(r"\$\{\{ ?github\.repository ?\}\}|\$\{?GITHUB_REPOSITORY\}?")
_ON_GITHUB = re.compile(
    r"(?:git::)?(?:\w+://)?(?:[^/@]+@)?(raw\.githubusercontent|(?:api\.|codeload\.|www\.)?github)\.com[/:](?:repos/)?"
    r"([\w.-]+/[\w.-]+?)(?:\.git)?(?:[/?](.*))?"
)
_RELEASE = re.compile(r"releases/(?:download/(.+)/[^/]+|.*)")
_REF_IN_QUERY = re.compile(r"(?:^|[?&])(?:ref|version)=([^&]+)")
_REF_IN_PATH = re.compile(r"(?:raw|blob|archive|tarball|zipball|tar\.gz|zip)/((?:refs/\w+/)?[^/]+)")
_ARCHIVE = re.compile(r"\.(?:tar\.gz|zip)$")
_LOGIN = re.compile(r"(?<=://)[^/]*@|^[\w.-]+:(?!:)[^/]*@")
_SELF = "-/-"


def describe_code(image: JobImage) -> Input:
    """Return an action, called workflow, plugin or container as an input. GitHub reads a called workflow when the run
    starts, and everything else when the job starts."""
    kind: InputType = "workflow" if image.role == "workflow" else "action"
    name = image.reference.strip()
    if image.role in {"action", "workflow"}:
        repository = "/".join(image.name.split("/")[:2])
        if image.digest:
            return Input(type=kind, name=name, origin="pinned", repository=repository, at=image.at)
        fixed = kind == "workflow"
        return Input(type=kind, name=name, origin="ref", repository=repository, ref=image.tag, fixed=fixed, at=image.at)
    return describe_registry(kind, name, image.at)


def describe_job_result(job: str, at: At, kind: InputType = "file") -> Input:
    """Return the outputs, artifacts or images of another job as an input. `job`: its ID."""
    return Input(type=kind, name=local_name(job), origin="job", source=job, fixed=True, at=at)


def describe_registry(kind: InputType, reference: str, at: At) -> Input:
    """Return an image, chart or module in a registry as an input."""
    name, _, digest = split(text := remove_marks(reference))
    if digest.startswith("sha") and "$" not in digest:  # plugins have their version after `@`
        return Input(type=kind, name=text, origin="pinned", at=at)
    return Input(type=kind, name=text, origin="registry", source=name, at=at)


def describe_address(kind: InputType, address: str, at: At) -> Input:
    """Return a URL or Git address as an input. Its name contains neither a login nor a query other than the ref."""
    inner = ADDRESS.search(address) if address.startswith("$(") else None  # this server returns the address
    text = _LOGIN.sub("", " ".join(remove_marks(inner[0] if inner else address).split()))
    path, query = text[: len(mask_references(text).partition("?")[0])], _REF_IN_QUERY.search(text)
    name, ref = (f"{path}?ref={query[1]}", query[1]) if query else (path, "")
    match = _ON_GITHUB.fullmatch(_OWN_REPOSITORY.sub(_SELF, path))
    if match is None:
        if "$" in path.split("://", 1)[-1].partition("/")[0]:
            return Input(type=kind, name=name, origin="unknown", source=explain_input("address"), at=at)
        return Input(type=kind, name=name, origin="pinned" if COMMIT.fullmatch(ref) else "download", at=at)
    repository, rest = match[2].replace(_SELF, ""), ("raw/" if match[1].startswith("raw") else "") + (match[3] or "")
    if release := _RELEASE.fullmatch(rest):
        return describe_release(kind, name, repository, release[1] or "", at)
    if rest.startswith("actions/artifacts"):
        return Input(type=kind, name=name, origin="run", repository=repository, ref="*", at=at)
    if not ref and (in_path := _REF_IN_PATH.match(rest)):
        ref = _ARCHIVE.sub("", in_path[1])
    if COMMIT.fullmatch(ref) or RUN_COMMIT.fullmatch(ref):
        return Input(type=kind, name=name, origin="pinned", repository=repository, at=at)
    return Input(type=kind, name=name, origin="ref", repository=repository, ref=name_ref(ref), at=at)


def describe_excess(kind: InputType, name: str, limit: int, at: At) -> Input:
    """Return the input that stands for everything beyond a limit. `name` is a plural."""
    return Input(
        type=kind, name=f"further {name}", origin="unknown", source=f"Only {limit} {name} are followed.", at=at
    )


def describe_release(kind: InputType, name: str, repository: str, tag: str, at: At) -> Input:
    """Return a file of a release on GitHub as an input. `tag`: "" for the latest release."""
    ref = f"tag {remove_marks(tag)}" if tag else ""
    return Input(
        type=kind, name=remove_marks(name), origin="release", repository=name_repository(repository), ref=ref, at=at
    )


def name_repository(text: str) -> str:
    """Return a repository as in `Input`."""
    return _OWN_REPOSITORY.sub("", remove_marks(text))


def name_ref(text: str) -> str:
    """Return a ref as in `Input`."""
    return "" if text == "HEAD" else text.replace("refs/heads/", "branch ").replace("refs/tags/", "tag ")


def list_layer_caches(sources: Iterable[str], at: At) -> Iterator[Input]:
    """Yield the caches in `cache-from` of an image build. A layer in them replaces the result of a build step."""
    for source in filter(None, map(str.strip, sources)):
        settings = dict(part.strip().partition("=")[::2] for part in source.split(","))
        if settings.get("type") == "gha":
            yield Input(type="cache", name="type=gha", origin="cache", at=at)
        elif settings.get("type") in {"azblob", "s3"}:
            yield Input(type="cache", name=f"type={settings['type']}", origin="storage", at=at)
        elif image := settings.get("ref", "") if "=" in mask_references(source) else source:
            yield describe_registry("cache", image, at)
