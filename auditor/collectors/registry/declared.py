"""Read from the configuration which images to read, which registries may be accessed, and which signers are trusted."""

import contextlib
from collections.abc import Iterable, Iterator

import msgspec
from msgspec import Struct

from auditor.analysis.scope.declared import matches_any
from auditor.collectors.registry import LATEST, Config
from auditor.evidence.context import CollectContext, NamedImage
from auditor.model.gap import Gap, gap_at
from auditor.model.place import At, source_id
from auditor.model.record import ORGANIZATION
from auditor.readers.oci import trust as trusted
from auditor.readers.oci import trusted_root
from auditor.readers.oci.strict_json import InvalidContent
from auditor.readers.oci.trust import TrustedSigners
from auditor.readers.text import files, images
from auditor.readers.text.encoding import decode_text
from auditor.readers.text.files import Unreadable
from auditor.words import clip, sentence

ROOT = f"{ORGANIZATION}/image"
HINT = "Add the image with its tag or digest to `sources.registry.images`."
_MAX_KEY = 64 * 1024
"""Maximum size of a public key file in bytes."""


class WantedImage(Struct, frozen=True):
    """An image to read, with everything that refers to it."""

    image: images.Image
    references: list[NamedImage]

    @property
    def is_stated(self) -> bool:
        """Return whether the image runs in a cluster or is listed in the configuration."""
        return any(reference.observed or not reference.by for reference in self.references)


def list_configured_images(config: Config, context: CollectContext) -> Iterator[NamedImage]:
    """Yield the images in the configuration, with their lines."""
    path = next(iter(context.rule_paths.get("configuration", [])), None)
    lines: list[str] = []
    with contextlib.suppress(Unreadable):
        lines = decode_text(files.read(path)).text.splitlines() if path is not None else []
    source = source_id(f"configuration:{path.name}") if path is not None else ""
    for text in config.images:
        line = next((number for number, content in enumerate(lines, 1) if text in content), 0)
        yield NamedImage(text, "", At(source=source, line=line))


def select_images(references: Iterable[NamedImage], registries: Iterable[str]) -> tuple[list[WantedImage], list[Gap]]:
    """Return each image once, and gaps for images that cannot be read."""
    images_by_name: dict[str, WantedImage] = {}
    gaps: dict[str, Gap] = {}
    for reference in references:
        name, hint = images.split(reference.reference)[0], HINT
        try:
            image = images.parse(reference.reference.replace(LATEST, "x"))
        except images.NotAnImage as error:
            reason = reference.why or f"`{clip(reference.reference)}` is not a valid image: {error.reason}"
        else:
            reason = reference.why
            if "*" in reference.reference:
                image = msgspec.structs.replace(image, tag=images.split(reference.reference)[1])
            if not matches_any(registries, image.registry):
                reason = f"the registry {image.registry} is not in `scope.production.images`"
                hint = f"To read it, add `--registry {image.registry}`, or add it to `sources.registry.hosts`."
            elif image.digest.startswith("sha512:"):
                reason = "SHA-512 digests are not supported"
        if reason:
            path = f"{ROOT}/{name}" if name else ROOT
            reason = f"{reference.by}: {reason}" if reference.by and name else reason
            gap = gap_at(reference.at, "image", path, sentence(reason), "registry.unknown-image", hint=hint)
            gap = msgspec.structs.replace(gap, values=(reference.reference,), hint_type="source", origin="live")
            if cause := reference.cause:
                gap = msgspec.structs.replace(gap, code=cause.code, values=cause.values)
            gaps.setdefault(path, gap)
            continue
        if not image.tag and not image.digest:
            image = msgspec.structs.replace(image, tag="latest")
        images_by_name.setdefault(str(image), WantedImage(image, [])).references.append(reference)
    return list(images_by_name.values()), list(gaps.values())


def read_trusted_signers(config: Config, context: CollectContext) -> TrustedSigners:
    """Return the trusted signers and the trusted root from the configuration."""
    root, root_error = None, "its certificate cannot be verified, because `sources.registry.trusted_root` is not set"
    if config.trusted_root:
        try:
            root = trusted_root.parse_trusted_root(context.document(context.root / config.trusted_root).data)
        except Unreadable as error:
            root_error = f"the trusted root {config.trusted_root} could not be read: {error.reason}"
        except InvalidContent as error:
            root_error = f"the trusted root {config.trusted_root} is invalid: {error}"
    signers = TrustedSigners(keys=[], identities=[], key_errors=[], root=root, root_error=root_error)
    for signer in context.scope.signers:
        if not signer.public_key:
            signers.identities.append(trusted.Identity(signer.name, signer.issuer, signer.identity))
            continue
        try:
            data = context.document(context.root / signer.public_key, limit=_MAX_KEY).data
            signers.keys.append(trusted.load_key(signer.name, data))
        except Unreadable as error:
            signers.key_errors.append(
                f"the key {signer.public_key} of signer {signer.name} could not be read: {error.reason}"
            )
        except ValueError as error:
            signers.key_errors.append(f"the file {signer.public_key} of signer {signer.name} {error}")
    return signers
