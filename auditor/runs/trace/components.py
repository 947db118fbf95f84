"""Find the images that contain a component, by their signed SBOMs.

The SBOMs are among the recorded responses of the audit, and are identified by the hash in the ID of their fact.
"""

from collections.abc import Iterator
from typing import Any

from auditor.model.evidence import Evidence
from auditor.model.facts.images import Image
from auditor.readers.http.response_store import ResponseStore
from auditor.readers.oci.strict_json import InvalidContent, decode_base64, get_list, get_text, get_value, parse_object
from auditor.runs.trace.image_page import REGISTRY_HINT
from auditor.runs.trace.images import short_name
from auditor.runs.trace.page import Page, Section, Statement
from auditor.words import plural

UNAVAILABLE_HINT = (
    "Run the command without --evidence, or with --replay and the responses that were recorded with the evidence."
)
SBOM_HINT = "Add an SBOM from a trusted signer (`auditor explain attestations.running_images_attested`)."
type Component = tuple[str, str]
"""Name and version."""


class SbomUnavailable(Exception):
    """An SBOM that is not available."""


def find_component(evidence: Evidence, answers: ResponseStore, wanted: str) -> Page:
    """Return the images that contain a component with `wanted` in its name, those that do not, and those without an
    SBOM."""
    containing: list[Statement] = []
    not_containing: list[Statement] = []
    unknown: list[Statement] = []
    for identity, image in evidence.image.items():
        digest = image.digest or ""
        try:
            by_digest = _components_by_digest(evidence, answers, identity, image)
        except SbomUnavailable:
            unknown.append(
                Statement(
                    text=f"{short_name(image)}: its SBOM is not available",
                    state="unknown",
                    fix=UNAVAILABLE_HINT,
                    place=digest,
                )
            )
            continue
        matches = sorted(
            {
                component
                for components in by_digest.values()
                for component in components
                if wanted.lower() in component[0].lower()
            }
        )
        if matches:
            versions = ", ".join(" ".join(filter(None, component)) for component in matches)
            containing.append(Statement(text=f"{short_name(image)}: {versions}", place=digest))
        missing = (
            []
            if image.digest in by_digest
            else [platform.platform for platform in image.platforms if platform.digest not in by_digest]
        )
        if missing or not by_digest:
            platforms = f" for {', '.join(missing)}" if by_digest else ""
            message = f"{short_name(image)}: it has no valid SBOM{platforms}"
            unknown.append(Statement(text=message, state="unknown", fix=SBOM_HINT, place=digest))
        elif not matches:
            not_containing.append(Statement(text=short_name(image), place=digest))
    gaps = [gap for gap in evidence.gaps if gap.kind == "image"]
    unknown += [Statement(text=f"More images: {gap.reason}", state="unknown", fix=gap.hint) for gap in gaps]
    if not evidence.image and not gaps:
        unknown.append(Statement(text="No registry was read", state="unknown", fix=REGISTRY_HINT))
    no_matches = [] if containing else [Statement(text=f"No SBOM contains a component with `{wanted}` in its name")]
    sections = [Section("Contain it", containing + no_matches)]
    sections += [Section("Do not contain it", not_containing)] if not_containing else []
    sections += [Section("Unknown", unknown)] if unknown else []
    return Page(name=f"{wanted} in {plural(len(evidence.image), 'image')}", as_of=evidence.as_of, sections=sections)


def _components_by_digest(
    evidence: Evidence, answers: ResponseStore, identity: str, image: Image
) -> dict[str, list[Component]]:
    """Return the components in the trusted SBOMs of an image, by the digest that each SBOM describes. Raises
    SbomUnavailable."""
    components: dict[str, list[Component]] = {}
    for name, attestation in evidence.image_attestation.items():
        if (
            attestation.image == identity
            and attestation.verified
            and attestation.signer
            and attestation.predicate == "sbom"
            and not attestation.problems
        ):
            components.setdefault(attestation.on, []).extend(
                _read_sbom(answers, image.repository, name.rpartition("/")[2])
            )
    return components


def _read_sbom(answers: ResponseStore, repository: str, content: str) -> list[Component]:
    """Return the components of the SBOM whose envelope has this hash. Its signature was verified during the audit.
    Raises SbomUnavailable."""
    host, _, name = repository.partition("/")
    recorded = ResponseStore(answers.folder, replay=True)  # the hash identifies the content, whichever run recorded it
    response = recorded.find(f"GET {host}/v2/{name}/blobs/sha256:{content}")
    if response is None or response.sha256 != content:
        raise SbomUnavailable
    try:
        document = parse_object(response.body)
        payload = get_value(document, "dsseEnvelope", "payload") or get_value(document, "payload")
        predicate = get_value(parse_object(decode_base64(payload, url_safe=True)), "predicate")
        return list(_list_components(parse_object(predicate.encode()) if isinstance(predicate, str) else predicate))
    except InvalidContent:
        raise SbomUnavailable from None


def _list_components(bom: Any) -> Iterator[Component]:
    """Yield the components of a CycloneDX document, including nested ones, or the packages of an SPDX document."""
    for component in get_list(bom, "packages"):
        yield get_text(component, "name"), get_text(component, "versionInfo")
    pending = list(get_list(bom, "components"))
    while pending:
        component = pending.pop()
        yield (
            "/".join(filter(None, [get_text(component, "group"), get_text(component, "name")])),
            get_text(component, "version"),
        )
        pending += get_list(component, "components")
