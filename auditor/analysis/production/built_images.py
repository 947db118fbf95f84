"""Find the names of the images that scripts, Compose files and skaffold build."""

import re
from collections.abc import Iterator

from auditor.readers.text.images import split
from auditor.readers.text.yaml import TextError, parse

_SCRIPT = re.compile(r"(?i)makefile|justfile|jenkinsfile.*|taskfile\.ya?ml|\.gitlab-ci\.yml|.*\.(?:sh|mk)")
_DECLARATION = re.compile(r"(?:(?:docker-)?compose(?:[.-].*)?|skaffold)\.ya?ml")
_BUILD = re.compile(
    r"\b(?:docker|podman|buildah|nerdctl) (?:(?:image )?push|(?:buildx )?(?:build|bud)\b[^\n;&|]{0,400}? (?:-t|--tag))"
    r"[ =]+[\"']?([^\s\"']{1,300})"
)
_ASSIGNMENT = re.compile(r"(?m)^[ \t]{0,40}(?:export )?(\w{1,60}) ?(?:[?:]?=|:) ?[\"']?([^\s\"']{1,300})")
_VARIABLE = re.compile(r"\$[({]?(\w+)[)}]?")


def may_build_images(name: str) -> bool:
    """Return whether a file with this name may build images."""
    return bool(_SCRIPT.fullmatch(name) or _DECLARATION.fullmatch(name))


def images_built_by(name: str, data: bytes) -> Iterator[str]:
    """Yield the references of the images that a file builds. They can contain variables."""
    if _DECLARATION.fullmatch(name):
        yield from _declared_images(data)
        return
    text = data.decode(errors="replace").replace("\\\n", " ")
    references = _BUILD.findall(text)
    values = dict(_ASSIGNMENT.findall(text)) if references else {}
    for reference in references:
        yield _expand(_expand(reference, values), values)


def _expand(text: str, values: dict[str, str]) -> str:
    return _VARIABLE.sub(lambda match: values.get(match[1], match[0]), text)


def _declared_images(data: bytes) -> Iterator[str]:
    try:
        documents = parse(data)
    except TextError:
        return
    for document in documents:
        services = [service for _, service in document.pairs("services") if service.get("build") is not None]
        yield from (node.text_at("image") for node in (*services, *document.children("build", "artifacts")))


def name_pattern(reference: str) -> str:
    """Return the name of an image, or `*/NAME` if a variable sets its registry or account. "" if a variable sets
    `NAME`, or if the image has no account."""
    account, _, name = split(reference)[0].rpartition("/")
    if not account or not name or set(name) & set("$*{}()"):
        return ""
    return f"*/{name}" if set(account) & set("${") else f"{account}/{name}"
