"""Determines what the validations of an ImageValidatingPolicy verify.

Supported validations are combined with `&&`. Each part calls `verifyImageSignatures` or `verifyAttestationSignatures`
for the images of one or more kinds of container and requires results above zero, or compares the content from
`extractPayload`. A part can be limited to existing kinds of container, and `filter` can select images. Variables of
the policy are replaced with their expressions. Other expressions that verify images are reported as unsupported.
"""

from collections.abc import Collection, Iterator, Mapping

from msgspec import Struct
from msgspec.structs import replace

from auditor.collectors.kubernetes.patterns.regexps import search_globs
from auditor.readers.text.cel import CelError, Term, list_names, parse

_OPEN = (("call", "has"), ("method", "startsWith"), ("method", "endsWith"), ("method", "contains"))
"""Kind and name of the conditions that accept values without listing them."""
_FUNCTIONS = {"verifyImageSignatures", "verifyAttestationSignatures", "extractPayload"}
_GLOBALS = {"images", "variables", "attestors", "attestations"}
_TRUE = Term("literal", (), value=True)
_MAX_TERMS = 400
"""Maximum size of an expression with its variables. It also limits the depth of recursion."""
CATEGORIES = ("containers", "initContainers", "ephemeralContainers")


class UnsupportedExpression(Exception):
    """Raised for invalid and unsupported expressions."""


Prefixes = tuple[str, ...] | None
"""Prefixes of the images that a filter includes. () for all images, None for an unsupported filter."""


class Verification(Struct, frozen=True):
    """A call that verifies signatures."""

    categories: frozenset[str]
    """Kinds of container whose images are verified."""
    attestation: str
    """Name of the attestation, "" for image signatures."""
    attestors: tuple[str, ...]
    """Names of the attestors."""
    needed: int
    """Number of attestors that must match. 0 if the result has no effect."""
    begins: Prefixes = ()
    """Images that are verified."""


class Payload(Struct, frozen=True):
    """A requirement for the content of an attestation."""

    categories: frozenset[str]
    attestation: str
    path: tuple[str, ...]
    values: tuple[str, ...]
    """Accepted values, () if they are not listed."""
    begins: Prefixes = ()
    patterns: tuple[str, ...] = ()
    """Further accepted values, with `*` for any text."""


type Demanded = Verification | Payload


class _Images(Struct, frozen=True):
    """The images of some kinds of container, limited by a filter."""

    categories: frozenset[str]
    begins: Prefixes = ()


def expression_requirements(expression: str, variables: Mapping[str, str] = {}) -> list[Demanded]:
    """Return the requirements of an expression, [] if it verifies nothing. `variables`: name -> expression of the
    policy's variables, in their order. Raises UnsupportedExpression."""
    if not any(mentions(expression, variables, word) for word in ("verify", "extractPayload")):
        return []
    try:
        return _term_requirements(_inline_variables(parse(expression), variables))
    except CelError as error:
        raise UnsupportedExpression(error.message) from error


def mentions(expression: str, variables: Mapping[str, str], word: str) -> bool:
    """Return whether an expression, or a variable that it may use, contains a word."""
    texts = [expression]
    for name, text in reversed(list(variables.items())):  # a variable can use only earlier ones
        if any("variables" in user and name in user for user in texts):
            texts.append(text)
    return any(word in text for text in texts)


def _inline_variables(term: Term, variables: Mapping[str, str]) -> Term:
    """Replace each `variables.NAME` with its expression. Raises CelError and UnsupportedExpression."""
    for name, text in reversed(list(variables.items())):
        reference = Term("member", (Term("name", (), "variables"),), name)
        if uses := sum(part == reference for part in term.walk()):
            value = parse(text)
            if uses * len(list(value.walk())) + len(list(term.walk())) > _MAX_TERMS:
                raise UnsupportedExpression
            term = _substitute(term, reference, value)
    if any(part.kind == "method" and len(part.parts) == 3 and part.parts[1].path in _GLOBALS for part in term.walk()):
        raise UnsupportedExpression  # the variable of a loop hides a name that the other expressions use
    return term


def unknown_names(expression: str, attestations: Collection[str]) -> Iterator[str]:
    """Return a message for each undefined function or attestation. The expression does not compile in this case."""
    used = list_names(expression)
    for name in used.calls:
        if name.startswith(("verify", "extract")) and name not in _FUNCTIONS:
            yield f"a validation calls `{name}`, which is not a function"
    for name in used.keys_of("attestations"):
        if name not in attestations:
            yield f"a validation refers to attestation `{name}`, which the policy does not define"


def _verifies(term: Term) -> bool:
    return any(part.kind == "call" and part.value in _FUNCTIONS for part in term.walk())


def _term_requirements(term: Term) -> list[Demanded]:
    if not _verifies(term):
        return []
    if term.kind == "&&":
        return [requirement for part in term.parts for requirement in _term_requirements(part)]
    if term.kind == "||" and len(term.parts) == 2 and _means_no_containers(term.parts[0]):
        return _term_requirements(term.parts[1])
    if term.kind == "choice" and _means_no_containers(Term("!", term.parts[:1])) and term.parts[2] == _TRUE:
        return _term_requirements(term.parts[1])
    if term.kind == "method" and term.value == "all" and len(term.parts) == 3 and term.parts[1].kind == "name":
        over, variable, body = term.parts
        if over.kind == "method" and over.value == "map" and len(over.parts) == 3 and over.parts[1].kind == "name":
            body, variable, over = _substitute(body, variable, over.parts[2]), over.parts[1], over.parts[0]
        return [requirement for images in _images(over) for requirement in _image_requirements(body, variable, images)]
    raise UnsupportedExpression


def _means_no_containers(term: Term) -> bool:
    """Return whether a condition is only true if a kind of container is missing."""
    if term.kind == "!" and term.parts[0].kind == "call" and term.parts[0].value == "has":
        return term.parts[0].parts[0].path.startswith(("images.", "object.spec."))
    return (
        term.kind == "=="
        and term.parts[1] == Term("literal", (), 0)
        and any(part.path.startswith("images.") for part in term.parts[0].walk())
    )


def _substitute(term: Term, name: Term, replacement: Term) -> Term:
    """Replace a name in a term."""
    if term == name:
        return replacement
    return Term(term.kind, tuple(_substitute(part, name, replacement) for part in term.parts), term.value)


def _images(term: Term) -> list[_Images]:
    """Return the images in a list, or in a sum of lists. A missing list is empty."""
    if term.kind == "+":
        by_prefix: dict[Prefixes, frozenset[str]] = {}
        for images in (part_images for part in term.parts for part_images in _images(part)):
            by_prefix[images.begins] = by_prefix.get(images.begins, frozenset()) | images.categories
        return [_Images(categories, begins) for begins, categories in by_prefix.items()]
    if term.kind == "method" and term.value == "orValue" and term.parts[1:] == (Term("list"),):
        return _images(term.parts[0])
    if term.kind == "choice" and term.parts[::2] == (Term("call", term.parts[1:2], "has"), Term("list")):
        return _images(term.parts[1])
    if term.kind == "method" and term.value == "filter" and len(term.parts) == 3 and not _verifies(term.parts[2]):
        begins = _prefixes(term.parts[2], term.parts[1])
        return [replace(images, begins=None if images.begins != () else begins) for images in _images(term.parts[0])]
    if term.kind == "member" and term.parts[0] == Term("name", (), "images"):
        return [_Images(frozenset({str(term.value)}))]
    raise UnsupportedExpression


def _prefixes(term: Term, image: Term) -> Prefixes:
    """Return the prefixes of images for which a condition is true."""
    if term.kind == "||":
        prefixes = [_prefixes(part, image) for part in term.parts]
        return None if None in prefixes else tuple(text for texts in prefixes for text in texts or ())
    if term.kind == "method" and term.value == "startsWith" and term.parts[0] == image and len(term.parts) == 2:
        text = term.parts[1].value
        return (text,) if isinstance(text, str) else None
    return None


def _image_requirements(term: Term, image: Term, images: _Images) -> list[Demanded]:
    """Return the requirements for each image."""
    if term.kind == "&&":
        return [requirement for part in term.parts for requirement in _image_requirements(part, image, images)]
    if not _verifies(term):
        return []
    if term.kind == "==" and term.parts[1] == _TRUE:
        return _image_requirements(term.parts[0], image, images)
    if term.kind == "||":
        return [_alternative_values([_image_requirements(part, image, images) for part in term.parts])]
    if patterns := _list_patterns(term):
        attestation, path = _payload(term.parts[0], image)
        return [Payload(images.categories, attestation, path, (), images.begins, patterns)]
    if term.kind == "!=" or (term.kind, term.value) in _OPEN:
        attestation, path = _payload(term.parts[0], image)
        return [Payload(images.categories, attestation, path, (), images.begins)]
    if term.kind not in {"==", "in", ">", ">="}:
        raise UnsupportedExpression
    left, right = term.parts
    if left.kind == "call" and left.value != "extractPayload":
        return [_verification(left, image, images, _minimum(term.kind, right))]
    attestation, path = _payload(left, image)
    texts = [part.value for part in (right.parts if term.kind == "in" and right.kind == "list" else (right,))]
    if term.kind not in {"==", "in"} or not texts or not all(isinstance(text, str) for text in texts):
        raise UnsupportedExpression
    return [Payload(images.categories, attestation, path, tuple(texts), images.begins)]


def _list_patterns(term: Term) -> tuple[str, ...]:
    """Return the patterns of the texts that `startsWith` or `matches` accepts, () for other terms."""
    if term.kind != "method" or len(term.parts) != 2 or term.parts[1].kind != "literal":
        return ()
    text = str(term.parts[1].value)
    if term.value == "matches":
        return tuple(search_globs(text))
    return (f"{text}*",) if term.value == "startsWith" and "*" not in text else ()


def _alternative_values(choices: list[list[Demanded]]) -> Payload:
    """Combine alternatives into one requirement that accepts several values."""
    payloads = [
        requirement
        for choice in choices
        for requirement in choice
        if len(choice) == 1 and isinstance(requirement, Payload) and (requirement.values or requirement.patterns)
    ]
    if len(payloads) != len(choices) or len({(payload.attestation, payload.path) for payload in payloads}) > 1:
        raise UnsupportedExpression
    return replace(
        payloads[0],
        values=tuple(value for payload in payloads for value in payload.values),
        patterns=tuple(pattern for payload in payloads for pattern in payload.patterns),
    )


def _minimum(operator: str, number: Term) -> int:
    if not isinstance(number.value, int) or isinstance(number.value, bool) or operator == "in":
        raise UnsupportedExpression
    return int(number.value) + (operator == ">")


def _verification(call: Term, image: Term, images: _Images, needed: int) -> Verification:
    signed = call.value == "verifyImageSignatures"
    if (
        not (signed or call.value == "verifyAttestationSignatures")
        or len(call.parts) != (2 if signed else 3)
        or call.parts[0] != image
    ):
        raise UnsupportedExpression
    attestors = call.parts[-1]
    if attestors.kind != "list":
        raise UnsupportedExpression
    return Verification(
        images.categories,
        "" if signed else _member_name(call.parts[1], "attestations"),
        tuple(_member_name(part, "attestors") for part in attestors.parts),
        needed,
        images.begins,
    )


def _member_name(term: Term, collection: str) -> str:
    if term.kind != "member" or term.parts[0] != Term("name", (), collection):
        raise UnsupportedExpression
    return str(term.value)


def _payload(term: Term, image: Term) -> tuple[str, tuple[str, ...]]:
    """Return the attestation and path of `extractPayload(image, attestations.x).a.b`."""
    path: list[str] = []
    while term.kind == "member":
        path.insert(0, str(term.value))
        term = term.parts[0]
    if term.kind != "call" or term.value != "extractPayload" or len(term.parts) != 2 or term.parts[0] != image:
        raise UnsupportedExpression
    return _member_name(term.parts[1], "attestations"), tuple(path)
