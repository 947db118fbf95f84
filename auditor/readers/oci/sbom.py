"""Read SBOMs in the formats CycloneDX, SPDX 2 and SPDX 3: how many components they list, and which image they describe."""

import re
from collections.abc import Collection, Iterator
from typing import Any

from auditor.readers.oci.models import PredicateContent
from auditor.readers.oci.strict_json import InvalidContent, get_list, get_text, get_value, parse_object

CYCLONEDX = "https://cyclonedx.org/bom"
SPDX = "https://spdx.dev/Document"
_DIGEST = re.compile(r"(?<!blob:)sha256(?::|%3[Aa])([0-9a-f]{64})")
"""The digest of an image. After `blob:`, it is the ID of a file in git."""
_PACKAGES = frozenset({"library", "application", "framework"})


def is_sbom(predicate_type: str) -> bool:
    """Return whether this is the type of an SBOM, with or without a version."""
    return predicate_type.partition("/v")[0] in {CYCLONEDX, SPDX}


def read_sbom(predicate_type: str, predicate: Any, digests: Collection[str]) -> PredicateContent:
    """Read an SBOM. `digests` are those of the image and its platforms."""
    if predicate_type.startswith(CYCLONEDX):
        return _read_cyclonedx(predicate, digests)
    try:  # with one of its predicate types, cosign stores the document as text
        document = parse_object(predicate.encode()) if isinstance(predicate, str) else predicate
    except InvalidContent:
        document = None
    if get_list(document, "@graph"):
        return _read_spdx_3(get_list(document, "@graph"), digests)
    if get_text(document, "spdxVersion"):
        return _read_spdx_2(document, digests)
    return PredicateContent("sbom", ["it is not valid SPDX in JSON format"])


def _read_cyclonedx(predicate: Any, digests: Collection[str]) -> PredicateContent:
    if get_text(predicate, "bomFormat") != "CycloneDX":
        return PredicateContent("sbom", ["it is not valid CycloneDX"])
    components = get_list(predicate, "components")
    described = get_value(predicate, "metadata", "component")
    references = [get_text(described, item) for item in ("version", "purl", "bom-ref")]
    references += [
        f"sha256:{get_text(item, 'content')}"
        for item in get_list(described, "hashes")
        if get_text(item, "alg") == "SHA-256"
    ]
    properties = [*get_list(described, "properties"), *get_list(predicate, "metadata", "properties")]
    references += [get_text(item, "value") for item in properties]
    kinds = [item.get("type") for item in components if isinstance(item, dict)]
    packages = sum(kinds.count(kind) for kind in _PACKAGES)
    return _check_sbom(len(components), packages, references, digests)


def _read_spdx_2(document: Any, digests: Collection[str]) -> PredicateContent:
    packages = get_list(document, "packages")
    described_ids = {get_text(item) for item in get_list(document, "documentDescribes")} | {
        get_text(item, "relatedSpdxElement")
        for item in get_list(document, "relationships")
        if get_text(item, "relationshipType") == "DESCRIBES"
    }
    roots = [item for item in packages if get_text(item, "SPDXID") in described_ids]
    references = [reference for item in roots for reference in _list_package_references(item)]
    return _check_sbom(len(packages) - len(roots), len(packages) - len(roots), references, digests)


def _list_package_references(package: Any) -> Iterator[str]:
    """Yield the texts of an SPDX 2 package that can contain the digest of an image."""
    yield get_text(package, "versionInfo")
    for item in get_list(package, "checksums"):
        if get_text(item, "algorithm") == "SHA256":
            yield f"sha256:{get_text(item, 'checksumValue')}"
    for item in get_list(package, "externalRefs"):
        yield get_text(item, "referenceLocator")


def _read_spdx_3(graph: list[Any], digests: Collection[str]) -> PredicateContent:
    """Read the elements of an SPDX 3 document."""
    elements = {get_text(item, "spdxId"): item for item in graph}
    roots = _find_roots(graph)
    kinds = [_get_type(item) for identity, item in elements.items() if identity not in roots]
    packages = sum(kind.endswith("Package") for kind in kinds)
    references = [reference for root in roots for reference in _list_element_references(elements.get(root))]
    return _check_sbom(packages + kinds.count("software_File"), packages, references, digests)


def _get_type(element: Any) -> str:
    return get_text(element, "type") or get_text(element, "@type")


def _find_roots(graph: list[Any]) -> dict[str, None]:
    """Return the IDs of the elements that the document describes. They can be SBOMs, which describe others."""
    described: dict[str, list[Any]] = {}
    for item in graph:
        described.setdefault(get_text(item, "spdxId"), []).extend(get_list(item, "rootElement"))
        if get_text(item, "relationshipType") == "describes":
            described.setdefault(get_text(item, "from"), []).extend(get_list(item, "to"))
    roots: dict[str, None] = {}
    remaining = [get_text(item, "spdxId") for item in graph if _get_type(item) == "SpdxDocument"]
    while remaining:
        for root in map(get_text, described.pop(remaining.pop(), [])):
            roots[root] = None
            remaining.append(root)
    return roots


def _list_element_references(element: Any) -> Iterator[str]:
    """Yield the texts of an SPDX 3 element that can contain the digest of an image."""
    yield get_text(element, "software_packageVersion")
    yield get_text(element, "software_packageUrl")
    for item in get_list(element, "verifiedUsing"):
        if get_text(item, "algorithm") == "sha256" and _get_type(item) == "Hash":
            yield f"sha256:{get_text(item, 'hashValue')}"
    for item in get_list(element, "externalIdentifier"):
        yield get_text(item, "identifier")


def _check_sbom(components: int, packages: int, references: list[str], digests: Collection[str]) -> PredicateContent:
    """Check an SBOM. `references` are texts that can contain the digest of the described image."""
    described = list(
        dict.fromkeys(f"sha256:{digest}" for reference in references for digest in _DIGEST.findall(reference))
    )
    matching = [digest for digest in described if digest in digests]
    problems = []
    if not components:
        problems.append("it lists no components")
    elif not packages:
        problems.append("none of its components is a package")
    if not described:
        problems.append("it does not specify which image it describes")
    elif not matching:
        problems.append(f"it describes another image: {described[0]}")
    return PredicateContent("sbom", problems, components=components, described=(matching or described or [""])[0])
