"""Recognize commands that read a digest from a registry, and return the image that they look up."""

import itertools
import re

from auditor.analysis.steps import options
from auditor.readers.text.references import mask_references
from auditor.readers.text.word_lists import WordLists

_LOOKUPS = WordLists(__file__, "registry_lookups.yaml").mapping("lookups")
_CLOUD_REGISTRY = re.compile(
    r"gcloud (?:artifacts docker|container) images describe |aws ecr (?:describe-images|batch-get-image) "
    r"|az acr (?:repository show|manifest show-metadata) "
)
_CLOUD_OPTIONS = frozenset({"--repository-name", "--image-ids", "--image", "-t", "--name", "-n"})
_ENGINES = frozenset({"docker", "podman", "nerdctl"})
_IMAGE_ID = re.compile(r"\.(?:Id|ID|Labels)\b|\.config\.digest|\bimages (?:\S+ )?(?:-q|--quiet)\b")


def program_name(words: list[str]) -> str:
    """Return the name of the program in a command."""
    return words[0].rsplit("/", 1)[-1] if words else ""


def reads_registry(words: list[str]) -> bool:
    """Return whether a command reads a digest from a registry."""
    name = program_name(words)
    if name in {"curl", "wget"}:
        return bool(_requested_manifest(words))
    if name in {"gcloud", "aws", "az"}:
        return _CLOUD_REGISTRY.match(" ".join([name, *words[1:6]])) is not None
    return name in _LOOKUPS and not set(_LOOKUPS[name].split()).isdisjoint(words[1:4])


def is_push(words: list[str]) -> bool:
    """Return whether a command pushes an image and prints its digest."""
    return program_name(words) in _ENGINES and "push" in words[1:3]


def is_local(words: list[str]) -> bool:
    """Return whether a command prints what the machine pushed or pulled. Other jobs cannot change this digest."""
    return program_name(words) in _ENGINES and (is_push(words) or not {"imagetools", "manifest"} & set(words[1:3]))


def selects_image_id(pipe: str) -> bool:
    """Return whether a pipe prints the ID or a label of an image's configuration, which no registry accepts as a digest."""
    return _IMAGE_ID.search(pipe) is not None and "RepoDigests" not in pipe


def requested_image(words: list[str]) -> str:
    """Return the image reference that a command looks up, "" if it is unknown. If the command contains the registry
    separately, the reference starts with `*/`."""
    name = program_name(words)
    if name in {"curl", "wget"}:
        return _requested_manifest(words)
    if name in {"aws", "az"}:
        arguments = options.parse(words[1:], _CLOUD_OPTIONS)
        if name == "az":
            return f"*/{arguments.last('--name', '-n', '--image', '-t')}"
        key, _, value = arguments.last("--image-ids").partition("=")
        return f"*/{arguments.last('--repository-name')}{'@' if key == 'imageDigest' else ':'}{value}"
    references = [
        word
        for previous, word in itertools.pairwise(words[1:])
        if not word.startswith(("-", "{{", "'{{", '"{{', "."))
        and previous not in {"--project", "--platform"}
        and ("/" in mask_references(word) or ":" in mask_references(word) or word.startswith("$"))
    ]
    return references[-1].strip("'\"") if references else ""


def _requested_manifest(words: list[str]) -> str:
    """Return the image reference of a request for a manifest (`https://HOST/v2/NAME/manifests/TAG`), "" for other
    requests."""
    for word in words[1:]:
        scheme, separator, address = word.strip("'\"").partition("://")
        host, v2, path = address.partition("/v2/")
        name, manifests, tag = path.rpartition("/manifests/")
        if separator and v2 and manifests and scheme in {"https", "http"} and tag:
            is_digest = tag.startswith("sha256:") or "DIGEST" in tag.upper()
            return f"{host}/{name}{'@' if is_digest else ':'}{tag}"
    return ""
