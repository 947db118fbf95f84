"""Parse image references: `[registry/]repository[:tag][@algorithm:hex]`.

The grammar is that of the distribution project, with the defaults of Docker Hub.
"""

import re
import string

from msgspec import Struct

from auditor.readers.text.references import mask_references
from auditor.readers.text.text_cache import cache_by_arguments, cache_by_text

DEFAULT_REGISTRY = "docker.io"
_HUB_NAMES = frozenset({"docker.io", "index.docker.io", "registry-1.docker.io", "registry.hub.docker.com"})
_DIGEST = re.compile(r"sha256:[0-9a-f]{64}|sha512:[0-9a-f]{128}")
_TAG = re.compile(r"\w[\w.-]{0,127}", re.ASCII)
_REPOSITORY = re.compile(r"[a-z0-9]++(?:(?:[./]|__?|-++)[a-z0-9]++)*+")
"""Lower-case letters and digits, separated by one `/` or `.`, one or two `_`, or any number of `-`."""
_FULL_DIGEST = re.compile(r"(sha256:[0-9a-f]{12})[0-9a-f]{52}")
_ACCOUNT_REGISTRY = re.compile(r"\.dkr\.ecr\.|-docker\.pkg\.dev$|\.azurecr\.io$|\.ocir\.io$")
"""Registries that belong to one customer of a cloud provider."""
_MIN_PREFIX = 4
"""Shorter names are compared as a whole, not by their beginning."""
_WORD = re.compile(r"[a-z0-9]+")
_GENERIC_WORDS = frozenset(
    (
        *("ag", "ai", "app", "apps", "cloud", "co", "code", "com", "corp", "data", "dev", "devops", "docker", "eng"),
        *("engineering", "ghcr", "github", "gitlab", "gmbh", "group", "home", "hq", "images", "inc", "infra", "io"),
        *("k8s", "kube", "lab", "labs", "llc", "ltd", "open", "operations", "ops", "org", "oss", "platform", "project"),
        *("public", "quay", "registry", "software", "systems", "team", "tech", "the"),
    )
)
"""Words in the names of owners, accounts and registries that identify no organization."""
_HOST = frozenset(string.ascii_letters + string.digits + ".-")
CLOUD_REGISTRIES = {"aws": (".amazonaws.com",), "azure": (".azurecr.io",), "gcp": ("gcr.io", ".pkg.dev")}
"""Cloud -> the endings of the hosts of its registries."""


class NotAnImage(ValueError):
    """The text is not a valid image reference. `reason` is a clause."""

    def __init__(self, reason: str) -> None:
        super().__init__(reason)
        self.reason = reason


class Image(Struct, frozen=True):
    """A parsed image reference."""

    registry: str
    """Never empty: `docker.io` by default."""
    repository: str
    """Includes the `library/` of official images on Docker Hub."""
    tag: str
    """"" if the reference has none."""
    digest: str
    """Includes the algorithm. "" if the reference has none."""

    @property
    def name(self) -> str:
        """Registry and repository, separated by `/`."""
        return f"{self.registry}/{self.repository}"

    def __str__(self) -> str:
        return self.name + (f":{self.tag}" if self.tag else "") + (f"@{self.digest}" if self.digest else "")


def parse(text: str) -> Image:
    """Parse an image reference. Raises NotAnImage."""
    if len(text) > 1024:
        raise NotAnImage("longer than 1024 characters")
    name, tag, digest = _split_reference(text)
    if digest is not None and not is_digest(digest):
        raise NotAnImage("the text after `@` is not a digest")
    if tag is not None and not is_tag(tag):
        raise NotAnImage("the text after `:` is not a valid tag")
    registry, repository = _split_registry(name)
    if not _REPOSITORY.fullmatch(repository):
        raise NotAnImage("invalid repository name" if repository else "empty")
    return Image(registry, repository, tag or "", digest or "")


@cache_by_text
def split(text: str) -> tuple[str, str, str]:
    """Return (name, tag, digest) as written, without validation. Missing parts are "".

    The parts may contain variables or wildcards. The prefixes `docker://` and `oci://` are removed.
    """
    name, tag, digest = _split_reference(text.strip().removeprefix("docker://").removeprefix("oci://"))
    return name, tag or "", digest or ""


def _split_reference(text: str) -> tuple[str, str | None, str | None]:
    """Split a reference at `:` and `@`, ignoring those inside `${...}`. A part is None if its separator is missing."""
    mask, digest = mask_references(text), None
    separator = mask.find("@")
    if separator >= 0:
        text, mask, digest = text[:separator], mask[:separator], text[separator + 1 :]
    colon = mask.find(":", mask.rfind("/") + 1)
    return (text, None, digest) if colon < 0 else (text[:colon], text[colon + 1 :], digest)


def tag_and_digest(text: str) -> tuple[str, str]:
    """Return (tag, digest) of a reference. Both are "" if the reference is invalid, because such an image cannot be run
    by digest."""
    try:
        image = parse(text)
    except NotAnImage:
        return "", ""
    return image.tag, image.digest


@cache_by_arguments
def is_first_party(text: str, owner: str) -> bool | None:
    """Return whether an image seems to be published by the owner of a repository, judging by its name. None if unknown.

    `owner` is the first part of OWNER/NAME, or "" if unknown. Without it, only official images of Docker Hub (False)
    and images in the registry of a cloud account (True) can be recognized.
    """
    try:
        image = parse(text)
    except NotAnImage:
        return None
    if image.name.startswith(f"{DEFAULT_REGISTRY}/library/"):
        return False
    if _ACCOUNT_REGISTRY.search(image.registry):
        return True
    if not owner:
        return None
    *accounts, name = image.repository.split("/")
    labels = [label for label in image.registry.partition(":")[0].split(".")[:-1] if label not in _GENERIC_WORDS]
    if any(_resembles_owner(part, owner) for part in (*labels, *(accounts or [name]))):
        return True
    return _begins_with(_normalize_name(name), _normalize_name(owner))


def _resembles_owner(part: str, owner: str) -> bool:
    """Return whether a part of a host or path is a spelling of the owner, such as `acme-prod` for `Acme-Inc`."""
    name, owner_name = _normalize_name(part), _normalize_name(owner)
    if _begins_with(name, owner_name) or (name not in _GENERIC_WORDS and _begins_with(owner_name, name)):
        return True
    words = [word for word in _WORD.findall(owner.lower()) if word not in _GENERIC_WORDS]
    return len("".join(words)) >= _MIN_PREFIX and set(words) <= set(_WORD.findall(part))


def _begins_with(name: str, prefix: str) -> bool:
    return name == prefix or (len(prefix) >= _MIN_PREFIX and name.startswith(prefix))


def _normalize_name(name: str) -> str:
    """Remove the differences between the spellings of a name: letter case, `-` and `_`."""
    return name.lower().replace("-", "").replace("_", "")


def is_digest(text: str) -> bool:
    """Return whether the text is `sha256:` or `sha512:` and the right number of lower-case hexadecimal digits."""
    return _DIGEST.fullmatch(text) is not None


def is_tag(text: str) -> bool:
    """Return whether the text is a valid tag: at most 128 characters, not beginning with `.` or `-`."""
    return _TAG.fullmatch(text) is not None


def _split_registry(name: str) -> tuple[str, str]:
    """Split a name into registry and repository. The first component is a registry if it contains `.` or `:`, or is
    `localhost`."""
    first, slash, rest = name.partition("/")
    if not slash or not ("." in first or ":" in first or first == "localhost"):
        return DEFAULT_REGISTRY, name if slash else _add_library(name)
    host, colon, port = first.partition(":")
    if not _HOST.issuperset(host) or not host or (colon and not port.isdecimal()):
        raise NotAnImage("invalid registry name")
    if first.lower() in _HUB_NAMES:
        return DEFAULT_REGISTRY, rest if "/" in rest else _add_library(rest)
    return first.lower(), rest


def _add_library(name: str) -> str:
    return f"library/{name}" if name else ""


def shorten_digests(text: str) -> str:
    """Shorten each SHA-256 digest in a text to its first 12 digits."""
    return _FULL_DIGEST.sub(r"\1…", text)
